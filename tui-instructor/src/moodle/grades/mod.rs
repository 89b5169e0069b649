//! Sends posted grades to Moodle: `plan` compares, `wording` describes the differences, and `send` removes them.

mod plan;
mod send;
mod snapshot;
pub mod wording;

use futures_util::future::try_join;
use lectern_client::Reason;
use lectern_frontend::lti::Moodle;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change, Error, Query, Result, Session};
use lectern_proto::v1::EventKind;
pub use plan::{ColumnPlan, Plan, ScoreChange};
pub use send::Report;
use snapshot::SnapshotFile;

use super::matching::Matching;
use super::{failed, link};
use crate::grading::grades::waiting_tests;
use crate::ui::records::{self, Roster};

/// The differences between the posted grades and Lectern's columns in Moodle.
#[derive(Clone, Debug, PartialEq)]
pub struct CompareGrades {
    /// The course, and the only assignment to compare if there is one.
    pub scope: AssignmentRef,
}

impl CompareGrades {
    async fn plan(&self, moodle: &Moodle, session: &Session) -> Result<Plan> {
        let AssignmentRef { course, assignment } = &self.scope;
        let membership = moodle.membership().await.map_err(failed)?;
        let columns = moodle.columns().await.map_err(failed)?;

        records::wait_for_recalculation(course, session).await?;
        let (people, book) = try_join(Roster::of(course).run(session), records::gradebook(course, session)).await?;
        let matching = Matching::new(&membership.members, &people);
        let mut plan = Plan::new(membership.title.clone(), &matching);

        let is_wanted = |slug: &str, id: &str| ["", slug, id].contains(&assignment.as_str());
        let mut wanted =
            book.columns.iter().enumerate().filter(|(_, it)| is_wanted(&it.slug, &it.assignment_id)).peekable();
        if assignment.is_empty() {
            plan.note_leftovers(&columns, &book);
        } else if wanted.peek().is_none() {
            return Err(Error::rejected(
                Reason::NotFound,
                format!("{course} has no published assignment `{assignment}`"),
            ));
        }

        for (position, work) in wanted {
            let existing = plan.find_column(work, &columns);
            let cells = match existing {
                Some(column) => moodle.cells(column).await.map_err(failed)?,
                None => lectern_frontend::lti::Cells::new(),
            };
            let file = existing.map(|column| SnapshotFile::of(column, session));
            let earlier = file.as_ref().map(SnapshotFile::read).transpose()?.flatten();

            let is_up_to_date = plan.add_column(&book, position, existing, &cells, earlier.as_ref());
            // An outdated snapshot could later undo an edit in Moodle.
            if is_up_to_date && let Some(file) = file {
                file.remove()?;
            }
        }

        plan.notes.extend(waiting_tests::read(&self.scope, &[], session).await?);
        Ok(plan)
    }
}

impl Query for CompareGrades {
    type Output = Plan;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Plan> {
        self.plan(&link::connect(&self.scope.course, session).await?, session).await
    }
}

/// Sends the differences that the user has seen, and reads them back.
#[derive(Clone, Debug, PartialEq)]
pub struct SendGrades {
    pub scope: AssignmentRef,
    pub approved: Plan,
}

impl SendGrades {
    /// Calls `progress` with the number of cells that are done, and their total.
    pub async fn send(&self, session: &Session, progress: &dyn Fn(usize, usize)) -> Result<Report> {
        let moodle = link::connect(&self.scope.course, session).await?;

        // A preview may stay open for hours, in which a colleague may hide a grade.
        let plan = CompareGrades { scope: self.scope.clone() }.plan(&moodle, session).await?;
        if !self.approved.covers(&plan) {
            let message = "grades have changed since the preview, so nothing was sent; check the new preview";
            return Err(Error::rejected(Reason::StaleRevision, message));
        }

        send::run(&plan, &moodle, progress, session).await.map_err(|error| match error {
            Error::Rejected { reason, message } => {
                Error::rejected(reason, format!("{message}. Some scores may have arrived; sync again to send the rest"))
            }
            other => other,
        })
    }
}

impl Change for SendGrades {
    type Output = Report;

    async fn apply(self, session: &Session) -> Result<Report> {
        let tell_screen = |done: usize, total: usize| {
            if let Some(screen) = session.screen() {
                screen.progress(lectern_client::Progress { bytes_done: done as u64, bytes_total: total as u64 });
            }
        };
        self.send(session, &tell_screen).await
    }
}
