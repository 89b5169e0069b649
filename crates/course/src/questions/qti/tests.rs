use std::io::Cursor;

use lectern_proto::v1::ItemKind;
use proptest::prelude::*;

use super::*;
use crate::testing::{marked, zipped};

const MANIFEST_XML: &str = r#"<?xml version="1.0"?>
<manifest><resources>
<resource identifier="q" type="imsqti_xmlv1p2"><file href="q/q.xml"/></resource>
<resource identifier="m" type="associatedcontent/imscc_xmlv1p1/learning-application-resource"><file href="q/assessment_meta.xml"/></resource>
</resources></manifest>"#;

fn quiz(items: &str) -> String {
    format!(
        "<questestinterop><assessment ident='q' title='Seas'><section ident='root_section'>\n{items}\n</section></assessment></questestinterop>"
    )
}

/// Imports a Canvas-style archive with a quiz made of `items`.
fn import_quiz(items: &[String]) -> Imported {
    read_archive(zipped(&[("imsmanifest.xml", MANIFEST_XML), ("q/q.xml", &quiz(&items.concat()))])).unwrap()
}

fn items(imported: &Imported) -> Vec<&ItemContent> {
    imported.questions.iter().map(|question| &question.content).collect()
}

fn field(label: &str, entry: &str) -> String {
    format!("<qtimetadatafield><fieldlabel>{label}</fieldlabel><fieldentry>{entry}</fieldentry></qtimetadatafield>")
}

fn html(text: &str) -> String {
    let text = text.replace('&', "&amp;").replace('<', "&lt;");
    format!("<material><mattext texttype='text/html'>{text}</mattext></material>")
}

fn feedback(ident: &str, text: &str) -> String {
    format!("<itemfeedback ident='{ident}'><flow_mat>{}</flow_mat></itemfeedback>", html(text))
}

fn item(fields: &str, prompt: &str, answers: &str, processing: &str, rest: &str) -> String {
    let prompt = html(prompt);
    format!(
        "<item ident=''><itemmetadata><qtimetadata>{fields}</qtimetadata></itemmetadata>\
         <presentation>{prompt}{answers}</presentation><resprocessing>{processing}</resprocessing>{rest}</item>\n"
    )
}

fn question(kind: &str, answers: &str, processing: &str) -> String {
    let fields = field("question_type", kind) + &field("points_possible", "2.50");
    let rest = [
        ("general_fb", "In general."),
        ("b_fb", "About b."),
        ("correct_fb", "Well done."),
        ("general_incorrect_fb", "Read on."),
    ];
    let rest = rest.map(|(ident, text)| feedback(ident, text)).concat();
    item(&fields, "<p>Which?</p>", answers, processing, &rest)
}

fn options(texts: &[&str]) -> String {
    let label =
        |(text, ident): (&&str, char)| format!("<response_label ident='{ident}'>{}</response_label>", html(text));
    let labels: String = texts.iter().zip('a'..).map(label).collect();
    format!(
        "<response_lid ident='response1' rcardinality='Single'><render_choice>{labels}</render_choice></response_lid>"
    )
}

const TEXT_RESPONSE: &str =
    "<response_str ident='response1'><render_fib><response_label ident='answer1'/></render_fib></response_str>";

fn equal(ident: &str) -> String {
    format!("<varequal respident='response1'>{ident}</varequal>")
}

fn score_rule(points: &str, condition: &str) -> String {
    format!(
        "<respcondition><conditionvar>{condition}</conditionvar><setvar action='Set' varname='SCORE'>{points}</setvar></respcondition>"
    )
}

/// Builds a true/false question with further metadata `fields`.
fn true_false(fields: &str, prompt: &str) -> String {
    let fields = field("question_type", "true_false_question") + fields;
    item(&fields, prompt, &options(&["True", "False"]), &score_rule("100", &equal("a")), "")
}

