//! Removes a model's thoughts from the start of its answer.
//!
//! Ollama sends thoughts in a field of their own only if it knows that the model thinks. It doesn't know that of many
//! imported models, whose answers then start with `<think>`. If the chat template has that tag, the answer only has
//! `</think>`.

const OPEN: &str = "<think>";
const CLOSE: &str = "</think>";

/// A filter for the pieces of one answer.
#[derive(Debug, Default)]
pub(super) struct Thoughts {
    held: String,
    has_answer_begun: bool,
    /// Whether thoughts may start without a tag.
    may_be_open: bool,
}

impl Thoughts {
    /// Creates a filter that holds all text back until the thoughts or the answer end.
    pub fn possibly_open() -> Thoughts {
        Thoughts { may_be_open: true, ..Thoughts::default() }
    }

    /// Returns true if the answer so far starts with a tag for thoughts. A model that doesn't think may leave it empty.
    pub fn has_any(&self) -> bool {
        let Some(rest) = self.held.trim_start().strip_prefix(OPEN) else { return false };
        let thoughts = rest.split_once(CLOSE).map_or(rest, |(thoughts, _)| thoughts);
        // The closing tag may have arrived only in part.
        !CLOSE.starts_with(thoughts.trim())
    }

    /// Returns the text that was held back, if a complete answer turns out to have no thoughts.
    pub fn finish(&mut self) -> String {
        let held = std::mem::take(&mut self.held);
        let has_thoughts = held.trim_start().starts_with(OPEN) || held.contains(CLOSE);
        if self.may_be_open && !has_thoughts { held } else { String::new() }
    }

    /// Returns the part of `piece` that belongs to the answer, and any text that was held back in doubt.
    pub fn strip(&mut self, piece: String) -> String {
        if self.has_answer_begun {
            return piece;
        }
        self.held += &piece;
        let start = self.held.trim_start();
        let answer = match start.strip_prefix(OPEN).or(self.may_be_open.then_some(start)) {
            Some(thoughts) => thoughts.split_once(CLOSE).map_or("", |(_, answer)| answer.trim_start()),
            None if OPEN.starts_with(start) => "",
            None => &self.held,
        };
        self.has_answer_begun = !answer.is_empty();
        answer.into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn strips_only_leading_thoughts() {
        for (output, answer) in [
            ("\n<think>Hm. The key is 4.</think>\n\nTry it.", "Try it."),
            ("<think>Cut off", ""),
            ("<th> is a tag, unlike <think>.", "<th> is a tag, unlike <think>."),
        ] {
            let mut thoughts = Thoughts::default();
            assert_eq!(output.chars().map(|c| thoughts.strip(c.into())).collect::<String>(), answer);
        }
    }

    #[test]
    fn holds_text_that_may_be_thoughts() {
        for (output, streamed, rest) in
            [("Hm.</think> Try it.", "Try it.", ""), ("Try it.", "", "Try it."), ("Hm.</think>", "", "")]
        {
            let mut thoughts = Thoughts::possibly_open();
            assert_eq!(output.chars().map(|c| thoughts.strip(c.into())).collect::<String>(), streamed);
            assert_eq!(thoughts.finish(), rest);
        }
    }
}
