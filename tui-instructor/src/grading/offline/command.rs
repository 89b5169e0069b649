//! Runs `feedback upload`, which saves the scores, comments and files in a grading folder.
//!
//! Unchanged feedback is skipped. Changed feedback is first sent to the server as a preview, and nothing is saved if
//! the server would refuse any student's feedback, unless `--skip-bad-rows` is given. Running the command again saves
//! only the changes made since the last upload.

use std::collections::BTreeMap;

use lectern_client::{BadRow, Code, LocalFile, Reason};
use lectern_frontend::features::grading::score_parts::ScoreParts;
use lectern_frontend::features::json;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Error, Result, Session, output};
use lectern_frontend::text;
use lectern_grading::points;
use lectern_proto::v1;
use serde_json::{Value, json};

use super::sheet::Baseline;
use super::written::{EditedFeedback, FolderFeedback, read_feedback};
use super::{FetchedState, Layout};
use crate::gate::{self, Destination, File, Gate, Pass};
use crate::grading::grades::EXCUSED_NOTE;
use crate::grading::offline::args::{FeedbackCommand, UploadFeedbackArgs};

const MAX_BATCH_STUDENTS: usize = 200;
/// The maximum number of file uploads in one call. The server limits how many uploads each account can have open.
const MAX_BATCH_UPLOADS: usize = 10;
const MAX_BATCH_TEXT_BYTES: usize = 1 << 20;

pub async fn run(command: FeedbackCommand, session: &Session) -> Result<()> {
    let FeedbackCommand::Upload(args) = command;

    let layout = Layout::new(args.nbgrader.nbgrader.as_deref(), &args.assignment);
    // Keep the folder locked against other runs until everything is saved and recorded.
    let mut folder = super::open_existing(&args.dir, &layout, &args.assignment)?;
    let FolderFeedback { mut edited, untouched } = read_feedback(&args, &layout, folder.as_ref(), session).await?;
    let previewed = match preview(&args, &edited, session).await {
        Err(Error::Refused { rows, .. }) if args.skip_bad_rows && !rows.is_empty() => {
            preview_each(&args, &mut edited, session).await?
        }
        previewed => previewed?,
    };
    let pass = Box::pin(clear(&args, &edited, session)).await?;
    if args.preview {
        return show(&[previewed.changes, untouched].concat(), &previewed.other_changes, true, session);
    }
    let saved = save(&args, edited, previewed.changes, pass, session).await?;
    if let Some(folder) = &mut folder {
        // Record the state of unchanged feedback too. An interrupted upload may have saved that feedback on the server
        // without recording it in the folder.
        for (username, change) in &saved {
            let grade = change.after.clone().unwrap_or_default();
            FetchedState { attempt: grade.attempt, revision: grade.revision }.save(username, folder)?;
            if args.scores.is_none() {
                Baseline::from_grade(Some(&grade)).save(username, folder)?;
            }
        }
    }
    let saved: Vec<v1::FeedbackChange> = saved.into_iter().map(|(_, change)| change).collect();
    show(&[saved, untouched].concat(), &previewed.other_changes, false, session)
}

/// Fails if a feedback file is a solution or a hidden test that the instructor hasn't named.
async fn clear(args: &UploadFeedbackArgs, edited: &[EditedFeedback], session: &Session) -> Result<Pass> {
    let AssignmentRef { course, assignment } = &args.assignment;
    let mut local: Vec<LocalFile> = edited.iter().flat_map(|it| it.files.clone()).collect();
    local.retain(|file| !args.hand_out.contains(&file.name));
    local.sort_by(|a, b| a.name.cmp(&b.name));
    let files = File::read_all(&local)?;

    let gate = Gate::of_course(course, Some(assignment), &files, session).await?;
    // Feedback is no starter code, so the assignment's own solution counts too.
    let to = Destination { assignment: Some(""), from_ms: None };
    let mut review = gate.review(&files, to)?;
    review.accept_harmless();
    // That is what the task calls the student's own file, which has come back with the grader's notes.
    review.accept(|it| it.may_be_stub && it.file.to_lowercase().starts_with("solution."));
    review.pass(|first| format!("Remove it from the feedback, or add --hand-out {}", first.file))
}

