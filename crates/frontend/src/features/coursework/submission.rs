//! Fetches and prints submissions, and explains which attempt counts for the grade.

use lectern_client::Reason;
use lectern_proto::v1;
use serde_json::json;

use crate::features::courses::material;
use crate::features::coursework::transfer;
use crate::features::deadlines::lateness;
use crate::features::grading::rubric;
use crate::features::grading::score_parts::ScoreParts;
use crate::features::json;
use crate::files::archive;
use crate::session::args::{AssignmentRef, PagesArg};
use crate::session::{Error, Result, Session};
use crate::text;

/// Fetches an attempt by `user`, or by the caller if `user` is empty. Attempt 0 selects the attempt that counts.
pub async fn get(assignment: &AssignmentRef, user: &str, attempt: u32, session: &Session) -> Result<v1::Submission> {
    Ok(get_with_counted(assignment, user, attempt, session).await?.0)
}

/// Like `get`, but also returns which attempt counts.
pub async fn get_with_counted(
    assignment: &AssignmentRef,
    user: &str,
    attempt: u32,
    session: &Session,
) -> Result<(v1::Submission, v1::Counted)> {
    let request = v1::GetSubmissionRequest { user: user.into(), attempt, ..assignment.request() };
    let answer = session.call(request).await?;
    Ok((answer.submission.unwrap_or_default(), answer.counted.unwrap_or_default()))
}

/// Prints all attempts and unfinished uploads of `user`, or of the caller if `user` is empty.
pub async fn print_attempts(assignment: &AssignmentRef, user: &str, session: &Session) -> Result<()> {
    let v1::ListAttemptsResponse { attempts, pledges, counted, .. } = attempts(assignment, user, session).await?;
    let value = json!({
        "attempts": attempts.iter().map(json::submission).collect::<Vec<_>>(),
        "pledges": pledges.iter().map(json::pledge).collect::<Vec<_>>(), "counted": json::counted(counted.as_ref()),
    });
    session.show(value, || {
        let mut blocks: Vec<String> = attempts.iter().map(describe).collect();
        let student = if user.is_empty() { "you" } else { "the student" };
        blocks.extend(counted.filter(|_| attempts.len() > 1).map(|counted| explain_counted_attempt(&counted, student)));
        blocks.extend(pledges.iter().map(describe_unfinished_upload));
        if blocks.is_empty() { "No submissions.".into() } else { blocks.join("\n\n") }
    })
}

/// Describes an unfinished upload, and how to continue or cancel it.
fn describe_unfinished_upload(pledge: &v1::Pledge) -> String {
    let declared = pledge.upload.iter().flat_map(|upload| &upload.files).filter_map(|file| file.declaration.as_ref());
    let names: Vec<String> = declared.map(|file| text::clean(&file.name)).collect();
    format!(
        "NOT submitted yet: {}. The upload started at {}.\n\
         Submit the same again by {} to continue it, or cancel it: submission withdraw {}",
        if names.is_empty() { "an upload".into() } else { names.join(", ") },
        text::time(pledge.pledged_at_ms),
        text::time(pledge.expires_at_ms),
        pledge.pledge_id
    )
}

/// Prints pages of a submitted PDF or text file, or lists the contents of a submitted archive. `name` is optional if
/// the submission has only one file.
pub async fn read_file(
    submission: &v1::Submission,
    name: Option<&str>,
    pages: PagesArg,
    session: &Session,
) -> Result<()> {
    let file = find_file(&submission.files, name)?;
    if archive::is_archive(&file.name) {
        let tree = archive::tree(&file.name, &transfer::download_bytes(file, session).await?)
            .map_err(|why| Error::rejected(Reason::UnreadableFile, why))?;
        let page = v1::Page { number: 1, text: tree, scanned: false };
        let response = v1::ReadPagesResponse { pages: vec![page], total_pages: 1, ..Default::default() };
        return material::show_pages(&response, session);
    }
    let file_id = file.file_id.clone();
    let request = v1::ReadFilePagesRequest { file_id, first_page: pages.page, page_count: pages.pages };
    material::show_pages(&session.call(request).await?, session)
}

fn find_file<'a>(files: &'a [v1::FileRef], name: Option<&str>) -> Result<&'a v1::FileRef> {
    let found = match (files, name) {
        ([only], None) => Some(only),
        (_, None) => None,
        (_, Some(name)) => files.iter().find(|file| file.name == name),
    };
    found.ok_or_else(|| {
        let names: Vec<String> = files.iter().map(|file| text::clean(&file.name)).collect();
        match (files.is_empty(), name) {
            (true, _) => Error::usage("this submission has no files"),
            (false, None) => Error::usage(format!("name one of the files with --file: {}", names.join(", "))),
            (false, Some(name)) => Error::usage(format!("no file `{name}`; the files are {}", names.join(", "))),
        }
    })
}

