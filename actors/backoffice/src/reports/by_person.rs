//! Adds up by person what the tables have by an operator's number.

use std::collections::BTreeMap;

use program::staff::{Staff, StaffMember, WorkTime};
use sea_orm::DatabaseConnection;
use web::report::{ReportArguments, ReportError};

/// `read` returns rows of a period with their operators' numbers. It is called for each part of the period in which no
/// number changes hands, which is usually all of it.
pub(super) async fn by_person<T, Reading: Future<Output = Result<Vec<(String, T)>, ReportError>>>(
    database: &DatabaseConnection,
    arguments: &ReportArguments,
    read: impl Fn(ReportArguments) -> Reading,
) -> Result<BTreeMap<StaffMember, Vec<T>>, ReportError> {
    let handovers = Staff::with_former_numbers(database).await?.handover_days();
    let inner = handovers.into_iter().filter(|day| (arguments.first_day()..arguments.last_day()).contains(day));
    let mut from = arguments.from;
    let mut all: BTreeMap<StaffMember, Vec<T>> = BTreeMap::new();
    for to in Vec::from_iter(inner.map(Some).chain([arguments.to])) {
        let part = ReportArguments { from, to, ..arguments.clone() };
        let time = WorkTime::On(part.last_day());
        let rows = read(part).await?;
        let staff =
            Staff::with_numbers(database, Vec::from_iter(rows.iter().map(|(number, _)| number.as_str()))).await?;
        for (number, row) in rows {
            all.entry(staff.member(&number, time)).or_default().push(row);
        }
        from = to.and_then(|day| day.succ_opt());
    }
    Ok(all)
}
