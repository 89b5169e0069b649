//! Destinations that a student can jump to by name, such as `hw2`, `cs101` or `grades`. Only courses and assignments
//! that are already loaded are offered.

use std::collections::BTreeMap;

use lectern_tui_kit::listing::ListingScreen;
use lectern_tui_kit::place::Place;
use lectern_tui_kit::screen::Cx;
use lectern_tui_kit::shared::calendar::CalendarScreen;
use lectern_tui_kit::shared::notifications::NotificationList;
use lectern_tui_kit::shared::search::SearchScreen;

use crate::model::{AssignmentRef, Model};
use crate::program::Student;
use crate::screens::assignment::AssignmentScreen;
use crate::screens::course::{Course, TITLES};
use crate::screens::outbox::OutboxListing;

const ASSIGNMENT: &str = "assignment";
const COURSE: &str = "course";
const TAB: &str = "tab";
const SCREEN: &str = "screen";
/// The names and descriptions of screens that don't belong to a course.
const SCREENS: [(&str, &str); 4] = [
    ("notifications", "What happened lately"),
    ("calendar", "Dates of all courses"),
    ("search", "Search all courses"),
    ("outbox", "Work that is queued on this machine"),
];

/// Lists all destinations in order: due assignments, courses, other assignments, course tabs, then global screens.
pub fn all(model: &Model) -> Vec<Place> {
    let home = model.home.clone().unwrap_or_default();
    let name = |course: &str, assignment: &str| format!("{course}/{assignment}");
    let due = home.due.iter().map(|it| (name(&it.course_slug, &it.assignment_slug), it.title.clone()));
    let mut places: Vec<Place> = due.map(|(name, title)| Place::new(name, title, ASSIGNMENT)).collect();
    places.extend(home.courses.iter().map(|course| Place::new(&*course.slug, &*course.title, COURSE)));
    let graded = home.grades.iter().map(|it| (name(&it.course_slug, &it.assignment_slug), it.title.clone()));
    let listed = model.assignments.iter().flat_map(|(course, list)| {
        let title = |settings: &lectern_proto::v1::AssignmentSettings| settings.title.clone();
        list.iter().map(move |it| (name(course, &it.slug), it.settings.as_ref().map(title).unwrap_or_default()))
    });
    let mut others: BTreeMap<String, String> = graded.chain(listed).collect();
    others.retain(|name, _| !places.iter().any(|place| place.name == *name));
    places.extend(others.into_iter().map(|(name, title)| Place::new(name, title, ASSIGNMENT)));
    for course in &home.courses {
        let tabs = TITLES.iter().map(|title| {
            Place::new(name(&course.slug, &title.to_lowercase()), format!("{title} of {}", course.title), TAB)
        });
        places.extend(tabs);
    }
    let screens = SCREENS.into_iter().filter(|(name, _)| *name != "outbox" || !lectern_cli::guest::is_on());
    places.extend(screens.map(|(name, title)| Place::new(name, title, SCREEN)));
    places
}

/// Opens the screen for a destination.
pub fn visit(place: &Place, cx: &mut Cx<'_, Student>) {
    let (course, rest) = place.name.split_once('/').unwrap_or((&place.name, ""));
    match (place.kind, &*place.name) {
        (ASSIGNMENT, _) => cx.push(AssignmentScreen::new(AssignmentRef::new(course, rest))),
        (COURSE, _) => cx.push(Course::new(course)),
        (TAB, _) => {
            let tab = TITLES.iter().position(|title| title.to_lowercase() == rest);
            cx.push(Course::on_tab(course, tab.unwrap_or(0)));
        }
        (_, "notifications") => cx.push(ListingScreen::new(NotificationList::default())),
        (_, "calendar") => cx.push(CalendarScreen::default()),
        (_, "outbox") => cx.push(ListingScreen::new(OutboxListing::new(&cx.model.account.username))),
        _ => cx.push(SearchScreen::new("")),
    }
}
