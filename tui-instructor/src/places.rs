//! The destinations that an instructor can jump to by name, such as `hw2`, `cs101` or `gradebook`. Only courses and
//! assignments that are already loaded are offered.

use lectern_tui_kit::listing::ListingScreen;
use lectern_tui_kit::place::Place;
use lectern_tui_kit::shared::SharedScreens;
use lectern_tui_kit::shared::calendar::CalendarScreen;
use lectern_tui_kit::shared::notifications::NotificationList;
use lectern_tui_kit::shared::search::SearchScreen;

use crate::model::Model;
use crate::program::{Cx, Instructor};
use crate::screens::accounts::Accounts;
use crate::screens::audit::Audit;
use crate::screens::course::{CourseScreen, Section};
use crate::screens::courses::Courses;
use crate::screens::listing::screen_of;
use crate::screens::waiting::WorkToGrade;

const ASSIGNMENT: &str = "assignment";
const COURSE: &str = "course";
const TAB: &str = "tab";
const SCREEN: &str = "screen";
/// The names and descriptions of screens that aren't tied to a course.
const SCREENS: [(&str, &str); 4] = [
    ("to-grade", "Work to grade, in all courses"),
    ("notifications", "What happened lately"),
    ("calendar", "Dates of all courses"),
    ("search", "Find in all courses"),
];
/// Screens that only administrators can open.
const ADMIN_SCREENS: [(&str, &str); 3] =
    [("courses", "All courses"), ("accounts", "All accounts"), ("audit", "The audit log of all courses")];

/// Lists all destinations: courses, their assignments and tabs, and global screens.
pub fn all(model: &Model) -> Vec<Place> {
    let courses = model.cache.home.as_ref().map(|home| &*home.courses).unwrap_or_default();
    let mut places: Vec<Place> =
        courses.iter().map(|course| Place::new(&*course.slug, &*course.title, COURSE)).collect();
    for (course, assignments) in &model.cache.assignments {
        places.extend(assignments.iter().map(|assignment| {
            let title = assignment.settings.as_ref().map(|settings| settings.title.clone()).unwrap_or_default();
            Place::new(format!("{course}/{}", assignment.slug), title, ASSIGNMENT)
        }));
    }
    for course in courses {
        places.extend(Section::ALL.map(|section| {
            let title = format!("{} of {}", section.long_name(), course.title);
            Place::new(format!("{}/{}", course.slug, section.long_name().to_lowercase()), title, TAB)
        }));
    }
    let admin_screens = if model.rights().admin { &ADMIN_SCREENS[..] } else { &[] };
    places.extend(SCREENS.iter().chain(admin_screens).map(|(name, title)| Place::new(*name, *title, SCREEN)));
    places
}

/// Opens the screen for a destination.
pub fn visit(place: &Place, cx: &mut Cx<'_>) {
    let (course, rest) = place.name.split_once('/').unwrap_or((&place.name, ""));
    match (place.kind, &*place.name) {
        (ASSIGNMENT, _) => {
            Instructor::open_assignment(cx, course, rest);
            // Open the course screen first and the assignment screen on top of it, so that the title line names the
            // course.
            cx.push(CourseScreen::new(course, Section::Assignments));
        }
        (COURSE, _) => cx.push(CourseScreen::new(course, Section::Assignments)),
        (TAB, _) => {
            let section = Section::ALL.into_iter().find(|section| section.long_name().to_lowercase() == rest);
            cx.push(CourseScreen::new(course, section.unwrap_or(Section::Assignments)));
        }
        (_, "to-grade") => {
            let home = cx.model.cache.home.iter();
            let courses = home.flat_map(|home| &home.courses).map(|course| course.slug.clone()).collect();
            cx.push(screen_of(WorkToGrade { courses }));
        }
        (_, "notifications") => cx.push(ListingScreen::new(NotificationList::default())),
        (_, "calendar") => cx.push(CalendarScreen::default()),
        (_, "courses") => cx.push(screen_of(Courses)),
        (_, "accounts") => cx.push(screen_of(Accounts)),
        (_, "audit") => cx.push(screen_of(Audit { course: String::new() })),
        _ => cx.push(SearchScreen::new("")),
    }
}
