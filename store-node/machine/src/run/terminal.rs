//! The terminal in which a machine is started: what it shows, and what a start asks there.

use access::sign_in::FIRST_NAME;
use cashier::touch::PairingBook;
use rollout::local::trial;

use super::busy_ports::is_address_in_use;
use super::failed_starts::is_damage;
use crate::nodes;
use crate::settings::StoreSettings;

/// Erases the screen and what has scrolled off it.
const ERASE_TERMINAL: &str = "\x1b[H\x1b[2J\x1b[3J";

/// Says whether the terminal shows the till's screen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TerminalScreen {
    Off,
    /// The whole process stops when the cashier leaves.
    EndsProcess,
    /// A process with a server runs on when the cashier leaves.
    Closable,
}

impl TerminalScreen {
    pub(super) fn is_on(self) -> bool {
        self != TerminalScreen::Off
    }

    /// Returns the arguments of `store-node` that run a machine like this.
    pub fn command(self) -> &'static [&'static str] {
        match self {
            TerminalScreen::Off => &["run", "--no-screen"],
            TerminalScreen::EndsProcess => &["run", "--screen"],
            TerminalScreen::Closable => &["run", "--screen", "--keep-running"],
        }
    }
}

fn has_paired_screens(settings: &StoreSettings) -> bool {
    let is_paired = |till| {
        let book = PairingBook::in_till_folder(&nodes::till_folder(&settings.data, &settings.store, till));
        book.screens().is_ok_and(|screens| !screens.is_empty())
    };
    settings.touch.is_some() && settings.till_numbers().into_iter().any(is_paired)
}

/// A cashier must be able to sell without the servers. A service without screens exits, so that it is restarted,
/// unless it is an owner's own shop and has something to wait for or to tell.
pub(super) fn sell_despite(
    error: anyhow::Error,
    node: &str,
    settings: &StoreSettings,
    with_screen: bool,
) -> anyhow::Result<()> {
    let stays_up = settings.guided_setup && (is_damage(&error) || is_address_in_use(&error));
    if trial::is_on_trial() || !(with_screen || stays_up || has_paired_screens(settings)) {
        return Err(error);
    }
    tracing::error!(node, error = format!("{error:#}"), "start failed; the till opens anyway");
    if !with_screen {
        return Ok(());
    }
    hq_node::tell_operator!("{node} did not start: {error:#}");
    hq_node::tell_operator!("press Enter to sell without it; no sale is lost. Restart when the cause is fixed");
    std::io::stdin().read_line(&mut String::new())?;
    Ok(())
}

pub(super) fn show_first_password(password: Option<&str>, with_screen: bool) -> std::io::Result<()> {
    let Some(password) = password else { return Ok(()) };
    hq_node::tell_operator!("sign in as {FIRST_NAME} with the password {password}; it is shown only now");
    if with_screen {
        hq_node::tell_operator!("write it down and press Enter: the till's screen will cover it");
        std::io::stdin().read_line(&mut String::new())?;
        // A cashier would see it again whenever the till's screen closes, as it does for an upgrade.
        eprint!("{ERASE_TERMINAL}");
    }
    Ok(())
}
