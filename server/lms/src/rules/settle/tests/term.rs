//! Ordinary events of a term that meet imports, teams, sections and copies.

use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::{self, EnrollmentState, GradingPolicy};

use crate::fixture::send::Command;
use crate::fixture::{Class, HOUR_MS, cs101, on, sample};
use crate::requests::quizzes::fixture::{Exam, chosen};
use crate::rules::settle::fixture::{daily, score, set_grade};

fn run(class: &mut Class, command: impl Command) {
    class.send("ines", command).unwrap();
    class.advance(1);
}

fn page(class: &Class, who: &str, user: &str) -> v1::GetStudentResponse {
    class.ask(who, &v1::GetStudentRequest { user: user.into(), ..cs101() }).unwrap()
}

fn row(class: &Class, user: &str) -> v1::GradebookRow {
    page(class, "ines", user).gradebook.unwrap().rows.remove(0)
}

fn set_state(class: &mut Class, user: &str, state: EnrollmentState) {
    run(class, v1::UpdateEnrollmentRequest { user: user.into(), state: Some(state.into()), ..cs101() });
}

fn csv(rows: &str) -> What {
    What::Csv(format!("student,score\n{rows}\n").into())
}

#[test]
fn undo_ends_imported_excuse_and_keeps_extension() {
    for what in [None, Some(csv("bob,7")), Some(csv("ada,7"))] {
        let mut class = Class::with_hw1();
        let extension = sample::due_at(class.world.now_ms + 9 * HOUR_MS);
        class.set_override("hw1", "ada", extension);
        let excuses = vec![v1::ExcusedWork { assignment: "hw1".into(), user: "ada".into() }];
        let import = v1::ChangeGradesRequest { what, excuses, ..on("hw1") };
        assert_eq!(class.send("tom", import.clone()).unwrap_err(), "WRONG_ROLE");
        let imported = class.send("ines", import).unwrap();
        assert!(row(&class, "ada").cells[0].excused);
        let undone = class.change_grades("", What::Undo(imported.change_id));
        assert_eq!(page(&class, "ines", "ada").dates[0].extension, Some(extension));
        assert_eq!(["ada", "bob"].map(|user| score(&class, "hw1", user)), [None; 2]);
        class.change_grades("", What::Undo(undone.change_id));
        assert!(row(&class, "ada").cells[0].excused);
    }
}

#[test]
fn score_says_that_student_is_excused() {
    let mut class = Class::with_hw1();
    class.set_override("hw1", "ada", v1::OverrideSettings { excused: true, ..Default::default() });
    for (user, excused) in [("ada", true), ("bob", false)] {
        let import = v1::ChangeGradesRequest { what: Some(csv(&format!("{user},5"))), preview: true, ..on("hw1") };
        let preview = class.send("tom", import).unwrap();
        let saved = class.by("tom").grade("hw1", user, 1).unwrap();
        assert_eq!([preview.changes[0].excused, saved.grade.unwrap().excused], [excused; 2]);
    }
}

#[test]
fn away_follows_section_dates_and_returns() {
    let mut class = Class::with_hw1();
    class.assignment("hw2", 10, |_| {});
    class.add_section("A", "hw2", sample::due_at(class.world.now_ms + 9 * HOUR_MS));
    class.move_to("ada", "A");
    set_state(&mut class, "ada", EnrollmentState::Inactive);
    class.advance(3 * HOUR_MS);
    set_state(&mut class, "ada", EnrollmentState::Active);
    assert_eq!(row(&class, "ada").cells.iter().map(|it| it.away).collect::<Vec<_>>(), [true, false]);
}

