//! Sends a job for a page, and puts into words what came of it.

use devices::label_printer::zpl::ZplJob;
use devices::label_printer::{JobNotSent, LabelJobOutcome, LabelPrinterFault};
use uuid::Uuid;
use web::http_error::HttpError;
use web::page_layout::Section;
use web::table::{Cell, TableOf};
use web::texts::Localizer;

use crate::pages::labels::LabelsPage;
use crate::printing::jobs::{LabelJob, LabelJobRefusal, LabelJobRequest, LabelJobState};
use crate::printing::printers::LabelPrinter;

const JOBS_SHOWN: usize = 10;

/// Returns the sentence that says that all is well. Whatever needs somebody's care is a refusal.
pub(super) async fn send(
    page: &LabelsPage,
    key: Uuid,
    printer: &LabelPrinter,
    zpl: ZplJob,
) -> Result<String, HttpError> {
    let request = LabelJobRequest {
        key,
        who: page.principal.name.clone(),
        at_ms: page.clock.now_ms(),
        printer_name: printer.name.clone(),
        address: printer.port().ok_or_else(|| HttpError::against_rules(page.tr("print-no-address")))?,
        check: printer.status_check(),
        zpl,
    };
    match page.label_jobs.print(&page.database, request).await {
        Ok(state) if needs_care(&state) => Err(HttpError::conflict(sentence(&page.l10n, &state))),
        Ok(state) => Ok(sentence(&page.l10n, &state)),
        Err(LabelJobRefusal::Repeated) => Err(HttpError::conflict(page.tr("job-repeated"))),
        Err(LabelJobRefusal::Busy) => Err(HttpError::conflict(page.tr("job-busy"))),
        Err(LabelJobRefusal::Database(error)) => Err(HttpError::internal(error)),
    }
}

fn needs_care(state: &LabelJobState) -> bool {
    matches!(
        state,
        LabelJobState::NotSent(_) | LabelJobState::Sent(LabelJobOutcome::Held(_) | LabelJobOutcome::Uncertain)
    )
}

fn sentence(l10n: &Localizer, state: &LabelJobState) -> String {
    match state {
        LabelJobState::Sending => l10n.tr("job-sending"),
        LabelJobState::Sent(LabelJobOutcome::Received) => l10n.tr("job-received"),
        LabelJobState::Sent(LabelJobOutcome::Unconfirmed) => l10n.tr("job-unconfirmed"),
        LabelJobState::Sent(LabelJobOutcome::Uncertain) => l10n.tr("job-uncertain"),
        LabelJobState::Sent(LabelJobOutcome::Held(fault)) => {
            l10n.tr_with("job-held", [("why", fault_text(l10n, *fault).into())])
        }
        LabelJobState::NotSent(error) => {
            let why = match error.as_ref() {
                JobNotSent::Unreachable(_) => l10n.tr("printer-unreachable"),
                JobNotSent::Silent => l10n.tr("printer-silent"),
                JobNotSent::Fault(fault) => fault_text(l10n, *fault),
            };
            l10n.tr_with("job-not-sent", [("why", why.into())])
        }
    }
}

fn fault_text(l10n: &Localizer, fault: LabelPrinterFault) -> String {
    match fault {
        LabelPrinterFault::HeadOpen => l10n.tr("printer-head-open"),
        LabelPrinterFault::PaperOut => l10n.tr("printer-paper-out"),
        LabelPrinterFault::RibbonOut => l10n.tr("printer-ribbon-out"),
        LabelPrinterFault::Paused => l10n.tr("printer-paused"),
    }
}

/// Returns `None` until something was printed.
pub(super) async fn latest_jobs(page: &LabelsPage) -> Result<Option<Section>, HttpError> {
    let l10n = &page.l10n;
    let jobs = page.label_jobs.latest(&page.database).await.map_err(HttpError::internal)?;
    if jobs.is_empty() {
        return Ok(None);
    }
    let state_cell = |job: &LabelJob| {
        let state = job.state();
        Cell::text(sentence(l10n, &state)).tone(if needs_care(&state) { "bad" } else { "wide" })
    };
    let table = TableOf::new(l10n.tr("jobs-caption"), jobs.into_iter().take(JOBS_SHOWN))
        .text(l10n.tr("column-sent"), |job| Cell::text(l10n.time(job.at_ms, &page.clock)).note(job.who.as_str()))
        .text(l10n.tr("column-printer"), |job| job.printer_name.clone())
        .number(l10n.tr("column-labels"), |job| l10n.count(job.labels))
        .text(l10n.tr("column-state"), state_cell)
        .or(String::new());
    Ok(Some(Section::of(table)))
}
