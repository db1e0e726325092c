//! A folder in a bucket of Amazon S3, or of any service that speaks its protocol.

use std::time::Duration;

use anyhow::{Context, anyhow, bail, ensure};
use program::http::{self, Method, StatusCode, TrustedRoots, Uri};
use rusty_s3::actions::{ListObjectsV2, ListObjectsV2Response};
use rusty_s3::{Bucket, Credentials, S3Action, UrlStyle};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::storage::{OBJECT_BYTES_MAX, StoredObject};

/// A pack takes this long at 150 kbit/s.
const CALL_TIMEOUT: Duration = Duration::from_secs(300);
const SIGNATURE_LIFETIME: Duration = Duration::from_secs(3_600);
/// Every call may be repeated, and services ask for that when they are busy.
const ATTEMPTS_MAX: u32 = 3;
const ATTEMPT_PAUSE: Duration = Duration::from_secs(1);
/// A page has a thousand names.
const LIST_PAGES_MAX: usize = 1_000;
const DEFAULT_REGION: &str = "us-east-1";

#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(inline)]
pub struct S3Bucket {
    /// It names the service, the bucket and perhaps a folder: `https://s3.eu-west-2.amazonaws.com/bucket/shop`.
    pub address: String,
    /// If it is empty, it is read from an address that begins with `s3.`, and otherwise it is `us-east-1`.
    #[serde(default)]
    pub region: String,
    pub access_key: String,
    pub secret_key: String,
}

#[derive(Clone)]
pub(super) struct S3Folder {
    address: String,
    bucket: Bucket,
    credentials: Credentials,
    /// Both are empty or end with a slash.
    place_prefix: String,
    prefix: String,
}

impl S3Folder {
    pub(super) fn new(settings: &S3Bucket, folder: &str) -> anyhow::Result<S3Folder> {
        let bad_address =
            || anyhow!("the address must be like https://HOST/BUCKET or https://HOST/BUCKET/FOLDER, without spaces");
        let uri: Uri = settings.address.trim().parse().map_err(|_| bad_address())?;
        let scheme = uri.scheme_str().filter(|scheme| ["http", "https"].contains(scheme)).ok_or_else(bad_address)?;
        let authority =
            uri.authority().filter(|authority| !authority.as_str().contains('@')).ok_or_else(bad_address)?;
        let mut segments = uri.path().split('/').filter(|segment| !segment.is_empty());
        let name = segments.next().ok_or_else(bad_address)?;
        let place_prefix = String::from_iter(segments.map(|segment| format!("{segment}/")));

        let in_host = authority.host().strip_prefix("s3.").and_then(|rest| rest.split('.').next());
        let region = match settings.region.trim() {
            "" => in_host.filter(|region| region.contains('-')).unwrap_or(DEFAULT_REGION),
            named => named,
        };
        let endpoint = format!("{scheme}://{authority}").parse().map_err(|_| bad_address())?;
        Ok(S3Folder {
            address: settings.address.trim().to_owned(),
            bucket: Bucket::new(endpoint, UrlStyle::Path, name.to_owned(), region.to_owned())?,
            credentials: Credentials::new(settings.access_key.trim(), settings.secret_key.trim()),
            prefix: format!("{place_prefix}{folder}/"),
            place_prefix,
        })
    }

    pub(super) fn beside(&self, folder: &str) -> S3Folder {
        S3Folder { prefix: format!("{}{folder}/", self.place_prefix), ..self.clone() }
    }

    pub(super) fn place_address(&self) -> &str {
        &self.address
    }

    pub(super) async fn put(&self, path: &str, bytes: Vec<u8>) -> anyhow::Result<()> {
        let key = format!("{}{path}", self.prefix);
        let url = self.bucket.put_object(Some(&self.credentials), &key).sign(SIGNATURE_LIFETIME);
        self.call(Method::PUT, url.as_str(), &bytes).await?.context("the bucket does not exist").map(drop)
    }

    pub(super) async fn get(&self, path: &str) -> anyhow::Result<Option<Vec<u8>>> {
        let key = format!("{}{path}", self.prefix);
        let url = self.bucket.get_object(Some(&self.credentials), &key).sign(SIGNATURE_LIFETIME);
        self.call(Method::GET, url.as_str(), &[]).await
    }

