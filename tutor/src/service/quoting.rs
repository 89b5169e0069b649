//! Writes the answer when no language model does. It quotes the course's texts in the style chosen for the student:
//! short, in full, or with an example.
//!
//! If the best search result very likely answers the question, that passage is quoted. Otherwise the answer says that
//! the tutor is unsure, and quotes up to three short extracts.

use std::ops::Range;

use lectern_search::{Passage, Subject};

use super::course_texts::is_staff_answer;
use super::explanation_style::Adaptation;
use super::material_index::SearchResults;
use crate::extract::Outline;
use crate::fences::strip_invisible;
use crate::instructions::Style;
use crate::quotation::{TextFormat, quotation, source};

/// The maximum number of extracts to show if no passage clearly answers the question.
const MAX_EXTRACTS: usize = 3;
/// The length of an extract in words. The short answer style uses `SHORT_EXTRACT_WORDS` instead.
const EXTRACT_WORDS: usize = 60;
const SHORT_EXTRACT_WORDS: usize = 40;
/// An example taken from a lower-ranked search result must contain at least this fraction of the question's keywords.
const MIN_EXAMPLE_COVERAGE: f32 = 0.5;

const UNSURE: &str = "**The course may not cover this.**";
const ASK_STAFF: &str = "*If this doesn't help, send your question to the staff.*";
const OTHER_STYLES: &str = "For another style, reply \"example\", \"in full\" or \"short\".";

/// An answer that quotes passages found in the course.
#[derive(Clone, Debug, Default)]
pub(super) struct QuotedAnswer {
    /// The answer's text, as Markdown.
    pub text: String,
    /// The positions of the quoted passages in the search results.
    pub quoted: Vec<usize>,
}

impl QuotedAnswer {
    /// Writes the answer. It is empty if the search found nothing.
    pub fn new(found: &SearchResults, adaptation: &Adaptation) -> QuotedAnswer {
        if found.ranking.passages.is_empty() {
            QuotedAnswer::default()
        } else if found.ranking.is_sure {
            sure(found, adaptation)
        } else {
            unsure(found, adaptation)
        }
    }
}

/// Returns the sentences of the best passage that match the question, as Markdown.
pub(super) fn best_extract(found: &SearchResults) -> Option<String> {
    let best = (!found.ranking.passages.is_empty()).then(|| Hit::new(found, 0))?;
    Some(best.outline.markdown(&best.extract(EXTRACT_WORDS)))
}

fn sure(found: &SearchResults, adaptation: &Adaptation) -> QuotedAnswer {
    let best = Hit::new(found, 0);
    // The style normally depends on how well the student knows the topic, which is irrelevant for texts like the
    // syllabus or an announcement. Quote those in full unless the student asked for a particular style.
    if !best.is_material() && !adaptation.is_wanted() {
        return QuotedAnswer { text: best.in_full(), quoted: vec![0] };
    }
    let text = match adaptation.style {
        Style::Questions => best.quote(&best.extract(SHORT_EXTRACT_WORDS)),
        Style::Hints | Style::WorkedExample => best.in_full(),
    };
    let (mut paragraphs, mut quoted) = (vec![text], vec![0]);
    let mut has_example = best.outline.has_example(&best.outline.all());
    if adaptation.style == Style::WorkedExample
        && let Some((at, example)) = other_example(found)
    {
        paragraphs.extend([if has_example { "**Another example:**" } else { "**An example:**" }.into(), example]);
        quoted.push(at);
        has_example = true;
    }
    paragraphs.push(format!("*{} {OTHER_STYLES}*", adaptation.explain(has_example)));
    QuotedAnswer { text: paragraphs.join("\n\n"), quoted }
}

