//! Reading and scoring students' work.

pub mod bulk;
pub mod comments;
pub mod graders;
pub mod grades;
pub mod handouts;
pub mod marking;
pub mod offline;
pub mod regrades;
pub mod rubrics;
pub mod score_notes;
pub mod similar;
pub mod submissions;
