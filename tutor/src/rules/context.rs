//! A question with everything that the cluster says about its asker. Every rule reads it.

use std::collections::HashMap;

use lectern_client::v1;
use lectern_diagnosis::TestQuestion;
use lectern_search::{content_words, stemmed};

use super::offer::Pick;
use super::{dates, intent, named_work};
use crate::answer::policy::{self, Level, Off, Work};
use crate::model::request::Turn;

/// A question and its context, as read from the cluster.
#[derive(Debug, Default)]
pub(crate) struct QuestionContext {
    /// The asker's id.
    pub user_id: String,
    /// The course's slug.
    pub course: String,
    /// The course's title.
    pub course_title: String,
    /// The instructor's notes for the tutor on the whole course.
    pub course_notes: String,
    /// The thread's number.
    pub number: u64,
    /// The number of the message to answer.
    pub message: u32,
    /// The text of the question.
    pub text: String,
    /// What the question chooses among the sections that the tutor has offered.
    pub pick: Option<Pick>,
    /// The messages before the question, oldest first.
    pub history: Vec<Turn>,
    /// The tutor's earlier answers, as the student saw them.
    pub earlier_answers: Vec<String>,
    /// What was saved with each of those answers.
    pub earlier_facts: Vec<v1::TutorAnswer>,
    /// The asker's visible test results and posted feedback, the most relevant first.
    pub own_work: Vec<v1::OwnWork>,
    /// The English translations of the student's messages in other languages.
    pub translations: HashMap<String, String>,
    /// The sources of the latest answer that has any.
    pub cited: Vec<v1::Citation>,
    /// The topic of the latest answer, or empty.
    pub previous_topic: String,
    /// True if a part of the latest answer was withheld, or if the conversation has turned away from open work.
    pub asks_again: bool,
    /// The practice questions that the asker last got wrong.
    pub mistakes: Vec<v1::Mistake>,
    /// The level of the tutor's last answer on graded work, and the student's attempt count at that time.
    pub previous_help: Option<(Level, u32)>,
    /// The assignment that the question is about, as the asker sees it.
    pub assignment: Option<v1::Assignment>,
    /// The tutor's mode in this course.
    pub mode: v1::TutorMode,
    /// The asker's mastery of all topics.
    pub mastery: v1::ListMasteryResponse,
    /// The course's assignments, with the dates that apply to the asker. Their descriptions are indexed with the
    /// materials.
    pub assignments: Vec<v1::Assignment>,
    /// The answers that the staff have published, newest first.
    pub published: Vec<v1::PublishedAnswer>,
    /// The asker's latest announcements, newest first.
    pub announcements: Vec<v1::Announcement>,
    /// The materials that the asker may read.
    pub materials: Vec<v1::Material>,
    /// The asker's course grade.
    pub total: Option<v1::CourseTotal>,
    /// The asker's time zone, or else the course's.
    pub time_zone: String,
    /// The cluster time when the question was read.
    pub now_ms: i64,
}

impl QuestionContext {
    /// Returns the student's messages, starting with the question and going back.
    pub fn student_messages(&self) -> impl Iterator<Item = &str> {
        std::iter::once(self.text.as_str()).chain(self.history.iter().rev().filter_map(student_text))
    }

    /// Returns the translation of a student's message, or the message if it has none.
    pub fn in_english<'a>(&'a self, message: &'a str) -> &'a str {
        self.translations.get(message).map_or(message, String::as_str)
    }

    /// Returns true if the question or its translation is of this kind.
    pub fn says(&self, is_kind: impl Fn(&str) -> bool) -> bool {
        is_kind(&self.text) || self.translations.get(&self.text).is_some_and(|english| is_kind(english))
    }

    /// Returns the topics of the student's results and of the assignments. A topic can occur more than once.
    pub fn topics(&self) -> impl Iterator<Item = &str> {
        let assigned = self.assignments.iter().flat_map(|it| &it.settings).flat_map(|settings| &settings.topics);
        self.mastery.topics.iter().map(|it| &it.topic).chain(assigned).map(String::as_str)
    }

    /// Returns the student's questions in English, oldest first. Leaves out attached code, and messages like "shorter".
    /// The list is never empty.
    pub fn questions(&self) -> Vec<String> {
        let typed =
            |text: &str| TestQuestion::parse(text).map_or_else(|| self.in_english(text).to_owned(), |test| test.words);
        let has_subject = |text: &String| !intent::lacks_subject(text) && !intent::is_small_talk(text);
        let mut questions: Vec<String> =
            self.history.iter().filter_map(student_text).map(typed).filter(has_subject).collect();

        let text = typed(&self.text);
        if questions.is_empty() || !intent::only_steers(&text) {
            questions.push(text);
        }
        questions
    }

