use lectern_proto::POINT;
use lectern_proto::internal::v1::Advance;
use lectern_proto::v1::{self, KeepScore, OverriddenDate, OverrideSettings};

use crate::access::prelude::*;
use crate::fixture::{MINUTE_MS, RunResult, cs101, sample};
use crate::jobs::ENTRIES_PER_ADVANCE;
use crate::records::effective_attempt;
use crate::requests::quizzes::fixture::{Exam, LIMIT_MS, chosen};
use crate::rules::quizzes::closing::BATCH;

#[test]
fn timeout_submits_saved_answers() {
    let mut exam = Exam::new();
    let ends = exam.start("ada").unwrap().ends_at_ms.unwrap();
    exam.save("ada", (1, 1), chosen(&[2]), 0).unwrap();
    exam.class.advance_time(LIMIT_MS);
    assert!(exam.save("ada", (1, 2), chosen(&[1]), 0).is_ok(), "an answer exactly at the deadline is accepted");
    exam.class.advance_time(1);
    let done = exam.attempt("ada", "", 1).unwrap();
    assert_eq!((done.completed_at_ms, done.timed_out, done.score), (Some(ends), true, Some(3 * POINT)));
    assert_eq!(exam.save("ada", (1, 3), chosen(&[]), 0), Err("ATTEMPT_OVER".into()));
    assert_eq!(exam.finish("ada", 1).unwrap(), exam.attempt("ada", "", 1).map(without_questions).unwrap());
    let grade = exam.grade("ada").unwrap();
    assert_eq!((grade.entered_score, grade.attempt, grade.posted, grade.automatic), (3 * POINT, 1, true, true));
}

#[test]
fn file_cleanup_does_not_delay_closing() {
    let mut exam = Exam::started();
    exam.class.assignment("hw1", 10, |it| it.submission_types = vec![v1::SubmissionType::Files.into()]);
    let names: Vec<String> = (0..=ENTRIES_PER_ADVANCE).map(|number| number.to_string()).collect();
    let files: Vec<(&str, &[u8])> = names.iter().map(|name| (&**name, name.as_bytes())).collect();
    let pledge = exam.class.pledge("bob", "hw1", &files).unwrap();
    exam.class.send_chunks("bob", pledge.upload.as_ref().unwrap(), &files);
    exam.class.send("bob", v1::WithdrawPledgeRequest { pledge_id: pledge.pledge_id }).unwrap();
    exam.class.world.now_ms += LIMIT_MS + 1;
    exam.class.send("", Advance::default()).unwrap();
    assert!(exam.stored("ada", 1).timed_out);
    exam.class.advance_time(0);
    assert_eq!(exam.class.world.store.len(Table::Chunks), 0);
}

fn without_questions(attempt: v1::QuizAttempt) -> v1::QuizAttempt {
    v1::QuizAttempt { questions: Vec::new(), ..attempt }
}

#[test]
fn rejects_late_answer_before_close_job_runs() {
    let mut exam = Exam::started();
    exam.class.world.now_ms += LIMIT_MS + 1;
    assert_eq!(exam.save("ada", (1, 1), chosen(&[2]), 0), Err("ATTEMPT_OVER".into()));
    let next = exam.start("ada").unwrap();
    assert_eq!((next.attempt, next.resumed), (2, false), "starting again closes the expired attempt");
    assert!(exam.attempt("ada", "", 1).unwrap().timed_out);
}

#[test]
fn attempt_started_late_ends_at_closing_date() {
    let mut exam = Exam::new();
    exam.class.advance_time(LIMIT_MS + LIMIT_MS / 2);
    let begun = exam.start("ada").unwrap();
    assert_eq!(begun.ends_at_ms, Some(begun.now_ms + LIMIT_MS / 2));
}

