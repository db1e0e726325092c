//! The page of a list: its records in use or archived, and a side sheet that adds or changes one.

use actix_web::web::Query;
use serde::Deserialize;
use web::address::with_query;
use web::body::FormBody;
use web::components::PageLink;
use web::forms::lenient::Lenient;
use web::forms::{self, Field, Form, FormData, button, stale};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, redirect};
use web::rights::RequiredRight;
use web::routes::{GuardedRoute, get, post};
use web::settings_list::{CountedTab, SettingsList, SettingsRow, SideSheet, UsageFold};

use super::typed::{ListChangeError, RemovalOutcome};
use super::{ActionOutcome, Author, Record, RecordUse, RecordsPage, StoredRecord};

const CHANGE_LOG: &str = "/changes";

#[derive(Deserialize)]
struct RecordsQuery {
    /// The sheet shows this record.
    id: String,
    /// The sheet adds a record.
    new: bool,
    archived: bool,
    done: String,
}

#[derive(Deserialize)]
struct RecordForm {
    #[serde(rename = "do")]
    action: String,
}

enum SheetContent<R> {
    Closed,
    New,
    Stored(StoredRecord<R>),
}

pub(super) fn routes<R: Record>() -> Vec<GuardedRoute> {
    vec![
        get(R::PLACE.href, Some(R::Right::RIGHT), |route| route.to(show::<R>)),
        post(R::PLACE.href, Some(R::Right::RIGHT), |route| route.to(change::<R>)),
    ]
}

pub(super) fn author<R: Record>(page: &RecordsPage<R>) -> Author<'_> {
    Author { who: &page.principal.name, at_ms: page.site.clock.now_ms() }
}

fn refusal<R: Record>(page: &RecordsPage<R>) -> impl Fn(ListChangeError) -> HttpError {
    move |error| error.refusal(&page.l10n, &R::fields(page))
}

async fn show<R: Record>(page: RecordsPage<R>, query: Query<Lenient<RecordsQuery>>) -> HttpResult {
    let flash = Flash::done(page.l10n.find(&format!("record-done-{}", query.done)));
    let content = match query.id.as_str() {
        "" if query.new => SheetContent::New,
        "" => SheetContent::Closed,
        id => SheetContent::Stored(page.get(id).await.map_err(refusal(&page))?),
    };
    render(&page, content, query.archived, flash).await
}

async fn change<R: Record>(
    page: RecordsPage<R>,
    query: Query<Lenient<RecordsQuery>>,
    FormBody(form): FormBody<Lenient<RecordForm>>,
) -> HttpResult {
    let sent = &form.pairs;
    if query.id.is_empty() {
        return match add(&page, sent).await {
            Ok(id) => Ok(redirect(&with_query(R::PLACE.href, [("id", id.as_str()), ("done", "saved")]))),
            Err(refusal) => render(&page, SheetContent::New, false, Flash::refused(refusal, sent.clone())).await,
        };
    }

    let stored = page.get(&query.id).await.map_err(refusal(&page))?;
    let is_own_action = stored.record.actions(&page.l10n).iter().any(|button| button.value == form.action);
    // A program sends only its button, and the sheet must then show what is stored.
    let typed = if stale::is_stamped(sent) { sent.clone() } else { FormData::new() };
    let flash = if is_own_action {
        match stored.record.act(&page, sent).await {
            Ok(ActionOutcome::File(file)) => return Ok(file),
            Ok(ActionOutcome::Done(sentence)) => Flash { form_data: typed, ..Flash::done(Some(sentence)) },
            Err(refusal) => Flash::refused(refusal, typed),
        }
    } else {
        match carry_out(&page, stored.clone(), &form).await {
            Ok(next) => return Ok(redirect(&next)),
            Err(flash) => *flash,
        }
    };
    render(&page, SheetContent::Stored(stored), false, flash).await
}

