//! The destinations of the menu: courses, their tabs, assignments, materials, people and threads.

use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;
use lectern_tui_kit::place::{ASSIGNMENT, COURSE, PERSON, Place, STUDENT, TAB, THREAD};
use lectern_tui_kit::shared::SharedScreens as _;
use lectern_tui_kit::shared::courses::{self, CourseRow};
use lectern_tui_kit::shared::discussion::{Role, ThreadScreen};
use lectern_tui_kit::shared::material::ReaderScreen;
use lectern_tui_kit::text;

use crate::app::Job;
use crate::app::course_screen::{CourseScreen, Section};
use crate::app::model::Model;
use crate::app::program::{Cx, Instructor};
use crate::assignments::assignment;
use crate::people::roster;
use crate::people::roster::Roster;
use crate::people::student::screen::StudentScreen;
use crate::results::policy;
use crate::ui::{labels, records};

pub const QUIZ: &str = "quiz";
/// The tag of an assignment that staff can proctor: a quiz, or one with a time limit.
pub const PROCTORED: &str = "exam";
const MATERIAL: &str = "material";
/// The maximum number of courses whose people and materials the menu loads.
const MAX_COURSES: usize = 30;
/// How many of a course's latest threads the menu offers. The full-text search finds the others.
const MAX_THREADS: u32 = 50;

/// What the menu offers of a course.
#[derive(Clone, Debug, PartialEq)]
pub struct Directory {
    pub course: String,
}

impl Query for Directory {
    type Output = Contents;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let roster = Roster::of(&self.course);
        let materials = v1::ListMaterialsRequest::of(&self.course);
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
    let rows = cx.model.cache.home.as_ref().map_or_default(|home| courses::rows(home, false));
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

/// Returns an assignment's task, for the menu's preview.
pub fn preview(model: &Model, place: &Place) -> Option<String> {
    let (course, slug) = place.split();
    let assignments = model.cache.assignments.get(course)?;
    let assignment = assignments.iter().find(|it| place.kind == ASSIGNMENT && it.slug == slug)?;
    Some(assignment.settings.as_ref()?.description.clone())
}

fn assignment_place(course: &str, assignment: &v1::Assignment) -> Place {
    let (title, points) = assignment.settings.as_ref().map_or(("", 0), |it| (&*it.title, it.points_possible));
    let counts = assignment.counts.unwrap_or_default();
    let mut facts = vec![lectern_frontend::text::with_points(points)];
    if !records::is_on_paper(assignment) {
        facts.push(format!("{} of {} submitted", counts.submitted, counts.students));
    }
    facts.push(format!("{} to grade", counts.needs_grading));

    Place::new(format!("{course}/{}", assignment.slug), title, ASSIGNMENT)
        .with_state(if assignment::is_published(assignment) { "published" } else { "not published" })
        .with_tag(QUIZ, lectern_frontend::features::quizzes::quiz::is_quiz(assignment))
        .with_tag(PROCTORED, lectern_frontend::features::quizzes::quiz::has_clock(assignment))
        .with_facts(facts)
}

fn person_place(course: &str, member: &v1::Enrollment) -> Place {
    let (person, section) = (member.person.as_ref(), roster::section_of(member));
    let kind = if roster::has_page(member) { STUDENT } else { PERSON };
    let id = if member.sis_user_id.is_empty() { String::new() } else { format!("id {}", member.sis_user_id) };
    let facts = [labels::role(member.r#type()).to_owned(), section, id, member.email.clone()];
    Place::new(format!("{course}/{}", labels::username(person)), labels::name(person), kind)
        .with_id(person.map_or("", |it| &it.user_id))
        .with_tag(PERSON, true)
        .with_keywords(&*member.sis_user_id)
        .with_facts(facts.into_iter().filter(|fact| !fact.is_empty()).collect())
}

/// Lists all destinations: courses with their assignments, tabs, materials, people and threads.
pub fn all(model: &Model) -> Vec<Place> {
    let courses = model.cache.home.as_ref().map_or_default(|home| &*home.courses);
    let mut places: Vec<Place> =
        courses.iter().map(|course| Place::new(&*course.slug, &*course.title, COURSE)).collect();
    for (course, assignments) in &model.cache.assignments {
        places.extend(assignments.iter().map(|assignment| assignment_place(course, assignment)));
    }
    for course in courses {
        let tab = |title: &str| {
            let name = format!("{}/{}", course.slug, title.to_lowercase());
            Place::new(name, title, TAB).with_facts(vec![course.title.clone()])
        };
        places.extend(Section::ALL.map(|section| tab(section.long_name())));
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
    match place.kind {
        ASSIGNMENT => Instructor::open_assignment(cx, course, rest),
        COURSE => cx.push(CourseScreen::new(course, Section::Assignments)),
        TAB => {
            let section = Section::ALL.into_iter().find(|section| section.long_name().to_lowercase() == rest);
            cx.push(CourseScreen::new(course, section.unwrap_or(Section::Assignments)));
        }
        MATERIAL => {
            let mut materials = cx.model.cache.materials.get(course).into_iter().flatten();
            if let Some(material) = materials.find(|material| material.slug == rest).cloned() {
                cx.push(ReaderScreen::new(course, material));
            }
        }
        STUDENT => {
            let members = cx.model.cache.people.get(course).into_iter().flatten();
            let mut people = members.filter_map(|member| member.person.as_ref());
            if let Some(student) = people.find(|person| person.username == rest).cloned() {
                cx.push(StudentScreen::new(course, &student));
            }
        }
        THREAD => {
            let mut threads = cx.model.cache.threads.get(course).into_iter().flatten();
            if let Some(thread) = threads.find(|thread| rest.parse() == Ok(thread.number)).cloned() {
                cx.push(ThreadScreen::new(thread, Role::Staff));
            }
        }
        _ => cx.push(CourseScreen::new(course, Section::People)),
    }
}
