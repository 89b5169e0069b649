//! Picks a round's next question: a miss that is due to return, or else the best of the others.

use lectern_proto::internal::v1::{ItemRecord, MissRecord, PracticeRecord, RoundRecord};
use lectern_proto::v1::PracticeRetry;

use crate::access::prelude::*;
use crate::records::coursework::Coursework;
use crate::records::quizzes::draw::Draw;
use crate::records::quizzes::practice::{Family, Member};
use crate::requests::quizzes::practice::fit::{self, MAX_OFFERS, Offer};

/// The number of other questions between a miss and its return.
const QUESTIONS_BETWEEN: u32 = 2;
/// The places in a round for questions that were missed twice. The others stay free, so that a student who struggles
/// still meets new questions.
const SECOND_MISS_PLACES: [usize; 2] = [0, 2];

/// Everything that decides the next question.
pub(super) struct Turn<'a> {
    /// The families of the round's topic, by number.
    pub(super) families: &'a [Family],
    pub(super) misses: &'a [MissRecord],
    pub(super) round: &'a RoundRecord,
    /// The previous question, in any topic.
    pub(super) before: &'a PracticeRecord,
    /// Whether the student is only beginning the topic.
    pub(super) is_beginning: bool,
    pub(super) now_ms: i64,
}

/// The reasons against asking a question, the weightiest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::struct_excessive_bools, reason = "the fields are a sort key")]
struct Drawbacks {
    was_just_asked: bool,
    cannot_count: bool,
    family_was_just_asked: bool,
    /// The family has a miss, which should return in its own time.
    has_miss: bool,
    /// How much harder it is than the student should get: a beginner gets the easiest question left, and others get none
    /// that is harder than one they have just missed.
    harder_by: u32,
}

impl<'a> Turn<'a> {
    /// Returns the next question, and whether it is a retry.
    pub(super) fn pick(
        &self,
        view: &View<'_>,
        course_id: &CourseId,
        coursework: &Coursework,
        draw: &mut Draw,
    ) -> StoreResult<Option<(ItemRecord, PracticeRetry)>> {
        let item = if let Some(member) = self.due_miss().or_else(|| self.repeat()) {
            Some(member.item.clone())
        } else {
            let offers = draw.choose(self.offers(), MAX_OFFERS);
            fit::best_item(view, course_id, coursework, offers, self.before.missed_difficulty > 0)?
        };
        let Some(item) = item else { return Ok(None) };

        let retry = match self.family_of(item.number).and_then(|family| self.miss_in(family)) {
            Some(miss) if miss.item == item.number => PracticeRetry::Same,
            Some(_) => PracticeRetry::Variant,
            None => PracticeRetry::Unspecified,
        };
        Ok(Some((item, retry)))
    }

    fn family_of(&self, number: u32) -> Option<&'a Family> {
        self.families.iter().find(|family| family.contains(number))
    }

    fn miss_in(&self, family: &Family) -> Option<&'a MissRecord> {
        self.misses.iter().find(|miss| family.contains(miss.item))
    }

    /// Returns the member that would be asked for a family.
    fn member(&self, family: &'a Family) -> &'a Member {
        family.next_member(self.miss_in(family).map_or(self.before.item, |miss| miss.item))
    }

    /// Returns the question that brings a miss back, if it is time for one.
    fn due_miss(&self) -> Option<&'a Member> {
        let place = self.round.answers.len();
        let places_left = (self.round.size as usize).saturating_sub(place);
        let first_misses = self.misses.iter().filter(|miss| miss.wait_until_ms.is_none());
        let carried_over = first_misses.clone().filter(|miss| self.is_from_earlier_round(miss)).count();

        // A miss of an earlier round comes early if a short round would otherwise end without it.
        let due_first = first_misses.filter(|miss| {
            self.questions_since(miss) >= QUESTIONS_BETWEEN
                || (self.is_from_earlier_round(miss) && places_left <= carried_over)
        });
        let due_second = self.misses.iter().filter(|miss| {
            SECOND_MISS_PLACES.contains(&place) && miss.wait_until_ms.is_some_and(|at_ms| at_ms <= self.now_ms)
        });

        let families = due_first.chain(due_second).filter_map(|miss| self.family_of(miss.item));
        families.map(|family| self.member(family)).find(|member| member.item.number != self.before.item)
    }

    fn questions_since(&self, miss: &MissRecord) -> u32 {
        self.before.number.saturating_sub(miss.number)
    }

    fn is_from_earlier_round(&self, miss: &MissRecord) -> bool {
        self.questions_since(miss) as usize >= self.round.answers.len()
    }

    /// If no question that counts can come next, returns the one that the student saw longest ago.
    fn repeat(&self) -> Option<&'a Member> {
        if self.families.iter().any(|family| self.is_worth_asking(family)) {
            return None;
        }
        let family = self.families.iter().min_by_key(|family| (family.contains(self.before.item), family.seen_ms()))?;
        Some(self.member(family))
    }

    fn is_worth_asking(&self, family: &'a Family) -> bool {
        let drawbacks = self.drawbacks(family);
        !drawbacks.was_just_asked && !drawbacks.cannot_count
    }

    /// Returns the questions with the fewest drawbacks.
    fn offers(&self) -> Vec<Offer> {
        let fewest = self.families.iter().map(|family| self.drawbacks(family)).min();
        let best = self.families.iter().filter(|family| Some(self.drawbacks(family)) == fewest);
        best.map(|family| {
            let item = ItemRecord { topics: family.original().topics.clone(), ..self.member(family).item.clone() };
            Offer { item, seen_ms: family.seen_ms() }
        })
        .collect()
    }

    fn drawbacks(&self, family: &'a Family) -> Drawbacks {
        let item = &self.member(family).item;
        let max_difficulty = match self.before.missed_difficulty {
            _ if self.is_beginning => 0,
            0 => u32::MAX,
            missed => missed,
        };
        Drawbacks {
            was_just_asked: item.number == self.before.item,
            cannot_count: !family.counts(item.number),
            family_was_just_asked: family.contains(self.before.item),
            has_miss: self.miss_in(family).is_some(),
            harder_by: item.difficulty.saturating_sub(max_difficulty),
        }
    }
}
