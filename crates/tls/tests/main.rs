//! Integration tests of this crate.

mod certs;
mod handshakes;
