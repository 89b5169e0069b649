//! Detects whether a sentence from the model contains code that the student doesn't already have.
//!
//! This covers code in backticks, lines that look like statements, and operators with their operands in plain text.
//! Code is new unless it occurs in the text that the student knows, ignoring spaces and the kind of quotation marks. A
//! single name or operator doesn't count as code. Code blocks are checked by [`super::Guard`] itself.

/// Words that show that a conversation is about a program. They include common file extensions.
const PROGRAMMING_SIGNS: &[&str] =
    &["```", "program", "python", "def ", ".py", ".c`", ".c ", ".cpp", ".java", ".js", ".rs", ".hs", ".sql"];
/// Verbs that ask for code when a noun from `UNITS` follows, as in "write a function".
const REQUESTS: &[&str] = &["write", "implement"];
const UNITS: &[&str] = &["function", "functions", "method", "methods", "class", "script", "query", "code"];
/// The extensions of source files.
const SOURCE_EXTENSIONS: &str = "c cc cpp cs go h hs ipynb java js kt m ml php py r rb rkt rs scala sh sql swift ts";
/// A line that starts with one of these words, in lowercase, is treated as a statement of code.
const KEYWORDS: &[&str] =
    &["break", "continue", "def", "elif", "else", "for", "from", "if", "import", "print", "return", "while"];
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
pub(super) fn is_about_programs(conversation: &str) -> bool {
    let lower = conversation.to_lowercase();
    let words: Vec<&str> = lower.split(|c: char| !c.is_alphabetic()).filter(|word| !word.is_empty()).collect();
    let is_request = |(at, word): (usize, &&str)| {
        REQUESTS.contains(word) && words[at + 1..].iter().take(3).any(|next| UNITS.contains(next))
    };
    PROGRAMMING_SIGNS.iter().any(|sign| lower.contains(sign)) || words.iter().enumerate().any(is_request)
}

/// Returns true if files with this extension contain source code.
pub fn is_source_extension(extension: &str) -> bool {
    SOURCE_EXTENSIONS.split(' ').any(|known| known.eq_ignore_ascii_case(extension.trim_start_matches('.')))
}

/// Returns true if `prose` (text outside code blocks) contains code that doesn't occur in `known`, the text that the
/// student already has.
pub(super) fn has_new_code(prose: &str, known: &str) -> bool {
    let known = normalise(&tokens(known));
    let is_new = |code: &[Token<'_>]| {
        let is_name = matches!(code, [_, open, close] if open.text == "(" && close.text == ")");
        code.len() > 1 && !is_name && code.iter().any(Token::is_word) && !known.contains(&normalise(code))
    };
    prose.lines().any(|line| {
        let all = tokens(line);
        let item = tokens(without_list_marker(line));
        let is_indented = (line.starts_with("    ") || line.starts_with('\t'))
            && all.first().is_some_and(|first| !first.is_marked && first.is_word());
        let has_keyword = item.first().is_some_and(|first| !first.is_marked && KEYWORDS.contains(&first.text));
        let in_expression = expression_flags(&all);
        let flagged: Vec<(Token<'_>, bool)> = all.iter().copied().zip(in_expression).collect();
        let mut expressions =
            flagged.split(|(_, is_in)| !is_in).map(|run| run.iter().map(|it| it.0).collect::<Vec<_>>());
        (is_indented && is_new(&all))
            || (has_keyword && is_new(&item))
            || all.split(|token| !token.is_marked).any(is_new)
            || expressions.any(|expression| is_new(&expression))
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
        let sign_length = if rest.starts_with("**") { 2 } else { c.len_utf8() };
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
        "=" | "+" | "/" | "<" | ">" | "&" | "|" | "^" => true,
        "%" => is_tight || !(token.is_joined && before.is_number()),
        "*" => token.is_joined == after.is_joined && !before.text.starts_with('*') && after.is_word(),
        "**" => token.is_joined == after.is_joined && before.is_word() && after.is_word(),
        "-" if is_tight => !before.is_long_word() && !after.is_long_word(),
        "-" => !PROSE_WORDS.contains(&after.text),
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
        ] {
            assert!(!has_new_code(sentence, KNOWN), "{sentence}");
        }
    }

    #[test]
    fn new_code_is_detected_regardless_of_formatting() {
        for sentence in [
            "Write `h = m // 60 % 24`.",
            "Write h = m // 60 % 24 there.",
            "Write `h = m // 60` `%` `24`.",
            "Add % 24 to it.",
            "Try ``m % 1440``.",
            "Try **m -= 1440** first.",
            "Call divmod(m, 60) for that.",
            "So:\n~~~\nreturn h\n~~~",
            "So:\n    import math",
            "| 3 | h = h - d * 24 |",
            "# d, h = divmod(h, 24)",
            "Write `if h:",
            "- return h",
            "1. import math",
            "Take h ** 2 there.",
        ] {
            assert!(has_new_code(sentence, KNOWN), "{sentence}");
        }
    }

    #[test]
    fn programming_tasks_are_distinguished_from_maths_tasks() {
        assert!(is_about_programs("Write a recursive function that reverses a list."));
        assert!(!is_about_programs("Where is the function increasing? Write your answer."));
        assert!(is_source_extension("PY") && !is_source_extension("pdf"));
    }
}
