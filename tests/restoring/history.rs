//! What people did, and what each action should have left behind.

use std::collections::BTreeSet;

use domain::money::Money;
use messages::v1::receipt::Receipt;
use rand::RngExt;
use rand::rngs::StdRng;
use restaurant::order::OrderId;
use strum::VariantArray;
use tickets::plan::SeatNo;
use tickets::programme::SessionId;

use super::company::{Company, Node, Server};
use super::deposits::PlacedOrder;

#[derive(Clone, Copy, Debug, PartialEq, Eq, VariantArray)]
pub(super) enum Action {
    AddItem,
    ChangePrice,
    RemoveItem,
    PublishPrices,
    Promote,
    EndPromotion,
    ChangeTillSettings,
    RenameStore,
    SendPartnerFile,
    AddSupplier,
    BankCash,
    AddLabelPrinter,
    ReplaceWebhook,
    Deliver,
    SaveReport,
    SilenceAlarm,
    CloseDay,
    ClearScale,
    InstallLicence,
    AddUser,
    RemoveUser,
    IssueToken,
    RevokeToken,
    AddCashier,
    DismissCashier,
    EnrolTill,
    RevokeTill,
    AddCustomer,
    BlockCard,
    EraseCustomer,
    IssueGiftCards,
    PayOnTheWeb,
    PayFromWallet,
    Sell,
    UseCoupon,
    OrderAtTill,
    OrderOnTheWeb,
    CollectOrder,
    RefundOrder,
    ChangeRooms,
    ChangePrinters,
    OrderByPhone,
    CookDish,
    PayOrder,
    OrderAndBookOnline,
    PlanSession,
    Reserve,
    CancelReservation,
    SellSeat,
    Admit,
}

/// How a page shows that an action is still in effect.
#[derive(Debug)]
pub(super) enum Evidence {
    Has(String),
    /// A later action has changed the same thing, or no page tells.
    None,
    /// The page has this text even after a restore, because the action is done again.
    Keeps(String),
    /// A restore takes this text from the page, and lists the action as lost.
    Drops(String),
    /// No restore brings this text back.
    StaysWithout(String),
}

/// After a restore, an action is either in effect or listed as lost.
#[derive(Debug)]
pub(super) struct Trace {
    pub(super) server: Server,
    /// The report must name the action by this.
    pub(super) name: String,
    pub(super) page: String,
    pub(super) evidence: Evidence,
    pub(super) is_after_backup: bool,
}

/// Something that can be revoked.
#[derive(Clone, Debug)]
pub(super) enum Grant {
    User { server: Server, name: String, password: String },
    Token { server: Server, name: String, secret: String },
    Cashier { number: u32, name: String },
    Till { number: u32 },
    Customer { card: String, name: String },
    Promotion { id: u64, name: String, item: String },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Seat {
    pub(super) session: SessionId,
    pub(super) number: SeatNo,
}

pub(super) struct Reservation {
    pub(super) address: String,
    pub(super) name: String,
    pub(super) seat: Seat,
}

/// A price document or a promotion, which makes its item cost 10.00.
pub(super) struct Offer {
    pub(super) name: String,
    pub(super) item: String,
    pub(super) page: String,
}

pub(super) struct GiftBatch {
    pub(super) address: String,
    /// It has the numbers and the balances.
    pub(super) file: String,
}

#[derive(Default)]
pub(super) struct History {
    pub(super) traces: Vec<Trace>,
    pub(super) granted: Vec<Grant>,
    pub(super) revoked: Vec<Grant>,
    pub(super) erased_names: Vec<String>,
    pub(super) offers: Vec<Offer>,
    pub(super) receipts: Vec<Receipt>,
    pub(super) fresh_coupons: Vec<String>,
    pub(super) used_coupons: Vec<String>,
    pub(super) spent_from_wallet: Money,
    pub(super) customer_orders: Vec<PlacedOrder>,
    pub(super) open_orders: BTreeSet<OrderId>,
    pub(super) uncooked: BTreeSet<String>,

    pub(super) gift_batches: Vec<GiftBatch>,
    pub(super) webhook: Option<String>,
    pub(super) licence_serial: Option<String>,
    pub(super) sessions: Vec<SessionId>,
    pub(super) taken_seats: BTreeSet<Seat>,
    pub(super) reservations: Vec<Reservation>,
    pub(super) admitted_codes: Vec<String>,
    /// Every number that anything was given, with its kind.
    numbers: BTreeSet<String>,
    is_backed_up: bool,
}

impl History {
    pub(super) fn take_number(&mut self, number: &str) {
        assert!(self.numbers.insert(number.to_owned()), "{number} is used twice");
    }

    pub(super) fn expect(&mut self, server: Server, name: &str, page: &str, evidence: Evidence) {
        let is_after_backup = self.is_backed_up;
        self.traces.push(Trace { server, name: name.to_owned(), page: page.to_owned(), evidence, is_after_backup });
    }

    pub(super) fn expect_on(&mut self, server: Server, page: &str, name: &str) {
        self.expect(server, name, page, Evidence::Has(name.to_owned()));
    }

