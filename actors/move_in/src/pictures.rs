//! Gives items their pictures, from an archive or from the addresses in the files. An item that has one keeps it.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use domain::validation::ValidationError;
use domain::validation_error;
use futures_util::{StreamExt, stream};
use imports::{FlowError, SentFile};
use link::datasets::encoded;
use messages::v1::catalogue::ITEM_PICTURES;
use program::http::public::{FetchError, FileFetcher, is_public};
use serde::{Deserialize, Serialize};
use web::http_error::HttpError;

use crate::catalogue::ItemLookup;
use crate::files::{self, ArchiveEntry, blocking};
use crate::mover::Mover;
use crate::tally::{ContentTally, FileAndOurs, MovedContent};
use crate::worker::WorkProgress;

const PICTURE_BYTES_MAX: usize = 20 << 20;
const FETCHED_MAX: usize = 20_000;
const FETCHES_AT_ONCE: usize = 3;
const FETCH_DEADLINE: Duration = Duration::from_secs(20);
/// After so many failures in a row the line is taken to be down.
const FAILURES_IN_A_ROW_MAX: usize = 30;
const FAILURES_NAMED_MAX: usize = 5;
const CODES_AT_ONCE: usize = 2_000;

/// A file says that this item has the picture at this address, or with this file name.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct PictureSource {
    pub(crate) item: String,
    pub(crate) address: String,
}

impl PictureSource {
    pub(crate) fn is_linked(&self) -> bool {
        self.address.starts_with("http://") || self.address.starts_with("https://")
    }
}

pub(crate) fn is_picture_name(name: &str) -> bool {
    [".jpg", ".jpeg", ".png"].iter().any(|ending| name.to_lowercase().ends_with(ending))
}

fn stem_of(name: &str) -> &str {
    name.rsplit_once('.').map_or(name, |(stem, _)| stem)
}

/// A picture of an archive, and the items that get it.
pub(crate) struct ArchivedPicture {
    entry: ArchiveEntry,
    items: Vec<String>,
}

/// A picture is named after its item's code, barcode, name or product, or as the file of items names it. It blocks.
pub(crate) fn match_archive(
    archive: &SentFile,
    items: &ItemLookup,
    sources: &[PictureSource],
) -> Result<Vec<ArchivedPicture>, ValidationError> {
    let mut named = BTreeMap::<String, Vec<String>>::new();
    for PictureSource { item, address } in sources {
        let file =
            address.split(['?', '#']).next().and_then(|path| path.rsplit(['/', '\\']).next()).unwrap_or_default();
        named.entry(sheets::key(stem_of(file))).or_default().push(item.clone());
    }
    for item in items.all() {
        for product in item.variant_of.iter().chain(&item.base_name) {
            named.entry(sheets::key(product)).or_default().push(item.code.0.clone());
        }
    }
    let entries = files::open_archive(archive)?.map(|mut archive| files::entries(&mut archive)).unwrap_or_default();
    let find = |entry: ArchiveEntry| {
        let stem = stem_of(&entry.name);
        let own = items.with_code(stem).or_else(|| items.with_barcode(stem)).or_else(|| items.with_name(stem));
        let shared = || named.get(&sheets::key(stem)).cloned().unwrap_or_default();
        ArchivedPicture { items: own.map_or_else(shared, |item| vec![item.code.0.clone()]), entry }
    };
    let mut pictures = Vec::from_iter(entries.into_iter().filter(|entry| is_picture_name(&entry.name)).map(find));
    // A variant's own picture goes before that of its product.
    pictures.sort_by_key(|picture| picture.items.len());
    Ok(pictures)
}

pub(crate) fn tally(pictures: &[ArchivedPicture]) -> ContentTally {
    let ours = pictures.iter().filter(|picture| !picture.items.is_empty()).count() as u64;
    let mut tally = ContentTally::new(MovedContent::Pictures, FileAndOurs { in_file: pictures.len() as u64, ours });
    tally.leave_out("no-item", tally.count.in_file - ours, Default::default());
    tally
}

struct FetchedPicture {
    address: String,
    items: Vec<String>,
    file: Result<Vec<u8>, ValidationError>,
}

fn explained(error: FetchError) -> ValidationError {
    match error {
        FetchError::NotPublic => validation_error!("", "move-fetch-private"),
        FetchError::Status(status) => validation_error!("", "move-fetch-status", status = status),
        FetchError::NoAnswer => validation_error!("", "move-fetch-no-answer"),
        FetchError::Other(why) => validation_error!("", "move-fetch-failed", why = format!("{why:#}")),
    }
}

#[derive(Default)]
struct PictureFailures {
    count: usize,
    named: Vec<String>,
}

impl PictureFailures {
    fn add(&mut self, name: &str, why: String) {
        self.count += 1;
        if self.named.len() < FAILURES_NAMED_MAX {
            self.named.push(format!("{} ({})", sheets::excerpt(name), why.trim_end_matches('.')));
        }
    }
}

