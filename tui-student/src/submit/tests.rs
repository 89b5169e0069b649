//! Tests for submitting work: confirmation, progress, the outbox, receipts, and which attempt counts.

use std::time::Instant;

use lectern_client::Link;
use lectern_proto::v1;
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::files::{Entry, Listing};
use lectern_tui_kit::program::KitAnswer;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::{Issued, KitWork, Work};

use crate::app::effects::{Effect, Message};
use crate::app::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::courses::AssignmentDetails;
use crate::drafts::LocalDraft;
use crate::home::screen::Home;
use crate::submissions::screen::Attempt;
use crate::submissions::{Attempts, MyAttempts, SaveReceipt};
use crate::submit::files::{AfterPick, FilesScreen};
use crate::submit::outbox::Discard;
use crate::submit::sending::{AcceptedAttempt, PickedFile, PickedFiles, Progress, SubmitResult};
use crate::tests::accounts::sign_in_again;
use crate::tests::fixtures::{draft, hw2, submission};
use crate::tests::server::{ServerMode, queued_in_outage, stored, unreachable};
use crate::tests::{NOW_MS, loaded, open, press, sample_assignment, settle};

/// Returns two attempts. The first is on time and counts, and the second is late.
pub fn on_time_and_late_attempts() -> Attempts {
    let attempt = |attempt, late| v1::Submission { attempt, late, ..submission() };
    let because = v1::CountsBecause::OnTime.into();
    let counted = v1::Counted { attempt: 1, because, ..v1::Counted::default() };
    Attempts { attempts: vec![attempt(1, false), attempt(2, true)], counted, ..Attempts::default() }
}

fn handed_in(outcome: Result<SubmitResult, Failure>) -> Message {
    Message::HandedIn { place: sample_assignment(), outcome }
}

fn accepted(attempt: AcceptedAttempt) -> Message {
    handed_in(Ok(SubmitResult::Submission(Box::new(attempt))))
}

/// Opens the review of the draft.
fn review_draft() -> Harness<Student> {
    let mut harness = loaded(AssignmentScreen::new(sample_assignment()));
    press(&mut harness, "e");
    harness.keys("ctrl-s");
    harness
}

/// Submits the draft, and returns the harness with the pending submission effect.
fn submit_draft() -> (Harness<Student>, Issued<Student>) {
    let mut harness = review_draft();
    harness.keys("ctrl-s y");
    let sent = harness.expect(|effect| matches!(effect, Effect::Submit(_)));
    (harness, sent)
}

#[test]
fn choosing_counted_attempt_needs_confirmation() {
    let mut harness = open(AssignmentScreen::new(sample_assignment()));
    harness.serve_with(&mut ServerMode::Ready, |call| call.query(|_: &MyAttempts| on_time_and_late_attempts()));
    harness.assert_shows("on time, counts");
    harness.assert_hides("late, counts");
    harness.keys("tab *");
    harness.assert_shows("Make attempt 2 of cs101/hw2 count?");
    harness.assert_shows("It is late.");
    harness.keys("y");
    let chosen: Vec<u32> = harness.sent().iter().map(|it: &v1::ChooseAttemptRequest| it.attempt).collect();
    assert_eq!(chosen, [2]);
    settle(&mut harness);
    harness.assert_shows("Attempt 2 counts");
}

#[test]
fn student_cannot_choose_attempt_once_choice_is_locked() {
    let mut attempts = on_time_and_late_attempts();
    attempts.counted.locked = true;
    let mut harness = open(AssignmentScreen::new(sample_assignment()));
    harness.serve_with(&mut ServerMode::Ready, |call| call.query(|_: &MyAttempts| attempts.clone()));
    harness.keys("tab *");
    harness.assert_hides("Make attempt 2");
    harness.assert_shows("only the staff can change");
}

/// Opens the submit screen and types a note to the grader.
fn type_note(typed: &str) -> Harness<Student> {
    let mut harness = review_draft();
    harness.keys("e");
    harness.type_text(typed);
    harness
}

#[test]
fn typing_after_finishing_a_note_does_not_submit_the_work() {
    let mut harness = type_note("Part 2 is new.\nyes");
    assert!(harness.take(|effect| matches!(effect, Effect::Submit(_))).is_none());
}

#[test]
fn discarding_note_needs_confirmation() {
    let mut harness = type_note("Part 2 is new.\n");
    harness.keys("esc");
    harness.assert_shows("Discard your note to the grader?");
}

