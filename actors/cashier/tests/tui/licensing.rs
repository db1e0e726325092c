//! Licence trouble on the cashier's screen.

use domain::rights::RightRequest;
use domain::sale_error::SaleError;
use messages::v1::licence::{LicenceNotice, NextShift};
use messages::v1::till::TillPrompt;
use messages::v1::view::{ApprovalShown, TillMode, TillView};

use super::fixture::{Fingers, check, empty, pressed, refused_by};

fn closed(reason: &str, code: &str, next_shift: NextShift, days_left: Option<u32>) -> TillView {
    let notice = LicenceNotice { reason: reason.into(), code: code.into(), days_left, next_shift };
    TillView { licence: Some(Box::new(notice)), mode: TillMode::ShiftClosed, shift: None, ..empty() }
}

#[tokio::test]
async fn a_shift_is_confirmed_by_a_supervisor_or_refused() {
    let approval =
        Some(Box::new(ApprovalShown { asked: RightRequest::ShiftInGrace, limit: None, item: None, amount: None }));
    let asks = Some(TillPrompt::Approval { right: "approve".into() });
    let view = TillView { asks, approval, ..closed("expired", "OS-6008", NextShift::NeedsSupervisor, Some(6)) };
    check("licence_confirm", &pressed(view, "1").await);

    let mut fingers = Fingers::on(closed("no-seat", "OS-6013", NextShift::Refused, None));
    let refusal = refused_by(SaleError::NotLicensed("OS-6013".into()));
    fingers.press_with("7<Enter>1234<Enter>100<Enter>", refusal).await;
    check("licence_refused", &fingers);
}
