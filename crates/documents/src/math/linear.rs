//! Writes fractions, roots, accents and scripts (subscripts and superscripts) on one line.

const SUPERSCRIPTS: (&str, &str) =
    ("0123456789+-−=()abcdefghijklmnoprstuvwxyzT⊤∘◦′*∗†‡®™", "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁻⁼⁽⁾ᵃᵇᶜᵈᵉᶠᵍʰⁱʲᵏˡᵐⁿᵒᵖʳˢᵗᵘᵛʷˣʸᶻᵀᵀ°°′**†‡®™");
const SUBSCRIPTS: (&str, &str) = ("0123456789+-−=()aehijklmnoprstuvx", "₀₁₂₃₄₅₆₇₈₉₊₋₋₌₍₎ₐₑₕᵢⱼₖₗₘₙₒₚᵣₛₜᵤᵥₓ");
const VULGAR_FRACTIONS: [(&str, &str, &str); 5] =
    [("1", "2", "½"), ("1", "3", "⅓"), ("2", "3", "⅔"), ("1", "4", "¼"), ("3", "4", "¾")];
/// Characters that bind less tightly than a fraction's slash.
const SEPARATORS: &str = "=≠<>≤≥≈≡∼∈∉→⇒⇔↦+-−±∓,;:.?";
const FUNCTION_NAMES: &str = "arccos arcsin arctan arg cos cosh cot coth csc deg det dim exp gcd hom inf ker lg lim \
                              liminf limsup ln log max min mod Pr sec sin sinh sup tan tanh";

/// A part of a formula. Its contents, such as a fraction's numerator, have already been converted to text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Part {
    /// Characters on the baseline.
    Text(String),
    /// The subscript and superscript of the preceding part. Either may be empty.
    Scripts {
        /// The subscript or lower limit.
        below: String,
        /// The superscript or upper limit.
        above: String,
    },
    /// A numerator and a denominator.
    Fraction(String, String),
    /// A root's degree (3 for a cube root, empty for a square root), and the expression under the root sign.
    Root(String, String),
}

/// Returns true for the name of a function that takes its argument without parentheses, such as `sin`.
pub fn is_function_name(word: &str) -> bool {
    FUNCTION_NAMES.split(' ').any(|name| name == word)
}

/// Writes `parts` on one line.
pub fn linear(parts: &[Part]) -> String {
    let mut line = String::new();
    for (at, part) in parts.iter().enumerate() {
        let after = || following_text(&parts[at + 1..]);
        let text = match part {
            Part::Text(text) => text.clone(),
            Part::Scripts { below, above } => scripts(&line, below, above, &after()),
            Part::Fraction(numerator, denominator) => fraction(&line, numerator, denominator, &after()),
            Part::Root(index, radicand) => root(&line, index, radicand, &after()),
        };
        line.push_str(&text);
    }
    line
}

/// Puts a combining accent on `base`. An accent over several characters is spelled out, as in `overline(A + B)`.
pub fn accented(base: &str, accent: char) -> String {
    // A terminal draws two overbars on the same character as one, so a double negation would look like a single
    // negation.
    let bars = ['\u{304}', '\u{305}'];
    let is_second_bar = bars.contains(&accent) && base.contains(bars);
    if !is_second_bar && base.chars().filter(|c| !is_combining(*c)).count() == 1 {
        return format!("{base}{accent}");
    }
    let name = match accent {
        '\u{302}' => "hat",
        '\u{303}' => "tilde",
        '\u{304}' | '\u{305}' => "overline",
        '\u{307}' => "dot",
        '\u{308}' => "ddot",
        '\u{20d7}' => "vec",
        _ => return format!("({base}){accent}"),
    };
    format!("{name}({base})")
}

/// Returns roughly the first few characters that `parts` will produce, so that the preceding part can decide whether it
/// needs a space or parentheses. `^` stands in for a subscript or superscript, and `1` for a fraction or root.
fn following_text(parts: &[Part]) -> String {
    const MAX_CHARS: usize = 8;
    let text = parts.iter().take(MAX_CHARS).map(|part| match part {
        Part::Text(text) => text.as_str(),
        Part::Scripts { .. } => "^",
        Part::Fraction(..) | Part::Root(..) => "1",
    });
    text.flat_map(str::chars).take(MAX_CHARS).collect()
}

