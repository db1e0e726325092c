//! The same for programs, in JSON. What they send is published at once.

use actix_web::HttpResponse;
use actix_web::web::Path;
use chrono::NaiveDateTime;
use domain::promotion::{Promotion, TargetGroups};
use serde::Deserialize;
use serde_json::{Value, json};
use web::body::Json;
use web::http_error::HttpResult;
use web::report::export::attachment;

use super::{EditorPage, ViewerPage, refusal};
use crate::book::{BookError, BookRecord, PublishState};

/// The newest of the book that a download has.
const DOWNLOAD_MAX: u32 = 5_000;

fn answer(done: Result<Value, BookError>) -> HttpResult {
    let refused = |error| refusal(&crate::localizer(Default::default()), error).as_json();
    done.map(|value| HttpResponse::Ok().json(value)).map_err(refused)
}

/// Drafts too, without their secrets: the file that `replay-promotions` reads.
pub(super) async fn promotions(page: ViewerPage) -> HttpResult {
    let all = async {
        let mut promotions = Vec::new();
        for listed in page.list::<Promotion>(u32::MAX, DOWNLOAD_MAX).await?.into_iter().rev() {
            let (promotion, _) = page.get::<Promotion>(u32::try_from(listed.id).unwrap_or(0)).await?;
            promotions.push(Promotion { secret: String::new(), ..promotion });
        }
        Ok(json!({ "promotions": promotions }))
    };
    let mut answer = answer(all.await)?;
    let (name, value) = attachment("promotions.json");
    value.parse().into_iter().for_each(|value| drop(answer.headers_mut().insert(name.clone(), value)));
    Ok(answer)
}

pub(super) async fn publish<R: BookRecord>(page: EditorPage, Json(record): Json<R>) -> HttpResult {
    answer(page.put(&page.principal.name, record, PublishState::Published).await.map(|id| json!({ "id": id })))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct EndBody {
    /// Without it, at once.
    until: Option<NaiveDateTime>,
}

pub(super) async fn end<R: BookRecord>(page: EditorPage, id: Path<u32>, end: Json<EndBody>) -> HttpResult {
    answer(page.end::<R>(&page.principal.name, *id, end.until).await.map(|()| json!({ "id": *id })))
}

pub(super) async fn groups(page: EditorPage, groups: Json<TargetGroups>) -> HttpResult {
    answer(page.put_groups(&page.principal.name, &groups).await.map(|()| json!({})))
}
