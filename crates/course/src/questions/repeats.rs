//! Drops the repeated options of imported questions, which the question bank would refuse.

use std::collections::HashMap;

use lectern_grading::quiz::FULL_WEIGHT;
use lectern_proto::v1::{ItemContent, ItemKind, ItemOption};

use crate::questions::imported::{Imported, Note, quote};

/// Drops each question's repeated options where that is safe, and adds a note for each such question.
pub(crate) fn drop_repeats(mut imported: Imported) -> Imported {
    for question in &mut imported.questions {
        let Some((options, repeated)) = without_repeats(&question.content) else { continue };
        question.content.options = options;

        let prompt = quote(&question.content.prompt);
        let message =
            format!("the option {} was there more than once; only one copy was kept ({prompt})", quote(&repeated));
        imported.notes.push(Note { location: question.location.clone(), message, left_out: 0 });
    }
    imported
}

/// Returns a question's distinct options, and the first repeated text. Returns `None` if nothing repeats, or if the
/// author has to decide, as when one copy is right and the other wrong.
fn without_repeats(item: &ItemContent) -> Option<(Vec<ItemOption>, String)> {
    if !matches!(item.kind(), ItemKind::Choice | ItemKind::Choices) {
        return None;
    }

    let mut options: Vec<ItemOption> = Vec::new();
    let mut positions: HashMap<&str, usize> = HashMap::new();
    let mut repeated = None;
    for option in &item.options {
        let text = option.text.trim();
        let position = *positions.entry(text).or_insert(options.len());
        let Some(first) = options.get_mut(position) else {
            options.push(option.clone());
            continue;
        };

        // Different pictures can have the same placeholder.
        let is_lost = text.is_empty() || text.contains("[picture");
        if is_lost || first.right != option.right || (item.kind() == ItemKind::Choice && first.weight != option.weight)
        {
            return None;
        }

        if item.kind() == ItemKind::Choices {
            // A student would have chosen both copies or neither.
            first.weight = (first.weight + option.weight).clamp(-FULL_WEIGHT, FULL_WEIGHT);
        }
        if first.feedback.is_empty() {
            first.feedback.clone_from(&option.feedback);
        }
        repeated.get_or_insert(text);
    }

    if options.len() < 2 {
        return None;
    }
    Some((options, repeated?.to_owned()))
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;
    use crate::questions::read_question_bytes;

    /// Imports a GIFT question. Returns its options and the number of notes.
    fn import(answers: &str) -> (Vec<ItemOption>, usize) {
        let mut imported = read_question_bytes(format!("Which? {{{answers}}}").as_bytes(), None).unwrap();
        (imported.questions.remove(0).content.options, imported.notes.len())
    }

    #[test]
    fn repeated_option_is_dropped_with_a_note() {
        let (options, notes) = import("~a =b ~a#No. ~c");

        let kept: Vec<_> = options.iter().map(|it| (&*it.text, it.right, &*it.feedback)).collect();
        assert_eq!((kept, notes), (vec![("a", false, "No."), ("b", true, ""), ("c", false, "")], 1));
    }

    #[test]
    fn weights_of_copies_add_up() {
        let (options, _) = import("~%25%a ~%25%a ~%50%b ~%-100%c");

        let weights: Vec<i64> = options.iter().map(|it| it.weight / POINT).collect();
        assert_eq!(weights, [50, 50, -100]);
    }

    #[test]
    fn unsafe_repeats_are_left_to_the_author() {
        for answers in ["=a ~a ~b", "=a ~%50%b ~b", "=a ~[picture] ~[picture]"] {
            assert_eq!(import(answers).0.len(), 3, "{answers}");
        }
    }
}
