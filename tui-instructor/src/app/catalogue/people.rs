//! What can be done to a course's roster, and to one of its members.

use lectern_proto::v1;
use lectern_tui_kit::catalogue::Needs;
use lectern_tui_kit::selection::Selection;

use super::course::open_tab;
use super::{Entry, refuse, with};
use crate::admin::codes::keys::CODES_SCOPE;
use crate::app::course_screen::Section;
use crate::app::{Cx, FormScreen};
use crate::people::join_codes::keys::JOIN_CODES_SCOPE;
use crate::people::roster::keys::{CODES, JOIN_CODES, PEOPLE_SCOPE, REMOVE, ROLE, TEAM_SETS};
use crate::people::roster::{Roster, form};
use crate::people::teams::keys::{TEAM_SETS_SCOPE, TEAMS_SCOPE};
use crate::people::{join_codes, teams};
use crate::ui::keys::{ADD, IMPORT};
use crate::ui::roles;

const COURSE: Needs = Needs::COURSE;

pub const ENTRIES: &[Entry] = &[
    Entry::new("Add a person", COURSE, |it, cx| cx.push(form::add(&it.course)))
        .words(
            "add a student, add a TA, enrol a student, invite a student, add somebody to the course, add staff to \
             the course, add a grader, co-instructor, add to the roster, add a student who joins late, add an \
             auditor, give a TA access to the course",
        )
        .command("roster add {} USERNAME")
        .key_on(&PEOPLE_SCOPE, &ADD)
        .only(roles::senders_of::<v1::EnrollRequest>),
    Entry::new("Change a role or section", Needs::PERSON, |it, cx| open_form(it, form::edit, cx))
        .words(
            "move a student to another section, switch sections, make a student a TA, promote, TA permissions, \
             limit a TA to a section, create a section, inactive, put a student in a section",
        )
        .command("roster move {} {user} SECTION")
        .covers(&["roster role", "roster limit", "roster state", "section create"])
        .keys(&[ROLE])
        .only(roles::senders_of::<v1::UpdateEnrollmentRequest>),
    Entry::new("Remove a person", Needs::PERSON, |it, cx| open_form(it, form::remove, cx))
        .words(
            "remove a student from the course, drop a student, unenrol, unenroll, kick out, remove a TA, withdraw \
             a student, remove from the course, take a student off the roster, a student left the course, drop \
             from the class",
        )
        .command("roster remove {} {user}")
        .keys(&[REMOVE])
        .only(roles::senders_of::<v1::UpdateEnrollmentRequest>),
    Entry::new("Import a class list", COURSE, |it, cx| cx.push(form::import(&it.course)))
        .words("import the roster, import students from a spreadsheet, bulk enrol students, add many students, sis")
        .command("roster import {} --enrollments FILE")
        .key_on(&PEOPLE_SCOPE, &IMPORT)
        .only(roles::senders_of::<v1::ImportRosterRequest>),
    Entry::new("Create sign-in codes", COURSE, |it, cx| cx.push(form::codes(&it.course, None)))
        .words("activation codes, first sign in of students, invitations")
        .command("roster codes {} --output FILE")
        .keys(&[CODES])
        .only(roles::instructors),
    Entry::new("Create a join code", COURSE, |it, cx| cx.push(join_codes::screen::list(&it.course)))
        .words("enrolment code, invite link, invite code, course code, let students join, self enrol")
        .command("join-code create {}")
        .covers(&["join-code list"])
        .keys(&[JOIN_CODES])
        .shows(&[&JOIN_CODES_SCOPE])
        .page("join-codes", "Join codes")
        .only(roles::instructors),
    Entry::new("Create teams", COURSE, |it, cx| cx.push(teams::form::set(&it.course, None)))
        .words(
            "put students into groups, split the class into teams, project groups, form pairs, make project \
             groups, create student groups, group work, pair up students, assign lab partners, divide students \
             into groups",
        )
        .command("team create {} NAME")
        .key_on(&TEAM_SETS_SCOPE, &ADD)
        .only(roles::senders_of::<v1::CreateTeamSetRequest>),
    Entry::new("Show the teams", COURSE, |it, cx| cx.push(teams::screen::list(&it.course)))
        .words("who is in which team, team members, manage teams")
        .command("team list {}")
        .covers(&["team edit", "team set"])
        .keys(&[TEAM_SETS])
        .shows(&[&TEAM_SETS_SCOPE, &TEAMS_SCOPE])
        .page("teams", "Teams"),
    Entry::new("List the people", COURSE, |it, cx| open_tab(it, Section::People, cx))
        .words(
            "roster, class list, list the students, who is enrolled, who is in my course, participants, sections, \
             staff, email addresses, how many students are enrolled",
        )
        .command("roster list {}")
        .covers(&["section list"])
        .tab("people")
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
