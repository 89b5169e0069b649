//! Composes the answer that is saved in the thread: its text, its citations, and how it ended.

use std::collections::HashMap;
use std::fmt::Write as _;

use lectern_client::v1::{Citation, Excerpt, TutorAnswer, TutorEnd};
use lectern_client::{citation_label, merge_citations, model_disclaimer};
use lectern_search::Passage;

use super::material_index::MaterialInfo;
use super::opening::Opening;
use crate::answer::{Event, Outcome};
use crate::citations::Cited;
use crate::code::CodeTracker;
use crate::fallback::{NOTHING_FOUND, quotation_note};
use crate::quotation::pages;
use crate::stream::{Counts, End};

/// The note shown in place of a withheld sentence.
const WITHHELD_NOTE: &str = "*The tutor stops here: the rest would give away the answer.*";
/// The note shown after an answer that reached the length limit.
const LENGTH_NOTE: &str = "*The answer reached its longest length. Ask the tutor to continue.*";
/// The note shown when the model was stopped for repeating itself.
const REPEATS_NOTE: &str = "*The language model started to repeat itself, and was stopped.*";
/// The heading that separates the quoted passage from the model's text.
const MODEL_HEADING: &str = "**In a language model's words:**\n\n";

/// Builds an answer from the events emitted while it is generated.
#[derive(Debug, Default)]
pub(super) struct Composer {
    materials: HashMap<String, MaterialInfo>,
    /// Text to put at the very start of the answer, such as the explanation of a pasted error. If not empty, it
    /// consists of whole paragraphs.
    preface: String,
    opening: Opening,
    found: Vec<Passage>,
    /// The answer text accumulated from the events.
    streamed: String,
    /// Whether the model has produced a sentence.
    has_model_text: bool,
    /// The quoted and cited passages, as indexes into `found`. The indexes are in order of first use, so that `[1]`
    /// appears before `[2]` in the answer.
    cited_indexes: Vec<usize>,
    code: CodeTracker,
    withheld: bool,
}

impl Composer {
    /// Creates a composer for the given materials, keyed by id.
    pub fn new(materials: HashMap<String, MaterialInfo>, opening: Opening) -> Composer {
        Composer { materials, opening, ..Composer::default() }
    }

    /// Begins the answer with `preface`, even if the search found nothing.
    pub fn with_preface(self, preface: Option<String>) -> Composer {
        Composer { preface: preface.map(|text| text + "\n\n").unwrap_or_default(), ..self }
    }

    /// Records an event, and returns the text that it adds to the answer, if any.
    pub fn record(&mut self, event: Event) -> Option<String> {
        let piece = match event {
            Event::Waiting(_) | Event::AskInstructor | Event::Quotation(_) => return None,
            Event::Excerpts(found) => {
                self.found = found;
                return None;
            }
            Event::BestPassage(_) => {
                self.cited_indexes.clone_from(&self.opening.quoted);
                self.opening_text()
            }
            Event::Cloud(host) => format!("*Your question goes to a language model at {host}.*\n\n"),
            Event::UnreliableModel => {
                "*This language model failed a test of plain facts. Check what it says.*\n\n".into()
            }
            Event::Sentence(cited) => self.sentence(cited),
            Event::Withheld(_) => {
                self.withheld = true;
                // Don't add the note to `streamed`. The note is appended to the final answer later, once any open code
                // block has been closed.
                return Some(format!("\n\n{WITHHELD_NOTE}"));
            }
        };
        self.streamed += &piece;
        Some(piece)
    }

    /// Formats a sentence from the model, adding a citation number if it has a source.
    fn sentence(&mut self, Cited { text, source }: Cited) -> String {
        let lead = if std::mem::replace(&mut self.has_model_text, true) { "" } else { MODEL_HEADING };
        let is_in_code = !self.code.closing_fence().is_empty();
        self.code.parts(&text);
        let Some(source) = source.filter(|_| !is_in_code && self.code.closing_fence().is_empty()) else {
            return format!("{lead}{text}");
        };
        if !self.cited_indexes.contains(&source) {
            self.cited_indexes.push(source);
        }
        let index = self.cited_indexes.iter().position(|known| *known == source).unwrap_or_default();
        let number = merge_citations(&self.citations()).1[index];
        let (trimmed, space) = text.split_at(text.trim_end().len());
        let (content, punctuation) = trimmed.split_at(trimmed.trim_end_matches(['.', '!', '?', ':']).len());
        format!("{lead}{content} [{number}]{punctuation}{space}")
    }

    /// Converts a passage into the `Excerpt` message sent to clients.
    pub fn excerpt(&self, passage: &Passage) -> Excerpt {
        Excerpt { citation: Some(self.citation(passage)), section: passage.title.clone(), text: passage.text() }
    }

    fn opening_text(&self) -> String {
        format!("{}{}\n\n", self.preface, self.opening.text)
    }

