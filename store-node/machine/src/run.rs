//! Runs this machine: starts the nodes that its settings name, until it is asked to stop.

mod busy_ports;
mod damage_notice;
mod failed_starts;
mod first_run;
mod hosted;
mod refill;
mod server;
mod site;
mod terminal;
mod till;

use std::path::Path;
use std::sync::Arc;

use anyhow::Context;
use backups::rehearsal::RehearsalCopy;
use business::setup::FirstRun;
use cashier::ScreenOptions;
use cashier::touch::TouchSite;
use futures_util::FutureExt;
use hq_node::node::HqNode;
use hq_node::settings::HqSettings;
use link::discovery::MulticastResponder;
use link::transport::Dial;
use link::transport::memory::MemoryHub;
use link::transport::websocket::WebSocketDial;
use link::trust;
use link::trust::credentials::Credentials;
use messages::v1::licence::Product;
use print::remote::PrintSettings;
use program::hq_location::DATABASE_FILE;
use rollout::OfficeMachine;
use rollout::local::relay::StoreRelay;
use rollout::local::trial::{self, SwitchOrder, TrialVerdict};
use rollout::local::{LocalInstallation, WayBack};
use runtime::clock::ClockGuard;
use runtime::logging::{self, LogForm, LogTo};
use runtime::node::Node;
use runtime::node_lock::{ClaimError, NodeLock};
use tokio::sync::watch;
use web::ops::OpsToken;
use web::texts::Language;

use crate::boot_service;
use crate::node_thread::NodeThread;
use crate::nodes::{self, ScreenParts, ServerNode, TillNode};
use crate::print_node::{self, PrintNode};
use crate::settings::{MachineRole, ServerSettings, StoreSettings, TillNodeSettings};
use crate::touch::TouchKeeper;
use crate::upgrading::process_nodes::NodeRoster;
use crate::upgrading::{CommandScope, UpgradableProcess, on_trial};
use hosted::HostedTills;
pub use refill::refill_tills;
pub use terminal::TerminalScreen;
use terminal::{sell_despite, show_first_password};

/// This filter applies if `RUST_LOG` is not set.
const LOG_FILTER: &str = "info,sea_orm_migration=warn,actix_server=warn";
/// The names of the nodes in a [`LocalLinks`] network.
const HQ: &str = "hq";
const SERVER: &str = "server";

/// The links between the nodes of this process. They need neither a port nor a secret in the settings.
#[derive(Clone)]
struct LocalLinks {
    hub: MemoryHub,
    token: String,
    roster: NodeRoster,
}

/// A node reaches the one above it by this route.
struct UplinkRoute {
    dial: Arc<dyn Dial>,
    token: String,
    /// Only a node that was enrolled has a key.
    credentials: Option<Arc<Credentials>>,
}

impl LocalLinks {
    fn new(roster: NodeRoster) -> LocalLinks {
        LocalLinks { hub: MemoryHub::new(), token: OpsToken::random().reveal().to_owned(), roster }
    }

    fn route_to(&self, node: &str) -> UplinkRoute {
        UplinkRoute { dial: Arc::new(self.hub.way_to(node)), token: self.token.clone(), credentials: None }
    }

    /// `folder` is that of the node that dials.
    fn network_route(
        &self,
        settings: &StoreSettings,
        url: &str,
        token: &str,
        folder: &Path,
    ) -> anyhow::Result<UplinkRoute> {
        let credentials = Credentials::open(&folder.join(trust::FOLDER))?.map(Arc::new);
        let dial = WebSocketDial::new(url).credentials(credentials.clone()).allow_plain(settings.link.allow_plain);
        let dial = dial.discovery(settings.link.discovery);
        Ok(UplinkRoute { dial: self.roster.gated(Arc::new(dial)), token: token.to_owned(), credentials })
    }
}

/// Runs the nodes of `settings` until the process is asked to stop, or as `screen` says. Each has its own thread, so
/// that a long report does not hold up the till.
pub async fn machine(settings: StoreSettings, screen: TerminalScreen) -> anyhow::Result<()> {
    let process = UpgradableProcess::new(&settings, CommandScope::AllRoles, screen.command());
    run_process(settings, screen, process).await
}

