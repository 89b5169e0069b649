//! Events in a course's calendar. The calendar holds only the dates of assignments, so an event is an assignment with
//! no points and nothing to submit.

pub mod form;
pub mod keys;
