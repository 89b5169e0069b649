//! Handing in: the question before it, its way, what is queued, receipts, and which attempt counts.

use std::time::Instant;

use lectern_client::Link;
use lectern_proto::v1;
use lectern_tui_kit::files::{Entry, Listing};
use lectern_tui_kit::program::KitAnswer;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::{Issued, KitWork, Work};
use lectern_tui_kit::testkit::Harness;

use super::accounts::sign_in_again;
use super::flows::settle;
use super::server::{Mood, answer, stored, unreachable};
use super::world::{draft, submission};
use super::{open, place};
use crate::drafts::LocalDraft;
use crate::effects::{Effect, HandedIn, Message, Picked, PickedFiles, Progress, Read, Stored};
use crate::model::Attempts;
use crate::program::Student;
use crate::screens::assignment::AssignmentScreen;
use crate::screens::attempt::Attempt;
use crate::screens::files::{Files, Then};
use crate::screens::home::Home;

/// An attempt in time, and a later one that is late.
pub fn in_time_and_late() -> Attempts {
    let attempt = |attempt, late| v1::Submission { attempt, late, ..submission() };
    let because = v1::CountsBecause::OnTime.into();
    let counted = v1::Counted { attempt: 1, because, ..v1::Counted::default() };
    Attempts { attempts: vec![attempt(1, false), attempt(2, true)], counted, ..Attempts::default() }
}

/// The draft is handed in, and on its way.
fn handed_in() -> (Harness<Student>, Issued<Student>) {
    let mut harness = open(AssignmentScreen::new(place()));
    settle(&mut harness);
    harness.keys("e");
    settle(&mut harness);
    harness.keys("ctrl-s ctrl-s y");
    let sent = harness.take(|effect| matches!(effect, Effect::HandIn(_))).expect("it is handed in");
    (harness, sent)
}

#[test]
fn the_attempt_that_counts_is_marked_and_another_is_chosen_after_a_question() {
    let mut harness = open(AssignmentScreen::new(place()));
    harness.settle(|effect| match effect {
        Effect::Read(Read::Attempts(_)) => Some(vec![Message::Attempts(Ok(in_time_and_late()))]),
        other => answer(Mood::Ready, other),
    });
    harness.assert_shows("on time, counts");
    harness.assert_hides("late, counts");
    harness.keys("tab c");
    harness.assert_shows("Make attempt 2 of cs101/hw2 count?");
    harness.assert_shows("It is late.");
    harness.keys("y");
    let chosen: Vec<u32> = harness
        .effects()
        .filter_map(|effect| if let Effect::Choose { attempt, .. } = effect { Some(*attempt) } else { None })
        .collect();
    assert_eq!(chosen, [2]);
    settle(&mut harness);
    harness.assert_shows("Attempt 2 counts");
}

#[test]
fn locked_attempt_cannot_be_chosen() {
    let mut attempts = in_time_and_late();
    attempts.counted.locked = true;
    let mut harness = open(AssignmentScreen::new(place()));
    harness.settle(|effect| match effect {
        Effect::Read(Read::Attempts(_)) => Some(vec![Message::Attempts(Ok(attempts.clone()))]),
        other => answer(Mood::Ready, other),
    });
    harness.keys("tab c");
    harness.assert_hides("Make attempt 2");
    harness.assert_shows("only the staff can change");
}

/// This is typed as the note to the grader.
fn noting(typed: &str) -> Harness<Student> {
    let mut harness = open(AssignmentScreen::new(place()));
    settle(&mut harness);
    harness.keys("e");
    settle(&mut harness);
    harness.keys("ctrl-s n");
    harness.type_text(typed);
    harness
}

#[test]
fn a_user_who_types_on_after_the_note_to_the_grader_hands_nothing_in() {
    let mut harness = noting("Part 2 is new.\nyes");
    assert!(harness.take(|effect| matches!(effect, Effect::HandIn(_))).is_none());
}

#[test]
fn leaving_asks_before_a_note_to_the_grader_is_lost() {
    let mut harness = noting("Part 2 is new.\n");
    harness.keys("esc");
    harness.assert_shows("Discard your note to the grader?");
}

