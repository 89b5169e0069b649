//! Composes the answer that is saved in the thread: its text, its sources, and how it ended.

use std::collections::HashMap;

use lectern_client::v1::{Citation, Excerpt, TutorAnswer, TutorEnd};
use lectern_diagnosis::ErrorHelp;
use lectern_search::Passage;

use crate::answer::Event;
use crate::answer::leaks::Verdict;
use crate::model::budget::truncate;
use crate::model::fences::strip_fences;
use crate::model::stream::{Counts, End};
use crate::passages::material_index::MaterialInfo;
use crate::passages::quotation::pages;

/// The cluster refuses an answer whose citation has a very long heading.
const MAX_HEADING_BYTES: usize = 120;

const CODE_NOTE: &str = "*Code left out: it is too close to your graded work.*";
const WITHHELD_NOTE: &str = "*The tutor stops here: the rest would give away the answer.*";
const LENGTH_NOTE: &str = "*The answer reached the length limit. Ask the tutor to continue.*";
const REPEATS_NOTE: &str = "*The language model started to repeat itself, and was stopped.*";
const UNRELIABLE_NOTE: &str = "*This language model failed a test of plain facts. Check what it says.*";
const CLOUD_LEAD: &str = "*Your question goes to a language model at ";
/// Separates the model's text from what was shown before it.
const MODEL_LEAD: &str = "*The language model adds:*";
/// Starts every note on why the model didn't answer, or didn't finish.
const NO_MODEL_LEAD: &str = "*The language model";
/// Answers that were saved by releases 0.4 and 0.5 may have these lines.
const SOURCES_LEAD: &str = "*Sources: ";
const CLOSEST_LEAD: &str = "*This may not be from your course. Closest: ";
const OLD_LENGTH_LEAD: &str = "*The answer reached its longest length";
const NO_SOURCE_LEAD: &str = "*Not from your course";

/// Builds a model's answer from the events emitted while it is generated.
#[derive(Debug, Default)]
pub(super) struct Composer {
    model: String,
    text: String,
    withheld: bool,
    /// True until the model's first text, if something else came before it.
    needs_lead: bool,
}

impl Composer {
    /// Starts an answer with the part that needs no model.
    pub fn after(first_part: &str) -> Composer {
        Composer { text: first_part.into(), needs_lead: !first_part.is_empty(), ..Composer::default() }
    }

    /// Records an event, and returns the text that it adds to the answer, if any.
    pub fn record(&mut self, event: Event) -> Option<String> {
        let start = self.text.len();
        if matches!(event, Event::Sentence(_) | Event::Withheld(_)) && std::mem::take(&mut self.needs_lead) {
            self.text += &self.paragraph(MODEL_LEAD);
        }

        let piece = match event {
            Event::Waiting(_) => return None,
            Event::Model(name) => {
                self.model = name;
                return None;
            }
            Event::Cloud(host) => self.paragraph(&format!("{CLOUD_LEAD}{host}.*")),
            Event::UnreliableModel => self.paragraph(UNRELIABLE_NOTE),
            Event::Sentence(text) => strip_fences(&text),
            Event::Withheld(Verdict::NewCode) if self.text.trim_end().ends_with(CODE_NOTE) => return None,
            Event::Withheld(verdict) => {
                self.withheld = true;
                self.paragraph(if verdict == Verdict::NewCode { CODE_NOTE } else { WITHHELD_NOTE })
            }
        };
        self.text += &piece;
        Some(self.text[start..].into())
    }

    fn paragraph(&self, note: &str) -> String {
        let breaks = if self.text.is_empty() { 2 } else { self.text.len() - self.text.trim_end_matches('\n').len() };
        format!("{}{note}\n\n", "\n".repeat(2_usize.saturating_sub(breaks)))
    }

    /// Returns the answer's text and metadata, without sources.
    pub fn finish(self, end: &End) -> (String, TutorAnswer) {
        let (note, Counts { prompt, answer }) = match end {
            End::Length(counts) => (Some(LENGTH_NOTE), *counts),
            End::Repeats => (Some(REPEATS_NOTE), Counts::default()),
            End::Stop(counts) => (None, *counts),
            _ => (None, Counts::default()),
        };
        let mut facts =
            TutorAnswer { model: self.model, prompt_tokens: prompt, answer_tokens: answer, ..TutorAnswer::default() };
        facts.set_end(match note {
            _ if self.withheld => TutorEnd::Withheld,
            Some(_) => TutorEnd::Length,
            None => TutorEnd::Answered,
        });
        ([self.text.trim_end()].into_iter().chain(note).collect::<Vec<_>>().join("\n\n"), facts)
    }
}

/// Formats the rules' explanation of an error.
pub(super) fn error_help(help: &ErrorHelp) -> String {
    format!("**The error:** {help}")
}

/// Returns what a later prompt keeps of a saved answer. Quotations would fill the prompt, and a model imitates notes.
pub(super) fn dialogue_text(body: &str, answer: &TutorAnswer) -> String {
    const NOTES: [&str; 10] = [
        CODE_NOTE,
        WITHHELD_NOTE,
        LENGTH_NOTE,
        NO_MODEL_LEAD,
        UNRELIABLE_NOTE,
        CLOUD_LEAD,
        SOURCES_LEAD,
        CLOSEST_LEAD,
        NO_SOURCE_LEAD,
        OLD_LENGTH_LEAD,
    ];
    let is_quotation = answer.end() == TutorEnd::Quoted && answer.published_thread == 0 && !answer.citations.is_empty();
    if is_quotation || answer.end() == TutorEnd::NothingFound {
        return "(The course was searched.)".into();
    }
    let body = body.split_once(MODEL_LEAD).map_or(body, |(_, by_model)| by_model.trim_start());
    body.split("\n\n")
        .filter(|part| !NOTES.iter().any(|note| part.trim_start().starts_with(note)))
        .collect::<Vec<_>>()
        .join("\n\n")
}

/// Converts a passage into the `Excerpt` message sent to clients.
pub(super) fn excerpt(passage: &Passage, materials: &HashMap<String, MaterialInfo>) -> Excerpt {
    Excerpt { citation: Some(citation(passage, materials)), section: passage.title.clone(), text: passage.text() }
}

pub(super) fn citation(passage: &Passage, materials: &HashMap<String, MaterialInfo>) -> Citation {
    let shown = materials.get(&passage.material);
    Citation {
        material_id: shown.map_or_default(|_| passage.material.clone()),
        material_slug: shown.map_or_default(|shown| shown.slug.clone()),
        material_title: passage.material_title.clone(),
        pages: pages(passage),
        ordinal: passage.ordinal,
        hash: passage.hash.clone(),
        verified: true,
        heading: shown.map_or_default(|_| truncate(&passage.title, MAX_HEADING_BYTES).0.to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn notes_are_shown_but_stay_out_of_history() {
        let mut composer = Composer::after("A quotation.\n\n");
        let code = Event::Withheld(Verdict::NewCode);
        let events = [
            Event::Cloud("far".into()),
            Event::Sentence("So:\n".into()),
            code.clone(),
            code,
            Event::Sentence("Try".into()),
        ];
        let streamed: String = events.into_iter().filter_map(|event| composer.record(event)).collect();
        let (body, answer) = composer.finish(&End::Length(Counts::default()));
        assert_eq!(body, format!("A quotation.\n\n{streamed}\n\n{LENGTH_NOTE}"));
        assert_eq!((body.matches(CODE_NOTE).count(), answer.end()), (1, TutorEnd::Withheld));
        assert_eq!(dialogue_text(&body, &answer), "So:\n\nTry");
    }
}
