//! The smallest whole list of settings, to copy from: named limits for the total of a receipt. It joins a node by the
//! row `program::records::feature::<ReceiptLimit, _>()`.

use db::database::Database;
use domain::limits::AMOUNT_MAX;
use domain::money::Money;
use domain::validation::{ValidationError, check_amount, check_count};
use program::records::{ListPlace, Record, RecordList, RecordUse, RecordsPage};
use schemars::JsonSchema;
use sea_orm::DbErr;
use serde::{Deserialize, Serialize};
use web::forms::{Field, FieldKind, choice};
use web::menu::MenuGroup;
use web::rights::ConnectSystems;
use web::texts::{Localizer, Texts};

const CONTACTS_MAX: usize = 3;

#[derive(Clone, Serialize, Deserialize, JsonSchema)]
pub struct ReceiptLimit {
    pub name: String,
    pub above: Money,
    #[serde(default)]
    pub contacts: Vec<LimitContact>,
    /// A secret needs a default, because answers leave it out.
    #[serde(default)]
    pub token: String,
}

/// Each cell of a form's row is read from its text.
#[derive(Clone, Serialize, Deserialize, JsonSchema)]
pub struct LimitContact {
    pub person: String,
    pub phone: String,
}

impl Record for ReceiptLimit {
    type Right = ConnectSystems;

    const LIST: RecordList = RecordList::new("receipt_limits").with_secrets(&["token"]);
    const PLACE: ListPlace = ListPlace {
        href: "/receipt-limits",
        api_list: "/api/v1/receipt-limits",
        api_record: "/api/v1/receipt-limits/{id}",
        group: MenuGroup::Settings,
        position: 90,
        icon: "receipt",
        title: "limits-title",
        note: "limits-note",
        empty: "limits-none",
        add: "limits-add",
    };

    fn texts() -> &'static Texts {
        &crate::TEXTS
    }

    fn name(&self) -> &str {
        &self.name
    }

    fn fields(page: &RecordsPage<Self>) -> Vec<Field> {
        let columns = vec![choice("person", page.tr("field-person")), choice("phone", page.tr("field-phone"))];
        vec![
            Field::new("name", page.tr("field-name"), FieldKind::Text),
            Field::new("above", page.tr("field-above"), FieldKind::Amount),
            Field::new("token", page.tr("field-token"), FieldKind::Password).optional(),
            Field::new("contacts", page.tr("field-contacts"), FieldKind::Rows(columns))
                .heading(page.tr("field-contacts")),
        ]
    }

    fn summary(&self, l10n: &Localizer) -> String {
        l10n.tr_with("limits-above", [("amount", l10n.number(&self.above.to_string()).into())])
    }

    fn check(&self) -> Vec<ValidationError> {
        let checks =
            [check_amount("above", self.above, AMOUNT_MAX), check_count("contacts", self.contacts.len(), CONTACTS_MAX)];
        checks.into_iter().filter_map(Result::err).collect()
    }

    async fn uses(&self, database: &Database, _id: &str) -> Result<Vec<RecordUse>, DbErr> {
        let count = trade::receipts::largest(&database.reader, self.above, crate::ROWS_MAX).await?.len();
        Ok(vec![RecordUse { text: "limits-receipts", count, href: crate::PATH.to_owned() }])
    }
}
