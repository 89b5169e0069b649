//! The people and courses that every term starts with.

use std::collections::BTreeMap;

use lectern_lms::testing::{World, with_messages};
use lectern_proto::POINT;
use lectern_proto::internal::v1::{command::Body, outcome};
use lectern_proto::v1::{AccountRights, CourseState, EnrollmentType, SubmissionType};

use crate::tables::Tables;
use crate::term::Term;

/// A username or an assignment's slug.
pub(crate) type Name = &'static str;

pub(crate) const COURSE: Name = "cs101";
/// A second course. It shares a student and an assignment's slug with the first, and nothing may change it.
pub(crate) const OTHER_COURSE: Name = "hist1";
pub(crate) const TEAM_SET: Name = "pairs";
pub(crate) const SECTIONS: [Name; 2] = ["A", "B"];

pub(crate) const INSTRUCTOR: Name = "ines";
pub(crate) const TA: Name = "tom";
/// A teaching assistant who is limited to section A.
pub(crate) const LIMITED_TA: Name = "lia";
pub(crate) const ADMIN: Name = "root";
pub(crate) const RUNNER: Name = "robin";
pub(crate) const TUTOR: Name = "tutor";
/// A student who is not enrolled at first.
pub(crate) const LATECOMER: Name = "gus";
/// The first three start in section A, and the next three in section B.
pub(crate) const STUDENTS: [Name; 7] = ["ada", "bob", "cy", "dee", "eli", "fay", LATECOMER];
/// Accounts that may change no work or grade. Otto teaches the other course, and Eve takes it.
pub(crate) const OUTSIDERS: [Name; 4] = ["otto", "eve", TUTOR, RUNNER];

pub(crate) const HOUR_MS: i64 = 3_600_000;
pub(crate) const DAY_MS: i64 = 24 * HOUR_MS;

/// The ids that stay the same throughout a term.
pub(crate) struct Ids {
    pub course: String,
    pub other_course: String,
    pub users: BTreeMap<Name, String>,
}

impl Ids {
    pub fn student(&self, user_id: &str) -> Option<Name> {
        STUDENTS.into_iter().find(|name| self.users[name] == user_id)
    }
}

pub(crate) fn everybody() -> Vec<Name> {
    [&[INSTRUCTOR, TA, LIMITED_TA, ADMIN][..], &STUDENTS, &OUTSIDERS].concat()
}

pub(crate) fn student(name: &str) -> Option<Name> {
    STUDENTS.into_iter().find(|it| *it == name)
}

/// Returns a term in which the class is enrolled, and has no coursework yet.
pub(crate) fn first_day() -> Term {
    thread_local!(static FIRST_DAY: Term = enroll());
    FIRST_DAY.with(Term::clone)
}

fn enroll() -> Term {
    let mut world = World::new();
    let mut users = BTreeMap::new();
    for name in everybody() {
        let rights =
            AccountRights { admin: name == ADMIN, runner: name == RUNNER, tutor: name == TUTOR, ..Default::default() };
        users.insert(name, world.person(name, rights));
    }
    let mut run = |who, body| {
        if let Some(outcome::Result::Refusal(refusal)) = world.run_with_key(who, "", body).result {
            panic!("the class can't be set up: {}", with_messages(refusal).message);
        }
    };
    for (slug, instructor) in [(COURSE, INSTRUCTOR), (OTHER_COURSE, "otto")] {
        let course = message!(CreateCourseRequest {
            slug,
            code: slug,
            title: slug,
            term: "Autumn",
            time_zone: "UTC",
            instructor
        });
        run(ADMIN, Body::CreateCourse(course));
        run(instructor, command!(UpdateCourse { course: slug, state: CourseState::Available as i32 }));
    }
    for (at, user) in STUDENTS.into_iter().take(6).enumerate() {
        run(INSTRUCTOR, command!(Enroll { user, r#type: EnrollmentType::Student, section: SECTIONS[at / 3] }));
    }
    let only_sections = message!(SectionLimit { sections: [SECTIONS[0].to_owned()] });
    run(INSTRUCTOR, command!(Enroll { user: LIMITED_TA, r#type: EnrollmentType::Ta, only_sections }));
    run(INSTRUCTOR, command!(Enroll { user: TA, r#type: EnrollmentType::Ta }));

    let course = OTHER_COURSE;
    let submission_types = [SubmissionType::Text as i32];
    let settings =
        message!(AssignmentSettings { title: "Sources", points_possible: POINT, published: true, submission_types });
    run("otto", command!(CreateAssignment { course, slug: "hw-loops", settings }));
    for user in ["eve", "ada"] {
        run("otto", command!(Enroll { course, user, r#type: EnrollmentType::Student }));
        run(user, command!(Submit { course, assignment: "hw-loops", text: "history" }));
        run("otto", command!(SetGrade { course, assignment: "hw-loops", user, score: POINT, attempt: 1_u32 }));
    }
    let id = |slug| lectern_lms::lookup::course(&world.store, slug).ok().flatten().expect("it was created").course_id;
    let ids = Ids { course: id(COURSE), other_course: id(OTHER_COURSE), users };
    Term::new(Tables::copy_of(&world.store), ids, world.now_ms, world.index)
}