    /// The same for a page that shows only the last action of its kind.
    pub(super) fn expect_alone_on(&mut self, server: Server, page: &str, name: &str) {
        self.overwrite(|trace| trace.page == page);
        self.expect_on(server, page, name);
    }

    pub(super) fn expect_kept(&mut self, server: Server, page: &str, name: &str) {
        self.expect(server, name, page, Evidence::Keeps(name.to_owned()));
    }

    pub(super) fn expect_last_kept(&mut self, server: Server, page: &str, name: &str) {
        self.overwrite(|trace| trace.page == page);
        self.expect_kept(server, page, name);
    }

    pub(super) fn overwrite(&mut self, is_meant: impl Fn(&Trace) -> bool) {
        self.traces.iter_mut().filter(|trace| is_meant(trace)).for_each(|trace| trace.evidence = Evidence::None);
    }
}

pub(super) struct Trial {
    pub(super) company: Company,
    pub(super) history: History,
    pub(super) random: StdRng,
    /// It counts the actions.
    pub(super) serial: u32,
}

impl Trial {
    pub(super) async fn begin(company: Company, random: StdRng) -> Trial {
        let mut trial = Trial { company, history: History::default(), random, serial: 1 };
        trial.add_supplier().await;
        trial.open_wallet().await;
        trial.open_restaurant().await;
        trial.open_venue().await;
        trial
    }

    /// No other action has this name, nor one that contains it.
    pub(super) fn name(&self, kind: &str) -> String {
        format!("{kind}{:03}", self.serial)
    }

    pub(super) fn own_item(&self) -> String {
        format!("G{}", self.serial)
    }

    pub(super) fn any_server(&mut self) -> Server {
        Server::VARIANTS[self.random.random_range(0..Server::VARIANTS.len())]
    }

    pub(super) fn back_up(&mut self, node: Node) {
        self.company.back_up(node);
        self.history.is_backed_up = true;
    }

    pub(super) async fn act(&mut self, actions: &[Action]) {
        for &action in actions {
            self.serial += 1;
            println!("{} {action:?} at {}", self.serial, chrono::Local::now().format("%T%.3f"));
            Box::pin(self.act_once(action)).await;
        }
    }

    async fn act_once(&mut self, action: Action) {
        match action {
            Action::AddItem => self.add_item().await,
            Action::ChangePrice => self.change_price().await,
            Action::RemoveItem => self.remove_item().await,
            Action::PublishPrices => self.publish_prices().await,
            Action::Promote => self.promote().await,
            Action::EndPromotion => self.end_promotion().await,
            Action::ChangeTillSettings => self.change_till_settings().await,
            Action::RenameStore => self.rename_store().await,
            Action::SendPartnerFile => self.send_partner_file().await,
            Action::AddSupplier => self.add_supplier().await,
            Action::BankCash => self.bank_cash().await,
            Action::AddLabelPrinter => self.add_label_printer().await,
            Action::ReplaceWebhook => self.replace_webhook().await,
            Action::Deliver => self.deliver().await,
            Action::SaveReport => self.save_report().await,
            Action::SilenceAlarm => self.silence_alarm().await,
            Action::CloseDay => self.close_day().await,
            Action::ClearScale => self.clear_scale().await,
            Action::InstallLicence => self.install_licence().await,
            Action::AddUser => self.add_user().await,
            Action::RemoveUser => self.remove_user().await,
            Action::IssueToken => self.issue_token().await,
            Action::RevokeToken => self.revoke_token().await,
            Action::AddCashier => self.add_cashier().await,
            Action::DismissCashier => self.dismiss_cashier().await,
            Action::EnrolTill => self.enrol_till(),
            Action::RevokeTill => self.revoke_till().await,
            Action::AddCustomer => self.add_customer().await,
            Action::BlockCard => self.block_card().await,
            Action::EraseCustomer => self.erase_customer().await,
            Action::IssueGiftCards => self.issue_gift_cards().await,
            Action::PayOnTheWeb => self.pay_on_the_web().await,
            Action::PayFromWallet => self.pay_from_wallet().await,
            Action::Sell => self.sell().await,
            Action::UseCoupon => self.use_coupon().await,
            Action::OrderAtTill => self.order_at_till().await,
            Action::OrderOnTheWeb => self.order_on_the_web().await,
            Action::CollectOrder => self.collect_order().await,
            Action::RefundOrder => self.refund_order().await,
            Action::ChangeRooms => self.change_rooms().await,
            Action::ChangePrinters => self.change_printers().await,
            Action::OrderByPhone => self.order_by_phone().await,
            Action::CookDish => self.cook_dish().await,
            Action::PayOrder => self.pay_order().await,
            Action::OrderAndBookOnline => self.order_and_book_online().await,
            Action::PlanSession => self.plan_session().await,
            Action::Reserve => self.reserve().await,
            Action::CancelReservation => self.cancel_reservation().await,
            Action::SellSeat => self.sell_seat().await,
            Action::Admit => self.admit().await,
        }
    }
}
