use super::*;
use crate::fixture::{Class, HOUR_MS, RunResult, all_pages, cs101, on, sample};
use crate::records::assignment_counts;
use crate::records::grade::visible_grade;
use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{EnrollmentRecord, OutageRecord};
use lectern_proto::v1::{CourseState, EnrollmentState, EventKind, Grade, WorkflowState};

fn set(class: &mut Class, who: &str, request: v1::SetGradeRequest) -> RunResult<Grade> {
    Ok(class.send(who, request)?.grade.unwrap())
}

fn grade_request(user: &str, score: i64, base_revision: u64) -> v1::SetGradeRequest {
    v1::SetGradeRequest {
        feedback: "Well argued.".into(),
        base_revision,
        reason: "first reading".into(),
        ..sample::score("hw1", user, 0, score)
    }
}

fn post(class: &mut Class, who: &str, users: &[&str], hide: bool) -> RunResult<u32> {
    let request = v1::PostGradesRequest { users: users.iter().map(ToString::to_string).collect(), hide, ..on("hw1") };
    class.send(who, request).map(|response| response.changed)
}

fn seen_by(class: &Class, who: &str, student: &str) -> Option<Grade> {
    let seen = class.world.query(who, |view| {
        let access = CourseAccess::open(view.store, view.actor, "cs101")?;
        visible_grade(view, &access, &class.assignment_record("hw1"), &class.world.user_id(student))
    });
    seen.unwrap()
}

/// Sets the state of a student's enrolment directly in the table.
fn set_state(class: &mut Class, user: &str, state: EnrollmentState) {
    let user_id = class.world.user_id(user);
    let key = (class.course_id(), &*user_id);
    let mut enrollment: EnrollmentRecord = class.world.store.get(tables::Enrollments, key).unwrap().unwrap();
    enrollment.set_state(state);
    class.put(Table::Enrollments, tables::Enrollments.key(key), &enrollment);
}

#[test]
fn student_sees_grade_only_while_posted() {
    let mut class = Class::with_hw1();
    class.submission("hw1", "ada", 1, true);
    let first = v1::SetGradeRequest { attempt: 1, ..grade_request("ada", 9, 0) };
    let grade = set(&mut class, "tom", first).unwrap();
    assert_eq!((grade.score, grade.entered_score, grade.attempt, grade.revision), (9 * POINT, 9 * POINT, 1, 1));
    assert!(!grade.posted && grade.grade_matches_current_submission);
    assert!(
        class.world.events.iter().all(|event| matches!(event.audience, Audience::Staff | Audience::StaffOf(_))),
        "a student is not told of a hidden grade"
    );
    assert_eq!(seen_by(&class, "ada", "ada"), None);
    assert_eq!(seen_by(&class, "ines", "ada"), Some(grade));
    let mine = class.view_of("ada").my_grades().unwrap();
    assert_eq!((mine.current_score, mine.current_possible), (0, 0));
    assert_eq!((&mine.grades[0].grade, mine.grades[0].state()), (&None, WorkflowState::Submitted));
    assert!(mine.grades[0].late && !mine.grades[0].missing);

    assert_eq!(post(&mut class, "ines", &[], false), Ok(1));
    let events: Vec<_> = class.world.events.iter().filter(|event| event.kind == EventKind::Grade).collect();
    assert_eq!(events[0].audience, Audience::User(class.ada.clone()));
    assert_eq!(post(&mut class, "ines", &[], false), Ok(0), "posted already");
    assert_eq!(seen_by(&class, "ada", "ada").unwrap().feedback, "Well argued.");
    assert_eq!(seen_by(&class, "bob", "ada"), None, "other students can't see the grade");
    assert_eq!(seen_by(&class, "bob", "bob"), None);
    let mine = class.view_of("ada").my_grades().unwrap();
    assert_eq!((mine.current_score, mine.current_possible), (9 * POINT, 10 * POINT));
    assert_eq!(mine.grades[0].state(), WorkflowState::Graded);

    assert_eq!(post(&mut class, "ines", &["ada"], true), Ok(1));
    assert_eq!(seen_by(&class, "ada", "ada"), None);
    assert_eq!(class.view_of("ada").my_grades().unwrap().current_possible, 0);
}

