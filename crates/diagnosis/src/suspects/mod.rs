//! Recognises statements that are suspicious in any program, such as a calculation whose result is thrown away.
//!
//! A wrong value usually depends on several statements. These checks help to decide which one to show first.

mod expressions;
mod loops;
mod typed;

pub(crate) use typed::find_input_mistake;

use crate::program::{Program, Statement};
use crate::syntax::{is_name_char, names, number};
use crate::{Diagnosis, quote};

/// The maximum number of statements that each check looks at.
const MAX_CHECKED: usize = 100;

/// A statement that is likely to be the mistake.
pub(crate) struct Suspect<'s, 'a> {
    statement: &'s Statement<'a>,
    /// A sentence that explains why the statement is suspicious. It never includes a correction.
    reason: String,
}

impl<'s, 'a> Suspect<'s, 'a> {
    fn never_reset(statement: &'s Statement<'a>, name: &str) -> Self {
        Self { statement, reason: format!("{} starts at 0 only once, so it includes the earlier rounds.", quote(name)) }
    }
}

impl Diagnosis {
    /// Puts the suspicious statement first among the lines to look at, and appends the reason to the explanation.
    pub(crate) fn with_suspect(mut self, suspect: Option<Suspect<'_, '_>>) -> Self {
        let Some(Suspect { statement, reason }) = suspect else { return self };

        self.has_suspect = true;
        self.lines.insert(0, statement.to_line());
        self.explanation = format!("{} {reason}", self.explanation).trim_start().into();
        self
    }
}

/// Looks for the statement that caused a wrong or missing value. `print` is the statement that prints or returns the
/// value. `steps` are the statements that the value depends on.
pub(crate) fn find<'s, 'a>(
    program: &'s Program<'a>,
    print: &'s Statement<'a>,
    steps: &[&'s Statement<'a>],
) -> Option<Suspect<'s, 'a>> {
    if !print.is_python() {
        return steps.iter().find_map(|it| typed::integer_division(program, it));
    }
    let users = || steps.iter().copied().chain([print]);
    // If the wrong value comes from a `return`, only search that function and the functions that it calls.
    let function = program.enclosing(print).into_iter().find(|it| it.defined_function().is_some() && print.is_exit());
    let scope = function.map_or_else(|| program.same_file(print), |head| program.body_with_callees(head));
    let in_scope = || scope.iter().copied().take(MAX_CHECKED);
    in_scope()
        .find_map(|it| expressions::check(program, it))
        .or_else(|| in_scope().find_map(|it| loops::check(program, it)))
        .or_else(|| loops::variable_after_loop(program, steps.first()?, print))
        .or_else(|| users().find_map(|it| zero_quotient(program, it)))
        .or_else(|| users().find_map(|it| subtracted_quotient(program, it)))
        .or_else(|| users().find_map(rounded_quotient))
        .or_else(|| steps.iter().find_map(|it| running_total(program, it, print)))
        .or_else(|| steps.iter().find_map(|it| late_start(program, it)))
        .or_else(|| steps.iter().find_map(|it| strict_comparison(program, it)))
        .or_else(|| steps.iter().find_map(|it| repeated_calculation(program, it)))
        .or_else(|| in_scope().find_map(|it| unused_variable(program, it, users())))
}

/// Looks for the cause of a type error in the statement `user`. Checks `user` and the earlier statements that share a
/// variable with it.
pub(crate) fn find_for_error<'s, 'a>(program: &'s Program<'a>, user: &Statement<'a>) -> Option<Suspect<'s, 'a>> {
    let earlier = program.same_file(user).into_iter().rev().filter(|it| it.line <= user.line).take(MAX_CHECKED);
    earlier
        .take_while(|it| it.defined_function().is_none())
        .filter(|it| names(it.code().mask).any(|name| user.mentions(name)))
        .find_map(|it| expressions::check(program, it))
}

/// Recognises a division of a remainder that always gives 0, as in `rest = n % 60` followed by `rest // 60`.
fn zero_quotient<'s, 'a>(program: &'s Program<'a>, user: &Statement<'a>) -> Option<Suspect<'s, 'a>> {
    operands(user.code().text, "//").find_map(|(name, divisor)| {
        let statement = latest_definition(program, name, user)?;
        let (target, source) = statement.assignment().filter(|(target, _)| !target.mask.contains(','))?;
        let modulus = if target.mask.ends_with('%') { source.mask } else { source.mask.rsplit_once('%')?.1.trim() };
        let is_smaller = modulus == divisor || number(modulus)? <= number(divisor)?;
        let reason = format!(
            "After line {}, {} is less than {}, so dividing it in line {} gives 0.",
            statement.line,
            quote(name),
            quote(divisor),
            user.line
        );
        (is_smaller && !source.mask.contains(['+', '-'])).then_some(Suspect { statement, reason })
    })
}

