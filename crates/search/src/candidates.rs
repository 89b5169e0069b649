//! Ranks the passages that match a question, either by keyword score alone or combined with semantic similarity.

use crate::passage::Passage;
use crate::rank;
use crate::sentences::sentences;

/// The maximum number of passages that a search returns.
pub const MAX_RESULTS: usize = 5;

/// The weight of semantic similarity in the combined score. The value was tuned on a set of questions reserved for that
/// purpose. Any value from 0.5 to 0.75 performs about equally well on those questions (see `tutor/README.md`).
const SIMILARITY_WEIGHT: f32 = 0.6;
/// The minimum number of words in each piece when a passage is split for comparison with a question.
const MIN_PIECE_WORDS: usize = 25;

/// The passages that match a question's keywords. Empty if the course doesn't cover the question's subject.
#[derive(Debug, Clone, Default)]
pub struct Candidates {
    question: String,
    passages: Vec<Passage>,
}

impl Candidates {
    pub(crate) fn new(question: &str, passages: Vec<Passage>) -> Candidates {
        Candidates { question: question.into(), passages }
    }

    /// Returns the question, with typos corrected.
    pub fn question(&self) -> &str {
        &self.question
    }

    /// Returns all candidate passages. The scores passed to [`Candidates::rank_with_similarity`] must be in the same
    /// order as these passages.
    pub fn passages(&self) -> &[Passage] {
        &self.passages
    }

    /// Returns up to [`MAX_RESULTS`] passages, ranked by keyword score with the best first.
    pub fn rank_by_keywords(&self) -> Vec<Passage> {
        let rescore = |passage: &Passage| Passage { score: rank::keyword_score(passage), ..passage.clone() };
        rank::select_best(self.passages.iter().map(rescore).collect(), MAX_RESULTS)
    }

    /// Returns the best passages, ranked by a mix of keyword score and semantic similarity to the question.
    ///
    /// `similarity` must have one score per passage. The scores are normalized, so they can use any model's scale.
    pub fn rank_with_similarity(&self, similarity: &[f32]) -> Vec<Passage> {
        assert_eq!(similarity.len(), self.passages.len(), "each passage has its similarity");
        let best = self.passages.iter().map(rank::keyword_score).fold(f32::EPSILON, f32::max);
        let min = similarity.iter().copied().fold(f32::INFINITY, f32::min);
        let range = similarity.iter().map(|one| one - min).fold(f32::EPSILON, f32::max);
        let fused = |(passage, similarity): (&Passage, &f32)| {
            let meaning = rank::section_factor(passage) * (similarity - min) / range;
            let score = SIMILARITY_WEIGHT * meaning + (1.0 - SIMILARITY_WEIGHT) * rank::keyword_score(passage) / best;
            Passage { score, ..passage.clone() }
        };
        rank::select_best(self.passages.iter().zip(similarity).map(fused).collect(), MAX_RESULTS)
    }
}

/// Splits a passage into pieces of a few sentences, table rows or list items, each prefixed with the section title. A
/// question is usually about just one piece, so comparing the question with the whole passage would dilute the match.
pub fn pieces(passage: &Passage) -> Vec<String> {
    let text = passage.text().replace("\n|", "\n\n|").replace("\n- ", "\n\n- ");
    let mut pieces: Vec<Vec<&str>> = Vec::new();
    let mut words = Vec::new();
    for sentence in sentences(&text) {
        words.extend(sentence.split_whitespace());
        if words.len() >= MIN_PIECE_WORDS {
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

    /// Also checks that equal similarity scores leave the keyword order unchanged.
    #[test]
    fn ranking_does_not_depend_on_scale_of_similarity_scores() {
        let candidates = Candidates::new("", vec![passage(0, 9.0, "a"), passage(1, 8.0, "a"), passage(2, 1.0, "a")]);
        let order = |passages: Vec<Passage>| passages.iter().map(|it| it.section).collect::<Vec<_>>();
        assert_eq!(order(candidates.rank_by_keywords()), [0, 1, 2]);
        assert_eq!(order(candidates.rank_with_similarity(&[0.1, 0.5, 0.6])), [1, 2, 0]);
        assert_eq!(order(candidates.rank_with_similarity(&[0.81, 0.85, 0.86])), [1, 2, 0]);
        assert_eq!(order(candidates.rank_with_similarity(&[0.5; 3])), [0, 1, 2]);
    }

    /// A remainder that is too short to be a piece is appended to the last piece.
    #[test]
    fn splits_pieces_at_sentence_boundaries() {
        let sentence = format!("{}ends.", "it ".repeat(MIN_PIECE_WORDS));
        let cut = pieces(&passage(0, 1.0, &format!("{sentence} {sentence}\nDone.")));
        assert_eq!(cut, [format!("Loops: {sentence}"), format!("Loops: {sentence} Done.")]);
        assert_eq!(pieces(&passage(0, 1.0, "Short.")), ["Loops: Short."]);
    }
}
