//! The frame of every page: the menu in groups at the side, and above it the store switcher, search and inbox.

use askama::Template;

use crate::components::{PageLink, icon};
use crate::forms::Choice;
use crate::http_error::HttpResult;
use crate::layout::{PageFrame, html, render_error};
use crate::menu::{MenuGroup, MenuLine, MenuSection, Sidebar, SidebarLine};
use crate::places::store_choices;
use crate::site::{Banner, Site};
use crate::texts::{Language, Localizer};
use crate::{assets, store_choice};

pub const INBOX: &str = "/inbox";
pub(crate) const INBOX_COUNT: &str = "/inbox/count";
pub(crate) const SEARCH: &str = "/search";
pub(crate) const CHOOSE_STORE: &str = "/choose-store";

const SPRITE: &str = include_str!("../assets/icons.svg");
/// The switcher links to a page with all stores if there are more.
const SWITCHER_STORES_MAX: usize = 12;
/// A phone shows this many groups under the thumb, beside the button of the menu.
const SHORTCUTS_MAX: usize = 4;

fn initials(name: &str) -> String {
    name.split_whitespace()
        .filter_map(|word| word.chars().next())
        .filter(|letter| letter.is_alphanumeric())
        .take(2)
        .flat_map(char::to_uppercase)
        .collect()
}

struct StoreSwitcher {
    /// It is empty while all stores are shown.
    code: String,
    label: String,
    stores: Vec<Choice>,
    has_more: bool,
}

fn store_switcher(frame: &PageFrame<'_>, l10n: &Localizer) -> Option<StoreSwitcher> {
    let PageFrame { site, principal, .. } = frame;
    if !store_choice::has_switcher(site, principal) || !site.leads_to(CHOOSE_STORE, principal) {
        return None;
    }
    let directory = site.directory();
    let mut codes = store_choice::offered(&directory, principal).map(|store| store.code.as_str());
    let stores = store_choices(&directory, codes.by_ref().take(SWITCHER_STORES_MAX), &[]);
    let code = store_choice::chosen(site, principal).map(|store| store.to_string()).unwrap_or_default();
    let label = if code.is_empty() { l10n.tr("switcher-all") } else { directory.store_name(&code).to_owned() };
    Some(StoreSwitcher { code, label, stores, has_more: codes.next().is_some() })
}

fn search_label(frame: &PageFrame<'_>, l10n: &Localizer) -> String {
    l10n.tr(if frame.site.is_store_server() { "site-search-store" } else { "site-search" })
}

struct ShownBanner {
    banner: Banner,
    link: Option<PageLink>,
}

/// The home page and the inbox list the banners themselves. A visitor without a home page gets them everywhere.
fn shown_banners(frame: &PageFrame<'_>, menu: &[MenuLine]) -> Vec<ShownBanner> {
    let line_of = |href: &str| menu.iter().find(|line| line.href == href);
    let open_group = line_of(frame.here).map(|line| line.group);
    if frame.here == INBOX || open_group == Some(MenuGroup::Home) {
        return Vec::new();
    }
    let has_home = menu.iter().any(|line| line.group == MenuGroup::Home);
    let shown = |banner: Banner| {
        let line = line_of(banner.href);
        let is_near = line.is_some_and(|line| Some(line.group) == open_group);
        let link = line.filter(|line| line.href != frame.here).map(|line| PageLink::new(line.label.clone(), line.href));
        (banner.is_urgent || banner.is_way_back || is_near || !has_home).then_some(ShownBanner { banner, link })
    };
    frame.site.banners(frame.principal).into_iter().filter_map(shown).collect()
}

#[derive(Template)]
#[template(path = "console_page.html")]
struct ConsolePage<'a> {
    frame: &'a PageFrame<'a>,
    title: &'a str,
    live: Option<&'a str>,
    l10n: Localizer,
    /// The top of the sidebar, and its foot.
    menu: [Vec<MenuSection>; 2],
    switcher: Option<StoreSwitcher>,
    banners: Vec<ShownBanner>,
    body: String,
}

