//! Tests for managing courses, assignments, materials and messages. Each test presses keys, then checks the screen and
//! the requests that were sent.

use std::path::PathBuf;

use lectern_proto::{POINT, v1};
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::shared::{self, discussion};

use super::fake::{Fake, NOW, Scenario, event};
use super::{at_home, fill, keys, start_and_press};
use crate::app::effects::{Effect, Message};
use crate::app::program::Instructor;
use crate::assignments::assignment;

/// Presses Tab until the field with this label has the focus.
fn focus(program: &mut Harness<Instructor>, label: &str) {
    for _ in 0..40 {
        if program.screen().contains(&format!("▸ {label}")) {
            return;
        }
        program.keys("tab");
    }
    panic!("the form has no field `{label}`");
}

#[test]
fn unpublished_or_completed_course_shows_notice() {
    for (state, notice, make_available_keys) in [
        (v1::CourseState::Unpublished, "Students cannot see this course yet", "S right ctrl-s"),
        (v1::CourseState::Completed, "This course is completed", "S left ctrl-s"),
    ] {
        let (mut program, mut fake) = start_and_press("");
        program.keys("enter");
        let course = v1::Course { state: state.into(), ..super::fake::data::course() };
        program.serve_with(&mut fake, |call| call.query(|_: &crate::courses::course::Course| course.clone()));
        program.assert_shows(notice);
        keys(&mut program, &mut fake, make_available_keys);
        program.assert_hides(notice);
    }
}

#[test]
fn reloads_are_coalesced_during_burst_of_events() {
    let (mut program, mut fake) = start_and_press("enter");
    let loads = program.sent::<assignment::Assignments>().len();
    for _ in 0..50 {
        program.change(event(v1::EventKind::Submission));
    }
    let reloads = |program: &Harness<Instructor>| program.sent::<assignment::Assignments>().len() - loads;
    assert_eq!(reloads(&program), 1);
    program.serve(&mut fake);
    assert_eq!(reloads(&program), 2, "one reload in flight, plus one after the last change");
}

#[test]
fn digit_keys_switch_sections_unless_user_is_typing_a_filter() {
    let (mut program, mut fake) = start_and_press("enter 2");
    program.assert_shows("People: 21");
    keys(&mut program, &mut fake, "/ 6 2");
    program.assert_shows("/62");
    keys(&mut program, &mut fake, "esc 6");
    program.assert_shows("current");
}

#[test]
fn new_assignment_uses_course_time_zone() {
    let (mut program, mut fake) = start_and_press("enter a");
    program.type_text("Homework 4\n2026-12-24 23:59\n");
    program.keys("ctrl-u");
    program.type_text("12.5");
    program.keys("tab tab tab tab tab");
    program.type_text("hw4");
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<assignment::Create>();
    let settings = request.settings;
    assert_eq!(
        (request.hw.assignment.as_str(), settings.title.as_str(), settings.points_possible),
        ("hw4", "Homework 4", 125_000)
    );
    // The due time is 23:59:59 in the course's time zone, Europe/Berlin.
    assert_eq!(settings.due_at_ms, Some(1_798_153_199_000));
    program.assert_shows("Created");
}

#[test]
fn group_can_be_set_in_assignment_form() {
    let (mut program, mut fake) = start_and_press("enter a");
    program.type_text("Homework 4");
    program.keys("tab tab tab");
    program.assert_shows("work without a group doesn't count");
    keys(&mut program, &mut fake, "right ctrl-s");
    let request = program.last::<assignment::Create>();
    assert_eq!(request.settings.group, "homework");
}

#[test]
fn time_zone_is_applied_before_course_is_loaded() {
    let (mut program, _) = start_and_press("");
    program.keys("enter 3 m");
    fill(&mut program, &["Week 9"]);
    program.type_text("2026-12-24 23:59");
    program.assert_shows("Thu 24 Dec 23:59 CET");
}