#[test]
fn can_submit_while_typing_note() {
    let mut harness = type_note("Part 2 is new.");
    harness.assert_shows("ctrl-s submit");
    harness.keys("ctrl-s y");
    let with_note = |effect: &Effect| matches!(effect, Effect::Submit(offer) if offer.comment == "Part 2 is new.");
    assert!(harness.take(with_note).is_some());
}

#[test]
fn queued_work_is_never_shown_as_submitted() {
    let (mut harness, sent) = submit_draft();
    harness.finish(&sent, queued_in_outage());
    harness.assert_shows("NOT submitted. It is queued on this machine");
    harness.assert_shows("If you quit,");
    harness.assert_hides("check the address");
    harness.assert_hides("Submitted");
    press(&mut harness, "esc esc");
    press(&mut harness, "esc");
    harness.assert_shows("queued here, NOT submitted");
}

#[test]
fn full_disks_keep_the_time_and_one_message() {
    let (mut harness, sent) = submit_draft();
    let failure = lectern_tui_kit::remote::Failure { reason: "DISKS_FULL".into(), transient: false, ..unreachable() };
    let waiting = Progress::Waiting { failure, queued: true, pledged_at_ms: Some(1), has_older_version: true };
    let next_try = Progress::Uploading { done: 0, total: 9 };
    harness.finish(&sent, vec![Message::Progress(waiting), Message::Progress(next_try)]);

    harness.assert_shows("disks are");
    harness.assert_shows("1970");
    harness.assert_shows("older version");
    harness.assert_hides("Uploading");
}

#[test]
fn queued_work_is_reported_at_startup() {
    let mut harness = open(Home::default());
    harness
        .reply(|effect| matches!(effect, Effect::SendQueued { .. }), Message::Queued(Ok([sample_assignment()].into())));
    harness.assert_shows("cs101/hw2 is queued here, NOT submitted");
}

#[test]
fn submission_shows_receipt_and_counted_attempt() {
    let (mut harness, sent) = submit_draft();
    let late = stored(v1::Submission { late: true, ..submission() });
    let late = AcceptedAttempt { counted: on_time_and_late_attempts().counted, ..late };
    harness.finish(&sent, vec![accepted(late)]);
    harness.assert_shows("The signed receipt is saved as /state/receipts/hw2-3.receipt");
    harness.assert_shows("Attempt 1 still counts: it was on time");
}

#[test]
fn receipt_offers_to_choose_only_if_the_student_may() {
    for (locked, advice) in [(false, "press *."), (true, "Only the staff can make this one count.")] {
        let (mut harness, sent) = submit_draft();
        let counted = v1::Counted { locked, ..on_time_and_late_attempts().counted };
        let attempt = AcceptedAttempt { counted, ..stored(submission()) };
        harness.finish(&sent, vec![accepted(attempt)]);

        harness.assert_shows(advice);
        assert_eq!(harness.screen().contains("press *"), !locked);
    }
}

#[test]
fn long_message_does_not_cover_save_prompt() {
    let mut harness = open(Attempt::new(sample_assignment(), submission()));
    harness.keys("R");

    let path = format!("/home/zoe/{}hw2-2.receipt", "receipts/".repeat(12));
    harness.answer_query::<SaveReceipt>(Ok(path.into()));
    harness.assert_shows("hw2-2.receipt");
    harness.keys("j w");
    harness.assert_shows("Save as: sort.py");
    harness.assert_shows("The receipt is saved as");
    harness.link(Link::Retrying { since: Instant::now(), reason: "no leader".into() });
    harness.assert_shows("Save as: sort.py");
    harness.assert_shows("The receipt is saved as");
}

#[test]
fn delayed_submission_reports_which_attempt_counts() {
    let mut harness = open(Home::default());
    let sending = harness.expect(|effect| matches!(effect, Effect::SendQueued { .. }));
    let older = AcceptedAttempt { counted: on_time_and_late_attempts().counted, ..stored(submission()) };
    harness.finish(&sending, vec![accepted(older)]);
    harness.assert_shows("Submitted cs101/hw2, attempt 2, on time. Attempt 1 still counts");
}

#[test]
fn digest_is_shown_after_draft_is_submitted() {
    let mut harness = review_draft();
    harness.keys("ctrl-s");
    harness.assert_shows("Submit cs101/hw2?");
    harness.keys("n");
    assert!(!harness.effects().any(|effect| matches!(effect, Effect::Submit(_))));
    harness.keys("ctrl-s y");
    let sent = harness.expect(|effect| matches!(effect, Effect::Submit(_)));
    let Work::Program(Effect::Submit(offer)) = &sent.work else { panic!("{sent:?}") };
    assert_eq!((offer.text.as_str(), offer.username.as_str()), (draft().text.as_str(), "zoe"));
    harness.finish(&sent, vec![Message::Progress(Progress::Submitting), accepted(stored(submission()))]);
    harness.assert_shows("Stored · signed");
    harness.assert_shows("1f1f 1f1f 1f1f 1f1f");
    press(&mut harness, "enter");
    harness.assert_shows("Attempts and files");
    harness.assert_hides("saved here");
}

