//! "Add a store" and "Add a till": the records of a new machine, and the code with which it joins.
//!
//! A code is shown once and stored nowhere. The form that adds a record is therefore sent on to the address that makes
//! a code, so that reloading the page makes another code and not another store or till.

use actix_web::http::header::LOCATION;
use actix_web::web::Query;
use actix_web::{HttpRequest, HttpResponse};
use askama::Template;
use domain::ids::{StoreId, TillId};
use domain::validation::ValidationError;
use domain::{require, validation_error};
use link::apply::{Peer, PeerRole};
use link::enrolment::code::{JoinCode, ServerAddress};
use link::enrolment::token::EnrolmentToken;
use link::enrolment::{self, CODE_LIFE_MS};
use messages::v1::business::{Directory, StoreRecord, TillRecord};
use messages::v1::exchange::FIRST_FOREIGN_TILL;
use messages::v1::machines::{ListenAddress, ServerSetup, TillInvitation};
use sea_orm::DbErr;
use serde::Deserialize;
use web::body::FormBody;
use web::components::icon;
use web::forms::lenient::Lenient;
use web::forms::{Field, FieldKind, FormData, FormError, FormState, choice};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::redirect;
use web::rights::OperateTills;
use web::texts::Localizer;

use super::board::StoreBoard;
use super::list::{self, StoreFilter};
use super::ports::MachineContact;
use super::store::StoreRecordForm;
use super::{ADD_STORE, ADD_TILL, LIST, StoreOrTill, StoresState, TILL};
use super::{non_empty, products, store_address, till_address, till_title};
use crate::rights::ManageBusiness;
use crate::settings::taxes;

/// The field in which the owner corrects the server's address.
const SERVER: &str = "server";
/// This choice makes the store's server run the new till.
const ON_SERVER: &str = "store-server";

#[derive(Template)]
#[template(path = "stores/dialog.html")]
pub(super) struct JoinDialog {
    form: FormState,
    title: String,
    action: String,

    /// About the licence and the address.
    warnings: Vec<String>,
    fields: Vec<Field>,
    /// This rare field is folded away, under its label and a summary.
    folded: Option<FoldedField>,
    code: Option<ShownCode>,
}

struct FoldedField {
    field: Field,
    summary: String,
}

impl JoinDialog {
    fn new(form: FormState, title: String, action: String, warning: Option<String>) -> JoinDialog {
        JoinDialog {
            form,
            title,
            action,
            warnings: Vec::from_iter(warning),
            fields: Vec::new(),
            folded: None,
            code: None,
        }
    }

    /// Draws it above the list of stores.
    async fn render<R>(self, page: &Page<R, StoresState>, filter: &StoreFilter) -> HttpResult {
        let form = self.form.clone();
        Ok(form.with_status(list::render(page, filter, Some(self)).await?))
    }
}

struct ShownCode {
    text: String,
    first_step: String,
    valid_until: String,
    /// The page of a store's tax rates; `None` for a till.
    taxes_address: Option<String>,
    progress: JoinProgress,
}

/// The foot of the dialog while it shows a code.
#[derive(Template)]
#[template(path = "stores/progress.html")]
pub(super) struct JoinProgress {
    l10n: Localizer,
    has_joined: bool,
}

pub(super) async fn progress(board: &StoreBoard, code_id: &str, store: &str) -> Result<JoinProgress, DbErr> {
    let at_store = board.state.chain.machine(store).and_then(|machine| machine.server).unwrap_or_default().used_codes;
    let here = enrolment::recently_used(&board.state.database).await?;
    Ok(JoinProgress { l10n: board.l10n, has_joined: at_store.iter().chain(&here).any(|used| used == code_id) })
}

/// A code that its server has been told of.
pub(super) struct IssuedCode {
    pub(super) code: JoinCode,
    id: String,
    pub(super) expires_ms: i64,
}

