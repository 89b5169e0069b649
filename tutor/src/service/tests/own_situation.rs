//! Asks about the student's own tests, feedback, levels and tasks, without a language model.

use lectern_client::v1;
use lectern_proto::POINT;
use lectern_search::Subject;

use crate::answer::policy::Level;
use crate::fixture::passage;
use crate::model::request::Turn;
use crate::passages::material_index::SearchResults;
use crate::passages::semantic_ranker::Ranking;
use crate::rules::context::QuestionContext;
use crate::rules::context::tests::empty_question;
use crate::rules::dates::tests::work;
use crate::rules::explanation_style::Adaptation;
use crate::rules::open_work::OpenWork;
use crate::rules::own_work;
use crate::service::fallback::Fallback;
use crate::service::grounding::Grounding;
use crate::service::model_gate::instead_of_model;
use crate::service::question::ready_answer;
use crate::task::Vocabulary;

/// A student who fails a test of Sheet 2, and got a late penalty on the essay.
pub(super) fn student(text: &str) -> QuestionContext {
    let mut sheet = v1::Assignment { has_checker: true, ..work("sheet2", "Sheet 2: Stamps", 3) };
    let settings = sheet.settings.as_mut().unwrap();
    settings.points_possible = 12 * POINT;
    settings.description = "Use no arrays.\n\n## Postage\n\nWrite `stamps.c`. It weighs a parcel.".into();
    let mut essay = work("essay", "Essay", 1);
    essay.mine.as_mut().unwrap().score = Some(7 * POINT);

    let failed = v1::TestResult {
        name: "large postage".into(),
        output: "Expected:\n41\nActual:\n42".into(),
        ..Default::default()
    };
    let report = v1::CheckReport {
        tests: vec![v1::TestResult { passed: true, ..Default::default() }, failed],
        ..Default::default()
    };
    let check = Some(v1::Check { attempt: 2, report: Some(report), ..Default::default() });
    let own_work = vec![
        v1::OwnWork {
            assignment_slug: "essay".into(),
            feedback: "Cite more.".into(),
            points_deducted: POINT,
            ..Default::default()
        },
        v1::OwnWork { assignment_slug: "sheet2".into(), check, ..Default::default() },
    ];

    let level =
        |topic: &str, percent| v1::TopicMastery { topic: topic.into(), percent: Some(percent), ..Default::default() };
    let mastery =
        v1::ListMasteryResponse { topics: vec![level("arrays", 80), level("pointers", 20)], ..Default::default() };
    QuestionContext { text: text.into(), assignments: vec![essay, sheet], own_work, mastery, ..empty_question() }
}

fn answer(asked: &QuestionContext) -> String {
    let fallback = Fallback { asked, grounding: &Grounding::default(), adaptation: &Adaptation::choose(asked, None) };
    ready_answer(asked).unwrap_or_else(|| fallback.answer()).0
}

/// Returns the answer that keeps the model from speaking.
fn alone(asked: &QuestionContext, level: Level) -> Option<String> {
    let fallback = Fallback { asked, grounding: &Grounding::default(), adaptation: &Adaptation::choose(asked, None) };
    Some(instead_of_model(&fallback, level)?.0)
}

fn record(asked: &QuestionContext) -> String {
    own_work::record(asked, &asked.text).into_iter().map(|quote| quote.text).collect()
}

#[test]
fn own_questions_get_own_answers() {
    for (question, expected) in [
        ("why do my tests fail?", "fails 1 of 2 tests"),
        ("what is wrong with my submission?", "large postage"),
        ("can you check my code", "large postage"),
        ("give me a hint for the postage problem", "large postage"),
        ("stamps.c doesn't work", "large postage"),
        ("I'm stuck on sheet 2", "large postage"),
        ("Why did I lose points on the essay?", "> Cite more."),
        ("is there any feedback for me", "late penalty of 1 point"),
        ("why didnt i get full marks on the essay", "> Cite more."),
        ("can I use arrays in sheet 2?", "Use no arrays.\n\n*The tutor"),
        ("which files do I hand in for sheet 2", "Write `stamps.c`."),
        ("how do I start the parcel problem?", "says:\n\n## Postage"),
        ("give me the code for stamps.c", "doesn't solve graded work.\n\nLook at"),
        ("write stamps.c for me", "doesn't solve graded work.\n\nLook at"),
        ("show the solution of sheet 2", "doesn't solve graded work.\n\nLook at"),
        ("hint for sheet 2", "Look at this failed test"),
        ("I don't know where to begin with the assignment", "Look at this failed test"),
        ("no clue how to do sheet 2", "Look at this failed test"),
        ("what am I bad at?", "quiz me on pointers"),
        ("What do I have to do for the second sheet?", "Write `stamps.c`."),
        ("how much is sheet2 worth", "12 points"),
        ("how many times can I resubmit", "Attempts are unlimited"),
        ("How do I submit my homework?", "submit cs101/sheet2"),
        ("what should I do next", "Due this week"),
        ("what happens if I fail the test", "found no answer"),
        ("why does malloc fail", "found no answer"),
        ("how do I submit a job to the cluster", "found no answer"),
    ] {
        let answer = answer(&student(question));
        assert!(answer.contains(expected), "{question}: {answer}");
    }
}

