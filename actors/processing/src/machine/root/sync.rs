//! The root's side of the two logs.

use domain::limits::AMOUNT_MAX;

use super::terms::is_gift;
use super::{Root, RootOutput};
use crate::machine::book::{log_key, space};
use crate::machine::log::{LogEntry, LogRange, RootNotice, StoreAction, StoreDocument};
use crate::machine::subordinate::{MOVED, void};
use crate::machine::wire::{ENTRIES_MAX, LogSync, RootReply, StoreMessage, ToRoot};
use crate::machine::{InputTime, NodeId, ROOT, derived};
use crate::rules::ledger::transfer::{ResultCode, Transfer, TransferCode, VOID_PENDING};
use crate::rules::ledger::{AccountId, AccountKind, TransferId};

/// The last line under which a part of a store's operation is posted.
pub(super) const PARTS_LAST: u8 = 6;

impl Root {
    /// Handle a store's message. The shell has authenticated the sender.
    pub fn on_store(&mut self, message: ToRoot, now: InputTime) -> Vec<RootOutput> {
        let store = message.from;
        self.announce_epoch(now);
        if store == ROOT || !self.on_higher_epoch(store, message.epoch, now) {
            return Vec::new();
        }
        if !self.peers.contains_key(&store) {
            self.add_store(store);
        }
        let peer = self.peers.get_mut(&store).expect("it was just put there");
        peer.heard_ms = now.moment.elapsed_ms;
        if peer.row.retired {
            return Vec::new();
        }

        if self.has_lost(store, &message.say) {
            tracing::error!(store, "a store has entries that the root lacks: the root was restored without being told");
            self.restored();
            self.announce_epoch(now);
            return self.welcome(store, now);
        }

        match message.say {
            StoreMessage::Hello => self.welcome(store, now),
            StoreMessage::Sync(sync) => self.synchronise(store, *sync, now),
            StoreMessage::Push { epoch, inc, up, down_next, trusted, .. } => {
                let outputs = self.on_push(store, epoch, inc, up, down_next, now);
                if trusted {
                    self.clear_doubt(store, now);
                }
                outputs
            }
            StoreMessage::Want { epoch, inc, down_next, who } => {
                if epoch == self.meta.epoch && inc == self.peers[&store].row.inc {
                    self.on_want(store, who, now);
                }
                self.answer(store, down_next, 0)
            }
        }
    }

    /// Whether the store refers to entries of this epoch that the root lacks. A delayed message cannot cause that; only
    /// data loss at the root can.
    fn has_lost(&self, store: NodeId, message: &StoreMessage) -> bool {
        let row = &self.peers[&store].row;
        let (epoch, inc, down_next, up_next) = match message {
            StoreMessage::Push { epoch, inc, down_next, up_next, .. } => (*epoch, *inc, *down_next, *up_next),
            StoreMessage::Want { epoch, inc, down_next, .. } => (*epoch, *inc, *down_next, 0),
            StoreMessage::Hello | StoreMessage::Sync(_) => return false,
        };
        epoch == self.meta.epoch
            && (inc > row.inc || inc == row.inc && (down_next > row.down.next || up_next > row.up.next))
    }

    fn welcome(&mut self, store: NodeId, now: InputTime) -> Vec<RootOutput> {
        self.nonces += 1;
        let subject: [&[u8]; 4] = [
            &store.to_le_bytes(),
            &self.nonces.to_le_bytes(),
            &now.moment.elapsed_ms.to_le_bytes(),
            &now.wall_ms.to_le_bytes(),
        ];
        let nonce = (derived(now, &subject).0 >> 4) as u64 | 1;
        let epoch = self.meta.epoch;
        let peer = self.peers.get_mut(&store).expect("on_store registered the store");
        peer.nonce = Some(nonce);
        let up = peer.row.up;
        let down = peer.row.down;
        vec![RootOutput::Reply(RootReply::Welcome { epoch, nonce, up, down_next: down.next, down_chain: down.chain })]
    }

