//! Tests that run whole user tasks across several screens.

use lectern_proto::v1;
use lectern_tui_kit::app::Input;
use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::program::{Incoming, KitAnswer};
use lectern_tui_kit::screen::{KitWork, Work};
use lectern_tui_kit::shared;
use lectern_tui_kit::shared::discussion::{Role, WriteScreen};
use lectern_tui_kit::shared::notifications::NotificationList;
use lectern_tui_kit::shared::{discussion, material};

use super::fixtures::check;
use super::server::{ServerMode, unreachable};
use super::tutor::{change, new_thread, thread_effect, wrap_message};
use super::{loaded, open, press, sample_assignment, settle, settle_with};
use crate::app::course_screen::Course;
use crate::app::effects::{Effect, Message, is_change};
use crate::app::model::AssignmentRef;
use crate::app::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::checks::TestResults;
use crate::courses::AssignmentDetails;
use crate::grades::Regrades;
use crate::grades::screen::GradeScreen;
use crate::home::HomeData;
use crate::home::screen::Home;
use crate::submissions::{Attempts, MyAttempts};

#[test]
fn home_screen_starts_with_one_request_and_a_subscription() {
    let harness = open(Home::default());
    assert_eq!(
        harness.effects().cloned().collect::<Vec<_>>(),
        [Effect::LastHome { username: "zoe".into() }, Effect::Follow, Effect::SendQueued { username: "zoe".into() }],
        "startup loads the cached home and queued submissions"
    );
    assert_eq!((harness.operations().len(), harness.sent()), (1, vec![HomeData]));
}

#[test]
fn cached_assignment_is_shown_before_server_responds() {
    let mut harness = loaded(Home::default());
    harness.keys("enter");
    harness.assert_hides("Write a function that");
    settle(&mut harness);
    harness.assert_shows("Write a function that");
    harness.keys("esc enter");
    harness.assert_shows("Write a function that");
}

#[test]
fn notification_opens_new_material() {
    let mut harness = loaded(ListScreen::new(NotificationList::default()));
    press(&mut harness, "j j j j enter");
    harness.assert_shows("Sorting, slowly and fast");
}

#[test]
fn empty_list_has_different_message_when_filtered_to_unread() {
    let mut harness = open(ListScreen::new(NotificationList::default()));
    harness.serve(&mut ServerMode::Empty);
    harness.assert_shows("No notifications yet.");
    harness.keys(".");
    harness.assert_shows("No unread notifications.");
    harness.keys(".");
    harness.assert_shows("No notifications yet.");
}

#[test]
fn regrade_request_is_reloaded_if_it_changes_while_loading() {
    let mut harness = open(GradeScreen::new(AssignmentRef::new("cs101", "hw0")));
    harness.event(v1::EventKind::Thread);
    harness.answer_query::<Regrades>(Ok(Vec::new()));
    settle(&mut harness);
    harness.assert_shows("Regrade request: pending");
}

#[test]
fn grade_screen_shows_line_comments() {
    let mut harness = open(GradeScreen::new(AssignmentRef::new("cs101", "hw0")));
    let comment = v1::LineComment { line: 3, text: "Why *60*?".into(), ..Default::default() };
    let graded = v1::Submission { attempt: 1, line_comments: vec![comment], ..Default::default() };
    settle_with::<MyAttempts>(&mut harness, &Attempts { attempts: vec![graded], ..Default::default() });
    harness.assert_shows("*Test* the empty list, too.");
    harness.assert_shows("line 3: Why *60*?");
}

#[test]
fn only_text_is_required_for_a_regrade_request() {
    let mut harness = open(WriteScreen::<Student>::regrade("cs101", "hw0"));
    harness.keys("ctrl-s");
    harness.assert_shows("Write a reason first.");
    harness.type_text("The second proof is right.");
    harness.keys("ctrl-s");
    assert_eq!(harness.effects().filter(|effect| is_change(effect)).count(), 1);
}

#[test]
#[cfg(not(target_os = "macos"))]
fn option_key_of_a_mac_gets_one_hint() {
    let mut harness = open(WriteScreen::<Student>::question("cs101", "hw2", Role::Student));
    harness.keys("π");
    harness.assert_shows("If you meant alt-p, delete the π and press f6 instead.");

    harness.keys("π");
    harness.assert_hides("If you meant");

    // Option-s types this letter, but the screen offers ctrl-s.
    harness.keys("ß");
    harness.assert_hides("If you meant");
    harness.assert_shows("ππß");
}

#[test]
fn private_question_is_not_anonymous() {
    let mut harness = open(WriteScreen::<Student>::question("cs101", "hw2", Role::Student));
    harness.keys("alt-a");
    harness.assert_shows("other students do not see your name");
    harness.keys("alt-p alt-a");
    harness.assert_shows("Only the staff see this question, with your name.");
    harness.type_text("What does this log say?");
    harness.keys("tab x ctrl-s");
    let request = new_thread(&harness);
    assert!(!request.anonymous && request.visibility() == v1::ThreadVisibility::Private);
}