#[test]
fn imports_canvas_question_types() {
    use ItemKind::{Choice, Choices, Essay, Numeric, Ordering, ShortText};
    let feedback_only =
        "<respcondition><conditionvar><varequal>a</varequal></conditionvar><displayfeedback/></respcondition>";
    let several = score_rule("100", &format!("<and>{}<not>{}</not>{}</and>", equal("a"), equal("b"), equal("c")));
    let range =
        score_rule("100", "<or><varequal>3.14</varequal><and><vargte>3.13</vargte><varlte>3.15</varlte></and></or>");
    let three = options(&["one", "two", "three"]);
    let imported = import_quiz(&[
        question("multiple_choice_question", &three, &(feedback_only.to_owned() + &score_rule("100", &equal("b")))),
        question("multiple_answers_question", &three, &several),
        question("numerical_question", TEXT_RESPONSE, &range),
        question("numerical_question", TEXT_RESPONSE, &score_rule("100", &equal("7"))),
        question("short_answer_question", TEXT_RESPONSE, &score_rule("100", &(equal("Ada") + &equal("Lovelace")))),
        question("ordering_question", &three, &score_rule("100", &(equal("c") + &equal("a") + &equal("b")))),
        question("essay_question", TEXT_RESPONSE, ""),
        question("matching_question", &three, ""),
    ]);
    let found = items(&imported);
    let kinds: Vec<ItemKind> = found.iter().map(|item| item.kind()).collect();
    assert_eq!(kinds, [Choice, Choices, Numeric, Numeric, ShortText, Ordering, Essay]);
    assert_eq!((&*found[0].prompt, found[0].points, &*found[0].feedback), ("Which?", 25_000, "In general."));
    assert_eq!(marked(found[0]), ["~one", "=two", "~three"]);
    assert_eq!(marked(found[1]), ["=one", "~two", "=three"]);
    assert!(found[1].partial_credit);
    assert_eq!((&*found[0].options[1].feedback, &*found[0].options[0].feedback), ("About b.\nWell done.", "Read on."));
    let number = |at: usize| (&*found[at].numbers[0].value, &*found[at].numbers[0].tolerance);
    assert_eq!((number(2), number(3)), (("3.14", "0.01"), ("7", "")));
    assert_eq!(found[4].accepted, ["Ada", "Lovelace"]);
    assert_eq!((&*found[4].right_feedback, &*found[4].wrong_feedback), ("Well done.", "Read on."));
    assert_eq!(marked(found[5]), ["~three", "~one", "~two"]);
    let left_out: Vec<&Note> = imported.notes.iter().filter(|note| note.left_out > 0).collect();
    assert_eq!((imported.left_out(), left_out[0].location.line), (1, 9));
    assert!(left_out[0].message.contains("“Which?”"), "{left_out:?}");
}

#[test]
fn infers_question_type_from_response_field() {
    use ItemKind::{Choice, Choices, Essay, Numeric, ShortText};
    let two = options(&["one", "two"]);
    let number = TEXT_RESPONSE.replace("<render_fib>", "<render_fib fibtype='Decimal'>");
    let several = two.replace("Single", "Multiple");
    let profile = field("cc_profile", "cc.multiple_choice.v0p1");
    let imported = import_quiz(&[
        item("", "a", &two, &score_rule("SCORE.max", &equal("b")), ""),
        item("", "b", &several, &score_rule("50", &equal("a")), ""),
        item("", "c", &number, &score_rule("1", &equal("7")), ""),
        item("", "d", TEXT_RESPONSE, &score_rule("1", &equal("Ada")), ""),
        item(&profile, "e", &two, &score_rule("1", &equal("a")), ""),
        item("", "f", TEXT_RESPONSE, "", ""),
    ]);
    let kinds: Vec<ItemKind> = items(&imported).iter().map(|item| item.kind()).collect();
    assert_eq!((kinds, imported.left_out()), (vec![Choice, Choices, Numeric, ShortText, Choice, Essay], 0));
}

#[test]
fn single_blank_becomes_choice_or_text_question() {
    let blank = |name: &str, kind: &str, algorithm: &str, texts: &[&str]| {
        let lid = options(texts).replace("response1", &format!("response_{name}"));
        lid.replace(
            "<response_label ",
            &format!("<response_label answer_type='{kind}' scoring_algorithm='{algorithm}' "),
        )
    };
    let one = |kind: &str, algorithm: &str| {
        let fields = field("question_type", "fill_in_multiple_blanks_question");
        let answers = blank("x1", kind, algorithm, &["red", "blue"]);
        item(&fields, "Roses are [x1].", &answers, &score_rule("100", &equal("a")), "")
    };
    let imported = import_quiz(&[
        one("openEntry", "TextInChoices"),
        one("dropdown", "Equivalence"),
        one("openEntry", "TextContainsAnswer"),
        one("openEntry", "TextRegex"),
    ]);
    let found = items(&imported);
    assert_eq!((&*found[0].prompt, &*found[0].accepted), ("Roses are _____.", &["red".to_owned(), "blue".into()][..]));
    assert_eq!(marked(found[1]), ["=red", "~blue"]);
    assert_eq!((found[2].wildcards, &*found[2].accepted[0]), (true, "*red*"));
    assert_eq!((found.len(), imported.left_out()), (3, 1));
}