/// Searches the lower-ranked passages for a relevant example that the top-ranked passage doesn't contain. Returns the
/// index of the example's passage, and the example as a quotation.
fn other_example(found: &SearchResults) -> Option<(usize, String)> {
    let best = Hit::new(found, 0);
    let shown = best.outline.text(&best.outline.all());
    (1..found.ranking.passages.len()).find_map(|at| {
        let hit = Some(Hit::new(found, at)).filter(Hit::is_material)?;
        let is_new = |unit: &usize| {
            let example = *unit..unit + 1;
            hit.outline.has_example(&example) && !shown.contains(&hit.outline.text(&example))
        };
        let is_relevant =
            |range: &Range<usize>| found.ranking.subject.coverage(&hit.outline.text(range)) >= MIN_EXAMPLE_COVERAGE;
        // Include the sentence before the example, which introduces it.
        let range = hit.outline.all().filter(is_new).map(|unit| unit.saturating_sub(1)..unit + 1).find(is_relevant)?;
        Some((at, hit.quote(&range)))
    })
}

fn unsure(found: &SearchResults, adaptation: &Adaptation) -> QuotedAnswer {
    let hits: Vec<Hit<'_>> =
        (0..found.ranking.passages.len().min(MAX_EXTRACTS)).map(|at| Hit::new(found, at)).collect();
    let lead = if hits.len() == 1 { "This passage comes closest:" } else { "These passages come closest:" };
    let mut paragraphs = vec![format!("{UNSURE} {lead}")];
    let is_adapted = adaptation.is_wanted() || (hits[0].is_material() && adaptation.style != Style::Hints);
    let mut has_example = false;
    for hit in &hits {
        let range = match adaptation.style {
            Style::WorkedExample if is_adapted => hit.outline.with_example(hit.extract(EXTRACT_WORDS)),
            Style::Hints if is_adapted => hit.outline.all(),
            Style::Questions if is_adapted => hit.extract(SHORT_EXTRACT_WORDS),
            _ => hit.extract(EXTRACT_WORDS),
        };
        has_example |= hit.outline.has_example(&range);
        let quotation = hit.quote(&range);
        // Skip duplicates. Neighbouring passages overlap, so they can yield the same quotation.
        if !paragraphs.contains(&quotation) {
            paragraphs.push(quotation);
        }
    }
    let reason = if is_adapted { adaptation.explain(has_example) + " " } else { String::new() };
    paragraphs.extend([format!("*{reason}{OTHER_STYLES}*"), ASK_STAFF.into()]);
    QuotedAnswer { text: paragraphs.join("\n\n"), quoted: (0..hits.len()).collect() }
}

/// One of the passages that the search found.
struct Hit<'a> {
    found: &'a SearchResults,
    passage: &'a Passage,
    format: TextFormat,
    outline: Outline,
    /// The keywords from the part of the passage that is closest in meaning to the question.
    closest_piece: Subject,
}

