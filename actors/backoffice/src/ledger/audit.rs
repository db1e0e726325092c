//! Loss prevention events. They are rare, so they are inserted one by one, keyed by document id.

use domain::word::word_of;
use link::apply::Outcome;
use messages::v1::document::{AuditKind, AuditNoted};
use migrations::entity::{audit, shift};
use sea_orm::{DatabaseTransaction, DbErr, EntityTrait, Set};
use uuid::Uuid;

use super::incident::{self, VAT_RATE_MISSING};

pub(super) async fn noted(
    transaction: &DatabaseTransaction,
    document: Uuid,
    noted: AuditNoted,
) -> Result<Outcome, DbErr> {
    if audit::Entity::find_by_id(document).one(transaction).await?.is_some() {
        return Ok(Outcome::Duplicate);
    }
    let (store, till, number) = (noted.store.to_string(), i64::from(noted.till.0), i64::from(noted.shift));
    let shift = shift::Entity::find_by_id((store.clone(), till, number)).one(transaction).await?;
    if noted.kind == AuditKind::VatRateMissing {
        let (item, rate, at_ms) = (&noted.subject, &noted.reason, noted.at.timestamp_millis());
        let text = format!("Till {till} cannot sell item {item}: its fiscal device has no VAT rate {rate}");
        let about = format!("{store}/{till}/{number} {item} {rate}");
        let row = incident::row(VAT_RATE_MISSING, Uuid::nil(), (store.clone(), till), at_ms, &about, text);
        incident::write(transaction, row.into()).await?;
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
    audit::Entity::insert(row).exec_without_returning(transaction).await?;
    Ok(Outcome::Applied)
}
