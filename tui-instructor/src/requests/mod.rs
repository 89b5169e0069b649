//! Everything that students ask the staff to decide, in one list: extensions, late work and regrades.

pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use futures_util::future::try_join3;
use lectern_frontend::features::courses::section::{InSection, Section};
use lectern_frontend::features::deadlines::{extension_request, late_work};
use lectern_frontend::session::{Query, Result, Session};
use lectern_frontend::text::format::regrade_state;
use lectern_proto::v1::{self, EventKind};

use crate::grading::regrades::RegradeRequests;
use crate::ui::labels;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    Extension,
    LateWork,
    Regrade,
}

impl Kind {
    fn name(self) -> &'static str {
        match self {
            Self::Extension => "extension",
            Self::LateWork => "late work",
            Self::Regrade => "regrade",
        }
    }

    fn title(self) -> &'static str {
        match self {
            Self::Extension => "Extension request",
            Self::LateWork => "Late-work request",
            Self::Regrade => "Regrade request",
        }
    }
}

/// The numbers of pending requests of each kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    pub extensions: u32,
    pub late_work: u32,
    pub regrades: u32,
}

impl Counts {
    pub fn total(self) -> u32 {
        self.extensions + self.late_work + self.regrades
    }

    /// Returns the total, such as `3 requests`. Names the kind if there is only one.
    pub fn label(self) -> String {
        let total = self.total();
        let kinds =
            [(Kind::Extension, self.extensions), (Kind::LateWork, self.late_work), (Kind::Regrade, self.regrades)];
        let only = kinds.into_iter().find(|(_, count)| *count == total);
        lectern_tui_kit::text::count(total, &only.map_or("request", |(kind, _)| kind.title()).to_lowercase())
    }
}

/// A student's request, pending or decided.
#[derive(Clone, Debug, PartialEq)]
pub enum Request {
    Extension(Box<v1::TimeRequest>),
    LateWork(Box<v1::ExtensionRequest>),
    Regrade(Box<v1::Thread>),
}

impl Request {
    /// Merges the three kinds. The pending requests come first, from the oldest to the newest.
    fn merge(
        extensions: Vec<v1::TimeRequest>,
        late_work: Vec<v1::ExtensionRequest>,
        regrades: Vec<v1::Thread>,
    ) -> Vec<Self> {
        let mut all: Vec<Self> = extensions.into_iter().map(Box::new).map(Self::Extension).collect();
        all.extend(late_work.into_iter().map(Box::new).map(Self::LateWork));
        all.extend(regrades.into_iter().map(Box::new).map(Self::Regrade));
        all.sort_by_key(|request| (!request.is_pending(), request.sent_at_ms()));
        all
    }

    fn kind(&self) -> Kind {
        match self {
            Self::Extension(_) => Kind::Extension,
            Self::LateWork(_) => Kind::LateWork,
            Self::Regrade(_) => Kind::Regrade,
        }
    }

    fn key(&self) -> String {
        match self {
            Self::Extension(it) => format!("extension {} {}", it.assignment_slug, labels::username(self.student())),
            Self::LateWork(it) => format!("late work {}", it.request_id),
            Self::Regrade(it) => format!("regrade {}", it.number),
        }
    }

    fn student(&self) -> Option<&v1::PersonRef> {
        match self {
            Self::Extension(it) => it.student.as_ref(),
            Self::LateWork(it) => it.requester.as_ref(),
            Self::Regrade(it) => it.author.as_ref(),
        }
    }

    fn assignment(&self) -> &str {
        match self {
            Self::Extension(it) => &it.assignment_slug,
            Self::LateWork(it) => &it.assignment_slug,
            Self::Regrade(it) => &it.assignment_slug,
        }
    }

    fn sent_at_ms(&self) -> i64 {
        match self {
            Self::Extension(it) => it.requested_at_ms,
            Self::LateWork(it) => it.offered_at_ms,
            Self::Regrade(it) => it.created_at_ms,
        }
    }

    fn thread(&self) -> Option<&v1::Thread> {
        if let Self::Regrade(thread) = self { Some(thread) } else { None }
    }

    fn regrade(&self) -> Option<&v1::Regrade> {
        self.thread()?.regrade.as_ref()
    }

    fn state(&self) -> &'static str {
        match self {
            Self::Extension(it) => extension_request::state(it),
            Self::LateWork(it) => late_work::state(it),
            Self::Regrade(it) => it.regrade.as_ref().map_or("", regrade_state),
        }
    }

    fn is_pending(&self) -> bool {
        match self {
            Self::Extension(it) => it.state() == v1::TimeRequestState::Pending,
            Self::LateWork(it) => it.state() == v1::ExtensionState::Pending,
            Self::Regrade(it) => it.regrade.as_ref().is_some_and(|it| it.state() == v1::RegradeState::Active),
        }
    }

    /// Returns true if the request waits for the user. A regrade is assigned to somebody, and instructors decide the rest.
    fn waits_for_user(&self, is_instructor: bool) -> bool {
        self.is_pending() && self.regrade().map_or(is_instructor, |regrade| regrade.mine)
    }
}

impl InSection for Request {
    fn is_in(&self, section: &Section) -> bool {
        section.contains(self.student())
    }
}

/// A course's requests that the user may see.
#[derive(Clone, Debug, PartialEq)]
pub struct Requests {
    course: String,
    /// Only instructors may read extension requests.
    is_instructor: bool,
}

impl Query for Requests {
    type Output = Vec<Request>;
    const EVENTS: &[EventKind] = &[
        EventKind::Enrollment,
        EventKind::ExtensionRequest,
        EventKind::Grade,
        EventKind::ReadState,
        EventKind::Thread,
    ];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let extensions = async {
            if self.is_instructor {
                session.list(v1::ListTimeRequestsRequest::of(&self.course)).await
            } else {
                Ok(Vec::new())
            }
        };
        let late_work = session.list(v1::ListExtensionRequestsRequest::of(&self.course));
        let (extensions, late_work, regrades) =
            try_join3(extensions, late_work, RegradeRequests::of(&self.course).run(session)).await?;
        Ok(Request::merge(extensions, late_work, regrades))
    }
}
