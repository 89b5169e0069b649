//! Plays a term step by step, checks the laws after each step, and collects what they find.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::rc::Rc;

use crate::book::Cell;
use crate::class::{self, HOUR_MS};
use crate::draw::{self, Author, Choice};
use crate::harm::Harm;
use crate::laws::{self, Event, Given, Law, Violation};
use crate::story::{Step, Story};
use crate::term::Term;
use crate::{client, json};

/// The number of steps in a term, after the course is set up.
const STEPS: usize = 200;
/// The batch size of a hurried step. Six students then need several batches.
pub(crate) const SMALL_BATCH: usize = 2;

/// Says what to check.
#[derive(Clone, Copy, Default)]
pub struct Options {
    /// Checks only this law.
    pub only: Option<Law>,
    /// Leaves out the laws that only compare what people read.
    pub only_scores: bool,
    /// Switches on the known mistake for this law.
    pub mistake: Option<Law>,
}

/// A violation, and the story whose last step shows it.
#[derive(Clone)]
pub struct Finding {
    /// The seed that drew the story.
    pub seed: u64,
    /// What went wrong.
    pub violation: Violation,
    /// The steps up to the violation.
    pub story: Story,
}

/// The result of some terms.
#[derive(Default)]
pub struct Report {
    /// The shortest example of each distinct violation, by title.
    pub findings: BTreeMap<String, Finding>,
    pub(crate) comparisons: BTreeMap<(Law, &'static str), u64>,
    pub(crate) exceptions: BTreeMap<(Law, &'static str), u64>,
    /// What the score writes said about the scores that they changed.
    pub mentions: Mentions,
    commands: BTreeMap<&'static str, Tally>,
}

/// Counts the warnings and notes of score writes.
#[derive(Clone, Copy, Default)]
pub struct Mentions {
    /// The number of warnings.
    pub warnings: u64,
    /// The number of those warnings that only repeat the command.
    pub needless: u64,
    /// The number of plain corrections that were stated as notes.
    pub notes: u64,
}

#[derive(Default)]
struct Tally {
    sent: u64,
    succeeded: u64,
    last_refusal: String,
}

/// A term, with what the laws need to know about its past.
#[derive(Clone)]
pub(crate) struct Run {
    pub term: Term,
    given: Given,
    /// The latest steps that succeeded, each with the term before it.
    recent: Vec<Rc<(Term, Step)>>,
    steps: usize,
}

impl Run {
    pub fn new(options: Options) -> Self {
        let mut term = class::first_day();
        term.mistake = options.mistake;
        Self { term, given: Given::default(), recent: Vec::new(), steps: 0 }
    }

    /// Plays one step. Returns what happened, for the laws to judge.
    pub fn step<'a>(&mut self, step: &'a Step) -> Event<'a> {
        let term = &mut self.term;
        let unsettled = term.clone();
        let was_busy = term.has_jobs();
        let before = term.later(0);
        term.tables.batch_limit = if step.is_hurried { SMALL_BATCH } else { usize::MAX };
        term.now_ms += i64::from(step.wait_hours) * HOUR_MS;
        self.steps += 1;
        let key = format!("the-key-of-step-{}", self.steps);
        let sent = client::complete(term, step.who, step.body.clone());
        let answer = term.apply(step.who, &key, sent.clone());
        term.tables.batch_limit = usize::MAX;
        let applied = term.clone();
        let after = term.later(0);
        let event = Event {
            step,
            sent,
            key,
            answer,
            was_busy,
            unsettled,
            before,
            applied,
            after,
            given: self.given.clone(),
            recent: self.recent.clone(),
        };
        if draw::choice(&step.body) == Choice::Tried {
            self.term = event.unsettled.clone();
            return event;
        }
        self.term = if step.is_hurried { event.applied.clone() } else { event.after.clone() };
        self.term.now_ms += 10;
        self.given.forget_replaced(&event);
        self.given.update(&event);
        if was_busy {
            self.recent.clear();
        } else if event.answer.is_ok() {
            self.recent.push(Rc::new((event.before.clone(), step.clone())));
            self.recent.drain(..self.recent.len().saturating_sub(4));
        }
        event
    }

    /// Plays one step and checks the laws. A panic, which would stop every node, is reported as a violation.
    pub fn check(&mut self, step: &Step, options: Options, is_thorough: bool, report: &mut Report) -> Vec<Violation> {
        let checked = catch_unwind(AssertUnwindSafe(|| {
            let event = self.step(step);
            let tally = report.commands.entry(step.name()).or_default();
            tally.sent += 1;
            match &event.answer {
                Ok(_) => tally.succeeded += 1,
                Err(refused) => tally.last_refusal.clone_from(&refused.0),
            }
            laws::check(&event, options, is_thorough, report)
        }));
        checked.unwrap_or_else(|panic| {
            let detail = panic
                .downcast_ref::<String>()
                .cloned()
                .or_else(|| panic.downcast_ref::<&str>().map(ToString::to_string));
            vec![Violation {
                law: None,
                title: format!("panic: {}", step.name()),
                detail: detail.unwrap_or_default(),
                harm: Harm::Score,
            }]
        })
    }
}

