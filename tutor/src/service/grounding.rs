//! Chooses the passages for an answer: from the search, the page beside the chat, and the previous answer.

use std::collections::HashSet;

use lectern_client::v1;
use lectern_diagnosis::explain_error;
use lectern_search::{Passage, Subject, stemmed};

use crate::passages::course_texts::{assignment_id, is_material, is_syllabus};
use crate::passages::material_index::{Assignments, IndexingError, SearchResults, Searchable};
use crate::passages::semantic_ranker::Ranking;
use crate::rules::context::{self, QuestionContext, is_open};
use crate::rules::offer::Pick;
use crate::rules::open_work::OpenWork;
use crate::rules::{failed_test, intent, own_work, situation, task_text};

/// The most passages that the model reads for one question.
const MAX_PASSAGES: usize = 3;
/// A passage of the open page is about a question if it has this fraction of the question's subject.
const MIN_PAGE_COVERAGE: f32 = 0.5;
const MAX_SUGGESTIONS: usize = 2;
const MAX_CONTENTS: usize = 8;
/// Words in the heading of the part of a syllabus that says what the course is about.
const OVERVIEW_HEADINGS: [&str; 7] = ["about", "aim", "description", "goal", "objective", "outcome", "overview"];

/// The passages for one answer.
#[derive(Debug, Default)]
pub(super) struct Grounding {
    /// The search results.
    pub found: SearchResults,
    /// The passages that the model reads, best first. They never include the text of an open assignment.
    pub passages: Vec<Passage>,
    /// The passages that earlier answers cite, if the student may still read them.
    pub cited: Vec<Passage>,
    /// Headings to suggest if the search finds nothing.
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
        let is_cited =
            |it: &Passage| asked.earlier_facts.iter().flat_map(|it| &it.citations).any(|c| c.hash == it.hash);
        let cited = course.passages(|it| is_cited(it) && !work.contains(it));
        // The test results say more about a question on them than any page.
        let needs_no_page = asked.says(intent::is_small_talk)
            || failed_test::diagnosis(asked).is_some()
            || own_work::tests_asked_about(asked, asked.in_english(&asked.text)).is_some();
        if needs_no_page && asked.pick.is_none() {
            return Ok(Grounding { cited, ..Grounding::default() });
        }

        let question = asked.latest_question();
        let mut found = search(course, asked, &question).await?;
        let mut on_page = reading.map_or_default(|page| on_page(course, page, &question));
        let certain = if let Some(Pick::Section(hash)) = &asked.pick {
            course.passages(|it| it.hash == *hash)
        } else if intent::wants_overview(&question, &asked.course) {
            on_page.clear();
            overview(course, asked)
        } else if asked.questions().iter().all(|it| intent::lacks_subject(it)) {
            on_page.clone()
        } else if let Some(material) = asked.materials.iter().find(|it| intent::wants_summary(&question, &it.title)) {
            summary(course, material)
        } else {
            under_heading(course, asked, &question)
        };
        if !certain.is_empty() {
            found.ranking = Ranking { passages: certain, is_sure: true, ..Ranking::default() };
        }

        let passages = kept_sources(asked, &cited).unwrap_or_else(|| for_model(asked, &found.ranking, &on_page, work));
        let suggestions = if found.ranking.passages.is_empty() { suggestions(course) } else { Vec::new() };
        let schedule = course
            .passages(|it| is_syllabus(&it.material) && !it.explains() && it.text().contains("\n|"))
            .into_iter()
            .next();
        let contents = found.ranking.passages.first().map_or_default(|best| contents_after(course, best));
        Ok(Grounding { found, passages, cited, suggestions, contents, schedule })
    }

    /// Looks up a passage that the model may read.
    pub fn passage(&self, hash: &str) -> Option<&Passage> {
        self.cited.iter().chain(&self.passages).find(|it| it.hash == hash)
    }
}

/// Returns the sources of the model's last answer, if the student only wants that answer in other words.
fn kept_sources(asked: &QuestionContext, cited: &[Passage]) -> Option<Vec<Passage>> {
    let last = asked.earlier_facts.last()?;
    if last.model.is_empty() || !asked.says(intent::only_restyles) {
        return None;
    }
    Some(last.citations.iter().filter_map(|source| cited.iter().find(|it| it.hash == source.hash)).cloned().collect())
}