#[test]
fn a_note_to_the_grader_is_written_and_handed_in_without_leaving_it_first() {
    let mut harness = noting("Part 2 is new.");
    harness.assert_shows("ctrl-s submit");
    harness.keys("ctrl-s y");
    let with_note = |effect: &Effect| matches!(effect, Effect::HandIn(offer) if offer.comment == "Part 2 is new.");
    assert!(harness.take(with_note).is_some());
}

#[test]
fn what_is_queued_is_never_shown_as_submitted() {
    let (mut harness, sent) = handed_in();
    let waiting = Progress::Waiting { failure: unreachable(), queued: true };
    harness.finish(&sent, vec![Message::Queued(Ok([place()].into())), Message::Progress(waiting)]);
    harness.assert_shows("NOT submitted. It is queued on this machine");
    harness.assert_shows("You can leave the program.");
    harness.assert_hides("Submitted");
    harness.keys("esc esc");
    settle(&mut harness);
    harness.keys("esc");
    settle(&mut harness);
    harness.assert_shows("queued here, NOT submitted");
}

#[test]
fn work_that_was_queued_before_is_told_at_the_start_and_its_end_too() {
    let mut harness = open(Home::default());
    let sending = harness.take(|effect| matches!(effect, Effect::SendQueued { .. })).expect("it is looked for");
    harness.finish(&sending, vec![Message::Queued(Ok([place()].into()))]);
    harness.assert_shows("cs101/hw2 is queued here, NOT submitted");
}

#[test]
fn a_hand_in_says_where_its_receipt_is_and_which_attempt_counts() {
    let (mut harness, sent) = handed_in();
    let late = stored(v1::Submission { late: true, ..submission() });
    let late = Stored { counted: in_time_and_late().counted, ..late };
    let outcome = Ok(HandedIn::Submission(Box::new(late)));
    harness.finish(&sent, vec![Message::HandedIn { place: place(), outcome }]);
    harness.assert_shows("The signed receipt is saved as /state/receipts/hw2-3.receipt");
    harness.assert_shows("Attempt 1 still counts: it was on time");
}

#[test]
fn a_long_sentence_does_not_cover_the_name_that_is_typed_below_it() {
    let mut harness = open(Attempt::new(place(), submission()));
    harness.keys("R");
    let asked = harness.take(|effect| matches!(effect, Effect::KeepReceipt { .. })).expect("it is asked for");
    let path = format!("/home/zoe/{}hw2-2.receipt", "receipts/".repeat(12));
    harness.finish(&asked, vec![Message::ReceiptKept(Ok(path.into()))]);
    harness.assert_shows("hw2-2.receipt");
    harness.keys("j w");
    harness.assert_shows("Save as: sort.py");
    harness.assert_shows("The receipt is saved as");
    harness.link(Link::Retrying { since: Instant::now(), reason: "no leader".into() });
    harness.assert_shows("Save as: sort.py");
    harness.assert_shows("The receipt is saved as");
}

#[test]
fn work_that_arrives_after_newer_work_is_told_not_to_count() {
    let mut harness = open(Home::default());
    let sending = harness.take(|effect| matches!(effect, Effect::SendQueued { .. })).expect("it is looked for");
    let older = Stored { counted: in_time_and_late().counted, ..stored(submission()) };
    let outcome = Ok(HandedIn::Submission(Box::new(older)));
    harness.finish(&sending, vec![Message::HandedIn { place: place(), outcome }]);
    harness.assert_shows("Submitted cs101/hw2, attempt 2. Attempt 1 still counts");
}

