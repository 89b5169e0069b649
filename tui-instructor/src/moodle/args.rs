//! Arguments of the `sync` subcommands.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use lectern_frontend::lti::Address;
use lectern_frontend::session::args::{CourseArg, ScopeArg};

/// The `sync` subcommands.
#[derive(Subcommand, Debug)]
pub enum SyncCommand {
    /// Link a course to a course in Moodle.
    ///
    /// It creates a key, shows how to add Lectern as a tool in Moodle, and asks for the tool's address and client ID.
    /// Without a terminal, run it once to get the key, and again with --address and --client-id.
    Link(LinkArgs),
    /// Show a course's link, its public key and the file that holds it.
    Show {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Delete a course's link and key from this computer.
    ///
    /// Nothing changes in Moodle. To revoke the key, replace the tool's public key there.
    Unlink {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Don't ask first.
        #[arg(long)]
        yes: bool,
    },
    /// Enrol Moodle's new learners as students, after a preview.
    ///
    /// People are matched by student id or email address. Roles and sections never change, and people whom you removed
    /// stay out. Moodle lists teaching assistants as learners, so add yours first.
    Roster {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Don't enrol the learner with this email address or Moodle username; may be given several times.
        #[arg(long, value_name = "PERSON")]
        skip: Vec<String>,
        /// Remove the students who aren't in Moodle's course.
        #[arg(long)]
        remove_missing: bool,
        #[command(flatten)]
        consent: SyncConsent,
    },
    /// Send posted grades to Moodle, after a preview.
    ///
    /// Each assignment gets its own column. Only differences are sent, and they are read back. The exit code is 1 if
    /// Moodle didn't take a score.
    Grades {
        /// The course, such as `cs101`, or an assignment, such as `cs101/hw3`.
        scope: ScopeArg,
        #[command(flatten)]
        consent: SyncConsent,
    },
}

/// The arguments of `sync link`.
#[derive(Args, Debug)]
pub struct LinkArgs {
    /// The course, such as `cs101`.
    pub course: CourseArg,
    /// The address of the tool's edit page in Moodle.
    #[arg(long, value_name = "URL", requires = "client_id")]
    pub address: Option<Address>,
    /// The client ID on that page.
    #[arg(long, value_name = "ID", requires = "address")]
    pub client_id: Option<String>,
    /// The certificate of your campus's own certificate authority, if it has signed Moodle's.
    #[arg(long, value_name = "FILE")]
    pub moodle_ca: Option<PathBuf>,
}

/// Says whether to ask before a sync.
#[derive(Args, Clone, Copy, Debug)]
pub struct SyncConsent {
    /// Only show what would happen.
    #[arg(long, alias = "dry-run")]
    pub preview: bool,
    /// Don't ask first.
    #[arg(long)]
    pub yes: bool,
}
