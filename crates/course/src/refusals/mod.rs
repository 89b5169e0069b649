//! Predicts which parts of a valid course the server would refuse, so that applying a folder doesn't stop halfway.
//!
//! These rules mirror the validation in `server/lms`. Unlike those in `check.rs`, they don't make a course unreadable:
//! the server checks a part only when it is written, so a stored course can break them after later edits.

mod coursework;
mod policy;
mod quizzes;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::fmt::Display;

use lectern_proto::{DEFAULT_COURSE_QUOTA, POINT};

use crate::check::MAX_TITLE_BYTES;
use crate::course::Course;
use crate::parts::{Fault, Kind, PartId, Parts};

const DAY_SECONDS: u32 = 24 * 60 * 60;
const MAX_POINTS: i64 = 1_000_000 * POINT;
const MAX_TOPICS: usize = 20;
const MAX_TEAM_SIZE: u32 = 30;
const MAX_TUTOR_NOTES_BYTES: usize = 2_000;
/// The limit for an option, its feedback, a saved comment and a description in a rubric.
const MAX_SHORT_TEXT_BYTES: usize = 4 * 1024;
const MAX_PARTS: [(Kind, usize); 8] = [
    (Kind::Section, 200),
    (Kind::TeamSet, 50),
    (Kind::Allowance, 20),
    (Kind::Group, 50),
    (Kind::Module, 500),
    (Kind::Question, 10_000),
    (Kind::Assignment, 1_000),
    (Kind::Comment, 500),
];

/// Returns what the server would refuse in a normalized course, whose parts are `parts`.
pub(crate) fn predict(course: &Course, parts: &Parts) -> Vec<Fault> {
    let mut rules = Rules { course, faults: Vec::new(), part: PartId::single(Kind::Course) };
    rules.general();
    rules.policy();
    rules.coursework();
    rules.questions_and_quizzes();

    for (kind, limit) in MAX_PARTS {
        if let Some(extra) = parts.of_kind(kind).nth(limit) {
            let message = format!("{} is one too many; a course can have {limit}", extra.id);
            rules.faults.push(Fault::new(&extra.id, "", message));
        }
    }
    rules.faults
}

struct Rules<'a> {
    course: &'a Course,
    faults: Vec<Fault>,
    /// The part that new faults belong to.
    part: PartId,
}

impl Rules<'_> {
    fn require(&mut self, holds: bool, field: &str, message: impl Into<String>) {
        if !holds {
            self.faults.push(Fault::new(&self.part, field, message));
        }
    }

    fn at_most<T: Copy + Display + PartialOrd>(&mut self, field: &str, value: T, limit: T, unit: &str) {
        self.require(value <= limit, field, format!("{value} {unit} are too many; the limit is {limit}"));
    }

    fn points(&mut self, field: &str, points: i64) {
        self.require((0..=MAX_POINTS).contains(&points), field, "points must be from 0 to 1,000,000");
    }

    fn line(&mut self, field: &str, text: &str, name: &str) {
        let fits = (1..=MAX_TITLE_BYTES).contains(&text.trim().len()) && !text.trim().contains(char::is_control);
        self.require(fits, field, format!("{name} must be one line of 1 to {MAX_TITLE_BYTES} bytes"));
    }

    fn topics(&mut self, topics: &[String]) {
        self.at_most("topics", topics.len(), MAX_TOPICS, "topics");
        for topic in topics {
            self.line("topics", topic, "a topic");
        }
    }

    fn distinct<T: Display + Ord>(&mut self, field: &str, values: impl IntoIterator<Item = T>, name: &str) {
        let mut seen: BTreeSet<T> = BTreeSet::new();
        for value in values {
            self.require(!seen.contains(&value), field, format!("the {name} `{value}` occurs twice"));
            seen.insert(value);
        }
    }

    fn general(&mut self) {
        let course = self.course;
        let about = &course.about;
        self.at_most("code", about.code.len(), MAX_TITLE_BYTES, "bytes");
        self.at_most("term", about.term.len(), MAX_TITLE_BYTES, "bytes");
        self.at_most("tutor_notes", about.tutor_notes.len(), MAX_TUTOR_NOTES_BYTES, "bytes");
        self.at_most("grace_seconds", about.grace_seconds.unwrap_or(0), DAY_SECONDS, "seconds");
        let quota = about.course_quota_bytes.unwrap_or(DEFAULT_COURSE_QUOTA);
        self.at_most("student_quota_bytes", about.student_quota_bytes.unwrap_or(0), quota, "bytes");

        for section in &course.sections {
            self.part = PartId::new(Kind::Section, &section.name);
            self.line("", &section.name, "a section's name");
        }
        for set in &course.team_sets {
            self.part = PartId::new(Kind::TeamSet, &set.name);
            self.at_most("max_size", set.max_size, MAX_TEAM_SIZE, "members");
        }
        for comment in &course.comments {
            self.part = PartId::of_comment(&comment.text);
            self.require(!comment.text.is_empty(), "", "a saved comment is empty");
            self.at_most("", comment.text.len(), MAX_SHORT_TEXT_BYTES, "bytes in a saved comment");
        }
    }
}
