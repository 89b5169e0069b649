//! Restores Rust's tests that share a file with the student's code.
//!
//! This reads only as much of the language as it takes to find the ends of items. See
//! <https://doc.rust-lang.org/reference/tokens.html>.

use std::ops::Range;

/// An item that is marked with `#[test]`, or with `#[cfg(test)]` at the top level.
struct TestItem {
    /// The item, with the comments and attributes before it.
    bytes: Range<usize>,
    is_nested: bool,
}

/// Returns true if a file can have tests that this module finds.
pub fn is_rust(path: &str) -> bool {
    matches!(path.rsplit_once('.'), Some((_, "rs")))
}

/// Returns true if a file has tests that [`restore`] puts back.
pub fn has_tests(code: &str) -> bool {
    test_items(code).iter().any(|item| !item.is_nested)
}

/// Returns true if a file has tests inside a module of ordinary code. Those can't be restored.
pub fn has_nested_tests(code: &str) -> bool {
    test_items(code).iter().any(|item| item.is_nested)
}

/// Returns the `submitted` code with the tests of the `given` code in place of its own. Its lines keep their numbers.
pub fn restore(submitted: &str, given: &str) -> String {
    let given_items = test_items(given);
    let keeps_nested = given_items.iter().any(|item| item.is_nested);

    let mut code = String::new();
    let mut copied = 0;
    for item in test_items(submitted).into_iter().filter(|item| !(item.is_nested && keeps_nested)) {
        code.push_str(&submitted[copied..item.bytes.start]);
        code.extend(submitted[item.bytes.clone()].matches('\n'));
        copied = item.bytes.end;
    }
    code.push_str(&submitted[copied..]);

    for item in given_items.into_iter().filter(|item| !item.is_nested) {
        // Tests at the end of a file keep their line numbers too.
        let tests = &given[item.bytes];
        code.truncate(code.trim_end().len());
        if !tests.starts_with(['\r', '\n']) {
            code.push('\n');
        }
        code.push_str(tests);
    }
    code
}

/// Returns true if two files have the same tests at their top level, apart from white space.
pub fn has_same_tests(one: &str, other: &str) -> bool {
    restore("", one).split_whitespace().eq(restore("", other).split_whitespace())
}

fn test_items(code: &str) -> Vec<TestItem> {
    let mut items = Vec::new();
    let mut marks = Punctuation { code, at: 0 }.peekable();
    let mut depth = 0_usize;
    let mut item_start = 0;

    while let Some((at, mark)) = marks.next() {
        match mark {
            b'#' if marks.next_if(|(_, next)| *next == b'[').is_some() => {
                let Some(end) = skip_to(&mut marks, b"]", 1) else { break };
                let attribute: String = code[at..end].split_whitespace().collect();
                if attribute.starts_with("#!") {
                    item_start = end;
                } else if is_test_attribute(&attribute) || (depth == 0 && attribute == "#[cfg(test)]") {
                    let Some(mut end) = skip_to(&mut marks, b";}", 0) else { break };
                    // An item such as `use a::{b, c};` goes on after its brace.
                    if marks.next_if_eq(&(end, b';')).is_some() {
                        end += 1;
                    }
                    items.push(TestItem { bytes: item_start..end, is_nested: depth > 0 });
                    item_start = end;
                }
            }
            b'{' | b'}' | b';' | b'\n' => {
                depth = (depth + usize::from(mark == b'{')).saturating_sub(usize::from(mark == b'}'));
                item_start = at + 1;
            }
            _ => {}
        }
    }
    items
}

fn is_test_attribute(attribute: &str) -> bool {
    let name = attribute.trim_start_matches("#[").split(['(', ']']).next().unwrap_or_default();
    name == "test" || name.ends_with("::test")
}

/// Reads up to one of the `ends` that is outside all brackets, of which `depth` are open. Returns the position after it.
fn skip_to(marks: &mut impl Iterator<Item = (usize, u8)>, ends: &[u8], mut depth: usize) -> Option<usize> {
    for (at, mark) in marks {
        match mark {
            b'(' | b'[' | b'{' => depth += 1,
            b')' | b']' | b'}' => depth = depth.checked_sub(1)?,
            _ => {}
        }
        if depth == 0 && ends.contains(&mark) {
            return Some(at + 1);
        }
    }
    None
}

