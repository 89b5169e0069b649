//! Splits C and Java into words and punctuation.

/// Returns the tokens of a source file, without its comments, strings and character literals.
pub(super) fn tokens(source: &str) -> Vec<&str> {
    let is_word = |c: char| c.is_alphanumeric() || c == '_' || c == '$';
    let mut tokens = Vec::new();
    let mut rest = source.trim_start();

    while let Some(first) = rest.chars().next() {
        if rest.starts_with("//") {
            rest = rest.split_once('\n').map_or("", |(_, after)| after);
        } else if let Some(comment) = rest.strip_prefix("/*") {
            rest = comment.split_once("*/").map_or("", |(_, after)| after);
        } else if let Some(quote) = ["\"\"\"", "\"", "'"].into_iter().find(|quote| rest.starts_with(quote)) {
            rest = skip_literal(&rest[quote.len()..], quote);
        } else {
            let length = rest.find(|c| !is_word(c)).unwrap_or(rest.len()).max(first.len_utf8());
            tokens.push(&rest[..length]);
            rest = &rest[length..];
        }
        rest = rest.trim_start();
    }
    tokens
}

/// Returns the text after the closing `quote`. Only a text block continues on the next line.
fn skip_literal<'a>(text: &'a str, quote: &str) -> &'a str {
    let mut characters = text.char_indices();
    while let Some((at, character)) = characters.next() {
        if character == '\\' {
            characters.next();
        } else if text[at..].starts_with(quote) || (character == '\n' && quote.len() == 1) {
            return &text[at + quote.len()..];
        }
    }
    ""
}

/// Returns the tokens after the bracket that closes the first token.
pub(super) fn skip_brackets<'a, 't>(tokens: &'a [&'t str]) -> &'a [&'t str] {
    let mut depth = 0_usize;
    for (index, token) in tokens.iter().enumerate() {
        match *token {
            "(" | "{" => depth += 1,
            ")" | "}" if depth <= 1 => return &tokens[index + 1..],
            ")" | "}" => depth -= 1,
            _ => {}
        }
    }
    &[]
}