    pub(super) async fn delete(&self, path: &str) -> anyhow::Result<()> {
        let key = format!("{}{path}", self.prefix);
        let url = self.bucket.delete_object(Some(&self.credentials), &key).sign(SIGNATURE_LIFETIME);
        self.call(Method::DELETE, url.as_str(), &[]).await.map(drop)
    }

    pub(super) async fn list(&self, subfolder: &str) -> anyhow::Result<Vec<StoredObject>> {
        let prefix = format!("{}{subfolder}/", self.prefix);
        let mut objects = Vec::new();
        let mut continuation = None;
        for _ in 0..LIST_PAGES_MAX {
            let page = self.list_page(&prefix, continuation).await?;
            for object in page.contents {
                let key = percent_encoding::percent_decode_str(&object.key).decode_utf8_lossy();
                let name = key.rsplit('/').next().unwrap_or_default().to_owned();
                objects.push(StoredObject { name, bytes: object.size.unwrap_or_default() });
            }
            continuation = page.next_continuation_token.filter(|token| !token.is_empty());
            if continuation.is_none() {
                return Ok(objects);
            }
        }
        bail!("{} has more than a million files", self.address)
    }

    pub(super) async fn has_other_folder(&self, prefix: &str) -> anyhow::Result<bool> {
        let page = self.list_page(&format!("{}{prefix}", self.place_prefix), None).await?;
        let is_own =
            |key: &str| percent_encoding::percent_decode_str(key).decode_utf8_lossy().starts_with(&self.prefix);
        Ok(page.contents.iter().any(|object| !is_own(&object.key)))
    }

    async fn list_page(&self, prefix: &str, continuation: Option<String>) -> anyhow::Result<ListObjectsV2Response> {
        let mut action = self.bucket.list_objects_v2(Some(&self.credentials));
        action.with_prefix(prefix);
        if let Some(token) = continuation {
            action.with_continuation_token(token);
        }
        let url = action.sign(SIGNATURE_LIFETIME);
        let body = self.call(Method::GET, url.as_str(), &[]).await?.context("the bucket does not exist")?;
        let listing = ListObjectsV2::parse_response(&String::from_utf8_lossy(&body));
        listing.map_err(|_| anyhow!("{} does not answer like S3 storage", self.address))
    }

    /// Returns `None` if there is no such file or bucket.
    async fn call(&self, method: Method, url: &str, body: &[u8]) -> anyhow::Result<Option<Vec<u8>>> {
        let uri: Uri = url.parse()?;
        let exchange = async || {
            let response = http::call(method.clone(), &uri, &[], body.to_vec(), TrustedRoots::System).await?;
            let status = response.status();
            let answer = http::read_body(response, OBJECT_BYTES_MAX).await?;
            ensure!(!status.is_server_error(), "{}", refusal(status, &answer));
            anyhow::Ok((status, answer))
        };

        let mut attempts = 0;
        let (status, answer) = loop {
            attempts += 1;
            match tokio::time::timeout(CALL_TIMEOUT, exchange()).await.context("it does not answer").flatten() {
                Ok(answered) => break answered,
                Err(_) if attempts < ATTEMPTS_MAX => tokio::time::sleep(ATTEMPT_PAUSE).await,
                Err(error) => return Err(error.context(format!("{} cannot be reached", self.address))),
            }
        };
        match status {
            StatusCode::NOT_FOUND => Ok(None),
            status if status.is_success() => Ok(Some(answer)),
            status => bail!("{} refuses: {}", self.address, refusal(status, &answer)),
        }
    }
}

/// Explains the code in an error's body.
fn refusal(status: StatusCode, body: &[u8]) -> String {
    let body = String::from_utf8_lossy(body);
    let code = body.split_once("<Code>").and_then(|(_, rest)| rest.split_once("</Code>")).map_or("", |(code, _)| code);
    match code {
        "InvalidAccessKeyId" => "the access key is not known".to_owned(),
        "SignatureDoesNotMatch" => "the secret key is wrong".to_owned(),
        "AccessDenied" => "the access key may not use this bucket, or the clock of this computer is wrong".to_owned(),
        "AuthorizationQueryParametersError" | "PermanentRedirect" => "the bucket is in another region".to_owned(),
        _ => format!("{status} {code:.60}").trim_end().to_owned(),
    }
}
