//! Access control: identifies the caller and determines which parts of a course they may see.

pub mod actor;
pub(crate) mod cases;
pub(crate) mod context;
pub mod delegation;
pub(crate) mod enrollment;
pub(crate) mod gate;
pub mod read_recorder;
pub mod sections;
pub mod watch;

/// The store's prelude, the types that handlers and queries are written with, and the modules that read a course's
/// members.
pub(crate) mod prelude {
    pub(crate) use super::actor::{CourseAccess, Role};
    pub(crate) use super::context::{Audience, Tx, View};
    pub(crate) use super::{enrollment, sections};
    pub(crate) use crate::store::prelude::*;
}
