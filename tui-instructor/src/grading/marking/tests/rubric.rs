//! Tests for grading with a rubric and commenting on lines, using only the keyboard.

use lectern_documents::extract::Notebook;
use lectern_proto::{POINT, v1};
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::Work;

use super::{serve_effects, serve_event, serve_work};
use crate::app::effects::{Effect, Message};
use crate::app::program::Instructor;
use crate::grading::marking::effects;
use crate::tests::fake::{Fake, NOW, Scenario, person};
use crate::tests::{keys, settled, start_and_press, start_with};

/// Opens the grading screen on the first of twenty students, for an assignment with a rubric.
fn open_rubric_grading() -> (Harness<Instructor>, Fake) {
    let mut fake = Fake::with_rubric();
    let program = start_with(&mut fake, "enter enter enter");
    program.assert_shows("3 unscored");
    (program, fake)
}

/// A rubric score: the criterion's key, the selected levels and any manually entered points.
type Mark = (String, Vec<String>, Option<i64>);

/// Returns the username and rubric scores of the last accepted save.
fn last_saved_marks(fake: &Fake) -> (String, Vec<Mark>) {
    let request = fake.rubric.mark_requests.last().expect("marks arrived");
    let marks = request.marks.iter().map(|mark| (mark.criterion.clone(), mark.levels.clone(), mark.points));
    (request.user.clone(), marks.collect())
}

/// Digits normally select levels, so the user types `#` first to enter points.
#[test]
fn hash_key_starts_manual_entry_of_points() {
    let (mut program, mut fake) = open_rubric_grading();
    program.keys("2 up # 3 ctrl-s");
    program.serve(&mut fake);
    assert_eq!(last_saved_marks(&fake).1, [("right".to_owned(), Vec::new(), Some(3 * POINT))]);
}

#[test]
fn selected_levels_are_saved_when_moving_to_next_student() {
    let (mut program, mut fake) = open_rubric_grading();
    program.keys("2 1 2 c . 5 n");
    program.assert_shows("Blaise Pascal");
    program.serve(&mut fake);
    let expected = vec![
        ("right".to_owned(), vec!["most".to_owned()], None),
        ("style".to_owned(), vec!["names".to_owned(), "twice".to_owned()], None),
        ("proof".to_owned(), Vec::new(), Some(POINT / 2)),
    ];
    assert_eq!(last_saved_marks(&fake), ("ada".to_owned(), expected));
    program.keys("p");
    program.assert_shows("4.5 of 10");
    program.assert_shows("saved");
}

#[test]
fn unsaved_rubric_scores_survive_restart() {
    let (mut program, mut fake) = open_rubric_grading();
    program.keys("1 2 m");
    program.type_text("Twice.");
    program.serve(&mut fake);
    program.keys("esc q");
    program.assert_shows("Leave with 1 grade not saved?");

    let mut program = start_with(&mut fake, "enter enter enter");
    program.assert_shows("1 unscored");
    assert!(fake.rubric.mark_requests.is_empty());
    keys(&mut program, &mut fake, "n");
    let expected =
        vec![("right".to_owned(), vec!["all".to_owned()], None), ("style".to_owned(), vec!["twice".to_owned()], None)];
    assert_eq!(last_saved_marks(&fake), ("ada".to_owned(), expected));
    assert_eq!(fake.rubric.mark_requests[0].marks[1].comment, "Twice.");
    assert!(fake.drafts.is_empty(), "drafts are deleted after saving");
}

#[test]
fn restored_scores_must_be_saved_explicitly_after_a_conflict() {
    let (mut program, mut fake) = open_rubric_grading();
    keys(&mut program, &mut fake, "1");
    marked_by_another(&mut fake, "ada", "none");
    let mut program = start_with(&mut fake, "enter enter enter");
    program.assert_shows("0 by Grace Hopper");
    keys(&mut program, &mut fake, "n");
    program.assert_shows("ada: grade NOT saved");
    keys(&mut program, &mut fake, "p n p");
    assert_eq!(fake.rubric.mark_requests.len(), 1);
    keys(&mut program, &mut fake, "ctrl-s");
    assert_eq!(last_saved_marks(&fake).1[0].1, ["all"]);
}

