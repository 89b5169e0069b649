//! Fuzz targets for the text layout of PDF pages and Word documents.
//!
//! Libraries parse both file formats, and would reject most mutated files. The input therefore describes the content of
//! a valid document.

use lectern_documents::extract::{FORMULA_MARK, PICTURE_MARK};
use lectern_extract_helper::{Glyph, Ink, Rect, Shape, ShapeKind, page_text, word};
use tempfile::NamedTempFile;

use crate::files::zipped;

/// The maximum number of glyphs, and of shapes, on a page. Parts of the layout take quadratic time.
const MAX_PAGE_ITEMS: usize = 400;

const CONTENT_TYPES: &str = r#"<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types">
    <Override PartName="/word/document.xml"
    ContentType="application/vnd.openxmlformats-officedocument.wordprocessingml.document.main+xml"/></Types>"#;
const RELATIONSHIPS: &str = r#"<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">
    <Relationship Id="r1" Target="word/document.xml"
    Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/officeDocument"/></Relationships>"#;
const WORD_NAMESPACE: &str = "http://schemas.openxmlformats.org/wordprocessingml/2006/main";

/// Counts plus signs. The layout never adds one, so they show whether text was lost or repeated.
fn plus_signs(text: &str) -> usize {
    text.matches(['+', '⁺', '₊']).count()
}

/// Lays out a PDF page. No glyph may be repeated, and none may be lost without a placeholder.
pub(crate) fn pdf_layout(bytes: &[u8]) {
    let mut ink = Ink { page: Rect::new(0.0, 0.0, 595.0, 842.0), ..Ink::default() };
    for line in String::from_utf8_lossy(bytes).lines().take(MAX_PAGE_ITEMS) {
        draw(&mut ink, line);
        ink.glyphs.truncate(MAX_PAGE_ITEMS);
    }

    let source: String = ink.glyphs.iter().map(|glyph| glyph.text.as_str()).collect();
    let text = page_text(ink);
    // An unreadable symbol at the start of a line becomes a bullet.
    let has_placeholder = text.contains(FORMULA_MARK) || text.contains('•');
    let before = plus_signs(&source);
    let after = plus_signs(&text);
    assert!(after == before || (has_placeholder && after < before), "{source:?} became {text:?}");
}

/// Adds a line `KIND X Y SIZE TEXT` or `KIND X Y WIDTH HEIGHT` to a page. Numbers are in tenths of a point. Returns
/// `None` if the line is invalid.
fn draw(ink: &mut Ink, line: &str) -> Option<()> {
    let points = |field: &str| field.parse::<u32>().ok().map(|tenths| f64::from(tenths) / 10.0);
    let fields: Vec<&str> = line.splitn(5, ' ').collect();
    let &[name, x, y, size, rest] = fields.as_slice() else { return None };
    let (mut x, y, size) = (points(x)?, points(y)?, points(size)?.max(0.1));
    let shape = match name {
        "bar" => Some(ShapeKind::Straight),
        "slash" => Some(ShapeKind::Diagonal),
        "drawing" | "bracket" => Some(ShapeKind::Drawing),
        "image" => Some(ShapeKind::Image),
        _ => None,
    };
    if let Some(kind) = shape {
        let bounds = Rect::new(x, y, x + size, y + points(rest)?);
        ink.shapes.push(Shape { bounds, kind, is_slender: name == "bracket" });
        return Some(());
    }
    let (advance, height) = (0.6 * size, size * if name == "tall" { 2.4 } else { 0.7 });
    for letter in rest.chars() {
        ink.glyphs.push(Glyph {
            text: letter.to_string(),
            origin: (x, y).into(),
            advance,
            size,
            bounds: Rect::new(x, y - height, x + advance, y),
            upright: name != "rotated",
            is_math: name == "math",
        });
        x += advance;
    }
    Some(())
}

/// Reads a Word document that has one element for each line `KIND TEXT`. Each fraction and picture must become one
/// placeholder, no other text may be lost or repeated, and pages must be numbered without gaps.
pub(crate) fn word_layout(bytes: &[u8]) {
    // Remove the characters that XML forbids, and the start of a placeholder.
    let is_reserved = |c: char| (c.is_control() && c != '\n') || matches!(c, '⟦' | '\u{fffe}' | '\u{ffff}');
    let input = String::from_utf8_lossy(bytes).replace(is_reserved, "");
    let (mut body, mut expected) = (String::new(), String::new());
    for (kind, text) in input.lines().map(|line| line.split_once(' ').unwrap_or((line, ""))) {
        body.push_str(&word_element(kind, text));
        expected.push_str(match kind {
            "fraction" => FORMULA_MARK,
            "picture" | "alternatives" => PICTURE_MARK,
            _ => text,
        });
    }
    let (file, mut pages) = (docx(&body), Vec::new());
    let count = word::parse(file.path(), |page| {
        pages.push(page);
        Ok(())
    });
    assert!(pages.iter().map(|page| page.number).eq(1..=count.expect("the document is valid")));
    let text: String = pages.iter().map(|page| page.text.as_str()).collect();
    assert_eq!(plus_signs(&text), plus_signs(&expected), "{text:?}");
    for mark in [FORMULA_MARK, PICTURE_MARK] {
        assert_eq!(text.matches(mark).count(), expected.matches(mark).count(), "{mark} in {text:?}");
    }
}

/// Returns the XML for a part of a paragraph. An unknown kind gives plain text.
fn word_element(kind: &str, text: &str) -> String {
    let text = text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
    let run = |style: &str| format!(r#"<w:r><w:rPr>{style}</w:rPr><w:t xml:space="preserve">{text}</w:t></w:r>"#);
    let math = format!("<m:r><m:t>{text}</m:t></m:r>");
    match kind {
        "paragraph" => format!("</w:p><w:p>{}", run("")),
        "bold" => run("<w:b/>"),
        "superscript" | "subscript" => run(&format!(r#"<w:vertAlign w:val="{kind}"/>"#)),
        "equation" => format!("<m:oMath>{math}</m:oMath>"),
        "fraction" => format!("<m:oMath><m:f><m:num>{math}</m:num><m:den>{math}</m:den></m:f></m:oMath>"),
        "picture" => "<w:r><w:pict></w:pict></w:r>".into(),
        "alternatives" => "<w:r><mc:AlternateContent><mc:Choice><w:drawing></w:drawing></mc:Choice>\
            <mc:Fallback><w:pict></w:pict></mc:Fallback></mc:AlternateContent></w:r>"
            .into(),
        _ => run(""),
    }
}

/// Writes a Word document. `body` starts and ends inside a paragraph.
fn docx(body: &str) -> NamedTempFile {
    let document = format!(r#"<w:document xmlns:w="{WORD_NAMESPACE}"><w:body><w:p>{body}</w:p></w:body></w:document>"#);
    let parts = [
        ("[Content_Types].xml", CONTENT_TYPES.as_bytes()),
        ("_rels/.rels", RELATIONSHIPS.as_bytes()),
        ("word/document.xml", document.as_bytes()),
    ];
    let file = NamedTempFile::new().expect("a temporary file can be created");
    std::fs::write(file.path(), zipped(&parts).expect("the names are valid")).expect("a temporary file can be written");
    file
}
