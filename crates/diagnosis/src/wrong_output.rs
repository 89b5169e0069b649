//! Explains the first difference between the expected and the actual output, and traces it to the student's code.

use crate::comparison::{Comparison, leading_lines, without_prompts};
use crate::prints::{Printer, continues_line, find_printer, is_line_break, is_print, prompts};
use crate::program::{Program, Statement, to_lines};
use crate::suspects::{self, is_increment, is_plain_guard, may_skip_elements, prints, tested_for_zero};
use crate::syntax::{is_name_char, makes_float, names, number, tokens};
use crate::{Cause, CodeLine, Diagnosis, clip, quote};

/// The maximum number of functions to examine when looking for one that is never called.
const MAX_FUNCTIONS: usize = 100;
/// The maximum number of statements to examine when looking for a loop's variable updates.
const MAX_LOOP_STATEMENTS: usize = 100;
/// The maximum number of names or values in one statement that are traced.
const MAX_TARGETS: usize = 4;

/// The first line where the expected and actual outputs differ, split into tokens. If one output has already ended, its
/// list of tokens is empty.
struct Difference<'s, 'a> {
    program: &'s Program<'a>,
    expected: Vec<&'s str>,
    actual: Vec<&'s str>,
    /// The position of the first token that differs.
    position: usize,
    /// True if the lines before this one are right.
    follows_right_lines: bool,
    printer: Option<Printer<'s, 'a>>,
}

fn finding(cause: Cause, explanation: impl Into<String>, lines: Vec<CodeLine>, question: &str) -> Diagnosis {
    let (explanation, question) = (explanation.into(), question.into());
    Diagnosis { cause, explanation, lines, question, ..Diagnosis::default() }
}

pub(crate) fn diagnose(comparison: &Comparison<'_>, program: &Program<'_>) -> Option<Diagnosis> {
    let actual = without_prompts(comparison.actual, comparison.expected, &prompts(program));
    let subject = match comparison.input {
        "" => "The output".to_owned(),
        input => format!("For the input {}, the output", quote(input)),
    };
    if actual.is_empty() {
        let summary =
            format!("{subject} is empty{}.", if comparison.actual.is_empty() { "" } else { " after the prompt" });
        let evidence = vec![format!("expected  {}", clip(comparison.expected.lines().next()?))];
        let found = Diagnosis { summary, evidence, ..no_output(comparison, program) };
        return Some(found.with_suspect(suspects::find_input_mistake(program)));
    }
    let Some(expected) = comparison.expected_text(actual) else {
        let explanation = "The test compares the output with a regular expression.";
        let question = "Which part of the pattern is the first that your output doesn't have?";
        return Some(Diagnosis {
            summary: format!("{subject} doesn't match the test's pattern:"),
            evidence: vec![format!("pattern  {}", clip(comparison.expected)), format!("printed  {}", clip(actual))],
            ..finding(Cause::Unknown, explanation, Vec::new(), question)
        });
    };
    let (expected, mut actual): (Vec<&str>, Vec<&str>) = (expected.lines().collect(), actual.lines().collect());
    let mut skipped = leading_lines(&actual, expected.first()?);
    // If all expected lines were printed, the test must have failed because of extra lines, so don't skip any.
    let has_all_lines = actual[skipped..].starts_with(&expected);
    // Don't skip lines in a table of numbers. Its rows all look alike, so `leading_lines` may have matched the wrong
    // row.
    let is_row = |line: &str| tokens(line).iter().all(|token| number(token).is_some());
    if has_all_lines || (expected.len() > 1 && is_row(expected[0]) && is_row(actual[0])) {
        skipped = 0;
    }
    actual.drain(..skipped);
    let Some(at) = (0..expected.len().max(actual.len())).find(|at| expected.get(*at) != actual.get(*at)) else {
        return Some(unexpected_prompt(comparison, program, &subject));
    };
    let (expected_line, actual_line) = (expected.get(at).copied(), actual.get(at).copied());
    let difference = Difference::new(program, expected_line.unwrap_or(""), actual_line.unwrap_or(""), at > 0);
    let is_input_read = || program.statements.iter().any(Statement::reads_input);
    let ignores_input = !comparison.input.is_empty()
        && difference.printer.as_ref().map_or(!program.statements.is_empty() && !is_input_read(), |printer| {
            !program.same_file(printer.statement).into_iter().any(|it| it.reads_input() || it.keyword() == "from")
        });
    let mut found =
        if ignores_input { difference.ignored_input() } else { difference.explain(&expected[at..], &actual[at..]) };
    if matches!(found.cause, Cause::Value | Cause::NeverChanges | Cause::MissingLine)
        && let Some(printer) = &difference.printer
    {
        found = found.with_suspect(suspects::find(program, printer.statement, &difference.origins()));
    }
    if !matches!(found.cause, Cause::Spacing | Cause::Case | Cause::Float) {
        found = found.with_suspect(suspects::find_input_mistake(program));
    }
    Some(Diagnosis {
        summary: format!("{subject} first differs in line {}:", skipped + at + 1),
        evidence: evidence(expected_line, actual_line),
        ..found
    })
}

