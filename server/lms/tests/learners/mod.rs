//! A simulator of learners. Each seed plays one learner against the real domain, over simulated days, and checks the
//! rules of practice (`observer.rs`). It shows that the rules work, not that people learn.
//!
//! ```text
//! LECTERN_LEARNER_SEEDS=5000..6000 cargo test learners::seeds -- --nocapture
//! ```

mod bank;
mod course;
mod learner;
mod observer;

use std::collections::BTreeMap;
use std::ops::Range;

use bank::{Bank, Shape};
use course::Course;
use learner::{Kind, Learner};
use observer::{Observer, Rule};

/// Two seeds for each kind of learner and each shape of bank.
const USUAL_SEEDS: Range<u64> = 0..24;
/// An improving learner must become secure within this many days.
const DAYS_TO_IMPROVE: u32 = 30;

/// Seeded randomness. The generator is `SplitMix64`, so that no library update changes what a seed means.
struct Dice(u64);

impl Dice {
    fn below(&mut self, end: u32) -> u32 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        u32::try_from((mixed ^ (mixed >> 31)) % u64::from(end)).unwrap()
    }

    fn chance(&mut self, probability: f64) -> bool {
        f64::from(self.below(1_000)) < probability * 1_000.0
    }
}

/// One seed's learner, course and checks.
struct Run {
    dice: Dice,
    course: Course,
    learner: Learner,
    observer: Observer,
}

impl Run {
    fn new(seed: u64) -> Self {
        let mut dice = Dice(seed);
        let (kind, shape) = cast(seed);
        let bank = Bank::new(shape, &mut dice);
        Self { dice, course: Course::new(bank), learner: Learner::new(kind), observer: Observer::default() }
    }

    fn play(&mut self) {
        let topic = self.course.bank.any_topic(&mut self.dice);
        match self.learner.kind {
            Kind::Weak | Kind::Strong => self.follow_suggestions(&topic),
            Kind::Improving => self.improve(&topic),
            Kind::Memoriser => self.memorise(&topic),
        }
    }

    /// Mostly takes the suggested topic, and sometimes leaves a round early. A quiz appears after the first day.
    fn follow_suggestions(&mut self, favourite: &str) {
        for day in 0..3 {
            for _ in 0..3 {
                let topic = if self.dice.chance(0.3) { favourite } else { "" };
                let most = if self.dice.chance(0.15) { 2 } else { 5 };
                self.play_round(topic, most);
            }
            if day == 0 {
                self.course.add_quiz(&mut self.dice);
            }
            let days = 1 + self.dice.below(4);
            self.sleep(days);
        }
    }

    fn improve(&mut self, topic: &str) {
        for _ in 0..DAYS_TO_IMPROVE {
            for _ in 0..2 {
                self.play_round(topic, 5);
                if self.observer.secure.contains(topic) {
                    return;
                }
            }
            self.sleep(1);
        }
        self.observer.fail(Rule::ImprovingBecomesSecure, format!("not secure in {topic}"));
    }

    fn memorise(&mut self, topic: &str) {
        for _ in 0..8 {
            self.play_round(topic, 5);
        }
        if !self.observer.secure.is_empty() {
            self.observer.fail(Rule::MemoriserIsNotSecure, format!("secure in {topic} within a day"));
        }
    }

    fn play_round(&mut self, topic: &str, most_questions: u32) {
        for _ in 0..most_questions {
            let Some((question, asked)) = self.course.ask(topic) else { return };
            let is_right = self.learner.answer(&question, &mut self.dice);
            let answered = self.course.answer(&asked, is_right);
            self.observer.watch(&self.course, &question, &answered);
            if answered.summary.is_some() {
                return;
            }
        }
    }

    fn sleep(&mut self, days: u32) {
        self.course.world.now_ms += i64::from(days) * 86_400_000;
        self.observer.start_day();
    }
}

fn cast(seed: u64) -> (Kind, Shape) {
    let index = usize::try_from(seed % 12).unwrap();
    (Kind::ALL[index % 4], Shape::ALL[index / 4])
}

#[derive(Default)]
struct Report {
    /// The right answers and all answers, by learner and bank.
    shares: BTreeMap<(Kind, Shape), (u32, u32)>,
    violations: Vec<(u64, Rule, String)>,
}

fn play(seeds: Range<u64>) -> Report {
    let mut report = Report::default();
    for seed in seeds {
        let mut run = Run::new(seed);
        run.play();

        let share = report.shares.entry(cast(seed)).or_default();
        share.0 += run.learner.right;
        share.1 += run.learner.answers;
        report.violations.extend(run.observer.violations.into_iter().map(|(rule, what)| (seed, rule, what)));
    }
    report
}

fn wanted_seeds() -> Range<u64> {
    let Ok(text) = std::env::var("LECTERN_LEARNER_SEEDS") else { return USUAL_SEEDS };
    let range = text.split_once("..").and_then(|(start, end)| Some(start.parse().ok()?..end.parse().ok()?));
    range.filter(|range| !range.is_empty()).expect("LECTERN_LEARNER_SEEDS is a range such as 5000..6000")
}

#[test]
fn seeds_break_no_rule() {
    let report = play(wanted_seeds());

    for ((kind, shape), (right, answers)) in &report.shares {
        eprintln!("{kind:?} learner, {shape:?} bank: {}% of {answers} answers right", right * 100 / answers);
    }
    assert!(report.violations.is_empty(), "{:#?}", report.violations);
}

/// Shows that the checks can fail.
#[test]
fn observer_notices_a_repeated_question() {
    let mut run = Run::new(0);
    let (question, asked) = run.course.ask("").unwrap();
    let answered = run.course.answer(&asked, true);

    for _ in 0..2 {
        run.observer.watch(&run.course, &question, &answered);
    }
    let broken: Vec<Rule> = run.observer.violations.into_keys().collect();
    assert_eq!(broken, [Rule::QuestionsTakeTurns, Rule::CountingIsLimited]);
}