/// Yields the brackets, `#` and `;` outside comments and literals. A line break stands for the end of a `//!` comment.
struct Punctuation<'a> {
    code: &'a str,
    at: usize,
}

impl Iterator for Punctuation<'_> {
    type Item = (usize, u8);

    fn next(&mut self) -> Option<(usize, u8)> {
        loop {
            let rest = &self.code[self.at..];
            let first = rest.chars().next()?;
            let start = self.at;
            self.at += token_length(rest, first);

            if rest.starts_with("//!") {
                return Some((self.at - 1, b'\n'));
            }
            if "#;()[]{}".contains(first) {
                return Some((start, rest.as_bytes()[0]));
            }
        }
    }
}

/// Returns the length of the comment, literal or single character at the start of `code`.
fn token_length(code: &str, first: char) -> usize {
    let through = |from: usize, end: &str| code[from..].find(end).map_or(code.len(), |at| from + at + end.len());
    match first {
        '/' if code.starts_with("//") => through(0, "\n"),
        '/' if code.starts_with("/*") => block_comment_length(code),
        '"' => string_length(code),
        'r' if code[1..].trim_start_matches('#').starts_with('"') => {
            let hashes = &code[1..through(1, "\"") - 1];
            through(hashes.len() + 2, &format!("\"{hashes}"))
        }
        '\'' => {
            let mut letters = code.char_indices().skip(1);
            match (letters.next(), letters.next()) {
                (Some((_, '\\')), Some((at, escaped))) => through(at + escaped.len_utf8(), "'"),
                (_, Some((at, '\''))) => at + 1,
                // This starts a lifetime.
                _ => 1,
            }
        }
        _ => first.len_utf8(),
    }
}

fn string_length(code: &str) -> usize {
    let mut letters = code.char_indices().skip(1);
    while let Some((at, letter)) = letters.next() {
        match letter {
            '"' => return at + 1,
            '\\' => drop(letters.next()),
            _ => {}
        }
    }
    code.len()
}

fn block_comment_length(code: &str) -> usize {
    let mut depth = 0;
    let mut at = 0;
    while let Some(pair) = code.as_bytes().get(at..at + 2) {
        match pair {
            b"/*" => depth += 1,
            b"*/" => depth -= 1,
            _ => {
                at += 1;
                continue;
            }
        }
        at += 2;
        if depth == 0 {
            return at;
        }
    }
    code.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    const GIVEN: &str = "fn f() { todo!() }\n#[cfg(test)]\nmod tests { #[test] fn a() { assert!(f()) } }";
    const GIVEN_TESTS: &str = "\n#[cfg(test)]\nmod tests { #[test] fn a() { assert!(f()) } }";

    #[test]
    fn own_tests_give_way_to_the_given_ones() {
        for (submitted, kept) in [
            ("fn f() {}\n#[cfg(test)]\nmod tests { #[test] fn a() {} }\nfn g() {}", "fn f() {}\n\n\nfn g() {}"),
            ("//! Mine.\n#![allow(x)]\n/// A test.\n#[ignore] #[test] fn b() { '}'; }", "//! Mine.\n#![allow(x)]"),
            ("#[cfg(test)] use a::{b, c};fn f<'a>(x: [u8; 2]) {}", "fn f<'a>(x: [u8; 2]) {}"),
            ("#[test] fn b() { r#\"}\"\"#; \"\\\"}\"; /* /* } */ } */ }fn f() {}", "fn f() {}"),
            ("#![a)] #[test] fn b() {} fn f() {}", "#![a)] #[test] fn b() {} fn f() {}"),
            ("mod tests { #[test] fn a() {} }", "mod tests { }"),
            ("const A: &str = \"#[test] fn a() {}\"; // #[test]", "const A: &str = \"#[test] fn a() {}\"; // #[test]"),
        ] {
            assert_eq!(restore(submitted, GIVEN), format!("{kept}{GIVEN_TESTS}"));
        }
    }

    #[test]
    fn nested_tests_of_the_instructor_stay() {
        let code = "mod shapes { fn f() {} #[cfg(test)] mod tests { #[test] fn a() {} } }";

        assert!(has_nested_tests(code) && !has_tests(code) && !has_nested_tests(GIVEN));
        assert_eq!(restore(code, code), code);
    }
}