    fn citation(&self, passage: &Passage) -> Citation {
        let shown = self.materials.get(&passage.material);
        Citation {
            material_id: shown.map(|_| passage.material.clone()).unwrap_or_default(),
            material_slug: shown.map(|shown| shown.slug.clone()).unwrap_or_default(),
            material_title: passage.material_title.clone(),
            pages: pages(passage),
            ordinal: passage.ordinal,
            hash: passage.hash.clone(),
            verified: true,
        }
    }

    fn citations(&self) -> Vec<Citation> {
        self.cited_indexes.iter().map(|at| self.citation(&self.found[*at])).collect()
    }

    /// Returns the final text and metadata of the answer, or `None` if the asker disconnected.
    pub fn compose(self, outcome: &Outcome) -> Option<(String, TutorAnswer)> {
        match outcome {
            Outcome::Abandoned => None,
            Outcome::NothingFound => Some((
                self.preface + NOTHING_FOUND,
                TutorAnswer { end: TutorEnd::NothingFound.into(), ..TutorAnswer::default() },
            )),
            Outcome::FellBack(end) => Some(self.compose_fallback(quotation_note(end.as_ref()))),
            Outcome::Answered(end) => Some(self.compose_model_answer(end)),
        }
    }

    fn compose_fallback(self, note: &str) -> (String, TutorAnswer) {
        let body = self.opening_text() + note;
        let citations = self.opening.quoted.iter().map(|at| self.citation(&self.found[*at])).collect();
        (body, TutorAnswer { citations, end: TutorEnd::Quoted.into(), ..TutorAnswer::default() })
    }

    fn compose_model_answer(self, end: &End) -> (String, TutorAnswer) {
        // If the answer broke off inside a code block, close the block so that the notes aren't shown as code.
        let mut body = self.streamed.trim_end().to_owned() + &self.code.closing_fence();
        let repeats = *end == End::Repeats;
        let (end, Counts { prompt, answer }) = match end {
            _ if self.withheld => (TutorEnd::Withheld, Counts::default()),
            End::Length(counts) => (TutorEnd::Length, *counts),
            End::Repeats => (TutorEnd::Length, Counts::default()),
            End::Stop(counts) => (TutorEnd::Answered, *counts),
            _ => (TutorEnd::Answered, Counts::default()),
        };
        match end {
            TutorEnd::Withheld => body.extend(["\n\n", WITHHELD_NOTE]),
            TutorEnd::Length if repeats => body.extend(["\n\n", REPEATS_NOTE]),
            TutorEnd::Length => body.extend(["\n\n", LENGTH_NOTE]),
            _ => {}
        }
        let citations = self.citations();
        if self.has_model_text {
            // Writing to a string cannot fail.
            let _ = write!(
                body,
                "\n\n*{}*{}",
                model_disclaimer(citations.len()),
                format_sources(&merge_citations(&citations).0)
            );
        }
        let counted = TutorAnswer { prompt_tokens: prompt, answer_tokens: answer, ..TutorAnswer::default() };
        (body.trim_start().to_owned(), TutorAnswer { citations, end: end.into(), ..counted })
    }
}

