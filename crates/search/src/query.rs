//! Turns a question into a tantivy query and runs it.
//!
//! Each word of the question, and each related term, becomes an optional clause on the text fields. Pairs of adjacent
//! words are also searched as phrases.
//!
//! The same query has required clauses for the course, the release time and the allowed materials. The
//! required clauses don't affect the score.

use std::ops::Bound;

use tantivy::collector::{DocSetCollector, TopDocs};
use tantivy::query::{
    BooleanQuery, BoostQuery, ConstScoreQuery, Occur, PhraseQuery, Query, RangeQuery, TermQuery, TermSetQuery,
};
use tantivy::schema::{Field, IndexRecordOption, Value};
use tantivy::{DocAddress, Searcher, TantivyDocument, Term};

use crate::candidates::Candidates;
use crate::error::SearchError;
use crate::passage::Passage;
use crate::schema::Fields;
use crate::spelling::SpellingCorrector;
use crate::subject::{MINOR_WEIGHT, Subject, SubjectWord};
use crate::terms::{self, Stems};
use crate::tokenizer;
use crate::tokenizer::WordKind;

/// The maximum number of passages that are fetched for ranking.
pub const MAX_CANDIDATES: usize = 20;
/// The maximum number of words to search for from one question. If a question has more words, its middle is dropped.
/// The middle is likely to be pasted code, with the actual question before or after it.
const MAX_QUERY_WORDS: usize = 64;

/// Score multipliers for each kind of query clause.
struct Boosts {
    title: f32,
    heading: f32,
    body: f32,
    around: f32,
    phrase_title: f32,
    phrase_body: f32,
    task: f32,
    grammar: f32,
    alike: f32,
}

/// The score multipliers. They were tuned on one textbook, using the learning objectives of every other section (see
/// `tutor/README.md`). Small changes to the values make little difference.
const BOOSTS: Boosts = Boosts {
    title: 1.0,
    heading: 0.75,
    body: 1.0,
    around: 0.5,
    phrase_title: 0.5,
    phrase_body: 0.75,
    task: 0.2,
    grammar: 0.05,
    alike: 0.7,
};
/// The minimum weight of a two-word phrase, as a fraction of the higher of its two word weights. This minimum keeps
/// `for loop` significant although `for` is a stop word.
const MIN_PHRASE_WEIGHT: f32 = 0.3;

/// At least one top passage must contain this fraction of the question's subject words, weighted by rarity. Otherwise
/// the question is considered off topic.
const MIN_SUBJECT_COVERAGE: f32 = 0.2;
/// The maximum weight of a single word in the subject coverage.
const MAX_RARITY: f32 = 3.0;
/// Questions with more words than this skip the subject coverage check. Such questions include background or code, so
/// most of their words appear in no passage.
const MAX_WORDS_FOR_COVERAGE_CHECK: usize = 30;

/// Describes which materials the person asking a question may see.
#[derive(Debug, Clone, Copy)]
pub struct Asker<'a> {
    /// The course to search.
    pub course: &'a str,
    /// The current time in Unix milliseconds. Materials with a later release time are excluded.
    pub now_ms: i64,
    /// The ids of the materials to search, or `None` for all materials of the course.
    pub allowed_materials: Option<&'a [String]>,
}

type Clause = (Occur, Box<dyn Query>);

/// The query clauses built from a question.
#[derive(Default)]
struct QuestionClauses {
    /// Clauses for the subject words.
    subject: Vec<Clause>,
    /// Clauses for all other words, and for phrases of adjacent words.
    supporting: Vec<Clause>,
}

/// A search on one snapshot of the index.
pub(crate) struct Search<'a> {
    pub searcher: &'a Searcher,
    pub fields: &'a Fields,
}

