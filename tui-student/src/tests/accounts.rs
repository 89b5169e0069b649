//! Tests for connecting, signing in, and changing the password or time zone.

use std::time::Duration;

use lectern_client::Secret;
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::program::Incoming;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::shared;
use lectern_tui_kit::shared::account;

use super::server::{ServerMode, browser_sign_in_response, respond};
use super::{NOW_MS, loaded, open, press, sample_assignment, settle};
use crate::app::effects::{Effect, Message};
use crate::app::model::Model;
use crate::app::program::Student;
use crate::drafts::screen::Draft;
use crate::home::screen::Home;

fn signed_out(username: &str) -> Harness<Student> {
    Harness::new(Model::new(account::State::signed_out(username)), Home::default(), NOW_MS)
}

fn about_account(message: account::Message) -> Message {
    Message::Shared(shared::Message::Account(message))
}

#[test]
fn sign_in_opens_home_screen() {
    let mut harness = signed_out("");
    assert_eq!(harness.effects().count(), 0, "no requests are sent before sign-in");
    harness.type_text("zoe\nsecret-words");
    press(&mut harness, "enter");
    harness.assert_shows("To do");
    assert_eq!(harness.app().model().account.username, "zoe");
}

#[test]
fn queued_sign_in_and_activation_show_the_wait() {
    for (is_activation, typed) in [(false, "zoe\nsecret-words\n"), (true, "zoe\ncode\nsecret-words\nsecret-words\n")] {
        let mut harness = signed_out("");
        if is_activation {
            harness.keys("ctrl-t");
        }
        harness.type_text(typed);

        let queued = |seconds| about_account(account::Message::Queued(Some(Duration::from_secs(seconds))));
        harness.settle(|_| Some(vec![queued(34), queued(24)]));

        harness.assert_shows("Waiting for your turn (about 30 seconds)");
    }
}

#[test]
fn hint_is_shown_if_one_time_code_is_typed_as_password() {
    for (typed, expects_hint) in [("7KQM-X2PA-94TV-HWNC", true), ("four-random-words-here", false)] {
        let mut harness = signed_out("");
        harness.type_text(&format!("zoe\n{typed}\n"));
        harness.settle(|_| {
            let wrong = Failure { reason: "BAD_CREDENTIALS".into(), ..Failure::local("username or password is wrong") };
            Some(vec![about_account(account::Message::SignedIn(Err(wrong)))])
        });
        harness.assert_shows("username or password is wrong");
        assert_eq!(harness.screen().contains("That is a one-time code. Press ctrl-t"), expects_hint);
    }
}

#[test]
fn screen_for_device_code_has_no_field_for_pasting() {
    let mut harness = signed_out("");
    harness.keys("ctrl-o");
    let begun =
        lectern_proto::v1::BeginSingleSignOnResponse { user_code: "XZJT-QDQF".into(), ..browser_sign_in_response() };
    harness.settle(|_| Some(vec![about_account(account::Message::BrowserSignInStarted(begun.clone()))]));
    harness.assert_shows("Type this code there: XZJT-QDQF");
    harness.assert_hides("Paste");
    harness.keys("esc");
    harness.assert_shows("Password");
}

#[test]
fn sign_in_form_reports_missing_field_and_accepts_clicks() {
    let mut harness = signed_out("zoe");
    harness.keys("enter");
    harness.assert_shows("Fill in: Password.");
    harness.keys("esc");
    harness.assert_shows("Press enter to type.");
    let row = harness.screen().lines().position(|line| line.contains("Username")).expect("the Username field is shown");
    harness.click(20, u16::try_from(row).expect("the row fits in u16"));
    harness.type_text("42");
    harness.assert_shows("Username  42");
    assert_eq!(harness.effects().count(), 0);
}

#[test]
fn connecting_opens_sign_in_screen() {
    let mut harness = Harness::new(Model::default(), Home::default(), NOW_MS);
    harness.type_text("localhost:7600");
    harness.keys("enter");
    let asked: Vec<_> = harness.effects().cloned().collect();
    let address = "lectern://localhost:7600".to_owned();
    assert_eq!(asked, [Effect::Shared(shared::Effect::Account(account::Effect::Connect { address }))]);
    settle(&mut harness);
    harness.assert_shows("Connected.");
    harness.assert_shows("Password");
}

