//! Loopback addresses that stay free while a test node restarts. Outgoing connections and listeners on ephemeral ports
//! use other addresses.

use std::net::SocketAddr;
use std::sync::atomic::{AtomicU32, Ordering};

/// A loopback subnet for one test. It is unique within this process, and derived from the process id to avoid
/// collisions with other processes.
#[derive(Clone, Copy)]
pub struct Net([u8; 2]);

impl Net {
    pub fn next() -> Self {
        static NEXT: AtomicU32 = AtomicU32::new(0);
        let pid = std::process::id();
        let third = (pid / 30 + 31 * NEXT.fetch_add(1, Ordering::Relaxed)) % 254 + 1;
        Self([20 + pid % 30, third].map(|part| u8::try_from(part).unwrap()))
    }

    /// Returns the address of a machine in this subnet. Machines are numbered from 1.
    pub fn address(self, machine: usize, port: u16) -> SocketAddr {
        let Self([second, third]) = self;
        ([127, second, third, u8::try_from(machine).unwrap()], port).into()
    }
}