/// If the idempotency keys can't be saved, the submission can't resume after the program exits.
#[test]
fn student_is_warned_not_to_leave_after_a_disk_error() {
    let (mut harness, sent) = submit_draft();
    harness.assert_shows("You can leave this screen.");
    let updates = [Progress::LocalSaveFailed(Failure::local("no space left on device")), Progress::Submitting];
    harness.finish(&sent, updates.map(Message::Progress).into());
    harness.assert_shows("Don't quit");
    harness.assert_shows("can't be saved: no space");
    harness.assert_shows("Waiting for the servers to store it");
}

#[test]
fn queued_submission_is_not_offered_again_after_sign_in() {
    signed_in_again_after("QUEUED").assert_hides("Your submission to");
}

/// The outbox holds only an earlier version of the work, so the failed submission must be offered again.
#[test]
fn unqueued_submission_is_offered_again_after_sign_in() {
    signed_in_again_after("NOT_SIGNED_IN").assert_shows("Your submission to");
}

/// Simulates an expired session by making a submission fail with `reason`, then signs in again. The outbox holds work
/// for the same assignment.
fn signed_in_again_after(reason: &str) -> Harness<Student> {
    let (mut harness, sent) = submit_draft();
    let signed_out = Failure { reason: reason.into(), ..Failure::local("the token has expired") };
    let end = handed_in(Err(signed_out));
    harness.finish(&sent, vec![Message::Queued(Ok([sample_assignment()].into())), end]);
    harness.assert_shows("Not submitted: the token has expired");
    sign_in_again(&mut harness);
    harness
}

#[test]
fn failure_is_reported_after_leaving_submit_screen() {
    let (mut harness, sent) = submit_draft();
    harness.keys("esc esc esc");
    harness.assert_shows("being submitted");
    let outcome = Err(Failure { reason: "PAST_LOCK_DATE".into(), ..Failure::local("it is too late") });
    harness.finish(&sent, vec![handed_in(outcome)]);
    harness.assert_shows("cs101/hw2 was not submitted: it is too late");
    settle(&mut harness);
    harness.assert_hides("being submitted");
}

#[test]
fn sign_out_warns_about_pending_submission() {
    let mut harness = loaded(Home::default());
    harness.keys("O");
    harness.assert_hides("NOT submitted yet");
    press(&mut harness, "n enter");
    press(&mut harness, "e");
    harness.keys("ctrl-s ctrl-s y");
    assert!(harness.effects().any(|effect| matches!(effect, Effect::Submit(_))));
    harness.keys("esc esc esc esc O");
    harness.assert_shows("Sign out zoe?");
    harness.assert_shows("NOT submitted yet");
    harness.assert_shows("cs101/hw1. Drafts stay");
}

#[test]
fn late_work_awaiting_approval_is_shown_as_not_submitted() {
    let (mut harness, sent) = submit_draft();
    harness.finish(&sent, vec![handed_in(Ok(SubmitResult::LateWorkRequest))]);
    harness.assert_shows("NOT submitted");
    harness.assert_hides("Submitted cs101/hw2");
}

/// Opens the file picker on a directory whose only entry is `name`.
fn open_picker_with(name: &str, is_dir: bool) -> Harness<Student> {
    let mut harness = loaded(AssignmentScreen::new(sample_assignment()));
    harness.keys("f");
    answer_listing(&mut harness, name, is_dir);
    harness
}

fn answer_listing(harness: &mut Harness<Student>, name: &str, is_dir: bool) {
    let asked = harness.take_kit().expect("the directory is listed");
    let Work::Kit(KitWork::List(dir)) = &asked.work else { panic!("{asked:?}") };
    let entry = Entry { name: name.into(), path: dir.join(name), is_dir, size: 9 };
    let listing = Listing { dir: dir.clone(), entries: vec![entry] };
    harness.finish_kit(&asked, KitAnswer::Listed(Ok(listing)));
}

#[test]
fn picker_refuses_directory_unless_assignment_accepts_one() {
    let mut harness = open_picker_with("tests", true);
    harness.assert_hides("D directory");
    harness.keys("D");
    harness.assert_shows("This assignment accepts text or files (py, txt), not a directory.");
    harness.keys("space");
    harness.assert_shows("Press enter to open this directory.");
}

