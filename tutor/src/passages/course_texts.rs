//! The texts that the tutor searches besides a course's materials: the syllabus, assignment descriptions, announcements
//! and staff answers.

use lectern_client::v1;
use lectern_search::{Page, Section};

use super::sections;

/// A text's id in the search index starts with a prefix that says what kind of text it is.
const ASSIGNMENT_PREFIX: &str = "assignment ";
const SYLLABUS_PREFIX: &str = "syllabus ";
const STAFF_ANSWER_PREFIX: &str = "thread ";

/// The syllabus, an assignment's description, an announcement or a staff answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct CourseText {
    /// The text's id in the search index.
    pub id: String,
    /// The name under which the text is cited.
    pub title: String,
    /// The Markdown source. `None` if the assignment hasn't opened for this student yet.
    pub text: Option<String>,
    /// The question that a staff answer replies to. It is searchable, but isn't used as a source because a student
    /// wrote it.
    pub question: Option<String>,
}

/// Returns true if `id`, an id from the search index, belongs to a staff answer.
pub(crate) fn is_staff_answer(id: &str) -> bool {
    id.starts_with(STAFF_ANSWER_PREFIX)
}

pub(crate) fn is_syllabus(id: &str) -> bool {
    id.starts_with(SYLLABUS_PREFIX)
}

/// Returns true if an id from the search index belongs to a material. Only those have no prefix.
pub(crate) fn is_material(id: &str) -> bool {
    !id.contains(' ')
}

/// Returns the assignment's id if an id from the search index belongs to an assignment.
pub(crate) fn assignment_id(id: &str) -> Option<&str> {
    id.strip_prefix(ASSIGNMENT_PREFIX)
}

impl CourseText {
    /// Returns the course's syllabus and assignment descriptions, as the student sees them.
    pub fn all(course: &v1::Course, assignments: &[v1::Assignment]) -> Vec<CourseText> {
        let syllabus =
            Self::new(format!("{SYLLABUS_PREFIX}{}", course.course_id), "Syllabus".into(), course.syllabus.clone());
        let assignment = |assignment: &v1::Assignment| {
            let settings = assignment.settings.clone().unwrap_or_default();
            CourseText {
                id: format!("{ASSIGNMENT_PREFIX}{}", assignment.assignment_id),
                title: settings.title,
                text: (!assignment.content_hidden).then_some(settings.description),
                question: None,
            }
        };
        std::iter::once(syllabus).chain(assignments.iter().map(assignment)).collect()
    }

    /// Converts an announcement to a searchable text. It is cited with its date, because announcements go out of date.
    pub fn announcement(announcement: &v1::Announcement, day: &str) -> CourseText {
        let text = format!("# {}\n\n{}", announcement.title, announcement.body);
        Self::new(format!("announcement {}", announcement.announcement_id), format!("Announcement of {day}"), text)
    }

    /// Converts an answer in a public thread to a searchable text. The answer was written or endorsed by the staff.
    pub fn staff_answer(course: &v1::Course, answer: v1::StaffAnswer) -> CourseText {
        CourseText {
            id: format!("{STAFF_ANSWER_PREFIX}{} {}", course.course_id, answer.number),
            title: format!("Staff-approved answer in {}/{}", course.slug, answer.number),
            text: Some(answer.answer),
            question: Some(answer.question),
        }
    }

    fn new(id: String, title: String, text: String) -> CourseText {
        CourseText { id, title, text: Some(text), question: None }
    }

    pub fn is_assignment(&self) -> bool {
        self.id.starts_with(ASSIGNMENT_PREFIX)
    }

    /// Returns a digest of the content, or `None` if the student can't read the text yet.
    pub fn digest(&self) -> Option<Vec<u8>> {
        let mut hasher = blake3::Hasher::new();
        hasher.update(self.text.as_ref()?.as_bytes()).update(self.question.as_deref().unwrap_or_default().as_bytes());
        Some(hasher.finalize().as_bytes().to_vec())
    }

    /// Splits the text into sections.
    pub fn sections(&self) -> Vec<Section> {
        // These texts have no page numbers.
        let pages = vec![Page { number: 0, text: self.text.clone().unwrap_or_default() }];
        if let Some(question) = &self.question {
            return vec![Section { title: question.clone(), pages }];
        }
        let mut sections = sections::split_markdown(&self.title, &pages);
        // Prefix each section's title with the title of the whole text. A search for `homework 2` then also finds that
        // homework's section `1. Collatz`.
        for section in sections.iter_mut().filter(|section| section.title != self.title) {
            section.title = format!("{}: {}", self.title, section.title);
        }
        sections
    }
}