/// Restores a copy of the machine whose settings are `real`, and runs it as [`machine`] would, but sends nothing.
pub async fn rehearsal(real: &StoreSettings, copy: &RehearsalCopy, with_screen: bool) -> anyhow::Result<()> {
    hq_node::begin_rehearsal();
    let settings = || real.for_rehearsal(&copy.data(), copy.pages);
    hq_node::tell_operator!("{}", copy.restore(&settings()?.machine()?).await?);
    // Only the restored data says which product runs, so the settings are made again.
    let screen = if with_screen { TerminalScreen::EndsProcess } else { TerminalScreen::Off };
    run_nodes(settings()?, screen, None).await.map(drop)
}

/// Why the nodes of a process have stopped.
enum RunEnd {
    Stopped,
    /// The ports that its servers need have become free.
    Again,
    Switch(SwitchOrder),
    Tried(TrialVerdict),
}

/// A start runs the nodes, or watches the trial of a release, or is that trial.
async fn run_process(
    mut settings: StoreSettings,
    screen: TerminalScreen,
    process: Option<UpgradableProcess>,
) -> anyhow::Result<()> {
    let Some(process) = process else { return run_nodes(settings, screen, None).await.map(drop) };
    if process.has_switch(&settings) {
        start_logging(&settings, screen.is_on())?;
        hq_node::tell_operator!("this machine is being upgraded, and starts again by itself");
        return process.switch(&settings).await;
    }
    let machine = &process.machine;
    if !trial::is_on_trial() {
        return match run_nodes(settings, screen, Some(machine)).await? {
            RunEnd::Switch(order) => Err(process.restart(Some(&order))),
            RunEnd::Again => Err(process.restart(None)),
            RunEnd::Stopped | RunEnd::Tried(_) => Ok(()),
        };
    }

    on_trial::isolate(&mut settings);
    let verdict = tokio::select! {
        biased;
        () = trial::orphaned() => std::process::exit(1),
        end = run_nodes(settings, screen, Some(machine)) => match end {
            Ok(RunEnd::Tried(verdict)) => verdict,
            Ok(_) => TrialVerdict::Inconclusive,
            Err(error) => TrialVerdict::NotReady(format!("{error:#}")),
        },
    };
    Ok(machine.note_verdict(&verdict)?)
}

