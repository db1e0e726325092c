//! Every reason of the licence server has a banner on the cashier's screen.

use cashier::texts::ScreenTexts;
use licence::reason::LicenceReason;
use messages::v1::licence::{LicenceNotice, NextShift};
use messages::v1::view::{TillMode, TillView};
use web::texts::Language;

use super::fixture::{Fingers, empty, text};

fn closed(reason: LicenceReason, next_shift: NextShift, days_left: Option<u32>) -> TillView {
    let notice = LicenceNotice { reason: reason.name().into(), code: reason.code().into(), days_left, next_shift };
    TillView { licence: Some(Box::new(notice)), mode: TillMode::ShiftClosed, shift: None, ..empty() }
}

#[test]
fn every_banner_has_its_reason_and_fits_the_smallest_window() {
    use LicenceReason::*;
    for language in [Language::En, Language::Ru, Language::Uk] {
        let texts = ScreenTexts::new(language);
        for reason in [Removed, Expired, Overdue, TooManyStores, NoProduct, NoModule, NoSeat, Unlicensed] {
            let why = texts.find(&format!("reason-licence-{}", reason.name())).unwrap();
            for (next_shift, days) in
                [(NextShift::Opens, Some(23)), (NextShift::Marked, None), (NextShift::Refused, None)]
            {
                let frame = text(&Fingers::on(closed(reason, next_shift, days)), language);
                assert!(frame.contains(&format!("{why} ({})", reason.code())), "{frame}");
            }
        }
        for (view, banner) in [
            (empty(), "banner-reopen"),
            (closed(Expired, NextShift::Opens, Some(9)), "banner-reopen"),
            (closed(NoSeat, NextShift::Refused, None), "banner-returns-only"),
        ] {
            let frame = text(&Fingers::on(TillView { returns_only: true, ..view }), language);
            assert!(frame.contains(&texts.tr(banner)), "{frame}");
        }
    }
}

/// The recorded frames of the cashier's screen are made from these.
#[test]
fn reasons_have_the_names_and_codes_of_the_recorded_frames() {
    assert_eq!((LicenceReason::Expired.name(), LicenceReason::Expired.code()), ("expired", "OS-6008"));
    assert_eq!((LicenceReason::NoSeat.name(), LicenceReason::NoSeat.code()), ("no-seat", "OS-6013"));
}
