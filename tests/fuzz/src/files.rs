//! Fuzz targets for files that users give to a program: questions from other systems, quizzes, rubrics, receipts and
//! archives.

use std::io::{Cursor, Write as _};

use flate2::Compression;
use flate2::write::GzEncoder;
use lectern_course::questions::{
    Format, Head, Imported, Page, html_to_text, read_items, read_question_bytes, read_quiz, read_rubric, write_items,
    write_quiz, write_rubric,
};
use lectern_course::{Archive, FORMAT, Parts, VERSION, Writer};
use lectern_documents::extract::Notebook;
use lectern_frontend::files::archive::tree;
use lectern_frontend::files::zip_file::decode_entry_name;
use lectern_proto::v1::ItemContent;
use lectern_rpc::receipt::Receipt;
use lectern_tables::spreadsheet::{NumberFormat, Table, fold, split, to_csv};
use serde_json::json;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use crate::round_trip::{assert_round_trip, assert_round_trip_if_valid};

const MANIFEST: &[u8] =
    b"<manifest><resources><resource type='imsqti_xmlv1p2'><file href='q.xml'/></resource></resources></manifest>";

/// Imports questions in GIFT format, in any encoding. The parser must accept every input.
pub(crate) fn gift(bytes: &[u8]) {
    let imported = read_question_bytes(bytes, Some(Format::Gift)).expect("the GIFT parser accepts any text");
    assert_valid_import(&imported, bytes);
}

/// Imports questions in Moodle XML format.
pub(crate) fn moodle_xml(bytes: &[u8]) {
    if let Ok(imported) = read_question_bytes(bytes, Some(Format::MoodleXml)) {
        assert_valid_import(&imported, bytes);
    }
}

/// Parses a CSV file, and checks that its cells and numbers are unchanged after Lectern writes and rereads them.
pub(crate) fn table(bytes: &[u8]) {
    let Ok(lines) = Table::open(bytes).and_then(|csv| csv.clean_lines()) else { return };
    assert!(lines.windows(2).all(|pair| pair[0].line < pair[1].line), "{lines:?}");
    let numbers = NumberFormat::detect(lines.iter().flat_map(|line| &line.cells).map(String::as_str), Some(b','));
    for line in &lines {
        let written = to_csv(b',', &[&line.cells[..]]);
        let text = str::from_utf8(&written).expect("the written CSV is UTF-8");
        let again: Vec<Vec<String>> =
            split(text, b',').map(|line| line.expect("the written CSV parses").cells).collect();
        assert_eq!(again, [&line.cells[..]]);
        for cell in &line.cells {
            assert_eq!(fold(&fold(cell)), fold(cell));
            let Ok(number) = numbers.read(cell, None) else { continue };
            let written = number.to_string();
            let again = NumberFormat::detect([&*written], Some(b',')).read(&written, None);
            assert_eq!(again.map(|it| it.value), Ok(number.value), "{cell}");
        }
    }
}

/// Reads the input as the XML inside an `.ods` file.
pub(crate) fn ods(bytes: &[u8]) {
    let files = [("mimetype", &b"application/vnd.oasis.opendocument.spreadsheet"[..]), ("content.xml", bytes)];
    table(&zipped(&files).expect("the names are valid"));
}

/// Imports questions in QTI 1.2 format. If the input isn't a zip file, also wraps the input in a QTI package and
/// imports that package. Both imports must give the same questions.
pub(crate) fn qti(bytes: &[u8]) {
    let direct = read_question_bytes(bytes, Some(Format::Qti)).ok();
    if let Some(imported) = &direct {
        assert_valid_import(imported, bytes);
    }
    if !bytes.starts_with(b"PK")
        && let Some(package) = zipped(&[("imsmanifest.xml", MANIFEST), ("q.xml", bytes)])
    {
        let packed = read_question_bytes(&package, Some(Format::Qti)).expect("the package has a manifest");
        assert_eq!(contents(&packed), direct.as_ref().map_or_default(contents));
    }
}

fn contents(imported: &Imported) -> Vec<ItemContent> {
    imported.questions.iter().map(|question| question.content.clone()).collect()
}

