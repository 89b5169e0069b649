//! Fallback answers for when the model can't answer.

use lectern_search::Passage;

use crate::stream::End;

/// The kind of answer to give, from best to worst.
#[derive(Debug, Clone, PartialEq)]
pub enum Step {
    /// The model answers from these passages.
    Model(Vec<Passage>),
    /// The model is unavailable, so the best passage is quoted verbatim with its page numbers.
    Quotation(Box<Passage>),
    /// Search found nothing, so the student should ask the instructor.
    AskInstructor,
}

/// The answer given when search finds nothing.
pub const NOTHING_FOUND: &str =
    "Not found in this course. Ask again with the words that its pages use, or send it to your instructor.";

/// Returns the note shown after a fallback quotation, explaining why the model didn't answer. `end` is `None` if the
/// model wasn't asked.
pub fn quotation_note(end: Option<&End>) -> &'static str {
    if matches!(end, Some(End::Refused(_))) {
        "*This is a quotation from your course. The language model did not take your question: it may be too long.*"
    } else {
        "*The AI tutor is unavailable. This is quoted from your course.*"
    }
}

/// Chooses the best possible kind of answer. The model is only used if it is available and search found a passage.
pub fn step(model_available: bool, found: Vec<Passage>) -> Step {
    if model_available && !found.is_empty() {
        return Step::Model(found);
    }
    found.into_iter().next().map_or(Step::AskInstructor, |best| Step::Quotation(Box::new(best)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::citations::tests::passage;

    #[test]
    fn falls_back_to_quoting_a_passage_then_to_asking_the_instructor() {
        let found: Vec<Passage> = (1..=5).map(|page| passage(page, "A loop repeats.")).collect();
        assert_eq!(step(true, found.clone()), Step::Model(found.clone()));
        assert_eq!(step(false, found.clone()), Step::Quotation(Box::new(found[0].clone())));
        assert_eq!(step(true, Vec::new()), Step::AskInstructor);
        assert_eq!(step(false, Vec::new()), Step::AskInstructor);
    }
}
