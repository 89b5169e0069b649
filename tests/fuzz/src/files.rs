//! Files that people hand to a program: questions of other systems, quizzes, rubrics, receipts, archives.

use std::io::{Cursor, Write as _};

use flate2::Compression;
use flate2::write::GzEncoder;
use lectern_archive::{Archive, FORMAT, VERSION, Writer};
use lectern_cli::archive::tree;
use lectern_cli::packed::name_of;
use lectern_extract::Notebook;
use lectern_items::{
    Format, Imported, read_items, read_question_bytes, read_quiz, read_rubric, write_items, write_quiz, write_rubric,
};
use lectern_proto::v1::ItemContent;
use lectern_receipt::Receipt;
use lectern_table::{Csv, Numbers, fold, split, to_csv};
use serde_json::json;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use crate::again::{survives, survives_if_read};

const MANIFEST: &[u8] =
    b"<manifest><resources><resource type='imsqti_xmlv1p2'><file href='q.xml'/></resource></resources></manifest>";

/// Questions in GIFT, in any encoding. Every text is some.
pub(crate) fn gift(bytes: &[u8]) {
    let imported = read_question_bytes(bytes, Some(Format::Gift)).expect("nothing in a text makes it no GIFT");
    keeps_its_items(&imported, bytes);
}

/// Questions in Moodle's XML.
pub(crate) fn moodle_xml(bytes: &[u8]) {
    if let Ok(imported) = read_question_bytes(bytes, Some(Format::MoodleXml)) {
        keeps_its_items(&imported, bytes);
    }
}

/// A table: its cells are the same once it is written as Lectern writes tables.
pub(crate) fn table(bytes: &[u8]) {
    let Ok(lines) = Csv::open(bytes).and_then(|csv| csv.clean_lines()) else { return };
    assert!(lines.windows(2).all(|pair| pair[0].line < pair[1].line), "{lines:?}");
    let numbers = Numbers::of(lines.iter().flat_map(|line| &line.cells).map(String::as_str), b',');
    for line in &lines {
        let written = to_csv(b',', &[&line.cells[..]]);
        let text = str::from_utf8(&written).expect("it was text");
        let again: Vec<Vec<String>> = split(text, b',').map(|line| line.expect("it was written so").cells).collect();
        assert_eq!(again, [&line.cells[..]]);
        for cell in &line.cells {
            assert_eq!(fold(&fold(cell)), fold(cell));
            let Ok(number) = numbers.read(cell, None) else { continue };
            let written = number.to_string();
            let again = Numbers::of([&*written], b',').read(&written, None);
            assert_eq!(again.map(|it| it.value), Ok(number.value), "{cell}");
        }
    }
}

/// A package of QTI 1.2; what is none is taken for the questions in one, which are the same without it.
pub(crate) fn qti(bytes: &[u8]) {
    let alone = read_question_bytes(bytes, Some(Format::Qti)).ok();
    if let Some(imported) = &alone {
        keeps_its_items(imported, bytes);
    }
    if !bytes.starts_with(b"PK")
        && let Some(package) = zipped(&[("imsmanifest.xml", MANIFEST), ("q.xml", bytes)])
    {
        let packed = read_question_bytes(&package, Some(Format::Qti)).expect("it has a manifest");
        assert_eq!(contents(&packed), alone.as_ref().map(contents).unwrap_or_default());
    }
}

fn contents(imported: &Imported) -> Vec<ItemContent> {
    imported.questions.iter().map(|question| question.content.clone()).collect()
}

/// A zip file of these; none where one of their names cannot be taken, or not twice.
fn zipped(files: &[(&str, &[u8])]) -> Option<Vec<u8>> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in files {
        zip.start_file(*name, SimpleFileOptions::default()).ok()?;
        zip.write_all(content).expect("memory takes everything");
    }
    Some(zip.finish().expect("memory takes everything").into_inner())
}

/// Checks that imported questions can be written and read again, and that each note names an existing line.
fn keeps_its_items(imported: &Imported, bytes: &[u8]) {
    let items = contents(imported);
    // A file without items is refused.
    if !items.is_empty() {
        survives(&items, |text| read_items(text).ok(), |items| write_items(items));
    }
    let places = imported.notes.iter().map(|note| &note.place).chain(imported.questions.iter().map(|it| &it.place));
    for place in places.filter(|place| place.file.is_empty()) {
        // A line has a byte at least, or two.
        assert!((1..=bytes.len() + 1).contains(&place.line), "{place}");
    }
}