impl<'a> Hit<'a> {
    fn new(found: &'a SearchResults, at: usize) -> Hit<'a> {
        let passage = &found.ranking.passages[at];
        let format = found.materials.get(&passage.material).map(|info| info.writing).unwrap_or_default();
        let closest_piece = found.ranking.closest_pieces.get(at).map(|piece| Subject::of(piece)).unwrap_or_default();
        Hit { found, passage, format, outline: Outline::new(passage, format), closest_piece }
    }

    fn is_material(&self) -> bool {
        self.found.materials.contains_key(&self.passage.material)
    }

    /// Returns the sentences that match the question best, by keywords and by meaning.
    fn extract(&self, max_words: usize) -> Range<usize> {
        let subject = &self.found.ranking.subject;
        self.outline.best(max_words, |text| subject.coverage(text) + self.closest_piece.coverage(text))
    }

    fn in_full(&self) -> String {
        let quotation = quotation(self.passage, self.format);
        if is_staff_answer(&self.passage.material) { format!("{}\n\n{quotation}", self.heading()) } else { quotation }
    }

    fn quote(&self, range: &Range<usize>) -> String {
        format!("{}\n\n{}\n\n— {}", self.heading(), self.outline.markdown(range), source(self.passage))
    }

    /// Returns the heading above a quotation: the section's title or, for a staff answer, the question it replies to.
    fn heading(&self) -> String {
        let Passage { material, material_title, title, .. } = self.passage;
        let title = strip_invisible(title.strip_prefix(&format!("{material_title}: ")).unwrap_or(title));
        if is_staff_answer(material) { format!("> Asked: {title}") } else { format!("### {title}") }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use super::super::explanation_style::Reason;
    use super::super::material_index::MaterialInfo;
    use super::super::semantic_ranker::Ranking;
    use super::*;
    use crate::fixture::passage;

    const RULE: &str = "A while loop repeats its body.";
    const EXAMPLE: &str = "```\nwhile n > 0:\n    n -= 1\n```";

    fn found(is_sure: bool) -> SearchResults {
        let filler = "Other words follow here, and say nothing at all. ".repeat(10);
        let texts = [
            format!("{RULE} {filler}The end."),
            format!("This loop repeats until zero.\n\n{EXAMPLE}"),
            "A list holds values.".to_owned(),
            "A set has no order.".to_owned(),
        ];
        let passages = (1..).zip(&texts).map(|(page, text)| passage(page, text)).collect();
        let ranking = Ranking { passages, is_sure, subject: Subject::of("loop repeats"), closest_pieces: Vec::new() };
        SearchResults { ranking, materials: HashMap::from([("book".to_owned(), MaterialInfo::default())]) }
    }

    fn by_level(style: Style) -> Adaptation {
        Adaptation { style, reason: Reason::Topic("loops".into()) }
    }

    #[test]
    fn each_explanation_style_produces_different_quotation() {
        let [example, full, short] = [Style::WorkedExample, Style::Hints, Style::Questions]
            .map(|it| QuotedAnswer::new(&found(true), &by_level(it)));
        assert!(
            example.text.contains(EXAMPLE) && example.text.contains("With an example, because you are new to loops.")
        );
        assert!(full.text.contains("The end.") && !full.text.contains(EXAMPLE), "{}", full.text);
        assert!(short.text.contains(RULE) && !short.text.contains("The end."), "{}", short.text);
        assert!(short.text.contains("Short, because you know loops well."));
        assert_eq!((example.quoted, full.quoted, short.quoted), (vec![0, 1], vec![0], vec![0]));
    }

    #[test]
    fn answer_says_when_no_example_was_found() {
        let mut found = found(true);
        found.ranking.passages.remove(1);
        assert!(
            QuotedAnswer::new(&found, &by_level(Style::WorkedExample))
                .text
                .contains("because you are new to loops, but found none")
        );
    }

    #[test]
    fn uncertain_match_shows_three_extracts() {
        let QuotedAnswer { text, quoted } = QuotedAnswer::new(&found(false), &by_level(Style::Hints));
        assert!(text.starts_with(UNSURE) && text.ends_with(ASK_STAFF), "{text}");
        assert!(
            text.contains(RULE) && text.contains("A list") && !text.contains("The end.") && !text.contains("A set")
        );
        assert_eq!(quoted, [0, 1, 2]);
        let requested = Adaptation { style: Style::Hints, reason: Reason::Requested };
        assert!(QuotedAnswer::new(&found(false), &requested).text.contains("The end."));
    }

    #[test]
    fn staff_answer_shows_its_question() {
        let mut found = found(true);
        let (material, title) = ("thread c 7".into(), "Is 0 even?".into());
        found.ranking.passages = vec![Passage { material, title, ..passage(0, "Yes.") }];
        assert_eq!(
            QuotedAnswer::new(&found, &by_level(Style::Questions)).text,
            "> Asked: Is 0 even?\n\nYes.\n\n— Book"
        );
    }

    /// The passage matches the question, but its example is about something else.
    #[test]
    fn unrelated_example_is_not_quoted() {
        let mut found = found(true);
        found.ranking.passages[1] = passage(2, "A loop repeats. Lists are different.\n\n```\nlen(names)\n```");
        assert_eq!(QuotedAnswer::new(&found, &by_level(Style::WorkedExample)).quoted, [0]);
    }
}
