//! Chooses the style of an answer, and explains the choice to the student.

use std::cmp::Reverse;

use lectern_client::v1::{ExplanationStyle, TopicMastery};
use lectern_search::{Passage, content_words, stemmed};

use super::context::QuestionContext;
use super::intent;
use crate::answer::instructions::Style;

/// Why an answer has its style.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Reason {
    /// The student asked for the style in this thread.
    Requested,
    /// The student chose the style for the whole course.
    Chosen,
    /// The style suits the student's mastery of this topic.
    Topic(String),
    /// The style suits the student's results in the whole course.
    Overall,
    /// The student has too few results to estimate their mastery, so the default style is used.
    NoLevel,
}

/// An answer's style and the reason for it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Adaptation {
    pub style: Style,
    pub reason: Reason,
}

impl Adaptation {
    /// Chooses the style. What the student last said about it takes priority, then their choice for the course, then
    /// their mastery of `topic`, and then their level in the course.
    pub fn choose(asked: &QuestionContext, topic: Option<&TopicMastery>) -> Adaptation {
        let mastery = &asked.mastery;
        let wished = |text| Some((intent::wished_style(asked.in_english(text))?, Reason::Requested));
        let by_topic = || {
            let topic = topic.filter(|topic| topic.percent.is_some())?;
            Some((Style::from_proto(topic.style())?, Reason::Topic(topic.topic.clone())))
        };
        let (style, reason) = asked
            .student_messages()
            .find_map(wished)
            .or_else(|| Some((Style::from_proto(mastery.chosen_style())?, Reason::Chosen)))
            .or_else(by_topic)
            .or_else(|| Some((Style::from_proto(mastery.overall_style())?, Reason::Overall)))
            .unwrap_or((Style::Hints, Reason::NoLevel));
        Adaptation { style, reason }
    }

    /// Returns true if the student asked for the style.
    pub fn is_wanted(&self) -> bool {
        matches!(self.reason, Reason::Requested | Reason::Chosen)
    }

    /// Names the level that a model's answer is written for.
    pub fn audience(&self) -> &'static str {
        match self.style {
            Style::WorkedExample => "a beginner",
            Style::Hints => "an intermediate student",
            Style::Questions | Style::Deeper => "an advanced student",
        }
    }

    /// Gives the reason for the style, as in "you are new to loops".
    pub fn because(&self) -> String {
        let subject = match &self.reason {
            Reason::Topic(topic) => topic.replace(['*', '_', '`', '\\'], " "),
            _ => "this course".into(),
        };
        match (&self.reason, self.style) {
            (Reason::Requested, _) => "you asked for it".into(),
            (Reason::Chosen, _) => "you chose that for this course".into(),
            (Reason::NoLevel, _) => "you have no level yet".into(),
            (_, Style::WorkedExample) => format!("you are new to {subject}"),
            (_, Style::Hints) => format!("you are still learning {subject}"),
            (_, Style::Questions | Style::Deeper) => format!("you know {subject} well"),
        }
    }

    /// Explains the style of a quotation, as in "With an example, because you are new to loops."
    pub fn explain(&self) -> String {
        let style = match self.style {
            Style::WorkedExample => "With an example",
            Style::Hints => "In full",
            Style::Questions => "Short",
            Style::Deeper => "In more depth",
        };
        format!("{style}, because {}.", self.because())
    }
}

/// Returns the topic of a question, with the student's mastery of it.
///
/// The topic comes from the first text that has a word of any: the question, the earlier questions if this one follows
/// up on them, the assignment, or the best passage. The topic whose title that text has most of wins, and then the
/// student's weakest. A message like "next hint" keeps the topic of the last answer.
pub(crate) fn topic(asked: &QuestionContext, best: Option<&Passage>) -> Option<TopicMastery> {
    let settings = asked.assignment.as_ref().and_then(|assignment| assignment.settings.as_ref());
    let continues =
        asked.says(intent::is_follow_up) || asked.says(intent::is_small_talk) || asked.says(intent::wants_quiz);
    let mut texts: Vec<String> = asked
        .student_messages()
        .take(if continues { usize::MAX } else { 1 })
        .map(|it| asked.in_english(it).to_owned())
        .collect();
    texts.extend(settings.map(|it| format!("{}\n{}", it.title, it.topics.join("\n"))));
    texts.extend(best.into_iter().flat_map(|best| [best.title.clone(), best.material_title.clone()]));
    let mastery = |name: &str| {
        let known = asked.mastery.topics.iter().find(|it| it.topic == name).cloned();
        known.unwrap_or_else(|| TopicMastery { topic: name.into(), ..TopicMastery::default() })
    };
    if !asked.previous_topic.is_empty() && asked.says(intent::only_steers) {
        return Some(mastery(&asked.previous_topic));
    }

    texts.iter().find_map(|text| {
        let stems = stemmed(text);
        let named =
            asked.topics().map(|name| (percent_named(name, &stems), mastery(name))).filter(|(named, _)| *named > 0);
        let best = named.min_by_key(|(named, topic)| (Reverse(*named), topic.percent.is_none(), topic.percent));
        best.map(|(_, topic)| topic)
    })
}

