//! Answers questions about due dates from the cluster's data. Neither the materials nor the model know a student's own
//! due dates.

use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use lectern_client::v1;
use lectern_search::{content_words, stemmed};

use super::context::{QuestionContext, is_quiz};
use super::intent::has_phrase;
use crate::passages::quotation::escape;

/// Word stems that mark a question about a due date.
const DUE: &[&str] = &["deadlin", "due"];
/// Word stems that indicate a due date question, but only if the question also contains one of the `WHEN` stems.
const SUBMIT_OR_CLOSE: &[&str] = &["close", "hand", "lock", "submit", "turn"];
const WHEN: &[&str] = &["long", "till", "until", "when"];
/// Other word stems that are common in due date questions and don't name an assignment.
const TIME_STEMS: &[&str] = &[
    "date", "day", "exact", "first", "last", "latest", "long", "next", "soon", "time", "till", "until", "upcom", "week",
];
/// Generic word stems that can refer to any assignment.
const ASSIGNMENT_STEMS: &[&str] = &["assign", "exercis", "homework", "hw", "quiz", "task"];
const MAX_DATES: usize = 5;

/// Answers a question that only asks when assignments are due. Returns `None` for any other question.
pub(crate) fn answer(asked: &QuestionContext) -> Option<String> {
    let stems = stemmed(&asked.text);
    let has = |words: &[&str]| stems.iter().any(|stem| words.contains(&stem.as_str()));
    let asks_when =
        stems.first().is_some_and(|stem| stem == "when") && has(ASSIGNMENT_STEMS) && !has(&["get", "start"]);
    if !(has(DUE) || asks_when || (has(WHEN) && has(SUBMIT_OR_CLOSE))) {
        return None;
    }
    let is_date_word =
        |stem: &String| [DUE, SUBMIT_OR_CLOSE, TIME_STEMS].iter().any(|words| words.contains(&stem.as_str()));
    let name_stems: Vec<String> = content_words(&asked.text).into_iter().filter(|stem| !is_date_word(stem)).collect();
    let zone = zone(&asked.time_zone);
    if let Some(assignment) = &asked.assignment
        && means_own_assignment(&asked.text, &name_stems, assignment)
    {
        return Some(match due(assignment) {
            Some(due) => describe_due_date(due, assignment, asked.now_ms, &zone),
            None => format!("**{}** has no due date.", escape(title(assignment))),
        });
    }

    let mut dated: Vec<(i64, &v1::Assignment)> = Vec::new();
    for assignment in named(&asked.assignments, &name_stems) {
        match due(assignment) {
            Some(due) if (!name_stems.is_empty() && !has(&["next"])) || due >= asked.now_ms => {
                dated.push((due, assignment));
            }
            _ => {}
        }
    }
    dated.sort_by_key(|(due, _)| *due);
    dated.truncate(if has(&["first", "next"]) { 1 } else { MAX_DATES });
    let paragraphs: Vec<String> =
        dated.iter().map(|(due, assignment)| describe_due_date(*due, assignment, asked.now_ms, &zone)).collect();
    (!paragraphs.is_empty()).then(|| paragraphs.join("\n\n"))
}

/// Returns true if a question in a chat about `assignment` neither names other work nor asks for a list.
fn means_own_assignment(question: &str, name_stems: &[String], assignment: &v1::Assignment) -> bool {
    const PLURALS: [&str; 5] = ["assignments", "dates", "deadlines", "homeworks", "quizzes"];
    const LISTS: &str = "next,first,upcoming,soon,else,other,all,anything,everything,what is due,whats due";

    let is_generic =
        |stem: &String| ASSIGNMENT_STEMS.contains(&stem.as_str()) && (stem != "quiz" || is_quiz(assignment));
    let is_plural = PLURALS.iter().any(|word| question.to_lowercase().contains(word));
    name_stems.iter().all(is_generic) && !is_plural && !has_phrase(question, LISTS)
}

/// Returns the assignments that `name_stems` refer to, as in `homework 2`, `hw2` or `hw 2`. An empty name matches every
/// assignment. If nothing matches, tries again without generic words such as `homework`.
pub(crate) fn named<'a>(assignments: &'a [v1::Assignment], name_stems: &[String]) -> Vec<&'a v1::Assignment> {
    let matching = |ignored: &[&str]| -> Vec<&'a v1::Assignment> {
        let matches = |assignment: &&v1::Assignment| {
            let title = stemmed(title(assignment));
            let mut required = name_stems.iter().filter(|stem| !ignored.contains(&stem.as_str()));
            name_stems.concat() == assignment.slug.replace('-', "")
                || required.all(|stem| title.contains(stem) || *stem == assignment.slug)
        };
        assignments.iter().filter(matches).collect()
    };
    let exact = matching(&[]);
    if exact.is_empty() { matching(ASSIGNMENT_STEMS) } else { exact }
}

/// Returns the time zone with this name, or UTC if there is none.
pub(crate) fn zone(name: &str) -> TimeZone {
    TimeZone::get(name).unwrap_or(TimeZone::UTC)
}

/// Returns the name of the asker's time zone, so that dates match their screen. Falls back to the course's.
pub(crate) fn preferred_zone<'a>(asker: &'a str, course: &'a str) -> &'a str {
    if TimeZone::get(asker).is_ok() { asker } else { course }
}

/// Returns the local date of a time in Unix milliseconds.
pub(crate) fn date(ms: i64, zone: &TimeZone) -> Date {
    Timestamp::from_millisecond(ms).unwrap_or_default().to_zoned_datetime(zone.clone()).date()
}

