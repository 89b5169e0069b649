//! The destinations of the finder: courses, their screens, assignments, materials, people and threads.

use lectern_proto::v1;
use lectern_proto::v1::EventKind;
use lectern_session::{Query, Result, Session};
use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::place::{COURSE, PAGE, Place, THREAD};
use lectern_tui_kit::shared::SharedScreens;
use lectern_tui_kit::shared::calendar::CalendarScreen;
use lectern_tui_kit::shared::courses::{self, CourseRow};
use lectern_tui_kit::shared::discussion::{Role, ThreadScreen};
use lectern_tui_kit::shared::material::ReaderScreen;
use lectern_tui_kit::shared::notifications::NotificationList;
use lectern_tui_kit::shared::search::SearchScreen;
use lectern_tui_kit::text;

use crate::admin::{accounts, audit};
use crate::app::Job;
use crate::app::course_screen::{CourseScreen, Section};
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::{Cx, Instructor};
use crate::assignments::assignment;
use crate::courses::course::screen::Courses;
use crate::grading::regrades::screen::Regrades;
use crate::home::waiting;
use crate::messages::tutor;
use crate::people::roster::Roster;
use crate::people::student::screen::StudentScreen;
use crate::people::{join_codes, roster, teams};
use crate::quizzes::bank::screen::BankScreen;
use crate::results::final_grades::screen::FinalGradesScreen;
use crate::results::formulas::screen::Formulas;
use crate::results::gradebook::statistics::StatisticsScreen;
use crate::results::groups::screen::Groups;
use crate::results::policy;
use crate::ui::labels;

pub const ASSIGNMENT: &str = "assignment";
pub const QUIZ: &str = "quiz";
/// The tag of an assignment that staff can proctor: a quiz, or one with a time limit.
pub const PROCTORED: &str = "exam";
const MATERIAL: &str = "material";
pub const STUDENT: &str = "student";
const PERSON: &str = "person";
const TAB: &str = "tab";
const SCREEN: &str = "screen";
/// The maximum number of courses whose people and materials the finder loads.
const MAX_COURSES: usize = 10;
/// How many of a course's latest threads the finder offers. The full-text search finds the others.
const MAX_THREADS: u32 = 50;
/// The names and titles of screens that aren't tied to a course.
const SCREENS: [(&str, &str); 4] = [
    ("to-grade", "Work to grade"),
    ("notifications", "Notifications"),
    ("calendar", "Calendar"),
    ("search", "Search all courses"),
];
/// Screens that only administrators can open.
const ADMIN_SCREENS: [(&str, &str); 3] =
    [("courses", "All courses"), ("accounts", "All accounts"), ("audit", "Audit log of all courses")];

/// Opens a screen for the course with the given slug.
type OpenFn = fn(String, &mut Cx<'_>);
/// The screens of a course besides its tabs: title, more words that find the screen, and how to open it.
const COURSE_SCREENS: &[(&str, &str, OpenFn)] = &[
    ("New assignment", "add create", |course, cx| cx.push(assignment::form::create(&course, cx.model))),
    ("Question bank", "quiz items", |course, cx| cx.push(BankScreen::new(&course))),
    ("Regrade requests", "regrades", |course, cx| cx.push(ListScreen::new(Regrades::new(&course)))),
    ("Extension requests", "more time", |course, cx| cx.push(crate::deadlines::extensions::requests::list(&course))),
    ("Late rules", "penalty policy", |course, cx| cx.push(crate::deadlines::late_rules::screen::list(&course))),
    ("Late days", "allowances", |course, cx| cx.push(crate::deadlines::late_rules::balances::list(&course))),
    ("Groups and weights", "policy drops scheme", |course, cx| cx.push(ListScreen::new(Groups { course }))),
    ("Formulas", "columns result table", |course, cx| cx.push(ListScreen::new(Formulas::new(&course)))),
    ("Final grades", "registrar end of term", |course, cx| cx.push(FinalGradesScreen::new(&course))),
    ("Statistics", "histogram distribution", |course, cx| {
        cx.push(StatisticsScreen::new(AssignmentRef { course, assignment: String::new() }));
    }),
    ("Teams", "groups", |course, cx| cx.push(teams::screen::list(&course))),
    ("Join codes", "enrol", |course, cx| cx.push(join_codes::screen::list(&course))),
    ("Topics", "mastery difficult", |course, cx| cx.push(crate::quizzes::mastery::screen::list(&course))),
    ("Where students are stuck", "tutor failed tests", |course, cx| cx.push(tutor::screen::list(&course))),
    ("Preview the tutor", "weak strong student", |course, cx| cx.push(tutor::preview::form(&course, "", ""))),
    ("Outages", "server down", |course, cx| cx.push(crate::deadlines::outages::screen::list(&course))),
];

/// What the finder offers of a course.
#[derive(Clone, Debug, PartialEq)]
pub struct Directory {
    /// The course's slug.
    pub course: String,
}

impl Query for Directory {
    type Output = Contents;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let roster = Roster::of(&self.course);
        let materials = v1::ListMaterialsRequest { course: self.course.clone(), ..Default::default() };
        let assignments = assignment::Assignments { course: self.course.clone() };
        let threads =
            v1::ListThreadsRequest { course: self.course.clone(), page_size: MAX_THREADS, ..Default::default() };
        let (people, materials, assignments, latest) = tokio::try_join!(
            roster.run(session),
            session.list(materials),
            assignments.run(session),
            session.call(threads)
        )?;
        Ok(Contents { people, materials, assignments, threads: latest.threads })
    }
}

