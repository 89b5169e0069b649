//! Finds JUnit's test methods by their annotations, whatever their file is called.
//!
//! See <https://docs.junit.org/current/user-guide/#writing-tests-classes-and-methods>.

use std::collections::{BTreeMap, BTreeSet};

use super::UnitTests;
use super::tokens::{skip_brackets, tokens};

const TEST_ANNOTATIONS: [&str; 6] =
    ["@Test", "@ParameterizedTest", "@RepeatedTest", "@TestFactory", "@TestTemplate", "@Theory"];
/// The limit on nested classes, and on the supertypes of one class.
const MAX_DEPTH: usize = 16;

/// The words and annotations before a declaration's name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Modifiers(Vec<String>);

impl Modifiers {
    fn has_any(&self, words: &[&str]) -> bool {
        self.0.iter().any(|word| words.contains(&word.as_str()))
    }

    fn is_switched_off(&self) -> bool {
        self.has_any(&["@Disabled", "@Ignore", "private"])
    }
}

/// A class, an interface or an annotation type.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Class {
    file: String,
    name: String,
    /// The name at run time, such as `shapes.SquareTest$Area`.
    binary_name: String,
    modifiers: Modifiers,
    /// True if JUnit runs neither this class nor the ones inside it.
    is_skipped: bool,
    supertypes: Vec<String>,
    methods: Vec<(String, Modifiers)>,
}

/// Returns the classes that a file declares.
pub(super) fn classes(path: &str, text: &str) -> Vec<Class> {
    if text.contains("org.testng.annotations") || path.contains("src/main/") {
        return Vec::new();
    }

    let tokens = tokens(text);
    let mut package = String::new();
    if let ["package", rest @ ..] = &tokens[..] {
        package.extend(rest.iter().copied().take_while(|token| *token != ";"));
        package.push('.');
    }

    let mut found = Vec::new();
    read_members(&tokens, &mut Class { file: path.into(), binary_name: package, ..Class::default() }, 0, &mut found);
    found
}

/// Reads the body of `owner`. At depth 0, that stands for the file.
fn read_members(mut rest: &[&str], owner: &mut Class, depth: usize, found: &mut Vec<Class>) {
    let mut modifiers = Modifiers::default();
    loop {
        rest = match rest {
            [] => return,
            ["@", name, after @ ..] if *name != "interface" => read_annotation(name, after, &mut modifiers),
            [".", "class", after @ ..] => after,
            [kind @ ("class" | "interface"), name, after @ ..] if depth < MAX_DEPTH => {
                let (head, body) = after.split_at(after.iter().position(|it| *it == "{").unwrap_or(after.len()));
                let after = skip_brackets(body);
                let is_inner = depth > 0 && !modifiers.has_any(&["static"]);
                let is_unreached = is_inner && (owner.is_skipped || !modifiers.has_any(&["@Nested"]));
                modifiers.0.push((*kind).to_owned());

                let mut class = Class {
                    file: owner.file.clone(),
                    name: (*name).to_owned(),
                    binary_name: format!("{}{}{name}", owner.binary_name, if depth > 0 { "$" } else { "" }),
                    is_skipped: is_unreached || modifiers.is_switched_off(),
                    modifiers: std::mem::take(&mut modifiers),
                    supertypes: supertypes(head),
                    methods: Vec::new(),
                };
                read_members(body.get(1..body.len() - after.len()).unwrap_or_default(), &mut class, depth + 1, found);
                found.push(class);
                after
            }
            ["{" | "(", ..] => {
                modifiers.0.clear();
                skip_brackets(rest)
            }
            [";" | "=", after @ ..] => {
                modifiers.0.clear();
                after
            }
            [name, "(", ..] => {
                owner.methods.push(((*name).to_owned(), std::mem::take(&mut modifiers)));
                &rest[1..]
            }
            [word, after @ ..] => {
                modifiers.0.push((*word).to_owned());
                after
            }
        };
    }
}

