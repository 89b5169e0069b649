//! The `grade` subcommands, which belong to several features.

use clap::Subcommand;
use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::session::args::{AssignmentRef, CourseArg, ScopeArg};
use lectern_frontend::session::{Error, Result, Session};
use lectern_proto::v1;

use super::ReasonArg;
use crate::grading::bulk::args::BulkCommand;
use crate::grading::grades::args::{MarkArgs, SetGradeArgs};
use crate::grading::{bulk, grades, submissions};
use crate::moodle;
use crate::results::{final_grades, gradebook};
use crate::rule_change::{self, ConsentArgs};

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
    Set(SetGradeArgs),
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
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// Explain how a student's scores and course grade are calculated.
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
    /// A posted grade is frozen if a change of rules would have lowered it without your consent. So is a score that
    /// an upgrade would have changed.
    Recalculate {
        /// A course or an assignment.
        scope: ScopeArg,
        /// Usernames or ids; by default everyone.
        users: Vec<String>,
        /// Whether to preview the change, and whether posted grades may fall.
        #[command(flatten)]
        consent: ConsentArgs,
        /// The reason, for the audit log.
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
        /// Don't ask for confirmation if students are still working on a timed assignment.
        #[arg(long)]
        yes: bool,
    },
    /// Hide posted grades.
    Hide {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Usernames or ids; by default everyone.
        users: Vec<String>,
    },
}

/// Runs a `grade` subcommand.
pub async fn run(command: GradeCommand, session: &Session) -> Result<()> {
    match command {
        GradeCommand::List { scope, section } => list(&scope, &section, session).await,
        GradeCommand::Bulk(command) => bulk::command::run(command, session).await,
        GradeCommand::Set(args) => grades::command::set(args, session).await,
        GradeCommand::Explain { scope, user, posted } => grades::command::explain(&scope, &user, posted, session).await,
        GradeCommand::Recalculate { scope, users, consent, reason } => {
            rule_change::command::recalculate(scope, users, consent, reason.reason, session).await
        }
        GradeCommand::Mark(args) => grades::mark::run(args, session).await,
        GradeCommand::Final { course, user, percent, label, reason } => {
            let grade = final_grades::command::parse_grade(&percent, label).map_err(Error::usage)?;
            final_grades::command::set(
                &course,
                v1::SetFinalGradeRequest { user, reason: reason.reason, ..grade },
                session,
            )
            .await
        }
        GradeCommand::Post { assignment: ScopeArg { course, assignment }, users, all, yes } => {
            match (assignment.is_empty(), all) {
                (true, true) => final_grades::command::post_all(&course, yes, session).await,
                (true, false) => Err(Error::usage(format!(
                    "name an assignment, such as {course}/hw1, or add --all to post all grades of the course"
                ))),
                (false, _) => {
                    grades::command::post(&AssignmentRef::new(&course, &assignment), users, yes, session).await
                }
            }?;
            moodle::command::remind(&course, session).await;
            Ok(())
        }
        GradeCommand::Hide { assignment, users } => {
            grades::command::hide(&assignment, users, session).await?;
            moodle::command::remind(&assignment.course, session).await;
            Ok(())
        }
    }
}

async fn list(scope: &ScopeArg, section: &SectionArg, session: &Session) -> Result<()> {
    if scope.assignment.is_empty() {
        return gradebook::command::show(&scope.course, section, session).await;
    }
    submissions::command::list(&AssignmentRef::new(&scope.course, &scope.assignment), false, section, session).await
}