/// Returns how much of a topic's title is among `stems`. Words like "and" only count in a title that has no others.
fn percent_named(topic: &str, stems: &[String]) -> usize {
    let words = Some(content_words(topic)).filter(|words| !words.is_empty()).unwrap_or_else(|| stemmed(topic));
    100 * words.iter().filter(|word| stems.contains(word)).count() / words.len().max(1)
}

/// Lists the student's recent mistakes in a topic for the prompt, latest first.
pub(crate) fn mistakes(asked: &QuestionContext, topic: &str) -> String {
    let in_topic = asked.mistakes.iter().rev().filter(|it| !topic.is_empty() && topic == it.topic);
    in_topic
        .map(|it| format!("{}\nThe student's wrong answer: {}", it.question.trim(), it.answer))
        .collect::<Vec<_>>()
        .join("\n\n")
}

impl Style {
    fn from_proto(style: ExplanationStyle) -> Option<Style> {
        match style {
            ExplanationStyle::Unspecified => None,
            ExplanationStyle::WorkedExample => Some(Style::WorkedExample),
            ExplanationStyle::Hints => Some(Style::Hints),
            ExplanationStyle::Questions => Some(Style::Questions),
        }
    }

    pub(crate) fn from_name(name: &str) -> Option<Style> {
        [Style::WorkedExample, Style::Hints, Style::Questions, Style::Deeper].into_iter().find(|it| it.name() == name)
    }

    /// Returns the name under which the style is stored with an answer.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Style::WorkedExample => "worked_example",
            Style::Hints => "hints",
            Style::Questions => "questions",
            Style::Deeper => "deeper",
        }
    }
}

#[cfg(test)]
mod tests {
    use lectern_client::v1;

    use super::super::context::tests::asking;
    use super::*;
    use crate::model::request::Turn;

    fn mastery() -> v1::ListMasteryResponse {
        let topic = |name: &str, percent, style: ExplanationStyle| TopicMastery {
            topic: name.into(),
            percent,
            style: style.into(),
            ..TopicMastery::default()
        };
        let topics = vec![
            topic("loops", Some(90), ExplanationStyle::Questions),
            topic("while loops", Some(20), ExplanationStyle::WorkedExample),
            topic("lists and tuples", Some(88), ExplanationStyle::Questions),
            topic("recursion", None, ExplanationStyle::Hints),
            topic("?", Some(1), ExplanationStyle::WorkedExample),
        ];
        v1::ListMasteryResponse { topics, ..Default::default() }
    }

    fn explain(mastery: v1::ListMasteryResponse, earlier: &str, text: &str) -> String {
        let history = vec![Turn::Student(earlier.into())];
        let asked = QuestionContext { history, mastery, ..asking(text) };
        Adaptation::choose(&asked, topic(&asked, None).as_ref()).explain()
    }

    #[test]
    fn style_depends_on_weakest_mentioned_topic() {
        assert_eq!(
            explain(mastery(), "while loops", "How does a for loop end?"),
            "Short, because you know loops well."
        );
        assert_eq!(explain(mastery(), "A while loop", "Why?"), "With an example, because you are new to while loops.");
        let strong = v1::ListMasteryResponse { overall_style: ExplanationStyle::Questions.into(), ..mastery() };
        assert_eq!(explain(strong, "", "What is recursion?"), "Short, because you know this course well.");
        assert_eq!(explain(mastery(), "", "What is recursion?"), "In full, because you have no level yet.");
    }

    #[test]
    fn one_word_of_a_topic_is_enough() {
        let explained = explain(mastery(), "", "I changed one list and my other list changed too");
        assert_eq!(explained, "Short, because you know lists and tuples well.");
        assert_eq!(explain(mastery(), "", "sets and maps"), "In full, because you have no level yet.");
    }

    #[test]
    fn next_hint_keeps_the_topic() {
        let previous_topic = "recursion".into();
        let asked = QuestionContext { mastery: mastery(), previous_topic, ..asking("next hint") };
        let best = Passage { title: "Loops".into(), ..crate::fixture::passage(1, "It repeats.") };
        assert_eq!(topic(&asked, Some(&best)).unwrap().topic, "recursion");
    }

    #[test]
    fn students_wish_overrides_mastery() {
        let chosen = v1::ListMasteryResponse { chosen_style: ExplanationStyle::Hints.into(), ..mastery() };
        assert_eq!(explain(chosen.clone(), "", "loops"), "In full, because you chose that for this course.");
        assert_eq!(explain(chosen, "shorter", "loops"), "Short, because you asked for it.");
        assert_eq!(explain(mastery(), "I'm lost", "loops"), "With an example, because you asked for it.");
        assert_eq!(explain(mastery(), "I'm lost", "Go deeper."), "In more depth, because you asked for it.");
    }
}
