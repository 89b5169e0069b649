//! Evaluates the common subset of GitHub Actions expressions: literals, properties, `!`, `==`, `!=`, `&&`, `||` and a
//! few functions. Anything else is an error, so that no workflow step runs with a guessed value.
//!
//! See <https://docs.github.com/en/actions/reference/workflows-and-actions/expressions>.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use fancy_regex::Regex;
use serde_json::Value;

use super::WORKSPACE;
use crate::contracts::Parsed;
use crate::outcome::formats::to_text;

/// The maximum number of tokens in an expression. This also limits the parser's depth.
const MAX_TOKENS: usize = 200;
/// The maximum size of a text after its expressions are replaced.
const MAX_TEXT_BYTES: usize = 1 << 20;
/// The functions that check a job's status. A condition that calls none of them implicitly requires `success()`.
const STATUS_FUNCTIONS: [&str; 4] = ["success", "failure", "always", "cancelled"];
/// The GitHub Actions properties that have a fixed value in Lectern, as (property, environment variable, value).
pub const CONSTANTS: [(&str, &str, &str); 8] = [
    ("github.workspace", "GITHUB_WORKSPACE", WORKSPACE),
    ("github.actor", "GITHUB_ACTOR", "student"),
    ("github.repository", "GITHUB_REPOSITORY", "course/submission"),
    ("github.event_name", "GITHUB_EVENT_NAME", "push"),
    ("github.ref", "GITHUB_REF", "refs/heads/main"),
    ("github.ref_name", "GITHUB_REF_NAME", "main"),
    ("runner.os", "RUNNER_OS", "Linux"),
    ("runner.temp", "RUNNER_TEMP", "/tmp"),
];

static TOKEN: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"'(?:[^']|'')*'|[\w.-]+|==|!=|&&|\|\||\S").expect("the regex is valid"));

/// The state of a job that expressions can read.
#[derive(Clone, Debug, Default)]
pub struct Context {
    /// The environment variables, which expressions read as `env.NAME`.
    pub variables: BTreeMap<String, String>,
    /// The values of the `steps.*` and `matrix.*` properties. Each key is a full path in lower case, such as
    /// `matrix.os`.
    pub properties: BTreeMap<String, String>,
    /// The lowercased ids of the workflow steps that call a GitHub action with `uses:`.
    pub action_ids: BTreeSet<String>,
    /// True if a step has failed.
    pub has_failed: bool,
}

impl Context {
    /// Replaces each `${{ … }}` in `text` with its value.
    pub fn expand(&self, text: &str) -> Parsed<String> {
        let (mut expanded, mut rest) = (String::new(), text);
        while let Some((before, after)) = rest.split_once("${{") {
            let (expression, after) = after.split_once("}}").ok_or("`${{` is never closed")?;
            expanded.extend([before, &to_text(&self.evaluate(expression)?)]);
            if expanded.len() > MAX_TEXT_BYTES {
                return Err("a text is too long".into());
            }
            rest = after;
        }
        Ok(expanded + rest)
    }

    /// Evaluates a workflow step's `if` condition, and returns true if the step should run. An empty condition means
    /// `success()`.
    pub fn allows(&self, condition: &str) -> Parsed<bool> {
        let condition = condition.trim();
        let condition = condition.strip_prefix("${{").and_then(|it| it.strip_suffix("}}")).unwrap_or(condition);
        let has_status = tokens(condition).iter().any(|token| STATUS_FUNCTIONS.contains(token));
        let is_met = condition.is_empty() || is_truthy(&self.evaluate(condition)?);
        Ok(is_met && (has_status || !self.has_failed))
    }

    fn evaluate(&self, expression: &str) -> Parsed<Value> {
        let tokens = tokens(expression);
        let mut parser = Parser { context: self, tokens: &tokens };
        let value = if tokens.len() > MAX_TOKENS { None } else { parser.or() };
        value.filter(|_| parser.tokens.is_empty()).ok_or_else(|| format!("`{}` needs GitHub", expression.trim()))
    }

    /// Returns true if `path` names an action's output, which only GitHub can compute. `cache-hit` is an exception:
    /// nothing is cached here, so it is always empty.
    fn is_action_output(&self, path: &str) -> bool {
        let output = path.strip_prefix("steps.").and_then(|rest| rest.split_once(".outputs."));
        output.is_some_and(|(id, name)| self.action_ids.contains(id) && name != "cache-hit")
    }

    fn property(&self, path: &str) -> Option<Value> {
        let lower = path.to_ascii_lowercase();
        let found = match path.split_once('.')? {
            ("env", name) => self.variables.get(name),
            ("steps", _) if self.is_action_output(&lower) => return None,
            ("steps", _) => self.properties.get(&lower),
            ("matrix", _) => Some(self.properties.get(&lower)?),
            _ => return CONSTANTS.iter().find(|constant| constant.0 == lower).map(|constant| constant.2.into()),
        };
        Some(found.map_or(Value::Null, |text| text.as_str().into()))
    }
}

fn tokens(expression: &str) -> Vec<&str> {
    TOKEN.find_iter(expression).flatten().map(|token| token.as_str()).collect()
}

/// A recursive descent parser that evaluates as it reads. Its methods return `None` for unsupported input.
struct Parser<'a> {
    context: &'a Context,
    tokens: &'a [&'a str],
}

