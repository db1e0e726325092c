//! The touch screens on the page of a till: pairing one by a code, and revoking it.

use askama::Template;
use messages::v1::business::TillRecord;
use messages::v1::machines::{ScreenRole, TouchSetup};
use serde::Deserialize;
use web::http_error::HttpError;
use web::page::Page;
use web::rights::OperateTills;
use web::texts::Localizer;

use super::board::StoreBoard;
use super::{StoresState, TILL, till_address};
use crate::devices::{OrderRefused, OutcomeNotice};

pub(super) const PAIR: &str = "pair";
pub(super) const UNPAIR: &str = "unpair";

#[derive(Deserialize)]
pub(super) struct PairingForm {
    /// It is the role of the screen that is to be paired.
    role: String,
    /// It is the id of the screen that is to be revoked.
    screen: String,
}

/// Says what has just been done on the card.
#[derive(Default)]
pub(super) enum ScreensChange {
    #[default]
    Nothing,
    CodeMade(String),
    /// The till's last report still lists this screen.
    Revoked(String),
}

#[derive(Template)]
#[template(path = "stores/screens.html")]
pub(super) struct ScreensCard {
    l10n: Localizer,
    action: String,
    /// It is `None` unless the till has reported that it serves touch screens.
    address: Option<String>,
    has_reported: bool,
    code: Option<PairingCodeShown>,
    screens: Vec<ScreenRow>,
}

struct PairingCodeShown {
    text: String,
    link: String,
    qr_code: String,
}

struct ScreenRow {
    id: String,
    role: String,
    paired: String,
}

fn role_name(l10n: &Localizer, role: &ScreenRole) -> String {
    l10n.tr(&format!("screen-role-{}", role.name()))
}

impl ScreensCard {
    pub(super) fn new(board: &StoreBoard, till: &TillRecord, change: ScreensChange) -> ScreensCard {
        let l10n = board.l10n;
        let activity = board.till_status(till).and_then(|machine| machine.till);
        let has_reported = activity.is_some();
        let setup = activity.and_then(|activity| activity.setup?.touch);
        let address = setup.as_ref().map(|setup| setup.listener.url());
        let TouchSetup { mut screens, .. } = setup.unwrap_or_default();
        screens.retain(|screen| !matches!(&change, ScreensChange::Revoked(id) if *id == screen.id));
        let rows = screens.into_iter().map(|screen| ScreenRow {
            role: role_name(&l10n, &screen.role),
            paired: format!("{} · {}", screen.address, board.moment(&till.store, screen.paired_ms)),
            id: screen.id,
        });
        let code = match (change, &address) {
            (ScreensChange::CodeMade(text), Some(address)) => {
                let link = format!("{address}/?code={text}");
                let qr_code = web::qr::picture(l10n.tr("screens-qr"), &link).unwrap_or_default();
                Some(PairingCodeShown { text, link, qr_code })
            }
            _ => None,
        };
        ScreensCard { l10n, action: till_address(TILL, till), address, has_reported, code, screens: rows.collect() }
    }
}

/// Carries out the button of the card. The inner error is the till's refusal.
pub(super) async fn carry_out(
    page: &Page<OperateTills, StoresState>,
    till: &TillRecord,
    action: &str,
    form: &PairingForm,
) -> Result<Result<ScreensChange, OutcomeNotice>, HttpError> {
    let who = &page.principal.name;
    let address = till.address();
    let done = if action == PAIR {
        let role = ScreenRole::named(&form.role);
        let role = role.ok_or_else(|| HttpError::bad_request(page.tr("unknown-action")))?;
        page.chain.pair_screen(&address, role, who).await.map(ScreensChange::CodeMade)
    } else {
        let id = &form.screen;
        page.chain.revoke_screen(&address, id, who).await.map(|()| ScreensChange::Revoked(id.to_owned()))
    };
    let notice = |refused: OrderRefused| OutcomeNotice { is_good: false, text: refused.message(&page.l10n, "screens") };
    Ok(done.map_err(notice))
}