#[test]
fn move_between_midterms_is_reported_until_decided() {
    for excuses in [false, true] {
        let mut class = Class::new();
        class.move_to("bob", "A");
        class.move_to("ada", "B");
        let now_ms = class.world.now_ms;
        for (slug, section, hours) in [("mid-a", "A", 1), ("mid-b", "B", 9)] {
            let due_at_ms = Some(now_ms + hours * HOUR_MS);
            class
                .create_work("ines", slug, |it| (it.sections, it.due_at_ms) = (vec![section.into()], due_at_ms))
                .unwrap();
        }
        class.advance(3 * HOUR_MS);
        class.move_to("ada", "A");
        assert_eq!(row(&class, "ada").skipped_by_move, ["mid-b"]);
        class.set_override(
            "mid-b",
            "ada",
            v1::OverrideSettings { excused: excuses, ..sample::due_at(now_ms + 9 * HOUR_MS) },
        );
        assert!(row(&class, "ada").skipped_by_move.is_empty());
    }
}

#[test]
fn file_splits_team_only_while_scores_differ() {
    let mut class = Class::with_team_work("lab");
    let is_own = |class: &Class| class.stored_grade("lab", "ada").unwrap().own;
    class.change_grades("lab", csv("ada,9"));
    assert!(!is_own(&class));
    class.change_grades("lab", csv("bob,7"));
    assert!(is_own(&class));
    let equal = class.change_grades("lab", csv("bob,9"));
    assert!(!is_own(&class));
    class.change_grades("", What::Undo(equal.change_id));
    assert!(is_own(&class));
    let base_revision = class.stored_grade("lab", "bob").unwrap().revision;
    let upload = v1::StudentFeedback {
        user: "bob".into(),
        attempt: 1,
        score: Some(9 * POINT),
        base_revision,
        ..Default::default()
    };
    run(&mut class, v1::GiveFeedbackRequest { students: vec![upload], ..on("lab") });
    set_grade(&mut class, "lab", "bob", 1, 10, false);
    assert_eq!(score(&class, "lab", "ada"), Some((10, false)));
}

#[test]
fn work_that_team_submitted_during_absence_gets_no_zero() {
    let mut class = Class::new();
    class.team_up();
    set_state(&mut class, "bob", EnrollmentState::Inactive);
    class.submit_as_team("lab");
    class.advance(1_000);
    set_state(&mut class, "bob", EnrollmentState::Active);
    class.set_policy(GradingPolicy { missing_percent: Some(0), ..Default::default() }).unwrap();
    class.advance(3 * HOUR_MS);
    class.change_grades("lab", sample::rule(v1::grade_rule::How::Missing(0)));
    let cell = row(&class, "bob").cells[0];
    assert_eq!((cell.score, cell.away), (None, true));
}

#[test]
fn only_students_who_could_attend_are_marked_absent() {
    for event in ["stays", "returns", "moves"] {
        let mut class = Class::new();
        class.move_to("ada", "A");
        class.move_to("bob", if event == "moves" { "B" } else { "A" });
        class.create_work("ines", "week1", |it| it.submission_types = vec![v1::SubmissionType::None.into()]).unwrap();
        if event == "returns" {
            set_state(&mut class, "bob", EnrollmentState::Inactive);
        }
        let presence = v1::Presence::Present.into();
        run(&mut class, v1::MarkAttendanceRequest { users: vec!["ada".into()], presence, ..on("week1") });
        set_state(&mut class, "bob", EnrollmentState::Active);
        class.move_to("bob", "A");
        run(&mut class, v1::CloseRoomCodeRequest { mark_absent: true, ..on("week1") });
        assert_eq!(score(&class, "week1", "bob").is_some(), event == "stays", "{event}");
    }
}

#[test]
fn extension_covers_reopened_attempt() {
    let mut exam = Exam::new();
    exam.change_assignment(|it| it.lock_at_ms = None);
    exam.class.set_policy(daily(10, 0)).unwrap();
    exam.class.advance_time(3 * HOUR_MS);
    exam.take("ada", &[chosen(&[2])]);
    let ended_ms = exam.class.world.now_ms;
    for attempt in [2, 3] {
        exam.class.advance_time(50 * HOUR_MS);
        let selection = v1::ExamineeSelection { users: vec!["ada".into()], ..Default::default() };
        run(&mut exam.class, v1::ReopenQuizAttemptsRequest { selection: Some(selection), seconds: 600, ..on("q1") });
        exam.finish("ada", attempt).unwrap();
    }
    for (due_ms, expected) in [(ended_ms - HOUR_MS, 1), (ended_ms, 2)] {
        exam.set_override("ada", sample::due_at(due_ms));
        assert_eq!(score(&exam.class, "q1", "ada"), Some((expected, false)));
    }
}

