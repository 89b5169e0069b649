//! Edits the options of one command in a line of shell code. Words keep their quotes, so the shell reads them as before.

use std::fmt;

const AND: &str = "&&";

/// Splits commands that `&&` joins into words. Returns `None` for any other shell syntax, such as a pipe.
pub(super) fn split(line: &str) -> Option<Vec<String>> {
    let mut words = vec![String::new()];
    let mut quote = None;
    let mut letters = line.trim().chars().peekable();

    while let Some(letter) = letters.next() {
        let word = words.last_mut()?;
        match (quote, letter) {
            (None | Some('"'), '\\') => word.extend([letter, letters.next()?]),
            (None, ' ' | '\t') => words.push(String::new()),
            (None, '&') if letters.next_if_eq(&'&').is_some() => words.extend([AND.into(), String::new()]),
            (None, '&' | '|' | ';' | '<' | '>' | '(' | ')' | '`' | '#' | '\n') => return None,
            (None, '"' | '\'') => {
                quote = Some(letter);
                word.push(letter);
            }
            _ => {
                quote = quote.filter(|open| *open != letter);
                word.push(letter);
            }
        }
    }

    words.retain(|word| !word.is_empty());
    quote.is_none().then_some(words)
}

/// Returns text as one word for the shell.
pub(crate) fn quote(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}

/// A line of shell code, taken apart at the word that names a tool.
#[derive(Clone, Debug)]
pub(super) struct CommandLine {
    /// Earlier commands, variables, and launchers such as `npx`.
    pub before: Vec<String>,
    pub tool: String,
    pub arguments: Vec<String>,
    /// Later commands, from their `&&`.
    pub after: Vec<String>,
}

impl CommandLine {
    /// Takes the word at `index` for the tool.
    pub fn at(words: &[String], index: usize) -> Self {
        let rest = &words[index + 1..];
        let (arguments, after) = rest.split_at(rest.iter().position(|word| word == AND).unwrap_or(rest.len()));
        Self {
            before: words[..index].into(),
            tool: words[index].clone(),
            arguments: arguments.into(),
            after: after.into(),
        }
    }

    /// Returns the words of this command that come before the tool, apart from variables and options with a value.
    pub fn launcher(&self) -> Vec<&str> {
        let own = self.before.rsplit(|word| word == AND).next().unwrap_or_default();
        own.iter().map(String::as_str).filter(|word| !word.contains('=')).collect()
    }

    /// Returns true if the line has no other command.
    pub fn is_alone(&self) -> bool {
        self.after.is_empty() && !self.before.iter().any(|word| word == AND)
    }

    /// Returns true if one of the `options`, which spaces separate, is among the arguments.
    pub fn has(&self, options: &str) -> bool {
        self.arguments.iter().any(|word| is_among(word, options))
    }

    /// Removes `switches`, and `options` with their values. Spaces separate the names in both lists.
    pub fn without(&self, switches: &str, options: &str) -> Self {
        let mut arguments = Vec::new();
        let mut words = self.arguments.iter().peekable();
        while let Some(word) = words.next() {
            let needs_value = is_among(word, options);
            if !needs_value && !is_among(word, switches) {
                arguments.push(word.clone());
            } else if !word.contains('=') {
                let is_count = |next: &str| is_among(word, "--bail -j --parallel") && next.parse::<u32>().is_ok();
                words.next_if(|next| needs_value || is_count(next) || next.parse::<bool>().is_ok());
            }
        }
        Self { arguments, ..self.clone() }
    }

    /// Adds options after the tool's own, and before any that it only passes on.
    pub fn with(&self, options: &str) -> Self {
        let end = self.arguments.iter().position(|word| word == "--" || word == "-args");
        self.inserting(end.unwrap_or(self.arguments.len()), options)
    }

    /// Adds options before the argument at `index`.
    pub fn inserting(&self, index: usize, options: &str) -> Self {
        let mut line = self.clone();
        line.arguments.insert(index, options.into());
        line
    }
}

impl fmt::Display for CommandLine {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let words = self.before.iter().chain([&self.tool]).chain(&self.arguments).chain(&self.after);
        formatter.write_str(&words.map(String::as_str).collect::<Vec<_>>().join(" "))
    }
}

fn is_among(word: &str, options: &str) -> bool {
    let name = word.split_once('=').map_or(word, |(name, _)| name);
    options.split_whitespace().any(|option| option == name)
}
