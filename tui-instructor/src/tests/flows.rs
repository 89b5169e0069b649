//! Tests of instructors' work on courses, assignments, materials and messages, from the key to the change.

use std::path::PathBuf;

use lectern_proto::{POINT, v1};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::Work;
use lectern_tui_kit::shared::{self, talk};
use lectern_tui_kit::testkit::Harness;

use super::fake::{Fake, Mood, NOW, PAGE, event, me};
use super::{after, at_home, keys, settle_altered, settled, signed_in};
use crate::effects::{Change, Effect, ImportFiles, Message, Read};
use crate::model::Model;
use crate::program::Instructor;
use crate::screens::home::HomeScreen;

#[test]
fn home_is_one_round_trip_of_reads_and_follows_what_changes() {
    let program = at_home();
    let effects: Vec<&Effect> = program.effects().collect();
    assert_eq!(effects, [&Effect::Read(Read::Me), &Effect::Read(Read::Home), &Effect::Follow]);
}

#[test]
fn a_user_who_may_create_a_course_is_told_how_where_there_is_none() {
    let rights = Some(v1::AccountRights { course_creator: true, ..Default::default() });
    let model = Model { me: Some(v1::User { rights, ..me() }), ..signed_in() };
    let mut program: Harness<Instructor> = Harness::new(model, HomeScreen::default(), NOW);
    let mut fake = Fake::new(Mood::Empty);
    program.settle(|effect| if *effect == Effect::Read(Read::Me) { None } else { fake.answer(effect) });
    program.assert_shows("Press a to create one.");
}

#[test]
fn a_course_that_is_hidden_or_completed_says_so_until_it_is_available() {
    for (state, words, opened) in [
        (v1::CourseState::Unpublished, "Students cannot see this course yet", "S right ctrl-s"),
        (v1::CourseState::Completed, "This course is completed", "S left ctrl-s"),
    ] {
        let mut fake = Fake::new(Mood::Busy);
        let mut program = settled(&mut fake);
        program.keys("enter");
        settle_altered(&mut program, &mut fake, |message| {
            if let Message::Course(Ok(course)) = message {
                course.set_state(state);
            }
        });
        program.assert_shows(words);
        keys(&mut program, &mut fake, opened);
        program.assert_hides(words);
    }
}

#[test]
fn what_changes_on_the_server_is_asked_for_once_more_and_not_once_for_each() {
    let (mut program, mut fake) = after("enter");
    for _ in 0..50 {
        program.change(event(v1::EventKind::Submission));
    }
    let asked = |effect: &&Effect| matches!(effect, Effect::Read(Read::Assignments(_)));
    assert_eq!(program.effects().filter(asked).count(), 1);
    let mut again = 0;
    program.settle(|effect| {
        again += usize::from(matches!(effect, Effect::Read(Read::Assignments(_))));
        fake.answer(effect)
    });
    assert_eq!(again, 2, "one that was on its way, and one that sees the last change");
}

#[test]
fn digits_switch_sections_but_not_while_a_filter_is_typed() {
    let (mut program, mut fake) = after("enter 2");
    program.assert_shows("People: 21");
    keys(&mut program, &mut fake, "/ 6 2");
    program.assert_shows("/62");
    keys(&mut program, &mut fake, "esc 6");
    program.assert_shows("current");
}

