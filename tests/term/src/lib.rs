//! The term simulator. It plays random terms against `lectern-lms`, in process, and checks the laws of grading.
//!
//! A seed draws a [`Story`] (`draw/`). Each step is applied to a term whose tables are cheap to copy (`term.rs`). The
//! laws (`laws/`) then compare the term before and after the step, or play something else on a copy. None of them
//! calculates a grade. `README.md` explains how to run the simulator and how to read a failure.

/// Builds a command for the simulated course. Each value is converted with `into`.
macro_rules! command {
    ($variant:ident { $($field:ident $(: $value:expr)?),* $(,)? }) => {{
        let mut request = $crate::request_of_command(lectern_proto::internal::v1::command::Body::$variant);
        request.course = $crate::class::COURSE.into();
        $(request.$field = value!($field $($value)?).into();)*
        lectern_proto::internal::v1::command::Body::$variant(request)
    }};
}

/// Builds a message of the public API. Each value is converted with `into`.
macro_rules! message {
    ($name:ident { $($field:ident $(: $value:expr)?),* $(,)? }) => {{
        let mut message = lectern_proto::v1::$name::default();
        $(message.$field = value!($field $($value)?).into();)*
        message
    }};
}

/// Runs a query about the simulated course. Returns `None` if it is refused.
macro_rules! read {
    ($term:expr, $who:expr, $handler:ident { $($field:ident $(: $value:expr)?),* $(,)? }) => {
        $term.read($who, lectern_lms::handlers::$handler, |request| {
            request.course = $crate::class::COURSE.into();
            $(request.$field = value!($field $($value)?).into();)*
        })
    };
}

/// Expands the field shorthand of the macros above.
macro_rules! value {
    ($field:ident) => {
        $field
    };
    ($field:ident $value:expr) => {
        $value
    };
}

mod book;
mod class;
mod client;
mod dice;
mod draw;
mod harm;
mod json;
mod laws;
mod mistakes;
mod pages;
mod run;
mod shrink;
mod story;
mod tables;
mod term;

pub use harm::Harm;
pub use laws::{Law, Violation};
pub use run::{Finding, Mentions, Options, Report, play, replay, trace};
pub use shrink::shrink;
pub use story::{ParseError, Story};

/// Returns an empty request of the type that `_variant` wraps.
fn request_of_command<Q: Default, B>(_variant: fn(Q) -> B) -> Q {
    Q::default()
}
