//! The frame of the pages that use `console.css`: a sidebar with the menu in groups, and the user's menu above.

use askama::Template;
use askama::filters::Safe;

use crate::assets;
use crate::http_error::HttpResult;
use crate::layout::{PageFrame, html, render_error};
use crate::site::{MenuGroup, MenuLine, Site};
use crate::texts::{Language, Localizer};

const SPRITE: &str = include_str!("../assets/icons.svg");

/// The markup of an icon. `name` is the id of a symbol in `icons.svg`, without its "i-".
pub fn icon(name: &str) -> Safe<String> {
    Safe([r##"<svg class="icon" aria-hidden="true"><use href="#i-"##, name, r#""/></svg>"#].concat())
}

fn initials(name: &str) -> String {
    name.split_whitespace().filter_map(|word| word.chars().next()).take(2).flat_map(char::to_uppercase).collect()
}

/// A group of the sidebar. It has at least one line.
struct MenuSection {
    group: MenuGroup,
    label: String,
    lines: Vec<MenuLine>,
    is_open: bool,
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
    body: String,
}

/// A page in the console's frame. `body` brings its own heading.
pub fn page(frame: &PageFrame<'_>, body: &impl Template) -> HttpResult {
    let l10n = Localizer::of_kit(frame.principal.language);
    let mut menu = frame.site.menu_lines(frame.principal);
    let mut section = |group: MenuGroup| {
        let lines: Vec<MenuLine> = menu.extract_if(.., |line| line.group == group).collect();
        let is_open = lines.iter().any(|line| line.href == frame.here);
        (!lines.is_empty()).then(|| MenuSection { group, label: l10n.tr(&group.label()), lines, is_open })
    };
    let page = ConsolePage {
        frame,
        title: frame.title,
        live: frame.live,
        l10n,
        menu: [
            MenuGroup::DAILY.into_iter().filter_map(&mut section).collect(),
            MenuGroup::RARE.into_iter().filter_map(&mut section).collect(),
        ],
        body: body.render().map_err(render_error)?,
    };
    Ok(html(page.render().map_err(render_error)?))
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
