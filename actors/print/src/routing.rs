//! Which outlet a ticket goes to, and which routes are allowed. Pure.

use devices::port::PortAddress;
use devices::printer::PrinterKind;
use domain::require;
use domain::validation::{ValidationError, is_plain};
use messages::v1::kitchen::{KitchenTicket, Outlet, Route, Routing};

/// Each printer has an actor waiting for it in the tree.
pub const PRINTERS_MAX: usize = 12;
const OUTLETS_MAX: usize = 32;
const ROUTES_MAX: usize = 100;
const NAME_CHARS_MAX: usize = 40;
const STALE_MINUTES: u32 = 20;
/// A guest has given up on a drink much sooner than on a dish.
const BAR_STALE_MINUTES: u32 = 5;
const STALE_MINUTES_MAX: u32 = 600;

/// Returns the first route that fits. Stations are compared without case.
pub fn route<'a>(routing: &'a Routing, ticket: &KitchenTicket) -> Option<&'a Route> {
    let station = ticket.station.to_lowercase();
    routing.routes.iter().find(|route| {
        route.station.as_ref().is_none_or(|named| named.to_lowercase() == station)
            && route.kind.is_none_or(|kind| kind == ticket.kind)
            && route.hours.is_none_or(|hours| hours.contain(ticket.at.time()))
    })
}

pub fn outlet<'a>(routing: &'a Routing, name: &str) -> Option<&'a Outlet> {
    routing.outlets.iter().find(|outlet| outlet.name == name)
}

/// Returns the age from which a ticket is no longer printed by itself.
pub fn stale_ms(routing: &Routing, ticket: &KitchenTicket) -> i64 {
    let is_bar = ["bar", "бар"].contains(&ticket.station.to_lowercase().as_str());
    let default_minutes = if is_bar { BAR_STALE_MINUTES } else { STALE_MINUTES };
    i64::from(route(routing, ticket).and_then(|route| route.stale_minutes).unwrap_or(default_minutes)) * 60_000
}

pub fn check(routing: &Routing) -> Result<(), ValidationError> {
    let printers = routing.outlets.iter().filter(|outlet| outlet.printer.is_some()).count();
    require!(printers <= PRINTERS_MAX, "", "bad-many-printers", max = PRINTERS_MAX);
    require!(routing.outlets.len() <= OUTLETS_MAX, "", "bad-many-rows", max = OUTLETS_MAX);
    require!(routing.routes.len() <= ROUTES_MAX, "", "bad-many-rows", max = ROUTES_MAX);

    for (index, outlet) in routing.outlets.iter().enumerate() {
        check_outlet(outlet, &routing.outlets[..index])?;
        check_backup(routing, outlet)?;
    }

    for route in &routing.routes {
        require!(outlet(routing, &route.outlet).is_some(), "", "bad-no-outlet", name = route.outlet);
        if let Some(station) = &route.station {
            check_name(station)?;
        }
        let fits = route.stale_minutes.is_none_or(|minutes| (1..=STALE_MINUTES_MAX).contains(&minutes));
        require!(fits, "", "bad-minutes", max = STALE_MINUTES_MAX);
    }
    Ok(())
}

/// A backup must exist, and must have no backup of its own.
fn check_backup(routing: &Routing, primary: &Outlet) -> Result<(), ValidationError> {
    let Some(name) = &primary.backup else { return Ok(()) };
    let backup = outlet(routing, name);
    require!(backup.is_some(), "", "bad-no-outlet", name = name);
    let is_last = backup.is_some_and(|backup| backup.backup.is_none());
    require!(is_last, "", "bad-backup", name = primary.name, backup = name);
    Ok(())
}

fn check_name(name: &str) -> Result<(), ValidationError> {
    require!(is_plain(name, NAME_CHARS_MAX), "", "bad-name", name = name, max = NAME_CHARS_MAX);
    Ok(())
}

fn check_outlet(outlet: &Outlet, earlier: &[Outlet]) -> Result<(), ValidationError> {
    let name = &outlet.name;
    check_name(name)?;
    require!(earlier.iter().all(|other| other.name != *name), "", "bad-twice", name = name);

    let Some(printer) = &outlet.printer else { return Ok(()) };
    let is_port = matches!(printer.address.parse(), Ok(PortAddress::Tcp { .. } | PortAddress::Serial { .. }));
    require!(is_port && is_plain(&printer.address, 200), "", "bad-address", name = name);
    // A network printer takes one connection at a time, so one actor must own it.
    let is_shared = earlier.iter().flat_map(|other| &other.printer).any(|other| other.address == printer.address);
    require!(!is_shared, "", "bad-twice", name = printer.address);

    let known: Vec<_> = devices::printer::all().iter().map(|protocol| protocol.name).collect();
    require!(
        printer.protocol.parse::<PrinterKind>().is_ok(),
        "",
        "bad-protocol",
        name = name,
        known = known.join(", ")
    );
    require!((24..=64).contains(&printer.columns), "", "bad-columns", name = name);
    Ok(())
}