/// Extra time extends both the time limit and the closing date.
#[test]
fn extra_time_extends_running_attempt() {
    let mut exam = Exam::new();
    exam.class.advance_time(LIMIT_MS + LIMIT_MS / 2);
    let begun = exam.start("ada").unwrap();
    let extra = LIMIT_MS / 2;
    let extra_seconds = u32::try_from(extra / 1000).unwrap();
    exam.set_override("ada", OverrideSettings { extra_seconds, ..Default::default() });
    exam.class.advance_time(LIMIT_MS / 2 + 1);
    assert_eq!(exam.attempt("ada", "", 1).unwrap().ends_at_ms, Some(begun.now_ms + LIMIT_MS / 2 + extra));
    assert_eq!(exam.quiz("ada").time_limit_seconds, u32::try_from((LIMIT_MS + extra) / 1000).unwrap());
    exam.class.advance_time(extra);
    assert!(exam.attempt("ada", "", 1).unwrap().timed_out);
}

/// Gives Ada `percent` extra time in every quiz of the course.
fn set_extra_time_percent(exam: &mut Exam, percent: u32) -> RunResult<()> {
    let request = v1::UpdateEnrollmentRequest { user: "ada".into(), extra_time_percent: Some(percent), ..cs101() };
    exam.class.send("ines", request).map(drop)
}

/// A student's percentage of extra time also applies to a running attempt, and to a time limit that is changed later.
#[test]
fn time_limit_is_scaled_by_percentage_of_extra_time() {
    let mut exam = Exam::new();
    let begun = exam.start("ada").unwrap();
    set_extra_time_percent(&mut exam, 50).unwrap();
    let ends = |exam: &Exam| exam.attempt("ada", "", 1).unwrap().ends_at_ms;
    assert_eq!(ends(&exam), Some(begun.now_ms + LIMIT_MS * 3 / 2));
    assert_eq!(exam.quiz("ada").time_limit_seconds, u32::try_from(LIMIT_MS * 3 / 2 / 1000).unwrap());
    assert_eq!(exam.quiz("bob").time_limit_seconds, u32::try_from(LIMIT_MS / 1000).unwrap());
    exam.class.advance_time(LIMIT_MS + 1);
    assert!(!exam.attempt("ada", "", 1).unwrap().timed_out, "the original deadline no longer applies");
    assert_eq!(set_time_limit(&mut exam, 2 * LIMIT_MS), Some(begun.now_ms + 3 * LIMIT_MS));
    assert_eq!(set_extra_time_percent(&mut exam, 401), Err("INVALID_ARGUMENT".into()));
    set_extra_time_percent(&mut exam, 0).unwrap();
    exam.class.advance_time(LIMIT_MS);
    assert!(exam.attempt("ada", "", 1).unwrap().timed_out);
}

#[test]
fn extra_minutes_are_added_to_accommodation() {
    let minutes = |count: u32| OverrideSettings { extra_seconds: count * 60, ..Default::default() };
    let mut exam = Exam::new();
    set_extra_time_percent(&mut exam, 50).unwrap();
    let started_ms = exam.start("ada").unwrap().now_ms;
    let limit = |exam: &Exam| (exam.attempt("ada", "", 1).unwrap().ends_at_ms.unwrap() - started_ms) / MINUTE_MS;
    exam.set_override("ada", minutes(10));
    assert_eq!(limit(&exam), 55);
    let slug = exam.quiz("ada").slug;
    exam.class.add_section("Room 2", &slug, minutes(5));
    exam.class.move_to("ada", "Room 2");
    assert_eq!(limit(&exam), 60);
    assert_eq!(exam.quiz("ada").time_limit_seconds, 3600);
    let listed = exam.class.ask("ines", &v1::ListOverridesRequest { assignment: slug, ..cs101() });
    let own = listed.unwrap().overrides.into_iter().find(|it| it.student.is_some());
    assert_eq!(own.unwrap().time_limit_seconds, 3600);

    exam.class.advance_time(60 * MINUTE_MS);
    assert!(!exam.attempt("ada", "", 1).unwrap().timed_out);
    exam.class.advance_time(1);
    assert!(exam.attempt("ada", "", 1).unwrap().timed_out);
}

/// Sets the quiz's time limit. Returns the resulting end time of Ada's attempt.
fn set_time_limit(exam: &mut Exam, limit_ms: i64) -> Option<i64> {
    let quiz = exam.quiz("tom").settings.unwrap();
    let time_limit_seconds = u32::try_from(limit_ms / 1000).unwrap();
    exam.set(v1::QuizSettings { time_limit_seconds, ..quiz }).unwrap();
    exam.attempt("ada", "", 1).unwrap().ends_at_ms
}