/// Formats the local date of a time, such as `Mon 5 May`.
pub(crate) fn day(ms: i64, zone: &TimeZone) -> String {
    date(ms, zone).strftime("%a %-d %b").to_string()
}

pub(crate) fn title(assignment: &v1::Assignment) -> &str {
    assignment.settings.as_ref().map_or(assignment.slug.as_str(), |settings| settings.title.as_str())
}

/// Returns the due date that applies to the asker.
pub(crate) fn due(assignment: &v1::Assignment) -> Option<i64> {
    assignment
        .mine
        .and_then(|mine| mine.due_at_ms)
        .or(assignment.settings.as_ref().and_then(|settings| settings.due_at_ms))
}

pub(crate) fn describe_due_date(due: i64, assignment: &v1::Assignment, now_ms: i64, zone: &TimeZone) -> String {
    let time = |ms| lectern_frontend::text::screen_time::with_zone(ms, now_ms, zone);
    let title = title(assignment);
    let mine = assignment.mine.unwrap_or_default();
    let mut text = format!("**{title}** {} {}.", if due < now_ms { "was due" } else { "is due" }, time(due));
    match mine.lock_at_ms {
        Some(closes) if closes > due && closes > now_ms => {
            text = format!("{text} It closes {}; until then you can still submit, late.", time(closes));
        }
        Some(closes) if closes <= now_ms => text += " It is closed.",
        _ => {}
    }
    if mine.submitted_at_ms.is_some() {
        text += " You have submitted it.";
    }
    text
}

#[cfg(test)]
pub(crate) mod tests {
    use super::super::context::tests::{asking, empty_question};
    use super::*;

    pub const DAY: i64 = 24 * 60 * 60 * 1000;

    pub fn work(slug: &str, title: &str, due_in: i64) -> v1::Assignment {
        let settings = v1::AssignmentSettings { title: title.into(), ..Default::default() };
        let (due_at_ms, lock_at_ms) = (Some(due_in * DAY), Some((due_in + 3) * DAY));
        let mine = v1::MySubmissionState { due_at_ms, lock_at_ms, ..Default::default() };
        v1::Assignment { slug: slug.into(), settings: Some(settings), mine: Some(mine), ..Default::default() }
    }

    fn titles_in_answer(question: &str) -> Vec<&'static str> {
        let assignments = vec![
            work("hw1", "Homework 1: Minutes", 7),
            work("hw2", "Homework 2: Loops and their proofs", 21),
            work("project", "Project: A program of your own", 84),
        ];
        let asked = QuestionContext { assignments, time_zone: "Europe/Berlin".into(), ..asking(question) };
        let answer = answer(&asked).unwrap_or_default();
        ["Homework 1", "Homework 2", "Project"].into_iter().filter(|title| answer.contains(title)).collect()
    }

    #[test]
    fn matches_assignment_by_number_slug_or_title() {
        for question in
            ["when is homework 2 due", "deadline hw2??", "hw 2 due date", "until when can I submit assignment 2"]
        {
            assert_eq!(titles_in_answer(question), ["Homework 2"], "{question}");
        }
        assert_eq!(titles_in_answer("When is the project due?"), ["Project"]);
        assert_eq!(titles_in_answer("whats due next"), ["Homework 1"]);
        assert_eq!(titles_in_answer("any upcoming deadlines?"), ["Homework 1", "Homework 2", "Project"]);
    }

    #[test]
    fn prefers_the_askers_time_zone() {
        let zones = ["Asia/Tokyo", "", "Mars/Olympus"].map(|asker| preferred_zone(asker, "Europe/Berlin"));
        assert_eq!(zones, ["Asia/Tokyo", "Europe/Berlin", "Europe/Berlin"]);
    }

    #[test]
    fn distinguishes_quiz_from_homework_with_same_number() {
        let assignments = [work("hw1", "Homework 1", 1), work("q1", "Quiz 1", 1)];
        let count = |name: &str| named(&assignments, &stemmed(name)).len();
        assert_eq!(["quiz 1", "hw 1", "task 1"].map(count), [1, 1, 2]);
    }

    #[test]
    fn ignores_questions_that_are_not_just_about_due_dates() {
        for question in
            ["im sick what about the deadline", "when do I use a loop", "how do I submit hw1", "when is the exam"]
        {
            assert!(titles_in_answer(question).is_empty(), "{question}");
        }
    }

    #[test]
    fn answer_includes_due_date_and_closing_date() {
        let asked = |now_ms| QuestionContext { assignments: vec![work("hw1", "One", 7)], now_ms, ..asking("due?") };
        let before = answer(&asked(DAY)).expect("a date");
        assert!(before.starts_with("**One** is due Thu 8 Jan 00:00 UTC. It closes Sun 11 Jan"), "{before}");
        assert_eq!(answer(&asked(20 * DAY)), None, "nothing is due any more");
        let named = QuestionContext { text: "when was hw1 due".into(), ..asked(20 * DAY) };
        assert!(answer(&named).expect("a date").contains("was due Thu 8 Jan 00:00 UTC. It is closed."));
    }

    #[test]
    fn it_is_the_assignment_of_the_chat() {
        let assignments = vec![work("hw1", "Homework 1", 7), work("hw2", "Homework 2", 21)];
        let mut asked = QuestionContext { assignment: assignments.last().cloned(), assignments, ..empty_question() };
        for (question, expected) in [
            ("when is it due?", [false, true]),
            ("deadline of this homework?", [false, true]),
            ("when is hw1 due?", [true, false]),
            ("what are my deadlines?", [true, true]),
        ] {
            asked.text = question.into();
            let answer = answer(&asked).unwrap();
            assert_eq!(["Homework 1", "Homework 2"].map(|title| answer.contains(title)), expected, "{question}");
        }
    }
}
