//! Licence trouble in words, for pages and commands.

use web::page_layout::Section;
use web::site::Banner;
use web::texts::Localizer;

use crate::grace::{GraceStage, LicenceFault};
use crate::reason::LicenceReason;

/// The banner leads to this page, at the head office and at a store.
pub(crate) const LICENCE_PAGE: &str = "/licence";

/// The banner says what is wrong and what follows from it.
pub(crate) fn banner(l10n: &Localizer, fault: LicenceFault) -> Banner {
    let consequence = match (fault.reason, fault.stage, fault.days_left) {
        (LicenceReason::Expiring, _, Some(days)) => l10n.tr_with("licence-days-left", [("days", days.into())]),
        (_, _, Some(days)) => l10n.tr_with("licence-grace-left", [("days", days.into())]),
        (_, GraceStage::Marked, _) => l10n.tr("licence-tills-marked"),
        (_, GraceStage::Refused, _) => l10n.tr("licence-shifts-refused"),
        _ => String::new(),
    };
    let text = format!("{} {consequence}", headline(l10n, fault.reason)).trim_end().to_owned();
    Banner { text, advice: String::new(), href: LICENCE_PAGE, is_way_back: false, is_urgent: fault.is_severe() }
}

pub(crate) fn advice(l10n: &Localizer, fault: LicenceFault) -> Section {
    Section::new(l10n.tr("licence-what-to-do")).note(remedy(l10n, fault.reason))
}

/// Why a licence file was refused, and what to do.
pub(crate) fn refusal(l10n: &Localizer, reason: LicenceReason) -> String {
    format!("{} {}", headline(l10n, reason), remedy(l10n, reason))
}

fn headline(l10n: &Localizer, reason: LicenceReason) -> String {
    format!("{} ({}).", l10n.tr(&format!("licence-{}", reason.name())), reason.code())
}

pub(crate) fn remedy(l10n: &Localizer, reason: LicenceReason) -> String {
    l10n.tr(&format!("remedy-{}", reason.name()))
}
