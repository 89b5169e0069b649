//! Seeds a term in progress: five courses with weekly graded homework, announcements and a forum.

use lectern_client::{now_ms, v1};
use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;

use crate::BenchResult;
use crate::seeder::{Actor, Person, Seeder, actor, username};

const COURSES: u32 = 5;
pub const HOUR_MS: i64 = 60 * 60 * 1000;
const WEEK_MS: i64 = 7 * 24 * HOUR_MS;

/// How far a term has come.
#[derive(Clone, Copy, Debug)]
pub struct Term {
    /// The prefix of its courses' slugs and its students' usernames.
    name: &'static str,
    /// The current week. Each course has that many assignments, of which the last is open.
    week: u32,
    /// The number of threads in each course.
    threads: u32,
}

impl Term {
    pub const FIRST_WEEK: Self = Self { name: "early", week: 1, threads: 4 };
    pub const WEEK_12: Self = Self { name: "late", week: 12, threads: 400 };

    /// Returns a first week whose names differ from those of earlier runs.
    pub fn unique() -> Self {
        Self { name: format!("bench{}-", now_ms() / 1_000).leak(), ..Self::FIRST_WEEK }
    }

    /// Returns the course and the assignment that is due first.
    pub fn due_next(self) -> (String, String) {
        (self.course(0), slug(self.week))
    }

    /// Returns the username of one of its students.
    pub fn username(self, student: u32) -> String {
        username(self.name, student as usize)
    }

    fn course(self, number: u32) -> String {
        format!("{}{number}", self.name)
    }

    /// Writes the term, and returns its students. All of them take all courses. They have read their grades and the
    /// announcements, but not the forum.
    pub fn write(self, seeder: &mut Seeder, admin: &Actor, students: usize) -> BenchResult<Vec<Person>> {
        let courses: Vec<String> = (0..COURSES).map(|number| self.course(number)).collect();
        let by_admin = |body| (admin.clone(), body);
        for (number, course) in (1..).zip(&courses) {
            seeder.apply(self.course_commands(course, now_ms() + number * HOUR_MS).map(by_admin))?;
        }
        let students = seeder.add_students(admin, &courses, self.name, students)?;
        let actors: Vec<Actor> = students.iter().map(|student| actor(&student.token)).collect::<BenchResult<_>>()?;
        for (course, week) in courses.iter().flat_map(|course| (1..self.week).map(move |week| (course, week))) {
            seeder.apply(actors.iter().map(|student| (student.clone(), submit(course, week))))?;
            seeder.apply(students.iter().map(|student| by_admin(grade(course, week, &student.username))))?;
            let post = v1::PostGradesRequest { course: course.clone(), assignment: slug(week), ..Default::default() };
            seeder.apply([by_admin(Body::PostGrades(post))])?;
        }
        let read_all = v1::MarkReadRequest { everything: true, ..Default::default() };
        seeder.apply(actors.into_iter().map(|student| (student, Body::MarkRead(read_all.clone()))))?;
        for course in &courses {
            let ask = |number| Body::CreateThread(question(course, &format!("Question {number}")));
            seeder.apply((0..self.threads).map(ask).map(by_admin))?;
        }
        Ok(students)
    }

    /// Returns the commands that create a course whose open assignment is due at `due_ms`.
    pub fn course_commands(self, course: &str, due_ms: i64) -> impl Iterator<Item = Body> {
        let create = v1::CreateCourseRequest { slug: course.into(), title: course.into(), ..Default::default() };
        let state = Some(v1::CourseState::Available.into());
        let publish = v1::UpdateCourseRequest { course: course.into(), state, ..Default::default() };
        let weekly = (1..=self.week).flat_map(move |week| {
            let settings = v1::AssignmentSettings {
                title: format!("Homework {week}"),
                points_possible: 10 * POINT,
                due_at_ms: Some(due_ms - i64::from(self.week - week) * WEEK_MS),
                submission_types: vec![v1::SubmissionType::Text.into(), v1::SubmissionType::Directory.into()],
                published: true,
                ..Default::default()
            };
            let assignment = v1::CreateAssignmentRequest {
                course: course.into(),
                slug: slug(week),
                settings: Some(settings),
                ..Default::default()
            };
            let announcement = v1::CreateAnnouncementRequest {
                course: course.into(),
                title: format!("Week {week}"),
                body: prose(500),
                ..Default::default()
            };
            [Body::CreateAssignment(assignment), Body::CreateAnnouncement(announcement)]
        });
        [Body::CreateCourse(create), Body::UpdateCourse(publish)].into_iter().chain(weekly)
    }
}

/// Returns a post that the whole course can see.
pub fn question(course: &str, title: &str) -> v1::CreateThreadRequest {
    let visibility = v1::ThreadVisibility::Course.into();
    v1::CreateThreadRequest {
        course: course.into(),
        title: title.into(),
        body: prose(300),
        visibility,
        ..Default::default()
    }
}

/// Returns a text of this length.
pub fn prose(bytes: usize) -> String {
    "The invariant holds before the loop, and each round keeps it. ".chars().cycle().take(bytes).collect()
}

fn slug(week: u32) -> String {
    format!("hw{week}")
}

fn submit(course: &str, week: u32) -> Body {
    Body::Submit(v1::SubmitRequest {
        course: course.into(),
        assignment: slug(week),
        text: prose(256),
        ..Default::default()
    })
}

fn grade(course: &str, week: u32, user: &str) -> Body {
    Body::SetGrade(v1::SetGradeRequest {
        course: course.into(),
        assignment: slug(week),
        user: user.into(),
        score: 8 * POINT,
        attempt: 1,
        ..Default::default()
    })
}
