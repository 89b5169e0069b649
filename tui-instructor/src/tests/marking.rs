//! Marking by a rubric, with keys alone.

use lectern_extract::Notebook;
use lectern_proto::{POINT, v1};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::Work;
use lectern_tui_kit::testkit::Harness;

use super::fake::{Fake, Mood, NOW, event, person, rubric};
use super::{keys, settle_altered, settled};
use crate::effects::{Change, Effect, Message};
use crate::program::Instructor;

/// Grading the first of twenty students by a rubric.
fn marking() -> (Harness<Instructor>, Fake) {
    let mut fake = Fake::new(Mood::Busy);
    fake.rubric.rubric = rubric();
    let mut program = settled(&mut fake);
    keys(&mut program, &mut fake, "enter enter enter");
    program.assert_shows("3 to grade");
    (program, fake)
}

/// A criterion, its levels, and points given by hand.
type Mark = (String, Vec<String>, Option<i64>);

fn last(fake: &Fake) -> (String, Vec<Mark>) {
    let request = fake.rubric.taken.last().expect("marks arrived");
    let marks = request.marks.iter().map(|mark| (mark.criterion.clone(), mark.levels.clone(), mark.points));
    (request.user.clone(), marks.collect())
}

#[test]
fn a_hash_sign_starts_whole_points_where_digits_select_levels() {
    let (mut program, mut fake) = marking();
    program.keys("2 # 3 ctrl-s");
    program.settle(|effect| fake.answer(effect));
    assert_eq!(last(&fake).1, [("right".to_owned(), Vec::new(), Some(3 * POINT))]);
}

#[test]
fn digits_tick_levels_and_going_on_saves_them_in_the_background() {
    let (mut program, mut fake) = marking();
    program.keys("2 c 1 2 c . 5 n");
    program.assert_shows("Blaise Pascal");
    program.settle(|effect| fake.answer(effect));
    let expected = vec![
        ("right".to_owned(), vec!["most".to_owned()], None),
        ("style".to_owned(), vec!["names".to_owned(), "twice".to_owned()], None),
        ("proof".to_owned(), Vec::new(), Some(POINT / 2)),
    ];
    assert_eq!(last(&fake), ("ada".to_owned(), expected));
    program.keys("p");
    program.assert_shows("4.5 of 10");
    program.assert_shows("saved");
}

#[test]
fn marks_outlive_the_program_until_they_are_saved() {
    let (mut program, mut fake) = marking();
    program.keys("1 c 2 m");
    program.type_text("Twice.");
    program.settle(|effect| fake.answer(effect));
    program.keys("esc q");
    program.assert_shows("Leave with 1 grade not saved?");

    let mut program = settled(&mut fake);
    keys(&mut program, &mut fake, "enter enter enter");
    program.assert_shows("1 to grade");
    assert!(fake.rubric.taken.is_empty());
    keys(&mut program, &mut fake, "n");
    let expected =
        vec![("right".to_owned(), vec!["all".to_owned()], None), ("style".to_owned(), vec!["twice".to_owned()], None)];
    assert_eq!(last(&fake), ("ada".to_owned(), expected));
    assert_eq!(fake.rubric.taken[0].marks[1].comment, "Twice.");
    assert!(fake.kept.is_empty(), "they are saved");
}

#[test]
fn marks_that_outlived_the_program_take_nobodys_away_unseen() {
    let (mut program, mut fake) = marking();
    keys(&mut program, &mut fake, "1");
    marked_by_another(&mut fake, "ada", "none");
    let mut program = settled(&mut fake);
    keys(&mut program, &mut fake, "enter enter enter");
    program.assert_shows("0 by Grace Hopper");
    keys(&mut program, &mut fake, "n");
    program.assert_shows("ada: grade NOT saved");
    keys(&mut program, &mut fake, "p n p");
    assert_eq!(fake.rubric.taken.len(), 1);
    keys(&mut program, &mut fake, "ctrl-s");
    assert_eq!(last(&fake).1[0].1, ["all"]);
}