#[test]
fn saved_scores_are_not_resent_after_crash() {
    let (mut program, mut fake) = open_rubric_grading();
    program.keys("1 f");
    program.type_text("Well argued.");
    keys(&mut program, &mut fake, "esc");
    let drafts = fake.drafts.clone();
    keys(&mut program, &mut fake, "ctrl-s");
    fake.drafts = drafts;
    start_with(&mut fake, "enter enter enter ctrl-s");
    assert_eq!((fake.rubric.mark_requests.len(), fake.drafts.len()), (1, 0));
}

/// Simulates another grader selecting a level for the first criterion.
fn marked_by_another(fake: &mut Fake, user: &str, level: &str) {
    let theirs = v1::MarkChange { criterion: "right".into(), levels: vec![level.into()], ..Default::default() };
    let request = v1::SetMarksRequest { user: user.into(), attempt: 1, marks: vec![theirs], ..Default::default() };
    fake.rubric.set_marks(&request).unwrap();
}

#[test]
fn backspace_takes_a_level_back() {
    let (mut program, mut fake) = open_rubric_grading();
    program.keys("1 backspace n");
    program.serve(&mut fake);
    assert!(fake.rubric.mark_requests.is_empty());
    program.keys("p 0 0 = ctrl-s");
    program.serve(&mut fake);
    program.assert_shows("4 of 10");
    assert_eq!(fake.rubric.mark_requests.len(), 1);
}

/// The grader views an attempt, and then a newer attempt arrives. Rubric scores that are entered afterwards must apply
/// to the newer attempt.
#[test]
fn rubric_scores_apply_to_displayed_attempt() {
    let (mut program, mut fake) = open_rubric_grading();
    keys(&mut program, &mut fake, "n p");
    fake.attempts = 2;
    serve_event(&mut program, &mut fake, v1::EventKind::Submission);
    keys(&mut program, &mut fake, "1 ctrl-s");
    assert_eq!(fake.rubric.mark_requests.last().map(|request| request.attempt), Some(2));
}

#[test]
fn new_attempt_warning_fits_small_terminal() {
    let (mut program, mut fake) = open_rubric_grading();
    program.size = (60, 24);
    program.keys("1");
    program.assert_hides("counts now");
    fake.attempts = 2;
    serve_event(&mut program, &mut fake, v1::EventKind::Submission);
    program.assert_shows("Attempt 2 counts now. You typed for attempt 1.");
}

#[test]
fn late_waiver_is_sent_only_if_changed() {
    let mut fake = Fake { late: true, ..Fake::with_rubric() };
    let mut program = start_with(&mut fake, "enter enter enter L L ctrl-s");
    assert!(fake.rubric.mark_requests.is_empty());
    keys(&mut program, &mut fake, "L ctrl-s");
    let overall = fake.rubric.mark_requests.last().and_then(|request| request.overall.clone());
    assert!(overall.is_some_and(|overall| overall.waive_late));
    program.assert_shows("penalty waived");
}

#[test]
fn one_criterion_can_be_graded_across_students() {
    let (mut program, mut fake) = open_rubric_grading();
    program.keys("c b");
    program.serve(&mut fake);
    for _ in 0..3 {
        keys(&mut program, &mut fake, "1 n");
    }
    assert_eq!(last_saved_marks(&fake).0, "chen");
    assert!(fake.rubric.mark_requests.iter().all(|request| request.marks[0].criterion == "style"));
    // `N` goes to the next student with no score for this criterion, even if earlier students have no grade yet.
    keys(&mut program, &mut fake, "p p p N");
    program.assert_shows("Dorothy Vaughan");
}

/// Simulates another user editing the rubric's criteria.
fn change_rubric(program: &mut Harness<Instructor>, fake: &mut Fake, edit: impl Fn(&mut Vec<v1::Criterion>)) {
    edit(&mut fake.rubric.rubric.criteria);
    serve_event(program, fake, v1::EventKind::Rubric);
}

