//! Detects whether a sentence from the model contains code that the student doesn't already have.
//!
//! Hints need some notation: a name, a value to try, a calculation with plain numbers, or a single call or operator.
//! Anything more is a step of the solution: a statement, or an expression that combines several operations. It is new
//! unless the student already has it, ignoring spaces and the kind of quotation marks.

/// Words that show that a conversation is about a program. They include common file extensions.
const PROGRAMMING_SIGNS: &[&str] =
    &["```", "program", "python", "def ", ".py", ".c`", ".c ", ".cpp", ".java", ".js", ".rs", ".hs", ".sql"];
/// Verbs that ask for code when a noun from `UNITS` follows, as in "write a function".
const REQUESTS: &[&str] = &["write", "implement"];
const UNITS: &[&str] = &["function", "functions", "method", "methods", "class", "script", "query", "code"];
/// Code that starts with one of these words is a statement.
const KEYWORDS: &[&str] = &["def", "elif", "for", "if", "return", "while", "SELECT"];
/// A larger number that the student doesn't have yet is taken for a constant of the solution.
const MAX_PLAIN_NUMBER: u64 = 10;
/// English words that aren't treated as operands. They often surround an operator in prose, as in "use the + operator".
const PROSE_WORDS: &[&str] = &[
    "an",
    "and",
    "for",
    "gives",
    "in",
    "instead",
    "is",
    "of",
    "operator",
    "operators",
    "or",
    "returns",
    "sign",
    "the",
    "to",
    "use",
    "uses",
    "using",
    "with",
];

/// A word, a number, or a symbol such as `+` or `(`.
#[derive(Clone, Copy, Debug)]
struct Token<'a> {
    text: &'a str,
    /// True if there is no space before the token.
    is_joined: bool,
    /// True if the token is between backticks.
    is_marked: bool,
}

impl Token<'_> {
    fn is_word(&self) -> bool {
        self.text.starts_with(is_word_char)
    }

    fn is_number(&self) -> bool {
        self.text.starts_with(|c: char| c.is_ascii_digit())
    }

    fn is_long_word(&self) -> bool {
        self.text.len() > 1 && self.text.starts_with(char::is_alphabetic)
    }
}

/// Returns true if a conversation is about programming. In other subjects, a formula such as `y = 2 * x` must not be
/// mistaken for code.
pub fn is_about_programs(conversation: &str) -> bool {
    let lower = conversation.to_lowercase();
    let words: Vec<&str> = lower.split(|c: char| !c.is_alphabetic()).filter(|word| !word.is_empty()).collect();
    let is_request = |(at, word): (usize, &&str)| {
        REQUESTS.contains(word) && words[at + 1..].iter().take(3).any(|next| UNITS.contains(next))
    };
    PROGRAMMING_SIGNS.iter().any(|sign| lower.contains(sign)) || words.iter().enumerate().any(is_request)
}

/// The code that a student already has.
#[derive(Clone, Debug)]
pub(super) struct KnownCode(String);

impl KnownCode {
    pub fn new(text: &str) -> KnownCode {
        KnownCode(normalise(&tokens(text)))
    }

    pub fn add(&mut self, text: &str) {
        self.0 += &normalise(&tokens(text));
    }

