//! The grading screen, and the state that keeps typed grades until the cluster has them.

pub mod effects;
pub mod grade_drafts;
pub mod grading_session;
pub mod keys;
pub mod line_comments;
mod loading;
pub mod posting;
pub mod queue;
pub mod retry;
pub mod save;
pub mod screen;
pub mod sheet;
mod team_queue;
#[cfg(test)]
pub mod tests;
pub mod work;
