//! A new café's menu and tables. With the sample dishes come stations, modifiers and a kitchen screen.

use anyhow::Context;
use business::setup::SampleDishes;
use domain::money::Money;
use messages::v1::kitchen::{Outlet, Route, Routing, SetRouting};
use print::tree::PrintServer;
use restaurant::menu_keeper::PutSetup;
use restaurant::setup::{ALL_ITEMS, MenuContent, MenuEntry, Modifier, ModifierGroup, Room};
use restaurant::tree::RestaurantHandle;
use restaurant_office::MenuBook;
use web::site::Site;
use web::texts::{Language, Localizer};

const TABLES: std::ops::RangeInclusive<u32> = 1..=8;

/// The menu becomes the chain's, so that a second café has it too. `site` is the store server's.
pub(super) async fn add(office: &Site, site: &Site, room: String, dishes: Option<SampleDishes>) -> anyhow::Result<()> {
    let mut content = MenuContent { entries: vec![MenuEntry::of(ALL_ITEMS)], groups: Vec::new() };
    if let Some(dishes) = dishes {
        let l10n = restaurant::localizer(Language::with_code(&dishes.language).unwrap_or_default());
        add_screen(site, &l10n).await?;
        content = sample_menu(&l10n, dishes);
    }
    office.app_state::<MenuBook>().context("the head office has no menu")?.start_with(content).await?;

    let restaurant = site.app_state::<RestaurantHandle>().context("no restaurant runs")?;
    let mut setup = restaurant.menu.borrow().setup.clone();
    if setup.rooms.is_empty() {
        let tables = TABLES.map(|number| number.to_string()).collect();
        setup.rooms.push(Room { name: room, tables, ..Room::default() }.arranged());
        restaurant.put_setup.ask(PutSetup(setup)).await??;
    }
    Ok(())
}

fn sample_menu(l10n: &Localizer, dishes: SampleDishes) -> MenuContent {
    let modifier = |key, price| Modifier { name: l10n.tr(key), price, ..Modifier::default() };
    let doneness = ["sample-medium", "sample-well-done"].map(|key| modifier(key, Money::ZERO));
    let toppings = ["sample-cheese", "sample-bacon"].map(|key| modifier(key, dishes.topping_price));
    let groups = vec![
        ModifierGroup { name: l10n.tr("sample-doneness"), least: 1, most: 1, free: 0, modifiers: doneness.into() },
        ModifierGroup { name: l10n.tr("sample-toppings"), least: 0, most: 3, free: 0, modifiers: toppings.into() },
    ];

    let mut entries = vec![
        MenuEntry { station: Some(l10n.tr("sample-bar")), ..MenuEntry::of(&dishes.drinks_group) },
        MenuEntry { station: Some(l10n.tr("sample-kitchen")), ..MenuEntry::of(ALL_ITEMS) },
    ];
    if let Some(burger) = dishes.burger {
        entries.push(MenuEntry {
            groups: groups.iter().map(|group| group.name.clone()).collect(),
            ..MenuEntry::of(&burger.0)
        });
    }
    MenuContent { entries, groups }
}

/// One screen shows the tickets of all stations.
async fn add_screen(site: &Site, l10n: &Localizer) -> anyhow::Result<()> {
    let unused = site.app_state::<PrintServer>().filter(|print| print.status.borrow().routing.outlets.is_empty());
    let Some(print) = unused else { return Ok(()) };
    let name = l10n.tr("sample-kitchen");
    let routing = Routing {
        routes: vec![Route { station: None, kind: None, hours: None, outlet: name.clone(), stale_minutes: None }],
        outlets: vec![Outlet { name, printer: None, backup: None }],
        language: l10n.language().code().to_owned(),
    };
    let stored = print.spooler.reference().ask(SetRouting(routing)).await?;
    stored.map_err(|error| anyhow::anyhow!("the kitchen screen was not stored: {error:?}"))
}
