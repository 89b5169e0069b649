//! Tests of whole tasks, from the first key to the last screen.

use lectern_client::WatchItem;
use lectern_proto::v1;
use lectern_tui_kit::app::Input;
use lectern_tui_kit::listing::ListingScreen;
use lectern_tui_kit::program::{Incoming, KitAnswer};
use lectern_tui_kit::screen::{KitWork, Work};
use lectern_tui_kit::shared::notifications::News;
use lectern_tui_kit::shared::talk::{Role, WriteScreen};
use lectern_tui_kit::shared::{self, material, talk};
use lectern_tui_kit::testkit::Harness;

use super::server::{Mood, answer, unreachable};
use super::world::check;
use super::{open, place};
use crate::effects::{Effect, Message, Read, is_change};
use crate::model::{AssignmentRef, Attempts};
use crate::program::Student;
use crate::screens::assignment::AssignmentScreen;
use crate::screens::course::Course;
use crate::screens::grade::GradeScreen;
use crate::screens::home::Home;

/// Answers everything as a course in full swing does.
pub fn settle(harness: &mut Harness<Student>) {
    harness.settle(|effect| answer(Mood::Ready, effect));
}

pub fn changed(kind: v1::EventKind) -> WatchItem {
    WatchItem::Event(v1::WatchEvent { index: 9, kind: kind.into(), ..Default::default() })
}

#[test]
fn home_takes_one_call_and_the_stream_of_changes() {
    let harness = open(Home::default());
    assert_eq!(
        harness.effects().cloned().collect::<Vec<_>>(),
        [
            Effect::LastHome { username: "zoe".into() },
            Effect::Home,
            Effect::Follow,
            Effect::SendQueued { username: "zoe".into() }
        ],
        "the last home, and what is queued, are read from this machine"
    );
}

#[test]
fn what_was_seen_before_is_there_before_the_cluster_answers() {
    let mut harness = open(Home::default());
    settle(&mut harness);
    harness.keys("enter");
    harness.assert_hides("Write a function that");
    settle(&mut harness);
    harness.assert_shows("Write a function that");
    harness.keys("esc enter");
    harness.assert_shows("Write a function that");
}

#[test]
fn a_new_material_is_opened_from_the_news() {
    let mut harness = open(ListingScreen::new(News::default()));
    settle(&mut harness);
    harness.keys("j j j j enter");
    settle(&mut harness);
    harness.assert_shows("Sorting, slowly and fast");
}

#[test]
fn a_user_who_has_read_all_news_is_not_told_that_nothing_happened() {
    let mut harness = open(ListingScreen::new(News::default()));
    harness.settle(|effect| answer(Mood::Empty, effect));
    harness.assert_shows("No notifications yet.");
    harness.keys("u");
    harness.assert_shows("No unread notifications.");
    harness.keys("u");
    harness.assert_shows("No notifications yet.");
}

#[test]
fn a_regrade_request_that_changed_while_it_was_on_its_way_is_shown_as_it_is() {
    let mut harness = open(GradeScreen::new(AssignmentRef::new("cs101", "hw0")));
    let asked =
        harness.take(|effect| matches!(effect, Effect::Read(Read::Regrades(_)))).expect("requests are asked for");
    harness.change(changed(v1::EventKind::Thread));
    settle(&mut harness);
    harness.finish(&asked, vec![Message::Regrades(Ok(Vec::new()))]);
    settle(&mut harness);
    harness.assert_shows("Regrade request: open");
}

#[test]
fn comments_on_lines_are_read_with_the_grade() {
    let mut harness = open(GradeScreen::new(AssignmentRef::new("cs101", "hw0")));
    harness.settle(|effect| match effect {
        Effect::Read(Read::Attempts(_)) => {
            let comment = v1::LineComment { line: 3, text: "Why *60*?".into(), ..Default::default() };
            let graded = v1::Submission { attempt: 1, line_comments: vec![comment], ..Default::default() };
            Some(vec![Message::Attempts(Ok(Attempts { attempts: vec![graded], ..Default::default() }))])
        }
        other => answer(Mood::Ready, other),
    });
    harness.assert_shows("Test the empty list, too.");
    harness.assert_shows("line 3 (): Why *60*?");
}

