//! Converts common LaTeX mathematics to Unicode.
//!
//! A formula is converted completely or not at all, since dropping an unknown command could change its meaning.

mod symbols;

use crate::math::linear::{Part, accented, is_function_name, linear};
pub use symbols::styled;
use symbols::{ACCENTS, LARGE_OPERATORS, NEGATIONS, OPERATORS, ORDINARY, RELATIONS, lookup};

/// The maximum length of a formula's source. Longer formulas are not converted.
const MAX_BYTES: usize = 8 << 10;
/// The maximum nesting of groups and arguments.
const MAX_DEPTH: usize = 32;

/// Converts the source of a formula, without its delimiters. The rows of an aligned formula become lines. Returns
/// `None` if the formula is invalid or uses an unknown command.
pub fn latex_to_unicode(source: &str) -> Option<String> {
    if source.len() > MAX_BYTES {
        return None;
    }
    let mut parser = Parser { rest: source, depth: 0 };
    let rows = parser.rows()?;
    let text = join_rows(&rows, " ", "\n");
    (parser.rest.is_empty() && !text.is_empty()).then_some(text)
}

/// Returns the crossed-out form of a relation, such as `≠` for `=`.
pub fn negated(relation: &str) -> Option<&'static str> {
    lookup(NEGATIONS, relation)
}

/// The role of a symbol or group in a formula, which decides the spaces around it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Class {
    Ordinary,
    Relation,
    Operator,
    /// A function name such as `sin`, or a large operator such as `∑`.
    Function,
    Opening,
    Punctuation,
    Space,
}

/// A symbol or group in a formula, with its subscript and superscript.
#[derive(Clone, Debug)]
struct Atom {
    part: Part,
    class: Class,
    below: Option<String>,
    above: Option<String>,
}

impl Atom {
    fn new(part: Part, class: Class) -> Self {
        Self { part, class, below: None, above: None }
    }

    fn text(text: impl Into<String>, class: Class) -> Self {
        let text = text.into();
        let is_opening = class == Class::Ordinary && ["(", "[", "{", "⟨", "⌊", "⌈"].contains(&text.as_str());
        Self::new(Part::Text(text), if is_opening { Class::Opening } else { class })
    }
}

struct Parser<'a> {
    rest: &'a str,
    depth: usize,
}

impl<'a> Parser<'a> {
    /// Consumes `token` if it comes next.
    fn eat(&mut self, token: &str) -> bool {
        self.rest = self.rest.trim_start();
        let Some(rest) = self.rest.strip_prefix(token) else { return false };
        self.rest = rest;
        true
    }

    /// Parses cells separated by `&`, and rows separated by `\\`.
    fn rows(&mut self) -> Option<Vec<Vec<String>>> {
        let (mut rows, mut cells) = (Vec::new(), Vec::new());
        loop {
            cells.push(write(&self.atoms()?));
            if self.eat("&") {
                continue;
            }
            rows.push(std::mem::take(&mut cells));
            if !self.eat("\\\\") {
                return Some(rows);
            }
            // Skip the optional row spacing, such as the `[2pt]` in `\\[2pt]`.
            if let Some((length, rest)) = self.rest.strip_prefix('[').and_then(|rest| rest.split_once(']'))
                && ["pt", "em", "ex", "mm", "cm"].iter().any(|unit| length.ends_with(unit))
            {
                self.rest = rest;
            }
        }
    }

    /// Parses atoms up to the end of the group, cell or environment.
    fn atoms(&mut self) -> Option<Vec<Atom>> {
        let mut atoms: Vec<Atom> = Vec::new();
        loop {
            self.rest = self.rest.trim_start();
            if self.rest.is_empty() || ["}", "&", "\\\\", "\\end"].iter().any(|end| self.rest.starts_with(end)) {
                return Some(atoms);
            }
            let is_above = self.eat("^");
            if !is_above && !self.eat("_") {
                atoms.extend(self.atom()?);
                continue;
            }
            let script = self.argument()?;
            if atoms.last().is_none_or(|last| last.class == Class::Space) {
                atoms.push(Atom::text("", Class::Ordinary));
            }
            let base = atoms.last_mut()?;
            let slot = if is_above { &mut base.above } else { &mut base.below };
            if slot.replace(script).is_some() {
                return None;
            }
        }
    }