/// Splits a text into files. Blank lines separate the files, and the first line of each file is its name.
pub(crate) fn split_files(text: &str) -> Vec<(&str, &[u8])> {
    text.split("\n\n").filter_map(|file| file.split_once('\n')).map(|(name, text)| (name, text.as_bytes())).collect()
}

/// Converts an HTML page to Markdown. The input must not swallow the paragraph before it.
pub(crate) fn html(bytes: &[u8]) {
    let html = String::from_utf8_lossy(bytes);
    Head::read(&html);
    html_to_text(&html, true);
    let page =
        Page::convert(&format!("<p>kept</p>{html}"), &mut |address| address.contains('/').then(|| address.into()));
    assert!(page.markdown.contains("kept"), "{page:?}");
}

/// Builds a zip file. Returns `None` if a file name is invalid or duplicated.
pub(crate) fn zipped(files: &[(&str, &[u8])]) -> Option<Vec<u8>> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in files {
        zip.start_file(*name, SimpleFileOptions::default()).ok()?;
        zip.write_all(content).expect("writing to memory cannot fail");
    }
    Some(zip.finish().expect("writing to memory cannot fail").into_inner())
}

/// Asserts that the imported questions are unchanged after being written and parsed again. Also asserts that each note
/// and question refers to a line within the input.
fn assert_valid_import(imported: &Imported, bytes: &[u8]) {
    let items = contents(imported);
    // `read_items` rejects a file without questions.
    if !items.is_empty() {
        assert_round_trip(&items, |text| read_items(text).ok(), |items| write_items(items));
    }
    let places =
        imported.notes.iter().map(|note| &note.location).chain(imported.questions.iter().map(|it| &it.location));
    for place in places.filter(|place| place.file.is_empty()) {
        // Each line takes at least one byte, so the input length bounds the line number.
        assert!((1..=bytes.len() + 1).contains(&place.line), "{place}");
    }
}

/// Checks that questions in Lectern's own format round-trip.
pub(crate) fn items(bytes: &[u8]) {
    if let Ok(text) = str::from_utf8(bytes) {
        assert_round_trip_if_valid(text, |text| read_items(text).ok(), |items| write_items(items));
    }
}

/// Checks that a quiz in Lectern's own format round-trips.
pub(crate) fn quiz(bytes: &[u8]) {
    if let Ok(text) = str::from_utf8(bytes) {
        assert_round_trip_if_valid(text, |text| read_quiz(text).ok(), write_quiz);
    }
}

/// Checks that a rubric in Lectern's own format round-trips.
pub(crate) fn rubric(bytes: &[u8]) {
    if let Ok(text) = str::from_utf8(bytes) {
        assert_round_trip_if_valid(text, |text| read_rubric(text).ok(), |criteria| write_rubric(criteria));
    }
}

/// Parses a receipt, and checks that it never verifies without a trusted key.
pub(crate) fn receipt(bytes: &[u8]) {
    if let Ok(receipt) = Receipt::read(bytes) {
        assert!(receipt.verify(&[]).is_err(), "verified without a key");
        assert!(receipt.differences(&receipt).is_empty());
    }
}

/// Parses a notebook and converts it to text. Checks that each line of the text maps to a line in a cell, and that the
/// cell's line maps back to the same line of the text.
pub(crate) fn notebook(bytes: &[u8]) {
    let Ok(read) = Notebook::read(bytes) else { return };
    let lines = read.text().lines().count();
    for line in 1..=lines {
        let at = read.cell_line(line).expect("every text line maps to a cell line");
        let found = read.line_of(at).expect("every cell line maps back to a text line");
        assert_eq!(read.cell_line(found), Some(at));
    }
    assert_eq!(read.cell_line(lines + 1), None);
    assert!((0..50).filter_map(|line| read.at_file_line(line)).all(|at| at.cell > 0 && at.line > 0));
}