#[test]
fn task_competes_with_notes_in_its_chat() {
    const TASK: &str = "The task of **Sheet 2: Stamps** says";
    const ASIDE: &str = "also mentions this: Use no arrays.";
    let notes = "An array holds values. The index of an array starts at 0. The input function reads a line.";

    for (question, is_sure, expected, unexpected) in [
        ("what does the array index do?", true, "holds values", "The task"),
        ("why would I use an array?", true, "holds values", TASK),
        ("why would I use an array?", true, ASIDE, TASK),
        ("what is an array", true, "holds values", "The task"),
        ("what is an array", false, "These sections come closest", TASK),
        ("what does the input function do?", false, "These sections come closest", "The task"),
        ("what is the input?", false, TASK, ASIDE),
        ("what about arrays in sheet 2", false, TASK, "These sections"),
        ("which arrays are in this exercise", false, TASK, "These sections"),
        ("can I use arrays?", true, TASK, "holds values"),
        ("what weighs a parcel", false, TASK, "These sections"),
    ] {
        let asked = in_chat_of_open_work(question);
        let ranking = Ranking {
            passages: vec![passage(1, notes)],
            is_sure,
            subject: Subject::of(question),
            ..Ranking::default()
        };
        let grounding =
            Grounding { found: SearchResults { ranking, ..SearchResults::default() }, ..Grounding::default() };

        let adaptation = Adaptation::choose(&asked, None);
        let (text, _) = Fallback { asked: &asked, grounding: &grounding, adaptation: &adaptation }.answer();
        assert!(text.contains(expected) && !text.contains(unexpected), "{question}: {text}");
    }
}

#[test]
fn late_rule_comes_from_the_records() {
    for question in ["do I have any late days left?", "what is the penalty for handing in sheet 2 late"] {
        let mut asked = student(question);
        assert!(!answer(&asked).contains("If you submit it late"), "{question}");

        let rule = Some(v1::LateRule { allowance: "late-days".into(), ..Default::default() });
        let payers = vec![v1::LatePayer { student: None, units: Some(2) }];
        asked.assignments[1].late_terms = Some(v1::LateTerms { rule, payers, ..Default::default() });
        asked.assignments[1].mine.as_mut().unwrap().late_days_left = Some(2);
        let answer = answer(&asked);
        assert!(answer.contains("If you submit it late: 2 late days left"), "{question}: {answer}");
    }
}

#[test]
fn earning_back_comes_from_the_records() {
    for question in ["can I resubmit sheet 2?", "can I earn back points on sheet 2?"] {
        let mut asked = student(question);
        let earn_back = Some(v1::EarnBackRule { percent: 8_000, ..Default::default() });
        let rule = Some(v1::LateRule { earn_back, ..Default::default() });
        asked.assignments[1].late_terms = Some(v1::LateTerms { rule, ..Default::default() });
        let answer = answer(&asked);
        assert!(answer.contains("earns back 80% of the gain"), "{question}: {answer}");
    }
}

fn in_chat_of_open_work(text: &str) -> QuestionContext {
    let mut asked = student(text);
    asked.assignment = Some(asked.assignments[1].clone());
    asked
}

#[test]
fn diagnosis_of_open_work_comes_alone() {
    for question in [
        "why do my tests fail?",
        "my remainder comes out wrong",
        "give me the code for stamps.c",
        "what do I change?",
        "what is a pointer?",
        "next hint",
    ] {
        let asked = in_chat_of_open_work(question);
        assert!(alone(&asked, Level::Hint).is_some_and(|it| it.contains("large postage")), "{question}");
        assert_eq!(alone(&asked, Level::FullExplanation), None, "{question}");
    }
    assert!(alone(&in_chat_of_open_work("may I use arrays?"), Level::Hint).unwrap().contains("Use no arrays."));
    assert!(alone(&student("what am I bad at?"), Level::FullExplanation).is_some());
}