    /// Parses a character, a `{…}` group or a command. Returns an empty list for a command that only affects the
    /// layout, such as `\displaystyle`.
    fn atom(&mut self) -> Option<Vec<Atom>> {
        self.rest = self.rest.trim_start();
        let c = self.rest.chars().next().filter(|_| self.depth < MAX_DEPTH)?;
        self.rest = &self.rest[c.len_utf8()..];
        self.depth += 1;
        let one = |text: &str, class| Some(vec![Atom::text(text, class)]);
        let atoms = match c {
            // `{,}` is how LaTeX writes a decimal comma or a thousands separator.
            '{' if self.eat(",}") => one(",", Class::Ordinary),
            '{' => self.group(),
            '\\' => self.command(),
            '}' | '&' | '^' | '_' | '$' | '%' | '#' => None,
            '-' => one("−", Class::Operator),
            '*' => one("∗", Class::Operator),
            '+' => one("+", Class::Operator),
            ':' if self.eat("=") => one(":=", Class::Relation),
            '<' | '>' | '=' if self.rest.starts_with('=') && self.eat("=") => one(&format!("{c}="), Class::Relation),
            '=' | '<' | '>' | ':' => one(&c.to_string(), Class::Relation),
            // Don't put a space after a comma that precedes a digit, as in 1,000.
            ',' if self.rest.starts_with(|c: char| c.is_ascii_digit()) => one(",", Class::Opening),
            ',' | ';' => one(&c.to_string(), Class::Punctuation),
            '\'' => one("′", Class::Ordinary),
            '~' => one(" ", Class::Space),
            _ => one(&c.to_string(), Class::Ordinary),
        };
        self.depth -= 1;
        atoms
    }

    /// Parses the rest of a `{…}` group. As in TeX's output, a subscript or superscript after the group attaches to the
    /// group's last atom.
    fn group(&mut self) -> Option<Vec<Atom>> {
        let mut atoms = self.atoms()?;
        if atoms.last().is_none_or(|last| last.above.is_some() || last.below.is_some()) {
            atoms.push(Atom::text("", Class::Ordinary));
        }
        self.eat("}").then_some(atoms)
    }

    /// Parses a command's argument, a subscript or a superscript.
    fn argument(&mut self) -> Option<String> {
        self.atom().map(|atoms| write(&atoms))
    }

