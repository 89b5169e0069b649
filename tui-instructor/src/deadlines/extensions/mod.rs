//! Extensions: other dates or limits for a student or a section. The API calls an extension an override, and a
//! student's request for one a time request.

mod after_outages;
pub mod args;
pub mod command;
pub mod form;
pub mod keys;
pub mod request_form;
pub mod screen;
mod started;
#[cfg(test)]
pub mod tests;
mod warnings;

use futures_util::future::try_join;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{All, Query, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1;

use crate::ui::names;
pub use warnings::{warn_fixed_extra_time, warn_overtaken_extensions};

/// An assignment's extensions and excused students.
pub type Extensions = All<v1::ListOverridesRequest>;

/// The student or the section that an extension is for. The other name is empty.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Target {
    /// A username or a user id.
    user: String,
    section: String,
}

impl Target {
    fn of(extension: &v1::Override) -> Self {
        let user = extension.student.as_ref().map_or_default(|student| student.username.clone());
        Self { user, section: extension.section.clone() }
    }

    fn is_student(&self, student: &v1::PersonRef) -> bool {
        names::is_named(student, &self.user)
    }

    /// Returns the target's own extension among an assignment's.
    fn find<'a>(&self, all: &'a [v1::Override]) -> Option<&'a v1::Override> {
        all.iter().find(|it| it.student.as_ref().map_or(it.section == self.section, |student| self.is_student(student)))
    }

    /// Builds the request that replaces the extension. Default settings end it.
    fn set(
        self,
        hw: &AssignmentRef,
        settings: v1::OverrideSettings,
        base_revision: u64,
        reason: String,
    ) -> v1::SetOverrideRequest {
        let AssignmentRef { course, assignment } = hw.clone();
        let Self { user, section } = self;
        v1::SetOverrideRequest {
            course,
            assignment,
            user,
            section,
            settings: Some(settings),
            base_revision,
            reason,
            lower: false,
        }
    }

    /// Builds the request that moves the due and closing dates of some assignments.
    fn postpone(
        self,
        course: &str,
        assignments: Vec<String>,
        seconds: u32,
        reason: String,
    ) -> v1::PostponeDatesRequest {
        let Self { user, section } = self;
        v1::PostponeDatesRequest { course: course.into(), assignments, user, section, seconds, reason }
    }
}

/// Timed work is due when it closes. If only one of the two dates differs from `before`, moves the other one with it.
fn join_dates(mut settings: v1::OverrideSettings, before: &v1::OverrideSettings) -> v1::OverrideSettings {
    match (settings.due != before.due, settings.lock != before.lock) {
        (true, false) => settings.lock = settings.due,
        (false, true) => settings.due = settings.lock,
        _ => {}
    }
    settings
}

/// Makes another sitting of a quiz due when it closes, if the server would otherwise refuse the order of its dates.
fn fit_sitting(mut settings: v1::OverrideSettings, quiz: &v1::AssignmentSettings) -> v1::OverrideSettings {
    if let Some(opens_ms) = settings.unlock.and_then(|date| date.at_ms)
        && let Some(closes_ms) = settings.lock.and_then(|date| date.at_ms)
        && let Some(due_ms) = settings.due.map_or(quiz.due_at_ms, |date| date.at_ms)
        && (due_ms < opens_ms || due_ms > closes_ms)
    {
        settings.due = settings.lock;
    }
    settings
}

/// Builds the request that decides a student's request. It grants `seconds`, where 0 means as much as was asked for,
/// and declines if they are `None`.
fn decide(hw: AssignmentRef, user: String, seconds: Option<u32>, answer: String) -> v1::DecideTimeRequestRequest {
    v1::DecideTimeRequestRequest {
        course: hw.course,
        assignment: hw.assignment,
        user,
        grant: seconds.is_some(),
        seconds: seconds.unwrap_or(0),
        answer,
        requested_at_ms: None,
    }
}

/// Excuses students, given by user id, from an assignment. The rest of their extensions is unchanged.
pub async fn excuse(hw: &AssignmentRef, users: &[&str], reason: &str, session: &Session) -> Result<()> {
    let (all, mut scored) =
        try_join(hw.request::<Extensions>().run(session), crate::ui::records::summaries(hw, false, session)).await?;
    scored.retain(|row| row.grade.as_ref().is_some_and(|grade| grade.score > 0));

    for user in users {
        let target = Target { user: (*user).to_owned(), ..Target::default() };
        let current = target.find(&all).cloned().unwrap_or_default();
        let settings = v1::OverrideSettings { excused: true, ..current.settings.unwrap_or_default() };
        let hides_score = scored.iter().filter_map(|row| row.submitter.as_ref()).any(|it| target.is_student(it));

        let request = target.set(hw, settings, current.revision, reason.to_owned());
        if hides_score {
            session.call(request).await?;
        } else {
            // Nearly every excuse changes a current grade, which is no reason to ask.
            crate::rule_change::send_as_is(request, session).await?;
        }
    }
    Ok(())
}

/// Names an extension's student by username, or its section.
fn target_name(it: &v1::Override) -> String {
    match &it.student {
        Some(student) => text::clean(&student.username),
        None => format!("all of {}", text::clean(&it.section)),
    }
}
