//! The arguments of this feature's subcommands.

use clap::Subcommand;

/// Subcommands for the outbox.
#[derive(Subcommand, Debug)]
pub enum OutboxCommand {
    /// List the work that is queued on this machine.
    List,
    /// Submit queued work now, with your account.
    ///
    /// Work that is sent twice is submitted only once.
    Send {
        /// The id that `outbox list` shows; by default all your queued work.
        id: Option<String>,
    },
    /// Delete queued work without submitting it.
    #[command(name = "delete", alias = "discard")]
    Discard {
        /// The id that `outbox list` shows.
        id: String,
    },
}
