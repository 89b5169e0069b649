//! What the tutor knows of the student: their levels, their visible test results and their posted feedback.
//!
//! The student's code isn't part of this. It only reaches the tutor in a message that they agree to send.

use std::cmp::Reverse;

use lectern_client::v1;
use lectern_diagnosis::{Diagnosis, diagnose_without_code};
use lectern_frontend::features::checks::check::visible_output;
use lectern_frontend::features::quizzes::practice;
use lectern_search::Subject;

use super::context::{QuestionContext, is_open};
use super::intent::{has_only, has_phrase};
use super::{dates, named_work, situation};
use crate::model::fences::strip_invisible;
use crate::model::prompt::Quote;
use crate::passages::quotation::{escape, escape_heading, fenced};

/// The cluster sends the output of this many failed tests.
const MAX_EXPLAINED_TESTS: usize = 5;
/// How many different failures an answer or a prompt describes.
const MAX_SHOWN_FAILURES: usize = 2;
const MAX_LEVELS: usize = 6;

/// A failed test, explained by rules.
pub(crate) struct Failure<'a> {
    pub test: &'a str,
    pub diagnosis: Diagnosis,
}

impl Failure<'_> {
    pub fn to_markdown(&self) -> String {
        strip_invisible(&format!("**{}**\n\n{}", escape_heading(self.test.trim()), self.diagnosis))
    }
}

pub(crate) fn of<'a>(asked: &'a QuestionContext, assignment: &v1::Assignment) -> Option<&'a v1::OwnWork> {
    asked.own_work.iter().find(|work| work.assignment_slug == assignment.slug)
}

/// Returns the assignments in which the student has results, the most relevant first.
pub(crate) fn attempted(asked: &QuestionContext) -> impl Iterator<Item = &v1::Assignment> {
    asked.own_work.iter().filter_map(|work| asked.assignments.iter().find(|it| it.slug == work.assignment_slug))
}

fn report<'a>(asked: &'a QuestionContext, assignment: &v1::Assignment) -> Option<&'a v1::CheckReport> {
    of(asked, assignment)?.check.as_ref()?.report.as_ref()
}

pub(crate) fn has_failed_tests(asked: &QuestionContext, assignment: &v1::Assignment) -> bool {
    report(asked, assignment).is_some_and(|report| report.tests.iter().any(|test| !test.passed))
}

/// Returns the first failed tests of the latest attempt. Those that the question names come first.
pub(crate) fn failures<'a>(asked: &'a QuestionContext, assignment: &v1::Assignment) -> Vec<Failure<'a>> {
    let Some(report) = report(asked, assignment) else { return Vec::new() };
    let mut tests: Vec<_> = report.tests.iter().filter(|test| !test.passed).take(MAX_EXPLAINED_TESTS).collect();
    let question = Subject::of(&asked.latest_question());
    tests.sort_by(|a, b| question.coverage(&b.name).total_cmp(&question.coverage(&a.name)));

    let explain = |test: &'a v1::TestResult| Failure {
        test: &test.name,
        diagnosis: diagnose_without_code(&visible_output(test, report)),
    };
    tests.into_iter().map(explain).collect()
}

/// Returns the first failure of each kind.
fn main_failures<'a>(asked: &'a QuestionContext, assignment: &v1::Assignment) -> Vec<Failure<'a>> {
    let mut failures = failures(asked, assignment);
    failures.dedup_by_key(|it| it.diagnosis.cause);
    failures.truncate(MAX_SHOWN_FAILURES);
    failures
}

/// If `text` asks about the student's own test results, returns the assignment that it means.
pub(crate) fn tests_asked_about<'a>(asked: &'a QuestionContext, text: &str) -> Option<&'a v1::Assignment> {
    const MAX_WORDS: usize = 25;
    const TROUBLE: &str = "fail,failure,wrong,pass,broken,fix,incorrect,not work,doesnt work,isnt work,wont work,doesnt my,isnt my,red,\
         you check my,you review my,look at my";
    const WORK: &str = "my code,my program,my submission,my solution,my homework,my assignment,my output,my attempt,i do wrong,i doing wrong";
    const OTHER_WORDS: &str = "all keep still right look check says went some error";

    if text.split_whitespace().count() > MAX_WORDS
        || !has_phrase(text, &format!("{TROUBLE},test result"))
        || has_phrase(text, "if,have to,need to pass")
    {
        return None;
    }
    let meant = named_work::meant(asked, text);
    let is_bare = has_only(&named_work::without_name(asked, text), &format!("{TROUBLE} {WORK} {OTHER_WORDS}"));
    let names_tests = has_phrase(text, "test,autograder") && !has_phrase(text, "a test,unit test,write,what is a");
    let names_work = has_phrase(text, WORK) || meant.is_some();
    if !(names_tests || (names_work && is_bare)) {
        return None;
    }

    let failing = || {
        attempted(asked)
            .filter(|it| it.has_checker)
            .min_by_key(|it| Reverse((has_failed_tests(asked, it), is_open(it))))
    };
    let is_graded_work = names_tests || has_phrase(text, "my homework,my assignment,my submission");
    let first_open =
        || asked.assignments.iter().find(|it| is_graded_work && it.has_checker && is_open(it) && !it.content_hidden);
    meant.or_else(failing).or_else(first_open).filter(|it| it.has_checker)
}

