//! Finds the grader's edits in a grading folder, by comparing the folder's contents with the values that
//! `submission download` wrote.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use lectern_client::{LocalFile, Reason, declare, walk_directory};
use lectern_frontend::features::courses::mirror_dir::MirrorDir;
use lectern_frontend::features::coursework::{assignment, submission};
use lectern_frontend::session::{Error, Result, Session, output};
use lectern_proto::v1;

use super::sheet::{Baseline, Marks, Sheet};
use super::teams::TeamScores;
use super::{FEEDBACK, FetchedState, GRADES, Layout, TIMESTAMP};
use crate::grading::offline::args::UploadFeedbackArgs;
use crate::ui::records::summaries;

/// The prefix of a student's pseudonym during anonymous grading. Real usernames can't contain `~`.
const PSEUDONYM_PREFIX: &str = "anon~";

/// The advice appended to the error message when the folder contains mistakes.
const NOTHING_SAVED: &str = "nothing was saved. Correct this, or save the others with --skip-bad-rows";

pub(super) struct FolderFeedback {
    pub(super) edited: Vec<EditedFeedback>,
    /// Students whose feedback the grader hasn't edited.
    pub(super) untouched: Vec<v1::FeedbackChange>,
}

/// One student's feedback to upload, with its local files.
pub(super) struct EditedFeedback {
    pub(super) row: v1::StudentFeedback,
    pub(super) files: Vec<LocalFile>,
}

/// Reads the feedback of every student who has a score, comment or feedback files in the folder.
pub(super) async fn read_feedback(
    args: &UploadFeedbackArgs,
    layout: &Layout,
    folder: Option<&MirrorDir>,
    session: &Session,
) -> Result<FolderFeedback> {
    let found = assignment::get(&args.assignment, session).await?;
    let possible = found.settings.map_or(0, |settings| settings.points_possible);
    let (mut marks, skipped) = read_marks(args, layout, possible)?;
    let rows = summaries(&args.assignment, false, session).await?;
    let named = resolve_names(args, &rows, &marks, session).await?;
    let scored = named.iter().filter_map(|(username, row)| Some((*row, marks.get(username)?.score?)));
    let team_scores = TeamScores::new(scored, &rows);

    let (mut edited, mut untouched, mut student_dirs) = (Vec::new(), Vec::new(), Vec::new());
    for (username, row) in named {
        student_dirs.push(super::student_dir_name(&username));
        let mut marks = marks.remove(&username).unwrap_or_default();
        if skipped.contains(&username) {
            continue;
        }
        marks.score = marks.score.or_else(|| team_scores.for_member(row));

        let files = feedback_files(row, &args.dir.join(layout.feedback_dir(&username)), layout)?;
        if marks.is_empty() && files.is_none() {
            continue;
        }
        let sheet = folder.filter(|_| args.scores.is_none());
        let baseline = sheet.and_then(|folder| Baseline::load(&username, folder));
        let fetched = folder.and_then(|folder| FetchedState::load(&username, folder));
        let (marks, fetched) = edits_since_fetch(row, marks, baseline, fetched);
        warn_if_other_attempt(row, fetched.attempt);
        if marks.is_empty() && files.is_none() {
            let (student, grade) = (row.submitter.clone(), row.grade.clone());
            untouched.push(v1::FeedbackChange { student, before: grade.clone(), after: grade, changed: false });
        } else {
            edited.push(EditedFeedback::new(username, fetched, marks, files).await?);
        }
    }
    reject_unknown_students(args, &student_dirs, marks.keys(), folder)?;
    for username in ungraded_teammates(&rows, &edited) {
        output::note(&format!("{username} has no score yet, unlike their team; fill in their row too"));
    }
    if edited.is_empty() && untouched.is_empty() {
        let dir = args.dir.display();
        return Err(Error::local_file(format!(
            "{dir} contains neither scores ({GRADES}) nor files ({FEEDBACK}/USERNAME/)"
        )));
    }
    Ok(FolderFeedback { edited, untouched })
}

