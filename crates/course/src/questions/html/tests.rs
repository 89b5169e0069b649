use proptest::prelude::*;

use super::*;

fn read(text: &str, format: Format) -> (String, Vec<Missing>) {
    let mut missing = Vec::new();
    (to_markdown(text, format, &mut missing), missing)
}

fn html(text: &str) -> String {
    read(text, Format::Html).0
}

#[test]
fn converts_paragraphs_lists_and_emphasis() {
    for (text, markdown) in [
        (
            "<p>Which are <em>even</em>?</p>\n<p>All <strong>of</strong> them.</p>",
            "Which are *even*?\n\nAll **of** them.",
        ),
        ("a<br/>b &lt; c &amp;&nbsp;d &unknown; &#955;", "a\nb < c & d &unknown; λ"),
        ("<ul><li>x</li><li><code>y</code></li></ul>", "- x\n- `y`"),
        ("<ol start=3><li>x<ul><li>y</li></ul><li>z</ol>", "3. x\n   - y\n4. z"),
        ("<ol type='a'><li>x</li><li>y</li></ol>", "a. x\nb. y"),
        ("<h4>The harbour</h4><div>One</div><div>Two</div>", "**The harbour**\n\nOne\n\nTwo"),
        ("the<b> second </b>word", "the **second** word"),
        ("<span style=\"text-decoration: underline;\">this</span> word", "_this_ word"),
        ("<blockquote><p>a</p><p>b</p></blockquote>", "> a\n>\n> b"),
        ("one\n   two", "one two"),
        ("for i in x:<br>&nbsp; &nbsp; print(i)", "for i in x:\n    print(i)"),
        (
            "<a href='https://example.org'>there</a>, <a href='https://example.org'>https://example.org</a>",
            "[there](https://example.org), https://example.org",
        ),
        ("<style>p { color: red }</style><script>if (a < b) run()</script><p>x</p><!-- no -->", "x"),
        ("<p>one<p>two", "one\n\ntwo"),
        ("", ""),
        ("<p>&nbsp;</p><div></div>", ""),
    ] {
        assert_eq!(html(text), markdown, "{text}");
    }
}

#[test]
fn decodes_named_entities() {
    let text = "&ldquo;It doesn&rsquo;t end&rdquo; &ndash; why&hellip; &larr; &Eacute; &alpha;&sup2; &frac12; &zwj;";
    assert_eq!(html(text).trim_end(), "“It doesn’t end” – why… ← É α² ½ \u{200d}");
    assert_eq!(decode_entity("rsquo").as_deref(), Some("’"));
    assert_eq!(decode_entity("nothing"), None);
}

#[test]
fn keeps_line_breaks_but_removes_markup_in_code() {
    for (text, markdown) in [
        ("<pre><code>x = 3\nif x:\n    print(x)\n</code></pre>", "```\nx = 3\nif x:\n    print(x)\n```"),
        ("<pre>\nx = 1<br>print(`x`)</pre>", "```\nx = 1\nprint(`x`)\n```"),
        ("<div class=highlight><pre><span></span><b>x</b> = 1\n\n\ny</pre></div>", "```\nx = 1\n\n\ny\n```"),
        ("<p>Run <code>a<br>b</code></p>", "Run\n```\na\nb\n```"),
        ("<code>a`b</code>", "`` a`b ``"),
        ("<pre>```\na</pre>", "````\n```\na\n````"),
        ("<li><pre>a\nb</pre></li>", "```\na\nb\n```"),
    ] {
        assert_eq!(html(text), markdown, "{text}");
    }
}

#[test]
fn converts_superscripts_and_formulas() {
    for (text, markdown) in [
        ("e<sup>x</sup>y e<sup>xy</sup> e<sup>x</sup>.", "e^x y e^(xy) e^x."),
        ("2<sup>10</sup> H<sub>2</sub>O x<sup>n+k</sup> 1<sup>st</sup>", "2¹⁰ H₂O x^(n+k) 1st"),
        ("How long is <img alt='x' data-equation-content=\"\\pi\">?", "How long is $\\pi$?"),
        ("<img class=equation_image alt='LaTeX: x^2' src='/equation_images/x%255E2'>", "$x^2$"),
        ("<img src='https://a.example/equation_images/%255Cpi?scale=1'>", "$\\pi$"),
        ("<math><mfrac><mrow><mi>a</mi><mo>+</mo><mi>b</mi></mrow><mn>2</mn></mfrac></math>", "(a + b)/2"),
        ("<math><msup><mi>x</mi><mn>2</mn></msup><mo>=</mo><msqrt><mi>y</mi></msqrt></math>", "x² = √(y)"),
        (
            "<math><semantics><mi>x</mi><annotation encoding='application/x-tex'>\\frac{1}{x}</annotation></semantics></math>",
            "$\\frac{1}{x}$",
        ),
    ] {
        assert_eq!(html(text), markdown, "{text}");
    }
}