async fn run_nodes(
    mut settings: StoreSettings,
    screen: TerminalScreen,
    machine: Option<&LocalInstallation>,
) -> anyhow::Result<RunEnd> {
    let _claims = claims(&settings)?;
    let with_screen = screen.is_on();
    start_logging(&settings, with_screen)?;
    platform::process::allow_all_files();
    let mut running = RunningNodes::new(NodeRoster::new(&settings), ops_token(&settings)?, screen);
    let backup = settings.machine()?;
    ClockGuard::install(&backup.main_folder());
    let first_run = settings.guided_setup.then(|| FirstRun::new(settings.store.clone(), with_screen));

    let mut busy_ports = busy_ports::BusyPorts::default();
    if let Some(own) = settings.head_office.clone() {
        let listen = own.listen.clone();
        let mut sections = own.sections.with(backup.clone());
        if let Some(machine) = machine.filter(|machine| machine.way_back == WayBack::Rehearsal) {
            let keys_file = machine.keys_file.clone();
            sections = sections.with(OfficeMachine { store: settings.store.to_string(), keys_file });
        }
        let own = HqSettings { first_run: first_run.clone(), sections, ..own };
        if let Err(error) = running.add_head_office(&settings, own).await {
            busy_ports.note(&error, &listen);
            let is_damaged = failed_starts::is_damage(&error);
            sell_despite(error, "the head office", &settings, with_screen)?;
            if is_damaged {
                running.damage_notice = damage_notice::serve(&listen).await;
            }
        }
    }

    let mut stop_signal = std::pin::pin!(platform::process::stop_signal());
    if let (Some(first_run), Some(office)) = (&first_run, &running.hq) {
        tokio::select! {
            guided = first_run::guide(first_run, office.handle(), &settings) => {
                if guided? == first_run::GuideEnd::StartAgain {
                    running.stop().await;
                    return Ok(RunEnd::Stopped);
                }
            }
            signal = &mut stop_signal => {
                running.stop().await;
                return Ok(signal.map(|_| RunEnd::Stopped)?);
            }
        }
        settings = first_run::with_chosen_product(&settings, office.handle())?;
    }
    // The old version could not open a backup from a trial.
    if !trial::is_on_trial() {
        settings.sections = settings.sections.with(backup.clone());
    }
    if let Some(machine) = machine.filter(|_| settings.own_server().is_some()) {
        settings.sections = settings.sections.with(StoreRelay::new(machine.folder.clone()));
    }

    if let Some(own) = settings.own_server()
        && let Err(error) = running.add_server(&settings, own).await
    {
        let is_port_busy = busy_ports.note(&error, &settings.listen);
        running.report_failed_server(&error, is_port_busy.then_some(&settings.listen));
        sell_despite(error, "the store server", &settings, with_screen)?;
    }
    if let Some(own) = settings.own_print()
        && let Err(error) = running.add_print_server(&settings, own.clone()).await
    {
        sell_despite(error, "the print server", &settings, with_screen)?;
    }
    let (quit, mut quits) = watch::channel(false);
    let site = running.add_touch_server(&settings).await;
    if let Some(own) = settings.own_till()
        && let Err(error) = running.add_till(&settings, own, &quit, site.clone()).await
        && (with_screen || trial::is_on_trial() || !running.report_damaged_till(&error, &settings, own))
    {
        return Err(error);
    }
    if let (Some(first_run), Some(office), Some(server)) = (&first_run, &running.hq, &running.server) {
        first_run::announce(first_run, office.handle(), server.handle(), &settings, running.touch.as_ref());
    }

    boot_service::announce(&settings, running.hq.as_ref().map(NodeThread::handle), running.touch.as_ref(), None);

    let server = running.server.as_ref().map(NodeThread::handle);
    let mut end = RunEnd::Stopped;
    let why = tokio::select! {
        never = running.hosted.follow(&settings, &running.links, site, server) => match never {},
        _ = quits.wait_for(|left| *left) => "the cashier left",
        signal = &mut stop_signal => signal?,
        () = busy_ports.freed(&running.links.roster), if machine.is_some() => {
            end = RunEnd::Again;
            "a port is free again"
        }
        Some(step) = upgrade_step(&settings, &running.links.roster, machine) => {
            end = step;
            "an upgrade"
        }
    };
    tracing::info!(why, "stopping");
    if matches!(end, RunEnd::Stopped) {
        backup.back_up_before_stop().await;
    }
    running.stop().await;
    let is_overruled = matches!(end, RunEnd::Switch(_) | RunEnd::Again) && stop_signal.now_or_never().is_some();
    Ok(if is_overruled { RunEnd::Stopped } else { end })
}

/// Waits until an upgrade needs the nodes to stop. Returns `None` if this process takes no part in upgrades.
async fn upgrade_step(
    settings: &StoreSettings,
    roster: &NodeRoster,
    machine: Option<&LocalInstallation>,
) -> Option<RunEnd> {
    if trial::is_on_trial() {
        let verdict = roster.prove_ready(machine?).await;
        return Some(RunEnd::Tried(verdict.unwrap_or_else(|error| TrialVerdict::NotReady(error.to_string()))));
    }
    roster.switch_order(machine?.clone(), settings.sections.get().cloned()).await.map(RunEnd::Switch)
}

fn start_logging(settings: &StoreSettings, with_screen: bool) -> anyhow::Result<()> {
    let log = match settings.own_till() {
        // The screen uses the terminal, so the log goes next to the database.
        Some(own) if with_screen => {
            LogTo::File(nodes::till_folder(&settings.data, &settings.store, own.number).join("till.log"))
        }
        None if with_screen => anyhow::bail!("--screen needs the role \"till\" in the settings"),
        _ => platform::boot_service::log_file().map_or(LogTo::Stderr, |file| LogTo::File(file.to_owned())),
    };
    logging::start(LOG_FILTER, LogForm::Text, &log)?;
    Ok(())
}

