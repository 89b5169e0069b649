//! Takes apart a statement that [`crate::parse`] found, and splits lines of output into tokens.

use std::ops::Range;

/// A piece of source code.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Code<'a> {
    pub text: &'a str,
    /// `text` with spaces in place of comments and the contents of strings. Byte offsets are the same in both.
    pub mask: &'a str,
}

impl<'a> Code<'a> {
    /// Returns a part of the code without surrounding spaces. `range` must start and end outside strings.
    pub fn slice(self, range: Range<usize>) -> Code<'a> {
        let mask = self.mask.get(range.clone()).unwrap_or_default();
        let start = range.start + mask.len() - mask.trim_start().len();
        let mask = mask.trim();
        match self.text.get(start..start + mask.len()) {
            Some(text) => Code { text, mask },
            None => Code { text: "", mask: "" },
        }
    }

    /// Returns the code from byte `start` on.
    pub fn after(self, start: usize) -> Code<'a> {
        self.slice(start..self.mask.len())
    }

    /// Returns the offsets at which `wanted` occurs outside brackets.
    pub fn find_outside_brackets(self, wanted: char) -> Vec<usize> {
        let (mut depth, mut found) = (0, Vec::new());
        for (at, c) in self.mask.char_indices() {
            if c == wanted && depth == 0 {
                found.push(at);
            }
            depth += depth_change(c);
        }
        found
    }

    /// Splits the code at each ASCII `separator` outside brackets.
    pub fn split(self, separator: char) -> Vec<Code<'a>> {
        let (mut start, mut parts) = (0, Vec::new());
        for end in self.find_outside_brackets(separator).into_iter().chain([self.mask.len()]) {
            parts.push(self.slice(start..end));
            start = end + 1;
        }
        parts.retain(|part| !part.text.is_empty());
        parts
    }

    /// Returns the code inside the bracket that opens at byte `open`.
    pub fn inside(self, open: usize) -> Option<Code<'a>> {
        let mut depth = 0;
        let (close, _) = self.mask.get(open..)?.char_indices().find(|(_, c)| {
            depth += depth_change(*c);
            depth == 0
        })?;
        (close > 0).then(|| self.slice(open + 1..open + close))
    }

    /// Returns the arguments of the first call of `function`.
    pub fn arguments(self, function: &str) -> Option<Vec<Code<'a>>> {
        let call = format!("{function}(");
        let (at, _) = self.mask.match_indices(&call).find(|(at, _)| !self.mask[..*at].ends_with(is_name_char))?;
        Some(self.inside(at + function.len())?.split(','))
    }

    /// If the code starts with a string literal, returns its prefix (such as `f`), its content and the code after it.
    pub fn leading_string(self) -> Option<(&'a str, &'a str, Code<'a>)> {
        let open = self.mask.find(['"', '\''])?;
        let prefix = &self.mask[..open];
        if prefix.len() > 2 || !prefix.chars().all(|c| "fFrR".contains(c)) {
            return None;
        }
        let delimiter = string_delimiter(&self.mask[open..])?;
        let start = open + delimiter.len();
        let end = start + self.mask[start..].find(delimiter)?;
        Some((prefix, self.text.get(start..end)?, self.after(end + delimiter.len())))
    }
}

/// Returns 1 for an opening bracket, -1 for a closing one, and otherwise 0.
fn depth_change(c: char) -> i64 {
    i64::from("([{".contains(c)) - i64::from(")]}".contains(c))
}

pub(crate) fn is_name_char(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}

/// Returns the identifiers and keywords in `code`.
pub(crate) fn names(code: &str) -> impl Iterator<Item = &str> {
    code.split(|c| !is_name_char(c)).filter(|word| word.starts_with(|c: char| !c.is_numeric()))
}

/// Returns true if Python code has a `/` or `float`.
pub(crate) fn makes_float(code: &str) -> bool {
    code.replace("//", "").contains('/') || names(code).any(|name| name == "float")
}

fn string_delimiter(text: &str) -> Option<&'static str> {
    ["\"\"\"", "'''", "\"", "'"].into_iter().find(|delimiter| text.starts_with(delimiter))
}

/// Splits a line of output into numbers, words and single punctuation characters.
pub(crate) fn tokens(line: &str) -> Vec<&str> {
    /// Ignore any further tokens in a line, to bound the time spent matching print statements.
    const MAX_TOKENS: usize = 400;
    let is_digit = |c: char| c.is_ascii_digit();
    let digits = |text: &str| text.len() - text.trim_start_matches(is_digit).len();
    let (mut found, mut rest, mut follows_space) = (Vec::new(), line.trim_start(), true);
    while let Some(c) = rest.chars().next().filter(|_| found.len() < MAX_TOKENS) {
        let sign = usize::from(c == '-' && follows_space);
        let mut end = sign + digits(&rest[sign..]);
        if end == sign {
            end = (rest.len() - rest.trim_start_matches(char::is_alphabetic).len()).max(c.len_utf8());
        } else if let Some(decimals) = rest[end..].strip_prefix('.').map(digits).filter(|count| *count > 0) {
            end += 1 + decimals;
        }
        found.push(&rest[..end]);
        follows_space = rest[end..].starts_with(char::is_whitespace);
        rest = rest[end..].trim_start();
    }
    found
}

/// Returns the value of a token that is a number.
pub(crate) fn number(token: &str) -> Option<f64> {
    token.ends_with(|c: char| c.is_ascii_digit()).then(|| token.parse().ok()).flatten()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse::{Language, Outline};

    #[test]
    fn arguments_are_not_split_at_nested_commas() {
        let text = "print(max(a, b), 'x, y', end='')";
        let masked = Outline::parse(text, Language::Python).unwrap().mask;
        let arguments = Code { text, mask: &masked }.arguments("print").unwrap();
        assert_eq!(arguments.iter().map(|it| it.text).collect::<Vec<_>>(), ["max(a, b)", "'x, y'", "end=''"]);
    }

    #[test]
    fn decimal_or_negative_number_is_one_token() {
        assert_eq!(tokens("2.0d -3 h, 4-1."), ["2.0", "d", "-3", "h", ",", "4", "-", "1", "."]);
    }
}
