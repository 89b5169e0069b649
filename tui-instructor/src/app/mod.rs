//! What joins the features into one program: its subcommands, keys, catalogue and shared state.

pub mod catalogue;
pub mod cli;
pub mod course_screen;
pub mod dispatch;
pub mod distant_keys;
pub mod effects;
pub mod keys;
pub mod model;
pub mod open;
pub mod places;
pub mod previews;
pub mod program;
pub mod restrictions;

pub use model::Model;
pub use program::{Cx, Instructor};

/// An operation of this program, and what to do when it succeeds.
pub type Job = lectern_tui_kit::operation::Job<Instructor>;
/// A form of this program.
pub type FormScreen = lectern_tui_kit::form_screen::FormScreen<Instructor>;
/// The table of the listing `L`.
pub type Rows<L> = lectern_tui_kit::list_screen::Rows<Instructor, L>;
