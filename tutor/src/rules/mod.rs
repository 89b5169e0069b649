//! What the tutor works out without a language model or a call to the cluster.
//!
//! Start with `context`, the question that every rule reads, and `intent`, which says what kind of message it is.
//! `agenda`, `dates`, `grades`, `published`, `situation`, `usage` and `work_facts` each answer one kind of question.
//! `named_work` finds the assignment that the student means, and `open_work` the one that limits the help.

pub(crate) mod agenda;
pub(crate) mod context;
pub(crate) mod dates;
pub(crate) mod explanation_style;
pub(crate) mod failed_test;
pub(crate) mod grades;
pub(crate) mod intent;
pub(crate) mod named_work;
pub(crate) mod offer;
pub(crate) mod open_work;
pub(crate) mod own_work;
pub(crate) mod practice_topic;
pub(crate) mod published;
pub(crate) mod situation;
pub(crate) mod task_text;
pub(crate) mod usage;
pub(crate) mod work_facts;
