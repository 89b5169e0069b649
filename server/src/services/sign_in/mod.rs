//! Accounts and the ways to sign in: passwords, an LDAP directory, OpenID Connect and SSH keys.
//!
//! Start with `auth.rs`, which turns a password into a token. `login_throttle.rs` limits guesses, and `hash_pool.rs`
//! keeps hashing off the threads that serve calls.

mod accounts;
mod auth;
mod claims;
pub(super) mod delegation_tokens;
pub(super) mod directory;
mod directory_guesses;
mod hash_pool;
mod links;
pub(super) mod login_throttle;
pub(super) mod passwords;
pub mod secrets;
pub(super) mod single_sign_on;
mod ssh;
pub(super) mod token_last_used;