/// Formats the expected line above the actual line, with a `^` under the first difference. Long lines are cut to start
/// shortly before it.
fn evidence(expected: Option<&str>, actual: Option<&str>) -> Vec<String> {
    const CONTEXT_CHARS: usize = 40;
    let same = expected.unwrap_or("").chars().zip(actual.unwrap_or("").chars()).take_while(|(a, b)| a == b).count();
    let skipped = same.saturating_sub(CONTEXT_CHARS);
    let show = |line: Option<&str>| match line {
        None => "(no more lines)".to_owned(),
        Some("") => "(an empty line)".to_owned(),
        Some(line) => clip(&line.chars().skip(skipped).collect::<String>()),
    };
    let mut lines = vec![format!("expected  {}", show(expected)), format!("printed   {}", show(actual))];
    if expected.is_some() && actual.is_some() {
        lines.push(format!("          {}^", " ".repeat(same - skipped)));
    }
    lines
}

fn unexpected_prompt(comparison: &Comparison<'_>, program: &Program<'_>, subject: &str) -> Diagnosis {
    let evidence = evidence(comparison.expected.lines().next(), comparison.actual.lines().next());
    if comparison.actual == comparison.expected {
        let question = "Does your output start or end with a space or an empty line?";
        let summary = format!("{subject} differs only in characters that can't be seen.");
        return Diagnosis { summary, ..finding(Cause::Spacing, "", Vec::new(), question) };
    }
    let lines = to_lines(program.statements.iter().filter(|it| it.reads_input()));
    let explanation = "The results are right. But a prompt is output too, and this test compares all output.";
    let found = finding(Cause::Wording, explanation, lines, "Which prompt does the assignment show, if any?");
    Diagnosis { summary: format!("{subject} has other text before the results:"), evidence, ..found }
}

fn no_output(comparison: &Comparison<'_>, program: &Program<'_>) -> Diagnosis {
    let is_unused = |head: &&Statement<'_>| {
        let name = head.defined_function().unwrap_or_default();
        let body = program.body(head);
        let is_call = |it: &Statement<'_>| {
            // Search the unmasked text, because a call may be inside an f-string. A statement that consists of only the
            // function's name is not a call.
            let mentions = names(it.code().text).any(|it| it == name) && it.code().mask != name;
            mentions && it.defined_function() != Some(name) && !body.iter().any(|inner| std::ptr::eq(*inner, it))
        };
        !program.statements.iter().any(is_call) && !name.starts_with("__")
    };
    let functions = program.statements.iter().filter(|it| it.defined_function().is_some());
    if let Some(head) = functions.take(MAX_FUNCTIONS).find(is_unused) {
        let name = head.defined_function().unwrap_or_default();
        let explanation = format!("{} is defined, but never called. A definition alone runs nothing.", quote(name));
        let attempts = program.statements.iter().filter(|it| it.keyword() == name);
        let lines = to_lines(attempts.chain([head]));
        return finding(Cause::NoOutput, explanation, lines, "Which line should start the work?");
    }
    let expected = tokens(comparison.expected.lines().next().unwrap_or_default());
    match find_printer(program, &expected, 0) {
        Some(Printer { statement, .. }) if is_print(statement) => unreached_print(program, statement),
        printer => {
            let explanation =
                "The test only sees what the program prints. A calculated or returned value isn't printed.";
            let lines = to_lines(printer.map(|printer| printer.statement));
            finding(Cause::NoOutput, explanation, lines, "Which line should print the result?")
        }
    }
}

