//! Finds stored receipts and shows them, at the head office and at a store server.
//!
//! Must never: write anything, or read more than a bounded number of receipts for one request.

mod list;
mod search;
mod view;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use link::datasets::read::by_keys;
use messages::v1::catalogue::{OPERATORS, Operator};
use messages::v1::receipt::Receipt;
use messages::v1::settings::ReceiptText;
use program::feature::{Grown, Host};
use runtime::clock::Clock;
use sea_orm::{DatabaseConnection, DbErr};
use web::address::escaped;
use web::page::{Ground, Page};
use web::rights::{Right, ViewSales};
use web::routes::{Guarded, get};
use web::site::{MenuItem, Pages};
use web::texts::{Texts, Words};

static TEXTS: LazyLock<Texts> = web::locales!("receipts.ftl");
const PATH: &str = "/receipts";
const MENU: [MenuItem; 1] = [MenuItem { href: PATH, label: "menu-receipts", right: Right::ViewSales }];

/// Lays a receipt out as a till does. Takes the name of who prints it, and the number of the copy.
pub type Print = fn(&ReceiptText, &Receipt, String, Option<u32>) -> Vec<String>;

#[derive(Clone)]
struct Archive {
    reader: DatabaseConnection,
    clock: Clock,
    print: Print,
}

impl Ground for Archive {
    fn texts() -> &'static Texts {
        &TEXTS
    }
}

type Reader = Page<ViewSales, Archive>;

pub fn grow(host: &mut Host, print: Print) -> Grown {
    Ok(Some(Pages::new(
        &MENU,
        routes,
        Archive { reader: host.database.reader.clone(), clock: host.clock.clone(), print },
    )))
}

fn routes() -> Vec<Guarded> {
    let right = Some(Right::ViewSales);
    vec![
        get(PATH, right, |route| route.to(list::page)).for_stores(),
        get("/receipts/{store}/{till}/{sequence}", right, |route| route.to(view::page)).for_stores(),
    ]
}

/// As people say it: "S1/2-117".
fn number(store: &str, till: impl std::fmt::Display, sequence: impl std::fmt::Display) -> String {
    format!("{store}/{till}-{sequence}")
}

fn address(store: &str, till: impl std::fmt::Display, sequence: impl std::fmt::Display) -> String {
    format!("{PATH}/{}/{till}/{sequence}", escaped(store))
}

fn label(words: &Words, name: &str) -> String {
    words.say(&format!("column-{}", name.replace('_', "-")))
}

/// The names of the tills' people, by number.
struct Staff(BTreeMap<String, String>);

impl Staff {
    async fn of<'a>(db: &DatabaseConnection, numbers: impl IntoIterator<Item = &'a str>) -> Result<Staff, DbErr> {
        let found: BTreeMap<String, Operator> = by_keys(db, OPERATORS, BTreeSet::from_iter(numbers)).await?;
        Ok(Staff(found.into_iter().map(|(number, operator)| (number, operator.name)).collect()))
    }

    /// "Anna Ivanova (1)", or the number of somebody who is not on the list.
    fn called(&self, number: &str) -> String {
        self.0.get(number).map_or_else(|| number.to_owned(), |name| format!("{name} ({number})"))
    }
}
