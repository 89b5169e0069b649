//! Carries out a plan one column at a time, and checks each by reading it back.

use std::collections::BTreeMap;

use futures_util::{StreamExt as _, stream};
use lectern_frontend::lti::{Cells, Column, Error, Moodle, Points, ScoreRefusal};
use lectern_frontend::session::Session;

use super::snapshot::SnapshotFile;
use super::wording::score;
use super::{ColumnPlan, Plan};
use crate::moodle::failed;

/// Each cell is one request. This many at once hide the network's delay without burdening a campus's Moodle.
const REQUESTS_AT_ONCE: usize = 4;

/// The scores to send, by Moodle's user id.
type Scores<'a> = BTreeMap<&'a str, Option<Points>>;

/// What Moodle has taken, as read back.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// How many columns were created or edited.
    pub columns: usize,
    /// How many of the plan's cells are now right.
    pub scores: usize,
    /// The cells that are still wrong.
    pub failures: Vec<CellFailure>,
}

/// A cell that Moodle didn't take.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CellFailure {
    pub assignment: String,
    pub student: String,
    pub reason: String,
}

struct Sender<'a> {
    plan: &'a Plan,
    moodle: &'a Moodle,
    progress: &'a dyn Fn(usize, usize),
    done: usize,
    total: usize,
    report: Report,
}

pub(super) async fn run(
    plan: &Plan,
    moodle: &Moodle,
    progress: &dyn Fn(usize, usize),
    session: &Session,
) -> lectern_frontend::session::Result<Report> {
    let mut sender = Sender { plan, moodle, progress, done: 0, total: plan.scores(), report: Report::default() };
    for column in &plan.columns {
        let file = column.existing.as_ref().map(|existing| SnapshotFile::of(existing, session));
        if column.changes_maximum()
            && let Some(file) = &file
        {
            file.write(&column.snapshot)?;
        }

        let is_restored = sender.sync_column(column).await.map_err(failed)?;
        if is_restored && let Some(file) = &file {
            file.remove()?;
        }
    }
    Ok(sender.report)
}

impl Sender<'_> {
    /// Returns false if a later run still needs the column's snapshot.
    async fn sync_column(&mut self, plan: &ColumnPlan) -> Result<bool, Error> {
        let column = match &plan.existing {
            None => self.moodle.create_column(&plan.settings).await?,
            Some(column) if plan.changes_settings() => self.moodle.edit_column(column, &plan.settings).await?,
            Some(column) => column.clone(),
        };
        self.report.columns += usize::from(plan.changes_settings());

        // The cells may be rescaled by now, or have new feedback.
        let before = self.moodle.cells(&column).await?;
        let mut wanted = if plan.changes_maximum() { cells_to_restore(plan, &before) } else { Scores::new() };
        wanted.extend(plan.changes.iter().map(|change| (&*change.moodle_id, change.after)));

        let due = wrong_cells(&wanted, &before, plan);
        self.total = self.total + due.len() - plan.changes.len();
        let refusals = self.send_scores(&column, &due, &before).await?;

        let after = self.moodle.cells(&column).await?;
        let wrong = wrong_cells(&wanted, &after, plan);
        self.report.scores += plan.changes.iter().filter(|change| !wrong.contains_key(&*change.moodle_id)).count();

        let mut is_restored = true;
        for id in wrong.into_keys() {
            // A student's score is in the gradebook here, and a score that Moodle calls invalid will never arrive.
            is_restored &= plan.students.contains(id) || matches!(refusals.get(id), Some(ScoreRefusal::Invalid(_)));

            let stored = score(after.get(id).and_then(|cell| cell.score));
            self.report.failures.push(CellFailure {
                assignment: plan.slug.clone(),
                student: self.plan.name(id),
                reason: refusals
                    .get(id)
                    .map_or_else(|| format!("Moodle accepted it, but shows {stored}"), ToString::to_string),
            });
        }
        Ok(is_restored)
    }

    async fn send_scores<'a>(
        &mut self,
        column: &Column,
        scores: &Scores<'a>,
        cells: &Cells,
    ) -> Result<BTreeMap<&'a str, ScoreRefusal>, Error> {
        let moodle = self.moodle;
        let requests = scores.iter().map(|(&id, &score)| async move {
            let comment = cells.get(id).map_or_default(|cell| cell.comment.clone());
            (id, moodle.set_score(column, id, score, comment).await)
        });
        let mut replies = stream::iter(requests).buffer_unordered(REQUESTS_AT_ONCE);

        let mut refusals = BTreeMap::new();
        while let Some((id, reply)) = replies.next().await {
            refusals.extend(reply?.map(|refusal| (id, refusal)));
            self.done += 1;
            (self.progress)(self.done, self.total);
        }
        Ok(refusals)
    }
}

/// Returns what the cells held before Moodle rescaled them, also those of people who aren't students here.
fn cells_to_restore<'a>(plan: &ColumnPlan, rescaled: &'a Cells) -> Scores<'a> {
    let mut scores = Scores::new();
    for (id, cell) in rescaled {
        let earlier = plan.snapshot.original(id);
        // Rescaling turns an empty cell into 0. Any other score in it was entered meanwhile.
        if earlier.is_some() || cell.score == Some(Points(0)) {
            scores.insert(id, earlier);
        }
    }
    scores
}

fn wrong_cells<'a>(wanted: &Scores<'a>, cells: &Cells, plan: &ColumnPlan) -> Scores<'a> {
    let mut wrong = wanted.clone();
    wrong.retain(|id, score| cells.get(*id).map_or(score.is_some(), |cell| !cell.holds(*score, plan.settings.maximum)));
    wrong
}
