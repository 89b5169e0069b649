//! Tests the extraction library against the real helper program, and against scripts that simulate a misbehaving
//! helper.

use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::time::{Duration, Instant};

use lectern_documents::extract::{ExtractError, Limits, Page, extract_pages};
use tempfile::NamedTempFile;

use crate::pdf;

pub const HELPER: &str = env!("CARGO_BIN_EXE_lectern-extract");

/// The timeout is much longer than these tests need. The hanging helper sleeps for ten minutes, so the timeout still
/// expires well before that helper wakes up.
const TIMEOUT: Duration = Duration::from_mins(5);

pub fn temp_file(bytes: &[u8]) -> NamedTempFile {
    let file = NamedTempFile::new().unwrap();
    std::fs::write(file.path(), bytes).unwrap();
    file
}

fn extract(bytes: &[u8]) -> Result<Vec<Page>, ExtractError> {
    extract_pages(Path::new(HELPER), temp_file(bytes).path(), &Limits::default())
}

fn extract_with_script(name: &str, limits: &Limits) -> Result<Vec<Page>, ExtractError> {
    let helper = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/helpers").join(name);
    let started = Instant::now();
    let result = extract_pages(&helper, Path::new("any.pdf"), limits);
    assert!(started.elapsed() < TIMEOUT, "{name} blocked the parent process for {:?}", started.elapsed());
    result
}

fn fixture(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures").join(name)
}

fn run_helper(arguments: &[&str]) -> Output {
    Command::new(HELPER).args(arguments).output().unwrap()
}

#[test]
fn extracts_pages_in_order() {
    let pages = extract(&pdf::document(&[
        "Chapter 1: Values and names\nA name is bound to a value.",
        "Chapter 2: Functions (and their arguments)",
        "Chapter 3: Loops come after functions",
    ]))
    .unwrap();
    assert_eq!(pages.iter().map(|p| p.number).collect::<Vec<_>>(), [1, 2, 3]);
    assert!(pages.iter().all(|p| !p.scanned), "{pages:?}");
    assert!(pages[0].text.contains("Values and names\n") && pages[0].text.contains("A name is bound to a value."));
    assert!(pages[1].text.contains("Functions (and their arguments)"));
    assert!(pages[2].text.contains("Loops come after functions"));
}

#[test]
fn combines_latex_accents_with_letters() {
    // Covers three cases: an accent in the same string as its letter, an accent in a separate string, and a raised
    // accent on a capital.
    for (stream, lines) in [
        (
            "1 0 0 1 72 700 Tm [(Una funci\\023)600(on llama a otra funci\\023)600(on)]TJ \
             1 0 0 1 72 686 Tm [(Das Men\\177)600(u und die Gr\\177)600(o\\337e)]TJ",
            ["Una función llama a otra función", "Das Menü und die Größe"],
        ),
        (
            "1 0 0 1 72 672 Tm [(Un p)]TJ 24 0.1 Td [(\\023)]TJ 0 -0.1 Td [(\\020xel es peque)]TJ 78 0 Td [(no)]TJ",
            ["Un píxel es pequeno", ""],
        ),
        ("1 0 0 1 72 658 Tm [(La )]TJ 18 2 Td [(\\023)]TJ 0 -2 Td [(Ecole)]TJ", ["La École", ""]),
        // The accent of the second line reaches into the first.
        (
            "1 0 0 1 72 700 Tm [(Leen la )]TJ 48 0.1 Td [(\\023)]TJ 0 -0.1 Td [(epoca primera)]TJ \
             1 0 0 1 72 690 Tm [(\\023)]TJ 0 -2 Td [(Epocas distintas y otras cosas)]TJ",
            ["Leen la época primera", "Épocas distintas y otras cosas"],
        ),
    ] {
        let pages = extract(&pdf::typeset(&format!("BT /F1 10 Tf {stream} ET"))).unwrap();
        assert_eq!(pages[0].text.trim_end(), lines.join("\n").trim_end());
    }
}

