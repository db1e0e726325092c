//! What people must know before they post a draft, and the questions that stop its form until they have seen it.

use std::hash::{DefaultHasher, Hash, Hasher};

use askama::Template;
use domain::money::Money;
use domain::stock::document::{StockDocument, StockDocumentKind};
use domain::validation::ValidationError;
use domain::validation_error;
use web::forms::{Field, FieldKind};

use super::context::StockContext;
use super::editor::StockDraftForm;
use super::line_views::ComparedDocument;
use crate::catalogue::NamesByCode;
use crate::documents::claims;
use crate::documents::review::{self, DraftReview, ItemReview};
use crate::{StockError, rows};

/// A notice names at most this many items.
const NAMED_MAX: usize = 10;

struct DraftNotice {
    text: String,
    items: Vec<String>,
}

#[derive(Template)]
#[template(path = "draft_notices.html")]
struct NoticesTemplate {
    notices: Vec<DraftNotice>,
}

fn without_cost(review: &DraftReview) -> Vec<&str> {
    review.items.iter().filter(|(_, item)| item.is_without_cost).map(|(code, _)| code.as_str()).collect()
}

fn moved_between_counts(review: &DraftReview) -> Vec<&str> {
    review.items.iter().filter(|(_, item)| item.book_before_moves.is_some()).map(|(code, _)| code.as_str()).collect()
}

fn is_short(review: &DraftReview) -> bool {
    review.items.values().any(ItemReview::is_short)
}

/// Stands for the items about which a count's page warns. The form sends it back to tell what was seen.
pub(super) fn fingerprint(review: &DraftReview) -> String {
    let mut hasher = DefaultHasher::new();
    without_cost(review).hash(&mut hasher);
    moved_between_counts(review).hash(&mut hasher);
    Vec::from_iter(review.uncounted.iter().map(|line| &line.item)).hash(&mut hasher);
    hasher.finish().to_string()
}

/// Returns the reason why a draft, as the page's form has it, must be shown again before it is posted.
pub(super) async fn question(
    context: &StockContext,
    form: &StockDraftForm,
    draft: &StockDocument,
) -> Result<Option<ValidationError>, StockError> {
    // A program that posts this form does not know the questions.
    if !form.is_from_page() {
        return Ok(None);
    }
    let review = review::of_draft(context.db(), draft, context.now, context.method()).await?;
    if is_short(&review) && !form.is_shortage_right {
        return Ok(Some(validation_error!("", "bad-too-little")));
    }
    if !form.is_for_kept_goods && claims::is_credited_by(context.db(), draft).await? {
        return Ok(Some(validation_error!("", "bad-claimed")));
    }
    let has_warnings =
        !review.uncounted.is_empty() || !without_cost(&review).is_empty() || !moved_between_counts(&review).is_empty();
    Ok((has_warnings && form.seen_warnings != fingerprint(&review)).then(|| validation_error!("", "bad-not-seen")))
}

/// Names the first items, each with its detail.
async fn notice(context: &StockContext, text: String, all: Vec<(&str, String)>) -> Result<DraftNotice, StockError> {
    let first = &all[..all.len().min(NAMED_MAX)];
    let names = NamesByCode::of(context.db(), first.iter().map(|(code, _)| *code).collect()).await?;
    let entry = |(code, detail): &(&str, String)| {
        let name = Some(names.get(code)).filter(|name| !name.is_empty()).unwrap_or(code);
        format!("{name}: {detail}")
    };
    let mut items = Vec::from_iter(first.iter().map(entry));
    if all.len() > NAMED_MAX {
        items.push(context.l10n.tr_with("notice-more", [("count", (all.len() - NAMED_MAX).into())]));
    }
    Ok(DraftNotice { text, items })
}

/// Makes the box that answers the draft's question, if it has one.
pub(super) async fn consent_field(
    context: &StockContext,
    draft: &ComparedDocument<'_>,
) -> Result<Option<Field>, StockError> {
    if is_short(&draft.review) {
        return Ok(Some(context.field("is_shortage_right", FieldKind::Flag)));
    }
    let claimed = claims::of_note(context.db(), draft.document).await?;
    Ok((!claimed.is_empty()).then(|| context.field("is_for_kept_goods", FieldKind::Flag)))
}

