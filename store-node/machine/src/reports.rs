//! `store-node report` prints a report from the databases of a store server.

use std::path::PathBuf;

use clap::Args;
use db::database::Location;
use hq_node::reports::HOMES;
use program::report_command::{ReportOptions, name_help};
use program::server_database::open_read_only;
use sea_orm::DatabaseConnection;
use web::report::{ReportRegistry, ReportSet};

use crate::{nodes, settings};

struct StoreReports {
    set: &'static ReportSet<DatabaseConnection>,
    /// The feature's own database, which only stores of its product have. Without one it reads the server's.
    file: Option<&'static str>,
}

static SETS: &[StoreReports] = &[
    StoreReports { set: &backoffice::reports::REPORTS, file: None },
    StoreReports { set: &restaurant::reports::REPORTS, file: Some(restaurant::FILE) },
    StoreReports { set: &tickets::reports::REPORTS, file: Some(tickets::FILE) },
];

#[derive(Debug, Args)]
pub struct StoreReportArgs {
    #[arg(help = name_help(&Vec::from_iter(SETS.iter().map(|reports| reports.set))))]
    name: String,
    #[command(flatten)]
    options: ReportOptions,
    /// Settings of the store server.
    #[arg(long, value_name = "FILE", default_value_os_t = settings::default_file())]
    config: PathBuf,
}

pub async fn print(command: StoreReportArgs) -> anyhow::Result<()> {
    let settings = settings::read(&command.config)?;
    let location = settings.server_location()?;
    let is_missing = matches!(&location, Location::File(file) if !file.is_file());
    anyhow::ensure!(!is_missing, "there is no {location}: reports are made where the store server has run");
    let folder = nodes::store_folder(&settings.data, &settings.store);
    let database = open_read_only(&location, &folder).await?;

    let mut reports = ReportRegistry::with_homes(HOMES);
    for StoreReports { set, file } in SETS {
        let reader = match file.map(|name| folder.join(name)) {
            None => database.clone(),
            Some(file) if file.is_file() => open_read_only(&Location::File(file), &folder).await?,
            Some(_) => continue,
        };
        reports.merge(set.bind(reader).of_store(settings.store.as_str()));
    }
    command.options.print(&command.name, &reports, &database).await?;
    Ok(database.close().await?)
}
