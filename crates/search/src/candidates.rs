//! The passages that a question's words found, and their order by words alone or by meaning, too.

use crate::passage::Passage;
use crate::rank;
use crate::sentences::sentences;

/// The number of passages to return.
pub const KEPT: usize = 5;

/// The share of meaning in a fused score. Chosen on the questions for tuning, and flat from 0.5 to 0.75 (`tutor/README.md`).
const MEANING: f32 = 0.6;
/// The least number of words in a piece of a passage that is compared with a question.
const PIECE_WORDS: usize = 25;

/// The passages that fit a question's words. There are none if the course does not speak of its subject.
#[derive(Debug, Clone, Default)]
pub struct Candidates {
    question: String,
    passages: Vec<Passage>,
}

impl Candidates {
    pub(crate) fn new(question: &str, passages: Vec<Passage>) -> Candidates {
        Candidates { question: question.into(), passages }
    }

    /// Returns the question that found them, with its typing mistakes corrected.
    pub fn question(&self) -> &str {
        &self.question
    }

    /// Returns all of them, in the order that [`Candidates::by_meaning`] expects.
    pub fn passages(&self) -> &[Passage] {
        &self.passages
    }

    /// Returns the best by their words, best first: [`KEPT`] at most.
    pub fn by_words(&self) -> Vec<Passage> {
        let weighed = |passage: &Passage| Passage { score: rank::by_words(passage), ..passage.clone() };
        rank::keep(self.passages.iter().map(weighed).collect(), KEPT)
    }

    /// Returns the best by their words and by their `similarity` to the question, which has one number for each passage. Only the
    /// differences between these numbers count, so they can be on the scale of any model.
    pub fn by_meaning(&self, similarity: &[f32]) -> Vec<Passage> {
        assert_eq!(similarity.len(), self.passages.len(), "each passage has its similarity");
        let best = self.passages.iter().map(rank::by_words).fold(f32::EPSILON, f32::max);
        let least = similarity.iter().copied().fold(f32::INFINITY, f32::min);
        let range = similarity.iter().map(|one| one - least).fold(f32::EPSILON, f32::max);
        let fused = |(passage, similarity): (&Passage, &f32)| {
            let meaning = rank::of_section(passage) * (similarity - least) / range;
            let score = MEANING * meaning + (1.0 - MEANING) * rank::by_words(passage) / best;
            Passage { score, ..passage.clone() }
        };
        rank::keep(self.passages.iter().zip(similarity).map(fused).collect(), KEPT)
    }
}

/// Cuts a passage into pieces of a few sentences, rows or items, each under its section's title. A question usually asks for one of
/// them, and the meaning of the whole passage blurs it.
pub fn pieces(passage: &Passage) -> Vec<String> {
    let text = passage.text().replace("\n|", "\n\n|").replace("\n- ", "\n\n- ");
    let mut pieces: Vec<Vec<&str>> = Vec::new();
    let mut words = Vec::new();
    for sentence in sentences(&text) {
        words.extend(sentence.split_whitespace());
        if words.len() >= PIECE_WORDS {
            pieces.push(std::mem::take(&mut words));
        }
    }
    match pieces.last_mut() {
        Some(last) => last.append(&mut words),
        None => pieces.push(words),
    }
    pieces.iter().map(|words| format!("{}: {}", passage.title, words.join(" "))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::chunk::Part;

    fn passage(section: u32, score: f32, text: &str) -> Passage {
        Passage {
            material: "m".into(),
            material_title: "Book".into(),
            title: "Loops".into(),
            section,
            ordinal: section,
            hash: String::new(),
            parts: vec![Part { page: 1, text: text.into() }],
            score,
        }
    }

    #[test]
    fn meaning_reorders_passages_on_any_scale_and_words_decide_if_it_tells_nothing() {
        let candidates = Candidates::new("", vec![passage(0, 9.0, "a"), passage(1, 8.0, "a"), passage(2, 1.0, "a")]);
        let order = |passages: Vec<Passage>| passages.iter().map(|it| it.section).collect::<Vec<_>>();
        assert_eq!(order(candidates.by_words()), [0, 1, 2]);
        assert_eq!(order(candidates.by_meaning(&[0.1, 0.5, 0.6])), [1, 2, 0]);
        assert_eq!(order(candidates.by_meaning(&[0.81, 0.85, 0.86])), [1, 2, 0]);
        assert_eq!(order(candidates.by_meaning(&[0.5; 3])), [0, 1, 2]);
    }

    #[test]
    fn pieces_are_whole_sentences_and_a_short_rest_joins_the_last() {
        let sentence = format!("{}ends.", "it ".repeat(PIECE_WORDS));
        let cut = pieces(&passage(0, 1.0, &format!("{sentence} {sentence}\nDone.")));
        assert_eq!(cut, [format!("Loops: {sentence}"), format!("Loops: {sentence} Done.")]);
        assert_eq!(pieces(&passage(0, 1.0, "Short.")), ["Loops: Short."]);
    }
}