fn unreached_print<'a>(program: &Program<'a>, print: &Statement<'a>) -> Diagnosis {
    let heads = program.enclosing(print);
    let is_wrong_main_guard = |it: &&Statement<'a>| {
        it.keyword() == "if" && it.code().text.contains("name_") && !names(it.code().text).any(|it| it == "__main__")
    };
    let main_guards = program.statements.iter().filter(is_wrong_main_guard);
    let block = heads.last().map_or_default(|head| program.body(head));
    let exits = block.into_iter().filter(|it| it.line < print.line && it.is_exit());
    // If the condition around the print statement looks right, suspect the calculation of the values that it tests.
    let guard = heads.first().filter(|head| is_plain_guard(head, print));
    let steps = guard.map_or_default(|head| program.origins(head.code().mask, head));
    let calculations = steps.iter().copied().filter(|it| !it.is_loop() && !it.reads_input()).take(1);
    let lines = to_lines(main_guards.chain(exits).chain(calculations).chain(heads.iter().copied()).chain([print]));
    let explanation = format!("The program never reaches line {}, which prints.", print.line);
    let found = finding(Cause::NoOutput, explanation, lines, "Which conditions must hold to get there? Do they?");
    found.with_suspect(suspects::find(program, print, &steps))
}

impl<'s, 'a> Difference<'s, 'a> {
    fn new(program: &'s Program<'a>, expected: &'s str, actual: &'s str, follows_right_lines: bool) -> Self {
        let (expected, actual) = (tokens(expected), tokens(actual));
        let position = expected.iter().zip(&actual).take_while(|(a, b)| a == b).count();
        let shown = if actual.is_empty() { &expected } else { &actual };
        let printer = find_printer(program, shown, position.min(shown.len().saturating_sub(1)));
        Self { program, expected, actual, position, follows_right_lines, printer }
    }

    fn print_line(&self) -> Vec<CodeLine> {
        to_lines(self.printer.as_ref().map(|printer| printer.statement))
    }

    /// Returns the expression that produced the differing token.
    fn expression(&self) -> Option<&str> {
        self.printer.as_ref()?.expression(self.position).filter(|expression| number(expression).is_none())
    }

    /// Returns the statements that the differing token depends on, nearest first.
    fn origins(&self) -> Vec<&'s Statement<'a>> {
        let Some((printer, expression)) = self.printer.as_ref().zip(self.expression()) else { return Vec::new() };
        self.program.origins(expression, printer.statement)
    }

    /// Returns the heads of the blocks around the print statement, innermost first.
    fn enclosing(&self) -> Vec<&'s Statement<'a>> {
        self.printer.as_ref().map_or_default(|printer| self.program.enclosing(printer.statement))
    }

    /// Returns the conditions around the print statement in two lists: first those that are probably right (see
    /// `is_plain_guard`), then the rest.
    fn conditions(&self) -> (Vec<&'s Statement<'a>>, Vec<&'s Statement<'a>>) {
        let is_plain =
            |head: &&Statement<'a>| self.printer.as_ref().is_some_and(|it| is_plain_guard(head, it.statement));
        self.enclosing().into_iter().filter(|it| it.is_condition()).partition(is_plain)
    }

    /// Explains why the outputs differ. `expected` and `actual` hold their lines, starting at the first that differs.
    fn explain(&self, expected: &[&str], actual: &[&str]) -> Diagnosis {
        let squeeze = |lines: &[&str]| lines.concat().split_whitespace().collect::<String>();
        let has_same_text = squeeze(expected) == squeeze(actual);
        if let Some(found) = self.wrong_row_length(has_same_text) {
            return found;
        }
        if has_same_text || (self.expected == self.actual && !self.actual.is_empty()) {
            let explanation = "Only spaces or line breaks differ, but the test compares them too.";
            return finding(
                Cause::Spacing,
                explanation,
                self.print_line(),
                "Where does the example have spaces and line breaks?",
            );
        }
        if sorted(expected) == sorted(actual) {
            let loops = self.enclosing().into_iter().filter(|it| it.is_loop());
            let lines = [to_lines(loops), self.print_line()].concat();
            let explanation = "All lines are right, but their order isn't.";
            return finding(Cause::Order, explanation, lines, "Which line comes first in the assignment's example?");
        }
        if actual.is_empty() {
            return self.missing_line();
        }
        if expected.is_empty() || (actual.contains(&expected[0]) && !expected.contains(&actual[0])) {
            return self.extra_line();
        }
        if expected.contains(&actual[0]) {
            return self.missing_line();
        }
        let found = self.skipped_print().or_else(|| self.format_mistake()).or_else(|| self.list_mistake(expected));
        found.unwrap_or_else(|| self.wrong_value())
    }

