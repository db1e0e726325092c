//! The smallest whole feature, to copy from: it lists unusually large receipts. It has a setting, an actor, a report, a
//! page in three languages and a command, and joins a head office or a store server by the row `example::feature()`.

use std::io::Write;
use std::process::ExitCode;
use std::sync::LazyLock;
use std::time::Duration;

use actix_web::HttpResponse;
use actix_web::web::Query;
use clap::Subcommand;
use domain::money::Money;
use migrations::entity::receipt::{Column, Entity};
use program::commands::Run;
use program::feature::{Feature, Grown, Host};
use program::office::Office;
use program::recovery::Recovery;
use runtime::chore::Chore;
use runtime::spec::Strategy;
use sea_orm::{ColumnTrait, DatabaseConnection, DbErr, EntityTrait, QueryFilter, QueryOrder, QuerySelect};
use serde::Deserialize;
use web::page::{Ground, Page};
use web::refusal::Refusal;
use web::report::{Rows, Table, export, render};
use web::rights::{Right, ViewSales};
use web::routes::get;
use web::sheet::{Section, Sheet};
use web::site::{MenuGroup, MenuItem, Pages};
use web::texts::Texts;

const PATH: &str = "/large-receipts";
const MENU: [MenuItem; 1] =
    [MenuItem { href: PATH, label: "large-title", right: Right::ViewSales, group: MenuGroup::Sales }];
const ROWS_MAX: u64 = 100;
const CHECK_EVERY: Duration = Duration::from_secs(3_600);
static TEXTS: LazyLock<Texts> = web::locales!("example.ftl");

pub fn feature<N>() -> Feature<N> {
    Feature::new(Recovery::stateless("large_receipts"), |host, _| grow(host))
        .section::<Settings>("large_receipts")
        .commands::<Command>()
}

/// Without this section the feature is off.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Settings {
    above: Money,
}

fn grow(host: &mut Host) -> Grown {
    let Some(&Settings { above }) = host.sections.get() else { return Ok(None) };
    let large = Large { reader: host.database.reader.clone(), above };
    let watched = large.clone();
    host.tree.group("large", Strategy::OneForOne);
    host.tree.child(Chore::spec("large/watch", Duration::ZERO, CHECK_EVERY, async move || {
        anyhow::ensure!(watched.report().await?.rows.is_empty(), "there are receipts above {above}");
        Ok(())
    }));
    Ok(Some(Pages::new(&MENU, || vec![get(PATH, Some(Right::ViewSales), |route| route.to(page))], large)))
}

#[derive(Clone)]
struct Large {
    reader: DatabaseConnection,
    above: Money,
}

impl Large {
    /// Scans all receipts. A real report reads sums or an index.
    async fn report(&self) -> Result<Table, DbErr> {
        let large = Entity::find().filter(Column::Total.gt(self.above.minor())).order_by_desc(Column::Total);
        let rows = Rows::new(large.limit(ROWS_MAX).all(&self.reader).await?);
        Ok(rows.text("store", |receipt| receipt.store.clone()).money("total", |receipt| receipt.total).table())
    }
}

impl Ground for Large {
    fn texts() -> &'static Texts {
        &TEXTS
    }
}

#[derive(Deserialize)]
struct Download {
    format: Option<String>,
}

async fn page(page: Page<ViewSales, Large>, download: Query<Download>) -> Result<HttpResponse, Refusal> {
    let report = page.report().await.map_err(Refusal::failed)?;
    if let Some(format) = &download.format {
        return export::answer("large-receipts", format, &report);
    }
    let title = page.say("large-title");
    let list = Section::new(&title).table(&page.words, &report, &page.say("large-none"), |_| None).files(PATH);
    page.draw_sheet(&title, PATH, &Sheet { sections: vec![list], ..Sheet::default() })
}

#[derive(Subcommand)]
enum Command {
    /// Print the receipts whose total is above an amount.
    LargeReceipts {
        above: Money,
        #[command(flatten)]
        at: Office,
    },
}

impl Run for Command {
    async fn run(self) -> anyhow::Result<ExitCode> {
        let Command::LargeReceipts { above, at } = self;
        let report = Large { reader: at.read_only().await?, above }.report().await?;
        std::io::stdout().write_all(render::text(&report).as_bytes())?;
        Ok(ExitCode::SUCCESS)
    }
}
