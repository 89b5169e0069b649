//! Measures how long the instructor program takes to open a large course's gradebook.

use std::time::{Duration, Instant};

use lectern_client::v1;
use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_tests::{Class, load};

use crate::BenchResult;
use crate::caller::COURSE;
use crate::seeder::{Seeder, actor};

/// For each assignment, one in this many students has a grade. The others are ungraded.
const GRADED_ONE_IN: u32 = 10;
/// How many times the gradebook is opened. The median time is reported.
const RUNS: usize = 5;
/// The prefix of the generated students' names.
pub const PREFIX: &str = "pupil";
/// The student in the gradebook's first row.
const FIRST_STUDENT: &str = "Ada Lovelace";

/// Enrols the students, creates the assignments and adds grades.
pub fn fill(class: &mut Class, students: u32, assignments: u32) -> BenchResult<()> {
    let admin = load::client(&class.admin, &class.cluster.endpoints());
    let admin = actor(admin.options().token.as_ref().ok_or("the administrator is signed in")?)?;
    let mut stock = Seeder::open(&mut class.cluster)?;
    let people = stock.add_students(&admin, &[COURSE.into()], PREFIX, students as usize)?;
    stock.apply((0..assignments).map(|number| (admin.clone(), assignment(number))))?;
    let grades = (0..assignments).flat_map(|number| {
        let graded = people.iter().skip((number % GRADED_ONE_IN) as usize).step_by(GRADED_ONE_IN as usize);
        graded.map(move |person| (slug(number), person.username.clone()))
    });
    stock.apply(grades.map(|(assignment, user)| {
        let score = i64::from(u32::try_from(user.len()).unwrap_or_default()) * POINT;
        let grade = v1::SetGradeRequest { course: COURSE.into(), assignment, user, score, ..Default::default() };
        (admin.clone(), Body::SetGrade(grade))
    }))?;
    stock.close(&class.cluster)?;
    class.cluster.start_all();
    class.cluster.await_caught_up();
    Ok(())
}

fn slug(assignment: u32) -> String {
    format!("hw{assignment}")
}

fn assignment(number: u32) -> Body {
    let settings = v1::AssignmentSettings {
        title: format!("Homework {number}"),
        points_possible: 100 * POINT,
        submission_types: vec![v1::SubmissionType::Text.into()],
        published: true,
        ..Default::default()
    };
    let (course, slug) = (COURSE.into(), slug(number));
    Body::CreateAssignment(v1::CreateAssignmentRequest { course, slug, settings: Some(settings), ..Default::default() })
}

/// Returns the median time from pressing the gradebook key until the first students are on screen.
pub fn open(class: &Class) -> BenchResult<Duration> {
    let mut spans = Vec::new();
    for _ in 0..RUNS {
        let mut terminal = class.instructor.full_screen().size(120, 40).start();
        terminal.wait_for(COURSE);
        terminal.keys("enter");
        terminal.wait_for("Homework");
        let pressed = Instant::now();
        terminal.keys(GRADEBOOK_KEY);
        terminal.wait_for(FIRST_STUDENT);
        spans.push(pressed.elapsed());
    }
    spans.sort_unstable();
    spans.get(RUNS / 2).copied().ok_or_else(|| "it was never opened".into())
}

/// The key that opens the course's gradebook.
const GRADEBOOK_KEY: &str = "6";