/// Formats the number of attempts for a list. If an earlier attempt counts, returns a text such as `1 of 2`.
pub fn attempts_label(row: &v1::SubmissionSummary) -> String {
    match row.counted.filter(|counted| (1..row.attempts).contains(&counted.attempt)) {
        Some(counted) => format!("{} of {}", counted.attempt, row.attempts),
        None => row.attempts.to_string(),
    }
}

/// Explains to a student why an earlier attempt still counts for the grade, instead of the new `submission`.
pub fn explain_still_counts(submission: &v1::Submission, counted: &v1::Counted) -> String {
    let reason = match counted.because() {
        v1::CountsBecause::Chosen => match counted.chosen_by() {
            v1::ChosenBy::Unspecified => "you chose it".into(),
            v1::ChosenBy::Staff => "the staff chose it".into(),
            v1::ChosenBy::Posting => "its grade was posted".into(),
        },
        v1::CountsBecause::Kept => "its score is kept".into(),
        v1::CountsBecause::OnTime if submission.late => "it was on time, and this one is late".into(),
        _ => format!(
            "it was submitted after {}, when the upload of this one started",
            text::time(submission.submitted_at_ms)
        ),
    };
    format!("Attempt {} still counts: {reason}.", counted.attempt)
}

/// Explains why an earlier attempt still counts for the grade. Also shows the command that would make `submission`
/// count instead.
pub fn explain_still_counts_with_hint(submission: &v1::Submission, counted: &v1::Counted) -> String {
    let assignment = format!("{}/{}", submission.course_slug, submission.assignment_slug);
    let explanation = explain_still_counts(submission, counted);
    if counted.locked {
        return format!("{explanation} Only the staff can make this one count. Ask your instructor.");
    }
    format!("{explanation} To make this one count: submission choose {assignment} {}", submission.attempt)
}

/// Explains which attempt counts for the grade, and why. `student` is the wording used for the student: "you" or "the
/// student".
pub fn explain_counted_attempt(counted: &v1::Counted, student: &str) -> String {
    match counted.because() {
        v1::CountsBecause::Unspecified => "No submissions.".into(),
        v1::CountsBecause::Latest => format!("Attempt {} counts: it is the latest.", counted.attempt),
        v1::CountsBecause::OnTime => format!("Attempt {} counts: it is the latest that was on time.", counted.attempt),
        v1::CountsBecause::Kept => format!("Attempt {} counts: its score is kept.", counted.attempt),
        v1::CountsBecause::Chosen => {
            let when = text::optional_time(counted.chosen_at_ms);
            let why = match counted.chosen_by() {
                v1::ChosenBy::Unspecified => format!("{student} chose it at {when}"),
                v1::ChosenBy::Staff => format!("the staff chose it at {when}"),
                v1::ChosenBy::Posting => "its grade was posted before a later attempt arrived".into(),
            };
            format!("Attempt {} counts: {why}.", counted.attempt)
        }
    }
}

/// Says who submitted an attempt for the student, and why. Returns `None` if the student submitted it.
pub fn staff_note(submission: &v1::Submission) -> Option<String> {
    let by_staff = submission.by_staff.as_ref()?;
    let name = by_staff.staff.as_ref().map_or("the staff", |person| person.name.as_str());
    Some(text::clean(&match &*by_staff.reason {
        "" => format!("Submitted by {name} for the team."),
        reason => format!("Submitted by {name} for the student: {reason}"),
    }))
}

/// Formats an attempt as text, with its files, grade and comments.
pub fn describe(submission: &v1::Submission) -> String {
    let who = submission.submitter.as_ref().map_or_default(|person| text::clean(&person.name));
    let mut lines = vec![format!(
        "{}/{} attempt {} by {who}, submitted {} ({})",
        submission.course_slug,
        submission.assignment_slug,
        submission.attempt,
        text::time(submission.submitted_at_ms),
        lateness::timeliness(submission)
    )];
    lines.extend(staff_note(submission));
    for file in &submission.files {
        let digest = text::hex(&file.digest);
        lines.push(format!("  {digest}  {} ({})", text::clean(&file.name), text::size(file.size)));
    }
    if !submission.comment.is_empty() {
        lines.push(format!("Note: {}", submission.comment));
    }
    if let Some(grade) = &submission.grade {
        let posted = if grade.posted { "posted" } else { "hidden" };
        let frozen = if grade.frozen { ", frozen" } else { "" };
        lines.push(format!(
            "Grade: {} of {} ({posted}{frozen})",
            text::points(grade.score),
            text::points(grade.points_possible)
        ));
        lines.extend(ScoreParts::of_grade(grade).sentence());
        lines.extend(rubric::describe_marks(&grade.marks, grade.adjustment));
        if !grade.feedback.is_empty() {
            lines.push(text::clean_body(&rubric::feedback(grade)));
        }
    }
    if !submission.text.is_empty() {
        lines.push(String::new());
        lines.push(text::clean_body(&submission.text));
    }
    if !submission.line_comments.is_empty() {
        lines.push(String::new());
        lines.extend(rubric::line_comments(submission));
    }
    lines.join("\n")
}

