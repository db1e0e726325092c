//! What processes of one head office tell each other: who sent documents, and what happened to them.

use async_nats::HeaderMap;
use db::partitions::PartitionShare;
use link::apply::{Peer, PeerRole};
use link::chain::{BodyHash, ChainHash, ChainPosition};
use link::document::{DOCUMENTS, ENVELOPE_BYTES_MAX, NumberedDocument};
use link::frame::{Data, Frame, FrameError};
use link::inbox::{CommittedBatch, TakeError};
use link::session::LinkIncident;
use messages::codec::{from_body, to_body};
use sea_orm::DbErr;
use serde::{Deserialize, Serialize};

const PEER: &str = "Os-Peer";
const ROLE: &str = "Os-Role";
const NUMBER: &str = "Os-Number";
const GATEWAY: &str = "Os-Gateway";
const TYPE: &str = "Os-Type";

/// The documents of one message take at most this much. It leaves room for headers and a manifest below the megabyte
/// that a NATS server accepts. Any single document fits.
pub(super) const MESSAGE_BYTES_MAX: usize = 900 * 1024;

/// A gateway offers these consecutive documents of one store.
pub(super) struct StoreOffer {
    pub(super) peer: Peer,
    /// The gateway's own number for this offer.
    pub(super) number: u64,
    /// The documents follow on this place. Only a bundle carries it.
    pub(super) before: Option<ChainPosition>,
    pub(super) documents: Vec<NumberedDocument>,
}

impl StoreOffer {
    pub(super) fn bytes(&self) -> usize {
        self.documents.iter().map(|numbered| numbered.document.body.len() + ENVELOPE_BYTES_MAX).sum()
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum OfferForm {
    /// The headers describe the only offer. Every version reads this.
    Single,
    /// A manifest describes the offers, and one frame has all their documents.
    Bundle,
}

#[derive(Serialize, Deserialize)]
struct ManifestEntry {
    peer: String,
    role: PeerRole,
    number: u64,
    chain_before: Option<ChainHash>,
    documents: usize,
    /// The gateway has hashed the bodies, and the frame's checksum guards them from there on.
    #[serde(default)]
    body_hashes: Vec<Option<BodyHash>>,
}

/// One message of the stream. It has at least one offer.
pub(super) struct OfferMessage {
    /// Answers go to this subject.
    pub(super) gateway: String,
    pub(super) form: OfferForm,
    pub(super) offers: Vec<StoreOffer>,
}

impl OfferMessage {
    pub(super) fn headers(&self) -> HeaderMap {
        let mut headers = HeaderMap::new();
        if self.form == OfferForm::Single {
            headers = peer_headers(&self.offers[0].peer);
            headers.insert(NUMBER, self.offers[0].number.to_string().as_str());
        }
        headers.insert(GATEWAY, self.gateway.as_str());
        headers
    }

    pub(super) fn into_payload(self) -> Result<Vec<u8>, FrameError> {
        let mut manifest = Vec::new();
        let mut data = Data { channel: DOCUMENTS, documents: Vec::new() };
        for StoreOffer { peer: Peer { name, role }, number, before, documents } in self.offers {
            let chain_before = before.map(|place| place.chain);
            let body_hashes = documents.iter().map(|numbered| numbered.body_hash).collect();
            manifest.push(ManifestEntry {
                peer: name,
                role,
                number,
                chain_before,
                documents: documents.len(),
                body_hashes,
            });
            data.documents.extend(documents);
        }
        let frame = Frame::Data(data).encode()?;
        if self.form == OfferForm::Single {
            return Ok(frame);
        }
        let manifest = to_body(&manifest);
        Ok([&(manifest.len() as u32).to_le_bytes(), manifest.as_slice(), &frame].concat())
    }

    /// Returns `None` if the message is damaged.
    pub(super) fn read(headers: Option<&HeaderMap>, payload: &[u8]) -> Option<OfferMessage> {
        let headers = headers?;
        let gateway = headers.get(GATEWAY)?.as_str().to_owned();
        let Some(peer) = peer(headers) else {
            return Some(OfferMessage { gateway, form: OfferForm::Bundle, offers: read_bundle(payload)? });
        };
        let number = headers.get(NUMBER)?.as_str().parse().ok()?;
        let offer = StoreOffer { peer, number, before: None, documents: read_documents(payload)? };
        Some(OfferMessage { gateway, form: OfferForm::Single, offers: vec![offer] })
    }
}

fn read_documents(frame: &[u8]) -> Option<Vec<NumberedDocument>> {
    let Ok(Frame::Data(data)) = Frame::decode(frame) else { return None };
    Some(data.documents)
}

fn read_bundle(payload: &[u8]) -> Option<Vec<StoreOffer>> {
    let (length, rest) = payload.split_first_chunk()?;
    let (manifest, frame) = rest.split_at_checked(u32::from_le_bytes(*length) as usize)?;
    let mut all = read_documents(frame)?.into_iter();
    let mut offers = Vec::new();
    for entry in from_body::<Vec<ManifestEntry>>(manifest).ok()? {
        let mut documents = Vec::from_iter(all.by_ref().take(entry.documents));
        for (numbered, body_hash) in documents.iter_mut().zip(entry.body_hashes) {
            numbered.body_hash = body_hash;
        }
        let sequence = documents.first()?.place.sequence.checked_sub(1)?;
        let before = entry.chain_before.map(|chain| ChainPosition { sequence, chain });
        offers.push(StoreOffer {
            peer: Peer { name: entry.peer, role: entry.role },
            number: entry.number,
            before,
            documents,
        });
    }
    Some(offers)
}

/// A set of partitions, with one bit for each.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct PartitionBits(u64);

impl PartitionBits {
    pub(super) fn of(share: &PartitionShare) -> PartitionBits {
        PartitionBits(share.numbers().into_iter().map(|partition| 1_u64 << partition).sum())
    }

    pub(super) fn has(self, partition: u8) -> bool {
        self.overlaps(PartitionBits(1 << partition))
    }

    pub(super) fn overlaps(self, other: PartitionBits) -> bool {
        self.0 & other.0 != 0
    }

    pub(super) fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// The set must not be empty.
    pub(super) fn lowest(self) -> u8 {
        self.0.trailing_zeros() as u8
    }
}

fn peer_headers(peer: &Peer) -> HeaderMap {
    let mut headers = HeaderMap::new();
    headers.insert(PEER, peer.name.as_str());
    headers.insert(ROLE, peer.role.as_str());
    headers
}

fn peer(headers: &HeaderMap) -> Option<Peer> {
    let role = PeerRole::from_word(headers.get(ROLE)?.as_str())?;
    Some(Peer { name: headers.get(PEER)?.as_str().to_owned(), role })
}

/// Headers of a request: who asks, and the type of the request.
pub(super) fn request_headers(from: &Peer, type_id: u32) -> HeaderMap {
    let mut headers = peer_headers(from);
    headers.insert(TYPE, type_id.to_string().as_str());
    headers
}

pub(super) fn read_request_headers(headers: Option<&HeaderMap>) -> Option<(Peer, u32)> {
    let headers = headers?;
    Some((peer(headers)?, headers.get(TYPE)?.as_str().parse().ok()?))
}

/// What happened to a batch.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum BatchOutcome {
    Taken {
        sequence: u64,
        chain: [u8; 16],
        applied: u64,
        duplicate: u64,
        parked: u64,
    },
    Overtaken,
    Incident(LinkIncident),
    Database(String),
    /// This process could not take the batch, but another may. Only the offers of a bundle get this answer.
    Moved,
}

/// The outcome of the offer with this number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct OfferResponse {
    pub(super) number: u64,
    pub(super) outcome: BatchOutcome,
    /// The answering process takes bundles for these partitions. An earlier version names none.
    #[serde(default)]
    pub(super) owned: PartitionBits,
}

