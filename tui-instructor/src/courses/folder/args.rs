//! Arguments of the `course` subcommands that read or write a whole course.

use std::path::PathBuf;

use clap::Args;
use lectern_frontend::session::args::{CourseArg, ForceArg};

/// The arguments that `course plan`, `course apply` and `course pull` share.
#[derive(Args, Debug)]
pub struct FolderArgs {
    /// The course's folder.
    #[arg(default_value = ".")]
    pub dir: PathBuf,
    /// The course on the server, such as `cs101`; by default the one in course.toml.
    #[arg(long)]
    pub course: Option<String>,
    /// Replace the other side's version of the part with this key, such as `hw1`; `all` decides every conflict.
    #[arg(long, value_name = "KEY")]
    pub overwrite: Vec<String>,
    /// Also delete what the other side has removed.
    #[arg(long)]
    pub delete: bool,
}

/// The arguments of `course plan`.
#[derive(Args, Debug)]
pub struct PlanCourseArgs {
    /// The folder, and how to treat differences.
    #[command(flatten)]
    pub folder: FolderArgs,
    /// Let posted grades fall. Otherwise they are frozen, or the change is refused.
    #[arg(long)]
    pub lower: bool,
    /// If an assignment's points change, scale typed scores: 8 of 10 becomes 16 of 20.
    #[arg(long)]
    pub scale: bool,
    /// If an assignment's points change, keep typed scores: 8 of 10 becomes 8 of 20.
    #[arg(long, conflicts_with = "scale")]
    pub keep_points: bool,
}

/// The arguments of `course apply`.
#[derive(Args, Debug)]
pub struct ApplyCourseArgs {
    /// What to change.
    #[command(flatten)]
    pub plan: PlanCourseArgs,
    /// Don't ask for confirmation.
    #[arg(long)]
    pub yes: bool,
    /// Apply a git checkout that lacks the commit that was applied last, as after a rebase.
    #[arg(long)]
    pub force: bool,
    /// Create this part although it looks like a renamed one. `all` covers every part.
    #[arg(long, value_name = "KEY")]
    pub new: Vec<String>,
    /// Approve the image and one run with network access for the tests of each changed `source`, as in `test set`.
    #[arg(long)]
    pub allow_setup: bool,
}

/// The arguments of `course pull`.
#[derive(Args, Debug)]
pub struct PullCourseArgs {
    /// The folder, and how to treat differences.
    #[command(flatten)]
    pub folder: FolderArgs,
    /// Also change files that aren't committed to git.
    #[arg(long)]
    pub force: bool,
}

/// The arguments of `course convert`.
#[derive(Args, Debug)]
pub struct ConvertCourseArgs {
    /// The .imscc file, from Settings → Export Course Content in Canvas, or from Canvas Commons.
    pub file: PathBuf,
    /// The folder to create.
    pub dir: PathBuf,
    /// The course's short name; by default made from its code.
    #[arg(long = "as", value_name = "SLUG")]
    pub slug: Option<String>,
    /// The time zone of the course's dates; by default the export's, or else your own.
    #[arg(long)]
    pub time_zone: Option<String>,
}

/// The arguments of `course export`.
#[derive(Args, Debug)]
pub struct ExportCourseArgs {
    /// The course, such as `cs101`.
    pub course: CourseArg,
    /// The output file; by default named after the course, such as `cs101.zip`, in the current folder.
    #[arg(long, short)]
    pub output: Option<PathBuf>,
    /// Also export the roster. `course import` ignores the roster.
    #[arg(long)]
    pub people: bool,
    /// Also export the roster, submissions with their files, and grades. `course import` ignores these.
    #[arg(long)]
    pub work: bool,
    /// Leave out the JSON files for scripts, and their copy of each material.
    #[arg(long)]
    pub folder_only: bool,
    /// Whether to replace an existing file.
    #[command(flatten)]
    pub force: ForceArg,
}

/// The arguments of `course import`.
#[derive(Args, Debug)]
pub struct ImportCourseArgs {
    /// The file from `course export`.
    pub file: PathBuf,
    /// The new course's short name; by default the old one.
    #[arg(long = "as", value_name = "SLUG")]
    pub slug: Option<String>,
    /// The new course's term, such as "Spring 2027"; "" for none. If the server has terms, it must be one of them.
    #[arg(long)]
    pub term: Option<String>,
    /// The instructor's username; by default you.
    #[arg(long, default_value = "")]
    pub instructor: String,
    /// Add missing content to an existing course.
    #[arg(long)]
    pub add: bool,
    /// Only check the file, and show what it contains.
    #[arg(long)]
    pub check: bool,
}

/// The arguments of `course copy`.
#[derive(Args, Debug)]
pub struct CopyCourseArgs {
    /// What to copy.
    #[command(flatten)]
    pub options: CopyOptions,
    /// Only show what would be copied, and the new dates.
    #[arg(long)]
    pub preview: bool,
}

/// The course to copy, and how its copy differs.
#[derive(Args, Clone, Debug, PartialEq, Eq)]
pub struct CopyOptions {
    /// The course to copy, such as `cs101`.
    pub from: CourseArg,
    /// The new course's short name, such as `cs101-s27`.
    pub to: String,
    /// Move the dates so that the first one falls on this day, such as 2027-04-12.
    #[arg(long, value_name = "DAY", conflicts_with = "shift")]
    pub start: Option<String>,
    /// How far to move the dates, such as 26w or 182d; -7d moves them a week back.
    #[arg(long, value_name = "TIME", allow_hyphen_values = true)]
    pub shift: Option<String>,
    /// The new course's title.
    #[arg(long)]
    pub title: Option<String>,
    /// The term, such as "Spring 2027".
    #[arg(long, default_value = "")]
    pub term: String,
    /// The instructor's username; by default you.
    #[arg(long, default_value = "")]
    pub instructor: String,
    /// Also copy the announcements.
    #[arg(long)]
    pub announcements: bool,
    /// Add missing content to an existing course.
    #[arg(long)]
    pub add: bool,
}
