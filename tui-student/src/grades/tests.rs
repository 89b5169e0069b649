//! Tests for the grade screen, which shows the grader's comments in the student's code.

use lectern_proto::v1;
use lectern_test_kit::screens::{Harness, check_picture};
use lectern_tui_kit::render_context::RenderContext;

use crate::app::model::AssignmentRef;
use crate::app::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::grades::list::GradesTab;
use crate::grades::{MyGrades, Regrades};
use crate::submissions::{Attempts, MyAttempts};
use crate::tests::fixtures::{file, grades, grades_with_marks};
use crate::tests::pictures::snapshot;
use crate::tests::server::{Call, ServerMode};
use crate::tests::tutor::change;
use crate::tests::{NOW_MS, dark, docs, model, open, open_in, settle};

fn answer(call: &mut Call<'_>) {
    let comment = |name: &str, line, text: &str| v1::LineComment {
        file_id: format!("file-{name}"),
        line,
        text: text.into(),
        author: Some(v1::PersonRef { name: "Marguerite".into(), ..Default::default() }),
        ..Default::default()
    };
    call.query(|_: &MyGrades| grades_with_marks());
    call.query(|_: &MyAttempts| {
        let files = ["main.py", "sort.py", "swap.py"].map(|name| file(name, 212)).into();
        let line_comments =
            vec![comment("sort.py", 6, "This swaps equal elements."), comment("swap.py", 1, "A clear name.")];
        let graded = v1::Submission { attempt: 1, files, line_comments, ..Default::default() };
        Attempts { attempts: vec![graded], ..Default::default() }
    });
    call.query(|_: &Regrades| Vec::new());
}

/// Opens the feedback from a graded assignment's screen.
fn open_feedback(ctx: RenderContext) -> Harness<Student> {
    let screen = AssignmentScreen::new(AssignmentRef::new("cs101", "hw0"));
    let mut harness = open_in(ctx, screen);
    harness.serve_with(&mut ServerMode::Ready, answer);
    harness.keys("v");
    harness.serve_with(&mut ServerMode::Ready, answer);
    harness
}

#[test]
fn grades_tab_says_if_work_is_not_open_yet() {
    let mut found = grades();
    for (slug, opens_at_ms) in [("hw3", NOW_MS - 1), ("hw4", NOW_MS + 60_000)] {
        let mine = v1::MySubmissionState { unlock_at_ms: Some(opens_at_ms), ..Default::default() };
        found.rows.push(v1::MyGrade { assignment_slug: slug.into(), title: slug.into(), ..Default::default() });
        found.unsubmitted.insert(slug.into(), mine);
    }

    let mut harness = open(GradesTab::new("cs101"));
    harness.answer_query::<MyGrades>(Ok(found));

    let screen = harness.screen();
    for (slug, status) in [("hw3", "not started"), ("hw4", "not open yet")] {
        assert!(screen.lines().any(|line| line.contains(slug) && line.contains(status)), "{screen}");
    }
}

#[test]
fn short_feedback_leaves_room_for_task_and_course_grade() {
    let mut model = model();
    model.assignments.insert("cs101".into(), crate::tests::fixtures::assignments());
    let ctx = dark();
    let mut harness = Harness::with_render_context(model, GradesTab::new("cs101"), NOW_MS, ctx);
    settle(&mut harness);
    harness.size = (120, 80);
    harness.screen();
    harness.advance_time(lectern_tui_kit::previews::REST_MS);
    settle(&mut harness);

    for part in ["Well done.", "It must be stable.", "Current grade: "] {
        harness.assert_shows(part);
    }
}

#[test]
fn grades_are_in_date_order() {
    let mut found = grades();
    let row = |(slug, due_at_ms): (&str, _)| v1::MyGrade {
        assignment_slug: slug.into(),
        title: format!("Work {slug}"),
        due_at_ms,
        ..Default::default()
    };
    found.rows = [("a", None), ("b", Some(NOW_MS + 1)), ("c", Some(NOW_MS - 1))].map(row).into();

    let mut harness = open(GradesTab::new("cs101"));
    harness.answer_query::<MyGrades>(Ok(found));

    let screen = harness.screen();
    let places = ["Work c", "Work b", "Work a"].map(|title| screen.find(title).expect("the row is shown"));
    assert!(places.is_sorted(), "{screen}");
}

#[test]
fn feedback_screen_matches_snapshot() {
    snapshot("feedback", open_feedback);
    check_picture(docs(), "feedback", |ctx| {
        let mut harness = open_feedback(ctx);
        harness.size = (100, 23);
        harness
    });
}

#[test]
fn comment_is_shown_below_its_line() {
    let mut harness = open_feedback(dark());
    harness.size = (120, 40);
    let screen = harness.screen();
    let mut rows = screen.lines().skip_while(|row| !row.contains("if numbers[i] >="));
    assert!(rows.nth(1).is_some_and(|row| row.contains("╰ This swaps equal elements.")), "{screen}");
    harness.keys("]");
    harness.serve_with(&mut ServerMode::Ready, answer);
    harness.assert_shows("A clear name.");
}

#[test]
fn regrade_request_includes_selected_criterion() {
    let mut harness = open_feedback(dark());
    harness.keys("2 G r");
    harness.type_text("See line 6.");
    harness.keys("ctrl-s");
    let sent = harness.effects().find_map(change).expect("the request is sent");
    assert!(format!("{sent:?}").contains("criterion: \"why\""));
}
