//! Plans the requests that update a course's question bank.

use lectern_course::{Item, Kind, PartId, VARIANT_OF};
use lectern_proto::v1;

use super::{Planned, Planner, Step, Write};

/// The maximum number of questions per call. This is well below the request limit.
const MAX_BATCH_ITEMS: usize = 50;
/// The maximum estimated size of the questions in one call, in bytes.
const MAX_BATCH_BYTES: usize = 1 << 20;

impl Planner<'_> {
    /// Plans the requests that create, update and unarchive questions. Returns the number that each of the target
    /// course's questions will have in the server's question bank.
    pub(super) fn questions(&mut self) -> Planned<Vec<u32>> {
        let target = self.target;
        let numbers = self.question_numbers();
        let mut in_order: Vec<(&Item, u32)> = target.items.iter().zip(numbers.iter().copied()).collect();
        in_order.sort_by_key(|(_, number)| *number);

        for (item, number) in in_order {
            let part = PartId::new(Kind::Question, &item.key);
            let variant_of = item.original().and_then(|index| numbers.get(index)).copied().unwrap_or(0);
            if !self.live.numbers.contains_key(&part) {
                self.create_question(&part, v1::ItemContent { variant_of, ..item.content()? }, item.drafted, number);
            } else if self.differs(&part) {
                self.update_question(&part, item, number, variant_of)?;
            }
        }
        Ok(numbers)
    }

    /// Predicts the numbers of the target's questions. New ones are numbered in their order, except that a variant
    /// can't be created before its original.
    fn question_numbers(&self) -> Vec<u32> {
        let items = &self.target.items;
        let known = &self.live.numbers;
        let existing = known.iter().filter(|(part, _)| part.kind == Kind::Question);
        let mut last_number = existing.map(|(_, number)| *number).max().unwrap_or(0);
        let mut numbers: Vec<u32> =
            items.iter().map(|it| known.get(&PartId::new(Kind::Question, &it.key)).copied().unwrap_or(0)).collect();

        let (early_variants, others): (Vec<usize>, Vec<usize>) =
            (0..items.len()).partition(|index| items[*index].original().is_some_and(|original| original > *index));
        for index in others.into_iter().chain(early_variants) {
            if numbers[index] == 0 {
                last_number += 1;
                numbers[index] = last_number;
            }
        }
        numbers
    }

    fn update_question(&mut self, part: &PartId, item: &Item, number: u32, variant_of: u32) -> Planned {
        let live = self.live;
        let Some(current) = live.course.items.iter().find(|it| it.key == item.key) else { return Ok(()) };
        if self.differs_in(part, VARIANT_OF) {
            return Err(format!(
                "`{VARIANT_OF}` of {part} can't be changed. Give it a new key, to add it as a new question"
            ));
        }
        if (current.archived || current.drafted) && !item.archived && !item.drafted {
            self.archive(part, number, false);
        }

        let content = Some(v1::ItemContent { variant_of, ..item.content()? });
        if current.content().ok() != content {
            let version = u32::try_from(self.next_revision(part)).unwrap_or(u32::MAX);
            let request = v1::UpdateItemRequest { course: self.course.clone(), number, content, version };
            self.push(part, Write::UpdateItem(request));
        }
        Ok(())
    }

    /// Plans the creation of a question. Appends it to the previous step if that is a `CreateItems` request that isn't
    /// full and has the same `drafted` flag. Otherwise starts a new request.
    fn create_question(&mut self, part: &PartId, content: v1::ItemContent, drafted: bool, number: u32) {
        if let Some(Step { write: Write::CreateItems(batch), .. }) = self.steps.last_mut()
            && batch.drafted == drafted
            && batch.items.len() < MAX_BATCH_ITEMS
            && batch.items.iter().chain([&content]).map(estimated_size).sum::<usize>() <= MAX_BATCH_BYTES
        {
            batch.items.push(content);
            return;
        }
        let request = v1::CreateItemsRequest { course: self.course.clone(), items: vec![content], drafted };
        self.push(part, Write::CreateItems(request)).first_number = number;
    }

    fn archive(&mut self, part: &PartId, number: u32, archived: bool) {
        let request = v1::ArchiveItemRequest { course: self.course.clone(), number, archived };
        self.push(part, Write::ArchiveItem(request));
    }

    /// Archives questions, and sets which questions students may practise. This must run after the quizzes are set,
    /// because an archived question can stay in a quiz but can't be added to one.
    pub(super) fn archive_and_release(&mut self, numbers: &[u32]) {
        let (target, live) = (self.target, self.live);
        let mut originals = Releases::default();
        let mut variants = Releases::default();
        for (item, &number) in target.items.iter().zip(numbers) {
            let part = PartId::new(Kind::Question, &item.key);
            if item.archived && self.differs_in(&part, "archived") {
                self.archive(&part, number, true);
                continue;
            }

            let is_changed = self.differs_in(&part, "practice");
            match item.original().and_then(|index| target.items.get(index)) {
                None if is_changed => originals.add(item, number),
                Some(original) if is_changed || self.would_follow(item, original) => variants.add(item, number),
                _ => {}
            }
        }
        for part in self.removed(Kind::Question) {
            self.archive(&part, live.numbers.get(&part).copied().unwrap_or(0), true);
        }

        self.release(originals);
        self.release(variants);
    }

    /// Returns true if releasing or withdrawing the original also sets the variant, which must then be set again.
    fn would_follow(&self, variant: &Item, original: &Item) -> bool {
        let is_active = !variant.archived && !variant.drafted;
        is_active && self.differs_in(&PartId::new(Kind::Question, &original.key), "practice")
    }

    fn release(&mut self, releases: Releases) {
        for (items, withdraw) in [(releases.released, false), (releases.withdrawn, true)] {
            if !items.is_empty() {
                let request = v1::ReleaseItemsRequest { course: self.course.clone(), items, withdraw, approve: false };
                self.push(&PartId::single(Kind::Course), Write::ReleaseItems(request));
            }
        }
    }
}

/// The numbers of the questions whose `practice` is to be set.
#[derive(Default)]
struct Releases {
    released: Vec<u32>,
    withdrawn: Vec<u32>,
}

impl Releases {
    fn add(&mut self, item: &Item, number: u32) {
        if item.practice {
            self.released.push(number);
        } else {
            self.withdrawn.push(number);
        }
    }
}

/// Estimates a question's size in a request, in bytes.
fn estimated_size(item: &v1::ItemContent) -> usize {
    let options = item.options.iter().map(|option| option.text.len() + option.feedback.len() + 8);
    item.prompt.len() + item.feedback.len() + options.sum::<usize>() + 64
}