/// Says in one or two sentences how the tests of the latest attempt went.
pub(crate) fn test_summary(asked: &QuestionContext, assignment: &v1::Assignment) -> String {
    let title = escape(dates::title(assignment));
    let Some(check) = of(asked, assignment).and_then(|work| work.check.as_ref()) else {
        return format!("You have no test results for **{title}** yet. The tutor only sees submitted work.");
    };

    let attempt = format!("attempt {} at **{title}**", check.attempt);
    let tests = match (&check.report, check.state()) {
        (Some(report), _) if !report.tests.is_empty() => &report.tests,
        (_, v1::CheckState::Waiting | v1::CheckState::Running) => {
            return format!("The tests of {attempt} are still running.");
        }
        _ if !check.compiler_errors.is_empty() => return format!("Your {attempt} doesn't compile."),
        _ if check.unreadable => return format!("Your {attempt} has no score. {}", escape(&check.failure)),
        _ => return format!("You can't see individual test results for {attempt}."),
    };
    let hidden = if check.hidden_tests > 0 { " There are hidden tests too." } else { "" };
    match tests.iter().filter(|test| !test.passed).count() {
        0 => format!("Your {attempt} passes every test that you can see.{hidden}"),
        failed => format!("Your {attempt} fails {failed} of {} tests.{hidden}", tests.len()),
    }
}

/// Explains the latest test results by rules.
pub(crate) fn explain_tests(asked: &QuestionContext, assignment: &v1::Assignment) -> String {
    let mut paragraphs = vec![test_summary(asked, assignment)];
    if let Some(check) = of(asked, assignment).and_then(|work| work.check.as_ref())
        && !check.compiler_errors.is_empty()
    {
        paragraphs.push(fenced(&strip_invisible(&check.compiler_errors)));
    }

    paragraphs.extend(main_failures(asked, assignment).iter().map(Failure::to_markdown));
    paragraphs.join("\n\n")
}

/// Returns the topics in which the student has a level, the weakest first.
pub(crate) fn levels(asked: &QuestionContext) -> Vec<&v1::TopicMastery> {
    let mut topics: Vec<_> = asked.mastery.topics.iter().filter(|it| it.percent.is_some()).collect();
    topics.sort_by_key(|it| it.percent);
    topics.truncate(MAX_LEVELS);
    topics
}

/// Returns what the graders wrote: the feedback, then their remarks on the rubric's criteria. It has no scores.
pub(crate) fn remarks(work: &v1::OwnWork) -> Vec<String> {
    let on_criterion = |mark: &v1::CriterionMark| {
        let loss = if mark.points < mark.points_possible { " (lost points)" } else { "" };
        format!("{}{loss}: {} {}", mark.title, mark.level_titles.join(", "), mark.comment)
            .trim_end_matches([' ', ':'])
            .to_owned()
    };
    let notable =
        work.marks.iter().filter(|it| !it.cleared && (it.points < it.points_possible || !it.comment.is_empty()));
    let all = std::iter::once(work.feedback.trim().to_owned()).chain(notable.map(on_criterion));
    all.filter(|remark| !remark.is_empty()).collect()
}

/// Returns the assignment whose feedback matters for a question: the one that it means, or the latest with any.
pub(crate) fn with_feedback<'a>(asked: &'a QuestionContext, text: &str) -> Option<&'a v1::Assignment> {
    let has_remarks = |it: &&v1::Assignment| of(asked, it).is_some_and(|work| !remarks(work).is_empty());
    named_work::meant(asked, text).or_else(|| attempted(asked).find(has_remarks))
}

/// Quotes what a message needs of the student's record, for a prompt.
///
/// Open work is described only if it is the conversation's, because only that limit on help is in force.
pub(crate) fn record(asked: &QuestionContext, message: &str) -> Vec<Quote> {
    let own = asked.assignment.as_ref();
    let is_allowed = |it: &&v1::Assignment| !is_open(it) || own.is_some_and(|own| own.slug == it.slug);
    let mut quotes = Vec::new();

    let tested = tests_asked_about(asked, message).filter(is_allowed);
    if let Some(assignment) = tested.or(own.filter(|it| has_failed_tests(asked, it))) {
        quotes.push(Quote::new("test results", &test_results(asked, assignment)));
    }

    let wants_feedback = situation::asks_for_feedback(&named_work::without_name(asked, message));
    let graded = if wants_feedback { with_feedback(asked, message).filter(is_allowed) } else { own };
    if let Some(work) = graded.and_then(|it| of(asked, it)) {
        let mut lines = remarks(work);
        lines.extend((work.points_deducted > 0).then(|| "There was a late penalty.".into()));
        quotes.push(Quote::new("grader's feedback", &lines.join("\n")));
    }

    if situation::asks_for_levels(message) {
        let topics: Vec<String> =
            levels(asked).iter().map(|it| format!("{}: {}", it.topic, practice::level(it))).collect();
        quotes.push(Quote::new("student's levels", &topics.join("\n")));
    }
    quotes
}

/// Describes the latest attempt's first failure in few words. It doesn't depend on the question, so it is quoted once.
fn test_results(asked: &QuestionContext, assignment: &v1::Assignment) -> String {
    let failure = report(asked, assignment).and_then(|report| {
        let test = report.tests.iter().find(|test| !test.passed)?;
        let diagnosis = diagnose_without_code(&visible_output(test, report));
        Some(format!("{}: {}\n{}", test.name, diagnosis.summary, diagnosis.evidence.join("\n")))
    });
    let errors = of(asked, assignment).and_then(|work| work.check.as_ref()).map(|it| it.compiler_errors.clone());
    let details = failure.or(errors.filter(|it| !it.is_empty()));
    details.map_or_else(|| test_summary(asked, assignment), |it| format!("{it}\nThe code is not attached."))
}
