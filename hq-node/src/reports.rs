//! Says which node holds the data of which reports.

use sea_orm::DatabaseConnection;
use web::report::{ReportHome, ReportNode, ReportSet};

/// `hq-node report` makes these from the head office's database.
pub static SETS: &[&ReportSet<DatabaseConnection>] = &[
    &backoffice::reports::REPORTS,
    &promotions::reports::REPORTS,
    &stock::reports::REPORTS,
    &orders::reports::REPORTS,
    &restaurant::reports::CHAIN_REPORTS,
    &tickets::reports::CHAIN_REPORTS,
];

/// A node that lacks these reports says where to ask. Both kinds of server have the reports on receipts and shifts.
pub const HOMES: &[ReportHome] = &[
    ReportHome { prefix: "promotion_", node: ReportNode::HeadOffice },
    ReportHome { prefix: "stock_", node: ReportNode::HeadOffice },
    ReportHome { prefix: "orders_", node: ReportNode::HeadOffice },
    ReportHome { prefix: "chain_", node: ReportNode::HeadOffice },
    ReportHome { prefix: "venues_", node: ReportNode::HeadOffice },
    ReportHome { prefix: "restaurant_", node: ReportNode::StoreServer },
    ReportHome { prefix: "tickets_", node: ReportNode::StoreServer },
];
