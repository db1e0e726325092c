//! The whole table of roles and rights. A change here changes what existing users and tokens may do.

use std::collections::BTreeSet;

use hq_node::rights::{SETS, all};
use web::rights::Role::{self, HqAdmin, HqAnalyst, Operator, Shop, StoreAdmin, Storekeeper, Waiter};
use web::texts::{Language, Localizer};

/// A row has the stored name of a right, its English text and its roles. Pages show the rights in this order.
const TABLE: &[(&str, &str, &[Role])] = &[
    ("ViewOverview", "view the overview", &[HqAnalyst, HqAdmin, Operator, StoreAdmin]),
    ("ViewSales", "view sales", &[HqAnalyst, HqAdmin, StoreAdmin]),
    ("ViewStores", "view stores and tills", &[HqAnalyst, HqAdmin, Operator, StoreAdmin]),
    ("ViewCatalogue", "view the catalogue", &[HqAnalyst, HqAdmin, StoreAdmin]),
    ("ChangeCatalogue", "change the catalogue", &[HqAdmin]),
    ("ChangePeople", "change people", &[HqAdmin, StoreAdmin]),
    ("ViewAccounts", "view accounts", &[HqAnalyst, HqAdmin, Shop]),
    ("ChangeAccounts", "change accounts", &[HqAdmin]),
    ("UseAccounts", "pay with accounts", &[HqAdmin, Shop]),
    ("OperateScales", "operate scales", &[HqAdmin, Operator, StoreAdmin, Storekeeper]),
    ("CloseDays", "close business days", &[HqAdmin, StoreAdmin]),
    ("KeepCash", "count the safe and bank cash", &[HqAdmin, StoreAdmin]),
    ("KeepBooks", "close periods and enter payouts", &[HqAdmin]),
    ("ReopenBooks", "reopen a closed period", &[HqAdmin]),
    ("ManageLicence", "manage the licence", &[HqAdmin]),
    ("FreeSeats", "free licensed seats", &[HqAdmin, StoreAdmin]),
    ("OperateExchange", "operate the exchange", &[HqAdmin, StoreAdmin]),
    ("ConnectSystems", "connect other systems", &[HqAdmin]),
    ("ServeGuests", "serve guests", &[HqAdmin, StoreAdmin, Waiter]),
    ("SetUpRestaurant", "set up the restaurant", &[HqAdmin, StoreAdmin]),
    ("PlaceOnlineOrders", "place online orders", &[HqAdmin, StoreAdmin, Shop]),
    ("BookTables", "book tables", &[HqAdmin, StoreAdmin, Shop]),
    ("AdmitGuests", "admit guests", &[HqAdmin, StoreAdmin, Waiter]),
    ("ManageTickets", "manage tickets", &[HqAdmin, StoreAdmin]),
    ("ViewOnlineSales", "view online ticket orders", &[HqAnalyst, HqAdmin, StoreAdmin]),
    ("ServeOnlineBuyers", "refund and resend online tickets", &[HqAdmin, StoreAdmin]),
    ("ViewLevels", "read stock levels", &[HqAnalyst, HqAdmin, StoreAdmin, Shop, Storekeeper]),
    ("ViewQuantities", "view stock without costs", &[HqAnalyst, HqAdmin, StoreAdmin, Storekeeper]),
    ("ViewStock", "view stock", &[HqAnalyst, HqAdmin, StoreAdmin]),
    ("HandleGoods", "receive, count and move goods", &[HqAdmin, StoreAdmin, Storekeeper]),
    ("KeepStock", "keep stock", &[HqAdmin, StoreAdmin]),
    ("ManageStock", "manage stock", &[HqAdmin]),
    ("ViewDebts", "view debts to suppliers", &[HqAnalyst, HqAdmin]),
    ("OperateTills", "operate tills", &[HqAdmin, Operator, StoreAdmin]),
    ("ViewOrders", "view customer orders", &[HqAnalyst, HqAdmin, StoreAdmin, Shop]),
    ("KeepOrders", "keep customer orders", &[HqAdmin, StoreAdmin, Shop]),
    ("RefundOrders", "refund deposits", &[HqAdmin, StoreAdmin, Shop]),
    ("IssueInvoices", "issue invoices", &[HqAdmin, StoreAdmin]),
    ("MailReceipts", "mail receipts", &[HqAdmin, StoreAdmin]),
    ("ManageUsers", "manage users", &[HqAdmin, StoreAdmin]),
    ("KeepOwnAccount", "keep own account", &[HqAnalyst, HqAdmin, Operator, StoreAdmin, Storekeeper]),
    ("OperateNode", "operate the node", &[HqAdmin, Operator]),
    ("ManageBusiness", "manage the business", &[HqAdmin]),
    ("UpgradeMachines", "upgrade servers and tills", &[HqAdmin]),
    ("KeepHours", "keep hours, wages and tips", &[HqAdmin, StoreAdmin]),
    ("MoveIn", "move in from another till", &[HqAdmin]),
];

#[test]
fn each_role_has_exactly_the_rights_of_the_table() {
    let rights = all();
    assert_eq!(rights.iter().count(), TABLE.len());
    for (right, &(id, text, roles)) in rights.iter().zip(TABLE) {
        assert_eq!(right.id(), id);
        assert_eq!(right.to_string(), text);
        for role in Role::ALL {
            assert_eq!(role.may(right), roles.contains(&role), "{id} of {role}");
            assert_eq!(rights.of_role(role).any(|held| held == right), roles.contains(&role), "{id} of {role}");
        }
    }
}

#[test]
fn the_own_account_is_listed_after_the_rights_of_the_job() {
    let ids: Vec<_> = all().of_role(Operator).map(|right| right.id()).collect();
    assert_eq!(ids, ["ViewOverview", "ViewStores", "OperateScales", "OperateTills", "OperateNode", "KeepOwnAccount"]);
}

#[test]
fn each_right_is_declared_once_and_named_in_every_language() {
    let mut ids = BTreeSet::new();
    for right in SETS.concat().iter().chain(web::rights::RIGHTS) {
        assert!(ids.insert(right.id()), "{right:?} is declared twice");
        let labels = Language::ALL.map(|language| right.label(&Localizer::of_kit(language)));
        assert_eq!(BTreeSet::from(labels).len(), Language::ALL.len(), "{right:?} lacks a text");
    }
}

#[test]
fn every_feature_that_declares_rights_is_listed() {
    let features = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../actors")).unwrap();
    let declaring = features.flatten().filter(|feature| feature.path().join("locales/en/rights.ftl").exists());
    assert_eq!(declaring.count(), SETS.len(), "add the feature to `hq_node::rights::SETS`");
}
