//! Arguments of the `grade` subcommands.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use lectern_cli::courses::section::SectionArg;
use lectern_session::args::{AssignmentRef, CourseArg, ScopeArg};
use lectern_text::format;

use crate::app::cli::ReasonArg;
use crate::grading::bulk::args::BulkCommand;
use crate::rule_change::args::ConsentArgs;

/// The `grade` subcommands.
#[derive(Subcommand, Debug)]
pub enum GradeCommand {
    /// List the grades of a course or an assignment.
    ///
    /// The output is that of `gradebook show` for a course, and that of `submission list` for an assignment.
    List {
        /// The course, such as `cs101`, or an assignment, such as `cs101/hw3`.
        scope: ScopeArg,
        /// The section to show.
        #[command(flatten)]
        section: SectionArg,
    },
    /// The subcommands that import, curve and undo many grades at once.
    #[command(flatten)]
    Bulk(BulkCommand),
    /// Set a grade.
    ///
    /// The student sees it when it is posted. If you repeat an automatic score with new feedback, the score stays
    /// automatic.
    Set {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Username or id.
        user: String,
        /// The score before any late deduction, such as 87.5.
        #[arg(value_parser = format::parse_points)]
        score: i64,
        /// A comment for the student (Markdown); `-` for standard input.
        #[arg(long, conflicts_with = "feedback_file")]
        feedback: Option<String>,
        /// A file with a comment for the student; `-` for standard input.
        #[arg(long)]
        feedback_file: Option<PathBuf>,
        /// The attempt that you graded. Needed only if there are several.
        #[arg(long)]
        attempt: Option<u32>,
        /// Whether to waive the late deduction; by default unchanged.
        #[arg(long)]
        waive_late: Option<bool>,
        /// For teams: whether the grade applies only to this student; by default unchanged. An individual grade is kept
        /// when the team is graded again.
        #[arg(long)]
        only: Option<bool>,
        /// The grade revision that your change is based on; by default the latest.
        #[arg(long)]
        base: Option<u64>,
        /// The reason, for the audit trail.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// Score the criteria of the rubric, or the written answers of a quiz.
    ///
    /// The student gets a grade once every criterion or answer has a score.
    Mark(MarkArgs),
    /// Set a student's final grade instead of the calculated one.
    ///
    /// The grade can be a percentage, a label such as I (Incomplete) or W (Withdrawn), or a scheme for this student
    /// alone, such as "P=70 NP=0" for pass/fail. The registrar gets a label without a percentage. The student sees the
    /// grade once the course is completed.
    Final {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Username or id.
        user: String,
        /// Such as 90, I or "P=70 NP=0"; `calculated` removes it.
        #[arg(value_name = "GRADE")]
        percent: String,
        /// Take a number as a label, such as the grade 1.3.
        #[arg(long)]
        label: bool,
        /// The reason, for the audit trail.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// Explain how a student's scores and course grade came about.
    Explain {
        /// A course or an assignment.
        scope: ScopeArg,
        /// Username or id.
        user: String,
        /// Explain only the course grade, without hidden grades, as the student sees it.
        #[arg(long)]
        posted: bool,
    },
    /// Apply the current rules to frozen grades.
    ///
    /// A posted grade is frozen if a change of rules would have lowered it without your consent. Grades from before
    /// version 0.3 are frozen too.
    Recalculate {
        /// A course or an assignment.
        scope: ScopeArg,
        /// Usernames or ids; by default everyone.
        users: Vec<String>,
        /// Whether to preview the change, and whether posted grades may fall.
        #[command(flatten)]
        consent: ConsentArgs,
        /// The reason, for the audit trail.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// Post grades, so that students see them.
    Post {
        /// The assignment, such as `cs101/hw3`, or the course with --all.
        assignment: ScopeArg,
        /// Usernames or ids; by default everyone.
        users: Vec<String>,
        /// Post the grades of all of the course's assignments.
        #[arg(long, conflicts_with = "users")]
        all: bool,
    },
    /// Hide posted grades.
    Hide {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Usernames or ids; by default everyone.
        users: Vec<String>,
    },
}

/// The arguments of `grade mark`.
#[derive(Args, Debug)]
pub struct MarkArgs {
    /// The assignment, such as `cs101/hw3`.
    pub assignment: AssignmentRef,
    /// Username or id.
    pub user: String,
    /// Rubric scores, such as `right=mostly` (a level), `style=names,tabs` (several levels), `proof=2.5` (points) or
    /// `style=` (no level applies). In a quiz, use the question's number: `3=2.5`.
    #[arg(value_parser = parse_mark)]
    pub marks: Vec<MarkArg>,
    /// A comment on a criterion, such as `right=Try 0.`
    #[arg(long = "comment", value_parser = parse_comment)]
    pub comments: Vec<(String, String)>,
    /// Remove the score of a criterion.
    #[arg(long)]
    pub clear: Vec<String>,
    /// Points to add to the rubric scores, such as 1 or -0.5.
    #[arg(long, value_parser = format::parse_signed_points, allow_hyphen_values = true)]
    pub adjustment: Option<i64>,
    /// The attempt that you graded. Needed only if there are several.
    #[arg(long)]
    pub attempt: Option<u32>,
    /// The reason, for the audit trail.
    #[command(flatten)]
    pub reason: ReasonArg,
}

/// The score for one rubric criterion, given as levels or as points.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MarkArg {
    /// The criterion's key.
    pub criterion: String,
    /// The keys of the selected levels. Empty if points were given.
    pub levels: Vec<String>,
    /// The points, if they were given instead of levels.
    pub points: Option<i64>,
}

fn parse_mark(text: &str) -> Result<MarkArg, String> {
    let (criterion, value) =
        text.split_once('=').ok_or("write the criterion and its level or points, such as right=mostly")?;
    let points = format::parse_points(value).ok().filter(|_| value.starts_with(|c: char| c.is_ascii_digit()));
    let levels = if points.is_some() { "" } else { value };
    let levels = levels.split(',').filter(|level| !level.is_empty()).map(ToOwned::to_owned).collect();
    Ok(MarkArg { criterion: criterion.into(), levels, points })
}

fn parse_comment(text: &str) -> Result<(String, String), String> {
    let (criterion, comment) = text.split_once('=').ok_or("write the criterion and a comment, such as right=Try 0.")?;
    Ok((criterion.into(), comment.into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_levels_or_points() {
        let mark = |typed| parse_mark(typed).map(|it| (it.levels, it.points));
        assert_eq!(mark("right=mostly"), Ok((vec!["mostly".into()], None)));
        assert_eq!(mark("style=names,twice"), Ok((vec!["names".into(), "twice".into()], None)));
        assert_eq!(mark("proof=2.5"), Ok((Vec::new(), Some(25_000))));
        assert_eq!(mark("style="), Ok((Vec::new(), None)));
        assert!(mark("right").is_err());
    }
}
