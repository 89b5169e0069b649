//! Checks the rules of practice, from nothing but what a student sees.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::v1::{self, ExplanationStyle};

use super::bank::Question;
use super::course::Course;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rule {
    /// No question comes twice in a row while its topic has another.
    QuestionsTakeTurns,
    /// A miss returns within the next two rounds of its topic. A missed retry may wait longer.
    MissReturns,
    /// Five counted answers in a topic give a level.
    FiveAnswersGiveLevel,
    ImprovingBecomesSecure,
    MemoriserIsNotSecure,
    /// Nothing is asked that a quiz may still ask, nor a variant of it.
    QuizIsProtected,
    /// A question counts at most once a day, and its family at most twice.
    CountingIsLimited,
}

#[derive(Default)]
struct Topic {
    answers: u32,
    counted: u32,
    rounds_ended: u32,
    /// The families with a miss. A first miss has the number of ended rounds by which it must have returned.
    misses: BTreeMap<u32, Option<u32>>,
}

#[derive(Default)]
pub struct Observer {
    /// The first violation of each rule.
    pub violations: BTreeMap<Rule, String>,
    /// The topics that have been secure at some time.
    pub secure: BTreeSet<String>,
    topics: BTreeMap<String, Topic>,
    previous: u32,
    counted_today: Vec<Question>,
}

impl Observer {
    pub fn fail(&mut self, rule: Rule, what: String) {
        self.violations.entry(rule).or_insert(what);
    }

    pub fn start_day(&mut self) {
        self.counted_today.clear();
    }

    pub fn watch(&mut self, course: &Course, question: &Question, answered: &v1::AnswerPracticeResponse) {
        let number = question.number;
        let topic = answered.round.as_ref().map_or(&question.topics[0], |round| &round.topic);
        assert!(question.topics.contains(topic), "question {number} is in a round of {topic}");

        if course.reserved.contains(&question.family) {
            self.fail(Rule::QuizIsProtected, format!("question {number} was asked"));
        }
        if number == self.previous && course.open_questions(topic).count() > 1 {
            self.fail(Rule::QuestionsTakeTurns, format!("question {number} came twice in a row"));
        }
        self.previous = number;

        self.watch_misses(course, topic, question, answered);
        if answered.counted {
            self.watch_counting(question, &answered.topics);
        }
    }

    fn watch_misses(
        &mut self,
        course: &Course,
        name: &str,
        question: &Question,
        answered: &v1::AnswerPracticeResponse,
    ) {
        let topic = self.topics.entry(name.to_owned()).or_default();
        let is_retry = topic.misses.remove(&question.family).is_some();
        if !answered.result.as_ref().unwrap().right {
            // The round that is running, and two more.
            topic.misses.insert(question.family, (!is_retry).then_some(topic.rounds_ended + 3));
        }

        // Without rounds, every five answers in a topic stand for one.
        topic.answers += 1;
        let has_ended =
            if answered.round.is_some() { answered.summary.is_some() } else { topic.answers.is_multiple_of(5) };
        topic.rounds_ended += u32::from(has_ended);

        topic.misses.retain(|family, _| !course.reserved.contains(family));
        let overdue = topic.misses.iter().find(|(_, due)| due.is_some_and(|due| due <= topic.rounds_ended));
        if let Some((&family, _)) = overdue {
            self.fail(Rule::MissReturns, format!("question {family} didn't return"));
        }
    }

    fn watch_counting(&mut self, question: &Question, levels: &[v1::TopicMastery]) {
        let relatives: Vec<&Question> = self.counted_today.iter().filter(|it| it.family == question.family).collect();
        if relatives.len() >= 2 || relatives.iter().any(|it| it.number == question.number) {
            self.fail(Rule::CountingIsLimited, format!("question {} counted", question.number));
        }
        self.counted_today.push(question.clone());

        for level in levels {
            let topic = self.topics.entry(level.topic.clone()).or_default();
            topic.counted += 1;
            if topic.counted >= 5 && level.percent.is_none() {
                self.fail(Rule::FiveAnswersGiveLevel, format!("{} has no level", level.topic));
            }
            if level.style() == ExplanationStyle::Questions {
                self.secure.insert(level.topic.clone());
            }
        }
    }
}
