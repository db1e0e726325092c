//! The form of a draft, and all that is done to a document.

use askama::Template;
use domain::mistake;
use domain::quantity::Quantity;
use domain::stock::document::{Document, Kind as Of, Line, Reason};
use domain::validation::Mistake;
use domain::word::word_of;
use sea_orm::DatabaseConnection;
use serde_json::json;
use sheets::cell;
use strum::VariantArray;
use web::forms::{Form, Kind, button, choice};
use web::places::store_choices;
use web::sheet::{ROWS_SHOWN, Section};

use super::listing::{address_of, named};
use super::visit::{Reply, Visit, address, typed};
use super::{Answer, DOCUMENTS, LINES_FILE, document, label, suppliers};
use crate::catalogue::{Finder, Meant, Names, unit_of};
use crate::{Error, rows, scans, setup};

const COLUMNS: [&str; 7] = ["item", "quantity", "expected", "damaged", "price", "vat_rate", "expires"];

fn has_column(kind: Of, column: &str) -> bool {
    match column {
        "expected" => kind == Of::Delivery,
        "damaged" => kind.receives(),
        "price" => kind.has_supplier() || kind == Of::Count,
        "vat_rate" => kind.has_supplier(),
        "expires" => !matches!(kind, Of::Order | Of::Move),
        _ => true,
    }
}

/// The form has a page of the lines; this is the index of its first.
pub(super) fn first_line(visit: &Visit, document: &Document) -> usize {
    visit.given("from").parse::<usize>().ok().filter(|_| !visit.wants_file()).unwrap_or(0).min(document.lines.len())
}

#[derive(Template)]
#[template(path = "lines.html")]
struct Helper {
    names: String,
}

/// The script that suggests and names items in a form's table.
pub(super) fn helper(names: &Names) -> Result<String, Error> {
    Ok(Helper { names: rows::to_json(names) }.render().map_err(rows::unreadable)?)
}

fn moment_text(visit: &Visit, document: &Document) -> String {
    let local = document.at.map(|at| visit.clock_of(&document.store).local(at.timestamp_millis()));
    local.map(|at| at.format("%Y-%m-%dT%H:%M").to_string()).unwrap_or_default()
}

pub(super) async fn sections(visit: &Visit, draft: &Document, from: usize) -> Result<Vec<Section>, Error> {
    let kind = draft.kind;
    let mut fields = Vec::new();
    if kind.has_supplier() {
        fields.push(
            visit.field("supplier", Kind::Choice(suppliers::choices(visit, &setup::suppliers(visit.db()).await?))),
        );
    }
    if kind == Of::Transfer {
        let directory = visit.directory();
        let others = setup::stores(visit.db(), &directory).await?.into_iter().filter(|store| *store != draft.store);
        let others = store_choices(&directory, others, &[&draft.party]);
        let choices = [choice("", visit.say("none"))].into_iter().chain(others);
        fields.push(visit.field("to_store", Kind::Choice(choices.collect())));
    }
    let optional = [
        ("reference", Kind::Text, matches!(kind, Of::Delivery | Of::SupplierReturn)),
        ("reason", Kind::Choice(visit.word_choices(Reason::VARIANTS.iter().map(word_of))), kind == Of::WriteOff),
        ("due", Kind::Day, kind == Of::Order),
        ("at", Kind::Moment, kind != Of::Order),
        ("place", Kind::Text, kind != Of::Order),
        ("to_place", Kind::Text, kind == Of::Move),
        ("note", Kind::Text, true),
        ("is_full", Kind::Flag, kind == Of::Count),
    ];
    fields.extend(optional.into_iter().filter(|it| it.2).map(|(name, kind, _)| visit.field(name, kind)));
    fields[0] = fields[0].clone().heading(visit.say("about"));
    let columns =
        COLUMNS.into_iter().filter(|column| has_column(kind, column)).map(|it| choice(it, label(&visit.words, it)));
    let typed_at = visit.moment(&draft.store, "at", &visit.refused_text("at")).ok().flatten();
    if is_long_ago(visit, typed_at.or(draft.at)) {
        fields.push(visit.field("is_date_right", Kind::Flag));
    }
    fields.push(visit.field("lines", Kind::Rows(columns.collect())).heading(label(&visit.words, "lines")));
    let line = |line: &Line| {
        let damaged = Some(line.damaged).filter(|it| !it.is_zero());
        json!({ "item": line.item, "quantity": line.quantity, "expected": line.expected, "damaged": damaged,
            "price": line.price, "vat_rate": line.vat, "expires": line.expires })
    };
    let lines: Vec<_> = draft.lines.iter().skip(from).take(ROWS_SHOWN).map(line).collect();
    let Document { party, reference, reason, due, place, note, is_full, .. } = draft;
    let values = json!({ "supplier": party, "to_store": party, "to_place": party, "reference": reference, "reason": reason,
        "due": due, "at": moment_text(visit, draft), "place": place, "note": note, "is_full": is_full, "lines": lines });
    let buttons = vec![
        button("save", visit.say("save-draft")),
        button("post", visit.say("post")),
        button("delete", visit.say("delete")).asks(visit.say("sure")),
    ];
    // A refused form keeps the version that was typed over, so that it cannot overwrite what came in between.
    let typed_version = visit.refused_text("version");
    let typed_over = Some(typed_version.as_str()).filter(|it| !it.is_empty());
    let version = typed_over.map_or_else(|| draft.version.to_string(), str::to_owned);
    let form = Form::post("", visit.here(), buttons).fields(fields).editing(&values).hidden("version", version);
    let form = form.hidden("asks_date", "true");
    let mut edit =
        Section::new(visit.say("edit")).note(visit.say(&format!("note-{}", word_of(&kind).replace('_', "-"))));
    edit.forms.push(form);
    let codes = draft.lines.iter().skip(from).take(ROWS_SHOWN).map(|line| line.item.as_str());
    edit.html = helper(&Names::of(visit.db(), codes.collect()).await?)?;
    let mut file = Section::new(visit.say("lines-file")).note(visit.say("lines-file-note"));
    file.upload = Some(address(LINES_FILE, &[("id", &draft.id.to_string())]));
    Ok(vec![edit, file])
}