#[test]
fn a_regrade_is_asked_for_with_a_text_alone() {
    let mut harness = open(WriteScreen::<Student>::regrade("cs101", "hw0"));
    harness.keys("ctrl-s");
    harness.assert_shows("A text is needed.");
    harness.type_text("The second proof is right.");
    harness.keys("ctrl-s");
    assert_eq!(harness.effects().filter(|effect| is_change(effect)).count(), 1);
}

#[test]
fn a_question_to_the_staff_alone_is_not_called_anonymous() {
    let mut harness = open(WriteScreen::<Student>::question("cs101", "hw2", Role::Student));
    harness.keys("alt-a");
    harness.assert_shows("other students do not see your name");
    harness.keys("alt-p alt-a");
    harness.assert_shows("Only the staff see this question, with your name.");
    harness.type_text("What does this log say?");
    harness.keys("tab x ctrl-s");
    let is_private = |it: &Effect| match it {
        Effect::Shared(shared::Effect::Talk(talk::Effect::Change { change: talk::Change::Ask(request), .. })) => {
            !request.anonymous && request.visibility() == v1::ThreadVisibility::Private
        }
        _ => false,
    };
    assert!(harness.take(is_private).is_some(), "the staff alone are asked, by name");
}

#[test]
fn a_paste_that_was_too_long_does_not_keep_the_rest_from_being_sent() {
    let mut harness = open(WriteScreen::<Student>::question("cs101", "hw2", Role::Student));
    harness.type_text("What does this log say?");
    harness.keys("tab");
    harness.type_text("It begins so:");
    harness.input(Input::Paste("x".repeat(1 << 20)));
    harness.assert_shows("was not taken");
    harness.keys("ctrl-s");
    assert_eq!(harness.effects().filter(|effect| is_change(effect)).count(), 1);
}

#[test]
fn leaving_a_question_that_was_sent_meanwhile_leaves_nothing_else() {
    let mut harness = open(Home::default());
    settle(&mut harness);
    harness.keys("enter");
    settle(&mut harness);
    harness.keys("a");
    harness.type_text("Part 2?");
    harness.keys("tab x ctrl-s");
    let is_question = |it: &Effect| matches!(it, Effect::Shared(shared::Effect::Talk(talk::Effect::Change { .. })));
    let asking = harness.take(is_question).expect("it is asked");
    harness.keys("esc");
    harness.assert_shows("Leave this question while it is being sent?");
    let asked = talk::Message::Changed(Ok(talk::Made::Deleted));
    harness.finish(&asking, vec![Message::Shared(shared::Message::Talk(asked))]);
    harness.keys("y");
    harness.assert_shows("What to do");
}

#[test]
fn a_question_that_the_cluster_did_not_take_is_there_again_and_is_still_the_same_one() {
    let mut harness = open(Home::default());
    settle(&mut harness);
    harness.keys("enter");
    settle(&mut harness);
    harness.keys("a");
    settle(&mut harness);
    harness.type_text("Part 2?");
    harness.keys("tab x ctrl-s");
    let tell = |message| Message::Shared(shared::Message::Talk(message));
    let key_of = |it: &Effect| match it {
        Effect::Shared(shared::Effect::Talk(talk::Effect::Change { key, .. })) => Some(key.clone()),
        _ => None,
    };
    let key = harness.effects().find_map(key_of).expect("it is asked");
    let asking = harness.take(|it| key_of(it).is_some()).expect("it is asked");
    let kept = tell(talk::Message::Kept(key.clone()));
    harness.input(Input::Incoming(Incoming::Message { to: asking.to, request: asking.request, message: kept }));
    harness.keys("esc");
    harness.assert_shows("What to do");
    harness.assert_shows("Your text is sent as soon as the server answers.");
    harness.finish(&asking, vec![tell(talk::Message::Changed(Err(unreachable())))]);
    harness.keys("a");
    let is_recall = |it: &Effect| matches!(it, Effect::Shared(shared::Effect::Talk(talk::Effect::Recall { .. })));
    let recalling = harness.take(is_recall).expect("this machine is asked for it");
    let unsent = talk::Unsent { key: key.clone(), title: "Part 2?".into(), body: "x".into(), ..Default::default() };
    harness.finish(&recalling, vec![tell(talk::Message::Recalled(Some(unsent)))]);
    harness.assert_shows("Part 2?");
    harness.keys("ctrl-s");
    assert_eq!(harness.effects().find_map(key_of), Some(key));
}

