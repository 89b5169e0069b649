//! Tests for team membership and for grading team submissions.

use lectern_proto::{POINT, v1};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::Work;

use super::fake::{Fake, Scenario, person};
use super::{keys, settled, start_and_press};
use crate::app::effects::{Change, Effect, Message};

#[test]
fn moves_and_removes_team_member() {
    let (mut program, mut fake) = start_and_press("enter 2 T enter m ctrl-s");
    let Some(Change::SetTeam(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!((&*request.team, request.members.len()), ("Team 2", 5));
    assert_eq!(request.members.last(), Some(&person(0).username));
    // The last option in the form is "no team".
    keys(&mut program, &mut fake, "m tab left ctrl-s");
    let Some(Change::SetTeam(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!((&*request.team, request.members.len()), ("Team 1", 3));
    assert!(!request.members.contains(&person(0).username));
}

#[test]
fn team_form_keeps_input_after_conflict() {
    let (mut program, _) = start_and_press("enter 2 T enter e");
    program.type_text(" zoe");
    program.keys("ctrl-s");
    let saving = program.take(|effect| matches!(effect, Effect::Change { .. })).expect("the team is sent");
    let Work::Program(Effect::Change { change: Change::SetTeam(request), .. }) = &saving.work else {
        panic!("{saving:?}")
    };
    assert_eq!((request.members.len(), request.base_revision), (5, Some(3)));
    let stale = Failure { reason: "STALE_REVISION".into(), ..Failure::local("Team 1 is not as you saw it") };
    program.finish(&saving, vec![Message::Changed(Err(stale))]);
    program.assert_shows("NOT saved: Team 1 is not as you saw it");
    program.assert_shows("zoe");
}

#[test]
fn imported_teams_match_their_preview() {
    let (mut program, mut fake) = start_and_press("enter 2 T enter i t . c s v ctrl-s");
    program.assert_shows("moves from Team 1 to Team 2");
    assert!(fake.changes.is_empty());
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::ImportTeams(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert!(!request.preview && request.team_set == "labs");
    program.assert_shows("Done: 1 moved, 1 unchanged.");
}

#[test]
fn toggles_between_team_and_individual_score() {
    let mut fake = Fake::new(Scenario::Busy);
    let members = vec![person(0), person(5)];
    fake.team = Some(v1::Team { name: "Team 1".into(), members, ..Default::default() });
    let mut program = settled(&mut fake);
    keys(&mut program, &mut fake, "enter enter enter 9 ctrl-s");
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
