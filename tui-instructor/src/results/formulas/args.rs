//! Arguments of the `column`, `result` and `admission` subcommands.

use clap::{Args, Subcommand};
use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};
use lectern_frontend::text::format;

use crate::app::cli::ReasonArg;

/// The course whose formulas change.
#[derive(Args, Debug)]
pub struct FormulaChangeArgs {
    /// The course, such as `cs101`.
    pub course: CourseArg,
    /// The reason, for the audit log.
    #[command(flatten)]
    pub reason: ReasonArg,
    /// Whether to preview the change.
    #[command(flatten)]
    pub consent: crate::rule_change::args::ConsentArgs,
}

/// The `column` subcommands.
#[derive(Subcommand, Debug)]
pub enum ColumnCommand {
    /// List the calculated columns of a course.
    List {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Add or change a column.
    ///
    /// A formula can name assignments, groups, other columns, `total` and `points`. It has arithmetic, comparisons,
    /// `and`, `or`, `not`, lists in square brackets, and the functions min, max, sum, mean, count, best, round, floor,
    /// ceil, if, percent, possible, done, `on_time` and excused.
    Set {
        /// The course.
        #[command(flatten)]
        change: FormulaChangeArgs,
        /// The column's name. A column named `score` replaces the course total.
        name: String,
        /// The formula, such as "max(percent(final), total)".
        #[arg(allow_hyphen_values = true)]
        formula: String,
    },
    /// Add a column that caps a value.
    Cap {
        /// The course.
        #[command(flatten)]
        change: FormulaChangeArgs,
        /// The column's name.
        name: String,
        /// The value to cap, such as `total` or "sum(bonus)".
        formula: String,
        /// The highest value.
        #[arg(value_parser = format::parse_points)]
        max: i64,
    },
    /// Add a column with the best percentage of several assignments or groups.
    BestOf {
        /// The course.
        #[command(flatten)]
        change: FormulaChangeArgs,
        /// The column's name.
        name: String,
        /// The short names of two or more assignments or groups.
        #[arg(required = true, num_args = 2..)]
        parts: Vec<String>,
    },
    /// Rename a column, also in the other columns and the result table.
    Rename {
        /// The course.
        #[command(flatten)]
        change: FormulaChangeArgs,
        /// The column's name.
        name: String,
        /// The new name.
        new_name: String,
    },
    /// Delete a column that no other formula uses.
    #[command(name = "delete", alias = "remove")]
    Remove {
        /// The course.
        #[command(flatten)]
        change: FormulaChangeArgs,
        /// The column's name.
        name: String,
    },
}

/// The `result` subcommands.
#[derive(Subcommand, Debug)]
pub enum ResultCommand {
    /// Show the result table of a course.
    Show {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Replace the result table.
    ///
    /// The first row whose condition is met gives the course grade. The label `{letter}` stands for the grading
    /// scheme's letter. `{NAME}` stands for a column's value, and `{NAME,1}` gives it one decimal.
    Set {
        /// The course.
        #[command(flatten)]
        change: FormulaChangeArgs,
        /// The rows, best first, such as "pass: total >= 50 and percent(exam) >= 40" fail. The last row is only a
        /// label. `-` reads one row a line from standard input.
        #[arg(required = true)]
        rows: Vec<String>,
    },
    /// Require a minimum in one assignment or group for every passing grade.
    Hurdle {
        /// The course.
        #[command(flatten)]
        change: FormulaChangeArgs,
        /// The short name of the assignment or group.
        part: String,
        /// The minimum percentage.
        #[arg(value_parser = format::parse_percent)]
        percent: i64,
        /// The grade below the minimum, if the table has no failing row yet. The default is the scheme's lowest letter.
        #[arg(long)]
        otherwise: Option<String>,
    },
    /// Delete the result table, so that the grading scheme gives the course grade.
    #[command(name = "delete", alias = "clear")]
    Clear {
        /// The course.
        #[command(flatten)]
        change: FormulaChangeArgs,
    },
}

/// The `admission` subcommands.
#[derive(Subcommand, Debug)]
pub enum AdmissionCommand {
    /// List who meets an assignment's prerequisite.
    ///
    /// Set the prerequisite with `assignment edit --prerequisite`. Admit a student anyway with
    /// `extend set --admitted true`.
    List {
        /// The assignment, such as `cs101/exam`.
        assignment: AssignmentRef,
        /// List only the admitted students.
        #[arg(long)]
        admitted: bool,
        /// The section to show.
        #[command(flatten)]
        section: SectionArg,
    },
}