/// Returns the address that the owner typed, or else the likeliest address of `listener`. A host alone gets the
/// listener's port.
fn server_address(listener: &ListenAddress, typed: &str) -> Result<ServerAddress, ValidationError> {
    let likeliest = listener.addresses.first().map_or("", String::as_str);
    let port = likeliest.rsplit(':').next().unwrap_or_default();
    let read = |address: &str| ServerAddress::new(address, listener.is_encrypted);
    let address =
        if typed.is_empty() { read(likeliest) } else { read(typed).or_else(|_| read(&format!("{typed}:{port}"))) };
    address.map_err(|_| validation_error!(SERVER, "bad-server-address"))
}

/// The name under which the owner's browser has reached the head office is likelier to work for a store than the
/// machine's own addresses, which may be behind a router.
pub(super) fn office_listener(state: &StoresState, request: &HttpRequest) -> ListenAddress {
    let mut listener = state.listener.clone();
    let is_public = |address: &ServerAddress| !address.is_loopback();
    let listens_to_others = server_address(&listener, "").is_ok_and(|address| is_public(&address));
    let visited = request.headers().get("host").and_then(|host| host.to_str().ok());
    let visited = visited.and_then(|host| server_address(&listener, host).ok()).filter(is_public);
    if let Some(visited) = visited
        && listens_to_others
    {
        listener.addresses.insert(0, visited.to_string());
    }
    listener
}

async fn token_of(code: &JoinCode) -> Result<EnrolmentToken, FormError> {
    let code = code.clone();
    tokio::task::spawn_blocking(move || code.token())
        .await
        .map_err(|error| FormError::Refused(HttpError::internal(error)))
}

fn conflict(l10n: &Localizer, key: &str) -> FormError {
    FormError::Refused(HttpError::conflict(l10n.tr(key)))
}

pub(super) async fn issue_for_store<R>(
    page: &Page<R, StoresState>,
    store: &StoreRecord,
    listener: &ListenAddress,
    typed_address: &str,
) -> Result<IssuedCode, FormError> {
    let running = page.chain.machine(store.code.as_str()).and_then(|machine| machine.server);
    if store.is_closed {
        return Err(conflict(&page.l10n, "join-closed"));
    }
    if running.as_ref().is_some_and(|server| server.is_local) {
        return Err(conflict(&page.l10n, "join-store-is-local"));
    }

    let business_product = page.records.directory().profile(&store.code).product;
    let product = store.product.or(running.map(|server| server.product)).or(business_product).unwrap_or_default();
    let code = JoinCode::draw(server_address(listener, typed_address)?, product);
    let token = token_of(&code).await?;
    let peer = Peer { name: store.code.to_string(), role: PeerRole::Store };
    enrolment::invite_by_code(&page.database, &peer, &token.id_text(), token.proving_key())
        .await
        .map_err(HttpError::internal)?;
    let key = StoreRecord::key(&store.code);
    page.records.note(&page.principal.name, &key, &store.code, "code_made").await.map_err(HttpError::internal)?;
    Ok(IssuedCode { code, id: token.id_text(), expires_ms: page.clock.now_ms() + CODE_LIFE_MS })
}

/// The set-up of a store's server that can take a new till now.
fn ready_server<R>(page: &Page<R, StoresState>, store: &StoreRecord) -> Result<ServerSetup, FormError> {
    let refuse = |key| conflict(&page.l10n, key);
    if store.is_closed {
        return Err(refuse("join-closed"));
    }
    let machine = page.chain.machine(store.code.as_str()).ok_or_else(|| refuse("join-store-not-joined"))?;
    if machine.contact != MachineContact::Online {
        return Err(refuse("join-offline"));
    }
    machine.server.ok_or_else(|| refuse("join-no-report"))
}