#[test]
fn pasted_address_is_used_unchanged() {
    let mut harness = Harness::new(Model::default(), Home::default(), NOW_MS);
    let address = format!("lectern://n1.example.org:7600#sha256:{}", "0f".repeat(32));
    harness.input(lectern_tui_kit::app::Input::Paste(address.clone()));
    harness.keys("enter");
    let asked: Vec<_> = harness.effects().cloned().collect();
    assert_eq!(asked, [Effect::Shared(shared::Effect::Account(account::Effect::Connect { address }))]);
}

#[test]
fn activation_requires_matching_passwords() {
    let mut harness = signed_out("");
    harness.keys("ctrl-t");
    harness.type_text("zoe\n1234-abcd\nfour random words\nfour random wards\n");
    harness.assert_shows("The passwords don't match.");
    assert_eq!(harness.effects().count(), 0);
    harness.keys("backspace backspace backspace backspace");
    harness.type_text("ords\n");
    settle(&mut harness);
    harness.assert_shows("To do");
}

fn expire_session(harness: &mut Harness<Student>) {
    let message = about_account(account::Message::SessionEnded);
    let incoming = Incoming::Message { to: None, request: RequestId::default(), message };
    harness.input(lectern_tui_kit::app::Input::Incoming(incoming));
}

/// Makes the session expire, and signs the same user in again. Only the shared screens' effects are answered. All other
/// effects stay pending.
pub fn sign_in_again(harness: &mut Harness<Student>) {
    expire_session(harness);
    harness.type_text("secret-words\n");
    harness.settle(|effect| if let Effect::Shared(_) = effect { respond(ServerMode::Ready, effect) } else { None });
    harness.assert_hides("Sign in again");
}

#[test]
fn queued_work_is_sent_after_sign_in() {
    let mut harness = loaded(Home::default());
    sign_in_again(&mut harness);
    assert!(harness.effects().any(|effect| *effect == Effect::SendQueued { username: "zoe".into() }));
}

#[test]
fn typed_draft_is_kept_when_session_expires() {
    let mut harness = open(Draft::new(sample_assignment()));
    harness.serve(&mut ServerMode::Empty);
    harness.type_text("half a sentence");
    harness.serve(&mut ServerMode::Empty);
    expire_session(&mut harness);
    expire_session(&mut harness);
    harness.assert_shows("Sign in again");
    harness.type_text("secret-words\n");
    settle(&mut harness);
    harness.assert_shows("half a sentence");
    assert!(harness.effects().all(|effect| matches!(effect, Effect::Pause { .. })), "the draft save is debounced");
}

fn is_password_change(effect: &Effect) -> bool {
    let wanted =
        account::Effect::ChangePassword { old: Secret::new("the-old-one"), new: Secret::new("the-new-one-of-mine") };
    *effect == Effect::Shared(shared::Effect::Account(wanted))
}

#[test]
fn password_change_requires_matching_passwords() {
    let mut harness = loaded(Home::default());
    harness.keys("P");
    harness.type_text("the-old-one\nthe-new-one-of-mine\nthe-new-one-of-mind\n");
    harness.assert_shows("The passwords don't match.");
    assert!(!harness.effects().any(is_password_change), "nothing is sent");
    harness.keys("backspace");
    harness.type_text("e\n");
    assert!(harness.effects().any(is_password_change));
    harness.assert_hides("the-new-one");
    settle(&mut harness);
    harness.assert_shows("Password changed.");
    harness.assert_shows("To do");
}

#[test]
fn time_zone_can_be_set_and_cleared() {
    let mut harness = loaded(Home::default());
    harness.keys("Z");
    harness.type_text("Asia/Tokyo\n");
    let wanted = account::Effect::ChooseTimeZone { zone: "Asia/Tokyo".into() };
    assert!(harness.effects().any(|effect| *effect == Effect::Shared(shared::Effect::Account(wanted.clone()))));
    settle(&mut harness);
    harness.assert_shows("Times are now in Asia/Tokyo.");
    press(&mut harness, "Z enter");
    harness.assert_shows("Times are now in this machine's zone.");
}
