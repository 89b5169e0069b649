//! Chooses the style of an answer, and explains the choice to the student.

use lectern_client::v1::{ExplanationStyle, TopicMastery};
use lectern_search::{Passage, content_words, stemmed};

use super::context::QuestionContext;
use super::intent;
use crate::answer::instructions::Style;

/// Phrases that request a style when they appear in a question.
const PHRASES: &[(Style, &[&str])] = &[
    (Style::WorkedExample, &["an example", "with example", "another example", "some example"]),
    (Style::Hints, &["in full", "in detail", "step by step", "more detail"]),
    (Style::Questions, &["briefly", "in short", "short answer", "short version", "tldr"]),
];
/// Words that request a style when they make up the whole reply, as in "shorter, please".
const REPLIES: &[(Style, &str)] = &[
    (Style::WorkedExample, "example simpler easier"),
    (Style::Questions, "short shorter brief briefly tldr"),
    (Style::Hints, "full whole longer detail step"),
];
/// Filler words that are ignored when deciding whether a reply is only a style request.
const REPLY_FILLERS: &str = "again another bit little more one passage say version";
const MAX_REPLY_WORDS: usize = 10;

/// Why an answer has its style.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Reason {
    /// The student asked for the style in this thread.
    Requested,
    /// The student said in this thread that they can't follow.
    Lost,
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
    /// their mastery of `topic`.
    pub fn choose(asked: &QuestionContext, topic: Option<&TopicMastery>) -> Adaptation {
        let mastery = &asked.mastery;
        let wished = |(age, text): (usize, &str)| {
            let english = asked.in_english(text);
            if intent::wants_depth(english) && !intent::is_lost(english) {
                return Some((Style::Deeper, Reason::Requested));
            }
            if intent::is_lost(text) || intent::is_lost(english) {
                return Some((Style::WorkedExample, Reason::Lost));
            }
            // "An example of a set" is a wish for one answer. A reply like "shorter" lasts.
            let style = if age == 0 { Style::requested_in(english) } else { Style::from_reply(english) };
            Some((style?, Reason::Requested))
        };
        let by_topic = || {
            let topic = topic.filter(|topic| topic.percent.is_some())?;
            Some((Style::from_proto(topic.style())?, Reason::Topic(topic.topic.clone())))
        };
        // Good results in other topics don't show that the student knows this one.
        let overall = Style::from_proto(mastery.overall_style())
            .filter(|style| *style != Style::Questions || mastery.topics.is_empty());
        let (style, reason) = asked
            .student_messages()
            .enumerate()
            .find_map(wished)
            .or_else(|| Some((Style::from_proto(mastery.chosen_style())?, Reason::Chosen)))
            .or_else(by_topic)
            .or_else(|| Some((overall?, Reason::Overall)))
            .unwrap_or((Style::Hints, Reason::NoLevel));
        Adaptation { style, reason }
    }

    /// Returns true if the student asked for the style.
    pub fn is_wanted(&self) -> bool {
        matches!(self.reason, Reason::Requested | Reason::Lost | Reason::Chosen)
    }

    /// Explains the choice of style, as in "With an example, because you are new to loops."
    pub fn explain(&self) -> String {
        let subject = match &self.reason {
            Reason::Topic(topic) => topic.replace(['*', '_', '`', '\\'], " "),
            _ => "this material".into(),
        };
        let because = match (&self.reason, self.style) {
            (Reason::Requested, _) => "you asked for it".into(),
            (Reason::Lost, _) => "you found it hard to follow".into(),
            (Reason::Chosen, _) => "you chose that for this course".into(),
            (Reason::NoLevel, _) => "you have no level yet".into(),
            (_, Style::WorkedExample) => format!("you are new to {subject}"),
            (_, Style::Hints) => format!("you are still learning {subject}"),
            (_, Style::Questions | Style::Deeper) => format!("you know {subject} well"),
        };
        match self.style {
            Style::WorkedExample => format!("With an example, because {because}."),
            Style::Hints => format!("In full, because {because}."),
            Style::Questions => format!("Short, because {because}."),
            Style::Deeper => format!("In more depth, because {because}."),
        }
    }
}

