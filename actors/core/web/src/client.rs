//! Who has sent a request, for limits that count by visitor.

use std::net::{IpAddr, Ipv6Addr};
use std::sync::{Arc, Once};

use actix_web::HttpRequest;
use actix_web::http::header;
use ipnet::IpNet;

/// The proxies whose `X-Forwarded-For` is believed.
#[derive(Clone, Debug, Default)]
pub struct TrustedProxies(Arc<[IpNet]>);

impl TrustedProxies {
    pub fn new(networks: &[IpNet]) -> TrustedProxies {
        TrustedProxies(networks.into())
    }

    fn has(&self, address: IpAddr) -> bool {
        self.0.iter().any(|network| network.contains(&address))
    }
}

/// Some proxies add the visitor's port.
fn parse_hop(hop: &str) -> Option<IpAddr> {
    let address = hop.parse().or_else(|_| hop.parse().map(|with_port: std::net::SocketAddr| with_port.ip()));
    address.ok().map(|address: IpAddr| address.to_canonical())
}

/// The visitor's address. An IPv6 address is cut to its /64 network, because one subscriber has all of that.
pub fn address(request: &HttpRequest) -> String {
    static HINT: Once = Once::new();
    let Some(mut address) = request.peer_addr().map(|peer| peer.ip().to_canonical()) else { return String::new() };
    let proxies = request.app_data::<TrustedProxies>().cloned().unwrap_or_default();
    let lines = request.headers().get_all(header::X_FORWARDED_FOR).map(|line| String::from_utf8_lossy(line.as_bytes()));
    let hops = Vec::from_iter(lines).join(",");
    if !hops.is_empty() && !proxies.has(address) {
        HINT.call_once(|| tracing::warn!(%address, "if this is your proxy, add it to trusted_proxies in [link]"));
    }
    // Each proxy appends the address that it saw. What stands before the first stranger is that stranger's invention.
    for hop in hops.rsplit(',') {
        match parse_hop(hop.trim()) {
            Some(before) if proxies.has(address) => address = before,
            _ => break,
        }
    }
    match address {
        IpAddr::V6(address) if !address.is_loopback() => {
            format!("{}/64", Ipv6Addr::from(address.to_bits() >> 64 << 64))
        }
        _ => address.to_string(),
    }
}