fn request(args: &UploadFeedbackArgs, students: Vec<v1::StudentFeedback>) -> v1::GiveFeedbackRequest {
    v1::GiveFeedbackRequest {
        students,
        reason: args.reason.reason.clone(),
        keep_curve: true,
        ..args.assignment.request()
    }
}

/// Splits `rows` into batches that each fit in one call. `weight` returns a row's text size in bytes, and whether the
/// row has files to upload.
fn split_into_batches<T>(rows: Vec<T>, weight: impl Fn(&T) -> (usize, bool)) -> Vec<Vec<T>> {
    let mut batches: Vec<Vec<T>> = Vec::new();
    let (mut text_bytes, mut uploads) = (0, 0);
    for row in rows {
        let (bytes, has_upload) = weight(&row);
        (text_bytes, uploads) = (text_bytes + bytes, uploads + usize::from(has_upload));
        match batches.last_mut() {
            Some(batch)
                if batch.len() < MAX_BATCH_STUDENTS
                    && text_bytes <= MAX_BATCH_TEXT_BYTES
                    && uploads <= MAX_BATCH_UPLOADS =>
            {
                batch.push(row);
            }
            _ => {
                batches.push(vec![row]);
                (text_bytes, uploads) = (bytes, usize::from(has_upload));
            }
        }
    }
    batches
}

/// Returns the changes that saving would make. If the server would refuse any row, returns an error that lists all the
/// problems.
async fn preview(
    args: &UploadFeedbackArgs,
    edited: &[EditedFeedback],
    session: &Session,
) -> Result<v1::GiveFeedbackResponse> {
    let rows: Vec<v1::StudentFeedback> = edited.iter().map(|edited| edited.row.clone()).collect();
    let mut previewed = v1::GiveFeedbackResponse::default();
    let mut problems = Vec::new();
    for batch in split_into_batches(rows, |row| (row.feedback.as_ref().map_or(0, String::len), false)) {
        let preview_request = v1::PreviewFeedbackRequest { feedback: Some(request(args, batch)) };
        match session.call(preview_request).await {
            Ok(response) => append(&mut previewed, response),
            Err(Error::Refused { rows, .. }) if !rows.is_empty() => {
                problems.extend(rows.into_iter().map(locate_by_student));
            }
            Err(error) => return Err(error),
        }
    }
    if !args.extra_credit {
        problems.extend(previewed.changes.iter().filter_map(far_above_maximum));
    }
    if problems.is_empty() {
        return Ok(previewed);
    }
    let count = text::count(problems.len(), "student", "students");
    let refusal = Error::Refused {
        code: Code::InvalidArgument,
        reason: Reason::BadRows.as_str().into(),
        message: format!("the feedback for {count} has errors, so nothing was saved"),
        metadata: BTreeMap::new(),
        rows: problems,
    };
    Err(refusal.if_refused("correct them, or save the others with --skip-bad-rows"))
}

/// Returns a problem if the change gives a new score that looks like a percentage or a typo.
fn far_above_maximum(change: &v1::FeedbackChange) -> Option<BadRow> {
    let raw_score = |grade: &v1::Grade| ScoreParts::of_grade(grade).raw_score;
    let after = change.after.as_ref()?;
    let is_new = change.before.as_ref().map(raw_score) != Some(raw_score(after));
    if !is_new || !points::is_far_above(raw_score(after), after.points_possible) {
        return None;
    }

    let [score, possible] = [raw_score(after), after.points_possible].map(text::points);
    let message = format!("{score} is far above the maximum of {possible}; if that is meant, add --extra-credit");
    Some(BadRow { location: change.student.as_ref()?.username.clone(), message })
}

/// Replaces a row's line number with the student that its message starts with. The server counts the rows of one call,
/// so its number isn't a line of the grader's file.
fn locate_by_student(row: BadRow) -> BadRow {
    match row.message.split_once(": ") {
        Some((student, problem)) => BadRow { location: student.into(), message: problem.into() },
        None => row,
    }
}

