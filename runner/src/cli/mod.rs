//! The command line. [`args`] defines the subcommands, [`commands`] runs them, and [`display`] formats results.
//!
//! Start reading at `try_bundle` in [`commands`], which checks one submission locally.

mod args;
pub mod commands;
mod counting;
mod display;
mod images;
mod local_tests;
mod new_tests;
mod verify;
