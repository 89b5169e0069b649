//! Plans the requests that update a course's question bank.

use lectern_course_folder::{Kind, PartId};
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
        let (target, live) = (self.target, self.live);
        let existing = live.numbers.iter().filter(|(part, _)| part.kind == Kind::Question);
        let mut last_number = existing.map(|(_, number)| *number).max().unwrap_or(0);
        let mut numbers = Vec::new();
        for item in &target.items {
            let part = PartId::new(Kind::Question, &item.key);
            let Some(&number) = live.numbers.get(&part) else {
                last_number += 1;
                numbers.push(last_number);
                self.create_question(&part, item.content()?, item.drafted, last_number);
                continue;
            };
            numbers.push(number);
            if !self.differs(&part) {
                continue;
            }
            let Some(current) = live.course.items.iter().find(|it| it.key == item.key) else { continue };
            if (current.archived || current.drafted) && !item.archived && !item.drafted {
                self.archive(&part, number, false);
            }
            if current.item != item.item {
                let version = u32::try_from(self.next_revision(&part)).unwrap_or(u32::MAX);
                let request = v1::UpdateItemRequest {
                    course: self.course.clone(),
                    number,
                    content: Some(item.content()?),
                    version,
                };
                self.push(&part, Write::UpdateItem(request));
            }
        }
        Ok(numbers)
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
        let (mut released, mut withdrawn) = (Vec::new(), Vec::new());
        for (item, &number) in target.items.iter().zip(numbers) {
            let part = PartId::new(Kind::Question, &item.key);
            if item.archived && self.differs_in(&part, "archived") {
                self.archive(&part, number, true);
            } else if item.practice && self.differs_in(&part, "practice") {
                released.push(number);
            } else if self.differs_in(&part, "practice") {
                withdrawn.push(number);
            }
        }
        for part in self.removed(Kind::Question) {
            self.archive(&part, live.numbers.get(&part).copied().unwrap_or(0), true);
        }
        for (items, withdraw) in [(released, false), (withdrawn, true)] {
            if !items.is_empty() {
                let request = v1::ReleaseItemsRequest { course: self.course.clone(), items, withdraw, approve: false };
                self.push(&PartId::single(Kind::Course), Write::ReleaseItems(request));
            }
        }
    }
}

/// Estimates a question's size in a request, in bytes.
fn estimated_size(item: &v1::ItemContent) -> usize {
    let options = item.options.iter().map(|option| option.text.len() + option.feedback.len() + 8);
    item.prompt.len() + item.feedback.len() + options.sum::<usize>() + 64
}
