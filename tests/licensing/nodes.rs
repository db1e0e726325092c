//! A head office, stores and tills with licensing on, whose clock, computers and files a test can change.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use chrono::{DateTime, TimeDelta};
use dataserver::requests::{NewOperator, PutOperators};
use db::database::Location;
use devices::fiscal::shtrih::Shtrih;
use domain::ids::{ItemCode, OperatorNumber, ReceiptId, StoreId, TillId};
use domain::money::Money;
use domain::quantity::Quantity;
use domain::tender::TenderKind;
use domain::vat::VatRate;
use emulators::shtrih::{EmulatorHandle, EmulatorSettings};
use hq_node::node::HqNode;
use hq_node::settings::HqSettings;
use licence::documents::{AfterGrace, Entitlement, Licence, RETAIL};
use licence::fingerprint::Computer;
use licence::heartbeat::HeartbeatReason;
use licence::keys::SecretKey;
use licence::registry::Registry;
use licence::signed::Signed;
use licence::store::StoreAgent;
use link::admit::StaticTokens;
use link::transport::memory::MemoryHub;
use link::uplink::{SetLine, Status};
use machine::nodes::{self, ServerNode, ServerParts, TillNode, TillParts};
use machine::tree::till_peer;
use messages::v1::catalogue::OperatorRole;
use messages::v1::licence::NextShift;
use messages::v1::till::{CountedCash, ItemChoice, PromptAnswer, TillCommand, TillReply};
use program::settings::ConfigSections;
use runtime::clock::Clock;
use runtime::reference::ActorRef;
use sandbox::eventually;
use till::{TillSettings, UnknownOperators};

pub(super) const PATIENCE: Duration = Duration::from_secs(60);
pub(super) const CASHIER: &str = "7";
/// Not on the staff list, so with every right.
pub(super) const MANAGER: &str = "1";
const PIN: &str = "1234";
pub(super) const TOKEN: &str = "the token of every node";
const RECONNECT: (Duration, Duration) = (Duration::from_millis(20), Duration::from_millis(100));
const PRICE: Money = Money::from_minor(8_990);

pub(super) fn terms(serial: u64, seats: u32) -> Licence {
    let products = [(RETAIL.to_owned(), Entitlement { seats, ..Entitlement::default() })].into();
    let customer = "Corner <Shops>".to_owned();
    Licence { customer, serial, grace_days: 30, after_grace: AfterGrace::Refuse, products, ..Licence::default() }
}

pub(super) fn signed(licence: &Licence) -> Signed<Licence> {
    Signed::new(licence, &SecretKey::development())
}

pub(super) fn computer(number: u32) -> Computer {
    let parts = ["board", "disk", "network", "system"].map(|part| format!("{part} {number}"));
    Computer { name: format!("<lane {number}>"), parts }
}

async fn set_line(line: &ActorRef<SetLine>, link: &ActorRef<Status>, up: bool) {
    line.ask(SetLine { up }).await.unwrap();
    eventually("the line", PATIENCE, async || (link.ask(Status).await.ok()?.connected == up).then_some(())).await;
}

pub(super) struct LicensedNodes {
    /// Nodes keep the clock that they were started with.
    pub(super) clock: Clock,
    pub(super) hq: HqNode,
    pub(super) folder: tempfile::TempDir,
    /// Of the stores that are started from now on.
    pub(super) sections: ConfigSections,
    hub: MemoryHub,
}

impl LicensedNodes {
    pub(super) async fn start(licence: Option<Licence>) -> LicensedNodes {
        let clock = Clock::by_hand(DateTime::parse_from_rfc3339("2027-03-01T09:00:00Z").unwrap());
        let folder = tempfile::tempdir().unwrap();
        let hub = MemoryHub::new();
        let hq = HqNode::start_at(HqSettings::in_process(folder.path().join("hq")), clock.clone()).await.unwrap();
        hub.up("hq", hq.acceptor());
        let chain = LicensedNodes { clock, hq, folder, sections: ConfigSections::default(), hub };
        if let Some(licence) = licence {
            chain.install(licence).await;
        }
        chain
    }

