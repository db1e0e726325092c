//! Fetches files from addresses that a stranger may have written, and so must not lead into the shop's own network.

use std::error::Error;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;

use anyhow::{Context, anyhow};
use reqwest::dns::{Addrs, Name, Resolve, Resolving};
use reqwest::header::LOCATION;
use reqwest::{Client, Url};
use rustls::RootCertStore;

use super::{TrustedRoots, client_builder, explain, read_body};

const REDIRECTS_MAX: usize = 3;

#[derive(Debug, thiserror::Error)]
pub enum FetchError {
    #[error("the address is not a public one")]
    NotPublic,
    #[error("the server has answered {0}")]
    Status(u16),
    #[error("the server does not answer")]
    NoAnswer,
    #[error(transparent)]
    Other(#[from] anyhow::Error),
}

impl From<reqwest::Error> for FetchError {
    fn from(error: reqwest::Error) -> FetchError {
        let mut causes = std::iter::successors(Some(&error as &dyn Error), |cause| (*cause).source());
        if causes.any(|cause| cause.is::<FetchError>()) {
            FetchError::NotPublic
        } else if error.is_timeout() {
            FetchError::NoAnswer
        } else {
            FetchError::Other(explain(error))
        }
    }
}

/// Tells whether a connection to this address is allowed.
pub type AddressTest = fn(IpAddr) -> bool;

/// Tells whether the address is on the internet, and not this machine's, a local network's or a reserved one.
pub fn is_public(address: IpAddr) -> bool {
    match address.to_canonical() {
        IpAddr::V4(address) => is_public_v4(address),
        IpAddr::V6(address) => {
            let [first, second, ..] = address.segments();
            // Tunnels such as Teredo and 6to4 may end at a private address.
            let is_special =
                first == 0x2002 || first == 0x3fff || first == 0x2001 && (second < 0x200 || second == 0xdb8);
            (0x2000..0x4000).contains(&first) && !is_special
        }
    }
}

fn is_public_v4(address: Ipv4Addr) -> bool {
    let is_special =
        matches!(address.octets(), [0 | 224.., ..] | [100, 64..128, ..] | [192, 0, 0, _] | [198, 18 | 19, ..]);
    !(is_special
        || address.is_private()
        || address.is_loopback()
        || address.is_link_local()
        || address.is_documentation())
}

/// The client connects only to what it returns, so a name cannot change its address between the check and the call.
struct GuardedResolver(AddressTest);

impl Resolve for GuardedResolver {
    fn resolve(&self, name: Name) -> Resolving {
        let is_allowed = self.0;
        Box::pin(async move {
            let found = tokio::net::lookup_host((name.as_str(), 0)).await?;
            let allowed: Vec<SocketAddr> = found.filter(|address| is_allowed(address.ip())).collect();
            if allowed.is_empty() {
                Err(FetchError::NotPublic.into())
            } else {
                Ok(Box::new(allowed.into_iter()) as Addrs)
            }
        })
    }
}

pub struct FileFetcher {
    client: Client,
    is_allowed: AddressTest,
}

impl FileFetcher {
    pub async fn new(is_allowed: AddressTest) -> anyhow::Result<FileFetcher> {
        // A machine without certificates can still fetch over HTTP.
        let roots = tokio::task::spawn_blocking(|| TrustedRoots::System.load()).await?;
        let builder = client_builder(roots.unwrap_or_else(|_| RootCertStore::empty()), 2)?;
        Ok(FileFetcher { client: builder.dns_resolver(Arc::new(GuardedResolver(is_allowed))).build()?, is_allowed })
    }

    /// Follows up to three redirects, and tests each address. The caller sets the deadline.
    pub async fn fetch(&self, address: &str, bytes_max: usize) -> Result<Vec<u8>, FetchError> {
        runtime::rehearsal::may_send().map_err(anyhow::Error::from)?;
        let mut url: Url = address.parse().context("the address is not valid")?;
        for _ in 0..=REDIRECTS_MAX {
            let literal = url.host_str().and_then(|host| host.trim_matches(['[', ']']).parse().ok());
            if !matches!(url.scheme(), "http" | "https") || !literal.is_none_or(self.is_allowed) {
                return Err(FetchError::NotPublic);
            }
            let response = self.client.get(url.clone()).send().await?;
            let status = response.status();
            if status.is_success() {
                return Ok(read_body(response, bytes_max).await?);
            }
            let location = response.headers().get(LOCATION).filter(|_| status.is_redirection());
            let next = location.and_then(|location| url.join(location.to_str().ok()?).ok());
            url = next.ok_or(FetchError::Status(status.as_u16()))?;
        }
        Err(anyhow!("there are too many redirects").into())
    }
}
