use super::*;
use crate::fixture::{Class, HOUR_MS, cs101, on, sample};
use crate::jobs;
use crate::records::assignment_counts;
use crate::rules::deadline_sweep::BATCH;
use lectern_proto::POINT;
use lectern_proto::internal::v1::Advance;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::grade_rule::How;
use lectern_proto::v1::{self, EnrollmentType, GradingPolicy};

fn set_missing_policy(class: &mut Class, missing_percent: Option<u32>) {
    class.set_policy(GradingPolicy { missing_percent, ..GradingPolicy::default() }).unwrap();
}

#[test]
fn scores_missing_work_when_grace_period_ends() {
    let mut class = Class::with_hw1();
    set_missing_policy(&mut class, Some(2_500));
    class.submission("hw1", "bob", 1, false);
    class.advance_time(HOUR_MS + 60_000);
    assert_eq!(class.stored_grade("hw1", "ada"), None, "the grace period is not over");
    class.advance_time(1);
    let given = class.stored_grade("hw1", "ada").unwrap();
    assert_eq!((given.entered_score, given.automatic, given.posted), (25_000, true, false));
    assert_eq!(class.stored_grade("hw1", "bob"), None, "bob has submitted");
    let entry = class.view_of("ines").audit().unwrap().remove(0);
    assert_eq!((entry.action.as_str(), entry.after.as_str(), entry.actor), ("grade.missing", "2.5: ada", None));
}

#[test]
fn skips_students_who_are_excused_or_have_extension() {
    let mut class = Class::new();
    class.assignment("hw1", 10, |settings| settings.post_manually = false);
    set_missing_policy(&mut class, Some(0));
    class.extend("hw1", "ada", class.world.now_ms + 5 * HOUR_MS);
    class.advance_time(2 * HOUR_MS);
    assert_eq!(class.stored_grade("hw1", "ada"), None);
    assert!(class.stored_grade("hw1", "bob").unwrap().posted);
    let excused = v1::OverrideSettings { excused: true, ..v1::OverrideSettings::default() };
    class.set_override("hw1", "ada", excused);
    class.advance_time(10 * HOUR_MS);
    assert_eq!(class.stored_grade("hw1", "ada"), None, "excused work is never scored as missing");
    class.set_override("hw1", "ada", v1::OverrideSettings::default());
    class.advance_time(1);
    assert_eq!(class.stored_grade("hw1", "ada").unwrap().entered_score, 0, "the work is no longer excused");
}

/// Removing the policy removes its scores.
#[test]
fn new_policy_applies_to_work_that_is_already_missing() {
    let mut class = Class::with_hw1();
    class.advance_time(3 * HOUR_MS);
    set_missing_policy(&mut class, Some(0));
    set_missing_policy(&mut class, None);
    class.advance_time(1);
    assert_eq!(class.stored_grade("hw1", "ada"), None);
    set_missing_policy(&mut class, Some(10_000));
    class.advance_time(1);
    assert_eq!(class.stored_grade("hw1", "ada").unwrap().entered_score, 10 * POINT);
}

#[test]
fn late_work_replaces_automatic_score() {
    let mut class = Class::with_hw1();
    set_missing_policy(&mut class, Some(0));
    class.advance_time(2 * HOUR_MS);
    class.by("ada").submit("hw1", "late").unwrap();
    let request = |base_revision| v1::SetGradeRequest { base_revision, ..sample::score("hw1", "ada", 1, 6) };
    // The submission has removed the score.
    assert_eq!(class.send("tom", request(1)).unwrap_err(), "STALE_REVISION");
    let grade = class.send("tom", request(0)).unwrap().grade.unwrap();
    assert_eq!((grade.score, grade.automatic), (6 * POINT, false));
}

#[test]
fn each_student_in_large_course_is_scored_once() {
    let mut class = Class::new();
    let hw1 = class.assignment("hw1", 10, |_| {});
    for at in 0..2 * BATCH {
        class.add_student(&format!("student{at}"));
    }
    set_missing_policy(&mut class, Some(0));
    class.advance_time(2 * HOUR_MS);
    let given =
        class.world.store.prefix(tables::Grades, AssignmentId::new(&hw1), None, Order::Ascending, 10_000).unwrap();
    assert_eq!(given.len(), 2 * BATCH + 2);
    let counts = assignment_counts::of(&class.world.store, AssignmentId::new(&hw1)).unwrap();
    assert_eq!(counts.graded as usize, given.len());
}