#[test]
fn conflict_error_identifies_the_other_grader() {
    let mut class = Class::with_hw1();
    set(&mut class, "tom", grade_request("ada", 9, 0)).unwrap();
    let refusal = class.world.expect_refusal("ines", Body::SetGrade(grade_request("ada", 7, 0)));
    assert_eq!(refusal.reason, "STALE_REVISION");
    assert!(refusal.message.contains("Name of tom (tom)") && refusal.message.contains('9'), "{}", refusal.message);
    assert_eq!((&*refusal.metadata["changed_by"], &*refusal.metadata["revision"]), ("tom", "1"));
    let changed = set(&mut class, "ines", grade_request("ada", 7, 1)).unwrap();
    assert_eq!((changed.score, changed.revision, changed.grader.unwrap().username), (7 * POINT, 2, "ines".into()));
    assert_eq!(set(&mut class, "tom", grade_request("bob", 7, 3)), Err("STALE_REVISION".into()), "no grade yet");
}

#[test]
fn changes_are_audited_without_feedback_text() {
    let mut class = Class::with_hw1();
    set(&mut class, "tom", grade_request("ada", 9, 0)).unwrap();
    set(&mut class, "ines", grade_request("ada", 8, 1)).unwrap();
    post(&mut class, "ines", &[], false).unwrap();
    let entries = class.world.audit_records();
    let actions: Vec<_> = entries.iter().map(|entry| &*entry.action).collect();
    assert_eq!(actions, ["grade.set", "grade.set", "grade.post"]);
    assert_eq!(entries[1].subject, "cs101/hw1 ada");
    assert_eq!(entries[1].before, "9, hidden, feedback of 12 bytes");
    assert_eq!(entries[1].after, "8, hidden, feedback of 12 bytes");
    assert_eq!(entries[1].reason, "first reading");
    assert_eq!((&*entries[2].subject, &*entries[2].after), ("cs101/hw1", "posted: ada"));
}

/// Also checks that a resubmission marks the grade as outdated.
#[test]
fn latest_attempt_leaves_queue_when_it_is_graded() {
    let mut class = Class::with_hw1();
    class.submission("hw1", "ada", 1, false);
    class.submission("hw1", "ada", 2, false);
    let old = set(&mut class, "tom", v1::SetGradeRequest { attempt: 1, ..grade_request("ada", 9, 0) }).unwrap();
    assert!(!old.grade_matches_current_submission);
    assert_eq!(class.world.store.len(Table::NeedsGrading), 1, "attempt 2 still needs grading");
    let new = set(&mut class, "tom", v1::SetGradeRequest { attempt: 2, ..grade_request("ada", 10, 1) }).unwrap();
    assert!(new.grade_matches_current_submission && new.attempt == 2);
    assert_eq!(class.world.store.len(Table::NeedsGrading), 0);
    class.submission("hw1", "ada", 3, false);
    assert!(!seen_by(&class, "tom", "ada").unwrap().grade_matches_current_submission);
    let missing_attempt = v1::SetGradeRequest { attempt: 4, ..grade_request("ada", 9, 2) };
    assert_eq!(set(&mut class, "tom", missing_attempt), Err("NOT_FOUND".into()));
}

#[test]
fn grading_older_attempt_requeues_latest() {
    let mut class = Class::with_hw1();
    class.submission("hw1", "ada", 1, false);
    class.submission("hw1", "ada", 2, false);
    set(&mut class, "tom", v1::SetGradeRequest { attempt: 2, ..grade_request("ada", 9, 0) }).unwrap();
    assert_eq!(class.world.store.len(Table::NeedsGrading), 0);
    set(&mut class, "ines", v1::SetGradeRequest { attempt: 1, ..grade_request("ada", 7, 1) }).unwrap();
    assert_eq!(class.world.store.len(Table::NeedsGrading), 1, "attempt 2 has no grade any more");
}

/// If the student has submitted, the grader must specify the attempt. Otherwise the grade could apply to work that
/// nobody has seen.
#[test]
fn grading_a_submission_requires_attempt_number() {
    let mut class = Class::with_hw1();
    let zero = set(&mut class, "tom", grade_request("ada", 0, 0)).unwrap();
    assert_eq!(zero.attempt, 0, "a grade without a submission has attempt 0");
    let unseen = v1::SetGradeRequest { attempt: 1, ..grade_request("ada", 1, 1) };
    assert_eq!(set(&mut class, "tom", unseen.clone()), Err("NOT_FOUND".into()));
    class.submission("hw1", "ada", 1, false);
    assert_eq!(set(&mut class, "tom", grade_request("ada", 1, 1)), Err("ATTEMPT_REQUIRED".into()));
    assert_eq!(class.world.store.len(Table::NeedsGrading), 1, "the submission still needs grading");
    assert_eq!(set(&mut class, "tom", unseen).unwrap().attempt, 1);
}

