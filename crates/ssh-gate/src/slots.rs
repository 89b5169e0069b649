//! Limits the number of open connections.
//!
//! A connection takes a slot by binding an abstract Unix socket name. Only one process can bind each name, and the
//! kernel frees the name when the process exits, even after a crash.

use std::io::ErrorKind;
use std::net::{IpAddr, Ipv6Addr};
use std::os::linux::net::SocketAddrExt as _;
use std::os::unix::net::{SocketAddr, UnixDatagram};

use lectern_client::Reason;
use lectern_frontend::session::{Error, Result};

/// The slots held by one connection. Dropping this value frees them.
pub struct Slots(#[expect(dead_code, reason = "dropping the sockets frees the slots")] [UnixDatagram; 2]);

/// Takes one of the pool's `limit` slots. Each IPv4 address or IPv6 /64 network can hold at most half of the slots.
pub fn take(pool: &str, address: IpAddr, limit: u16) -> Result<Slots> {
    let network = match address.to_canonical() {
        IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() >> 64 << 64).into(),
        address @ IpAddr::V4(_) => address,
    };
    let address_slot =
        take_one(&format!("{pool}/{network}"), limit.div_ceil(2), "too many connections come from your address")?;
    Ok(Slots([address_slot, take_one(pool, limit, "too many people are connected")?]))
}

fn take_one(pool: &str, limit: u16, full_message: &str) -> Result<UnixDatagram> {
    for number in 0..limit {
        let name = SocketAddr::from_abstract_name(format!("lectern-ssh/{pool}/{number}"));
        match name.and_then(|name| UnixDatagram::bind_addr(&name)) {
            Err(error) if error.kind() == ErrorKind::AddrInUse => {}
            taken => return taken.map_err(|error| Error::io("a socket", error)),
        }
    }
    Err(Error::unavailable(Reason::Busy, full_message).with_advice("try again in a moment"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn enforces_limits_and_frees_dropped_slots() {
        let pool = lectern_client::new_key();
        let from = |address: &str| take(&pool, address.parse().unwrap(), 2).map_err(|error| error.to_string());
        let first = from("2001:db8::1").unwrap();
        assert!(from("2001:db8::2").is_err_and(|why| why.contains("from your address")));
        let _second = from("192.0.2.1").unwrap();
        assert!(from("192.0.2.2").is_err_and(|why| why.contains("too many people")));
        drop(first);
        assert!(from("192.0.2.2").is_ok());
    }
}
