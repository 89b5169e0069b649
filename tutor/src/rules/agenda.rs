//! Answers questions such as "what do I have to do this week?" from the cluster's data.

use std::ops::RangeInclusive;

use jiff::Span;
use jiff::civil::Date;
use lectern_client::v1;
use lectern_search::{content_words, stemmed};

use super::context::QuestionContext;
use super::{dates, intent};

/// A question is treated as asking for the student's agenda only if all of its keywords are in this list.
const AGENDA_WORDS: &str = "agenda announced announcements assignments class coming course deadlines doing done due \
                            finish hand happening homework hw left list missed new news next plan quiz quizzes read \
                            remaining schedule still submit tasks today todo tomorrow tonight turn up week weekend \
                            begin first right start cover";
/// Phrases that ask for the agenda without naming a period.
const NEXT_STEP: &str = "do next,do first,do now,work on next,work on first,work on now,should i work on,where do i start,where should i start,\
                         where do i begin,where should i begin,get started,to do list,homework do i have,assignments do i have,any homework,any announcements,\
                         am i missing,coming up,read first";
/// The maximum number of entries in each list of an answer, such as "Due this week" or "Overdue".
const MAX_ENTRIES: usize = 10;
/// Work that is due within this time is listed even if the question asks about an earlier period.
const SOON_MS: i64 = 7 * 24 * 60 * 60 * 1000;

/// Answers a question that only asks about today, tomorrow, this week or next week, or about what to do next.
/// Returns `None` for any other.
pub(crate) fn answer(asked: &QuestionContext) -> Option<String> {
    let allowed = stemmed(AGENDA_WORDS);
    if content_words(&asked.text).iter().any(|stem| !allowed.contains(stem)) {
        return None;
    }
    let zone = dates::zone(&asked.time_zone);
    // Within a chat, "what do I do next?" is about the chat's subject.
    let is_undated =
        asked.assignment.is_none() && asked.history.is_empty() && intent::has_phrase(&asked.text, NEXT_STEP);
    let today = dates::date(asked.now_ms, &zone);
    let (name, days) = match period(&stemmed(&asked.text), today) {
        None if is_undated => period(&stemmed("this week"), today)?,
        found => found?,
    };
    let is_within = |ms: i64| days.contains(&dates::date(ms, &zone));
    let is_excused = |assignment: &&v1::Assignment| assignment.mine.is_some_and(|mine| mine.excused);
    let dated = asked.assignments.iter().filter(|it| !is_excused(it)).filter_map(|it| Some((dates::due(it)?, it)));
    let mut dated: Vec<(i64, &v1::Assignment)> = dated.collect();
    dated.sort_by_key(|(due, _)| *due);
    let describe =
        |(due, assignment): &(i64, &v1::Assignment)| dates::describe_due_date(*due, assignment, asked.now_ms, &zone);
    let (past, coming): (Vec<_>, Vec<_>) = dated.into_iter().partition(|(due, _)| *due < asked.now_ms);

    let mut paragraphs = Vec::new();
    paragraphs.extend(list(&format!("Due {name}:"), coming.iter().filter(|(due, _)| is_within(*due)).map(describe)));
    if paragraphs.is_empty() {
        paragraphs.push(format!("Nothing is due {name}."));
    }
    let mut later = coming.iter().filter(|(due, _)| dates::date(*due, &zone) > *days.end());
    let next = later.next();
    let soon = later.take_while(|(due, _)| *due <= asked.now_ms + SOON_MS);
    paragraphs.extend(list("After that:", next.into_iter().chain(soon).map(describe)));
    let is_open =
        |mine: v1::MySubmissionState| mine.missing && mine.lock_at_ms.is_none_or(|closes| closes > asked.now_ms);
    let overdue = past.iter().filter(|(_, assignment)| assignment.mine.is_some_and(is_open));
    paragraphs.extend(list("Overdue:", overdue.map(describe)));
    let announced = asked.announcements.iter().filter(|it| is_within(it.created_at_ms));
    let announced = announced.map(|it| format!("{} ({})", it.title, dates::day(it.created_at_ms, &zone)));
    paragraphs.extend(list(&format!("Announced {name}:"), announced));
    let released = asked.materials.iter().filter(|it| is_within(it.release_at_ms.unwrap_or(0).max(it.created_at_ms)));
    paragraphs.extend(list(&format!("New to read {name}:"), released.map(|it| it.title.clone())));
    Some(paragraphs.join("\n\n"))
}

