//! Arguments of the `assignment` subcommands.

use std::path::PathBuf;

use clap::Subcommand;
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;

use crate::app::cli::ReasonArg;
use crate::rule_change::args::ConsentArgs;
use crate::ui::settings::flags::Flags;

/// Assignment settings. An omitted setting keeps its current value, or gets its default in a new assignment.
pub type SettingsArgs = Flags<v1::AssignmentSettings>;

/// Subcommands for managing assignments.
#[derive(Subcommand, Debug)]
pub enum AssignmentCommand {
    /// The read-only subcommands, `list` and `show`.
    #[command(flatten)]
    Read(assignment::ReadCommand),
    /// Create an assignment.
    Create {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The new assignment's settings.
        #[command(flatten)]
        settings: SettingsArgs,
        /// A folder of starter code. Its files are placed directly in each student's folder, except for solutions and
        /// hidden tests. To hand out one of those, name it with --attach.
        #[arg(long, value_name = "DIR")]
        starter: Option<PathBuf>,
        /// A file or folder to attach; may be given several times. A folder keeps its name.
        #[arg(long = "attach")]
        attachments: Vec<PathBuf>,
    },
    /// Edit an assignment.
    #[command(name = "edit", alias = "update")]
    Update {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The settings to change.
        #[command(flatten)]
        settings: SettingsArgs,
        /// A folder of starter code, or `none`. It replaces the current starter code, and the attached handouts stay.
        #[arg(long, value_name = "DIR")]
        starter: Option<PathBuf>,
        /// A file or folder to attach; may be given several times. It replaces the one with the same name, and
        /// `none` removes all handouts.
        #[arg(long = "attach")]
        attachments: Vec<PathBuf>,
        /// Delete all earlier attachments, for example if they contain the solution. Otherwise students who fetched
        /// them can fetch them again.
        #[arg(long)]
        forget_starters: bool,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
        /// If the points change, scale typed scores: 8 of 10 becomes 16 of 20.
        #[arg(long, requires = "points")]
        scale: bool,
        /// If the points change, keep typed scores: 8 of 10 becomes 8 of 20.
        #[arg(long, requires = "points", conflicts_with = "scale")]
        keep_points: bool,
        /// Whether to preview the change, and whether posted grades may fall.
        #[command(flatten)]
        consent: ConsentArgs,
    },
    /// Copy an assignment with its files, rubric, quiz, tests and section dates.
    Duplicate {
        /// The assignment to copy, such as `cs101/lab1`.
        assignment: AssignmentRef,
        /// The copy's short name. By default, the next unused number, such as lab2.
        #[arg(long)]
        name: Option<String>,
        /// The copy's title. By default, the number in the title is raised too.
        #[arg(long)]
        title: Option<String>,
        /// When the copy is due, such as `fri`. By default, a week later for each number. Other dates move with it.
        #[arg(long)]
        due: Option<String>,
        /// Repeat weekly: the number of copies, each due a week after the last.
        #[arg(long, default_value_t = 1)]
        weeks: u32,
        /// Whether students can see the copies.
        #[arg(long, default_value_t = false, action = clap::ArgAction::Set)]
        published: bool,
    },
    /// List what students can read of an assignment, and what is withheld and why.
    Files {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
    /// Show an assignment's submissions per day and its most failed tests.
    Activity {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
    /// Remind the students who haven't submitted, with a notification and an email.
    Remind {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Only the students in this section.
        #[arg(long, value_name = "NAME")]
        section: Option<String>,
    },
    /// Delete an assignment that has no submissions.
    #[command(name = "delete", alias = "remove")]
    Remove {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
}
