//! A rough reading of code, which may be a fragment in any common programming language. Nothing is run.

use std::collections::HashSet;

use super::wording::Wording;

const INPUT_SIGNS: [&str; 8] = ["input(", "scanf(", "cin >>", "readline(", "readLine(", "stdin", "argv", ".next"];
const FUNCTION_WORDS: [&str; 4] = ["def", "fn", "function", "static"];

/// Code that is prepared for comparing with tasks.
#[derive(Debug)]
pub struct Code {
    /// The words of its names, strings and comments.
    pub(super) wording: Wording,
    /// Its lines, without comments and without printed output.
    pub(super) statements: String,
    /// The statements in lower case and without spaces.
    squeezed: String,
    /// The names of the functions that it defines.
    functions: Vec<String>,
}

impl Code {
    /// Prepares lines of code.
    pub fn new(text: &str) -> Code {
        let lines = text.lines().map(|line| line.split("# ").next().unwrap_or(line).trim());
        let is_statement =
            |line: &&str| line.contains(['=', '(']) || line.ends_with([':', ';']) || line.starts_with("return ");
        let statements = lines.filter(is_statement).collect::<Vec<_>>().join("\n");
        let squeezed = statements.to_lowercase().replace(' ', "");
        let all: Vec<&str> = names(&statements).collect();
        let functions = all.windows(2).filter(|it| FUNCTION_WORDS.contains(&it[0])).map(|it| it[1].into()).collect();
        Code { wording: Wording::new(text), statements, squeezed, functions }
    }

    /// Returns true if this code uses a variable that only `earlier` sets.
    pub fn continues(&self, earlier: &Code) -> bool {
        let own = self.variables();
        let inherited = &earlier.variables() - &own;
        let outside_strings = self.statements.split('"').enumerate().flat_map(|(at, part)| {
            part.split(['{', '}']).enumerate().filter(move |(inner, _)| at % 2 == 0 || inner % 2 == 1)
        });
        outside_strings.flat_map(|(_, part)| names(part)).any(|name| inherited.contains(name))
    }

    /// Returns true if the code calculates with a variable that it never sets.
    pub(super) fn is_fragment(&self) -> bool {
        let own = self.variables();
        let tokens: Vec<&str> = self.statements.split_whitespace().collect();
        let operations = tokens.windows(3).filter(|it| matches!(it[1], "+" | "-" | "*" | "/" | "//" | "%" | "%="));
        let mut operands = operations.flat_map(|it| [it[0], it[2]]).map(|it| it.trim_matches(['(', ')', ':', ',']));
        operands.any(|operand| names(operand).next() == Some(operand) && !own.contains(operand))
    }

    /// Returns the names that assignments, loops and function headers set.
    fn variables(&self) -> HashSet<&str> {
        let targets = self.statements.lines().filter_map(|line| match names(line).next()? {
            "for" => line.split([':', ';']).next()?.split(" in ").next(),
            first if FUNCTION_WORDS.contains(&first) => Some(line),
            _ => Some(line.split_once(" = ")?.0),
        });
        targets.flat_map(names).filter(|name| *name != "for" && !FUNCTION_WORDS.contains(name)).collect()
    }

    pub(super) fn has_sign(&self, sign: &str) -> bool {
        self.squeezed.contains(sign)
    }

    pub(super) fn has_name(&self, name: &str) -> bool {
        names(&self.statements).any(|it| it == name)
    }

    /// Returns true if a function's name is the start of `word`, as `fib` is of "Fibonacci".
    pub(super) fn defines_abbreviation_of(&self, word: &str) -> bool {
        self.functions.iter().any(|name| name.len() >= 3 && word.starts_with(name.as_str()))
    }

    pub(super) fn has_loop(&self) -> bool {
        ["for", "while", "range", "map"].iter().any(|word| self.has_name(word))
    }

    /// Returns true if the code reads input, or defines a function.
    pub(super) fn takes_input(&self) -> bool {
        reads(&self.statements) || !self.functions.is_empty()
    }

    /// Returns true if the code prints a variable just as it was read.
    pub(super) fn prints_input(&self) -> bool {
        let read = self.statements.lines().filter(|line| reads(line));
        let mut variables = read.filter_map(|line| names(line.split_once('=')?.0).last());
        variables.any(|variable| {
            let prints = self.statements.lines().filter_map(|line| line.strip_prefix("print")?.split_once('('));
            let is_variable = |item: &str| item.trim().strip_prefix(variable).is_some_and(|it| matches!(it, "" | ")"));
            prints.flat_map(|(_, items)| items.split([',', '+', '{', '}'])).any(is_variable)
        })
    }

    /// Returns true if a condition compares the size of two values, neither of which is a plain number.
    pub(super) fn compares_variables(&self) -> bool {
        let conditions = self.statements.lines().filter(|line| line.starts_with("if"));
        let mut right_sides = conditions.filter_map(|line| line.split_once(['<', '>']));
        right_sides.any(|(_, right)| right.trim_start_matches(['=', ' ']).starts_with(char::is_alphabetic))
    }

    /// Returns true if a format has a width, as in `{n:>4}` or `%4d`.
    pub(super) fn has_field_width(&self) -> bool {
        self.statements.split([':', '%']).skip(1).any(|format| {
            let width = format.trim_start_matches(['<', '>', '^']);
            let rest = width.trim_start_matches(|c: char| c.is_ascii_digit());
            rest.len() < width.len() && rest.starts_with(['}', 'd', 's'])
        })
    }
}

fn reads(code: &str) -> bool {
    INPUT_SIGNS.iter().any(|sign| code.contains(sign))
}

fn names(code: &str) -> impl Iterator<Item = &str> {
    code.split(|c: char| !c.is_alphanumeric() && c != '_').filter(|name| name.starts_with(char::is_alphabetic))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_inherited_variables_continue_code() {
        let earlier = Code::new("city = input()");
        let later = ["print(f\"{len(city)}\")", "city = \"Oslo\"\nprint(city)", "print(\"a city\")"];
        assert_eq!(later.map(|code| Code::new(code).continues(&earlier)), [true, false, false]);
    }
}
