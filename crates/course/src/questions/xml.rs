//! A minimal XML tree for question files that is safe on untrusted input. It rejects entity declarations, and limits
//! the nesting depth and the number of elements.

use quick_xml::XmlVersion;
use quick_xml::events::{BytesRef, BytesStart, Event};
use quick_xml::reader::Reader;

use crate::questions::Problem;
use crate::questions::html::decode_entity;

const MAX_DEPTH: usize = 64;
const MAX_ELEMENTS: usize = 500_000;
const MAX_ATTRIBUTES: usize = 100;
/// The elements that hold display text in QTI and Moodle XML. They may contain unescaped HTML.
const TEXT_ELEMENTS: [&str; 2] = ["mattext", "text"];

/// An XML element. Its name has no namespace prefix.
#[derive(Clone, Debug, Default)]
pub struct Element {
    /// The element's local name.
    pub name: String,
    /// The attributes' names and values.
    pub attributes: Vec<(String, String)>,
    /// The element's own text, excluding the text of its children.
    pub text: String,
    /// The child elements.
    pub children: Vec<Element>,
    /// The line of the start tag.
    pub line: usize,
    /// The raw inner XML. Only set if this element is one of the `TEXT_ELEMENTS` and has child elements.
    pub markup: String,
}

impl Element {
    /// Returns an attribute's value, or an empty string if the attribute is missing.
    pub fn attribute(&self, name: &str) -> &str {
        self.attributes.iter().find(|(key, _)| key == name).map_or("", |(_, value)| value)
    }

    /// Returns the first direct child with the given name.
    pub fn child(&self, name: &str) -> Option<&Self> {
        self.children.iter().find(|child| child.name == name)
    }

    /// Returns the trimmed text of the first direct child with the given name, or an empty string.
    pub fn value(&self, name: &str) -> &str {
        self.child(name).map_or("", |child| child.text.trim())
    }

    /// Returns all descendants with the given name, in document order.
    pub fn descendants<'a>(&'a self, name: &str) -> Vec<&'a Self> {
        let mut found = Vec::new();
        self.visit(&mut |element| {
            if element.name == name {
                found.push(element);
            }
        });
        found
    }

    /// Returns the number of elements in this subtree, including this element.
    pub fn count(&self) -> usize {
        1 + self.children.iter().map(Self::count).sum::<usize>()
    }

    /// Calls `each` for every descendant of this element.
    pub(crate) fn visit<'a>(&'a self, each: &mut impl FnMut(&'a Self)) {
        for child in &self.children {
            each(child);
            child.visit(each);
        }
    }
}

/// Converts increasing byte offsets to line numbers, without rescanning the text.
struct LineCounter<'a> {
    text: &'a str,
    offset: usize,
    line: usize,
}

impl LineCounter<'_> {
    fn line_at(&mut self, byte: usize) -> usize {
        let byte = byte.min(self.text.len());
        if byte > self.offset {
            self.line += crate::questions::count_newlines(&self.text.as_bytes()[self.offset..byte]);
            self.offset = byte;
        }
        self.line
    }
}

/// Parses an XML document and returns its root element.
pub(crate) fn parse(text: &str) -> Result<Element, Problem> {
    let mut reader = Reader::from_str(text);
    reader.config_mut().allow_dangling_amp = true;
    let mut lines = LineCounter { text, offset: 0, line: 1 };
    // The stack of open elements, each with the byte offset of its content. The first entry represents the document.
    let mut open = vec![(Element::default(), 0)];
    let mut elements = 0;
    loop {
        let before = position(&reader);
        let line = lines.line_at(before);
        let event = reader.read_event().map_err(|error| Problem::new(line, format!("this is not XML: {error}")))?;
        // Only the outermost text element keeps its markup. Otherwise each nested text element would copy the same
        // bytes.
        let keeps_markup = matches!(event, Event::End(_))
            && open.iter().position(|(element, _)| TEXT_ELEMENTS.contains(&&*element.name)) == Some(open.len() - 1);
        let (top, content_start) = open.last_mut().expect("the document is never closed");
        match event {
            Event::Start(tag) => {
                elements += 1;
                let element = element(&tag, line)?;
                open.push((element, position(&reader)));
            }
            Event::Empty(tag) => {
                elements += 1;
                let element = element(&tag, line)?;
                top.children.push(element);
            }
            Event::End(_) => {
                if keeps_markup && !top.children.is_empty() {
                    text[*content_start..before].clone_into(&mut top.markup);
                }
                let (closed, _) = open.pop().expect("the reader checks that end tags match");
                let Some((parent, _)) = open.last_mut() else {
                    return Err(Problem::new(line, "an element ends that was never opened"));
                };
                parent.children.push(closed);
            }
            Event::Text(content) => top.text += &content.xml_content(XmlVersion::Implicit1_0),
            Event::CData(content) => top.text += &content.xml_content(XmlVersion::Implicit1_0),
            Event::GeneralRef(name) => top.text += &resolve(&name),
            Event::DocType(declared) if declared.contains("<!ENTITY") => {
                let message = "the file declares its own entities, which can't be read; remove <!DOCTYPE …>";
                return Err(Problem::new(line, message));
            }
            Event::Comment(_) | Event::Decl(_) | Event::PI(_) | Event::DocType(_) => {}
            Event::Eof => break,
        }
        if open.len() > MAX_DEPTH || elements > MAX_ELEMENTS {
            let limits = format!("at most {MAX_DEPTH} levels and {MAX_ELEMENTS} elements");
            let message = format!("the file is nested too deeply, or has too many elements ({limits})");
            return Err(Problem::new(line, message));
        }
    }
    let line = lines.line;
    let (Some((mut document, _)), true) = (open.pop(), open.is_empty()) else {
        return Err(Problem::new(line, "the file ends in the middle of an element"));
    };
    document.children.pop().ok_or_else(|| Problem::new(1, "the file contains no XML"))
}