/// Plays the term that `seed` draws, and adds the result to `report`. Returns the titles of its violations.
pub fn play(seed: u64, options: Options, report: &mut Report) -> BTreeSet<String> {
    let mut titles = BTreeSet::new();
    let mut run = Run::new(options);
    let mut author = Author::new(seed, &run.term);
    let mut story = Story::default();
    for _ in 0..author.planned() + STEPS {
        let step = author.next(&run.term);
        let violations = run.check(&step, options, false, report);
        story.0.push(step);
        for violation in violations {
            titles.insert(violation.title.clone());
            if report.findings.get(&violation.title).is_none_or(|known| known.story.0.len() > story.0.len()) {
                report.findings.insert(violation.title.clone(), Finding { seed, violation, story: story.clone() });
            }
        }
    }
    titles
}

/// Plays a written story, and returns its violations. After the last step, no check is left to chance.
pub fn replay(story: &Story, options: Options) -> Vec<Violation> {
    let mut run = Run::new(options);
    let steps = story.0.iter().zip(1..);
    steps.flat_map(|(step, number)| run.check(step, options, number == story.0.len(), &mut Report::default())).collect()
}

/// Plays a written story. Returns a line for each step, followed by its refusal or the grades that it changed.
pub fn trace(story: &Story, options: Options) -> Vec<String> {
    let mut run = Run::new(options);
    let mut lines = Vec::new();
    for step in &story.0 {
        let Event { before, after, answer, .. } = run.step(step);
        lines.push(format!("{} {} {}", step.seed, step.who, step.name()));
        lines.extend(answer.err().map(|refused| format!("    refused: {}", refused.0)));
        let changes = before.differences(&after);
        lines.extend(changes.iter().map(|it| format!("    {:?}: {:?} -> {:?}", it.cell, it.old, it.new)));
        let cells = after
            .book()
            .assignments
            .keys()
            .flat_map(|&assignment| class::STUDENTS.map(|user| Cell { assignment, user }));
        for cell in cells {
            let [old, new] =
                [&before, &after].map(|term| term.attempts(cell).iter().map(|it| it.late_days).collect::<Vec<_>>());
            if old != new && old.iter().chain(&new).any(|days| *days > 0) {
                lines.push(format!("    {cell:?}: units of each attempt {old:?} -> {new:?}"));
            }
        }
    }
    lines
}

impl Report {
    /// Lists the commands that never succeeded, and the checks that never applied.
    pub fn gaps(&self) -> Vec<String> {
        let mut gaps = Vec::new();
        for name in json::COMMANDS {
            match self.commands.get(name) {
                None => gaps.push(format!("{name} was never drawn")),
                Some(tally) if tally.succeeded == 0 => {
                    gaps.push(format!("{name} never succeeded: {}", tally.last_refusal));
                }
                Some(_) => {}
            }
        }
        let idle = laws::checks().filter(|(law, check)| !self.comparisons.contains_key(&(*law, check.claim)));
        gaps.extend(idle.map(|(law, check)| format!("{law} never applied: {}", check.claim)));
        gaps
    }

    /// Returns the number of commands that the stories sent.
    pub fn commands(&self) -> u64 {
        self.commands.values().map(|tally| tally.sent).sum()
    }

    /// Returns how often an exception to a law applied.
    pub fn exceptions(&self) -> u64 {
        self.exceptions.values().sum()
    }

    /// Returns the number of comparisons that the laws made.
    pub fn comparisons(&self) -> u64 {
        self.comparisons.values().sum()
    }
}

/// Shows how often each command, check and exception occurred.
impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (name, tally) in &self.commands {
            writeln!(f, "{:8} of {} succeeded: {name}", tally.succeeded, tally.sent)?;
        }
        for ((law, claim), count) in &self.comparisons {
            writeln!(f, "{count:8} compared, {law}: {claim}")?;
        }
        self.exceptions.iter().try_for_each(|((law, reason), count)| writeln!(f, "{count:8} excepted, {law}: {reason}"))
    }
}

/// Shows the finding as a file for `stories/`, where it runs as a test.
impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "# {}\n# {}\n{}", self.violation.title, self.violation.detail, self.story)
    }
}
