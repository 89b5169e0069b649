//! Tests that the screens' numbers agree, and don't mislead.

use lectern_proto::v1;
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::shared::account;

use super::{NOW_MS, press, settle};
use crate::app::course_screen::Course;
use crate::app::model::Model;
use crate::grades::CourseGrade;
use crate::grades::course_grade::CourseGradeScreen;
use crate::home::screen::Home;

fn model(course: v1::HomeCourse, unread: Vec<v1::UnreadItem>) -> Model {
    let courses = vec![v1::HomeCourse { slug: "cs101".into(), state: v1::CourseState::Available.into(), ..course }];
    let home = Some(v1::GetHomeResponse { courses, unread, ..Default::default() });
    Model { home, ..Model::new(account::State::signed_in("zoe")) }
}

#[test]
fn unread_count_matches_panel() {
    let thread =
        |thread_number| v1::UnreadItem { course_slug: "cs101".into(), thread_number, count: 3, ..Default::default() };
    for (threads, unread_messages, title) in [(2, 6, "Unread: 6"), (20, 66, "Unread: 66 (! lists all)")] {
        let course = v1::HomeCourse { unread_messages, ..Default::default() };
        let mut harness = Harness::new(model(course, (1..=threads).map(thread).collect()), Home::default(), NOW_MS);
        harness.size = (160, 40);
        harness.keys("2");
        harness.assert_shows(title);
        harness.assert_shows(&format!("● {unread_messages} unread"));
        harness.assert_shows(&format!("{unread_messages} unread: {unread_messages} messages"));
    }
}

#[test]
fn panels_keep_their_numbers() {
    let mut harness = Harness::new(model(v1::HomeCourse::default(), Vec::new()), Home::default(), NOW_MS);
    harness.keys("3");
    harness.assert_shows("No unread notifications.");
    harness.keys("4");
    harness.assert_shows("┏ 4 Latest grades");
}

#[test]
fn final_grade_appears_when_term_ends() {
    let term = Some(v1::Term { ends_at_ms: Some(NOW_MS + 1), ..Default::default() });
    let model = model(v1::HomeCourse { term, ..Default::default() }, Vec::new());
    let mut harness = Harness::new(model, Course::on_tab("cs101", "Grades"), NOW_MS);
    settle(&mut harness);
    harness.assert_hides("Final grade");
    press(&mut harness, "= 1 enter");
    harness.assert_shows("Current grade would be");
    harness.assert_hides("Final grade");
    harness.advance_time(1);
    harness.assert_shows("Final grade");
}

#[test]
fn explanation_leads_with_current_grade_until_term_ends() {
    let term = Some(v1::Term { ends_at_ms: Some(NOW_MS + 1), ..Default::default() });
    let model = model(v1::HomeCourse { term, ..Default::default() }, Vec::new());
    let mut harness = Harness::new(model, CourseGradeScreen::new("cs101"), NOW_MS);
    let total = v1::CourseTotal {
        current: Some(8_600),
        current_level: "B".into(),
        r#final: Some(1_720),
        final_level: "F".into(),
        ..Default::default()
    };
    let conditions = vec![v1::ExplainedCondition { subject: "total".into(), ..Default::default() }];
    let explanation = v1::ExplainCourseGradeResponse {
        total: Some(total),
        open: vec!["hw2".into()],
        next: Some(v1::ExplainedRow { label: "D".into(), conditions }),
        groups: vec![v1::ExplainedGroup { score: 215_000, possible: 1_250_000, ..Default::default() }],
        ..Default::default()
    };
    harness.answer_query::<CourseGrade>(Ok(explanation));
    harness.assert_shows("Current grade: 86% (B)");
    for misleading in ["(F)", "17.2", "Needed for D"] {
        harness.assert_hides(misleading);
    }
    harness.advance_time(1);
    harness.assert_shows("Final grade: 17.2% (F)");
}