#[test]
fn unknown_time_zone_falls_back_to_utc() {
    let mut fake = Fake::new(Scenario::Busy);
    let mut program = at_home();
    program.serve_with(&mut fake, |call| {
        call.query(|_: &crate::home::Home| {
            let mut home = super::fake::data::home(true);
            home.courses[0].time_zone = "Mars/Olympus_Mons".into();
            home
        });
    });
    program.keys("enter 3 m");
    program.assert_shows("Dates are in UTC, because this computer does not know");
    program.keys("tab");
    program.type_text("2026-12-24 23:59");
    program.assert_shows("Thu 24 Dec 23:59 UTC");
}

#[test]
fn adds_and_replaces_assignment_attachments() {
    let (mut program, mut fake) = start_and_press("enter a");
    program.type_text("HW4");
    keys(&mut program, &mut fake, "shift-tab space");
    focus(&mut program, "Files");
    program.type_text("start.py 'my data.csv'");
    keys(&mut program, &mut fake, "ctrl-s");
    let create = program.last::<assignment::Create>();
    assert_eq!(create.hw.assignment, "hw4");
    assert_eq!(create.attachments.files, [PathBuf::from("start.py"), PathBuf::from("my data.csv")]);
    keys(&mut program, &mut fake, "e shift-tab space");
    focus(&mut program, "Files");
    program.type_text("start.py");
    keys(&mut program, &mut fake, "ctrl-s");
    assert_eq!(program.last::<assignment::Update>().attachments.files.len(), 1);
    keys(&mut program, &mut fake, "e shift-tab space");
    focus(&mut program, "Starter folder");
    program.type_text("starter");
    keys(&mut program, &mut fake, "ctrl-s");
    assert!(program.last::<assignment::Update>().attachments.starter.is_some());
}

#[test]
fn editing_quiz_keeps_submission_type() {
    let (mut program, mut fake) = start_and_press("");
    let settings = v1::AssignmentSettings {
        title: "Loops".into(),
        submission_types: vec![v1::SubmissionType::Quiz.into()],
        ..Default::default()
    };
    let quiz = v1::Assignment { slug: "quiz1".into(), settings: Some(settings), ..Default::default() };
    for pressed in ["enter", "e", "ctrl-s"] {
        program.keys(pressed);
        program.serve_with(&mut fake, |call| call.query(|_: &assignment::Assignments| vec![quiz.clone()]));
    }
    let request = program.last::<assignment::Update>().request;
    assert_eq!(request.settings.clone().unwrap_or_default().submission_types, quiz.settings.unwrap().submission_types);
}

#[test]
fn form_rejects_closing_date_before_due_date() {
    let (mut program, mut fake) = start_and_press("enter e");
    program.keys("shift-tab enter");
    focus(&mut program, "Closes");
    program.type_text("2020-01-01");
    program.keys("ctrl-s");
    program.assert_shows("It cannot close before it is due.");
    program.serve(&mut fake);
    assert_eq!(program.sent::<assignment::Update>(), []);
}

/// Sending unchanged fields could overwrite another user's edits.
#[test]
fn forms_send_only_changed_fields() {
    let (mut program, mut fake) = start_and_press("enter S tab ctrl-u");
    program.type_text("Programming");
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<v1::UpdateCourseRequest>();
    let title = Some("Programming".to_owned());
    let (course, base_revision) = ("cs101".into(), Some(0));
    assert_eq!(request, v1::UpdateCourseRequest { course, title, base_revision, ..Default::default() });
}

#[test]
fn stale_result_cannot_be_opened_after_clearing_search() {
    let (mut program, mut fake) = start_and_press("");
    program.keys("F");
    program.type_text("m");
    keys(&mut program, &mut fake, "esc enter");
    program.assert_shows("Type to search");
}

#[test]
fn lists_can_be_filtered_to_show_only_pending_requests() {
    let (mut program, mut fake) = start_and_press("R");
    program.assert_shows("hw1: Proof");
    keys(&mut program, &mut fake, ".");
    program.assert_shows("Regrade requests for you");
    program.assert_hides("hw1: Proof");
    keys(&mut program, &mut fake, "esc enter 7");
    program.assert_shows("granted");
    keys(&mut program, &mut fake, ".");
    program.assert_shows("Requests for you");
    program.assert_hides("granted");
}