pub(super) async fn issue_for_till<R>(
    page: &Page<R, StoresState>,
    store: &StoreRecord,
    till: &TillRecord,
    typed_address: &str,
) -> Result<IssuedCode, FormError> {
    let server = ready_server(page, store)?;
    if till.is_closed {
        return Err(conflict(&page.l10n, "join-closed"));
    }
    if till.is_hosted || server.local_tills.contains(&till.number) {
        return Err(conflict(&page.l10n, "till-is-local"));
    }

    let code = JoinCode::draw(server_address(&server.listener, typed_address)?, server.product);
    let token = token_of(&code).await?;
    let invitation = TillInvitation {
        till: till.number,
        code_id: token.id_text(),
        proving_key: token.proving_key(),
        revoked_ms: till.revoked_ms,
    };

    let invited = page.chain.invite_till(&store.code, invitation, &page.principal.name).await;
    invited.map_err(|refused| FormError::Refused(HttpError::conflict(refused.message(&page.l10n, "join"))))?;
    page.records
        .note(&page.principal.name, &TillRecord::key(&till.address()), &store.code, "code_made")
        .await
        .map_err(HttpError::internal)?;
    Ok(IssuedCode { code, id: token.id_text(), expires_ms: page.clock.now_ms() + CODE_LIFE_MS })
}

/// Checks the licence against the open stores and tills, counting those that are about to be added.
async fn licence_warning(
    state: &StoresState,
    l10n: &Localizer,
    new_stores: usize,
    new_tills: usize,
) -> Result<Option<String>, HttpError> {
    let allowance = state.chain.allowance().await.map_err(HttpError::internal)?;
    let directory = state.records.directory();
    let open: Vec<&StoreRecord> = directory.stores.values().filter(|store| !store.is_closed).collect();
    let tills = open.iter().flat_map(|store| directory.tills_of(&store.code)).filter(|till| !till.is_closed).count();

    let lacks_stores = allowance.stores.is_some_and(|covered| open.len() + new_stores > covered as usize);
    let lacks_tills = tills + new_tills > allowance.tills as usize;
    Ok(match allowance.is_licensed {
        _ if !lacks_stores && !lacks_tills => None,
        false => Some(l10n.tr_with("licence-needed", [("tills", allowance.tills.into())])),
        true if lacks_stores => Some(l10n.tr("licence-lacks-stores")),
        true => Some(l10n.tr_with("licence-lacks-tills", [("tills", allowance.tills.into())])),
    })
}

/// A 307 makes the browser send the same form there.
fn resend_form_to(address: String) -> HttpResponse {
    HttpResponse::TemporaryRedirect().insert_header((LOCATION, address)).finish()
}

/// A code is also the name of a folder and a part of addresses, so new ones are kept plain.
pub(super) fn new_store_code(typed: &str) -> Result<StoreId, ValidationError> {
    let is_plain = typed.chars().all(|letter| letter.is_alphanumeric() || "-_".contains(letter));
    StoreId::new(typed).ok().filter(|_| is_plain).ok_or_else(|| validation_error!("code", "bad-store-code"))
}

fn free_store_code(directory: &Directory, typed: &str) -> Result<StoreId, ValidationError> {
    let is_taken = |code: &str| directory.stores.keys().any(|known| known.as_str().eq_ignore_ascii_case(code));
    if typed.is_empty() {
        let mut numbered = (directory.stores.len() + 1..).map(|number| format!("S{number:04}"));
        return new_store_code(&numbered.find(|code| !is_taken(code)).unwrap_or_default());
    }
    require!(!is_taken(typed), "code", "bad-store-code-taken", given = typed);
    new_store_code(typed)
}

pub(super) async fn new_store_form(page: Page<ManageBusiness, StoresState>) -> HttpResult {
    let product = page.records.directory().business.as_ref().map(|business| business.product).unwrap_or_default();
    let values = vec![("product".to_owned(), product.name().to_owned())];
    store_dialog(&page, FormState::new(page.l10n, values)).await
}