    fn has(&self, code: &[Token<'_>]) -> bool {
        code.is_empty() || self.0.contains(&normalise(code))
    }

    /// Returns true if the Markdown `text` has new code, inside or outside code blocks.
    pub fn lacks_code_of(&self, text: &str) -> bool {
        self.lacks_block_of(text)
            || split_at_fences(text).step_by(2).flat_map(str::lines).any(|line| self.lacks_prose(line))
    }

    /// Returns true if a code block has a new line. Output is allowed, and so are lines that only calculate with
    /// values, as at an interactive prompt.
    pub fn lacks_block_of(&self, text: &str) -> bool {
        let mut lines = split_at_fences(text).skip(1).step_by(2).flat_map(|block| without_language(block).lines());
        lines.any(|line| {
            let line = line.trim().trim_start_matches(">>>");
            let (code, comment) = line.split_once("# ").unwrap_or((line, ""));
            let code = tokens(code);
            let is_output = code.first().is_some_and(Token::is_number) && code.iter().all(Token::is_word);
            (!self.has(&code) && has_variable(&code) && !is_output) || self.lacks_prose(comment)
        })
    }

    fn lacks_prose(&self, line: &str) -> bool {
        let is_new = |code: &[Token<'_>]| !self.has(code) && self.is_step(code);
        let all = tokens(line);
        let item = tokens(without_list_marker(line));
        let is_bare_statement = item.iter().all(|token| !token.is_marked)
            && item.first().is_some_and(|first| KEYWORDS.contains(&first.text))
            && (item.len() == 2 || line.trim_end().ends_with([':', '{', ';']));
        let flagged: Vec<(Token<'_>, bool)> = all.iter().copied().zip(expression_flags(&all)).collect();
        let mut expressions =
            flagged.split(|(_, is_in)| !is_in).map(|run| run.iter().map(|it| it.0).collect::<Vec<_>>());
        (is_bare_statement && is_new(&item))
            || all.split(|token| !token.is_marked).any(is_new)
            || expressions.any(|expression| expression.iter().any(|token| !token.is_marked) && is_new(&expression))
    }

    /// Returns true if `code` is more than the notation that a hint needs.
    fn is_step(&self, code: &[Token<'_>]) -> bool {
        let count = |signs: &[&str]| code.iter().filter(|token| signs.contains(&token.text)).count();
        let operators = count(&["+", "-", "*", "/", "%", "//", "**"]);
        if count(&["{"]) > 1 {
            return true;
        }
        if !has_variable(code) {
            return false;
        }
        if let Some(at) = code.iter().position(|token| token.text == "=") {
            let value = &code[at + 1..];
            let is_update = at > 0 && "+-**//%".contains(code[at - 1].text);
            let is_argument = code[..at].iter().any(|token| token.text == "(");
            // `a = 3, b = 5` suggests values to try.
            let is_trial = value.iter().enumerate().all(|(at, token)| {
                !token.text.starts_with(char::is_alphabetic) || value.get(at + 1).is_some_and(|next| next.text == "=")
            });
            let is_computed = has_variable(value) || value.iter().any(|token| token.text == "(");
            if is_update || (is_computed && !is_trial && !is_argument) {
                return true;
            }
        }
        let is_constant =
            |token: &Token<'_>| token.text.parse().is_ok_and(|it: u64| it > MAX_PLAIN_NUMBER) && !self.has(&[*token]);
        let is_statement = KEYWORDS.contains(&code[0].text) && has_variable(&code[1..]);
        let operations = operators + count(&["(", "["]);
        is_statement
            || count(&["for", "lambda"]) > 0 && operations > 0
            || operations > if operators > 0 { 1 } else { 2 }
            || (operations > 0 && (code.iter().any(is_constant) || count(&["\"", "'"]) > 2))
    }
}

/// Splits Markdown into prose and code blocks, which alternate.
fn split_at_fences(text: &str) -> impl Iterator<Item = &str> {
    text.split("```").flat_map(|part| part.split("~~~"))
}

/// Returns the code in Markdown: its code blocks, inline code, and lines that look like statements.
pub(super) fn code_in(text: &str) -> String {
    let mut code = Vec::new();
    for (at, part) in split_at_fences(text).enumerate() {
        for line in part.lines() {
            if at % 2 == 1 || is_bare_statement(line) {
                code.push(line);
            } else {
                let is_code = |span: &&str| span.contains(['=', '(', '/', '%', '*']) && span.contains(is_word_char);
                code.extend(line.split('`').skip(1).step_by(2).filter(is_code));
            }
        }
    }
    code.join("\n")
}

/// Returns true if a line outside code blocks looks like a statement.
fn is_bare_statement(line: &str) -> bool {
    let line = line.trim();
    let starts_with_keyword = line.split_once(' ').is_some_and(|(first, _)| KEYWORDS.contains(&first));
    !line.contains('`') && (line.contains("= ") || line.ends_with([')', ';']) || starts_with_keyword)
}

/// Strips the language tag from the first line of a code block, if there is one.
fn without_language(block: &str) -> &str {
    let is_name = |line: &str| line.trim().chars().all(|c| c.is_alphanumeric() || "+#-`".contains(c));
    block.split_once('\n').filter(|(first, _)| is_name(first)).map_or(block, |(_, program)| program)
}

/// Returns true if `code` has a name that is neither called nor part of a string.
fn has_variable(code: &[Token<'_>]) -> bool {
    let mut quote = None;
    code.iter().enumerate().any(|(at, token)| {
        if matches!(token.text, "\"" | "'") && quote.take_if(|open| *open == token.text).is_none() {
            quote.get_or_insert(token.text);
        }
        let is_called = code.get(at + 1).is_some_and(|next| next.text == "(");
        quote.is_none()
            && token.is_word()
            && !token.is_number()
            && !is_called
            && !matches!(token.text, "True" | "False" | "in" | "else")
    })
}

/// Strips the bullet, number or quotation marker from the start of a Markdown line.
fn without_list_marker(line: &str) -> &str {
    let rest = line.trim_start_matches(|c: char| c.is_ascii_digit() || c.is_whitespace() || "-•>.)".contains(c));
    rest.strip_prefix("* ").unwrap_or(rest)
}

fn is_word_char(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}

fn tokens(text: &str) -> Vec<Token<'_>> {
    let (mut found, mut rest, mut is_joined, mut is_marked) = (Vec::new(), text, false, false);
    while let Some(c) = rest.chars().next() {
        let sign_length = if ["**", "//", "==", "!=", "<=", ">="].iter().any(|sign| rest.starts_with(sign)) {
            2
        } else {
            c.len_utf8()
        };
        let length = (rest.len() - rest.trim_start_matches(is_word_char).len()).max(sign_length);
        if c == '`' {
            // Consecutive backticks form one delimiter, so toggle only at the last of them.
            is_marked ^= !rest[1..].starts_with('`');
        } else if c.is_whitespace() {
            is_joined = false;
        } else {
            found.push(Token { text: &rest[..length], is_joined, is_marked });
            is_joined = true;
        }
        rest = &rest[length..];
    }
    found
}

/// Joins tokens with a space on both sides of each, so that a substring search matches only whole tokens. Single quotes
/// become double quotes.
fn normalise(tokens: &[Token<'_>]) -> String {
    let texts: Vec<&str> = tokens.iter().map(|token| if token.text == "'" { "\"" } else { token.text }).collect();
    format!(" {} ", texts.join(" "))
}

/// Returns a flag for each token that is true if the token is part of an expression: an operator, an operand, or
/// anything in the brackets of a call or an index.
fn expression_flags(tokens: &[Token<'_>]) -> Vec<bool> {
    let (mut flags, mut depth) = (vec![false; tokens.len()], 0_usize);
    for (at, token) in tokens.iter().enumerate() {
        let (before, after) = (at.checked_sub(1).and_then(|at| tokens.get(at)), tokens.get(at + 1));
        let is_operand = |other: &Token<'_>| {
            other.is_word()
                && (other.is_number() || other.is_marked || (!token.is_marked && !PROSE_WORDS.contains(&other.text)))
        };
        let (has_left, has_right) = (before.is_some_and(is_operand), after.is_some_and(is_operand));
        let is_opening = matches!(token.text, "(" | "[") && (depth > 0 || (token.is_joined && has_left));
        if is_opening || is_operator(before, token, after) {
            flags[at] = true;
            if has_left {
                flags[at - 1] = true;
            }
            if has_right {
                flags[at + 1] = true;
            }
        }
        depth += usize::from(is_opening);
        flags[at] |= depth > 0;
        depth = depth.saturating_sub(usize::from(matches!(token.text, ")" | "]")));
    }
    flags
}

/// Returns true if `token` is used as an operator, rather than as a hyphen, bullet, emphasis mark or percent sign.
fn is_operator(before: Option<&Token<'_>>, token: &Token<'_>, after: Option<&Token<'_>>) -> bool {
    let (Some(before), Some(after)) = (before, after) else { return false };
    let is_tight = token.is_joined && after.is_joined;
    match token.text {
        "=" | "+" | "//" | "<" | ">" | "==" | "!=" | "<=" | ">=" | "&" | "^" => true,
        "/" => !(is_tight && before.is_long_word() && after.is_long_word()),
        "%" => is_tight || !(token.is_joined && before.is_number()),
        "*" => token.is_joined == after.is_joined && !before.text.starts_with('*') && after.is_word(),
        "**" => token.is_joined == after.is_joined && before.is_word() && after.is_word(),
        "-" if is_tight => !before.is_long_word() && !after.is_long_word(),
        "-" => !(before.is_long_word() && after.is_long_word()),
        "." => is_tight && before.is_long_word() && after.is_long_word(),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KNOWN: &str = "minutes.py\nm = int(input(\"Minutes: \"))\nh = m // 60\nprint(d, \"d\", h)\nUse `//` and `%`.";

    #[test]
    fn students_own_code_and_plain_english_are_allowed() {
        for sentence in [
            "Look at line 2 of `minutes.py`: what does `h = m // 60` count?",
            "Your line h = m//60 counts all hours, and `int(input('Minutes: '))` is fine.",
            "The `%` operator gives a remainder, and the // operator doesn't.",
            "- **Check** the off-by-one case (e.g. 60), or *read* about `divmod()`.",
            "Is 50% of `h` too much?",
            "`input` gives the string `\"45\"`, so try `int(\"45\")` and `type(m)`.",
            "Trace it with a = 3 and b = 5, or with `a = 3, b = 5`.",
            "So 17 // 5 = 3, and `17 % 5` is 2. What is `n % 2` for an odd number?",
            "Add `print(h)`, and think of days/hours/minutes. Remember `end=\"\"`.",
            "1 day = 24 hours, and one hour = 60 minutes.",
            "```python\n>>> 17 % 5\n2\n\nh = m // 60  # your line\n```",
        ] {
            assert!(!KnownCode::new(KNOWN).lacks_code_of(sentence), "{sentence}");
        }
    }

    #[test]
    fn new_code_is_detected_regardless_of_formatting() {
        for sentence in [
            "Write `h = m // 60 % 24`.",
            "Write h = m // 60 % 24 there.",
            "Write `h = m // 60` `%` `24`.",
            "Try ``m % 1440``.",
            "Try **m -= 1440** first.",
            "Call divmod(m, 1440) for that.",
            "So:\n~~~\nreturn h\n~~~",
            "So:\nfor coin in coins:",
            "| 3 | h = h - d * 24 |",
            "# d, h = divmod(h, 24)",
            "Write `if h:",
            "- return h",
            "It keeps `a * b + product`.",
            "End with `print(f'{d} d {h} h')`.",
        ] {
            assert!(KnownCode::new(KNOWN).lacks_code_of(sentence), "{sentence}");
        }
    }

    #[test]
    fn programming_tasks_are_distinguished_from_maths_tasks() {
        assert!(is_about_programs("Write a recursive function that reverses a list."));
        assert!(!is_about_programs("Where is the function increasing? Write your answer."));
    }
}
