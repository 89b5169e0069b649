//! Ranks candidate passages and selects the results.

use crate::passage::Passage;

/// The maximum number of results from one section. Results spread over three sections are more useful than five
/// adjacent passages from one section.
const MAX_PER_SECTION: usize = 2;

/// The score multiplier for overview sections. A summary mentions every term but explains none.
const OVERVIEW_FACTOR: f32 = 0.7;

/// A passage of this many bytes is long enough to explain something. Shorter passages match easily but say little, so
/// their score is scaled down. The multiplier is never below `MIN_LENGTH_FACTOR`.
const FULL_SCORE_BYTES: f32 = 180.0;
const MIN_LENGTH_FACTOR: f32 = 0.5;

/// Titles of sections that summarize other sections. Sorted for binary search.
const OVERVIEW_TITLES: &[&str] = &[
    "bibliography",
    "chapter summary",
    "contents",
    "exercises",
    "glossary",
    "index",
    "introduction",
    "key terms",
    "learning objectives",
    "outline",
    "plan",
    "preface",
    "questions for yourself",
    "references",
    "review questions",
    "schedule",
    "summary",
    "table of contents",
];

/// Returns a candidate's keyword score, reduced if the passage is short.
pub(crate) fn keyword_score(passage: &Passage) -> f32 {
    passage.score * length_factor(passage)
}

/// Returns the score multiplier for a passage's section, which is lower for overviews.
pub(crate) fn section_factor(passage: &Passage) -> f32 {
    if is_overview(&passage.title) { OVERVIEW_FACTOR } else { 1.0 }
}

/// Returns the `limit` highest-scoring candidates, best first, with at most `MAX_PER_SECTION` from any section.
pub(crate) fn select_best(mut candidates: Vec<Passage>, limit: usize) -> Vec<Passage> {
    candidates.sort_by(|a, b| {
        let position = |p: &Passage| (p.material.clone(), p.ordinal);
        b.score.total_cmp(&a.score).then_with(|| position(a).cmp(&position(b)))
    });
    let mut selected: Vec<Passage> = Vec::new();
    for passage in candidates {
        let same_section = |other: &&Passage| other.material == passage.material && other.section == passage.section;
        if selected.len() < limit && selected.iter().filter(same_section).count() < MAX_PER_SECTION {
            selected.push(passage);
        }
    }
    selected
}

fn length_factor(passage: &Passage) -> f32 {
    // Chunks are short, so the cast loses no precision.
    #[allow(clippy::cast_precision_loss)]
    let bytes = passage.parts.iter().map(|part| part.text.len()).sum::<usize>() as f32;
    MIN_LENGTH_FACTOR + (1.0 - MIN_LENGTH_FACTOR) * (bytes / FULL_SCORE_BYTES).min(1.0)
}

/// Returns a section's own heading, without the document's title before it or a forum question's details after it.
pub(crate) fn heading(title: &str) -> &str {
    let title = title.split_once(" – ").map_or(title, |(start, _)| start);
    title.rsplit_once(": ").map_or(title, |(_, end)| end).trim()
}

/// Returns true if a passage's section poses questions instead of answering them.
pub(crate) fn is_exercises(passage: &Passage) -> bool {
    let title = passage.title.to_lowercase();
    is_overview(&title) && (title.contains("questions") || title.contains("exercises"))
}

pub(crate) fn is_overview(title: &str) -> bool {
    let normalized =
        heading(title).trim_start_matches(|c: char| c.is_ascii_digit() || c == '.' || c == ' ').to_lowercase();
    OVERVIEW_TITLES.binary_search(&normalized.as_str()).is_ok()
}
