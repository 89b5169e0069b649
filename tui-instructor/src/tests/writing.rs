//! Tests of texts written in the person's own editor: none is lost, and none overwrites others unseen.

use lectern_proto::{POINT, v1};
use lectern_tui_kit::program::KitAnswer;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::{Issued, KitWork, Screen, Work};
use lectern_tui_kit::shared;
use lectern_tui_kit::shared::talk::{self, Conversation, Role, ThreadScreen};
use lectern_tui_kit::testkit::Harness;

use super::fake::{Fake, Mood, NOW, event};
use super::{after, keys, settle_altered, signed_in};
use crate::effects::{Change, Effect, Message};
use crate::model::AssignmentRef;
use crate::program::Instructor;
use crate::screens::quiz::QuizScreen;
use crate::screens::rubric::RubricScreen;

/// A screen with everything answered.
fn open(screen: impl Screen<Instructor> + 'static, fake: &mut Fake) -> Harness<Instructor> {
    let mut program = Harness::new(signed_in(), screen, NOW);
    program.settle(|effect| fake.answer(effect));
    program
}

fn hw() -> AssignmentRef {
    AssignmentRef { course: "cs101".into(), assignment: "hw1".into() }
}

/// Opens the editor with a key. Gives it, and its text.
fn edit(program: &mut Harness<Instructor>) -> (Issued<Instructor>, String) {
    program.keys("e");
    let editor = program.take_kit().expect("an editor is open");
    let Work::Kit(KitWork::Edit { text, .. }) = &editor.work else { panic!("{editor:?}") };
    let text = text.clone();
    (editor, text)
}

/// The quiz that is sent now, and on which revision.
fn sent(program: &mut Harness<Instructor>) -> (Issued<Instructor>, u64) {
    let issued = program.take(|effect| matches!(effect, Effect::Change { .. })).expect("a change is sent");
    let Work::Program(Effect::Change { change: Change::SetQuiz(request), .. }) = &issued.work else {
        panic!("{issued:?}")
    };
    let revision = request.base_revision;
    (issued, revision)
}

#[test]
fn what_others_changed_while_the_editor_was_open_is_overwritten_only_on_purpose() {
    let mut fake = Fake::new(Mood::Busy);
    let mut program = open(QuizScreen::new(hw()), &mut fake);
    let (editor, text) = edit(&mut program);
    program.change(event(v1::EventKind::Quiz));
    settle_altered(&mut program, &mut fake, |message| {
        if let Message::Quiz(Ok(results)) = message {
            results.quiz.revision = 4;
        }
    });
    program.finish_kit(&editor, KitAnswer::Edited(Ok(text.replace("30m", "45m"))));
    let (saving, revision) = sent(&mut program);
    assert_eq!(revision, 3);
    let stale = Failure { reason: "STALE_REVISION".into(), ..Failure::local("somebody else changed it") };
    program.finish(&saving, vec![Message::Changed(Err(stale))]);
    program.assert_shows("somebody else changed it");
    let (editor, text) = edit(&mut program);
    assert!(text.contains("45m"), "{text}");
    program.finish_kit(&editor, KitAnswer::Edited(Ok(text)));
    assert_eq!(sent(&mut program).1, 4);
}

/// The change that a form sends is refused, because somebody else was faster.
fn overtaken(program: &mut Harness<Instructor>) {
    let sent = save(program);
    refuse_as_stale(program, &sent);
}

fn save(program: &mut Harness<Instructor>) -> Issued<Instructor> {
    program.keys("ctrl-s");
    program.take(|effect| matches!(effect, Effect::Change { .. })).expect("it is sent")
}

fn refuse_as_stale(program: &mut Harness<Instructor>, sent: &Issued<Instructor>) {
    let stale = Failure { reason: "STALE_REVISION".into(), ..Failure::local("somebody else changed it") };
    program.finish(sent, vec![Message::Changed(Err(stale))]);
}

/// Somebody else gave the assignment another title.
fn retitled(message: &mut Message) {
    if let Message::Assignment(Ok(v1::Assignment { revision, settings: Some(settings), .. })) = message {
        (*revision, settings.title) = (5, "Minutes".into());
    }
}

