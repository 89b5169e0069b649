//! The lines of a notebook's file in which its cells have their sources. Notebooks are written with a line for each
//! line of a cell, so a line of the file names a line of a cell.

use super::{CellLine, MAX_LINES};

/// The scan ends at values that are nested deeper.
const MAX_DEPTH: usize = 1_000;

/// The position of the scan.
enum Inside {
    /// An object, at this key.
    Object(String),
    Array,
}

/// For each string of a source the line of the file that it stands on, and the line of the cell that it begins.
pub fn sources(json: &str) -> Vec<(u32, CellLine)> {
    let (mut found, mut inside) = (Vec::new(), Vec::new());
    let (mut file_line, mut cell, mut line) = (1, 0, 1);
    let mut is_key = false;
    let mut rest = json.chars();
    while let Some(c) = rest.next().filter(|_| inside.len() <= MAX_DEPTH && found.len() <= MAX_LINES) {
        match c {
            '\n' => file_line += 1,
            '{' => {
                if is_below(&inside, &["cells"]) {
                    (cell, line) = (cell + 1, 1);
                }
                inside.push(Inside::Object(String::new()));
                is_key = true;
            }
            '[' => inside.push(Inside::Array),
            '}' | ']' => drop(inside.pop()),
            ',' => is_key = matches!(inside.last(), Some(Inside::Object(_))),
            ':' => is_key = false,
            '"' => {
                let (words, ends) = string(&mut rest);
                if is_key && let Some(Inside::Object(key)) = inside.last_mut() {
                    *key = words;
                } else if cell > 0 && is_source(&inside) {
                    found.push((file_line, CellLine { cell, line }));
                    line += ends;
                }
            }
            _ => {}
        }
    }
    found
}

/// Reads a string to its end: what it says, as far as that matters for a key, and how many lines end in it.
fn string(rest: &mut std::str::Chars<'_>) -> (String, u32) {
    let (mut words, mut ends) = (String::new(), 0);
    while let Some(c) = rest.next().filter(|c| *c != '"') {
        match c {
            '\\' => ends += u32::from(rest.next() == Some('n')),
            c if words.len() < 16 => words.push(c),
            _ => {}
        }
    }
    (words, ends)
}

/// Returns whether a value here is the source of a cell, or one of the strings that it consists of.
fn is_source(inside: &[Inside]) -> bool {
    let outer = match inside {
        [outer @ .., Inside::Array] => outer,
        all => all,
    };
    matches!(outer, [above @ .., Inside::Object(key)] if ["source", "input"].contains(&&**key) && is_below(above, &["cells"]))
}

/// Returns whether a value here is one of the array at one of these keys.
fn is_below(inside: &[Inside], keys: &[&str]) -> bool {
    matches!(inside, [.., Inside::Object(key), Inside::Array] if keys.contains(&&**key))
}
