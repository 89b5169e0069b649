use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Color;

use super::*;
use crate::action::{BACK, BOTTOM, DOWN, FIND, NEXT_MATCH, PAGE_DOWN, PAGE_UP, PREVIOUS_MATCH, TOP, UP};
use crate::graphics::Graphics;
use crate::render_context::Canvas;
use crate::testkit::{draw, render};
use crate::theme::ThemeName;
use crate::widgets::Part as _;
use crate::widgets::picture::Framing;
use crate::widgets::picture::tests::flag;
use crate::widgets::testing::{dark, mono, press};

const SAMPLE: &str = "\
# Consensus

A *log* that is **replicated** is the same on all nodes; `commit` says how far, ~~never~~ always. See
[the paper](https://raft.github.io/raft.pdf) or <https://raft.github.io>.

## What a leader does

1. It takes requests, one after the other, and appends each of them to its own log before anybody else hears of it.
2. It sends them:
   - to each follower,
   - again, *until* they are there.
10. It commits.

- [x] read chapter 5
- [ ] hand in hw1

> A quote goes on over more than one line when there is no room for it on one.
>
> > And another one in it.

```rust
fn main() {
    println!(\"a line of code that is a good deal longer than the screen it is shown on, to see where it breaks\");
}
```

| node | role | lag in entries | remark |
|:-----|:----:|---------------:|--------|
| n1   | leader | 0 | takes all writes |
| n2   | follower | 12 | a follower that is a little behind the leader and has a long remark |

---

![the states of a node](states.png) and a note[^1].

[^1]: Three states.
";

fn text_lines(markdown: &str, width: u16, plain: bool) -> Vec<String> {
    lines(markdown, width, &RenderContext::new(ThemeName::Mono, plain)).iter().map(ToString::to_string).collect()
}

fn render_view(view: &MarkdownView, width: u16, height: u16, ctx: &RenderContext) -> String {
    render(width, height, ctx, |area, canvas| view.view(area, canvas, true))
}

#[test]
fn list_items_have_a_hanging_indent() {
    let markdown = "1. one two three\n   - four five six\n2. seven\n\n   eight\n9. nine\n10. ten";
    assert_eq!(
        text_lines(markdown, 12, false),
        [
            "1. one two",
            "   three",
            "   • four",
            "     five",
            "     six",
            "",
            "2. seven",
            "",
            "   eight",
            "",
            "3. nine",
            "",
            "4. ten"
        ]
    );
    assert_eq!(text_lines("- a\n- b\n  - c\n\ntext", 20, true), ["- a", "- b", "  - c", "", "text"]);
    assert_eq!(text_lines("- \n- b", 20, true), ["- ", "- b"]);
}

#[test]
fn quote_bar_is_on_every_row() {
    assert_eq!(
        text_lines("before\n\n> one two\n>\n> three\n>\n> > four\n\nafter", 8, false),
        ["before", "", "│ one", "│ two", "│ ", "│ three", "│ ", "│ │ four", "", "after"]
    );
    assert_eq!(text_lines("> one", 8, true), ["> one"]);
}

#[test]
fn url_is_shown_unless_it_equals_the_link_text() {
    assert_eq!(text_lines("[a](https://x.y)", 40, false), ["a <https://x.y>"]);
    assert_eq!(text_lines("<https://x.y> [b]() <a@b.c>", 40, false), ["https://x.y b a@b.c"]);
}

#[test]
fn renders_images_and_html_as_text() {
    assert_eq!(text_lines("![a cat](https://x.y/cat.png)", 60, false), ["[picture: a cat <https://x.y/cat.png>]"]);
    assert_eq!(text_lines("a ![*b* c](d.png) ![](e.png)", 60, false), ["a [picture: b c <d.png>] [picture <e.png>]"]);
    let folded = "<details><summary>If I am ill?</summary>\n\nWrite **soon**.\n\n</details>\n\nLast";
    assert_eq!(text_lines(folded, 40, false), ["If I am ill?", "", "Write soon.", "", "Last"]);
    assert_eq!(text_lines("a <b>b</b><br>c Vec<T>", 40, false), ["a b", "c Vec<T>"]);
}

#[test]
fn wrapped_lines_in_code_block_are_marked() {
    assert_eq!(text_lines("```\nif  a {\n\n    b1234567\n```", 12, false), ["  if  a {", "  ", "      b12345", "↳ 67"]);
    assert_eq!(text_lines("    x\n\ty", 12, true), ["  x", "  y"]);
}

#[test]
fn table_layout_adapts_to_width() {
    let table = "| n | what it is |\n|--:|:--:|\n| 1 | a leader of all |\n| 12 | *x* |";
    assert_eq!(
        text_lines(table, 40, false).iter().map(|row| row.trim_end()).collect::<Vec<_>>(),
        [" n    what it is", "──  ───────────────", " 1  a leader of all", "12         x"]
    );
    assert_eq!(
        text_lines(table, 14, false).iter().map(|row| row.trim_end()).collect::<Vec<_>>(),
        [" n  what it is", "──  ──────────", " 1   a leader", "      of all", "12      x"]
    );
    assert_eq!(
        text_lines(table, 9, false),
        ["n: 1", "what it i", "  a", "  leader", "  of all", "", "n: 12", "what it i", "  x"]
    );
    assert_eq!(text_lines(table, 40, true), ["n: 1", "what it is: a leader of all", "", "n: 12", "what it is: x"]);
}

#[test]
fn strips_control_characters() {
    let hostile = "# a\u{1b}[2J\n\n`b\u{202e}`\n\n```\nc\u{7}\n```\n\n[d\u{9b}](e\u{1b})\n\n<b\u{1b}>";
    for line in text_lines(hostile, 40, false) {
        assert_eq!(text::clean(&line), line);
    }
}

#[test]
fn search_finds_wrapped_text_in_table_cell() {
    let mut view = MarkdownView::new(SAMPLE);
    view.act(&FIND);
    view.paste("LITTLE BEHIND the leader");
    assert!(render_view(&view, 60, 14, &dark()).contains("1 of 1"));
    press(&mut view, "ctrl-u");
    view.paste("node");
    assert!(render_view(&view, 60, 14, &dark()).contains("1 of 3"));
    press(&mut view, "enter");
    view.act(&NEXT_MATCH);
    let screen = render_view(&view, 60, 14, &dark());
    assert!(screen.contains("2 of 3") && screen.contains("lag in"), "{screen}");
    view.act(&BACK);
    view.act(&TOP);
    assert!(render_view(&view, 60, 14, &dark()).starts_with("Consensus"));
}

#[test]
fn scrolling_stops_at_last_row() {
    let mut view = MarkdownView::new(SAMPLE);
    render_view(&view, 80, 10, &dark());
    view.act(&BOTTOM);
    let bottom = render_view(&view, 80, 10, &dark());
    assert_eq!(bottom.lines().nth(9), Some("[1] Three states."), "{bottom}");
    view.act(&DOWN);
    assert_eq!(render_view(&view, 80, 10, &dark()), bottom);
    assert!(render_view(&view, 80, 100, &dark()).starts_with("Consensus"), "text that fits doesn't scroll");
}

#[test]
fn long_document_is_laid_out_lazily() {
    let mut view = MarkdownView::new(&SAMPLE.repeat(800));
    render_view(&view, 80, 24, &dark());
    view.act(&BOTTOM);
    render_view(&view, 80, 24, &dark());
    assert!(view.reading.laid_out_count() < 60);
}

#[test]
fn markdown_matches_snapshots() {
    let mut view = MarkdownView::new(SAMPLE);
    insta::assert_snapshot!("markdown_80x24", render_view(&view, 80, 24, &dark()));
    insta::assert_snapshot!("markdown_40x12", render_view(&view, 40, 12, &dark()));
    view.act(&FIND);
    view.paste("leader");
    insta::assert_snapshot!("markdown_whole_80x60", render_view(&view, 80, 60, &dark()));
    insta::assert_snapshot!("markdown_plain", render_view(&view, 60, 60, &RenderContext::new(ThemeName::Mono, true)));
}

proptest::proptest! {
    #[test]
    fn any_document_fits_any_width(markdown in "[-#>*_`|~a-c漢 :1.\\[\\]()<!\n\t]{0,120}", width in 0_u16..60, plain: bool) {
        for line in lines(&markdown, width, &RenderContext::new(ThemeName::Dark, plain)) {
            proptest::prop_assert!(line.width() <= usize::from(width.max(2)), "{line:?}");
        }
    }

    #[test]
    fn random_input_never_panics(
        steps in proptest::collection::vec(0_usize..13, 0..30),
        width in 0_u16..300,
        height in 0_u16..100,
    ) {
        let mut view = MarkdownView::new(SAMPLE);
        for (at, step) in steps.into_iter().enumerate() {
            match step {
                0 => view.paste("an"),
                1 => drop(press(&mut view, "backspace")),
                2 => drop(press(&mut view, "enter")),
                3 => view.set(if at % 2 == 0 { "" } else { SAMPLE }),
                other => {
                    let actions = [DOWN, UP, PAGE_DOWN, PAGE_UP, BOTTOM, TOP, FIND, NEXT_MATCH, PREVIOUS_MATCH];
                    view.act(&actions[other - 4]);
                }
            }
            let (width, height) = if at % 2 == 0 { (width, height) } else { (height, width / 3) };
            draw(width, height, &RenderContext::new(ThemeName::Dark, at % 3 == 0), |area, canvas| view.view(area, canvas, true));
        }
    }
}

#[test]
fn generated_text_keeps_line_breaks() {
    let text = "First line\nsecond **line**\n\n- an item\n- another";
    let shown: Vec<String> = generated(text, 40, &mono()).iter().map(ToString::to_string).collect();
    assert_eq!(shown, ["First line", "second line", "", "• an item", "• another"]);
    assert_eq!(text_lines(text, 40, false)[0], "First line second line");
}

#[test]
fn generated_text_keeps_code_indentation() {
    let text = "while n != 1:\n    if n % 2 == 0:\n\tn = n // 2\n\n- an item\n  goes on";
    let shown: Vec<String> = generated(text, 40, &dark()).iter().map(ToString::to_string).collect();
    assert_eq!(shown, ["while n != 1:", "    if n % 2 == 0:", "    n = n // 2", "", "• an item", "  goes on"]);
}

fn generated_lines(markdown: &str) -> Vec<String> {
    generated(markdown, 80, &dark()).iter().map(ToString::to_string).collect()
}

fn table_of(columns: usize, row: &str, rows: usize) -> String {
    format!("{}|\n{}|\n{}", "|a".repeat(columns), "|-".repeat(columns), format!("{row}\n").repeat(rows))
}

#[test]
fn huge_tables_are_drawn_as_text() {
    for (columns, rows) in [(400, 1_590), (400, 1), (90, 1_590)] {
        let lines = generated_lines(&table_of(columns, "|b", rows));
        assert!(lines.len() < rows + 30 && lines.last().unwrap() == "|b", "{columns} columns: {}", lines.len());
    }
    // The limit on cells applies to all tables of a document together, so many small tables can exceed the limit.
    assert!(table::exceeds_limits(&(table_of(50, "|b", 50) + "\n").repeat(10)));
    assert!(table::exceeds_limits(&table_of(90, "|b", 500).replace('\n', "\r")));
}

#[test]
fn long_table_does_not_fall_back_to_text() {
    let markdown = table_of(8, "|1|2|3|4|5|6|7|8|", 3_000);
    assert_eq!(generated_lines(&markdown).last().unwrap(), "1  2  3  4  5  6  7  8");
}

#[test]
fn nested_images_are_shown_as_one_placeholder() {
    let markdown = format!("{}a{}", "![".repeat(2_000), "](c)".repeat(2_000));
    assert_eq!(generated_lines(&markdown), ["[picture: a <c>]"]);
}

/// Guards against quadratic running time. If all styles were scanned again for each image, this test would take 10
/// billion steps.
#[test]
#[ignore = "slow"]
fn styles_are_kept_in_a_document_with_many_images() {
    let blocks = parse::blocks(&"*a*![*b*](c)".repeat(100_000), Style::Generated);
    assert_eq!(blocks[0].runs.len(), 200_000);
}

#[test]
fn markdown_rules_do_not_apply_in_formulas() {
    assert_eq!(text_lines("Compute $2*3*4$.", 40, false), ["Compute 2 ∗ 3 ∗ 4."]);
    assert_eq!(text_lines("$$\nn^2\n- 7n\n+ 9\n$$\nEnd", 40, false), ["    n² − 7n + 9", "End"]);
    assert_eq!(text_lines("> $$\n> a\n> = b\n> $$", 40, true), [">     a = b"]);
    assert_eq!(text_lines("| f |\n|---|\n| $|x|$ |", 40, true), ["f: |x|"]);
    assert_eq!(text_lines("```math\nx^2\n```", 40, false), ["    x²"]);
}

#[test]
fn unknown_formula_stays_as_typed() {
    assert_eq!(text_lines(r"Let $\odd{a}_1 *b* \{c\}$.", 40, false), [r"Let $\odd{a}_1 *b* \{c\}$."]);
    assert_eq!(text_lines("`$a$` costs $5 or $10", 40, false), ["$a$ costs $5 or $10"]);
}

#[test]
fn arithmetic_is_not_parsed_as_markup() {
    assert_eq!(text_lines("2*3*4, 2**3**2, *b* and 2<sup>8</sup>", 40, false), ["2*3*4, 2**3**2, b and 2⁸"]);
}

#[test]
fn colours_code_blocks() {
    let ctx = dark();
    let line = lines("```python\nwhile x:  # go\n```", 40, &ctx).remove(0);
    let style_of = |word: &str| line.spans.iter().find(|span| span.content == word).map(|span| span.style);
    assert_eq!((style_of("while"), style_of("# go")), (Some(ctx.theme.key), Some(ctx.theme.dim)));
}

fn hypertext(markdown: &str) -> MarkdownView {
    let mut view = MarkdownView::with_links();
    view.set(markdown);
    view
}

fn cells(view: &MarkdownView, width: u16, height: u16) -> Buffer {
    let ctx = RenderContext { hyperlinks: true, ..dark() };
    let area = Rect::new(0, 0, width, height);
    let mut buf = Buffer::empty(area);
    view.view(area, &mut Canvas::new(&mut buf, &ctx), true);
    buf
}

fn row_text(buf: &Buffer, y: u16) -> String {
    (0..buf.area.width).map(|x| buf[(x, y)].symbol()).collect()
}

#[test]
fn only_web_links_become_terminal_hyperlinks() {
    let buf = cells(&hypertext("- [a](https://x.y/é) [b](file:///etc) c"), 20, 1);
    assert!(buf[(2, 0)].symbol().ends_with(";https://x.y/%C3%A9\x1b\\a\x1b]8;;\x1b\\"), "{buf:?}");
    assert_eq!([3, 4, 6].map(|x| buf[(x, 0)].symbol()), [" ", "b", "c"]);
}

#[test]
fn wide_view_shows_table_of_contents() {
    let mut view =
        hypertext(&format!("# One\n\n{}\n\n## Two, too\n\n## Three\n\n{}", "word ".repeat(60), "x\n\n".repeat(9)));
    let buf = cells(&view, 200, 8);
    assert_eq!(row_text(&buf, 2).trim_end().split_at(100).1.trim(), "Two, too");
    assert!(row_text(&buf, 0).contains("Contents") && !row_text(&cells(&view, 80, 8), 0).contains("Contents"));
    assert!(view.go_to_anchor("two-too") && !view.go_to_anchor("four"));
    assert!(row_text(&cells(&view, 80, 8), 1).starts_with("Two, too"));
}

#[test]
fn excerpt_leads_to_its_paragraph() {
    let filler = "A loop repeats.\n\n".repeat(20);
    let mut view = hypertext(&format!("# Loops\n\n{filler}A **while** loop ends with `break`.\n\n{filler}"));
    let shows = |view: &MarkdownView, text: &str| (0..8).any(|y| row_text(&cells(view, 80, 8), y).contains(text));

    view.go_to_excerpt("words that are elsewhere");
    assert!(shows(&view, "Loops") && !shows(&view, "ends with"));

    view.go_to_excerpt("loop repeats. A **while** loop ends with `break`");
    assert!(shows(&view, "ends with"));
}

#[test]
fn picture_appears_below_its_placeholder() {
    let mut view = hypertext("![A flag](flag.png)\n\nAfter");
    view.set_picture("flag.png".into(), flag(16, 16, Framing::Inline, Graphics::Blocks));
    let buf = cells(&view, 40, 8);
    assert_eq!([0, 6].map(|y| row_text(&buf, y).trim_end().to_owned()), ["[picture: A flag]", "After"]);
    assert_eq!((buf[(0, 1)].bg, buf[(0, 4)].bg), (Color::Rgb(255, 0, 0), Color::Rgb(0, 0, 255)));
}

#[test]
fn html_anchors_are_links_and_targets() {
    assert_eq!(text_lines("<a name='x'></a>\n# A\nSee <a href=\"b.md\">b</a>.", 40, false), ["A", "", "See b <b.md>."]);
    assert!(hypertext("<a name='x'></a>\n# A").go_to_anchor("x"));
}

#[test]
fn backticks_stay_only_around_spaces() {
    let typed = "Use `//`, and print `Name: ` first.";
    let shown = "Use //, and print `Name: ` first.";
    assert_eq!(message(typed, 80, &dark())[0].to_string(), shown);
    assert_eq!(without_backticks(typed), shown);
    assert_eq!(without_backticks("__init__ has a*b*c and one `"), "__init__ has a*b*c and one `");
}

#[test]
fn short_inline_code_stays_on_one_line() {
    let lines = lines("The function returns `'1 d 2 h'`.", 26, &dark());
    assert_eq!(lines.iter().map(ToString::to_string).collect::<Vec<_>>(), ["The function returns", "'1 d 2 h'."]);
}
