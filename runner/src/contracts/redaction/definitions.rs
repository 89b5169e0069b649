//! Finds the functions and docstrings in source code, and blanks them.
//!
//! This reads only brackets and indentation. A mistake can spoil a test's feedback, but never its score.

use std::ops::Range;
use std::sync::LazyLock;

use fancy_regex::Regex;

/// The last part of a docstring's name.
pub(super) const DOCSTRING: &str = "__doc__";

/// Python's comments and strings.
static PYTHON_LITERALS: LazyLock<Regex> = LazyLock::new(|| {
    let pattern = r#"#.*|'''(?s:\\.|.)*?'''|"""(?s:\\.|.)*?"""|'(?s:\\.|[^'\\])*'|"(?s:\\.|[^"\\])*""#;
    Regex::new(pattern).expect("the regex is valid")
});
/// The comments, strings and characters of C, Go, Java and Rust.
static C_LITERALS: LazyLock<Regex> = LazyLock::new(|| {
    let strings = r##""""(?s:\\.|.)*?"""|r#"(?s:.*?)"#|"(?s:\\.|[^"\\])*"|`[^`]*`"##;
    Regex::new(&format!(r"//.*|/\*(?s:.*?)\*/|{strings}|'(?:\\.[^']*|[^'\\])'")).expect("the regex is valid")
});

/// A named piece of code that a file can do without.
pub(super) struct Definition {
    /// The name with those of the enclosing classes or modules, such as `SquareTest::Area::zero`.
    pub name: String,
    range: Range<usize>,
    /// What keeps the file valid without it.
    filler: String,
}

/// Returns the definitions in a file. There are none if its language is unknown.
pub(super) fn find(path: &str, text: &str) -> Vec<Definition> {
    match path.rsplit('.').next() {
        Some("py") => in_python(text),
        Some("java") => in_braces(text, &["class", "interface"], Extent::Whole),
        Some("rs") => in_braces(text, &["fn", "mod"], Extent::Whole),
        // No semicolon ends the imports above a function, and Unity's `main` names each test.
        Some("go") => in_braces(text, &["func"], Extent::Body),
        Some("c") => in_braces(text, &[], Extent::Body),
        _ => Vec::new(),
    }
}

/// Returns the text without these definitions. The remaining lines keep their numbers.
pub(super) fn blank(text: &str, mut definitions: Vec<&Definition>) -> String {
    definitions.sort_by_key(|definition| definition.range.start);

    let mut result = String::new();
    let mut position = 0;
    for Definition { range, filler, .. } in definitions {
        if range.end <= position {
            continue;
        }
        let start = range.start.max(position);
        result.push_str(&text[position..start]);
        result.push_str(filler);
        result.extend(text[start..range.end].matches('\n'));
        position = range.end;
    }
    result + &text[position..]
}

/// Overwrites each byte of a comment with a space, and each byte of a string with a quote.
fn mask(text: &str, literals: &Regex) -> String {
    let mut code = String::new();
    for literal in literals.find_iter(text).flatten() {
        code.push_str(&text[code.len()..literal.start()]);
        let filler = if literal.as_str().starts_with(['#', '/']) { " " } else { "\"" };
        code.push_str(&filler.repeat(literal.as_str().len()));
    }
    code.push_str(&text[code.len()..]);
    code
}

fn indent_of(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

/// A logical line of Python.
struct Statement<'a> {
    range: Range<usize>,
    indent: &'a str,
    code: &'a str,
}

impl<'a> Statement<'a> {
    /// Returns the name of the class or function that this line starts.
    fn declared_name(&self) -> Option<&'a str> {
        let (keyword, rest) = self.code.trim_start_matches("async ").split_once(' ')?;
        let name = rest.trim_start().split(['(', '[', ':', ' ']).next()?;
        matches!(keyword, "class" | "def").then_some(name)
    }
}

/// Splits masked code into its logical lines, without the empty ones.
fn statements(code: &str) -> Vec<Statement<'_>> {
    let mut found = Vec::new();
    let mut range = 0..0;
    let mut depth = 0_usize;

    for line in code.split_inclusive('\n') {
        range.end += line.len();
        depth += line.matches(['(', '[', '{']).count();
        depth = depth.saturating_sub(line.matches([')', ']', '}']).count());
        if depth > 0 || line.trim_end().ends_with('\\') {
            continue;
        }

        let whole = &code[range.clone()];
        let (indent, rest) = whole.split_at(indent_of(whole));
        if !rest.is_empty() {
            found.push(Statement { range: range.clone(), indent, code: rest });
        }
        range.start = range.end;
    }
    found
}

fn in_python(text: &str) -> Vec<Definition> {
    let code = mask(text, &PYTHON_LITERALS);
    let lines = statements(&code);
    let mut found = Vec::new();
    let mut scopes: Vec<(usize, &str)> = Vec::new();

    for (at, line) in lines.iter().enumerate() {
        let indent = line.indent.len();
        scopes.retain(|(outer, _)| *outer < indent);
        let mut names: Vec<&str> = scopes.iter().map(|(_, name)| *name).collect();
        let filler = format!("{}pass", line.indent);

        let is_first = lines[..at].last().is_none_or(|previous| previous.declared_name().is_some());
        if let Some(name) = line.declared_name() {
            names.push(name);
            scopes.push((indent, name));
            found.push(Definition { name: names.join("::"), range: python_block(text, &lines, at), filler });
        } else if is_first && line.code.trim_start_matches(['r', 'R', 'u', 'U']).starts_with('"') {
            names.push(DOCSTRING);
            found.push(Definition { name: names.join("::"), range: line.range.clone(), filler });
        }
    }
    found
}