#[test]
fn time_limit_of_running_attempt_can_only_grow() {
    let mut exam = Exam::new();
    let begun = exam.start("ada").unwrap();
    assert_eq!(set_time_limit(&mut exam, LIMIT_MS / 2), begun.ends_at_ms);
    assert_eq!(set_time_limit(&mut exam, LIMIT_MS + MINUTE_MS), begun.ends_at_ms.map(|ends| ends + MINUTE_MS));
    assert_eq!(set_time_limit(&mut exam, 0), exam.quiz("ada").lock_at_ms);
    exam.class.advance_time(LIMIT_MS + 1);
    let ends = set_time_limit(&mut exam, LIMIT_MS + MINUTE_MS);
    exam.class.advance_time(MINUTE_MS);
    assert_eq!(exam.attempt("ada", "", 1).unwrap().completed_at_ms, ends);
}

#[test]
fn running_attempt_is_ended_by_earlier_closing_date() {
    let mut exam = Exam::new();
    let begun = exam.start("ada").unwrap();
    let closes_ms = begun.now_ms + 60_000;
    exam.set_override("ada", sample::due_and_closed_at(closes_ms));
    exam.class.advance_time(60_001);
    assert_eq!(exam.attempt("ada", "", 1).unwrap().completed_at_ms, Some(closes_ms));
}

/// Returns true if Ada's counted attempt is late.
fn is_late(exam: &Exam) -> bool {
    let counted =
        effective_attempt::of(&exam.class.world.store, AssignmentId::new(&exam.id), UserId::new(&exam.class.ada));
    counted.unwrap().submission.unwrap().late
}

fn simulate_outage(exam: &mut Exam, since_ms: i64, until_ms: i64) {
    exam.class.world.now_ms = until_ms;
    exam.class.end_outage(until_ms - since_ms);
    exam.class.advance_time(0);
}

/// The lost time is added back even if the attempt then runs past the quiz's closing date.
#[test]
fn outage_does_not_consume_time_limit() {
    let mut exam = Exam::new();
    exam.class.advance_time(LIMIT_MS);
    let begun = exam.start("ada").unwrap();
    let (ends, lost) = (begun.ends_at_ms.unwrap(), LIMIT_MS / 2);
    assert_eq!(exam.quiz("ada").lock_at_ms, Some(ends));
    simulate_outage(&mut exam, begun.now_ms + 60_000, begun.now_ms + 60_000 + lost);
    assert_eq!(exam.attempt("ada", "", 1).unwrap().ends_at_ms, Some(ends + lost));
    exam.class.advance_time(ends + lost - exam.class.world.now_ms);
    assert!(exam.save("ada", (1, 1), chosen(&[2]), 0).is_ok(), "an answer exactly at the deadline is accepted");
    exam.class.advance_time(1);
    assert_eq!(exam.attempt("ada", "", 1).unwrap().completed_at_ms, Some(ends + lost));
    assert!(!is_late(&exam), "an outage doesn't make the attempt late");
}

#[test]
fn outage_emits_one_event_per_active_quiz() {
    let mut exam = Exam::new();
    let events_after_outage = |exam: &mut Exam| {
        exam.class.end_outage(10_000);
        exam.class.world.events.iter().filter(|event| event.kind == v1::EventKind::Quiz).count()
    };
    assert_eq!(events_after_outage(&mut exam), 0);
    exam.start("ada").unwrap();
    exam.start("bob").unwrap();
    assert_eq!(events_after_outage(&mut exam), 1);
    assert_eq!((&exam.class.world.events[0].id, &exam.class.world.events[0].audience), (&exam.id, &Audience::Course));
}

