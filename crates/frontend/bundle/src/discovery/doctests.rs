//! Finds the docstrings that have examples. See <https://docs.python.org/3/library/doctest.html>.

use crate::test_files::file_name;

/// A function or class whose body the current line is in.
struct Scope<'a> {
    indent: usize,
    name: &'a str,
    is_class: bool,
}

/// Returns the names of a module's functions, classes and methods with examples, such as `Stack.push`. The module's own
/// docstring has the module's name.
pub(super) fn names(path: &str, text: &str) -> Vec<String> {
    let mut found = Vec::new();
    let mut scopes: Vec<Scope> = Vec::new();
    // A docstring can follow the start of the file, and the colon that ends a signature.
    let mut expects_docstring = true;
    let mut is_in_signature = false;

    let mut lines = text.lines();
    while let Some(line) = lines.next() {
        let code = line.trim_start();
        if code.is_empty() || code.starts_with('#') {
            continue;
        }

        if let Some((before, has_examples)) = read_long_string(code, &mut lines) {
            let is_docstring = expects_docstring && matches!(before, "" | "r" | "R" | "u");
            // Python's own search doesn't look inside functions either.
            let is_reachable = scopes.iter().rev().skip(1).all(|scope| scope.is_class);
            let name = qualified_name(&scopes, path);
            if is_docstring && has_examples && is_reachable && !found.contains(&name) {
                found.push(name);
            }
            expects_docstring = false;
            continue;
        }

        if let Some((kind @ ("class" | "def"), rest)) = code.trim_start_matches("async ").split_once(' ') {
            let indent = line.len() - code.len();
            let name = rest.trim_start().split(['(', ':', ' ', '[']).next().unwrap_or_default();
            scopes.retain(|scope| scope.indent < indent);
            scopes.push(Scope { indent, name, is_class: kind == "class" });
            is_in_signature = true;
        }
        expects_docstring = is_in_signature && code.split('#').next().unwrap_or_default().trim_end().ends_with(':');
        is_in_signature &= !expects_docstring;
    }
    found
}

fn qualified_name(scopes: &[Scope], path: &str) -> String {
    if scopes.is_empty() {
        return file_name(path).trim_end_matches(".py").to_owned();
    }
    scopes.iter().map(|scope| scope.name).collect::<Vec<_>>().join(".")
}

/// If a string in triple quotes starts in `line`, reads it to its end. Returns the code before it, and whether it has an
/// example.
fn read_long_string<'a>(line: &'a str, lines: &mut impl Iterator<Item = &'a str>) -> Option<(&'a str, bool)> {
    let (start, quotes) = ["\"\"\"", "'''"].into_iter().filter_map(|it| Some((line.find(it)?, it))).min()?;
    let mut has_examples = false;
    for part in std::iter::once(&line[start + quotes.len()..]).chain(lines) {
        has_examples |= part.trim_start().starts_with(">>> ");
        if part.contains(quotes) {
            break;
        }
    }
    Some((&line[..start], has_examples))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_docstrings_with_examples_are_tests() {
        let text = r#"# A comment.
"""
>>> 1
"""
def plain():
    """No example.
def quoted():
    """
def long(a,
         b):  # why
    r'''>>> long(1, 2)'''
    def inner():
        """>>> inner()"""
class Stack:
    @property
    def top(self):
        """
        >>> Stack().top
        """
def late():
    x = 1
    """>>> late()"""
"#;
        assert_eq!(names("pkg/lab.py", text), ["lab", "long", "Stack.top"]);
    }
}
