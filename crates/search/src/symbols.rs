//! Tells the symbols of a programming language from punctuation and Markdown. Students ask "what does `|>` do?".

/// The characters that symbols consist of.
const SYMBOL_CHARS: &str = "!#$%&*+-./:;<=>?@^|~";
/// The length of the longest symbol. A longer run is a rule or an underline.
const MAX_SYMBOL_BYTES: usize = 4;
/// Operators that are also recognised without spaces around them, as in `x==5`.
const OPERATORS: &[&str] = &[
    "!=", "!==", "%=", "&&", "&=", "**", "**=", "*=", "+=", "-=", "->", "//", "//=", "/=", "::", ":=", "<-", "<<",
    "<=", "<>", "==", "===", "=>", ">=", ">>", "^=", "|=", "|>", "||",
];
/// The characters that end a sentence or a clause.
const PUNCTUATION: [char; 5] = ['.', '?', '!', ':', ';'];

pub(crate) fn is_symbol_char(c: char) -> bool {
    SYMBOL_CHARS.contains(c)
}

/// Returns the symbol with which the run of symbol characters at `start..end` begins, if it has one.
///
/// A run is no symbol if it touches text on only one side, as in `**bold**`, `http://` and `-1`.
pub(crate) fn symbol(text: &str, start: usize, end: usize) -> Option<&str> {
    let (before, run, after) = (&text[..start], &text[start..end], &text[end..]);
    if run.len() > MAX_SYMBOL_BYTES {
        return None;
    }
    let is_code_span = before.strip_suffix('`').is_some_and(|it| !it.ends_with(is_operand)) && after.starts_with('`');
    if is_code_span {
        return Some(run);
    }

    let is_sigil = run == "$" || (run == "@" && !before.ends_with(is_operand));
    if is_sigil && after.starts_with(char::is_alphabetic) {
        return Some(run);
    }
    match (before.ends_with(is_operand), after.starts_with(is_operand)) {
        (true, true) => OPERATORS.contains(&run).then_some(run),
        (false, false) => free_standing(before, run, after),
        _ => None,
    }
}

/// Handles a run that touches no operand.
fn free_standing<'a>(before: &str, run: &'a str, after: &str) -> Option<&'a str> {
    let next = after.trim_start_matches(' ').chars().next();
    let ends_sentence = next.is_none_or(|c| c == '\n' || c.is_uppercase());
    let is_kept_whole = !ends_sentence || matches!(run, "::" | ";;");
    let run = if is_kept_whole { run } else { run.trim_end_matches(PUNCTUATION) };

    let is_spaced = before.ends_with(' ') && after.starts_with(' ');
    let is_punctuation = run.chars().all(|c| PUNCTUATION.contains(&c) || c == '-' || c == '#');
    let is_markup = match run {
        "::" | ";;" => false,
        "?" | "!" => !is_spaced,
        ">>>" | "~~~" | "***" => true,
        "|" => is_table_row(before, after),
        _ => is_punctuation,
    };
    (!is_markup).then_some(run)
}

fn is_operand(c: char) -> bool {
    c.is_alphanumeric() || "_()[]{}\"'".contains(c)
}

/// Returns true if the `|` between `before` and `after` is on a line that ends with one, or ends such a line itself.
fn is_table_row(before: &str, after: &str) -> bool {
    // Looking further would make a long line of bars take quadratic time.
    const MAX_ROW_BYTES: usize = 400;
    let rest = after[..after.floor_char_boundary(MAX_ROW_BYTES)].split('\n').next().unwrap_or_default().trim_end();
    rest.ends_with('|') || (rest.is_empty() && !after.is_empty() && !before.is_empty())
}

/// Returns true if the letter at `start..end` follows an apostrophe that belongs to it, as in the type variable `'a`.
pub(crate) fn is_primed(text: &str, start: usize, end: usize) -> bool {
    let is_free = |before: &str| before.is_empty() || before.ends_with([' ', '\n', '`', '(', '<', '&', ',']);
    end - start == 1
        && text[start..end].starts_with(char::is_alphabetic)
        && text[..start].strip_suffix('\'').is_some_and(is_free)
        && !text[end..].starts_with('\'')
}
