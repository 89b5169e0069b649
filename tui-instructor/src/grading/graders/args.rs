//! Arguments of the `grader` subcommands, which assign students to graders.

use clap::Subcommand;
use lectern_frontend::session::args::AssignmentRef;

use crate::app::cli::ReasonArg;

/// The `grader` subcommands, which divide the grading among the staff. Any staff member may still grade any student.
#[derive(Subcommand, Debug)]
pub enum GraderCommand {
    /// List graders with their progress, their mean grade, and the work that they are viewing.
    List {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
    /// Assign students to graders, evenly or by section.
    ///
    /// Students who already have a grader keep that grader.
    Assign {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Usernames or ids of graders. Each student goes to the grader with the fewest students.
        graders: Vec<String>,
        /// A section and its grader, such as `A=tom`.
        #[arg(long = "section", value_parser = parse_section)]
        sections: Vec<(String, String)>,
        /// Only this student; may be given several times.
        #[arg(long = "student")]
        students: Vec<String>,
        /// Reassign all students. If you name no graders, unassign all students.
        #[arg(long)]
        anew: bool,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
}

fn parse_section(text: &str) -> Result<(String, String), String> {
    let (section, grader) = text.rsplit_once('=').ok_or("write a section and its grader, such as A=tom")?;
    Ok((section.into(), grader.into()))
}
