//! Which part of the screen gets the keys: the open page, if the till's mode allows it.

use messages::v1::view::{TillMode, TillView};

use super::{CashierMenu, FormKind, ListChoices, Screen, ScreenPage};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ScreenStage {
    /// The till cannot start.
    Stopped,
    /// Also shown while the till is locked.
    SignOn,
    Sale,
    /// `begun`: a tender was taken, there is no way back to the sale.
    Payment {
        begun: bool,
    },
    /// The shift has expired and can only be closed.
    Expired,
    /// A payment terminal is busy; `lost`: its answer did not arrive.
    Terminal {
        lost: bool,
    },
    /// Paid; the fiscal device has not answered.
    Waiting,
    /// A prompt from the till.
    Asking,
    Menu,
    Form,
    /// A confirmation asked by the screen itself.
    Ask,
    List,
    Back,
    Search,
    Receipts,
    Customers,
    QuickAdd,
    Count,
    QuickKeys,
    Report,
}

impl Screen {
    pub fn stage(&self, view: &TillView) -> ScreenStage {
        use TillMode::{Locked, Paying, Selling, ShiftClosed, SignedOff, WaitingForFiscal, WaitingForTerminal};
        match (&self.overlay.page, view.mode) {
            (ScreenPage::Ask(_), _) => ScreenStage::Ask,
            _ if self.trouble.is_some() => ScreenStage::Stopped,
            _ if self.prompt.asking.is_some() => ScreenStage::Asking,
            (ScreenPage::Menu { menu: CashierMenu::Settle, .. }, WaitingForFiscal | WaitingForTerminal) => {
                ScreenStage::Menu
            }
            (ScreenPage::Form(form), WaitingForFiscal | WaitingForTerminal)
                if matches!(form.kind, FormKind::Settle { .. }) =>
            {
                ScreenStage::Form
            }
            (ScreenPage::List(list), WaitingForFiscal) if list.choices == ListChoices::TakeOut => ScreenStage::List,
            (_, WaitingForTerminal) => ScreenStage::Terminal { lost: !self.sent && !view.fiscal.works },
            (_, WaitingForFiscal) => ScreenStage::Waiting,
            (_, Locked) => ScreenStage::SignOn,
            (ScreenPage::Menu { .. }, _) => ScreenStage::Menu,
            (ScreenPage::Form(_), _) => ScreenStage::Form,
            (ScreenPage::List(_), _) => ScreenStage::List,
            (ScreenPage::Back(_), _) => ScreenStage::Back,
            (ScreenPage::Search(_), _) => ScreenStage::Search,
            (ScreenPage::Receipts(_), _) => ScreenStage::Receipts,
            (ScreenPage::Customers(_), _) => ScreenStage::Customers,
            (ScreenPage::QuickAdd(_), _) => ScreenStage::QuickAdd,
            (ScreenPage::Count(_), _) => ScreenStage::Count,
            (ScreenPage::QuickKeys, _) => ScreenStage::QuickKeys,
            (ScreenPage::Report { .. }, _) => ScreenStage::Report,
            (ScreenPage::Base | ScreenPage::Payment, SignedOff | ShiftClosed) => ScreenStage::SignOn,
            (ScreenPage::Base | ScreenPage::Payment, Selling | Paying) if view.shift_expired => ScreenStage::Expired,
            (ScreenPage::Base | ScreenPage::Payment, Paying) => ScreenStage::Payment { begun: true },
            (ScreenPage::Payment, Selling) => ScreenStage::Payment { begun: false },
            (ScreenPage::Base, Selling) => ScreenStage::Sale,
        }
    }
}