#[test]
fn sweeps_once_a_minute_during_quiz() {
    let mut class = Class::new();
    let hw1 = class.assignment("hw1", 10, |_| {});
    for at in 0..2 * BATCH {
        let user_id = class.add_student(&format!("student{at}"));
        let key = tables::OpenQuizAttempts.key((AssignmentId::new(&hw1), UserId::new(&user_id)));
        class.put_raw(Table::OpenQuizAttempts, key, 1_u32.to_be_bytes().into());
    }
    set_missing_policy(&mut class, Some(0));
    class.advance_time(0);
    // Simulate the leader, which proposes each `Advance` slightly after the previous one.
    let (mut steps, until_ms) = (0, class.world.now_ms + HOUR_MS + 6 * 60_000);
    while let Some(due) = jobs::next_due(&class.world.store).unwrap().filter(|due| *due < until_ms) {
        class.world.now_ms = due.max(class.world.now_ms + 100);
        class.world.run_with_key("", "", Body::Advance(Advance::default()));
        steps += 1;
    }
    assert_eq!(steps, 3 * 5, "five sweeps of three batches each");
}

/// Returns the old value, new value and reason of the latest audit entry about missing work.
fn last_audit_entry(class: &Class) -> [String; 3] {
    let entries = class.view_of("ines").audit().unwrap();
    let entry = entries.into_iter().find(|entry| entry.action == "grade.missing").unwrap();
    [entry.before, entry.after, entry.reason]
}

/// Creates a class in which Ada and Bob missed `hw1` an hour ago and got 0 points.
fn class_with_missing_work() -> Class {
    let mut class = Class::new();
    class.assignment("hw1", 10, |settings| settings.post_manually = false);
    set_missing_policy(&mut class, Some(0));
    class.advance_time(2 * HOUR_MS);
    assert_eq!(["ada", "bob"].map(|user| class.stored_grade("hw1", user).unwrap().entered_score), [0, 0]);
    class
}

#[test]
fn extension_removes_score_until_new_due_date() {
    let mut class = class_with_missing_work();
    class.extend("hw1", "ada", class.world.now_ms + HOUR_MS);
    class.advance_time(0);
    assert_eq!(class.stored_grade("hw1", "ada"), None);
    assert_eq!(class.stored_row("ada").cell(1).score, None);
    assert_eq!(assignment_counts::of(&class.world.store, class.assignment_record("hw1").id()).unwrap().posted, 1);
    assert!(class.stored_grade("hw1", "bob").is_some(), "bob has no extension");
    let [before, after, why] = last_audit_entry(&class);
    assert_eq!((&*before, &*after), ("for missing work: ada", "no grade"));
    assert_eq!(why, "by the current dates it was not missing");
    class.advance_time(2 * HOUR_MS);
    let again = class.stored_grade("hw1", "ada").unwrap();
    assert_eq!((again.entered_score, again.revision), (0, 3), "the removed grade's revision is not reused");
}

#[test]
fn excusing_or_postponing_removes_score() {
    let mut class = class_with_missing_work();
    class.set_override("hw1", "ada", v1::OverrideSettings { excused: true, ..v1::OverrideSettings::default() });
    class.advance_time(0);
    assert_eq!(class.stored_grade("hw1", "ada"), None);
    assert!(class.stored_grade("hw1", "bob").is_some(), "bob is not excused");
    class.postpone("hw1", class.world.now_ms + HOUR_MS);
    assert_eq!(class.stored_grade("hw1", "bob"), None);
}

#[test]
fn extension_removes_score_set_by_bulk_rule() {
    let mut class = Class::with_hw1();
    class.advance_time(2 * HOUR_MS);
    class.change_grades("hw1", sample::rule(How::Missing(POINT)));
    assert_eq!(class.stored_grade("hw1", "ada").unwrap().entered_score, POINT);

    class.extend("hw1", "ada", class.world.now_ms + HOUR_MS);
    class.advance_time(0);
    assert_eq!(class.stored_grade("hw1", "ada"), None);
    assert!(class.stored_grade("hw1", "bob").is_some());
}

