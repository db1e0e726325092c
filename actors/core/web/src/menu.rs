//! The lines of the menu, and the groups in which the sidebar shows them.

use crate::rights::Right;

/// A line of the menu; the label is a text of its feature.
#[derive(Clone, Copy)]
pub struct MenuItem {
    pub href: &'static str,
    pub label: &'static str,
    pub right: Right,
    pub group: MenuGroup,
    /// Lines of all features stand in this order within their group. A click on the group opens the first.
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
    /// Its foot.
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
