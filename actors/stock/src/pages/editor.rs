//! The form of a draft, and all that is done to a document.

use domain::mistake;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::rounding::worth;
use domain::stock::document::{Document, Kind as Of, Line, Reason};
use domain::validation::Mistake;
use domain::word::word_of;
use serde_json::json;
use sheets::cell;
use strum::VariantArray;
use web::forms::{Form, Kind, button, choice};
use web::sheet::{ROWS_SHOWN, Section};

use super::listing::{address_of, named};
use super::visit::{Reply, Visit, address, typed};
use super::{Answer, DOCUMENTS, LINES_FILE, SCAN, document, label, suppliers};
use crate::catalogue::Finder;
use crate::{Error, scans, setup};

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

fn moment_text(visit: &Visit, document: &Document) -> String {
    let local = document.at.map(|at| at.with_timezone(visit.asked.now.offset()));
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
        let others = setup::stores(visit.db()).await?.into_iter().filter(|store| *store != draft.store);
        let choices = [choice("", visit.say("none"))].into_iter().chain(others.map(|store| choice(&store, &store)));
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
    let typed_over = Some(web::forms::text(&visit.told.filled, "version")).filter(|it| !it.is_empty());
    let version = typed_over.map_or_else(|| draft.version.to_string(), str::to_owned);
    let form = Form::post("", visit.here(), buttons).fields(fields).editing(&values).hidden("version", version);
    let mut edit =
        Section::new(visit.say("edit")).note(visit.say(&format!("note-{}", word_of(&kind).replace('_', "-"))));
    edit.forms.push(form);
    let mut file = Section::new(visit.say("lines-file")).note(visit.say("lines-file-note"));
    let id = draft.id.to_string();
    file.upload = Some(address(LINES_FILE, &[("id", &id)]));
    file.links.extend(draft.lines.is_empty().then(|| (visit.say("scan-by-phone"), address(SCAN, &[("id", &id)]))));
    Ok(vec![edit, file])
}

/// A typed row. What the form does not show is kept from the line that it was.
async fn read_line(
    visit: &Visit,
    finder: &Finder<'_, sea_orm::DatabaseConnection>,
    kind: Of,
    old: &mut Vec<Line>,
    row: [&str; 7],
) -> Result<Line, Error> {
    let [name, quantity, expected, damaged, price, vat, expires] = row;
    let meant = finder.find(name).await?;
    let (item, each) = meant.as_ref().map_or((name, Quantity::ONE), |meant| (meant.item.as_str(), meant.each));
    let typed_quantity = visit.quantity("quantity", quantity)?.or((each != Quantity::ONE).then_some(Quantity::ONE));
    let typed_quantity = typed_quantity.ok_or_else(|| mistake!("quantity", "bad-empty"))?;
    Line::new(item, typed_quantity).check()?;
    let quantity =
        Quantity::from_thousandths(worth(Money::from_minor(each.thousandths()), typed_quantity, Quantity::ONE).minor());
    // An item that the invoice did not name is known by its quantity once somebody has named it.
    let is_renamed = |line: &Line| {
        line.item == line.article.chars().take(line.item.chars().count()).collect::<String>()
            && line.quantity == quantity
    };
    let was =
        old.iter().position(|line| line.item == item).or_else(|| old.first().is_some_and(is_renamed).then_some(0));
    let was = was.map(|nth| old.remove(nth));
    let is_recounted = was.as_ref().is_none_or(|was| was.quantity != quantity);
    let was = was.unwrap_or_default();
    let price = typed("price", price, |text| cell::price(text, visit.decimals()))?;
    let expected = if kind == Of::Delivery { visit.quantity("expected", expected)? } else { was.expected };
    Ok(Line {
        item: item.to_owned(),
        quantity,
        damaged: visit.quantity("damaged", damaged)?.unwrap_or_default(),
        invoiced: was.invoiced.filter(|_| (price, expected) == (was.price, was.expected)),
        expected,
        price,
        vat: typed("vat_rate", vat, cell::vat)?,
        expires: visit.day("expires", expires)?.or(meant.and_then(|meant| meant.expires)),
        // A typed count is of the document's moment, or if that is left open of now.
        counted_ms: match was.counted_ms {
            None if kind == Of::Count && is_recounted && visit.sent("at").is_empty() => {
                Some(visit.asked.now.timestamp_millis())
            }
            counted_ms => counted_ms,
        },
        ..was
    })
}

async fn read(visit: &Visit, mut draft: Document) -> Result<Document, Error> {
    let (kind, from) = (draft.kind, first_line(visit, &draft));
    draft.version = version(visit)?;
    if visit.sent("at") != moment_text(visit, &draft) {
        draft.at = visit.moment("at", visit.sent("at"))?;
    }
    if kind != Of::Arrival {
        draft.party = ["supplier", "to_store", "to_place"].map(|name| visit.sent(name)).concat();
    }
    [draft.reference, draft.place, draft.note] = ["reference", "place", "note"].map(|name| visit.sent(name).to_owned());
    (draft.due, draft.is_full) = (visit.day("due", visit.sent("due"))?, !visit.sent("is_full").is_empty());
    draft.reason = named(visit.sent("reason")).unwrap_or_default();
    let page = from..draft.lines.len().min(from + ROWS_SHOWN);
    let (mut old, mut new) = (draft.lines[page.clone()].to_vec(), Vec::new());
    let (finder, rows) = (Finder::new(visit.db(), visit.today()).await?, visit.sent_rows("lines", COLUMNS));
    domain::validation::check_count("lines", rows.len(), ROWS_SHOWN * 10)?;
    for (number, row) in rows {
        new.push(read_line(visit, &finder, kind, &mut old, row).await.map_err(|error| match error {
            Error::Invalid(mistake) => mistake.within(&number.to_string(), ".").into(),
            other => other,
        })?);
    }
    draft.lines.splice(page, new);
    scans::fill_prices(visit.db(), &mut draft).await?;
    Ok(draft)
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
        "post" => stock.enter(who, dated(read(visit, document).await?)).await.map(|_| address_of(id, "posted"))?,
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
    visit.stock().read_lines(&mut draft, visit.body.clone()).await?;
    scans::fill_prices(visit.db(), &mut draft).await?;
    Ok(Reply::Go(address_of(visit.stock().save(&visit.visitor.name, draft).await?.id, "saved")))
}