#[test]
fn an_assignment_is_made_with_dates_in_the_courses_zone() {
    let (mut program, mut fake) = after("enter a");
    program.type_text("hw4");
    program.keys("tab");
    program.type_text("Homework 4");
    program.keys("tab");
    program.keys("ctrl-u");
    program.type_text("12.5");
    program.keys("tab tab tab tab tab");
    program.type_text("2026-12-24 23:59");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::CreateAssignment(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    let settings = request.settings.clone().unwrap_or_default();
    assert_eq!(
        (request.slug.as_str(), settings.title.as_str(), settings.points_possible),
        ("hw4", "Homework 4", 125_000)
    );
    // 23:59:59 in Berlin.
    assert_eq!(settings.due_at_ms, Some(1_798_153_199_000));
    program.assert_shows("is there.");
}

#[test]
fn an_assignment_counts_in_one_of_the_courses_groups() {
    let (mut program, mut fake) = after("enter a");
    program.type_text("hw4");
    program.keys("tab");
    program.type_text("Homework 4");
    program.keys("tab tab");
    program.assert_shows("without one it does not count");
    keys(&mut program, &mut fake, "right ctrl-s");
    let Some(Change::CreateAssignment(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!(request.settings.as_ref().map(|settings| settings.group.as_str()), Some("g1"));
}

#[test]
fn a_date_that_is_typed_before_the_course_is_here_is_in_its_zone() {
    let mut fake = Fake::new(Mood::Busy);
    let mut program = settled(&mut fake);
    program.keys("enter 3 m");
    program.type_text("Week 9");
    program.keys("tab");
    program.type_text("2026-12-24 23:59");
    program.assert_shows("Thu 24 Dec 23:59 CET");
}

#[test]
fn dates_in_a_zone_that_this_machine_does_not_know_are_said_to_be_in_utc() {
    let mut fake = Fake::new(Mood::Busy);
    let mut program = at_home();
    settle_altered(&mut program, &mut fake, |message| {
        if let Message::Home(Ok(home)) = message {
            home.courses[0].time_zone = "Mars/Olympus_Mons".into();
        }
    });
    program.keys("enter 3 m");
    program.assert_shows("Dates are in UTC, because this computer does not know");
    program.keys("tab");
    program.type_text("2026-12-24 23:59");
    program.assert_shows("Thu 24 Dec 23:59 UTC");
}

#[test]
fn files_are_attached_to_an_assignment_or_take_the_place_of_its_own() {
    let (mut program, mut fake) = after("enter a");
    program.type_text("hw4");
    program.keys("tab");
    program.type_text("Homework 4");
    keys(&mut program, &mut fake, "shift-tab shift-tab");
    program.type_text("start.py 'my data.csv'");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::AddAssignment { files, request, .. }) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!(request.slug, "hw4");
    assert_eq!(*files, [PathBuf::from("start.py"), PathBuf::from("my data.csv")]);
    keys(&mut program, &mut fake, "e shift-tab shift-tab");
    program.type_text("start.py");
    keys(&mut program, &mut fake, "ctrl-s");
    assert!(matches!(fake.changes.last(), Some(Change::ReplaceAttachments { files, .. }) if files.len() == 1));
    keys(&mut program, &mut fake, "e shift-tab shift-tab shift-tab");
    program.type_text("starter");
    keys(&mut program, &mut fake, "ctrl-s");
    assert!(matches!(fake.changes.last(), Some(Change::ReplaceAttachments { starter: Some(_), .. })));
}

#[test]
fn a_quiz_whose_settings_are_changed_stays_a_quiz() {
    let mut fake = Fake::new(Mood::Busy);
    let mut program = settled(&mut fake);
    let settings = v1::AssignmentSettings {
        title: "Loops".into(),
        submission_types: vec![v1::SubmissionType::Quiz.into()],
        ..Default::default()
    };
    let quiz = v1::Assignment { slug: "quiz1".into(), settings: Some(settings), ..Default::default() };
    for pressed in ["enter", "e", "ctrl-s"] {
        program.keys(pressed);
        program.settle(|effect| match effect {
            Effect::Read(Read::Assignments(_)) => Some(vec![Message::Assignments(Ok(vec![quiz.clone()]))]),
            other => fake.answer(other),
        });
    }
    let Some(Change::UpdateAssignment(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!(request.settings.clone().unwrap_or_default().submission_types, quiz.settings.unwrap().submission_types);
}

#[test]
fn dates_out_of_order_are_refused_before_they_are_sent() {
    let (mut program, mut fake) = after("enter e");
    program.keys("tab tab tab tab tab tab tab");
    program.type_text("2020-01-01");
    program.keys("ctrl-s");
    program.assert_shows("It cannot close before it is due.");
    program.settle(|effect| fake.answer(effect));
    assert!(fake.changes.is_empty());
}

#[test]
fn a_form_sends_what_was_changed_in_it_and_leaves_the_rest_as_others_made_it() {
    let (mut program, mut fake) = after("enter S tab ctrl-u");
    program.type_text("Programming");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::UpdateCourse(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    let title = Some("Programming".to_owned());
    let (course, base_revision) = ("cs101".into(), Some(0));
    assert_eq!(*request, v1::UpdateCourseRequest { course, title, base_revision, ..Default::default() });

    let mut program = settled(&mut fake);
    keys(&mut program, &mut fake, "A e ctrl-s");
    let Some(Change::UpdateUser(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!(*request, v1::UpdateUserRequest { user: request.user.clone(), ..Default::default() });

    // A solution that somebody else keeps back until later is not let out by putting a title right.
    let mut program = settled(&mut fake);
    keys(&mut program, &mut fake, "enter 3 e ctrl-s");
    let Some(Change::UpdateMaterial(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    let (course, material) = ("cs101".into(), "notes-1".into());
    assert_eq!(*request, v1::UpdateMaterialRequest { course, material, ..Default::default() });
    keys(&mut program, &mut fake, "j M ctrl-s");
    let Some(Change::UpdateModule(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    let (course, module_id) = ("cs101".into(), "m2".into());
    assert_eq!(*request, v1::UpdateModuleRequest { course, module_id, ..Default::default() });
}

#[test]
fn what_was_found_for_words_that_are_gone_is_not_opened() {
    let mut fake = Fake::new(Mood::Busy);
    let mut program = settled(&mut fake);
    program.keys("f");
    program.type_text("m");
    keys(&mut program, &mut fake, "esc enter");
    program.assert_shows("Type some words to find");
}

#[test]
fn what_students_ask_for_is_narrowed_to_what_waits() {
    let (mut program, mut fake) = after("R");
    program.assert_shows("hw1: Proof");
    keys(&mut program, &mut fake, "o");
    program.assert_shows("Regrade requests that wait for you");
    program.assert_hides("hw1: Proof");
    keys(&mut program, &mut fake, "esc enter 7");
    program.assert_shows("accepted");
    keys(&mut program, &mut fake, "o");
    program.assert_shows("Late-work requests to decide");
    program.assert_hides("accepted");
}

#[test]
fn late_work_is_declined_with_a_reason() {
    let (mut program, mut fake) = after("enter 7 x");
    program.type_text("the solution was discussed already");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::DecideExtensionRequest(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert!(!request.accept && request.request_id == "r1" && !request.reason.is_empty());
}

#[test]
fn an_answer_that_could_not_be_sent_stays_and_is_sent_again_with_the_same_key() {
    let (mut program, mut fake) = after("enter 4 enter r");
    program.type_text("No: due means due.");
    let mut sent = Vec::new();
    for mood in [Mood::Down, Mood::Busy] {
        fake.mood = mood;
        program.keys("ctrl-s");
        program.settle(|effect| {
            if let Effect::Shared(shared::Effect::Talk(talk::Effect::Change { key, .. })) = effect {
                sent.push(key.clone());
            }
            fake.answer(effect)
        });
        if mood == Mood::Down {
            program.assert_shows("NOT sent");
            program.assert_shows("due means due");
        }
    }
    assert_eq!(sent.len(), 2);
    assert_eq!(sent[0], sent[1]);
    program.assert_shows("Your answer is posted.");
}

#[test]
fn an_answer_that_was_written_before_and_not_sent_is_there_again() {
    let (mut program, _) = after("enter 4");
    program.keys("enter");
    let is_recall = |it: &Effect| matches!(it, Effect::Shared(shared::Effect::Talk(talk::Effect::Recall { .. })));
    let recalling = program.take(is_recall).expect("this machine is asked for it");
    let unsent = talk::Unsent { key: "K".into(), body: "No: due means due.".into(), ..Default::default() };
    let recalled = talk::Message::Recalled(Some(unsent));
    program.finish(&recalling, vec![Message::Shared(shared::Message::Talk(recalled))]);
    program.assert_shows("Your answer, not sent yet");
    program.keys("esc");
    program.assert_shows("Your text is saved on this machine");
}

#[test]
fn a_message_is_taken_down_and_a_thread_made_private_after_a_question() {
    let (mut program, mut fake) = after("enter 4 enter m x");
    program.assert_shows("Take message 1 by");
    let mut sent = Vec::new();
    for key in ["y", "p", "y"] {
        program.keys(key);
        program.settle(|effect| {
            if let Effect::Shared(shared::Effect::Talk(talk::Effect::Change { change, .. })) = effect {
                sent.push(change.clone());
            }
            fake.answer(effect)
        });
    }
    let [talk::Change::Hide(hidden), talk::Change::MakePrivate(made)] = &sent[..] else { panic!("{sent:?}") };
    assert_eq!((hidden.number, hidden.message, hidden.withdraw), (12, 1, false));
    assert_eq!((made.course.as_str(), made.number), ("cs101", 12));
}

#[test]
fn an_announcement_is_changed_in_its_own_words_and_shown_as_it_is_by_now() {
    let (mut program, mut fake) = after("enter 5 enter e esc esc");
    program.assert_hides("Discard");
    keys(&mut program, &mut fake, "e");
    program.type_text(" B");
    program.keys("ctrl-s");
    let mut sent = Vec::new();
    program.settle(|effect| {
        if let Effect::Shared(shared::Effect::Talk(talk::Effect::Change { change, .. })) = effect {
            sent.push(change.clone());
        }
        fake.answer(effect)
    });
    let [talk::Change::Edit(request)] = &sent[..] else { panic!("{sent:?}") };
    assert_eq!(request.title.as_deref(), Some("The lecture moves to room 12 B"));
    assert_eq!(request.body.as_deref(), Some("From next week on. The tutorials stay where they are."));
    assert_eq!(request.base_revision, Some(0));
    program.assert_shows("The announcement is changed.");
    program.change(event(v1::EventKind::Announcement));
    settle_altered(&mut program, &mut fake, |message| {
        if let Message::Shared(shared::Message::Talk(talk::Message::Announcement(Ok(it)))) = message {
            it.edited_by = Some(v1::PersonRef { name: "Tom Kilburn".into(), ..Default::default() });
            it.edited_at_ms = Some(NOW);
        }
    });
    program.assert_shows("edited by Tom Kilburn");
}

#[test]
fn the_gradebook_is_exported_to_a_file_of_the_persons_choice() {
    let (mut program, mut fake) = after("enter 6 E");
    program.assert_shows("gradebook-cs101.csv");
    program.keys("ctrl-s");
    let written = program.effects().find_map(|effect| match effect {
        Effect::Write { path, bytes } => Some((path.display().to_string(), bytes.clone())),
        _ => None,
    });
    assert_eq!(written, Some(("gradebook-cs101.csv".into(), b"Student,ID\n".to_vec())));
    program.settle(|effect| fake.answer(effect));
    program.assert_shows("Saved as gradebook-cs101.csv; only you can read it.");
}

/// Pages of the gradebook that the program asks for until it is at rest, by their tokens.
fn pages_read(program: &mut Harness<Instructor>, fake: &mut Fake) -> Vec<String> {
    let mut asked = Vec::new();
    program.settle(|effect| {
        if let Effect::Read(Read::Gradebook(_, page_token)) = effect {
            asked.push(page_token.clone());
        }
        fake.answer(effect)
    });
    asked
}

#[test]
fn each_page_of_a_gradebook_is_shown_as_it_comes_and_a_change_reads_only_what_is_on_the_screen() {
    let mut fake = Fake { students: 3 * PAGE, ..Fake::new(Mood::Busy) };
    let mut program = settled(&mut fake);
    keys(&mut program, &mut fake, "enter");
    program.keys("6");
    let first = program.take(|effect| matches!(effect, Effect::Read(Read::Gradebook(..)))).expect("it is asked for");
    let Work::Program(effect) = &first.work else { panic!("{first:?}") };
    program.finish(&first, fake.answer(effect).expect("the cluster answers"));
    program.assert_shows("Ada Lovelace");
    program.assert_shows("50 students loaded, more are coming");
    assert_eq!(pages_read(&mut program, &mut fake), ["50", "100"]);
    program.assert_hides("more are coming");

    program.change(event(v1::EventKind::Grade));
    assert_eq!(pages_read(&mut program, &mut fake), [""]);
    program.keys("G");
    assert_eq!(pages_read(&mut program, &mut fake), ["100"], "it is reached, and may be old");
    program.change(event(v1::EventKind::Enrollment));
    assert_eq!(pages_read(&mut program, &mut fake), ["", "100", "50"], "anybody may have come or gone");
}

#[test]
fn a_curve_can_take_points_away() {
    let (mut program, _) = after("enter 6 l l l c");
    program.type_text("-2");
    program.keys("shift-tab");
    program.type_text("question 3 was published before");
    program.keys("ctrl-s");
    let how = program.effects().find_map(|effect| match effect {
        Effect::Read(Read::Preview(ImportFiles::Grades { request, .. })) => match &request.what {
            Some(v1::change_grades_request::What::Rule(rule)) => rule.how,
            _ => None,
        },
        _ => None,
    });
    assert_eq!(how, Some(v1::grade_rule::How::Add(-2 * POINT)));
}

#[test]
fn what_a_curve_would_do_is_shown_again_where_somebody_graded_since() {
    let (mut program, mut fake) = after("enter 6 u");
    let planned = |plan: u8| {
        move |message: &mut Message| {
            if let Message::Preview(Ok(preview)) = message {
                let request = v1::ChangeGradesRequest { plan: vec![plan], ..Default::default() };
                preview.change = Change::ChangeGrades(request);
            }
        }
    };
    program.keys("enter");
    settle_altered(&mut program, &mut fake, planned(1));
    program.keys("ctrl-s");
    let sent = program.take(|effect| matches!(effect, Effect::Change { .. })).expect("it is sent");
    let stale = Failure { reason: "STALE_REVISION".into(), ..Failure::local("grades changed since you looked") };
    program.finish(&sent, vec![Message::Changed(Err(stale))]);
    settle_altered(&mut program, &mut fake, planned(2));
    program.assert_shows("NOT done: grades changed since you looked");
    keys(&mut program, &mut fake, "ctrl-s");
    assert!(matches!(fake.changes.last(), Some(Change::ChangeGrades(request)) if request.plan == [2]));
}

#[test]
fn from_the_gradebook_one_grades_the_selected_work() {
    let (program, fake) = after("enter 6 l l l j enter 9 ctrl-s");
    program.assert_shows("cs101 / hw2/grading");
    let (_, request) = fake.grades.last().expect("a grade arrived");
    assert_eq!((request.assignment.as_str(), request.user.as_str(), request.score), ("hw2", "blaise", 9 * POINT));
}

#[test]
fn a_material_is_added_to_the_module_that_is_selected() {
    let (mut program, mut fake) = after("enter 3 a");
    program.type_text("notes.md");
    keys(&mut program, &mut fake, "ctrl-s");
    assert!(matches!(fake.changes.last(), Some(Change::AddMaterial { request, .. }) if request.module_id == "m1"));
}

#[test]
fn deleting_a_material_names_it_and_asks() {
    let (mut program, mut fake) = after("enter 3 x");
    program.assert_shows("Delete the material notes-1 (Values and names)?");
    keys(&mut program, &mut fake, "n");
    assert!(fake.changes.is_empty());
    keys(&mut program, &mut fake, "x y");
    let Some(Change::DeleteMaterial(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!(request.material, "notes-1");
}

#[test]
fn a_section_gets_dates_of_its_own_and_a_student_more_time_for_a_quiz() {
    let (mut program, mut fake) = after("enter o a right shift-tab");
    program.type_text("the lab was closed");
    program.keys("tab tab");
    program.type_text("Section A");
    program.keys("tab tab");
    program.type_text("2026-12-01 12:00");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::SetOverride(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!((request.section.as_str(), request.user.as_str(), request.base_revision), ("Section A", "", 0));
    // Noon in Berlin.
    let due = Some(v1::OverriddenDate { at_ms: Some(1_796_122_800_000) });
    assert_eq!(request.settings, Some(v1::OverrideSettings { due, ..Default::default() }));

    program.assert_shows("15m more");
    keys(&mut program, &mut fake, "enter shift-tab");
    program.type_text("more questions");
    program.keys("shift-tab ctrl-u");
    program.type_text("30m");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::SetOverride(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!((request.user.as_str(), request.base_revision), ("blaise", 2));
    assert_eq!(request.settings.map(|settings| settings.extra_seconds), Some(1_800));

    keys(&mut program, &mut fake, "j x");
    program.assert_shows("End the extension for all of Section B");
    keys(&mut program, &mut fake, "y");
    let Some(Change::SetOverride(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!((request.section.as_str(), request.settings), ("Section B", Some(v1::OverrideSettings::default())));
}

#[test]
fn an_empty_module_is_deleted_after_a_question() {
    let (mut program, mut fake) = after("enter 3 j x");
    program.assert_shows("Delete the module Week 2?");
    keys(&mut program, &mut fake, "y");
    assert!(matches!(fake.changes.last(), Some(Change::DeleteModule(request)) if request.module_id == "m2"));
    program.assert_shows("Module deleted.");
}

#[test]
fn a_course_is_deleted_once_its_name_is_typed_again() {
    let (mut program, mut fake) = after("X");
    program.type_text("cs10");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("Type cs101.");
    assert!(fake.changes.is_empty());
    program.type_text("1");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::UpdateCourse(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!((request.course.as_str(), request.state()), ("cs101", v1::CourseState::Deleted));
    program.assert_shows("cs101 deleted.");
}

#[test]
fn a_course_whose_storage_is_nearly_full_says_so_above_its_sections() {
    let mut fake = Fake::new(Mood::Busy);
    let mut program = settled(&mut fake);
    program.keys("enter");
    settle_altered(&mut program, &mut fake, |message| {
        if let Message::Course(Ok(course)) = message {
            (course.used_bytes, course.course_quota_bytes) = (83, 100);
        }
    });
    program.assert_shows("Storage: 83 B of 100 B used, 83 %. When it is full, students cannot submit.");
}

#[test]
fn a_user_who_ends_a_course_or_tells_the_registrar_hears_what_is_not_graded_yet() {
    for pressed in ["enter S right ctrl-s", "enter 6 R"] {
        after(pressed).0.assert_shows("hw1 (18");
    }
    after("enter 6 R").0.assert_shows("decided");
    after("enter 6 E").0.assert_hides("hw1 (18");
}

#[test]
fn from_what_waits_one_goes_through_nothing_else() {
    let (mut program, mut fake) = after("w enter enter");
    program.assert_shows("Ada Lovelace · 1 of 18");
    keys(&mut program, &mut fake, "esc w enter");
    program.assert_shows("Ada Lovelace · 1 of 20");
}

#[test]
fn from_what_waits_an_assignment_can_be_put_in_another_group() {
    let (program, _) = after("w enter e");
    program.assert_shows("( ) homework  ( ) project");
}

#[test]
fn while_the_courses_are_not_here_nothing_is_said_of_what_waits() {
    let mut program = at_home();
    program.keys("w");
    program.assert_shows("Your courses are not loaded yet.");
    program.assert_hides("Nothing needs your attention");
}

#[test]
fn completing_a_course_is_found_by_the_word() {
    let (mut program, _) = after("enter 6");
    program.keys(":");
    program.type_text("complete");
    program.assert_shows("Change the course's title");
}

#[test]
fn a_list_that_is_narrowed_to_nobody_says_how_to_see_everyone() {
    let (program, _) = after("enter enter y");
    program.assert_shows("No students are assigned to you. Press y to show all.");
}

#[test]
fn a_place_is_reached_by_its_name_from_any_screen() {
    let (mut program, mut fake) = after("");
    for (name, shown) in [
        ("hw1", "cs101 / hw1"),
        ("gradebook", "current"),
        ("to-grade", "Work to grade"),
        ("cs101/people", "People: 21"),
    ] {
        program.keys(":");
        program.type_text(name);
        keys(&mut program, &mut fake, "enter");
        program.assert_shows(shown);
    }
    assert!(program.screen().starts_with("home / cs101  "), "jumps don't pile up: {}", program.screen());
    program.keys(":");
    program.type_text("home");
    keys(&mut program, &mut fake, "enter");
    assert!(program.screen().starts_with("home  "), "{}", program.screen());
}

#[test]
fn a_jump_keeps_a_form_with_typed_text_below_it() {
    let (mut program, mut fake) = after("enter a");
    program.type_text("essay");
    program.keys("tab");
    program.type_text("Half a title");
    keys(&mut program, &mut fake, "esc :");
    program.type_text("calendar");
    keys(&mut program, &mut fake, "enter esc");
    program.assert_shows("Half a title");
}

#[test]
fn an_extension_that_shortens_the_time_says_so() {
    for (due, said) in [("+1h", "earlier than everyone else's"), ("+3d", "Extension saved.")] {
        let (mut program, mut fake) = after("enter enter o tab");
        program.type_text(due);
        program.keys("shift-tab shift-tab");
        program.type_text("illness");
        keys(&mut program, &mut fake, "ctrl-s");
        program.assert_shows(said);
    }
}