fn scripts(before: &str, below: &str, above: &str, after: &str) -> String {
    let (below, above) = (below.trim(), above.trim());
    // Don't put two Unicode superscripts or subscripts next to each other. Otherwise `{x^2}^3` would read as x²³.
    let follows = |(_, small): (&str, &str)| before.ends_with(|c: char| small.contains(c) && !"′*†‡°".contains(c));
    let small_below = convert(below, SUBSCRIPTS).filter(|_| below.is_empty() || !follows(SUBSCRIPTS));
    // If the subscript is written with `_`, write the superscript with `^`. In `x_θ²`, the exponent would seem to
    // belong to θ.
    let small_above =
        convert(above, SUPERSCRIPTS).filter(|_| above.is_empty() || (small_below.is_some() && !follows(SUPERSCRIPTS)));
    let spelled = |sign: char, script: &str| {
        if script.chars().count() == 1 { format!("{sign}{script}") } else { format!("{sign}({script})") }
    };
    let is_open = if above.is_empty() { small_below.is_none() } else { small_above.is_none() };
    let mut text = small_below.unwrap_or_else(|| spelled('_', below));
    text.push_str(&small_above.unwrap_or_else(|| spelled('^', above)));
    if is_open && !text.ends_with(')') && after.starts_with(char::is_alphanumeric) {
        text.push(' ');
    }
    text
}

/// Converts `text` to Unicode superscripts or subscripts, using the given table. Returns `None` if a character is not
/// in the table.
fn convert(text: &str, (normal, small): (&str, &str)) -> Option<String> {
    let small_form = |c: char| normal.chars().zip(small.chars()).find(|(from, _)| *from == c).map(|(_, to)| to);
    // There is no superscript or subscript space. Give up if dropping a space would join two words or numbers.
    let words: Vec<&str> = text.split_whitespace().collect();
    let joins = |pair: &[&str]| pair[0].ends_with(char::is_alphanumeric) && pair[1].starts_with(char::is_alphanumeric);
    if words.windows(2).any(joins) {
        return None;
    }
    words.concat().chars().map(small_form).collect()
}

fn fraction(before: &str, numerator: &str, denominator: &str, after: &str) -> String {
    let (numerator, denominator) = (numerator.trim(), denominator.trim());
    let has_scripts = after.starts_with('^');
    let vulgar = VULGAR_FRACTIONS.iter().find(|(top, bottom, _)| (*top, *bottom) == (numerator, denominator));
    if let Some((.., sign)) = vulgar.filter(|_| !has_scripts) {
        return (*sign).into();
    }
    let top = if is_product(numerator) { numerator.into() } else { format!("({numerator})") };
    let variable = denominator.strip_prefix('d').filter(|_| numerator.starts_with('d')).unwrap_or(denominator);
    let bottom =
        if is_factor(denominator) || is_factor(variable) { denominator.into() } else { format!("({denominator})") };
    let is_whole = |text: &str| text.chars().all(|c| c.is_ascii_digit());
    if before.trim_end().ends_with(|c: char| c.is_ascii_digit()) && is_whole(numerator) && is_whole(denominator) {
        // A fraction after a digit may be a mixed number. Write 2³⁄₇, since 2(3/7) would read as a product.
        let small = |text: &str, table| convert(text, table).unwrap_or_default();
        return format!("{}⁄{}", small(numerator, SUPERSCRIPTS), small(denominator, SUBSCRIPTS));
    }
    if may_start_fraction(before) && may_end_fraction(after) {
        format!("{top}/{bottom}")
    } else {
        format!("({top}/{bottom})")
    }
}

fn may_start_fraction(before: &str) -> bool {
    let trimmed = before.trim_end();
    let word = trimmed.rsplit(|c: char| !c.is_ascii_alphabetic()).next().unwrap_or_default();
    trimmed.chars().next_back().is_none_or(|c| SEPARATORS.contains(c) || "([{".contains(c))
        || (trimmed.len() < before.len() && is_prose(word))
}

fn may_end_fraction(after: &str) -> bool {
    let trimmed = after.trim_start();
    let word = trimmed.split(|c: char| !c.is_ascii_alphabetic()).next().unwrap_or_default();
    trimmed.chars().next().is_none_or(|c| SEPARATORS.contains(c) || ")]}".contains(c))
        || (trimmed.len() < after.len() && is_prose(word))
}

