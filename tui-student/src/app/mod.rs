//! What joins the features into one program: its subcommands, keys, catalogue and shared state.

pub mod catalogue;
pub mod cli;
pub mod course_screen;
pub mod dispatch;
pub mod distant_keys;
pub mod effects;
pub mod guest;
pub mod keys;
pub mod model;
pub mod open;
pub mod places;
pub mod previews;
pub mod program;
pub mod shorthand;

/// The table of the listing `L`.
pub type Rows<L> = lectern_tui_kit::list_screen::Rows<program::Student, L>;