#[test]
fn a_user_who_saves_again_at_once_is_told_all_the_same_what_both_changed() {
    let (mut program, mut fake) = after("enter e");
    program.type_text("!");
    overtaken(&mut program);
    let again = save(&mut program);
    settle_altered(&mut program, &mut fake, retitled);
    refuse_as_stale(&mut program, &again);
    settle_altered(&mut program, &mut fake, retitled);
    program.assert_shows("Others also changed Title.");
    program.assert_shows("Others made it \"Minutes\".");
}

#[test]
fn what_both_changed_stays_told_where_it_was_asked_for_twice() {
    let (mut program, mut fake) = after("enter e");
    program.type_text("!");
    overtaken(&mut program);
    overtaken(&mut program);
    settle_altered(&mut program, &mut fake, retitled);
    program.assert_shows("Others also changed Title.");
    program.assert_shows("Others made it \"Minutes\".");
}

#[test]
fn what_is_typed_in_a_form_is_saved_on_what_somebody_else_made_of_the_rest_meanwhile() {
    let (mut program, mut fake) = after("enter e");
    program.type_text("!");
    overtaken(&mut program);
    settle_altered(&mut program, &mut fake, |message| {
        if let Message::Assignment(Ok(v1::Assignment { revision, settings: Some(settings), .. })) = message {
            (*revision, settings.points_possible, settings.title) = (5, 20 * POINT, "Minutes".into());
        }
    });
    program.assert_shows("Others also changed Title.");
    program.assert_hides("somebody else changed it");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::UpdateAssignment(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    let settings = request.settings.clone().unwrap_or_default();
    assert_eq!((request.revision, settings.points_possible), (5, 20 * POINT));
    assert_eq!(settings.title, "Homework 1: Minutes and change!");
}

#[test]
fn dates_stay_as_they_are_where_somebody_else_gave_the_course_another_zone_meanwhile() {
    let (mut program, mut fake) = after("enter e");
    program.type_text("!");
    program.change(event(v1::EventKind::Course));
    settle_altered(&mut program, &mut fake, |message| {
        if let Message::Course(Ok(course)) = message {
            course.time_zone = "Asia/Tokyo".into();
        }
    });
    overtaken(&mut program);
    settle_altered(&mut program, &mut fake, retitled);
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::UpdateAssignment(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    let due_at_ms = request.settings.as_ref().and_then(|settings| settings.due_at_ms);
    assert_eq!(due_at_ms, Some(NOW + 11 * 3_600_000));
}

/// Returns what a form sends in the end, where somebody else was faster at first and `theirs` is what they made of it.
fn sent_after(opened: &str, typed: &str, theirs: impl Fn(&mut Message)) -> Change {
    let (mut program, mut fake) = after(opened);
    program.type_text(typed);
    overtaken(&mut program);
    settle_altered(&mut program, &mut fake, theirs);
    keys(&mut program, &mut fake, "ctrl-s");
    fake.changes.pop().expect("it is saved")
}

#[test]
fn weights_and_policy_are_saved_on_what_somebody_else_made_of_them_meanwhile() {
    let changed = |message: &mut Message| {
        if let Message::Policy(_, Ok(read)) = message {
            read.revision = 5;
            read.policy.get_or_insert_default().late_days = 3;
            read.groups.iter_mut().for_each(|group| group.revision = 6);
        }
    };
    let Change::UpdateGradingPolicy(request) = sent_after("enter 6 w p tab", "10", changed) else {
        panic!("the policy is not saved")
    };
    let policy = request.policy.unwrap_or_default();
    assert_eq!((request.revision, policy.late_days, policy.late.is_some()), (5, 3, true));
    let Change::UpdateAssignmentGroup(request) = sent_after("enter 6 w e", "!", changed) else {
        panic!("the group is not saved")
    };
    assert_eq!((request.revision, request.settings.unwrap_or_default().name), (6, "Homework!".into()));
}

#[test]
fn the_words_of_a_decision_outlive_a_grade_that_somebody_else_changes_meanwhile() {
    let (mut program, mut fake) = after("R y 8 tab");
    program.type_text("You are right.");
    overtaken(&mut program);
    settle_altered(&mut program, &mut fake, |message| {
        if let Message::Regrades(Ok(threads)) = message {
            for regrade in threads.iter_mut().filter_map(|it| it.regrade.as_mut()) {
                regrade.grade_revision = 5;
            }
        }
    });
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::DecideRegrade(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!((&*request.body, request.score, request.grade_revision), ("You are right.", Some(8 * POINT), 5));
}

#[test]
fn the_settings_of_a_course_are_saved_on_the_syllabus_that_somebody_else_wrote_meanwhile() {
    let change = sent_after("enter S tab", "!", |message| {
        if let Message::Course(Ok(course)) = message {
            (course.revision, course.syllabus) = (3, "Loops and proofs.".into());
        }
    });
    let Change::UpdateCourse(request) = change else { panic!("{change:?}") };
    assert_eq!((request.base_revision, request.syllabus), (Some(3), None));
    assert_eq!(request.title.as_deref(), Some("Introduction to Programming!"));
}

#[test]
fn exceptions_and_final_grades_are_saved_on_what_somebody_else_made_of_them_meanwhile() {
    let change = sent_after("enter o enter shift-tab", "ill", |message| {
        let Message::Overrides(Ok(all)) = message else { return };
        for it in all {
            it.revision = 5;
            it.settings.get_or_insert_default().extra_attempts = 2;
        }
    });
    let Change::SetOverride(request) = change else { panic!("{change:?}") };
    let attempts = request.settings.map(|settings| settings.extra_attempts);
    assert_eq!((&*request.user, request.base_revision, attempts), ("blaise", 5, Some(2)));

    let change = sent_after("enter 6 f shift-tab", "an appeal", |message| {
        let Message::Gradebook(Ok(page)) = message else { return };
        for total in page.rows.iter_mut().filter_map(|row| row.total.as_mut()) {
            total.override_revision = 5;
        }
    });
    let Change::SetFinalGrade(request) = change else { panic!("{change:?}") };
    assert_eq!((&*request.reason, request.base_revision), ("an appeal", 5));
}

#[test]
fn a_final_grade_is_set_beside_the_one_that_is_computed_now() {
    let (mut program, mut fake) = after("enter 6 f shift-tab");
    program.type_text("an appeal");
    overtaken(&mut program);
    settle_altered(&mut program, &mut fake, |message| {
        let Message::Gradebook(Ok(page)) = message else { return };
        for total in page.rows.iter_mut().filter_map(|row| row.total.as_mut()) {
            total.r#final = Some(8_750);
        }
    });
    program.assert_shows("Computed: 87.5 %.");
    program.size = (40, 12);
    program.assert_shows("Others changed this. The form now has");
}

#[test]
fn teams_are_saved_on_what_somebody_else_made_of_them_and_nobody_else_is_moved() {
    let theirs = |message: &mut Message| {
        let Message::Teams(Ok(teams)) = message else { return };
        for team in teams {
            team.revision = 4;
            team.members.rotate_left(1);
        }
    };
    for (opened, typed, team, whom) in
        [("enter 2 T enter e", " zoe", "Team 1", "zoe"), ("enter 2 T enter m", "", "Team 2", "ada")]
    {
        let change = sent_after(opened, typed, theirs);
        let Change::SetTeam(request) = change else { panic!("{change:?}") };
        assert_eq!((&*request.team, request.base_revision), (team, Some(4)));
        assert_eq!((request.members.len(), request.members.last().map(String::as_str)), (5, Some(whom)));
    }
}

#[test]
fn what_somebody_else_made_first_is_changed_instead_of_made_again() {
    let (mut program, mut fake) = after("enter o a shift-tab");
    program.type_text("ill");
    program.keys("tab tab");
    program.type_text("blaise");
    overtaken(&mut program);
    program.settle(|effect| fake.answer(effect));
    program.assert_shows("Extension for Blaise Pascal");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::SetOverride(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    let time = request.settings.map(|settings| settings.extra_seconds);
    assert_eq!((&*request.user, &*request.reason, request.base_revision, time), ("blaise", "ill", 2, Some(900)));

    let (mut program, mut fake) = after("enter 2 T enter a");
    program.type_text("Team 1");
    program.keys("tab");
    program.type_text("zoe");
    overtaken(&mut program);
    program.settle(|effect| fake.answer(effect));
    program.assert_shows("Others also changed Members.");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::SetTeam(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!(
        (&*request.team, &*request.members, request.base_revision),
        ("Team 1", &["zoe".to_owned()][..], Some(3))
    );
}

/// The thread with the tutor's answer, after so many corrections by the staff.
fn answered(revision: u32) -> impl Fn(&Effect) -> Option<Vec<Message>> {
    let tutor = Some(v1::TutorAnswer::default());
    let answer = v1::ThreadMessage { number: 2, body: "It ends.".into(), tutor, revision, ..Default::default() };
    let conversation = Conversation { messages: vec![answer], ..Conversation::default() };
    move |effect| {
        let is_asked = matches!(effect, Effect::Shared(shared::Effect::Talk(talk::Effect::Thread { .. })));
        let thread = || talk::Message::Thread(Ok(conversation.clone()));
        is_asked.then(|| vec![Message::Shared(shared::Message::Talk(thread()))])
    }
}

fn is_letter(effect: &Effect) -> bool {
    matches!(effect, Effect::Shared(shared::Effect::Talk(talk::Effect::Change { .. })))
}

/// The answer to a letter that came after a colleague's change.
fn refused(words: &str) -> Vec<Message> {
    let stale = Failure { reason: "STALE_REVISION".into(), ..Failure::local(words) };
    vec![Message::Shared(shared::Message::Talk(talk::Message::Changed(Err(stale))))]
}

#[test]
fn what_a_colleague_made_of_the_tutors_answer_meanwhile_is_overwritten_only_on_purpose() {
    let mut program: Harness<Instructor> =
        Harness::new(signed_in(), ThreadScreen::new(v1::Thread::default(), None, Role::Staff), NOW);
    program.settle(answered(0));
    let correct = |program: &mut Harness<Instructor>, text: &str| {
        program.keys("w");
        let editor = program.take_kit().expect("an editor is open");
        program.change(event(v1::EventKind::Thread));
        program.settle(answered(1));
        program.finish_kit(&editor, KitAnswer::Edited(Ok(text.into())));
        (editor, program.take(is_letter).expect("it is sent"))
    };
    let revision = |sent: &Issued<Instructor>| match &sent.work {
        Work::Program(Effect::Shared(shared::Effect::Talk(talk::Effect::Change {
            change: talk::Change::Endorse(request),
            ..
        }))) => request.base_revision,
        other => panic!("{other:?}"),
    };
    let (_, sent) = correct(&mut program, "Or at a break.");
    assert_eq!(revision(&sent), Some(0), "it was read before the colleague's words were there");
    program.finish(&sent, refused("tom corrected this in between"));
    program.assert_shows("tom corrected this in between");
    let (editor, sent) = correct(&mut program, "Or at a break.");
    assert!(matches!(&editor.work, Work::Kit(KitWork::Edit { text, .. }) if text == "Or at a break."), "{editor:?}");
    assert_eq!(revision(&sent), Some(1));
}

#[test]
fn a_correction_that_was_written_before_and_not_sent_opens_again_until_it_is_given_up() {
    let mut program: Harness<Instructor> =
        Harness::new(signed_in(), ThreadScreen::new(v1::Thread::default(), None, Role::Staff), NOW);
    program.settle(answered(0));
    let about_the_answer = |effect: &Effect| {
        let Effect::Shared(shared::Effect::Talk(talk::Effect::Recall { about, .. })) = effect else { return false };
        matches!(about, talk::Change::Endorse(_))
    };
    let recalling = program.take(about_the_answer).expect("this machine is asked for it");
    let unsent = talk::Unsent { key: "K".into(), body: "Or at a break.".into(), ..Default::default() };
    let recalled = talk::Message::Recalled(Some(unsent));
    program.finish(&recalling, vec![Message::Shared(shared::Message::Talk(recalled))]);
    program.keys("w");
    let editor = program.take_kit().expect("an editor is open");
    assert!(matches!(&editor.work, Work::Kit(KitWork::Edit { text, .. }) if text == "Or at a break."), "{editor:?}");
    program.finish_kit(&editor, KitAnswer::Edited(Ok("It ends.".into())));
    let is_forgotten = program.effects().any(
        |effect| matches!(effect, Effect::Shared(shared::Effect::Talk(talk::Effect::Forget { key, .. })) if key == "K"),
    );
    assert!(is_forgotten);
}

#[test]
fn what_a_colleague_made_of_an_announcement_meanwhile_is_shown_and_replaced_only_on_purpose() {
    let (mut program, mut fake) = after("enter 5 enter e");
    program.type_text(" B");
    let hand_over = |program: &mut Harness<Instructor>| {
        program.keys("ctrl-s");
        let sent = program.take(is_letter).expect("it is sent");
        let request = match &sent.work {
            Work::Program(Effect::Shared(shared::Effect::Talk(talk::Effect::Change {
                change: talk::Change::Edit(request),
                ..
            }))) => request.clone(),
            other => panic!("{other:?}"),
        };
        (sent, request)
    };
    let (sent, first) = hand_over(&mut program);
    program.finish(&sent, refused("tom changed this in between"));
    settle_altered(&mut program, &mut fake, |message| {
        if let Message::Shared(shared::Message::Talk(talk::Message::Announcement(Ok(it)))) = message {
            (it.revision, it.body) = (4, "It stays in room 7.".into());
            it.edited_by = Some(v1::PersonRef { name: "Tom Kilburn".into(), ..Default::default() });
        }
    });
    program.assert_shows("Tom Kilburn also changed it");
    program.assert_shows("It stays in room 7.");
    program.keys("esc");
    program.assert_shows("Discard the change to this announcement?");
    program.keys("n");
    assert_eq!(hand_over(&mut program).1, v1::UpdateAnnouncementRequest { base_revision: Some(4), ..first });
}

#[test]
fn a_text_that_cannot_be_taken_opens_again_for_its_own_item_alone_and_is_not_left_behind() {
    let (mut program, fake) = after("enter b");
    let (editor, text) = edit(&mut program);
    program.finish_kit(&editor, KitAnswer::Edited(Ok(format!("{text}[["))));
    program.assert_shows("Not saved: ");
    program.keys("j");
    let (editor, text) = edit(&mut program);
    assert!(text.contains("circle of diameter 1"), "{text}");
    program.finish_kit(&editor, KitAnswer::Edited(Ok(text)));
    program.keys("k");
    let (editor, text) = edit(&mut program);
    assert!(text.ends_with("[["), "{text}");
    program.finish_kit(&editor, KitAnswer::Edited(Err(Failure::local("the editor fell over"))));
    program.keys("esc");
    program.assert_shows("Discard what you wrote?");
    assert!(fake.changes.is_empty());
}

#[test]
fn a_user_who_only_looks_at_the_example_gives_no_rubric() {
    let mut fake = Fake::new(Mood::Busy);
    let mut program = open(RubricScreen::new(hw()), &mut fake);
    let (editor, text) = edit(&mut program);
    program.finish_kit(&editor, KitAnswer::Edited(Ok(text)));
    program.settle(|effect| fake.answer(effect));
    assert!(fake.changes.is_empty());
    program.assert_shows("so no rubric was saved");
}

#[test]
fn unanswered_question_opens_at_its_beginning() {
    for (count, is_at_beginning) in [(1, true), (2, false)] {
        let message = v1::ThreadMessage { body: "A line.\n".repeat(100), ..Default::default() };
        let conversation = Conversation { messages: vec![message; count], ..Conversation::default() };
        let mut program: Harness<Instructor> =
            Harness::new(signed_in(), ThreadScreen::new(v1::Thread::default(), None, Role::Staff), NOW);
        program.settle(|effect| {
            let is_asked = matches!(effect, Effect::Shared(shared::Effect::Talk(talk::Effect::Thread { .. })));
            let thread = || talk::Message::Thread(Ok(conversation.clone()));
            is_asked.then(|| vec![Message::Shared(shared::Message::Talk(thread()))])
        });
        assert_eq!(program.screen().contains("This thread is"), is_at_beginning);
    }
}
