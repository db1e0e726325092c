//! The addresses and names under which other machines reach this one.

use std::net::{IpAddr, Ipv4Addr, ToSocketAddrs};
use std::str::FromStr;

use nix::net::if_::InterfaceFlags;
use rustls::pki_types::DnsName;
use serde::Deserialize;

/// Interfaces whose names begin like this lead to containers, virtual machines or tunnels, not to the shop's network.
const VIRTUAL_INTERFACES: [&str; 11] =
    ["docker", "br-", "veth", "virbr", "vmnet", "vboxnet", "cni", "podman", "lxc", "tun", "wg"];
/// The IPv4 routes of Linux.
const ROUTE_TABLE: &str = "/proc/net/route";

/// A DNS name in lower case, or an IP address.
#[derive(Clone, Debug, PartialEq, Eq, derive_more::Display, Deserialize)]
#[serde(try_from = "String")]
pub enum HostName {
    Dns(String),
    Ip(IpAddr),
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "\"{0}\" is not a host name or an IP address: write it like \"shop.example.com\" or \"203.0.113.7\", in Latin \
     letters or Punycode, without a scheme or a port"
)]
pub struct NotHostName(String);

impl FromStr for HostName {
    type Err = NotHostName;

    fn from_str(text: &str) -> Result<HostName, NotHostName> {
        if let Ok(address) = text.parse() {
            return Ok(HostName::Ip(address));
        }
        let name = text.trim_end_matches('.').to_ascii_lowercase();
        match DnsName::try_from(name.as_str()) {
            Ok(_) if !name.contains('_') => Ok(HostName::Dns(name)),
            _ => Err(NotHostName(text.to_owned())),
        }
    }
}

impl TryFrom<String> for HostName {
    type Error = NotHostName;

    fn try_from(text: String) -> Result<HostName, NotHostName> {
        text.parse()
    }
}

/// An address of one of this machine's interfaces.
struct Interface {
    name: String,
    address: IpAddr,
}

/// The addresses at which others can reach a listener at `listen` ("host:port"), the likeliest first.
///
/// A listener with a specific address has only that one. One at `0.0.0.0` has the IPv4 addresses of the machine's
/// interfaces, and one at `[::]` their IPv6 addresses too; on a machine without a network it has `127.0.0.1`. The list
/// is empty only if `listen` is no address. No packet is sent, unless `listen` has a host name to look up.
pub fn reachable(listen: &str) -> Vec<IpAddr> {
    let bound: Vec<IpAddr> = listen.to_socket_addrs().into_iter().flatten().map(|address| address.ip()).collect();
    if !bound.iter().any(IpAddr::is_unspecified) {
        return bound;
    }
    let mut interfaces = interfaces();
    if !bound.iter().any(IpAddr::is_ipv6) {
        interfaces.retain(|interface| interface.address.is_ipv4());
    }
    let routes = std::fs::read_to_string(ROUTE_TABLE).unwrap_or_default();
    likeliest_first(interfaces, default_interface(&routes))
}

/// The machine's host name, and that name in `.local`, under which phones find it by multicast DNS.
pub(crate) fn machine_names() -> Vec<HostName> {
    let host_name = nix::unistd::gethostname().unwrap_or_default().to_string_lossy().into_owned();
    let first_label = host_name.split('.').next().unwrap_or_default();
    let local_name = format!("{first_label}.local");
    [host_name, local_name].iter().filter_map(|name| name.parse().ok()).collect()
}

fn interfaces() -> Vec<Interface> {
    let found = nix::ifaddrs::getifaddrs();
    let found = found.inspect_err(|error| tracing::warn!(%error, "the network interfaces cannot be listed"));
    let working = found.into_iter().flatten().filter(|interface| interface.flags.contains(InterfaceFlags::IFF_UP));
    working
        .filter_map(|interface| {
            let socket = interface.address?;
            let version_4 = socket.as_sockaddr_in().map(|socket| IpAddr::V4(socket.ip()));
            let version_6 = socket.as_sockaddr_in6().map(|socket| IpAddr::V6(socket.ip()));
            Some(Interface { name: interface.interface_name, address: version_4.or(version_6)? })
        })
        .collect()
}

/// The interface of the default route, in the text of [`ROUTE_TABLE`].
fn default_interface(routes: &str) -> Option<&str> {
    routes.lines().find_map(|line| {
        let mut columns = line.split_whitespace();
        let interface = columns.next()?;
        (columns.next()? == "00000000").then_some(interface)
    })
}

fn likeliest_first(mut interfaces: Vec<Interface>, default_interface: Option<&str>) -> Vec<IpAddr> {
    interfaces.retain(|interface| match interface.address {
        IpAddr::V4(address) => !address.is_loopback(),
        // Browsers cannot name the interface that such an address needs.
        IpAddr::V6(address) => !address.is_loopback() && !address.is_unicast_link_local(),
    });
    interfaces.sort_by_key(|Interface { name, address }| {
        let is_virtual = VIRTUAL_INTERFACES.iter().any(|start| name.starts_with(start));
        let is_self_assigned = matches!(address, IpAddr::V4(address) if address.is_link_local());
        let is_off_default_route = default_interface != Some(name.as_str());
        [is_virtual, is_self_assigned, address.is_ipv6(), is_off_default_route]
    });
    if interfaces.is_empty() {
        return vec![Ipv4Addr::LOCALHOST.into()];
    }
    interfaces.into_iter().map(|interface| interface.address).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ordered(interfaces: &[(&str, &str)], routes: &str) -> Vec<String> {
        let interface =
            |(name, address): &(&str, &str)| Interface { name: (*name).to_owned(), address: address.parse().unwrap() };
        let addresses = likeliest_first(interfaces.iter().map(interface).collect(), default_interface(routes));
        addresses.iter().map(IpAddr::to_string).collect()
    }

    #[test]
    fn the_shops_network_comes_before_containers() {
        let routes = "Iface\tDestination\tGateway\ndocker0\t000011AC\t00000000\nwlan0\t00000000\t0101A8C0\n";
        let interfaces = [
            ("lo", "127.0.0.1"),
            ("docker0", "172.17.0.1"),
            ("eth0", "10.0.0.2"),
            ("wlan0", "fe80::1"),
            ("wlan0", "fd00::5"),
            ("wlan0", "192.168.1.5"),
        ];
        assert_eq!(ordered(&interfaces, routes), ["192.168.1.5", "10.0.0.2", "fd00::5", "172.17.0.1"]);
        assert_eq!(ordered(&interfaces[..1], ""), ["127.0.0.1"]);
    }

    #[test]
    fn a_specific_listener_has_its_own_address() {
        assert_eq!(reachable("192.0.2.7:7700"), [IpAddr::from([192, 0, 2, 7])]);
        assert!(reachable("no port").is_empty());
        let of_machine = reachable("0.0.0.0:7700");
        assert!(!of_machine.is_empty());
        assert!(of_machine.iter().all(|address| address.is_ipv4() && !address.is_unspecified()));
    }
}