#[test]
fn criterion_stays_selected_when_rubric_is_reordered() {
    for (pressed, criterion, level) in [("", "right", "all"), ("c", "style", "names")] {
        let (mut program, mut fake) = open_rubric_grading();
        keys(&mut program, &mut fake, pressed);
        change_rubric(&mut program, &mut fake, |criteria| criteria.rotate_left(1));
        keys(&mut program, &mut fake, "1 ctrl-s");
        assert_eq!(last_saved_marks(&fake).1, [(criterion.to_owned(), vec![level.to_owned()], None)]);
    }
}

#[test]
fn digits_do_nothing_after_criterion_is_removed() {
    let (mut program, mut fake) = open_rubric_grading();
    keys(&mut program, &mut fake, "c");
    change_rubric(&mut program, &mut fake, |criteria| drop(criteria.remove(1)));
    keys(&mut program, &mut fake, "1");
    program.assert_shows("Your criterion is no longer in the rubric");
    keys(&mut program, &mut fake, "ctrl-s");
    assert!(fake.rubric.mark_requests.is_empty());
    keys(&mut program, &mut fake, "c 1 ctrl-s");
    assert_eq!(last_saved_marks(&fake).1, [("right".to_owned(), vec!["all".to_owned()], None)]);
}

#[test]
fn overwriting_scores_of_other_grader_requires_second_save() {
    let (mut program, mut fake) = open_rubric_grading();
    program.keys("1 up");
    marked_by_another(&mut fake, "ada", "none");
    serve_event(&mut program, &mut fake, v1::EventKind::Grade);
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("NOT saved");
    program.assert_shows("0 by Grace Hopper");
    assert_eq!(fake.rubric.mark_requests.len(), 1);
    keys(&mut program, &mut fake, "ctrl-s");
    assert_eq!(last_saved_marks(&fake).1[0].1, ["all"]);
    program.assert_shows("ada: grade saved.");
    program.assert_hides("NOT saved");
}

#[test]
fn prefetched_work_shows_latest_rubric_scores() {
    let (mut program, mut fake) = open_rubric_grading();
    marked_by_another(&mut fake, "blaise", "most");
    serve_event(&mut program, &mut fake, v1::EventKind::Grade);
    keys(&mut program, &mut fake, "n");
    program.assert_shows("2 unscored");
}

#[test]
fn saves_comments_and_feedback_with_scores() {
    let (mut program, mut fake) = open_rubric_grading();
    program.keys("2 up m");
    program.type_text("Try 0.");
    program.keys("esc f");
    program.type_text("Well argued.");
    program.keys("esc c c c");
    program.keys("- 1 ctrl-s");
    program.serve(&mut fake);
    let request = fake.rubric.mark_requests.last().unwrap();
    assert_eq!(request.marks[0].comment, "Try 0.");
    let overall = request.overall.clone().unwrap();
    assert_eq!((&*overall.feedback, overall.adjustment), ("Well argued.", -POINT));
    program.assert_shows("Well argued.");
}

/// Typing replaces the saved adjustment even if the user first presses an unbound key.
#[test]
fn typing_replaces_saved_adjustment() {
    let (mut program, mut fake) = open_rubric_grading();
    keys(&mut program, &mut fake, "c c c + 2 ctrl-s [ c Z + 3 ctrl-s + 4 ctrl-s");
    let overall = fake.rubric.mark_requests.iter().filter_map(|request| request.overall.as_ref());
    assert_eq!(overall.map(|it| it.adjustment).collect::<Vec<_>>(), [2 * POINT, 3 * POINT, 4 * POINT]);
}

