//! Reads the form of the page that prints labels.

use domain::ids::ItemCode;
use uuid::Uuid;
use web::forms::{FormData, text, texts};
use web::http_error::HttpError;

use crate::pages::labels::LabelsPage;
use crate::printing::content::ItemLabelKind;
use crate::printing::layout::LabelMedia;
use crate::printing::list::{ITEMS_MAX, LabelList};
use crate::printing::printers::{LabelPrinter, LabelPrinters};

pub(super) struct PrintForm {
    pub(super) kind: ItemLabelKind,
    pub(super) printers: LabelPrinters,
    /// It is that of the first printer unless the form names one, which may have been removed since.
    pub(super) printer_id: String,
    pub(super) list: LabelList,
    pub(super) search: String,
    /// The list was begun at this version of the catalogue. A label that changes later is not marked as replaced.
    pub(super) version: u64,
    /// See [`LabelJobRequest::key`](crate::printing::jobs::LabelJobRequest::key).
    pub(super) key: Uuid,
    mistakes: Vec<MistypedCopies>,
}

/// The item stays on the list, and the page shows again what was typed.
struct MistypedCopies {
    item: ItemCode,
    typed: String,
}

impl PrintForm {
    pub(super) async fn read(page: &LabelsPage, sent: &FormData) -> Result<PrintForm, HttpError> {
        let store = text(sent, "store");
        if !store.is_empty() && store != page.store.as_str() {
            return Err(HttpError::against_rules(page.tr("print-other-store")));
        }
        let printers = page.label_printers.in_use().await.map_err(HttpError::internal)?;
        let named_printer = texts(sent, "printer").find(|id| !id.is_empty()).map(str::to_owned);
        let kind = ItemLabelKind::ALL.into_iter().find(|kind| kind.word() == text(sent, "kind"));
        let mut form = PrintForm {
            kind: kind.unwrap_or(ItemLabelKind::Barcode),
            printer_id: named_printer.or_else(|| printers.keys().next().cloned()).unwrap_or_default(),
            printers,
            list: LabelList::default(),
            search: text(sent, "find").to_owned(),
            version: text(sent, "version").parse().unwrap_or_else(|_| page.scales.goods.borrow().version),
            key: text(sent, "key").parse().unwrap_or_else(|_| Uuid::now_v7()),
            mistakes: Vec::new(),
        };

        for (code, typed) in texts(sent, "item").zip(texts(sent, "copies")) {
            let item = ItemCode(code.to_owned());
            let copies = if typed.is_empty() { Some(0) } else { typed.parse().ok() };
            if copies.is_none() {
                form.mistakes.push(MistypedCopies { item: item.clone(), typed: typed.to_owned() });
            }
            form.list.add(item, copies.unwrap_or(1)).map_err(|_| list_is_full(page))?;
        }
        Ok(form)
    }

    pub(super) fn add_all(&mut self, page: &LabelsPage, items: Vec<ItemCode>) -> Result<(), HttpError> {
        self.list.add_all(items).map_err(|_| list_is_full(page))
    }

    pub(super) fn has_mistakes(&self) -> bool {
        !self.mistakes.is_empty()
    }

    pub(super) fn mistyped_copies(&self, item: &ItemCode) -> Option<&str> {
        self.mistakes.iter().find(|mistake| mistake.item == *item).map(|mistake| mistake.typed.as_str())
    }

    /// The page falls back to the first printer if the form's own is gone.
    pub(super) fn shown_printer(&self) -> Option<&LabelPrinter> {
        self.printers.get(&self.printer_id).or_else(|| self.printers.values().next())
    }

    pub(super) fn media(&self) -> LabelMedia {
        self.shown_printer().map_or(LabelMedia::USUAL, LabelPrinter::media)
    }
}

fn list_is_full(page: &LabelsPage) -> HttpError {
    HttpError::against_rules(page.l10n.tr_with("print-list-full", [("max", ITEMS_MAX.into())]))
}
