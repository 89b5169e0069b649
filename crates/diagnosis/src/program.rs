//! Answers simple questions about the student's code: where a name gets its value, and which blocks enclose a line.
//!
//! Scopes are ignored, so the answers are likely, but not certain.

use std::collections::{HashMap, HashSet};

use crate::errors::Location;
use crate::parse::{Language, Outline};
use crate::syntax::{Code, makes_float, names};
use crate::{CodeLine, SourceFile, clip};

/// The maximum number of statements that are read.
const MAX_STATEMENTS: usize = 20_000;
/// The maximum number of statements to collect when tracing where a value came from.
const MAX_ORIGINS: usize = 12;
/// Identifiers whose presence shows that a program reads its input.
const READERS: [&str; 13] = [
    "input",
    "stdin",
    "fileinput",
    "open",
    "read",
    "scanf",
    "getchar",
    "gets",
    "cin",
    "Scanner",
    "get_int",
    "get_float",
    "get_string",
];

/// One statement, or a block's head: the line that opens the block, such as `if x > 0:`.
#[derive(Debug)]
pub(crate) struct Statement<'a> {
    /// The position in [`Program::statements`].
    index: usize,
    file: &'a str,
    pub line: usize,
    /// The whole first line, which may have other statements too.
    line_text: &'a str,
    pub language: Language,
    /// The number of blocks around the statement.
    pub depth: usize,
    text: &'a str,
    mask: String,
}

impl Statement<'_> {
    pub fn code(&self) -> Code<'_> {
        Code { text: self.text, mask: &self.mask }
    }

    pub fn is_python(&self) -> bool {
        self.language == Language::Python
    }

    pub fn to_line(&self) -> CodeLine {
        CodeLine { file: self.file.into(), number: self.line, text: clip(self.line_text) }
    }

    /// Returns the first word, such as `if`.
    pub fn keyword(&self) -> &str {
        names(&self.mask).next().unwrap_or_default()
    }

    pub fn is_loop(&self) -> bool {
        matches!(self.keyword(), "for" | "while" | "do")
    }

    pub fn is_condition(&self) -> bool {
        matches!(self.keyword(), "if" | "elif" | "else" | "while")
    }

    pub fn is_exit(&self) -> bool {
        matches!(self.keyword(), "break" | "return")
    }

    /// Returns the variable that the statement sets to 0, or to an empty string or collection.
    pub fn emptied_variable(&self) -> Option<&str> {
        let (target, source) = self.assignment()?;
        let is_empty = matches!(source.mask, "0" | "[]" | "{}" | "''" | "\"\"");
        (is_empty && target.mask == self.keyword()).then_some(target.mask)
    }

    /// Returns true if the statement assigns one variable's value to another.
    pub fn is_copy(&self) -> bool {
        let is_name = |code: Code<'_>| names(code.mask).next() == Some(code.mask);
        !self.is_loop() && self.assignment().is_some_and(|(target, source)| is_name(target) && is_name(source))
    }

    pub fn mentions(&self, name: &str) -> bool {
        names(&self.mask).any(|it| it == name)
    }

    pub fn reads_input(&self) -> bool {
        names(&self.mask).any(|name| READERS.contains(&name)) || self.mask.contains("System.in")
    }

    /// Returns true if the statement has a `/` or `float` whose result isn't converted to an integer.
    pub fn makes_float(&self) -> bool {
        let source = self.assignment().map_or("", |(_, source)| source.mask);
        makes_float(&self.mask) && !["int(", "math.floor("].iter().any(|call| source.starts_with(call))
    }

    /// Returns the name of the Python function that the statement defines.
    pub fn defined_function(&self) -> Option<&str> {
        names(&self.mask).nth(1).filter(|_| self.keyword() == "def")
    }

    /// Splits `a = b`, or Python's `for a in b`, into the target `a` and the source `b`.
    pub fn assignment(&self) -> Option<(Code<'_>, Code<'_>)> {
        let code = self.code();
        if self.is_python() && self.mask.starts_with("for ") {
            let at = self.mask.find(" in ").filter(|at| *at > 3)?;
            return Some((code.slice(4..at), code.slice(at + 4..self.mask.trim_end_matches(':').len())));
        }
        let is_comparison =
            |at: usize| self.mask[..at].ends_with(['=', '<', '>', '!']) || self.mask[at + 1..].starts_with('=');
        let at = code.find_outside_brackets('=').into_iter().find(|at| !is_comparison(*at))?;
        Some((code.slice(0..at), code.slice(at + 1..self.mask.trim_end_matches(';').len())))
    }

    pub fn assigns(&self, name: &str) -> bool {
        self.assignment().is_some_and(|(targets, _)| {
            names(targets.mask.split('[').next().unwrap_or_default()).any(|target| target == name)
        })
    }

    /// Returns true if the statement assigns to `name`, or may change its value in another way.
    pub fn may_change(&self, name: &str) -> bool {
        let changes = [".", "++", "--", " :="].map(|suffix| format!("{name}{suffix}"));
        let prefixed = ["&", "++", "--"].map(|prefix| format!("{prefix}{name}"));
        self.assigns(name) || changes.iter().chain(&prefixed).any(|change| self.mask.contains(change.as_str()))
    }
}