#[test]
fn declines_late_work_with_reason() {
    let (mut program, mut fake) = start_and_press("enter 7 x");
    program.type_text("the solution was discussed already");
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<v1::DecideExtensionRequestRequest>();
    assert!(!request.accept && request.request_id == "r1" && !request.reason.is_empty());
}

#[test]
fn retried_reply_reuses_idempotency_key() {
    let (mut program, mut fake) = start_and_press("enter 4 enter r");
    program.type_text("No: due means due.");
    let mut sent = Vec::new();
    for mood in [Scenario::Down, Scenario::Busy] {
        fake.scenario = mood;
        program.keys("ctrl-s");
        program.settle(|effect| {
            if let Effect::Shared(shared::Effect::Discussion(discussion::Effect::Change { key, .. })) = effect {
                sent.push(key.clone());
            }
            fake.answer(effect)
        });
        if mood == Scenario::Down {
            program.assert_shows("NOT sent");
            program.assert_shows("due means due");
        }
    }
    assert_eq!(sent.len(), 2);
    assert_eq!(sent[0], sent[1]);
    program.assert_shows("Your answer is posted.");
}

#[test]
fn restores_unsent_reply_draft() {
    let (mut program, _) = start_and_press("enter 4");
    program.keys("enter");
    let is_recall =
        |it: &Effect| matches!(it, Effect::Shared(shared::Effect::Discussion(discussion::Effect::LoadDraft { .. })));
    let recalling = program.take(is_recall).expect("the local draft is requested");
    let unsent = discussion::Unsent { key: "K".into(), body: "No: due means due.".into(), ..Default::default() };
    let recalled = discussion::Message::DraftLoaded(Some(unsent));
    program.finish(&recalling, vec![Message::Shared(shared::Message::Discussion(recalled))]);
    program.assert_shows("Your answer, not sent yet");
    program.keys("esc");
    program.assert_shows("Your text is saved on this machine");
}

#[test]
fn thread_moderation_asks_for_confirmation() {
    let (mut program, mut fake) = start_and_press("enter 4 enter m x");
    program.assert_shows("Hide message 1 by");
    keys(&mut program, &mut fake, "y p y");
    let (hidden, private) = (program.last::<v1::HideMessageRequest>(), program.last::<v1::MakeThreadPrivateRequest>());
    assert_eq!((hidden.number, hidden.message, hidden.withdraw), (12, 1, false));
    assert_eq!((private.course.as_str(), private.number), ("cs101", 12));
}

#[test]
fn edits_announcement_and_shows_latest_version() {
    let (mut program, mut fake) = start_and_press("enter 5 enter e esc esc");
    program.assert_hides("Discard");
    keys(&mut program, &mut fake, "e");
    program.type_text(" B");
    program.keys("ctrl-s");
    let mut sent = Vec::new();
    program.settle(|effect| {
        if let Effect::Shared(shared::Effect::Discussion(discussion::Effect::Change { change, .. })) = effect {
            sent.push(change.clone());
        }
        fake.answer(effect)
    });
    let [discussion::Change::Edit(request)] = &sent[..] else { panic!("{sent:?}") };
    assert_eq!(request.title.as_deref(), Some("The lecture moves to room 12 B"));
    assert_eq!(request.body.as_deref(), Some("From next week on. The tutorials stay where they are."));
    assert_eq!(request.base_revision, Some(0));
    program.assert_shows("Announcement saved.");
    program.change(event(v1::EventKind::Announcement));
    let edited_by = Some(v1::PersonRef { name: "Tom Kilburn".into(), ..Default::default() });
    program.answer_query::<discussion::AnnouncementDetails>(Ok(v1::Announcement {
        edited_by,
        edited_at_ms: Some(NOW),
        ..crate::tests::fake::data::announcement()
    }));
    program.assert_shows("edited by Tom Kilburn");
}

