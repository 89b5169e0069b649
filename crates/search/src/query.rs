//! From a question to passages.
//!
//! The question's words become optional clauses over the fields; neighbouring words count as phrases, too. Course,
//! release and what the asker may see are required clauses of the same query and weigh nothing.

use std::collections::HashSet;
use std::ops::Bound;

use tantivy::collector::{DocSetCollector, TopDocs};
use tantivy::query::{
    BooleanQuery, BoostQuery, ConstScoreQuery, Occur, PhraseQuery, Query, RangeQuery, TermQuery, TermSetQuery,
};
use tantivy::schema::{Field, IndexRecordOption, Value};
use tantivy::{DocAddress, Searcher, TantivyDocument, Term};

use crate::alike::alike;
use crate::candidates::Candidates;
use crate::error::SearchError;
use crate::passage::Passage;
use crate::schema::Fields;
use crate::spelling::Spelling;
use crate::words::{self, Weight};

/// The number of passages to rank.
pub const CANDIDATES: usize = 20;
/// The number of words of a question that are searched. A pasted program does not improve a question by its length; the
/// question itself is before or after it.
const MOST_WORDS: usize = 64;

/// The weight of each clause.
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

/// Chosen on the objectives of every other section of one textbook, and flat around here (`tutor/README.md`).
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
/// The least weight of a phrase, compared with its weightier word: `for loop` says more than a loop.
const LEAST_OF_PHRASE: f32 = 0.3;

/// The share of a question's subject that the best passage has at least, by how rare its words are. Below it the course does not
/// speak of what is asked.
const LEAST_SHARE: f32 = 0.2;
/// No word counts more for that than this.
const MOST_RARE: f32 = 3.0;
/// A question with more words tells a story, or has a program in it: most of them stand nowhere.
const MOST_JUDGED: usize = 30;

/// The asker.
#[derive(Debug, Clone, Copy)]
pub struct Asker<'a> {
    /// The course whose material may answer.
    pub course: &'a str,
    /// The moment that releases are compared with.
    pub now_ms: i64,
    /// The materials, by id, that may answer; all of the course's where it is absent.
    pub among: Option<&'a [String]>,
}

type Clause = (Occur, Box<dyn Query>);

/// A word of the subject: its stem, those of words like it, and how rare it is.
struct Subject {
    stems: Vec<String>,
    rarity: f32,
}

/// The parsed question.
#[derive(Default)]
struct Wanted {
    /// Its words of the subject.
    subject: Vec<Clause>,
    /// Its other words, and what stands side by side.
    beside: Vec<Clause>,
}

/// A search on one state of the index.
pub(crate) struct Search<'a> {
    pub searcher: &'a Searcher,
    pub fields: &'a Fields,
}

