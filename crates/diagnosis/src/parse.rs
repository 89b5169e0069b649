//! Parses Python, C and Java with tree-sitter, and flattens the tree into a list of statements. tree-sitter recovers
//! from syntax errors, which matters because students' code often doesn't compile.

use std::ops::{ControlFlow, Range};

use tree_sitter::{Node, ParseOptions, ParseState, Parser, Tree};

/// The parser gives up after this many progress reports, each about 100 steps. Error recovery can be slow.
const MAX_PROGRESS_REPORTS: usize = 2_000;
/// Nodes that are nested more deeply are left out, which bounds the recursion.
const MAX_NESTING: usize = 200;
/// The kinds of nodes whose children are statements.
const BLOCKS: [&str; 14] = [
    "block",
    "class_body",
    "compound_statement",
    "constructor_body",
    "decorated_definition",
    "enum_body",
    "interface_body",
    "module",
    "preproc_else",
    "preproc_if",
    "preproc_ifdef",
    "program",
    "switch_block",
    "translation_unit",
];
/// The kinds of nodes that continue a statement at its own depth.
const CLAUSES: [&str; 5] = ["catch_clause", "elif_clause", "else_clause", "except_clause", "finally_clause"];

/// A language that has a grammar.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Language {
    Python,
    C,
    Java,
}

impl Language {
    /// Returns the language of a file. C's grammar also reads the statements of simple C++.
    pub fn of(file_name: &str) -> Option<Self> {
        match file_name.rsplit_once('.')?.1 {
            "py" => Some(Self::Python),
            "c" | "h" | "cc" | "cpp" | "hpp" => Some(Self::C),
            "java" => Some(Self::Java),
            _ => None,
        }
    }

    fn grammar(self) -> tree_sitter::Language {
        match self {
            Self::Python => tree_sitter_python::LANGUAGE.into(),
            Self::C => tree_sitter_c::LANGUAGE.into(),
            Self::Java => tree_sitter_java::LANGUAGE.into(),
        }
    }
}

/// The place of a statement, or of a block's head.
pub(crate) struct Span {
    pub bytes: Range<usize>,
    /// The first line, starting at 0.
    pub row: usize,
    /// The number of blocks around it.
    pub depth: usize,
}

/// A parsed file.
#[derive(Default)]
pub(crate) struct Outline {
    /// The source with spaces in place of comments and the contents of strings. Byte offsets are the same.
    pub mask: String,
    pub statements: Vec<Span>,
    /// The name and type of each declared variable. C's pointers and arrays have the type `*`.
    pub variables: Vec<(String, String)>,
}

impl Outline {
    /// Parses a file. Returns `None` if that takes too many steps.
    pub fn parse(source: &str, language: Language) -> Option<Self> {
        let tree = parse_tree(source, language)?;
        let mut outline = Self::default();
        let mut mask = source.as_bytes().to_vec();
        let mut pending = vec![tree.root_node()];
        while let Some(node) = pending.pop() {
            if let Some(prose) = prose(node).and_then(|range| mask.get_mut(range)) {
                prose.iter_mut().filter(|byte| **byte != b'\n').for_each(|byte| *byte = b' ');
            } else {
                outline.add_variables(node, source);
                pending.extend(node.children(&mut node.walk()));
            }
        }
        outline.mask = String::from_utf8(mask).ok()?;
        outline.add_statements(tree.root_node(), 0, 0);
        Some(outline)
    }

    fn add_variables(&mut self, node: Node<'_>, source: &str) {
        let Some(kind) = node.child_by_field_name("type") else { return };
        let text = |node: Node<'_>| source.get(node.byte_range()).unwrap_or_default().to_owned();
        let mut declarators: Vec<_> = node.children_by_field_name("declarator", &mut node.walk()).collect();
        declarators.extend(node.child_by_field_name("name"));
        for declarator in declarators {
            let name = match declarator.kind() {
                "init_declarator" | "variable_declarator" => declarator.named_child(0).unwrap_or(declarator),
                _ => declarator,
            };
            if let Some(inner) = name.child_by_field_name("declarator").filter(|it| it.kind() == "identifier") {
                self.variables.push((text(inner), "*".into()));
            } else if name.kind() == "identifier" {
                self.variables.push((text(name), crate::clip(source.get(kind.byte_range()).unwrap_or_default())));
            }
        }
    }