/// Records an annotation without its package, and returns the tokens after its arguments.
fn read_annotation<'a, 't>(mut name: &'t str, mut rest: &'a [&'t str], modifiers: &mut Modifiers) -> &'a [&'t str] {
    while let [".", next, after @ ..] = rest {
        name = *next;
        rest = after;
    }

    modifiers.0.push(format!("@{name}"));
    if rest.first() == Some(&"(") { skip_brackets(rest) } else { rest }
}

/// Returns the words between a class's name and its body, without type arguments.
fn supertypes(head: &[&str]) -> Vec<String> {
    let mut depth = 0_usize;
    let mut names = Vec::new();
    for &token in head.iter().take_while(|token| **token != "permits") {
        match token {
            "<" => depth += 1,
            ">" => depth = depth.saturating_sub(1),
            "." if depth == 0 => drop(names.pop()),
            _ if depth == 0 => names.push(token.to_owned()),
            _ => {}
        }
    }
    names
}

/// Returns the tests that JUnit runs, such as `shapes.SquareTest::area`. A class also runs the tests that it inherits.
pub(super) fn tests(classes: &[Class]) -> UnitTests {
    let composed = classes.iter().filter(|class| class.modifiers.has_any(&TEST_ANNOTATIONS));
    let composed: Vec<String> = composed.map(|class| format!("@{}", class.name)).collect();
    let annotations: Vec<&str> = composed.iter().map(String::as_str).chain(TEST_ANNOTATIONS).collect();

    let mut by_name: BTreeMap<&str, Vec<&Class>> = BTreeMap::new();
    for class in classes {
        by_name.entry(class.name.as_str()).or_default().push(class);
    }

    let mut tests = UnitTests::new();
    for class in classes.iter().filter(|it| !it.is_skipped && !it.modifiers.has_any(&["abstract", "interface"])) {
        let lineage = lineage(class, &by_name);
        let is_junit3 = lineage.iter().any(|it| it.supertypes.iter().any(|name| name == "TestCase"));
        let mut seen = BTreeSet::new();

        for (name, modifiers) in lineage.iter().flat_map(|it| &it.methods) {
            let is_named = is_junit3 && name.starts_with("test") && modifiers.has_any(&["public"]);
            let is_test = (is_named || modifiers.has_any(&annotations)) && !modifiers.has_any(&["static"]);
            if is_test && seen.insert(name) && !modifiers.is_switched_off() {
                tests.entry(class.file.clone()).or_default().push(format!("{}::{name}", class.binary_name));
            }
        }
    }
    tests
}

/// Returns the names of the test methods that are switched off, alone or with their class.
pub(super) fn skipped(classes: &[Class]) -> Vec<String> {
    let mut names = Vec::new();
    for class in classes {
        let tests = class.methods.iter().filter(|(_, modifiers)| modifiers.has_any(&TEST_ANNOTATIONS));
        let skipped = tests.filter(|(_, modifiers)| class.is_skipped || modifiers.is_switched_off());
        names.extend(skipped.map(|(name, _)| format!("{}::{name}", class.name)));
    }
    names
}

/// Returns a class and its supertypes. Of several classes with one name, the one in the nearest file counts.
fn lineage<'a>(class: &'a Class, by_name: &BTreeMap<&str, Vec<&'a Class>>) -> Vec<&'a Class> {
    let nearness = |other: &&Class| class.file.bytes().zip(other.file.bytes()).take_while(|(a, b)| a == b).count();
    let mut lineage = vec![class];

    for index in 0..MAX_DEPTH {
        let Some(&next) = lineage.get(index) else { break };
        let named = next.supertypes.iter().take(MAX_DEPTH).filter_map(|name| by_name.get(name.as_str()));
        lineage.extend(named.filter_map(|classes| classes.iter().copied().max_by_key(nearness)));
    }
    lineage
}