impl Search<'_> {
    pub fn run(&self, asker: &Asker<'_>, question: &str) -> Result<Candidates, SearchError> {
        let question = &Spelling { searcher: self.searcher, field: self.fields.body }.corrected(question)?;
        let Wanted { subject, beside } = self.wanted(question);
        let has_subject = !subject.is_empty();
        let mut found = self.find(asker, subject, beside)?;
        if found.is_empty() && has_subject {
            // The other words would find something in any course.
            return Ok(Candidates::default());
        }
        if found.len() < CANDIDATES {
            // Little is said of the subject: the other words may find more.
            let Wanted { subject, beside } = self.wanted(question);
            found = self.find(asker, subject.into_iter().chain(beside).collect(), Vec::new())?;
        }
        let read = |(score, address)| self.passage(&self.searcher.doc(address)?, score);
        let candidates = Candidates::new(question, found.into_iter().map(read).collect::<Result<_, SearchError>>()?);
        let words = words::words(question);
        if words.len() > MOST_JUDGED {
            return Ok(candidates);
        }
        let subject = self.subject(words)?;
        let is_covered = candidates.by_words().iter().any(|passage| share(passage, &subject) >= LEAST_SHARE);
        Ok(if is_covered { candidates } else { Candidates::default() })
    }

    /// Returns every passage of a course.
    pub fn all(&self, course: &str) -> Result<Vec<Passage>, SearchError> {
        let course = TermQuery::new(Term::from_field_text(self.fields.course, course), IndexRecordOption::Basic);
        let mut addresses: Vec<DocAddress> = self.searcher.search(&course, &DocSetCollector)?.into_iter().collect();
        addresses.sort_unstable();
        addresses.into_iter().map(|address| self.passage(&self.searcher.doc(address)?, 0.0)).collect()
    }

    /// The different words of a question's subject. Numbers and signs of a formula count only where there is nothing else.
    fn subject(&self, mut words: Vec<(String, usize, usize)>) -> Result<Vec<Subject>, SearchError> {
        words.retain(|(word, ..)| words::weight(word) == Weight::Subject);
        let is_name = |(word, ..): &(String, usize, usize)| word.contains(char::is_alphabetic);
        if words.iter().any(is_name) {
            words.retain(is_name);
        }
        let mut subject: Vec<Subject> = Vec::new();
        for (word, ..) in words {
            let stems: Vec<String> =
                std::iter::once(word.as_str()).chain(alike(&word).iter().copied()).flat_map(words::stemmed).collect();
            if subject.iter().any(|known| known.stems == stems) {
                continue;
            }
            let mut among = 0;
            for stem in &stems {
                among = among.max(self.searcher.doc_freq(&Term::from_field_text(self.fields.body, stem))?);
            }
            subject.push(Subject { stems, rarity: rarity(among, self.searcher.num_docs()) });
        }
        Ok(subject)
    }

    /// The best chunks that fit one of the `needed` clauses; those `beside` them count, too, and are looked at in these alone:
    /// nearly every chunk has an `is` or a `the`.
    fn find(
        &self,
        asker: &Asker<'_>,
        needed: Vec<Clause>,
        beside: Vec<Clause>,
    ) -> Result<Vec<(f32, DocAddress)>, SearchError> {
        if needed.is_empty() {
            return Ok(Vec::new());
        }
        let mut clauses = beside;
        clauses.push((Occur::Must, Box::new(self.visible(asker))));
        clauses.push((Occur::Must, Box::new(BooleanQuery::new(needed))));
        Ok(self.searcher.search(&BooleanQuery::new(clauses), &TopDocs::with_limit(CANDIDATES).order_by_score())?)
    }

    /// Returns what the asker may see, without weight. In one clause, what all chunks fulfil is not looked at in each.
    fn visible(&self, asker: &Asker<'_>) -> ConstScoreQuery {
        let course = Term::from_field_text(self.fields.course, asker.course);
        let course = TermQuery::new(course, IndexRecordOption::Basic);
        let now = Term::from_field_i64(self.fields.from_ms, asker.now_ms);
        let released = RangeQuery::new(Bound::Unbounded, Bound::Included(now));
        let mut needed: Vec<Box<dyn Query>> = vec![Box::new(course), Box::new(released)];
        if let Some(among) = asker.among {
            let ids = among.iter().map(|id| Term::from_field_text(self.fields.material, id));
            needed.push(Box::new(TermSetQuery::new(ids)));
        }
        ConstScoreQuery::new(Box::new(BooleanQuery::intersection(needed)), 0.0)
    }

    fn wanted(&self, question: &str) -> Wanted {
        let mut words = words::words(question);
        if words.len() > MOST_WORDS {
            words.drain(MOST_WORDS / 2..words.len() - MOST_WORDS / 2);
        }
        let kinds: Vec<Weight> = words.iter().map(|(word, ..)| words::weight(word)).collect();
        let weights: Vec<f32> = kinds.iter().copied().map(boost).collect();
        // Out of what was asked, as the index made it: `½` is one word there, and folded it would be cut in two.
        let stem = |(_, start, end): &(String, usize, usize)| words::stem(&question[*start..*end]);
        let stems: Vec<String> = words.iter().map(stem).collect();
        let has_subject = kinds.contains(&Weight::Subject);
        let mut wanted = Wanted::default();
        for (at, (stem, weight)) in stems.iter().zip(&weights).enumerate() {
            if stems[..at].contains(stem) {
                continue;
            }
            let clauses = if kinds[at] == Weight::Subject { &mut wanted.subject } else { &mut wanted.beside };
            for (field, boost) in self.weighted_fields() {
                if has_subject && kinds[at] == Weight::Grammar && field == self.fields.around {
                    // `the` stands around nearly every chunk: it takes long to find, and counts for nothing.
                    continue;
                }
                let term = Term::from_field_text(field, stem);
                push(clauses, TermQuery::new(term, IndexRecordOption::WithFreqs), boost * weight);
                for other in alike(&words[at].0).iter().flat_map(|word| words::stemmed(word)) {
                    let term = Term::from_field_text(field, &other);
                    let boost = boost * weight * BOOSTS.alike;
                    push(clauses, TermQuery::new(term, IndexRecordOption::WithFreqs), boost);
                }
            }
        }
        for ((stems, weights), kinds) in stems.windows(2).zip(weights.windows(2)).zip(kinds.windows(2)) {
            if has_subject && !kinds.contains(&Weight::Subject) {
                // `what is` stands everywhere: it takes most of the time to find, and counts for nothing.
                continue;
            }
            let weight = weights[0].max(weights[1]) * weights[0].min(weights[1]).max(LEAST_OF_PHRASE);
            for (field, boost) in [(self.fields.title, BOOSTS.phrase_title), (self.fields.body, BOOSTS.phrase_body)] {
                let terms = stems.iter().map(|stem| Term::from_field_text(field, stem)).collect();
                push(&mut wanted.beside, PhraseQuery::new(terms), boost * weight);
            }
        }
        wanted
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

/// Returns how much it says that a passage has a word which stands in so many of all. A word that the course does not
/// use counts no more than a rare one: students have words of their own.
fn rarity(among: u64, all: u64) -> f32 {
    // A share of passages needs no more digits.
    #[allow(clippy::cast_precision_loss)]
    let (among, all) = (among as f32, all as f32);
    (1.0 + (all + 1.0) / (among + 0.5)).ln().min(MOST_RARE)
}

/// The share of a subject that a passage has.
fn share(passage: &Passage, subject: &[Subject]) -> f32 {
    let said = format!("{}\n{}\n{}", passage.material_title, passage.title, passage.text());
    let said: HashSet<String> = words::stemmed(&said).into_iter().collect();
    let all: f32 = subject.iter().map(|word| word.rarity).sum();
    let has = |word: &&Subject| word.stems.iter().any(|stem| said.contains(stem));
    let found: f32 = subject.iter().filter(has).map(|word| word.rarity).sum();
    if all > 0.0 { found / all } else { 1.0 }
}

fn boost(weight: Weight) -> f32 {
    match weight {
        Weight::Subject => 1.0,
        Weight::Task => BOOSTS.task,
        Weight::Grammar => BOOSTS.grammar,
    }
}

fn push(clauses: &mut Vec<Clause>, query: impl Query, boost: f32) {
    clauses.push((Occur::Should, Box::new(BoostQuery::new(Box::new(query), boost))));
}
