//! Finds the part of an assignment's task that a question is about.

use lectern_client::v1;
use lectern_search::{Page, Subject, stemmed, subject_stems};

use super::context::{QuestionContext, is_open};
use super::intent::has_phrase;
use super::named_work;
use super::situation::WORK_WORDS;
use crate::model::budget::truncate;
use crate::passages::extract::Outline;
use crate::passages::quotation::TextFormat;
use crate::passages::sections::split_markdown;

/// A part is about a question if it has this fraction of the question's subject.
const MIN_COVERAGE: f32 = 0.5;
/// The most that a student is shown of one part.
const SHOWN_BYTES: usize = 900;
const LINE_BYTES: usize = 240;
const BYTES_PER_WORD: usize = 6;

/// Returns the part of a task that a question is about: of the assignment that it means, or else of the only open one
/// that fits a question like "how do I start the sorting problem?".
pub(crate) fn find<'a>(asked: &'a QuestionContext, question: &str) -> Option<(&'a v1::Assignment, String)> {
    let rest = named_work::without_name(asked, question);
    let matching = |assignment: &'a v1::Assignment| Some((assignment, part_about(assignment, &rest, SHOWN_BYTES)?));
    if let Some(meant) = named_work::meant(asked, question) {
        return matching(meant);
    }
    if !mentions_work(question) {
        return None;
    }

    let mut found = asked.assignments.iter().filter(|it| is_open(it)).filter_map(matching);
    found.next().filter(|_| found.next().is_none())
}

/// Returns true if a question has a word like "task" or "exercise".
pub(crate) fn mentions_work(question: &str) -> bool {
    has_phrase(question, &WORK_WORDS.replace(' ', ","))
}

/// Returns the sentence of a part of a task that has the most of a question's subject.
pub(crate) fn best_line(part: &str, subject: &Subject) -> String {
    Outline::of_text(part, TextFormat::Markdown).best_line(LINE_BYTES, |text| subject.coverage(text))
}

/// Returns a task's title and text. Of a text that exceeds `max_bytes`, returns the part that is closest to `about`.
pub(crate) fn opening(assignment: &v1::Assignment, about: &str, max_bytes: usize) -> String {
    let Some(settings) = &assignment.settings else { return String::new() };
    let whole = settings.description.trim();
    let part = closest(whole, about, max_bytes).filter(|(coverage, _)| whole.len() > max_bytes && *coverage > 0.0);
    format!("{}\n{}", settings.title, part.as_ref().map_or(truncate(whole, max_bytes).0, |(_, text)| text))
}

/// Returns what a later question needs of a task that was too long for its [`opening`].
pub(crate) fn addition(assignment: &v1::Assignment, question: &str, max_bytes: usize) -> Option<String> {
    let settings = assignment.settings.as_ref().filter(|it| it.description.trim().len() > max_bytes)?;
    Some(format!("{}\n{}", settings.title, part_about(assignment, question, max_bytes)?))
}

fn part_about(assignment: &v1::Assignment, question: &str, max_bytes: usize) -> Option<String> {
    let (coverage, text) = closest(assignment.settings.as_ref()?.description.trim(), question, max_bytes)?;
    (coverage >= MIN_COVERAGE).then_some(text)
}

/// Returns the first section with the most of a question's subject, shortened to about `max_bytes`, and how much it has.
fn closest(task: &str, question: &str, max_bytes: usize) -> Option<(f32, String)> {
    let generic = stemmed(WORK_WORDS);
    let mut subject = subject_stems(question);
    subject.retain(|stem| !generic.contains(stem));
    let coverage = |text: &str| {
        let stems = stemmed(text);
        let found: f32 = subject.iter().filter(|stem| stems.contains(stem)).map(|_| 1.0).sum();
        found / subject.iter().map(|_| 1.0).sum::<f32>().max(1.0)
    };

    let sections = split_markdown("", &[Page { number: 0, text: task.into() }]);
    let rated = sections.iter().flat_map(|it| &it.pages).map(|page| (coverage(&page.text), page.text.trim()));
    let (best, text) = rated.rev().max_by(|a, b| a.0.total_cmp(&b.0))?;
    if text.len() <= max_bytes {
        return Some((best, text.into()));
    }

    let outline = Outline::of_text(text, TextFormat::Markdown);
    Some((best, outline.markdown(&outline.around_best(max_bytes / BYTES_PER_WORD, coverage))))
}

/// Returns true if `task` names a material, by its title or by a numbered short title such as "Chapter 2".
pub(crate) fn names_material(task: &str, title: &str) -> bool {
    let task = stemmed(task);
    let short_title = title.split_once(':').map(|(start, _)| start).filter(|it| it.contains(char::is_numeric));

    // A title of one word is also an ordinary word.
    let mut names = std::iter::once(title).chain(short_title).map(stemmed).filter(|name| name.len() > 1);
    names.any(|name| task.windows(name.len()).any(|words| words == name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_task_is_cut_to_the_part_in_question() {
        let description = "Read on.\n\n## Stamps\n\nWeigh a parcel.\n\n## Coins\n\nGive change.".into();
        let settings = v1::AssignmentSettings { title: "Sheet".into(), description, ..Default::default() };
        let sheet = v1::Assignment { settings: Some(settings), ..Default::default() };

        assert!(opening(&sheet, "coins", 100).contains("Stamps"));
        assert_eq!(opening(&sheet, "coins", 40), "Sheet\n## Coins\n\nGive change.");
        assert_eq!(addition(&sheet, "and the parcel?", 40).unwrap(), "Sheet\n## Stamps\n\nWeigh a parcel.");
        assert_eq!([addition(&sheet, "next hint", 40), addition(&sheet, "parcel", 100)], [None, None]);
    }

    #[test]
    fn recognises_named_materials() {
        let task = "Read *Chapter 2* and the style guide. Trees are hard.";
        for (title, is_named) in
            [("Chapter 2: Heaps", true), ("Style guide", true), ("Chapter 21: Tries", false), ("Trees", false)]
        {
            assert_eq!(names_material(task, title), is_named, "{title}");
        }
    }
}
