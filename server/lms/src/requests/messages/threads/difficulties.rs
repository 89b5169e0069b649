//! Summarises what a class is stuck on, from its chats with the tutor, its practice and its test results.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::internal::v1::{AssignmentRecord, ThreadMessageRecord};
use lectern_proto::v1::{self, AskedOf, ThreadState, ThreadVisibility, TutorConfidence, TutorEnd};

use super::{may_see, to_proto};
use crate::access::prelude::*;
use crate::records::assignment;
use crate::records::checks::parse_attempt_key;
use crate::requests::quizzes::get_topic_map;

const DEFAULT_DAYS: u32 = 7;
const DAY_MS: i64 = 24 * 60 * 60 * 1000;
/// The length of each list in the response.
const MAX_ENTRIES: usize = 100;
/// How many of the newest threads are read, and how many of each thread's latest messages.
const MAX_THREADS: usize = 5_000;
const MAX_MESSAGES: usize = 40;
/// How many attempts at one assignment are read.
const MAX_ATTEMPTS: usize = 100_000;
const MAX_QUESTION_BYTES: usize = 200;

/// What the chats of a period were about.
#[derive(Default)]
struct Chats {
    /// The ids of the students who asked about each topic.
    askers: BTreeMap<String, BTreeSet<String>>,
    unanswered: Vec<v1::UnansweredQuestion>,
}

/// Returns the difficulties of the students whom the caller can see.
pub fn get_difficulties(view: &View<'_>, request: &v1::GetDifficultiesRequest) -> Result<v1::GetDifficultiesResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let days = if request.days == 0 { DEFAULT_DAYS } else { request.days };
    let since_ms = view.now_ms - i64::from(days) * DAY_MS;

    let mut tests = Vec::new();
    for assignment in assignment::published_assignments(view.store, access.course.id())? {
        if assignment.checker {
            tests.extend(failed_tests(view, &access, &assignment, since_ms)?);
        }
    }
    tests.sort_by_key(|test| Reverse(test.failing));
    tests.truncate(MAX_ENTRIES);

    let chats = read_chats(view, &access, since_ms)?;
    let practised = get_topic_map(view, &v1::GetTopicMapRequest { course: request.course.clone() })?.topics;
    Ok(v1::GetDifficultiesResponse { topics: topics(chats.askers, practised), tests, questions: chats.unanswered })
}

fn topics(askers: BTreeMap<String, BTreeSet<String>>, practised: Vec<v1::TopicStanding>) -> Vec<v1::DifficultTopic> {
    let mut by_name = BTreeMap::<String, v1::DifficultTopic>::new();
    for (topic, students) in askers {
        by_name.entry(topic).or_default().asking = u32::try_from(students.len()).unwrap_or(u32::MAX);
    }
    for standing in practised.into_iter().filter(|it| it.struggling > 0) {
        by_name.entry(standing.topic).or_default().struggling = standing.struggling;
    }

    let mut topics: Vec<_> =
        by_name.into_iter().map(|(topic, counts)| v1::DifficultTopic { topic, ..counts }).collect();
    topics.sort_by_key(|it| Reverse(it.asking.max(it.struggling)));
    topics.truncate(MAX_ENTRIES);
    topics
}

fn read_chats(view: &View<'_>, access: &CourseAccess, since_ms: i64) -> Result<Chats> {
    let mut chats = Chats::default();
    for thread in super::newest_threads(view.store, access.course.id(), MAX_THREADS)? {
        let may_be_chat = thread.updated_at_ms >= since_ms && thread.visibility() != ThreadVisibility::Course;
        if !may_be_chat || !may_see(view, access, &thread)? {
            continue;
        }

        let needs_staff = thread.asked_of() == AskedOf::Tutor && thread.state() != ThreadState::Resolved;
        let messages =
            view.store.records(tables::ThreadMessages, &*thread.thread_id, None, Order::Descending, MAX_MESSAGES)?;
        let mut quoted_later = BTreeSet::<String>::new();
        for ((_, answer), (_, question)) in messages.iter().zip(messages.iter().skip(1)) {
            if answer.created_at_ms < since_ms {
                break;
            }
            if let Some(tutor) = answer.tutor.as_ref().filter(|it| !it.topic.is_empty()) {
                chats.askers.entry(tutor.topic.clone()).or_default().insert(thread.author_user_id.clone());
            }

            // A student who went on to one of the offered sections has an answer.
            let citations = || answer.tutor.iter().flat_map(|it| &it.citations);
            let was_chosen = citations().any(|it| quoted_later.contains(&it.hash));
            quoted_later.extend(citations().filter(|it| it.verified).map(|it| it.hash.clone()));

            if needs_staff && lacks_source(answer) && !was_chosen && chats.unanswered.len() < MAX_ENTRIES {
                let line = question.body.trim().lines().next().unwrap_or_default();
                let text = line[..line.floor_char_boundary(MAX_QUESTION_BYTES)].into();
                chats.unanswered.push(v1::UnansweredQuestion { thread: Some(to_proto(view, access, &thread)?), text });
            }
        }
    }
    Ok(chats)
}