#[test]
fn marks_that_arrived_before_the_program_died_are_not_sent_again() {
    let (mut program, mut fake) = marking();
    program.keys("1 f");
    program.type_text("Well argued.");
    keys(&mut program, &mut fake, "esc");
    let kept = fake.kept.clone();
    keys(&mut program, &mut fake, "ctrl-s");
    fake.kept = kept;
    let mut program = settled(&mut fake);
    keys(&mut program, &mut fake, "enter enter enter ctrl-s");
    assert_eq!((fake.rubric.taken.len(), fake.kept.len()), (1, 0));
}

/// Another grader chooses a level of the first criterion.
fn marked_by_another(fake: &mut Fake, user: &str, level: &str) {
    let theirs = v1::MarkChange { criterion: "right".into(), levels: vec![level.into()], ..Default::default() };
    let request = v1::SetMarksRequest { user: user.into(), attempt: 1, marks: vec![theirs], ..Default::default() };
    fake.rubric.take(&request).unwrap();
}

#[test]
fn a_second_press_takes_a_tick_away_and_what_is_as_it_was_is_not_sent() {
    let (mut program, mut fake) = marking();
    program.keys("1 1 n");
    program.settle(|effect| fake.answer(effect));
    assert!(fake.rubric.taken.is_empty());
    program.keys("p 0 c 0 c = ctrl-s");
    program.settle(|effect| fake.answer(effect));
    program.assert_shows("4 of 10");
    assert_eq!(fake.rubric.taken.len(), 1);
}

#[test]
fn marks_go_with_the_attempt_on_the_screen_also_after_another_one_was_only_read() {
    let (mut program, mut fake) = marking();
    keys(&mut program, &mut fake, "n p");
    fake.attempts = 2;
    program.change(event(v1::EventKind::Submission));
    program.settle(|effect| fake.answer(effect));
    keys(&mut program, &mut fake, "1 ctrl-s");
    assert_eq!(fake.rubric.taken.last().map(|request| request.attempt), Some(2));
}

#[test]
fn an_attempt_that_comes_in_while_work_is_marked_is_told_on_a_small_terminal_too() {
    let (mut program, mut fake) = marking();
    program.size = (60, 24);
    program.keys("1");
    program.assert_hides("counts now");
    fake.attempts = 2;
    program.change(event(v1::EventKind::Submission));
    program.settle(|effect| fake.answer(effect));
    program.assert_shows("Attempt 2 counts now. You typed for attempt 1.");
}

#[test]
fn lateness_is_waived_of_work_that_is_marked_and_what_is_as_it_was_is_not_sent() {
    let mut fake = Fake { late: true, ..Fake::new(Mood::Busy) };
    fake.rubric.rubric = rubric();
    let mut program = settled(&mut fake);
    keys(&mut program, &mut fake, "enter enter enter w w ctrl-s");
    assert!(fake.rubric.taken.is_empty());
    keys(&mut program, &mut fake, "w ctrl-s");
    let overall = fake.rubric.taken.last().and_then(|request| request.overall.clone());
    assert!(overall.is_some_and(|overall| overall.waive_late));
    program.assert_shows("lateness is waived");
}

#[test]
fn one_criterion_is_marked_across_students() {
    let (mut program, mut fake) = marking();
    program.keys("c b");
    program.settle(|effect| fake.answer(effect));
    for _ in 0..3 {
        keys(&mut program, &mut fake, "1 n");
    }
    assert_eq!(last(&fake).0, "chen");
    assert!(fake.rubric.taken.iter().all(|request| request.marks[0].criterion == "style"));
    // The next one that waits for this criterion, not the next without a grade.
    keys(&mut program, &mut fake, "p p p N");
    program.assert_shows("Dorothy Vaughan");
}

