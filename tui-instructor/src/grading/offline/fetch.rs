//! Saves each student's work on an assignment in its own folder.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use futures_util::future::try_join;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use jiff::Timestamp;
use lectern_client::Destination;
use lectern_frontend::features::courses::mirror_dir::{Content, MirrorDir, MirrorFile, SyncOutcome};
use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::files::safe_filename;
use lectern_frontend::session::args::{AssignmentRef, ForceArg};
use lectern_frontend::session::{Change, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1;

use super::sheet::{Baseline, Sheet};
use super::{FetchedState, GRADES, Layout, TIMESTAMP};
use crate::ui::records::summaries;

const MAX_CONCURRENT_REQUESTS: usize = 4;

/// Saves the attempt that counts for each student. Fetching again adds new work and removes work that no longer counts.
/// Files that were edited locally are kept.
#[derive(Clone, Debug, PartialEq)]
pub struct Download {
    pub assignment: AssignmentRef,
    pub dir: PathBuf,
    /// Whether to replace files that were edited locally.
    pub force: bool,
    /// Selects nbgrader's layout. Holds the assignment's name there, or is empty for its slug.
    pub nbgrader: Option<String>,
    /// Whether each student's folder also becomes a git repository.
    pub with_history: bool,
    /// Limits which students are added. Students who are already in the folder are always updated.
    pub section: Option<String>,
}

#[derive(Default)]
pub struct Downloaded {
    /// The number of students who have submitted.
    pub students: usize,
    /// What happened to each file.
    pub files: Vec<(String, SyncOutcome)>,
    /// The changes since the last download that a grader should know about.
    pub warnings: Vec<String>,
}

impl Download {
    /// Creates a download of all students' work in the plain layout.
    pub fn new(assignment: AssignmentRef, dir: PathBuf) -> Self {
        Self { assignment, dir, force: false, nbgrader: None, with_history: false, section: None }
    }
}

impl Change for Download {
    type Output = Downloaded;

    async fn apply(self, session: &Session) -> Result<Downloaded> {
        let Self { ref assignment, dir, force, nbgrader, with_history, section } = self;
        let layout = Layout::new(nbgrader.as_deref(), assignment);
        let section = SectionArg { section };
        section.require_names(assignment, session).await?;
        let (section, mut rows) =
            try_join(section.load(&assignment.course, session), summaries(assignment, false, session)).await?;
        let mut folder = super::open(&dir, &layout, assignment)?;
        if let Some(section) = section {
            // Also keep students of other sections who are already in the folder. Otherwise the sync would delete their
            // files.
            let is_in_folder = |student: &v1::PersonRef| FetchedState::load(&student.username, &folder).is_some();
            rows.retain(|row| {
                section.contains(row.submitter.as_ref()) || row.submitter.as_ref().is_some_and(is_in_folder)
            });
        }
        let submissions = fetch_submissions(assignment, &rows, session).await?;
        for work in submissions.iter().filter(|_| with_history) {
            let student = work.submitter.clone().unwrap_or_default();
            let dir = dir.join(layout.submission_dir(&student.username));
            lectern_frontend::git::save_history(assignment, &student.user_id, work.attempt, &dir, session).await?;
        }
        let wanted: Vec<MirrorFile> = submissions.iter().flat_map(|work| submission_files(work, &layout)).collect();
        let files = folder.sync(wanted, ForceArg { force }, session).await?;
        if matches!(layout, Layout::Plain) {
            fill_sheet(&dir.join(GRADES), &rows, &mut folder)?;
        }
        Ok(Downloaded { students: submissions.len(), files, warnings: record_fetched_states(&rows, &mut folder)? })
    }
}

/// Fetches the attempt that counts for each student who has submitted, in the order of `rows`.
pub async fn fetch_submissions(
    assignment: &AssignmentRef,
    rows: &[v1::SubmissionSummary],
    session: &Session,
) -> Result<Vec<v1::Submission>> {
    session.require_token()?;
    let client = session.client();
    let mut calls = Vec::new();
    for row in rows.iter().filter(|row| row.attempts > 0) {
        calls.push(client.call(v1::GetSubmissionRequest {
            user: row.submitter.as_ref().map_or_default(|person| person.user_id.clone()),
            attempt: row.counted.map_or(0, |counted| counted.attempt),
            ..assignment.request()
        }));
    }

    let responses: Vec<_> = stream::iter(calls).buffered(MAX_CONCURRENT_REQUESTS).try_collect().await?;
    Ok(responses.into_iter().filter_map(|response| response.submission).collect())
}

/// Returns the files to write for a submission: its uploaded files, its text and comment, and nbgrader's timestamp if
/// needed.
fn submission_files(submission: &v1::Submission, layout: &Layout) -> Vec<MirrorFile> {
    let username = submission.submitter.as_ref().map_or_default(|person| &*person.username);
    let dir = layout.submission_dir(username);
    let mut taken = BTreeSet::new();
    let mut new_file = |name: String, content: Content| {
        let path = unique_name(&name, &mut taken);
        MirrorFile { path: format!("{dir}/{path}"), content }
    };
    let mut files = Vec::new();
    if matches!(layout, Layout::Nbgrader(_)) {
        files.push(new_file(
            TIMESTAMP.into(),
            Content::Bytes(nbgrader_timestamp(submission.submitted_at_ms).into_bytes()),
        ));
    }
    files.extend(
        submission.files.iter().map(|file| new_file(safe_filename::path(&file.name), Content::Stored(file.clone()))),
    );
    for (name, text) in [("answer.txt", &submission.text), ("comment.txt", &submission.comment)] {
        if !text.is_empty() {
            files.push(new_file(name.into(), Content::Bytes(text.clone().into_bytes())));
        }
    }
    files
}

/// Returns `name`, or a numbered variant such as `answer-2.txt` if `name` is already in `taken` (ignoring case). Adds
/// the result to `taken`.
fn unique_name(name: &str, taken: &mut BTreeSet<String>) -> String {
    let (stem, extension) =
        name.rsplit_once('.').map_or((name, String::new()), |(stem, extension)| (stem, format!(".{extension}")));
    let others = (2..).map(|number| format!("{stem}-{number}{extension}"));
    let free = std::iter::once(name.to_owned()).chain(others).find(|name| taken.insert(name.to_lowercase()));
    free.unwrap_or_else(|| unreachable!("some numeric suffix is always free"))
}

/// Formats a time in nbgrader's format, such as `2026-10-12 21:58:23.948000 UTC`.
fn nbgrader_timestamp(ms: i64) -> String {
    let time = Timestamp::from_millisecond(ms).unwrap_or_default();
    time.strftime("%Y-%m-%d %H:%M:%S.%6f UTC").to_string()
}

/// Adds missing students to `grades.csv`, and updates the rows that the grader hasn't edited.
fn fill_sheet(path: &Path, rows: &[v1::SubmissionSummary], folder: &mut MirrorDir) -> Result<()> {
    let destination = Destination::at(path)?;
    let mut sheet = if destination.exists() { Sheet::read(path)? } else { Sheet::default() };
    let before = sheet.clone();
    for row in rows {
        let person = row.submitter.clone().unwrap_or_default();
        let current = Baseline::from_grade(row.grade.as_ref());
        let baseline = Baseline::load(&person.username, folder);
        if sheet.update_row(&person, &current, baseline.as_ref()) {
            current.save(&person.username, folder)?;
        }
    }
    if sheet == before && destination.exists() { Ok(()) } else { destination.write(&sheet.to_csv(), true) }
}

/// Records each student's current attempt and grade revision as the base for the next upload. Returns warnings about
/// changes since the last fetch.
fn record_fetched_states(rows: &[v1::SubmissionSummary], folder: &mut MirrorDir) -> Result<Vec<String>> {
    let mut warnings = Vec::new();
    for row in rows {
        let username = row.submitter.clone().unwrap_or_default().username;
        if let Some(before) = FetchedState::load(&username, folder) {
            let changes = change_warnings(row, before, Baseline::load(&username, folder).as_ref());
            warnings.extend(changes.iter().map(|change| format!("{username} {change}")));
        }
        FetchedState::current(row).save(&username, folder)?;
    }
    Ok(warnings)
}

/// Returns warnings about changes since the last fetch. One warning reports a new attempt. Another reports a new grade
/// that wasn't written to the sheet because the grader had edited the student's row.
fn change_warnings(row: &v1::SubmissionSummary, before: FetchedState, baseline: Option<&Baseline>) -> Vec<String> {
    let now = FetchedState::current(row);
    let resubmitted = (before.attempt != now.attempt && before.attempt > 0).then(|| {
        format!(
            "submitted again: the folder now has attempt {} instead of attempt {}, and a score in {GRADES} counts for \
             it",
            now.attempt, before.attempt
        )
    });
    let is_in_sheet = baseline == Some(&Baseline::from_grade(row.grade.as_ref()));
    let graded = row.grade.as_ref().filter(|grade| grade.revision != before.revision && !is_in_sheet).map(|grade| {
        let score = text::points(grade.entered_score - grade.curve_points);
        format!("was graded in the meantime ({score}); your score in {GRADES} would replace that grade")
    });
    resubmitted.into_iter().chain(graded).collect()
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    fn submission(files: &[&str]) -> v1::Submission {
        let submitter = v1::PersonRef { username: "ada".into(), ..v1::PersonRef::default() };
        v1::Submission {
            submitter: Some(submitter),
            files: files.iter().map(|name| v1::FileRef { name: (*name).into(), ..v1::FileRef::default() }).collect(),
            text: "words".into(),
            comment: "a note".into(),
            submitted_at_ms: 1_422_917_903_948,
            ..v1::Submission::default()
        }
    }

    fn paths(files: &[&str], layout: &Layout) -> Vec<String> {
        super::submission_files(&submission(files), layout).into_iter().map(|file| file.path).collect()
    }

    #[test]
    fn text_and_comment_never_overwrite_submitted_files() {
        let actual = paths(&["src/a.c", "answer.txt", "con.txt"], &Layout::Plain);
        assert_eq!(actual[..2], ["ada/src/a.c", "ada/answer.txt"]);
        assert!(actual[2].starts_with("ada/con~"), "{actual:?}");
        assert_eq!(actual[3..], ["ada/answer-2.txt", "ada/comment.txt"]);
    }

    #[test]
    fn warns_if_grade_was_set_since_last_fetch() {
        let grade = v1::Grade { entered_score: 9 * POINT, attempt: 1, revision: 2, ..v1::Grade::default() };
        let counted = v1::Counted { attempt: 1, ..v1::Counted::default() };
        let row =
            v1::SubmissionSummary { grade: Some(grade), counted: Some(counted), ..v1::SubmissionSummary::default() };
        let warnings = |revision, baseline: &Baseline| {
            change_warnings(&row, FetchedState { attempt: 1, revision }, Some(baseline))
        };
        let mine = Baseline::default();
        assert!(warnings(1, &mine)[0].starts_with("was graded in the meantime (9);"), "{:?}", warnings(1, &mine));
        assert!(warnings(2, &mine).is_empty(), "an already fetched revision gives no warning");
        assert!(
            warnings(1, &Baseline::from_grade(row.grade.as_ref())).is_empty(),
            "a grade already in the sheet gives no warning"
        );
    }

    #[test]
    fn nbgrader_layout_has_nested_paths_and_timestamp() {
        let actual = paths(&["problem1.ipynb", "timestamp.txt"], &Layout::Nbgrader("ps1".into()));
        let names = ["timestamp.txt", "problem1.ipynb", "timestamp-2.txt", "answer.txt", "comment.txt"];
        assert_eq!(actual, names.map(|name| format!("submitted/ada/ps1/{name}")));
        assert_eq!(nbgrader_timestamp(1_422_917_903_948), "2015-02-02 22:58:23.948000 UTC");
    }

    #[test]
    fn username_cannot_clash_with_feedback_dir() {
        assert_eq!(Layout::Plain.submission_dir("feedback"), "feedback~");
        assert_eq!(Layout::Plain.feedback_dir("feedback"), "feedback/feedback~");
    }
}