/// Previews the feedback for one student at a time. If the server would refuse a student's feedback, prints a warning
/// and removes that student from `edited`.
async fn preview_each(
    args: &UploadFeedbackArgs,
    edited: &mut Vec<EditedFeedback>,
    session: &Session,
) -> Result<v1::GiveFeedbackResponse> {
    let mut previewed = v1::GiveFeedbackResponse::default();
    for student in std::mem::take(edited) {
        match preview(args, std::slice::from_ref(&student), session).await {
            Ok(response) => {
                append(&mut previewed, response);
                edited.push(student);
            }
            Err(Error::Refused { rows, .. }) if !rows.is_empty() => {
                output::note(&format!("Left out: {}: {}", student.row.user, rows[0].message));
            }
            Err(error) => return Err(error),
        }
    }
    Ok(previewed)
}

fn append(all: &mut v1::GiveFeedbackResponse, more: v1::GiveFeedbackResponse) {
    all.changes.extend(more.changes);
    all.other_changes.extend(more.other_changes);
}

/// Saves the feedback that the preview reported as changed. Returns each student's outcome, paired with that student's
/// name in the grading folder.
async fn save(
    args: &UploadFeedbackArgs,
    edited: Vec<EditedFeedback>,
    previewed: Vec<v1::FeedbackChange>,
    pass: Pass,
    session: &Session,
) -> Result<Vec<(String, v1::FeedbackChange)>> {
    let (mut changes, mut to_save) = (Vec::new(), Vec::new());
    for (edited, change) in edited.into_iter().zip(previewed) {
        if change.changed {
            to_save.push((edited, change));
        } else {
            changes.push((edited.row.user, change));
        }
    }
    let has_upload = |edited: &EditedFeedback, change: &v1::FeedbackChange| {
        let after = change.after.as_ref().map_or_default(|grade| &grade.feedback_files[..]);
        // A file without an id hasn't been uploaded to the server yet.
        !edited.files.is_empty() && after.iter().any(|file| file.file_id.is_empty())
    };
    for batch in split_into_batches(to_save, |(edited, change)| {
        (edited.row.feedback.as_ref().map_or(0, String::len), has_upload(edited, change))
    }) {
        let mut rows = Vec::new();
        for (edited, change) in batch {
            let mut row = edited.row.clone();
            if has_upload(&edited, &change) {
                let course = &args.assignment.course;
                row.upload_id = gate::upload(course, &row.user, &edited.files, pass, session).await?;
            }
            rows.push(row);
        }
        let names: Vec<String> = rows.iter().map(|row| row.user.clone()).collect();
        changes.extend(names.into_iter().zip(session.call(request(args, rows)).await?.changes));
    }
    Ok(changes)
}

/// Prints the changes, either as a preview or as saved. `others` are the scores that gain or lose late days.
fn show(changes: &[v1::FeedbackChange], others: &[v1::GradeChange], preview: bool, session: &Session) -> Result<()> {
    let mut changes: Vec<&v1::FeedbackChange> = changes.iter().collect();
    changes.sort_by_cached_key(|change| change.student.clone().unwrap_or_default().username);
    let value = json!({
        "preview": preview,
        "changes": changes.iter().map(|change| to_json(change)).collect::<Value>(),
        "other_changes": others.iter().map(other_to_json).collect::<Value>(),
    });
    session.show(value, || {
        let differing: Vec<&&v1::FeedbackChange> = changes.iter().filter(|change| change.changed).collect();
        let (count, same) = (differing.len(), changes.len() - differing.len());
        if count == 0 {
            let students = text::count(same, "student", "students");
            return format!("Nothing to save: the feedback for {students} is unchanged.");
        }
        let rows = differing.iter().map(|change| {
            let (before, after) = (change.before.as_ref(), change.after.clone().unwrap_or_default());
            let score = |grade: Option<&v1::Grade>| grade.map_or_else(|| "–".into(), |grade| text::points(grade.score));
            let files: Vec<&str> = after.feedback_files.iter().map(|file| &*file.name).collect();
            let student = change.student.clone().unwrap_or_default();
            let first_line = text::clean(after.feedback.lines().next().unwrap_or_default());
            vec![
                student.username,
                format!("{} → {}", score(before), score(Some(&after))),
                remarks(before, &after),
                first_line,
                files.join(", "),
            ]
        });
        let table = text::table(&["student", "score", "", "feedback", "files"], rows, "");
        let head = if preview { "Nothing was saved yet. To save:" } else { "Saved:" };
        let others: String = others.iter().map(describe_other).collect();
        format!("{table}\n\n{others}{head} {}; {same} unchanged.", text::count(count, "student", "students"))
    })
}