    fn synchronise(&mut self, store: NodeId, sync: LogSync, now: InputTime) -> Vec<RootOutput> {
        let peer = self.peers.get_mut(&store).expect("on_store registered the store");
        if peer.nonce.take() != Some(sync.nonce) {
            return Vec::new();
        }
        self.merge(store, sync.ups, sync.downs, now);
        let epoch = self.meta.epoch;
        let row = &self.peers[&store].row;
        // Do not wait for documents written before the store learned of its fence: it resends them afterwards.
        let rest_comes_later = sync.restored || sync.inc < row.inc;
        let all_here = sync.down.next <= row.down.next && (sync.up.next <= row.up.next || rest_comes_later);
        if all_here && row.synced != epoch {
            let peer = self.peers.get_mut(&store).expect("on_store registered the store");
            peer.row.synced = epoch;
            // Both sides may have lost track of grants made before the backup; only the tills know how they were spent.
            peer.row.doubtful = self.meta.recovering && (sync.restored || sync.unheard);
            self.put_peer(store);
            self.resend_customers(store);
            self.end_recovery(now);
        }

        let row = &self.peers[&store].row;
        let caught_up = sync.up.next >= row.up.next && sync.down.next == row.down.next && sync.inc == row.inc;
        // Fence only a store that has caught up. Otherwise an earlier fence may be on its way, and one is enough.
        if sync.restored && caught_up && row.synced == epoch {
            self.fence(store, sync.nonce, now);
        }

        let row = &self.peers[&store].row;
        let ups = LogRange { peer: store, from: sync.up.next, to: row.up.next.min(sync.up.next + ENTRIES_MAX as u64) };
        let mut outputs = self.answer(store, sync.down.next, sync.nonce);
        if !ups.is_empty() {
            let nothing = LogRange { peer: store, from: 0, to: 0 };
            outputs.insert(0, RootOutput::Entries { epoch, ups, downs: nothing });
        }
        outputs
    }

    fn on_push(
        &mut self,
        store: NodeId,
        epoch: u32,
        inc: u32,
        up: Vec<LogEntry>,
        down_next: u64,
        now: InputTime,
    ) -> Vec<RootOutput> {
        let row = &self.peers[&store].row;
        if epoch == self.meta.epoch && inc == row.inc && row.synced == epoch {
            self.merge(store, up, Vec::new(), now);
            let peer = self.peers.get_mut(&store).expect("on_store registered the store");
            peer.applied = peer.applied.max(down_next);
        }
        self.answer(store, down_next, 0)
    }

    /// Its tills have reported everything, and the store has lost nothing of it.
    fn clear_doubt(&mut self, store: NodeId, now: InputTime) {
        let epoch = self.meta.epoch;
        if let Some(peer) = self.peers.get_mut(&store).filter(|peer| peer.row.doubtful && peer.row.synced == epoch) {
            peer.row.doubtful = false;
            self.put_peer(store);
            self.end_recovery(now);
        }
    }

    /// The entries that the store has not received yet, and the root's position in both logs.
    fn answer(&self, store: NodeId, from: u64, nonce: u64) -> Vec<RootOutput> {
        let epoch = self.meta.epoch;
        let row = &self.peers[&store].row;
        let mut outputs = Vec::new();
        let downs = LogRange { peer: store, from, to: row.down.next.min(from.saturating_add(ENTRIES_MAX as u64)) };
        if !downs.is_empty() && row.synced == epoch {
            outputs.push(RootOutput::Entries { epoch, ups: LogRange { peer: store, from: 0, to: 0 }, downs });
        }
        let ack = RootReply::Ack {
            epoch,
            inc: row.inc,
            up_next: row.up.next,
            down_next: row.down.next,
            recover: row.recover,
            nonce,
        };
        outputs.push(RootOutput::Reply(ack));
        outputs
    }

    fn merge(&mut self, store: NodeId, ups: Vec<LogEntry>, downs: Vec<LogEntry>, now: InputTime) {
        let mut ups = ups.into_iter().peekable();
        let mut downs = downs.into_iter().peekable();
        loop {
            let row = &self.peers[&store].row;
            while ups.next_if(|entry| entry.seq < row.up.next).is_some() {}
            while downs.next_if(|entry| entry.seq < row.down.next).is_some() {}
            let admissible =
                |entry: &LogEntry| entry.inc == row.inc && entry.down_seen <= row.down.next && row.up.takes(entry);
            if let Some(entry) = ups.next_if(admissible) {
                self.apply_entry(store, entry, now);
                continue;
            }
            let row = &self.peers[&store].row;
            let Some(entry) = downs.next_if(|entry| row.down.takes(entry)) else { return };
            let notice = match entry.read::<RootNotice>() {
                Ok(notice) => notice,
                Err(error) => {
                    tracing::error!(store, %error, "a lost log entry that a store sent back cannot be read");
                    return;
                }
            };
            if let RootNotice::Fence { up_next, .. } = notice
                && row.up.next != up_next
            {
                return;
            }
            self.relearn(store, entry, notice, now);
        }
    }