#[test]
fn grade_is_posted_automatically_unless_manually_hidden() {
    let mut class = Class::new();
    class.assignment("hw1", 10, |settings| settings.post_manually = false);
    assert!(set(&mut class, "tom", grade_request("ada", 9, 0)).unwrap().posted);
    assert!(class.world.events.iter().any(|event| event.audience == Audience::UserAndStaff(class.ada.clone())));
    post(&mut class, "ines", &["ada"], true).unwrap();
    let regraded = set(&mut class, "tom", grade_request("ada", 8, 1)).unwrap();
    assert_eq!((regraded.posted, regraded.posted_at_ms), (false, None));
    assert_eq!(seen_by(&class, "ada", "ada"), None);
}

#[test]
fn only_staff_grade_and_only_instructors_post() {
    let mut class = Class::with_hw1();
    assert_eq!(set(&mut class, "ada", grade_request("ada", 10, 0)), Err("WRONG_ROLE".into()));
    assert_eq!(set(&mut class, "eve", grade_request("ada", 10, 0)), Err("NOT_FOUND".into()));
    assert_eq!(set(&mut class, "", grade_request("ada", 10, 0)), Err("NOT_SIGNED_IN".into()));
    set(&mut class, "root", grade_request("ada", 10, 0)).unwrap();
    for (who, refused) in [("ada", "WRONG_ROLE"), ("tom", "WRONG_ROLE"), ("eve", "NOT_FOUND")] {
        assert_eq!(post(&mut class, who, &[], false), Err(refused.into()), "{who}");
    }
    assert_eq!(class.view_of("tom").my_grades().unwrap_err(), "WRONG_ROLE");
    assert_eq!(class.view_of("eve").my_grades().unwrap_err(), "NOT_FOUND");
}

#[test]
fn score_is_limited_to_twice_points_possible() {
    let mut class = Class::with_hw1();
    assert_eq!(set(&mut class, "tom", grade_request("ada", 21, 0)), Err("INVALID_ARGUMENT".into()));
    assert_eq!(set(&mut class, "tom", grade_request("ada", -1, 0)), Err("INVALID_ARGUMENT".into()));
    assert_eq!(set(&mut class, "tom", grade_request("ada", 20, 0)).unwrap().score, 20 * POINT);
    let mut class = Class::new();
    class.assignment("hw1", 0, |_| {});
    assert_eq!(set(&mut class, "tom", grade_request("ada", 3, 0)).unwrap().score, 3 * POINT);
}

/// Grading needs an enrolled student, a published assignment and an open course. Size limits apply too.
#[test]
fn rejects_invalid_grading_requests() {
    let mut class = Class::new();
    class.assignment("hw1", 10, |settings| settings.published = false);
    assert_eq!(set(&mut class, "tom", grade_request("ada", 9, 0)), Err("WRONG_STATE".into()));
    class.assignment("hw1", 10, |_| {});
    for non_student in ["eve", "tom", "nobody", ""] {
        assert_eq!(set(&mut class, "tom", grade_request(non_student, 9, 0)), Err("NOT_FOUND".into()), "{non_student}");
    }
    let unknown_assignment = v1::SetGradeRequest { assignment: "hw9".into(), ..grade_request("ada", 9, 0) };
    assert_eq!(set(&mut class, "tom", unknown_assignment), Err("NOT_FOUND".into()));
    let too_long = v1::SetGradeRequest { feedback: "x".repeat(limits::BODY_BYTES + 1), ..grade_request("ada", 9, 0) };
    assert_eq!(set(&mut class, "tom", too_long), Err("TOO_LONG".into()));
    assert_eq!(post(&mut class, "ines", &["ada"], false), Err("NOT_FOUND".into()), "not graded");
    let everyone = vec!["ada"; limits::MAX_PAGE_ROWS + 1];
    assert_eq!(post(&mut class, "ines", &everyone, false), Err("TOO_MANY".into()));

    set_state(&mut class, "bob", EnrollmentState::Completed);
    set(&mut class, "tom", grade_request("bob", 9, 0)).unwrap();
    set_state(&mut class, "bob", EnrollmentState::Inactive);
    assert_eq!(set(&mut class, "tom", grade_request("bob", 8, 1)), Err("NOT_FOUND".into()));

    class.set_course_state(CourseState::Completed);
    assert_eq!(set(&mut class, "tom", grade_request("ada", 9, 0)), Err("WRONG_STATE".into()));
    assert_eq!(post(&mut class, "ines", &[], false), Err("WRONG_STATE".into()));
}

#[test]
fn posting_several_grades_is_atomic() {
    let mut class = Class::with_hw1();
    set(&mut class, "tom", grade_request("ada", 9, 0)).unwrap();
    assert_eq!(post(&mut class, "ines", &["ada", "bob"], false), Err("NOT_FOUND".into()));
    assert_eq!(seen_by(&class, "ada", "ada"), None);
}

