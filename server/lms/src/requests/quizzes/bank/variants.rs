//! Links variants to their originals. An original and its variants are a family.
//!
//! A link is made when the variant is created, and never changes. Families are one level deep.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{CourseRecord, ItemRecord};
use lectern_proto::v1::{ItemContent, ItemPools};

use super::end_draft;
use crate::access::prelude::*;
use crate::records::quizzes::bank;

/// Validates the variants among the new questions of one request.
pub(super) struct Families<'a> {
    store: &'a dyn Store,
    course: &'a CourseRecord,
    /// The number that the latest new question will get.
    last_number: u32,
    /// The new questions and the originals that they name, by number.
    known: BTreeMap<u32, Kinship>,
}

#[derive(Clone, Copy)]
struct Kinship {
    is_variant: bool,
    variants: usize,
}

impl<'a> Families<'a> {
    pub(super) fn new(store: &'a dyn Store, course: &'a CourseRecord) -> Self {
        Self { store, course, last_number: course.last_item_number, known: BTreeMap::new() }
    }

    /// Checks the request's next question. Its original is either in the bank, or earlier in the request.
    pub(super) fn add(&mut self, content: &ItemContent) -> Result<()> {
        let original = content.variant_of;
        self.last_number += 1;
        self.known.insert(self.last_number, Kinship { is_variant: original != 0, variants: 0 });
        if original == 0 {
            return Ok(());
        }

        check_pools(content)?;
        if original >= self.last_number {
            return refuse(because::no_original(&original));
        }

        let kinship = self.kinship(original)?;
        if kinship.is_variant {
            return refuse(because::variant_of_variant(&original));
        }
        if kinship.variants >= limits::VARIANTS_PER_ITEM {
            return refuse(because::too_many_variants(&original, &limits::VARIANTS_PER_ITEM));
        }
        self.known.insert(original, Kinship { variants: kinship.variants + 1, ..kinship });
        Ok(())
    }

    fn kinship(&self, number: u32) -> Result<Kinship> {
        if let Some(kinship) = self.known.get(&number) {
            return Ok(*kinship);
        }
        let Some(item) = bank::read(self.store, self.course.id(), number)? else {
            return refuse(because::no_original(&number));
        };
        Ok(Kinship { is_variant: item.variant_of != 0, variants: item.variants.len() })
    }
}

/// A pool that drew a variant could give one student the same question twice.
fn check_pools(variant: &ItemContent) -> Result<()> {
    if variant.pools() == ItemPools::None { Ok(()) } else { refuse(because::variant_in_pools()) }
}

/// Lists a new variant in its original's record. Does nothing for other questions.
pub(super) fn add_to_original(tx: &mut Tx<'_, '_>, item: &ItemRecord) -> StoreResult<()> {
    if let Some(mut original) = bank::original(&*tx.store, item)? {
        original.variants.push(item.number);
        tx.put(tables::Items, (original.course_id(), original.number), &original);
    }
    Ok(())
}

/// Gives a question's new content the original that the question has. Refuses any other.
pub(super) fn keep_original(item: &ItemRecord, content: &mut ItemContent) -> Result<()> {
    if content.variant_of != 0 && content.variant_of != item.variant_of {
        return refuse(because::original_is_fixed(&item.number));
    }
    content.variant_of = item.variant_of;
    if item.variant_of == 0 { Ok(()) } else { check_pools(content) }
}

/// Approves or declines the drafted variants of a draft that was just approved or declined.
pub(super) fn decide_like_original(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    original: &ItemRecord,
) -> StoreResult<()> {
    for mut variant in bank::variants(&*tx.store, original)? {
        if variant.drafted {
            variant.archived = original.archived;
            end_draft(tx, course, &mut variant);
            tx.put(tables::Items, (course.id(), variant.number), &variant);
        }
    }
    Ok(())
}