/// Opens the file picker on `/home/zoe`, which holds only the directory `p2`.
fn picker_at_home() -> Harness<Student> {
    let mut harness = open(FilesScreen::starting_in("/home/zoe", sample_assignment(), AfterPick::Submit));
    answer_listing(&mut harness, "p2", true);
    harness
}

/// On a slow disk, the key would choose from the directory that the student has just left.
#[test]
fn directory_cannot_be_chosen_while_another_is_read() {
    let mut harness = picker_at_home();

    harness.keys("backspace D");
    harness.assert_shows("The directory is still being read.");
}

#[test]
fn submits_selected_directory_not_its_parent() {
    let mut harness = picker_at_home();
    harness.keys("D");
    let scan = harness.expect(|effect| *effect == Effect::ScanFiles(vec!["/home/zoe/p2".into()]));
    let file = |name: &str| PickedFile { name: name.into(), size: 9 };
    let files = vec![file("main.py"), file("node_modules/a.js")];
    let junk = lectern_frontend::features::coursework::folder::find_junk(files.iter().map(|file| &*file.name));
    let skipped = vec!["measurements.csv, by .gitignore".into()];
    let picked = PickedFiles { files, directory: true, skipped, junk, largest_folder_hint: None };
    harness.finish(&scan, vec![Message::LookedAt(Ok(picked))]);
    harness.assert_shows("/home/zoe/p2");
    harness.assert_shows("left out: measurements.csv, by .gitignore");
    harness.assert_shows("left out: node_modules/ (1 file)");
    harness.keys("ctrl-s");
    harness.assert_shows("a directory with 1 file");
    harness.keys("n . ctrl-s");
    harness.assert_shows("a directory with 2 files");
    harness.keys("y");
    assert!(harness.effects().any(|effect| matches!(effect, Effect::Submit(offer) if offer.with_junk)));
}

/// Opens the submit screen for the file `name`. Returns the harness, the pending effect that scans the file, and a
/// result for that scan.
fn start_file_submit(name: &str) -> (Harness<Student>, Issued<Student>, PickedFiles) {
    let mut harness = open_picker_with(name, false);
    harness.keys("ctrl-s");
    let scan = harness.expect(|effect| matches!(effect, Effect::ScanFiles(_)));
    (harness, scan, PickedFiles { files: vec![PickedFile { name: name.into(), size: 9 }], ..Default::default() })
}

#[test]
fn disallowed_file_type_is_rejected_before_upload() {
    let (mut harness, scan, picked) = start_file_submit("photo.jpg");
    harness.finish(&scan, vec![Message::LookedAt(Ok(picked))]);
    harness.assert_shows("This assignment accepts only py, txt files, not photo.jpg.");
    harness.keys("ctrl-s");
    harness.assert_hides("Submit cs101/hw2?");
}

#[test]
fn renamed_file_is_named_but_can_be_submitted() {
    let tested = v1::Assignment { has_checker: true, expected_files: vec!["main.py".into()], ..hw2() };
    let mut harness = open(AssignmentScreen::new(sample_assignment()));
    harness.serve_with(&mut ServerMode::Ready, |call| call.query(|_: &AssignmentDetails| (tested.clone(), NOW_MS)));

    harness.keys("f");
    answer_listing(&mut harness, "main (1).py", false);
    harness.keys("ctrl-s");
    let scan = harness.expect(|effect| matches!(effect, Effect::ScanFiles(_)));
    let picked = PickedFiles { files: vec![PickedFile { name: "main (1).py".into(), size: 9 }], ..Default::default() };
    harness.finish(&scan, vec![Message::LookedAt(Ok(picked))]);
    harness.assert_shows("main.py is missing. Rename main (1).py if it is that file.");

    harness.keys("ctrl-s y");
    assert!(harness.effects().any(|effect| matches!(effect, Effect::Submit(_))));
}

#[test]
fn unaccepted_files_of_a_folder_are_left_out() {
    let (mut harness, scan, _) = start_file_submit("main.py");
    let names = [".vscode/settings.json", "Untitled.ipynb", "main.py"];
    let files = names.map(|name| PickedFile { name: name.into(), size: 9 }).to_vec();
    let junk = lectern_frontend::features::coursework::folder::find_junk(names.into_iter());
    let picked = PickedFiles { files, junk, directory: true, ..Default::default() };
    harness.finish(&scan, vec![Message::LookedAt(Ok(picked))]);
    harness.assert_shows("left out: Untitled.ipynb, .vscode/ (only py, txt files are accepted)");
    harness.assert_hides("Press the . key");
}

