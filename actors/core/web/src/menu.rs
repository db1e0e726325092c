//! The lines of the menu, and the groups in which the sidebar shows them.

use crate::rights::Right;
use crate::texts::Localizer;

/// A line of the menu; the label is a text of its feature.
#[derive(Clone, Copy)]
pub struct MenuItem {
    pub href: &'static str,
    pub label: &'static str,
    pub right: Right,
    pub group: MenuGroup,
    /// Lines of all features stand in this order within their group. Those with the same tens are tabs of one page,
    /// and the sidebar shows only the first of them.
    pub position: u8,
}

/// A line of the menu as one visitor sees it.
#[derive(Clone, Debug)]
pub struct MenuLine {
    pub href: &'static str,
    pub label: String,
    pub group: MenuGroup,
    pub position: u8,
}

/// It is a line of the sidebar, with the pages that are its tabs.
pub(crate) struct SidebarLine {
    pub(crate) label: String,
    /// There is at least one.
    pub(crate) tabs: Vec<MenuLine>,
    pub(crate) is_open: bool,
}

/// It is a group of the sidebar, and has at least one line.
pub(crate) struct MenuSection {
    pub(crate) group: MenuGroup,
    pub(crate) label: String,
    pub(crate) lines: Vec<SidebarLine>,
    pub(crate) is_open: bool,
}

impl MenuSection {
    pub(crate) fn href(&self) -> &'static str {
        self.lines[0].tabs[0].href
    }
}

pub(crate) struct Sidebar<'a> {
    pub(crate) menu: &'a [MenuLine],
    /// It is the address of the open page's line.
    pub(crate) here: &'a str,
    pub(crate) has_several_stores: bool,
    pub(crate) l10n: &'a Localizer,
}

impl Sidebar<'_> {
    pub(crate) fn top(&self) -> Vec<MenuSection> {
        let groups =
            MenuGroup::DAILY.into_iter().filter(|group| self.has_several_stores || *group != MenuGroup::Stores);
        groups.filter_map(|group| self.section(group, self.lines(group))).collect()
    }

    /// A single shop finds its tills among the settings.
    pub(crate) fn foot(&self) -> Vec<MenuSection> {
        let mut lines = self.lines(MenuGroup::Settings);
        if !self.has_several_stores {
            lines.extend(self.line(self.l10n.tr("menu-tills"), self.pages(MenuGroup::Stores)));
        }
        for group in [MenuGroup::Connections, MenuGroup::System] {
            lines.extend(self.line(self.l10n.tr(&group.label()), self.pages(group)));
        }
        Vec::from_iter(self.section(MenuGroup::Settings, lines))
    }

    fn pages(&self, group: MenuGroup) -> Vec<MenuLine> {
        let mut pages = Vec::from_iter(self.menu.iter().filter(|line| line.group == group).cloned());
        pages.sort_by_key(|line| line.position);
        pages
    }

    fn line(&self, label: String, tabs: Vec<MenuLine>) -> Option<SidebarLine> {
        let is_open = tabs.iter().any(|tab| tab.href == self.here);
        (!tabs.is_empty()).then_some(SidebarLine { label, tabs, is_open })
    }

    fn lines(&self, group: MenuGroup) -> Vec<SidebarLine> {
        let pages = self.pages(group);
        let by_tens = pages.chunk_by(|one, next| one.position / 10 == next.position / 10);
        by_tens.filter_map(|tabs| self.line(tabs[0].label.clone(), tabs.to_vec())).collect()
    }

    fn section(&self, group: MenuGroup, lines: Vec<SidebarLine>) -> Option<MenuSection> {
        let is_open = lines.iter().any(|line| line.is_open);
        (!lines.is_empty()).then(|| MenuSection { group, label: self.l10n.tr(&group.label()), lines, is_open })
    }
}

/// Where a line stands in the console's sidebar.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MenuGroup {
    Home,
    Sales,
    Money,
    Restaurant,
    Tickets,
    Items,
    Stock,
    Promotions,
    Customers,
    Stores,
    Team,
    Settings,
    Connections,
    System,
}

impl MenuGroup {
    /// The top of the sidebar, in order.
    pub(crate) const DAILY: [MenuGroup; 11] = [
        MenuGroup::Home,
        MenuGroup::Sales,
        MenuGroup::Money,
        MenuGroup::Restaurant,
        MenuGroup::Tickets,
        MenuGroup::Items,
        MenuGroup::Stock,
        MenuGroup::Promotions,
        MenuGroup::Customers,
        MenuGroup::Stores,
        MenuGroup::Team,
    ];
    /// Its foot. The sidebar has one line under Settings for each of the others.
    pub(crate) const RARE: [MenuGroup; 3] = [MenuGroup::Settings, MenuGroup::Connections, MenuGroup::System];

    /// The key of its text.
    pub(crate) fn label(self) -> String {
        format!("menu-group-{self:?}").to_lowercase()
    }

    pub(crate) fn icon(self) -> &'static str {
        match self {
            MenuGroup::Home => "home",
            MenuGroup::Sales => "receipt",
            MenuGroup::Money => "bank",
            MenuGroup::Restaurant => "dish",
            MenuGroup::Tickets => "ticket",
            MenuGroup::Items => "tag",
            MenuGroup::Stock => "box",
            MenuGroup::Promotions => "percent",
            MenuGroup::Customers => "people",
            MenuGroup::Stores => "store",
            MenuGroup::Team => "badge",
            MenuGroup::Settings => "sliders",
            MenuGroup::Connections => "plug",
            MenuGroup::System => "pulse",
        }
    }
}