#[test]
fn assistant_sees_no_late_days_during_anonymous_grading() {
    let mut class = Class::new();
    class.set_policy(daily(10, 5)).unwrap();
    class.assignment("hw1", 10, |_| {});
    class.assignment("blind", 10, |it| it.anonymous_grading = true);
    class.advance(3 * HOUR_MS);
    for slug in ["hw1", "blind"] {
        class.submit("ada", slug, "late", "").unwrap();
    }
    assert_eq!(["tom", "ines"].map(|who| page(&class, who, "ada").dates[0].late_days), [0, 1]);
    let rows = class.view_of("tom").submissions("blind").unwrap();
    let number = rows.into_iter().find(|it| it.attempts > 0).unwrap().submitter.unwrap().username;
    for (who, user, expected) in [("tom", &*number, 0), ("ada", "", 1)] {
        let work = class.view_of(who).submission_of("blind", user).unwrap();
        assert_eq!(work.submission.unwrap().late_days, expected);
    }
}

#[test]
fn assistants_new_assignment_is_audited() {
    let mut class = Class::new();
    class.create_work("tom", "extra", |_| {}).unwrap();
    let trail = class.view_of("ines").audit().unwrap();
    assert!(trail.iter().any(|it| it.action == "assignment.create" && it.after == "100"));
}

/// The original's formula was saved before a group took the assignment's name.
#[test]
fn copy_keeps_meaning_of_formulas() {
    let mut class = Class::new();
    let columns = vec![v1::CalculatedColumn { name: "score".into(), formula: "percent(final)".into() }];
    let policy = GradingPolicy { columns, ..Default::default() };
    for (course, order) in [("cs101", [0, 3, 1, 2]), ("hist1", [0, 1, 2, 3])] {
        let work = |slug: &str, group: &str| {
            let settings = v1::AssignmentSettings {
                title: slug.into(),
                group: group.into(),
                points_possible: POINT,
                submission_types: vec![v1::SubmissionType::OnPaper.into()],
                published: true,
                ..Default::default()
            };
            Body::CreateAssignment(v1::CreateAssignmentRequest {
                course: course.into(),
                slug: slug.into(),
                settings: Some(settings),
                ..cs101()
            })
        };
        let group = v1::AssignmentGroupSettings { name: "Final".into(), ..Default::default() };
        let steps = [
            work("final", ""),
            Body::CreateAssignmentGroup(v1::CreateAssignmentGroupRequest {
                course: course.into(),
                slug: "final".into(),
                settings: Some(group),
            }),
            work("talk", "final"),
            Body::UpdateGradingPolicy(v1::UpdateGradingPolicyRequest {
                course: course.into(),
                policy: Some(policy.clone()),
                ..cs101()
            }),
        ];
        for step in order {
            class.world.run::<()>("root", steps[step].clone()).unwrap();
        }
    }
    let get = v1::GetGradingPolicyRequest { course: "hist1".into() };
    let meanings = |class: &Class| class.ask("root", &get).unwrap().meanings;
    assert_eq!(meanings(&class), ["final is a group: talk."]);
    let bind = |course: &str, original: &str| v1::UpdateCourseRequest {
        course: course.into(),
        bind_formulas_like: original.into(),
        ..cs101()
    };
    assert!(class.send("ines", bind("cs101", "hist1")).is_err(), "she doesn't teach hist1");
    class.send("root", bind("hist1", "cs101")).unwrap();
    assert_eq!(meanings(&class), ["final is an assignment."]);
}