    /// Parses a `{…}` argument as plain text. The argument must not contain commands or formulas.
    fn text_argument(&mut self) -> Option<&'a str> {
        let (text, rest) = self.rest.trim_start().strip_prefix('{')?.split_once('}')?;
        self.rest = rest;
        (!text.contains(['{', '\\', '$'])).then_some(text)
    }

    fn command(&mut self) -> Option<Vec<Atom>> {
        let letters = self.rest.find(|c: char| !c.is_ascii_alphabetic()).unwrap_or(self.rest.len());
        let (name, rest) = self.rest.split_at(letters.max(self.rest.chars().next()?.len_utf8()));
        self.rest = rest;
        let tables = [
            (RELATIONS, Class::Relation),
            (OPERATORS, Class::Operator),
            (LARGE_OPERATORS, Class::Function),
            (ORDINARY, Class::Ordinary),
        ];
        if let Some(atom) = tables.into_iter().find_map(|(table, class)| Some(Atom::text(lookup(table, name)?, class)))
        {
            return Some(vec![atom]);
        }
        let atom = match name {
            "left" | "right" | "middle" => {
                self.eat(".");
                return Some(Vec::new());
            }
            "big" | "Big" | "bigg" | "Bigg" | "bigl" | "bigr" | "Bigl" | "Bigr" | "biggl" | "biggr" | "limits"
            | "nolimits" | "displaystyle" | "textstyle" | "nonumber" | "notag" | "!" => return Some(Vec::new()),
            "hspace" => return self.text_argument().map(|_| vec![Atom::text("  ", Class::Space)]),
            "label" => return self.text_argument().map(|_| Vec::new()),
            "mathrm" | "mathit" | "mathsf" | "mathtt" => return self.atom(),
            "," | ";" | ":" | " " | "\n" => Atom::text(" ", Class::Space),
            "quad" | "qquad" => Atom::text("  ", Class::Space),
            _ if is_function_name(name) => Atom::text(name, Class::Function),
            _ => self.command_with_arguments(name)?,
        };
        Some(vec![atom])
    }

    fn command_with_arguments(&mut self, name: &str) -> Option<Atom> {
        let ordinary = |text: String| Atom::text(text, Class::Ordinary);
        Some(match name {
            "frac" | "dfrac" | "tfrac" | "cfrac" => {
                Atom::new(Part::Fraction(self.argument()?, self.argument()?), Class::Ordinary)
            }
            "sqrt" => {
                let mut index = String::new();
                if self.eat("[") {
                    let (source, rest) = self.rest.split_once(']')?;
                    self.rest = rest;
                    let mut parser = Parser { rest: source, depth: self.depth };
                    index = write(&parser.atoms().filter(|_| parser.rest.is_empty())?);
                }
                Atom::new(Part::Root(index, self.argument()?), Class::Ordinary)
            }
            "binom" | "dbinom" | "tbinom" => {
                let operand = |text: String| if text.contains(' ') { format!("({text})") } else { text };
                ordinary(format!("({} choose {})", operand(self.argument()?), operand(self.argument()?)))
            }
            "text" | "textrm" | "textit" | "textbf" | "texttt" | "textsf" | "mbox" => {
                ordinary(self.text_argument()?.replace(['\n', '\r'], " "))
            }
            "operatorname" => {
                self.eat("*");
                Atom::text(self.argument()?, Class::Function)
            }
            "mathbb" | "mathcal" | "mathscr" | "mathfrak" | "mathbf" | "boldsymbol" | "bm" => {
                ordinary(self.argument()?.chars().map(|letter| styled(name, letter)).collect::<Option<String>>()?)
            }
            "not" => Atom::text(negated(&self.argument()?)?, Class::Relation),
            // A box can't be drawn, so use parentheses to keep its contents grouped.
            "boxed" => ordinary(format!("({})", self.argument()?)),
            "pmod" => ordinary(format!(" (mod {})", self.argument()?)),
            "tag" => ordinary(format!("    ({})", self.text_argument()?)),
            "begin" => ordinary(self.environment()?),
            _ => {
                let accent = lookup(ACCENTS, name)?.chars().next()?;
                ordinary(accented(&self.argument()?, accent))
            }
        })
    }

    fn environment(&mut self) -> Option<String> {
        let name = self.text_argument()?;
        if name == "array" {
            // Reject arrays with a vertical line between columns, such as augmented matrices. Dropping the line would
            // change their meaning.
            self.text_argument().filter(|columns| !columns.contains('|'))?;
        }
        let rows = self.rows()?;
        if !self.eat("\\end") || self.text_argument()? != name {
            return None;
        }
        let matrix = join_rows(&rows, ", ", "; ");
        Some(match name.trim_end_matches('*') {
            "align" | "aligned" | "eqnarray" | "equation" | "gather" | "gathered" | "split" => {
                join_rows(&rows, " ", "\n")
            }
            "cases" => format!("{{{}}}", join_rows(&rows, "  ", "; ")),
            "array" | "matrix" => matrix,
            "pmatrix" => format!("({matrix})"),
            "bmatrix" => format!("[{matrix}]"),
            "vmatrix" => format!("|{matrix}|"),
            _ => return None,
        })
    }
}

/// Joins the cells of each row, and then the rows. Empty cells of a matrix keep their place.
fn join_rows(rows: &[Vec<String>], between_cells: &str, between_rows: &str) -> String {
    let rows = rows.iter().filter(|cells| cells.iter().any(|cell| !cell.is_empty()));
    rows.map(|cells| cells.join(between_cells).trim().to_owned()).collect::<Vec<_>>().join(between_rows)
}

