//! The wording and JSON of practice rounds, and of a course's practice topics.

use lectern_proto::v1::{self, ExplanationStyle, PracticeRetry};
use serde_json::{Value, json};

use crate::features::json::{self, time};
use crate::features::quizzes::practice::{level, topic_json};
use crate::session::{Result, Session};
use crate::text;
use crate::text::table::{cut, keep, spare};

/// The number of counted answers that give a topic its first level, unless a round ends before.
pub const ANSWERS_FOR_LEVEL: u32 = 5;

/// A topic, and a student's progress in it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Topic {
    /// The student's mastery. Its `topic` is empty for the questions that have no topic.
    pub mastery: v1::TopicMastery,
    /// What practice offers. Absent if the topic has no questions, or the server has no rounds.
    pub practice: Option<v1::PracticeTopic>,
    /// True if practice takes this topic unless the student chooses another.
    pub is_next: bool,
}

impl Topic {
    /// Returns true if practice can raise the student's level today, and they aren't secure yet.
    pub fn is_worth_practising(&self) -> bool {
        self.practice.as_ref().is_some_and(|it| !it.done_for_today) && !is_secure(&self.mastery)
    }
}

/// Fetches the topics that the caller can practise, in the course's order. The other topics in which they have results
/// follow, weakest first.
pub async fn topics(course: &str, session: &Session) -> Result<Vec<Topic>> {
    let request = v1::ListMasteryRequest::of(course);
    let plan = session.call(v1::ListMasteryRequest { with_practice: true, ..request.clone() }).await?;
    let mut others = if plan.next_page_token.is_empty() { plan.topics } else { session.list(request).await? };
    super::practice::sort_weakest_first(&mut others);

    let mut topics = Vec::new();
    for practice in plan.practice_topics {
        let mastery = practice.mastery.clone().unwrap_or_default();
        others.retain(|other| other.topic != mastery.topic);
        let is_next = plan.next_topic.as_ref() == Some(&mastery.topic);
        topics.push(Topic { mastery, practice: Some(practice), is_next });
    }
    topics.extend(others.into_iter().map(|mastery| Topic { mastery, ..Topic::default() }));
    Ok(topics)
}

/// Prints the topics that the caller can practise.
pub async fn show_topics(course: &str, session: &Session) -> Result<()> {
    let topics = topics(course, session).await?;
    let entries = topics.iter().map(|topic| {
        let mut entry = topic.practice.as_ref().map_or_else(|| topic_json(&topic.mastery), practice_topic_json);
        entry["next"] = topic.is_next.into();
        entry
    });

    session.show(json::list("topics", entries.collect()), || {
        let rows = topics.iter().map(|topic| {
            let questions = topic.practice.as_ref().map_or_else(|| "–".into(), |it| it.questions.to_string());
            vec![
                topic_name(&topic.mastery.topic),
                short_level(&topic.mastery),
                questions,
                describe_state(topic, text::time),
            ]
        });
        let columns = [cut("topic"), keep("level"), spare("questions"), keep("practice")];
        text::table(&columns, rows, "No topics to practise yet.")
    })
}

/// Returns a topic's name for display.
pub fn topic_name(topic: &str) -> String {
    if topic.is_empty() { "other questions".into() } else { text::clean(topic) }
}

/// Returns true if the student is secure in the topic.
pub fn is_secure(mastery: &v1::TopicMastery) -> bool {
    mastery.percent.is_some() && mastery.style() == ExplanationStyle::Questions
}

/// Describes a level in a few words, such as `developing 68%` or `2 of 5 answers`.
pub fn short_level(mastery: &v1::TopicMastery) -> String {
    match mastery.percent {
        Some(percent) => format!("{} {percent}%", level(mastery)),
        None if mastery.answers == 0 => "no level yet".into(),
        None => format!("{} of {ANSWERS_FOR_LEVEL} answers", mastery.answers),
    }
}

/// Says what is due in a topic, such as `review due`. `format_time` formats the time of a later review.
pub fn describe_state(topic: &Topic, format_time: impl Fn(i64) -> String) -> String {
    let Some(practice) = &topic.practice else { return String::new() };
    match practice.review_at_ms {
        Some(_) if practice.review_due => "review due".into(),
        _ if topic.is_next && !practice.done_for_today => "up next".into(),
        Some(at_ms) => format!("review {}", format_time(at_ms)),
        None if practice.done_for_today => "done for today".into(),
        None => String::new(),
    }
}

/// Says where a question is in its round, such as `question 2 of 5`.
pub fn describe_place(round: &v1::PracticeRound) -> String {
    format!("question {} of {}", round.results.len() + 1, round.size)
}

/// Returns what a student should know about a question before answering it, as sentences.
pub fn question_notes(asked: &v1::PracticeQuestion) -> Vec<&'static str> {
    let mut notes = Vec::new();
    match asked.retry() {
        PracticeRetry::Same => notes.push("You missed this one before. Try it again."),
        PracticeRetry::Variant => notes.push("This is a variant of a question that you missed."),
        PracticeRetry::Unspecified => {}
    }

    match &asked.round {
        _ if !asked.seen_before => {}
        None => notes.push("You have seen this one before: it does not change your level."),
        Some(round) if round.extra => notes.push("This topic is done for today. Your answers count again tomorrow."),
        Some(_) => notes.push("You have seen its answer today, so it doesn't change your level."),
    }
    notes
}