#[test]
fn what_was_being_written_when_the_terminal_was_closed_is_kept_on_this_machine() {
    let mut harness = open(WriteScreen::<Student>::question("cs101", "hw2", Role::Student));
    settle(&mut harness);
    harness.type_text("Part 2?");
    harness.keys("tab x alt-e");
    let editing = harness.take_kit().expect("the editor is asked for");
    harness.input(Input::Leaving);
    harness.finish_kit(&editing, KitAnswer::Interrupted("x, and half a page.\n".into()));
    let kept = harness.effects().filter_map(|effect| match effect {
        Effect::Shared(shared::Effect::Talk(talk::Effect::Keep { change: talk::Change::Ask(it), .. })) => Some(it),
        _ => None,
    });
    let kept: Vec<_> = kept.map(|it| (&*it.title, &*it.body)).collect();
    assert_eq!(kept, [("Part 2?", "x"), ("Part 2?", "x, and half a page.")]);
    assert!(harness.app().is_saving(), "the end waits for it");
}

#[test]
fn a_change_on_the_server_appears_without_a_key_and_many_ask_once_more() {
    let mut harness = open(Home::default());
    settle(&mut harness);
    for _ in 0..20 {
        harness.change(changed(v1::EventKind::Grade));
    }
    assert_eq!(harness.effects().cloned().collect::<Vec<_>>(), [Effect::Home]);
    let mut asked = 0;
    harness.settle(|effect| {
        asked += 1;
        answer(Mood::Ready, effect)
    });
    assert_eq!(asked, 2, "what changed after the question is asked for once more");
}

#[test]
fn a_screen_with_three_questions_comes_to_rest_after_changes() {
    let mut harness = open(AssignmentScreen::new(place()));
    for _ in 0..3 {
        harness.change(changed(v1::EventKind::Submission));
    }
    let mut asked = 0;
    harness.settle(|effect| {
        asked += 1;
        answer(Mood::Ready, effect)
    });
    assert_eq!(asked, 6, "each question is asked once more");
}

#[test]
fn a_screen_opens_on_what_is_known() {
    let mut harness = open(Course::new("cs101"));
    settle(&mut harness);
    harness.keys("j enter");
    harness.assert_shows("Sorting a list");
    harness.assert_shows("accepts text or files (py, txt)");
}

#[test]
fn digits_are_tabs_except_while_a_filter_is_typed() {
    let mut harness = open(Course::new("cs101"));
    settle(&mut harness);
    harness.keys("5");
    settle(&mut harness);
    harness.assert_shows("with missing work as 0");
    harness.keys("/ 1");
    harness.assert_shows("with missing work as 0");
    harness.keys("esc 1");
    harness.assert_hides("with missing work as 0");
}

#[test]
fn a_file_that_is_there_is_replaced_only_after_a_question() {
    let mut harness = open(Course::new("cs101"));
    settle(&mut harness);
    harness.keys("2");
    settle(&mut harness);
    harness.keys("w enter");
    let is_save =
        |effect: &Effect| matches!(effect, Effect::Shared(shared::Effect::Material(material::Effect::Save { .. })));
    let save = harness.take(is_save).expect("it is saved");
    let exists = material::Message::Exists("syllabus.pdf".into());
    harness.finish(&save, vec![Message::Shared(shared::Message::Material(exists))]);
    harness.assert_shows("Replace syllabus.pdf?");
    harness.keys("y");
    let again = harness.take(is_save).expect("it is saved again");
    let Work::Program(Effect::Shared(shared::Effect::Material(material::Effect::Save { to, .. }))) = &again.work else {
        panic!("{again:?}")
    };
    assert_eq!(*to, material::Destination::Path { path: "syllabus.pdf".into(), replace: true });
}

