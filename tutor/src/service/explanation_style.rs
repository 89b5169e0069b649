//! Chooses the style of an answer, and explains the choice to the student.

use lectern_client::v1::{self, ExplanationStyle, TopicMastery};
use lectern_search::{content_words, stemmed};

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

/// The style of the tutor's explanation. The help `Level` limits how much an answer reveals, while the style sets how
/// the answer is presented.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Style {
    /// Shows a worked example. For students who struggle with the topic.
    WorkedExample,
    /// Explains in full, in small steps. For students with medium or unknown mastery.
    Hints,
    /// Answers briefly and asks guiding questions. For students who know the topic well.
    Questions,
}

/// Why an answer has its style.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Reason {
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
pub(super) struct Adaptation {
    pub style: Style,
    pub reason: Reason,
}

impl Adaptation {
    /// Chooses the style. The student's own choice takes priority. Otherwise the style depends on their mastery.
    ///
    /// The topic is taken from the first of `texts` that mentions any. If that text mentions several topics, the
    /// student's weakest is used.
    pub fn choose(requested: Option<Style>, mastery: &v1::ListMasteryResponse, texts: &[&str]) -> Adaptation {
        let by_topic = || {
            let topic = texts.iter().find_map(|text| weakest_topic(&mastery.topics, text))?;
            Some((Style::from_proto(topic.style())?, Reason::Topic(topic.topic.clone())))
        };
        let (style, reason) = requested
            .map(|style| (style, Reason::Requested))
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

    /// Explains the choice of style, as in "With an example, because you are new to loops." The sentence never includes
    /// a score, because the thread's history is sent to the language model.
    pub fn explain(&self, has_example: bool) -> String {
        let subject = match &self.reason {
            Reason::Topic(topic) => topic.replace(['*', '_', '`', '\\'], " "),
            _ => "this material".into(),
        };
        let because = match (&self.reason, self.style) {
            (Reason::Requested, _) => "you asked for it".into(),
            (Reason::Chosen, _) => "you chose that for this course".into(),
            (Reason::NoLevel, _) => "you have no level yet".into(),
            (_, Style::WorkedExample) => format!("you are new to {subject}"),
            (_, Style::Hints) => format!("you are still learning {subject}"),
            (_, Style::Questions) => format!("you know {subject} well"),
        };
        match self.style {
            Style::WorkedExample if has_example => format!("With an example, because {because}."),
            Style::WorkedExample => format!("The tutor looked for an example because {because}, but found none."),
            Style::Hints => format!("In full, because {because}."),
            Style::Questions => format!("Short, because {because}."),
        }
    }
}

/// Returns the student's weakest topic among those that `text` names.
fn weakest_topic<'a>(topics: &'a [TopicMastery], text: &str) -> Option<&'a TopicMastery> {
    let stems = stemmed(text);
    let is_named = |topic: &&TopicMastery| {
        let name = stemmed(&topic.topic);
        !name.is_empty() && name.iter().all(|stem| stems.contains(stem))
    };
    topics.iter().filter(|topic| topic.percent.is_some()).filter(is_named).min_by_key(|topic| topic.percent)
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
    pub fn from_reply(message: &str) -> Option<Style> {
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
    pub fn requested_in(message: &str) -> Option<Style> {
        let lowercase = message.to_lowercase();
        let named = PHRASES.iter().find(|(_, phrases)| phrases.iter().any(|phrase| lowercase.contains(phrase)));
        Style::from_reply(message).or(named.map(|(style, _)| *style))
    }

    /// Returns the name under which the style is stored with an answer.
    pub fn name(self) -> &'static str {
        match self {
            Style::WorkedExample => "worked_example",
            Style::Hints => "hints",
            Style::Questions => "questions",
        }
    }

    /// Returns the instruction that the prompt includes for this style.
    pub fn instruction(self) -> &'static str {
        match self {
            Style::WorkedExample => {
                "The student is new to this: define the words you use, and show a small worked example of another case."
            }
            Style::Hints => "Explain in small steps.",
            Style::Questions => "The student knows this well: be brief, and lead with questions.",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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

    #[test]
    fn style_depends_on_weakest_mentioned_topic() {
        let explain = |texts: &[&str]| Adaptation::choose(None, &mastery(), texts).explain(true);
        assert_eq!(explain(&["How does a for loop end?", "while loops"]), "Short, because you know loops well.");
        assert_eq!(explain(&["Why?", "A while loop"]), "With an example, because you are new to while loops.");
        assert_eq!(explain(&["What is recursion?"]), "In full, because you have no level yet.");
    }

    #[test]
    fn chosen_style_overrides_mastery_level() {
        let mut mastery = v1::ListMasteryResponse { overall_style: ExplanationStyle::Hints.into(), ..mastery() };
        assert_eq!(Adaptation::choose(None, &mastery, &["recursion"]).reason, Reason::Overall);
        mastery.set_chosen_style(ExplanationStyle::WorkedExample);
        let chosen = Adaptation::choose(None, &mastery, &["loops"]);
        assert_eq!(chosen, Adaptation { style: Style::WorkedExample, reason: Reason::Chosen });
        let requested = Adaptation::choose(Some(Style::Hints), &mastery, &["loops"]);
        assert_eq!(requested, Adaptation { style: Style::Hints, reason: Reason::Requested });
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
