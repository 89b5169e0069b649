//! Reads the small XML documents of S3's responses. Namespaces are ignored, because providers differ in them.

use quick_xml::Reader;
use quick_xml::escape::resolve_predefined_entity;
use quick_xml::events::Event;

/// S3's documents are five levels deep at most.
const MAX_DEPTH: usize = 16;

/// An element, without its attributes.
#[derive(Debug, Default)]
pub(crate) struct Element {
    pub(crate) name: String,
    text: String,
    children: Vec<Element>,
}

impl Element {
    /// Returns a document's root element, or `None` if the document is malformed or cut short.
    pub(crate) fn parse(document: &[u8]) -> Option<Self> {
        let document = String::from_utf8_lossy(document);
        let mut reader = Reader::from_str(&document);
        reader.config_mut().expand_empty_elements = true;

        let mut open: Vec<Self> = Vec::new();
        loop {
            match reader.read_event().ok()? {
                Event::Start(_) if open.len() == MAX_DEPTH => return None,
                Event::Start(start) => open.push(Self { name: start.local_name().as_ref().into(), ..Self::default() }),
                Event::End(_) => {
                    let closed = open.pop()?;
                    let Some(parent) = open.last_mut() else { return Some(closed) };
                    parent.children.push(closed);
                }
                Event::Text(text) => append(&mut open, &text.xml10_content()),
                Event::CData(text) => append(&mut open, &text.xml10_content()),
                Event::GeneralRef(reference) => match reference.resolve_char_ref().ok()? {
                    Some(character) => append(&mut open, &character.to_string()),
                    None => append(&mut open, resolve_predefined_entity(&reference)?),
                },
                Event::Eof => return None,
                _ => {}
            }
        }
    }

    pub(crate) fn children(&self) -> impl Iterator<Item = &Self> {
        self.children.iter()
    }

    pub(crate) fn child(&self, name: &str) -> Option<&Self> {
        self.children().find(|child| child.name == name)
    }

    /// Returns the trimmed text of the first child with this name.
    pub(crate) fn text_of(&self, name: &str) -> Option<&str> {
        self.child(name).map(|child| child.text.trim())
    }
}

fn append(open: &mut [Element], text: &str) {
    if let Some(element) = open.last_mut() {
        element.text.push_str(text);
    }
}
