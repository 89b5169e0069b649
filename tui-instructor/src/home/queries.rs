//! The data of the home screen.
//!
//! Before a deadline, submissions arrive many times a second. These queries therefore name no events about work: the
//! screen reloads them together, at most once in a cooldown.

use futures_util::future::try_join;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{OptionalRead as _, Query, Result, Session};
use lectern_proto::v1::{self, EventKind};

use crate::assignments::assignment::Assignments;

/// The signed-in user.
pub type Me = v1::WhoAmIRequest;

/// The user's courses, and the counts of their pending work.
#[derive(Clone, Debug, PartialEq)]
pub struct Home;

impl Query for Home {
    type Output = v1::GetHomeResponse;
    const EVENTS: &[EventKind] =
        &[EventKind::Announcement, EventKind::Course, EventKind::Enrollment, EventKind::ReadState, EventKind::Thread];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        lectern_frontend::features::courses::home::get(session).await
    }
}

/// A course's assignments and pending requests.
#[derive(Clone, Debug, PartialEq)]
pub struct Agenda {
    pub course: String,
}

impl Query for Agenda {
    type Output = CourseAgenda;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let assignments = Assignments { course: self.course.clone() }.run(session).await?;
        let pending =
            v1::ListTimeRequestsRequest { course: self.course.clone(), pending_only: true, ..Default::default() };
        let pending = session.list(pending).await.if_available()?.unwrap_or_default();
        Ok(CourseAgenda { assignments, time_requests: u32::try_from(pending.len()).unwrap_or(u32::MAX) })
    }
}

/// The result of [`Agenda`].
#[derive(Clone, Debug, Default, PartialEq)]
pub struct CourseAgenda {
    /// The assignments, in the order of their due dates.
    pub assignments: Vec<v1::Assignment>,
    /// The number of undecided requests for an extension.
    pub time_requests: u32,
}

/// The data of an assignment's charts.
#[derive(Clone, Debug, PartialEq)]
pub struct Charts {
    pub hw: AssignmentRef,
}

impl Query for Charts {
    type Output = ChartData;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let statistics = session.call(self.hw.request::<v1::GetStatisticsRequest>());
        let activity = session.call(self.hw.request::<v1::GetActivityRequest>());
        let (statistics, activity) = try_join(statistics, activity).await?;
        Ok(ChartData { statistics, activity })
    }
}

/// The result of [`Charts`].
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ChartData {
    /// The distribution of scores.
    pub statistics: v1::GetStatisticsResponse,
    /// The submission times and failed tests.
    pub activity: v1::GetActivityResponse,
}