impl Mover<'_> {
    /// Returns those of the items that have no picture, and notes for the undo that they may get one.
    async fn lacking_pictures(&self, codes: BTreeSet<&str>) -> Result<BTreeSet<String>, FlowError> {
        let mut lacking = BTreeSet::new();
        for part in Vec::from_iter(codes).chunks(CODES_AT_ONCE) {
            let pictured = encoded::live_versions(&self.desk.database.reader, ITEM_PICTURES, part).await?;
            lacking.extend(part.iter().filter(|code| !pictured.contains_key(**code)).map(|code| (*code).to_owned()));
        }
        self.keep_record(db::json::to_json(&lacking).into_bytes(), |undo| &mut undo.picture_records).await?;
        Ok(lacking)
    }

    /// Returns whether the items have got it. A file that is no picture is a failure of that picture only.
    async fn put_picture(
        &self,
        name: &str,
        codes: &[String],
        file: Vec<u8>,
        failures: &mut PictureFailures,
    ) -> Result<bool, FlowError> {
        match self.desk.ports.put_picture(&self.task.who, codes, file).await {
            Err(FlowError::Invalid(invalid)) => {
                failures.add(name, self.words.explain(&invalid));
                Ok(false)
            }
            other => other.map(|()| true),
        }
    }

    fn remark_on(&self, failures: &PictureFailures) {
        if failures.count > 0 {
            self.remark(
                "move-pictures-failed",
                &[("count", failures.count.to_string()), ("first", failures.named.join("; "))],
            );
        }
    }

    pub(crate) async fn take_archive(
        &self,
        archive: &SentFile,
        pictures: Vec<ArchivedPicture>,
    ) -> Result<(), FlowError> {
        let codes = pictures.iter().flat_map(|picture| &picture.items).map(String::as_str).collect();
        let mut lacking = self.lacking_pictures(codes).await?;
        let Some(mut archive) = files::open_archive(archive)? else { return Ok(()) };
        let mut failures = PictureFailures::default();
        for unmatched in pictures.iter().filter(|picture| picture.items.is_empty()) {
            failures.add(&unmatched.entry.name, self.words.tr("move-picture-no-item"));
        }
        let total = pictures.len() as u64;
        for (done, ArchivedPicture { entry, mut items }) in (0..).zip(pictures) {
            WorkProgress::advance(&self.desk.progress, done, total);
            items.retain(|code| lacking.contains(code));
            if items.is_empty() {
                continue;
            }
            let unpack = move || {
                let mut file = Vec::new();
                let unpacked = files::unpack(&mut archive, entry.index, PICTURE_BYTES_MAX as u64, &mut file);
                Ok((unpacked.map(|_| file), archive))
            };
            let (file, rest) = blocking(unpack).await?;
            archive = rest;
            match file {
                Ok(file) => {
                    if self.put_picture(&entry.name, &items, file, &mut failures).await? {
                        items.iter().for_each(|code| _ = lacking.remove(code));
                    }
                }
                Err(invalid) => failures.add(&entry.name, self.words.explain(&invalid)),
            }
        }
        self.remark_on(&failures);
        Ok(())
    }

    /// Returns whether every picture has come.
    pub(crate) async fn fetch_pictures(&self, sources: &[PictureSource]) -> Result<bool, FlowError> {
        let linked = sources.iter().filter(|source| source.is_linked());
        let lacking = self.lacking_pictures(linked.clone().map(|source| source.item.as_str()).collect()).await?;
        let mut by_address = BTreeMap::<&str, Vec<String>>::new();
        for source in linked.filter(|source| lacking.contains(&source.item)) {
            by_address.entry(&source.address).or_default().push(source.item.clone());
        }

        let fetcher = &FileFetcher::new(is_public).await.map_err(HttpError::internal)?;
        let total = by_address.len();
        let fetch = async |(address, items): (&str, Vec<String>)| {
            let fetched = tokio::time::timeout(FETCH_DEADLINE, fetcher.fetch(address, PICTURE_BYTES_MAX)).await;
            let file = fetched.unwrap_or(Err(FetchError::NoAnswer)).map_err(explained);
            FetchedPicture { address: address.to_owned(), items, file }
        };
        let mut fetches = stream::iter(by_address.into_iter().take(FETCHED_MAX)).map(fetch).buffered(FETCHES_AT_ONCE);
        let mut failures = PictureFailures::default();
        let mut in_a_row = 0;
        let mut done = 0;
        while in_a_row < FAILURES_IN_A_ROW_MAX
            && let Some(FetchedPicture { address, items, file }) = fetches.next().await
        {
            done += 1;
            WorkProgress::advance(&self.desk.progress, done as u64, total as u64);
            in_a_row = if file.is_ok() { 0 } else { in_a_row + 1 };
            match file {
                Ok(file) => _ = self.put_picture(&address, &items, file, &mut failures).await?,
                Err(invalid) => failures.add(&address, self.words.explain(&invalid)),
            }
        }
        failures.count += total - done;
        self.remark_on(&failures);
        Ok(failures.count == 0)
    }
}
