//! Generates a school's historical data: courses from past years, with their students' submissions.

use lectern_client::v1;
use lectern_proto::internal::v1::command::Body;

use crate::BenchResult;
use crate::caller::TEXT_BYTES;
use crate::seeder::{Actor, Seeder, actor};

const COURSES: u32 = 20;
const STUDENTS: u32 = 500;
/// The number of assignments per course. Once every student has submitted to every assignment, further submissions are
/// resubmissions.
const ASSIGNMENTS: u32 = 10;

/// Writes the past courses, their students and the given number of submissions into the state.
pub fn write(stock: &mut Seeder, admin: &Actor, submissions: u32) -> BenchResult<()> {
    let courses: Vec<String> = (1..=COURSES).map(|number| format!("past{number:02}")).collect();
    for course in &courses {
        stock.apply(course_commands(course).map(|body| (admin.clone(), body)))?;
    }
    let students = stock.add_students(admin, &courses, "past", STUDENTS as usize)?;
    let students: Vec<Actor> = students.iter().map(|student| actor(&student.token)).collect::<BenchResult<_>>()?;
    stock.apply((0..submissions).map(|number| {
        let (student, course) = (number % STUDENTS, number / STUDENTS % COURSES);
        let assignment = number / STUDENTS / COURSES % ASSIGNMENTS;
        let request = v1::SubmitRequest {
            course: courses[course as usize].clone(),
            assignment: slug(assignment),
            text: text(number),
            ..Default::default()
        };
        (students[student as usize].clone(), Body::Submit(request))
    }))
}

/// Returns the commands that create and publish a course with its assignments.
fn course_commands(course: &str) -> impl Iterator<Item = Body> {
    let (course_slug, title) = (course.to_owned(), format!("What was taught in {course}"));
    let create = v1::CreateCourseRequest { slug: course_slug.clone(), title, ..Default::default() };
    let publish = v1::UpdateCourseRequest { course: course_slug.clone(), ..Default::default() };
    let publish = v1::UpdateCourseRequest { state: Some(v1::CourseState::Available.into()), ..publish };
    let assignments = (0..ASSIGNMENTS).map(move |number| {
        let settings = v1::AssignmentSettings {
            title: format!("Homework {number}"),
            points_possible: lectern_proto::POINT,
            submission_types: vec![v1::SubmissionType::Text.into()],
            published: true,
            ..Default::default()
        };
        let (course, slug) = (course_slug.clone(), slug(number));
        Body::CreateAssignment(v1::CreateAssignmentRequest {
            course,
            slug,
            settings: Some(settings),
            ..Default::default()
        })
    });
    [Body::CreateCourse(create), Body::UpdateCourse(publish)].into_iter().chain(assignments)
}

fn slug(assignment: u32) -> String {
    format!("hw{assignment}")
}

/// Returns a pseudorandom text of the same size as the workload's submissions. The text barely compresses, which
/// matters because the benchmark measures disk usage.
fn text(number: u32) -> String {
    const LETTERS: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789 .";
    let mut bytes = [0; TEXT_BYTES];
    blake3::Hasher::new().update(&number.to_be_bytes()).finalize_xof().fill(&mut bytes);
    bytes.iter().map(|byte| char::from(LETTERS[usize::from(byte % 64)])).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn texts_are_unique_with_fixed_size() {
        assert_eq!(text(1).len(), TEXT_BYTES);
        assert_ne!(text(1), text(2));
    }
}
