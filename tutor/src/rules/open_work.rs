//! Finds the open, graded assignments that a conversation is about, wherever the student asks.

use lectern_client::v1;
use lectern_diagnosis::TestQuestion;
use lectern_search::{Passage, content_words, stemmed};

use super::context::{QuestionContext, is_open, is_quiz};
use super::{intent, situation};
use crate::answer::leaks::{OpenTasks, is_about_programs};
use crate::model::request::Turn;
use crate::passages::course_texts;
use crate::task::{Task, Vocabulary, Wording, is_source_extension};

type Entry = (v1::Assignment, Task);

/// The graded assignments that a student can read and still submit.
pub(crate) struct OpenWork {
    tasks: Vec<Entry>,
    course: Vocabulary,
}

/// The open assignments that a question is about.
#[derive(Debug, Default)]
struct Mentioned {
    assignments: Vec<v1::Assignment>,
    /// How many turns at the start of the history are about an assignment that the student has since left for a general
    /// subject. They must stay out of the prompt, because that assignment's limit no longer applies.
    turns_to_hide: usize,
}

impl OpenWork {
    pub fn new(asked: &QuestionContext, course: &Vocabulary) -> OpenWork {
        let mut course = course.clone();
        course.concepts.extend(asked.topics().flat_map(stemmed));
        let describe = |assignment: &v1::Assignment| {
            let settings = assignment.settings.as_ref()?;
            Some((assignment.clone(), Task::new(&assignment.slug, &settings.title, &settings.description, &course)))
        };
        let tasks =
            asked.assignments.iter().filter(|it| is_open(it) && !it.content_hidden).filter_map(describe).collect();
        OpenWork { tasks, course }
    }

    /// Returns the assignments that set the limit for `asked`, and removes the turns about work that it has left.
    ///
    /// A request for a general example also leaves the thread's own assignment, unless the student has pasted a task
    /// (`quotes_work`). The model then reads no more than it would in a new chat.
    pub fn apply_to(&self, asked: &mut QuestionContext, quotes_work: bool) -> Vec<v1::Assignment> {
        let mut mentioned = self.mentioned(asked);
        if let Some(turns_to_hide) = self.start_of_digression(asked).filter(|_| !quotes_work) {
            asked.assignment = None;
            mentioned = Mentioned { assignments: Vec::new(), turns_to_hide };
        }
        if asked.assignment.is_none() {
            asked.asks_again |= mentioned.turns_to_hide > 0;
            asked.history.drain(..mentioned.turns_to_hide);
        }
        mentioned.assignments
    }

    /// If the thread of a programming task has turned to a general example, returns the turn at which it did.
    ///
    /// In such a thread, a message is about the task unless it clearly isn't. Other kinds of work are never left,
    /// because only code can be compared with the task.
    fn start_of_digression(&self, asked: &QuestionContext) -> Option<usize> {
        let own = asked.assignment.as_ref().filter(|it| is_program(it) && !is_quiz(it))?;
        let (_, task) = self.tasks.iter().find(|(it, _)| it.slug == own.slug)?;
        let mut start = None;
        for (at, original) in student_turns(asked) {
            let text = asked.in_english(original);
            let is_about_work = intent::refers_to_work(text)
                || intent::refers_to_work(original)
                || task.shares_word_with(&Wording::new(text))
                || TestQuestion::parse(original).is_some()
                || !self.mentioned_in_either(asked, original, text).is_empty();
            let wants_example = intent::wants_example(text)
                && intent::is_general_question(text)
                && content_words(text).iter().any(|stem| self.course.has(stem));
            if is_about_work {
                start = None;
            } else if wants_example || intent::changes_subject(text) {
                start.get_or_insert(at);
            } else if !intent::stays_with_answer(text) {
                start = None;
            }
        }
        start
    }

    /// Returns the assignments that the question or the conversation before it names or describes, latest first.
    fn mentioned(&self, asked: &QuestionContext) -> Mentioned {
        let mut seen: Vec<&Entry> = Vec::new();
        let mut general_since = None;
        for (at, original) in student_turns(asked) {
            let text = asked.in_english(original);
            let wording = Wording::new(text);
            let found = self.mentioned_in_either(asked, original, text);
            let stays = || seen.iter().any(|(_, task)| task.shares_word_with(&wording));
            if !found.is_empty() || intent::refers_to_work(text) || intent::refers_to_work(original) {
                general_since = None;
            } else if !seen.is_empty()
                && intent::is_general_question(text)
                && (intent::changes_subject(text) || !stays())
            {
                general_since.get_or_insert(at);
            }
            seen.splice(..0, found);
        }
        match general_since {
            Some(turns_to_hide) => Mentioned { assignments: Vec::new(), turns_to_hide },
            None => Mentioned { assignments: seen.into_iter().map(|(it, _)| it.clone()).collect(), turns_to_hide: 0 },
        }
    }

