use lectern_proto::internal::v1::Advance;
use lectern_proto::v1::{CourseState, ItemKind, SubmissionType, ThreadVisibility};

use super::*;
use crate::fixture::{Class, DAY_MS, RunResult, cs101};
use crate::requests::quizzes::fixture::{Exam, add_items, chosen, item};
use crate::restore::{RestoreParams, start_new_cluster};
use crate::rules::usage;
use crate::store::overlay::Overlay;

/// The tables that hold only students' work and activity.
const WORK_TABLES: [Table; 18] = [
    Table::Submissions,
    Table::Counted,
    Table::NeedsGrading,
    Table::Drafts,
    Table::DraftRevisions,
    Table::QuizAttempts,
    Table::Threads,
    Table::ThreadMessages,
    Table::ThreadReads,
    Table::Accesses,
    Table::Learners,
    Table::Skills,
    Table::Topics,
    Table::Practice,
    Table::TopicPractice,
    Table::ItemsSeen,
    Table::Files,
    Table::Chunks,
];

fn set_retention_as(class: &mut Class, who: &str, request: v1::SetRetentionRequest) -> RunResult<v1::Retention> {
    Ok(class.send(who, request)?.retention.unwrap())
}

fn keep_for_months(course: &str, keep_for_months: u32) -> v1::SetRetentionRequest {
    v1::SetRetentionRequest { course: course.into(), months: Some(keep_for_months), ..Default::default() }
}

fn set_state(class: &mut Class, who: &str, state: CourseState, with_work: bool) -> RunResult<()> {
    class.send(who, v1::UpdateCourseRequest { state: Some(state.into()), with_work, ..cs101() }).map(drop)
}

fn grade(class: &mut Class, user: &str, attempt: u32) {
    let request =
        v1::SetGradeRequest { feedback: "Well argued.".into(), ..class.grade_request("hw1", user, attempt, 8) };
    class.send("ines", request).unwrap();
}

/// Returns a class with every kind of student work. Ada has submitted files, a text and quiz answers. Bob has saved a
/// draft and practised. Each has started a thread.
fn class() -> Class {
    let mut exam = Exam::new();
    exam.take("ada", &[chosen(&[2])]);
    let mut class = exam.class;
    class.assignment("hw1", 10, |it| {
        it.submission_types = vec![SubmissionType::Files.into(), SubmissionType::Text.into()];
        it.post_manually = false;
    });
    class.submit_files("ada", "hw1", &[("essay.txt", b"my words")]).unwrap();
    class.submit("ada", "hw1", "my better words", "").unwrap();
    grade(&mut class, "ada", 2);
    class.by("bob").save_draft("hw1", "private").unwrap();
    class.by("ada").create_thread("Why?", "I do not see it.", ThreadVisibility::Course).unwrap();
    class.by("ines").reply(1, "Look again.").unwrap();
    class.by("bob").create_thread("Why?", "Nor do I.", ThreadVisibility::Course).unwrap();
    class.by("ada").reply(2, "My own words.").unwrap();
    add_items(&mut class, vec![item(ItemKind::Choice)]).unwrap();
    class.send("tom", v1::ReleaseItemsRequest { items: vec![6], withdraw: false, ..cs101() }).unwrap();
    let asked = class.send("bob", v1::PractiseRequest { ..cs101() }).unwrap();
    let (number, answer) = (asked.question.unwrap().number, Some(chosen(&[1])));
    class.send("bob", v1::AnswerPracticeRequest { number, answer, ..cs101() }).unwrap();
    let [student_id, reader_id] = [&class.ada, &class.bob].map(String::clone);
    let (course_id, assignment_id) = (class.course_id.clone(), class.world.id());
    let accesses = vec![v1::NotedAccess { course_id, assignment_id, student_id, reader_id }];
    let noted = v1::NoteAccessesRequest { accesses };
    class.send("", noted).unwrap();
    class
}

/// Returns ada's grades as she sees them: (assignment slug, score, is missing).
fn grades_of_ada(class: &Class) -> Vec<(String, Option<i64>, bool)> {
    let listed = class.view_of("ada").my_grades().unwrap();
    listed.grades.into_iter().map(|it| (it.assignment_slug, it.grade.map(|grade| grade.score), it.missing)).collect()
}

