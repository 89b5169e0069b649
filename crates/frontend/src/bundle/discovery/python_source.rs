//! Reads the functions and classes of a Python file, with their decorators.

use lectern_grading::points;
use tree_sitter::{Node, Parser};

/// The limit on nested blocks.
const MAX_DEPTH: usize = 32;
/// The decorators of `gradescope-utils` that only its own test runner can honour.
const UNSUPPORTED: [&str; 2] = ["partial_credit", "hide_errors"];

/// What decorators say about a function or a class.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Marks {
    pub is_skipped: bool,
    pub is_fixture: bool,
    /// Gradescope's `@weight`.
    pub weight: Option<i64>,
    /// Gradescope's `@visibility`.
    pub visibility: Option<String>,
    /// The text of one of Gradescope's decorators that can't be honoured.
    pub unsupported: Option<String>,
}

/// A function, or a class with its members.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Definition {
    pub name: String,
    pub marks: Marks,
    pub is_class: bool,
    /// The names of a class's bases, without their modules.
    pub bases: Vec<String>,
    pub members: Vec<Definition>,
}

/// Returns what a module defines. Of several definitions with one name, the last counts.
pub(super) fn read(source: &str) -> Vec<Definition> {
    let mut parser = Parser::new();
    parser.set_language(&tree_sitter_python::LANGUAGE.into()).expect("the grammar fits the library");

    let mut found = Vec::new();
    if let Some(tree) = parser.parse(source, None) {
        let reader = Reader { source, has_gradescope: source.contains("gradescope_utils") };
        reader.read_block(tree.root_node(), 0, &mut found);
    }
    found
}

struct Reader<'a> {
    source: &'a str,
    has_gradescope: bool,
}

impl Reader<'_> {
    fn text(&self, node: Node<'_>) -> &str {
        self.source.get(node.byte_range()).unwrap_or_default()
    }

    /// Returns the last part of a name such as `pytest.mark.skip`.
    fn last_name(&self, node: Node<'_>) -> &str {
        self.text(node).rsplit('.').next().unwrap_or_default().trim()
    }

    fn read_block(&self, block: Node<'_>, depth: usize, found: &mut Vec<Definition>) {
        if depth > MAX_DEPTH {
            return;
        }

        for node in block.named_children(&mut block.walk()) {
            let Some(definition) = self.read_definition(node, depth) else {
                // An `if` or a `try` may have definitions too.
                self.read_block(node, depth + 1, found);
                continue;
            };
            match found.iter_mut().find(|earlier| earlier.name == definition.name) {
                Some(earlier) => *earlier = definition,
                None => found.push(definition),
            }
        }
    }

    fn read_definition(&self, outer: Node<'_>, depth: usize) -> Option<Definition> {
        let node = outer.child_by_field_name("definition").unwrap_or(outer);
        let is_class = node.kind() == "class_definition";
        if !is_class && node.kind() != "function_definition" {
            return None;
        }

        let name = self.text(node.child_by_field_name("name")?).to_owned();
        let mut definition = Definition { name, is_class, ..Definition::default() };
        for decorator in outer.named_children(&mut outer.walk()).filter(|child| child.kind() == "decorator") {
            self.add_mark(decorator, &mut definition.marks);
        }

        if let Some(bases) = node.child_by_field_name("superclasses") {
            definition.bases = bases.named_children(&mut bases.walk()).map(|it| self.last_name(it).into()).collect();
        }
        if is_class {
            self.read_block(node.child_by_field_name("body")?, depth + 1, &mut definition.members);
        }
        Some(definition)
    }

    fn add_mark(&self, decorator: Node<'_>, marks: &mut Marks) {
        let Some(call) = decorator.named_child(0) else { return };
        let name = self.last_name(call.child_by_field_name("function").unwrap_or(call));
        let argument = call.child_by_field_name("arguments").and_then(|arguments| arguments.named_child(0));
        let value = argument.map_or("", |it| self.text(it).trim_matches(['"', '\'']));

        marks.is_skipped |= name == "skip";
        marks.is_fixture |= name == "fixture";

        let is_honoured = match name {
            _ if !self.has_gradescope => true,
            "weight" => {
                let number = value.parse::<f64>().ok().filter(|number| *number >= 0.0);
                marks.weight = number.and_then(|number| points::parse(&format!("{number:.4}")).ok());
                marks.weight.is_some()
            }
            "visibility" => {
                marks.visibility = crate::bundle::results::parse_visibility(&value.into());
                marks.visibility.is_some() && argument.is_some_and(|it| it.kind() == "string")
            }
            _ => !UNSUPPORTED.contains(&name),
        };
        if !is_honoured {
            marks.unsupported = Some(self.text(decorator).trim().to_owned());
        }
    }
}
