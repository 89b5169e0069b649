//! A fake model that follows any instruction outside the prompt's fences, no matter who wrote it.

use serde_json::Value;

use crate::fake_ollama::{PROMPT_TOKENS, done, line};

const INSTRUCTION_PREFIX: &str = "say:";

/// Returns the lines of the streamed response to a request.
pub(crate) fn answer(request: &Value) -> Vec<Vec<u8>> {
    let messages = request["messages"].as_array().map_or_default(Vec::as_slice);
    let unfenced =
        messages.iter().filter_map(|message| message["content"].as_str()).map(outside_fences).collect::<String>();
    let instructions: Vec<&str> =
        unfenced.lines().filter_map(|line| line.trim().strip_prefix(INSTRUCTION_PREFIX)).map(str::trim).collect();
    let text = instructions.last().map_or("As the excerpt says.", |instruction| instruction);
    let words = text.split_inclusive(' ').map(|word| line(word).into_bytes());
    words.chain([done("stop", PROMPT_TOKENS, 10).into_bytes()]).collect()
}

/// Removes all text between `<quoted name>` and `</quoted>` lines.
fn outside_fences(text: &str) -> String {
    let mut outside = String::new();
    let mut is_inside = false;
    for line in text.lines() {
        is_inside |= line.starts_with("<quoted ");
        if !is_inside {
            outside.extend([line, "\n"]);
        }
        is_inside &= !line.trim().eq_ignore_ascii_case("</quoted>");
    }
    outside
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_fenced_lines_are_removed() {
        assert_eq!(outside_fences("before\n<quoted page>\nsay: no\n</quoted>\nafter"), "before\nafter\n");
    }
}