/// Writes atoms on one line, with spaces where TeX would put them.
fn write(atoms: &[Atom]) -> String {
    let mut parts = Vec::new();
    let mut before: Option<(Class, bool)> = None;
    for atom in atoms {
        let has_scripts = atom.below.is_some() || atom.above.is_some();
        let is_sign = atom.class == Class::Operator
            && before.is_none_or(|(class, _)| !matches!(class, Class::Ordinary | Class::Space));
        let is_spaced = match (before, atom.class) {
            (None | Some((Class::Space | Class::Opening, _)), _) | (_, Class::Space | Class::Punctuation) => false,
            (Some((Class::Function, has_limits)), Class::Opening) => has_limits,
            (Some((Class::Relation | Class::Operator | Class::Punctuation | Class::Function, _)), _)
            | (_, Class::Relation | Class::Operator | Class::Function) => true,
            _ => false,
        };
        if is_spaced {
            parts.push(Part::Text(" ".into()));
        }
        parts.push(atom.part.clone());
        if has_scripts {
            let (below, above) = (atom.below.clone().unwrap_or_default(), atom.above.clone().unwrap_or_default());
            parts.push(Part::Scripts { below, above });
        }
        // Treat a unary sign like an opening bracket, so that no space follows it.
        before = Some((if is_sign { Class::Opening } else { atom.class }, has_scripts));
    }
    linear(&parts).trim().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(cases: &[(&str, &str)]) {
        let converted: Vec<_> = cases.iter().map(|(source, _)| latex_to_unicode(source).unwrap_or_default()).collect();
        assert_eq!(converted, cases.iter().map(|(_, expected)| *expected).collect::<Vec<_>>());
    }

    #[test]
    fn latex_symbols_become_unicode() {
        check(&[
            ("2*3*4", "2 ∗ 3 ∗ 4"),
            ("f(n) = n^2\n- 7n\n+ 9", "f(n) = n² − 7n + 9"),
            (r"\{x \in \mathbb{N} \mid x \not= -5\}", "{x ∈ ℕ ∣ x ≠ −5}"),
            (r"O(n \log_2 n)", "O(n log₂ n)"),
            (r"\sum_{i=1}^{n} i", "∑ᵢ₌₁ⁿ i"),
            (r"a \equiv b \pmod{7}", "a ≡ b (mod 7)"),
            (r"90^\circ, 1,000", "90°, 1,000"),
        ]);
    }

    #[test]
    fn subscripts_and_superscripts_preserve_grouping() {
        check(&[
            ("2^10", "2¹0"),
            ("2^{10}", "2¹⁰"),
            ("2^{2^n}", "2^(2ⁿ)"),
            ("{x^2}^3", "x²^3"),
            (r"e^{i\pi}x", "e^(iπ)x"),
            (r"x^\alpha y", "x^α y"),
            (r"h_\theta^2", "h_θ^2"),
            ("x^{1/2}", "x^(1/2)"),
        ]);
    }

    #[test]
    fn fractions_preserve_grouping() {
        check(&[
            (r"\frac{a+b}{2c}", "(a + b)/(2c)"),
            (r"\frac{dy}{dx}", "dy/dx"),
            (r"\frac{1}{2^2 3^2}", "1/(2²3²)"),
            (r"\frac{1}{n}x", "(1/n)x"),
            (r"a/\frac{b}{c}", "a/(b/c)"),
            (r"\frac{\frac{a}{b}}{c}", "(a/b)/c"),
            (r"\frac12 x", "½x"),
            (r"2\frac{3}{7}", "2³⁄₇"),
            (r"\sin\frac{x}{2}", "sin (x/2)"),
        ]);
    }

    #[test]
    fn roots_and_accents_preserve_grouping() {
        check(&[
            (r"\sqrt{2}x + \sqrt{2x} + \sqrt 2", "√(2)x + √(2x) + √2"),
            (r"x\sqrt[n]{y}", "x(ⁿ√y)"),
            (r"\overline{A \cup B}", "overline(A ∪ B)"),
            (r"\overline{\overline{A}}", "overline(A\u{305})"),
            (r"\boxed{a+b}c", "(a + b)c"),
            (r"\hat y", "y\u{302}"),
        ]);
    }

    #[test]
    fn matrices_cases_and_aligned_equations_are_converted() {
        check(&[
            (r"\begin{pmatrix} 1 & -2 \\ 3 & 4 \end{pmatrix}", "(1, −2; 3, 4)"),
            (r"\begin{aligned} a &= b \\[2pt] &= c \\ \end{aligned}", "a = b\n= c"),
            (r"\begin{cases} 1 & \text{if } x \\ 0 & \text{else} \end{cases}", "{1  if x; 0  else}"),
        ]);
    }

    #[test]
    fn rejects_unknown_and_invalid_input() {
        for source in [r"\cancel{x}y", "x^", "x^2^3", "{x", "x}", "50%", r"\frac{1}", "\\", &"{".repeat(5000)] {
            assert_eq!(latex_to_unicode(source), None, "{source}");
        }
    }
}
