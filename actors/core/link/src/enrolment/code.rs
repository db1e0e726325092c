//! A join code: an enrolment token that is short enough to type, together with the address of its server. Pure.
//!
//! Its letters are Crockford's base 32: ten for the secret, one for the form, the address, and two for a checksum. An
//! IPv4 address with a usual port makes twenty in all.
//!
//! The secret has only 50 bits, so everything that crosses the line is derived from it by Argon2id, and a code lasts an
//! hour. Somebody who intercepts the line would have to try 300 billion memory-hard guesses a second for that hour.

use std::fmt;
use std::net::{Ipv4Addr, Ipv6Addr};
use std::str::FromStr;

use argon2::{Algorithm, Argon2, Params, Version};
use data_encoding::BASE32_NOPAD;
use messages::v1::licence::Product;

use super::token::EnrolmentToken;

const LETTERS: &[u8; 32] = b"0123456789ABCDEFGHJKMNPQRSTVWXYZ";
/// The letters of [`BASE32_NOPAD`], which packs the address.
const STANDARD_LETTERS: &[u8; 32] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
const SECRET_LETTERS: usize = 10;
const GROUP_LETTERS: usize = 4;
/// The longest name that DNS allows.
const HOST_BYTES_MAX: usize = 253;
/// CRC-10 of ATM. It notices every wrong letter and every swap of two neighbours.
const CHECKSUM_POLYNOMIAL: u16 = 0x233;

/// The form's lowest two bits are an index into this list.
const PRODUCTS: [Product; 3] = [Product::Store, Product::Service, Product::Show];
/// The next two bits are an index into the usual ports with TLS, or say that the port is written out.
const USUAL_PORTS: [u16; 2] = [7700, 7800];
const OTHER_PORT: u8 = 2;
const OTHER_PORT_WITHOUT_TLS: u8 = 3;
/// The highest bit says that the host is text and not the four bytes of IPv4.
const HOST_IS_TEXT: u8 = 1 << 4;

/// Codes in use depend on these numbers.
const STRETCH_KIB: u32 = 19 * 1024;
const STRETCH_PASSES: u32 = 2;
const STRETCH_SALT: &[u8] = b"openstore join code 1";

/// Where a server is reached.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServerAddress {
    /// A name, an IPv4 address, or an IPv6 address in brackets.
    host: String,
    port: u16,
    pub is_encrypted: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("this is not an address such as 192.168.1.10:7800")]
pub struct BadAddress;

impl ServerAddress {
    /// Reads `HOST:PORT`.
    pub fn new(text: &str, is_encrypted: bool) -> Result<ServerAddress, BadAddress> {
        let (host, port) = text.rsplit_once(':').ok_or(BadAddress)?;
        let port = port.parse().ok().filter(|port| *port != 0).ok_or(BadAddress)?;
        if !is_host(host) {
            return Err(BadAddress);
        }
        Ok(ServerAddress { host: host.to_ascii_lowercase(), port, is_encrypted })
    }

    /// The address of its link, as a settings file has it.
    pub fn url(&self) -> String {
        let scheme = if self.is_encrypted { "wss" } else { "ws" };
        format!("{scheme}://{self}{}", crate::transport::websocket::PATH)
    }

    /// Whether only programs on the server's own machine reach it there.
    pub fn is_loopback(&self) -> bool {
        ["localhost", "[::1]"].contains(&self.host.as_str())
            || self.host.parse().is_ok_and(|ip: Ipv4Addr| ip.is_loopback())
    }
}

fn is_host(host: &str) -> bool {
    if let Some(inner) = host.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')) {
        return inner.parse().is_ok_and(|ip: Ipv6Addr| !ip.is_unspecified());
    }
    if host.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.') {
        return host.parse().is_ok_and(|ip: Ipv4Addr| !ip.is_unspecified());
    }
    let is_label =
        |label: &str| !label.is_empty() && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    host.len() <= HOST_BYTES_MAX && host.split('.').all(is_label)
}

impl fmt::Display for ServerAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.host, self.port)
    }
}