/// Maps the names used in the folder to students. A folder that was fetched during anonymous grading still uses
/// pseudonyms after the real names are revealed. Pseudonyms are therefore looked up on the server.
async fn resolve_names<'a>(
    args: &UploadFeedbackArgs,
    rows: &'a [v1::SubmissionSummary],
    marks: &BTreeMap<String, Marks>,
    session: &Session,
) -> Result<BTreeMap<String, &'a v1::SubmissionSummary>> {
    let username = |row: &v1::SubmissionSummary| row.submitter.clone().unwrap_or_default().username;
    let mut named: BTreeMap<String, &v1::SubmissionSummary> = rows.iter().map(|row| (username(row), row)).collect();
    let folders = std::fs::read_dir(args.dir.join(FEEDBACK)).into_iter().flatten().flatten();
    let folders = folders.map(|entry| entry.file_name().to_string_lossy().into_owned());
    let is_unresolved = |name: &String| name.starts_with(PSEUDONYM_PREFIX) && !named.contains_key(name);
    let pseudonyms: BTreeSet<String> = marks.keys().cloned().chain(folders).filter(is_unresolved).collect();
    for pseudonym in pseudonyms {
        match submission::get(&args.assignment, &pseudonym, 0, session).await {
            Ok(work) => {
                let student_row = rows.iter().find(|row| row.submitter == work.submitter);
                let Some(row) = student_row else { continue };

                // With two entries, the student would get their team's score twice.
                let name = username(row);
                if !marks.contains_key(&name) && !args.dir.join(FEEDBACK).join(&name).exists() {
                    named.remove(&name);
                }
                named.insert(pseudonym, row);
            }
            // No student has this pseudonym.
            Err(error) if error.is_refused_for(Reason::NotFound) || error.is_refused_for(Reason::WrongState) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(named)
}

impl EditedFeedback {
    async fn new(user: String, fetched: FetchedState, marks: Marks, files: Option<Vec<LocalFile>>) -> Result<Self> {
        let replace_files = files.is_some();
        let files = files.unwrap_or_default();
        let row = v1::StudentFeedback {
            user,
            attempt: fetched.attempt,
            base_revision: fetched.revision,
            score: marks.score,
            feedback: marks.feedback,
            replace_files,
            files: declare(&files, &|_| {}).await?,
            upload_id: String::new(),
        };
        Ok(Self { row, files })
    }
}

/// Returns the edits that the grader made since the sheet was written. Also returns the attempt and grade revision that
/// the edits are based on.
///
/// If the grader didn't edit the score, the returned attempt is the one that is already graded.
/// Feedback alone doesn't move a grade to another attempt.
fn edits_since_fetch(
    row: &v1::SubmissionSummary,
    marks: Marks,
    baseline: Option<Baseline>,
    fetched: Option<FetchedState>,
) -> (Marks, FetchedState) {
    let marks = marks.changed_from(&baseline.unwrap_or_else(|| Baseline::from_grade(row.grade.as_ref())));
    let fetched = fetched.unwrap_or_else(|| FetchedState::current(row));
    match &row.grade {
        Some(grade) if marks.score.is_none() => (marks, FetchedState { attempt: grade.attempt, ..fetched }),
        _ => (marks, fetched),
    }
}

/// Returns the students who stay ungraded although the upload gives a score to somebody in their team.
fn ungraded_teammates<'a>(rows: &'a [v1::SubmissionSummary], edited: &[EditedFeedback]) -> Vec<&'a str> {
    let with_score = edited.iter().filter(|edit| edit.row.score.is_some());
    let scored: BTreeSet<&str> = with_score.map(|edit| edit.row.user.as_str()).collect();
    let mut scored_teams = BTreeSet::new();
    let mut ungraded = Vec::new();
    for row in rows {
        let (Some(student), Some(team)) = (&row.submitter, &row.team) else { continue };
        if scored.contains(student.username.as_str()) {
            scored_teams.insert(&team.team_id);
        } else if row.grade.is_none() {
            ungraded.push((&team.team_id, student.username.as_str()));
        }
    }
    ungraded.retain(|(team, _)| scored_teams.contains(team));
    ungraded.into_iter().map(|(_, username)| username).collect()
}

/// Warns if the feedback is not for the attempt that needs grading.
fn warn_if_other_attempt(row: &v1::SubmissionSummary, attempt: u32) {
    let waiting = FetchedState::current(row).attempt;
    if attempt > 0 && attempt != waiting && row.state() == v1::WorkflowState::Submitted {
        let username = row.submitter.clone().unwrap_or_default().username;
        output::note(&format!(
            "{username}: this feedback is for attempt {attempt}, but attempt {waiting} is the one to grade"
        ));
    }
}

/// Returns the marks by username, and the usernames whose rows are skipped because of mistakes.
fn read_marks(
    args: &UploadFeedbackArgs,
    layout: &Layout,
    possible: i64,
) -> Result<(BTreeMap<String, Marks>, BTreeSet<String>)> {
    let path = match &args.scores {
        Some(sheet) => sheet.clone(),
        None if args.dir.is_file() => args.dir.clone(),
        None => args.dir.join(GRADES),
    };
    if args.scores.is_none() && !path.exists() {
        if args.dir.join("gradebook.db").exists() {
            output::note(&format!("{} can't be read; create {GRADES} from it with `nbgrader export`", "gradebook.db"));
        }
        return Ok((BTreeMap::new(), BTreeSet::new()));
    }
    let assignment_name = match layout {
        Layout::Plain => &args.assignment.assignment,
        Layout::Nbgrader(name) => name,
    };
    let sheet = Sheet::read(&path)?;
    if let Some(unread) = sheet.describe_unread_columns() {
        output::note(&format!(
            "{}: {unread}; scores go in a column `score`, and comments in `feedback`",
            path.display()
        ));
    }

    let (marks, mistakes) = sheet.marks(assignment_name, possible);
    let (skipped, messages): (BTreeSet<String>, Vec<String>) = mistakes.into_iter().unzip();
    if !messages.is_empty() && !args.skip_bad_rows {
        return Err(Error::local_file(format!("{}: {}; {NOTHING_SAVED}", path.display(), messages.join("; "))));
    }
    for message in messages {
        output::note(&format!("Left out: {message}"));
    }
    Ok((marks, skipped))
}