/// A row as it was typed.
async fn read_line(visit: &Visit, finder: &Finder<'_, DatabaseConnection>, row: [&str; 7]) -> Result<Line, Error> {
    let [name, quantity, expected, damaged, price, vat, expires] = row;
    let meant = finder.find_typed(name).await?.unwrap_or_else(|| Meant::one(name));
    let unit = unit_of(visit.db(), &meant.item).await?;
    let quantity =
        visit.quantity("quantity", quantity, unit)?.or((meant.each != Quantity::ONE).then_some(Quantity::ONE));
    let quantity = quantity.ok_or_else(|| mistake!("quantity", "bad-empty"))?;
    Line::new(&meant.item, quantity).check()?;
    Ok(Line {
        damaged: visit.quantity("damaged", damaged, unit)?.unwrap_or_default(),
        expected: visit.quantity("expected", expected, unit)?,
        price: typed("price", price, |text| cell::price(text, visit.decimals()))?,
        vat: typed("vat_rate", vat, cell::vat)?,
        expires: visit.day("expires", expires)?.or(meant.expires),
        ..Line::new(&meant.item, meant.each.times(quantity))
    })
}

/// Gives typed lines what the form does not show of the old ones. A line that an invoice or a scanner could not name is
/// known again by its quantity. `counted_ms` is for the quantities that are new.
fn carry_over(kind: Of, mut old: Vec<Line>, new: &mut [Line], counted_ms: Option<i64>) {
    let mut take = |is_meant: &dyn Fn(&Line) -> bool| old.iter().position(is_meant).map(|nth| old.remove(nth));
    let same: Vec<_> = new.iter().map(|line| take(&|was| was.item == line.item)).collect();
    for (line, was) in new.iter_mut().zip(same) {
        let was =
            was.or_else(|| take(&|was| was.quantity == line.quantity && (was.scans > 0 || !was.article.is_empty())));
        let is_recounted = was.as_ref().is_none_or(|was| was.quantity != line.quantity);
        let was = was.unwrap_or_default();
        line.expected = if kind == Of::Delivery { line.expected } else { was.expected };
        line.invoiced = was.invoiced.filter(|_| (line.price, line.expected) == (was.price, was.expected));
        line.counted_ms = was.counted_ms.or(counted_ms.filter(|_| is_recounted));
        (line.article, line.description, line.scans) = (was.article, was.description, was.scans);
    }
}