fn position(reader: &Reader<&[u8]>) -> usize {
    usize::try_from(reader.buffer_position()).unwrap_or(usize::MAX)
}

fn element(tag: &BytesStart<'_>, line: usize) -> Result<Element, Problem> {
    let mut element = Element { name: tag.local_name().as_ref().to_owned(), line, ..Element::default() };
    // Parse attributes as HTML, because text elements can contain HTML with unquoted attribute values.
    for attribute in tag.html_attributes() {
        let attribute = attribute.map_err(|error| Problem::new(line, format!("this is not XML: {error}")))?;
        if element.attributes.len() == MAX_ATTRIBUTES {
            return Err(Problem::new(line, format!("an element has more than {MAX_ATTRIBUTES} attributes")));
        }
        let value = attribute.normalized_value(XmlVersion::Implicit1_0);
        let value = value.map_or_else(|_| attribute.value.to_string(), std::borrow::Cow::into_owned);
        element.attributes.push((attribute.key.as_ref().to_owned(), value));
    }
    Ok(element)
}

/// Resolves a reference such as `&amp;` or `&#65;`, including HTML entities such as `&nbsp;`. Unknown references are
/// left unchanged.
fn resolve(name: &BytesRef<'_>) -> String {
    let numbered = name.resolve_char_ref().ok().flatten().map(String::from);
    numbered.or_else(|| decode_entity(name)).unwrap_or_else(|| format!("&{};", &**name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_text_attributes_and_line_numbers() {
        let root =
            parse("<?xml version=\"1.0\"?>\n<a x='1 &amp; 2'>\n <n:b>&lt;p&gt;<![CDATA[<q>]]>&#65;</n:b>\n <b/>\n</a>")
                .unwrap();
        assert_eq!((root.name.as_str(), root.attribute("x")), ("a", "1 & 2"));
        let found: Vec<(usize, &str)> = root.descendants("b").iter().map(|b| (b.line, b.text.as_str())).collect();
        assert_eq!(found, [(3, "<p><q>A"), (4, "")]);
    }

    #[test]
    fn accepts_html_entities_and_bare_ampersand() {
        let root = parse("<!DOCTYPE a SYSTEM \"a.dtd\">\n<a>R & D&nbsp;&rsquo;s &other;</a>").unwrap();
        assert_eq!(root.text, "R & D\u{a0}’s &other;");
    }

    #[test]
    fn preserves_markup_in_text_elements() {
        let root =
            parse("<a><mattext>2<sup>10</sup> &lt; <b class='x'>y</b></mattext><mattext>z</mattext></a>").unwrap();
        let markup: Vec<&str> = root.descendants("mattext").iter().map(|text| &*text.markup).collect();
        assert_eq!(markup, ["2<sup>10</sup> &lt; <b class='x'>y</b>", ""]);
    }

    #[test]
    fn rejects_entity_declarations_and_invalid_xml() {
        let external_entity =
            "<?xml version=\"1.0\"?>\n<!DOCTYPE a [<!ENTITY x SYSTEM \"file:///etc/passwd\">]>\n<a>&x;</a>";
        let deep = "<a>".repeat(MAX_DEPTH + 1);
        for (text, line, expected) in [
            (external_entity, 2, "its own entities"),
            ("<a>\n<b></a>", 2, "not XML"),
            ("<a>\n", 2, ""),
            ("", 1, "no XML"),
            (&deep, 1, "too deep"),
        ] {
            let problem = parse(text).unwrap_err();
            assert!(problem.line <= line && problem.message.contains(expected), "{text}: {problem}");
        }
    }
}
