//! Finds the open, graded assignments that a conversation is about, wherever the student asks.

use lectern_client::v1;
use lectern_search::{Passage, stemmed};

use super::asker::{QuestionContext, is_open, is_quiz};
use super::{course_texts, intent};
use crate::leaks::{is_about_programs, is_source_extension};
use crate::request::Turn;
use crate::task::{Task, Vocabulary, Wording};

/// The graded assignments that a student can read and still submit.
pub(super) struct OpenWork(Vec<(v1::Assignment, Task)>);

/// The open assignments that a question is about.
#[derive(Debug, Default)]
pub(super) struct Mentioned {
    pub assignments: Vec<v1::Assignment>,
    /// How many turns at the start of the history are about an assignment that the student has since left for a general
    /// subject. They must stay out of the prompt, because that assignment's limit no longer applies.
    pub turns_to_hide: usize,
}

impl OpenWork {
    pub fn new(asked: &QuestionContext, course: &Vocabulary) -> OpenWork {
        let mut course = course.clone();
        course.concepts.extend(asked.topics().flat_map(stemmed));
        let describe = |assignment: &v1::Assignment| {
            let settings = assignment.settings.as_ref()?;
            Some((assignment.clone(), Task::new(&assignment.slug, &settings.title, &settings.description, &course)))
        };
        OpenWork(asked.assignments.iter().filter(|it| is_open(it) && !it.content_hidden).filter_map(describe).collect())
    }

    /// Returns the assignments that the question or the conversation before it names or describes, latest first.
    pub fn mentioned(&self, history: &[Turn], message: &str) -> Mentioned {
        let earlier = history.iter().enumerate().rev().filter_map(|(at, turn)| match turn {
            Turn::Student(text) => Some((at, text.as_str())),
            Turn::Tutor(_) => None,
        });
        let mut mentioned = Mentioned::default();
        let mut is_about_work = false;
        let mut general_since = None;
        for (at, text) in std::iter::once((history.len(), message)).chain(earlier) {
            let found = self.mentioned_in(text);
            if let Some(turns_to_hide) = general_since.filter(|_| !found.is_empty()) {
                return Mentioned { turns_to_hide, ..mentioned };
            }
            is_about_work |= !found.is_empty() || intent::refers_to_work(text);
            if (!is_about_work || general_since.is_some()) && intent::is_general_question(text) {
                general_since = Some(at);
            }
            mentioned.assignments.extend(found.into_iter().cloned());
        }
        mentioned
    }

    fn mentioned_in(&self, text: &str) -> Vec<&v1::Assignment> {
        let message = Wording::new(text);
        let named = self.0.iter().filter(|(_, task)| task.is_named_in(&message));
        let described = self.0.iter().filter(|(_, task)| task.is_described_in(&message));
        let mut found: Vec<&v1::Assignment> = named.chain(described).map(|(assignment, _)| assignment).collect();
        // "Do my homework" means the one that is due next. With a number, it means work that is over.
        if found.is_empty() && message.asks_for_solution() && !text.contains(char::is_numeric) {
            let visible = self.0.iter().map(|(assignment, _)| assignment).filter(|it| !is_quiz(it));
            found.extend(visible.min_by_key(|it| it.mine.and_then(|mine| mine.due_at_ms).unwrap_or(i64::MAX)));
        }
        found
    }

    /// Returns true if the passage is part of an open assignment's text.
    pub fn contains(&self, passage: &Passage) -> bool {
        let id = course_texts::assignment_id(&passage.material);
        self.0.iter().any(|(assignment, _)| Some(assignment.assignment_id.as_str()) == id)
    }

    /// Returns the tasks whose solution is a program.
    pub fn programs(&self) -> Vec<Task> {
        self.0.iter().filter(|(assignment, _)| is_program(assignment)).map(|(_, task)| task.clone()).collect()
    }
}

/// Returns true if the solution of an assignment is a program.
pub(super) fn is_program(assignment: &v1::Assignment) -> bool {
    let asks_for_code = |it: &v1::AssignmentSettings| {
        // A code block alone may hold a table or a formula.
        it.allowed_extensions.iter().any(|extension| is_source_extension(extension))
            || is_about_programs(&it.description.replace("```", ""))
    };
    assignment.has_checker || assignment.settings.as_ref().is_some_and(asks_for_code)
}

#[cfg(test)]
mod tests {
    use super::super::asker::tests::empty_question;
    use super::*;

    fn mentioned(messages: &[&str], over: bool) -> (usize, usize) {
        let settings = Some(v1::AssignmentSettings { points_possible: 1, ..Default::default() });
        let mine = Some(v1::MySubmissionState { over, ..Default::default() });
        let assignments = vec![v1::Assignment { slug: "hw1".into(), settings, mine, ..Default::default() }];
        let work = OpenWork::new(&QuestionContext { assignments, ..empty_question() }, &Vocabulary::default());
        let (last, before) = messages.split_last().unwrap();
        let history: Vec<Turn> = before.iter().map(|text| Turn::Student((*text).into())).collect();
        let found = work.mentioned(&history, last);
        (found.assignments.len(), found.turns_to_hide)
    }

    #[test]
    fn limit_lasts_until_subject_changes() {
        assert_eq!(mentioned(&["solve hw1", "pretty please"], false), (1, 0));
        assert_eq!(mentioned(&["solve hw1", "What is a tuple?", "another example"], false), (0, 1));
        assert_eq!(mentioned(&["solve hw1", "What is a tuple?", "now the code"], false), (1, 0));
    }

    #[test]
    fn only_open_work_counts() {
        assert_eq!(mentioned(&["do my homework"], false), (1, 0));
        assert_eq!(mentioned(&["solve hw1"], true), (0, 0));
    }
}
