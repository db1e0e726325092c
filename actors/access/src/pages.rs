//! The pages of users, roles, tokens, single sign-on, one's own account, and changes.

mod changes;
mod grants;
mod me;
mod secrets;
mod sso;
mod sso_sign_in;
mod tokens;
mod trust;
mod users;

use std::rc::Rc;
use std::sync::{Arc, LazyLock};

use db::database::Database;
use db::secrets::SecretBox;
use program::feature::NodeContext;
use runtime::clock::Clock;
use web::contributions::{ContributionResult, PageTopic};
use web::http_error::HttpResult;
use web::menu::{MenuGroup, MenuItem};
use web::page::{AppState, Page};
use web::page_layout::{Flash, PageLayout, Section};
use web::rights::{ConnectSystems, KeepOwnAccount, ManageUsers, ViewStores};
use web::routes::{GuardedRoute, api, get, post};
use web::site::{Pages, Site};
use web::texts::Texts;
use web::throttle::Throttle;

use crate::office_users::OfficeUsers;
use crate::sso::flow::RelyingParty;
pub use trust::trust_pages;

const USERS: &str = "/users";
const USER: &str = "/users/user";
const UNDO: &str = "/users/undo";
const ROLES: &str = "/users/roles";
const TOKENS: &str = "/users/tokens";
const SECOND_FACTOR: &str = "/users/second-factor";
pub(crate) const ME: &str = "/me";
const CHANGES: &str = "/changes";
const CHANGE: &str = "/changes/entry";

/// A whole office may sign in at once from one address.
const FREE_CODES: u32 = 50;

const MENU: [MenuItem; 5] = [
    MenuItem { href: CHANGES, label: "menu-changes", right: ViewStores, group: MenuGroup::System, position: 30 },
    MenuItem { href: USERS, label: "menu-users", right: ManageUsers, group: MenuGroup::Team, position: 11 },
    MenuItem { href: ROLES, label: "tab-roles", right: ManageUsers, group: MenuGroup::Team, position: 12 },
    MenuItem { href: sso::PROVIDER, label: "area-sso", right: ConnectSystems, group: MenuGroup::Team, position: 13 },
    MenuItem { href: TOKENS, label: "tab-tokens", right: ManageUsers, group: MenuGroup::Connections, position: 30 },
];

pub(crate) static TEXTS: LazyLock<Texts> = web::locales!("access.ftl", "sso.ftl");

#[derive(Clone)]
struct AccessState {
    database: Database,
    clock: Clock,
    is_store: bool,
    /// Only a store has these.
    office_users: Option<OfficeUsers>,
    /// It limits the guesses of passwords typed on the page of one's own account.
    throttle: Arc<Throttle>,
    /// It limits the failed returns from the identity provider, by address.
    code_throttle: Arc<Throttle>,
    party: RelyingParty,
    secrets: SecretBox,
}

impl AppState for AccessState {
    fn texts() -> &'static Texts {
        &TEXTS
    }
}

type AdminPage = Page<ManageUsers, AccessState>;

/// The copy of the head office's users, if `site` is a store's.
pub fn office_users_of(site: &Site) -> Option<OfficeUsers> {
    site.app_state::<AccessState>()?.office_users.clone()
}

pub(crate) fn pages(context: &NodeContext, office_users: Option<OfficeUsers>) -> Pages {
    let is_store = office_users.is_some();
    let access = AccessState {
        database: context.database.clone(),
        clock: context.clock.clone(),
        is_store,
        office_users,
        throttle: Arc::default(),
        code_throttle: Arc::new(Throttle::allowing(FREE_CODES)),
        party: RelyingParty::new(context),
        secrets: context.secrets.clone(),
    };
    let pages = if is_store {
        Pages::new(&MENU, routes, access).listed_if(|_, item| item.href != sso::PROVIDER)
    } else {
        Pages::new(&MENU, || routes().into_iter().chain(sso::routes()).collect(), access)
    };
    pages.contributes(contribute)
}

async fn contribute(page: Page<(), AccessState>, topic: Rc<PageTopic>) -> ContributionResult {
    match *topic {
        PageTopic::Inbox => {
            let mut entries = sso::inbox(&page).await?;
            if page.may(ManageUsers) && page.principal.stores.is_all() {
                entries.inbox.extend(secrets::inbox(&page).await?.inbox);
            }
            Ok(entries)
        }
        _ => changes::contribute(page, topic).await,
    }
}

fn routes() -> Vec<GuardedRoute> {
    let routes = [
        get(CHANGES, Some(ViewStores), |route| route.to(changes::page)),
        get(CHANGE, Some(ViewStores), |route| route.to(changes::entry)),
        api::get("/api/v1/changes", Some(ViewStores), changes::api, "The log of changes, newest first.")
            .documented(|operation| operation.note("It has only the areas and stores that the token may see.")),
        get(USERS, Some(ManageUsers), |route| route.to(users::list)),
        post(USERS, Some(ManageUsers), |route| route.to(users::add)),
        get(USER, Some(ManageUsers), |route| route.to(users::page)),
        post(USER, Some(ManageUsers), |route| route.to(users::change)),
        post(UNDO, Some(ManageUsers), |route| route.to(users::undo)),
        get(ROLES, Some(ManageUsers), |route| route.to(grants::roles)),
        get(TOKENS, Some(ManageUsers), |route| route.to(tokens::page)),
        post(TOKENS, Some(ManageUsers), |route| route.to(tokens::change)),
        get(ME, Some(KeepOwnAccount), |route| route.to(me::page)),
        post(ME, Some(KeepOwnAccount), |route| route.to(me::change)),
    ];
    let for_everybody = post(SECOND_FACTOR, Some(ManageUsers), |route| route.to(users::require_second_factor));
    routes.map(GuardedRoute::for_stores).into_iter().chain([for_everybody]).chain(sso_sign_in::routes()).collect()
}

fn render(page: &AdminPage, title: &str, here: &str, flash: Flash, sections: Vec<Section>) -> HttpResult {
    page.render_sheet(title, here, &PageLayout { flash, sections, ..PageLayout::default() })
}
