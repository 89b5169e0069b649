//! Builds and runs catalogue queries.

use std::ops::Bound;

use tantivy::query::{
    Bm25StatisticsProvider, BooleanQuery, BoostQuery, ConstScoreQuery, InvertedIndexRangeQuery, Occur, PhraseQuery,
    Query, RangeQuery, TermQuery, TermSetQuery,
};
use tantivy::schema::{Field, IndexRecordOption, Value};
use tantivy::{Searcher, TantivyDocument, Term};

use super::best::{BestCollector, Scored};
use super::excerpt;
use super::schema::{COURSE, Fields};
use super::terms::{SearchTerm, parse_query};
use crate::error::SearchError;

/// The weight of a match in the title, relative to a match in the text.
const TITLE_BOOST: f32 = 2.0;
/// The score of a prefix match.
const PREFIX_SCORE: f32 = 0.1;

/// The user who is searching, and the courses and item kinds to search.
#[derive(Clone, Copy, Debug)]
pub struct SearchScope<'a> {
    /// The user's id.
    pub user: &'a str,
    /// The ids of the courses where the user is staff.
    pub staff_of: &'a [String],
    /// The ids of the user's other courses.
    pub member_of: &'a [String],
    /// The current time in Unix milliseconds, which determines whether an item is released.
    pub now_ms: i64,
    /// The item kinds to search. If empty, all kinds are searched.
    pub kinds: &'a [&'static str],
}

/// A span of text in an excerpt.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part {
    /// The text, with whitespace collapsed.
    pub text: String,
    /// True if this span matches a search term.
    pub hit: bool,
}

/// A passage that matches a search.
#[derive(Clone, Debug, PartialEq)]
pub struct Hit {
    /// The course's id.
    pub course: String,
    /// See [`super::Item::key`].
    pub key: String,
    /// See [`super::Item::stamp`].
    pub stamp: String,
    /// See [`super::Item::text_stamp`].
    pub text_stamp: String,
    /// The passage's page number, or 0 if the hit is on the title alone.
    pub page: u32,
    /// The text around the match. Empty if only the title matched.
    pub excerpt: Vec<Part>,
    /// The relevance score. It is only comparable with other scores from the same search.
    pub score: f32,
}

/// An iterator over search hits, best first. It loads each passage on demand, because most passages are never shown.
pub struct Hits {
    searcher: Searcher,
    fields: Fields,
    search_terms: Vec<SearchTerm>,
    remaining: std::vec::IntoIter<Scored>,
}

impl Hits {
    pub(super) fn new(
        searcher: Searcher,
        fields: Fields,
        scope: &SearchScope<'_>,
        input: &str,
    ) -> Result<Self, SearchError> {
        let search_terms = parse_query(input);
        let mut found = Vec::new();
        if !search_terms.is_empty() {
            let query = query(&fields, scope, &search_terms);
            found = searcher.search_with_statistics_provider(&query, &BestCollector, &ConstantStatistics)?;
        }
        Ok(Self { searcher, fields, search_terms, remaining: found.into_iter() })
    }

    fn read(&self, passage: &Scored) -> Result<Hit, SearchError> {
        let document: TantivyDocument = self.searcher.doc(passage.address)?;
        let text = |field: Field| document.get_first(field).and_then(|value| value.as_str()).unwrap_or_default();
        let page = document.get_first(self.fields.page).and_then(|value| value.as_u64()).unwrap_or_default();
        let is_match = |stem: &str, word: &str| self.search_terms.iter().any(|term| term.matches(stem, word));
        Ok(Hit {
            course: text(self.fields.course).to_owned(),
            key: text(self.fields.key).to_owned(),
            stamp: text(self.fields.stamp).to_owned(),
            text_stamp: text(self.fields.text_stamp).to_owned(),
            page: u32::try_from(page).unwrap_or(u32::MAX),
            excerpt: excerpt::around(text(self.fields.body), is_match),
            score: passage.score,
        })
    }
}

impl Iterator for Hits {
    type Item = Result<Hit, SearchError>;

    fn next(&mut self) -> Option<Self::Item> {
        let passage = self.remaining.next()?;
        Some(self.read(&passage))
    }
}

/// Constant BM25 statistics, so that ranking doesn't depend on how common a word is in the index. Otherwise the order
/// of results would leak information about texts that the user may not see.
struct ConstantStatistics;

