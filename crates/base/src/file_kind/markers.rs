//! Recognises the answers that a file marks itself, as the master copies of nbgrader and Otter do.
//!
//! This reads a file's raw text, so it works on source code, on a notebook's JSON and on its HTML alike.

/// The characters that start a comment in the languages of notebooks.
const COMMENTS: [char; 5] = ['#', '/', '%', '-', ';'];
/// What ends a line of code: in a text file, in a JSON string and in HTML.
const LINE_ENDS: [&str; 6] = ["\n", "\r", "\\n", "\\r", "\"", "<"];

/// Returns true if a file marks a part of itself as a solution, or as hidden tests.
pub fn has_solution_markers(content: &[u8]) -> bool {
    // The markers are ASCII, so they can be found in any encoding. In UTF-16, each of their letters has a zero byte.
    let is_utf_16 = content.starts_with(b"\xff\xfe") || content.starts_with(b"\xfe\xff");
    if content.contains(&0) && !is_utf_16 {
        return false;
    }

    let text = String::from_utf8_lossy(content).replace('\0', "");
    has_block(&text, "SOLUTION") || has_block(&text, "HIDDEN TESTS") || has_marked_line(&text)
}

/// Returns true if there is code between the comments `BEGIN name` and `END name`. Starter code may use the same
/// comments to show where to write.
fn has_block(text: &str, name: &str) -> bool {
    let begin = format!("BEGIN {name}");
    let end = format!("END {name}");
    let pieces: Vec<&str> = text.split(&begin).collect();

    pieces.windows(2).any(|pair| {
        let Some((inside, _)) = pair[1].split_once(&end) else { return false };
        // A page that explains the markers puts them in backticks.
        let is_comment = pair[0].trim_end_matches(' ').ends_with(COMMENTS) && !inside.starts_with('`');
        is_comment && !inside.lines().flat_map(|line| line.split("\\n")).skip(1).all(is_placeholder)
    })
}

fn is_placeholder(line: &str) -> bool {
    let line = line.trim_matches(|c: char| c.is_whitespace() || matches!(c, '"' | ',')).to_lowercase();
    let code = line.split('#').next().unwrap_or_default().trim();
    let asks_for_code = ["your code", "todo", "notimplemented"].iter().any(|words| line.contains(words));
    asks_for_code || matches!(code, "" | "pass") || code.starts_with(['/', '%']) || code.ends_with("...")
}

/// Returns true if a line of code ends with Otter's `# SOLUTION`. A heading has no code before it.
fn has_marked_line(text: &str) -> bool {
    text.match_indices(" # SOLUTION").any(|(at, marker)| {
        let before = text[..at].trim_end_matches(' ');
        let after = text[at + marker.len()..].trim_start_matches(" NO PROMPT").trim_start_matches(' ');
        let has_code = !before.is_empty() && !before.ends_with('\n') && !before.ends_with("  \"");
        has_code && (after.is_empty() || LINE_ENDS.iter().any(|end| after.starts_with(end)))
    })
}

/// Returns true if a text has an HTML comment such as `<!-- Answer: 42 -->`, which a preview wouldn't show.
pub fn has_commented_answer(content: &[u8]) -> bool {
    let text = String::from_utf8_lossy(content);
    let mut comments = text.split("<!--").skip(1).filter_map(|rest| rest.split_once("-->"));
    comments.any(|(comment, _)| {
        let Some((label, answer)) = comment.trim().split_once([':', '\n']) else { return false };
        let is_labelled = matches!(label.trim().to_lowercase().as_str(), "answer" | "answers" | "solution");
        is_labelled && !answer.lines().all(is_placeholder)
    })
}

/// Returns true if a page has a folded part whose summary calls it a solution.
pub fn has_folded_solution(page: &str) -> bool {
    let lower = page.to_lowercase();
    let mut summaries = lower.split("<summary").skip(1).filter_map(|rest| rest.split_once("</summary>"));
    summaries.any(|(summary, _)| summary.contains("solution"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_markers_in_other_encodings() {
        let utf_16 = "\u{feff}// Task\r\n// BEGIN SOLUTION\r\nreturn 1;\r\n// END SOLUTION".encode_utf16();
        let utf_16: Vec<u8> = utf_16.flat_map(u16::to_le_bytes).collect();

        assert!(has_solution_markers(&utf_16));
        assert!(has_solution_markers(b"// f\xfcr\n// BEGIN SOLUTION\nreturn 1;\n// END SOLUTION"));
    }

    #[test]
    fn finds_markers_but_not_their_mention() {
        for (text, expected) in [
            (r#"["    ### BEGIN SOLUTION\n", "    return 1\n", "    ### END SOLUTION"]"#, true),
            ("// BEGIN SOLUTION\r\nreturn 1;\r\n// END SOLUTION", true),
            ("### BEGIN HIDDEN TESTS\nassert f() == 1\n### END HIDDEN TESTS", true),
            ("x = 42 # SOLUTION\n", true),
            (r#"["name = 'a' # SOLUTION NO PROMPT\n"]"#, true),
            ("# YOUR CODE HERE\nraise NotImplementedError()", false),
            ("# BEGIN SOLUTION\npass  # write here\nx = ...\n# END SOLUTION", false),
            (r#"["// BEGIN SOLUTION\n", "// TODO\n", "// END SOLUTION"]"#, false),
            ("Write between `### BEGIN SOLUTION` and `### END SOLUTION`.", false),
            ("begin = 'BEGIN SOLUTION'\nend = 'END SOLUTION'", false),
            ("# SOLUTION\n\n  # SOLUTION\nx = 1 # SOLUTIONS vary", false),
        ] {
            assert_eq!(has_solution_markers(text.as_bytes()), expected, "{text}");
        }
    }
}