impl ConsolePage<'_> {
    fn tabs(&self) -> Option<&SidebarLine> {
        let mut lines = self.menu.iter().flatten().flat_map(|section| &section.lines);
        lines.find(|line| line.is_open && line.tabs.len() > 1)
    }

    fn shortcuts(&self) -> impl Iterator<Item = &MenuSection> {
        self.menu[0].iter().take(SHORTCUTS_MAX)
    }
}

fn framed(frame: &PageFrame<'_>, body: askama::Result<String>) -> HttpResult {
    let l10n = Localizer::of_kit(frame.principal.language);
    let menu = frame.site.menu_lines(frame.principal);
    let has_several_stores = !frame.site.is_store_server() && frame.site.directory().stores.len() > 1;
    let sidebar = Sidebar { menu: &menu, here: frame.here, has_several_stores, l10n: &l10n };
    let page = ConsolePage {
        frame,
        title: frame.title,
        live: frame.live,
        l10n,
        menu: [sidebar.top(), sidebar.foot()],
        switcher: store_switcher(frame, &l10n),
        banners: shown_banners(frame, &menu),
        body: body.map_err(render_error)?,
    };
    Ok(html(page.render().map_err(render_error)?))
}

/// Draws a page whose `body` brings its own heading and cards.
pub fn page(frame: &PageFrame<'_>, body: &impl Template) -> HttpResult {
    framed(frame, body.render())
}

#[derive(Template)]
#[template(path = "titled.html")]
struct TitledBody<'a> {
    frame: &'a PageFrame<'a>,
    body: String,
}

/// Draws the frame's title and actions, and under them a `body` of plain sections, tables and forms.
pub fn titled_page(frame: &PageFrame<'_>, body: &impl Template) -> HttpResult {
    framed(frame, body.render().and_then(|body| TitledBody { frame, body }.render()))
}

#[derive(Template)]
#[template(path = "console_open.html")]
struct OpenPage<'a> {
    site: &'a Site,
    title: &'a str,
    live: Option<&'a str>,
    l10n: Localizer,
    body: String,
}

/// A page without a menu, for somebody who has not signed in. `body` brings its own heading.
pub fn open_page(site: &Site, title: &str, language: Language, body: &impl Template) -> HttpResult {
    let body = body.render().map_err(render_error)?;
    let page = OpenPage { site, title, live: None, l10n: Localizer::of_kit(language), body };
    Ok(html(page.render().map_err(render_error)?))
}

/// The frame of a wizard shows all its steps in place of the menu.
pub struct WizardFrame<'a> {
    pub title: &'a str,
    pub language: Language,
    /// The name of whoever is signed in.
    pub user_name: Option<&'a str>,
    pub steps: Vec<WizardStep>,
    /// The index of this step; `None` on a page before the first.
    pub current: Option<usize>,
    /// A sentence at the foot of the sidebar.
    pub note: String,
}

pub struct WizardStep {
    pub href: &'static str,
    pub title: String,
    pub hint: String,
}

impl WizardFrame<'_> {
    fn is_done(&self, index: usize) -> bool {
        self.current.is_some_and(|current| index < current)
    }
}

#[derive(Template)]
#[template(path = "console_wizard.html")]
struct WizardPage<'a> {
    frame: &'a WizardFrame<'a>,
    title: &'a str,
    live: Option<&'a str>,
    l10n: Localizer,
    position: String,
    body: String,
}

/// A step of a wizard. `body` is its form, and may be followed by a preview.
pub fn wizard(frame: &WizardFrame<'_>, body: &impl Template) -> HttpResult {
    let l10n = Localizer::of_kit(frame.language);
    let position = frame.current.map_or_else(
        || frame.title.to_owned(),
        |index| l10n.tr_with("step-of", [("step", (index + 1).into()), ("steps", frame.steps.len().into())]),
    );
    let body = body.render().map_err(render_error)?;
    let page = WizardPage { frame, title: frame.title, live: None, l10n, position, body };
    Ok(html(page.render().map_err(render_error)?))
}
