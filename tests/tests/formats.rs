//! Tests support for spreadsheet files, Word documents and other systems' gradebooks, using the real programs.

use lectern_client::Reason;
use std::fs;

use lectern_tests::{Class, wait};

use crate::submitted_work::zip_archive;

const RUBRIC: &str = r#"
criterion = [{ key = "q1", title = "Herons", points = "10" }, { key = "q2", title = "Otters", points = "15" }]
"#;
const DOCX: [(&str, &str); 3] = [
    (
        "[Content_Types].xml",
        r#"<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types"><Override PartName="/word/document.xml" ContentType="application/vnd.openxmlformats-officedocument.wordprocessingml.document.main+xml"/></Types>"#,
    ),
    (
        "_rels/.rels",
        r#"<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships"><Relationship Id="r1" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/officeDocument" Target="word/document.xml"/></Relationships>"#,
    ),
    (
        "word/document.xml",
        r#"<w:document xmlns:w="http://schemas.openxmlformats.org/wordprocessingml/2006/main"><w:body><w:p><w:r><w:t>Axolotls regrow limbs.</w:t></w:r></w:p></w:body></w:document>"#,
    ),
];

#[test]
fn imported_rubric_scores_are_exported_to_canvas() {
    let class = Class::shared();
    let run = |arguments: &[&str]| class.instructor.run(arguments).json();
    class.assignment("by-criterion", &["--points", "25"]);
    run(&["rubric", "set", "cs101/by-criterion", &class.file("by-criterion/rubric.toml", RUBRIC)]);
    let scores = class.file("by-criterion/scores.csv", "student,q1,Otters\nada,7,12\n");
    assert_eq!(run(&["grade", "import", "cs101/by-criterion", &scores])["changed"], 2);

    let workbook = class.file("by-criterion/scores.xlsx", "");
    run(&["grade", "export", "cs101/by-criterion", "--output", &workbook, "--force"]);
    assert!(fs::read(&workbook).expect("the output file is readable").starts_with(b"PK"));
    assert_eq!(run(&["grade", "import", "cs101/by-criterion", &workbook])["unchanged"], 2);

    let head = "Student,ID,SIS Login ID,Section,by-criterion (731)\nPoints Possible,,,,25.00\n";
    let canvas = class.file("by-criterion/canvas.csv", format!("{head}Ada,9001,ada,A,\n"));
    run(&["gradebook", "export", "cs101", "--like", &canvas, "--unposted", "--output", &canvas, "--force"]);
    assert_eq!(fs::read_to_string(&canvas).expect("the output file is readable"), format!("{head}Ada,9001,ada,A,19\n"));
}

#[test]
fn export_for_moodle_names_and_caps_a_bonus() {
    let class = Class::shared();
    let run = |arguments: &[&str]| class.instructor.run(arguments).json();
    class.assignment("with-bonus", &["--points", "10", "--post-manually", "true"]);
    run(&["grade", "set", "cs101/with-bonus", "ada", "11"]);
    let like = class.file("with-bonus/moodle.csv", "Vorname,Anmeldename,with-bonus (Punkte)\nAda,ada,-\n");
    let upload = class.file("with-bonus/upload.csv", "");
    let export = |options: &[&str]| {
        let command = ["gradebook", "export", "cs101", "--like", &like, "--assignment", "with-bonus"];
        let report = run(&[&command[..], &["--output", &upload, "--force"], options].concat());
        let file = fs::read_to_string(&upload).expect("the output file is readable");
        (file.trim_end().rsplit(',').next().unwrap_or_default().to_owned(), report["unacceptable"].as_u64())
    };

    assert_eq!(export(&[]), ("-".to_owned(), Some(0)));
    assert_eq!(export(&["--unposted"]), ("11".to_owned(), Some(1)));
    run(&["grade", "post", "cs101/with-bonus"]);
    assert_eq!(export(&["--cap"]), ("10".to_owned(), Some(0)));
}

#[test]
fn word_document_is_readable_and_searchable() {
    let class = Class::shared();
    let file = class.file("salamanders.docx", zip_archive(&DOCX));
    class.instructor.run(&["material", "add", "cs101", &file]).ok();
    let pages = class.student.run(&["material", "read", "cs101/salamanders"]).ok().stdout;
    assert!(pages.contains("Axolotls regrow limbs."), "{pages}");
    wait::until_true("the document to be indexed", || {
        class.student.run(&["search", "axolotls"]).ok().stdout.contains("salamanders")
    });
}

#[test]
fn notebook_is_searchable_and_found_by_a_part_of_its_key() {
    let class = Class::shared();
    let notebook =
        r#"{"cells": [{"cell_type": "markdown", "source": "Narwhals have one tusk. <!-- Belugas none. -->"}]}"#;
    class.instructor.run(&["material", "add", "cs101", &class.file("arctic-whales.ipynb", notebook)]).ok();
    wait::until_true("the notebook to be indexed", || {
        class.student.run(&["search", "narwhals"]).ok().stdout.contains("arctic-whales")
    });
    assert!(!class.student.run(&["search", "belugas"]).stdout.contains("arctic-whales"));

    class.student.run(&["material", "read", "cs101/Whales"]).assert_failed(1, "cs101/arctic-whales");
}

#[test]
fn rendering_a_page_requires_read_access() {
    let class = Class::shared();
    let pdf = concat!(env!("CARGO_MANIFEST_DIR"), "/../data/sample-course/materials/01-values-and-names.pdf");
    class.instructor.run(&["material", "add", "cs101", pdf, "--slug", "drawn"]).ok();
    class.instructor.run(&["material", "add", "cs101", pdf, "--slug", "undrawn", "--release", "2099-01-01 08:00"]).ok();
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let _entered = runtime.enter();
    let student = lectern_tests::load::client(&class.student, &class.cluster.endpoints());
    let draw = |material: &str, page| {
        let (course, material) = ("cs101".into(), material.into());
        let request = lectern_client::v1::RenderPageRequest { course, material, page, max_width: 99, max_height: 0 };
        runtime.block_on(student.call(request))
    };
    assert!(draw("drawn", 2).expect("released material renders").png.starts_with(b"\x89PNG"));
    assert!(draw("drawn", 99).expect_err("page 99 is out of range").is_refused_for(Reason::UnreadableFile));
    assert!(draw("undrawn", 1).expect_err("the material is not released").is_refused_for(Reason::NotFound));
}