    /// Apply a store's next document.
    fn apply_entry(&mut self, store: NodeId, entry: LogEntry, now: InputTime) {
        let peer = self.peers.get_mut(&store).expect("on_store registered the store");
        peer.row.up.advance(&entry);
        self.book.put(space::UP, &log_key(store, entry.seq), &entry);
        self.mark_time(now);
        match entry.read::<StoreDocument>() {
            Ok(document) => {
                if document.stamp.till != 0 {
                    self.peers.get_mut(&store).expect("it is known").row.tills.insert(document.stamp.till);
                }
                self.apply_document(store, document, now);
            }
            Err(error) => {
                let operation = derived(now, &[b"unreadable", &entry.chain]);
                self.alert(store, operation, format!("a document of the store cannot be read: {error}"), now);
            }
        }
        self.put_peer(store);
    }

    fn apply_document(&mut self, store: NodeId, document: StoreDocument, now: InputTime) {
        match document.act.clone() {
            StoreAction::Open { customer } => self.opened_by_store(store, *customer, now),
            StoreAction::Recovered => self.release_quarantine(store, now),
            StoreAction::Move(transfer) => self.apply_movement(store, &document, transfer, now),
        }
    }

    fn apply_movement(&mut self, store: NodeId, document: &StoreDocument, transfer: Transfer, now: InputTime) {
        // A late operation may have been posted in parts, each under a line of its own.
        let posted = |line| self.book.is_posted(document.operation.line(line));
        if (MOVED..=PARTS_LAST).any(posted) {
            return;
        }

        let wallet = match self.checked_wallet(store, document, &transfer) {
            Ok(wallet) => wallet,
            Err(flaw) => {
                let sentence = format!("a movement of the store {flaw}: nothing was posted");
                return self.alert(store, document.operation, sentence, now);
            }
        };
        if !self.open_wallet(wallet) {
            if !document.recovered && !self.peers[&store].row.waits() && !self.awaits_redo(now) {
                return self.post_to_suspense(store, document, transfer, wallet, now);
            }
            // A customer who was entered after the backup comes back only once every store has reported.
            self.book.open(wallet, 0);
        }

        self.join_programme(wallet);
        self.apply_terms(store, document, &transfer, wallet, now);
        match transfer.code {
            TransferCode::Clawback if is_gift(wallet) => self.write_off_remainder(&transfer, now),
            TransferCode::Clawback => self.claw_back(&transfer, now),
            TransferCode::Purchase if document.recovered => self.late_spend(store, document, &transfer, wallet, now),
            _ => {
                let mut posted = transfer.clone();
                if document.recovered && posted.credit.kind() == Some(AccountKind::Escrow) {
                    // A till may hold an approval on it that it has not reported yet.
                    let is_recovering = self.peers[&store].row.recover;
                    posted.credit = if is_recovering { wallet.at(AccountKind::Quarantine, store) } else { wallet };
                }
                let code = self.post(posted, now);
                if !code.is_posted() {
                    self.on_refused_movement(store, document, &transfer, wallet, code, now);
                }
            }
        }

        self.mark_bought(wallet.owner(), &transfer);
        self.record_award(&transfer, document.stamp.day);
        if let Some(paid) = document.stamp.card.as_ref().filter(|paid| paid.amount == transfer.amount) {
            self.count_card_payment(store, paid, wallet, now);
        }
        self.after_credit(wallet, now);
        if transfer.code == TransferCode::TopUp {
            self.add_paid_wallet(wallet);
        }
        // These go straight into the store's right, past the wallet from which debts are repaid.
        if matches!(transfer.code, TransferCode::TopUp | TransferCode::Refund) {
            self.collect_debt(wallet, now);
        }
        if transfer.code != TransferCode::LeaseReturn {
            self.send_gift_balance(wallet, store, now);
        }
    }

    /// The wallet that a store's movement concerns. The error words the movement's flaw for an alert.
    fn checked_wallet(
        &self,
        store: NodeId,
        document: &StoreDocument,
        transfer: &Transfer,
    ) -> Result<AccountId, &'static str> {
        if transfer.id != document.operation.line(MOVED) {
            return Err("has a number of another operation");
        }
        let is_in_range = (1..=AMOUNT_MAX.minor()).contains(&transfer.amount);
        if !is_in_range || transfer.debit.asset() != transfer.credit.asset() {
            return Err("has an amount or a currency that no receipt has");
        }
        if !self.is_from(store, transfer) {
            return Err("names accounts of others");
        }

