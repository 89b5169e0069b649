//! Turns a notebook's text into Markdown, for reading it as a page.

/// A cell, or a cell's output.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NotebookBlock {
    /// The 0-based line of the notebook's text that corresponds to the first line of `markdown`.
    pub first_line: usize,
    /// The content, without a final line break.
    pub markdown: String,
}

/// The lines between two headings of a notebook's text.
struct Part<'a> {
    kind: &'a str,
    /// The 0-based line after the heading.
    start: usize,
    lines: Vec<&'a str>,
}

/// Converts [`Notebook::text`](super::Notebook::text), or its first pages. Code is marked as Python, because the text
/// doesn't name its language.
pub fn notebook_markdown(text: &str) -> String {
    notebook_blocks(text).into_iter().map(|block| block.markdown).collect::<Vec<_>>().join("\n\n")
}

/// Returns the blocks that [`notebook_markdown`] joins. Empty cells have none.
pub fn notebook_blocks(text: &str) -> Vec<NotebookBlock> {
    let mut parts = vec![Part { kind: "raw", start: 0, lines: Vec::new() }];
    let mut cell = 1;
    for (at, line) in text.lines().enumerate() {
        let heading = line.strip_prefix("-- cell ").and_then(|rest| rest.strip_suffix(" --")?.split_once(": "));
        if let Some((_, kind)) = heading.filter(|(number, _)| number.parse() == Ok(cell)) {
            cell += 1;
            parts.push(Part { kind, start: at + 1, lines: Vec::new() });
        } else if let Some(part) = parts.last_mut() {
            match part.kind {
                "code" if line == "-- output --" => {
                    parts.push(Part { kind: "output", start: at + 1, lines: Vec::new() });
                }
                "code" => part.lines.push(line.trim_start().split_once("  ").map_or("", |(_number, code)| code)),
                _ => part.lines.push(line),
            }
        }
    }

    parts.iter().filter(|part| part.lines.iter().any(|line| !line.is_empty())).map(block).collect()
}

fn block(part: &Part<'_>) -> NotebookBlock {
    let text = part.lines.join("\n");
    let text = text.trim_end();
    let longest = text.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest.max(2) + 1);

    let (lines_before, markdown) = match part.kind {
        "text" => (0, text.into()),
        "code" => (1, format!("{fence}python\n{text}\n{fence}")),
        "output" => (2, format!("*Output:*\n{fence}\n{text}\n{fence}")),
        _ => (1, format!("{fence}\n{text}\n{fence}")),
    };
    NotebookBlock { first_line: part.start.saturating_sub(lines_before), markdown }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;
    use serde_json::json;

    use super::*;
    use crate::extract::Notebook;

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn cells_keep_their_text(code in "( {0,4}(1|ü|-- output --|-- cell 3: text --)\n{1,2}){0,5}x") {
            let file = json!({"cells": [
                {"cell_type": "markdown", "source": "# Sums"},
                {"cell_type": "code", "source": code, "outputs": [{"output_type": "stream", "text": "```"}]},
            ]});
            let notebook = Notebook::read(file.to_string().as_bytes()).unwrap();
            let expected = format!("# Sums\n\n```python\n{code}\n```\n\n*Output:*\n````\n```\n````");
            prop_assert_eq!(notebook_markdown(notebook.text()), expected);
        }
    }
}
