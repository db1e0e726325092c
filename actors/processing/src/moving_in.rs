//! Imports the customers and gift cards of a business that moves in from another till, without a page.

use std::cell::RefCell;

use db::database::Database;
use db::trail::TrailAction;
use domain::customer::CustomerRecord;
use domain::ids::OperatorNumber;
use imports::{FileOptions, FlowError, ImportFlow, ImportReport, ImportStep, SentFile};
use messages::codec::to_body;
use program::items::EarlierImports;
use program::recovery::TrailWriter;
use runtime::clock::Clock;
use web::http_error::HttpError;

use crate::customer_import::{CustomerImporter, ImportedInto};
use crate::desk::changes::ChangeError;
use crate::desk::english;
use crate::desk::import::{BookBeforeImport, FileSender};
use crate::desk::notation::Notation;
use crate::ledger_writer::LedgerHandle;
use crate::machine::customer::Customer;
use crate::machine::root::Root;
use crate::machine::{InputTime, day_of};
use crate::pages::refused::LocalizedReason;
use crate::recovery::AREA;

#[derive(Clone)]
pub struct MovingCustomers {
    pub root: LedgerHandle<Root>,
    pub database: Database,
    pub clock: Clock,
    pub trail: TrailWriter,
}

struct BookOfMove<'a> {
    customers: &'a MovingCustomers,
    who: &'a str,
    earlier: EarlierImports,
}

impl ImportedInto for BookOfMove<'_> {
    const ROWS_PER_LOOK: usize = 250;
    const ROWS_PER_CHANGE: usize = 250;

    async fn look<T: Send + 'static>(&self, work: impl FnOnce(&Root) -> T + Send + 'static) -> Result<T, HttpError> {
        self.customers.ask(|root, _| work(root)).await
    }

    async fn change<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Root, InputTime) -> Result<T, ChangeError> + Send + 'static,
    ) -> Result<T, HttpError> {
        self.customers.ask(work).await?.map_err(|reason| HttpError::against_rules(reason.message(&english())))
    }

    fn moving(&self) -> Option<&EarlierImports> {
        Some(&self.earlier)
    }

    fn note_step(&self, action: &str, details: &str) {
        self.customers.trail.note(TrailAction::new(AREA, action, "/move-in").by(self.who).with_details(details));
    }
}

impl MovingCustomers {
    async fn ask<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Root, InputTime) -> T + Send + 'static,
    ) -> Result<T, HttpError> {
        self.root.ask(Vec::new(), work).await.map_err(|error| HttpError::busy(error.message(&english())))
    }

    fn flow<'a>(&'a self, who: &'a str, earlier: EarlierImports) -> ImportFlow<'a, CustomerImporter<BookOfMove<'a>>> {
        let importer = CustomerImporter {
            book: BookOfMove { customers: self, who, earlier },
            by: OperatorNumber(who.to_owned()),
            sender: FileSender::Mover,
            notation: Notation::of(&self.clock.directory()),
            today: day_of(self.clock.today()),
            last_tally: RefCell::default(),
        };
        ImportFlow { database: &self.database, importer, who, now_ms: self.clock.now_ms() }
    }

    /// With `preview` in the options nothing is kept, not even the file. Points wait for the first programme if there
    /// is none yet.
    pub async fn import(
        &self,
        who: &str,
        name: &str,
        file: SentFile,
        options: FileOptions,
        earlier: EarlierImports,
    ) -> Result<ImportReport, FlowError> {
        let flow = self.flow(who, earlier);
        if !options.preview {
            return flow.take(None, ImportStep::Begin { name: name.to_owned(), file, options }).await;
        }
        let mut report = flow.new_report(name, options)?;
        flow.check(file, &mut report).await?;
        Ok(report)
    }

    pub async fn undo(&self, who: &str, import: &str) -> Result<ImportReport, FlowError> {
        self.flow(who, EarlierImports::default()).undo(Some(import)).await
    }

    pub async fn snapshot(&self) -> Result<Vec<u8>, FlowError> {
        Ok(to_body(&self.ask(|root, _| BookBeforeImport::of(root)).await?))
    }

    pub async fn records(&self) -> Result<Vec<CustomerRecord>, FlowError> {
        Ok(self.ask(|root, _| root.customers().filter_map(Customer::record).collect()).await?)
    }
}
