//! The same for programs, in JSON. What they send is published at once.

use actix_web::HttpResponse;
use actix_web::web::Path;
use chrono::NaiveDateTime;
use domain::promotion::{Groups, Promotion};
use serde::Deserialize;
use serde_json::{Value, json};
use web::body::Json;
use web::report::export::attachment;

use super::{Answer, Editor, Viewer, refusal};
use crate::book::{BookError, Record, State};

/// The newest of the book that a download has.
const DOWNLOAD_MAX: u32 = 5_000;

fn answer(done: Result<Value, BookError>) -> Answer {
    let refused = |error| refusal(&crate::words(Default::default()), error).as_json();
    done.map(|value| HttpResponse::Ok().json(value)).map_err(refused)
}

/// Drafts too, without their secrets: the file that `replay-promotions` reads.
pub(super) async fn promotions(page: Viewer) -> Answer {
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

pub(super) async fn publish<R: Record>(page: Editor, Json(record): Json<R>) -> Answer {
    answer(page.put(&page.visitor.name, record, State::Published).await.map(|id| json!({ "id": id })))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct End {
    /// Without it, at once.
    until: Option<NaiveDateTime>,
}

pub(super) async fn end<R: Record>(page: Editor, id: Path<u32>, end: Json<End>) -> Answer {
    answer(page.end::<R>(&page.visitor.name, *id, end.until).await.map(|()| json!({ "id": *id })))
}

pub(super) async fn groups(page: Editor, groups: Json<Groups>) -> Answer {
    answer(page.put_groups(&page.visitor.name, &groups).await.map(|()| json!({})))
}
