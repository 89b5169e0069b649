//! Tests of situations that could mislead instructors about grades.

use lectern_proto::{POINT, v1};
use lectern_tui_kit::testkit::Harness;

use super::fake::{Fake, Mood, event, rubric};
use super::{after, keys, settle_altered, settled};
use crate::effects::{Change, Effect, Message, Read};
use crate::program::Instructor;

/// Everyone with a number behind their name has the name alone.
fn without_numbers(message: &mut Message) {
    let shorten = |person: &mut v1::PersonRef| {
        person.name = person.name.trim_end_matches(|letter: char| letter.is_ascii_digit()).trim_end().to_owned();
    };
    match message {
        Message::Submissions(_, Ok(rows)) => rows.iter_mut().filter_map(|row| row.submitter.as_mut()).for_each(shorten),
        Message::Gradebook(Ok(page)) => page.rows.iter_mut().filter_map(|row| row.student.as_mut()).for_each(shorten),
        _ => {}
    }
}

/// Keys in a course in which three students have the same name.
fn among_namesakes(pressed: &str) -> Harness<Instructor> {
    let mut fake = Fake::new(Mood::Busy);
    let mut program = settled(&mut fake);
    for key in pressed.split_whitespace() {
        program.keys(key);
        settle_altered(&mut program, &mut fake, without_numbers);
    }
    program
}

/// Grading by a rubric of three criteria.
fn by_rubric(late: bool) -> (Harness<Instructor>, Fake) {
    let mut fake = Fake { late, ..Fake::new(Mood::Busy) };
    fake.rubric.rubric = rubric();
    let mut program = settled(&mut fake);
    keys(&mut program, &mut fake, "enter enter enter");
    (program, fake)
}

#[test]
fn students_with_one_name_are_told_apart_wherever_they_are_graded() {
    let lists = among_namesakes("enter enter");
    lists.assert_shows("Ada Lovelace (ada)");
    lists.assert_shows("Ada Lovelace (ada1)");
    among_namesakes("enter 6").assert_shows("Ada Lovelace (ada1)");
    among_namesakes("enter enter / a d a 1 enter enter").assert_shows("Ada Lovelace (ada1) · 1 of 1");
    among_namesakes("enter enter / a d a 1 enter o").assert_shows("Extension for Ada Lovelace (ada1) in hw1");
    among_namesakes("enter 6 l l / a d a 1 enter o").assert_shows("Extension for Ada Lovelace (ada1) in hw1");
}

#[test]
fn a_filter_finds_usernames_and_names_without_their_accents() {
    for path in ["enter enter", "enter 6"] {
        let (mut program, mut fake) = after(path);
        program.keys("/");
        program.type_text("angstrom 2");
        program.settle(|effect| fake.answer(effect));
        program.assert_shows("Håkan Ångström 2");
        program.assert_hides("Ada Lovelace");
    }
    let (mut program, _) = after("enter 6");
    program.keys("/");
    program.type_text("hakan1");
    program.assert_shows("Håkan Ångström 2");
}

#[test]
fn one_press_of_c_too_many_gives_no_points() {
    let (mut program, mut fake) = by_rubric(false);
    program.assert_shows("Adjustment");
    keys(&mut program, &mut fake, "c c c 1");
    program.assert_shows("An adjustment begins with + or -.");
    keys(&mut program, &mut fake, "ctrl-s");
    assert!(fake.rubric.taken.is_empty());
    keys(&mut program, &mut fake, "+ 1 ctrl-s");
    let overall = fake.rubric.taken.last().and_then(|request| request.overall.clone());
    assert_eq!(overall.map(|overall| overall.adjustment), Some(POINT));
}

#[test]
fn work_with_some_criteria_graded_is_not_called_graded_and_is_found_again() {
    let (mut program, mut fake) = by_rubric(false);
    program.size = (120, 40);
    keys(&mut program, &mut fake, "1 n");
    program.assert_shows("1 partly graded");
    program.assert_shows("2 left");
    program.assert_hides("1 saved");
    keys(&mut program, &mut fake, "n l g enter");
    program.assert_shows("Ada Lovelace · 1 of 20");
    program.assert_shows("2 to grade");
}

#[test]
fn what_is_deducted_for_lateness_is_seen_while_one_grades() {
    let (mut program, mut fake) = by_rubric(true);
    keys(&mut program, &mut fake, "A");
    program.assert_shows("Score 10 of 10");
    program.assert_shows("Grade 9, 1 off for");
    keys(&mut program, &mut fake, "w");
    program.assert_hides("off for");

    let mut fake = Fake { late: true, ..Fake::new(Mood::Busy) };
    let mut program = settled(&mut fake);
    keys(&mut program, &mut fake, "enter enter enter 8");
    program.assert_shows("Grade 7, 1 off for lateness");
}

#[test]
fn perfect_work_takes_two_keys() {
    let (mut program, mut fake) = by_rubric(false);
    keys(&mut program, &mut fake, "A n");
    let worth = |request: &v1::SetMarksRequest| request.marks.len();
    assert_eq!(fake.rubric.taken.iter().map(worth).collect::<Vec<_>>(), [3]);
    keys(&mut program, &mut fake, "p");
    program.assert_shows("Score 10 of 10");
    keys(&mut program, &mut fake, "A");
    program.assert_shows("Every criterion has a score.");

    // After a fault the rest is given with the same key.
    keys(&mut program, &mut fake, "n 2 A n p");
    program.assert_shows("Score 8 of 10");

    let (_, fake) = after("enter enter enter A n");
    assert_eq!(fake.grades.last().map(|(_, request)| request.score), Some(10 * POINT));
}