/// Returns the topic of a question, with the student's mastery of it.
///
/// The topic comes from the first text that names any: the question, the earlier questions if this one follows up on
/// them, the assignment, or the best passage. If that text names several, the student's weakest is used. A message like
/// "next hint" keeps the topic of the last answer.
pub(crate) fn topic(asked: &QuestionContext, best: Option<&Passage>) -> Option<TopicMastery> {
    let settings = asked.assignment.as_ref().and_then(|assignment| assignment.settings.as_ref());
    let continues = asked.says(intent::is_follow_up)
        || asked.says(intent::is_small_talk)
        || Style::from_reply(&asked.text).is_some()
        || asked.says(intent::wants_quiz);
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
        let is_named = |topic: &&str| {
            let name = stemmed(topic);
            !name.is_empty() && name.iter().all(|stem| stems.contains(stem))
        };
        asked.topics().filter(is_named).map(mastery).min_by_key(|topic| (topic.percent.is_none(), topic.percent))
    })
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

    /// Returns the style that a message asks for, if the message says nothing else, as in "shorter, please".
    pub(crate) fn from_reply(message: &str) -> Option<Style> {
        const MAX_REPLY_BYTES: usize = 500;
        if message.len() > MAX_REPLY_BYTES {
            return None;
        }
        let stems = stemmed(message);
        let (style, words) =
            REPLIES.iter().find(|(_, words)| stemmed(words).iter().any(|stem| stems.contains(stem)))?;
        let allowed = stemmed(&format!("{words} {REPLY_FILLERS}"));
        let says_more = content_words(message).iter().any(|stem| !allowed.contains(stem));
        (stems.len() <= MAX_REPLY_WORDS && !says_more).then_some(*style)
    }

    /// Returns the style that a message asks for, as in "explain loops with an example".
    fn requested_in(message: &str) -> Option<Style> {
        let lowercase = message.to_lowercase();
        let named = PHRASES.iter().find(|(_, phrases)| phrases.iter().any(|phrase| lowercase.contains(phrase)));
        Style::from_reply(message).or(named.map(|(style, _)| *style))
    }

    /// Returns the style that was stored under a name.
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

    use super::super::context::tests::empty_question;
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
            topic("recursion", None, ExplanationStyle::Hints),
            topic("?", Some(1), ExplanationStyle::WorkedExample),
        ];
        v1::ListMasteryResponse { topics, ..Default::default() }
    }

    fn explain(mastery: v1::ListMasteryResponse, earlier: &str, text: &str) -> String {
        let history = vec![Turn::Student(earlier.into())];
        let asked = QuestionContext { mastery, history, text: text.into(), ..empty_question() };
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
        assert_eq!(explain(strong, "", "What is recursion?"), "In full, because you have no level yet.");
    }

    #[test]
    fn next_hint_keeps_the_topic() {
        let previous_topic = "recursion".into();
        let asked =
            QuestionContext { mastery: mastery(), previous_topic, text: "next hint".into(), ..empty_question() };
        let best = Passage { title: "Loops".into(), ..crate::fixture::passage(1, "It repeats.") };
        assert_eq!(topic(&asked, Some(&best)).unwrap().topic, "recursion");
    }

    #[test]
    fn students_wish_overrides_mastery() {
        let chosen = v1::ListMasteryResponse { chosen_style: ExplanationStyle::Hints.into(), ..mastery() };
        assert_eq!(explain(chosen.clone(), "", "loops"), "In full, because you chose that for this course.");
        assert_eq!(explain(chosen, "shorter", "loops"), "Short, because you asked for it.");
        assert_eq!(explain(mastery(), "I'm lost", "loops"), "With an example, because you found it hard to follow.");
        assert_eq!(explain(mastery(), "I'm lost", "too easy"), "In more depth, because you asked for it.");
    }

    #[test]
    fn recognises_style_requests() {
        for (style, replies) in [
            (Some(Style::WorkedExample), ["example", "With an example, please.", "can u give me another example"]),
            (Some(Style::Hints), ["in full", "In full, please.", "a bit more detail"]),
            (Some(Style::Questions), ["short", "Shorter, please.", "tldr"]),
            (None, ["what is short-circuit evaluation", "an example of recursion", "and why?"]),
        ] {
            assert_eq!(replies.map(Style::from_reply), [style; 3], "{replies:?}");
        }
        assert_eq!(Style::requested_in("give me an example of recursion"), Some(Style::WorkedExample));
        assert_eq!(Style::requested_in("my output differs from the example"), None);
    }
}
