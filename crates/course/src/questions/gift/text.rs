//! Handles GIFT's backslash escapes. Special characters act as delimiters unless they are escaped.

use std::ops::Range;

/// The characters that can be escaped with a backslash.
const ESCAPED: &str = "~=#{}:\\%";

/// Iterates over the unescaped characters and their byte offsets.
pub(crate) fn unescaped_chars(text: &str) -> impl Iterator<Item = (usize, char)> {
    let mut escaped = false;
    text.char_indices().filter(move |(_, character)| {
        let is_escaped = escaped;
        escaped = *character == '\\' && !is_escaped;
        !is_escaped && *character != '\\'
    })
}

/// Returns the byte offset of the first unescaped `wanted`.
pub(crate) fn find_unescaped(text: &str, wanted: char) -> Option<usize> {
    unescaped_chars(text).find(|(_, character)| *character == wanted).map(|(at, _)| at)
}

/// Returns the byte offset of the last unescaped `####`, which introduces the general feedback shown to every student.
pub(super) fn find_general_feedback(text: &str) -> Option<usize> {
    let marks: Vec<usize> =
        unescaped_chars(text).filter(|(_, character)| *character == '#').map(|(at, _)| at).collect();
    marks.windows(4).rev().find(|four| four[3] - four[0] == 3).map(|four| four[0])
}

/// Resolves backslash escapes and trims the text. `\n` becomes a newline.
pub(crate) fn unescape(text: &str) -> String {
    let (mut out, mut characters) = (String::new(), text.trim().chars());
    while let Some(character) = characters.next() {
        match (character, characters.clone().next()) {
            ('\\', Some('n')) => out.push('\n'),
            ('\\', Some(next)) if ESCAPED.contains(next) => out.push(next),
            _ => {
                out.push(character);
                continue;
            }
        }
        characters.next();
    }
    out.trim().to_owned()
}

/// Returns the byte ranges of the outermost pairs of matching braces.
pub(super) fn brace_groups(text: &str) -> Result<Vec<Range<usize>>, &'static str> {
    let (mut groups, mut open) = (Vec::new(), Vec::new());
    for (at, character) in unescaped_chars(text) {
        match character {
            '{' => open.push(at),
            '}' => match (open.pop(), open.is_empty()) {
                (Some(start), true) => groups.push(start..at + 1),
                (None, _) if groups.is_empty() => return Err("its answer ends with } but does not begin with {"),
                (Some(_), false) | (None, _) => {}
            },
            _ => {}
        }
    }
    let Some(start) = open.first() else { return Ok(groups) };
    // The braces are unbalanced, so end the answer block at the first closing brace.
    let end = find_unescaped(&text[*start..], '}').ok_or("its answer begins with { but does not end with }")?;
    groups.retain(|group| group.end <= *start);
    groups.push(*start..start + end + 1);
    Ok(groups)
}
