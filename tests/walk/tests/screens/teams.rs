use lectern_proto::v1;
use lectern_walk::{Server, class};

use super::{Staff, class_file, fill, staff, student_at};

/// Opens the set `pairs`, and presses keys on the team Red.
fn on_red(server: &Server, keys: &str) -> Staff {
    let mut ines = staff(server, "ines", "enter 2 T enter");
    ines.press(keys);
    ines
}

fn teams(server: &Server, set: &str) -> Vec<v1::Team> {
    let request = v1::ListTeamsRequest { course: "cs1".into(), team_set: set.into(), ..Default::default() };
    server.call("ines", &request).unwrap().teams
}

/// Returns the sorted usernames of a team's members.
fn members(server: &Server, team: &str) -> Vec<String> {
    let team = teams(server, "pairs").into_iter().find(|it| it.name == team).unwrap();
    let mut usernames: Vec<_> = team.members.into_iter().map(|it| it.username).collect();
    usernames.sort();
    usernames
}

#[test]
fn member_moves_to_the_chosen_team() {
    let server = class();
    let mut ines = on_red(&server, "m ctrl-s");
    assert_eq!(members(&server, "Red"), ["ada", "cleo"], "nobody is chosen yet");

    ines.press("right tab right ctrl-s");
    ines.assert_shows("Teams changed.");
    assert_eq!(members(&server, "Red"), ["cleo"]);
    assert_eq!(members(&server, "Blue"), ["ada", "dan"]);
}

#[test]
fn member_moves_to_no_team() {
    let server = class();
    on_red(&server, "m right tab left ctrl-s").assert_shows("Teams changed.");
    assert_eq!([members(&server, "Red"), members(&server, "Blue")], [["cleo"], ["dan"]]);
}

#[test]
fn imported_teams_match_their_preview() {
    let server = class();
    server.run("ines team set cs1 pairs Blue dan ada");
    let mut ines = on_red(&server, "i");
    ines.paste(&class_file("teams.csv"));
    ines.press("ctrl-s");
    ines.assert_shows("moves from Blue to Red");
    assert_eq!(members(&server, "Red"), ["cleo"]);

    ines.press("ctrl-s");
    ines.assert_shows("Done: 1 moved, 2 unchanged.");
    assert_eq!(members(&server, "Red"), ["ada", "cleo"]);
}

#[test]
fn typed_members_survive_a_conflict() {
    let server = class();
    let mut ines = on_red(&server, "e space e v a");

    server.run("admin team set cs1 pairs Red cleo");
    server.run("admin team set cs1 pairs Red cleo ada");
    ines.press("ctrl-s");
    assert_eq!(members(&server, "Red"), ["ada", "cleo"]);

    ines.press("ctrl-s");
    ines.assert_shows("Team saved.");
    assert_eq!(members(&server, "Red"), ["ada", "cleo", "eva"]);
}

#[test]
fn chosen_member_moves_although_both_teams_have_changed() {
    let server = class();
    let mut ines = on_red(&server, "m right right tab right");

    server.run("admin team set cs1 pairs Red ada bob cleo");
    server.run("admin team set cs1 pairs Blue dan eva");
    ines.press("ctrl-s ctrl-s");

    ines.assert_shows("Teams changed.");
    assert_eq!(members(&server, "Red"), ["ada", "bob"]);
    assert_eq!(members(&server, "Blue"), ["cleo", "dan", "eva"]);
}

#[test]
fn form_switches_to_editing_if_the_team_exists() {
    let server = class();
    let mut ines = on_red(&server, "a");
    fill(&mut ines, "Name", "Red");
    fill(&mut ines, "Members", "eva");
    ines.press("ctrl-s");
    ines.assert_shows("Someone also changed Members.");
    assert_eq!(members(&server, "Red"), ["ada", "cleo"]);

    ines.press("ctrl-s");
    assert_eq!(members(&server, "Red"), ["eva"]);
}

#[test]
fn new_set_opens_and_limits_its_draw() {
    let server = class();
    let mut ines = staff(&server, "ines", "enter 2 T a");
    fill(&mut ines, "Short name", "trios");
    fill(&mut ines, "At most", "3");
    ines.press("ctrl-s");
    ines.assert_shows("Teams of trios");

    ines.press("D ctrl-s");
    assert_eq!(teams(&server, "trios").iter().map(|it| it.members.len()).max(), Some(3));

    ines.press("D 4 ctrl-s");
    ines.assert_shows("This set allows at most 3.");
}

#[test]
fn student_joins_and_leaves_after_confirmation() {
    let server = class();
    server.run("ines team set cs1 pairs Alpha eva");
    server.run("ines team set cs1 pairs Beta bob");
    let mut eva = student_at(&server, "eva", "lab");
    eva.choose("team");
    eva.assert_shows("You are in Alpha: Name of eva.");

    eva.press("G enter");
    eva.assert_shows("Join Beta?");
    eva.press("y");
    assert_eq!(members(&server, "Beta"), ["bob", "eva"]);

    eva.press("x");
    eva.assert_shows("Leave Beta?");
    eva.press("y");
    assert_eq!(members(&server, "Beta"), ["bob"]);
}

#[test]
fn both_apps_name_a_member_without_work() {
    let server = class();
    let ines = on_red(&server, "e space e v a ctrl-s");
    ines.assert_shows("eva (lab, submitted by");

    let mut ada = student_at(&server, "ada", "cs1/lab");
    ada.press("M");
    ada.assert_shows("The earlier submission of lab doesn't count for");
}
