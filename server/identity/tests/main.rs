//! Integration tests of this crate.

mod ldap;