/// Also checks that missing work is flagged and that unpublished assignments are left out.
#[test]
fn my_grades_are_paged() {
    let mut class = Class::new();
    class.assignment("draft", 10, |settings| settings.published = false);
    for slug in ["hw1", "hw2", "hw3"] {
        class.assignment(slug, 10, |_| {});
    }
    class.assignment("essay-on-paper", 10, |settings| {
        settings.submission_types = vec![v1::SubmissionType::OnPaper.into()];
    });
    set(&mut class, "tom", grade_request("ada", 9, 0)).unwrap();
    post(&mut class, "ines", &[], false).unwrap();
    class.world.now_ms += HOUR_MS + 60_000;
    assert!(!class.view_of("ada").my_grades().unwrap().grades[1].missing, "within the grace period");
    class.world.now_ms += 1;
    let listed = all_pages(|page_token| {
        let page = class.ask("ada", &v1::ListMyGradesRequest { page_size: 2, page_token, ..cs101() }).unwrap();
        assert_eq!((page.current_score, page.current_possible), (9 * POINT, 10 * POINT));
        (page.grades, page.next_page_token)
    });
    let listed: Vec<_> = listed.iter().map(|grade| (&*grade.assignment_slug, grade.missing)).collect();
    assert_eq!(listed, [("hw1", true), ("hw2", true), ("hw3", true), ("essay-on-paper", false)]);
}

#[test]
fn counts_of_assignment_are_updated_when_grades_change() {
    let mut class = Class::new();
    let hw1 = class.assignment("hw1", 10, |_| {});
    let counted = |class: &Class| {
        let counts = assignment_counts::of(&class.world.store, AssignmentId::new(&hw1)).unwrap();
        (counts.graded, counts.posted)
    };
    set(&mut class, "tom", grade_request("ada", 9, 0)).unwrap();
    set(&mut class, "tom", grade_request("ada", 8, 1)).unwrap();
    set(&mut class, "tom", grade_request("bob", 8, 0)).unwrap();
    assert_eq!(counted(&class), (2, 0));
    post(&mut class, "ines", &[], false).unwrap();
    assert_eq!(counted(&class), (2, 2));
    post(&mut class, "ines", &["bob"], true).unwrap();
    assert_eq!(counted(&class), (2, 1));
}

#[test]
fn work_is_not_missing_right_after_outage() {
    let mut class = Class::with_hw1();
    let due_at_ms = class.world.now_ms + HOUR_MS;
    let outage = OutageRecord { started_at_ms: due_at_ms - 1, ended_at_ms: due_at_ms + HOUR_MS, restored: false };
    class.put(Table::Outages, tables::Outages.key(outage.started_at_ms), &outage);
    class.world.now_ms = outage.ended_at_ms + 1;
    assert!(!class.view_of("ada").my_grades().unwrap().grades[0].missing);
    class.world.now_ms += HOUR_MS;
    assert!(class.view_of("ada").my_grades().unwrap().grades[0].missing);
}

/// An invited student has never signed in, but is listed, counted and graded like any other student.
#[test]
fn invited_student_can_be_graded() {
    let mut class = Class::new();
    let hw1 = class.assignment("hw1", 10, |_| {});
    for (user, state) in [("old", EnrollmentState::Inactive), ("new", EnrollmentState::Invited)] {
        class.add_student(user);
        set_state(&mut class, user, state);
    }
    assert_eq!(set(&mut class, "tom", grade_request("new", 5, 0)).unwrap().attempt, 0, "submitted on paper");
    assert_eq!(set(&mut class, "tom", grade_request("old", 5, 0)).unwrap_err(), "NOT_FOUND");
    assert_eq!(post(&mut class, "ines", &["new"], false), Ok(1));
    let listed = class.view_of("tom").submissions("hw1").unwrap();
    let grade_in_list = |row: &v1::SubmissionSummary| row.grade.as_ref().map(|grade| grade.score);
    let who = |row: &v1::SubmissionSummary| row.submitter.clone().unwrap_or_default().username;
    assert_eq!(listed.iter().map(who).collect::<Vec<_>>(), ["ada", "bob", "new"]);
    assert_eq!(grade_in_list(&listed[2]), Some(5 * POINT));
    let rows = class.view_of("tom").gradebook().unwrap().rows;
    assert_eq!(rows.len(), listed.len(), "the gradebook has the same students");
    assert_eq!(assignment_counts::of(&class.world.store, AssignmentId::new(&hw1)).unwrap().graded, 1);
}
