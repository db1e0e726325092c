//! The REST API for till operators. PINs and card codes are write-only.

use actix_web::HttpResponse;
use actix_web::web::{Json, Path, Query};
use domain::ids::OperatorNumber;
use messages::v1::catalogue::{Operator, Role};
use serde::Deserialize;
use serde_json::{Value, json};
use web::page::Page;
use web::refusal::Refusal;
use web::rights::ChangePeople;

use super::{Answer, Asked, Catalogue, english, failed, published};
use crate::browse;
use crate::requests::{NewOperator, PutOperators, RemoveOperators};

fn shown(operator: &Operator) -> Value {
    json!({
        "number": operator.number, "name": operator.name, "role": operator.role, "has_card": operator.card_hash.is_some(),
    })
}

pub async fn list(page: Page<ChangePeople, Catalogue>, asked: Query<Asked>) -> Answer {
    let after = Some(asked.after.as_str()).filter(|after| !after.is_empty());
    let found = browse::operators(&page.reader, after, browse::PAGE_ROWS_MAX).await.map_err(failed)?;
    let next = found.last().filter(|_| found.len() == browse::PAGE_ROWS_MAX).map(|last| last.number.clone());
    let operators: Vec<Value> = found.iter().map(shown).collect();
    Ok(HttpResponse::Ok().json(json!({ "operators": operators, "next_after": next })))
}

pub async fn show(page: Page<ChangePeople, Catalogue>, number: Path<String>) -> Answer {
    let found = browse::operator(&page.reader, &number).await.map_err(failed)?;
    let operator = found.ok_or_else(|| Refusal::not_found(english().say("person-unknown")).as_json())?;
    Ok(HttpResponse::Ok().json(shown(&operator)))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Body {
    name: String,
    #[serde(default)]
    pin: Option<String>,
    role: Role,
    /// If omitted, the card is kept; if empty, it is removed.
    #[serde(default)]
    card: Option<String>,
}

pub async fn put(page: Page<ChangePeople, Catalogue>, number: Path<String>, body: Json<Body>) -> Answer {
    let Body { name, pin, role, card } = body.into_inner();
    let operator = NewOperator { number: OperatorNumber(number.into_inner()), name, pin, role, card };
    published(page.change.put_operators.ask(PutOperators { operators: vec![operator] }).await)
}

pub async fn remove(page: Page<ChangePeople, Catalogue>, number: Path<String>) -> Answer {
    let numbers = vec![OperatorNumber(number.into_inner())];
    published(page.change.remove_operators.ask(RemoveOperators { numbers }).await)
}