#[test]
fn empty_page_is_marked_as_scanned() {
    let pages =
        extract(&pdf::document(&["This page has enough text on it.", "", "And so does this one, the third."])).unwrap();
    assert_eq!(pages.iter().map(|p| (p.number, p.scanned)).collect::<Vec<_>>(), [(1, false), (2, true), (3, false)]);
}

#[test]
fn rejects_non_pdf_files() {
    for bytes in [&b""[..], b"# Notes\n\nPlain text.", b"PK\x03\x04 a zip"] {
        assert!(matches!(extract(bytes), Err(ExtractError::NotAPdf)));
    }
}

#[test]
fn pdf_with_only_a_header_is_reported_as_damaged() {
    let error = extract(b"%PDF-1.7\nand then the disk was full").unwrap_err();
    assert!(matches!(error, ExtractError::Damaged { .. }), "{error:?}");
}

#[test]
fn truncated_pdf_gives_pages_or_error() {
    let whole = pdf::document(&["The first page of the document", "The second page of the document"]);
    for length in (0..whole.len()).step_by(97) {
        if let Ok(pages) = extract(&whole[..length]) {
            assert!(!pages.is_empty(), "an empty success at {length} bytes");
        }
    }
}

#[test]
fn reports_password_protected_pdf() {
    let error = extract(&pdf::protected()).unwrap_err();
    assert!(matches!(error, ExtractError::Encrypted), "{error:?}");
}

#[test]
fn distinguishes_missing_file_from_missing_helper() {
    let missing = Path::new("/nonexistent/lectern");
    let error = extract_pages(Path::new(HELPER), missing, &Limits::default()).unwrap_err();
    assert!(matches!(&error, ExtractError::Unreadable { path, .. } if path == missing), "{error:?}");
    let error = extract_pages(missing, temp_file(b"").path(), &Limits::default()).unwrap_err();
    assert!(matches!(&error, ExtractError::HelperMissing { path, .. } if path == missing), "{error:?}");
}

#[test]
#[ignore = "slow"]
fn survives_decompression_bomb() {
    let limits = Limits { address_space_bytes: 256 << 20, cpu_seconds: 20, ..Limits::default() };
    let started = Instant::now();
    // The helper may hit its memory or time limit, or the parser may give up on the page. Either way the call must
    // return promptly.
    if let Ok(pages) = extract_pages(Path::new(HELPER), &fixture("inflates-to-1.5-GiB.pdf"), &limits) {
        assert!(pages.iter().all(|p| p.scanned), "{pages:?}");
    }
    assert!(started.elapsed() < TIMEOUT);
}

#[test]
#[ignore = "slow"]
fn survives_deeply_nested_pdf() {
    if let Ok(pages) = extract(&pdf::nested(2_000_000)) {
        assert_eq!(pages.len(), 1);
    }
}

#[test]
fn reports_exceeded_memory_limit() {
    // The text is one line, because lines below the page are dropped and take no memory.
    let file = temp_file(&pdf::document(&[&"a line of text on a page that is long ".repeat(400_000)]));
    let limits = Limits { address_space_bytes: 150 << 20, ..Limits::default() };
    let error = extract_pages(Path::new(HELPER), file.path(), &limits).unwrap_err();
    assert!(matches!(error, ExtractError::TooLarge { .. }), "{error:?}");
}

#[test]
fn reports_exceeded_cpu_limit() {
    let file = temp_file(&pdf::document(&[&"a line of text on a page that is long\n".repeat(400_000)]));
    let limits = Limits { cpu_seconds: 1, ..Limits::default() };
    let error = extract_pages(Path::new(HELPER), file.path(), &limits).unwrap_err();
    assert!(matches!(error, ExtractError::TimedOut { .. }), "{error:?}");
}

#[test]
fn reports_exceeded_output_limit() {
    let file = temp_file(&pdf::document(&[&"a line of text\n".repeat(50)]));
    let limits = Limits { max_output_bytes: 100, ..Limits::default() };
    let error = extract_pages(Path::new(HELPER), file.path(), &limits).unwrap_err();
    assert!(matches!(error, ExtractError::TooLarge { .. }), "{error:?}");
}