/// Returns the address to go on to.
async fn carry_out<R: Record>(
    page: &RecordsPage<R>,
    stored: StoredRecord<R>,
    form: &Lenient<RecordForm>,
) -> Result<String, Box<Flash>> {
    let refused = |refusal: HttpError| Box::new(Flash::refused(refusal, form.pairs.clone()));
    let list_after = |done: &str| with_query(R::PLACE.href, [("done", done)]);
    let id = stored.id.clone();
    let sheet_after = |done: &str| with_query(R::PLACE.href, [("id", id.as_str()), ("done", done)]);
    let author = author(page);
    let next = match form.action.as_str() {
        "archive" => page.archive(author, stored).await.map(|()| list_after("archived")),
        "unarchive" => {
            page.save(author, &StoredRecord { is_archived: false, ..stored }).await.map(|()| sheet_after("unarchived"))
        }
        "remove" => page.remove(author, stored).await.map(|outcome| match outcome {
            RemovalOutcome::Removed => list_after("removed"),
            RemovalOutcome::Archived => list_after("archived"),
        }),
        _ => {
            if let Some(stale) = edit_form(page, &stored).stale(&page.l10n, &form.pairs) {
                return Err(Box::new(stale));
            }
            let record = read(page, Some(&stored), &form.pairs).await.map_err(refused)?;
            page.save(author, &StoredRecord { record, ..stored }).await.map(|()| sheet_after("saved"))
        }
    };
    next.map_err(refusal(page)).map_err(refused)
}

/// Returns the new record's id.
async fn add<R: Record>(page: &RecordsPage<R>, sent: &FormData) -> Result<String, HttpError> {
    let stored = StoredRecord::new(read(page, None, sent).await?);
    page.save(author(page), &stored).await.map_err(refusal(page))?;
    Ok(stored.id)
}

/// If some fields cannot be read, the refusal also says what is wrong with the others.
async fn read<R: Record>(
    page: &RecordsPage<R>,
    before: Option<&StoredRecord<R>>,
    sent: &FormData,
) -> Result<R, HttpError> {
    let unreadable = match parse(page, before, sent) {
        Ok(record) => return Ok(record),
        Err(refusal) => refusal,
    };
    // A zero can stand in for a text, a number or an amount.
    let stand_in = |(name, text): &(String, String)| {
        (name.clone(), if unreadable.is_at_field(name) { "0".to_owned() } else { text.clone() })
    };
    let Ok(record) = parse(page, before, &sent.iter().map(stand_in).collect()) else { return Err(unreadable) };
    let stored = match before {
        Some(before) => StoredRecord { record, ..before.clone() },
        None => StoredRecord::new(record),
    };
    let mut others = page.errors_of(&stored).await.map_err(HttpError::internal)?;
    others.retain(|invalid| !unreadable.is_at_field(&invalid.field));
    if others.is_empty() {
        return Err(unreadable);
    }
    Err(HttpError::of_fields(vec![unreadable, forms::refuse_invalid(&page.l10n, &R::fields(page), &others)]))
}

fn parse<R: Record>(page: &RecordsPage<R>, before: Option<&StoredRecord<R>>, sent: &FormData) -> Result<R, HttpError> {
    let fields = if before.is_some() { edit_fields(page) } else { R::fields(page) };
    let mut values = forms::read(&page.l10n, &fields, sent)?;
    values.retain(|_, value| !value.is_null());
    if let Some(before) = before {
        before.keep_secrets(&mut values);
    }
    // The fields' kinds leave only the texts of tables unchecked.
    serde_json::from_value(values.into())
        .map_err(|error| HttpError::against_rules(forms::as_sentence(&error.to_string())))
}

fn edit_fields<R: Record>(page: &RecordsPage<R>) -> Vec<Field> {
    let for_editing = |field: Field| {
        let is_secret = R::LIST.secrets.contains(&field.name.as_str());
        if is_secret { field.optional().help(page.tr("record-secret-kept")) } else { field }
    };
    R::fields(page).into_iter().map(for_editing).collect()
}