/// Returns true for a tutor's answer that rests neither on a page nor on the staff's endorsement.
fn lacks_source(message: &ThreadMessageRecord) -> bool {
    let found_none =
        |it: &v1::TutorAnswer| it.end() == TutorEnd::NothingFound || it.confidence() == TutorConfidence::Unsure;
    message.endorsed_by_user_id.is_empty() && message.tutor.as_ref().is_some_and(found_none)
}

/// Counts the failures of each test in the students' latest attempts.
fn failed_tests(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    since_ms: i64,
) -> Result<Vec<v1::DifficultTest>> {
    // Keys are ordered by student and attempt, so this keeps each student's latest attempt.
    let mut attempts =
        view.store.records(tables::CheckedAttempts, assignment.id(), None, Order::Descending, MAX_ATTEMPTS)?;
    attempts.dedup_by(|(one, _), (other, _)| parse_attempt_key(one).0 == parse_attempt_key(other).0);
    attempts.retain(|(_, attempt)| attempt.queued_at_ms >= since_ms);

    let mut tested = 0;
    let mut failures = BTreeMap::<String, u32>::new();
    for (key, attempt) in attempts {
        let (user_id, _) = parse_attempt_key(&key);
        let is_enrolled =
            enrollment::find(view.store, access.course.id(), user_id)?.is_some_and(|it| enrollment::grants_access(&it));
        if !is_enrolled || !access.sees_user(view.store, user_id)? {
            continue;
        }
        let Some(report) = view.store.get(tables::CheckReports, &attempt.check_id)?.and_then(|it| it.report) else {
            continue;
        };

        tested += 1;
        let names: BTreeSet<String> = report.tests.into_iter().filter(|it| !it.passed).map(|it| it.name).collect();
        for name in names {
            *failures.entry(name).or_default() += 1;
        }
    }

    let to_test =
        |(name, failing)| v1::DifficultTest { assignment_slug: assignment.slug.clone(), name, failing, tested };
    Ok(failures.into_iter().map(to_test).collect())
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::{CheckerSettings, TestVisibility};

    use super::*;
    use crate::fixture::{Class, cs101};
    use crate::requests::checks::fixture::{CheckFixture, report_of, test};

    fn difficulties(class: &Class) -> v1::GetDifficultiesResponse {
        class.ask("ines", &v1::GetDifficultiesRequest { days: 1, ..cs101() }).unwrap()
    }

    fn chat(class: &mut Class, who: &str, text: &str, end: TutorEnd) -> u64 {
        let asked_of = AskedOf::Tutor.into();
        let question = v1::CreateThreadRequest { title: text.into(), body: text.into(), asked_of, ..cs101() };
        let number = class.send(who, question).unwrap().thread.unwrap().number;
        let answer = Some(v1::TutorAnswer { end: end.into(), topic: "loops".into(), ..Default::default() });
        let reply = v1::AnswerAsTutorRequest { number, answers: 1, body: "So.".into(), answer, ..cs101() };
        class.send("owl", reply).unwrap();
        number
    }

    #[test]
    fn counts_students_and_lists_unanswered_questions() {
        let mut class = Class::with_tutor();
        chat(&mut class, "ada", "What is a loop?", TutorEnd::Quoted);
        chat(&mut class, "bob", "What is a loop?", TutorEnd::Quoted);
        let number = chat(&mut class, "ada", "What is an event loop?", TutorEnd::NothingFound);

        let found = difficulties(&class);
        assert_eq!(found.topics, [v1::DifficultTopic { topic: "loops".into(), asking: 2, struggling: 0 }]);
        assert_eq!(found.questions.iter().map(|it| &it.text).collect::<Vec<_>>(), ["What is an event loop?"]);
        assert_eq!(class.ask("ada", &v1::GetDifficultiesRequest { ..cs101() }).unwrap_err(), "WRONG_ROLE");

        class.by("ines").reply(number, "Not in this course.").unwrap();
        assert_eq!(difficulties(&class).questions, []);
        class.world.now_ms += 2 * DAY_MS;
        assert_eq!(difficulties(&class).topics, []);
    }

    #[test]
    fn only_latest_attempts_count() {
        let mut checked = CheckFixture::new(CheckerSettings::default());
        for (who, text, passed) in [("ada", "1", false), ("bob", "2", false), ("ada", "3", true)] {
            checked.submit(who, text);
            let result = v1::TestResult { passed, ..test("empty list", 0, TestVisibility::Visible) };
            checked.report_next(report_of(vec![result]));
        }
        let expected =
            v1::DifficultTest { assignment_slug: "hw1".into(), name: "empty list".into(), failing: 1, tested: 2 };
        assert_eq!(difficulties(&checked.class).tests, [expected]);
    }
}
