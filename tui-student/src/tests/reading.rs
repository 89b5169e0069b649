//! Tests for pictures and links in the reader, the screen that displays course materials.

use lectern_frontend::features::courses::material::{MaterialPages, Materials};
use lectern_proto::v1;
use lectern_test_kit::screens::{Harness, check_picture};
use lectern_tui_kit::previews::REST_MS;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::KitWork;
use lectern_tui_kit::shared::material;
use lectern_tui_kit::shared::material::ReaderScreen;

use super::fixtures::{hw2, library};
use super::{NOW_MS, dark, docs, loaded, open, open_in, press, sample_assignment, settle};
use crate::app::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::courses::AssignmentDetails;
use crate::courses::keys::MATERIALS_SCOPE;
use crate::tests::pending;

/// Answers the pending read of a material with all of its pages.
fn answer_pages(harness: &mut Harness<Student>, texts: &[&str]) {
    let pages: Vec<v1::Page> =
        (1..).zip(texts).map(|(number, text)| v1::Page { number, text: (*text).into(), scanned: false }).collect();
    let total_pages = pages.last().map_or(0, |page| page.number);
    harness.answer_query::<MaterialPages>(Ok(v1::ReadPagesResponse { pages, total_pages, ..Default::default() }));
}

/// Opens a Markdown material whose pages are `pages`.
fn read(pages: &[&str]) -> Harness<Student> {
    read_with(pages, dark())
}

fn read_with(pages: &[&str], ctx: RenderContext) -> Harness<Student> {
    let notes = v1::Material { title: "Lecture notes".into(), ..library().materials.remove(1) };
    let mut harness = open_in(ctx, ReaderScreen::new("cs101", notes));
    answer_pages(&mut harness, pages);
    settle(&mut harness);
    harness
}

fn requested_pages(harness: &Harness<Student>) -> Vec<u32> {
    pending::<material::PictureRequest>(harness).iter().map(|request| request.page).collect()
}

#[test]
fn formula_may_cross_a_page_break() {
    read(&["$$\nn^2\n", "- 7\n$$\n"]).assert_shows("n² − 7");
}

#[test]
fn hyperlink_opens_material_at_linked_page() {
    let mut harness = read(&["See [the notes](../week2/sorting.pdf#page=2)."]);
    harness.assert_shows("See the notes.");
    press(&mut harness, "u enter");
    harness.assert_shows("page 2 of 3");
    harness.keys("esc");
    harness.assert_shows("See the notes.");
}

#[test]
fn only_web_links_reach_the_browser() {
    let mut harness = read(&["[a](file:///etc/passwd) [b](https://example.org/)"]);
    press(&mut harness, "u enter");
    harness.assert_shows("not among the materials");
    harness.keys("j enter");
    let opened: Vec<&KitWork> = harness.kit_work().collect();
    assert!(matches!(opened[..], [KitWork::Open(path)] if path.to_str() == Some("https://example.org/")));
}

#[test]
fn turning_page_loads_its_picture() {
    let mut harness = loaded(ReaderScreen::new("cs101", library().materials.remove(0)));
    harness.keys("l z");
    assert_eq!(requested_pages(&harness), [2]);
    settle(&mut harness);
    harness.assert_shows("Could not show the picture");
    harness.keys("l");
    assert_eq!(requested_pages(&harness), [3]);
    harness.keys("h esc");
    harness.assert_shows("Merge sort divides");
}

#[test]
fn long_text_shows_scroll_marker() {
    read(&[&"A paragraph.\n\n".repeat(50)]).assert_shows("▼");
}

#[test]
fn preview_loads_latest_selection_after_slow_response() {
    let mut harness = open(material::MaterialsScreen::new("cs101", &MATERIALS_SCOPE));
    harness.size = (120, 30);
    harness.answer_query::<Materials>(Ok(library()));
    for (text, keys) in [("Answer 1", "j k j"), ("Answer 2", "")] {
        harness.screen();
        harness.advance_time(REST_MS);
        harness.keys(keys);
        answer_pages(&mut harness, &[text]);
    }
    harness.assert_shows("Answer 2");
    let requested = harness.sent::<MaterialPages>();
    assert!(matches!(&requested[..], [first, second] if first != second), "{requested:?}");
}

#[test]
fn reader_screenshot_in_docs_is_current() {
    let notes = r"# Merge sort
## Cost
A list of $n = 2^k$ items is halved $k$ times, so sorting it takes at most $n \cdot k$ comparisons.
## Code
```python
def sort(items):
    if len(items) <= 1:
        return items
    half = len(items) // 2
    return merge(sort(items[:half]), sort(items[half:]))
```
The proof is in [the slides](sorting.pdf#page=2).";
    check_picture(docs(), "reader", |ctx| {
        let mut harness = read_with(&[notes], ctx);
        harness.size = (116, 22);
        harness
    });
}

#[test]
fn refresh_keeps_the_place_in_the_instructions() {
    let mut assignment = hw2();
    assignment.settings.as_mut().unwrap().description = format!("Start here.\n\n{}", "More.\n\n".repeat(90));
    let answer = |harness: &mut Harness<Student>| {
        harness.answer_query::<AssignmentDetails>(Ok((assignment.clone(), NOW_MS)));
    };
    let mut harness = open(AssignmentScreen::new(sample_assignment()));
    answer(&mut harness);
    harness.assert_shows("Start here.");
    harness.keys("G ctrl-r");
    answer(&mut harness);
    harness.assert_hides("Start here.");
}