/// The student's files, split into statements.
#[derive(Debug)]
pub(crate) struct Program<'a> {
    files: &'a [SourceFile],
    pub statements: Vec<Statement<'a>>,
    /// The declared types of each name, in C and Java.
    types: HashMap<String, HashSet<String>>,
}

impl<'a> Program<'a> {
    pub fn new(files: &'a [SourceFile]) -> Self {
        let mut program = Self { files, statements: Vec::new(), types: HashMap::new() };
        for file in files {
            if let Some(language) = Language::of(&file.name).filter(|_| program.statements.len() < MAX_STATEMENTS) {
                program.add_file(file, language);
            }
        }
        program
    }

    fn add_file(&mut self, file: &'a SourceFile, language: Language) {
        let Some(outline) = Outline::parse(&file.text, language) else { return };
        let without_comment = |(text, mask): (&'a str, &str)| text.get(..mask.trim_end().len()).unwrap_or(text).trim();
        let lines: Vec<&str> = file.text.split('\n').zip(outline.mask.split('\n')).map(without_comment).collect();
        for span in outline.statements.into_iter().take(MAX_STATEMENTS - self.statements.len()) {
            let mask = outline.mask.get(span.bytes.clone()).unwrap_or_default().trim_end();
            let text = file.text.get(span.bytes.start..span.bytes.start + mask.len()).unwrap_or_default();
            if !text.is_empty() {
                self.statements.push(Statement {
                    index: self.statements.len(),
                    file: &file.name,
                    line: span.row + 1,
                    line_text: lines.get(span.row).copied().unwrap_or_default(),
                    language,
                    depth: span.depth,
                    text,
                    mask: mask.to_owned(),
                });
            }
        }
        for (name, kind) in outline.variables {
            self.types.entry(name).or_default().insert(kind);
        }
    }

    /// Returns true if `name` is declared, and always with one of these types.
    pub fn has_type(&self, name: &str, types: &[&str]) -> bool {
        self.types.get(name).is_some_and(|declared| declared.iter().all(|it| types.contains(&it.as_str())))
    }

    /// Returns the line that an error message refers to, if it is in one of the student's files.
    pub fn line_at(&self, location: &Location) -> Option<CodeLine> {
        let path = location.file.trim_start_matches("./");
        let is_library = ["/usr/", "/lib/python", "site-packages/"].iter().any(|folder| path.contains(folder));
        let is_named = |file: &&SourceFile| {
            path == file.name || path.ends_with(&format!("/{}", file.name)) || file.name.ends_with(&format!("/{path}"))
        };
        let file = self.files.iter().filter(is_named).max_by_key(|file| (file.name == path, file.name.len()));
        let file = file.filter(|_| !is_library)?;
        let text = file.text.lines().nth(location.line.checked_sub(1)?).unwrap_or_default();
        Some(CodeLine { file: file.name.clone(), number: location.line, text: clip(text.trim()) })
    }

    /// Returns the first statement that starts in a line, or else the one that contains the line.
    pub fn statement_at(&self, line: &CodeLine) -> Option<&Statement<'a>> {
        let in_file = || self.statements.iter().filter(|it| it.file == line.file);
        in_file().find(|it| it.line == line.number).or_else(|| in_file().rfind(|it| it.line < line.number))
    }

