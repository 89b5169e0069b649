//! Tests reading Word documents with the real helper program.

use std::io::{Cursor, Write as _};
use std::path::Path;

use lectern_documents::extract::{ExtractError, Limits, Page, extract_pages};
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

const TYPES: &str = r#"<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types"><Override PartName="/word/document.xml" ContentType="application/vnd.openxmlformats-officedocument.wordprocessingml.document.main+xml"/></Types>"#;
const RELATIONSHIPS: &str = r#"<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships"><Relationship Id="r1" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/officeDocument" Target="word/document.xml"/></Relationships>"#;

fn docx(paragraphs: &[&str]) -> Vec<u8> {
    let body: Vec<String> = paragraphs.iter().map(|text| format!("<w:p><w:r><w:t>{text}</w:t></w:r></w:p>")).collect();
    let document = format!(
        r#"<w:document xmlns:w="http://schemas.openxmlformats.org/wordprocessingml/2006/main"><w:body>{}</w:body></w:document>"#,
        body.concat()
    );
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in
        [("[Content_Types].xml", TYPES), ("_rels/.rels", RELATIONSHIPS), ("word/document.xml", &document)]
    {
        zip.start_file(name, SimpleFileOptions::default()).unwrap();
        zip.write_all(content.as_bytes()).unwrap();
    }
    zip.finish().unwrap().into_inner()
}

fn extract(bytes: &[u8]) -> Result<Vec<Page>, ExtractError> {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("Report.DOCX");
    std::fs::write(&file, bytes).unwrap();
    extract_pages(Path::new(env!("CARGO_BIN_EXE_lectern-extract")), &file, &Limits::default())
}

#[test]
fn markdown_characters_are_extracted_unchanged() {
    let pages = extract(&docx(&[r"a[0] * 2 &lt; b_c, C:\*.txt"])).unwrap();
    assert_eq!(pages[0].text.trim(), r"a[0] * 2 < b_c, C:\*.txt");
}

#[test]
fn fraction_is_replaced_with_placeholder() {
    let half = "<m:f><m:num><m:r><m:t>1</m:t></m:r></m:num><m:den><m:r><m:t>2</m:t></m:r></m:den></m:f>";
    for (equation, expected) in [(half, "(⟦formula⟧)"), ("<m:r><m:t>x+1</m:t></m:r>", "(x+1)")] {
        let paragraph = format!("(</w:t></w:r><m:oMath>{equation}</m:oMath><w:r><w:t>)");
        assert_eq!(extract(&docx(&[paragraph.as_str()])).unwrap()[0].text.trim(), expected);
    }
}

#[test]
fn superscripts_are_kept_and_pictures_become_placeholders() {
    let power = r#"2</w:t></w:r><w:r><w:rPr><w:vertAlign w:val="superscript"/></w:rPr><w:t>8"#;
    let picture = "(</w:t><w:pict></w:pict><w:t>)";
    for (paragraph, expected) in [(power, "2⁸"), (picture, "(⟦picture⟧)")] {
        assert_eq!(extract(&docx(&[paragraph])).unwrap()[0].text.trim(), expected);
    }
}

#[test]
fn short_last_page_is_not_flagged_as_scanned() {
    let pages = extract(&docx(&[&"word ".repeat(700), "End."])).unwrap();
    assert_eq!((pages.len(), pages[1].text.trim(), pages[1].scanned), (2, "End.", false));
    assert!(extract(&docx(&[])).unwrap()[0].scanned);
}

#[test]
fn damaged_or_encrypted_documents_are_rejected() {
    let whole = docx(&["Text."]);
    for bytes in [&b""[..], b"plain text", &whole[..40], b"\xd0\xcf\x11\xe0 old"] {
        assert!(matches!(extract(bytes), Err(ExtractError::Damaged { .. })));
    }
    let stream = "EncryptedPackage".encode_utf16().flat_map(u16::to_le_bytes);
    let encrypted: Vec<u8> = [0xd0, 0xcf, 0x11, 0xe0].into_iter().chain(stream).collect();
    assert!(matches!(extract(&encrypted), Err(ExtractError::Encrypted)));
}