impl Bm25StatisticsProvider for ConstantStatistics {
    fn total_num_tokens(&self, _field: Field) -> tantivy::Result<u64> {
        Ok(100_000_000)
    }

    fn total_num_docs(&self) -> tantivy::Result<u64> {
        Ok(1_000_000)
    }

    fn doc_freq(&self, _term: &Term) -> tantivy::Result<u64> {
        Ok(1_000)
    }
}

type Clause = (Occur, Box<dyn Query>);

fn query(fields: &Fields, scope: &SearchScope<'_>, search_terms: &[SearchTerm]) -> BooleanQuery {
    let mut clauses: Vec<Clause> = vec![(Occur::Must, unscored(visibility_query(fields, scope)))];
    if !scope.kinds.is_empty() {
        let kinds = scope.kinds.iter().map(|kind| Term::from_field_text(fields.kind, kind));
        clauses.push((Occur::Must, unscored(Box::new(TermSetQuery::new(kinds)))));
    }
    clauses.extend(search_terms.iter().map(|term| {
        let query = match term {
            SearchTerm::Word { stem, prefix } => word_query(fields, stem, prefix.as_deref()),
            SearchTerm::Phrase(words) => phrase_query(fields, words),
        };
        (Occur::Must, query)
    }));
    BooleanQuery::new(clauses)
}

/// Builds a query for the documents that the user may see, based on each document's visibility at indexing time.
fn visibility_query(fields: &Fields, scope: &SearchScope<'_>) -> Box<dyn Query> {
    let courses = |ids: &[String]| -> Box<dyn Query> {
        Box::new(TermSetQuery::new(ids.iter().map(|id| Term::from_field_text(fields.course, id))))
    };
    let visible_to = |by: &str| -> Box<dyn Query> {
        Box::new(TermQuery::new(Term::from_field_text(fields.visible_to, by), IndexRecordOption::Basic))
    };
    let now = Term::from_field_i64(fields.from_ms, scope.now_ms);
    let released: Box<dyn Query> = Box::new(RangeQuery::new(Bound::Unbounded, Bound::Included(now)));
    let by_course = BooleanQuery::new(vec![(Occur::Must, visible_to(COURSE)), (Occur::Must, released)]);
    let own = BooleanQuery::new(vec![(Occur::Should, Box::new(by_course)), (Occur::Should, visible_to(scope.user))]);
    let as_member = vec![(Occur::Must, courses(scope.member_of)), (Occur::Must, Box::new(own) as Box<dyn Query>)];
    Box::new(BooleanQuery::new(vec![
        (Occur::Should, courses(scope.staff_of)),
        (Occur::Should, Box::new(BooleanQuery::new(as_member))),
    ]))
}

/// Builds a query for one word in the title or text. If `prefix` is given, any word that starts with it also matches.
fn word_query(fields: &Fields, stem: &str, prefix: Option<&str>) -> Box<dyn Query> {
    let term = |field, boost| -> Clause {
        let term = TermQuery::new(Term::from_field_text(field, stem), IndexRecordOption::WithFreqs);
        (Occur::Should, Box::new(BoostQuery::new(Box::new(term), boost)))
    };
    let mut alternatives = vec![term(fields.title, TITLE_BOOST), term(fields.body, 1.0)];
    if let Some(prefix) = prefix {
        // Don't limit how many words the prefix expands to. With a limit, a user could post words with this prefix
        // until the limit is reached, and so discover words in other users' texts.
        let from = Bound::Included(Term::from_field_text(fields.plain, prefix));
        let to = Bound::Excluded(Term::from_field_text(fields.plain, &format!("{prefix}{}", char::MAX)));
        let prefix_query = InvertedIndexRangeQuery::new(from, to);
        alternatives.push((Occur::Should, Box::new(ConstScoreQuery::new(Box::new(prefix_query), PREFIX_SCORE))));
    }
    Box::new(BooleanQuery::new(alternatives))
}

fn phrase_query(fields: &Fields, words: &[String]) -> Box<dyn Query> {
    let mut terms: Vec<Term> = words.iter().map(|word| Term::from_field_text(fields.plain, word)).collect();
    match terms.len() {
        1 => Box::new(TermQuery::new(terms.remove(0), IndexRecordOption::WithFreqs)),
        _ => Box::new(PhraseQuery::new(terms)),
    }
}

fn unscored(query: Box<dyn Query>) -> Box<dyn Query> {
    Box::new(ConstScoreQuery::new(query, 0.0))
}