    fn add_statements(&mut self, node: Node<'_>, depth: usize, nesting: usize) {
        if nesting > MAX_NESTING {
            return;
        }
        let span = |node: Node<'_>| Span { bytes: node.byte_range(), row: node.start_position().row, depth };
        let children: Vec<_> = node.children(&mut node.walk()).filter(|it| !it.kind().ends_with("comment")).collect();
        if BLOCKS.contains(&node.kind()) {
            for child in children.into_iter().filter(Node::is_named) {
                self.add_statements(child, depth, nesting + 1);
            }
            return;
        }
        let mut head = children.is_empty().then(|| span(node));
        for child in children {
            let kind = child.kind();
            let is_body = BLOCKS.contains(&kind) || kind.ends_with("_statement") || kind == "function_definition";
            if is_body || CLAUSES.contains(&kind) {
                self.statements.extend(head.take());
                self.add_statements(child, depth + usize::from(is_body && !node.is_error()), nesting + 1);
                // The closing `while` would look like a loop with an empty body.
                if node.kind() == "do_statement" {
                    return;
                }
                continue;
            }
            // An error node has loose tokens. Each of its lines counts as a statement.
            self.statements.extend(head.take_if(|head| node.is_error() && head.row < child.start_position().row));
            head.get_or_insert_with(|| span(child)).bytes.end = child.end_byte();
        }
        self.statements.extend(head);
    }
}

fn parse_tree(source: &str, language: Language) -> Option<Tree> {
    let mut parser = Parser::new();
    parser.set_language(&language.grammar()).ok()?;
    let mut reports = 0;
    let mut on_progress = |_: &ParseState| {
        reports += 1;
        if reports > MAX_PROGRESS_REPORTS { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    };
    let options = ParseOptions::new().progress_callback(&mut on_progress);
    parser.parse_with_options(&mut |at, _| source.as_bytes().get(at..).unwrap_or_default(), None, Some(options))
}

/// Returns the bytes of a comment, or those between a string's quotation marks.
fn prose(node: Node<'_>) -> Option<Range<usize>> {
    match node.kind() {
        "comment" | "line_comment" | "block_comment" | "string_content" | "string_fragment" => Some(node.byte_range()),
        "character_literal" => Some(node.start_byte() + 1..node.end_byte().saturating_sub(1)),
        "string" | "string_literal" | "char_literal" => {
            let close = node.children(&mut node.walk()).last()?;
            Some(node.child(0)?.end_byte()..close.start_byte())
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn statements(source: &str, language: Language) -> String {
        let spans = Outline::parse(source, language).unwrap().statements;
        spans.into_iter().map(|it| format!("{} {}", it.depth, &source[it.bytes])).collect::<Vec<_>>().join("|")
    }

    #[test]
    fn mask_hides_strings_and_comments() {
        let mask = |source, language| Outline::parse(source, language).unwrap().mask;
        assert_eq!(mask("a = 'é,\\'' # b\nc // 2", Language::Python), "a = '     '    \nc // 2");
        assert_eq!(mask(r#"f"{p["a"]}""#, Language::Python), r#"f"        ""#);
        assert_eq!(mask("a /* b\n */ c; // d", Language::C), "a     \n    c;     ");
        assert_eq!(mask(r#"f('"', "a");"#, Language::Java), r#"f(' ', " ");"#);
    }

    #[test]
    fn blocks_do_not_depend_on_layout() {
        for language in [Language::C, Language::Java] {
            let found = statements("int f() {\nwhile (a) b(); c();\nif (d) { e(); } else\ng(); }", language);
            assert_eq!(found, "0 int f()|1 while (a)|2 b();|1 c();|1 if (d)|2 e();|1 else|2 g();");
        }
        assert_eq!(statements("if a: b; c\nelse:\n\td", Language::Python), "0 if a:|1 b|1 c|0 else:|1 d");
    }

    #[test]
    fn deep_nesting_is_cut_off() {
        let source = format!("int f() {{ {} g(); }}", "if (a) ".repeat(5_000));
        assert!(Outline::parse(&source, Language::C).unwrap().statements.len() <= MAX_NESTING);
    }
}