    /// Recognises an output line with too few or too many values, when a loop prints them with `print(x, end=" ")`.
    /// `has_same_text` is true if the outputs differ only in spaces and line breaks.
    fn wrong_row_length(&self, has_same_text: bool) -> Option<Diagnosis> {
        let print = self.printer.as_ref().map(|it| it.statement).filter(|it| continues_line(it))?;
        let head = self.program.innermost_loop(print)?;
        if self.expected == self.actual || self.position < self.expected.len().min(self.actual.len()) {
            return None;
        }
        let when = if self.actual.len() < self.expected.len() { "early" } else { "late" };
        if !has_same_text {
            let explanation = format!("The values that line {} prints end too {when}.", print.line);
            let question = "What is the last value of the loop, and what should it be?";
            return Some(finding(Cause::Value, explanation, to_lines([head, print]), question));
        }
        let line_break = self.program.same_file(head).into_iter().find(|it| it.line > head.line && is_line_break(it));
        let condition = line_break.and_then(|it| self.program.enclosing(it).into_iter().find(|it| it.is_condition()));
        let steps = condition.map_or_default(|it| self.program.origins(it.code().mask, it));
        let mut lines = to_lines(condition.into_iter().chain(steps).chain(line_break).chain([print]));
        if self.actual.is_empty() {
            lines.splice(0..0, to_lines(line_break));
        }
        let explanation = format!("The values are right, but a line break comes too {when}.");
        Some(finding(Cause::Spacing, explanation, lines, "After which values should a new line start?"))
    }

    /// Recognises that the program took the wrong branch: a print statement in a skipped conditional block would have
    /// printed the expected text.
    fn skipped_print(&self) -> Option<Diagnosis> {
        let skipped = find_printer(self.program, &self.expected, self.position)?.statement;
        let is_other = self.printer.as_ref().is_some_and(|printer| !std::ptr::eq(printer.statement, skipped));
        let has_missing_text = |it: &Statement<'_>| tokens(it.code().text).iter().any(|token| self.lacks(token));
        let condition = self.program.enclosing(skipped).into_iter().next().filter(|it| it.is_condition())?;
        let explanation = format!("Line {} would print the expected text, but it is skipped.", skipped.line);
        let (lines, question) = (to_lines([condition, skipped]), "Why doesn't the program get there in this test?");
        (is_other && has_missing_text(skipped)).then(|| finding(Cause::MissingLine, explanation, lines, question))
    }

    /// Returns true if `token` is in the expected line, but not in the line that was printed.
    fn lacks(&self, token: &str) -> bool {
        self.expected.contains(&token) && !self.actual.contains(&token)
    }

    fn extra_line(&self) -> Diagnosis {
        let (plain, other) = self.conditions();
        // If the condition around the print statement looks right, suspect the lines that update the loop's variables.
        // An earlier iteration probably left a wrong value.
        let updates = if plain.is_empty() { Vec::new() } else { self.loop_updates() };
        let lines = [to_lines(other), updates, to_lines(plain), self.print_line()].concat();
        let explanation = "Your program prints a line that the test doesn't expect.";
        finding(Cause::ExtraLine, explanation, lines, "In which cases should that line be printed?")
    }

