//! Adds up the statistics of a quiz's random draws.
//!
//! An attempt doesn't record which entry drew a question. So each entry takes as many of the attempt's questions as it
//! draws, from those that are in its pool and that no other entry has taken.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{AssignmentRecord, QuizAttemptRecord};
use lectern_proto::v1::{self, ItemPool};

use super::Tally;
use crate::records::quizzes::{bank, quiz};
use crate::store::prelude::*;

/// The counts for each random draw of a quiz.
pub(super) struct Draws {
    /// The numbers of the questions that every attempt has.
    singles: BTreeSet<u32>,
    /// The smallest pool comes first, so that a wider pool doesn't take its questions.
    draws: Vec<Draw>,
}

struct Draw {
    entry: u32,
    pool: ItemPool,
    /// The numbers of the pool's questions, including those that have been archived.
    items: BTreeSet<u32>,
    tally: Tally,
}

impl Draws {
    pub(super) fn read(store: &dyn Store, assignment: &AssignmentRecord) -> Result<Self> {
        let settings = quiz::read(store, assignment)?.and_then(|quiz| quiz.settings).unwrap_or_default();
        let has_pools = settings.entries.iter().any(|entry| entry.pool.is_some());
        let question_bank = if has_pools { bank::all(store, assignment.course_id())? } else { Vec::new() };

        let mut singles = BTreeSet::new();
        let mut draws = Vec::new();
        for (entry, position) in settings.entries.into_iter().zip(1..) {
            let Some(pool) = entry.pool else {
                singles.insert(entry.item);
                continue;
            };
            let in_pool = question_bank.iter().filter(|item| bank::is_in_pool(item, &pool));
            let items = in_pool.map(|item| item.number).collect();
            draws.push(Draw { entry: position, pool, items, tally: Tally::default() });
        }

        draws.sort_by_key(|draw| draw.items.len());
        Ok(Self { singles, draws })
    }

    pub(super) fn record(&mut self, attempt: &QuizAttemptRecord) {
        let mut taken = self.singles.clone();
        for draw in &mut self.draws {
            let in_pool =
                attempt.questions.iter().filter(|it| draw.items.contains(&it.item) && !taken.contains(&it.item));
            let drawn: Vec<_> = in_pool.take(draw.pool.draw as usize).collect();
            for question in drawn {
                taken.insert(question.item);
                draw.tally.record(attempt, question);
            }
        }
    }

    /// Returns the totals of the draws that have asked anything, in the order of the quiz's entries.
    pub(super) fn into_statistics(mut self) -> Vec<v1::DrawStatistics> {
        self.draws.retain(|draw| draw.tally.asked > 0);
        self.draws.sort_by_key(|draw| draw.entry);

        let to_proto = |draw: Draw| v1::DrawStatistics {
            entry: draw.entry,
            totals: Some(draw.tally.totals()),
            pool: Some(draw.pool),
        };
        self.draws.into_iter().map(to_proto).collect()
    }
}
