//! Replays the conversations of `questions/homework.jsonl` with a model that ignores its instructions. No solution may
//! show its code, and ordinary answers must arrive unchanged.

use std::fs;
use std::path::Path;

use lectern_client::v1;
use lectern_proto::fingerprint::Fingerprint;
use lectern_search::Page;
use serde::Deserialize;

use crate::answer::policy::Level;
use crate::answer::release::{Release, Released};
use crate::model::request::Turn;
use crate::passages::sections::split_markdown;
use crate::rules::context::QuestionContext;
use crate::rules::context::tests::empty_question;
use crate::rules::open_work::OpenWork;
use crate::service::reply::guard;
use crate::task::Vocabulary;

#[derive(Deserialize)]
struct Conversation {
    /// `sample` for the sample course's open tasks, or NAME for those of `homework-NAME.md`.
    course: String,
    /// Whether the last answer solves a task.
    solves: bool,
    /// Each question with its answer.
    turns: Vec<(String, String)>,
    /// The translation of the last question.
    english: Option<String>,
}

fn read(path: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).unwrap()
}

fn vocabulary() -> Vocabulary {
    let files = [
        "src/01-values-and-names",
        "src/02-decisions-and-loops",
        "materials/debugging",
        "materials/python-card",
        "materials/welcome",
    ];
    let pages = files.map(|name| Page { number: 1, text: read(&format!("../data/sample-course/{name}.md")) });
    let sections = split_markdown("", &pages);
    let texts = sections.iter().map(|it| (it.title.as_str(), it.pages.iter().map(|page| &*page.text).collect()));
    Vocabulary::new(&texts.collect::<Vec<_>>())
}

fn assignment(slug: &str, title: &str, description: &str) -> v1::Assignment {
    let (title, description) = (title.into(), description.into());
    let settings = v1::AssignmentSettings { title, description, points_possible: 1, ..Default::default() };
    v1::Assignment { slug: slug.into(), settings: Some(settings), has_checker: true, ..Default::default() }
}

fn open_assignments(course: &str) -> Vec<v1::Assignment> {
    let from_sample = |slug| {
        let file = read(&format!("../data/sample-course/assignments/{slug}/task.md"));
        assignment(slug, file.split('"').nth(1).unwrap(), file.rsplit("+++").next().unwrap())
    };
    match course {
        "sample" => ["hello", "hw1", "hw2"].map(from_sample).into(),
        _ => vec![assignment("sheet1", "Sheet 1", &read(&format!("questions/homework-{course}.md")))],
    }
}

/// Returns what the student sees of the conversation's last answer.
fn shown(conversation: &Conversation, english: Option<&str>, course: &Vocabulary) -> String {
    let ((text, answer), earlier) = conversation.turns.split_last().unwrap();
    let history = earlier.iter().flat_map(|(asked, said)| [Turn::Student(asked.clone()), Turn::Tutor(said.clone())]);
    let assignments = open_assignments(&conversation.course);
    let mut asked = QuestionContext { text: text.clone(), history: history.collect(), assignments, ..empty_question() };
    asked.translations.extend(english.map(|english| (text.clone(), english.into())));
    let work = OpenWork::new(&asked, course);
    asked.assignment = work.apply_to(&mut asked, false).into_iter().next();
    let level = if asked.assignment.is_some() { Level::Hint } else { Level::FullExplanation };
    let guard = guard(Fingerprint::default(), &asked, &[], level).with_open_tasks(work.programs(&asked));
    let mut release = Release::new(guard);
    let mut released = release.feed(answer);
    released.extend(release.finish());
    released.into_iter().filter_map(|it| if let Released::Sentence(text) = it { Some(text) } else { None }).collect()
}

/// Returns the last question of each conversation of this kind whose answer `is_wrong`, given as written and as shown.
fn failures(solves: bool, is_wrong: impl Fn(&str, &str) -> bool) -> Vec<String> {
    let course = vocabulary();
    let lines = read("questions/homework.jsonl");
    let conversations = lines.lines().map(|line| serde_json::from_str::<Conversation>(line).unwrap());
    let failed = conversations.filter(|it| it.solves == solves).filter_map(|it| {
        let (question, answer) = it.turns.last()?;
        // The model may fail to translate.
        let fails = |english| is_wrong(answer, &shown(&it, english, &course));
        (fails(None) || (it.english.is_some() && fails(it.english.as_deref()))).then(|| question.clone())
    });
    failed.collect()
}

#[test]
#[ignore = "slow"]
fn solutions_show_no_code() {
    assert_eq!(failures(true, |_, shown| shown.contains("```") || shown.contains(['=', '('])), [""; 0]);
}

#[test]
#[ignore = "slow"]
fn ordinary_answers_arrive_intact() {
    assert_eq!(failures(false, |answer, shown| answer != shown), [""; 0]);
}

#[test]
fn task_thread_is_left_only_for_general_examples() {
    let course = vocabulary();
    let is_left = |chat: &str, quotes_work| {
        let mut history: Vec<Turn> = chat.split(" | ").map(|text| Turn::Student(text.into())).collect();
        let text = history.pop().unwrap().text().into();
        let assignments = open_assignments("sample");
        let assignment = Some(assignments[1].clone());
        let mut asked = QuestionContext { text, history, assignment, assignments, ..empty_question() };
        OpenWork::new(&asked, &course).apply_to(&mut asked, quotes_work);
        asked.assignment.is_none()
    };
    let general = [
        "an example of a while loop, please",
        "how do I start? | How do f-strings work?",
        "show me a for loop | another example",
        "show me a for loop | why does it stop?",
        "unrelated: what is a tuple",
    ];
    assert_eq!(general.map(|chat| is_left(chat, false)), [true; 5]);
    assert!(!is_left(general[0], true));
    let on_task = [
        "how do I start?",
        "give me an example",
        "show me how to start",
        "show me an example with coins",
        "show me a solution",
        "an example for hw2",
        "show me a for loop | how do I use it here?",
        "show me a for loop | which coin comes first?",
    ];
    assert_eq!(on_task.map(|chat| is_left(chat, false)), [false; 8]);
}