/// The result of [`Directory`].
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Contents {
    /// The people whom the user can see.
    pub people: Vec<v1::Enrollment>,
    /// The materials, in course order.
    pub materials: Vec<v1::Material>,
    /// The assignments, in the order of their due dates.
    pub assignments: Vec<v1::Assignment>,
    /// The latest threads.
    pub threads: Vec<v1::Thread>,
}

/// Starts loading the people, materials, assignments and groups of the current courses.
pub fn load(cx: &mut Cx<'_>) {
    let rows = cx.model.cache.home.as_ref().map(|home| courses::rows(home, false)).unwrap_or_default();
    for course in rows.iter().filter_map(CourseRow::course).take(MAX_COURSES) {
        let slug = course.slug.clone();
        let job = Job::query(Directory { course: slug.clone() }, |found, cx| {
            if cx.model.account.signed_in {
                cx.model.cache.people.insert(slug.clone(), found.people);
                cx.model.cache.materials.insert(slug.clone(), found.materials);
                cx.model.cache.threads.insert(slug.clone(), found.threads);
                cx.model.cache.assignments.insert(slug, found.assignments);
            }
        });
        cx.start_for_model(job.quiet());
        policy::load(&course.slug, cx);
    }
}

/// Returns an assignment's task, for the finder's preview.
pub fn preview(model: &Model, place: &Place) -> Option<String> {
    Some(assignment_of(place, model)?.settings.as_ref()?.description.clone())
}

/// Returns the assignment that a place stands for.
pub fn assignment_of<'m>(place: &Place, model: &'m Model) -> Option<&'m v1::Assignment> {
    let (course, slug) = place.split();
    model.cache.assignments.get(course)?.iter().find(|it| place.kind == ASSIGNMENT && it.slug == slug)
}

fn assignment_place(course: &str, assignment: &v1::Assignment) -> Place {
    let (title, points) = assignment.settings.as_ref().map_or(("", 0), |it| (&*it.title, it.points_possible));
    let counts = assignment.counts.unwrap_or_default();
    Place::new(format!("{course}/{}", assignment.slug), title, ASSIGNMENT)
        .with_tag(QUIZ, lectern_features::quizzes::quiz::is_quiz(assignment))
        .with_tag(PROCTORED, lectern_features::quizzes::quiz::has_clock(assignment))
        .with_facts(vec![
            lectern_text::with_points(points),
            format!("{} of {} submitted", counts.submitted, counts.students),
            format!("{} to grade", counts.needs_grading),
        ])
}

