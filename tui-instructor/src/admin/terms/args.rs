//! Arguments of the `term` subcommands, which manage the server's academic terms.

use clap::{Args, Subcommand};

/// The `term` subcommands.
#[derive(Subcommand, Debug)]
pub enum TermCommand {
    /// Create a term (administrators).
    ///
    /// Use the term's name to assign courses to it.
    Create {
        /// The term's name, such as "Autumn 2026".
        name: String,
        /// The term's first and last day.
        #[command(flatten)]
        dates: TermDates,
    },
    /// Edit a term (administrators).
    ///
    /// The term keeps its courses.
    #[command(name = "edit", alias = "update")]
    Update {
        /// The term's name or id.
        term: String,
        /// The new name.
        #[arg(long)]
        name: Option<String>,
        /// The term's first and last day.
        #[command(flatten)]
        dates: TermDates,
    },
    /// Delete a term (administrators).
    ///
    /// The term's courses are kept, and still show the term's name.
    Delete {
        /// The term's name or id.
        term: String,
    },
    /// List the terms, the latest first.
    List,
}

/// When a term begins and ends.
#[derive(Args, Debug, Default)]
pub struct TermDates {
    /// The first day, such as 2026-09-01.
    #[arg(long)]
    pub starts: Option<String>,
    /// The last day, such as 2027-01-31.
    #[arg(long)]
    pub ends: Option<String>,
}
