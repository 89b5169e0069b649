//! Turns a trace into the few lines and values that led to the wrong result, for a small language model.
//!
//! Each line of code gets one sentence, with its values from all rounds. The lines are chosen by following the
//! variables backwards from the focus.

use std::collections::BTreeSet;

use super::{End, Kind, Step, Trace, plural, quote_output, root, shorten};
use crate::SourceFile;
use crate::syntax::is_name_char;

/// The size at which no more lines are added, in characters. That is about 100 tokens.
const MAX_CHARS: usize = 280;
/// The maximum length of a value or of quoted code, in characters.
const MAX_VALUE_CHARS: usize = 48;
/// The maximum length of one sentence, in characters.
const MAX_SENTENCE_CHARS: usize = 180;
/// The size at which a list of values is cut to its first ones and its last, in characters.
const MAX_SERIES_CHARS: usize = 40;
/// The maximum number of one variable's parts in a sentence.
const MAX_PARTS: usize = 3;

/// All steps of one kind on one line.
struct Fact<'a> {
    /// The index of the latest step.
    latest: usize,
    steps: Vec<&'a Step>,
    code: &'a str,
}

/// Returns the lines and values that matter in a trace, in about 100 tokens. It quotes only the student's own code.
///
/// `test_output` is the failed test's message.
pub fn summary(trace: &Trace, files: &[SourceFile], test_output: &str) -> String {
    // Many functions are meant to return nothing. A doctest calls `None` "nothing".
    let is_about_none = test_output.contains("None") || test_output.contains("Got nothing");
    let facts = collect(trace, files);
    let mut chosen: Vec<(usize, String)> = Vec::new();
    let mut size = 0;
    for at in by_relevance(&facts, trace.focus) {
        if facts[at].lacks_return() && !is_about_none {
            continue;
        }
        let Some(mut sentence) = facts[at].sentence(trace) else { continue };
        shorten(&mut sentence, MAX_SENTENCE_CHARS);
        if chosen.is_empty() || size + sentence.chars().count() <= MAX_CHARS {
            size += sentence.chars().count() + 1;
            chosen.push((at, sentence));
        }
    }

    chosen.sort_by_key(|(at, _)| (facts[*at].latest == trace.focus && trace.end != End::Stopped, *at));
    let mut lines: Vec<String> = chosen.into_iter().map(|(_, sentence)| sentence).collect();
    if trace.end == End::Stopped {
        lines.push("It was still running, and was stopped.".into());
    }
    lines.join("\n")
}

/// Groups the steps up to the focus by line, in the order in which the lines first ran.
fn collect<'a>(trace: &'a Trace, files: &'a [SourceFile]) -> Vec<Fact<'a>> {
    let steps = trace.steps.get(..=trace.focus).unwrap_or_default();
    let is_test_call = |step: &Step| step.kind == Kind::Call && step.depth == 1;
    let last_call = steps.iter().rposition(is_test_call).unwrap_or(0);

    let mut facts: Vec<Fact<'a>> = Vec::new();
    let mut is_earlier_case = false;
    for (at, step) in steps.iter().enumerate() {
        // A test's earlier calls of the same function have passed, and their values would confuse.
        if is_test_call(step) {
            is_earlier_case = at < last_call && step.name == steps[last_call].name;
        }
        if is_earlier_case || (step.kind == Kind::Call && step.name.is_empty()) {
            continue;
        }

        let key = |step: &Step| (step.file, step.line, if step.kind == Kind::Fold { Kind::Line } else { step.kind });
        if let Some(fact) = facts.iter_mut().find(|fact| key(fact.steps[0]) == key(step)) {
            fact.steps.push(step);
            fact.latest = at;
        } else {
            let file = files.iter().find(|file| Some(&file.name) == trace.files.get(step.file));
            let code = file.and_then(|file| file.text.lines().nth(step.line.checked_sub(1)?)).unwrap_or_default();
            facts.push(Fact { latest: at, steps: vec![step], code: code.trim() });
        }
    }
    facts
}