/// Somebody else changes the rubric.
fn change_rubric(program: &mut Harness<Instructor>, fake: &mut Fake, how: impl Fn(&mut Vec<v1::Criterion>)) {
    how(&mut fake.rubric.rubric.criteria);
    program.change(event(v1::EventKind::Rubric));
    program.settle(|effect| fake.answer(effect));
}

#[test]
fn digits_go_on_with_the_criterion_that_was_chosen_before_the_rubric_changed() {
    for (pressed, criterion, level) in [("", "right", "all"), ("c", "style", "names")] {
        let (mut program, mut fake) = marking();
        keys(&mut program, &mut fake, pressed);
        change_rubric(&mut program, &mut fake, |criteria| criteria.rotate_left(1));
        keys(&mut program, &mut fake, "1 ctrl-s");
        assert_eq!(last(&fake).1, [(criterion.to_owned(), vec![level.to_owned()], None)]);
    }
}

#[test]
fn once_the_chosen_criterion_is_gone_digits_mark_nothing_until_another_one_is_chosen() {
    let (mut program, mut fake) = marking();
    keys(&mut program, &mut fake, "c");
    change_rubric(&mut program, &mut fake, |criteria| drop(criteria.remove(1)));
    keys(&mut program, &mut fake, "1");
    program.assert_shows("Your criterion is no longer in the rubric");
    keys(&mut program, &mut fake, "ctrl-s");
    assert!(fake.rubric.taken.is_empty());
    keys(&mut program, &mut fake, "c 1 ctrl-s");
    assert_eq!(last(&fake).1, [("right".to_owned(), vec!["all".to_owned()], None)]);
}

#[test]
fn what_another_grader_marked_meanwhile_is_told_and_overwritten_only_on_purpose() {
    let (mut program, mut fake) = marking();
    program.keys("1");
    marked_by_another(&mut fake, "ada", "none");
    program.change(event(v1::EventKind::Grade));
    program.settle(|effect| fake.answer(effect));
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("NOT saved");
    program.assert_shows("0 by Grace Hopper");
    assert_eq!(fake.rubric.taken.len(), 1);
    keys(&mut program, &mut fake, "ctrl-s");
    assert_eq!(last(&fake).1[0].1, ["all"]);
    program.assert_shows("ada: grade saved.");
    program.assert_hides("NOT saved");
}

#[test]
fn what_others_marked_after_a_work_was_read_ahead_is_there_when_it_is_reached() {
    let (mut program, mut fake) = marking();
    marked_by_another(&mut fake, "blaise", "most");
    program.change(event(v1::EventKind::Grade));
    program.settle(|effect| fake.answer(effect));
    keys(&mut program, &mut fake, "n");
    program.assert_shows("2 to grade");
}

#[test]
fn comments_and_feedback_go_with_the_marks() {
    let (mut program, mut fake) = marking();
    program.keys("2 m");
    program.type_text("Try 0.");
    program.keys("esc f");
    program.type_text("Well argued.");
    program.keys("esc c c c");
    program.keys("- 1 ctrl-s");
    program.settle(|effect| fake.answer(effect));
    let request = fake.rubric.taken.last().unwrap();
    assert_eq!(request.marks[0].comment, "Try 0.");
    let overall = request.overall.clone().unwrap();
    assert_eq!((&*overall.feedback, overall.adjustment), ("Well argued.", -POINT));
    program.assert_shows("Well argued.");
}

#[test]
fn an_adjustment_is_typed_again_after_a_save_also_after_a_key_that_does_nothing() {
    let (mut program, mut fake) = marking();
    keys(&mut program, &mut fake, "c c c + 2 ctrl-s x c Z + 3 ctrl-s + 4 ctrl-s");
    let overall = fake.rubric.taken.iter().filter_map(|request| request.overall.as_ref());
    assert_eq!(overall.map(|it| it.adjustment).collect::<Vec<_>>(), [2 * POINT, 3 * POINT, 4 * POINT]);
}

