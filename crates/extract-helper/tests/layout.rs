//! Tests how the real `lectern-extract` program reads formulas and pictures from PDFs, and renders pages as images.
//!
//! The test pages use the Courier font, so a glyph of size 10 is 6 points wide.

use std::path::Path;

use lectern_documents::extract::{ExtractError, Limits, Page, PageImage, extract_pages, render_page};

use crate::extract::{HELPER, temp_file};
use crate::pdf;

/// Returns the PDF operators that draw `text` in font size `size`. The text starts at `x`, and lies `rise` points above
/// the first line's baseline.
fn text(x: f32, rise: f32, size: u8, text: &str) -> String {
    format!("BT /F1 {size} Tf {x} {} Td ({text}) Tj ET ", 700.0 + rise)
}

fn bar(x: f32, rise: f32, width: f32) -> String {
    format!("{x} {} {width} 0.4 re f ", 699.8 + rise)
}

fn read(operators: &[String]) -> Page {
    let file = temp_file(&pdf::typeset(&operators.concat()));
    extract_pages(Path::new(HELPER), file.path(), &Limits::default()).unwrap().remove(0)
}

fn draw(bytes: &[u8], page: u32) -> Result<Vec<u8>, ExtractError> {
    let wanted = PageImage { page, max_width: 119, max_height: 400 };
    render_page(Path::new(HELPER), temp_file(bytes).path(), wanted, &Limits::default())
}

#[test]
fn keeps_subscripts_and_superscripts() {
    let power = [text(72.0, 0.0, 10, "It has 2"), text(120.0, 3.6, 7, "8"), text(131.0, 0.0, 10, "values")];
    assert_eq!(read(&power).text, "It has 2⁸ values");
    let both = [text(72.0, 0.0, 10, "x"), text(78.0, 3.6, 7, "Q+1"), text(78.0, -2.5, 7, "1")];
    assert_eq!(read(&both).text, "x₁^(Q+1)");
}

#[test]
fn fraction_is_extracted_with_a_slash() {
    let page =
        [text(72.0, 0.0, 10, "y ="), text(96.0, 6.8, 10, "a+b"), bar(96.0, 2.5, 18.0), text(102.0, -6.9, 10, "2")];
    assert_eq!(read(&page).text, "y = (a+b)/2");
}

#[test]
fn underline_is_not_a_fraction() {
    let page = [text(72.0, 0.0, 10, "Total"), bar(72.0, -1.2, 30.0), text(84.0, -12.0, 10, "7")];
    let with_power = [page.concat(), text(72.0, -24.0, 10, "x"), text(78.0, -20.4, 7, "2")];
    assert_eq!(read(&with_power).text, "Total\n7\nx²");
}

#[test]
fn unreadable_formula_is_replaced_entirely() {
    let page = [
        text(72.0, 0.0, 10, "Then A = ["),
        text(132.0, 6.0, 10, "1 2"),
        text(132.0, -6.0, 10, "3 4"),
        text(150.0, 0.0, 10, "] + B holds"),
    ];
    assert_eq!(read(&page).text, "Then ⟦formula⟧ holds");
}

#[test]
fn picture_becomes_placeholder_at_its_position() {
    let image = "q 90 0 0 60 72 620 cm BI /W 3 /H 2 /BPC 8 /CS /G /F /AHx ID 00ff00ff00ff> EI Q ";
    for picture in [image, "72 620 m 120 620 150 640 160 680 c S "] {
        let page = read(&[text(72.0, 0.0, 10, "Growth"), picture.into(), text(72.0, -100.0, 10, "Figure 1")]);
        assert_eq!(page.text.split_whitespace().collect::<Vec<_>>(), ["Growth", "⟦picture⟧", "Figure", "1"]);
        assert!(!page.scanned && read(&[picture.into()]).scanned);
    }
}

/// Returns the lines of a page that have text.
fn lines(operators: &[String]) -> Vec<String> {
    read(operators).text.lines().filter(|line| !line.is_empty()).map(str::to_owned).collect()
}