/// Returns a student's feedback files, or `None` if the files on the server should stay unchanged.
///
/// An empty folder means that the files on the server are removed. A missing folder leaves them unchanged. In the
/// nbgrader layout, `timestamp.txt` is skipped.
fn feedback_files(row: &v1::SubmissionSummary, folder: &Path, layout: &Layout) -> Result<Option<Vec<LocalFile>>> {
    if !folder.is_dir() {
        return Ok(None);
    }
    let walk = walk_directory(folder)?;
    if let Some(skipped) = walk.skipped.first() {
        let message =
            format!("{}: {}; remove it, or put the file itself there", skipped.path.display(), skipped.reason);
        return Err(Error::local_file(message));
    }
    let is_feedback = |file: &LocalFile| matches!(layout, Layout::Plain) || file.name != TIMESTAMP;
    let files: Vec<LocalFile> = walk.files.into_iter().filter(is_feedback).collect();
    let has_saved_files = row.grade.as_ref().is_some_and(|grade| !grade.feedback_files.is_empty());
    Ok((has_saved_files || !files.is_empty()).then_some(files))
}

/// Returns an error if the folder has feedback for somebody who isn't a student in the course. Without this check,
/// feedback under a mistyped name would be lost. Feedback for former students only causes a warning, and doesn't block
/// the upload.
fn reject_unknown_students<'a>(
    args: &UploadFeedbackArgs,
    known: &[String],
    unknown: impl Iterator<Item = &'a String>,
    folder: Option<&MirrorDir>,
) -> Result<()> {
    let sheet = args.scores.as_deref().unwrap_or(Path::new(GRADES)).display();
    let in_sheet = unknown.map(|username| (username.clone(), format!("`{username}` in {sheet}")));
    let entries = std::fs::read_dir(args.dir.join(FEEDBACK)).into_iter().flatten().flatten();
    let with_dir = entries.map(|entry| entry.path()).filter(|path| path.is_dir()).map(|path| {
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        (name, path.display().to_string())
    });
    let with_dir = with_dir.filter(|(name, _)| !name.starts_with('.') && !known.contains(name));
    let was_fetched = |username: &str| folder.is_some_and(|folder| FetchedState::load(username, folder).is_some());
    let (former, non_students): (BTreeMap<String, String>, BTreeMap<String, String>) =
        in_sheet.chain(with_dir).partition(|(username, _)| was_fetched(username));
    for username in former.keys() {
        output::note(&format!("{username} is no longer a student in this course; nothing is saved for them"));
    }
    if non_students.is_empty() {
        return Ok(());
    }
    let names = non_students.into_values().collect::<Vec<_>>().join(", ");
    if args.skip_bad_rows {
        output::note(&format!("Left out, as they are not among your students: {names}"));
        return Ok(());
    }
    Err(Error::local_file(format!("not among your students: {names}; {NOTHING_SAVED}")))
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    /// Returns a student who got 9 points for attempt 1 and then submitted attempt 2.
    fn graded_then_resubmitted() -> v1::SubmissionSummary {
        let grade = v1::Grade { entered_score: 9 * POINT, attempt: 1, revision: 1, ..v1::Grade::default() };
        let counted = v1::Counted { attempt: 2, ..v1::Counted::default() };
        v1::SubmissionSummary { grade: Some(grade), counted: Some(counted), ..v1::SubmissionSummary::default() }
    }

    #[test]
    fn finds_teammates_who_get_no_score() {
        let member = |username: &str, team: &str| v1::SubmissionSummary {
            submitter: Some(v1::PersonRef { username: username.into(), ..Default::default() }),
            team: Some(v1::Team { team_id: team.into(), ..Default::default() }),
            ..Default::default()
        };
        let graded = v1::SubmissionSummary { grade: Some(v1::Grade::default()), ..member("cy", "owls") };
        let rows = [member("ada", "owls"), member("bob", "owls"), graded, member("dee", "larks")];
        let row = v1::StudentFeedback { user: "bob".into(), score: Some(9 * POINT), ..Default::default() };

        assert_eq!(ungraded_teammates(&rows, &[EditedFeedback { row, files: Vec::new() }]), ["ada"]);
    }

    #[test]
    fn unedited_row_keeps_graded_attempt() {
        let row = graded_then_resubmitted();
        let (baseline, fetched) = (Baseline::from_grade(row.grade.as_ref()), FetchedState::current(&row));
        let marks = |points: i64| Marks { score: Some(points * POINT), feedback: None };
        let (untouched, state) = edits_since_fetch(&row, marks(9), Some(baseline.clone()), Some(fetched));
        assert!(untouched.is_empty() && state.attempt == 1);
        assert!(
            edits_since_fetch(&row, marks(9), None, None).0.is_empty(),
            "without a baseline, matching the stored grade is not an edit"
        );
        assert_eq!(edits_since_fetch(&row, marks(8), Some(baseline), Some(fetched)), (marks(8), fetched));
    }
}
