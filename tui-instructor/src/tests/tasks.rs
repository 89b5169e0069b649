//! Tests that a newcomer's everyday questions are answered on a screen of 80 columns.

use super::fake::data;
use super::menu::{answer_questions, choose};
use super::{keys, start_and_press};

#[test]
fn count_of_submissions_leads_to_who_has_none() {
    let (mut program, mut fake) = start_and_press("enter enter");
    program.assert_shows("19 of 20 submitted (n who hasn't, r remind)");

    keys(&mut program, &mut fake, "n");
    program.assert_shows("(not submitted)");
    program.assert_shows("▸ Fatima al-Fihri");
    program.assert_hides("Ada Lovelace");

    keys(&mut program, &mut fake, "n");
    program.assert_shows("Ada Lovelace");
}

#[test]
fn menu_lists_who_has_not_submitted() {
    let (mut program, mut fake) = start_and_press("enter");
    choose(&mut program, &mut fake, "missing");
    answer_questions(&mut program, &mut fake);

    program.assert_shows("▸ Fatima al-Fihri");
    program.assert_hides("Ada Lovelace");
}

#[test]
fn menu_opens_the_gradebook_on_the_lowest_grade() {
    let (mut program, mut fake) = start_and_press("enter");
    choose(&mut program, &mut fake, "lowest grade");

    // The second student has no grade, and the twentieth has the lowest.
    assert_eq!(program.app().selection().who().username, data::person(19).username);
}

#[test]
fn student_page_names_its_time_zone() {
    start_and_press("enter 2 j enter").0.assert_shows("Work, times in UTC");
}

#[test]
fn submissions_mark_an_extension_and_keep_their_times() {
    let screen = start_and_press("enter enter").0.screen();
    let marked: Vec<_> = screen.lines().filter(|line| line.contains("(extended)")).collect();
    assert!(matches!(marked[..], [row] if row.contains("Blaise Pascal") && row.contains("to grade")), "{screen}");
    assert!(marked[0].contains("Mon 23 Nov 12:30"), "{screen}");
}

#[test]
fn student_page_offers_to_excuse_once() {
    start_and_press("enter 2 j enter").0.assert_shows("o extend  - excuse");
}

#[test]
fn choice_of_assignments_says_which_are_published() {
    let (mut program, mut fake) = start_and_press("enter 2");
    choose(&mut program, &mut fake, "publish or hide an assignment");

    let screen = program.screen();
    let row = |title: &str| screen.lines().find(|line| line.contains(title)).unwrap_or_default();
    assert!(row("Homework 2").contains("  published") && row("Project").contains("not published"), "{screen}");
}

#[test]
fn threads_show_their_age() {
    let (program, _) = start_and_press("enter 4");
    program.assert_shows("3 h  Ada Lovelace");
    program.assert_shows(". open/all");
}