/// Recognises a subtraction that mixes up units, as in `hours = minutes // 60` followed by `minutes -= hours`.
fn subtracted_quotient<'s, 'a>(program: &'s Program<'a>, statement: &'s Statement<'a>) -> Option<Suspect<'s, 'a>> {
    let code = statement.code().mask;
    let (total, part) = operands(code, "-=").chain(operands(code, "-")).find(|(total, part)| {
        latest_definition(program, part, statement).is_some_and(|definition| {
            let code = definition.code().mask;
            !code.contains('*') && operands(code, "//").any(|(dividend, _)| dividend == *total)
        })
    })?;
    let reason =
        format!("Line {} subtracts {} from {}, which has another unit.", statement.line, quote(part), quote(total));
    (!code.contains('*')).then_some(Suspect { statement, reason })
}

/// Recognises a division that may be rounded up, as in `round(a / b)` or `ceil(a / b)`.
fn rounded_quotient<'s, 'a>(statement: &'s Statement<'a>) -> Option<Suspect<'s, 'a>> {
    let arguments = statement.code().arguments("round").or_else(|| statement.code().arguments("ceil"))?;
    let reason = format!("Line {} can round up.", statement.line);
    matches!(arguments[..], [only] if only.mask.contains('/')).then_some(Suspect { statement, reason })
}

/// Recognises a counter that is printed in every iteration of a loop, but is never reset inside the loop.
fn running_total<'s, 'a>(
    program: &'s Program<'a>,
    statement: &'s Statement<'a>,
    print: &Statement<'a>,
) -> Option<Suspect<'s, 'a>> {
    let (target, _) = statement.assignment().filter(|(_, source)| source.mask == "0")?;
    let name = target.mask;
    let head = program.enclosing(print).into_iter().find(|it| it.is_loop() && it.line > statement.line)?;
    let changes: Vec<_> = program.body(head).into_iter().filter(|it| it.assigns(name)).collect();
    let is_index = program.body(head).iter().any(|it| it.code().text.contains(&format!("[{name}]")));
    let only_grows = !changes.is_empty() && changes.iter().all(|it| it.code().mask.contains('+'));
    (only_grows && !is_index && !head.mentions(name)).then(|| Suspect::never_reset(statement, name))
}

/// Recognises an index or a count that starts at 1.
fn late_start<'s, 'a>(program: &'s Program<'a>, statement: &'s Statement<'a>) -> Option<Suspect<'s, 'a>> {
    let name = statement.assignment().filter(|(_, source)| source.mask == "1")?.0.mask;
    let file = program.same_file(statement);
    let increment = file.iter().find(|it| it.assigns(name) && is_increment(it))?;
    let is_index = file.iter().any(|it| it.code().text.contains(&format!("[{name}]")));
    // Don't treat the variable as a count if it controls its loop, as in `while i <= n`. Such a variable often starts
    // at 1 on purpose.
    let is_count = program.enclosing(increment).iter().all(|head| !head.mentions(name));
    (is_index || is_count).then(|| Suspect { statement, reason: format!("{} starts at 1.", quote(name)) })
}

/// Recognises a `>` that should probably be `>=` in the condition around `step`. Students often forget the case of
/// equal values. Comparisons with 0 or 1 are ignored.
fn strict_comparison<'s, 'a>(program: &'s Program<'a>, step: &Statement<'a>) -> Option<Suspect<'s, 'a>> {
    let statement = program.enclosing(step).into_iter().next().filter(|it| it.is_condition())?;
    let (value, limit) = operands(statement.code().mask, ">").find(|(_, limit)| !matches!(*limit, "0" | "1"))?;
    // Require the block to change the tested value. This excludes a search for a maximum, which uses `>` on purpose.
    let is_reduced = program.body(statement).iter().any(|it| it.assigns(value));
    // A loop that takes digits off a number usually has the wrong limit, which `>=` wouldn't correct.
    let is_divided = program.body(statement).iter().any(|it| it.assigns(value) && it.code().mask.contains("//"));
    let reason = if is_divided && statement.is_loop() {
        format!("The loop in line {} ends as soon as {} is {} or less.", statement.line, quote(value), quote(limit))
    } else {
        format!("The condition in line {} is false if both sides are equal.", statement.line)
    };
    is_reduced.then_some(Suspect { statement, reason })
}

/// Recognises a line that repeats the previous line's calculation, which suggests a copy-and-paste mistake.
fn repeated_calculation<'s, 'a>(program: &'s Program<'a>, statement: &'s Statement<'a>) -> Option<Suspect<'s, 'a>> {
    let before = program.previous(statement)?;
    let ((target, first), (_, second)) = (before.assignment()?, statement.assignment()?);
    let is_repeated =
        first.text == second.text && first.mask.contains(['/', '%']) && names(first.mask).all(|it| it != target.mask);
    let reason = format!("Lines {} and {} calculate the same value.", before.line, statement.line);
    is_repeated.then_some(Suspect { statement, reason })
}