impl OfferResponse {
    /// A lone response is not put into a list, so that every version reads it.
    pub(super) fn to_payload(responses: &[OfferResponse]) -> Vec<u8> {
        match responses {
            [response] => to_body(response),
            several => to_body(&several),
        }
    }

    /// A damaged message has no responses.
    pub(super) fn read_all(payload: &[u8]) -> Vec<OfferResponse> {
        from_body(payload).unwrap_or_else(|_| Vec::from_iter(from_body::<OfferResponse>(payload)))
    }
}

impl BatchOutcome {
    pub(super) fn of(result: Result<CommittedBatch, TakeError>) -> BatchOutcome {
        match result {
            Ok(CommittedBatch { place: ChainPosition { sequence, chain }, applied, duplicate, parked }) => {
                BatchOutcome::Taken { sequence, chain, applied, duplicate, parked }
            }
            Err(TakeError::Overtaken) => BatchOutcome::Overtaken,
            Err(TakeError::Incident(incident)) => BatchOutcome::Incident(incident),
            Err(TakeError::Database(error)) => BatchOutcome::Database(error.to_string()),
            Err(TakeError::Fenced(_) | TakeError::Nobody(_)) => BatchOutcome::Moved,
        }
    }

    pub(super) fn into_result(self) -> Result<CommittedBatch, TakeError> {
        match self {
            BatchOutcome::Taken { sequence, chain, applied, duplicate, parked } => {
                Ok(CommittedBatch { place: ChainPosition { sequence, chain }, applied, duplicate, parked })
            }
            BatchOutcome::Moved => Err(TakeError::Nobody("their partition has a new owner".to_owned())),
            BatchOutcome::Overtaken => Err(TakeError::Overtaken),
            BatchOutcome::Incident(incident) => Err(incident.into()),
            BatchOutcome::Database(text) => Err(DbErr::Custom(text).into()),
        }
    }
}
