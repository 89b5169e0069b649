//! What a check returns, whatever the format of its tests: scores, shortened output, hints and visibility.
//!
//! Start reading at `Outcome` in [`results`].

pub(crate) mod failures;
pub(crate) mod fingerprint;
pub(crate) mod formats;
pub(crate) mod hints;
pub(crate) mod input_advice;
pub(crate) mod results;
pub(crate) mod sheet;
pub(crate) mod stack_trace;
pub(crate) mod visibility;