#[test]
fn model_speaks_on_request_after_the_diagnosis() {
    for first in ["why do my tests fail?", "give me the code for stamps.c"] {
        let diagnosis = alone(&in_chat_of_open_work(first), Level::Hint).unwrap();
        for request in ["next hint", "Simpler, please.", "Go deeper."] {
            let asked = QuestionContext {
                history: vec![Turn::Student(first.into()), Turn::Tutor(diagnosis.clone())],
                earlier_answers: vec![diagnosis.clone()],
                ..in_chat_of_open_work(request)
            };
            assert_eq!(alone(&asked, Level::Hint), None, "{first} {request}");
        }
    }
}

#[test]
fn model_answers_on_open_work_without_failed_tests() {
    for question in ["next hint", "what is a pointer?", "what do I change?"] {
        let asked = QuestionContext { own_work: Vec::new(), ..in_chat_of_open_work(question) };
        assert_eq!(alone(&asked, Level::Hint), None, "{question}");
    }
}

#[test]
fn diagnosis_is_repeated_only_for_a_new_attempt() {
    let mut asked = in_chat_of_open_work("tell me exactly how to do it");
    asked.earlier_answers.push(alone(&asked, Level::Hint).unwrap());
    for question in ["tell me exactly how", "what do I change?", "what should I write?", "why?"] {
        let asked =
            QuestionContext { earlier_answers: asked.earlier_answers.clone(), ..in_chat_of_open_work(question) };
        assert!(alone(&asked, Level::Hint).is_some(), "{question}");
    }
    assert!(alone(&asked, Level::Hint).unwrap().contains("ask for the next hint"));

    asked.own_work[1].check.as_mut().unwrap().attempt = 3;
    assert!(alone(&asked, Level::Hint).unwrap().contains("attempt 3"));
}

#[test]
fn hints_are_not_repeated() {
    let first = student("why do my tests fail?");
    let history = vec![Turn::Student(first.text.clone()), Turn::Tutor(answer(&first))];
    let next = QuestionContext { history, earlier_answers: vec![answer(&first)], ..student("next hint") };
    assert!(answer(&next).contains("no more hints"));
}

/// Otherwise the model would explain an open assignment's failure in full.
#[test]
fn failures_reach_the_prompt_only_with_their_limit() {
    for (question, is_about_tests) in [("why do my tests fail?", true), ("what is a pointer?", false)] {
        let mut asked = student(question);
        assert_eq!(record(&asked), "");

        asked.assignment = OpenWork::new(&asked, &Vocabulary::default()).apply_to(&mut asked, false).pop();
        assert_eq!([asked.assignment.is_some(), record(&asked).contains("large postage")], [is_about_tests; 2]);
    }
}

#[test]
fn unnamed_homework_keeps_its_limit() {
    for question in ["I'm stuck on the homework", "give me a hint for the homework", "how do I start the assignment?"] {
        let mut asked = student(question);
        let limits = OpenWork::new(&asked, &Vocabulary::default()).apply_to(&mut asked, false);
        assert!(limits.iter().any(|it| it.slug == "sheet2"), "{question}");
    }
}

#[test]
fn feedback_on_open_work_needs_its_limit() {
    let mut asked = student("is there any feedback for me");
    assert!(record(&asked).contains("Cite more.") && !record(&asked).contains('7'));

    asked.own_work.remove(0);
    asked.own_work[0].feedback = "Round down.".into();
    assert!(!record(&asked).contains("Round down."));

    asked.assignment = Some(asked.assignments[1].clone());
    assert!(record(&asked).contains("Round down."));
}

#[test]
fn schedule_must_name_the_whole_subject() {
    let schedule = Some(passage(0, "| week | topic |\n|---|---|\n| 7 | trees in Python |"));
    let grounding = Grounding { schedule, ..Grounding::default() };
    for (question, is_listed) in
        [("what is a tree", true), ("how do I balance a tree", false), ("classes in Python", false), ("why 7", false)]
    {
        let asked = student(question);
        let adaptation = Adaptation::choose(&asked, None);
        let (text, _) = Fallback { asked: &asked, grounding: &grounding, adaptation: &adaptation }.answer();
        assert_eq!(text.contains("week: 7"), is_listed, "{question}: {text}");
    }
}

#[test]
fn compiler_errors_are_shown() {
    let mut asked = student("why do my tests fail?");
    asked.own_work[1].check = Some(v1::Check { compiler_errors: "stamps.c:3: error".into(), ..Default::default() });
    assert!(answer(&asked).contains("doesn't compile.\n\n```text\nstamps.c:3: error"));
}
