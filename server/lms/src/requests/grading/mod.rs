//! Scores and feedback for one assignment, and the record of who read or changed them.

pub mod accesses;
pub mod audit;
pub mod bulk;
pub mod comments;
pub mod feedback;
pub mod graders;
pub mod grades;
pub mod recalculation;
pub mod regrades;
pub mod rubrics;
