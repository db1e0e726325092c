//! Watches the machine's clock for leaps, and remembers its last trusted time across restarts.
//!
//! A machine has one clock, so a process has one guard for all its nodes.

use std::cell::Cell;
use std::fmt::Display;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;

use chrono::Utc;
use messages::v1::receipt::ClockNote;
use platform::files::{self, FileAccess};

use super::trust::{ClockTrust, EndedLeap, Interval};
use crate::concerns::Concern;
use crate::node::Tree;
use crate::periodic_task::PeriodicTask;
use crate::spec::{ChildSpec, Strategy};

/// The last trusted time is in this file, in the folder of the process's first node.
pub const CLOCK_FILE: &str = "clock.json";
const SAVE_INTERVAL: Duration = Duration::from_secs(10);
const LEAP_CHECK_INTERVAL: Duration = Duration::from_secs(3);
/// A machine counts as just switched on for so long.
const BOOT_MS: i64 = 15 * 60_000;

static GUARD: OnceLock<ClockGuard> = OnceLock::new();

/// Guards the clock of this process from now on. Until then, and in demonstrations, the machine's clock is trusted.
pub struct ClockGuard {
    file: PathBuf,
    state: Mutex<GuardState>,
    /// It is held while the file is written.
    saved: Mutex<Option<ClockTrust>>,
    is_watched: AtomicBool,
}

struct GuardState {
    trust: ClockTrust,
    uptime_ms: i64,
}

/// The machine's clock shows another time than the one that was to be confirmed.
#[derive(Debug, thiserror::Error)]
#[error("the clock of this computer shows another time")]
pub struct ClockDisagrees;

impl ClockGuard {
    /// Reads the last trusted time from `folder`. It writes nothing until a node [watches](ClockGuard::watch) it.
    pub fn install(folder: &Path) {
        GUARD.get_or_init(|| {
            let file = folder.join(CLOCK_FILE);
            let stored = stored_in(folder);
            let machine_ms = ClockGuard::machine_ms();
            let trust = stored.map_or(ClockTrust::first(machine_ms), |last| last.after(Interval::Stopped, machine_ms));
            let state = Mutex::new(GuardState { trust, uptime_ms: uptime_ms() });
            ClockGuard { file, state, saved: Mutex::new(None), is_watched: AtomicBool::new(false) }
        });
    }

    /// Returns the last trusted time that is stored in `folder`.
    pub fn remembered_ms(folder: &Path) -> Option<i64> {
        stored_in(folder).map(ClockTrust::remembered_ms)
    }

    /// Restored data proves that this time has come. A clock that is earlier will be in doubt at the next start.
    pub fn note_reached(folder: &Path, reached_ms: i64) -> io::Result<()> {
        if reached_ms <= ClockGuard::machine_ms().max(ClockGuard::remembered_ms(folder).unwrap_or(i64::MIN)) {
            return Ok(());
        }
        files::replace(
            &folder.join(CLOCK_FILE),
            &serde_json::to_vec(&ClockTrust::first(reached_ms))?,
            FileAccess::Usual,
        )
    }

    /// Returns the last leap of this machine's clock, if it has ended in the last eight days.
    pub fn recent_leap() -> Option<EndedLeap> {
        ClockGuard::trust()?.recent_leap()
    }

    /// Returns the time to which the clock has leapt, if that was confirmed in the last eight days. Receipts that were
    /// made meanwhile name it.
    pub fn confirmed_leap_ms() -> Option<i64> {
        match ClockGuard::trust()?.note()? {
            ClockNote::Confirmed(leap_ms) => Some(leap_ms),
            ClockNote::Doubted(_) => None,
        }
    }

    /// Runs `work` when a leap has ended, to mend what was stored with a wrong time. It may run again after a restart.
    pub fn after_leaps<E: Display>(
        path: &str,
        work: impl AsyncFn(EndedLeap) -> Result<(), E> + 'static,
    ) -> ChildSpec<PeriodicTask> {
        let mended = Cell::new(None);
        PeriodicTask::spec(path, Duration::ZERO, LEAP_CHECK_INTERVAL, async move || {
            if let Some(leap) = ClockGuard::recent_leap()
                && mended.get() != Some(leap)
            {
                work(leap).await?;
                mended.set(Some(leap));
            }
            Ok::<(), E>(())
        })
    }

