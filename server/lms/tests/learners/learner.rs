//! How simulated learners answer. Their numbers are invented, not fitted to real students.

use std::collections::BTreeSet;

use super::Dice;
use super::bank::Question;

/// How much a step of difficulty lowers the log-odds of knowing the answer.
const DIFFICULTY_STEP: f64 = 0.7;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// Knows half of the questions of medium difficulty, and four in five of the easiest.
    Weak,
    /// Knows 82% of the questions of medium difficulty.
    Strong,
    /// Starts by knowing 27% of them, and gains with every answer.
    Improving,
    /// Knows only the answers that it has been shown.
    Memoriser,
}

impl Kind {
    pub const ALL: [Self; 4] = [Self::Weak, Self::Strong, Self::Improving, Self::Memoriser];
}

pub struct Learner {
    pub kind: Kind,
    pub answers: u32,
    pub right: u32,
    seen: BTreeSet<u32>,
}

impl Learner {
    pub fn new(kind: Kind) -> Self {
        Self { kind, answers: 0, right: 0, seen: BTreeSet::new() }
    }

    /// Returns whether the learner gets the question right.
    pub fn answer(&mut self, question: &Question, dice: &mut Dice) -> bool {
        let has_seen = !self.seen.insert(question.number);
        let is_right = match self.kind {
            Kind::Weak => solves(0.0, question, dice),
            Kind::Strong => solves(1.5, question, dice),
            Kind::Improving => solves(-1.0 + 0.15 * f64::from(self.answers), question, dice),
            Kind::Memoriser => has_seen,
        };

        self.answers += 1;
        self.right += u32::from(is_right);
        is_right
    }
}

/// `ability` is the log-odds of knowing a question of medium difficulty. Whoever doesn't know a choice guesses.
fn solves(ability: f64, question: &Question, dice: &mut Dice) -> bool {
    let log_odds = ability - DIFFICULTY_STEP * (f64::from(question.difficulty) - 3.0);
    dice.chance(1.0 / (1.0 + libm::exp(-log_odds))) || (question.options > 0 && dice.below(question.options) == 0)
}
