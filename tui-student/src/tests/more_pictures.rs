//! Snapshot tests for threads, the tutor, teams, joining courses, the account and some submission screens.

use lectern_proto::v1;
use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::shared::account::{Join, NewPassword, Tokens};
use lectern_tui_kit::shared::discussion::{AnnouncementScreen, Role, ThreadScreen, WriteScreen};

use super::fixtures::{announcements, threads};
use super::pictures::{snapshot, snapshot_states};
use super::server::{ServerMode, queued_in_outage, unreachable};
use super::{courses, open_in, sample_assignment, settle, tutor};
use crate::app::effects::{Effect, Message};
use crate::app::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::home::screen::Home;
use crate::submissions::MyAttempts;
use crate::submit::screen::SubmitScreen;
use crate::submit::tests::on_time_and_late_attempts;
use crate::teams::screen::TeamSignUp;

#[test]
fn thread_renders_in_each_state() {
    snapshot_states("thread", || ThreadScreen::new(threads().remove(0), Role::Student), |_| {});
}

#[test]
fn announcement_renders() {
    snapshot("announcement", |ctx| {
        let screen = AnnouncementScreen::<Student>::new(announcements().remove(0), Role::Student);
        open_in(ctx, screen)
    });
}

#[test]
fn compose_screen_shows_audience() {
    let writing = |ctx: RenderContext, screen: WriteScreen<Student>, keys_before: &str, keys_after: &str| {
        let mut harness = open_in(ctx, screen);
        harness.keys(keys_before);
        harness.type_text("When does it end?");
        harness.keys("tab");
        harness.type_text("I do not see it.");
        harness.keys(keys_after);
        harness
    };
    let question = || WriteScreen::question("cs101", "hw2", Role::Student);
    snapshot("ask", |ctx| writing(ctx, question(), "", ""));
    snapshot("ask_privately", |ctx| writing(ctx, question(), "", "alt-p"));
    snapshot("ask_tutor", |ctx| writing(ctx, question(), "", "alt-t"));
    snapshot("ask_regrade", |ctx| writing(ctx, WriteScreen::regrade("cs101", "hw0"), "tab", ""));
}

#[test]
fn tutor_renders_in_waiting_answering_and_failed_states() {
    let asking = |ctx: RenderContext, messages: Vec<Message>| {
        let screen = ThreadScreen::new(tutor::thread(v1::AskedOf::Tutor), Role::Student);
        let mut harness = open_in(ctx, screen);
        tutor::load(&mut harness, v1::AskedOf::Tutor, vec![tutor::message(1, "I do not see it.", None)]);
        let asked = harness.expect(tutor::is_ask_tutor);
        harness.finish(&asked, messages);
        harness
    };
    let waiting = || tutor::tutor_event(v1::ask_event::Event::Waiting(2));
    let piece = || {
        let text = "It ends when its condition is false [1].".into();
        tutor::tutor_event(v1::ask_event::Event::Piece(v1::AnswerPiece { text, unverified: false }))
    };
    snapshot("tutor_waiting", |ctx| asking(ctx, vec![waiting()]));
    snapshot("tutor_answering", |ctx| asking(ctx, vec![piece()]));
    snapshot("tutor_failed", |ctx| asking(ctx, vec![tutor::tutor_failed(unreachable())]));
}

#[test]
fn team_list_and_join_prompt_render() {
    snapshot_states("team", || ListScreen::new(TeamSignUp::new("cs101", "labs")), |_| {});
    snapshot("team_question", |ctx| {
        let mut harness = open_in(ctx, ListScreen::new(TeamSignUp::new("cs101", "labs")));
        settle(&mut harness);
        harness.keys("j enter");
        harness
    });
}

#[test]
fn invitations_and_past_courses_render() {
    let invited = |ctx: RenderContext, keys: &str| {
        let mut harness = open_in(ctx, Home::default());
        courses::settle(&mut harness);
        harness.keys(keys);
        harness
    };
    snapshot("home_invited", |ctx| invited(ctx, "tab j j enter"));
    snapshot("home_invitation", |ctx| invited(ctx, "tab enter"));
    snapshot("join", |ctx| open_in(ctx, Join::default()));
}

#[test]
fn token_and_password_screens_render() {
    snapshot_states("tokens", || ListScreen::new(Tokens::default()), |_| {});
    snapshot("password", |ctx| open_in(ctx, NewPassword::default()));
}

#[test]
fn prompt_for_choosing_an_attempt_is_rendered() {
    snapshot("assignment_choice", |ctx| {
        let mut harness = open_in(ctx, AssignmentScreen::new(sample_assignment()));
        harness.serve_with(&mut ServerMode::Ready, |call| call.query(|_: &MyAttempts| on_time_and_late_attempts()));
        harness.keys("tab *");
        harness
    });
}

#[test]
fn queued_work_renders_as_not_submitted() {
    snapshot("hand_in_queued", |ctx| {
        let screen = SubmitScreen::new(sample_assignment(), "Merge sort is stable.".into(), Vec::new());
        let mut harness = open_in(ctx, screen);
        harness.serve(&mut ServerMode::Silent);
        harness.keys("ctrl-s y");
        let sent = harness.expect(|effect| matches!(effect, Effect::Submit(_)));
        harness.finish(&sent, queued_in_outage());
        harness
    });
}
