//! The screens of office hours. `helping` has the actions that the queue and a ticket share.

pub mod answers;
mod helping;
mod page;
pub mod queue;
mod ticket;
pub mod visits;
