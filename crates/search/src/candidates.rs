//! Ranks the passages that match a question, either by keyword score alone or combined with semantic similarity.

use crate::fit::Fit;
use crate::lookup::Lookup;
use crate::passage::Passage;
use crate::rank;
use crate::sentences::sentences;
use crate::subject::Subject;

/// The maximum number of passages that a search returns.
pub const MAX_RESULTS: usize = 5;

/// The weight of semantic similarity in the combined score. Any value from 0.5 to 0.75 performs about equally well.
/// `tutor/README.md` names the questions on which this and the following values were tuned.
const SIMILARITY_WEIGHT: f32 = 0.65;
/// If a question's keywords suggest that it is off topic, the search returns nothing unless some passage has at least
/// this cosine similarity.
const MIN_SIMILARITY: f32 = 0.15;
/// The minimum subject coverage and cosine similarity that `is_sure_with_similarity` requires of the top passage.
const SURE_COVERAGE: f32 = 0.5;
const SURE_SIMILARITY: f32 = 0.35;
/// The minimum number of words in each piece when a passage is split for comparison with a question.
const MIN_PIECE_WORDS: usize = 25;

/// The passages that match a question's keywords.
#[derive(Debug, Clone, Default)]
pub struct Candidates {
    question: String,
    passages: Vec<Passage>,
    /// How well each of the passages fits the question.
    fits: Vec<Fit>,
    subject: Subject,
    pub(crate) is_on_topic: bool,
}

impl Candidates {
    pub(crate) fn new(question: &str, passages: Vec<Passage>, subject: Subject) -> Candidates {
        let best = passages.iter().map(rank::keyword_score).fold(f32::EPSILON, f32::max);
        let fits = passages.iter().map(|it| Fit::new(&subject, it, rank::keyword_score(it) / best)).collect();
        Candidates { question: question.into(), is_on_topic: !passages.is_empty(), passages, fits, subject }
    }

    /// Returns true if a top passage contains enough of the question's subject words. Otherwise only embeddings can
    /// find a passage.
    pub fn is_on_topic(&self) -> bool {
        self.is_on_topic
    }