#[test]
fn a_draft_is_handed_in_after_a_question_and_ends_with_its_digest_and_place() {
    let mut harness = open(AssignmentScreen::new(place()));
    settle(&mut harness);
    harness.keys("e");
    settle(&mut harness);
    harness.keys("ctrl-s ctrl-s");
    harness.assert_shows("Submit cs101/hw2?");
    harness.keys("n");
    assert!(!harness.effects().any(|effect| matches!(effect, Effect::HandIn(_))));
    harness.keys("ctrl-s y");
    let sent = harness.take(|effect| matches!(effect, Effect::HandIn(_))).expect("it is handed in");
    let Work::Program(Effect::HandIn(offer)) = &sent.work else { panic!("{sent:?}") };
    assert_eq!((offer.text.as_str(), offer.username.as_str()), (draft().text.as_str(), "zoe"));
    harness.finish(
        &sent,
        vec![
            Message::Progress(Progress::Submitting),
            Message::HandedIn { place: place(), outcome: Ok(HandedIn::Submission(Box::new(stored(submission())))) },
        ],
    );
    harness.assert_shows("Stored · signed");
    harness.assert_shows("1f1f 1f1f 1f1f 1f1f");
    harness.keys("enter");
    settle(&mut harness);
    harness.assert_shows("Attempts and files");
    harness.assert_hides("saved here");
}

#[test]
fn a_person_whose_disk_keeps_no_keys_is_told_to_stay_until_it_is_handed_in() {
    let (mut harness, sent) = handed_in();
    harness.assert_shows("You can leave this screen.");
    let news = [Progress::Unkept(Failure::local("no space left on device")), Progress::Submitting];
    harness.finish(&sent, news.map(Message::Progress).into());
    harness.assert_shows("Stay in the program");
    harness.assert_shows("no space left on device");
    harness.assert_shows("Waiting for the servers to store it");
}

#[test]
fn a_queued_hand_in_that_needed_a_sign_in_is_not_offered_a_second_time() {
    signed_in_again_after("QUEUED").assert_hides("Your submission to");
}

#[test]
fn a_hand_in_that_needed_a_sign_in_is_still_offered_where_only_an_earlier_version_is_queued() {
    signed_in_again_after("NOT_SIGNED_IN").assert_shows("Your submission to");
}

/// Something is queued for the assignment, and the sign-in ended while this was handed in.
fn signed_in_again_after(reason: &str) -> Harness<Student> {
    let (mut harness, sent) = handed_in();
    let nobody = Failure { reason: reason.into(), ..Failure::local("the token has expired") };
    let end = Message::HandedIn { place: place(), outcome: Err(nobody) };
    harness.finish(&sent, vec![Message::Queued(Ok([place()].into())), end]);
    harness.assert_shows("Not submitted: the token has expired");
    sign_in_again(&mut harness);
    harness
}

#[test]
fn what_ends_after_its_screen_was_left_is_told() {
    let (mut harness, sent) = handed_in();
    harness.keys("esc esc esc");
    harness.assert_shows("being submitted");
    let outcome = Err(Failure { reason: "PAST_LOCK_DATE".into(), ..Failure::local("it is too late") });
    harness.finish(&sent, vec![Message::HandedIn { place: place(), outcome }]);
    harness.assert_shows("cs101/hw2 was not submitted: it is too late");
    settle(&mut harness);
    harness.assert_hides("being submitted");
}

#[test]
fn a_user_who_signs_out_is_told_what_is_still_being_handed_in() {
    let mut harness = open(Home::default());
    settle(&mut harness);
    harness.keys("O");
    harness.assert_hides("NOT submitted yet");
    harness.keys("n enter");
    settle(&mut harness);
    harness.keys("e");
    settle(&mut harness);
    harness.keys("ctrl-s ctrl-s y");
    assert!(harness.effects().any(|effect| matches!(effect, Effect::HandIn(_))));
    harness.keys("esc esc esc esc O");
    harness.assert_shows("Sign out zoe?");
    harness.assert_shows("NOT submitted yet");
    harness.assert_shows("cs101/hw1. Drafts stay");
}

#[test]
fn work_after_the_lock_date_is_said_not_to_be_submitted() {
    let (mut harness, sent) = handed_in();
    harness.finish(&sent, vec![Message::HandedIn { place: place(), outcome: Ok(HandedIn::Request) }]);
    harness.assert_shows("NOT submitted");
    harness.assert_hides("Submitted cs101/hw2");
}

