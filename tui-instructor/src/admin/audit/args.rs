//! Arguments of the `audit` subcommands, which show who changed what and who read students' work.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::session::args::{CourseArg, ForceArg};

/// The `audit` subcommands.
#[derive(Subcommand, Debug)]
pub enum AuditCommand {
    /// List the audit entries of a course, or those outside all courses, newest first.
    ///
    /// Only administrators can see the entries outside courses.
    List {
        /// The course, such as `cs101`; by default the entries outside all courses.
        course: Option<CourseArg>,
        /// Filters for the entries.
        #[command(flatten)]
        filter: AuditFilterArgs,
        /// The maximum number of entries to list.
        #[arg(long, default_value_t = 50)]
        limit: usize,
    },
    /// Export all entries as CSV, or as JSON with --json.
    Export {
        /// The course, such as `cs101`; by default the entries outside all courses.
        course: Option<CourseArg>,
        /// Filters for the entries.
        #[command(flatten)]
        filter: AuditFilterArgs,
        /// The output file; by default standard output.
        #[arg(long, short)]
        output: Option<PathBuf>,
        /// Whether to replace an existing file.
        #[command(flatten)]
        force: ForceArg,
    },
    /// List which staff members read which student's work, by day.
    Accesses {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Only this student's work.
        #[arg(long, default_value = "")]
        student: String,
        /// Only work that this staff member read.
        #[arg(long, default_value = "")]
        by: String,
        /// The maximum number of entries to list.
        #[arg(long, default_value_t = 200)]
        limit: usize,
        /// The section to show.
        #[command(flatten)]
        section: SectionArg,
    },
}

/// Filters for audit entries.
#[derive(Args, Clone, Debug, Default)]
pub struct AuditFilterArgs {
    /// Only changes by this person.
    #[arg(long, default_value = "")]
    pub by: String,
    /// Only actions with this prefix, such as grade or assignment.dates.
    #[arg(long, default_value = "")]
    pub action: String,
    /// Only entries that contain these words.
    #[arg(long, default_value = "")]
    pub contains: String,
    /// Only from this time, such as "2026-10-01 00:00".
    #[arg(long)]
    pub since: Option<String>,
    /// Only until this time; a date without a time includes the whole day.
    #[arg(long)]
    pub until: Option<String>,
}
