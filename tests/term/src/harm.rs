//! Tells the violations that change a score or a course grade from the others. A warning excuses neither.

use std::fmt;

use lectern_grading::curve::CENT;

use crate::book::Cell;
use crate::term::Term;

/// What a violation does to scores and course grades. The worst comes last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Harm {
    /// Only a balance, a forecast or a view is wrong.
    NoScore,
    /// A score or course grade may be wrong.
    Score,
}

impl Harm {
    /// Judges a score on which two terms disagree. A difference below 0.01 comes from rounding.
    pub(crate) fn of_score(cell: Cell, [first, second]: [&Term; 2]) -> Self {
        if let Some(ours) = first.grade(cell)
            && let Some(theirs) = second.grade(cell)
            && ours.possible == theirs.possible
            && (1..CENT).contains(&(ours.score - theirs.score).abs())
        {
            return Self::NoScore;
        }
        Self::Score
    }
}

impl fmt::Display for Harm {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::NoScore => "no score",
            Self::Score => "score",
        })
    }
}