/// Says how a round changed the level, such as `beginning 31% → developing 48%`.
pub fn describe_change(summary: &v1::RoundSummary) -> String {
    let before = summary.before.clone().unwrap_or_default();
    let after = mastery_of(summary.topic.as_ref());
    if after.percent.is_none() || before.percent == after.percent {
        short_level(&after)
    } else {
        format!("{} → {}", short_level(&before), short_level(&after))
    }
}

/// Says what follows for a round's topic, if there is anything to say.
pub fn describe_outlook(summary: &v1::RoundSummary, format_time: impl Fn(i64) -> String) -> Option<String> {
    let topic = summary.topic.as_ref()?;
    match topic.review_at_ms {
        Some(at_ms) => Some(format!("Your next review of this topic is due {}.", format_time(at_ms))),
        None => topic.done_for_today.then(|| "This topic is done for today. It counts again tomorrow.".into()),
    }
}

/// Names the round that would follow on `next`, such as `review strings`.
pub fn describe_next(round: &v1::PracticeRound, next: &v1::PracticeTopic) -> String {
    let topic = mastery_of(Some(next)).topic;
    let name = topic_name(&topic);
    if next.review_due {
        format!("review {name}")
    } else if next.done_for_today {
        format!("repeat {name}, although all topics are done for today")
    } else if topic == round.topic {
        format!("another round of {name}")
    } else {
        format!("go on to {name}")
    }
}

/// Returns the mastery in a practice topic.
pub fn mastery_of(topic: Option<&v1::PracticeTopic>) -> v1::TopicMastery {
    topic.and_then(|topic| topic.mastery.clone()).unwrap_or_default()
}

/// Says how many answers of a round were right, such as `4 of 5 right`.
pub fn describe_score(round: &v1::PracticeRound) -> String {
    format!("{} of {} right", round.results.iter().filter(|right| **right).count(), round.results.len())
}

/// Puts a prompt on one line, with its code.
pub fn one_line(prompt: &str) -> String {
    let prompt = text::clean_body(prompt);
    let mut lines = prompt.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with("```"));
    let first = lines.next().unwrap_or_default();
    format!("{first} {}", lines.collect::<Vec<_>>().join(" · ")).trim_end().to_owned()
}

/// Formats the end of a round, if this answer ended one.
pub fn describe_end(answered: &v1::AnswerPracticeResponse) -> Vec<String> {
    let (Some(round), Some(summary)) = (&answered.round, &answered.summary) else { return Vec::new() };
    let name = topic_name(&round.topic);
    let mut lines = vec![String::new(), format!("Round over: {}.", describe_score(round))];
    if !round.topic.is_empty() {
        lines.push(format!("  {name}: {}", describe_change(summary)));
    }

    for missed in summary.missed.iter().filter(|missed| !missed.corrected) {
        lines.push(format!("  will return: {}", one_line(&missed.prompt)));
        lines.push(format!("    right answer: {}", one_line(&missed.right_answer)));
    }
    lines.extend(describe_outlook(summary, text::time));
    if summary.needs_help {
        lines.push(format!("Next: read the notes on {name}, or ask the tutor. It knows which questions you missed."));
    } else if let Some(next) = &summary.next {
        lines.push(format!("Next: {}.", describe_next(round, next)));
    }
    lines
}

pub(super) fn round_json(round: &v1::PracticeRound) -> Value {
    json!({
        "topic": round.topic, "size": round.size, "results": round.results, "review": round.review, "extra": round.extra,
    })
}

pub(super) fn retry_json(retry: PracticeRetry) -> Value {
    match retry {
        PracticeRetry::Unspecified => Value::Null,
        PracticeRetry::Same => "same".into(),
        PracticeRetry::Variant => "variant".into(),
    }
}

pub(super) fn summary_json(summary: &v1::RoundSummary) -> Value {
    let before = summary.before.clone().unwrap_or_default();
    let missed = summary
        .missed
        .iter()
        .map(|it| json!({"prompt": it.prompt, "corrected": it.corrected, "right_answer": it.right_answer}));
    json!({
        "percent_before": before.percent, "level_before": before.percent.map(|_| level(&before)),
        "topic": summary.topic.as_ref().map(practice_topic_json), "missed": missed.collect::<Value>(),
        "next": summary.next.as_ref().map(practice_topic_json), "needs_help": summary.needs_help,
    })
}

fn practice_topic_json(topic: &v1::PracticeTopic) -> Value {
    let mut value = topic_json(&mastery_of(Some(topic)));
    value["questions"] = topic.questions.into();
    value["review_at"] = json!(time(topic.review_at_ms));
    value["review_due"] = topic.review_due.into();
    value["done_for_today"] = topic.done_for_today.into();
    value
}