/// Returns true if `word` looks like a word of a sentence, and not like a function or a product of variables.
pub fn is_prose(word: &str) -> bool {
    let is_short_word =
        ["an", "as", "at", "be", "by", "if", "in", "is", "it", "of", "on", "or", "so", "to", "we"].contains(&word);
    is_short_word || (word.len() > 2 && word.contains(['a', 'e', 'i', 'o', 'u']) && !is_function_name(word))
}

fn root(before: &str, index: &str, radicand: &str, after: &str) -> String {
    let radicand = radicand.trim();
    let is_closed = after.chars().next().is_none_or(|c| SEPARATORS.contains(c) || " )]}".contains(c));
    let is_simple = radicand.chars().count() == 1 || radicand.chars().all(|c| c.is_ascii_digit());
    let body = if is_simple && is_closed { radicand.into() } else { format!("({radicand})") };
    let text = match (index.trim(), convert(index, SUPERSCRIPTS)) {
        ("", _) => format!("√{body}"),
        ("3", _) => format!("∛{body}"),
        ("4", _) => format!("∜{body}"),
        // A root that follows a factor needs parentheses. In x⁵√y, the 5 would read as an exponent of x.
        (_, Some(small)) if may_start_fraction(before) => format!("{small}√{body}"),
        (_, Some(small)) => format!("({small}√{body})"),
        (index, None) => format!("root({index}, {radicand})"),
    };
    if after.starts_with('^') { format!("({text})") } else { text }
}

/// Returns the characters of `text` that are outside all brackets, with a `(` for each bracketed group. Returns `None`
/// if the brackets don't match.
fn outer_chars(text: &str) -> Option<Vec<char>> {
    let (mut depth, mut outer) = (0_usize, Vec::new());
    for c in text.chars() {
        match c {
            '(' | '[' | '{' => {
                outer.extend((depth == 0).then_some('('));
                depth += 1;
            }
            ')' | ']' | '}' => depth = depth.checked_sub(1)?,
            _ if depth == 0 => outer.push(c),
            _ => {}
        }
    }
    (depth == 0).then_some(outer)
}

/// Returns true if `text` needs no parentheses as a numerator.
fn is_product(text: &str) -> bool {
    let is_in_product = |c: &char| c.is_alphanumeric() || "(.!∂".contains(*c) || is_mark(*c);
    outer_chars(text).is_some_and(|outer| !outer.is_empty() && outer.iter().all(is_in_product))
}

/// Returns true if `text` needs no parentheses as a denominator.
fn is_factor(text: &str) -> bool {
    let Some(mut outer) = outer_chars(text.strip_prefix(['∂', '√']).unwrap_or(text)) else { return false };
    // Ignore trailing superscripts, subscripts and accents, since 2² is still one factor. Don't ignore them in the
    // middle, since 2²3 is two factors.
    while outer.last().is_some_and(|c| is_mark(*c)) {
        outer.pop();
    }
    outer.len() == 1 || (!outer.is_empty() && outer.iter().all(|c| c.is_ascii_digit() || *c == '.'))
}

/// Returns true for a subscript, superscript or accent, all of which attach to the preceding character.
fn is_mark(c: char) -> bool {
    !c.is_ascii() && (SUPERSCRIPTS.1.contains(c) || SUBSCRIPTS.1.contains(c) || is_combining(c))
}

fn is_combining(c: char) -> bool {
    matches!(c, '\u{300}'..='\u{36f}' | '\u{20d0}'..='\u{20ff}')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn superscript_and_subscript_tables_map_every_character() {
        for (normal, small) in [SUPERSCRIPTS, SUBSCRIPTS] {
            assert_eq!(normal.chars().count(), small.chars().count());
        }
    }

    #[test]
    fn fraction_in_prose_needs_no_parentheses() {
        let between = |before: &str, after: &str| {
            linear(&[Part::Text(before.into()), Part::Fraction("n".into(), "2".into()), Part::Text(after.into())])
        };
        assert_eq!(between("It takes ", " steps"), "It takes n/2 steps");
        assert_eq!(between("sin ", ""), "sin (n/2)");
        assert_eq!(between("", " xy"), "(n/2) xy");
    }
}
