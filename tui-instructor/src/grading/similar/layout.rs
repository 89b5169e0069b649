//! The layout of the folder that is exported for JPlag.
//!
//! ```text
//! submissions/ada/main.py                 a folder for each submission
//! starter/main.py                         what the assignment hands out, which is no similar passage
//! earlier/cs101-f25_hw1/grace/main.py     an earlier term
//! ```

use std::collections::BTreeSet;

use lectern_frontend::files::safe_filename;
use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;

/// The folder for the submissions to compare.
pub const SUBMISSIONS: &str = "submissions";
/// The folder for the assignment's starter files.
pub const STARTER: &str = "starter";
/// The folder for submissions from earlier terms.
pub const EARLIER: &str = "earlier";

/// Returns the folder that the work is exported to, unless the user names one.
pub fn default_dir(assignment: &AssignmentRef) -> String {
    format!("similar-{}-{}", assignment.course, assignment.assignment)
}

/// Returns the folder name for an earlier term's assignment. The `_` separator is unambiguous because slugs can't
/// contain it.
pub fn earlier_folder(assignment: &AssignmentRef) -> String {
    format!("{}_{}", assignment.course, assignment.assignment)
}

/// Returns the submissions to compare, each with its folder name. A team gets only one folder.
///
/// Folders are named by username. If `without_names` is set, the folders are numbered in order of submission instead.
pub fn folders(rows: &[v1::SubmissionSummary], without_names: bool) -> Vec<(String, &v1::SubmissionSummary)> {
    let mut teams = BTreeSet::new();
    let is_first =
        |row: &&v1::SubmissionSummary| row.team.as_ref().is_none_or(|team| teams.insert(team.team_id.clone()));
    let mut rows: Vec<&v1::SubmissionSummary> = rows.iter().filter(|row| row.attempts > 0).filter(is_first).collect();
    if without_names {
        rows.sort_by_key(|row| (row.submitted_at_ms, username(row)));
    }
    let name = |number: usize, row: &v1::SubmissionSummary| {
        if without_names { format!("student-{number}") } else { safe_filename::component(username(row)) }
    };
    (1..).zip(rows).map(|(number, row)| (name(number, row), row)).collect()
}

/// Returns the submitter's username, or the anonymous number that replaces it while names are hidden.
pub fn username(row: &v1::SubmissionSummary) -> &str {
    row.submitter.as_ref().map_or_default(|person| &*person.username)
}

/// Identifies a compared submission. It is parsed from the submission's name in a JPlag result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ComparedSubmission {
    /// The earlier term's assignment that the submission belongs to, or `None` for the current assignment.
    pub earlier: Option<AssignmentRef>,
    pub folder: String,
}

impl ComparedSubmission {
    /// Parses a name such as `ada`, `submissions/ada` or `cs101-f25_hw1/grace`. If JPlag compared submissions from
    /// several parent folders, each name includes its parent folder.
    pub fn parse(name: &str) -> Self {
        let name = name.replace('\\', "/");
        let (outer, folder) = name.rsplit_once('/').unwrap_or(("", &name));
        let earlier = outer.rsplit('/').next().and_then(|outer| outer.split_once('_'));
        let earlier = earlier.map(|(course, assignment)| AssignmentRef::new(course, assignment));
        Self { earlier, folder: folder.to_owned() }
    }
}

impl std::fmt::Display for ComparedSubmission {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match &self.earlier {
            Some(earlier) => write!(out, "{} ({earlier})", self.folder),
            None => out.write_str(&self.folder),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(username: &str, submitted_at_ms: i64, team: Option<&str>) -> v1::SubmissionSummary {
        v1::SubmissionSummary {
            submitter: Some(v1::PersonRef { username: username.into(), ..v1::PersonRef::default() }),
            attempts: 1,
            submitted_at_ms: Some(submitted_at_ms),
            team: team.map(|id| v1::Team { team_id: id.into(), ..v1::Team::default() }),
            ..v1::SubmissionSummary::default()
        }
    }

    /// With `without_names`, folders are numbered instead of named.
    #[test]
    fn each_student_or_team_gets_one_folder() {
        let not_submitted = v1::SubmissionSummary { attempts: 0, ..row("eve", 0, None) };
        let rows = [row("ada", 3, None), row("bob", 2, Some("t")), row("cyd", 2, Some("t")), not_submitted];
        let names = |without: bool| folders(&rows, without).into_iter().map(|(name, _)| name).collect::<Vec<_>>();
        assert_eq!(names(false), ["ada", "bob"]);
        assert_eq!(names(true), ["student-1", "student-2"]);
        assert_eq!(username(folders(&rows, true)[0].1), "bob");
    }

    #[test]
    fn parses_jplag_submission_names() {
        for name in ["ada", "submissions/ada", "submissions\\ada"] {
            assert_eq!(
                ComparedSubmission::parse(name),
                ComparedSubmission { earlier: None, folder: "ada".into() },
                "{name}"
            );
        }
        let earlier = AssignmentRef::new("cs101-f25", "hw1");
        let parsed = ComparedSubmission::parse(&format!("{}/grace", earlier_folder(&earlier)));
        assert_eq!(parsed.to_string(), "grace (cs101-f25/hw1)");
        assert_eq!(parsed.earlier, Some(earlier));
    }
}