    /// Returns the statements of the file that contains `statement`.
    pub fn same_file(&self, statement: &Statement<'a>) -> Vec<&Statement<'a>> {
        self.statements.iter().filter(|it| it.file == statement.file).collect()
    }

    /// Returns the statement before `statement`.
    pub fn previous(&self, statement: &Statement<'a>) -> Option<&Statement<'a>> {
        self.statements[..statement.index].last().filter(|it| it.file == statement.file)
    }

    /// Returns the opening lines (`if`, `for`, `def` and so on) of the blocks around a statement, innermost first.
    pub fn enclosing(&self, statement: &Statement<'a>) -> Vec<&Statement<'a>> {
        let (mut depth, mut heads) = (statement.depth, Vec::new());
        for before in self.statements[..statement.index].iter().rev().take_while(|it| it.file == statement.file) {
            if before.depth < depth {
                depth = before.depth;
                heads.push(before);
            }
        }
        heads
    }

    /// Returns the statements in the block that starts with `head`.
    pub fn body(&self, head: &Statement<'a>) -> Vec<&Statement<'a>> {
        let is_inside = |it: &&Statement<'a>| it.file == head.file && it.depth > head.depth;
        self.statements[head.index + 1..].iter().take_while(is_inside).collect()
    }

    /// Returns the opening line of the innermost loop around a statement.
    pub fn innermost_loop(&self, statement: &Statement<'a>) -> Option<&Statement<'a>> {
        self.enclosing(statement).into_iter().find(|it| it.is_loop())
    }

    /// Returns the statements of a function, followed by those of the functions that it calls directly.
    pub fn body_with_callees(&self, head: &Statement<'a>) -> Vec<&Statement<'a>> {
        let mut body = self.body(head);
        let used: HashSet<&str> = body.iter().copied().flat_map(|it| names(&it.mask)).collect();
        let is_called = |it: &&Statement<'a>| {
            it.index != head.index && it.defined_function().is_some_and(|name| used.contains(name))
        };
        body.extend(self.statements.iter().filter(is_called).take(MAX_ORIGINS).flat_map(|it| self.body(it)));
        body
    }

    /// Counts the occurrences of `name` in the program. Includes string literals, since an f-string can use a variable.
    pub fn count_mentions(&self, name: &str) -> usize {
        self.statements.iter().flat_map(|it| names(it.text)).filter(|it| *it == name).count()
    }

    /// Returns the definition of a Python function.
    pub fn function(&self, name: &str) -> Option<&Statement<'a>> {
        self.statements.iter().find(|it| it.defined_function() == Some(name))
    }

    /// Returns the assignments that may give `name` its value in the statement `user`, nearest first. If `name` is a
    /// function, returns its `return` statements, or its `def` line if it has none.
    pub fn definitions(&self, name: &str, user: &Statement<'a>) -> Vec<&Statement<'a>> {
        if let Some(head) = self.function(name) {
            let returns: Vec<_> = self.body(head).into_iter().filter(|it| it.keyword() == "return").collect();
            return if returns.is_empty() { vec![head] } else { returns };
        }
        let (before, after): (Vec<_>, Vec<_>) =
            self.same_file(user).into_iter().filter(|it| it.assigns(name)).partition(|it| it.index < user.index);
        // An assignment below `user` only matters if `user` can run after it, which requires `user` to be in a loop or
        // a function.
        let is_nested = user.depth > 0;
        before.into_iter().rev().chain(after.into_iter().filter(|_| is_nested)).collect()
    }

    /// Traces where the value of `expression` comes from. `user` is the statement that contains the expression. Returns
    /// the statements that contribute to the value, nearest first.
    pub fn origins(&self, expression: &str, user: &Statement<'a>) -> Vec<&Statement<'a>> {
        let mut found: Vec<&Statement<'a>> = Vec::new();
        self.add_definitions(expression, user, &mut found);
        let mut next = 0;
        while let Some(&statement) = found.get(next) {
            let source = statement.assignment().map_or(statement.code(), |(_, source)| source);
            self.add_definitions(source.mask, statement, &mut found);
            next += 1;
        }
        found
    }

    fn add_definitions<'s>(&'s self, expression: &str, user: &Statement<'a>, found: &mut Vec<&'s Statement<'a>>) {
        for definition in names(expression).take(MAX_ORIGINS).flat_map(|name| self.definitions(name, user)) {
            if found.len() < MAX_ORIGINS && found.iter().all(|it| it.index != definition.index) {
                found.push(definition);
            }
        }
    }

    /// If `expression` is an element of a list literal, returns the statement that defines the list, and the list's
    /// elements.
    pub fn list_behind(&self, expression: &str, user: &Statement<'a>) -> Option<(&Statement<'a>, Vec<&str>)> {
        let mut name = expression.split('[').next()?.trim();
        // Follow up to three assignments back, for example from `coin` to `for coin in coins` to `coins = [...]`.
        for _ in 0..3 {
            let definition = *self.definitions(name, user).first()?;
            let (_, source) = definition.assignment()?;
            if source.mask.starts_with(['[', '(', '{']) {
                let elements: Vec<&str> =
                    source.inside(0)?.split(',').iter().map(|it| it.text.trim_matches(['"', '\''])).collect();
                return (elements.len() > 2).then_some((definition, elements));
            }
            name = source.mask.split('[').next()?.trim();
        }
        None
    }
}

pub(crate) fn to_lines<'s, 'a: 's>(statements: impl IntoIterator<Item = &'s Statement<'a>>) -> Vec<CodeLine> {
    statements.into_iter().map(Statement::to_line).collect()
}
