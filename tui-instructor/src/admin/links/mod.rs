//! Links between accounts and the users of an identity provider.

pub mod command;
pub mod keys;
pub mod screen;
