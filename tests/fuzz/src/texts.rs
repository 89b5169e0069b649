//! Fuzz targets for text that users type, that programs display, or that a language model generates.

use std::ops::Range;

use jiff::tz::TimeZone;
use lectern_base::encoding::decode;
use lectern_client::ClusterAddress;
use lectern_course::questions::{format_span, parse_span};
use lectern_documents::extract::{LINES_PER_PAGE, paginate_text, sanitise};
use lectern_documents::markdown::{Format, Pictures, is_picture, opening_headings, without_comments};
use lectern_frontend::session::args::{AssignmentRef, CourseArg, NumberedArg};
use lectern_frontend::text::dates::{parse, parse_past, parse_start};
use lectern_grading::contract::{AssignmentInfo, Outline};
use lectern_grading::decimal::Decimal;
use lectern_grading::late_rule::Rule;
use lectern_grading::results::{self, CourseRules};
use lectern_grading::{Level, Mark, Percent, Scheme, late_text, points};
use lectern_proto::fingerprint::{Fingerprint, numbers, words};
use lectern_proto::{POINT, v1};
use lectern_tui_kit::chord::Chord;
use lectern_tui_kit::code;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::theme::ThemeName;
use lectern_tui_kit::widgets::markdown;
use lectern_tutor::client::Api;
use lectern_tutor::fences::strip_invisible;
use lectern_tutor::leaks::{Guard, OpenTasks};
use lectern_tutor::release::{Release, Released};
use lectern_tutor::stream::Reader;
use lectern_tutor::task::{Task, Vocabulary, Wording};
use unicode_width::UnicodeWidthStr as _;

use crate::round_trip::{assert_display_round_trip, assert_round_trip_if_valid};

/// 2026-10-25T00:30:00Z, half an hour before daylight saving time ends in Europe.
const NOW_MS: i64 = 1_792_888_200_000;

/// Parses a date typed by a user, and checks that it round-trips.
pub(crate) fn dates(bytes: &[u8]) {
    let Ok(text) = str::from_utf8(bytes) else { return };
    let zone = TimeZone::get("Europe/Stockholm").unwrap_or(TimeZone::UTC);
    let future = [parse(text, &zone, NOW_MS), parse_start(text, &zone, NOW_MS)];
    let past = [false, true].map(|is_start| parse_past(text, &zone, NOW_MS, is_start));
    for ms in future.into_iter().chain(past).flatten() {
        let Ok(time) = jiff::Timestamp::from_millisecond(ms) else { continue };
        let again = parse(&time.to_string(), &zone, NOW_MS);
        assert_eq!(again, Ok(ms), "`{text}` is {time}");
    }
}

/// Checks round trips for values that users type: numbers, durations, grading schemes, names, keys and cluster
/// addresses.
pub(crate) fn typed(bytes: &[u8]) {
    let Ok(text) = str::from_utf8(bytes) else { return };
    assert_round_trip_if_valid(text, |text| points::parse(text).ok(), |value| points::format(*value));
    assert_round_trip_if_valid(text, |text| Percent::parse(text).ok(), ToString::to_string);
    assert_round_trip_if_valid(text, Decimal::parse, ToString::to_string);
    assert_round_trip_if_valid(text, |text| parse_span(text).ok(), |seconds| format_span(*seconds));
    assert_display_round_trip::<AssignmentRef>(text);
    assert_display_round_trip::<CourseArg>(text);
    assert_display_round_trip::<NumberedArg>(text);
    assert_display_round_trip::<Chord>(text);
    assert_display_round_trip::<ClusterAddress>(text);
    drop(lectern_frontend::session::args::duration(text));
    assert_round_trip_if_valid(text, |text| late_text::parse_duration(text).ok(), |it| late_text::format_duration(*it));
    let level = |level: &Level| format!("{}={}", level.name, level.from);
    let levels = |scheme: &Scheme| scheme.levels().iter().map(level).collect::<Vec<_>>().join(" ");
    assert_round_trip_if_valid(text, |text| Scheme::parse(text).ok(), levels);
}

