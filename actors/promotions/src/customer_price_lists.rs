//! The list in which an owner names prices for certain customers, such as "Trade". Price documents fill it.

use db::database::Database;
use domain::customer::CustomerRecord;
use domain::prices::ItemPrices;
use domain::validation::ValidationError;
use link::datasets::read::scan;
use messages::v1::business::PRICE_LISTS;
use messages::v1::catalogue::CUSTOMERS;
use messages::v1::promotions::PRICES;
use program::records::{ListPlace, Record, RecordList, RecordUse, RecordsPage};
use schemars::JsonSchema;
use sea_orm::DbErr;
use serde::{Deserialize, Serialize};
use web::forms::{Field, FieldKind};
use web::menu::MenuGroup;
use web::rights::ChangeCatalogue;
use web::texts::{Localizer, Texts};

use crate::TEXTS;

/// Tills read it as a [`messages::v1::business::NamedRecord`].
#[derive(Clone, Serialize, Deserialize, JsonSchema)]
pub struct CustomerPriceList {
    /// Cashiers see it beside the customer.
    name: String,
}

impl Record for CustomerPriceList {
    type Right = ChangeCatalogue;

    const LIST: RecordList = RecordList::new(PRICE_LISTS).sent_to_tills();
    const PLACE: ListPlace = ListPlace {
        href: "/price-lists",
        api_list: "/api/v1/price-lists",
        api_record: "/api/v1/price-lists/{id}",
        group: MenuGroup::Customers,
        position: 40,
        icon: "tag",
        title: "price-lists-title",
        note: "price-lists-note",
        empty: "price-lists-none",
        add: "price-lists-add",
    };
    /// Each line of a receipt carries its price on every list.
    const IN_USE_MAX: usize = 20;

    fn texts() -> &'static Texts {
        &TEXTS
    }

    fn name(&self) -> &str {
        &self.name
    }

    fn fields(page: &RecordsPage<Self>) -> Vec<Field> {
        vec![Field::new("name", page.tr("field-name"), FieldKind::Text)]
    }

    fn summary(&self, l10n: &Localizer) -> String {
        l10n.tr("price-lists-summary")
    }

    fn check(&self) -> Vec<ValidationError> {
        Vec::new()
    }

    async fn uses(&self, database: &Database, id: &str) -> Result<Vec<RecordUse>, DbErr> {
        let mut customers = RecordUse { text: "price-lists-customers", count: 0, href: "/accounts".to_owned() };
        let count = |_, customer: CustomerRecord| customers.count += usize::from(customer.contact.price_list == id);
        scan(&database.reader, CUSTOMERS, count).await?;
        let mut items = RecordUse { text: "price-lists-items", count: 0, href: crate::pages::PRICES.to_owned() };
        let count = |_, prices: ItemPrices| items.count += usize::from(prices.lists.contains_key(id));
        scan(&database.reader, PRICES, count).await?;
        Ok([customers, items].into_iter().filter(|used| used.count > 0).collect())
    }
}