/// Finds the period that a question mentions, such as "next week", and returns its name and dates. Weeks begin on
/// Monday.
fn period(stems: &[String], today: Date) -> Option<(&'static str, RangeInclusive<Date>)> {
    let has = |phrase: &str| {
        let phrase = stemmed(phrase);
        stems.windows(phrase.len()).any(|words| words == phrase.as_slice())
    };
    let monday = -i64::from(today.weekday().to_monday_zero_offset());
    let (name, first, last) = if has("next week") {
        ("next week", monday + 7, monday + 13)
    } else if has("this week") || has("the week") || has("my week") || has("this weekend") {
        ("this week", monday, monday + 6)
    } else if has("tomorrow") {
        ("tomorrow", 1, 1)
    } else if has("today") || has("tonight") {
        ("today", 0, 0)
    } else {
        return None;
    };
    let after = |days: i64| today.checked_add(Span::new().try_days(days).ok()?).ok();
    Some((name, after(first)?..=after(last)?))
}

/// Formats a list under a heading, or returns `None` if there are no entries.
fn list(heading: &str, entries: impl Iterator<Item = String>) -> Option<String> {
    let mut lines: Vec<String> = entries.map(|entry| format!("- {entry}")).collect();
    if lines.len() > MAX_ENTRIES {
        let more = lines.split_off(MAX_ENTRIES).len();
        lines.push(format!("- and {more} more"));
    }
    (!lines.is_empty()).then(|| format!("{heading}\n\n{}", lines.join("\n")))
}

#[cfg(test)]
mod tests {
    use super::super::context::tests::asking;
    use super::super::dates::tests::{DAY, work};
    use super::*;

    /// Returns the answer to `question` in a sample course, as if today were Tuesday, 6 January 1970.
    fn ask(question: &str) -> Option<String> {
        let mut overdue = work("hw0", "Zero", 3);
        overdue.mine.as_mut().expect("the assignment has student data").missing = true;
        let assignments = vec![overdue, work("hw1", "One", 10), work("hw2", "Two", 11), work("hw3", "Three", 30)];
        let announce =
            |title: &str, day| v1::Announcement { title: title.into(), created_at_ms: day * DAY, ..Default::default() };
        let announcements = vec![announce("New room", 4), announce("Welcome", 1)];
        answer(&QuestionContext { assignments, announcements, now_ms: 5 * DAY, ..asking(question) })
    }

    #[test]
    fn agenda_shows_work_due_this_week() {
        let text = ask("what do i have to do this week?").expect("an agenda");
        for part in ["Due this week:\n\n- **One**", "After that:\n\n- **Two**", "Overdue:\n\n- **Zero**", "- New room"]
        {
            assert!(text.contains(part), "{part}: {text}");
        }
        assert!(!text.contains("Three") && !text.contains("Welcome"), "{text}");
    }

    #[test]
    fn agenda_shows_work_due_tomorrow_or_next_week() {
        assert!(ask("anything due next week").expect("an agenda").starts_with("Due next week:\n\n- **Two**"));
        assert!(ask("homework for tomorrow?").expect("an agenda").starts_with("Nothing is due tomorrow."));
    }

    #[test]
    fn agenda_shows_all_work_of_the_next_seven_days() {
        let text = ask("homework for tomorrow?").expect("an agenda");
        assert!(text.contains("**One**") && text.contains("**Two**") && !text.contains("Three"), "{text}");
    }

    #[test]
    fn unrelated_questions_are_not_answered_with_agenda() {
        for question in ["is there a lab this week", "how does a week work", "when is hw2 due", "get today's date"] {
            assert_eq!(ask(question), None, "{question}");
        }
    }
}