#[test]
fn a_score_above_the_maximum_is_saved_and_told() {
    let (program, fake) = after("enter enter enter 2 5 n");
    program.assert_shows("Ada Lovelace: 25 of 10 is above the maximum.");
    assert_eq!(fake.grades.last().map(|(_, request)| request.score), Some(25 * POINT));
}

#[test]
fn the_next_submission_without_a_grade_is_one_that_was_submitted() {
    // Fatima submitted nothing.
    for path in ["enter enter j j j j enter N", "enter 6 l l j j j j enter N"] {
        after(path).0.assert_shows("Gerda Philipsborn");
    }
}

#[test]
fn who_submitted_nothing_is_not_on_time_once_there_is_a_score() {
    let (mut program, mut fake) = after("enter enter j j j j j enter 0 ctrl-s esc");
    keys(&mut program, &mut fake, "/ f a t i m a enter");
    program.assert_shows("missing");
}

#[test]
fn a_new_quiz_is_put_into_a_group_or_said_to_count_for_nothing() {
    let (mut program, mut fake) = after("enter b m z");
    program.type_text("quiz2");
    program.keys("tab");
    program.type_text("Loops");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("It counts for nothing");

    let (mut program, mut fake) = after("enter b m z");
    program.type_text("quiz2");
    program.keys("tab");
    program.type_text("Loops");
    keys(&mut program, &mut fake, "tab tab right ctrl-s");
    program.assert_hides("It counts for nothing");
    let Some(Change::CreateQuiz { settings, asked, .. }) = fake.changes.last() else { panic!("no quiz") };
    assert_eq!(settings.group, "g1");
    assert!(asked.shuffle_options && !asked.shuffle_questions);
}

#[test]
fn weights_that_are_scaled_are_said_to_be() {
    let (mut program, mut fake) = after("enter 6");
    program.keys("w");
    settle_altered(&mut program, &mut fake, |message| {
        if let Message::Policy(_, Ok(policy)) = message
            && let Some(settings) = &mut policy.groups[1].settings
        {
            settings.weight = 3_000;
        }
    });
    program.assert_shows("The weights add up to 90 %, so they are scaled:");
    program.assert_shows("homework 66.67 %");
}

#[test]
fn what_is_missing_in_the_registrars_file_is_told_before_and_after_it_is_saved() {
    let (mut program, mut fake) = after("enter 6 R");
    program.assert_shows("Not graded or not posted yet: hw1 (18");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("Saved as final-cs101.csv");
    program.assert_shows("hw1 (18");
}

#[test]
fn work_that_counts_for_nothing_is_named_in_the_gradebook() {
    let (mut program, mut fake) = after("enter");
    program.keys("6");
    settle_altered(&mut program, &mut fake, |message| {
        if let Message::Gradebook(Ok(page)) = message {
            page.columns[8].group_id.clear();
        }
    });
    program.assert_shows("In no group, and not counted: hw9.");
}

#[test]
fn a_course_is_copied_after_its_new_dates_were_seen() {
    let (mut program, mut fake) = after("y");
    program.type_text("cs101-s27");
    program.keys("tab");
    program.type_text("2027-04-12");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("due Mon 2027-04-12 23:59");
    assert!(fake.changes.is_empty());
    keys(&mut program, &mut fake, "ctrl-s");
    assert!(matches!(fake.changes.last(), Some(Change::CopyCourse(wanted)) if wanted.to == "cs101-s27"));
    program.assert_shows("cs101-s27 created.");
}

#[test]
fn regrade_requests_are_shown_where_there_are_some_and_name_their_course() {
    // The second course has none.
    after("j R").0.assert_shows("Regrade requests in cs101");
}

#[test]
fn a_new_right_is_there_without_a_restart() {
    let (mut program, mut fake) = after("");
    let rights = |fake: &mut Fake, effect: &Effect, may: bool| {
        let mut answer = fake.answer(effect)?;
        if let (Effect::Read(Read::Me), Some(Message::Me(Ok(me)))) = (effect, answer.first_mut())
            && let Some(user) = &mut me.user
        {
            user.rights = Some(v1::AccountRights { course_creator: may, ..Default::default() });
        }
        Some(answer)
    };
    program.keys("ctrl-r");
    program.settle(|effect| rights(&mut fake, effect, false));
    program.keys("a");
    program.assert_shows("Your account may not create courses.");
    program.change(event(v1::EventKind::Account));
    program.settle(|effect| rights(&mut fake, effect, true));
    program.keys("a");
    program.assert_shows("New course");
}

#[test]
fn late_work_is_accepted_where_it_is_read() {
    let (mut program, mut fake) = after("enter 7 enter");
    program.assert_shows("Here it is.");
    keys(&mut program, &mut fake, "y ctrl-s");
    assert!(matches!(fake.changes.last(), Some(Change::DecideExtensionRequest(request)) if request.accept));
    program.assert_shows("Late-work requests");
}