/// Returns the passages for the model. The open page comes before all results but a certain one.
fn for_model(asked: &QuestionContext, ranking: &Ranking, on_page: &[Passage], work: &OpenWork) -> Vec<Passage> {
    let (certain, others) = ranking.passages.split_at(ranking.passages.len().min(ranking.is_sure.into()));
    let mut seen = HashSet::new();
    let passages = certain.iter().chain(on_page).chain(others).filter(|it| !work.contains(it) && seen.insert(&it.hash));

    // The prompt of a follow-up still has the passages of the question before it.
    let is_follow_up = !asked.history.is_empty() && asked.says(intent::is_follow_up) && !asked.wants_more();
    passages.take(if is_follow_up { 1 } else { MAX_PASSAGES }).cloned().collect()
}

/// Searches for the question, or for hints on the task if the student is stuck.
async fn search(
    course: &Searchable<'_>,
    asked: &QuestionContext,
    question: &str,
) -> Result<SearchResults, IndexingError> {
    if let Some(task) = situation::needs_hint(asked).and_then(context::task_text) {
        let mut found = search_for_hints(course, asked, task).await?;
        found.ranking.is_sure = false;
        found.ranking.subject = Subject::default();
        return Ok(found);
    }

    // The rest of a traceback would match any other traceback in the course.
    let queries = explain_error(question).map(|help| help.error).into_iter().chain([asked.search_query()]).collect();
    let mut found = course.search(queries, assignments_to_search(asked)).await?;
    // In a chat about an assignment, "the output" is that of its program, and not the subject of a lecture.
    if asked.assignment.as_ref().is_some_and(is_open)
        && intent::points_at_task(question)
        && explain_error(question).is_none()
        && found.ranking.passages.first().is_some_and(|best| is_material(&best.material))
    {
        found.ranking.is_sure = false;
    }
    Ok(found)
}

/// Finds passages that help with a task. They come from the materials that it names, if there are any.
async fn search_for_hints(
    course: &Searchable<'_>,
    asked: &QuestionContext,
    task: String,
) -> Result<SearchResults, IndexingError> {
    let named: Vec<_> = asked.materials.iter().filter(|it| task_text::names_material(&task, &it.title)).collect();
    if named.is_empty() {
        return course.search(vec![task], Assignments::Excluded).await;
    }

    // A material's title says where to look, not what to look for. The examples of a task are mostly numbers.
    let subject = named.iter().fold(task, |text, material| text.replace(&material.title, ""));
    let prose: String = subject.split("```").step_by(2).collect();
    // Everyday words like "read" match all over a course, so what the task writes as code comes first, except for files.
    let code: Vec<&str> = prose.split('`').skip(1).step_by(2).filter(|span| !span.contains('.')).collect();
    let queries = vec![code.join(" "), prose.clone()];
    course.search_in(queries, vec![named.iter().map(|it| it.material_id.clone()).collect()]).await
}

/// Returns the section that a question like "Explain: Sorting" names. Suggested questions have this form.
fn under_heading(course: &Searchable<'_>, asked: &QuestionContext, question: &str) -> Vec<Passage> {
    let stems = stemmed(question);
    let Some((_, heading)) = stems.split_first().filter(|(verb, _)| *verb == "explain") else { return Vec::new() };
    let mut passages = course.passages(|it| assignment_id(&it.material).is_none() && stemmed(&it.title) == heading);
    // Several sections can have the heading, and a section several passages. The one that was offered comes first.
    passages.sort_by_key(|it| asked.cited.iter().position(|cited| cited.hash == it.hash).unwrap_or(usize::MAX));
    passages.truncate(MAX_PASSAGES);
    passages
}

/// Returns the headings of the course's first sections.
fn suggestions(course: &Searchable<'_>) -> Vec<String> {
    let is_section =
        |it: &Passage| is_material(&it.material) && it.explains() && !it.material_title.contains(&it.title);
    let sections = course.passages(|it| is_section(it) && it.section <= 3);

    let mut headings: Vec<String> = sections.into_iter().map(|it| it.title).collect();
    headings.dedup();
    headings.truncate(MAX_SUGGESTIONS);
    headings
}

/// Returns a material's headings if `passage` is its introduction, and otherwise none.
fn contents_after(course: &Searchable<'_>, passage: &Passage) -> Vec<String> {
    if passage.section > 1 || !is_material(&passage.material) {
        return Vec::new();
    }

    let all = course.passages(|it| it.material == passage.material);
    let is_introduction = if has_preamble(&all) {
        passage.section == 1
    } else {
        passage.section == 0 && passage.material_title.contains(&passage.title)
    };
    if !is_introduction {
        return Vec::new();
    }

    let sections =
        all.into_iter().filter(|it| it.section > passage.section && it.title != passage.title && it.explains());
    let mut headings: Vec<String> = sections.map(|it| it.title).collect();
    headings.dedup();
    headings.truncate(MAX_CONTENTS);
    headings
}

