//! Parses HTML into a tree. `html5ever` tokenises tags, attributes and entities like a browser, and this module decides
//! where elements end.

use std::cell::RefCell;

use html5ever::tokenizer::states::RawKind;
use html5ever::tokenizer::{BufferQueue, Tag, TagKind, Token, TokenSink, TokenSinkResult, Tokenizer, TokenizerOpts};

use super::names::{is_block, is_void};

/// The maximum nesting depth. If an element is nested more deeply, its content is merged into its parent.
const MAX_DEPTH: usize = 100;

pub(super) enum Node {
    Text(String),
    Element(Element),
}

#[derive(Default)]
pub(super) struct Element {
    pub name: String,
    attributes: Vec<(String, String)>,
    pub children: Vec<Node>,
    /// Whether this is a block element or contains one.
    pub is_block: bool,
}

impl Element {
    /// Returns an attribute's value, or an empty string if the attribute is absent.
    pub(super) fn attribute(&self, name: &str) -> &str {
        self.attributes.iter().find(|(key, _)| key == name).map_or("", |(_, value)| value)
    }

    /// Returns true if the attribute is present, even without a value.
    pub(super) fn has_attribute(&self, name: &str) -> bool {
        self.attributes.iter().any(|(key, _)| key == name)
    }

    /// Iterates over the direct child elements, skipping text nodes.
    pub(super) fn elements(&self) -> impl Iterator<Item = &Self> {
        self.children.iter().filter_map(|child| match child {
            Node::Element(element) => Some(element),
            Node::Text(_) => None,
        })
    }
}

pub(super) fn parse(html: &str) -> Vec<Node> {
    let tokenizer = Tokenizer::new(Builder::default(), TokenizerOpts::default());
    let input = BufferQueue::default();
    input.push_back(html.into());
    // The tokeniser only stops early if the builder asks it to, so the result can be ignored.
    let _ = tokenizer.feed(&input);
    tokenizer.end();
    tokenizer.sink.0.into_inner().finish()
}

#[derive(Default)]
struct Builder(RefCell<OpenElements>);

impl TokenSink for Builder {
    type Handle = ();

    fn process_token(&self, token: Token, _line: u64) -> TokenSinkResult<()> {
        let mut open = self.0.borrow_mut();
        match token {
            Token::CharacterTokens(text) => open.text(&text),
            Token::TagToken(tag) if tag.kind == TagKind::StartTag => return open.start(&tag),
            Token::TagToken(tag) => open.end(&tag.name),
            _ => {}
        }
        TokenSinkResult::Continue
    }
}

/// The stack of open elements, outermost first. The first entry is a root that represents the whole fragment.
struct OpenElements(Vec<Element>);

impl Default for OpenElements {
    fn default() -> Self {
        Self(vec![Element::default()])
    }
}

impl OpenElements {
    fn top(&mut self) -> &mut Element {
        self.0.last_mut().expect("the root element is never closed")
    }

    fn text(&mut self, text: &str) {
        match self.top().children.last_mut() {
            Some(Node::Text(before)) => before.push_str(text),
            _ => self.top().children.push(Node::Text(text.to_owned())),
        }
    }

    fn start(&mut self, tag: &Tag) -> TokenSinkResult<()> {
        let name = &*tag.name;
        self.close_implied(name);
        let attributes = tag.attrs.iter().map(|it| (it.name.local.to_string(), it.value.to_string())).collect();
        let element = Element { name: name.to_owned(), attributes, is_block: is_block(name), ..Element::default() };
        if is_void(name) || tag.self_closing {
            self.close(element);
        } else if self.0.len() < MAX_DEPTH {
            self.0.push(element);
        }
        match name {
            "script" if !tag.self_closing => TokenSinkResult::RawData(RawKind::ScriptData),
            "style" if !tag.self_closing => TokenSinkResult::RawData(RawKind::Rawtext),
            _ => TokenSinkResult::Continue,
        }
    }

    /// Closes the open elements that are implicitly ended by the start tag `name`. For example, `<li>` closes the
    /// previous `<li>`.
    fn close_implied(&mut self, name: &str) {
        let (ends, within): (&[&str], &[&str]) = match name {
            "li" => (&["li"], &["ul", "ol"]),
            "dt" | "dd" => (&["dt", "dd"], &["dl"]),
            "td" | "th" => (&["td", "th"], &["tr", "table"]),
            "tr" | "thead" | "tbody" | "tfoot" => (&["tr"], &["table"]),
            _ if is_block(name) => (&["p"], &["li", "td", "th", "dd", "div", "blockquote", "table"]),
            _ => return,
        };
        let nearest = self.0.iter().rposition(|open| ends.contains(&&*open.name) || within.contains(&&*open.name));
        if let Some(at) = nearest.filter(|at| ends.contains(&&*self.0[*at].name)) {
            self.end_down_to(at);
        }
    }

    fn end(&mut self, name: &str) {
        let found = self.0.iter().rposition(|open| open.name == name || open.name == "table");
        if let Some(at) = found.filter(|at| self.0[*at].name == name) {
            self.end_down_to(at);
        }
    }

    fn end_down_to(&mut self, at: usize) {
        while self.0.len() > at.max(1) {
            let element = self.0.pop().expect("the stack is not empty");
            self.close(element);
        }
    }

    fn close(&mut self, element: Element) {
        self.top().is_block |= element.is_block;
        self.top().children.push(Node::Element(element));
    }

    fn finish(mut self) -> Vec<Node> {
        self.end_down_to(1);
        self.0.pop().map_or_default(|fragment| fragment.children)
    }
}