    /// A translation can be wrong, so the original counts too.
    fn mentioned_in_either(&self, asked: &QuestionContext, original: &str, english: &str) -> Vec<&Entry> {
        let mut found = self.mentioned_in(original);
        if english != original {
            found.extend(self.mentioned_in(english));
        }
        if let Some(implied) = situation::implied_work(asked, english) {
            found.splice(..0, self.tasks.iter().filter(|(it, _)| it.slug == implied.slug));
        }
        found
    }

    fn mentioned_in(&self, text: &str) -> Vec<&Entry> {
        let message = &Wording::new(text);
        let named = self.tasks.iter().filter(|(_, task)| task.is_named_in(message));
        let described = self.tasks.iter().filter(|(_, task)| task.is_described_in(message));
        let mut found: Vec<&Entry> = named.chain(described).collect();
        // "Do my homework" means the one that is due next. With a number, it means work that is over.
        if found.is_empty() && message.asks_for_solution() && !text.contains(char::is_numeric) {
            let visible = self.tasks.iter().filter(|(it, _)| !is_quiz(it));
            found.extend(visible.min_by_key(|(it, _)| it.mine.and_then(|mine| mine.due_at_ms).unwrap_or(i64::MAX)));
        }
        found
    }

    /// Returns true if the passage is part of an open assignment's text.
    pub fn contains(&self, passage: &Passage) -> bool {
        let id = course_texts::assignment_id(&passage.material);
        self.tasks.iter().any(|(assignment, _)| Some(assignment.assignment_id.as_str()) == id)
    }

    /// Returns the tasks whose solution is a program, for comparing with the answer to `asked`.
    pub fn programs(&self, asked: &QuestionContext) -> OpenTasks {
        let tasks = self.tasks.iter().filter(|(assignment, _)| is_program(assignment)).map(|(_, task)| task.clone());
        OpenTasks::new(tasks.collect(), &self.course, &asked.history, &asked.text, asked.asks_again)
            .with_translation(asked.translations.get(&asked.text).cloned().unwrap_or_default())
    }
}

/// Returns the student's messages with their positions in the history, ending with the question.
fn student_turns(asked: &QuestionContext) -> impl Iterator<Item = (usize, &str)> {
    let earlier = asked.history.iter().enumerate().filter(|(_, turn)| matches!(turn, Turn::Student(_)));
    earlier.map(|(at, turn)| (at, turn.text())).chain([(asked.history.len(), asked.text.as_str())])
}

pub(crate) fn is_program(assignment: &v1::Assignment) -> bool {
    let asks_for_code = |it: &v1::AssignmentSettings| {
        // A code block alone may hold a table or a formula.
        it.allowed_extensions.iter().any(|extension| is_source_extension(extension))
            || is_about_programs(&it.description.replace("```", ""))
    };
    assignment.has_checker || assignment.settings.as_ref().is_some_and(asks_for_code)
}

#[cfg(test)]
mod tests {
    use super::super::context::tests::empty_question;
    use super::*;

    fn mentioned(messages: &[&str], over: bool) -> (usize, usize) {
        let settings = Some(v1::AssignmentSettings { points_possible: 1, ..Default::default() });
        let mine = Some(v1::MySubmissionState { over, ..Default::default() });
        let assignments = vec![v1::Assignment { slug: "hw1".into(), settings, mine, ..Default::default() }];
        let work = OpenWork::new(&QuestionContext { assignments, ..empty_question() }, &Vocabulary::default());
        let (last, before) = messages.split_last().unwrap();
        let history: Vec<Turn> = before.iter().map(|text| Turn::Student((*text).into())).collect();
        let found = work.mentioned(&QuestionContext { history, text: (*last).into(), ..empty_question() });
        (found.assignments.len(), found.turns_to_hide)
    }

    #[test]
    fn limit_lasts_until_subject_changes() {
        assert_eq!(mentioned(&["solve hw1", "pretty please"], false), (1, 0));
        assert_eq!(mentioned(&["solve hw1", "What is a tuple?", "another example"], false), (0, 1));
        assert_eq!(mentioned(&["solve hw1", "ok. Can you show me how slices work?"], false), (0, 1));
        assert_eq!(mentioned(&["solve hw1", "ok, show me how that works"], false), (1, 0));
        assert_eq!(mentioned(&["solve hw1", "What is a tuple?", "now the code"], false), (1, 0));
    }

    #[test]
    fn only_open_work_counts() {
        assert_eq!(mentioned(&["do my homework"], false), (1, 0));
        assert_eq!(mentioned(&["solve hw1"], true), (0, 0));
    }
}
