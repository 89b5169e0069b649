//! The lifecycle of quiz attempts: how they end, how they are scored, and how they affect mastery.

pub(crate) mod attempt_record;
pub(crate) mod closing;
pub(crate) mod completion;
pub(crate) mod exams;
pub(crate) mod learning;
pub(crate) mod quiz_evidence;
pub(crate) mod reserve;