#[test]
fn gradebook_opens_selected_cell_for_grading() {
    let (program, fake) = start_and_press("enter 6 l j enter 9 ctrl-s");
    program.assert_shows("cs101 / hw2/grading");
    let (_, request) = fake.grades.last().expect("a grade was sent");
    assert_eq!((request.assignment.as_str(), request.user.as_str(), request.score), ("hw2", "blaise", 9 * POINT));
}

#[test]
fn warns_when_course_storage_is_nearly_full() {
    let (mut program, mut fake) = start_and_press("");
    program.keys("enter");
    let course = v1::Course { used_bytes: 83, course_quota_bytes: 100, ..super::fake::data::course() };
    program.serve_with(&mut fake, |call| call.query(|_: &crate::courses::course::Course| course.clone()));
    program.assert_shows("Storage: 83 B of 100 B used, 83%. When it is full, students cannot submit.");
}

/// The warning appears when completing the course or exporting final grades, but not when exporting the gradebook.
#[test]
fn finalizing_grades_warns_about_unscored_work() {
    for pressed in ["enter S right ctrl-s", "enter 6 R"] {
        start_and_press(pressed).0.assert_shows("hw1 (4 without a grade");
    }
    start_and_press("enter 6 R").0.assert_shows("decided");
    start_and_press("enter 6 E").0.assert_hides("hw1 (4 without a grade");
}

#[test]
fn work_to_grade_skips_graded_submissions() {
    let (mut program, mut fake) = start_and_press("w enter enter");
    program.assert_shows("Ada Lovelace · 1 of 18");
    keys(&mut program, &mut fake, "esc w enter");
    program.assert_shows("Ada Lovelace · 1 of 20");
}

#[test]
fn assignment_form_offers_groups_when_opened_from_work_to_grade() {
    let (program, _) = start_and_press("w enter e tab tab tab");
    program.assert_shows("( ) Homework");
}

#[test]
fn list_of_work_to_grade_requires_loaded_courses() {
    let mut program = at_home();
    program.keys("w");
    program.assert_shows("Your courses are not loaded yet.");
    program.assert_hides("Nothing needs your attention");
}

#[test]
fn palette_finds_course_settings_by_the_word_complete() {
    let (mut program, _) = start_and_press("enter 6");
    program.keys(":");
    program.type_text("complete");
    program.assert_shows("Change the course's title");
}

#[test]
fn empty_filtered_list_shows_hint() {
    let (program, _) = start_and_press("enter enter m");
    program.assert_shows("No students are assigned to you. Press m to show all.");
}

#[test]
fn palette_jumps_to_screen_by_name() {
    let (mut program, mut fake) = start_and_press("");
    for (name, shown) in [
        ("hw1", "home / cs101/hw1"),
        ("gradebook", "current"),
        ("to-grade", "Work to grade"),
        ("cs101/people", "People: 21"),
    ] {
        program.keys(":");
        program.type_text(name);
        keys(&mut program, &mut fake, "enter");
        program.assert_shows(shown);
    }
    program.keys(":");
    program.type_text("home");
    keys(&mut program, &mut fake, "enter");
    assert!(program.screen().starts_with("Lectern / home  "), "{}", program.screen());
}

#[test]
fn unsaved_form_is_kept_when_jumping_with_palette() {
    let (mut program, mut fake) = start_and_press("enter a");
    program.type_text("Half a title");
    keys(&mut program, &mut fake, "esc :");
    program.type_text("calendar");
    keys(&mut program, &mut fake, "enter esc");
    program.assert_shows("Half a title");
}

#[test]
fn changing_time_zone_keeps_local_times() {
    let (mut program, mut fake) = start_and_press("enter S tab tab tab tab");
    program.keys(&["backspace"; 6].join(" "));
    program.type_text("Lisbon");
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<v1::UpdateCourseRequest>();
    assert_eq!((request.time_zone.as_deref(), request.keep_times), (Some("Europe/Lisbon"), true));
}