/// Returns the caller's latest attempt.
pub async fn latest(assignment: &AssignmentRef, session: &Session) -> Result<Option<v1::Submission>> {
    let request = |attempt| v1::GetSubmissionRequest { attempt, ..assignment.request() };
    let counted = match session.call(request(0)).await {
        Ok(counted) => counted,
        Err(error) if error.is_refused_for(Reason::NotFound) => return Ok(None),
        Err(error) => return Err(error),
    };
    if counted.submission.as_ref().is_some_and(|submission| submission.attempt == counted.attempts) {
        return Ok(counted.submission);
    }
    Ok(session.call(request(counted.attempts)).await?.submission)
}

/// Fetches all pages of a user's attempts and unfinished uploads, as one response. An empty `user` means the caller.
pub async fn attempts(assignment: &AssignmentRef, user: &str, session: &Session) -> Result<v1::ListAttemptsResponse> {
    session.all_pages(v1::ListAttemptsRequest { user: user.into(), ..assignment.request() }).await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unfinished_upload_is_shown_with_files_and_next_steps() {
        let declaration = Some(v1::FileDeclaration { name: "hw1.py".into(), ..v1::FileDeclaration::default() });
        let files = vec![v1::UploadFile { declaration, ..v1::UploadFile::default() }];
        let upload = Some(v1::Upload { files, ..v1::Upload::default() });
        let expires_at_ms = 1_788_264_000_000;
        let message = describe_unfinished_upload(&v1::Pledge {
            pledge_id: "P7".into(),
            expires_at_ms,
            upload,
            ..v1::Pledge::default()
        });
        assert!(message.contains("hw1.py") && message.contains("submission withdraw P7"), "{message}");
        assert!(message.contains(&format!("again by {} to continue it", text::time(expires_at_ms))), "{message}");
    }

    #[test]
    fn line_comment_shows_its_location() {
        let comment =
            |cell| v1::LineComment { file_id: "f".into(), cell, line: 3, text: "Why?".into(), ..Default::default() };
        let file = v1::FileRef { file_id: "f".into(), name: "walk.ipynb".into(), ..Default::default() };
        let submission =
            v1::Submission { files: vec![file], line_comments: vec![comment(0), comment(2)], ..Default::default() };
        assert_eq!(
            rubric::line_comments(&submission),
            ["walk.ipynb, line 3 (): Why?", "walk.ipynb, cell 2, line 3 (): Why?"]
        );
    }

    #[test]
    fn student_is_addressed_as_you_for_chosen_attempt() {
        let counted = v1::Counted { attempt: 2, because: v1::CountsBecause::Chosen.into(), ..Default::default() };
        assert_eq!(explain_counted_attempt(&counted, "you"), "Attempt 2 counts: you chose it at –.");
        let by_staff = v1::Counted { chosen_by: v1::ChosenBy::Staff.into(), locked: true, ..counted };
        assert_eq!(explain_counted_attempt(&by_staff, "you"), "Attempt 2 counts: the staff chose it at –.");
        assert!(
            explain_still_counts_with_hint(&v1::Submission::default(), &by_staff).ends_with("Ask your instructor.")
        );
    }

    #[test]
    fn explains_why_new_attempt_does_not_count() {
        let counted = v1::Counted { attempt: 1, because: v1::CountsBecause::OnTime.into(), ..Default::default() };
        for (late, why) in [(true, "this one is late"), (false, "when the upload of this one started")] {
            let (course_slug, assignment_slug) = ("cs101".into(), "hw1".into());
            let submission =
                v1::Submission { course_slug, assignment_slug, attempt: 2, late, ..v1::Submission::default() };
            let message = explain_still_counts_with_hint(&submission, &counted);
            assert!(message.contains(why) && message.ends_with("submission choose cs101/hw1 2"), "{message}");
        }
    }

    #[test]
    fn file_name_is_optional_for_single_file() {
        let file = |name: &str| v1::FileRef { name: name.into(), ..v1::FileRef::default() };
        let two = [file("a.pdf"), file("b.rs")];
        assert_eq!(find_file(&two[..1], None).unwrap().name, "a.pdf");
        assert_eq!(find_file(&two, Some("b.rs")).unwrap().name, "b.rs");
        for (files, name) in [(&two[..], None), (&two, Some("c")), (&[], None)] {
            assert!(find_file(files, name).is_err());
        }
    }
}