    /// Replace the head office by one that runs on the subfolder `data`.
    pub(super) async fn restart_hq(&mut self, data: &str) {
        self.hub.down("hq");
        self.hq.clone().shutdown().await;
        let settings = HqSettings::in_process(self.folder.path().join(data));
        self.hq = HqNode::start_at(settings, self.clock.clone()).await.unwrap();
        self.hub.up("hq", self.hq.acceptor());
    }

    pub(super) fn registry(&self) -> Registry {
        Registry::new(self.hq.database().clone(), self.clock.clone())
    }

    pub(super) async fn install(&self, licence: Licence) {
        self.registry().install(&signed(&licence)).await.unwrap();
    }

    pub(super) fn pass(&self, time: TimeDelta) {
        self.clock.set(self.clock.now() + time);
    }

    pub(super) async fn hire_cashier(&self, till: &Till) {
        let number = OperatorNumber(CASHIER.to_owned());
        let name = "Anna".to_owned();
        let pin = Some(PIN.to_owned());
        let anna = NewOperator {
            number: number.clone(),
            name,
            pin,
            role: OperatorRole::Cashier,
            card: None,
            stores: None,
            tax_number: None,
        };
        self.hq.changes().put_operators.ask(PutOperators { operators: vec![anna] }).await.unwrap().unwrap();
        eventually("the cashier", PATIENCE, async || till.node.catalogue.operator(&number).await.unwrap()).await;
    }

    /// A store whose settings name `tills` tills. It has checked in.
    pub(super) async fn store(&self, number: u32, tills: u32) -> Store {
        let id = StoreId::new(&format!("S{number}")).unwrap();
        let data = self.folder.path();
        self.hq.admit_store(&id, TOKEN).await.unwrap();
        let admitted: Vec<_> = (1..=200).map(|till| (till_peer(&id, TillId(till)), TOKEN.to_owned())).collect();
        let parts = ServerParts {
            database: Location::File(nodes::server_file(data, &id)),
            store: id.clone(),
            data: data.to_owned(),
            dial: Arc::new(self.hub.way_to("hq")),
            token: TOKEN.to_owned(),
            credentials: None,
            admit: Arc::new(StaticTokens::new(admitted)),
            clock: self.clock.clone(),
            reconnect: RECONNECT,
            kept: None,
            scales: Vec::new(),
            tills: (1..=tills).map(|till| format!("{id}/{till}")).collect(),
            sections: self.sections.clone(),
            licensing: true,
        };
        let node = ServerNode::start(parts, machine::features::all()).await.unwrap();
        self.hub.up(id.as_str(), node.accept.clone());
        let agent = node.site.app_state::<StoreAgent>().unwrap().clone();
        let store = Store { folder: nodes::store_folder(data, &id), id, node, agent };
        store.check_in().await;
        store
    }

    /// A new till that has sent a heartbeat.
    pub(super) async fn till(&self, store: &Store, number: u32) -> Till {
        let device = EmulatorHandle::new(EmulatorSettings::default());
        let till = self.start_till(&store.id, TillId(number), computer(number), device).await;
        eventually("the comparison", PATIENCE, async || till.node.compared.borrow().then_some(())).await;
        till.set_line(true).await;
        till.heartbeat().await;
        till
    }

    /// Cut the power, so that the seat is not given back, and start again on `computer`.
    pub(super) async fn reboot(&self, till: Till, computer: Computer) -> Till {
        till.set_line(false).await;
        till.node.node.shutdown().await;
        self.start_again(till, computer).await
    }

    pub(super) async fn start_again(&self, till: Till, computer: Computer) -> Till {
        self.start_till(&till.store, till.number, computer, till.device).await
    }

    async fn start_till(&self, store: &StoreId, number: TillId, computer: Computer, device: EmulatorHandle) -> Till {
        let emulator = device.clone();
        let data = self.folder.path();
        let parts = TillParts {
            settings: TillSettings {
                unknown_operators: UnknownOperators::Allow,
                ..TillSettings::new(store.clone(), number)
            },
            data: data.to_owned(),
            clock: self.clock.clone(),
            disk: Default::default(),
            device: Arc::new(move || Box::new(Shtrih::new(emulator.connector()))),
            counter: Default::default(),
            display: None,
            scanner: None,
            equipment_factory: None,
            dial: Arc::new(self.hub.way_to(store.as_str())),
            token: TOKEN.to_owned(),
            credentials: None,
            reconnect: RECONNECT,
            kept: None,
            product: Default::default(),
            screen: None,
            computer: Some(computer),
        };
        let file = nodes::till_folder(data, store, number).join("licence.json");
        Till { node: TillNode::start(parts).await.unwrap(), file, store: store.clone(), number, device }
    }
}