    /// Adds the group `clock` to the first tree of the process. That node keeps the file and raises the alarms.
    pub fn watch(tree: &mut Tree) {
        let Some(guard) = GUARD.get().filter(|guard| !guard.is_watched.swap(true, Ordering::Relaxed)) else { return };
        let concerns = tree.concerns();
        concerns.watch(Concern::ClockDoubted, || guard.read().leap_ms().map(describe_difference));
        concerns.watch(Concern::ClockLeapt, || guard.read().recent_error_ms().map(describe_difference));
        let save = async move || tokio::task::spawn_blocking(|| guard.save()).await.map_err(io::Error::other).flatten();
        tree.group("clock", Strategy::OneForOne);
        tree.child(PeriodicTask::spec("clock/memory", Duration::ZERO, SAVE_INTERVAL, save));
    }

    /// What the machine's clock shows, right or wrong, in milliseconds since 1970.
    pub fn machine_ms() -> i64 {
        Utc::now().timestamp_millis()
    }

    /// Whether the clock has leapt and nobody has agreed yet. It is `None` in a process without a guard.
    pub fn is_in_doubt() -> Option<bool> {
        ClockGuard::trust().map(|trust| trust.leap_ms().is_some())
    }

    /// A person, or a node whose own clock is trusted, says that it is `agreed_ms`. That ends a doubt.
    pub fn confirm(agreed_ms: i64) -> Result<(), ClockDisagrees> {
        let Some(guard) = GUARD.get() else { return Ok(()) };
        let mut state = guard.advance();
        if !state.trust.agrees_with(agreed_ms) {
            return Err(ClockDisagrees);
        }
        let before = state.trust;
        state.trust = before.confirmed(agreed_ms);
        let has_changed = state.trust != before;
        drop(state);
        if has_changed && let Err(error) = guard.save() {
            tracing::warn!(%error, "the confirmed time is not stored yet");
        }
        Ok(())
    }

    /// Whether the machine has lost its clock, and has not borrowed the time yet.
    pub fn needs_time() -> bool {
        ClockGuard::trust().is_some_and(ClockTrust::needs_time)
    }

    /// A machine that has lost its clock goes on from the trusted time of its server. Any other ignores this.
    pub fn borrow_time(lent_ms: i64) {
        if let Some(guard) = GUARD.get() {
            let mut state = guard.advance();
            state.trust = state.trust.with_borrowed(lent_ms);
        }
    }

    pub(super) fn trust() -> Option<ClockTrust> {
        GUARD.get().map(ClockGuard::read)
    }

    fn read(&self) -> ClockTrust {
        self.advance().trust
    }

    /// Each reading is checked, so that no work sees a leap before the guard does.
    fn advance(&self) -> MutexGuard<'_, GuardState> {
        let mut state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        let uptime_ms = uptime_ms();
        let passed_ms = uptime_ms - state.uptime_ms;
        let is_booting = (0..BOOT_MS).contains(&uptime_ms);
        let interval = if is_booting { Interval::Booting { passed_ms } } else { Interval::Ran { passed_ms } };
        *state = GuardState { trust: state.trust.after(interval, ClockGuard::machine_ms()), uptime_ms };
        state
    }

    fn save(&self) -> io::Result<()> {
        let mut saved = self.saved.lock().unwrap_or_else(PoisonError::into_inner);
        let trust = self.read();
        if saved.is_some_and(|saved| !trust.differs_from(saved)) {
            return Ok(());
        }
        files::replace(&self.file, &serde_json::to_vec(&trust)?, FileAccess::Usual)?;
        *saved = Some(trust);
        Ok(())
    }
}

fn stored_in(folder: &Path) -> Option<ClockTrust> {
    serde_json::from_slice(&fs::read(folder.join(CLOCK_FILE)).ok()?).ok()
}

fn uptime_ms() -> i64 {
    i64::try_from(platform::identity::uptime().as_millis()).unwrap_or(i64::MAX)
}

/// Says by how much a clock is ahead, as in "+20 min", "-3 h" or "+365 d".
pub fn describe_difference(ahead_ms: i64) -> String {
    let rounded = |unit_ms: i64| ahead_ms.saturating_add(unit_ms / 2).div_euclid(unit_ms);
    match ahead_ms.unsigned_abs() / 60_000 {
        0..120 => format!("{:+} min", rounded(60_000)),
        120..2_880 => format!("{:+} h", rounded(3_600_000)),
        _ => format!("{:+} d", rounded(86_400_000)),
    }
}
