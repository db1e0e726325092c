//! What a user or a token may do and where: its fields, who may give it (AC-1), and the page of roles.

use domain::ids::StoreId;
use messages::v1::business::Directory;
use serde::{Deserialize, Serialize};
use web::forms::lenient::Repeated;
use web::forms::picker::STORE_OPTIONS;
use web::forms::{Field, FieldKind, choice};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, Section};
use web::places::store_names;
use web::rights::{KeepOwnAccount, Right, RightRegistry, Role};
use web::table::{Cell, TableOf};
use web::texts::{Localizer, NOTHING};

use super::{AdminPage, ROLES, render};

const NAME_CHARS_MAX: usize = 60;

#[derive(Deserialize)]
pub(super) struct GrantForm {
    role: String,
    /// It has one store on each line.
    stores: String,
    rights: Repeated,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct AccessGrant {
    pub(super) role: Role,
    /// An empty list stands for the whole chain.
    pub(super) stores: Vec<StoreId>,
    /// The role is narrowed to the rights with these ids, unless the list is empty.
    pub(super) rights: Vec<String>,
}

pub(super) fn role_name(l10n: &Localizer, role: Role) -> String {
    l10n.tr(&format!("role-{}", role.as_str().replace('_', "-")))
}

pub(super) fn has_all_rights(page: &AdminPage) -> bool {
    let highest = if page.is_store { Role::StoreAdmin } else { Role::HqAdmin };
    page.principal.stores.is_all() && page.site.rights.of_role(highest).all(|right| page.may(right))
}

impl AccessGrant {
    pub(super) fn rights(&self, registry: &RightRegistry) -> impl Iterator<Item = Right> {
        registry
            .of_role(self.role)
            .filter(|right| self.rights.is_empty() || self.rights.iter().any(|id| right.is_granted_by(id)))
    }

    /// Returns whether the visitor of `page` has all these rights and stores.
    pub(super) fn is_within(&self, page: &AdminPage) -> bool {
        let giver = &page.principal;
        giver.stores.cover(&self.stores) && self.rights(&page.site.rights).all(|right| giver.may(right))
    }

    pub(super) fn require_within(&self, page: &AdminPage) -> Result<(), HttpError> {
        let giver = &page.principal;
        if !giver.stores.cover(&self.stores) {
            return Err(HttpError::other_stores(giver));
        }
        match self.rights(&page.site.rights).find(|right| !giver.may(*right)) {
            Some(right) => Err(HttpError::right_missing(giver, right)),
            None => Ok(()),
        }
    }

    pub(super) fn read(page: &AdminPage, form: &GrantForm) -> Result<AccessGrant, HttpError> {
        let invalid = |key, value: &str| HttpError::against_rules(page.l10n.tr_with(key, [("given", value.into())]));
        let role: Role = form.role.parse().map_err(|_| invalid("form-not-choice", &form.role))?;

        let mut stores = Vec::new();
        if !page.is_store {
            let directory = page.site.directory();
            for code in form.stores.lines().map(str::trim).filter(|code| !code.is_empty()) {
                stores.push(StoreId::new(directory.code_of(code)).map_err(|_| invalid("not-a-store", code))?);
            }
        }

        let ticked: Vec<&str> = form.rights.iter().map(String::as_str).collect();
        let rights: Vec<_> =
            page.site.rights.of_role(role).map(Right::id).filter(|id| ticked.contains(id)).map(str::to_owned).collect();
        if rights.is_empty() && !ticked.is_empty() {
            return Err(HttpError::against_rules(page.tr("no-right-of-role")));
        }

        let grant = AccessGrant { role, stores, rights };
        grant.require_within(page)?;
        Ok(grant)
    }

    pub(super) fn stores_text(&self, l10n: &Localizer, directory: &Directory) -> String {
        let codes = self.stores.iter().map(StoreId::as_str);
        if self.stores.is_empty() { l10n.tr("all-stores") } else { store_names(directory, codes) }
    }

    pub(super) fn rights_text(&self, page: &AdminPage) -> Cell {
        let l10n = &page.l10n;
        let names: Vec<_> = self.rights(&page.site.rights).map(|right| right.label(l10n)).collect();
        Cell::text(if self.rights.is_empty() { l10n.tr("rights-of-role") } else { names.join(", ") }).tone("wide")
    }
}

/// `current` is offered even if the visitor could give it only narrowed. The rights in `withheld` are not offered.
pub(super) fn fields(page: &AdminPage, current: Option<Role>, withheld: &[Right]) -> Vec<Field> {
    let l10n = &page.l10n;
    let may_give = |role: Role| page.site.rights.of_role(role).all(|right| page.may(right));
    let roles =
        Role::ALL.into_iter().filter(|role| Some(*role) == current || *role == page.principal.role || may_give(*role));
    let roles = roles.map(|role| choice(role.as_str(), role_name(l10n, role))).collect();
    let mut fields = vec![Field::new("role", l10n.tr("field-role"), FieldKind::Choice(roles))];

    if !page.is_store {
        let own_stores = page.principal.stores.only().unwrap_or_default().join("\n");
        let stores = Field::new("stores", l10n.tr("field-stores"), FieldKind::Texts)
            .help(l10n.tr("stores-help"))
            .picks(STORE_OPTIONS, '\n');
        fields.push(stores.with(own_stores));
    }

    let rights = page
        .site
        .rights
        .iter()
        .filter(|right| page.may(*right) && *right != KeepOwnAccount && !withheld.contains(right));
    let rights = rights.map(|right| choice(right.id(), right.label(l10n))).collect();
    fields.push(Field::new("rights", l10n.tr("rights-only"), FieldKind::Words(rights)).help(l10n.tr("rights-help")));
    fields
}

pub(super) fn read_name<'a>(l10n: &Localizer, name: &'a str) -> Result<&'a str, HttpError> {
    let is_usable = (1..=NAME_CHARS_MAX).contains(&name.chars().count())
        && !name.contains(|letter: char| letter.is_control() || letter == '(');
    if !is_usable {
        return Err(HttpError::about_field("name", &l10n.tr_with("not-a-name", [("max", NAME_CHARS_MAX.into())])));
    }
    Ok(name)
}

pub(super) async fn roles(page: AdminPage) -> HttpResult {
    let l10n = &page.l10n;
    let mut table = TableOf::new(l10n.tr("tab-roles"), page.site.rights.iter())
        .text(l10n.tr("column-right"), |right| right.label(l10n));
    for role in Role::ALL {
        let cell = |right: &Right| {
            if role.may(*right) { Cell::text(l10n.tr("yes")).tone("good") } else { Cell::text(NOTHING) }
        };
        table = table.text(role_name(l10n, role), cell);
    }
    let section = Section::of(table.or(String::new())).note(l10n.tr("roles-note"));
    render(&page, &l10n.tr("tab-roles"), ROLES, Flash::default(), vec![section])
}