impl Search<'_> {
    pub fn run(&self, asker: &Asker<'_>, question: &str) -> Result<Candidates, SearchError> {
        let question = &SpellingCorrector { searcher: self.searcher, field: self.fields.body }.corrected(question)?;
        let QuestionClauses { subject, supporting } = self.build_clauses(question);
        let has_subject = !subject.is_empty();
        let mut found = self.find(asker, subject, supporting)?;
        if found.is_empty() && has_subject {
            // No passage contains a subject word. Don't fall back to the question's other words, because they would
            // match passages in any course.
            return Ok(Candidates::default());
        }
        if found.len() < MAX_CANDIDATES {
            // Few passages match the subject, so also accept passages that only match the other words.
            let QuestionClauses { subject, supporting } = self.build_clauses(question);
            found = self.find(asker, subject.into_iter().chain(supporting).collect(), Vec::new())?;
        }
        let read = |(score, address)| self.passage(&self.searcher.doc(address)?, score);
        let passages = found.into_iter().map(read).collect::<Result<_, SearchError>>()?;
        let is_long = tokenizer::words(question).len() > MAX_WORDS_FOR_COVERAGE_CHECK;
        let subject = Subject { words: self.subject_words(question)? };
        let mut candidates = Candidates::new(question, passages, subject);
        let covers = |passage: &Passage| candidates.subject().passage_coverage(passage) >= MIN_SUBJECT_COVERAGE;
        let is_covered = is_long || !has_subject || candidates.rank_by_keywords().iter().any(covers);
        candidates.is_on_topic &= is_covered;
        Ok(candidates)
    }

    /// Returns every passage of a course.
    pub fn all(&self, course: &str) -> Result<Vec<Passage>, SearchError> {
        let course = TermQuery::new(Term::from_field_text(self.fields.course, course), IndexRecordOption::Basic);
        let mut addresses: Vec<DocAddress> = self.searcher.search(&course, &DocSetCollector)?.into_iter().collect();
        addresses.sort_unstable();
        addresses.into_iter().map(|address| self.passage(&self.searcher.doc(address)?, 0.0)).collect()
    }

    /// Returns the terms of a question. A term that no passage has is as rare as its most common other wording.
    fn subject_words(&self, question: &str) -> Result<Vec<SubjectWord>, SearchError> {
        let count = |wording: &Stems| wording_query(self.fields.body, wording).count(self.searcher);
        let mut subject = Vec::new();
        for term in query_terms(question) {
            let mut passages = count(&term.own)?;
            if passages == 0 {
                for other in &term.others {
                    passages = passages.max(count(other)?);
                }
            }
            let rarity = rarity(passages as u64, self.searcher.num_docs());
            subject.push(SubjectWord { term, rarity, is_unknown: passages == 0 });
        }
        Ok(subject)
    }

    /// Returns the best chunks that match at least one `required` clause.
    ///
    /// The `optional` clauses only add to the score of those chunks. They don't select chunks, because nearly every
    /// chunk contains `is` or `the`.
    fn find(
        &self,
        asker: &Asker<'_>,
        required: Vec<Clause>,
        optional: Vec<Clause>,
    ) -> Result<Vec<(f32, DocAddress)>, SearchError> {
        if required.is_empty() {
            return Ok(Vec::new());
        }
        let mut clauses = optional;
        clauses.push((Occur::Must, Box::new(self.visibility_filter(asker))));
        clauses.push((Occur::Must, Box::new(BooleanQuery::new(required))));
        Ok(self.searcher.search(&BooleanQuery::new(clauses), &TopDocs::with_limit(MAX_CANDIDATES).order_by_score())?)
    }

    /// Builds a filter for the chunks that the asker may see. The filter doesn't affect scores. Combining the
    /// conditions in one clause lets tantivy skip a condition that all chunks satisfy.
    fn visibility_filter(&self, asker: &Asker<'_>) -> ConstScoreQuery {
        let course = Term::from_field_text(self.fields.course, asker.course);
        let course = TermQuery::new(course, IndexRecordOption::Basic);
        let now = Term::from_field_i64(self.fields.from_ms, asker.now_ms);
        let released = RangeQuery::new(Bound::Unbounded, Bound::Included(now));
        let mut required: Vec<Box<dyn Query>> = vec![Box::new(course), Box::new(released)];
        if let Some(allowed) = asker.allowed_materials {
            let ids = allowed.iter().map(|id| Term::from_field_text(self.fields.material, id));
            required.push(Box::new(TermSetQuery::new(ids)));
        }
        ConstScoreQuery::new(Box::new(BooleanQuery::intersection(required)), 0.0)
    }

    fn build_clauses(&self, question: &str) -> QuestionClauses {
        let words = query_words(question);
        let kinds: Vec<WordKind> = words.iter().map(|(word, ..)| tokenizer::classify(word)).collect();
        let weights: Vec<f32> = words.iter().map(|(word, ..)| boost(word)).collect();
        // Stem the original text rather than the normalized word, as the index does. For example, `½` is one word, but
        // its normalized form would be split into two words.
        let stem = |(_, start, end): &(String, usize, usize)| tokenizer::stem(&question[*start..*end]);
        let stems: Vec<String> = words.iter().map(stem).collect();
        let has_subject = kinds.contains(&WordKind::Subject);
        let mut result = QuestionClauses::default();
        for (at, (stem, weight)) in stems.iter().zip(&weights).enumerate() {
            if stems[..at].contains(stem) {
                continue;
            }
            let clauses = if kinds[at] == WordKind::Subject { &mut result.subject } else { &mut result.supporting };
            for (field, boost) in self.weighted_fields() {
                if has_subject && kinds[at] == WordKind::Grammar && field == self.fields.around {
                    // Stop words like `the` occur in the context field of nearly every chunk. Searching that field for
                    // stop words is slow and barely affects the score.
                    continue;
                }
                let term = Term::from_field_text(field, stem);
                push(clauses, TermQuery::new(term, IndexRecordOption::WithFreqs), boost * weight);
            }
        }
        for ((stems, weights), kinds) in stems.windows(2).zip(weights.windows(2)).zip(kinds.windows(2)) {
            if has_subject && !kinds.contains(&WordKind::Subject) {
                // Phrases like `what is` occur everywhere. They would take most of the search time and barely affect
                // the score.
                continue;
            }
            let weight = weights[0].max(weights[1]) * weights[0].min(weights[1]).max(MIN_PHRASE_WEIGHT);
            for (field, boost) in [(self.fields.title, BOOSTS.phrase_title), (self.fields.body, BOOSTS.phrase_body)] {
                let terms = stems.iter().map(|stem| Term::from_field_text(field, stem)).collect();
                push(&mut result.supporting, PhraseQuery::new(terms), boost * weight);
            }
        }
        for term in query_terms(question) {
            let (clauses, weight) =
                if term.is_minor { (&mut result.supporting, MINOR_WEIGHT) } else { (&mut result.subject, 1.0) };
            for wording in &term.others {
                self.push_wording(clauses, wording, weight * BOOSTS.alike);
            }
        }
        result
    }

    /// Adds the clauses for a synonym or a related phrase.
    fn push_wording(&self, clauses: &mut Vec<Clause>, wording: &Stems, weight: f32) {
        // A phrase scores the sum of its words, but stands for one term.
        let length: f32 = wording.words().map(|_| 1.0).sum();
        for (field, boost) in self.weighted_fields() {
            // The surrounding text is indexed without positions.
            if field != self.fields.around || !wording.is_phrase() {
                let query = BoostQuery::new(wording_query(field, wording), boost * weight / length);
                clauses.push((Occur::Should, Box::new(query)));
            }
        }
    }

    fn weighted_fields(&self) -> [(Field, f32); 4] {
        let f = self.fields;
        [(f.title, BOOSTS.title), (f.heading, BOOSTS.heading), (f.body, BOOSTS.body), (f.around, BOOSTS.around)]
    }

    fn passage(&self, document: &TantivyDocument, score: f32) -> Result<Passage, SearchError> {
        let damaged = |what: &str| SearchError::Damaged(format!("no {what}"));
        let text = |field: Field, what| {
            let value = document.get_first(field).and_then(|value| value.as_str());
            value.map(str::to_owned).ok_or_else(|| damaged(what))
        };
        let number = |field: Field, what| {
            let value = document.get_first(field).and_then(|value| value.as_u64());
            value.and_then(|n| u32::try_from(n).ok()).ok_or_else(|| damaged(what))
        };
        let parts = text(self.fields.parts, "parts")?;
        Ok(Passage {
            material: text(self.fields.material, "material")?,
            material_title: text(self.fields.material_title, "material's title")?,
            title: text(self.fields.section_title, "section's title")?,
            section: number(self.fields.section, "section")?,
            ordinal: number(self.fields.ordinal, "ordinal")?,
            hash: text(self.fields.hash, "digest")?,
            parts: serde_json::from_str(&parts).map_err(|error| SearchError::Damaged(error.to_string()))?,
            score,
        })
    }
}

