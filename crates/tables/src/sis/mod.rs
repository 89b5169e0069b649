//! Imports rosters and grades from files exported by student information systems (SIS) and other tools.
//!
//! - [`read_roster`] reads Canvas SIS files and registrars' class lists.
//! - [`read_people`] reads accounts, and [`read_teams`] reads team memberships.
//! - [`read_grades`] reads gradebooks from Canvas, Moodle, Gradescope and nbgrader, and teachers' own spreadsheets.
//! - [`fill_grades`] writes scores into such a gradebook, so that the other system can import them.
//!
//! Files can be CSV or workbooks. Each reading function
//! converts its input to the CSV columns that the server expects. Rows keep their original line numbers.
//! Each unusable row is reported as a [`Note`], and the remaining rows are still imported.

mod by_cells;
mod columns;
mod dates;
mod files;
mod grades;
mod groups;
mod people;
mod roster;
mod shared_ids;
mod teams;
mod translations;
mod unread;

pub use files::{File, FileError, Note};
pub use grades::{
    Assignment, CellName, Course, Criterion, CriterionScores, CurrentCells, DEDUCTION_COLUMN, EXPORTED_COLUMN,
    Eligibility, Excuse, FillOptions, Filled, Grades, RAW_SCORE_COLUMN, Score, Student, exported_cell, fill_grades,
    is_export, mark_gradebook, read_edited_grades, read_grades,
};
pub use people::{People, Person, read_people};
pub use roster::{Enrollment, Role, Roster, SectionColumn, read_roster, read_roster_with_sections};
pub use teams::{EmptyTeam, Teams, read_teams};
pub use unread::{describe_unread, unread_columns};