    /// Returns the question's subject words.
    pub fn subject(&self) -> &Subject {
        &self.subject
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

    /// Returns up to [`MAX_RESULTS`] passages, ranked by keyword score with the best first. Returns none if the
    /// question is off topic.
    pub fn rank_by_keywords(&self) -> Vec<Passage> {
        if !self.is_on_topic {
            return Vec::new();
        }
        let rescore = |(passage, fit): (&Passage, &Fit)| Passage { score: fit.score, ..passage.clone() };
        rank::select_best(self.passages.iter().zip(&self.fits).map(rescore).collect(), MAX_RESULTS)
    }

    /// Returns the best passages, ranked by a mix of keyword score and semantic similarity to the question.
    ///
    /// `similarity` must have one cosine similarity per passage. The similarities are normalised, so the ranking
    /// doesn't depend on the range of values that the embedding model produces.
    pub fn rank_with_similarity(&self, similarity: &[f32]) -> Vec<Passage> {
        assert_eq!(similarity.len(), self.passages.len(), "expected one similarity score per passage");
        if !self.is_on_topic && similarity.iter().all(|similarity| *similarity < MIN_SIMILARITY) {
            return Vec::new();
        }
        let best = self.fits.iter().map(|fit| fit.score).fold(f32::EPSILON, f32::max);
        let min = similarity.iter().copied().fold(f32::INFINITY, f32::min);
        let range = similarity.iter().map(|one| one - min).fold(f32::EPSILON, f32::max);
        let fused = |((passage, fit), similarity): ((&Passage, &Fit), &f32)| {
            let meaning = rank::section_factor(passage) * (similarity - min) / range;
            let score = SIMILARITY_WEIGHT * meaning + (1.0 - SIMILARITY_WEIGHT) * fit.score / best;
            Passage { score, ..passage.clone() }
        };
        rank::select_best(self.passages.iter().zip(&self.fits).zip(similarity).map(fused).collect(), MAX_RESULTS)
    }

    /// Returns true if the first passage of [`Candidates::rank_by_keywords`] very likely answers the question.
    pub fn is_sure_by_keywords(&self) -> bool {
        self.rank_by_keywords().first().is_some_and(|best| self.is_answer(best))
    }

    /// Returns true if the words of a candidate show that it very likely answers the question.
    fn is_answer(&self, passage: &Passage) -> bool {
        let rated = || self.passages.iter().zip(&self.fits);
        let rivals = || rated().filter(|(it, _)| it.material != passage.material || it.section != passage.section);
        let runner_up = rivals().map(|(_, fit)| fit.score).fold(0.0, f32::max);
        let own = rated().find(|(it, _)| it.material == passage.material && it.ordinal == passage.ordinal);
        let Some((_, fit)) = own else { return false };
        if fit.is_answer(fit.score - runner_up) {
            return true;
        }

        // The only section that talks about a term needs no lead.
        let Some(term) = Lookup::parse(&self.question) else { return false };
        !fit.is_unrelated() && term.is_explained_in(passage) && !rivals().any(|(it, _)| term.is_mentioned_in(it))
    }

    /// Returns true if the first passage of [`Candidates::rank_with_similarity`] very likely answers the question.
    /// Either its words show that, or keywords and embeddings both rank it first.
    pub fn is_sure_with_similarity(&self, similarity: &[f32]) -> bool {
        if self.rank_with_similarity(similarity).first().is_some_and(|best| self.is_answer(best)) {
            return true;
        }

        let ranked = self.rank_by_keywords();
        let Some(best) = ranked.first() else { return false };
        let is_best = |it: &Passage| it.material == best.material && it.ordinal == best.ordinal;
        if self.passages.iter().zip(&self.fits).any(|(it, fit)| is_best(it) && fit.is_unrelated()) {
            return false;
        }

        let scored = || self.passages.iter().zip(similarity).map(|(it, score)| (it, score * rank::section_factor(it)));
        let own = scored().find(|(passage, _)| is_best(passage));
        own.is_some_and(|(_, own)| own >= SURE_SIMILARITY && scored().all(|(_, other)| other <= own))
            && self.subject.passage_coverage(best) >= SURE_COVERAGE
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

    fn is_sure_of(question: &str, passages: Vec<Passage>) -> bool {
        Candidates::new(question, passages, Subject::of(question)).is_sure_by_keywords()
    }

    /// Returns three passages about loops with the given keyword scores.
    fn candidates(question: &str, scores: [f32; 3]) -> Candidates {
        let passages = (0..).zip(scores).map(|(section, score)| passage(section, score, "It repeats."));
        Candidates::new(question, passages.collect(), Subject::of(question))
    }

    #[test]
    fn confident_when_keywords_and_embeddings_agree() {
        let loops = candidates("what is a tight loop", [9.0, 8.0, 1.0]);
        assert!(loops.is_sure_with_similarity(&[0.6, 0.5, 0.1]));
        assert!(!loops.is_sure_with_similarity(&[0.5, 0.6, 0.1]));
        assert!(!loops.is_sure_with_similarity(&[0.2, 0.1, 0.1]), "no passage is similar enough");
        assert!(!candidates("event loop in JavaScript", [9.0, 8.0, 1.0]).is_sure_with_similarity(&[0.6, 0.5, 0.1]));
    }

    #[test]
    fn definition_outranks_frequent_mentions() {
        let mentions = passage(0, 9.0, "Bring the sentinel on Monday, and the other sentinel on Friday.");
        let defines = passage(1, 6.0, "A value that only marks the end of the input is called a sentinel.");
        let ask = |passages| Candidates::new("What is a sentinel?", passages, Subject::of("sentinel"));

        let both = ask(vec![mentions.clone(), defines]);
        assert_eq!(both.rank_by_keywords()[0].section, 1);
        assert!(both.is_sure_by_keywords());
        let rival = passage(1, 8.0, "We met the sentinel last week, and will meet it again.");
        assert!(!ask(vec![mentions, rival]).is_sure_by_keywords());
    }

    #[test]
    fn keyword_confidence_requires_the_whole_subject() {
        assert!(candidates("what is a loop", [9.0, 4.0, 1.0]).is_sure_by_keywords());
        assert!(!candidates("event loop", [9.0, 4.0, 1.0]).is_sure_by_keywords());
        assert!(!candidates("and why", [9.0, 4.0, 1.0]).is_sure_by_keywords());
    }

    #[test]
    fn unsure_of_a_term_that_the_course_lacks() {
        for is_unknown in [false, true] {
            let mut subject = Subject::of("read zip file");
            subject.words.iter_mut().for_each(|word| word.is_unknown = is_unknown);
            let found = Candidates::new("read zip file", vec![passage(0, 9.0, "Read the file.")], subject);
            assert_eq!(found.is_sure_by_keywords(), !is_unknown);
        }
    }

    #[test]
    fn synonym_alone_is_not_sure() {
        let is_sure = |text: &str| {
            let mut subject = Subject::of("inaccurate");
            subject.words[0].term.others = ["approximation", "round off"].map(crate::terms::Stems::of).into();
            Candidates::new("inaccurate", vec![passage(0, 9.0, text)], subject).is_sure_by_keywords()
        };
        assert!(!is_sure("A polygon approximates a circle."));
        assert!(is_sure("Floats are inaccurate.") && is_sure("Floats round off."));
    }

    #[test]
    fn shared_word_needs_a_clear_lead() {
        let is_sure =
            |rival, score| is_sure_of("seminars", vec![passage(0, 9.0, "We have seminars."), passage(1, score, rival)]);
        assert!(is_sure("We have labs.", 1.0));
        assert!(!is_sure("We like seminars.", 7.0));
    }

    #[test]
    fn only_explanation_of_a_term_needs_no_lead() {
        let is_sure = |question, text, rival| is_sure_of(question, vec![passage(0, 9.0, text), passage(1, 9.0, rival)]);
        let code = "```\nx\n\nif a:\n  b\nelif c:\n  d\n```";
        assert!(is_sure("what does elif mean?", "`elif` adds a case.", code));
        assert!(!is_sure("what does elif mean?", "`elif` adds a case.", "Put `elif` after `if`."));
        assert!(!is_sure("what does elif mean?", "Next week we will finally meet `elif`.", code));

        let row = "| a fence-post error |";
        assert!(is_sure("What is a fence-post error?", "Hence the name *fence-post error*.", row));
    }

    #[test]
    fn never_sure_without_the_symbol() {
        let is_sure = |text| is_sure_of("'a generic type variable name scope", vec![passage(0, 9.0, text)]);
        assert!(is_sure("A generic type variable like `'a` has a scope."));
        assert!(!is_sure("A generic type variable has a scope."));
    }

    #[test]
    fn lines_of_a_summary_do_not_add_up() {
        let summary = Passage { title: "Summary".into(), ..passage(0, 9.0, "- Pass a list.\n- Fail early.") };
        let rival = passage(1, 5.0, "It may fail.");
        assert!(!is_sure_of("pass fail", vec![summary, rival]));
    }

    #[test]
    fn embeddings_can_answer_off_topic_question() {
        let off_topic = Candidates { is_on_topic: false, ..candidates("go round again", [9.0, 8.0, 1.0]) };
        assert!(off_topic.rank_by_keywords().is_empty() && off_topic.rank_with_similarity(&[0.1; 3]).is_empty());
        assert_eq!(off_topic.rank_with_similarity(&[0.6, 0.1, 0.1]).len(), 3);
        assert!(!off_topic.is_sure_with_similarity(&[0.6, 0.1, 0.1]));
    }

    /// Also checks that equal similarity scores leave the keyword order unchanged.
    #[test]
    fn ranking_does_not_depend_on_scale_of_similarity_scores() {
        let candidates = candidates("", [9.0, 8.0, 1.0]);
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