/// Parses a late rule, with a line `name value` for each option. The rule must round-trip, and must never deduct more
/// than the score or spend more units than there are.
pub(crate) fn late_rule(bytes: &[u8]) {
    let mut rule = Rule::default();
    for (name, value) in String::from_utf8_lossy(bytes).lines().filter_map(|line| line.split_once(' ')) {
        // Skip invalid options, so that the others are still tested.
        let _ = late_text::set_option(&mut rule.settings, name, value);
    }
    let mut again = v1::LateRule::default();
    for (name, value) in late_text::options(&rule.settings) {
        late_text::set_option(&mut again, name, &value).unwrap_or_else(|error| panic!("{name}: {error}"));
    }
    assert_eq!(again, rule.settings);
    for hours in [0, 1, 49, 1_000] {
        let late_ms = rule.late_ms(NOW_MS, NOW_MS + hours * 3_600_000);
        let units = rule.units_spent(late_ms, 10 * POINT, 2);
        let price = rule.price(7 * POINT, 10 * POINT, late_ms, units);
        assert!(units <= 2 && (0..=7 * POINT).contains(&price.deducted), "{units} units, {price:?}");
    }
}

/// Passes a model's answer through the leak check. If nothing is guarded, it must arrive unchanged. The same text also
/// serves as a task, a question, an address and a password.
pub(crate) fn tutor_answer(bytes: &[u8]) {
    let text = strip_invisible(&String::from_utf8_lossy(&bytes[..bytes.len().min(4_000)]));
    let shown = |guard: Guard| {
        let mut release = Release::new(guard);
        let mut released = release.feed(&text);
        released.extend(release.finish());
        let sentences =
            released.into_iter().filter_map(|it| if let Released::Sentence(text) = it { Some(text) } else { None });
        sentences.collect::<String>()
    };
    let open = Guard::new(Fingerprint::default(), "");
    assert!(shown(open.clone()).trim_start().starts_with(text.trim()));
    let task = Task::new("hw1", "Homework 1", &text, &Vocabulary::default());
    assert!(task.is_named_in(&Wording::new(&format!("hw1 {text}"))));
    shown(open.clone().with_open_tasks(OpenTasks::new(vec![task], &Vocabulary::default(), &[], &text, false)));
    shown(open.with_any_program());
    assert!(lectern_tutor::host::url(&text).contains("://"));
    assert_eq!(lectern_tutor::host::without_credentials(&format!("https://ops:{text}@gpu")), "https://gpu");
}

/// Compiles and explains a course's formulas. A line `name = formula` is a column, and any other line a result row.
/// Each error must point into its formula, and each value must be either a number or a problem.
pub(crate) fn formula(bytes: &[u8]) {
    let Ok(text) = str::from_utf8(bytes) else { return };
    let mut policy = v1::GradingPolicy::default();
    for line in text.lines().take(results::MAX_COLUMNS) {
        match line.split_once(" = ").filter(|(name, _)| !name.contains(':')) {
            Some((name, formula)) => {
                policy.columns.push(v1::CalculatedColumn { name: name.into(), formula: formula.into() });
            }
            None => policy.results.push(results::parse_row(line)),
        }
    }
    let group = |slug: &str| v1::AssignmentGroup { group_id: slug.into(), slug: slug.into(), ..Default::default() };
    let groups = ["hw", "redo", "empty"].map(group);
    let assignments = [("hw1", "hw"), ("hw2", "hw"), ("hw3", "hw"), ("redo3", "redo"), ("exam", "")]
        .map(|(slug, group_id)| AssignmentInfo { assignment_id: slug, slug, group_id, possible: 10 * POINT });
    let outline = Outline::new(&groups, &assignments);
    for problem in results::problems(&policy, &outline) {
        assert!(problem.error.position(&problem.formula) <= problem.formula.chars().count() + 1);
        assert!(problem.error.excerpt(&problem.formula).contains(">>"));
    }
    let mut marks = [Some(7 * POINT), None, Some(1), Some(0), None].map(|score| Mark { score, ..Mark::default() });
    marks[1].excused = true;
    let rules = CourseRules::of(&policy, &outline);
    let mut plan = rules.plan(&outline);
    let columns = rules.explain(&mut plan, &marks, &[results::OpenWork::on_time(4)]).columns;
    let explained = columns.into_iter().flat_map(|column| column.values);
    for value in explained.chain(rules.grade(&plan.totals(&marks), Some(Percent::FULL)).columns) {
        assert_eq!(value.value.is_some(), value.problem.is_empty());
    }
}