    /// Returns the last of [`Self::questions`].
    pub fn latest_question(&self) -> String {
        self.questions().pop().unwrap_or_default()
    }

    /// Returns the search query. A follow-up like "and why?" has too few keywords, so it joins the previous question.
    pub fn search_query(&self) -> String {
        let mut questions = self.questions();
        let latest = questions.pop().unwrap_or_default();
        // Pages rarely name an assignment, and never by a slug like `hw2`.
        match (named_work::find(self, &latest), questions.pop()) {
            (Some(named), _) if intent::lacks_subject(&named.rest) => dates::title(named.assignment).into(),
            (Some(named), _) => named.rest,
            (None, Some(previous)) if intent::is_follow_up(&latest) && content_words(&latest).len() < 2 => {
                format!("{previous}\n{latest}")
            }
            (None, _) => latest,
        }
    }

    /// Returns true if the message only asks for more on the last answer, like "why?", "shorter" or "next hint".
    pub fn wants_more(&self) -> bool {
        self.pick.is_none() && !self.history.is_empty() && self.says(intent::lacks_subject)
    }

    /// Returns true unless one of the tutor's earlier answers has this text.
    pub fn is_new(&self, text: &str) -> bool {
        !self.earlier_answers.iter().any(|answer| answer.contains(text))
    }

    /// Returns true if the question names an assignment, or uses a word like "homework" or "submit".
    pub fn is_about_assignments(&self) -> bool {
        const ASSIGNMENT_STEMS: &[&str] = &["assign", "homework", "hw", "quiz", "submit", "task"];
        let question = self.latest_question();
        named_work::find(self, &question).is_some()
            || stemmed(&question).iter().any(|stem| ASSIGNMENT_STEMS.contains(&stem.as_str()))
    }

    /// Returns the allowed level of help.
    ///
    /// If an assignment in `quoted` allows less help than the thread's assignment, the strictest quoted assignment sets
    /// the level. That assignment is returned too, and becomes the question's subject. `ceiling` is the highest level
    /// allowed on assignments that don't set their own limit.
    pub fn level(&self, quoted: Vec<v1::Assignment>, ceiling: Level) -> Result<(Level, Option<v1::Assignment>), Off> {
        let level_of = |assignment: Option<&v1::Assignment>| {
            let work = assignment.map(|it| policy_work(it, ceiling, self.says(intent::wants_hint)));
            policy::level(work, self.previous_help)
        };
        let mut strictest = (level_of(self.assignment.as_ref())?, None);
        for assignment in quoted {
            let level = level_of(Some(&assignment))?;
            if level < strictest.0 {
                strictest = (level, Some(assignment));
            }
        }
        Ok(strictest)
    }

    /// Returns the asker's number of attempts at the assignment.
    pub fn attempts(&self) -> u32 {
        self.assignment.as_ref().and_then(|assignment| assignment.mine).unwrap_or_default().attempts_used
    }

    /// Returns the assignment's title and description, as the asker sees them.
    pub fn assignment_text(&self) -> Option<String> {
        self.assignment.as_ref().and_then(task_text)
    }

    /// Returns the instructor's notes on the course and on the question's assignment.
    pub fn notes(&self) -> String {
        let assignment = self.assignment.as_ref().or_else(|| named_work::meant(self, &self.latest_question()));
        let settings = assignment.and_then(|it| it.settings.as_ref());
        format!("{}\n{}", self.course_notes, settings.map_or("", |it| &it.tutor_notes))
    }
}

/// Returns an assignment's title and description.
pub(crate) fn task_text(assignment: &v1::Assignment) -> Option<String> {
    let settings = assignment.settings.as_ref()?;
    Some(format!("{}\n{}", settings.title, settings.description))
}

/// Converts an assignment into the policy's `Work`. `ceiling` applies if the assignment doesn't set one.
fn policy_work(assignment: &v1::Assignment, ceiling: Level, wants_more: bool) -> Work {
    let mine = assignment.mine.unwrap_or_default();
    let settings = assignment.settings.clone().unwrap_or_default();
    let ceiling = match settings.tutor_ceiling() {
        v1::TutorCeiling::Unspecified => Some(ceiling),
        v1::TutorCeiling::Off => None,
        v1::TutorCeiling::Hint => Some(Level::Hint),
        v1::TutorCeiling::GuidingQuestion => Some(Level::GuidingQuestion),
        v1::TutorCeiling::Concept => Some(Level::Concept),
        v1::TutorCeiling::AnalogousExample => Some(Level::AnalogousExample),
    };
    Work {
        ceiling,
        over: mine.over,
        graded: settings.points_possible > 0 && !mine.excused,
        attempts: mine.attempts_used,
        wants_more,
    }
}