/// Formats the numbered list of sources that ends an answer.
fn format_sources(places: &[Citation]) -> String {
    let mut list = String::new();
    for (at, citation) in places.iter().enumerate() {
        let lead = if at == 0 { "\n\n" } else { "\n" };
        let place = citation_label(&citation.material_title, &citation.pages);
        // Writing to a string cannot fail.
        let _ = write!(list, "{lead}- [{}] {place}", at + 1);
    }
    list
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::citations::Sources;
    use crate::citations::tests::passage;
    use crate::leaks::Verdict;
    use crate::quotation::quotation;

    fn composer(sentences: &[&str]) -> Composer {
        composer_with_passages(
            &[passage(7, "A tuple is immutable."), passage(9, "A while loop repeats its body.")],
            sentences,
        )
    }

    /// Returns a composer that has recorded the passages `found` and the model's `sentences`.
    fn composer_with_passages(found: &[Passage], sentences: &[&str]) -> Composer {
        let shown = MaterialInfo { slug: "notes".into(), ..MaterialInfo::default() };
        let opening = Opening { text: quotation(&found[0], shown.writing), quoted: vec![0] };
        let mut composer = Composer::new(HashMap::from([("book".to_owned(), shown)]), opening);
        composer.record(Event::Excerpts(found.to_vec()));
        composer.record(Event::BestPassage(Box::new(found[0].clone())));
        let mut code = CodeTracker::default();
        for sentence in sentences {
            composer.record(Event::Sentence(Sources::new(found).check(sentence, &mut code)));
        }
        composer
    }

    fn stop() -> Outcome {
        Outcome::Answered(End::Stop(Counts { prompt: 300, answer: 12 }))
    }

    /// The answer starts by quoting the best passage. A sentence gets a citation number only if it matches a passage.
    #[test]
    fn best_passage_is_quoted_and_matching_passages_are_cited() {
        let sentences =
            ["A while loop repeats its body [1]. ", "A tuple can be changed [1]. ", "A tuple is immutable."];
        let (body, answer) = composer(&sentences).compose(&stop()).expect("an answer");
        let expected = format!(
            "A tuple is immutable.\n\n— Book, page 7\n\n{MODEL_HEADING}\
             A while loop repeats its body [2]. A tuple can be changed. A tuple is immutable [1].\n\n*{}*\n\n\
             - [1] Book, page 7\n- [2] Book, page 9",
            model_disclaimer(2)
        );
        assert_eq!(body, expected);
        let pages: Vec<&[u32]> = answer.citations.iter().map(|it| it.pages.as_slice()).collect();
        assert_eq!(pages, [[7].as_slice(), [9].as_slice()]);
        assert!(answer.citations.iter().all(|it| it.verified && it.material_slug == "notes"));
        assert_eq!((answer.end(), answer.prompt_tokens, answer.answer_tokens), (TutorEnd::Answered, 300, 12));
    }

    #[test]
    fn lists_each_cited_page_once() {
        let sentences = ["A tuple is immutable.", "A while loop repeats its body.", "A list can be sorted."];
        let found = [passage(7, sentences[0]), passage(9, sentences[1]), passage(7, sentences[2])];
        let (body, answer) = composer_with_passages(&found, &sentences).compose(&stop()).expect("an answer");
        assert!(body.contains("A list can be sorted [1].\n"), "{body}");
        assert!(body.ends_with("\n\n- [1] Book, page 7\n- [2] Book, page 9"), "{body}");
        assert_eq!(answer.citations.len(), 3, "every passage has a citation");
    }

    #[test]
    fn streamed_text_is_prefix_of_answer() {
        let mut composer = composer(&[]);
        let mut streamed = composer.streamed.clone();
        for text in ["A while loop repeats its body. ", "It is easy."] {
            let cited = Sources::new(&composer.found).check(text, &mut CodeTracker::default());
            streamed += &composer.record(Event::Sentence(cited)).expect("a piece");
        }
        let (body, _) = composer.compose(&stop()).expect("an answer");
        assert!(body.starts_with(&streamed), "{body}");
    }

    #[test]
    fn syllabus_citation_has_no_page() {
        let found =
            [Passage { material: "syllabus".into(), material_title: "Syllabus".into(), ..passage(0, "50 points.") }];
        let (body, answer) = composer_with_passages(&found, &["You pass."]).compose(&stop()).expect("an answer");
        assert!(body.contains("50 points.\n\n— Syllabus\n") && body.ends_with("- [1] Syllabus"), "{body}");
        assert!(answer.citations[0].pages.is_empty() && answer.citations[0].material_id.is_empty());
    }

    #[test]
    fn brackets_in_code_are_not_citations() {
        let sentences = ["It repeats:\n", "```python\na = [1, 2, 3]\n\n", "print(a[2], a[9])"];
        let cut_off = Outcome::Answered(End::Length(Counts::default()));
        let (body, answer) = composer(&sentences).compose(&cut_off).expect("an answer");
        let code = "It repeats:\n```python\na = [1, 2, 3]\n\nprint(a[2], a[9])\n```\n\n*The answer reached";
        assert!(body.contains(code) && answer.citations.len() == 1, "{body}");
    }

    #[test]
    fn best_passage_is_still_quoted_when_answer_is_withheld() {
        let mut composer = composer(&[]);
        composer.record(Event::Withheld(Verdict::RevealsAnswer));
        let (body, answer) = composer.compose(&Outcome::Answered(End::Cancelled)).expect("an answer");
        assert!(body.starts_with("A tuple is immutable.\n\n— Book, page 7\n\n*The tutor stops here"), "{body}");
        assert_eq!((answer.end(), answer.citations.len()), (TutorEnd::Withheld, 1));
    }

    #[test]
    fn best_passage_is_quoted_as_a_fallback() {
        let mut composer = composer(&[]);
        let streamed = composer.streamed.clone();
        composer.record(Event::Quotation(Box::new(composer.found[0].clone())));
        let (body, answer) = composer.compose(&Outcome::FellBack(None)).expect("a quotation");
        assert_eq!(body, format!("{streamed}{}", quotation_note(None)));
        assert_eq!((answer.end(), answer.citations[0].pages.as_slice()), (TutorEnd::Quoted, [7].as_slice()));
    }

    #[test]
    fn note_says_that_refused_question_is_too_long() {
        let refused = Outcome::FellBack(Some(End::Refused("the input length exceeds the context length".into())));
        let (body, _) = composer(&[]).compose(&refused).expect("a quotation");
        assert!(body.contains("may be too long") && !body.contains("unavailable"), "{body}");
    }

    #[test]
    fn handles_abandoned_question_and_empty_search() {
        assert!(composer(&[]).compose(&Outcome::Abandoned).is_none());
        let (body, answer) = composer(&[]).compose(&Outcome::NothingFound).expect("a word");
        assert_eq!((body.as_str(), answer.end()), (NOTHING_FOUND, TutorEnd::NothingFound));
    }

    #[test]
    fn preface_is_kept_if_nothing_is_found() {
        let composer = Composer::default().with_preface(Some("It is a typo.".into()));
        let (body, _) = composer.compose(&Outcome::NothingFound).expect("an answer");
        assert_eq!(body, format!("It is a typo.\n\n{NOTHING_FOUND}"));
    }
}