/// Builds one labelled response field of a multi-part question, with `texts` as its options.
fn response_field(name: &str, text: &str, texts: &[&str]) -> String {
    let own = options(texts).replace("response1", &format!("response_{name}"));
    own.replace("<render_choice>", &format!("{}<render_choice>", html(text)))
}

fn field_score_rule(name: &str, ident: &str) -> String {
    score_rule("33.33", &equal(ident).replace("response1", &format!("response_{name}")))
}

#[test]
fn splits_multi_part_questions() {
    let seas = &["Rhine", "Danube", "Volga"];
    let pairs = [("p", "North Sea", "a"), ("q", "Black Sea", "b"), ("r", "Caspian Sea", "c")];
    let responses: String = pairs.iter().map(|(name, sea, _)| response_field(name, sea, seas)).collect();
    let right: String = pairs.iter().map(|(name, _, ident)| field_score_rule(name, ident)).collect();
    let fields = |kind: &str| field("question_type", kind) + &field("points_possible", "1");
    let feedback_xml = feedback("q_fb", "Look east.") + &feedback("general_fb", "Rivers.");
    let both = response_field("even", "Even", &["1", "2", "4"]) + &response_field("odd", "Odd", &["1", "2", "4"]);
    let both = both.replace("Single", "Multiple");
    let sorted = field_score_rule("even", "b") + &field_score_rule("even", "c") + &field_score_rule("odd", "a");
    let blanks = response_field("x", "x", &["red", "crimson"]) + &response_field("y", "y", &["blue"]);
    let filled = field_score_rule("x", "a") + &field_score_rule("y", "a");
    let imported = import_quiz(&[
        item(&fields("matching_question"), "Which river?", &responses, &right, &feedback_xml),
        item(&fields("categorization_question"), "Sort.", &both, &sorted, ""),
        item(&fields("fill_in_multiple_blanks_question"), "Roses are [x], violets [y].", &blanks, &filled, ""),
        item("", "Unnamed", &responses, &right, ""),
    ]);
    let found = items(&imported);
    let prompts: Vec<&str> = found.iter().map(|item| &*item.prompt).collect();
    assert_eq!(prompts[..3], ["Which river?\n\nNorth Sea", "Which river?\n\nBlack Sea", "Which river?\n\nCaspian Sea"]);
    assert_eq!(
        prompts[3..7],
        ["Sort.\n\nEven", "Sort.\n\nOdd", "Roses are _____, violets […].", "Roses are […], violets _____."]
    );
    assert_eq!(found[..3].iter().map(|item| item.points).collect::<Vec<_>>(), [3_334, 3_333, 3_333]);
    assert_eq!(marked(found[0]), ["~Danube", "=Rhine", "~Volga"]);
    assert_eq!((&*found[1].options[1].feedback, &*found[1].options[0].feedback), ("Look east.", ""));
    assert_eq!(found[2].feedback, "Rivers.");
    assert_eq!(marked(found[3]), ["~1", "=2", "=4"]);
    assert_eq!(marked(found[4]), ["=1", "~2", "~4"]);
    assert_eq!(found[5].accepted, ["red", "crimson"]);
    assert_eq!(found[6].accepted, ["blue"]);
    assert_eq!((found.len(), imported.left_out()), (10, 0));
    assert!(imported.notes[0].message.starts_with("its 3 pairs became 3 questions"), "{:?}", imported.notes);
    assert_eq!(imported.notes.len(), 4, "{:?}", imported.notes);
}

