//! A small tree of XML: what a question file needs and nothing that could do harm. Entities that a file declares itself are
//! refused; depth and size are bounded.

use quick_xml::XmlVersion;
use quick_xml::events::{BytesRef, BytesStart, Event};
use quick_xml::reader::Reader;

use crate::Problem;
use crate::html::named_character;

const MAX_DEPTH: usize = 64;
const MAX_ELEMENTS: usize = 500_000;
const MAX_ATTRIBUTES: usize = 100;
/// The elements with text for people, in QTI and in Moodle's XML. Some hold HTML that is not escaped.
const TEXTS: [&str; 2] = ["mattext", "text"];

/// An element, by its name without a prefix.
#[derive(Debug, Default)]
pub(crate) struct Element {
    pub name: String,
    pub attributes: Vec<(String, String)>,
    /// The text directly in the element.
    pub text: String,
    pub children: Vec<Element>,
    pub line: usize,
    /// The element's content as it is written, if it has text and elements.
    pub markup: String,
}

impl Element {
    /// The value of an attribute; empty without it.
    pub(crate) fn attribute(&self, name: &str) -> &str {
        self.attributes.iter().find(|(key, _)| key == name).map_or("", |(_, value)| value)
    }

    /// The first child of that name.
    pub(crate) fn child(&self, name: &str) -> Option<&Self> {
        self.children.iter().find(|child| child.name == name)
    }

    /// All elements of that name in it, however deep, in the order of the file.
    pub(crate) fn all<'a>(&'a self, name: &str) -> Vec<&'a Self> {
        let mut found = Vec::new();
        self.visit(&mut |element| {
            if element.name == name {
                found.push(element);
            }
        });
        found
    }

    /// Returns the number of elements in it, however deep, including itself.
    pub(crate) fn count(&self) -> usize {
        1 + self.children.iter().map(Self::count).sum::<usize>()
    }

    /// Calls `each` for all elements in it, however deep.
    pub(crate) fn visit<'a>(&'a self, each: &mut impl FnMut(&'a Self)) {
        for child in &self.children {
            each(child);
            child.visit(each);
        }
    }
}

/// Counts lines as reading goes on.
struct Lines<'a> {
    text: &'a str,
    at: usize,
    line: usize,
}

impl Lines<'_> {
    fn at(&mut self, byte: usize) -> usize {
        let byte = byte.min(self.text.len());
        if byte > self.at {
            self.line += crate::newlines(&self.text.as_bytes()[self.at..byte]);
            self.at = byte;
        }
        self.line
    }
}

/// The root element of a document.
pub(crate) fn parse(text: &str) -> Result<Element, Problem> {
    let mut reader = Reader::from_str(text);
    reader.config_mut().allow_dangling_amp = true;
    let mut lines = Lines { text, at: 0, line: 1 };
    // The first stands for the document itself. Beside each stands where its content begins.
    let mut open = vec![(Element::default(), 0)];
    let mut elements = 0;
    loop {
        let before = position(&reader);
        let line = lines.at(before);
        let event = reader.read_event().map_err(|error| Problem::new(line, format!("this is not XML: {error}")))?;
        // Only the outermost text keeps its markup. Nested ones would each copy the same bytes.
        let keeps_markup = matches!(event, Event::End(_))
            && open.iter().position(|(element, _)| TEXTS.contains(&&*element.name)) == Some(open.len() - 1);
        let (top, begins) = open.last_mut().expect("the document is never closed");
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
                    text[*begins..before].clone_into(&mut top.markup);
                }
                let (closed, _) = open.pop().expect("the reader matches the ends");
                let Some((parent, _)) = open.last_mut() else {
                    return Err(Problem::new(line, "an element ends that was never opened"));
                };
                parent.children.push(closed);
            }
            Event::Text(words) => top.text += &words.xml_content(XmlVersion::Implicit1_0),
            Event::CData(words) => top.text += &words.xml_content(XmlVersion::Implicit1_0),
            Event::GeneralRef(name) => top.text += &resolve(&name),
            Event::DocType(declared) if declared.contains("<!ENTITY") => {
                return Err(Problem::new(
                    line,
                    "the file declares its own entities, which can't be read; remove <!DOCTYPE …>",
                ));
            }
            Event::Comment(_) | Event::Decl(_) | Event::PI(_) | Event::DocType(_) => {}
            Event::Eof => break,
        }
        if open.len() > MAX_DEPTH || elements > MAX_ELEMENTS {
            let limits = format!("at most {MAX_DEPTH} levels and {MAX_ELEMENTS} elements");
            return Err(Problem::new(
                line,
                format!("the file is nested too deeply, or has too many elements ({limits})"),
            ));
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
    // Within texts is HTML, whose attributes may have no quotes.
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

/// The characters of `&amp;`, `&#65;` and, although XML does not know it, `&nbsp;`. Any other reference stays as it is.
fn resolve(name: &BytesRef<'_>) -> String {
    let numbered = name.resolve_char_ref().ok().flatten().map(String::from);
    numbered.or_else(|| named_character(name)).unwrap_or_else(|| format!("&{};", &**name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_attributes_and_lines_are_as_in_the_file() {
        let root =
            parse("<?xml version=\"1.0\"?>\n<a x='1 &amp; 2'>\n <n:b>&lt;p&gt;<![CDATA[<q>]]>&#65;</n:b>\n <b/>\n</a>")
                .unwrap();
        assert_eq!((root.name.as_str(), root.attribute("x")), ("a", "1 & 2"));
        let found: Vec<(usize, &str)> = root.all("b").iter().map(|b| (b.line, b.text.as_str())).collect();
        assert_eq!(found, [(3, "<p><q>A"), (4, "")]);
    }

    #[test]
    fn names_of_html_and_a_lonely_ampersand_are_read() {
        let root = parse("<!DOCTYPE a SYSTEM \"a.dtd\">\n<a>R & D&nbsp;&rsquo;s &other;</a>").unwrap();
        assert_eq!(root.text, "R & D\u{a0}’s &other;");
    }

    #[test]
    fn a_text_with_elements_is_kept_as_it_is_written() {
        let root =
            parse("<a><mattext>2<sup>10</sup> &lt; <b class='x'>y</b></mattext><mattext>z</mattext></a>").unwrap();
        let markup: Vec<&str> = root.all("mattext").iter().map(|text| &*text.markup).collect();
        assert_eq!(markup, ["2<sup>10</sup> &lt; <b class='x'>y</b>", ""]);
    }

    #[test]
    fn entities_of_ones_own_and_what_is_no_xml_are_refused_with_their_line() {
        let outside = "<?xml version=\"1.0\"?>\n<!DOCTYPE a [<!ENTITY x SYSTEM \"file:///etc/passwd\">]>\n<a>&x;</a>";
        let deep = "<a>".repeat(MAX_DEPTH + 1);
        for (text, line, words) in [
            (outside, 2, "its own entities"),
            ("<a>\n<b></a>", 2, "not XML"),
            ("<a>\n", 2, ""),
            ("", 1, "no XML"),
            (&deep, 1, "too deep"),
        ] {
            let problem = parse(text).unwrap_err();
            assert!(problem.line <= line && problem.message.contains(words), "{text}: {problem}");
        }
    }
}