async fn store_dialog(page: &Page<ManageBusiness, StoresState>, form: FormState) -> HttpResult {
    let l10n = page.l10n;
    // The zone cannot wait for the store's page: a shift keeps the day on which it was opened.
    let mut fields = super::store::fields(page);
    fields.retain(|field| ["name", "address", "zone"].contains(&field.name.as_str()));
    fields.push(form.field("product", "store-product", FieldKind::Choice(products(&l10n).into_iter().collect())));

    let suggested = free_store_code(&page.records.directory(), "").map(|code| code.to_string()).unwrap_or_default();
    let field = form
        .field("code", "store-code", FieldKind::Text)
        .optional()
        .placeholder(&suggested)
        .help(l10n.tr("store-code-hint"));
    let summary = non_empty(&form.read::<StoreRecordForm>().code).unwrap_or(suggested);

    let warning = licence_warning(page, &l10n, 1, 1).await?;
    let dialog = JoinDialog::new(form, l10n.tr("add-store"), ADD_STORE.to_owned(), warning);
    JoinDialog { fields, folded: Some(FoldedField { field, summary }), ..dialog }
        .render(page, &StoreFilter::default())
        .await
}

async fn create_store(page: &Page<ManageBusiness, StoresState>, form: &StoreRecordForm) -> Result<StoreId, FormError> {
    let _editing = page.editing.lock().await;
    let code = free_store_code(&page.records.directory(), &form.code)?;
    let store = super::store::read(&StoreRecord::new(code.clone()), form)?;
    page.records.put_store(&page.principal.name, &store).await?;
    page.records.put_till(&page.principal.name, &TillRecord::new(code.clone(), TillId(1))).await?;
    Ok(code)
}

pub(super) async fn add_store(
    page: Page<ManageBusiness, StoresState>,
    FormBody(form): FormBody<Lenient<StoreRecordForm>>,
) -> HttpResult {
    match create_store(&page, &form).await {
        Ok(code) => Ok(resend_form_to(store_address(LIST, &code))),
        Err(rejection) => store_dialog(&page, FormState::new(page.l10n, form.pairs).refused(rejection)).await,
    }
}

pub(super) async fn new_till_form(page: Page<OperateTills, StoresState>, Query(values): Query<FormData>) -> HttpResult {
    till_dialog(&page, FormState::new(page.l10n, values)).await
}

async fn till_dialog(page: &Page<OperateTills, StoresState>, form: FormState) -> HttpResult {
    let l10n = page.l10n;
    let directory = page.records.directory();
    let open_stores =
        directory.stores.values().filter(|store| !store.is_closed && page.principal.stores.has(store.code.as_str()));
    let mut stores: Vec<_> = open_stores.map(|store| choice(store.code.as_str(), &store.name)).collect();
    stores.sort_by_cached_key(|store| store.label.to_lowercase());

    let machines = vec![choice("", l10n.tr("till-runs-alone")), choice(ON_SERVER, l10n.tr("till-runs-on-server"))];
    let fields = vec![
        form.field("store", "till-store", FieldKind::Choice(stores)),
        form.field("name", "till-name", FieldKind::Text).optional().placeholder(l10n.tr("till-name-optional")),
        form.field("machine", "till-runs-on", FieldKind::Choice(machines)).optional(),
    ];
    let warning = licence_warning(page, &l10n, 0, 1).await?;
    let dialog = JoinDialog::new(form, l10n.tr("add-till"), ADD_TILL.to_owned(), warning);
    JoinDialog { fields, ..dialog }.render(page, &StoreFilter::default()).await
}

#[derive(Deserialize)]
pub(super) struct NewTillForm {
    store: String,
    name: String,
    machine: String,
}

async fn create_till(
    page: &Page<OperateTills, StoresState>,
    store: &StoreRecord,
    form: &NewTillForm,
) -> Result<TillRecord, FormError> {
    let server = ready_server(page, store)?;
    let is_hosted = form.machine == ON_SERVER;
    if is_hosted && !server.hosts_tills {
        return Err(conflict(&page.l10n, "join-cannot-host"));
    }
    let _editing = page.editing.lock().await;
    // A till may have a key or a token before it has a record.
    let recorded: Vec<TillId> = page.records.directory().tills_of(&store.code).map(|till| till.number).collect();
    let last = [recorded, server.local_tills, server.enrolled_tills].into_iter().flatten().max();
    let number = last.map_or(1, |TillId(last)| last.saturating_add(1));
    if TillId(number) >= FIRST_FOREIGN_TILL {
        return Err(conflict(&page.l10n, "join-no-number"));
    }

    let till = TillRecord { name: form.name.clone(), is_hosted, ..TillRecord::new(store.code.clone(), TillId(number)) };
    page.records.put_till(&page.principal.name, &till).await?;
    Ok(till)
}