pub(super) struct Store {
    pub(super) id: StoreId,
    pub(super) node: ServerNode,
    pub(super) agent: StoreAgent,
    pub(super) folder: PathBuf,
}

impl Store {
    /// What the store does by itself once a minute.
    pub(super) async fn check_in(&self) {
        eventually("a check-in", PATIENCE, async || self.agent.check_in().await.ok()).await;
    }

    pub(super) async fn set_line(&self, up: bool) {
        set_line(&self.node.line, &self.node.link, up).await;
    }
}

pub(super) struct Till {
    pub(super) node: TillNode,
    /// Its copy of the licence.
    pub(super) file: PathBuf,
    store: StoreId,
    number: TillId,
    device: EmulatorHandle,
}

impl Till {
    /// What the till does by itself once a minute.
    pub(super) async fn heartbeat(&self) {
        self.node.licence.as_ref().unwrap().renew(HeartbeatReason::Routine).await;
    }

    pub(super) async fn set_line(&self, up: bool) {
        set_line(&self.node.line, &self.node.link, up).await;
    }

    #[track_caller]
    pub(super) fn shows(&self, expected: Option<(&str, NextShift)>) {
        let notice = self.node.licence.as_ref().unwrap().notice();
        assert_eq!(notice.as_ref().map(|notice| (notice.reason.as_str(), notice.next_shift)), expected);
    }

    /// The error is the code of the refusal or the prompt.
    pub(super) async fn ask(&self, command: TillCommand) -> Result<TillReply, String> {
        self.node.commands.ask_within(PATIENCE, command).await.unwrap().map_err(|error| error.code().to_owned())
    }

    pub(super) async fn open(&self, operator: &str) -> Result<TillReply, String> {
        let operator = OperatorNumber(operator.to_owned());
        match self.ask(TillCommand::OpenShift { operator, pin: PIN.to_owned(), float: PRICE }).await {
            // The licence must hold even if the cashier vouches for a wrong clock.
            Err(code) if code == "asks_clock" => self.ask(TillCommand::Answer(PromptAnswer::ClockAccepted)).await,
            opened => opened,
        }
    }

    pub(super) async fn approve(&self, operator: &str) -> Result<TillReply, String> {
        let operator = OperatorNumber(operator.to_owned());
        self.ask(TillCommand::Approve { operator, pin: PIN.to_owned(), reason: String::new() }).await
    }

    pub(super) async fn add_line(&self) -> Result<TillReply, String> {
        let item = ItemChoice::Code(ItemCode("MILK".to_owned()));
        let vat = Some(VatRate::percent(10));
        self.ask(TillCommand::Sell { item, quantity: Quantity::ONE, price: Some(PRICE), vat }).await
    }

    pub(super) async fn pay(&self) -> ReceiptId {
        let paid = self.ask(TillCommand::Pay { tender: TenderKind::Cash, amount: PRICE, number: None }).await;
        paid.unwrap().receipt.unwrap().uid
    }

    pub(super) async fn sell(&self) -> ReceiptId {
        self.add_line().await.unwrap();
        self.pay().await
    }

    pub(super) async fn refund(&self, sale: ReceiptId) {
        let back = self.ask(TillCommand::Return { of: Some(sale), lines: Vec::new(), tender: TenderKind::Cash }).await;
        assert_eq!(back.unwrap().receipt.unwrap().total, PRICE);
    }

    pub(super) async fn close(&self) {
        self.ask(TillCommand::CloseShift { counted: Some(CountedCash::from(PRICE)) }).await.unwrap();
    }

    /// A whole shift with one sale.
    pub(super) async fn work(&self) -> ReceiptId {
        self.open(MANAGER).await.unwrap();
        let sale = self.sell().await;
        self.close().await;
        sale
    }
}
