//! What a printout says about who prints it: the logo, the names, the address and the owner's own lines.

use devices::printer::Picture;
use domain::ids::{StoreId, TillId};
use messages::v1::business::StoreProfile;
use messages::v1::settings::ReceiptText;

use super::PrintContext;
use super::layout::{SlipLayout, Style};
use super::words::SlipLocalizer;

/// A logo that cannot be read is left out: the head office publishes none, and the receipt matters more.
pub(crate) fn write_logo(settings: &ReceiptText, sheet: &mut SlipLayout) {
    let Some(logo) = &settings.logo else { return };
    if let Some(picture) = logo.rows().ok().and_then(|rows| Picture::new(logo.width, logo.height, rows)) {
        sheet.picture(picture);
    }
}

/// Writes a header or a footer. Its lines are centred, and nothing in them has a meaning.
pub(crate) fn write_note(note: &str, sheet: &mut SlipLayout) {
    for line in note.trim().lines().take(ReceiptText::NOTE_LINES_MAX) {
        sheet.text(line, 0, Style::CENTRED);
    }
}

impl PrintContext {
    /// Returns a part of the store's record; empty if there is none.
    pub(crate) fn of_store(&self, part: fn(&StoreProfile) -> &str) -> String {
        self.store.as_ref().map(part).unwrap_or_default().to_owned()
    }

    pub(crate) fn store_name(&self, code: &StoreId) -> String {
        self.store.as_ref().map_or_else(|| code.to_string(), |store| store.name.clone())
    }

    /// Returns the name at the top: that of the business, or else that of the store.
    pub(crate) fn business_name(&self, code: &StoreId) -> String {
        let name = self.store.as_ref().and_then(|store| store.business_name.clone());
        name.unwrap_or_else(|| self.store_name(code))
    }

    /// Returns the store's name if it says more than the business's does.
    pub(crate) fn branch_name(&self, code: &StoreId) -> String {
        let name = self.store_name(code);
        if name == self.business_name(code) { String::new() } else { name }
    }

    /// Returns the tax number after its country's label, such as "VAT no. GB 123 4567 89"; empty if there is no number.
    pub(crate) fn tax_number(&self) -> String {
        let Some(store) = self.store.as_ref().filter(|store| !store.tax_number.is_empty()) else {
            return String::new();
        };
        match store.country {
            Some(country) => format!("{} {}", country.tax.number_label, store.tax_number),
            None => store.tax_number.clone(),
        }
    }

    pub(crate) fn till_label(&self, l10n: SlipLocalizer, till: TillId) -> String {
        self.till_name.clone().unwrap_or_else(|| format!("{} {till}", l10n.tr("till")))
    }
}
