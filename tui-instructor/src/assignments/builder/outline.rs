//! The parts of an assignment: how each is listed, edited, moved and deleted.

use lectern_frontend::text::with_points;
use lectern_proto::v1::{self, CheckScores};
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::text;

use super::{criterion, quiz, test_form};
use crate::app::{FormScreen, Job};
use crate::assignments::assignment;
use crate::assignments::blueprint::{Blueprint, IoTest, Load};
use crate::ui::labels::first_line;

/// A row of the builder. It names its subject by key, because colleagues may reorder the lists meanwhile.
#[derive(Clone, Debug, PartialEq)]
pub enum Part {
    Task,
    Dates,
    Criterion(String),
    NewCriterion,
    Test(String),
    NewTest,
    TestFiles,
    Question(u32),
    /// Random questions. They have no key, so they are named by position and content.
    Pool(usize, v1::ItemPool),
    NewQuestion,
    FromBank,
    NewPool,
    Rules,
}

pub fn parts(blueprint: &Blueprint) -> Vec<Part> {
    let mut parts = vec![Part::Task, Part::Dates];
    if blueprint.quiz.is_some() {
        parts.extend((!blueprint.entries().is_empty()).then_some(Part::Rules));
        parts.extend(blueprint.entries().iter().enumerate().map(|(at, entry)| Part::of_entry(at, entry)));
        parts.extend([Part::NewQuestion, Part::FromBank, Part::NewPool]);
        return parts;
    }
    parts.extend(blueprint.rubric.criteria.iter().map(|it| Part::Criterion(it.key.clone())));
    parts.push(Part::NewCriterion);
    if !assignment::is_on_paper(&blueprint.assignment) {
        parts.extend(blueprint.io_tests().iter().map(|test| Part::Test(test.name())));
        parts.extend(blueprint.tests.is_some().then_some(Part::NewTest));
        parts.push(Part::TestFiles);
    }
    parts
}

/// Says what the tests' scores do, if there are tests.
pub fn effect_of_tests(blueprint: &Blueprint) -> Option<String> {
    let total = blueprint.checker.as_ref()?.total;
    let sum: i64 = blueprint.io_tests().iter().map(IoTest::points).sum();
    let settings = blueprint.checker_settings();
    let criteria = &blueprint.rubric.criteria;
    let filled = criteria.iter().filter(|it| settings.criteria.iter().any(|filled| filled.criterion == it.key));
    let titles: Vec<&str> = filled.map(|it| it.title.as_str()).collect();
    Some(match settings.scores() {
        CheckScores::Criteria if !titles.is_empty() => format!("tests fill {}", text::clean(&titles.join(", "))),
        CheckScores::Grade if criteria.is_empty() && (1..total).contains(&sum) => {
            format!("tests give ONLY {} of {}", text::points(sum), with_points(total))
        }
        CheckScores::Grade if criteria.is_empty() => "tests give the grade".into(),
        CheckScores::Grade => "tests give NO points until they fill a criterion".into(),
        _ => "tests give no points".into(),
    })
}

impl Part {
    /// Returns the part for a quiz's entry at this position.
    pub fn of_entry(position: usize, entry: &v1::QuizEntry) -> Self {
        entry.pool.clone().map_or(Self::Question(entry.item), |pool| Self::Pool(position, pool))
    }