#[test]
fn kills_hanging_helper() {
    let limits = Limits { wall: Duration::from_millis(200), ..Limits::default() };
    let error = extract_with_script("hangs.sh", &limits).unwrap_err();
    assert!(matches!(error, ExtractError::TimedOut { after } if after >= limits.wall), "{error:?}");
}

#[test]
fn stops_helper_that_floods_output() {
    let limits = Limits { max_output_bytes: 1 << 20, ..Limits::default() };
    let error = extract_with_script("floods.sh", &limits).unwrap_err();
    assert!(matches!(error, ExtractError::TooLarge { .. }), "{error:?}");
}

/// If the helper stops early, the pages received so far must not be mistaken for a complete document.
#[test]
fn incomplete_helper_output_is_an_error() {
    for name in ["crashes.sh", "stops.sh"] {
        let error = extract_with_script(name, &Limits::default()).unwrap_err();
        assert!(matches!(error, ExtractError::Damaged { .. }), "{name}: {error:?}");
    }
}

/// One script keeps running after its output is complete. The other floods standard error.
#[test]
fn accepts_complete_output_from_misbehaving_helper() {
    for name in ["lingers.sh", "chatters.sh"] {
        assert_eq!(extract_with_script(name, &Limits::default()).unwrap().len(), 1, "{name}");
    }
}

#[test]
fn command_line_prints_pages_and_errors() {
    let good = temp_file(&pdf::document(&["The one page of this document"]));
    let output = run_helper(&[good.path().to_str().unwrap()]);
    assert!(output.status.success());
    assert_eq!(String::from_utf8(output.stdout).unwrap().trim_end(), "The one page of this document");

    let bad = temp_file(b"no PDF");
    let output = run_helper(&[bad.path().to_str().unwrap()]);
    assert_eq!(output.status.code(), Some(1));
    assert!(String::from_utf8(output.stderr).unwrap().contains("not a PDF"));

    let output = run_helper(&["--json", bad.path().to_str().unwrap()]);
    assert_eq!(
        String::from_utf8(output.stdout).unwrap(),
        "{\"failed\":{\"kind\":\"not_a_pdf\",\"detail\":\"no PDF header\"}}\n"
    );

    let output = run_helper(&["--help"]);
    assert!(String::from_utf8(output.stdout).unwrap().contains("form feed"));
    assert_eq!(run_helper(&[]).status.code(), Some(2));
}

#[test]
fn extracts_sample_course_notes() {
    let materials = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../data/sample-course/materials");
    for (name, opening, closing) in [
        ("01-values-and-names.pdf", "Values and names", "First guess, then ask Python."),
        ("02-decisions-and-loops.pdf", "Decisions and loops", "if the innermost block contains one print?"),
        ("03-functions-and-lists.pdf", "Functions and lists", "What happens if it is broken?"),
    ] {
        let pages = extract_pages(Path::new(HELPER), &materials.join(name), &Limits::default()).unwrap();
        assert!(pages.len() >= 4 && pages.iter().all(|page| !page.scanned), "{name}");
        // Collapse whitespace, because the line breaks depend on the typesetting.
        let normalized = |page: &Page| page.text.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(normalized(&pages[0]).contains(opening), "{name}: {}", pages[0].text);
        let last = pages.last().unwrap();
        assert!(normalized(last).contains(closing), "{name}: {}", last.text);

        // A page with much inline code must not be mistaken for two columns, which would tear its sentences apart.
        let letters = |text: &str| text.replace(|c: char| !c.is_ascii_alphabetic(), "");
        let lines = pages.iter().flat_map(|page| page.text.lines());
        let text: String = lines.filter(|line| !line.replace('⋅', "·").contains("CS 101 ·")).map(letters).collect();
        let source = std::fs::read_to_string(materials.join("../src").join(name).with_extension("md")).unwrap();
        for paragraph in source.lines() {
            assert!(text.contains(&letters(paragraph)), "{name}: {paragraph}");
        }
    }
}