/// Returns a line about other work that gains or loses late days.
fn describe_other(change: &v1::GradeChange) -> String {
    let username = change.student.as_ref().map_or("", |student| &student.username);
    let [before, after] = [change.before, change.after].map(|score| score.map_or_else(|| "–".into(), text::points));
    format!("Late days move, so {username}'s score for {} changes too: {before} → {after}.\n", change.assignment_slug)
}

fn other_to_json(change: &v1::GradeChange) -> Value {
    json!({
        "student": json::person(change.student.as_ref()), "assignment": change.assignment_slug,
        "before": change.before.map(text::points), "after": change.after.map(text::points),
    })
}

/// Returns notes on a new score: whether it is for another attempt, and its parts.
fn remarks(before: Option<&v1::Grade>, after: &v1::Grade) -> String {
    let mut remarks = Vec::new();
    if let Some(before) = before
        && ![0, after.attempt].contains(&before.attempt)
    {
        remarks.push(format!("for attempt {} instead of {}", after.attempt, before.attempt));
    }

    let parts = ScoreParts::of_grade(after);
    if !parts.is_plain() {
        remarks.push(parts.to_string());
    }

    if after.excused {
        remarks.push(EXCUSED_NOTE.into());
    }
    remarks.join(", ")
}

fn to_json(change: &v1::FeedbackChange) -> Value {
    let grade = |grade: Option<&v1::Grade>| match grade {
        None => Value::Null,
        Some(grade) => json!({
            "score": text::points(grade.score), "entered_score": text::points(grade.entered_score),
            "raw_score": text::points(ScoreParts::of_grade(grade).raw_score), "curve_points": text::points(grade.curve_points),
            "points_deducted": text::points(grade.points_deducted), "feedback": grade.feedback, "attempt": grade.attempt,
            "posted": grade.posted, "files": grade.feedback_files.iter().map(|file| {
                json!({"name": file.name, "size": file.size, "digest": json::digest(&file.digest)})
            }).collect::<Value>(),
        }),
    };
    json!({
        "student": json::person(change.student.as_ref()), "changed": change.changed,
        "before": grade(change.before.as_ref()), "after": grade(change.after.as_ref()),
    })
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    #[test]
    fn remarks_mention_changed_attempt_and_deduction() {
        let grade = |attempt, points_deducted| v1::Grade {
            attempt,
            points_deducted,
            entered_score: 9 * POINT,
            ..v1::Grade::default()
        };
        assert_eq!(
            remarks(Some(&grade(1, 0)), &grade(2, POINT)),
            "for attempt 2 instead of 1, raw score 9, late penalty 1"
        );
        assert_eq!(remarks(Some(&grade(0, 0)), &grade(1, 0)), "");
        assert_eq!(remarks(None, &grade(1, 0)), "");
    }

    #[test]
    fn other_work_is_named_with_both_scores() {
        let change = v1::GradeChange {
            student: Some(v1::PersonRef { username: "cy".into(), ..v1::PersonRef::default() }),
            assignment_slug: "hw2".into(),
            before: Some(90 * POINT),
            after: Some(100 * POINT),
            ..v1::GradeChange::default()
        };
        assert_eq!(describe_other(&change), "Late days move, so cy's score for hw2 changes too: 90 → 100.\n");
    }

    #[test]
    fn each_batch_fits_in_one_call() {
        let sizes = |rows: Vec<(usize, bool)>| -> Vec<usize> {
            split_into_batches(rows, |row| *row).iter().map(Vec::len).collect()
        };
        assert_eq!(sizes(vec![(0, false); 450]), [200, 200, 50]);
        assert_eq!(sizes(vec![(0, true); 25]), [10, 10, 5]);
        assert_eq!(sizes(vec![(MAX_BATCH_TEXT_BYTES / 2, false); 3]), [2, 1]);
        assert!(sizes(Vec::new()).is_empty());
    }
}
