//! The arguments of this feature's subcommands.

use clap::Subcommand;
use lectern_frontend::session::args::{AssignmentRef, ScopeArg};

/// The `extend` subcommands.
#[derive(Subcommand, Debug)]
pub enum ExtendCommand {
    /// Ask for more time. Some courses grant short extensions at once; otherwise your instructor decides.
    Request {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// How much more time you need, such as 12h or 2d.
        #[arg(long, value_parser = lectern_grading::late_text::parse_length)]
        by: u32,
        /// Why you need it. Only your instructors can read this.
        #[arg(long, default_value = "")]
        reason: String,
    },
    /// Withdraw a pending request.
    Withdraw {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
    /// List your requests and their answers.
    List {
        /// The course, such as `cs101`, or an assignment, such as `cs101/hw3`.
        scope: ScopeArg,
    },
}

/// Subcommands for late-work requests.
#[derive(Subcommand, Debug)]
pub enum ExtensionCommand {
    /// List your late-work requests.
    List {
        /// A course or a single assignment.
        scope: ScopeArg,
    },
}