#[test]
fn reports_content_that_was_not_imported() {
    let picture = "<p>Colour?</p><img src=\"$IMS-CC-FILEBASE$/Uploaded%20Media/IMG%20(2).png\" alt=\"IMG (2).png\">";
    let quiz_items = [
        true_false("", picture),
        "<section ident='g' title='Group'><selection_ordering><selection><sourcebank_ref>b77</sourcebank_ref>\
         <selection_number>4</selection_number></selection></selection_ordering></section>"
            .into(),
    ];
    let meta = "<quiz><title>Seas</title>\n<description>&lt;p&gt;K = { 3, 4 }&lt;/p&gt;</description></quiz>";
    let files = [
        ("imsmanifest.xml", MANIFEST_XML),
        ("q/q.xml", &quiz(&quiz_items.concat())),
        ("q/assessment_meta.xml", meta),
        ("web_resources/Uploaded Media/IMG (2).png", ""),
    ];
    let imported = read_archive(zipped(&files)).unwrap();
    let notes: Vec<String> = imported.notes.iter().map(ToString::to_string).collect();
    assert_eq!(items(&imported)[0].prompt, "Colour?\n\n[picture: IMG (2).png]");
    assert!(
        notes[0].contains("web_resources/Uploaded Media/IMG (2).png") && notes[0].contains("“Colour?"),
        "{notes:?}"
    );
    assert!(notes[1].contains("“Seas” draws 4 questions") && notes[1].contains("bank"), "{notes:?}");
    assert!(notes[2].starts_with("q/assessment_meta.xml, line 2") && notes[2].contains("K = { 3, 4 }"), "{notes:?}");
    assert_eq!((notes.len(), imported.left_out()), (3, 4));
}

#[test]
fn prepends_passage_to_its_questions() {
    let in_passage = field("parent_stimulus_item_ident", "s1");
    let text = |ident: &str, prompt: &str| {
        item(&field("question_type", "text_only_question"), prompt, "", "", "")
            .replace("ident=''", &format!("ident='{ident}'"))
    };
    let imported = import_quiz(&[
        text("s1", "The harbour froze."),
        true_false("", "Any?"),
        true_false(&in_passage, "Why?"),
        text("s2", "All that follow:"),
        true_false("", "One?"),
        true_false(&in_passage, "When?"),
    ]);
    let prompts: Vec<&str> = items(&imported).iter().map(|item| &*item.prompt).collect();
    assert_eq!(
        prompts,
        ["Any?", "The harbour froze.\n\nWhy?", "All that follow:\n\nOne?", "The harbour froze.\n\nWhen?"]
    );
}

#[test]
fn imports_course_export_without_duplicates() {
    let two = options(&["7", "9"]);
    let question_xml = |ident: &str, fields: &str, prompt: &str| {
        item(fields, prompt, &two, &score_rule("100", &equal("a")), "").replace("ident=''", &format!("ident='{ident}'"))
    };
    let choice = |points: &str| field("question_type", "multiple_choice_question") + &field("points_possible", points);
    let from_bank = choice("3.0") + &field("assessment_question_identifierref", "b1");
    let detailed = quiz(&(question_xml("x1", &choice("1.0"), "Prime?") + &question_xml("x2", &from_bank, "Even?")));
    let minimal = quiz(&question_xml("x1", &field("cc_profile", "cc.multiple_choice.v0p1"), "Prime?"));
    let title = format!("<qtimetadata>{}</qtimetadata>", field("bank_title", "Numbers"));
    let bank = [question_xml("b1", &choice("1.0"), "Even?"), question_xml("b2", &choice("1.0"), "Odd?")].concat();
    let bank = format!("<questestinterop><objectbank ident='bank'>{title}{bank}</objectbank></questestinterop>");
    let manifest = "<manifest><resources>\
        <resource identifier='q1' type='imsqti_xmlv1p2/imscc_xmlv1p1/assessment'><file href='q1/assessment_qti.xml'/></resource>\
        </resources></manifest>";
    let files = [
        ("imsmanifest.xml", manifest),
        ("q1/assessment_qti.xml", &minimal),
        ("non_cc_assessments/q1.xml.qti", &detailed),
        ("non_cc_assessments/bank.xml.qti", &bank),
    ];
    let imported = read_archive(zipped(&files)).unwrap();
    let mut found: Vec<(&str, &[String])> =
        items(&imported).iter().map(|item| (&*item.prompt, &*item.topics)).collect();
    found.sort_unstable();
    let numbers = &["numbers".to_owned()][..];
    assert_eq!(found, [("Even?", numbers), ("Odd?", numbers), ("Prime?", &[])]);
    assert!(matches!(&*imported.notes, [note] if note.message.contains("more than once")), "{:?}", imported.notes);

    // An archive zipped by hand on macOS, with a top-level folder and `__MACOSX` entries.
    let nested = [
        ("course/imsmanifest.xml", MANIFEST_XML),
        ("course/q/q.xml", &detailed),
        ("__MACOSX/course/._imsmanifest.xml", "x"),
    ];
    assert_eq!(read_archive(zipped(&nested)).unwrap().questions.len(), 2);
}

