//! Grade calculation. This crate does all the adding, dropping, weighting and rounding of scores, and maps the results
//! to letter grades.
//!
//! Real grades, previews and forecasts all come from this crate. All functions are pure.
//!
//! Start with `Plan`, which describes a course's assignment groups and calculates each student's `Totals`. `Scheme`
//! maps percentages to letter grades, `late_rule` calculates late deductions, and `contract` converts to and from API
//! messages. `results` turns totals into the course grade, with the calculated columns of `formula`.
//!
//! # Numbers
//!
//! Scores and points are integers in ten-thousandths of a point ([`points`]). Percentages are integers in hundredths of
//! a percent ([`Percent`]). Intermediate values are exact fractions, never floats, and results are rounded half up
//! once, at the end. Letter grades ("B+") are based on the rounded percentage, so a student who sees 90.00 % gets the
//! grade for 90 %.
//!
//! # Rules
//!
//! * The *current* grade only counts graded work. The *final* grade counts ungraded work as 0. Neither counts excused
//!   work.
//! * A group first drops its lowest scores, then its highest. Each step drops the set that maximises (or, for the
//!   highest, minimises) the remaining Σ score / Σ possible ([`drops`]). In a course without weights, those sums are
//!   over all groups.
//! * A curve adjusts a set of scores by a single rule ([`curve`]).
//! * Students' numeric answers are exact decimals ([`decimal`]).
//! * Work with 0 possible points is extra credit. Its score is added and never dropped.
//! * If any group has a weight, the course total is the weighted average of the groups that have work to count.
//!   Otherwise, points are simply added up.

// The standard grading terms (score, possible, percent) lead to many similar names.
#![allow(clippy::similar_names)]

pub mod calendar;
pub mod contract;
pub mod course;
pub mod curve;
pub mod decimal;
pub mod derive;
pub mod doubts;
pub mod drops;
pub mod earn_back;
mod edition;
pub mod formula;
pub mod grade_edit;
pub mod late;
pub mod late_quote;
pub mod late_rule;
pub mod late_text;
mod percent;
pub mod plan;
pub mod points;
mod pooled_drops;
pub mod quiz;
pub mod results;
pub mod rubric;
pub mod scheme;
pub mod scientific;
pub mod statistics;
pub mod test_names;
pub mod timed;

pub use course::{Course, Group, GroupTotals, Rules, Tally, Work};
pub use edition::Edition;
pub use percent::Percent;
pub use plan::{Mark, Plan, Totals};
pub use scheme::{Level, Scheme, SchemeError};
pub use statistics::Statistics;