/// Covers two ways to join a section that has a later due date: being moved there, and re-enrolling there.
#[test]
fn score_is_removed_on_joining_section_with_later_due_date() {
    let mut class = class_with_missing_work();
    class.add_section("B", "hw1", sample::due_at(class.world.now_ms + HOUR_MS));
    class.move_to("ada", "B");
    class.advance_time(0);
    assert_eq!(class.stored_grade("hw1", "ada"), None);
    assert!(class.stored_grade("hw1", "bob").is_some(), "bob's section is unchanged");
    class.by("ines").set_enrollment_state("bob", v1::EnrollmentState::Deleted).unwrap();
    let reenroll = v1::EnrollRequest { section: "B".into(), ..sample::student("bob") };
    class.send("ines", reenroll).unwrap();
    class.advance_time(0);
    assert_eq!(class.stored_grade("hw1", "bob"), None);
}

/// Students who rejoin are skipped too, even when the whole course is swept again.
#[test]
fn skips_students_enrolled_after_due_date() {
    let mut class = Class::with_hw1();
    set_missing_policy(&mut class, Some(0));
    class.by("ines").set_enrollment_state("bob", v1::EnrollmentState::Inactive).unwrap();
    class.advance_time(2 * HOUR_MS);
    class.by("ines").set_enrollment_state("bob", v1::EnrollmentState::Active).unwrap();
    class.by("ines").enroll("eve", EnrollmentType::Student).unwrap();
    class.extend("hw1", "ada", class.world.now_ms + HOUR_MS);
    class.advance_time(2 * HOUR_MS);
    let scores = ["ada", "bob", "eve"].map(|user| class.stored_grade("hw1", user).map(|grade| grade.entered_score));
    assert_eq!(scores, [Some(0), None, None]);

    // Bob and Eve are still skipped if the due date moves to another time before they joined.
    let (past, future) = (class.world.now_ms - 5 * HOUR_MS / 2, class.world.now_ms + HOUR_MS);
    class.postpone("hw1", past);
    assert_eq!(["bob", "eve"].map(|user| class.stored_grade("hw1", user)), [None, None]);

    // Moving the date into the future by mistake, and back again, costs them nothing.
    class.postpone("hw1", future);
    class.postpone("hw1", past);
    assert_eq!(["bob", "eve"].map(|user| class.stored_grade("hw1", user)), [None, None]);
}

#[test]
fn skips_ta_who_became_student_later() {
    let mut class = Class::with_hw1();
    set_missing_policy(&mut class, Some(0));
    class.advance_time(2 * HOUR_MS);
    let r#type = Some(EnrollmentType::Student.into());
    class.send("ines", v1::UpdateEnrollmentRequest { user: "tom".into(), r#type, ..cs101() }).unwrap();
    class.extend("hw1", "ada", class.world.now_ms + HOUR_MS);
    class.advance_time(2 * HOUR_MS);
    assert_eq!((class.stored_grade("hw1", "tom"), class.stored_grade("hw1", "ada").is_some()), (None, true));
}

/// An extension doesn't remove a grade that a person has set.
#[test]
fn keeps_manual_grades() {
    let mut class = class_with_missing_work();
    class.send("tom", v1::SetGradeRequest { user: "ada".into(), score: 0, base_revision: 1, ..on("hw1") }).unwrap();
    class.extend("hw1", "ada", class.world.now_ms + HOUR_MS);
    class.advance_time(0);
    assert!(!class.stored_grade("hw1", "ada").unwrap().automatic);
    assert!(class.stored_grade("hw1", "bob").unwrap().automatic);
}

#[test]
fn accepted_late_work_request_removes_score() {
    let mut class = Class::new();
    let now_ms = class.world.now_ms;
    class.assignment("hw1", 10, |settings| settings.lock_at_ms = Some(now_ms + HOUR_MS));
    set_missing_policy(&mut class, Some(0));
    class.advance_time(2 * HOUR_MS);
    let request = class.submit("ada", "hw1", "was ill", "").unwrap().extension_request.unwrap();
    class.by("ines").accept_late_work(request.request_id).unwrap();
    assert_eq!(class.stored_grade("hw1", "ada"), None);
    assert!(class.needs_grading("hw1", "ada"));
}