/// Returns the deletion time from each of the user's deletion notices.
fn notices(class: &Class, who: &str) -> Vec<Option<i64>> {
    let listed = class.view_of(who).notifications().unwrap();
    let deletions = listed.iter().filter(|it| it.kind() == NotificationKind::Deletion);
    deletions.map(|it| it.due_at_ms).collect()
}

fn preview(class: &Class, who: &str, course: &str, user: &str) -> RunResult<v1::PreviewDeletionResponse> {
    class.ask(who, &v1::PreviewDeletionRequest { course: course.into(), user: user.into(), months: None })
}

fn work_row_counts(class: &Class) -> Vec<(Table, usize)> {
    let counts = WORK_TABLES.into_iter().map(|table| (table, class.world.store.len(table)));
    counts.filter(|(_, rows)| *rows > 0).collect()
}

fn audit_trail(class: &Class) -> Vec<(String, String)> {
    class.world.audit_records().into_iter().map(|entry| (entry.action, entry.after)).collect()
}

#[test]
fn deletes_expired_work_but_keeps_grades() {
    let mut class = class();
    assert_eq!(
        work_row_counts(&class).len(),
        WORK_TABLES.len() - 2,
        "all tables but the grading queue and chosen attempts"
    );
    assert_eq!(set_retention_as(&mut class, "ines", keep_for_months("cs101", 6)).unwrap().deletes_at_ms, None);
    set_state(&mut class, "ines", CourseState::Completed, false).unwrap();
    let previewed = preview(&class, "ines", "cs101", "").unwrap();
    assert_eq!((previewed.submissions, previewed.threads, previewed.people), (3, 2, 1));
    assert!(previewed.bytes > 0);
    let deletes_at_ms = previewed.retention.unwrap().deletes_at_ms.unwrap();
    assert_eq!(deletes_at_ms - class.world.now_ms, 181 * DAY_MS, "from September to March");
    let (grades, before) = (grades_of_ada(&class), work_row_counts(&class));

    class.advance(181 * DAY_MS - retention::NOTICE_MS - 1);
    assert_eq!(notices(&class, "ines"), []);
    class.advance(1);
    assert_eq!(notices(&class, "ines"), [Some(deletes_at_ms)]);
    assert!(notices(&class, "tom").is_empty() && notices(&class, "ada").is_empty());
    class.advance(retention::NOTICE_MS - 1);
    assert_eq!(work_row_counts(&class), before);

    class.world.now_ms += 1;
    while crate::jobs::next_due(&class.world.store).unwrap().is_some_and(|due| due <= class.world.now_ms) {
        class.send("", Advance::default()).unwrap();
        assert_eq!(grades_of_ada(&class), grades, "grades stay readable while work is deleted");
        assert!(class.view_of("ines").threads().is_ok());
    }
    assert_eq!(work_row_counts(&class), []);
    let kept = class.world.records(tables::Grades);
    assert!(!kept.is_empty() && kept.iter().all(|grade| grade.feedback.is_empty()));
    assert_eq!(usage::student_bytes(&class.world.store, class.course_id(), UserId::new(&class.ada)), Ok(0));
    let last = audit_trail(&class).pop().unwrap();
    assert_eq!(last, ("course.work".into(), "3 submissions and 2 threads deleted".into()));
    assert_eq!(set_state(&mut class, "ines", CourseState::Available, false), Err("WRONG_STATE".into()));
    assert_eq!(preview(&class, "ines", "cs101", "").unwrap().submissions, 0);
}

#[test]
fn expired_work_is_deleted_again_after_restore() {
    let mut class = class();
    set_retention_as(&mut class, "ines", keep_for_months("cs101", 6)).unwrap();
    set_state(&mut class, "ines", CourseState::Completed, false).unwrap();
    let backup = class.world.store.clone();
    class.advance(200 * DAY_MS);
    assert_eq!(work_row_counts(&class), []);
    class.world.store = backup;
    assert!(!work_row_counts(&class).is_empty());
    let audit_id = class.world.id();
    let restored = RestoreParams { cluster_id: "NEW", backup_id: "B", audit_id: &audit_id, index: class.world.index };
    let mut overlay = Overlay::new(&class.world.store);
    start_new_cluster(&mut overlay, restored).unwrap();
    overlay.keep();
    let changes = overlay.into_changes();
    class.world.store.commit(changes);
    class.end_outage(200 * DAY_MS);
    class.advance(0);
    assert_eq!(work_row_counts(&class), []);
}