#[test]
fn end_of_attempt_is_postponed_if_within_outage() {
    let mut exam = Exam::new();
    let begun = exam.start("ada").unwrap();
    let ends = begun.ends_at_ms.unwrap();
    simulate_outage(&mut exam, ends - 60_000, ends + 300_000);
    let open = exam.attempt("ada", "", 1).unwrap();
    assert_eq!(open.ends_at_ms, Some(ends + 300_000 + crate::records::dates::OUTAGE_CREDIT_MS));
    assert!(exam.save("ada", (1, 1), chosen(&[2]), 0).is_ok());
    exam.class.advance_time(crate::records::dates::OUTAGE_CREDIT_MS + 1);
    assert!(exam.attempt("ada", "", 1).unwrap().timed_out);
}

/// Creates a quiz with neither a time limit nor a closing date.
fn untimed_quiz(keep: KeepScore) -> Exam {
    let mut exam = Exam::new();
    exam.change_assignment(|it| it.lock_at_ms = None);
    let quiz = exam.quiz("tom").settings.unwrap();
    exam.set(v1::QuizSettings { time_limit_seconds: 0, keep: keep.into(), ..quiz }).unwrap();
    exam
}

#[test]
fn untimed_attempt_stays_open() {
    let mut exam = untimed_quiz(KeepScore::Highest);
    assert_eq!(exam.start("ada").unwrap().ends_at_ms, None);
    exam.class.advance_time(1_000 * LIMIT_MS);
    assert!(exam.save("ada", (1, 1), chosen(&[2]), 0).is_ok());
}

/// The submission time is the time of the last saved answer.
#[test]
fn course_completion_submits_open_attempt() {
    let mut exam = untimed_quiz(KeepScore::Highest);
    exam.start("ada").unwrap();
    exam.class.advance_time(60_000);
    exam.save("ada", (1, 1), chosen(&[2]), 0).unwrap();
    let answered = exam.class.world.now_ms;
    exam.class.advance_time(10 * LIMIT_MS);
    exam.class.by("ines").set_course_state(v1::CourseState::Completed).unwrap();
    exam.class.advance_time(0);
    let done = exam.attempt("ada", "", 1).unwrap();
    assert_eq!((done.completed_at_ms, done.score), (Some(answered), Some(2 * POINT)));
    assert_eq!(exam.grade("ada").unwrap().entered_score, 2 * POINT);
    assert!(!is_late(&exam), "it was answered before it was due");
}

#[test]
fn abandoned_attempt_does_not_lower_grade() {
    let mut exam = untimed_quiz(KeepScore::Latest);
    exam.take("ada", &[chosen(&[2])]);
    exam.start("ada").unwrap();
    exam.class.advance_time(60_000);
    exam.class.by("ines").set_course_state(v1::CourseState::Completed).unwrap();
    exam.class.advance_time(0);
    assert_eq!(exam.grade("ada").unwrap().entered_score, 2 * POINT);
}

#[test]
fn course_completion_closes_attempts_in_batches() {
    let mut exam = untimed_quiz(KeepScore::Highest);
    for at in 0..=BATCH {
        let name = format!("s{at}");
        exam.class.add_student(&name);
        exam.start(&name).unwrap();
    }
    let scheduled = exam.class.world.store.len(Table::Schedule);
    exam.class.by("ines").set_course_state(v1::CourseState::Completed).unwrap();
    let added = exam.class.world.store.len(Table::Schedule) - scheduled;
    assert_eq!(added, 2, "one job ends attempts, and one stores grades");
    exam.class.advance_time(1);
    assert_eq!(exam.class.world.store.len(Table::OpenQuizAttempts), 0);
}

#[test]
fn attempt_uses_closing_date_of_new_section() {
    let mut exam = untimed_quiz(KeepScore::Highest);
    let closes = exam.class.world.now_ms + 3 * LIMIT_MS;
    let lock = Some(OverriddenDate { at_ms: Some(closes) });
    exam.class.add_section("B", "q1", OverrideSettings { lock, ..OverrideSettings::default() });
    assert_eq!(exam.start("ada").unwrap().ends_at_ms, None);
    exam.save("ada", (1, 1), chosen(&[2]), 0).unwrap();
    exam.class.move_to("ada", "B");
    exam.class.advance_time(3 * LIMIT_MS + 1);
    let done = exam.attempt("ada", "", 1).unwrap();
    assert_eq!((done.completed_at_ms, done.score), (Some(closes), Some(2 * POINT)));
}