    pub(super) fn section(&self) -> &'static str {
        match self {
            Self::Task => "Task",
            Self::Dates => "Dates",
            Self::Rules => "Rules",
            Self::Criterion(_) | Self::NewCriterion => "Rubric",
            Self::Test(_) | Self::NewTest | Self::TestFiles => "Tests",
            Self::Question(_) | Self::Pool(..) | Self::NewQuestion | Self::FromBank | Self::NewPool => "Questions",
        }
    }

    /// Returns the part's position among the criteria, tests or questions.
    pub(super) fn index(&self, blueprint: &Blueprint) -> Option<usize> {
        match self {
            Self::Criterion(key) => blueprint.rubric.criteria.iter().position(|it| it.key == *key),
            Self::Test(name) => blueprint.io_tests().iter().position(|test| test.name() == *name),
            Self::Question(number) => blueprint.entries().iter().position(|entry| entry.item == *number),
            Self::Pool(at, pool) => (blueprint.entries().get(*at)?.pool.as_ref() == Some(pool)).then_some(*at),
            _ => None,
        }
    }

    /// Returns the name and the points of a criterion, test or question.
    pub(super) fn summary(&self, blueprint: &Blueprint) -> Option<(String, i64)> {
        let at = self.index(blueprint)?;
        Some(match self {
            Self::Criterion(_) => (blueprint.rubric.criteria[at].title.clone(), blueprint.rubric.criteria[at].points),
            Self::Question(number) => (first_line(&blueprint.content(*number)?.prompt), blueprint.entries()[at].points),
            Self::Pool(_, pool) => {
                let source = if pool.topic.is_empty() { "the question bank" } else { &pool.topic };
                (
                    format!("{} at random from {source}", pool.draw),
                    blueprint.entries()[at].points * i64::from(pool.draw),
                )
            }
            _ => (blueprint.io_tests()[at].name(), blueprint.io_tests()[at].points()),
        })
    }

    /// Returns the row's text, and the text at its right edge.
    pub(super) fn label(&self, blueprint: &Blueprint, ctx: &RenderContext) -> (String, String) {
        let settings = blueprint.assignment.settings.as_ref();
        let label = match self {
            Self::Task => {
                return settings.map_or_default(|it| (it.title.clone(), with_points(it.points_possible)));
            }
            Self::Dates => {
                let due = settings
                    .and_then(|it| it.due_at_ms)
                    .map_or_else(|| "no due date".into(), |due| format!("due {}", ctx.time_and_zone(due)));
                match settings.map_or(0, |it| it.time_limit_seconds) {
                    0 => due,
                    seconds => format!("{}, {due}", text::span(seconds.into())),
                }
            }
            Self::Rules => match blueprint.quiz_settings().time_limit_seconds {
                0 => "no time limit".into(),
                seconds => text::span(seconds.into()),
            },
            Self::NewCriterion => "+ add a criterion".into(),
            Self::NewTest => "+ add an input/output test".into(),
            Self::TestFiles if blueprint.checker.is_none() => "+ upload tests from files".into(),
            Self::TestFiles => "files, limits and results".into(),
            Self::NewQuestion => "+ write a question".into(),
            Self::FromBank => "+ add from the question bank".into(),
            Self::NewPool => "+ draw questions at random".into(),
            _ => return self.summary(blueprint).map_or_default(|(name, points)| (name, text::points(points))),
        };
        (label, String::new())
    }

    /// Builds the part's form, if the builder has its own. After a conflict, the form is built again from what a colleague saved.
    pub(super) fn form(&self, blueprint: &Blueprint) -> Option<FormScreen> {
        let index = self.index(blueprint);
        let form = match self {
            Self::Criterion(_) => criterion::form(blueprint, Some(index?)),
            Self::NewCriterion => criterion::form(blueprint, None),
            Self::Test(_) => test_form::form(blueprint, Some(index?)),
            Self::NewTest if blueprint.tests.is_some() => test_form::form(blueprint, None),
            Self::Question(_) => quiz::edit_question(blueprint, index?)?,
            Self::NewQuestion => quiz::new_question(blueprint.hw()),
            Self::Pool(..) => quiz::pool(blueprint, Some(index?)),
            Self::NewPool => quiz::pool(blueprint, None),
            Self::Rules => quiz::rules(blueprint),
            Self::Task | Self::Dates | Self::NewTest | Self::TestFiles | Self::FromBank => return None,
        };
        let part = self.clone();
        Some(form.on_conflict(Load(blueprint.hw()), move |latest, _, _| part.form(&latest)))
    }

    /// Returns the job that swaps the part with the one at `to`, or that deletes it if `to` is `None`.
    pub(super) fn relocate(&self, to: Option<usize>, blueprint: &Blueprint) -> Option<Job> {
        fn apply<T>(list: &mut Vec<T>, from: usize, to: Option<usize>) {
            match to {
                Some(to) => list.swap(from, to),
                None => drop(list.remove(from)),
            }
        }
        let from = self.index(blueprint)?;
        Some(match self {
            Self::Criterion(_) => Job::save(blueprint.change_rubric(|criteria| apply(criteria, from, to))),
            Self::Test(_) => Job::save(blueprint.change_tests(|tests| apply(tests, from, to))),
            _ => Job::save(blueprint.change_quiz(|settings| apply(&mut settings.entries, from, to))),
        })
    }
}
