//! Finds LaTeX formulas in a text.
//!
//! Formulas between single dollar signs are recognised as in Pandoc's `tex_math_dollars` extension, but more strictly,
//! so that shell variables such as `$HOME/$USER` aren't mistaken for formulas.

use std::ops::Range;

/// The LaTeX environments that are recognised as formulas even without delimiters such as `$$`.
const ENVIRONMENTS: [&str; 4] = ["align", "eqnarray", "equation", "gather"];

/// A formula in a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Formula {
    /// The byte range of the formula, including its delimiters.
    pub range: Range<usize>,
    /// The byte range of the LaTeX source inside the delimiters.
    pub body: Range<usize>,
    /// True for display math such as `$$…$$`, which is shown on its own lines. False for inline math.
    pub display: bool,
}

/// Finds the formulas delimited by `$`, `$$`, `\(` or `\[`, and environments such as `align`. `code` holds the byte
/// ranges of the source code in `text`, which must be sorted and must not overlap. No formula starts in those ranges,
/// and no inline formula ends in them.
pub fn find(text: &str, code: &[Range<usize>]) -> Vec<Formula> {
    let is_code =
        |at: usize| code.get(code.partition_point(|range| range.end <= at)).is_some_and(|range| range.start <= at);
    let (mut formulas, mut from) = (Vec::new(), 0);
    while let Some(offset) = text[from..].find(['$', '\\']) {
        let start = from + offset;
        let found = if is_code(start) { None } else { formula_at(text, start) };
        match found.filter(|formula| formula.display || !is_code(formula.range.end - 1)) {
            Some(formula) => {
                from = formula.range.end;
                formulas.push(formula);
            }
            None if ["$$", "\\$", "\\\\"].iter().any(|pair| text[start..].starts_with(pair)) => from = start + 2,
            None => from = start + 1,
        }
    }
    formulas
}

fn formula_at(text: &str, start: usize) -> Option<Formula> {
    let rest = &text[start..];
    let between = |open: &str, close: &str, display: bool| {
        let from = start + open.len();
        let end = from + closing(&text[from..], open, close)?;
        let formula = Formula { range: start..end + close.len(), body: from..end, display };
        (!text[from..end].trim().is_empty()).then_some(formula)
    };
    if rest.starts_with("$$") {
        // Ignore prose between two `$$`, as in "$$ is the shell's process id, and so is $$".
        between("$$", "$$", true).filter(|it| !is_sentence(&text[it.body.clone()]))
    } else if rest.starts_with('$') {
        let is_math = |it: &Formula| is_inline_math(&text[..start], &text[it.body.clone()], &text[it.range.end..]);
        between("$", "$", false).filter(is_math)
    } else if rest.starts_with(r"\\(") {
        // Sites made with Jekyll escape the backslashes of the delimiters.
        between(r"\\(", r"\\)", false)
    } else if rest.starts_with(r"\\[") {
        between(r"\\[", r"\\]", true)
    } else if rest.starts_with("\\(") {
        between("\\(", "\\)", false)
    } else if rest.starts_with("\\[") {
        // `\[1\]` may just be Markdown's escape for `[1]`, so require the content to look like a formula.
        let is_math =
            |body: &str| body.starts_with([' ', '\n', '\r']) || body.contains(['^', '=']) || has_command(body);
        between("\\[", "\\]", true).filter(|it| is_math(&text[it.body.clone()]))
    } else {
        let name = rest.strip_prefix("\\begin{")?;
        let known = ENVIRONMENTS.iter().find(|known| name.starts_with(**known))?;
        let star = if name[known.len()..].starts_with('*') { "*" } else { "" };
        let (open, close) = (format!("\\begin{{{known}{star}}}"), format!("\\end{{{known}{star}}}"));
        let range = rest.starts_with(&open).then(|| between(&open, &close, true))??.range;
        Some(Formula { body: range.clone(), range, display: true })
    }
}