/// It is read in any case and with any dashes or spaces, and I, L and O count as the digits that they resemble.
#[derive(Clone, PartialEq, Eq, derive_more::Debug)]
#[debug("JoinCode({server})")]
pub struct JoinCode {
    /// Each number is below 32.
    secret: [u8; SECRET_LETTERS],
    pub server: ServerAddress,
    /// What the new machine is to run.
    pub product: Product,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BadCode {
    #[error("the code is mistyped: no code has the character {0:?}")]
    Character(char),
    #[error("the code is mistyped or incomplete: compare it with the page, group by group")]
    Mistyped,
    #[error("this is a token for `store-node enrol`; a code comes from the head office's page \"Stores and tills\"")]
    Token,
}

impl JoinCode {
    pub fn draw(server: ServerAddress, product: Product) -> JoinCode {
        let secret = rand::random::<[u8; SECRET_LETTERS]>().map(|byte| byte % 32);
        JoinCode { secret, server, product }
    }

    /// The token that it stands for, still without its authority. This takes some tens of milliseconds on purpose.
    pub fn token(&self) -> EnrolmentToken {
        let params =
            Params::new(STRETCH_KIB, STRETCH_PASSES, 1, None).expect("the constants are within Argon2's limits");
        let mut stretched = [0; 32];
        Argon2::new(Algorithm::Argon2id, Version::V0x13, params)
            .hash_password_into(&self.payload(), STRETCH_SALT, &mut stretched)
            .expect("the salt and the output are long enough");
        EnrolmentToken::derived(&stretched)
    }

    /// The values of all letters but the checksum.
    fn payload(&self) -> Vec<u8> {
        let ServerAddress { host, port, is_encrypted } = &self.server;
        let ip = host.parse::<Ipv4Addr>().ok();
        let mut address = ip.map_or_else(|| host.as_bytes().to_vec(), |ip| ip.octets().to_vec());
        let port_form = match USUAL_PORTS.iter().position(|usual| usual == port) {
            _ if !is_encrypted => OTHER_PORT_WITHOUT_TLS,
            Some(index) => index as u8,
            None => OTHER_PORT,
        };
        if port_form >= OTHER_PORT {
            address.extend(port.to_be_bytes());
        }

        let host_form = if ip.is_some() { 0 } else { HOST_IS_TEXT };
        let product_form = PRODUCTS.iter().position(|product| *product == self.product).unwrap_or_default() as u8;
        let mut payload = self.secret.to_vec();
        payload.push(host_form | port_form << 2 | product_form);
        payload.extend(BASE32_NOPAD.encode(&address).bytes().filter_map(|letter| value_of(letter, STANDARD_LETTERS)));
        payload
    }

    fn from_payload(payload: &[u8]) -> Option<JoinCode> {
        let (secret, rest) = payload.split_first_chunk()?;
        let (form, packed) = rest.split_first()?;
        let packed: Vec<u8> = packed.iter().map(|value| STANDARD_LETTERS[usize::from(*value)]).collect();
        let address = BASE32_NOPAD.decode(&packed).ok()?;

        let port_form = form >> 2 & 3;
        let (host, port) = match USUAL_PORTS.get(usize::from(port_form)) {
            Some(port) => (address.as_slice(), *port),
            None => address.split_last_chunk().map(|(host, port)| (host, u16::from_be_bytes(*port)))?,
        };
        let host = match form & HOST_IS_TEXT {
            0 => Ipv4Addr::from(<[u8; 4]>::try_from(host).ok()?).to_string(),
            _ => String::from_utf8(host.to_vec()).ok()?,
        };
        let server = ServerAddress::new(&format!("{host}:{port}"), port_form != OTHER_PORT_WITHOUT_TLS).ok()?;
        Some(JoinCode { secret: *secret, server, product: *PRODUCTS.get(usize::from(form & 3))? })
    }
}

fn value_of(letter: u8, letters: &[u8; 32]) -> Option<u8> {
    letters.iter().position(|known| *known == letter).map(|value| value as u8)
}

fn typed_value(typed: char) -> Result<u8, BadCode> {
    match typed.to_ascii_uppercase() {
        'O' => Ok(0),
        'I' | 'L' => Ok(1),
        letter => {
            u8::try_from(letter).ok().and_then(|letter| value_of(letter, LETTERS)).ok_or(BadCode::Character(typed))
        }
    }
}

/// The values of the last two letters.
fn checksum(payload: &[u8]) -> [u8; 2] {
    const MASK: u16 = (1 << 10) - 1;
    let mut remainder = MASK;
    for value in payload {
        remainder ^= u16::from(*value) << 5;
        for _ in 0..5 {
            let is_carried = remainder >> 9 == 1;
            remainder = (remainder << 1 & MASK) ^ if is_carried { CHECKSUM_POLYNOMIAL } else { 0 };
        }
    }
    [(remainder >> 5) as u8, (remainder % 32) as u8]
}

impl fmt::Display for JoinCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut values = self.payload();
        values.extend(checksum(&values));
        let letters = |group: &[u8]| group.iter().map(|value| char::from(LETTERS[usize::from(*value)])).collect();
        let groups: Vec<String> = values.chunks(GROUP_LETTERS).map(letters).collect();
        f.write_str(&groups.join("-"))
    }
}

