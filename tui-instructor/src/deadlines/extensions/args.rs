//! Arguments of the `extend` subcommands (alias `override`). They change the dates and the number of attempts for a
//! student or section, or excuse a student.

use clap::{Args, Subcommand};
use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::session::args::{AssignmentRef, ScopeArg};
use lectern_grading::late_text::parse_length;

use crate::app::cli::ReasonArg;
use crate::rule_change::args::{ConsentArgs, PreviewArgs};

/// The student or section that an extension applies to.
#[derive(Args, Debug)]
#[group(required = true, multiple = false)]
pub struct ExtensionTargetArgs {
    /// A student's username or id.
    #[arg(long)]
    pub student: Option<String>,
    /// The name of a section.
    #[arg(long)]
    pub section: Option<String>,
}

/// Extension settings. Omitted options keep their current value.
#[derive(Args, Debug, Default)]
pub struct ExtensionArgs {
    /// More time, such as 2d or "a week". Moves the due and closing dates, at the same time of day.
    #[arg(long, value_parser = parse_length)]
    #[arg(conflicts_with_all = ["unlock", "due", "lock", "extra_attempts", "extra_time", "add_time", "excused", "admitted"])]
    pub by: Option<u32>,
    /// With --by: more assignments of the course, such as hw4,hw5.
    #[arg(long, requires = "by", value_delimiter = ',')]
    pub also: Vec<String>,
    /// When the assignment opens: a date, `none` for immediately, or `assignment` for the assignment's own date.
    #[arg(long = "opens", alias = "unlock", value_name = "OPENS")]
    pub unlock: Option<String>,
    /// When the assignment is due.
    #[arg(long)]
    pub due: Option<String>,
    /// When the assignment closes. Timed work is due when it closes, so this sets both dates.
    #[arg(long = "closes", alias = "lock", value_name = "CLOSES")]
    pub lock: Option<String>,
    /// Extra attempts.
    #[arg(long)]
    pub extra_attempts: Option<u32>,
    /// Extra time in timed work, such as 15m; 0s for none. Replaces the extension's current extra time. Time from
    /// `roster extra-time` is added on top.
    #[arg(long, value_parser = lectern_frontend::session::args::duration)]
    pub extra_time: Option<std::time::Duration>,
    /// Time to add to this extension's extra time, such as 10m.
    #[arg(long, value_parser = lectern_frontend::session::args::duration, conflicts_with = "extra_time")]
    pub add_time: Option<std::time::Duration>,
    /// Whether the student or section is excused. Excused work doesn't count.
    #[arg(long, num_args = 0..=1, default_missing_value = "true")]
    pub excused: Option<bool>,
    /// Whether to waive the assignment's prerequisite.
    #[arg(long, num_args = 0..=1, default_missing_value = "true")]
    pub admitted: Option<bool>,
}

/// A request for an extension, and the answer to it.
#[derive(Args, Debug)]
pub struct TimeRequestArgs {
    /// The assignment, such as `cs101/hw3`.
    pub assignment: AssignmentRef,
    /// The student's username or id.
    pub student: String,
    /// A message for the student.
    #[arg(long, default_value = "")]
    pub answer: String,
}

/// The `extend` subcommands.
#[derive(Subcommand, Debug)]
pub enum ExtensionCommand {
    /// List the extensions of an assignment.
    List {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The section to show.
        #[command(flatten)]
        section: SectionArg,
    },
    /// Give or change an extension.
    Set {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The student or section that gets the extension.
        #[command(flatten)]
        whom: ExtensionTargetArgs,
        /// The settings of the extension.
        #[command(flatten)]
        settings: ExtensionArgs,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
        /// Whether to preview the change, and whether posted grades may fall.
        #[command(flatten)]
        consent: ConsentArgs,
    },
    /// List students' extension requests.
    Requests {
        /// The course, such as `cs101`, or an assignment, such as `cs101/hw3`.
        scope: ScopeArg,
        /// Also list the decided and withdrawn requests.
        #[arg(long)]
        all: bool,
        /// The section to show.
        #[command(flatten)]
        section: SectionArg,
    },
    /// Grant a student's extension request.
    Grant {
        /// The request.
        #[command(flatten)]
        request: TimeRequestArgs,
        /// Grant this much time instead, such as 2d.
        #[arg(long, value_parser = parse_length)]
        by: Option<u32>,
        /// Whether to preview the change.
        #[command(flatten)]
        preview: PreviewArgs,
    },
    /// Decline a student's extension request.
    Decline(TimeRequestArgs),
    /// Delete an extension, so that the assignment's own dates apply.
    #[command(name = "delete", alias = "end")]
    End {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The student or section whose extension ends.
        #[command(flatten)]
        whom: ExtensionTargetArgs,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
        /// Whether to preview the change, and whether posted grades may fall.
        #[command(flatten)]
        consent: ConsentArgs,
    },
}