/// Returns true if an assignment is graded, and the asker is still expected to submit it.
pub(crate) fn is_open(assignment: &v1::Assignment) -> bool {
    matches!(policy_work(assignment, Level::Hint, false), Work { graded: true, over: false, .. })
}

pub(crate) fn is_quiz(assignment: &v1::Assignment) -> bool {
    assignment.settings.as_ref().is_some_and(|it| it.submission_types().any(|kind| kind == v1::SubmissionType::Quiz))
}

fn student_text(turn: &Turn) -> Option<&str> {
    match turn {
        Turn::Student(text) => Some(text),
        Turn::Tutor(_) => None,
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    pub fn empty_question() -> QuestionContext {
        QuestionContext { course: "cs101".into(), ..QuestionContext::default() }
    }

    pub fn asking(text: &str) -> QuestionContext {
        QuestionContext { text: text.into(), ..empty_question() }
    }

    #[test]
    fn follow_up_is_searched_with_its_question() {
        for (earlier, text, query) in [
            (&[][..], "Why?", "Why?"),
            (&["What is a loop?"], "And why?", "What is a loop?\nAnd why?"),
            (&["What is a loop?"], "What is a tuple?", "What is a tuple?"),
            (&["What is a list?", "What is a loop?", "simpler"], "shorter", "What is a loop?"),
            (&["What is a list?", "What is a loop?", "simpler"], "I'm lost", "What is a loop?"),
        ] {
            let history = earlier.iter().flat_map(|text| [Turn::Student((*text).into()), Turn::Tutor("So.".into())]);
            let asked = QuestionContext { history: history.collect(), ..asking(text) };
            assert_eq!(asked.search_query(), query);
        }
    }

    #[test]
    fn named_assignment_is_searched_by_title() {
        let settings = v1::AssignmentSettings { title: "Homework 2: Loops".into(), ..Default::default() };
        let work = vec![v1::Assignment { slug: "hw2".into(), settings: Some(settings), ..Default::default() }];
        let asked = |text: &str| QuestionContext { text: text.into(), assignments: work.clone(), ..empty_question() };
        assert_eq!(asked("what is hw 2 about").search_query(), "Homework 2: Loops");
        assert!(asked("hw2?").is_about_assignments() && asked("what do I submit").is_about_assignments());
        assert!(!asked("what is a loop").is_about_assignments());
    }

    #[test]
    fn assignment_ceiling_overrides_default() {
        for (own, expected) in [
            (v1::TutorCeiling::Unspecified, Some(Level::Concept)),
            (v1::TutorCeiling::Off, None),
            (v1::TutorCeiling::Hint, Some(Level::Hint)),
        ] {
            let settings = v1::AssignmentSettings { tutor_ceiling: own.into(), ..Default::default() };
            let assignment = v1::Assignment { settings: Some(settings), ..Default::default() };
            assert_eq!(policy_work(&assignment, Level::Concept, false).ceiling, expected, "{own:?}");
        }
    }

    #[test]
    fn help_level_is_limited_by_a_quoted_assignment() {
        let work = |slug: &str, points_possible, over| {
            let settings = v1::AssignmentSettings { points_possible, ..Default::default() };
            let mine = v1::MySubmissionState { over, ..Default::default() };
            v1::Assignment { slug: slug.into(), settings: Some(settings), mine: Some(mine), ..Default::default() }
        };
        let asked = empty_question();
        assert_eq!(asked.level(Vec::new(), Level::Concept), Ok((Level::FullExplanation, None)));
        let quoted = vec![work("over", 1, true), work("hw1", 1, false), work("for-fun", 0, false)];
        let (level, about) = asked.level(quoted, Level::Concept).expect("the tutor is enabled");
        assert_eq!((level, about.expect("a quoted assignment is selected").slug.as_str()), (Level::Hint, "hw1"));
    }

    #[test]
    fn excused_assignment_is_not_graded() {
        for excused in [false, true] {
            let settings = v1::AssignmentSettings { points_possible: 1, ..Default::default() };
            let mine = v1::MySubmissionState { attempts_used: 2, excused, ..Default::default() };
            let assignment = v1::Assignment { settings: Some(settings), mine: Some(mine), ..Default::default() };
            let work = policy_work(&assignment, Level::Hint, false);
            assert_eq!((work.graded, work.attempts), (!excused, 2));
        }
    }
}
