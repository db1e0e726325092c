//! The smallest whole feature, to copy from: it lists unusually large receipts. It has a setting, an actor, a
//! page in three languages and a command, and joins a head office or a store server by the row `example::feature()`.

pub mod limits;

use std::io::Write;
use std::process::ExitCode;
use std::sync::LazyLock;
use std::time::Duration;

use actix_web::web::Query;
use clap::Subcommand;
use domain::money::Money;
use program::commands::RunCommand;
use program::feature::{Feature, NodeContext, Registration};
use program::hq_location::HqLocation;
use program::recovery::FeatureRecovery;
use runtime::periodic_task::PeriodicTask;
use runtime::spec::Strategy;
use sea_orm::{DatabaseConnection, DbErr};
use serde::Deserialize;
use web::http_error::{HttpError, HttpResult};
use web::menu::{MenuGroup, MenuItem};
use web::page::{AppState, Page};
use web::page_layout::{PageLayout, Section};
use web::report::{ReportBuilder, ReportTable, export, render};
use web::rights::ViewSales;
use web::routes::get;
use web::site::Pages;
use web::texts::Texts;

const PATH: &str = "/large-receipts";
const MENU: [MenuItem; 1] =
    [MenuItem { href: PATH, label: "large-title", right: ViewSales, group: MenuGroup::Sales, position: 60 }];
const ROWS_MAX: u64 = 100;
const CHECK_INTERVAL: Duration = Duration::from_secs(3_600);
static TEXTS: LazyLock<Texts> = web::locales!("example.ftl");

pub fn feature<N>() -> Feature<N> {
    Feature::new(FeatureRecovery::stateless("large_receipts"), |context, _| register(context))
        .section::<Settings>("large_receipts")
        .commands::<Command>()
}

/// Without this section the feature is off.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Settings {
    above: Money,
}

fn register(context: &mut NodeContext) -> Registration {
    let Some(&Settings { above }) = context.sections.get() else { return Ok(None) };
    let large = Large { reader: context.database.reader.clone(), above };
    let watched = large.clone();
    context.tree.group("large", Strategy::OneForOne);
    context.tree.child(PeriodicTask::spec("large/watch", Duration::ZERO, CHECK_INTERVAL, async move || {
        anyhow::ensure!(watched.report().await?.rows.is_empty(), "there are receipts above {above}");
        Ok(())
    }));
    Ok(Some(Pages::new(&MENU, || vec![get(PATH, Some(ViewSales), |route| route.to(page))], large)))
}

#[derive(Clone)]
struct Large {
    reader: DatabaseConnection,
    above: Money,
}

impl Large {
    /// Scans all receipts. A real report reads sums or an index.
    async fn report(&self) -> Result<ReportTable, DbErr> {
        let rows = ReportBuilder::new(trade::receipts::largest(&self.reader, self.above, ROWS_MAX).await?);
        let rows = rows.text("store", |receipt| receipt.address.store.to_string());
        Ok(rows.money("total", |receipt| receipt.total.minor()).table())
    }
}

impl AppState for Large {
    fn texts() -> &'static Texts {
        &TEXTS
    }
}

#[derive(Deserialize)]
struct Download {
    format: Option<String>,
}

async fn page(page: Page<ViewSales, Large>, download: Query<Download>) -> HttpResult {
    let report = page.report().await.map_err(HttpError::internal)?;
    if let Some(format) = &download.format {
        return export::respond("large-receipts", format, &report);
    }
    let title = page.tr("large-title");
    let list = Section::new(&title).table(&page.l10n, &report, &page.tr("large-none"), |_| None).files(PATH);
    page.render_sheet(&title, PATH, &PageLayout { sections: vec![list], ..PageLayout::default() })
}

#[derive(Subcommand)]
enum Command {
    /// Print the receipts whose total is above an amount.
    LargeReceipts {
        above: Money,
        #[command(flatten)]
        at: HqLocation,
    },
}

impl RunCommand for Command {
    async fn run(self) -> anyhow::Result<ExitCode> {
        let Command::LargeReceipts { above, at } = self;
        let report = Large { reader: at.read_only().await?, above }.report().await?;
        std::io::stdout().write_all(render::text(&report).as_bytes())?;
        Ok(ExitCode::SUCCESS)
    }
}
