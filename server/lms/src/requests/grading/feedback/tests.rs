use lectern_proto::{
    POINT,
    v1::{FileDeclaration, GiveFeedbackRequest, GiveFeedbackResponse, StudentFeedback},
};

use crate::fixture::files::declare;
use crate::fixture::late::daily;
use crate::fixture::{Class, HOUR_MS, RunResult, on};

use super::*;

fn row(user: &str, score: i64) -> StudentFeedback {
    StudentFeedback { user: user.into(), score: Some(score * POINT), ..StudentFeedback::default() }
}

fn feedback_request(students: Vec<StudentFeedback>) -> GiveFeedbackRequest {
    GiveFeedbackRequest { students, ..on("hw1") }
}

fn preview(class: &Class, who: &str, request: &GiveFeedbackRequest) -> RunResult<GiveFeedbackResponse> {
    class.ask(who, &v1::PreviewFeedbackRequest { feedback: Some(request.clone()) })
}

fn without_ids(mut response: GiveFeedbackResponse) -> GiveFeedbackResponse {
    let grades = response.changes.iter_mut().filter_map(|change| change.after.as_mut());
    grades.flat_map(|grade| &mut grade.feedback_files).for_each(|file| file.file_id.clear());
    response
}

fn class() -> Class {
    let mut class = Class::with_hw1();
    class.submission("hw1", "ada", 1, false);
    class
}

#[test]
fn preview_matches_saved_result() {
    let mut class = class();
    let files: [(&str, &[u8]); 1] = [("remarks.html", b"<p>Well argued.</p>")];
    let mut ada = StudentFeedback { attempt: 1, feedback: Some("See the file.".into()), ..row("ada", 9) };
    (ada.replace_files, ada.files) = (true, vec![declare(files[0].0, files[0].1)]);
    let mut request = feedback_request(vec![ada, row("bob", 0)]);
    let previewed = preview(&class, "tom", &request).unwrap();
    assert!(class.world.store.prefix(tables::Grades, (), None, crate::store::Order::Ascending, 1).unwrap().is_empty());

    request.students[0].upload_id = class.upload("tom", &files);
    let saved = class.send("tom", request.clone()).unwrap();
    assert_eq!(without_ids(saved), previewed);
    assert!(previewed.changes.iter().all(|change| change.changed && change.before.is_none()));

    let again = class.send("tom", request).unwrap();
    assert!(again.changes.iter().all(|change| !change.changed), "repeating the request changes nothing: {again:?}");
}

#[test]
fn file_mode_need_not_match_upload() {
    let mut class = class();
    let files: [(&str, &[u8]); 1] = [("check.sh", b"echo fine")];
    let mut ada = StudentFeedback { attempt: 1, replace_files: true, ..row("ada", 9) };
    ada.files = vec![FileDeclaration { executable: true, ..declare(files[0].0, files[0].1) }];
    ada.upload_id = class.upload("tom", &files);
    assert!(class.send("tom", feedback_request(vec![ada])).unwrap().changes[0].changed);
}

#[test]
fn request_with_bad_row_is_rejected_entirely() {
    let mut class = class();
    let request = feedback_request(vec![row("bob", 5), row("ada", 5), row("nobody", 5), row("bob", 6), row("tom", 1)]);
    assert_eq!(preview(&class, "tom", &request).unwrap_err(), "BAD_ROWS");
    assert_eq!(class.send("tom", request).unwrap_err(), "BAD_ROWS");
    assert_eq!(class.world.records(tables::Grades), []);
    let without_score =
        StudentFeedback { user: "bob".into(), feedback: Some("Fine.".into()), ..StudentFeedback::default() };
    let refused = class.send("tom", feedback_request(vec![without_score]));
    assert_eq!(refused.unwrap_err(), "BAD_ROWS", "a first grade needs a score");
    assert_eq!(class.send("ada", feedback_request(vec![row("bob", 5)])).unwrap_err(), "WRONG_ROLE");
    assert_eq!(preview(&class, "ada", &feedback_request(vec![row("bob", 5)])).unwrap_err(), "WRONG_ROLE");
}

#[test]
fn rejects_stale_grade_revision() {
    let mut class = class();
    class.send("tom", feedback_request(vec![row("bob", 5)])).unwrap();
    assert_eq!(class.send("ines", feedback_request(vec![row("bob", 6)])).unwrap_err(), "BAD_ROWS");
    let up_to_date = StudentFeedback { base_revision: 1, ..row("bob", 6) };
    let saved = class.send("ines", feedback_request(vec![up_to_date])).unwrap();
    assert_eq!(saved.changes[0].after.as_ref().unwrap().revision, 2);
}

#[test]
fn late_waiver_applies_to_one_attempt() {
    let mut class = Class::with_hw1();
    class.set_policy(daily(10, 0)).unwrap();
    class.world.now_ms += 2 * HOUR_MS;
    class.submit("ada", "hw1", "first", "").unwrap();
    // Importing a score from a CSV file waives the late deduction.
    class.change_grades("hw1", v1::change_grades_request::What::Csv(b"student,score\nada,7\n".to_vec()));
    class.submit("ada", "hw1", "second", "").unwrap();
    let second = StudentFeedback { attempt: 2, base_revision: 1, ..row("ada", 9) };
    let saved = class.send("tom", feedback_request(vec![second])).unwrap();
    let grade = saved.changes[0].after.clone().unwrap();
    assert_eq!((grade.points_deducted, grade.late_waived), (POINT, false));
}

/// Feedback files stay attached when the score changes. They remain until new files replace them.
#[test]
fn student_can_open_files_after_posting() {
    let mut class = class();
    let files: [(&str, &[u8]); 1] = [("remarks.txt", b"for ada alone")];
    let upload_id = class.upload("tom", &files);
    let declared = vec![declare(files[0].0, files[0].1)];
    let given = StudentFeedback { attempt: 1, replace_files: true, files: declared, upload_id, ..row("ada", 9) };
    let saved = class.send("tom", feedback_request(vec![given])).unwrap();
    let file_id = saved.changes[0].after.as_ref().unwrap().feedback_files[0].file_id.clone();
    let may_open = |class: &Class| ["ada", "bob", "eve", "tom"].map(|who| class.can_open(who, &file_id));
    assert_eq!(may_open(&class), [false, false, false, true]);
    class.by("ines").post_grades("hw1").unwrap();
    assert_eq!(may_open(&class), [true, false, false, true]);

    class.send("tom", class.grade_request("hw1", "ada", 1, 8)).unwrap();
    let seen = class.view_of("ada").my_submission("hw1").unwrap();
    let grade = seen.submission.unwrap().grade.unwrap();
    assert_eq!(
        (grade.score, &*grade.feedback_files[0].name),
        (8 * POINT, "remarks.txt"),
        "changing the score keeps the files"
    );

    let without_files = StudentFeedback { attempt: 1, base_revision: 2, replace_files: true, ..row("ada", 8) };
    let saved = class.send("tom", feedback_request(vec![without_files])).unwrap();
    assert!(saved.changes[0].changed && saved.changes[0].after.as_ref().unwrap().feedback_files.is_empty());
    assert_eq!(may_open(&class), [false; 4]);
}