#[test]
fn aligns_tables_and_flattens_layout_tables() {
    for (text, markdown) in [
        (
            "<table><caption>T</caption><thead><tr><th>n</th><th>name</th></tr></thead><tbody><tr><td>1</td><td>a|b</td></tr></tbody></table>",
            "T\n\n| n   | name |\n| --- | ---- |\n| 1   | a\\|b |",
        ),
        ("<table><tr><td colspan=2>a<tr><td><p>b</p><td>c</table>", "| a   |     |\n| --- | --- |\n| b   | c   |"),
        ("<table><tr><td><p>one</p></td></tr><tr><td>two</td></tr></table>", "one\n\ntwo"),
        ("<table><tr><td><pre>a\nb</pre></td><td>c</td></tr></table>", "```\na\nb\n```\n\nc"),
    ] {
        assert_eq!(html(text), markdown, "{text}");
    }
}

#[test]
fn reports_media_and_inserts_placeholders() {
    let missing = |kind, source: &str| Missing { kind, source: source.into() };
    for (text, markdown, expected_missing) in [
        (
            "Colour? <img src=\"$IMS-CC-FILEBASE$/Uploaded%20Media/IMG%20(2).png?canvas_download=1\" alt=\"\">",
            "Colour? [picture: IMG (2).png]",
            missing("picture", "Uploaded Media/IMG (2).png"),
        ),
        ("<img src='@@PLUGINFILE@@/a.png' alt='A graph'>", "[picture: A graph]", missing("picture", "a.png")),
        ("<img src='data:image/png;base64,iVBORw0KGgo='>", "[picture]", missing("picture", "")),
        (
            "<img src='https://example.org/a b.png'>",
            "[picture: a b.png](https://example.org/a%20b.png)",
            missing("picture", "https://example.org/a b.png"),
        ),
        ("<a href='$IMS-CC-FILEBASE$/notes.pdf'>Notes</a>", "Notes", missing("file", "notes.pdf")),
        ("<video><source src='a.mp4'></video>", "[video: a.mp4]", missing("video", "a.mp4")),
    ] {
        assert_eq!(read(text, Format::Html), (markdown.to_owned(), vec![expected_missing]), "{text}");
    }
}

#[test]
fn auto_format_converts_only_real_html() {
    for (text, markdown) in [
        ("What does <i>hello</i> mean?", "What does *hello* mean?"),
        ("Is a < b && b > c?", "Is a < b && b > c?"),
        ("vector<int> v;\n  #include <stdio.h>", "vector<int> v;\n  #include <stdio.h>"),
        ("<b>Look:</b>\nif a<b:\n    c", "**Look:** if a<b:\n    c"),
        ("don&rsquo;t", "don’t"),
        ("<br>", "<br>"),
        ("<title>", "<title>"),
    ] {
        assert_eq!(read(text, Format::Auto), (markdown.to_owned(), Vec::new()), "{text}");
    }
    assert_eq!(read(" <i>a</i> ", Format::Plain).0, "<i>a</i>");
}

proptest! {
    #[test]
    fn conversion_never_panics(text in "\\PC*", tags in "(</?(p|b|li|ul|td|tr|table|pre|code|sup|img|a)( src=x)?>|[a <>&;\\n]){0,60}") {
        for text in [&text, &tags] {
            let _ = (read(text, Format::Html), read(text, Format::Auto));
        }
    }

    #[test]
    fn text_without_markup_is_preserved(text in "[a-z0-9 .,?!()+*/=-]{1,80}") {
        prop_assert_eq!(read(&text, Format::Auto).0, text.trim());
        let line = text.split_whitespace().collect::<Vec<_>>().join(" ");
        prop_assert_eq!(html(&text), line);
    }
}

#[test]
fn large_table_is_not_padded() {
    let source =
        format!("<table><tr><td>{}{}{}</table>", "w".repeat(2_000), "<td>a".repeat(200), "<tr><td>b".repeat(500));
    let markdown = html(&source);
    assert!(markdown.len() < source.len() && markdown.ends_with("\n| b |"), "{} bytes", markdown.len());
}

/// The input repeats an unclosed tag or comment many times. If the parser searched the rest of the text for the end of
/// each one, this test would take billions of steps.
#[test]
fn unclosed_tags_and_comments_are_treated_as_text() {
    for piece in ["<!--", "<![", "<a.=", "<q x="] {
        let text = piece.repeat(50_000) + " ?>";
        assert!(names::tag_offsets(&text).len() <= 1, "{piece}");
    }
    assert_eq!(fenced(&"`".repeat(200_000)).len(), 600_004);
    assert_eq!(without_base64(&"a;base64,QUJD.".repeat(100_000)), "a.".repeat(100_000));
}

#[test]
fn deep_nesting_does_not_overflow_the_stack() {
    for tag in ["div", "b", "blockquote", "ul", "table"] {
        let source = format!("kept{}{}", format!("<{tag}>").repeat(20_000), format!("</{tag}>").repeat(20_000));
        assert!(html(&source).starts_with("kept"), "{tag}");
    }
    assert_eq!(html(&("<div>".repeat(20_000) + "deep")), "deep");
}