/// Returns the block that starts in the line with index `at`, with its decorators and comments.
fn python_block(text: &str, lines: &[Statement], at: usize) -> Range<usize> {
    let indent = lines[at].indent.len();
    let previous = lines[..at].iter().rfind(|line| !line.code.starts_with('@'));
    let body = lines[at + 1..].iter().take_while(|line| line.indent.len() > indent);
    let end = lines[at + body.count()].range.end;

    let is_inside = |line: &&str| line.trim().is_empty() || indent_of(line) > indent;
    let comments = text[end..].split_inclusive('\n').take_while(is_inside);
    previous.map_or(0, |line| line.range.end)..end + comments.map(str::len).sum::<usize>()
}

/// How much of a function is blanked.
#[derive(Clone, Copy)]
enum Extent {
    /// Its annotations and signature too.
    Whole,
    Body,
}

/// Finds the named blocks in a language with braces. Each of the `keywords` comes right before a name.
fn in_braces(text: &str, keywords: &[&str], extent: Extent) -> Vec<Definition> {
    let code = mask(text, &C_LITERALS);
    let mut found = Vec::new();
    // The name and the header of each open block.
    let mut open: Vec<(Option<String>, Range<usize>)> = Vec::new();
    let mut start = 0;

    for (at, letter) in outside_brackets(&code).filter(|(_, letter)| matches!(letter, '{' | '}' | ';')) {
        if letter == '{' {
            open.push((block_name(&code[start..at], keywords), start..at));
        } else if letter == '}'
            && let Some((Some(name), header)) = open.pop()
        {
            let mut names: Vec<&str> = open.iter().filter_map(|(outer, _)| outer.as_deref()).collect();
            names.push(&name);
            let (from, filler) = match extent {
                Extent::Whole => (header.start, ""),
                Extent::Body => (header.end, "{}"),
            };
            let end = at + 1;
            found.push(Definition { name: names.join("::"), range: from..end, filler: filler.into() });
        }
        start = at + 1;
    }
    found
}

/// Returns the characters that aren't within round or square brackets, with their positions. That includes the
/// outermost brackets themselves.
fn outside_brackets(code: &str) -> impl Iterator<Item = (usize, char)> {
    let mut depth = 0_usize;
    code.char_indices().filter(move |(_, letter)| {
        let before = depth;
        match letter {
            '(' | '[' => depth += 1,
            ')' | ']' => depth = depth.saturating_sub(1),
            _ => {}
        }
        before == 0 || depth == 0
    })
}

/// Returns the name that the code before a `{` declares.
fn block_name(header: &str, keywords: &[&str]) -> Option<String> {
    let is_separator = |letter: char| !letter.is_alphanumeric() && letter != '_';
    let outer: String = outside_brackets(header).map(|(_, letter)| letter).collect();
    let words: Vec<&str> = outer.split(is_separator).filter(|word| !word.is_empty()).collect();
    if let Some(pair) = words.windows(2).rfind(|pair| keywords.contains(&pair[0])) {
        return Some(pair[1].to_owned());
    }

    let (bracket, _) = outside_brackets(header).filter(|(_, letter)| *letter == '(').last()?;
    let name = header[..bracket].trim_end().rsplit(is_separator).next()?;
    // Criterion declares a test as `Test(suite, name)`.
    let arguments: Vec<&str> = header[bracket + 1..].split([',', ')']).map(str::trim).take(2).collect();
    Some(if name == "Test" { arguments.join("::") } else { name.to_owned() })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn without(name: &str, path: &str, text: &str) -> String {
        blank(text, find(path, text).iter().filter(|definition| definition.name == name).collect())
    }

    #[test]
    fn python_function_goes_with_its_decorators_and_comments() {
        let text = "class A:\n  # é\n  @cases([\n1])\n  def b(self):\n    x = '''\ndef c(): ('''\n    # 2\ndef b(): 3";
        assert_eq!(without("A::b", "a.py", text), "class A:\n  pass\n\n\n\n\n\n\ndef b(): 3");
    }

    #[test]
    fn docstring_goes_without_its_function() {
        let text = "def f():\n    r'''>>> f()\n    1'''\n    return 0\n";
        assert_eq!(without("f::__doc__", "a.py", text), "def f():\n    pass\n\n    return 0\n");
    }

    #[test]
    fn braces_in_literals_and_annotations_are_skipped() {
        for (path, name, text, expected) in [
            (
                "A.java",
                "A::B::c",
                "class A { void c() {} class B { @V({1}) @T(E.class) void c() throws E { f('}', \"}\"); } } }",
                "class A { void c() {} class B { } }",
            ),
            (
                "a.rs",
                "t::c",
                "mod t { use a::*; #[test] fn c() -> R<()> { f::<'a>(); /* } */ } }",
                "mod t { use a::*; }",
            ),
            ("a.c", "c", "#include <a.h>\nvoid c(void) { f(1); }", "#include <a.h>\nvoid c(void) {}"),
            ("a.c", "s::c", "Test(s, c, .timeout = 1) { f(1); }", "Test(s, c, .timeout = 1) {}"),
            ("a.go", "TestC", "package a\nfunc TestC(t *T) { x := `}` }", "package a\nfunc TestC(t *T) {}"),
        ] {
            assert_eq!(without(name, path, text), expected);
        }
    }
}