impl Parser<'_> {
    fn take(&mut self, token: &str) -> bool {
        let is_next = self.tokens.first().is_some_and(|next| *next == token);
        self.tokens = &self.tokens[usize::from(is_next)..];
        is_next
    }

    fn or(&mut self) -> Option<Value> {
        let mut value = self.and()?;
        while self.take("||") {
            let right = self.and()?;
            if !is_truthy(&value) {
                value = right;
            }
        }
        Some(value)
    }

    fn and(&mut self) -> Option<Value> {
        let mut value = self.comparison()?;
        while self.take("&&") {
            let right = self.comparison()?;
            if is_truthy(&value) {
                value = right;
            }
        }
        Some(value)
    }

    fn comparison(&mut self) -> Option<Value> {
        let left = self.operand()?;
        let wants_equal = self.take("==");
        if !wants_equal && !self.take("!=") {
            return Some(left);
        }
        Some((is_equal(&left, &self.operand()?) == wants_equal).into())
    }

    fn operand(&mut self) -> Option<Value> {
        let (&token, rest) = self.tokens.split_first()?;
        self.tokens = rest;
        match token {
            "!" => Some((!is_truthy(&self.operand()?)).into()),
            "(" => self.or().filter(|_| self.take(")")),
            _ if token.starts_with('\'') => Some(token[1..].strip_suffix('\'')?.replace("''", "'").into()),
            _ if self.take("(") => self.call(token),
            _ => serde_json::from_str(token).ok().or_else(|| self.context.property(token)),
        }
    }

    fn call(&mut self, name: &str) -> Option<Value> {
        let mut arguments = Vec::new();
        while !self.take(")") {
            arguments.push(to_text(&self.or()?).to_lowercase());
            self.take(",");
        }
        Some(Value::Bool(match (name, &arguments[..]) {
            ("always", []) => true,
            ("cancelled", []) => false,
            ("success", []) => !self.context.has_failed,
            ("failure", []) => self.context.has_failed,
            ("contains", [text, part]) => text.contains(part.as_str()),
            ("startsWith", [text, part]) => text.starts_with(part.as_str()),
            ("endsWith", [text, part]) => text.ends_with(part.as_str()),
            _ => return None,
        }))
    }
}

/// Converts a value to a number as GitHub does. `None` stands for NaN.
fn to_number(value: &Value) -> Option<f64> {
    match value {
        Value::Bool(value) => Some(f64::from(u8::from(*value))),
        _ if to_text(value).is_empty() => Some(0.0),
        _ => to_text(value).trim().parse().ok(),
    }
}

/// Compares texts without regard to case, and everything else as numbers.
fn is_equal(left: &Value, right: &Value) -> bool {
    match (left, right) {
        (Value::String(left), Value::String(right)) => left.to_lowercase() == right.to_lowercase(),
        _ => to_number(left).is_some() && to_number(left) == to_number(right),
    }
}

fn is_truthy(value: &Value) -> bool {
    value.as_str().map_or_else(|| to_number(value) != Some(0.0), |text| !text.is_empty())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    /// Generates random `if` conditions, each with its expected result. None calls a status function such as
    /// `always()`.
    fn conditions() -> impl Strategy<Value = (String, bool)> {
        let text = r"([a'!&|() é]|always\(\)){0,4}"
            .prop_map(|text| (format!("'{}'", text.replace('\'', "''")), !text.is_empty()));
        let number = (-2..3_i32).prop_map(|number| (number.to_string(), number != 0));
        prop_oneof![text, number, Just(("env.UNSET".to_owned(), false))].prop_recursive(3, 27, 3, |inner| {
            (inner.clone(), inner.clone(), inner, 0..4).prop_map(|(a, b, c, form)| match form {
                0 => (format!("!{}", a.0), !a.1),
                1 => (format!("({} || {} && {})", a.0, b.0, c.0), a.1 || (b.1 && c.1)),
                2 => (format!("({}&&{}||{})", a.0, b.0, c.0), (a.1 && b.1) || c.1),
                _ => (format!("({} && !{} != !{})", a.0, b.0, c.0), a.1 && b.1 != c.1),
            })
        })
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn conditions_follow_boolean_logic((condition, expected) in conditions()) {
            prop_assert_eq!(Context::default().allows(&condition), Ok(expected));
            prop_assert_eq!(Context { has_failed: true, ..Context::default() }.allows(&condition), Ok(false));
        }

        #[test]
        fn random_tokens_never_panic(text in r"(\$\{\{|\}\}|['()!, .é1-]|==|&&|contains|env|steps){0,12}") {
            let _ = (Context::default().allows(&text), Context::default().expand(&text));
        }
    }

    #[test]
    fn step_conditions_take_earlier_failure_into_account() {
        let failed = Context { has_failed: true, ..Context::default() };
        for (condition, normally, after_failure) in [
            ("", true, false),
            ("always()", true, true),
            ("${{ !cancelled() }}", true, true),
            ("failure() && (1 == '1')", false, true),
            ("github.actor != 'github-classroom[bot]'", true, false),
            ("steps.cache.outputs.cache-hit == 'true' || startsWith(runner.os, 'win')", false, false),
        ] {
            let found = (Context::default().allows(condition), failed.allows(condition));
            assert_eq!(found, (Ok(normally), Ok(after_failure)), "{condition}");
        }
    }

    #[test]
    fn unsupported_expressions_are_rejected() {
        assert_eq!(Context::default().expand("a ${{ env.X || 'it''s' }}"), Ok("a it's".into()));
        for expression in ["secrets.KEY", "hashFiles('a')", "1 <", "'", "(", "contains(", &"(".repeat(100_000)] {
            assert!(Context::default().allows(expression).is_err(), "{expression}");
        }
    }
}