    /// Returns the lines that can make the program skip the print statement, the most likely first.
    fn reasons_to_skip(&self) -> Vec<CodeLine> {
        let enclosing = self.enclosing();
        let loops = || enclosing.iter().copied().filter(|it| it.is_loop());
        let exits = loops().flat_map(|head| self.program.body(head)).filter(|it| it.is_exit());
        // Only suspect a loop's bounds if the line is missing from the start or the end of the output.
        let is_at_edge = self.actual.is_empty() || !self.follows_right_lines;
        let bounds = loops().filter(|it| is_at_edge && may_skip_elements(it));
        let (plain, other) = self.conditions();
        let tested = plain.first().map_or_default(|head| self.program.origins(head.code().mask, head));
        let calculation = tested.into_iter().find(|it| !it.is_loop() && !it.reads_input());
        let likely = to_lines(exits.filter(|_| self.actual.is_empty()).chain(bounds).chain(other));
        [likely, self.loop_updates(), to_lines(calculation.into_iter().chain(plain).chain(loops())), self.print_line()]
            .concat()
    }

    fn missing_line(&self) -> Diagnosis {
        if let Some(found) = self.list_mistake(&[]).filter(|found| found.cause == Cause::Value) {
            return found;
        }
        let enclosing = self.enclosing();
        if let Some(printer) = &self.printer
            && !enclosing.iter().any(|it| it.is_loop())
            && self
                .program
                .previous(enclosing.first().filter(|it| it.is_condition()).unwrap_or(&printer.statement))
                .is_some_and(|before| self.program.enclosing(before).iter().any(|it| it.is_loop()))
        {
            let explanation = format!("Line {} comes after the loop, so it prints only once.", printer.statement.line);
            return finding(Cause::MissingLine, explanation, self.print_line(), "How often should it print?");
        }
        let question = "Follow the program by hand up to that line. Is it skipped, or printed with other values?";
        finding(Cause::MissingLine, "The expected line is not at this place.", self.reasons_to_skip(), question)
    }

    fn ignored_input(&self) -> Diagnosis {
        let lines = [to_lines(self.origins().last().copied()), self.print_line()].concat();
        let explanation = "Your program never reads its input, so it prints the same in every test.";
        finding(Cause::IgnoresInput, explanation, lines, "Where should the value come from?")
    }

    /// Recognises differences in how a line is written, as opposed to what was calculated.
    fn format_mistake(&self) -> Option<Diagnosis> {
        let wording =
            |explanation: &str, question| Some(finding(Cause::Wording, explanation, self.print_line(), question));
        let compare = "How exactly does the assignment's example write it?";
        let (Some(expected), Some(actual)) = (self.expected.get(self.position), self.actual.get(self.position)) else {
            return wording("One of the two lines ends early.", compare);
        };
        if expected.to_lowercase() == actual.to_lowercase() {
            return Some(finding(Cause::Case, "Capital and small letters differ.", self.print_line(), compare));
        }
        if sorted(&self.expected) == sorted(&self.actual) && !self.is_named_after_label() {
            let explanation = "The line has the right parts in another order.";
            return Some(finding(Cause::Order, explanation, self.print_line(), "Which value belongs where?"));
        }
        match (number(expected), number(actual), *actual) {
            (Some(_), Some(_), _) if actual.contains('.') && !expected.contains('.') => Some(self.float()),
            (Some(a), Some(b), _) if (a - b).abs() < rounding_error(expected, actual) => {
                wording("The value is right, but it has another number of digits.", compare)
            }
            (Some(_), Some(_), _) => None,
            (_, _, "None") => {
                let explanation = "`None` is the result of a function that ends without `return`.";
                let lines = [to_lines(self.origins()), self.print_line()].concat();
                Some(finding(Cause::Value, explanation, lines, "Does the function return its result in every case?"))
            }
            (_, _, "{") => wording(
                "The braces are printed as they are. Only an f-string fills them in.",
                "What kind of string is this?",
            ),
            (_, _, "(" | "[") => wording(
                "A whole tuple or list is printed, so its brackets and commas appear too.",
                "Does `print` get one value here, or several?",
            ),
            (None, None, _) if self.expression().is_some() => None,
            _ => wording(&format!("The test expects {} where you print {}.", quote(expected), quote(actual)), compare),
        }
    }

    /// Returns true if the differing value comes from a variable whose name starts with the label printed after it, as
    /// in `hours, "h"`. This suggests that the value is printed in the right place.
    fn is_named_after_label(&self) -> bool {
        let name_and_label = self.expression().zip(self.actual.get(self.position + 1));
        name_and_label.is_some_and(|(name, label)| name.chars().all(is_name_char) && name.starts_with(label))
    }

