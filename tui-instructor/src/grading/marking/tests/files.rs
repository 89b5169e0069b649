//! Tests that all files of a submission are in one scroll.

use lectern_proto::v1;
use lectern_test_kit::screens::Harness;

use super::work;
use crate::app::Instructor;
use crate::app::effects::Effect;
use crate::grading::marking::work::{Attempt, FileContent, FileText};
use crate::tests::{click_on, start_and_press};

/// Opens a submission of `a.py`, `b.png` and `c.py`. The two texts have this many lines, such as `a1` and `c2`.
fn grade_three_files(lines: usize) -> Harness<Instructor> {
    let (mut program, mut fake) = start_and_press("enter enter");
    let mut work = work(&program.last::<Attempt>(), &fake);
    let file = |name: &str| v1::FileRef { file_id: name.into(), name: name.into(), ..Default::default() };
    work.submission.files = ["a.py", "b.png", "c.py"].map(file).to_vec();
    work.submission.text.clear();

    program.keys("enter");
    program.serve_with(&mut fake, |call| {
        call.query(|_: &Attempt| work.clone());
        call.query(|query: &FileContent| match query.file.name.strip_suffix(".py") {
            Some(stem) => {
                FileText::Text((1..=lines).map(|line| format!("{stem}{line}")).collect::<Vec<_>>().join("\n"))
            }
            None => FileText::Other,
        });
    });
    program
}

/// Comments on the selected line, and returns the file and line that the request names.
fn comment(program: &mut Harness<Instructor>) -> (String, u32) {
    program.keys("m W h y esc");
    let sent = program.effects().find_map(|effect| match effect {
        Effect::LineComment { request, .. } => Some((request.file_id.clone(), request.line)),
        _ => None,
    });
    sent.expect("a comment is sent")
}

#[test]
fn short_files_are_all_on_the_screen() {
    let program = grade_three_files(3);
    for text in ["── a.py ──", "3  a3", "── b.png ──", "is not shown here", "── c.py ──", "3  c3"]
    {
        program.assert_shows(text);
    }
}

#[test]
fn line_selection_goes_on_into_the_next_text() {
    let mut program = grade_three_files(3);
    program.keys("i j j j j");
    program.assert_shows("[c.py]");
    assert_eq!(comment(&mut program), ("c.py".into(), 2));
}

#[test]
fn click_selects_a_line_of_any_file() {
    let mut program = grade_three_files(3);
    click_on(&mut program, "c3");
    assert_eq!(comment(&mut program), ("c.py".into(), 3));
}

#[test]
fn next_file_and_scrolling_change_the_current_file() {
    let mut program = grade_three_files(100);
    program.keys("v");
    program.assert_shows("[b.png]");
    program.assert_shows("Press o to open it");
    program.assert_hides("a100");

    program.keys("k k");
    program.assert_shows("[a.py]");
    program.assert_shows("a100");

    program.keys("i");
    assert_eq!(comment(&mut program), ("a.py".into(), 100));
}