#[test]
fn oversized_paste_does_not_block_sending() {
    let mut harness = open(WriteScreen::<Student>::question("cs101", "hw2", Role::Student));
    harness.type_text("What does this log say?");
    harness.keys("tab");
    harness.type_text("It begins so:");
    harness.input(Input::Paste("x".repeat(1 << 20)));
    harness.assert_shows("is too long");
    harness.keys("ctrl-s");
    assert_eq!(harness.effects().filter(|effect| is_change(effect)).count(), 1);
}

/// The student is asked to confirm leaving the question form. While that prompt is open, the question finishes sending.
/// Confirming the prompt afterwards must not also close the assignment screen below the form.
#[test]
fn confirming_stale_prompt_does_not_close_parent_screen() {
    let mut harness = loaded(Home::default());
    press(&mut harness, "enter");
    harness.keys("a");
    harness.type_text("Part 2?");
    harness.keys("tab x ctrl-s");
    let asking = harness.expect(|it| change(it).is_some());
    harness.keys("esc");
    harness.assert_shows("Leave this question while it is being sent?");
    let asked = discussion::Message::Changed(Ok(discussion::ChangeResult::Thread(v1::Thread::default())));
    harness.finish(&asking, vec![wrap_message(asked)]);
    harness.keys("y");
    harness.assert_shows("What to do");
}

#[test]
fn failed_question_is_restored_with_same_idempotency_key() {
    let mut harness = loaded(Home::default());
    press(&mut harness, "enter");
    press(&mut harness, "a");
    harness.type_text("Part 2?");
    harness.keys("tab x ctrl-s");
    let key_of = |it: &Effect| match thread_effect(it)? {
        discussion::Effect::Change { key, .. } => Some(key.clone()),
        _ => None,
    };
    let key = harness.effects().find_map(key_of).expect("the question is sent");
    let asking = harness.expect(|it| key_of(it).is_some());
    let kept = wrap_message(discussion::Message::DraftSaved(key.clone()));
    harness.input(Input::Incoming(Incoming::Message { to: asking.to, request: asking.request, message: kept }));
    harness.keys("esc");
    harness.assert_shows("What to do");
    harness.assert_shows("Your text is sent as soon as the server is back.");
    harness.finish(&asking, vec![wrap_message(discussion::Message::Changed(Err(unreachable())))]);
    harness.keys("a");
    let recalling = harness.expect(|it| matches!(thread_effect(it), Some(discussion::Effect::LoadDraft { .. })));
    let unsent =
        discussion::Unsent { key: key.clone(), title: "Part 2?".into(), body: "x".into(), ..Default::default() };
    harness.finish(&recalling, vec![wrap_message(discussion::Message::DraftLoaded(Some(unsent)))]);
    harness.assert_shows("Part 2?");
    harness.keys("ctrl-s");
    assert_eq!(harness.effects().find_map(key_of), Some(key));
}

#[test]
fn closing_terminal_saves_unsent_question_locally() {
    let mut harness = loaded(WriteScreen::<Student>::question("cs101", "hw2", Role::Student));
    harness.type_text("Part 2?");
    harness.keys("tab x alt-e");
    let editing = harness.take_kit().expect("the editor is requested");
    harness.input(Input::Terminating);
    harness.finish_kit(&editing, KitAnswer::Interrupted("x, and half a page.\n".into()));
    let kept = harness.effects().filter_map(|effect| match thread_effect(effect)? {
        discussion::Effect::SaveDraft { change: discussion::Change::Ask(it), .. } => Some(it),
        _ => None,
    });
    let kept: Vec<_> = kept.map(|it| (&*it.title, &*it.body)).collect();
    assert_eq!(kept, [("Part 2?", "x"), ("Part 2?", "x, and half a page.")]);
    assert!(harness.app().is_saving(), "the save is still pending");
}

#[test]
fn burst_of_changes_causes_only_one_extra_reload() {
    let mut harness = loaded(Home::default());
    for _ in 0..20 {
        harness.event(v1::EventKind::Grade);
    }
    assert_eq!(harness.pending().count(), 1);
    settle(&mut harness);
    assert_eq!(harness.sent::<HomeData>().len(), 3, "changes during a request cause one reload");
}

#[test]
fn each_pending_request_is_repeated_once_after_changes() {
    let mut harness = open(AssignmentScreen::new(sample_assignment()));
    for _ in 0..3 {
        harness.event(v1::EventKind::Submission);
    }
    settle(&mut harness);
    let requests = [
        harness.sent::<AssignmentDetails>().len(),
        harness.sent::<MyAttempts>().len(),
        harness.sent::<TestResults>().len(),
    ];
    assert_eq!(requests, [2, 2, 2], "each request is repeated once");
}

#[test]
fn assignment_opens_with_data_from_list() {
    let mut harness = loaded(Course::new("cs101"));
    harness.keys("j enter");
    harness.assert_shows("Sorting a list");
    harness.assert_shows("accepts text or files (py, txt)");
}

