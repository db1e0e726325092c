//! Licence trouble on the cashier's screen.

use domain::rights::RightRequest;
use domain::sale_error::SaleError;
use licence::reason::LicenceReason;
use messages::v1::licence::{LicenceNotice, NextShift};
use messages::v1::till::TillPrompt;
use messages::v1::view::{ApprovalShown, TillMode, TillView};
use store_node::tui::texts::{Language, ScreenTexts};

use super::fixture::{Fingers, empty, refused_by};
use super::frames::{check, pressed, text};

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

#[tokio::test]
async fn a_shift_is_confirmed_by_a_supervisor_or_refused() {
    let approval =
        Some(Box::new(ApprovalShown { asked: RightRequest::ShiftInGrace, limit: None, item: None, amount: None }));
    let asks = Some(TillPrompt::Approval { right: "approve".into() });
    let view = TillView { asks, approval, ..closed(LicenceReason::Expired, NextShift::NeedsSupervisor, Some(6)) };
    check("licence_confirm", &pressed(view, "1").await);

    let mut fingers = Fingers::on(closed(LicenceReason::NoSeat, NextShift::Refused, None));
    let refusal = refused_by(SaleError::NotLicensed(LicenceReason::NoSeat.code().into()));
    fingers.press_with("7<Enter>1234<Enter>100<Enter>", refusal).await;
    check("licence_refused", &fingers);
}
