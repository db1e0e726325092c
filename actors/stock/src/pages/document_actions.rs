//! Carries out the buttons on a document's page.

use actix_web::web::Query;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use domain::validation::ValidationError;
use web::address::with_query;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::page::Page;
use web::page_layout::{ROWS_SHOWN, redirect};

use super::context::{StockContext, ViewQuery};
use super::document::{self, StockDocumentQuery};
use super::editor::{self, DocumentAction, StockDraftForm};
use super::listing::address_of;
use super::{DOCUMENT, PageResult, StockBackend, StockPageError, draft_notices, import, matrix, order_paper};
use crate::rights::HandleGoods;
use crate::rules::document::orders::OrderRest;
use crate::rules::document::outstanding;
use crate::{StockError, documents};

pub(super) async fn act(
    page: Page<HandleGoods, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<StockDocumentQuery>>,
    FormBody(form): FormBody<Lenient<StockDraftForm>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), DOCUMENT, view);
    if form.import_step.import.is_some() {
        if !context.may_buy() {
            return Err(context.not_buying());
        }
        return import::submit(context, &query, &form.pairs.into()).await;
    }
    match apply(context, &query, &form).await {
        Ok(NextStep::Go(address)) => Ok(redirect(&address)),
        Ok(NextStep::Ask(question)) => {
            context.refuse_form(question.into(), Vec::new())?;
            document::draw(context, &query, None).await
        }
        Err(error) => {
            context.refuse_form(error, form.pairs)?;
            document::draw(context, &query, Some(&form.value)).await
        }
    }
}

enum NextStep {
    Go(String),
    /// The draft was saved and not posted, and its page says why.
    Ask(ValidationError),
}

fn is_allowed(context: &StockContext, action: DocumentAction, kind: StockDocumentKind) -> bool {
    use DocumentAction::{AwaitRest, Charge, CloseRest, Credit, Mail, Receive, SendBack};
    match action {
        Receive | CloseRest | AwaitRest => true,
        Credit | Charge | SendBack | Mail => context.may_buy(),
        DocumentAction::Reverse => context.may_reverse(kind),
        _ => context.may_write(kind),
    }
}

async fn apply(
    context: &StockContext,
    query: &StockDocumentQuery,
    form: &StockDraftForm,
) -> Result<NextStep, StockPageError> {
    let document = document::requested_document(context, query).await?;
    let stock = context.stock();
    let who = context.principal.name.as_str();
    let id = document.id;
    let action = form.chosen_action();
    let is_receiving = document.kind == StockDocumentKind::Transfer
        && matches!(action, DocumentAction::Receive | DocumentAction::Lose);
    let acting_store = if is_receiving { &document.party } else { &document.store };
    if !context.principal.stores.has(acting_store) {
        return Err(context.other_stores());
    }
    if !is_allowed(context, action, document.kind) {
        return Err(context.not_buying());
    }

    let from = query.first_line(context, &document);
    // What is still in the box for a new line must not be lost, and must be seen before it is posted.
    let is_posting = matches!(action, DocumentAction::Post | DocumentAction::PostAndClose);
    let action = if is_posting && !form.add.is_empty() { DocumentAction::Save } else { action };
    Ok(NextStep::Go(match action {
        DocumentAction::Save => {
            let mut draft = editor::read(context, form, document, from).await?;
            if form.add.is_empty() {
                stock.save(who, draft).await?;
                return Ok(NextStep::Go(context.address_with("done", "saved")));
            }
            editor::add_line(context, &mut draft, &form.add).await?;
            let last_page = (draft.lines.len() - 1) / ROWS_SHOWN * ROWS_SHOWN;
            stock.save(who, draft).await?;
            with_query(DOCUMENT, [("id", id.to_string().as_str()), ("from", &last_page.to_string())])
        }
        DocumentAction::AddCounts if document.kind == StockDocumentKind::Count => {
            stock.save(who, editor::add_counts(context, form, document).await?).await?;
            context.address_with("done", "saved")
        }
        DocumentAction::SetMatrix if matrix::suits(document.kind) => {
            stock.save(who, editor::set_matrix(context, form, document).await?).await?;
            context.address_with("done", "saved")
        }
        DocumentAction::Post | DocumentAction::PostAndClose => {
            let draft = editor::read(context, form, document, from).await?;
            if let Some(question) = draft_notices::question(context, form, &draft).await? {
                stock.save(who, draft).await?;
                return Ok(NextStep::Ask(question));
            }
            form.check_date(context, &draft).await?;
            post(context, draft, form.rest()).await?;
            address_of(id, "posted")
        }
        DocumentAction::Delete => {
            stock.delete(who, id, form.version()?).await?;
            with_query(super::listing::list_of(context, document.kind), [("done", "deleted")])
        }
        DocumentAction::Reverse => {
            stock.reverse(who, id).await?;
            address_of(id, "reversed")
        }
        DocumentAction::Credit => address_of(stock.credit(who, id).await?.id, ""),
        DocumentAction::Charge => address_of(stock.charge(who, id).await?.id, ""),
        DocumentAction::SendBack => address_of(stock.send_back(who, id).await?.id, ""),
        DocumentAction::Correct => address_of(stock.correct(who, id).await?.id, "correcting"),
        DocumentAction::Receive => address_of(stock.receive(who, id).await?.id, ""),
        DocumentAction::Lose if is_receiving => address_of(write_off_rest(context, &document).await?.id, "posted"),
        DocumentAction::CloseRest | DocumentAction::AwaitRest => {
            let rest = if action == DocumentAction::CloseRest { OrderRest::Closed } else { OrderRest::Follows };
            stock.decide_rest(who, id, rest).await?;
            address_of(id, "saved")
        }
        DocumentAction::Mail => {
            order_paper::mail(context, &document).await?;
            address_of(id, "mailed")
        }
        DocumentAction::AddCounts | DocumentAction::SetMatrix | DocumentAction::Lose | DocumentAction::Unknown => {
            return Err(StockError::Unknown.into());
        }
    }))
}

/// A draft without a time gets that of the visit.
async fn post(
    context: &StockContext,
    mut draft: StockDocument,
    rest: Option<OrderRest>,
) -> Result<StockDocument, StockError> {
    draft.at.get_or_insert(context.now);
    context.stock().enter_with_rest(&context.principal.name, draft, rest).await
}

/// Posts an arrival in which all that is still on the way counts as damaged.
async fn write_off_rest(context: &StockContext, transfer: &StockDocument) -> Result<StockDocument, StockError> {
    let arrival = context.stock().receive(&context.principal.name, transfer.id).await?;
    let answers = documents::answers(context.db(), transfer.id).await?;
    let lost = outstanding(transfer, &answers).into_iter().map(|line| DocumentLine { damaged: line.quantity, ..line });
    post(context, StockDocument { lines: lost.collect(), ..arrival }, None).await
}