/// Returns the offset of the delimiter `close`. Gives up at a blank line or at the next `open`, so that [`find`] runs
/// in linear time.
fn closing(text: &str, open: &str, close: &str) -> Option<usize> {
    let mut chars = text.char_indices();
    while let Some((at, c)) = chars.next() {
        let rest = &text[at..];
        if rest.starts_with(close) {
            return Some(at);
        }
        if rest.starts_with(open) || (c == '\n' && rest[1..].trim_start_matches([' ', '\t', '\r']).starts_with('\n')) {
            return None;
        }
        if c == '\\' {
            chars.next();
        }
    }
    None
}

/// Returns true if the text between two single dollar signs is a formula. The signs could also belong to prices or
/// shell variables.
fn is_inline_math(before: &str, body: &str, after: &str) -> bool {
    if body.contains('`') || after.starts_with(|c: char| c.is_ascii_digit() || c == '$') {
        return false;
    }
    let is_script = body.starts_with(['^', '_']);
    let suffix = after.split(|c: char| !c.is_ascii_alphabetic()).next().unwrap_or_default();
    let is_variable = !["", "s", "st", "th"].contains(&suffix) || after.starts_with('{');
    let is_price = before.ends_with(|c: char| c.is_ascii_alphanumeric());
    if (is_variable || is_price) && !is_script && !has_command(body) {
        return false;
    }
    match (body.starts_with(char::is_whitespace), body.ends_with(char::is_whitespace)) {
        (false, false) => !is_sentence(body),
        // Jupyter allows spaces inside the delimiters.
        _ if has_command(body) => !body.contains('\n'),
        (true, true) => {
            let follows_number = before.trim_end().ends_with(|c: char| c.is_ascii_digit());
            body.contains(['^', '_', '=', '*', '+']) && !body.contains('\n') && !follows_number && !is_sentence(body)
        }
        _ => false,
    }
}

fn has_command(body: &str) -> bool {
    body.split('\\').skip(1).any(|rest| rest.starts_with(|c: char| c.is_ascii_alphabetic()))
}

/// Returns true if `body` looks like prose: it has two words in a row, and no LaTeX. Converting prose as a formula
/// would remove its spaces.
fn is_sentence(body: &str) -> bool {
    let is_word = |word: &&str| word.len() > 1 && word.chars().all(|c| c.is_ascii_alphabetic());
    let words: Vec<&str> = body.split_whitespace().collect();
    !has_command(body) && !body.contains(['^', '*']) && words.windows(2).any(|pair| pair.iter().all(is_word))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bodies(text: &str) -> Vec<&str> {
        find(text, &[]).into_iter().map(|formula| &text[formula.body]).collect()
    }

    #[test]
    fn finds_each_kind_of_delimiter() {
        assert_eq!(bodies(r"$a$, $$b$$, \(c\) and \[d^2\]"), ["a", "b", "c", "d^2"]);
        assert_eq!(bodies(r"\\(\nabla f\\) and \\[b\\]"), [r"\nabla f", "b"]);
        assert_eq!(bodies("$$\nn\n- 7\n$$"), ["\nn\n- 7\n"]);
        assert_eq!(bodies(r"\begin{align*}a\end{align*}"), [r"\begin{align*}a\end{align*}"]);
        assert_eq!(bodies(r"the $n$th, H$_2$O, $ x^2 $, $\$5$"), ["n", "_2", " x^2 ", r"\$5"]);
    }

    #[test]
    fn prices_and_shell_variables_are_not_formulas() {
        for text in [
            "$5 and $10",
            "$5-$10",
            "5$ or 10$",
            "5 $ + 10 $",
            "$HOME/$USER",
            "echo $a$b ${c}${d}",
            "$x = $y + $z;",
            r"\$a\$",
            r"see \[1\]",
            "$a\n\nb$",
        ] {
            assert_eq!(bodies(text), [""; 0], "{text}");
        }
        assert_eq!(bodies("$5 for $n$ pens"), ["n"]);
    }

    #[test]
    fn formulas_in_code_spans_are_ignored() {
        let formulas = find("`$a$` $b$ `c`", &[0..5, 10..13]);
        assert_eq!(formulas, [Formula { range: 6..9, body: 7..8, display: false }]);
    }
}