impl FromStr for JoinCode {
    type Err = BadCode;

    fn from_str(text: &str) -> Result<JoinCode, BadCode> {
        if text.parse::<EnrolmentToken>().is_ok() {
            return Err(BadCode::Token);
        }
        let typed = text.chars().filter(|typed| *typed != '-' && !typed.is_whitespace());
        let values = typed.map(typed_value).collect::<Result<Vec<u8>, BadCode>>()?;
        let (payload, sum) = values.split_last_chunk().ok_or(BadCode::Mistyped)?;
        if checksum(payload) != *sum {
            return Err(BadCode::Mistyped);
        }
        JoinCode::from_payload(payload).ok_or(BadCode::Mistyped)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn code(address: &str, is_encrypted: bool, product: Product) -> JoinCode {
        let server = ServerAddress::new(address, is_encrypted).unwrap();
        JoinCode { secret: [19, 7, 20, 4, 0, 1, 31, 2, 26, 13], server, product }
    }

    #[test]
    fn a_code_carries_its_server_and_product_however_it_is_typed() {
        for address in ["192.168.1.10:7800", "10.0.0.1:7700", "10.0.0.1:443", "hq.example.com:7700", "[fd00::7]:81"] {
            for (is_encrypted, product) in [(true, Product::Store), (true, Product::Show), (false, Product::Service)] {
                let made = code(address, is_encrypted, product);
                let carelessly = made.to_string().to_lowercase().replace('-', " ").replace('0', "o").replace('1', "l");
                assert_eq!(carelessly.parse(), Ok(made));
            }
        }
        assert_eq!(code("192.168.1.10:7800", true, Product::Store).to_string().len(), "AAAA-".len() * 5 - 1);
    }

    #[test]
    fn every_wrong_letter_and_every_swap_is_a_typo() {
        let right = code("192.168.1.10:7800", true, Product::Store).to_string().replace('-', "").into_bytes();
        let mut typos = Vec::new();
        for place in 0..right.len() {
            typos.extend(LETTERS.map(|letter| [&right[..place], &[letter], &right[place + 1..]].concat()));
            let mut swapped = right.clone();
            swapped.swap(place, place.saturating_sub(1));
            typos.extend([swapped, right[..place].to_vec()]);
        }
        for typo in typos.into_iter().filter(|typo| *typo != right) {
            assert_eq!(String::from_utf8(typo).unwrap().parse::<JoinCode>(), Err(BadCode::Mistyped));
        }
    }

    #[test]
    fn only_a_host_and_a_port_are_an_address() {
        for text in ["", "hq", ":7700", "0.0.0.0:7700", "192.168.1:7700", "hq:0", "a\"b:1", "a b:1", "https://hq:7700"]
        {
            assert_eq!(ServerAddress::new(text, true), Err(BadAddress), "{text}");
        }
    }
}
