//! Finds the lines of a notebook's JSON file that hold cell sources. Each line of a cell's source is stored on a
//! separate line of the file, so a line number in the file identifies a line in a cell.

use super::{CellLine, MAX_LINES};

/// The maximum nesting depth. The scan stops if a value is nested more deeply.
const MAX_DEPTH: usize = 1_000;

/// A JSON container that encloses the scanner's current position.
enum Container {
    /// An object, with the key currently being read.
    Object(String),
    Array,
}

/// Returns, for each source string, its line number in the file and the cell line where the string starts.
pub fn locate_sources(json: &str) -> Vec<(u32, CellLine)> {
    let (mut found, mut stack) = (Vec::new(), Vec::new());
    let (mut file_line, mut cell, mut line) = (1, 0, 1);
    let mut is_key = false;
    let mut rest = json.chars();
    while let Some(c) = rest.next().filter(|_| stack.len() <= MAX_DEPTH && found.len() <= MAX_LINES) {
        match c {
            '\n' => file_line += 1,
            '{' => {
                if is_cell(&stack) {
                    (cell, line) = (cell + 1, 1);
                }
                stack.push(Container::Object(String::new()));
                is_key = true;
            }
            '[' => stack.push(Container::Array),
            '}' | ']' => drop(stack.pop()),
            ',' => is_key = matches!(stack.last(), Some(Container::Object(_))),
            ':' => is_key = false,
            '"' => {
                let (text, newlines) = read_string(&mut rest);
                if is_key && let Some(Container::Object(key)) = stack.last_mut() {
                    *key = text;
                } else if cell > 0 && is_source(&stack) {
                    found.push((file_line, CellLine { cell, line }));
                    line += newlines;
                }
            }
            _ => {}
        }
    }
    found
}

/// Consumes a JSON string, including its closing quote. Returns the string's first few characters, which are enough to
/// recognise a key. Also returns the number of `\n` escapes in the whole string.
fn read_string(rest: &mut std::str::Chars<'_>) -> (String, u32) {
    let (mut prefix, mut newlines) = (String::new(), 0);
    while let Some(c) = rest.next().filter(|c| *c != '"') {
        match c {
            '\\' => newlines += u32::from(rest.next() == Some('n')),
            c if prefix.len() < 16 => prefix.push(c),
            _ => {}
        }
    }
    (prefix, newlines)
}

/// Returns true if the current value is a cell's source, or one string in the source's list.
fn is_source(stack: &[Container]) -> bool {
    let outer = match stack {
        [outer @ .., Container::Array] => outer,
        all => all,
    };
    matches!(outer, [above @ .., Container::Object(key)] if ["source", "input"].contains(&&**key) && is_cell(above))
}

/// Returns true if the current value is an element of the array `cells`.
fn is_cell(stack: &[Container]) -> bool {
    matches!(stack, [.., Container::Object(key), Container::Array] if key == "cells")
}
