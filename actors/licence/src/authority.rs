//! Licensing as a feature of the head office: answers the stores' check-ins, and keeps trusted time and the banner
//! current. While it is down, stores work with the seats they have.

use std::time::Duration;

use link::apply::Peer;
use link::requests::{RequestRefusal, Responder, require_store};
use program::feature::{NodeContext, Registration};
use runtime::concerns::{Concern, Concerns};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::Strategy;
use tokio::sync::watch;
use tokio::sync::{Semaphore, SemaphorePermit};

use crate::authority_state::LicenceAuthority;
use crate::check_in::{CheckIn, CheckInGrant, CheckInRpc};
use crate::grace::LicenceFault;
use crate::module_source::ModuleSource;
use crate::reason::LicenceReason;
use crate::registry::Registry;

/// How soon the banner follows a change by a command or by another process.
const REFRESH_INTERVAL: Duration = Duration::from_secs(2);
/// More check-ins at once are refused, and their stores try again.
const CHECK_INS_MAX: usize = 512;

/// `modules` is `None` in a process that does not run them.
pub fn register(context: &mut NodeContext, modules: Option<ModuleSource>) -> Registration {
    let registry = Registry::new(context.database.clone(), context.clock.clone());
    let authority = LicenceAuthority::new(registry, context.directory.clone(), modules);

    let permits = Semaphore::new(CHECK_INS_MAX);
    context.requests.route::<CheckInRpc>(CheckIns { authority: authority.clone(), permits });
    let pages = crate::pages::pages(authority.clone());

    raise_alarms(&context.tree.concerns(), &authority.fault);

    let for_restores = authority.clone();
    context.restore_steps.redo(crate::registry::REDO, async move |licence| {
        Ok(for_restores.registry().await?.install_again(&licence).await?)
    });

    let for_closed = authority.clone();
    let drop_closed = async move || for_closed.drop_closed_stores().await;
    let refresh = async move || authority.refresh().await;
    context.tree.group("licence", Strategy::OneForOne);
    context.tree.child(
        PeriodicTask::spec("licence/authority", Duration::ZERO, REFRESH_INTERVAL, refresh).kind("licence_authority"),
    );
    context.tree.child(PeriodicTask::spec("licence/closed", REFRESH_INTERVAL, REFRESH_INTERVAL, drop_closed));
    Ok(Some(pages))
}

/// A banner is seen only by those who sign in. An alarm is also mailed, once before the end and once after it.
fn raise_alarms(concerns: &Concerns, faults: &watch::Sender<Option<LicenceFault>>) {
    for concern in [Concern::LicenceExpiring, Concern::LicenceInvalid] {
        let faults = faults.subscribe();
        concerns.watch(concern, move || {
            let fault = faults.borrow().filter(|fault| concern_of(fault.reason) == Some(concern))?;
            Some(match fault.days_left {
                Some(days) => format!("{}; days left: {days}", fault.reason),
                None => fault.reason.to_string(),
            })
        });
    }
}

/// The other reasons never stop a till that is selling.
fn concern_of(reason: LicenceReason) -> Option<Concern> {
    match reason {
        LicenceReason::Expiring => Some(Concern::LicenceExpiring),
        LicenceReason::Expired | LicenceReason::Removed | LicenceReason::NoModule => Some(Concern::LicenceInvalid),
        _ => None,
    }
}

struct CheckIns {
    authority: LicenceAuthority,
    permits: Semaphore,
}

impl CheckIns {
    fn acquire_permit(&self) -> Result<SemaphorePermit<'_>, RequestRefusal> {
        self.permits.try_acquire().map_err(|_| RequestRefusal::other("too many stores are checking in: try again"))
    }
}

impl Responder<CheckInRpc> for CheckIns {
    fn admit(&self, from: &Peer) -> Result<(), RequestRefusal> {
        require_store(from, "only stores check in")?;
        if self.authority.directory.current().is_closed(&from.name) {
            return Err(RequestRefusal::other("the store was closed"));
        }
        // A check-in that finds no room is not worth decoding.
        self.acquire_permit().map(drop)
    }

    async fn respond(&self, from: &Peer, report: CheckIn) -> Result<CheckInGrant, RequestRefusal> {
        let _permit = self.acquire_permit()?;
        let store = from.name.parse().map_err(RequestRefusal::other)?;
        if !report.is_within_limits() {
            return Err(RequestRefusal::other("the check-in lists too many seats or machines"));
        }
        let registry = self.authority.registry().await.map_err(RequestRefusal::other)?;
        registry.check_in(&store, &report).await.map_err(RequestRefusal::other)
    }
}
