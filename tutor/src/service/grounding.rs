//! Chooses the passages for an answer: from the search, the page beside the chat, and the previous answer.

use lectern_client::v1;
use lectern_diagnosis::{ErrorHelp, explain_error};
use lectern_search::{Passage, Subject};

use super::asker::{QuestionContext, is_open};
use super::course_texts::is_syllabus;
use super::intent;
use super::material_index::{Assignments, IndexingError, SearchResults, Searchable};
use super::open_work::OpenWork;
use super::semantic_ranker::Ranking;
use crate::request::MAX_EXCERPTS;

/// The open page and the previous answer each leave room in the prompt for a search result.
const MAX_CONTEXT_PASSAGES: usize = 2;
/// Words in the heading of the part of a syllabus that says what the course is about.
const OVERVIEW_HEADINGS: [&str; 7] = ["about", "aim", "description", "goal", "objective", "outcome", "overview"];

/// The passages for one answer.
#[derive(Debug, Default)]
pub(super) struct Grounding {
    /// What is quoted if no model answers.
    pub found: SearchResults,
    /// What the model reads. It never includes the text of an open assignment.
    pub passages: Vec<Passage>,
    /// How many of the first `passages` are on the page that the student is reading.
    pub open_passages: usize,
}

impl Grounding {
    pub async fn find(
        course: &Searchable<'_>,
        asked: &QuestionContext,
        reading: Option<&v1::OpenPage>,
        work: &OpenWork,
    ) -> Result<Grounding, IndexingError> {
        if asked.says(intent::is_small_talk) {
            return Ok(Grounding::default());
        }
        let queries = explain_error(&asked.text).iter().map(error_query).chain(asked.search_queries()).collect();
        let mut found = course.search(queries, assignments_to_search(asked)).await?;
        let mut passages = reading.map(|page| on_page(course, page, asked.in_english(&asked.text))).unwrap_or_default();
        let certain = if asked.says(|text| intent::wants_overview(text, &asked.course)) {
            passages.clear();
            overview(course, asked)
        } else if asked.history.is_empty() && asked.says(intent::lacks_subject) {
            passages.clone()
        } else {
            Vec::new()
        };
        if !certain.is_empty() {
            found.ranking = Ranking { passages: certain, is_sure: true, ..Ranking::default() };
        }
        let is_cited = |citation: &v1::Citation| course.passages(|it| it.hash == citation.hash).pop();
        let kept: Vec<Passage> = asked.cited.iter().filter_map(is_cited).take(MAX_CONTEXT_PASSAGES).collect();
        let mut others: Vec<Passage> = found.ranking.passages.iter().filter(|it| !work.contains(it)).cloned().collect();
        let at = if asked.says(intent::is_follow_up) || asked.says(intent::wants_quiz) {
            0
        } else {
            others.len().min(MAX_CONTEXT_PASSAGES)
        };
        others.splice(at..at, kept);
        let open_passages = passages.len();
        for passage in others {
            if passages.len() < MAX_EXCERPTS as usize && passages.iter().all(|it| it.hash != passage.hash) {
                passages.push(passage);
            }
        }
        Ok(Grounding { found, passages, open_passages })
    }
}

/// Returns the passages of a page that share most with the question.
fn on_page(course: &Searchable<'_>, open: &v1::OpenPage, question: &str) -> Vec<Passage> {
    let mut passages = course.passages(|it| {
        it.material == open.material_id && it.parts.iter().any(|part| open.page == 0 || part.page == open.page)
    });
    let subject = Subject::of(question);
    passages.sort_by(|a, b| subject.coverage(&b.text()).total_cmp(&subject.coverage(&a.text())));
    passages.truncate(if intent::lacks_subject(question) { MAX_EXCERPTS as usize } else { MAX_CONTEXT_PASSAGES });
    passages
}

/// Returns the start of the syllabus, with its aims first. Without a syllabus, returns the start of the first material.
fn overview(course: &Searchable<'_>, asked: &QuestionContext) -> Vec<Passage> {
    let mut passages = course.passages(|it| is_syllabus(&it.material));
    if let Some(first) = asked.materials.first().filter(|_| passages.is_empty()) {
        passages = course.passages(|it| it.material == first.material_id);
    }
    passages.sort_by_key(|it| !OVERVIEW_HEADINGS.iter().any(|word| it.title.to_lowercase().contains(word)));
    passages.truncate(MAX_EXCERPTS as usize);
    passages
}

/// Returns the search query for an error, using terms that describe its cause. If the student gave only the error's
/// name, the name is included too. A full error message is left out, because it would match any traceback in the
/// course.
fn error_query(help: &ErrorHelp) -> String {
    if is_pasted(help) { help.search_terms.into() } else { format!("{} {}", help.error, help.search_terms) }
}

/// Returns true if the student gave an error's message, and not only its name.
pub(super) fn is_pasted(help: &ErrorHelp) -> bool {
    help.error.contains(": ")
}

fn assignments_to_search(asked: &QuestionContext) -> Assignments {
    if asked.assignment.as_ref().is_some_and(is_open) {
        Assignments::Excluded
    } else if asked.is_about_assignments() {
        Assignments::Included
    } else {
        Assignments::AsFallback
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pasted_error_is_searched_by_cause() {
        let query = |text: &str| error_query(&explain_error(text).expect("an error"));
        let recursion = query("Traceback (most recent call last):\nRecursionError: maximum recursion depth exceeded");
        assert!(recursion.contains("recursion") && !recursion.contains("Traceback"), "{recursion}");
        let operand = query("TypeError: unsupported operand type(s) for //: 'str' and 'int'");
        assert_ne!(operand, query("TypeError: unsupported operand type(s) for +: 'NoneType' and 'int'"));
        assert!(query("what is a KeyError").contains("KeyError"));
    }
}
