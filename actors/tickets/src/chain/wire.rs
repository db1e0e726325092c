//! The one request by which a venue and the head office keep in step.

use std::collections::BTreeMap;

use domain::validation::ValidationError;
use link::requests::LinkRequest;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use uuid::Uuid;
use web::texts::Language;

use super::content::{ChainProgramme, VenueMembership};
use crate::ids::{SessionId, ShowId};
use crate::programme::Session;
use crate::schedule::{ScheduleChange, VenueSchedule};
use crate::setup::VenueSetup;
use crate::setup::office_parts::ChainRevisions;

/// A repeat changes nothing.
pub enum SyncProgrammeRpc {}

impl LinkRequest for SyncProgrammeRpc {
    const ID: u32 = 41;
    type Params = VenueNews;
    type Response = OfficeNews;
}

#[derive(Default, Serialize, Deserialize)]
pub struct VenueNews {
    /// It is `None` until the venue has had a delivery since its start.
    pub receipt: Option<DeliveryReceipt>,
    /// The venue has had this before, and it is newer than what the head office has just delivered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub newer: Option<ProgrammeDelivery>,
    pub outcomes: BTreeMap<Uuid, PlanningOutcome>,
    /// It is left out if the head office has it.
    pub schedule: Option<VenueSchedule>,
    pub schedule_digest: u64,
}

#[derive(Serialize, Deserialize)]
pub struct OfficeNews {
    /// It is left out if the venue has it.
    pub delivery: Option<ProgrammeDelivery>,
    /// These are the oldest orders that have no outcome.
    pub orders: Vec<PlanningOrder>,
    pub schedule_digest: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ProgrammeDelivery {
    pub revisions: ChainRevisions,
    pub membership: VenueMembership,
    pub programme: ChainProgramme,
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct DeliveryReceipt {
    pub revisions: ChainRevisions,
    pub refusal: Option<VenueRefusal>,
}

/// The venue words it, because the head office may run a release that lacks the text.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct VenueRefusal {
    code: String,
    /// The key is the code of a language.
    texts: BTreeMap<String, String>,
}

impl From<ValidationError> for VenueRefusal {
    fn from(invalid: ValidationError) -> VenueRefusal {
        let text = |language| web::forms::explain(&crate::localizer(language), &invalid);
        let texts = Language::ALL.map(|language| (language.code().to_owned(), text(language))).into();
        VenueRefusal { code: invalid.key.to_owned(), texts }
    }
}

impl VenueRefusal {
    pub fn text(&self, language: Language) -> String {
        self.texts.get(language.code()).unwrap_or(&self.code).clone()
    }
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct PlanningOrder {
    pub id: Uuid,
    pub at_ms: i64,
    pub by: String,
    pub change: ScheduleChange,
    /// These are the head office's ids of what the change names, which may be renamed while the order waits.
    pub show: Option<ShowId>,
    pub scale: Option<u32>,
    /// This has the [`fingerprint`] of each session as the head office knew it.
    pub seen: BTreeMap<SessionId, u64>,
}

/// Sales, publishing and renamings leave it as it is.
pub fn fingerprint(session: &Session, setup: &VenueSetup) -> u64 {
    let show = setup.show(&session.show).map(|show| show.id);
    let scale = setup.scales.iter().find(|scale| scale.name == session.scale).map(|scale| scale.id);
    crate::digest(&(session.starts, session.hall, show, scale))
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct PlanningOutcome {
    /// This many sessions were planned or changed.
    pub count: usize,
    /// With a refusal nothing was changed.
    pub refusal: Option<VenueRefusal>,
}