/// Highlights source code and checks the resulting ranges. The input's first line is the file name, which selects the
/// language.
pub(crate) fn code(bytes: &[u8]) {
    let Some((file, text)) = str::from_utf8(bytes).ok().and_then(|text| text.split_once('\n')) else { return };
    let Some(language) = code::language(file) else { return };
    for (line, pieces) in text.split('\n').zip(code::tokenize(language, text)) {
        assert_valid_ranges(line, pieces.into_iter().map(|(piece, _)| piece));
    }
}

/// Treats the input as a question's correct answer. Splits the answer into words and numbers, checks their byte ranges,
/// and computes the answer's fingerprint.
pub(crate) fn answer(bytes: &[u8]) {
    let Ok(text) = str::from_utf8(bytes) else { return };
    assert_valid_ranges(text, words(text).into_iter().map(|word| word.start..word.end));
    assert_valid_ranges(text, numbers(text).into_iter().map(|number| number.start..number.end));
    let mut fingerprint = Fingerprint::new([7; 32]);
    fingerprint.add_answer(text);
    fingerprint.add_result(text);
}

/// Asserts that the ranges are non-empty, in order, non-overlapping and on character boundaries.
fn assert_valid_ranges(text: &str, pieces: impl Iterator<Item = Range<usize>>) {
    let mut previous_end = 0;
    for piece in pieces {
        let slice = text.get(piece.clone()).unwrap_or_default();
        assert!(!slice.is_empty() && piece.start >= previous_end, "{piece:?} of {text:?}");
        previous_end = piece.end;
    }
}

/// Finds LaTeX formulas in a text and converts them to Unicode. Checks that the formulas don't overlap, and that the
/// conversion keeps every plus sign.
pub(crate) fn latex(bytes: &[u8]) {
    let Ok(text) = str::from_utf8(bytes) else { return };
    let mut previous_end = 0;
    for formula in lectern_documents::math::find(text, &[]) {
        assert!(previous_end <= formula.range.start && formula.body.end <= formula.range.end);
        previous_end = formula.range.end;
        let source = &text[formula.body];
        // The conversion omits labels and the options of arrays and rows. They may contain plus signs, so skip such
        // formulas.
        let is_all_shown = ["\\label", "array", "\\hspace", "\\\\["].iter().all(|hidden| !source.contains(hidden));
        if let Some(converted) = lectern_documents::math::latex_to_unicode(source).filter(|_| is_all_shown) {
            let plus_signs = |text: &str| text.matches(['+', '⁺', '₊']).count();
            assert_eq!(plus_signs(&converted), plus_signs(source), "{source} became {converted}");
        }
    }
}

/// Renders Markdown and checks that no line exceeds the terminal width. The input's first byte is the width.
pub(crate) fn markdown(bytes: &[u8]) {
    let Some((width, text)) = bytes.split_first() else { return };
    let Ok(text) = str::from_utf8(text) else { return };
    comments_and_pictures(text);
    headings_and_backticks(text);

    let width = u16::from(*width).max(10);
    for plain in [false, true] {
        for line in markdown::lines(text, width, &RenderContext::new(ThemeName::Dark, plain)) {
            let line_width: usize = line.spans.iter().map(|span| span.content.width()).sum();
            assert!(line_width <= usize::from(width), "line width {line_width} exceeds {width}: {line:?}");
        }
    }
}

/// Checks that a comment before any text is removed, that nothing is added, and that only pictures are found.
fn comments_and_pictures(text: &str) {
    let commented = format!("<!-- 42 -->\n{text}");
    let mut original = "\n".chars().chain(text.chars());
    assert!(without_comments(&commented).chars().all(|kept| original.any(|it| it == kept)));
    for format in [Format::Page, Format::Html, Format::Notebook] {
        let pictures = Pictures::of(text, format);
        assert!(pictures.shown.union(&pictures.commented).all(|key| is_picture(key)), "{pictures:?}");
    }
}

/// Checks that each heading is one line of text, and that removing backticks keeps every letter and digit.
fn headings_and_backticks(text: &str) {
    for heading in opening_headings(text, Format::Page) {
        assert!(!heading.trim().is_empty() && !heading.contains('\n'), "{heading:?}");
    }

    let alphanumerics = |text: &str| text.replace(|c: char| !c.is_alphanumeric(), "");
    assert_eq!(alphanumerics(&markdown::without_backticks(text)), alphanumerics(text));
}