        let wallet = [transfer.debit, transfer.credit].into_iter().find_map(|id| match id.kind() {
            Some(AccountKind::Escrow) => id.underlying(),
            Some(kind) if kind.is_wallet() => Some(id),
            _ => None,
        });
        wallet.ok_or("is of no customer")
    }

    /// Whether this store is allowed to make the transfer.
    fn is_from(&self, store: NodeId, transfer: &Transfer) -> bool {
        use AccountKind::{Escrow, Expense, Redeemed, TenderIn};
        let own = |id: AccountId| match id.kind() {
            Some(Escrow | Redeemed | TenderIn) => id.node() == store,
            Some(Expense) => true,
            Some(kind) => kind.is_wallet(),
            None => false,
        };
        let wallet_of = |id: AccountId| id.underlying().unwrap_or(id);
        let fits = match (transfer.code, transfer.debit.kind(), transfer.credit.kind()) {
            (TransferCode::Purchase, Some(Escrow), Some(Redeemed))
            | (TransferCode::TopUp, Some(TenderIn), Some(Escrow))
            | (TransferCode::Refund, Some(Redeemed), Some(Escrow)) => true,
            (TransferCode::LeaseReturn, Some(Escrow), _) => wallet_of(transfer.debit) == transfer.credit,
            (TransferCode::Accrue | TransferCode::AccruePending, Some(Expense), Some(wallet))
            | (TransferCode::Clawback, Some(wallet), Some(Expense)) => wallet.is_wallet(),
            _ => false,
        };
        fits && own(transfer.debit) && own(transfer.credit)
    }

    fn on_refused_movement(
        &mut self,
        store: NodeId,
        document: &StoreDocument,
        transfer: &Transfer,
        wallet: AccountId,
        code: ResultCode,
        now: InputTime,
    ) {
        match transfer.code {
            // I4 rules this out. If it happens anyway the goods are gone, so handle it as a late spend.
            TransferCode::Purchase => self.late_spend(store, document, transfer, wallet, now),
            _ => self.alert(store, document.operation, format!("a movement of the store was refused: {code}"), now),
        }
    }

    /// An entry that the root itself had lost, returned by the store.
    fn relearn(&mut self, store: NodeId, entry: LogEntry, notice: RootNotice, now: InputTime) {
        let peer = self.peers.get_mut(&store).expect("on_store registered the store");
        peer.row.down.advance(&entry);
        self.book.put(space::DOWN, &log_key(store, entry.seq), &entry);
        match notice {
            RootNotice::Grant { transfers } => {
                for transfer in transfers {
                    self.grant_again(transfer, now);
                }
            }
            RootNotice::Fence { inc, tills, .. } => {
                let peer = self.peers.get_mut(&store).expect("it is known");
                peer.row.inc = inc;
                peer.row.recover = true;
                peer.row.tills.extend(tills);
                self.quarantine(store, inc, now);
            }
            RootNotice::Customer(customer) => self.relearn_customer(*customer, store, now),
            RootNotice::Copy { transfers, at_ms } => {
                for transfer in transfers {
                    if let Some(at_ms) = at_ms {
                        self.mark_origin(transfer.id.operation(), at_ms, now);
                    }
                    self.relearn_copy(transfer, now);
                }
            }
            RootNotice::Balance { .. } | RootNotice::Recall { .. } => {}
        }
        self.put_peer(store);
    }

    /// Replay a lost transfer of the root's own. Money changed hands, so it is posted, from suspense if necessary.
    fn relearn_copy(&mut self, mut transfer: Transfer, now: InputTime) {
        for id in [transfer.debit, transfer.credit] {
            if id.is_wallet() {
                self.open_wallet(id);
            }
        }
        let is_void = transfer.flags & VOID_PENDING != 0;
        if !is_void && transfer.pending != TransferId::NONE {
            self.end_hold(std::mem::replace(&mut transfer.pending, TransferId::NONE), now);
        }

        let debit = transfer.debit;
        let credit = transfer.credit;
        let known = self.book.is_posted(transfer.id);
        if !known && !self.post(transfer.clone(), now).is_posted() && !is_void {
            transfer.id = TransferId(transfer.id.0 ^ 0x8);
            transfer.debit = AccountId::house(AccountKind::Suspense, debit.asset(), 0, debit.owner());
            if !credit.has_lots() {
                transfer.slices.clear();
            }
            let code = self.post(transfer, now);
            if !code.is_posted() {
                tracing::error!(%code, %debit, %credit, "a transfer lost in the restore could not be replayed");
            }
        }

        for wallet in [debit, credit].into_iter().filter(|id| id.is_wallet()) {
            self.after_credit(wallet, now);
        }
    }

    /// Void a hold whose lost capture is being replayed as a standalone movement.
    pub(super) fn end_hold(&mut self, hold: TransferId, now: InputTime) {
        if self.book.ledger.hold(hold).is_some() {
            let id = derived(now, &[b"captured", &hold.0.to_le_bytes()]).line(1);
            self.post(void(id, TransferCode::Void, hold), now);
        }
    }
}
