//! Tests for the section filter, attendance, the live view of a quiz, and submitting work on a student's behalf.

use super::{keys, start_and_press};

#[test]
fn roster_and_submissions_can_be_filtered_by_section() {
    for path in ["enter 2", "enter enter"] {
        let (mut program, mut fake) = start_and_press(path);
        program.assert_shows("Lovelace");
        program.keys("v");
        let mut members = super::fake::data::people(fake.students);
        for member in members.iter_mut().filter(|it| it.person.as_ref().unwrap().username.starts_with("ada")) {
            member.section = "Section B".into();
        }
        program.answer_query::<crate::people::roster::Roster>(Ok(members));
        program.assert_shows("only Section A");
        program.assert_hides("Lovelace");
        keys(&mut program, &mut fake, "v");
        program.assert_shows("only Section B");
        program.assert_shows("Lovelace");
        keys(&mut program, &mut fake, "v");
        program.assert_hides("only Section");
    }
}

#[test]
fn assignments_can_be_filtered_by_section() {
    let (mut program, mut fake) = start_and_press("");
    program.keys("enter v");
    let mut members = super::fake::data::people(fake.students);
    members.last_mut().unwrap().more_sections = vec!["Section B".into()];
    let mut all = super::fake::data::assignments();
    let settings = all[0].settings.as_mut().unwrap();
    (settings.title, settings.sections) = ("Make-up".into(), vec!["Section B".into()]);
    program.serve_with(&mut fake, |call| {
        call.query(|_: &crate::people::roster::Roster| members.clone());
        call.query(|_: &crate::assignments::assignment::Assignments| all.clone());
    });
    program.assert_shows("only Section A");
    program.assert_hides("Make-up");
    program.keys("v");
    program.assert_shows("Make-up");
}

#[test]
fn announcement_can_be_limited_to_one_section() {
    let (mut program, mut fake) = start_and_press("enter 5 a alt-p");
    program.assert_shows("Only the section Section A sees it.");
    keys(&mut program, &mut fake, "alt-p");
    program.assert_shows("The whole course sees it.");
}
