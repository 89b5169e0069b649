//! Regrades: corrections to questions and their right answers, made after students took a quiz.

use lectern_proto::internal::v1::{AttemptQuestionRecord, QuizRecord};
use lectern_proto::v1::{ItemContent, ItemKind, ItemOption, ItemRegrade, RegradeRule};

use crate::records::quizzes::{bank, quiz};
use crate::store::{Store, StoreResult};

/// Returns the question version to score an answer against. After a regrade, this may be newer than the version that
/// the student saw.
///
/// Also returns `question` with its option positions translated to that version. An option that the version doesn't
/// have gets position 0, which is never right.
pub(crate) fn answer_key(
    store: &dyn Store,
    quiz: &QuizRecord,
    question: &AttemptQuestionRecord,
) -> StoreResult<(ItemContent, AttemptQuestionRecord)> {
    let asked = bank::version(store, &question.item_id, question.version)?;
    let is_newer_key = |it: &&ItemRegrade| it.rule() == RegradeRule::NewKey && it.version > question.version;
    if let Some(regrade) = quiz::regrades_of(quiz, question.item).into_iter().find(is_newer_key) {
        let key = bank::version(store, &question.item_id, regrade.version)?;
        if key.kind == asked.kind {
            let order = question.order.iter().map(|position| translate_position(&key, &asked, *position).unwrap_or(0));
            let keyed = AttemptQuestionRecord { version: regrade.version, order: order.collect(), ..question.clone() };
            return Ok((key, keyed));
        }
    }
    Ok((asked, question.clone()))
}

/// Returns true if two versions of a question are of the same kind, but score some answer differently.
pub(crate) fn is_other_key(old: &ItemContent, new: &ItemContent) -> bool {
    let is_changed = |(option, position): (&ItemOption, u32)| match translate_position(new, old, position) {
        Some(moved) if new.kind() == ItemKind::Ordering => moved != position,
        Some(moved) => {
            let moved = &new.options[moved as usize - 1];
            (moved.right, moved.weight) != (option.right, option.weight)
        }
        None => option.right,
    };
    old.kind == new.kind
        && (old.options.iter().zip(1..).any(is_changed)
            || (&old.numbers, &old.accepted) != (&new.numbers, &new.accepted)
            || old.case_sensitive != new.case_sensitive
            || old.ignore_spaces != new.ignore_spaces
            || (old.wildcards, old.partial_credit) != (new.wildcards, new.partial_credit))
}

/// Returns the regrades that apply to a question in an attempt. The option positions in each regrade are translated to
/// match the question version that the student saw.
pub(crate) fn of_question(
    store: &dyn Store,
    quiz: &QuizRecord,
    question: &AttemptQuestionRecord,
    asked: &ItemContent,
) -> StoreResult<Vec<ItemRegrade>> {
    let mut regrades: Vec<ItemRegrade> = quiz::regrades_of(quiz, question.item).into_iter().cloned().collect();
    for regrade in &mut regrades {
        // A regrade with version 0 was made before regrades recorded a version, so its positions are used unchanged.
        if regrade.version != 0 && regrade.version != question.version {
            let regraded_content = bank::version(store, &question.item_id, regrade.version)?;
            regrade.options = regrade
                .options
                .iter()
                .filter_map(|position| translate_position(asked, &regraded_content, *position))
                .collect();
        }
    }
    Ok(regrades)
}

/// Translates an option's 1-based position from version `source` of a question to version `target`. Options are matched
/// by their text. A reworded option keeps its position.
pub(crate) fn translate_position(target: &ItemContent, source: &ItemContent, position: u32) -> Option<u32> {
    let at = (position as usize).checked_sub(1)?;
    let find = |item: &ItemContent, text: &str| item.options.iter().position(|option| option.text == text);
    let is_reworded = || target.options.get(at).is_some_and(|option| find(source, &option.text).is_none());
    let found = find(target, &source.options.get(at)?.text).or_else(|| is_reworded().then_some(at))?;
    u32::try_from(found + 1).ok()
}