/// Only administrators set the server-wide rule and its minimum retention period. A changed rule deletes nothing until
/// the notice period has passed.
#[test]
fn changed_rule_respects_minimum_and_notice_period() {
    let mut class = class();
    set_state(&mut class, "ines", CourseState::Completed, false).unwrap();
    class.advance(300 * DAY_MS);
    let rule = v1::SetRetentionRequest { months: Some(6), least_months: Some(4), ..Default::default() };
    assert_eq!(set_retention_as(&mut class, "ines", rule.clone()), Err("WRONG_ROLE".into()));
    set_retention_as(&mut class, "root", rule).unwrap();
    assert_eq!(set_retention_as(&mut class, "root", keep_for_months("", 3)), Err("INVALID_ARGUMENT".into()));
    assert_eq!(set_retention_as(&mut class, "ines", keep_for_months("cs101", 3)), Err("INVALID_ARGUMENT".into()));
    assert_eq!(set_retention_as(&mut class, "tom", keep_for_months("cs101", 6)), Err("WRONG_ROLE".into()));
    assert_eq!(set_retention_as(&mut class, "ines", cs101()), Err("INVALID_ARGUMENT".into()));
    class.advance(retention::NOTICE_MS - 1);
    assert!(!work_row_counts(&class).is_empty());
    assert_eq!(set_retention_as(&mut class, "ines", keep_for_months("cs101", 0)).unwrap().deletes_at_ms, None);
    class.advance(1);
    assert!(!work_row_counts(&class).is_empty(), "this course keeps its work");
    let by_default = v1::SetRetentionRequest { by_default: true, ..cs101() };
    let after_ms =
        set_retention_as(&mut class, "ines", by_default).unwrap().deletes_at_ms.unwrap() - class.world.now_ms;
    assert_eq!(after_ms, retention::NOTICE_MS);
    class.advance(after_ms);
    assert_eq!(work_row_counts(&class), []);
}

#[test]
fn erasing_user_deletes_only_their_work() {
    let mut class = class();
    class.team_up();
    class.submit_as_team("lab1");
    let ada = class.ada.clone();
    let previewed = preview(&class, "root", "", "ada").unwrap();
    assert_eq!((previewed.submissions, previewed.threads, previewed.people), (4, 1, 1));
    assert_eq!(preview(&class, "ines", "", "ada").unwrap_err(), "WRONG_ROLE");
    class.erase_with_work("ada");
    class.advance(1_000);
    let store = &class.world.store;
    let submissions = store.prefix(tables::Submissions, (), None, Order::Ascending, 9).unwrap();
    assert_eq!(submissions.len(), 2, "the team's work stays, for each of its members");
    let remaining = preview(&class, "ines", "cs101", "").unwrap();
    assert_eq!(remaining.submissions, 2, "deleted submissions are not counted");
    let store = &class.world.store;
    let tables = [Table::Files, Table::QuizAttempts, Table::Threads, Table::Drafts].map(|table| store.len(table));
    assert_eq!(tables, [0, 0, 1, 1]);
    let messages = class.world.records(tables::ThreadMessages);
    let bodies: Vec<&str> = messages.iter().map(|message| &*message.body).collect();
    assert_eq!(bodies, ["Nor do I.", ""]);
    let kept = store.prefix(tables::Grades, (), None, Order::Ascending, 9).unwrap();
    assert!(kept.iter().any(|(key, _)| key.ends_with(ada.as_bytes())), "grades stay");
}

#[test]
fn admin_deletes_course_with_work_and_grades() {
    let mut class = class();
    assert_eq!(set_state(&mut class, "root", CourseState::Deleted, true), Err("WRONG_STATE".into()));
    set_state(&mut class, "ines", CourseState::Completed, false).unwrap();
    assert_eq!(set_state(&mut class, "root", CourseState::Deleted, false), Err("WRONG_STATE".into()));
    assert_eq!(set_state(&mut class, "ines", CourseState::Deleted, true), Err("WRONG_ROLE".into()));
    set_state(&mut class, "root", CourseState::Deleted, true).unwrap();
    class.advance(0);
    assert_eq!(work_row_counts(&class), []);
    let tables = [Table::Grades, Table::GradebookRows, Table::FinalGrades, Table::Usage];
    // The usage row for the course as a whole remains.
    assert_eq!(tables.map(|table| class.world.store.len(table)), [0, 0, 0, 1]);
    assert!(audit_trail(&class).iter().any(|(action, _)| action == "grade.set"), "the audit trail is kept");
}