#[test]
fn who_else_grades_this_work_is_shown_until_that_ends() {
    let (mut program, mut fake) = marking();
    let tom = v1::PersonRef { username: "tom".into(), name: "Tom Thumb".into(), ..Default::default() };
    let hold = |at, expires_at_ms| v1::GradingHold {
        grader: Some(tom.clone()),
        student: Some(person(at)),
        expires_at_ms,
        ..Default::default()
    };
    fake.rubric.holds = vec![hold(0, NOW + 60_000)];
    program.change(event(v1::EventKind::GradingHold));
    program.settle(|effect| fake.answer(effect));
    program.assert_shows("Tom Thumb is grading this");
    program.pass(60_000);
    program.assert_hides("Tom Thumb is grading this");
    // Leaving lets go.
    program.keys("esc");
    let mut left = false;
    program.settle(|effect| {
        left |= matches!(effect, Effect::Hold(place) if place.user.is_empty());
        fake.answer(effect)
    });
    assert!(left);
}

#[test]
fn a_line_is_commented_on_and_the_comment_stands_below_it() {
    let (mut program, mut fake) = marking();
    program.keys("i j j m");
    program.type_text("Begin with the minutes.");
    program.keys("esc");
    program.assert_shows("being saved: Begin");
    program.settle(|effect| fake.answer(effect));
    program.assert_shows("Grace Hopper: Begin");
    let request = fake.rubric.notes.last().unwrap();
    assert_eq!((request.line, request.attempt, &*request.file_id), (3, 1, ""));
    // Once more on the same line: it is changed, and without words it goes.
    program.keys("m");
    for _ in 0.."Begin with the minutes.".len() {
        program.keys("backspace");
    }
    keys(&mut program, &mut fake, "esc");
    assert_eq!((&*fake.rubric.notes[1].comment_id, &*fake.rubric.notes[1].text), ("n1", ""));
    program.assert_hides("Grace Hopper: Begin");
}

#[test]
fn a_comment_on_a_notebook_goes_to_the_line_of_its_cell_and_stands_there() {
    let mut fake = Fake::new(Mood::Busy);
    let cells = br##"{"cells": [{"cell_type": "markdown", "source": ["# Tides"]},
        {"cell_type": "code", "source": ["h = [3, 1]\n", "max(h)"]}]}"##;
    fake.notebook = Notebook::read(cells).ok();
    let mut program = settled(&mut fake);
    keys(&mut program, &mut fake, "enter enter enter v");
    program.assert_shows(" 2  max(h)");
    program.keys("i j j j j j m");
    program.type_text("Why max?");
    keys(&mut program, &mut fake, "esc");
    let request = fake.rubric.notes.last().unwrap();
    assert_eq!((request.cell, request.line, &*request.file_id), (2, 2, "f-ada"));
    program.assert_shows("Grace Hopper: Why max?");
}

#[test]
fn a_comment_that_is_changed_while_it_is_on_its_way_is_one_comment() {
    let (mut program, mut fake) = marking();
    for words in ["Why", " so?"] {
        program.keys("i m");
        program.type_text(words);
        program.keys("esc esc");
    }
    program.assert_shows("being saved: Why so?");
    program.settle(|effect| fake.answer(effect));
    program.assert_shows("Grace Hopper: Why so?");
    let sent: Vec<(&str, &str)> = fake.rubric.notes.iter().map(|it| (&*it.comment_id, &*it.text)).collect();
    assert_eq!(sent, [("", "Why"), ("n1", "Why so?")]);
}