async fn read(visit: &Visit, mut draft: Document) -> Result<Document, Error> {
    let (kind, from) = (draft.kind, first_line(visit, &draft));
    draft.version = version(visit)?;
    if visit.sent("at") != moment_text(visit, &draft) {
        draft.at = visit.moment(&draft.store, "at", visit.sent("at"))?;
        // Typed counts take the new time; scanned ones know their own.
        draft.lines.iter_mut().filter(|line| line.scans == 0).for_each(|line| line.counted_ms = None);
    }
    if kind != Of::Arrival {
        draft.party = ["supplier", "to_store", "to_place"].map(|name| visit.sent(name)).concat();
    }
    [draft.reference, draft.place, draft.note] = ["reference", "place", "note"].map(|name| visit.sent(name).to_owned());
    (draft.due, draft.is_full) = (visit.day("due", visit.sent("due"))?, !visit.sent("is_full").is_empty());
    draft.reason = named(visit.sent("reason")).unwrap_or_default();
    let page = from..draft.lines.len().min(from + ROWS_SHOWN);
    let mut new = Vec::new();
    let (finder, rows) = (Finder::new(visit.db(), visit.today()).await?, visit.sent_rows("lines", COLUMNS));
    domain::validation::check_count("lines", rows.len(), ROWS_SHOWN * 10)?;
    for (number, row) in rows {
        new.push(read_line(visit, &finder, row).await.map_err(|error| match error {
            Error::Invalid(mistake) => mistake.within(&number.to_string(), ".").into(),
            other => other,
        })?);
    }
    // A count is of now, unless somebody has dated it.
    let is_undated = visit.sent("at").is_empty() || (draft.is_scanned && draft.replaces == 0);
    let counted_ms = (kind == Of::Count && is_undated).then(|| visit.asked.now.timestamp_millis());
    carry_over(kind, draft.lines[page.clone()].to_vec(), &mut new, counted_ms);
    draft.lines.splice(page, new);
    scans::fill_prices(visit.db(), &mut draft, &visit.visitor.stores).await?;
    Ok(draft)
}

/// An older date is more often a slip than a late invoice, and it revalues everything since.
const QUESTIONED_FROM_DAYS: i64 = 60;

fn is_long_ago(visit: &Visit, at: Option<chrono::DateTime<chrono::FixedOffset>>) -> bool {
    at.is_some_and(|at| (visit.asked.now - at).num_days() > QUESTIONED_FROM_DAYS)
}

fn version(visit: &Visit) -> Result<u32, Mistake> {
    visit.sent("version").parse().map_err(|_| mistake!("", "bad-changed"))
}

pub(super) async fn act(visit: &Visit) -> Answer {
    let (document, stock, who) = (document::asked(visit).await?, visit.stock(), visit.visitor.name.as_str());
    let (id, action) = (document.id, visit.action());
    let is_receiving = document.kind == Of::Transfer && ["receive", "lose"].contains(&action);
    if !visit.visitor.stores.has(if is_receiving { &document.party } else { &document.store }) {
        return Ok(Reply::NotYours);
    }
    let dated = |document: Document| Document { at: document.at.or(Some(visit.asked.now)), ..document };
    Ok(Reply::Go(match action {
        "save" => stock.save(who, read(visit, document).await?).await.map(|_| visit.here_with("done", "saved"))?,
        "post" => {
            let draft = read(visit, document).await?;
            // Only the page can ask. A program that posts this form does not know the question.
            let is_unconfirmed = !visit.sent("asks_date").is_empty() && visit.sent("is_date_right").is_empty();
            if is_long_ago(visit, draft.at) && is_unconfirmed {
                return Err(mistake!("at", "bad-long-ago", max = QUESTIONED_FROM_DAYS).into());
            }
            stock.enter(who, dated(draft)).await.map(|_| address_of(id, "posted"))?
        }
        "delete" => {
            stock.delete(who, id, version(visit)?).await.map(|()| address(DOCUMENTS, &[("done", "deleted")]))?
        }
        "reverse" => stock.reverse(who, id).await.map(|()| address_of(id, "reversed"))?,
        "correct" => address_of(stock.correct(who, id).await?.id, "correcting"),
        "receive" => address_of(stock.receive(who, id).await?.id, ""),
        "lose" if is_receiving => {
            let (arrival, answers) = (stock.receive(who, id).await?, crate::documents::answers(visit.db(), id).await?);
            let lost = document.outstanding(&answers).into_iter().map(|line| Line { damaged: line.quantity, ..line });
            address_of(stock.enter(who, dated(Document { lines: lost.collect(), ..arrival })).await?.id, "posted")
        }
        _ => return Err(Error::Unknown),
    }))
}

pub(super) async fn upload(visit: &Visit) -> Answer {
    let mut draft = document::asked(visit).await?;
    if !visit.visitor.stores.has(&draft.store) {
        return Ok(Reply::NotYours);
    }
    visit.stock().read_lines(&mut draft, visit.take_body()).await?;
    scans::fill_prices(visit.db(), &mut draft, &visit.visitor.stores).await?;
    Ok(Reply::Go(address_of(visit.stock().save(&visit.visitor.name, draft).await?.id, "saved")))
}