#[test]
fn shows_other_grader_until_hold_expires() {
    let (mut program, mut fake) = open_rubric_grading();
    let tom = v1::PersonRef { username: "tom".into(), name: "Tom Thumb".into(), ..Default::default() };
    let hold = |student, expires_at_ms| v1::GradingHold {
        grader: Some(tom.clone()),
        student: Some(person(student)),
        expires_at_ms,
        ..Default::default()
    };
    fake.rubric.holds = vec![hold(0, NOW + 60_000)];
    serve_event(&mut program, &mut fake, v1::EventKind::GradingHold);
    program.assert_shows("Tom Thumb is grading this");
    program.advance_time(60_000);
    program.assert_hides("Tom Thumb is grading this");
    // Leaving the screen releases the hold that tells other graders that this user is grading the submission.
    program.keys("esc");
    let mut released = false;
    serve_effects(&mut program, &mut fake, |effect, fake| {
        released |= matches!(effect, Effect::Hold(place) if place.user.is_empty());
        fake.answer(effect)
    });
    assert!(released);
}

/// Enter otherwise saves a half-finished grade, and leaves the student.
#[test]
fn enter_comments_on_the_chosen_line() {
    let (mut program, mut fake) = open_rubric_grading();
    program.keys("i j j enter");
    program.type_text("Why?");
    keys(&mut program, &mut fake, "esc");

    let request = fake.rubric.comment_requests.last().unwrap();
    assert_eq!((request.line, &*request.text), (3, "Why?"));

    keys(&mut program, &mut fake, "n");
    program.assert_hides("Why?");
}

#[test]
fn adds_and_deletes_line_comment() {
    let (mut program, mut fake) = open_rubric_grading();
    program.keys("i j j m");
    program.type_text("Begin with the minutes.");
    program.keys("esc");
    program.assert_shows("being saved: Begin");
    program.serve(&mut fake);
    program.assert_shows("Grace Hopper: Begin");
    let request = fake.rubric.comment_requests.last().unwrap();
    assert_eq!((request.line, request.attempt, &*request.file_id), (3, 1, ""));
    // Commenting on the same line again edits the comment. Clearing the text deletes it.
    program.keys("m");
    for _ in 0.."Begin with the minutes.".len() {
        program.keys("backspace");
    }
    keys(&mut program, &mut fake, "esc");
    assert_eq!((&*fake.rubric.comment_requests[1].comment_id, &*fake.rubric.comment_requests[1].text), ("n1", ""));
    program.assert_hides("Grace Hopper: Begin");
}

#[test]
fn comment_in_notebook_is_attached_to_cell_and_line() {
    let mut fake = Fake::new(Scenario::Busy);
    let cells = br##"{"cells": [{"cell_type": "markdown", "source": ["# Tides"]},
        {"cell_type": "code", "source": ["h = [3, 1]\n", "max(h)"]}]}"##;
    fake.notebook = Notebook::read(cells).ok();
    let mut program = start_with(&mut fake, "enter enter enter v");
    program.assert_shows(" 2  max(h)");
    program.keys("i j j j j j m");
    program.type_text("Why max?");
    keys(&mut program, &mut fake, "esc");
    let request = fake.rubric.comment_requests.last().unwrap();
    assert_eq!((request.cell, request.line, &*request.file_id), (2, 2, "f-ada"));
    program.assert_shows("Grace Hopper: Why max?");
}

#[test]
fn editing_a_pending_comment_does_not_duplicate_it() {
    let (mut program, mut fake) = open_rubric_grading();
    for text in ["Why", " so?"] {
        program.keys("i m");
        program.type_text(text);
        program.keys("esc esc");
    }
    program.assert_shows("being saved: Why so?");
    program.serve(&mut fake);
    program.assert_shows("Grace Hopper: Why so?");
    let sent: Vec<(&str, &str)> = fake.rubric.comment_requests.iter().map(|it| (&*it.comment_id, &*it.text)).collect();
    assert_eq!(sent, [("", "Why"), ("n1", "Why so?")]);
}

#[test]
fn line_comment_stays_on_original_attempt() {
    let (mut program, mut fake) = open_rubric_grading();
    program.keys("i j j m");
    program.type_text("Why?");
    fake.attempts = 2;
    serve_event(&mut program, &mut fake, v1::EventKind::Submission);
    program.keys("esc");
    program.assert_hides("being saved: Why?");
    program.assert_shows("Your comment is on attempt 1");
    program.serve(&mut fake);
    assert_eq!(fake.rubric.comment_requests.last().map(|request| (request.line, request.attempt)), Some((3, 1)));
    program.assert_hides("Grace Hopper: Why?");
}