pub(super) async fn add_till(
    page: Page<OperateTills, StoresState>,
    FormBody(form): FormBody<Lenient<NewTillForm>>,
) -> HttpResult {
    let store = StoreOrTill { store: form.store.clone(), till: None, done: String::new() }.store(&page)?;

    match create_till(&page, &store, &form).await {
        Ok(till) if till.is_hosted => Ok(redirect(&till_address(TILL, &till))),
        Ok(till) => Ok(resend_form_to(till_address(LIST, &till))),
        Err(rejection) => till_dialog(&page, FormState::new(page.l10n, form.pairs).refused(rejection)).await,
    }
}

#[derive(Deserialize)]
pub(super) struct JoinCodeForm {
    server: String,
}

/// Makes a code for the store or till that the address names, and shows it above the list.
pub(super) async fn show_code(
    page: Page<OperateTills, StoresState>,
    request: HttpRequest,
    Query(subject): Query<StoreOrTill>,
    FormBody(form): FormBody<Lenient<JoinCodeForm>>,
) -> HttpResult {
    let l10n = page.l10n;
    let store = subject.store(&page)?;
    let till = subject.till.map(|_| subject.till(&page)).transpose()?;
    let typed = form.server.as_str();
    let issued = match &till {
        Some(till) => issue_for_till(&page, &store, till, typed).await,
        None if page.may(ManageBusiness) => {
            issue_for_store(&page, &store, &office_listener(&page, &request), typed).await
        }
        None => return Err(HttpError::right_missing(&page.principal, ManageBusiness)),
    };

    let label = l10n.tr(if till.is_some() { "join-store-address" } else { "join-office-address" });
    let field = Field::new(SERVER, label, FieldKind::Text).optional().help(l10n.tr("join-address-hint"));
    let title =
        till.as_ref().map_or_else(|| store.name.clone(), |till| format!("{}, {}", till_title(&l10n, till), store.name));
    let action = till.as_ref().map_or_else(|| store_address(LIST, &store.code), |till| till_address(LIST, till));
    let warning = licence_warning(&page, &l10n, 0, 0).await?;
    let mut dialog = JoinDialog::new(FormState::new(l10n, form.pairs), title, action, warning);

    let IssuedCode { code, id, expires_ms } = match issued {
        Ok(issued) => issued,
        Err(rejection) => {
            dialog.form = dialog.form.refused(rejection);
            dialog.fields.extend(dialog.form.error_of(SERVER).map(|_| field));
            return dialog.render(&page, &StoreFilter::default()).await;
        }
    };

    let board = StoreBoard::new(&page);
    let valid_until = board.moment(&store.code, expires_ms);
    let first_till = || board.directory().tills_of(&store.code).next().cloned();
    dialog.warnings.extend(till.clone().or_else(first_till).and_then(|till| board.devices_warning(&till)));
    if code.server.is_loopback() {
        dialog.warnings.push(l10n.tr("join-loopback"));
    }
    dialog.form.set(SERVER, code.server.to_string());
    dialog.folded = Some(FoldedField { field, summary: code.server.to_string() });
    dialog.code = Some(ShownCode {
        text: code.to_string(),
        first_step: l10n.tr(if till.is_some() { "join-step-till" } else { "join-step-store" }),
        valid_until: l10n.tr_with("join-valid-until", [("time", valid_until.into())]),
        taxes_address: till.is_none().then(|| store_address(taxes::PATH, &store.code)),
        progress: JoinProgress { l10n, has_joined: false },
    });
    dialog.render(&page, &StoreFilter::awaiting(&id, store.code.as_str())).await
}