/// Diagnoses a failed test. The input is a student's source file and the test's output, separated by a `---` line. Also
/// builds a question for the tutor from the input, and checks that the question round-trips.
pub(crate) fn diagnosis(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    let (code, output) = text.split_once("\n---\n").unwrap_or((&*text, &*text));
    lectern_diagnosis::explain_error(output);
    lectern_diagnosis::diagnose_without_code(output);

    for name in ["a.py", "a.c", "A.java", "a.zip"] {
        let files = [lectern_diagnosis::SourceFile { name: name.into(), text: code.into() }];
        let question = lectern_diagnosis::TestQuestion::new("", "test", output, &files);
        assert_eq!(lectern_diagnosis::TestQuestion::parse(&question.to_string()), Some(question));
    }
}

/// Checks that a model's streamed response parses to the same result, no matter where the response is split. The
/// input's first byte is the split offset.
pub(crate) fn model_stream(bytes: &[u8]) {
    let Some((cut, body)) = bytes.split_first() else { return };
    let read = |api: Api, pieces: &[&[u8]]| {
        let mut reader = Reader::new(api);
        let text: String = pieces.iter().map(|piece| reader.feed(piece)).collect();
        let (rest, end) = reader.finish();
        (text + &rest, end)
    };
    let (before, after) = body.split_at(usize::from(*cut).min(body.len()));
    for api in [Api::Ollama, Api::OpenAi] {
        assert_eq!(read(api, &[before, after]), read(api, &[body]));
    }
}

/// Parses a question drafted by a model. The question must have four distinct options, and must contain no empty texts
/// or invisible characters.
pub(crate) fn draft(bytes: &[u8]) {
    const PASSAGE: &str = "A while loop repeats its body as long as its condition is true.";
    let Ok(reply) = str::from_utf8(bytes) else { return };
    let Ok(draft) = lectern_tutor::draft::parse_reply(reply, PASSAGE) else { return };
    let mut options = [&[draft.right][..], &draft.wrong].concat();
    assert!(options.iter().chain([&draft.question]).all(|text| !text.is_empty() && strip_invisible(text) == *text));
    options.sort();
    options.dedup();
    assert_eq!(options.len(), 4, "{options:?}");
}

/// Decodes text in any encoding. The result must contain no NUL, and decoding it again may only remove a byte order
/// mark.
pub(crate) fn decoded(bytes: &[u8]) {
    let Some(text) = decode(bytes).unless_binary() else { return };
    assert!(!text.contains('\0'), "{text:?}");
    let again = decode(text.as_bytes()).unless_binary().expect("decoded text is valid UTF-8");
    assert_eq!(again, text.strip_prefix('\u{feff}').unwrap_or(&text));
}

/// Splits a text into pages. No page may be empty or too long, and the joined pages must equal the sanitised text.
pub(crate) fn pages(bytes: &[u8]) {
    let Ok(text) = str::from_utf8(bytes) else { return };
    let pages = paginate_text(text);
    assert!(pages.iter().all(|page| !page.text.is_empty() && page.text.lines().count() <= LINES_PER_PAGE));
    let whole: String = pages.iter().map(|page| &*page.text).collect();
    assert_eq!(whole, sanitise(text));
}

/// Parses a join token, and checks that printing it and parsing it again gives the same token.
pub(crate) fn join_token(bytes: &[u8]) {
    if let Ok(token) = String::from_utf8_lossy(bytes).parse::<lectern_client::setup::JoinTokenText>() {
        assert_eq!(token.to_string().parse(), Ok(token));
    }
}

/// Reads a text as a GitHub Classroom workflow, and as the condition and the script of a step.
pub(crate) fn workflow(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    let steps = serde_json::json!([{"if": text, "run": "true"}, {"run": text}, {"uses": "education/autograding@v1"}]);
    for workflow in [&*text, &serde_json::json!({"jobs": {"a": {"steps": steps}}}).to_string()] {
        assert!(lectern_runner::contracts::workflow_refusals(workflow).iter().all(|reason| !reason.is_empty()));
    }
}
