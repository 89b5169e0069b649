//! What belongs to no course: the user's own account and lists, and the administrators' screens.

use lectern_tui_kit::catalogue::Needs;
use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::shared::account;
use lectern_tui_kit::shared::calendar::{self, CalendarScreen};
use lectern_tui_kit::shared::notifications::{self, NotificationList};
use lectern_tui_kit::shared::search::{self, SearchScreen};

use super::Entry;
use crate::admin::accounts::keys::{ACCOUNTS_SCOPE, LINKS};
use crate::admin::audit::keys::ALL_AUDIT_SCOPE;
use crate::admin::links::keys::LINKS_SCOPE;
use crate::admin::terms::keys::TERMS_SCOPE;
use crate::admin::{accounts, audit, links, terms};
use crate::courses::course;
use crate::courses::course::keys::{COURSES_SCOPE, TERMS};
use crate::courses::course::screen::Courses;
use crate::home::keys::{ACCOUNTS, ALL_AUDIT, ALL_COURSES, CALENDAR, NEW_COURSE, SIGN_OUT, WAITING, WAITING_SCOPE};
use crate::home::waiting;
use crate::ui::roles;

const NOTHING: Needs = Needs::NOTHING;

pub const ENTRIES: &[Entry] = &[
    Entry::new("Show work to grade", NOTHING, |_, cx| {
        cx.push(waiting::list(cx.model.cache.home.as_ref().map_or_default(|home| &*home.courses)));
    })
    .words("what needs grading, left to grade, ungraded submissions, unmarked, grading queue, waiting, todo")
    .covers(&["next"])
    .keys(&[WAITING])
    .shows(&[&WAITING_SCOPE])
    .page("to-grade", "Work to grade"),
    Entry::new("Show notifications", NOTHING, |_, cx| cx.push(ListScreen::new(NotificationList::default())))
        .words("what is new, unread")
        .command("notification list")
        .keys(&[notifications::NOTIFICATIONS])
        .shows(&[&notifications::SCOPE])
        .page("notifications", "Notifications"),
    Entry::new("Show the calendar", NOTHING, |_, cx| cx.push(CalendarScreen::default()))
        .words("upcoming deadlines, what is due this week, schedule")
        .command("calendar list")
        .keys(&[CALENDAR])
        .shows(&[&calendar::SCOPE])
        .page("calendar", "Calendar"),
    Entry::new("Search all courses", NOTHING, |_, cx| cx.push(SearchScreen::new("")))
        .words("search, find text")
        .covers(&["search"])
        .keys(&[search::SEARCH])
        .shows(&[&search::SCOPE])
        .page("search", "Search all courses"),
    Entry::new("Create a course", NOTHING, |_, cx| cx.push(course::form::create()))
        .words("start a new course")
        .command("course create NAME --title TEXT")
        .keys(&[NEW_COURSE])
        .only(roles::course_creators),
    Entry::new("Show all courses", NOTHING, |_, cx| cx.push(ListScreen::new(Courses)))
        .words("every course on the server")
        .covers(&["course list"])
        .keys(&[ALL_COURSES])
        .shows(&[&COURSES_SCOPE])
        .page("courses", "All courses")
        .only(roles::administrators),
    Entry::new("Show all accounts", NOTHING, |_, cx| cx.push(accounts::screen::list()))
        .words("manage users, find a user")
        .covers(&["account list", "account show"])
        .keys(&[ACCOUNTS])
        .shows(&[&ACCOUNTS_SCOPE])
        .page("accounts", "All accounts")
        .only(roles::administrators),
    Entry::new("Show the audit log of the server", NOTHING, |_, cx| cx.push(audit::screen::list("")))
        .keys(&[ALL_AUDIT])
        .shows(&[&ALL_AUDIT_SCOPE])
        .page("audit", "Audit log of the server")
        .only(roles::administrators),
    Entry::new("Edit the terms", NOTHING, |_, cx| cx.push(terms::screen::list()))
        .words("academic year, term dates")
        .command("term list")
        .covers(&["term edit"])
        .keys(&[TERMS])
        .shows(&[&TERMS_SCOPE])
        .only(roles::administrators),
    Entry::new("Link accounts to the institution's sign-in", NOTHING, |_, cx| cx.push(links::screen::list()))
        .words("set up single sign-on, sso, ldap, openid, university sign in")
        .covers(&["account links", "account link"])
        .keys(&[LINKS])
        .shows(&[&LINKS_SCOPE])
        .only(roles::administrators),
    Entry::new("Change your password", NOTHING, |_, cx| cx.push(account::NewPassword::default()))
        .words("reset my password, new password")
        .command("password change")
        .keys(&[account::CHANGE_PASSWORD]),
    Entry::new("Change your time zone", NOTHING, |_, cx| cx.push(account::Zone::new(cx.model.cache.home.as_ref())))
        .words("clock, local time")
        .covers(&["time-zone"])
        .keys(&[account::TIME_ZONE]),
    Entry::new("Show your signed-in devices", NOTHING, |_, cx| cx.push(ListScreen::new(account::Tokens::default())))
        .words("active sessions, where I am signed in, my tokens")
        .command("token list")
        .keys(&[account::TOKENS])
        .shows(&[&account::TOKENS_SCOPE]),
    Entry::at_home("Sign out", &SIGN_OUT).words("switch account").command("sign-out"),
];
