//! One-time codes, with which people activate their accounts.

pub mod command;
pub mod keys;
pub mod screen;
