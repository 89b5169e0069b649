//! Tests of screens where people meet: threads, the tutor, teams, joining courses, and the account.

use lectern_proto::v1;
use lectern_tui_kit::listing::ListingScreen;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::shared::account::{Join, NewPassword, Tokens};
use lectern_tui_kit::shared::talk::{self, AnnouncementScreen, Role, ThreadScreen, WriteScreen};
use lectern_tui_kit::testkit::Harness;

use super::pictures::{model, show, show_states};
use super::server::{Mood, answer, unreachable};
use super::submissions::in_time_and_late;
use super::world::{announcements, threads};
use super::{NOW_MS, courses, place, tutor};
use crate::effects::{Effect, Message, Progress, Read};
use crate::program::Student;
use crate::screens::assignment::AssignmentScreen;
use crate::screens::home::Home;
use crate::screens::submit::HandIn;
use crate::screens::team::TeamSignUp;

#[test]
fn a_thread_is_readable_in_each_state() {
    show_states("thread", || ThreadScreen::new(threads().remove(0), None, Role::Student), |_| {});
}

#[test]
fn an_announcement_is_readable() {
    show("announcement", |look| {
        let screen = AnnouncementScreen::<Student>::new(announcements().remove(0), Role::Student);
        Harness::with_look(model(), screen, NOW_MS, look)
    });
}

#[test]
fn what_is_written_says_who_will_see_it() {
    let writing = |look: RenderContext, screen: WriteScreen<Student>, to_title: &str, pressed: &str| {
        let mut harness = Harness::with_look(model(), screen, NOW_MS, look);
        harness.keys(to_title);
        harness.type_text("When does it end?");
        harness.keys("tab");
        harness.type_text("I do not see it.");
        harness.keys(pressed);
        harness
    };
    let question = || WriteScreen::question("cs101", "hw2", Role::Student);
    show("ask", |look| writing(look, question(), "", ""));
    show("ask_privately", |look| writing(look, question(), "", "alt-p"));
    show("ask_tutor", |look| writing(look, question(), "", "alt-t"));
    show("ask_regrade", |look| writing(look, WriteScreen::regrade("cs101", "hw0"), "tab", ""));
}

#[test]
fn the_tutor_is_seen_waiting_answering_and_failing() {
    let asking = |look: RenderContext, news: Vec<Message>| {
        let screen = ThreadScreen::new(tutor::thread(v1::AskedOf::Tutor), None, Role::Student);
        let mut harness = Harness::with_look(model(), screen, NOW_MS, look);
        tutor::load(&mut harness, v1::AskedOf::Tutor, vec![tutor::message(1, "I do not see it.", None)]);
        let asked = harness.take(tutor::is_ask).expect("the tutor is asked");
        harness.finish(&asked, news);
        harness
    };
    let waiting = || tutor::told(v1::ask_event::Event::Waiting(2));
    let piece = || {
        let text = "It ends when its condition is false [1].".into();
        tutor::told(v1::ask_event::Event::Piece(v1::AnswerPiece { text, unverified: false }))
    };
    show("tutor_waiting", |look| asking(look, vec![waiting()]));
    show("tutor_answering", |look| asking(look, vec![piece()]));
    show("tutor_failed", |look| {
        let failed = talk::Message::Tutor(talk::News::Failed(unreachable()));
        asking(look, vec![tutor::tell(failed)])
    });
}

#[test]
fn the_teams_are_readable_in_each_state_and_joining_one_is_asked_about() {
    show_states("team", || ListingScreen::new(TeamSignUp::new("cs101", "labs")), |_| {});
    show("team_question", |look| {
        let mut harness =
            Harness::with_look(model(), ListingScreen::new(TeamSignUp::new("cs101", "labs")), NOW_MS, look);
        harness.settle(|effect| answer(Mood::Ready, effect));
        harness.keys("j enter");
        harness
    });
}

#[test]
fn invitations_and_past_courses_are_on_the_first_screen() {
    let invited = |look: RenderContext, pressed: &str| {
        let mut harness = Harness::with_look(model(), Home::default(), NOW_MS, look);
        courses::settle(&mut harness);
        harness.keys(pressed);
        harness
    };
    show("home_invited", |look| invited(look, "tab j j enter"));
    show("home_invitation", |look| invited(look, "tab enter"));
    show("join", |look| Harness::with_look(model(), Join::default(), NOW_MS, look));
}

#[test]
fn ones_own_account_is_readable() {
    show_states("tokens", || ListingScreen::new(Tokens::default()), |_| {});
    show("password", |look| Harness::with_look(model(), NewPassword::default(), NOW_MS, look));
}

#[test]
fn another_attempt_is_made_to_count_after_a_question() {
    show("assignment_choice", |look| {
        let mut harness = Harness::with_look(model(), AssignmentScreen::new(place()), NOW_MS, look);
        harness.settle(|effect| match effect {
            Effect::Read(Read::Attempts(_)) => Some(vec![Message::Attempts(Ok(in_time_and_late()))]),
            other => answer(Mood::Ready, other),
        });
        harness.keys("tab c");
        harness
    });
}

#[test]
fn what_is_queued_says_that_it_is_not_submitted() {
    show("hand_in_queued", |look| {
        let screen = HandIn::new(place(), "Merge sort is stable.".into(), Vec::new());
        let mut harness = Harness::with_look(model(), screen, NOW_MS, look);
        harness.settle(|effect| answer(Mood::Silent, effect));
        harness.keys("ctrl-s y");
        let sent = harness.take(|effect| matches!(effect, Effect::HandIn(_))).expect("it is handed in");
        let waiting = Progress::Waiting { failure: unreachable(), queued: true };
        harness.finish(&sent, vec![Message::Queued(Ok([place()].into())), Message::Progress(waiting)]);
        harness
    });
}