fn person_place(course: &str, member: &v1::Enrollment) -> Place {
    let (person, section) = (member.person.as_ref(), roster::section_of(member));
    let kind = if roster::has_page(member) { STUDENT } else { PERSON };
    let id = if member.sis_user_id.is_empty() { String::new() } else { format!("id {}", member.sis_user_id) };
    let facts = [labels::role(member.r#type()).to_owned(), section, id, member.email.clone()];
    Place::new(format!("{course}/{}", labels::username(person)), labels::name(person), kind)
        .with_keywords(&*member.sis_user_id)
        .with_facts(facts.into_iter().filter(|fact| !fact.is_empty()).collect())
}

/// Lists all destinations: courses with their assignments, screens, materials and people, and global screens.
pub fn all(model: &Model) -> Vec<Place> {
    let courses = model.cache.home.as_ref().map(|home| &*home.courses).unwrap_or_default();
    let mut places: Vec<Place> =
        courses.iter().map(|course| Place::new(&*course.slug, &*course.title, COURSE)).collect();
    for (course, assignments) in &model.cache.assignments {
        places.extend(assignments.iter().map(|assignment| assignment_place(course, assignment)));
    }
    for course in courses {
        let place = |title: &str, kind: &'static str| {
            let name = format!("{}/{}", course.slug, title.to_lowercase().replace(' ', "-"));
            Place::new(name, title, kind).with_facts(vec![course.title.clone()])
        };
        places.extend(Section::ALL.map(|section| place(section.long_name(), TAB)));
        places.extend(COURSE_SCREENS.iter().map(|(title, keywords, _)| place(title, PAGE).with_keywords(*keywords)));
    }
    for (course, materials) in &model.cache.materials {
        places.extend(materials.iter().map(|material| {
            let opened = format!("opened by {}", text::count(material.opened_count, "student"));
            Place::new(format!("{course}/{}", material.slug), &*material.title, MATERIAL).with_facts(vec![opened])
        }));
    }
    for (course, members) in &model.cache.people {
        places.extend(members.iter().map(|member| person_place(course, member)));
    }
    let admin_screens = if model.rights().admin { &ADMIN_SCREENS[..] } else { &[] };
    places.extend(SCREENS.iter().chain(admin_screens).map(|(name, title)| Place::new(*name, *title, SCREEN)));
    for (course, threads) in &model.cache.threads {
        places.extend(
            threads.iter().map(|it| Place::new(format!("{course}/{}", it.number), text::clean(&it.title), THREAD)),
        );
    }
    places
}

/// Opens the screen for a destination.
pub fn visit(place: &Place, cx: &mut Cx<'_>) {
    let (course, rest) = place.split();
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
        (PAGE, _) => {
            if let Some((.., open)) = COURSE_SCREENS.iter().find(|(title, ..)| *title == place.title) {
                open(course.to_owned(), cx);
            }
        }
        (MATERIAL, _) => {
            let mut materials = cx.model.cache.materials.get(course).into_iter().flatten();
            if let Some(material) = materials.find(|material| material.slug == rest).cloned() {
                cx.push(ReaderScreen::new(course, material));
            }
        }
        (STUDENT, _) => {
            let members = cx.model.cache.people.get(course).into_iter().flatten();
            let mut people = members.filter_map(|member| member.person.as_ref());
            if let Some(student) = people.find(|person| person.username == rest).cloned() {
                cx.push(StudentScreen::new(course, &student));
            }
        }
        (THREAD, _) => {
            let mut threads = cx.model.cache.threads.get(course).into_iter().flatten();
            if let Some(thread) = threads.find(|thread| rest.parse() == Ok(thread.number)).cloned() {
                cx.push(ThreadScreen::new(thread, Role::Staff));
            }
        }
        (PERSON, _) => cx.push(CourseScreen::new(course, Section::People)),
        (_, "to-grade") => {
            cx.push(waiting::list(cx.model.cache.home.as_ref().map(|home| &*home.courses).unwrap_or_default()));
        }
        (_, "notifications") => cx.push(ListScreen::new(NotificationList::default())),
        (_, "calendar") => cx.push(CalendarScreen::default()),
        (_, "courses") => cx.push(ListScreen::new(Courses)),
        (_, "accounts") => cx.push(accounts::screen::list()),
        (_, "audit") => cx.push(audit::screen::list("")),
        _ => cx.push(SearchScreen::new("")),
    }
}