/// Recognises a variable that is never read. Blames the first statement in `users` after the definition, because that
/// statement was probably meant to read the variable.
fn unused_variable<'s, 'a>(
    program: &'s Program<'a>,
    definition: &'s Statement<'a>,
    users: impl Iterator<Item = &'s Statement<'a>>,
) -> Option<Suspect<'s, 'a>> {
    let (targets, source) = definition.assignment().filter(|_| !definition.is_loop())?;
    let name = names(targets.mask).next().filter(|name| !name.starts_with('_') && !targets.mask.contains('.'))?;
    if number(source.mask).is_some() || program.count_mentions(name) > 1 {
        return None;
    }
    let next_user = users.filter(|it| it.line > definition.line).min_by_key(|it| it.line);
    // If the unused variable is assigned in a loop, blame that assignment instead of a later statement. The student
    // probably meant to update another variable for the next iteration.
    let is_in_loop = program.enclosing(definition).iter().any(|it| it.is_loop());
    let statement = if is_in_loop { definition } else { next_user? };
    Some(Suspect { statement, reason: format!("{} from line {} is never used.", quote(name), definition.line) })
}

/// Returns true for two kinds of condition that are rarely the mistake: a check that the printed value isn't 0, and a
/// comparison of two variables with `>=`.
pub(crate) fn is_plain_guard(head: &Statement<'_>, print: &Statement<'_>) -> bool {
    let is_name = |text: &str| text.chars().all(is_operand_char) && number(text).is_none();
    let compares_names = operands(head.code().mask, ">=").any(|(left, right)| is_name(left) && is_name(right));
    (head.keyword() == "if" && compares_names) || tested_for_zero(head).is_some_and(|value| prints(print, value))
}

/// If `head` checks that a value is non-zero, returns that value: `count` for `if count > 0`.
pub(crate) fn tested_for_zero<'s>(head: &'s Statement<'_>) -> Option<&'s str> {
    let condition = head.code().mask.strip_prefix("if ")?.trim_matches([' ', '(', ')', ':']);
    let Some(at) = condition.find(['<', '>', '!', '=']) else { return Some(condition) };
    matches!(condition[at..].replace(' ', "").as_str(), ">0" | "!=0" | ">=1").then(|| condition[..at].trim())
}

/// Returns true if the print statement mentions every identifier in `expression`.
pub(crate) fn prints(print: &Statement<'_>, expression: &str) -> bool {
    names(expression).all(|name| names(print.code().text).any(|it| it == name))
}

/// Returns true if the statement adds 1 to a variable.
pub(crate) fn is_increment(statement: &Statement<'_>) -> bool {
    let code = statement.code().mask.replace([' ', ';'], "");
    code.ends_with("+=1") || code.ends_with("+1")
}

/// Returns true if a loop may leave out elements, as with `range(1, n)`, `values[1:]` or `while i < n - 1`.
pub(crate) fn may_skip_elements(head: &Statement<'_>) -> bool {
    let code = head.code();
    let is_partial_range = code.arguments("range").is_some_and(|arguments| match arguments[..] {
        [end] => number(end.mask).is_some(),
        [start, end, ..] => (start.mask != "0" && !end.mask.contains('+')) || number(end.mask).is_some(),
        [] => false,
    });
    let has_slice = code.mask.trim_end_matches(':').contains(':') && !code.mask.contains("[::");
    head.is_loop() && head.is_python() && (is_partial_range || has_slice || code.mask.contains('-'))
}

/// Returns the last statement before `user` that assigns to `name`, unless it is in a deeper block.
fn latest_definition<'s, 'a>(program: &'s Program<'a>, name: &str, user: &Statement<'a>) -> Option<&'s Statement<'a>> {
    let definition = *program.definitions(name, user).first()?;
    (definition.line < user.line && definition.depth <= user.depth).then_some(definition)
}

/// Returns the left and right operands of each `operator` in `code`. For example, `n // 60` gives `("n", "60")`.
fn operands<'c>(code: &'c str, operator: &'c str) -> impl Iterator<Item = (&'c str, &'c str)> {
    code.match_indices(operator).take(MAX_CHECKED).filter_map(|(at, _)| {
        let left = code[..at].trim_end().rsplit(|c| !is_operand_char(c)).next()?;
        let right = code[at + operator.len()..].trim_start().split(|c| !is_operand_char(c)).next()?;
        (!left.is_empty() && !right.is_empty()).then_some((left, right))
    })
}

fn is_operand_char(c: char) -> bool {
    is_name_char(c) || "[]".contains(c)
}
