//! What can be done to a course's roster, and to one of its members.

use lectern_proto::v1;
use lectern_tui_kit::catalogue::Needs;
use lectern_tui_kit::selection::Selection;

use super::course::open_tab;
use super::{Entry, refuse, with};
use crate::admin::codes::keys::CODES_SCOPE;
use crate::app::Cx;
use crate::app::course_screen::Section;
use crate::people::join_codes::keys::JOIN_CODES_SCOPE;
use crate::people::roster::keys::{CODES, JOIN_CODES, PEOPLE_SCOPE, REMOVE, ROLE, TEAM_SETS};
use crate::people::roster::{Roster, form};
use crate::people::teams::keys::{TEAM_SETS_SCOPE, TEAMS_SCOPE};
use crate::people::{join_codes, teams};
use crate::ui::form::FormScreen;
use crate::ui::keys::{ADD, IMPORT};

const COURSE: Needs = Needs::COURSE;

pub const ENTRIES: &[Entry] = &[
    Entry::new("Add a person", COURSE, |it, cx| cx.push(form::add(&it.course)))
        .words("new enroll invite student ta teaching assistant")
        .command("roster add {} USERNAME")
        .key_on(&PEOPLE_SCOPE, &ADD),
    Entry::new("Change a role or section", Needs::PERSON, |it, cx| open_form(it, form::edit, cx))
        .words("move student ta create second")
        .command("roster move {} {user} SECTION")
        .keys(&[ROLE]),
    Entry::new("Remove a person", Needs::PERSON, |it, cx| open_form(it, form::remove, cx))
        .words("drop unenroll student ta from course")
        .command("roster remove {} {user}")
        .keys(&[REMOVE]),
    Entry::new("Import a class list", COURSE, |it, cx| cx.push(form::import(&it.course)))
        .words("upload enroll students people csv")
        .command("roster import {} --enrollments FILE")
        .key_on(&PEOPLE_SCOPE, &IMPORT),
    Entry::new("Create sign-in codes", COURSE, |it, cx| cx.push(form::codes(&it.course, None)))
        .words("activate login students")
        .command("roster codes {} --output FILE")
        .keys(&[CODES]),
    Entry::new("Create or revoke a join code", COURSE, |it, cx| cx.push(join_codes::screen::list(&it.course)))
        .words("new enroll enrol invite")
        .command("join-code create {}")
        .keys(&[JOIN_CODES])
        .shows(&[&JOIN_CODES_SCOPE])
        .page("join-codes", "Join codes"),
    Entry::new("Create teams", COURSE, |it, cx| cx.push(teams::form::set(&it.course, None)))
        .words("new add make groups partners pairs")
        .command("team create {} NAME")
        .key_on(&TEAM_SETS_SCOPE, &ADD),
    Entry::new("Show the teams", COURSE, |it, cx| cx.push(teams::screen::list(&it.course)))
        .words("see change groups partners pairs")
        .command("team list {}")
        .keys(&[TEAM_SETS])
        .shows(&[&TEAM_SETS_SCOPE, &TEAMS_SCOPE])
        .page("teams", "Teams"),
    Entry::new("List the people", COURSE, |it, cx| open_tab(it, Section::People, cx))
        .words("see roster class students")
        .command("roster list {}")
        .shows(&[&PEOPLE_SCOPE, &CODES_SCOPE]),
];

/// Reads the selected person's enrolment, and opens the form that `build` makes of it.
fn open_form(selection: &Selection, build: fn(&str, &v1::Enrollment) -> FormScreen, cx: &mut Cx<'_>) {
    let (course, username) = (selection.course.clone(), selection.who().username);
    with(Roster::of(&course), cx, move |people, cx| {
        match people.iter().find(|it| it.person.as_ref().is_some_and(|person| person.username == username)) {
            Some(enrollment) => cx.push(build(&course, enrollment)),
            None => refuse(format!("{username} is not in {course}."), cx),
        }
    });
}