    fn float(&self) -> Diagnosis {
        let mut lines = to_lines(self.origins().into_iter().filter(|it| it.makes_float()));
        let at = if self.expression().is_some_and(makes_float) { 0 } else { lines.len() };
        lines.splice(at..at, self.print_line());
        let mut explanation = "The test expects a whole number, but your program prints a float.".to_owned();
        if self.printer.as_ref().is_some_and(|printer| printer.statement.is_python()) {
            explanation += " In Python, `/` always gives a float, and so does any calculation with a float.";
        }
        finding(Cause::Float, explanation, lines, "Where does the value first become a float?")
    }

    /// Recognises that a loop over a list printed a line for the wrong element. `remaining` holds the expected lines,
    /// starting at the line that differs.
    fn list_mistake(&self, remaining: &[&str]) -> Option<Diagnosis> {
        let printer = self.printer.as_ref()?;
        let (position, (list, elements)) = (self.position..self.expected.len())
            .filter(|at| self.expected.get(*at) != self.actual.get(*at))
            .find_map(|at| Some((at, self.program.list_behind(printer.expression(at)?, printer.statement)?)))?;
        let index = |token: Option<&&str>| elements.iter().position(|element| Some(element) == token);
        let (expected, actual) = (index(self.expected.get(position)), index(self.actual.get(position)));
        let wanted = quote(self.expected[position]);
        if expected.is_none() {
            let explanation = format!("The test expects {wanted}, which isn't among the values in line {}.", list.line);
            return Some(finding(
                Cause::Value,
                explanation,
                vec![list.to_line()],
                "Does that line agree with the assignment?",
            ));
        }
        let explanation = format!("The test expects a line for {wanted} first.");
        if actual? < expected? {
            let is_expected_later =
                remaining.iter().any(|line| tokens(line).get(position) == self.actual.get(position));
            if self.follows_right_lines && !is_expected_later {
                return Some(self.extra_line());
            }
            let question = "In which order does your loop take the values?";
            return Some(finding(
                Cause::Order,
                explanation,
                [vec![list.to_line()], self.print_line()].concat(),
                question,
            ));
        }
        Some(finding(
            Cause::MissingLine,
            explanation,
            self.reasons_to_skip(),
            "Follow that round of the loop by hand. Why does it print nothing?",
        ))
    }

    fn wrong_value(&self) -> Diagnosis {
        let token = |tokens: &[&str]| quote(tokens.get(self.position).copied().unwrap_or_default());
        let (expected, actual) = (token(&self.expected), token(&self.actual));
        let by_hand = "Work the value out by hand for this test. At which step does your program get something else?";
        let Some(expression) = self.expression() else {
            let explanation = format!("The test expects {expected} where you print {actual}.");
            return finding(Cause::Value, explanation, self.print_line(), by_hand);
        };
        let explanation = format!("{} is {actual} here, but the test expects {expected}.", quote(expression));
        let origins = self.origins();
        if let Some((name, head)) = self.unchanged_variable(&origins) {
            let explanation = format!("{explanation} It depends on {}, which the loop never changes.", quote(name));
            // The student may have updated the variable after the loop instead of inside it.
            let late_updates =
                self.program.same_file(head).into_iter().filter(|it| it.line > head.line && it.assigns(name));
            let lines = [to_lines(late_updates.chain([head])), self.print_line()].concat();
            return finding(Cause::NeverChanges, explanation, lines, "Should that value be the same in every round?");
        }
        // Reading the input is rarely the mistake, so it comes last.
        let (reads, mut steps): (Vec<_>, Vec<_>) = origins.into_iter().partition(|it| it.reads_input());
        // In a search like `if x > best: best = x`, the assignment is rarely the mistake. List the calculation of `x`
        // and the condition before it.
        let copy = steps.first().filter(|step| step.is_copy());
        if let Some(head) = copy.and_then(|it| self.program.enclosing(it).into_iter().find(|it| it.keyword() == "if")) {
            steps.push(head);
            let sets_constant =
                |it: &Statement<'_>| !is_increment(it) && names(it.code().mask).all(|name| it.assigns(name));
            steps.sort_by_key(|it| it.is_copy() || it.is_loop() || sets_constant(it));
        }
        // If several printed values are wrong, a statement that they all depend on is the likeliest mistake.
        for wrong in self.origins_of_other_wrong_values() {
            steps.sort_by_key(|step| !wrong.iter().any(|it| std::ptr::eq(*it, *step)));
        }
        // A counter's final value depends mostly on the condition of its `while` loop, so list that condition early.
        let counting_loop = steps.first().and_then(|step| self.program.enclosing(step).into_iter().next());
        if let Some(head) = counting_loop.filter(|head| head.keyword() == "while") {
            steps.insert(usize::from(!is_increment(steps[0])), head);
        }
        let is_calculated_in_print = !expression.chars().all(is_name_char)
            && names(expression).next().is_none_or(|name| self.program.function(name).is_none());
        // Code like `if count > 0: print(size)` tests one variable and prints another, so it may print the wrong one.
        let tested = self.enclosing().first().and_then(|head| tested_for_zero(head));
        let omits_tested = tested.zip(self.printer.as_ref()).is_some_and(|(value, it)| !prints(it.statement, value));
        let is_print_first = is_calculated_in_print || steps.is_empty() || omits_tested;
        let mut lines = [to_lines(steps), to_lines(reads)].concat();
        let at = if is_print_first { 0 } else { lines.len() };
        lines.splice(at..at, self.print_line());
        finding(Cause::Value, explanation, [self.loop_updates(), lines].concat(), by_hand)
    }

