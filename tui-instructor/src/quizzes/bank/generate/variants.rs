//! Saves the variants of generated questions as drafts.
//!
//! A variant names its original's number, so this step comes after all examples. It reads the question bank again,
//! because the staff may have declined or edited an original meanwhile.

use std::collections::{BTreeMap, BTreeSet};

use lectern_frontend::session::{Result, Session};
use lectern_proto::v1;

use super::{Generated, key, read_bank, save_drafts};

/// A question's variants are saved in one call, so that an interruption leaves it with all of them or none.
const FAMILIES_PER_CALL: usize = 100;

/// Saves the variants that the question bank lacks, and returns their numbers.
pub(super) async fn save(course: &str, generated: &[Generated], session: &Session) -> Result<Vec<u32>> {
    let bank = read_bank(course, session).await?;
    let mut numbers = Vec::new();
    for families in missing(generated, &bank).chunks(FAMILIES_PER_CALL) {
        numbers.extend(save_drafts(course, families.concat(), session).await?);
    }
    Ok(numbers)
}

/// Returns the variants to add, for each question that has never had any.
pub(super) fn missing(generated: &[Generated], bank: &[v1::Item]) -> Vec<Vec<v1::ItemContent>> {
    let contents = || bank.iter().filter_map(|item| item.content.as_ref());
    let mut known: BTreeSet<&str> = contents().filter_map(key).collect();
    let mut with_variants: BTreeSet<u32> = contents().map(|content| content.variant_of).collect();
    let by_key: BTreeMap<&str, &v1::Item> =
        bank.iter().filter_map(|item| Some((key(item.content.as_ref()?)?, item))).collect();

    let mut families = Vec::new();
    for Generated { question, variants } in generated {
        let Some(original) = key(question).and_then(|key| by_key.get(key)) else { continue };
        let Some(stored) = &original.content else { continue };
        if !is_as_generated(original, question) || !with_variants.insert(original.number) {
            continue;
        }

        let new = variants.iter().filter(|variant| key(variant).is_some_and(|key| known.insert(key)));
        let family: Vec<_> = new.map(|variant| link(variant, original.number, stored)).collect();
        if !family.is_empty() {
            families.push(family);
        }
    }
    families
}

/// Returns false if a question was declined, archived or edited, or is a variant itself. A copy of a course starts
/// every question at version 1 again, so the texts are compared too.
fn is_as_generated(item: &v1::Item, generated: &v1::ItemContent) -> bool {
    let is_same =
        |it: &v1::ItemContent| it.prompt == generated.prompt && it.accepted == generated.accepted && it.variant_of == 0;
    (item.drafted || !item.archived) && item.version == 1 && item.content.as_ref().is_some_and(is_same)
}

fn link(variant: &v1::ItemContent, number: u32, original: &v1::ItemContent) -> v1::ItemContent {
    v1::ItemContent {
        variant_of: number,
        topics: original.topics.clone(),
        difficulty: original.difficulty,
        ..variant.clone()
    }
}
