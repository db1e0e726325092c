//! The list in which a store's label printers are set up and tried.

use devices::label_printer::zpl::ZplJob;
use domain::validation::ValidationError;
use program::records::{ActionOutcome, ListPlace, Record, RecordList, RecordsPage};
use uuid::Uuid;
use web::components::dotted;
use web::forms::lenient;
use web::forms::{Button, Field, FieldKind, FormData, button, choice};
use web::http_error::HttpError;
use web::menu::MenuGroup;
use web::texts::{Localizer, Texts};

use super::{file, outcome, writer};
use crate::pages::labels::LabelsPage;
use crate::printing::content::ItemLabelKind;
use crate::printing::layout::{self, LabelMedia, PrintResolution};
use crate::printing::printers::LabelPrinter;
use crate::rights::OperateScales;

pub const PATH: &str = "/labels/printers";
pub const TITLE: &str = "printers-title";

pub(super) fn size_text(l10n: &Localizer, media: LabelMedia) -> String {
    l10n.tr_with("printer-size", [("width", media.width_mm.into()), ("height", media.height_mm.into())])
}

fn resolution_text(resolution: PrintResolution) -> String {
    format!("{} dpi", resolution.dots_per_inch())
}

impl Record for LabelPrinter {
    type Right = OperateScales;

    const LIST: RecordList = RecordList::new("label_printers");
    const PLACE: ListPlace = ListPlace {
        href: PATH,
        api_list: "/api/v1/label-printers",
        api_record: "/api/v1/label-printers/{id}",
        group: MenuGroup::Items,
        position: 42,
        icon: "printer",
        title: TITLE,
        note: "printers-note",
        empty: "printers-none",
        add: "printer-add",
    };
    const IN_USE_MAX: usize = 16;

    fn texts() -> &'static Texts {
        &crate::pages::TEXTS
    }

    fn name(&self) -> &str {
        &self.name
    }

    fn fields(page: &RecordsPage<Self>) -> Vec<Field> {
        let option =
            |resolution: PrintResolution| choice(resolution.dots_per_inch().to_string(), resolution_text(resolution));
        let resolutions = FieldKind::Choice(PrintResolution::ALL.map(option).into());
        let usual = LabelMedia::USUAL;
        vec![
            Field::new("name", page.tr("field-name"), FieldKind::Text),
            Field::new("address", page.tr("field-address"), FieldKind::Text)
                .optional()
                .help(page.tr("printer-address-help")),
            Field::new("resolution", page.tr("field-resolution"), resolutions),
            Field::new("reports_status", page.tr("field-reports-status"), FieldKind::Flag)
                .with("true")
                .help(page.tr("printer-status-help")),
            Field::new("width_mm", page.tr("field-width-mm"), FieldKind::Whole)
                .with(usual.width_mm.to_string())
                .heading(page.tr("printer-labels")),
            Field::new("height_mm", page.tr("field-height-mm"), FieldKind::Whole).with(usual.height_mm.to_string()),
        ]
    }

    fn summary(&self, l10n: &Localizer) -> String {
        let address = self.address.clone().unwrap_or_else(|| l10n.tr("printer-by-file"));
        dotted(&[&address, &size_text(l10n, self.media()), &resolution_text(self.resolution)])
    }

    fn check(&self) -> Vec<ValidationError> {
        self.errors()
    }

    fn actions(&self, l10n: &Localizer) -> Vec<Button> {
        vec![button(
            "test",
            if self.address.is_some() { l10n.tr("printer-test") } else { l10n.tr("printer-test-file") },
        )]
    }

    async fn act(&self, page: &RecordsPage<Self>, sent: &FormData) -> Result<ActionOutcome, HttpError> {
        let page: LabelsPage = page.in_feature()?;
        let mut job = ZplJob::default();
        job.add(&layout::draw(ItemLabelKind::Barcode, &writer(&page).sample(&self.name), self.media()), 1);
        if self.address.is_none() {
            return Ok(ActionOutcome::File(file(&job)));
        }
        let key = lenient::read::<super::PrintFields>(sent).key.unwrap_or_else(Uuid::now_v7);
        let outcome = outcome::send(&page, key, self, job).await?;
        Ok(ActionOutcome::Done(format!("{outcome} {}", page.tr("printer-try-note"))))
    }
}
