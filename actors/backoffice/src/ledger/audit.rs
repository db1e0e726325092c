//! Loss prevention events. They are rare, so they are inserted one by one, keyed by document id.

use db::{QueryExt, SelectExt};
use domain::word::word_of;
use link::apply::ApplyOutcome;
use messages::v1::document::{AuditKind, AuditNoted};
use migrations::trade::{audit, shift};
use sea_orm::{DatabaseTransaction, DbErr, EntityTrait, Set};
use uuid::Uuid;

use super::incident::{self, CLOCK_WRONG, JOURNAL_BROKEN, VAT_RATE_MISSING};

pub(super) async fn noted(
    transaction: &DatabaseTransaction,
    document: Uuid,
    noted: AuditNoted,
) -> Result<ApplyOutcome, DbErr> {
    if audit::Entity::find_by_id(document).fetch_optional(transaction).await?.is_some() {
        return Ok(ApplyOutcome::Duplicate);
    }
    let store = noted.store.to_string();
    let till = i64::from(noted.till.0);
    let number = i64::from(noted.shift);
    let shift = shift::Entity::find_by_id((store.clone(), till, number)).fetch_optional(transaction).await?;
    let subject = &noted.subject;
    let reason = &noted.reason;
    let alarm = match noted.kind {
        AuditKind::VatRateMissing => Some((
            VAT_RATE_MISSING,
            format!("Till {till} cannot sell item {subject}: its fiscal device has no VAT rate {reason}"),
        )),
        AuditKind::ClockWrong => Some((
            CLOCK_WRONG,
            format!(
                "The clock of till {till} is off by {subject} min. Prices and promotions follow the store's: set it right."
            ),
        )),
        AuditKind::JournalBroken => Some((JOURNAL_BROKEN, format!("Till {till}, shift {number}: {reason}."))),
        _ => None,
    };
    if let Some((kind, text)) = alarm {
        let about = format!("{store}/{till}/{number} {subject} {reason}");
        let at_ms = noted.at.timestamp_millis();
        incident::write(
            transaction,
            incident::row(kind, Uuid::nil(), (store.clone(), till), at_ms, &about, text).into(),
        )
        .await?;
    }
    let row = audit::ActiveModel {
        document: Set(document),
        store: Set(store),
        till: Set(till),
        shift: Set(number),
        // Outside a shift, use the till's local date.
        business_day: Set(shift.map_or_else(|| noted.at.date_naive(), |shift| shift.business_day)),
        at_ms: Set(noted.at.timestamp_millis()),
        offset_s: Set(i64::from(noted.at.offset().local_minus_utc())),
        kind: Set(word_of(&noted.kind).to_owned()),
        operator: Set(noted.operator.0),
        subject: Set(noted.subject),
        reason: Set(noted.reason),
        approver: Set(noted.approver.map(|approver| approver.0)),
        amount: Set(noted.amount.map(domain::money::Money::minor)),
        receipt: Set(noted.receipt.map(|receipt| receipt.0)),
    };
    audit::Entity::insert(row).execute(transaction).await?;
    Ok(ApplyOutcome::Applied)
}
