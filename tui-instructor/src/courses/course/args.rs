//! Arguments of the `course` subcommands.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use lectern_frontend::session::args::CourseArg;
use lectern_proto::v1;

use crate::courses::folder::args::{
    ApplyCourseArgs, ConvertCourseArgs, CopyCourseArgs, ExportCourseArgs, ImportCourseArgs, PlanCourseArgs,
    PullCourseArgs,
};
use crate::ui::settings::flags::Flags;

/// The `course` subcommands.
#[derive(Subcommand, Debug)]
pub enum CourseCommand {
    /// Create a course.
    ///
    /// Students see it after `course publish`.
    Create(CreateCourseArgs),
    /// Edit a course.
    #[command(name = "edit", alias = "update")]
    Update(UpdateCourseArgs),
    /// Publish a course, so that its students can see it.
    Publish {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Hide a course from its students.
    Unpublish {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Complete a course.
    ///
    /// It stays readable and can't be changed. This is refused while a calculated final grade rests on something
    /// unfinished, such as ungraded work. `gradebook final` lists that.
    Complete {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Delete a course permanently.
    ///
    /// Its short name becomes free again. If the course has students' work, use `course complete` instead, or pass
    /// --with-work.
    Delete(DeleteCourseArgs),
    /// List courses.
    List {
        /// List all courses on the server (administrators).
        #[arg(long)]
        all: bool,
        /// Only courses of this term.
        #[arg(long, default_value = "")]
        term: String,
    },
    /// Accept the invitation to a course.
    Accept {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Decline the invitation to a course.
    Decline {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Show one course with its syllabus.
    Show {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Make a course folder of a repository, or write a small example.
    Init {
        /// The repository, or a new folder. Its name becomes the course's short name.
        dir: PathBuf,
        /// Also propose an unpublished assignment for each project's directory. This works in an existing course folder too.
        #[arg(long)]
        assignments: bool,
    },
    /// Check a course folder for errors, without a server.
    Check {
        /// The folder.
        #[arg(default_value = ".")]
        dir: PathBuf,
    },
    /// Show what `course apply` would change, including whose grades.
    Plan(PlanCourseArgs),
    /// Create or update a course from its folder.
    ///
    /// Shows the plan and asks first. Changes made on the server stay. If the command is interrupted, run it again.
    Apply(ApplyCourseArgs),
    /// Write a course's changes into its folder, or into a new folder.
    ///
    /// Your comments and your own edits stay.
    Pull(PullCourseArgs),
    /// Export a course to a file.
    ///
    /// The file is the course's folder as a zip file, with its rules, quizzes and tests.
    Export(ExportCourseArgs),
    /// Create a course from an exported file.
    ///
    /// Students see the course after `course publish`. If the import is interrupted, run the command again to continue.
    Import(ImportCourseArgs),
    /// Copy a course to another term, and move its dates.
    ///
    /// Students see the copy after `course publish`.
    Copy(CopyCourseArgs),
    /// Write a course folder from a Canvas export, and list what was left out.
    ///
    /// It converts modules, pages, files, assignments, groups, rubrics and quizzes. Whatever Canvas hid stays hidden.
    /// It needs no server. Create the course with `course apply`.
    Convert(ConvertCourseArgs),
    /// Show or change how long students' work is kept after a course is completed. Grades are kept.
    Retention(RetentionArgs),
    /// Create and publish a course from a folder, and enrol its people.
    ///
    /// Existing content is not changed. To update a course, use `course apply`.
    Load {
        /// The folder.
        dir: PathBuf,
    },
}

/// The arguments of `course create`.
#[derive(Args, Debug)]
pub struct CreateCourseArgs {
    /// The short name, such as `cs101`.
    pub slug: String,
    /// The course code as printed, such as "CS 101"; by default the short name.
    #[arg(long, default_value = "")]
    pub code: String,
    /// The title.
    #[arg(long)]
    pub title: String,
    /// The term, such as "Autumn 2026". If the server has terms, it must be one of them.
    #[arg(long, default_value = "")]
    pub term: String,
    /// The time zone of the course's dates, such as Europe/Berlin; by default your account's, or else this computer's.
    #[arg(long, default_value = "")]
    pub time_zone: String,
    /// A file with the syllabus (Markdown).
    #[arg(long)]
    pub syllabus: Option<PathBuf>,
    /// The instructor's username; by default you.
    #[arg(long, default_value = "")]
    pub instructor: String,
}

/// The arguments of `course edit`.
#[derive(Args, Debug)]
pub struct UpdateCourseArgs {
    /// The course, such as `cs101`.
    pub course: CourseArg,
    /// The settings to change.
    #[command(flatten)]
    pub settings: Flags<v1::Course>,
    /// Move all dates so that they keep their times of day in the new time zone. With `false`, they stay at the same
    /// moments. Without this option, a terminal asks.
    #[arg(long, requires = "time_zone", value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    pub keep_times: Option<bool>,
    /// The revision that your change is based on, from `course show --json`. Your change is refused if somebody else
    /// has changed the course since that revision.
    #[arg(long)]
    pub base: Option<u64>,
    /// Whether to preview the change, and whether posted grades may fall.
    #[command(flatten)]
    pub consent: crate::rule_change::args::ConsentArgs,
}

/// The arguments of `course delete`.
#[derive(Args, Debug)]
pub struct DeleteCourseArgs {
    /// The course, such as `cs101`.
    pub course: CourseArg,
    /// Also delete the students' work and grades of a completed course (administrators).
    #[arg(long)]
    pub with_work: bool,
    /// Only show what would be deleted.
    #[arg(long)]
    pub preview: bool,
    /// Don't ask for confirmation.
    #[arg(long)]
    pub yes: bool,
}

/// The arguments of `course retention`.
#[derive(Args, Debug)]
pub struct RetentionArgs {
    /// The course, such as `cs101`; omit it to show or change the rule for all courses.
    pub course: Option<CourseArg>,
    /// Delete the work this many months after the course is completed.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub months: Option<u32>,
    /// Keep the work indefinitely.
    #[arg(long, conflicts_with = "months")]
    pub keep: bool,
    /// Follow the rule for all courses again.
    #[arg(long, requires = "course", conflicts_with_all = ["months", "keep"])]
    pub default: bool,
    /// Make every course keep work for at least this many months (administrators); 0 for no minimum.
    #[arg(long, value_name = "N", conflicts_with = "course")]
    pub least: Option<u32>,
    /// Only show what would be deleted in the named course, and when.
    #[arg(long, requires = "course", conflicts_with = "default")]
    pub preview: bool,
}