/// Each of these rows is 132 points wide.
const LEFT: [&str; 4] =
    ["A loop ends as soon as", "It restarts as soon as", "It never runs if there", "It runs forever unless"];
const RIGHT: [&str; 4] =
    ["it reaches the word break.", "it reaches a continue.", "is nothing to loop over.", "its condition changes."];

/// Draws each row of `LEFT` and then of `RIGHT`, with `gap` points between them.
fn rows(gap: f32) -> Vec<String> {
    let row = |at: u8| {
        let rise = -12.0 * f32::from(at);
        [text(72.0, rise, 10, LEFT[usize::from(at)]), text(204.0 + gap, rise, 10, RIGHT[usize::from(at)])]
    };
    (0..4).flat_map(row).collect()
}

#[test]
fn one_column_keeps_its_sentences() {
    let sentences: Vec<String> = LEFT.iter().zip(RIGHT).map(|(left, right)| format!("{left} {right}")).collect();
    for order in [[0, 1, 2, 3, 4, 5, 6, 7], [1, 0, 3, 2, 5, 4, 7, 6]] {
        assert_eq!(lines(&order.map(|at: usize| rows(6.0).remove(at))), sentences, "{order:?}");
    }
}

#[test]
fn two_columns_stay_apart_in_any_drawing_order() {
    for order in [[0, 1, 2, 3, 4, 5, 6, 7], [0, 2, 4, 6, 1, 3, 5, 7], [1, 3, 5, 7, 0, 2, 4, 6]] {
        assert_eq!(lines(&order.map(|at: usize| rows(10.0).remove(at))), [LEFT, RIGHT].concat(), "{order:?}");
    }
}

#[test]
fn table_keeps_its_rows() {
    let row =
        |at: u8| text(72.0, -12.0 * f32::from(at), 10, "break") + &text(204.0, -12.0 * f32::from(at), 10, RIGHT[0]);
    assert_eq!(lines(&[0, 1, 2, 3].map(row)), ["break it reaches the word break."; 4]);
}

#[test]
fn title_comes_first_even_if_drawn_last() {
    assert_eq!(
        lines(&[text(72.0, -40.0, 10, "They repeat."), text(72.0, 0.0, 20, "Loops")]),
        ["Loops", "They repeat."]
    );
}

#[test]
fn overprinted_text_is_read_once() {
    assert_eq!(read(&[text(72.0, 0.0, 10, "All loops"), text(72.3, 0.0, 10, "All loops")]).text, "All loops");
}

#[test]
fn sideways_page_is_turned() {
    let page = ["0 1 -1 0 800 0 cm ".into(), text(72.0, 0.0, 10, "It has 2"), text(120.0, 3.6, 7, "8")];
    assert_eq!(read(&page).text, "It has 2⁸");
}

#[test]
fn line_that_runs_off_the_page_keeps_its_end() {
    assert_eq!(read(&[text(560.0, 0.0, 10, "run"), text(582.0, 0.0, 10, "./configure")]).text, "run ./configure");
}

#[test]
fn pdf_pages_and_pictures_are_rendered_as_png() {
    let document = pdf::typeset("1 0 0 rg 0 421 595 421 re f");
    let png = draw(&document, 1).unwrap();
    let page = image::load_from_memory(&png).unwrap().into_rgb8();
    assert_eq!((page.get_pixel(50, 10).0, page.get_pixel(50, 150).0), ([255, 0, 0], [255, 255, 255]));
    assert_eq!(image::load_from_memory(&draw(&png, 1).unwrap()).unwrap().into_rgb8(), page);
    assert!(matches!(draw(&document, 2), Err(ExtractError::NoSuchPage { pages: 1 })));
    assert!(matches!(draw(&png[..png.len() / 2], 1), Err(ExtractError::Damaged { .. })));
    assert!(matches!(draw(b"<svg/>", 1), Err(ExtractError::Damaged { .. })));
}