#[test]
fn converts_inline_and_escaped_html() {
    let question_xml = |material: &str| {
        let two = options(&["<pre>x = 1\nprint(x)</pre>", "2<sup>5</sup>"]);
        let processing = score_rule("100", &equal("a"));
        format!(
            "<item><presentation><material>{material}</material>{two}</presentation><resprocessing>{processing}</resprocessing></item>"
        )
    };
    let imported = import_quiz(&[
        question_xml("<mattext texttype='text/html'>2<sup>10</sup> &lt; <b>what</b>?</mattext>"),
        question_xml("<mattext texttype='text/html'><![CDATA[<p>It doesn&rsquo;t</p>]]></mattext>"),
        question_xml("<mattext texttype='text/plain'>&lt;b&gt; is a tag</mattext>"),
        question_xml("<mattext>&lt;i&gt;one&lt;/i&gt;&nbsp;two</mattext>"),
    ]);
    let found = items(&imported);
    let prompts: Vec<&str> = found.iter().map(|item| &*item.prompt).collect();
    assert_eq!(prompts, ["2¹⁰ < **what**?", "It doesn’t", "<b> is a tag", "*one* two"]);
    assert_eq!(marked(found[0]), ["=```\nx = 1\nprint(x)\n```", "~2⁵"]);
}

#[test]
fn reports_lost_partial_credit() {
    let two = options(&["a", "b", "c"]);
    let partly = score_rule("10.0", &equal("a")) + &score_rule("5.0", &equal("b")) + &score_rule("-5", &equal("c"));
    let points = field("question_type", "multiple_choice_question") + &field("points_possible", "0.33333333");
    let imported = import_quiz(&[item(&points, "Which?", &two, &partly, "")]);
    assert_eq!(marked(items(&imported)[0]), ["=a", "~b", "~c"]);
    assert_eq!(items(&imported)[0].points, 3_333);
    assert!(matches!(&*imported.notes, [note] if note.message.contains("“b” gave some")), "{:?}", imported.notes);
}

#[test]
fn skips_only_broken_questions_in_xml_file() {
    let whole = quiz(&(true_false("", "One?") + &true_false("", "Two?")));
    assert_eq!(read_file(whole.as_bytes()).unwrap().questions.len(), 2);
    let latin = format!("<?xml version='1.0' encoding='ISO-8859-1'?>{}", quiz(&true_false("", "Café?")));
    let latin: Vec<u8> = latin.chars().map(|c| u8::try_from(c).unwrap()).collect();
    assert_eq!(read_file(&latin).unwrap().questions[0].content.prompt, "Café?");
    let read = read_file(whole.replace("One?", "One? <br>").as_bytes()).unwrap();
    assert_eq!((read.questions.len(), &*read.questions[0].content.prompt, read.left_out()), (1, "Two?", 1));
    assert_eq!(read.notes[0].location.line, 2);
    assert!(read_file(b"<questestinterop><item>").is_err());
}

#[test]
fn reports_invalid_archives() {
    let entities = "<!DOCTYPE a [<!ENTITY x SYSTEM 'file:///etc/passwd'>]><a>&x;</a>";
    let elsewhere = MANIFEST_XML.replace("q/q.xml", "../../etc/passwd");
    for (files, expected) in [
        (vec![("other.txt", "x")], "contains no QTI 1.2 questions"),
        (vec![("imsmanifest.xml", "<manifest/>")], "contains no QTI 1.2 questions"),
        (vec![("word/document.xml", "<a/>")], "Word"),
        (vec![("imsmanifest.xml", "<manifest><resource type='imsqti_item_xmlv2p1'/></manifest>")], "QTI 1.2"),
    ] {
        let problem = read_archive(zipped(&files)).unwrap_err();
        assert!(problem.message.contains(expected), "{problem}");
    }
    for (files, expected) in [
        (vec![("imsmanifest.xml", MANIFEST_XML)], "missing"),
        (vec![("imsmanifest.xml", &*elsewhere)], "missing"),
        (vec![("imsmanifest.xml", MANIFEST_XML), ("q/q.xml", entities)], "its own entities"),
    ] {
        let read = read_archive(zipped(&files)).unwrap();
        assert!(read.questions.is_empty() && read.notes[0].message.contains(expected), "{:?}", read.notes);
    }
    assert!(read_archive(Cursor::new(b"PK")).unwrap_err().message.contains("not a zip file"));
}