#[test]
fn line_comments_are_saved_once_after_restart() {
    let (mut program, mut fake) = open_rubric_grading();
    program.keys("i m");
    program.type_text("Why?");
    program.keys("esc j m");
    program.type_text("And this");
    // The drafts are stored locally, but the program crashes before the cluster responds.
    fake.scenario = Scenario::Silent;
    program.serve(&mut fake);
    let sent = program.take(|effect| matches!(effect, Effect::LineComment { .. })).expect("the first comment is sent");
    let Work::Program(Effect::LineComment { key, .. }) = &sent.work else { panic!("{sent:?}") };

    fake.scenario = Scenario::Busy;
    let mut program = settled(&mut fake);
    let mut sent_keys = Vec::new();
    for _ in 0..3 {
        program.keys("enter");
        serve_effects(&mut program, &mut fake, |effect, fake| {
            if let Effect::LineComment { key, .. } = effect {
                sent_keys.push(key.clone());
            }
            fake.answer(effect)
        });
    }
    let texts: Vec<&str> = fake.rubric.comment_requests.iter().map(|it| &*it.text).collect();
    assert_eq!(texts, ["Why?", "And this"]);
    assert_eq!(&sent_keys[0], key, "the retry reuses the idempotency key");
    assert!(fake.drafts.is_empty(), "drafts are deleted after saving");
}

#[test]
fn refused_comment_blocks_sign_out_until_cleared() {
    let (mut program, mut fake) = open_rubric_grading();
    program.keys("i m");
    program.type_text("Why?");
    program.keys("esc");
    let sent = program.take(|effect| matches!(effect, Effect::LineComment { .. })).expect("the comment is sent");
    let Work::Program(Effect::LineComment { key, line_ref, .. }) = &sent.work else { panic!("{sent:?}") };
    let refused = Message::Marking(effects::Message::LineCommentSaved {
        line_ref: line_ref.clone(),
        key: key.clone(),
        result: Err(Failure::local("no")),
    });
    program.finish(&sent, vec![refused]);
    keys(&mut program, &mut fake, "esc esc esc esc O");
    program.assert_shows("1 comment on lines not saved");

    keys(&mut program, &mut fake, "enter enter enter i m");
    program.assert_shows("Why?");
    keys(&mut program, &mut fake, "backspace backspace backspace backspace esc");
    keys(&mut program, &mut fake, "esc esc esc esc O");
    program.assert_shows("Sign out?");
}

#[test]
fn saves_and_inserts_reusable_comments() {
    let (mut program, mut fake) = open_rubric_grading();
    program.keys("f");
    program.type_text("Good. ");
    keys(&mut program, &mut fake, "alt-c a j enter");
    program.assert_shows("Good. See page 12");
    assert!(program.last::<v1::SaveCommentRequest>().text.starts_with("Good."));
}

/// Turns a submission into a quiz attempt with one ungraded written answer.
fn with_written_answer(work: &mut crate::grading::marking::work::Work) {
    let mark = v1::CriterionMark {
        criterion: "item-7".into(),
        title: "Question 2".into(),
        question: 2,
        prompt: "Why does a loop end?".into(),
        points_possible: 3 * POINT,
        cleared: true,
        ..Default::default()
    };
    work.submission.text = "1. 2\n2. Because it does.\n".into();
    work.marking = Some(v1::Marking {
        attempt: 1,
        marks: vec![mark],
        of_answers: true,
        other_points: 5 * POINT,
        points_possible: 8 * POINT,
        ..Default::default()
    });
}

