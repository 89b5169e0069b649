//! Arguments of `grade set` and `grade mark`.

use std::path::PathBuf;

use clap::Args;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::text::format;

use crate::app::cli::ReasonArg;

/// The arguments of `grade set`.
#[derive(Args, Debug)]
pub struct SetGradeArgs {
    /// The assignment, such as `cs101/hw3`.
    pub assignment: AssignmentRef,
    /// Username or id.
    pub user: String,
    /// The raw score, before any late penalty or curve, such as 87.5. Not needed with `--waive-late`.
    #[arg(value_parser = format::parse_points, required_unless_present = "waive_late")]
    pub score: Option<i64>,
    /// Take the score as the result after the late penalty and the curves.
    #[arg(long = "final", requires = "score", conflicts_with = "keep_curve")]
    pub is_final: bool,
    /// A comment for the student; `-` for standard input.
    #[arg(long, conflicts_with = "feedback_file")]
    pub feedback: Option<String>,
    /// A file with a comment for the student; `-` for standard input.
    #[arg(long)]
    pub feedback_file: Option<PathBuf>,
    /// The attempt that you graded. Needed only if there are several.
    #[arg(long)]
    pub attempt: Option<u32>,
    /// Whether to waive the late penalty; by default unchanged.
    #[arg(long)]
    pub waive_late: Option<bool>,
    /// Apply the curves, even to a score that repeats a final one.
    #[arg(long, hide = true)]
    pub keep_curve: bool,
    /// For teams: whether the grade applies only to this student; by default unchanged. An individual grade is kept
    /// when the team is graded again.
    #[arg(long)]
    pub only: Option<bool>,
    /// The grade revision that your change is based on; by default the latest.
    #[arg(long)]
    pub base: Option<u64>,
    /// The reason, for the audit log.
    #[command(flatten)]
    pub reason: ReasonArg,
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
    /// The reason, for the audit log.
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

/// Parses the score of one criterion, such as `right=mostly` or `proof=2.5`.
pub fn parse_mark(text: &str) -> Result<MarkArg, String> {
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