#[test]
fn a_material_opens_outside_once_it_is_here() {
    let mut harness = open(Course::new("cs101"));
    settle(&mut harness);
    harness.keys("2");
    settle(&mut harness);
    harness.keys("o");
    settle(&mut harness);
    let opening = harness.take_kit().expect("the viewer is asked for");
    assert!(matches!(&opening.work, Work::Kit(KitWork::Open(path)) if path.ends_with("notes.pdf")));
    harness.finish_kit(&opening, KitAnswer::Opened(Ok(())));
    harness.assert_shows("is open in your viewer");
}

#[test]
fn a_supposed_score_shows_what_the_grade_would_be_and_is_forgotten_on_request() {
    let mut harness = open(Course::new("cs101"));
    settle(&mut harness);
    harness.keys("5");
    settle(&mut harness);
    assert!(harness.screen().contains("Current grade 95 % (A)"), "{}", harness.screen());
    harness.keys("j j w");
    harness.type_text("5");
    harness.keys("enter");
    let screen = harness.screen();
    // Of 9.5 and 5 the 5 is dropped; of 9.5, 5 and nothing the nothing is.
    assert!(screen.contains("What if hw2 = 5") && screen.contains("Current grade would be 95 % (A)"), "{screen}");
    assert!(screen.contains("72.5 % (F) with missing work as 0"), "{screen}");
    harness.keys("k w");
    harness.type_text("10x");
    harness.keys("enter");
    assert!(harness.screen().contains("is not a number of points"), "{}", harness.screen());
    harness.keys("backspace enter");
    assert!(harness.screen().contains("Current grade would be 97.5 % (A)"), "{}", harness.screen());
    assert_eq!(harness.effects().filter(|effect| is_change(effect)).count(), 0, "nothing goes to the cluster");
    harness.keys("W");
    assert!(harness.screen().contains("Current grade 95 % (A)"), "{}", harness.screen());
}

#[test]
fn what_is_found_while_typing_opens_itself_and_is_still_there_afterwards() {
    let mut harness = open(Home::default());
    settle(&mut harness);
    harness.keys("f");
    harness.type_text("sort");
    settle(&mut harness);
    for hit in ["Lecture notes", "Sorting a list", "Which functions are", "Sorting is due on Friday"] {
        harness.assert_shows(hit);
        harness.keys("enter");
        settle(&mut harness);
        harness.assert_hides("Find in all courses");
        harness.keys("esc");
        harness.assert_shows("Find in all courses");
        harness.keys("down");
    }
}

#[test]
fn a_check_that_waits_is_looked_at_until_its_result_is_there() {
    let mut harness = open(AssignmentScreen::new(place()));
    let waiting = v1::Check { state: v1::CheckState::Waiting.into(), before: 3, ..Default::default() };
    let told = |check: v1::Check| vec![Message::Check(Ok(Some(check)))];
    harness.settle(|effect| match effect {
        Effect::Read(Read::Check(..)) => Some(told(waiting.clone())),
        other => answer(Mood::Ready, other),
    });
    harness.assert_shows("waits to be checked, 3 before it");
    let pause = harness.take(|effect| matches!(effect, Effect::Pause { .. })).expect("it looks again");
    harness.finish(&pause, vec![Message::Paused]);
    harness.settle(|effect| match effect {
        Effect::Read(Read::Check(..)) => Some(told(check())),
        other => answer(Mood::Ready, other),
    });
    harness.assert_shows("2 of 3 points");
    assert!(harness.take(|effect| matches!(effect, Effect::Pause { .. })).is_none(), "there is nothing to wait for");
}