    /// For each wrong value in the output line after the first, returns the statements that the value depends on.
    fn origins_of_other_wrong_values(&self) -> Vec<Vec<&'s Statement<'a>>> {
        let Some(printer) = &self.printer else { return Vec::new() };
        let wrong = (self.position + 1..self.actual.len()).filter(|at| self.expected.get(*at) != self.actual.get(*at));
        let expressions = wrong.filter_map(|at| printer.expression(at)).take(MAX_TARGETS);
        expressions.map(|expression| self.program.origins(expression, printer.statement)).collect()
    }

    /// If a loop's first iterations printed the right output, returns the lines that update variables for the next
    /// iteration.
    fn loop_updates(&self) -> Vec<CodeLine> {
        let head = self.enclosing().into_iter().rfind(|it| it.is_loop()).filter(|_| self.follows_right_lines);
        let Some(head) = head else { return Vec::new() };
        let is_update = |statement: &&Statement<'a>| {
            let targets = statement.assignment().map_or("", |(targets, _)| targets.mask);
            names(targets).take(MAX_TARGETS).any(|name| {
                self.program.definitions(name, head).first().is_some_and(|definition| definition.line < head.line)
            })
        };
        to_lines(self.program.body(head).into_iter().take(MAX_LOOP_STATEMENTS).filter(is_update))
    }

    /// Looks for an input variable that the wrong value depends on, but that the loop never updates. Only applies if
    /// the loop's first iterations printed the right output. Returns the variable and the loop's head.
    fn unchanged_variable(&self, origins: &[&'s Statement<'a>]) -> Option<(&'s str, &'s Statement<'a>)> {
        let head = self.enclosing().into_iter().rfind(|it| it.is_loop()).filter(|_| self.follows_right_lines)?;
        let body = self.program.body(head);
        // If the loop updates any variable that the value depends on, the mistake is more likely in that update.
        let outer: Vec<&'s Statement<'a>> = origins.iter().copied().filter(|it| it.line < head.line).collect();
        let target = |statement: &'s Statement<'a>| names(statement.assignment()?.0.mask).last();
        if outer.iter().copied().filter_map(target).any(|name| body.iter().any(|it| it.may_change(name))) {
            return None;
        }
        Some((outer.into_iter().filter(|it| it.reads_input()).find_map(target)?, head))
    }
}

fn sorted<'t>(items: &[&'t str]) -> Vec<&'t str> {
    let mut items = items.to_vec();
    items.sort_unstable();
    items
}

/// Returns how far apart two numbers can be if the one with fewer decimals is just the other one rounded.
fn rounding_error(a: &str, b: &str) -> f64 {
    let decimals = |number: &str| number.split_once('.').map_or(0, |(_, decimals)| decimals.len());
    let fewest = i32::try_from(decimals(a).min(decimals(b))).unwrap_or(i32::MAX);
    if decimals(a) == decimals(b) || fewest == 0 { f64::EPSILON } else { 0.51 * 0.1_f64.powi(fewest) }
}
