use lectern_proto::v1;
use lectern_walk::{Server, class};

use super::{Staff, fill, select, staff, student_at};

/// Returns the kind and the student of each row in the list.
fn rows(user: &Staff) -> Vec<String> {
    let row = |line: &str| {
        let (before, after) = line.strip_prefix('┃')?.split_once("Name of ")?;
        let kind = ["extension", "late work", "regrade"].into_iter().find(|kind| before.contains(kind))?;
        Some(format!("{kind} {}", after.split(' ').next()?))
    };
    user.screen().lines().filter_map(row).collect()
}

fn late_work_states(server: &Server) -> Vec<v1::ExtensionState> {
    let request = v1::ListExtensionRequestsRequest { course: "cs1".into(), ..Default::default() };
    server.call("ines", &request).unwrap().requests.iter().map(v1::ExtensionRequest::state).collect()
}

#[test]
fn one_list_has_every_kind() {
    let mut ines = staff(&class(), "ines", "r");
    ines.assert_shows("5 pending");
    assert_eq!(rows(&ines), ["late work ada", "late work dan", "regrade bob", "regrade cleo", "extension bob"]);

    ines.press("v v");
    ines.assert_shows("only B");
    assert_eq!(rows(&ines), ["late work dan", "regrade cleo"]);
}

#[test]
fn count_opens_the_requests_that_wait_for_the_user() {
    let mut ines = staff(&class(), "ines", "2");
    ines.assert_shows("4 requests in cs1");
    select(&mut ines, "requests");
    ines.press("enter");
    assert_eq!(rows(&ines), ["late work ada", "late work dan", "regrade cleo", "extension bob"]);
}

#[test]
fn every_kind_is_decided_from_the_list() {
    let server = class();
    let mut ines = staff(&server, "ines", "r . y ctrl-s x");
    fill(&mut ines, "Reason", "too late");
    ines.press("ctrl-s y 7");
    fill(&mut ines, "Reply", "You are right.");
    ines.press("ctrl-s y ctrl-s");
    ines.assert_shows("No requests wait for you.");

    let states = late_work_states(&server);
    assert!(states.contains(&v1::ExtensionState::Accepted) && states.contains(&v1::ExtensionState::Declined));
    assert!(server.stores("You are right."));
    let request = v1::ListTimeRequestsRequest { course: "cs1".into(), ..Default::default() };
    assert_eq!(server.call("ines", &request).unwrap().requests[0].state(), v1::TimeRequestState::Granted);

    ines.press("esc");
    ines.assert_hides("requests in cs1");
}

#[test]
fn ta_sees_her_section_and_decides_only_her_regrade() {
    let mut lena = staff(&class(), "lena", "");
    lena.assert_shows("1 regrade request in cs1");

    lena.choose("cs1/requests");
    assert_eq!(rows(&lena), ["late work ada", "regrade bob"]);
    lena.assert_hides("y grant");
    lena.press("j");
    lena.assert_shows("y grant");
}

#[test]
fn student_finds_more_time_on_the_assignment() {
    let server = class();
    let mut ines = staff(&server, "ines", "r");
    let mut ada = student_at(&server, "ada", "cs1/double");
    ada.assert_shows("m more time");

    ada.press("m 1 d tab");
    ada.paste("My laptop broke.");
    ada.press("ctrl-s");
    ines.press("G");
    ines.assert_shows("6 pending");
    assert_eq!(rows(&ines).last().unwrap(), "extension ada");
}
