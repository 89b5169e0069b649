//! The first screen: what is due, unread and graded.

pub mod cache;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_frontend::features::courses::home;
use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;

/// The courses, due work, notifications and recent grades. Nearly every event changes them, so the screen decides
/// when to reload.
#[derive(Clone, Debug, PartialEq)]
pub struct HomeData;

impl Query for HomeData {
    type Output = v1::GetHomeResponse;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        home::get(session).await
    }
}
