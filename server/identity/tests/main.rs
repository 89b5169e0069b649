//! Integration tests of this crate.

mod active_directory;
mod ldap;
mod oauth;