#[test]
fn written_quiz_answers_are_graded_like_rubric_criteria() {
    let (mut program, mut fake) = start_and_press("");
    for _ in 0..3 {
        program.keys("enter");
        serve_work(&mut program, &mut fake, with_written_answer);
    }
    program.assert_shows("Question 2: Why does a loop end?");
    program.assert_shows("5 of 8, 1 unscored");
    program.keys("2 m");
    program.type_text("An example is missing.");
    program.keys("esc ctrl-s");
    let sent = program.take(|effect| matches!(effect, Effect::Marks { .. })).expect("the marks are sent");
    let Work::Program(Effect::Marks { request, .. }) = &sent.work else {
        unreachable!("only a Marks effect was taken")
    };
    let marks: Vec<_> = request.marks.iter().map(|it| (&*it.criterion, it.points, &*it.comment)).collect();
    assert_eq!(marks, [("item-7", Some(2 * POINT), "An example is missing.")]);
}

#[test]
fn arrows_move_in_the_focused_panel() {
    let (mut program, mut fake) = open_rubric_grading();
    keys(&mut program, &mut fake, "up 1 up down left down down right 2 ctrl-s");
    assert_eq!(
        last_saved_marks(&fake).1,
        [("right".into(), vec!["all".into()], None), ("style".into(), vec!["twice".into()], None)]
    );
}

#[test]
fn clicks_score_and_save() {
    let (mut program, mut fake) = open_rubric_grading();
    program.size = (120, 40);
    for text in ["For most inputs", "Style", "Unclear names", "Press f"] {
        crate::tests::click_on(&mut program, text);
    }
    program.type_text("Good");
    crate::tests::click_on(&mut program, &crate::tests::fake::person(2).name);
    program.serve(&mut fake);
    program.assert_shows("3 of 20");
    assert_eq!(
        last_saved_marks(&fake).1,
        [("right".into(), vec!["most".into()], None), ("style".into(), vec!["names".into()], None)]
    );
    assert_eq!(fake.rubric.mark_requests[0].overall.as_ref().unwrap().feedback, "Good");
}

#[test]
fn click_selects_line_for_comment() {
    let (mut program, mut fake) = open_rubric_grading();
    crate::tests::click_on(&mut program, " 3  ");
    program.assert_shows("Press a to comment");
    program.keys("a");
    program.type_text("Why?");
    keys(&mut program, &mut fake, "esc");
    let request = fake.rubric.comment_requests.last().unwrap();
    assert_eq!((request.line, &*request.text), (3, "Why?"));
}

#[test]
fn digits_score_one_criterion_each() {
    let (mut program, mut fake) = open_rubric_grading();
    change_rubric(&mut program, &mut fake, |criteria| {
        *criteria = ["right", "b", "c"].map(|key| v1::Criterion { key: key.into(), ..criteria[0].clone() }).into();
    });
    // Typing the digits a second time changes nothing.
    keys(&mut program, &mut fake, "1 2 3 up up 1 2 3 n");
    let levels: Vec<String> = last_saved_marks(&fake).1.into_iter().flat_map(|mark| mark.1).collect();
    assert_eq!(levels, ["all", "most", "none"]);
}

#[test]
fn digit_stays_on_the_criterion_when_grading_by_question() {
    let (mut program, mut fake) = open_rubric_grading();
    keys(&mut program, &mut fake, "b 1 n 2 n");
    assert_eq!(last_saved_marks(&fake).1, [("right".to_owned(), vec!["most".to_owned()], None)]);
}

#[test]
fn long_level_is_wrapped_and_clickable() {
    let (mut program, mut fake) = open_rubric_grading();
    program.size = (80, 24);
    change_rubric(&mut program, &mut fake, |criteria| {
        criteria[0].levels[0].title = "Start and steps are right, and so is the conclusion".into();
    });
    program.assert_shows("ctrl-s save");
    crate::tests::click_on(&mut program, "conclusion");
    keys(&mut program, &mut fake, "ctrl-s");
    assert_eq!(last_saved_marks(&fake).1[0].1, ["all"]);
}

#[test]
fn backspace_after_a_digit_spares_the_next_score() {
    let (mut program, mut fake) = open_rubric_grading();
    keys(&mut program, &mut fake, "A ctrl-s 3 backspace 2 ctrl-s");
    assert_eq!(last_saved_marks(&fake).1, [("right".to_owned(), vec!["most".to_owned()], None)]);
}