#[test]
fn repeatedly_listed_file_is_read_once() {
    let resource = "<resource type='imsqti_xmlv1p2'><file href='q.xml'/></resource>";
    let manifest = format!("<manifest>{}</manifest>", resource.repeat(1_000));
    let large = format!("<a>{}</a>", " ".repeat(17 << 20));
    let read = read_archive(zipped(&[("imsmanifest.xml", &manifest), ("q.xml", &large)])).unwrap();
    assert!(matches!(&*read.notes, [note] if note.message.contains("unpacks to more")), "{:?}", read.notes);
}

/// The archive that `text2qti` 0.8.0 (from `PyPI`) generates from `addition.txt`.
const TEXT2QTI_ARCHIVE: &[u8] = include_bytes!("../../../fixtures/addition.zip");

#[test]
fn imports_text2qti_archive() {
    let imported = read_archive(Cursor::new(TEXT2QTI_ARCHIVE)).unwrap();
    let found = items(&imported);
    assert_eq!((found.len(), imported.left_out()), (5, 0));
    assert_eq!(
        (&*found[0].prompt, found[0].points, &*found[0].options[0].feedback),
        ("What is 2+3?", 20_000, "Too much.")
    );
    assert_eq!(found[1].prompt, "Which are *even*?");
    assert_eq!((&*found[2].numbers[0].value, &*found[2].numbers[0].tolerance), ("3.14", "0.01"));
    assert_eq!(found[3].accepted, ["Ada Lovelace"]);
    assert_eq!(found[4].kind(), ItemKind::Essay);
}

proptest! {
    #[test]
    fn canvas_choice_question_round_trips(
        prompt in "[A-Za-z0-9 .,?<>&é]{0,30}[a-z]", texts in proptest::collection::vec("[A-Za-z0-9 <>&]{0,9}[a-z]", 2..6), right in 0..6_usize
    ) {
        let escaped = |text: &str| text.replace('&', "&amp;").replace('<', "&lt;");
        let shown: Vec<String> = texts.iter().map(|text| escaped(text)).collect();
        let right = right % texts.len();
        let ident = ('a'..).nth(right).unwrap().to_string();
        let answers = options(&shown.iter().map(|text| &**text).collect::<Vec<_>>());
        let imported = import_quiz(&[item(&field("question_type", "multiple_choice_question"), &escaped(&prompt), &answers, &score_rule("100", &equal(&ident)), "")]);
        let found = items(&imported);
        let normalize = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
        prop_assert_eq!(&*found[0].prompt, normalize(&prompt));
        for (at, option) in found[0].options.iter().enumerate() {
            prop_assert_eq!((&*option.text, option.right), (&*normalize(&texts[at]), at == right));
        }
    }
}

#[test]
fn short_text_is_case_sensitive_if_all_answers_are() {
    let import = |first: &str, second: &str| {
        let file = format!(
            "<questestinterop><item ident=\"a\"><presentation><material><mattext>Which?</mattext></material>\
             <response_str ident=\"r\"><render_fib/></response_str></presentation><resprocessing><respcondition>\
             <conditionvar><varequal {first}>True</varequal><varsubstring {second}>Yes</varsubstring></conditionvar>\
             <setvar>1</setvar></respcondition></resprocessing></item></questestinterop>"
        );
        let imported = crate::questions::read_question_bytes(file.as_bytes(), None).unwrap();
        (imported.questions[0].content.case_sensitive, imported.notes.len())
    };

    assert_eq!(import("case='Yes'", "case='Yes'"), (true, 0));
    assert_eq!(import("", "case='No'"), (false, 0));
    assert_eq!(import("case='Yes'", ""), (false, 1));
}
