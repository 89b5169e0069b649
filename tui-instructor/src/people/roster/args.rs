//! Arguments of the `roster` subcommands, which manage who is enrolled in a course.

use std::path::PathBuf;

use clap::{Args, Subcommand, ValueEnum};
use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::session::args::{CourseArg, ForceArg};
use lectern_proto::v1;
use lectern_tables::sis::SectionColumn;

use crate::app::cli::ReasonArg;
use crate::rule_change::args::{ConsentArgs, ImportArgs};

/// A role in a course.
#[derive(ValueEnum, Clone, Copy, Debug)]
pub enum Role {
    /// Student.
    Student,
    /// Teaching assistant: grades work and answers questions.
    Ta,
    /// Instructor: runs the course.
    Instructor,
}

impl From<Role> for v1::EnrollmentType {
    fn from(role: Role) -> Self {
        match role {
            Role::Student => Self::Student,
            Role::Ta => Self::Ta,
            Role::Instructor => Self::Instructor,
        }
    }
}

/// The state of an enrolment.
#[derive(ValueEnum, Clone, Copy, Debug)]
pub enum StateArg {
    /// Enrolled.
    Active,
    /// Can't see the course. Work and grades are kept.
    Inactive,
    /// Can read their own work and grades, but can't change anything.
    Completed,
}

impl From<StateArg> for v1::EnrollmentState {
    fn from(state: StateArg) -> Self {
        match state {
            StateArg::Active => Self::Active,
            StateArg::Inactive => Self::Inactive,
            StateArg::Completed => Self::Completed,
        }
    }
}

/// The options that name the column with the sections.
#[derive(Args, Clone, Debug)]
pub struct SectionColumnArgs {
    /// Make sections of this column, such as Moodle's `Groups`.
    #[arg(long, value_name = "HEADER")]
    section_column: Option<String>,
    /// If that column lists several groups, use the one whose name starts with this, such as `Lab`.
    #[arg(long, value_name = "TEXT", requires = "section_column")]
    group_prefix: Option<String>,
}

impl From<SectionColumnArgs> for SectionColumn {
    fn from(args: SectionColumnArgs) -> Self {
        Self { title: args.section_column.unwrap_or_default(), group_prefix: args.group_prefix.unwrap_or_default() }
    }
}

/// The `roster` subcommands.
#[derive(Subcommand, Debug)]
pub enum RosterCommand {
    /// Import people from Canvas's SIS files, or from a registrar's class list.
    ///
    /// Give SIS files separately or in one zip file. Rows with errors are listed, and the other rows are imported.
    Import {
        /// The course, such as `cs101`.
        #[arg(required_unless_present = "all")]
        course: Option<CourseArg>,
        /// Import into every course that the file names, such as all courses of a department (administrators).
        #[arg(long, conflicts_with = "course")]
        all: bool,
        /// The term that the files are for. A course code such as `CS 101` then means the course in that term.
        #[arg(long, requires = "all")]
        term: Option<String>,
        /// `enrollments.csv`, a zip file that contains it, or a class list as CSV or a workbook.
        #[arg(long)]
        enrollments: PathBuf,
        /// `users.csv`, for people without an account.
        #[arg(long)]
        users: Option<PathBuf>,
        /// `sections.csv`, for the names of sections.
        #[arg(long)]
        sections: Option<PathBuf>,
        /// `courses.csv`, if the course ids in the files differ from Lectern's.
        #[arg(long)]
        courses: Option<PathBuf>,
        /// The column that holds the sections.
        #[command(flatten)]
        column: SectionColumnArgs,
        /// Import nothing if a row has an error.
        #[arg(long)]
        all_or_nothing: bool,
        /// Remove students from the course if they are not in the file.
        #[arg(long)]
        remove_missing: bool,
        /// Whether to preview the import, and whether posted grades may fall.
        #[command(flatten)]
        consent: ImportArgs,
    },
    /// Excuse students from work that was due before they joined.
    Excuse {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Usernames or ids; by default everyone.
        users: Vec<String>,
        /// Only show what would happen.
        #[arg(long)]
        preview: bool,
    },
    /// List the people of a course.
    List {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Only this role.
        #[arg(long)]
        role: Option<Role>,
        /// The section to show.
        #[command(flatten)]
        section: SectionArg,
    },
    /// Create one-time codes for people who have never signed in and have no valid code.
    Codes {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Usernames or ids, to create codes for these people only. Their earlier codes stop working.
        users: Vec<String>,
        /// Also replace codes that are still valid.
        #[arg(long, conflicts_with = "users")]
        renew: bool,
        /// Write the codes to a .csv or .xlsx file that only you can read.
        #[arg(long, short)]
        output: Option<PathBuf>,
        /// Whether to replace an existing file.
        #[command(flatten)]
        force: ForceArg,
    },
    /// Add one person. With --name, also create their account.
    Add {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Username or id. A new person's username can be their email address.
        user: String,
        /// The full name of a person who has no account yet.
        #[arg(long)]
        name: Option<String>,
        /// The new person's email address, if it isn't their username.
        #[arg(long, requires = "name")]
        email: Option<String>,
        /// The new person's student id, for the registrar's export.
        #[arg(long, requires = "name")]
        sis_id: Option<String>,
        /// The role.
        #[arg(long, default_value = "student")]
        role: Role,
        /// The section; by default the course's default section. May be given several times.
        #[arg(long)]
        section: Vec<String>,
        /// Limit a teaching assistant to the students of this section; may be given several times.
        #[arg(long, value_name = "SECTION")]
        only_section: Vec<String>,
        /// Send an invitation. The person is enrolled when they accept it.
        #[arg(long)]
        invite: bool,
    },
    /// Change somebody's role.
    Role {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Username or id.
        user: String,
        /// The new role.
        role: Role,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// Limit a teaching assistant to the students of some sections.
    Limit {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Username or id.
        user: String,
        /// Section names; omit them to remove the limit.
        sections: Vec<String>,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// Move somebody to another section, or to several.
    ///
    /// A section that doesn't exist is created.
    Move {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Username or id.
        user: String,
        /// The section; may be given several times.
        #[arg(required = true)]
        section: Vec<String>,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
        /// Whether to preview the change, and whether posted grades may fall.
        #[command(flatten)]
        consent: ConsentArgs,
    },
    /// Show one student's grades, extensions, late days and questions.
    Show {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Username or id.
        user: String,
    },
    /// Give a student extra time in all current and future quizzes of the course.
    ExtraTime {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Username or id.
        user: String,
        /// The extra time in percent of each time limit, such as 50; 0 for none.
        percent: u32,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// Make somebody's enrolment active, inactive or completed.
    State {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Username or id.
        user: String,
        /// The new state.
        state: StateArg,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// Remove somebody from a course.
    ///
    /// Their work is kept.
    Remove {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Username or id.
        user: String,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
}