/// Decodes the name of a zip entry. The decoded name must contain no backslashes, and must not change if it is decoded
/// again.
pub(crate) fn packed(bytes: &[u8]) {
    let name = decode_entry_name(bytes);
    assert!(!name.contains('\\') && name.is_empty() == bytes.is_empty(), "{name:?}");
    assert_eq!(decode_entry_name(name.as_bytes()), name);
}

/// Checks that a course archive round-trips.
///
/// If the input isn't a zip file, an archive is built from the input. See [`split_files`].
pub(crate) fn course(bytes: &[u8]) {
    if bytes.starts_with(b"PK") {
        return assert_course_round_trip(bytes);
    }
    let Ok(text) = str::from_utf8(bytes) else { return };
    let mut files = split_files(text);
    let entry = |(name, bytes): &(&str, &[u8])| {
        let digest = blake3::hash(bytes).to_hex().to_string();
        json!({"path": name, "size": bytes.len(), "digest": digest})
    };
    let entries: Vec<_> = files.iter().map(entry).collect();
    let version = if files.iter().any(|(name, _)| *name == "course.json") { 1 } else { VERSION };
    let manifest = json!({"format": FORMAT, "version": version, "entries": entries}).to_string();
    files.push(("manifest.json", manifest.as_bytes()));
    if let Some(archive) = zipped(&files) {
        assert_course_round_trip(&archive);
    }
}

/// Converts a Canvas export. The result must be a valid course, and all its files must be readable.
///
/// If the input isn't a zip file, an export is built from the input, as for [`course`].
pub(crate) fn canvas(bytes: &[u8]) {
    let export = if bytes.starts_with(b"PK") {
        bytes.to_vec()
    } else {
        let text = String::from_utf8_lossy(bytes);
        let Some(export) = zipped(&split_files(&text)) else { return };
        export
    };
    let Ok(mut converted) = lectern_course::canvas::convert(Cursor::new(export)) else { return };
    let mut writer =
        Writer::new(Cursor::new(Vec::new()), &converted.course).expect("the converted course can be written");
    for file in writer.missing_files() {
        writer
            .file(&converted.contents.read(&file).expect("the converted file is readable"))
            .expect("writing to memory cannot fail");
    }
    let written = writer.finish().expect("all files were added").into_inner();
    open(&written).unwrap_or_else(|error| panic!("{error}"));
}

fn open(archive: &[u8]) -> lectern_course::Result<Archive<Cursor<&[u8]>>> {
    Archive::open(Cursor::new(archive), |_, _| {})
}

/// If the archive opens, asserts that all its files can be extracted. Also asserts that the course is unchanged after
/// it is written to a new archive.
fn assert_course_round_trip(archive: &[u8]) {
    let Ok(mut archive) = open(archive) else { return };
    let course = archive.course().clone();
    let mut writer = Writer::new(Cursor::new(Vec::new()), &course).expect("a parsed course can be written");
    for file in writer.missing_files() {
        let mut content = Vec::new();
        archive.extract(&file, &mut content).expect("a validated file can be extracted");
        writer.file(&content).expect("writing to memory cannot fail");
    }
    let written = writer.finish().expect("writing to memory cannot fail").into_inner();
    let again = open(&written).unwrap_or_else(|error| panic!("{error}"));
    // Compare the parts by id, because the course folder format may reorder some kinds of parts.
    let [before, after] = [&course, again.course()].map(|course| Parts::of(course).expect("the course is valid"));
    assert_eq!(after.by_id(), before.by_id());
}

/// Lists the files in a submitted archive. Gzipping a tar file must not change the listing. File names must not put
/// control characters into the listing.
pub(crate) fn listing(bytes: &[u8]) {
    let mut packed = GzEncoder::new(Vec::new(), Compression::fast());
    packed.write_all(bytes).expect("writing to memory cannot fail");
    let packed = packed.finish().expect("writing to memory cannot fail");
    let listed = tree("work.tar", bytes);
    assert_eq!(tree("work.tgz", &packed), listed);
    for text in [listed, tree("work.zip", bytes)].into_iter().flatten() {
        assert!(text.chars().all(|c| c == '\n' || !c.is_control()), "{text:?}");
    }
}