/// Returns the passages of a page that share most with the question.
fn on_page(course: &Searchable<'_>, open: &v1::OpenPage, question: &str) -> Vec<Passage> {
    let mut passages = course.passages(|it| it.material == open.material_id);
    if intent::lacks_subject(question) {
        passages = from_title(passages);
    }
    passages.retain(|it| it.parts.iter().any(|part| open.page == 0 || part.page == open.page));

    let subject = Subject::of(question);
    passages.sort_by(|a, b| subject.coverage(&b.text()).total_cmp(&subject.coverage(&a.text())));
    passages.retain(|it| intent::lacks_subject(question) || subject.coverage(&it.text()) >= MIN_PAGE_COVERAGE);
    passages.truncate(MAX_PASSAGES);
    passages
}

/// Returns the start of the syllabus, with its aims first. Without a syllabus, returns the start of the first material.
fn overview(course: &Searchable<'_>, asked: &QuestionContext) -> Vec<Passage> {
    let mut passages = course.passages(|it| is_syllabus(&it.material));
    if let Some(first) = asked.materials.first().filter(|_| passages.is_empty()) {
        passages = from_title(course.passages(|it| it.material == first.material_id));
    }
    passages.sort_by_key(|it| !OVERVIEW_HEADINGS.iter().any(|word| it.title.to_lowercase().contains(word)));
    passages.truncate(MAX_PASSAGES);
    passages
}

/// Returns a material's own summary, if it has one, and then its start.
fn summary(course: &Searchable<'_>, material: &v1::Material) -> Vec<Passage> {
    let mut passages = from_title(course.passages(|it| it.material == material.material_id));
    passages.sort_by_key(|it| !it.title.to_lowercase().contains("summary"));
    passages.truncate(MAX_PASSAGES);
    passages
}

/// Leaves out what stands above a material's title, such as an advertisement or a notebook's setup.
fn from_title(mut passages: Vec<Passage>) -> Vec<Passage> {
    if has_preamble(&passages) {
        passages.retain(|it| it.section > 0);
    }
    passages
}

/// Returns true if a material has text above its title. The title is its first heading, if that names the material or
/// is the only one of the top level.
fn has_preamble(passages: &[Passage]) -> bool {
    let sections: Vec<&Passage> = passages.chunk_by(|a, b| a.section == b.section).map(|section| &section[0]).collect();
    let [above, title, rest @ ..] = sections.as_slice() else { return false };

    let is_only_title = starts_top_level(title) && !rest.iter().any(|it| starts_top_level(it));
    above.section == 0 && (is_only_title || title.title == title.material_title)
}

fn starts_top_level(passage: &Passage) -> bool {
    passage.text().starts_with("# ")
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
    use crate::fixture::passage;

    /// The search may find other passages by then, or the student may have opened a page.
    #[test]
    fn reworded_answer_keeps_its_sources() {
        let cited = ["a", "b", "c"].map(|hash| Passage { hash: hash.into(), ..passage(1, "It repeats.") });
        let citations = ["c", "a", "withdrawn"].map(|hash| v1::Citation { hash: hash.into(), ..Default::default() });
        let last = v1::TutorAnswer { model: "m".into(), citations: citations.into(), ..Default::default() };
        let mut asked = QuestionContext { earlier_facts: vec![last], ..QuestionContext::default() };

        asked.text = "Simpler, please.".into();
        assert_eq!(kept_sources(&asked, &cited), Some(vec![cited[2].clone(), cited[0].clone()]));
        for text in ["next hint", "what is a tuple?", "Go deeper.\n\nWhat is 2 + 2?"] {
            asked.text = text.into();
            assert_eq!(kept_sources(&asked, &cited), None, "{text}");
        }
    }

    #[test]
    fn summary_starts_at_the_title() {
        for (texts, first) in [
            (["Buy the book.", "# Loops\n\nThey repeat.", "## While\n\nIt tests."], 1),
            (["Loops repeat.", "## For\n\nIt counts.", "## While\n\nIt tests."], 0),
            (["Loops repeat.", "# For\n\nIt counts.", "# While\n\nIt tests."], 0),
        ] {
            let passages = (0..).zip(texts).map(|(section, text)| Passage { section, ..passage(1, text) }).collect();
            assert_eq!(from_title(passages)[0].section, first, "{texts:?}");
        }
    }
}