/// It is empty if there is nothing to say.
pub(super) async fn html(context: &StockContext, draft: &ComparedDocument<'_>) -> Result<String, StockError> {
    let review = &draft.review;
    let mut notices = Vec::new();
    let mut short = Vec::new();
    let mut free = Vec::new();
    let mut moved = Vec::new();
    for (code, item) in &review.items {
        if item.is_short() {
            let taken = ("taken", context.number(-item.change).into());
            let stock = ("stock", context.number(item.book).into());
            short.push((code.as_str(), context.l10n.tr_with("notice-taken", [taken, stock])));
        }
        if let Some(before) = item.book_before_moves {
            let first = ("first", context.number(before).into());
            let last = ("last", context.number(item.book).into());
            moved.push((code.as_str(), context.l10n.tr_with("notice-moved-books", [first, last])));
        }
        if item.is_without_cost {
            free.push((code.as_str(), context.number(item.change)));
        }
    }
    let rest = draft.order.iter().filter(|order| !order.is_closed).flat_map(|order| &order.rest);
    let rest = rest.map(|line| (line.item.as_str(), context.number(line.quantity))).collect();
    let claimed = claims::of_note(context.db(), draft.document).await?;
    let claimed = claimed.iter().map(|goods| (goods.item.as_str(), context.page.amount(goods.gross))).collect();
    let lists = [
        ("notice-too-little", short),
        ("notice-moved", moved),
        ("notice-no-cost", free),
        ("notice-rest", rest),
        ("notice-claimed", claimed),
    ];
    for (key, items) in lists {
        if !items.is_empty() {
            notices.push(notice(context, context.tr(key), items).await?);
        }
    }

    if !review.uncounted.is_empty() {
        let lost: Money =
            review.uncounted.iter().filter_map(|line| review.items.get(&line.item)).map(|it| it.value).sum();
        let count = ("count", review.uncounted.len().into());
        let text = match context.sees_costs() {
            true => context.l10n.tr_with("notice-uncounted", [count, ("value", context.page.amount(lost).into())]),
            false => context.l10n.tr_with("notice-uncounted-items", [count]),
        };
        notices.push(DraftNotice { text, items: Vec::new() });
    }
    Ok(NoticesTemplate { notices }.render().map_err(rows::unreadable)?)
}

/// Returns the totals of a draft's saved lines, each with the name of its column.
pub(super) async fn figures(
    context: &StockContext,
    draft: &ComparedDocument<'_>,
) -> Result<Vec<(&'static str, String)>, StockError> {
    let document = draft.document;
    let amount = |amount: Money| context.page.amount(amount);
    if document.kind.has_supplier() && !document.lines.is_empty() && context.sees_costs() {
        let rated = crate::catalogue::with_purchase_rates(context.db(), document).await?;
        let net = rated.amount();
        let gross = rated.gross_amount();
        let mut figures = vec![("net", amount(net)), ("vat", amount(gross - net)), ("gross", amount(gross))];
        if let Some(total) = document.invoice_total {
            figures.extend([("invoice_total", amount(total)), ("difference", amount(gross - total))]);
        }
        return Ok(figures);
    }
    if document.kind != StockDocumentKind::Count || draft.review.items.is_empty() {
        return Ok(Vec::new());
    }

    let differing = || draft.review.items.values().filter(|item| !item.change.is_zero());
    let surplus: Money = differing().filter(|item| item.change.is_positive()).map(|item| item.value).sum();
    let total: Money = differing().map(|item| item.value).sum();
    let mut figures = vec![("differing", context.l10n.count(differing().count()))];
    if context.sees_costs() {
        figures.extend([
            ("shortage", amount(surplus - total)),
            ("surplus", amount(surplus)),
            ("value_change", amount(total)),
        ]);
    }
    Ok(figures)
}