/// Choosing among the one file, or directory, of this name.
fn choosing(name: &str, is_dir: bool) -> Harness<Student> {
    let mut harness = open(AssignmentScreen::new(place()));
    settle(&mut harness);
    harness.keys("f");
    let asked = harness.take_kit().expect("the directory is listed");
    let Work::Kit(KitWork::List(dir)) = &asked.work else { panic!("{asked:?}") };
    let entry = Entry { name: name.into(), path: dir.join(name), is_dir, size: 9 };
    let listing = Listing { dir: dir.clone(), entries: vec![entry] };
    harness.finish_kit(&asked, KitAnswer::Listed(Ok(listing)));
    harness
}

#[test]
fn a_directory_that_the_assignment_does_not_take_is_not_offered() {
    let mut harness = choosing("tests", true);
    harness.assert_hides("D directory");
    harness.keys("D");
    harness.assert_shows("This assignment accepts text or files (py, txt), not a directory.");
    harness.keys("space");
    harness.assert_shows("Press enter to open this directory.");
}

#[test]
fn the_selected_directory_is_taken_and_named_and_not_the_one_around_it() {
    let screen = Files::starting_in("/home/zoe", place(), Then::HandIn);
    let mut harness = open(screen);
    let asked = harness.take_kit().expect("the directory is listed");
    let entry = Entry { name: "p2".into(), path: "/home/zoe/p2".into(), is_dir: true, size: 0 };
    harness.finish_kit(&asked, KitAnswer::Listed(Ok(Listing { dir: "/home/zoe".into(), entries: vec![entry] })));
    harness.keys("D");
    let looking =
        harness.take(|effect| *effect == Effect::LookAt(vec!["/home/zoe/p2".into()])).expect("it is that one");
    let file = |name: &str| Picked { name: name.into(), size: 9 };
    let files = vec![file(".env"), file("main.py"), file("node_modules/a.js")];
    let junk = lectern_cli::folder::junk(files.iter().map(|file| &*file.name));
    let skipped = vec!["measurements.csv, by .gitignore".into()];
    let look = PickedFiles { files, directory: true, skipped, junk, heaviest: None };
    harness.finish(&looking, vec![Message::LookedAt(Ok(look))]);
    harness.assert_shows("/home/zoe/p2");
    harness.assert_shows("left out: measurements.csv, by .gitignore");
    harness.assert_shows("left out: .env (may hold passwords), node_modules/ (1 file)");
    harness.keys("ctrl-s");
    harness.assert_shows("a directory with 1 file");
    harness.keys("n x ctrl-s");
    harness.assert_shows("a directory with 3 files");
    harness.keys("y");
    assert!(harness.effects().any(|effect| matches!(effect, Effect::HandIn(offer) if offer.with_junk)));
}

/// The page that submits the one file of this name, which is still looked at, and that look.
fn handing_in(name: &str) -> (Harness<Student>, Issued<Student>, PickedFiles) {
    let mut harness = choosing(name, false);
    harness.keys("ctrl-s");
    let looking = harness.take(|effect| matches!(effect, Effect::LookAt(_))).expect("the file is looked at");
    (harness, looking, PickedFiles { files: vec![Picked { name: name.into(), size: 9 }], ..Default::default() })
}

#[test]
fn a_file_that_the_assignment_does_not_take_is_named_before_anything_is_sent() {
    let (mut harness, looking, look) = handing_in("photo.jpg");
    harness.finish(&looking, vec![Message::LookedAt(Ok(look))]);
    harness.assert_shows("This assignment accepts only py, txt files, not photo.jpg.");
    harness.keys("ctrl-s");
    harness.assert_hides("Submit cs101/hw2?");
}

#[test]
fn a_file_that_cannot_be_read_is_told_once_and_nothing_is_asked() {
    let (mut harness, looking, _) = handing_in("main.py");
    harness.keys("ctrl-s");
    harness.finish(&looking, vec![Message::LookedAt(Err(Failure::local("main.py: permission denied")))]);
    harness.assert_shows("main.py: permission denied");
    harness.keys("ctrl-s");
    harness.assert_hides("Submit cs101/hw2?");
}

