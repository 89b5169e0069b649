//! Chooses the passages for an answer: from the search, the page beside the chat, and the previous answer.

use lectern_client::v1;
use lectern_diagnosis::{ErrorHelp, explain_error};
use lectern_search::{Passage, Subject, stemmed};

use super::asker::{QuestionContext, is_open, task_text};
use super::course_texts::{is_material, is_syllabus};
use super::material_index::{Assignments, IndexingError, SearchResults, Searchable};
use super::open_work::OpenWork;
use super::semantic_ranker::Ranking;
use super::{hint_passages, intent, own_work, situation, task_parts};
use crate::request::MAX_EXCERPTS;

/// The open page and the previous answer each leave room in the prompt for a search result.
const MAX_CONTEXT_PASSAGES: usize = 2;
const MAX_SUGGESTIONS: usize = 2;
const MAX_CONTENTS: usize = 8;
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
    /// Headings to suggest if nothing answers the question.
    pub suggestions: Vec<String>,
    /// If the best passage only introduces its material, the headings that follow it.
    pub contents: Vec<String>,
    /// The syllabus's schedule, if it has one.
    pub schedule: Option<Passage>,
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
        // The test results say more about such a question than any page.
        if own_work::tests_asked_about(asked, asked.in_english(&asked.text)).is_some() {
            return Ok(Grounding::default());
        }

        let question = asked.latest_question();
        let mut found = search(course, asked, &question).await?;
        let mut passages = reading.map(|page| on_page(course, page, asked.in_english(&asked.text))).unwrap_or_default();
        let certain = if intent::wants_overview(&question, &asked.course) {
            passages.clear();
            overview(course, asked)
        } else if asked.questions().iter().all(|it| intent::lacks_subject(it)) {
            passages.clone()
        } else if let Some(material) = asked.materials.iter().find(|it| intent::wants_summary(&question, &it.title)) {
            summary(course, material)
        } else {
            under_heading(course, &question)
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
        let suggestions = if found.ranking.is_sure { Vec::new() } else { suggestions(course, &found.ranking) };
        let schedule = course
            .passages(|it| is_syllabus(&it.material) && !it.explains() && it.text().contains("\n|"))
            .into_iter()
            .next();
        let contents = found.ranking.passages.first().map(|best| contents_after(course, best)).unwrap_or_default();
        Ok(Grounding { found, passages, open_passages, suggestions, contents, schedule })
    }
}

/// Searches for the question. A search by its context gives the model something to read, but is never sure.
async fn search(
    course: &Searchable<'_>,
    asked: &QuestionContext,
    question: &str,
) -> Result<SearchResults, IndexingError> {
    let mut found = if let Some(task) = situation::needs_hint(asked).and_then(task_text) {
        search_for_hints(course, asked, task).await?
    } else {
        let queries = explain_error(question)
            .iter()
            .map(error_query)
            .chain([task_parts::without_reference(&asked.search_query())])
            .collect();
        let found = course.search(queries, assignments_to_search(asked)).await?;
        let has_context = asked.assignment.is_some() || !asked.history.is_empty();
        if !found.ranking.passages.is_empty() || !has_context {
            return Ok(found);
        }
        course.search(vec![asked.context_query()], assignments_to_search(asked)).await?
    };
    found.ranking.is_sure = false;
    found.ranking.subject = Subject::default();
    Ok(found)
}

/// Finds passages that help with a task. They come from the materials that it names, if there are any.
async fn search_for_hints(
    course: &Searchable<'_>,
    asked: &QuestionContext,
    task: String,
) -> Result<SearchResults, IndexingError> {
    let named: Vec<_> = asked.materials.iter().filter(|it| hint_passages::names_material(&task, &it.title)).collect();
    let sections = course.passages(|it| named.iter().any(|named| named.material_id == it.material) && it.explains());
    // A material's title says where to look, not what to look for.
    let subject = named.iter().fold(task.clone(), |text, material| text.replace(&material.title, ""));
    let passages = hint_passages::closest(&subject, sections);

    let mut found = course.search(vec![task], Assignments::Excluded).await?;
    if !passages.is_empty() {
        found.ranking = Ranking { passages, ..Ranking::default() };
    }
    Ok(found)
}

/// Returns the section that a question like "Explain: Sorting" names. Suggested questions have this form.
fn under_heading(course: &Searchable<'_>, question: &str) -> Vec<Passage> {
    let stems = stemmed(question);
    let Some((_, heading)) = stems.split_first().filter(|(verb, _)| *verb == "explain") else { return Vec::new() };
    let mut passages = course.passages(|it| is_material(&it.material) && stemmed(&it.title) == heading);
    passages.truncate(MAX_EXCERPTS as usize);
    passages
}

/// Returns the headings of the closest sections, or else of the first ones.
fn suggestions(course: &Searchable<'_>, ranking: &Ranking) -> Vec<String> {
    let is_section =
        |it: &Passage| is_material(&it.material) && it.explains() && !it.material_title.contains(&it.title);
    let mut sections: Vec<Passage> = ranking.passages.iter().filter(|it| is_section(it)).cloned().collect();
    if sections.is_empty() {
        sections = course.passages(|it| is_section(it) && it.section <= 3);
    }

    let mut headings: Vec<String> = sections.into_iter().map(|it| it.title).collect();
    headings.dedup();
    headings.truncate(MAX_SUGGESTIONS);
    headings
}

/// Returns a material's headings if `passage` is its introduction, and otherwise none.
fn contents_after(course: &Searchable<'_>, passage: &Passage) -> Vec<String> {
    if passage.section > 0 || !is_material(&passage.material) || !passage.material_title.contains(&passage.title) {
        return Vec::new();
    }

    let sections = course.passages(|it| it.material == passage.material && it.title != passage.title && it.explains());
    let mut headings: Vec<String> = sections.into_iter().map(|it| it.title).collect();
    headings.dedup();
    headings.truncate(MAX_CONTENTS);
    headings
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

/// Returns a material's own summary, if it has one, and then its start.
fn summary(course: &Searchable<'_>, material: &v1::Material) -> Vec<Passage> {
    let mut passages = course.passages(|it| it.material == material.material_id);
    passages.sort_by_key(|it| !it.title.to_lowercase().contains("summary"));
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
