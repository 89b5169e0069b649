//! Finds the docstrings that have examples. See <https://docs.python.org/3/library/doctest.html>.

use crate::bundle::test_files::file_name;

/// A function or class whose body the current line is in.
struct Scope {
    indent: usize,
    name: String,
    is_class: bool,
}

/// Returns the names of a module's functions, classes and methods with examples, such as `Stack.push`. The module's own
/// docstring has the module's name.
pub(super) fn names(path: &str, text: &str) -> Vec<String> {
    let mut found = Vec::new();
    let mut scopes: Vec<Scope> = Vec::new();
    // A docstring is the first statement of a file, class or function.
    let mut is_first = true;

    for line in logical_lines(text) {
        let code = line.trim_start();
        if let Some(docstring) = as_string(code).filter(|_| is_first) {
            let has_examples = docstring.lines().any(|line| line.trim_start().starts_with(">>> "));
            // Python's own search doesn't look inside functions either.
            let is_reachable = scopes.iter().rev().skip(1).all(|scope| scope.is_class);
            let name = qualified_name(&scopes, path);
            if has_examples && is_reachable && !found.contains(&name) {
                found.push(name);
            }
        }

        is_first = false;
        if let Some((kind @ ("class" | "def"), rest)) = code.trim_start_matches("async ").split_once(' ') {
            let indent = line.len() - code.len();
            let name = rest.trim_start().split(['(', ':', ' ', '[']).next().unwrap_or_default();
            scopes.retain(|scope| scope.indent < indent);
            scopes.push(Scope { indent, name: name.to_owned(), is_class: kind == "class" });
            is_first = code.trim_end().ends_with(':');
        }
    }
    found
}

fn qualified_name(scopes: &[Scope], path: &str) -> String {
    if scopes.is_empty() {
        return file_name(path).trim_end_matches(".py").to_owned();
    }
    scopes.iter().map(|scope| scope.name.as_str()).collect::<Vec<_>>().join(".")
}

/// Returns the text of a statement that starts with a string.
fn as_string(code: &str) -> Option<&str> {
    let literal = code.trim_start_matches(['r', 'R', 'u', 'U']);
    literal.starts_with(['"', '\'']).then(|| literal.trim_start_matches(['"', '\'']))
}

/// Splits code into statements, without comments. A string or a bracket continues a statement on the next line.
fn logical_lines(text: &str) -> Vec<String> {
    let mut lines = Vec::new();
    let mut line = String::new();
    let mut depth = 0_usize;
    let mut rest = text;

    while let Some(first) = rest.chars().next() {
        let length = match first {
            '#' => rest.find('\n').unwrap_or(rest.len()),
            '"' | '\'' => string_length(rest),
            _ => first.len_utf8(),
        };
        match first {
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' => depth = depth.saturating_sub(1),
            _ => {}
        }

        if first == '\n' && depth == 0 {
            lines.push(std::mem::take(&mut line));
        } else if first != '#' {
            line.push_str(&rest[..length]);
        }
        rest = &rest[length..];
    }

    lines.push(line);
    lines.retain(|line| !line.trim().is_empty());
    lines
}

/// Returns the length of the string at the start of `code`. A short string ends with its line, even if it isn't closed.
fn string_length(code: &str) -> usize {
    let quotes = ["\"\"\"", "'''"].into_iter().find(|quotes| code.starts_with(quotes)).unwrap_or(&code[..1]);
    let mut letters = code.char_indices().skip(quotes.len());
    while let Some((at, letter)) = letters.next() {
        match letter {
            '\\' => drop(letters.next()),
            '\n' if quotes.len() == 1 => return at,
            _ if code[at..].starts_with(quotes) => return at + quotes.len(),
            _ => {}
        }
    }
    code.len()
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
def page():
    return '''<p>
    ''' + "'''" + '''
    '''
def short():
    '>>> short()'
def late():
    x = 1
    """>>> late()"""
"#;
        assert_eq!(names("pkg/lab.py", text), ["lab", "long", "Stack.top", "short"]);
    }
}
