//! Integration tests of this crate.

mod active_directory;
mod ber;
mod failover;
mod ldap;
mod oauth;