#[test]
fn submit_prompt_does_not_open_if_a_file_is_unreadable() {
    let (mut harness, scan, _) = start_file_submit("main.py");
    harness.keys("ctrl-s");
    harness.finish(&scan, vec![Message::LookedAt(Err(Failure::local("main.py: permission denied")))]);
    harness.assert_shows("main.py: permission denied");
    harness.keys("ctrl-s");
    harness.assert_hides("Submit cs101/hw2?");
}

#[test]
fn submit_prompt_waits_for_file_scan() {
    for (name, is_accepted) in [("main.py", true), ("photo.jpg", false)] {
        let (mut harness, scan, picked) = start_file_submit(name);
        harness.keys("ctrl-s");
        harness.assert_hides("Submit cs101/hw2?");
        harness.finish(&scan, vec![Message::LookedAt(Ok(picked))]);
        if is_accepted {
            harness.assert_shows("Submit cs101/hw2?");
        } else {
            harness.assert_hides("Submit cs101/hw2?");
        }
    }
}

#[test]
fn submission_includes_newest_draft_from_any_device() {
    let newest = v1::DraftRevision { revision: 9, text: "From the other laptop.".into(), ..draft() };
    for (local_text, synced, text) in
        [("Last week's.", true, &*newest.text), ("Typed on a train.", false, "Typed on a train.")]
    {
        let (mut harness, scan, picked) = start_file_submit("main.py");
        harness.finish(&scan, vec![Message::LookedAt(Ok(picked))]);
        harness.keys("d");
        let opening = harness.expect(|effect| matches!(effect, Effect::OpenDraft { .. }));
        let local_draft = LocalDraft { username: "zoe".into(), text: local_text.into(), base: 3, synced };
        let answers = [Message::KeptDraft(Ok(Some(local_draft))), Message::ServerDraft(Ok(Some(newest.clone())))];
        harness.finish(&opening, answers.into());
        harness.keys("ctrl-s y");
        let sent = harness.expect(|effect| matches!(effect, Effect::Submit(_)));
        let Work::Program(Effect::Submit(offer)) = &sent.work else { panic!("{sent:?}") };
        assert_eq!(offer.text, text);
    }
}

#[test]
fn error_is_shown_if_draft_for_submission_is_unavailable() {
    let (mut harness, scan, picked) = start_file_submit("main.py");
    harness.finish(&scan, vec![Message::LookedAt(Ok(picked))]);
    harness.keys("d");
    let opening = harness.expect(|effect| matches!(effect, Effect::OpenDraft { .. }));
    harness.finish(&opening, vec![Message::KeptDraft(Ok(None)), Message::ServerDraft(Err(unreachable()))]);
    harness.assert_shows("The draft is not submitted: the cluster cannot be reached");
}

#[test]
fn cancels_unfinished_upload_after_confirmation() {
    let mut harness = loaded(AssignmentScreen::new(sample_assignment()));
    harness.keys("tab x y");
    let withdrawn: Vec<_> = harness.sent().into_iter().map(|it: v1::WithdrawPledgeRequest| it.pledge_id).collect();
    assert_eq!(withdrawn, ["p1"]);
    settle(&mut harness);
    harness.assert_shows("Upload cancelled.");
}

#[test]
fn work_in_outbox_can_be_listed_resent_and_withdrawn() {
    let mut harness = open(Home::default());
    harness
        .reply(|effect| matches!(effect, Effect::SendQueued { .. }), Message::Queued(Ok([sample_assignment()].into())));
    settle(&mut harness);
    harness.advance_time(10_000);
    harness.assert_shows("Work for 1 assignment is queued here, NOT submitted. Press Q for the outbox.");
    press(&mut harness, "Q");
    for text in ["waiting for the server", "refused: `hw1` closed on Monday", "from another account"] {
        harness.assert_shows(text);
    }
    harness.keys("j ctrl-s");
    let sent = |effect: &Effect| matches!(effect, Effect::SendFromOutbox { id, .. } if id == "b2");
    assert!(harness.effects().any(sent));
    settle(&mut harness);
    harness.keys("x");
    harness.assert_shows("Withdraw your queued work for cs101/hw1?");
    harness.keys("y");
    assert_eq!(harness.last::<Discard>().id, "b2");
    settle(&mut harness);
    harness.keys("G ctrl-s");
    harness.assert_shows("Another account queued this.");
}
