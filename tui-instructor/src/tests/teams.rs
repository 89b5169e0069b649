//! Tests for grading team submissions.

use lectern_proto::{POINT, v1};

use super::fake::{Fake, Scenario, person};
use super::{keys, start_and_press, start_with};

#[test]
fn toggles_between_team_and_individual_score() {
    let mut fake = Fake::new(Scenario::Busy);
    let members = vec![person(0), person(5)];
    fake.team = Some(v1::Team { name: "Team 1".into(), members, ..Default::default() });
    let mut program = start_with(&mut fake, "enter enter enter 9 ctrl-s");
    program.assert_shows("Team score");
    keys(&mut program, &mut fake, "t");
    program.assert_shows("Individual score");
    keys(&mut program, &mut fake, "ctrl-s");
    keys(&mut program, &mut fake, "7 ctrl-s");
    keys(&mut program, &mut fake, "t ctrl-s");
    let given: Vec<(i64, bool)> = fake.grades.iter().map(|(_, it)| (it.score / POINT, it.only_this_student)).collect();
    assert_eq!(given, [(9, false), (9, true), (7, true), (7, false)]);
}

#[test]
fn switching_to_individual_score_requires_team_submission() {
    let (program, _) = start_and_press("enter enter enter t");
    program.assert_shows("This is not a team's submission.");
}
