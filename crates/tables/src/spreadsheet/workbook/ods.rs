//! Reads `OpenDocument` spreadsheets (version 1.3, part 3, section 9.1).
//!
//! calamine is not used for this format. It expands repeated cells to gigabytes before any limit of ours applies, and
//! it reads `85%` as `0.85`.

use std::collections::BTreeSet;
use std::io::{Cursor, Read as _};

use quick_xml::escape::resolve_predefined_entity;
use quick_xml::events::{BytesStart, Event};
use quick_xml::{Reader, XmlVersion};
use zip::ZipArchive;

use super::{Sheets, bool_text, damaged, number_text, percent_text};
use crate::spreadsheet::TableError;

/// The maximum number of spaces that one `<text:s>` element expands to.
const MAX_SPACES: usize = 100;

type Xml<'a> = Reader<&'a [u8]>;

/// Reads an `.ods` file. The caller must have checked its unpacked size.
pub(super) fn read(bytes: &[u8], sheets: &mut Sheets) -> Result<(), TableError> {
    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(damaged)?;
    let mut unpack = |name: &str| {
        let mut text = String::new();
        archive.by_name(name).map_err(damaged)?.read_to_string(&mut text).map_err(damaged)?;
        Ok::<_, TableError>(text)
    };
    if unpack("META-INF/manifest.xml").is_ok_and(|manifest| manifest.contains("encryption-data")) {
        return Err(TableError::Password);
    }
    let content = unpack("content.xml")?;
    let mut xml = Reader::from_str(&content);
    xml.config_mut().expand_empty_elements = true;
    let (mut style, mut hidden_styles) = (String::new(), BTreeSet::new());
    loop {
        let tag = match xml.read_event().map_err(damaged)? {
            Event::Start(tag) => tag,
            Event::Eof => return Ok(()),
            _ => continue,
        };
        match tag.name().as_ref() {
            "style:style" => style = attribute(&tag, "style:name"),
            "style:table-properties" if attribute(&tag, "table:display") == "false" => {
                hidden_styles.insert(std::mem::take(&mut style));
            }
            "table:table" if hidden_styles.contains(&attribute(&tag, "table:style-name")) => skip(&mut xml, &tag)?,
            "table:table" => {
                read_sheet(&mut xml, sheets)?;
                sheets.finish(&attribute(&tag, "table:name"))?;
            }
            _ => {}
        }
    }
}

/// Reads rows up to the end of the current sheet.
fn read_sheet(xml: &mut Xml<'_>, sheets: &mut Sheets) -> Result<(), TableError> {
    let (mut rows, mut column) = (0..0_usize, 0_usize);
    loop {
        match xml.read_event().map_err(damaged)? {
            Event::Start(tag) => match tag.name().as_ref() {
                "table:table-row" => {
                    rows = rows.end..rows.end.saturating_add(count(&tag, "table:number-rows-repeated"));
                    column = 0;
                }
                "table:table-cell" | "table:covered-table-cell" => {
                    let columns = column..column.saturating_add(count(&tag, "table:number-columns-repeated"));
                    column = columns.end;
                    let text = cell_text(&tag, read_paragraphs(xml)?);
                    sheets.note_type(&text, attribute(&tag, "office:value").is_empty());
                    // Skip blank cells here. Repeat counts can be huge, and `set` only enforces its size limits for
                    // cells with text.
                    if !text.trim().is_empty() && !columns.is_empty() {
                        for row in rows.clone() {
                            columns.clone().try_for_each(|column| sheets.set(row, column, &text))?;
                        }
                    }
                }
                "table:shapes" => skip(xml, &tag)?,
                _ => {}
            },
            Event::End(tag) if tag.name().as_ref() == "table:table" => return Ok(()),
            Event::Eof => return Err(damaged("it ends inside a sheet")),
            _ => {}
        }
    }
}

/// Returns the text that the current cell shows, without comments and drawings.
fn read_paragraphs(xml: &mut Xml<'_>) -> Result<String, TableError> {
    let (mut text, mut depth) = (String::new(), 0_usize);
    loop {
        match xml.read_event().map_err(damaged)? {
            Event::Start(tag) if !tag.name().as_ref().starts_with("text:") => skip(xml, &tag)?,
            Event::Start(tag) => {
                depth += 1;
                match tag.name().as_ref() {
                    "text:p" | "text:line-break" if !text.is_empty() => text.push('\n'),
                    "text:s" => text.push_str(&" ".repeat(count(&tag, "text:c").min(MAX_SPACES))),
                    "text:tab" => text.push('\t'),
                    _ => {}
                }
            }
            Event::End(_) if depth == 0 => return Ok(text),
            Event::End(_) => depth -= 1,
            Event::Text(content) if depth > 0 => text.push_str(&content.xml10_content()),
            Event::GeneralRef(name) => match name.resolve_char_ref().map_err(damaged)? {
                Some(character) => text.push(character),
                None => text.push_str(resolve_predefined_entity(&name).unwrap_or_default()),
            },
            Event::Eof => return Err(damaged("it ends inside a cell")),
            _ => {}
        }
        if text.len() > crate::spreadsheet::size::MAX_UNPACKED_BYTES {
            return Err(TableError::TooLarge);
        }
    }
}

/// Returns a cell's value as text. `shown` is the text that the cell shows, which may be rounded or localised.
fn cell_text(tag: &BytesStart<'_>, shown: String) -> String {
    let number = attribute(tag, "office:value").parse::<f64>().ok();
    match (&*attribute(tag, "office:value-type"), number) {
        _ if attribute(tag, "calcext:value-type") == "error" => shown,
        ("percentage", Some(number)) => percent_text(number),
        ("float" | "currency", Some(number)) => {
            let text = number_text(number);
            if shown.trim_start_matches('0') == text { shown } else { text }
        }
        ("date", _) => attribute(tag, "office:date-value").trim_end_matches("T00:00:00").to_owned(),
        ("boolean", _) => bool_text(attribute(tag, "office:boolean-value") == "true"),
        ("", _) if shown.is_empty() && !attribute(tag, "table:formula").is_empty() => "=…".to_owned(),
        _ if shown.is_empty() => attribute(tag, "office:string-value"),
        _ => shown,
    }
}

/// Returns an attribute's value, or an empty string if it is missing or malformed.
fn attribute(tag: &BytesStart<'_>, name: &str) -> String {
    let mut attributes = tag.attributes();
    let found = attributes.with_checks(false).map_while(Result::ok).find(|attribute| attribute.key.as_ref() == name);
    found.and_then(|found| Some(found.normalized_value(XmlVersion::Implicit1_0).ok()?.into_owned())).unwrap_or_default()
}

/// Reads a repeat count from an attribute such as `table:number-rows-repeated`. Defaults to 1.
fn count(tag: &BytesStart<'_>, name: &str) -> usize {
    attribute(tag, name).parse().unwrap_or(1)
}

fn skip(xml: &mut Xml<'_>, tag: &BytesStart<'_>) -> Result<(), TableError> {
    xml.read_to_end(tag.name()).map(drop).map_err(damaged)
}