/// Items as Lectern writes them.
pub(crate) fn items(bytes: &[u8]) {
    if let Ok(text) = str::from_utf8(bytes) {
        survives_if_read(text, |text| read_items(text).ok(), |items| write_items(items));
    }
}

/// A quiz as Lectern writes it.
pub(crate) fn quiz(bytes: &[u8]) {
    if let Ok(text) = str::from_utf8(bytes) {
        survives_if_read(text, |text| read_quiz(text).ok(), write_quiz);
    }
}

/// A rubric as Lectern writes it.
pub(crate) fn rubric(bytes: &[u8]) {
    if let Ok(text) = str::from_utf8(bytes) {
        survives_if_read(text, |text| read_rubric(text).ok(), |criteria| write_rubric(criteria));
    }
}

/// A receipt; whatever it says, nobody signed it.
pub(crate) fn receipt(bytes: &[u8]) {
    if let Ok(receipt) = Receipt::read(bytes) {
        assert!(receipt.verify(&[]).is_err(), "verified without a key");
        assert!(receipt.differences(&receipt).is_empty());
    }
}

/// A notebook: each line of its text belongs to a line of a cell.
pub(crate) fn notebook(bytes: &[u8]) {
    let Ok(read) = Notebook::read(bytes) else { return };
    let lines = read.text().lines().count();
    for line in 1..=lines {
        let at = read.cell_line(line).expect("every line has a place");
        let found = read.line_of(at).expect("every place has a line");
        assert_eq!(read.cell_line(found), Some(at));
    }
    assert_eq!(read.cell_line(lines + 1), None);
    assert!((0..50).filter_map(|line| read.at_file_line(line)).all(|at| at.cell > 0 && at.line > 0));
}

/// The name of a file in a zip file: it has folders, and is the same once it is UTF-8.
pub(crate) fn packed(bytes: &[u8]) {
    let name = name_of(bytes);
    assert!(!name.contains('\\') && name.is_empty() == bytes.is_empty(), "{name:?}");
    assert_eq!(name_of(name.as_bytes()), name);
}

/// An archive of a course; what is none is taken for the files in one: of each its name on a line, its text, an empty line.
pub(crate) fn course(bytes: &[u8]) {
    if bytes.starts_with(b"PK") {
        return keeps_its_course(bytes);
    }
    let Ok(text) = str::from_utf8(bytes) else { return };
    let named = text.split("\n\n").filter_map(|file| file.split_once('\n'));
    let mut files: Vec<(&str, &[u8])> = named.map(|(name, text)| (name, text.as_bytes())).collect();
    let entry = |(name, bytes): &(&str, &[u8])| {
        let digest = blake3::hash(bytes).to_hex().to_string();
        json!({"path": name, "size": bytes.len(), "digest": digest})
    };
    let entries: Vec<_> = files.iter().map(entry).collect();
    let manifest = json!({"format": FORMAT, "version": VERSION, "entries": entries}).to_string();
    files.push(("manifest.json", manifest.as_bytes()));
    if let Some(archive) = zipped(&files) {
        keeps_its_course(&archive);
    }
}

fn open(archive: &[u8]) -> lectern_archive::Result<Archive<Cursor<&[u8]>>> {
    Archive::open(Cursor::new(archive), |_, _| {})
}

/// A course that is taken in comes with all its files, and is the same in an archive of its own.
fn keeps_its_course(archive: &[u8]) {
    let Ok(mut archive) = open(archive) else { return };
    let course = archive.course().clone();
    let mut writer = Writer::new(Cursor::new(Vec::new()), &course).expect("what was read can be written");
    for file in course.files() {
        let mut content = Vec::new();
        archive.extract(file, &mut content).expect("it was looked at before");
        writer.file(file, &*content).expect("it was compared with its digest");
    }
    let written = writer.finish().expect("memory takes everything").into_inner();
    let again = open(&written).unwrap_or_else(|problem| panic!("{problem}"));
    assert_eq!(again.course(), &course);
}

/// An archive that was handed in, as it is listed: packing it changes nothing, and its names write no lines of their own.
pub(crate) fn listing(bytes: &[u8]) {
    let mut packed = GzEncoder::new(Vec::new(), Compression::fast());
    packed.write_all(bytes).expect("memory takes everything");
    let packed = packed.finish().expect("memory takes everything");
    let listed = tree("work.tar", bytes);
    assert_eq!(tree("work.tgz", &packed), listed);
    for words in [listed, tree("work.zip", bytes)].into_iter().flatten() {
        assert!(words.chars().all(|c| c == '\n' || !c.is_control()), "{words:?}");
    }
}