#[test]
fn who_is_quicker_than_the_disk_is_asked_once_the_files_were_looked_at() {
    for (name, is_taken) in [("main.py", true), ("photo.jpg", false)] {
        let (mut harness, looking, look) = handing_in(name);
        harness.keys("ctrl-s");
        harness.assert_hides("Submit cs101/hw2?");
        harness.finish(&looking, vec![Message::LookedAt(Ok(look))]);
        if is_taken {
            harness.assert_shows("Submit cs101/hw2?");
        } else {
            harness.assert_hides("Submit cs101/hw2?");
        }
    }
}

#[test]
fn the_draft_that_goes_along_is_the_newest_whichever_device_it_is_from() {
    let newest = v1::DraftRevision { revision: 9, text: "From the other laptop.".into(), ..draft() };
    for (here, synced, text) in
        [("Last week's.", true, &*newest.text), ("Typed on a train.", false, "Typed on a train.")]
    {
        let (mut harness, looking, look) = handing_in("main.py");
        harness.finish(&looking, vec![Message::LookedAt(Ok(look))]);
        harness.keys("t");
        let opening = harness.take(|effect| matches!(effect, Effect::OpenDraft { .. })).expect("it is looked for");
        let kept = LocalDraft { username: "zoe".into(), text: here.into(), base: 3, synced };
        let answers = [Message::KeptDraft(Ok(Some(kept))), Message::ServerDraft(Ok(Some(newest.clone())))];
        harness.finish(&opening, answers.into());
        harness.keys("ctrl-s y");
        let sent = harness.take(|effect| matches!(effect, Effect::HandIn(_))).expect("it is handed in");
        let Work::Program(Effect::HandIn(offer)) = &sent.work else { panic!("{sent:?}") };
        assert_eq!(offer.text, text);
    }
}

#[test]
fn a_user_who_wants_the_draft_to_go_along_is_told_where_it_cannot_be_had() {
    let (mut harness, looking, look) = handing_in("main.py");
    harness.finish(&looking, vec![Message::LookedAt(Ok(look))]);
    harness.keys("t");
    let opening = harness.take(|effect| matches!(effect, Effect::OpenDraft { .. })).expect("it is looked for");
    harness.finish(&opening, vec![Message::KeptDraft(Ok(None)), Message::ServerDraft(Err(unreachable()))]);
    harness.assert_shows("The draft is not submitted: the cluster cannot be reached");
}

#[test]
fn an_unfinished_upload_is_withdrawn_after_a_question() {
    let mut harness = open(AssignmentScreen::new(place()));
    settle(&mut harness);
    harness.keys("tab x y");
    let withdrawn: Vec<_> = harness
        .effects()
        .filter_map(|effect| if let Effect::Withdraw { pledge, .. } = effect { Some(pledge.clone()) } else { None })
        .collect();
    assert_eq!(withdrawn, ["p1"]);
    settle(&mut harness);
    harness.assert_shows("The upload is cancelled.");
}

#[test]
fn queued_work_is_listed_with_its_state_and_sent_again_or_withdrawn() {
    let mut harness = open(Home::default());
    let sending = harness.take(|effect| matches!(effect, Effect::SendQueued { .. })).expect("it is looked for");
    harness.finish(&sending, vec![Message::Queued(Ok([place()].into()))]);
    settle(&mut harness);
    harness.pass(10_000);
    harness.assert_shows("Work for 1 assignment is queued here, NOT submitted. Press o for the outbox.");
    harness.keys("o");
    settle(&mut harness);
    for words in ["waits for the server", "refused: `hw1` closed on Monday", "of another account"] {
        harness.assert_shows(words);
    }
    harness.keys("j r");
    let sent = |effect: &Effect| matches!(effect, Effect::SendFromOutbox { id, .. } if id == "b2");
    assert!(harness.effects().any(sent));
    settle(&mut harness);
    harness.keys("x");
    harness.assert_shows("Withdraw your queued work for cs101/hw1?");
    harness.keys("y");
    assert!(harness.effects().any(|effect| matches!(effect, Effect::WithdrawQueued { id, .. } if id == "b2")));
    settle(&mut harness);
    harness.keys("G r");
    harness.assert_shows("Another account queued this.");
}
