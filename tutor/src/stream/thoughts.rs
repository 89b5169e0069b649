//! Removes a model's thoughts from the start of its answer.
//!
//! Ollama sends thoughts in a field of their own only if it knows that the model thinks. It doesn't know that of many
//! imported models, whose answers then start with `<think>`.

const OPEN: &str = "<think>";
const CLOSE: &str = "</think>";

/// A filter for the pieces of one answer.
#[derive(Debug, Default)]
pub(super) struct Thoughts {
    held: String,
    has_answer_begun: bool,
}

impl Thoughts {
    /// Returns the part of `piece` that belongs to the answer, and any text that was held back in doubt.
    pub fn strip(&mut self, piece: String) -> String {
        if self.has_answer_begun {
            return piece;
        }
        self.held += &piece;
        let start = self.held.trim_start();
        let answer = match start.strip_prefix(OPEN) {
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
}