/// A node is stored here as soon as it runs, so it stays up even if a later step of its start fails.
struct RunningNodes {
    printing: Option<NodeThread<PrintNode>>,
    till: Option<TillNode>,
    hosted: HostedTills,
    touch: Option<TouchKeeper>,
    server: Option<NodeThread<ServerNode>>,
    hq: Option<NodeThread<HqNode>>,
    damage_notice: Option<Node>,
    announcement: Option<MulticastResponder>,
    links: LocalLinks,
    ops_token: OpsToken,
    screen: TerminalScreen,
}

impl RunningNodes {
    fn new(roster: NodeRoster, ops_token: OpsToken, screen: TerminalScreen) -> RunningNodes {
        RunningNodes {
            printing: None,
            till: None,
            hosted: HostedTills::default(),
            touch: None,
            server: None,
            hq: None,
            damage_notice: None,
            announcement: None,
            links: LocalLinks::new(roster),
            ops_token,
            screen,
        }
    }

    async fn add_head_office(&mut self, settings: &StoreSettings, own: HqSettings) -> anyhow::Result<()> {
        let thread = NodeThread::start(HQ, move |_| HqNode::start(own)).await?;
        let node = self.hq.insert(thread).handle();
        if !settings.guided_setup {
            hq_node::tell_operator!("the head office serves its pages at {}/", node.pages_url());
        }
        show_first_password(node.first_password(), self.screen.is_on())?;

        if settings.own_server().is_some_and(|server| server.hq.is_none()) {
            node.admit_store(&settings.store, &self.links.token).await?;
            self.links.hub.up(HQ, node.acceptor());
        }
        Ok(())
    }

    async fn add_server(&mut self, settings: &StoreSettings, own: &ServerSettings) -> anyhow::Result<()> {
        let thread = server::start_server(settings, own, &self.links).await?;
        let node = self.server.insert(thread).handle();
        self.links.hub.up(SERVER, node.accept.clone());
        self.links.roster.add_server(node);

        let hq = self.hq.as_ref().map(NodeThread::handle);
        let served = site::serve(settings, own, node, hq, self.ops_token.clone()).await?;
        if let Ok(address) = served.address {
            hq_node::tell_operator!("{}", site::describe(settings, address));
            // No till may find the port of a trial.
            if !trial::is_on_trial() {
                self.announcement = settings.link.announce(node.gate.authority(), address);
            }
        }
        if runtime::rehearsal::is_on() && !settings.one_site && !trial::is_on_trial() {
            let password = site::add_rehearsal_user(node).await?;
            hq_node::tell_operator!("sign in to the copy as \"{}\" with the password {password}", site::REHEARSAL_USER);
        }
        show_first_password(served.first_password.as_deref(), self.screen.is_on())?;
        served.address.map(drop)
    }

    async fn add_print_server(&mut self, settings: &StoreSettings, own: PrintSettings) -> anyhow::Result<()> {
        let machine = settings.clone();
        let token = self.ops_token.clone();
        let build = move |_| async move { PrintNode::start(&machine, &own, token).await };
        let thread = NodeThread::start("print", build).await?;

        let node = self.printing.insert(thread).handle();
        let scheme = if settings.link.is_encrypted() { "https" } else { "http" };
        hq_node::tell_operator!("the print server serves its pages at {scheme}://{}/", node.address);
        Ok(show_first_password(node.first_password.as_deref(), self.screen.is_on())?)
    }

    /// A port that cannot be opened is tried again, and the till starts all the same.
    async fn add_touch_server(&mut self, settings: &StoreSettings) -> Option<TouchSite> {
        let listen = &settings.touch.as_ref()?.listen;
        let site = TouchSite::default();
        self.touch = Some(TouchKeeper::start(site.clone(), settings.clone(), listen.clone()).await);
        Some(site)
    }

