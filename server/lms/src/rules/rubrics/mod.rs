//! Turns rubric scores into grades.
//!
//! In this code, a *mark* is the score for one criterion. A *marking* holds all marks for one attempt.

pub(crate) mod half_scored;
pub(crate) mod marking;
pub(crate) mod rescoring;
pub(crate) mod score;
pub(crate) mod typed_scores;