/// Returns the indices of the facts that the focus may depend on, the nearest first.
fn by_relevance(facts: &[Fact<'_>], focus: usize) -> Vec<usize> {
    let mut order: Vec<usize> = facts.iter().position(|fact| fact.latest == focus).into_iter().collect();
    let mut latest_first: Vec<usize> = (0..facts.len()).collect();
    latest_first.sort_by_key(|at| std::cmp::Reverse(facts[*at].latest));

    // A function without a result is tested for what it changes.
    if order.first().is_some_and(|at| facts[*at].lacks_return()) {
        let changes_part =
            |at: &usize| facts[*at].steps.iter().any(|it| it.kind == Kind::Line && !it.changes.is_empty());
        order.extend(latest_first.iter().copied().find(changes_part));
    }

    // A change to a shared object reaches variables that its line doesn't name.
    let is_sharing = |at: &usize| facts[*at].steps.iter().any(|step| !step.shared.is_empty());
    let sharing = latest_first.iter().copied().find(is_sharing).filter(|at| !order.contains(at));
    order.extend(sharing);
    // The mistake is usually where the sharing began.
    let origin = (0..facts.len()).find(is_sharing).filter(|at| !order.contains(at));
    order.extend(origin);

    // Any condition may have decided the result, and the test's call has the input.
    let mut names: BTreeSet<&str> = BTreeSet::new();
    let mut done = 0;
    while done < order.len() {
        names.extend(order[done..].iter().flat_map(|at| names_in(facts[*at].code)));
        done = order.len();
        for at in &latest_first {
            let fact = &facts[*at];
            let is_input = fact.steps[0].kind == Kind::Call && fact.steps[0].depth == 1;
            let is_source = is_input || fact.affects(&names) || fact.is_condition();
            if is_source && !order.contains(at) {
                order.push(*at);
            }
        }
    }

    // Output that came earlier shows how far the program got, or what was printed instead of returned.
    let printing = latest_first.into_iter().filter(|at| facts[*at].steps.iter().any(|it| it.output.ends_with('\n')));
    let printing: Vec<usize> = printing.filter(|at| !order.contains(at)).collect();
    order.extend(printing);
    order
}

/// Returns the words of a line. Those in strings count, because of f-strings.
fn names_in(code: &str) -> impl Iterator<Item = &str> {
    code.split(|c| !is_name_char(c)).filter(|word| !word.is_empty())
}

fn clip(text: &str) -> String {
    let mut text = text.to_owned();
    shorten(&mut text, MAX_VALUE_CHARS);
    text
}

/// Lists values in order. A long list keeps its first values and its last.
fn series(values: &[String]) -> String {
    let [first, .., last] = values else { return values.concat() };
    if values.iter().all(|value| value == first) {
        return format!("{first} each time");
    }

    let mut shown = first.clone();
    for value in &values[1..values.len() - 1] {
        if value == "…" || shown.len() + value.len() + last.len() > MAX_SERIES_CHARS {
            shown.push_str(", …");
            break;
        }
        shown = format!("{shown}, {value}");
    }
    format!("{shown}, then {last}")
}

impl Fact<'_> {
    fn is_condition(&self) -> bool {
        self.steps.iter().any(|step| step.holds.is_some() || step.round > 0)
    }

    /// Returns true if a function ended here without a `return` statement.
    fn lacks_return(&self) -> bool {
        let gives_none = self.steps.iter().all(|step| step.kind == Kind::Return && step.text == "None");
        gives_none && !names_in(self.code).any(|word| word == "return")
    }

    fn is_idle(&self) -> bool {
        self.steps.iter().all(|step| step.kind == Kind::Line && step.effects().is_empty())
    }

    /// Returns true if the line gave one of these names a value, or looks as if it was meant to.
    fn affects(&self, names: &BTreeSet<&str>) -> bool {
        let changes = |step: &&Step| step.values.iter().any(|(name, _)| names.contains(&**name));
        let is_named_function = names.contains(&*self.steps[0].name);
        let is_meant_to = self.is_idle() && names_in(self.code).any(|name| names.contains(name));
        self.steps.iter().any(changes) || is_named_function || is_meant_to
    }

    /// Lists what `text` finds in each step, with `…` for folded steps.
    fn series(&self, text: impl Fn(&Step) -> Option<String>) -> Option<String> {
        let shown = |step: &&Step| if step.kind == Kind::Fold { None } else { text(step) };
        let mut values: Vec<String> = self.steps.iter().filter_map(shown).collect();
        let is_constant = values.windows(2).all(|pair| pair[0] == pair[1]);
        if let Some(fold) = self.steps.iter().position(|step| step.kind == Kind::Fold && step.rounds > 0)
            && fold < values.len()
            && !is_constant
        {
            values.insert(fold, "…".into());
        }
        (!values.is_empty()).then(|| series(&values))
    }

    fn sentence(&self, trace: &Trace) -> Option<String> {
        let first = self.steps[0];
        let last = &trace.steps[self.latest];
        let file = if trace.files.len() > 1 { format!("{} ", trace.files[first.file]) } else { String::new() };
        let place = format!("{file}line {}", first.line);
        let code = clip(self.code.trim_end_matches(':'));

        Some(match first.kind {
            Kind::Call => {
                let calls = self.series(|step| Some(format!("{}({})", step.name, step.text)))?;
                let sharing = last.sharing().next().map_or_default(|it| format!("; {it}"));
                format!("called {calls}{sharing}")
            }
            Kind::Return if self.lacks_return() && first.name == "__init__" => return None,
            Kind::Return if self.lacks_return() => {
                format!("{} ended without `return`, so it gave None", first.name)
            }
            Kind::Return => format!("{place} returned {}", self.series(|step| Some(clip(&step.text)))?),
            Kind::Error => format!("{place} `{code}`{} raised {}", self.operands(trace), last.text),
            Kind::Line | Kind::Fold if self.is_idle() => {
                let next = trace.steps.get(self.latest + 1);
                if next.is_some_and(|next| next.kind == Kind::Call) {
                    return None;
                }
                let is_jump = matches!(self.code, "break" | "continue");
                format!("{place} `{code}` {}", if is_jump { "ran" } else { "changed nothing" })
            }
            Kind::Line | Kind::Fold => {
                let effects = self.effects(trace, &code);
                if effects.is_empty() {
                    return None;
                }
                format!("{place}: {}", effects.join("; "))
            }
        })
    }

    fn effects(&self, trace: &Trace, code: &str) -> Vec<String> {
        let mut effects = Vec::new();
        if self.steps.iter().any(|step| step.round > 0) {
            let rounds = |step: &&Step| match step.kind {
                Kind::Fold => step.rounds,
                _ => u32::from(step.round > 0 && step.holds != Some(false)),
            };
            let rounds = plural(self.steps.iter().map(rounds).fold(0, u32::saturating_add), "time");
            let state = if self.code.starts_with("while") { self.operands(trace) } else { String::new() };
            let ending = if state.is_empty() { state } else { format!(", last checked{state}") };
            let is_endless = trace.end == End::Stopped && self.latest == trace.focus;
            let length = if is_endless { "kept running".into() } else { format!("ran {rounds}") };
            effects.push(format!("the loop {length}{ending}"));
        } else if let Some(results) = self.outcomes() {
            let condition = code.split_once(' ').map_or(code, |(_, condition)| condition);
            let operands = if self.steps.len() == 1 { self.operands(trace) } else { String::new() };
            effects.push(format!("`{condition}` was {results}{operands}"));
        }

        effects.extend(self.assignments());

        let parts = &trace.steps[self.latest].parts;
        effects.extend(parts.iter().map(|(code, value)| format!("`{}` is {}", clip(code), clip(value))));

        // A prompt is no result.
        if !self.code.contains("input(") || self.latest == trace.focus {
            let printed = self.series(|step| (!step.output.is_empty()).then(|| quote_output(&clip(&step.output))));
            effects.extend(printed.map(|texts| format!("printed {texts}")));
        }
        effects
    }

    /// Lists the results of a condition. A shortened list must not hide its only `true`, or its only `false`.
    fn outcomes(&self) -> Option<String> {
        let listed = self.series(|step| step.holds.map(|holds| holds.to_string()))?;
        let hidden = self.steps.iter().filter_map(|step| step.holds).find(|it| !listed.contains(&it.to_string()));
        Some(match hidden {
            Some(rare) => format!("{} at first, and {rare} in at least one later round", !rare),
            None => listed,
        })
    }

    /// Lists the values of each variable that the line changed, and the objects that it shares.
    fn assignments(&self) -> Vec<String> {
        let steps = || self.steps.iter().filter(|step| step.kind == Kind::Line);
        let mut paths: Vec<&str> = Vec::new();
        for (path, _) in steps().flat_map(|step| step.assignments()) {
            if !paths.contains(&path.as_str()) {
                paths.push(path);
            }
        }

        // Sharing comes first, because a long sentence loses its end.
        let mut effects: Vec<String> = steps().rev().find_map(|step| step.sharing().next()).into_iter().collect();
        for parts in paths.chunk_by(|one, next| root(one) == root(next)) {
            for path in parts.iter().take(MAX_PARTS) {
                let value = |step: &Step| step.assignments().iter().find(|it| it.0 == *path).map(|it| clip(&it.1));
                effects.extend(self.series(value).map(|values| format!("{path} = {values}")));
            }
            if parts.len() > MAX_PARTS {
                effects.push("…".into());
            }
        }
        effects
    }

    /// Lists the variables that the line mentions, with their values at its latest step, as in ` with n = 3`.
    fn operands(&self, trace: &Trace) -> String {
        let frame = trace.frames(self.latest).pop().unwrap_or_default();
        let mentioned = frame.variables.iter().filter(|(name, _)| names_in(self.code).any(|word| word == *name));
        let values: Vec<String> = mentioned.map(|(name, value)| format!("{name} = {}", clip(value))).collect();
        if values.is_empty() { String::new() } else { format!(" with {}", values.join(", ")) }
    }
}