    async fn add_till(
        &mut self,
        settings: &StoreSettings,
        own: &TillNodeSettings,
        quit: &watch::Sender<bool>,
        touch: Option<TouchSite>,
    ) -> anyhow::Result<()> {
        let runs_on_after_leaving = self.server.is_some() && self.screen == TerminalScreen::Closable;
        let has_server = self.server.is_some() && !runs_on_after_leaving;
        let options = ScreenOptions { has_server, runs_on_after_leaving, ..ScreenOptions::default() };
        // Waiters and ushers work without a shift, and going back would lose what they entered during a trial.
        let is_hidden = trial::is_on_trial() && settings.product != Product::Store;
        let quit = (self.screen.is_on() && !is_hidden).then(|| quit.clone());
        let has_screen = quit.is_some() || touch.is_some();
        let screen = has_screen.then_some(ScreenParts { options, is_counter: own.counter, quit, touch });
        let node = self.till.insert(till::start_till(settings, own, &self.links, screen).await?);

        // A till without a server serves its own pages; otherwise the server's pages cover the machine.
        if settings.own_server().is_none() && self.printing.is_none() && !settings.listen.is_empty() {
            let served = nodes::serve_till(&settings.listen, node, self.ops_token.clone()).await;
            if !self.screen.is_on() {
                hq_node::tell_operator!(
                    "till {}/{} serves its operations at http://{}/ops",
                    settings.store,
                    own.number,
                    served?
                );
            } else if let Err(error) = served {
                tracing::warn!(error = format!("{error:#}"), "the operations endpoints are not served");
            }
        }
        Ok(())
    }

    async fn stop(self) {
        if let Some(touch) = self.touch {
            touch.stop().await;
        }
        self.hosted.stop().await;
        if let Some(till) = self.till {
            stop(&till.node).await;
        }
        if let Some(server) = self.server {
            stop(&server.handle().node).await;
            server.kill().await;
        }
        if let Some(printing) = self.printing {
            stop(&printing.handle().node).await;
            printing.kill().await;
        }
        if let Some(notice) = self.damage_notice {
            stop(&notice).await;
        }
        if let Some(hq) = self.hq {
            hq.handle().clone().shutdown().await;
            hq.kill().await;
        }
    }
}

async fn stop(node: &Node) {
    let cut = node.shutdown().await;
    if !cut.is_empty() {
        tracing::warn!(node = node.name(), cut = cut.join(" "), "some actors had to be cut off");
    }
}

/// Open a cashier's terminal alone, whatever other roles the settings name.
pub async fn till(mut settings: StoreSettings, language: Option<Language>) -> anyhow::Result<()> {
    let own = settings.till.as_mut().context("the settings have no [till] section")?;
    anyhow::ensure!(
        own.server.is_some(),
        "[till] has no address `server`: add it, or start the till with its server by `store-node run --screen`"
    );
    own.language = language.or(own.language);
    let mut command = vec!["till"];
    command.extend(language.iter().flat_map(|language| ["--language", language.code()]));
    let process = UpgradableProcess::new(&settings, CommandScope::TillAlone, &command);
    run_process(
        StoreSettings { roles: vec![MachineRole::Till], head_office: None, ..settings },
        TerminalScreen::EndsProcess,
        process,
    )
    .await
}

/// Claims the databases of the nodes that this process runs, and no others.
pub fn claims(settings: &StoreSettings) -> Result<Vec<NodeLock>, ClaimError> {
    let files = [
        settings.head_office.as_ref().map(|hq| hq.data.join(DATABASE_FILE)),
        settings.own_server().map(|_| nodes::server_file(&settings.data, &settings.store)),
        settings.own_print().map(|_| print_node::file(&settings.data, &settings.store)),
    ];
    let tills = settings.till_numbers().into_iter().map(|till| nodes::till_file(&settings.data, &settings.store, till));
    files.into_iter().flatten().chain(tills).map(|file| NodeLock::take(&file)).collect()
}

fn ops_token(settings: &StoreSettings) -> anyhow::Result<OpsToken> {
    match &settings.ops_token {
        Some(token) => OpsToken::new(token).context("the setting ops_token"),
        // Nobody knows this token, so the pages stay closed.
        None => Ok(OpsToken::random()),
    }
}
