//! Tests for invitations, joining courses and teams, past courses, tokens and the syllabus.

use lectern_proto::v1;
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::shared;
use lectern_tui_kit::shared::account;

use super::fixtures::home;
use super::server::{ServerMode, unreachable};
use super::{DAY_MS, NOW_MS, open};
use crate::app::course_screen::Course;
use crate::app::effects::Effect;
use crate::app::program::Student;
use crate::home::HomeData;
use crate::home::screen::Home;

/// Returns home screen data with an invitation, a current course and a past course.
pub fn home_with_invitation() -> v1::GetHomeResponse {
    let past_course = v1::HomeCourse {
        slug: "hi100".into(),
        title: "History of Computing".into(),
        term: Some(v1::Term { name: "Spring".into(), ends_at_ms: Some(NOW_MS - DAY_MS), ..Default::default() }),
        ..Default::default()
    };
    let invitation = v1::ClosedCourse {
        slug: "ph110".into(),
        code: "PH 110".into(),
        title: "Mechanics".into(),
        my_type: v1::EnrollmentType::Student.into(),
        state: v1::EnrollmentState::Invited.into(),
    };
    let home = home();
    let courses = home.courses.into_iter().take(1).chain([past_course]).collect();
    v1::GetHomeResponse { courses, closed: vec![invitation], ..home }
}

pub fn settle(harness: &mut Harness<Student>) {
    harness.serve_with(&mut ServerMode::Ready, |call| call.query(|_: &HomeData| home_with_invitation()));
}

fn invitation_replies(harness: &Harness<Student>) -> Vec<(String, bool)> {
    let answers = harness.effects().filter_map(|effect| match effect {
        Effect::Shared(shared::Effect::Account(account::Effect::AnswerInvitation { course, accept, .. })) => {
            Some((course.clone(), *accept))
        }
        _ => None,
    });
    answers.collect()
}

#[test]
fn accepting_or_declining_invitation_needs_confirmation() {
    for (key, accept) in [("enter", true), ("x", false)] {
        let mut harness = open(Home::default());
        settle(&mut harness);
        harness.assert_shows("invited");
        harness.keys("tab");
        harness.keys(key);
        harness.assert_shows("PH 110, Mechanics?");
        harness.keys("y");
        assert_eq!(invitation_replies(&harness), [("ph110".to_owned(), accept)]);
        settle(&mut harness);
        harness.assert_shows(if accept { "You are enrolled." } else { "Invitation declined." });
    }
}

#[test]
fn past_courses_are_collapsed_until_expanded() {
    let mut harness = open(Home::default());
    settle(&mut harness);
    harness.assert_hides("History of Computing");
    harness.keys("tab j j enter");
    harness.assert_shows("History of Computing");
    harness.keys("enter");
    harness.assert_hides("History of Computing");
}

#[test]
fn joins_course_by_code_from_home() {
    let mut harness = open(Home::default());
    settle(&mut harness);
    harness.keys("J");
    harness.type_text("7kqm x2pa 94tv");
    harness.keys("enter");
    let is_join =
        |effect: &Effect| matches!(effect, Effect::Shared(shared::Effect::Account(account::Effect::Join { .. })));
    assert!(harness.effects().any(is_join));
    settle(&mut harness);
    harness.assert_shows("You are enrolled in Mechanics.");
}

#[test]
fn any_token_but_the_current_one_can_be_revoked() {
    let mut harness = open(Home::default());
    settle(&mut harness);
    harness.keys("T");
    settle(&mut harness);
    harness.keys("x");
    harness.assert_shows("Sign out instead.");
    harness.keys("j x");
    harness.assert_shows("Revoke the token “backup script”?");
    harness.keys("y");
    settle(&mut harness);
    harness.assert_shows("The token no longer works.");
}

#[test]
fn failed_revocation_is_reported_after_leaving_list() {
    let mut harness = open(Home::default());
    settle(&mut harness);
    harness.keys("T");
    settle(&mut harness);
    harness.keys("j x y");

    harness.keys("esc");
    harness.answer_change::<v1::RevokeTokenRequest>(Err(unreachable()));
    harness.assert_shows("The token was not revoked: the cluster cannot be reached");
}

#[test]
fn syllabus_opens_from_every_course_tab() {
    for tab in ["1", "2", "3", "4", "5"] {
        let mut harness = open(Course::new("cs101"));
        settle(&mut harness);
        harness.keys(tab);
        settle(&mut harness);
        harness.keys("S");
        settle(&mut harness);
        harness.assert_shows("Homework is due on Fridays.");
    }
}