#[test]
fn digit_keys_switch_tabs_unless_user_is_typing_a_filter() {
    let mut harness = loaded(Course::new("cs101"));
    press(&mut harness, "5");
    harness.assert_shows("Current grade");
    harness.keys("/ 1");
    harness.assert_shows("Current grade");
    harness.keys("esc 1");
    harness.assert_hides("Current grade");
}

#[test]
fn overwriting_file_needs_confirmation() {
    let mut harness = loaded(Course::new("cs101"));
    press(&mut harness, "2");
    harness.keys("w enter");
    let is_save =
        |effect: &Effect| matches!(effect, Effect::Shared(shared::Effect::Material(material::Effect::Save { .. })));
    let save = harness.expect(is_save);
    let exists = material::Message::Exists("syllabus.pdf".into());
    harness.finish(&save, vec![Message::Shared(shared::Message::Material(exists))]);
    harness.assert_shows("Replace syllabus.pdf?");
    harness.keys("y");
    let again = harness.expect(is_save);
    let Work::Program(Effect::Shared(shared::Effect::Material(material::Effect::Save { to, .. }))) = &again.work else {
        panic!("{again:?}")
    };
    assert_eq!(*to, material::Destination::Path { path: "syllabus.pdf".into(), replace: true });
}

#[test]
fn material_opens_in_viewer_after_download() {
    let mut harness = loaded(Course::new("cs101"));
    press(&mut harness, "2");
    press(&mut harness, "o");
    let opening = harness.take_kit().expect("the viewer is requested");
    assert!(matches!(&opening.work, Work::Kit(KitWork::Open(path)) if path.ends_with("notes.pdf")));
    harness.finish_kit(&opening, KitAnswer::Opened(Ok(())));
    harness.assert_shows("is open in your viewer");

    // Without a desktop, the file can be saved instead.
    press(&mut harness, "o");
    let opening = harness.take_kit().expect("the viewer is requested");
    harness.finish_kit(&opening, KitAnswer::Opened(Err(lectern_tui_kit::remote::Failure::local("no viewer"))));
    harness.assert_shows("Save as: ");
}

#[test]
fn grades_tab_opens_explanation() {
    let mut harness = loaded(Course::new("cs101"));
    press(&mut harness, "5");
    press(&mut harness, "E");
    harness.assert_shows("open    percent(exam) is 0 (at least 40 needed)");
    harness.assert_shows("85 to 100% gives A, 40 to 84% gives B");
    harness.assert_shows("sum(bonus) (7) is capped at 5.");
}

#[test]
fn grade_reflects_what_if_score_until_it_is_reset() {
    let mut harness = loaded(Course::new("cs101"));
    press(&mut harness, "5");
    harness.assert_shows("Current grade 95% (A)");
    harness.keys("j j =");
    harness.type_text("5");
    press(&mut harness, "enter");
    let screen = harness.screen();
    // The lowest score is dropped: of 9.5 and 5, that is the 5.
    assert!(screen.contains("What if hw2 = 5") && screen.contains("Current grade would be 95% (A)"), "{screen}");
    harness.assert_hides("with missing work as 0");
    harness.keys("k =");
    harness.type_text("10x");
    harness.keys("enter");
    harness.assert_shows("is not a number of points");
    press(&mut harness, "backspace enter");
    harness.assert_shows("Current grade would be 97.5% (A)");
    assert_eq!(harness.operations().iter().filter(|it| it.is_change()).count(), 0, "nothing is changed");
    harness.keys("x");
    harness.assert_shows("Current grade 95% (A)");
}

#[test]
fn search_results_can_be_opened_and_remain_after_going_back() {
    let mut harness = loaded(Home::default());
    harness.keys("F");
    harness.type_text("sort");
    settle(&mut harness);
    for hit in ["Lecture notes", "Sorting a list", "Which functions are", "Sorting is due on Friday"] {
        harness.assert_shows(hit);
        press(&mut harness, "enter");
        harness.assert_hides("Search all courses");
        harness.keys("esc");
        harness.assert_shows("Search all courses");
        harness.keys("down");
    }
}

#[test]
fn enter_before_the_results_opens_the_best_hit() {
    let mut harness = loaded(Home::default());
    harness.keys("F");
    harness.type_text("sort");
    harness.keys("enter");
    harness.assert_shows("Search all courses");

    settle(&mut harness);
    harness.assert_hides("Search all courses");
    harness.keys("esc");
    harness.assert_shows("Words: sort");
}

#[test]
fn pending_check_is_polled_until_done() {
    let mut harness = open(AssignmentScreen::new(sample_assignment()));
    let waiting = v1::Check { state: v1::CheckState::Waiting.into(), before: 3, ..Default::default() };

    harness.serve_with(&mut ServerMode::Ready, |call| call.query(|_: &TestResults| Some(waiting.clone())));
    harness.assert_shows("queued, 3 ahead");
    harness.reply(|effect| matches!(effect, Effect::Pause { .. }), Message::Paused);
    harness.serve_with(&mut ServerMode::Ready, |call| call.query(|_: &TestResults| Some(check())));
    harness.assert_shows("2 of 3 points");
    assert!(harness.take(|effect| matches!(effect, Effect::Pause { .. })).is_none(), "polling has stopped");
}