#[test]
fn a_comment_goes_with_the_attempt_whose_line_it_is_about() {
    let (mut program, mut fake) = marking();
    program.keys("i j j m");
    program.type_text("Why?");
    fake.attempts = 2;
    program.change(event(v1::EventKind::Submission));
    program.settle(|effect| fake.answer(effect));
    program.keys("esc");
    program.assert_hides("being saved: Why?");
    program.assert_shows("Your comment is on attempt 1");
    program.settle(|effect| fake.answer(effect));
    assert_eq!(fake.rubric.notes.last().map(|request| (request.line, request.attempt)), Some((3, 1)));
    program.assert_hides("Grace Hopper: Why?");
}

#[test]
fn comments_on_lines_outlive_the_program_and_arrive_once() {
    let (mut program, mut fake) = marking();
    program.keys("i m");
    program.type_text("Why?");
    program.keys("esc j m");
    program.type_text("And this");
    // Only the machine answers: the program dies before the cluster does.
    fake.mood = Mood::Silent;
    program.settle(|effect| fake.answer(effect));
    let sent = program.take(|effect| matches!(effect, Effect::Note { .. })).expect("the first comment is sent");
    let Work::Program(Effect::Note { key, .. }) = &sent.work else { panic!("{sent:?}") };

    fake.mood = Mood::Busy;
    let mut program = settled(&mut fake);
    let mut sent_by = Vec::new();
    for _ in 0..3 {
        program.keys("enter");
        program.settle(|effect| {
            if let Effect::Note { key, .. } = effect {
                sent_by.push(key.clone());
            }
            fake.answer(effect)
        });
    }
    let texts: Vec<&str> = fake.rubric.notes.iter().map(|it| &*it.text).collect();
    assert_eq!(texts, ["Why?", "And this"]);
    assert_eq!(&sent_by[0], key, "the same comment, not a second one");
    assert!(fake.kept.is_empty(), "they are saved");
}

#[test]
fn a_refused_comment_is_not_lost_by_signing_out_and_can_be_given_up() {
    let (mut program, mut fake) = marking();
    program.keys("i m");
    program.type_text("Why?");
    program.keys("esc");
    let sent = program.take(|effect| matches!(effect, Effect::Note { .. })).expect("the comment is sent");
    let Work::Program(Effect::Note { key, spot, .. }) = &sent.work else { panic!("{sent:?}") };
    let refused = Message::Noted { spot: spot.clone(), key: key.clone(), result: Err(Failure::local("no")) };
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
fn a_kept_comment_is_inserted_where_one_writes_and_what_one_writes_is_kept() {
    let (mut program, mut fake) = marking();
    program.keys("f");
    program.type_text("Good. ");
    keys(&mut program, &mut fake, "alt-c a j enter");
    program.assert_shows("Good. See page 12");
    let kept =
        fake.changes.iter().any(|change| matches!(change, Change::SaveComment(it) if it.text.starts_with("Good.")));
    assert!(kept);
}

/// The work is an attempt at a quiz, with a written answer that nobody has marked.
fn with_a_written_answer(message: &mut Message) {
    if let Message::Work(_, Ok(work)) = message {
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
}

#[test]
fn written_answers_of_a_quiz_are_marked_like_criteria_with_their_question_in_view() {
    let mut fake = Fake::new(Mood::Busy);
    let mut program = settled(&mut fake);
    for _ in 0..3 {
        program.keys("enter");
        settle_altered(&mut program, &mut fake, with_a_written_answer);
    }
    program.assert_shows("Question 2: Why does a loop end?");
    program.assert_shows("5 of 8, 1 to grade");
    program.keys("2 m");
    program.type_text("An example is missing.");
    program.keys("esc ctrl-s");
    let asked = program.take(|effect| matches!(effect, Effect::Marks { .. })).expect("it is saved");
    let Work::Program(Effect::Marks { request, .. }) = &asked.work else { unreachable!("it was looked for") };
    let marks: Vec<_> = request.marks.iter().map(|it| (&*it.criterion, it.points, &*it.comment)).collect();
    assert_eq!(marks, [("item-7", Some(2 * POINT), "An example is missing.")]);
}