/// Returns the inverse document frequency of a word that occurs in `doc_freq` of `total` passages.
///
/// The result is capped, because students often use words that never appear in the course material. With the cap, such
/// an unknown word has no more weight than a rare word.
fn rarity(doc_freq: u64, total: u64) -> f32 {
    // A ratio of passage counts doesn't need full precision.
    #[allow(clippy::cast_precision_loss)]
    let (doc_freq, total) = (doc_freq as f32, total as f32);
    (1.0 + (total + 1.0) / (doc_freq + 0.5)).ln().min(MAX_RARITY)
}

/// Returns the words of a question that are searched, with their byte offsets.
fn query_words(question: &str) -> Vec<(String, usize, usize)> {
    let mut words = tokenizer::words(question);
    if words.len() > MAX_QUERY_WORDS {
        words.drain(MAX_QUERY_WORDS / 2..words.len() - MAX_QUERY_WORDS / 2);
    }
    words
}

/// Returns a question's terms. An identifier such as `KeyError` is one term.
fn query_terms(question: &str) -> Vec<terms::Term> {
    let words = query_words(&question.to_lowercase());
    terms::terms(&words.iter().map(|(word, ..)| word.as_str()).collect::<Vec<_>>())
}

fn boost(word: &str) -> f32 {
    match tokenizer::classify(word) {
        WordKind::Subject if terms::is_minor(word) => MINOR_WEIGHT,
        WordKind::Subject => 1.0,
        WordKind::Task => BOOSTS.task,
        WordKind::Grammar => BOOSTS.grammar,
    }
}

fn wording_query(field: Field, wording: &Stems) -> Box<dyn Query> {
    if wording.is_phrase() {
        return Box::new(PhraseQuery::new(wording.words().map(|stem| Term::from_field_text(field, stem)).collect()));
    }
    let term = Term::from_field_text(field, wording.words().next().unwrap_or_default());
    Box::new(TermQuery::new(term, IndexRecordOption::WithFreqs))
}

fn push(clauses: &mut Vec<Clause>, query: impl Query, boost: f32) {
    clauses.push((Occur::Should, Box::new(BoostQuery::new(Box::new(query), boost))));
}