fn edit_form<R: Record>(page: &RecordsPage<R>, stored: &StoredRecord<R>) -> Form {
    let buttons = [button("save", page.tr("save"))].into_iter().chain(stored.record.actions(&page.l10n)).collect();
    let address = with_query(R::PLACE.href, [("id", stored.id.as_str())]);
    Form::post("", address, buttons).fields(edit_fields(page)).editing(&stored.without_secrets())
}

fn new_sheet<R: Record>(page: &RecordsPage<R>) -> SideSheet {
    let form = Form::post("", R::PLACE.href, vec![button("add", page.tr("save"))]).fields(R::fields(page));
    SideSheet { title: page.tr(R::PLACE.add), form, archive: None, usage: None, history: None }
}

async fn edit_sheet<R: Record>(page: &RecordsPage<R>, stored: &StoredRecord<R>) -> Result<SideSheet, HttpError> {
    let link =
        |usage: RecordUse| PageLink::new(page.l10n.tr_with(usage.text, [("count", usage.count.into())]), usage.href);
    let uses = Vec::from_iter(page.uses(stored).await.map_err(HttpError::internal)?.into_iter().map(link));
    let remove =
        uses.is_empty().then(|| button("remove", page.tr("record-remove")).asks(page.tr("record-remove-sure")));
    let archive = if stored.is_archived {
        button("unarchive", page.tr("record-unarchive"))
    } else {
        button("archive", page.tr("record-archive"))
    };

    let changes = with_query(CHANGE_LOG, [("area", R::LIST.name), ("subject", stored.id.as_str())]);
    Ok(SideSheet {
        title: stored.record.name().to_owned(),
        form: edit_form(page, stored),
        archive: Some(archive),
        usage: Some(UsageFold { uses, remove }),
        history: page.leads_to(CHANGE_LOG).then(|| PageLink::new(page.tr("history"), changes)),
    })
}

async fn render<R: Record>(
    page: &RecordsPage<R>,
    content: SheetContent<R>,
    wants_archive: bool,
    flash: Flash,
) -> HttpResult {
    let place = R::PLACE;
    let open = if let SheetContent::Stored(stored) = &content { Some(stored) } else { None };
    let shows_archive = open.map_or(wants_archive, |stored| stored.is_archived);
    let all = page.all().await.map_err(HttpError::internal)?;

    let address = |is_archive: bool| with_query(place.href, [("archived", if is_archive { "true" } else { "" })]);
    let tab = |is_archive: bool, label: &str| CountedTab {
        link: PageLink::new(page.tr(label), address(is_archive)),
        count: all.iter().filter(|stored| stored.is_archived == is_archive).count(),
        is_shown: is_archive == shows_archive,
    };
    let row = |stored: &StoredRecord<R>| SettingsRow {
        link: PageLink::new(stored.record.name().to_owned(), with_query(place.href, [("id", stored.id.as_str())])),
        summary: stored.record.summary(&page.l10n),
        is_open: open.is_some_and(|open| open.id == stored.id),
    };
    let sheet = match &content {
        SheetContent::Closed => None,
        SheetContent::New => Some(new_sheet(page)),
        SheetContent::Stored(stored) => Some(edit_sheet(page, stored).await?),
    };

    let list = SettingsList {
        l10n: page.l10n,
        title: page.tr(place.title),
        note: page.tr(place.note),
        icon: place.icon,
        href: address(shows_archive),
        add: PageLink::new(page.tr(place.add), with_query(place.href, [("new", "true")])),
        tabs: vec![tab(false, "record-in-use"), tab(true, "record-archived")],
        rows: all.iter().filter(|stored| stored.is_archived == shows_archive).map(row).collect(),
        empty: page.tr(if shows_archive { "record-archive-empty" } else { place.empty }),
        flash,
        sheet,
    };
    let mut answer = page.render_console(&list.title, place.href, None, &list)?;
    if let Some(refusal) = &list.flash.refusal {
        *answer.status_mut() = refusal.status();
    }
    Ok(answer)
}
