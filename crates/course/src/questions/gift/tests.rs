use lectern_proto::v1::{ItemContent, ItemKind};
use proptest::prelude::*;

use super::*;
use crate::questions::{read_items, write_items};
use crate::testing::marked;

fn read(bytes: &[u8]) -> Imported {
    super::read(bytes).unwrap()
}

fn items(text: &str) -> Vec<ItemContent> {
    read(text.as_bytes()).questions.into_iter().map(|question| question.content).collect()
}

fn single_item(text: &str) -> ItemContent {
    let read = read(text.as_bytes());
    assert_eq!(read.questions.len(), 1, "{text}: {:?}", read.notes);
    read.questions.into_iter().next().unwrap().content
}

fn notes(text: &str) -> Vec<(usize, String, usize)> {
    read(text.as_bytes()).notes.into_iter().map(|note| (note.location.line, note.message, note.left_out)).collect()
}

const FILE: &str = r"// The first lecture.
$CATEGORY: $course$/Basics/Numbers

::Sum::What is 2 \+ 3\: in all? {
~6 #Too much.
=5 #Yes.
~1
####Add them.
}

[html]<p>Which are <em>even</em>?</p> {~%50%2 ~%-50%3 ~%50%4}

The sun rises in the {=east ~west}, by the way.

How long is a circle of diameter 1? {#3.14:0.01}

Between one and two? {#1..2}

Seven or eight? {#=7:0 #Seven. =8}

Who wrote the first program? {=Ada Lovelace =Lovelace}

Python is compiled.{F#It is not.#Right.}

$CATEGORY: Essays

Tell us all. {}

Match. {=a -> b =c -> d}

A description.
";

#[test]
fn imports_every_question_kind() {
    use ItemKind::{Choice, Choices, Essay, Numeric, ShortText};
    let Imported { questions, notes } = read(FILE.as_bytes());
    let items: Vec<&ItemContent> = questions.iter().map(|question| &question.content).collect();
    let kinds: Vec<ItemKind> = items.iter().map(|item| item.kind()).collect();
    assert_eq!(kinds, [Choice, Choices, Choice, Numeric, Numeric, Numeric, ShortText, Choice, Essay, Choice, Choice]);
    let lines: Vec<usize> = questions.iter().map(|question| question.location.line).collect();
    assert_eq!(lines, [4, 11, 13, 15, 17, 19, 21, 23, 27, 29, 29]);
    assert_eq!(items[0].prompt, r"What is 2 \+ 3: in all?");
    assert_eq!(marked(items[0]), ["~6", "=5", "~1"]);
    assert_eq!((&*items[0].options[0].feedback, &*items[0].feedback), ("Too much.", "Add them."));
    assert_eq!(items[0].topics, ["numbers", "basics/numbers"]);
    assert_eq!(items[1].prompt, "Which are *even*?");
    assert_eq!(marked(items[1]), ["=2", "~3", "=4"]);
    assert_eq!(items[2].prompt, "The sun rises in the _____, by the way.");
    let number = |at: usize| (items[at].numbers[0].value.as_str(), items[at].numbers[0].tolerance.as_str());
    assert_eq!((number(3), number(4)), (("3.14", "0.01"), ("1.5", "0.5")));
    assert_eq!(items[5].numbers.len(), 2);
    assert_eq!(items[6].accepted, ["Ada Lovelace", "Lovelace"]);
    assert_eq!(marked(items[7]), ["~True", "=False"]);
    assert_eq!(items[7].options[0].feedback, "It is not.");
    let left_out: Vec<usize> = notes.iter().filter(|note| note.left_out > 0).map(|note| note.location.line).collect();
    assert_eq!(left_out, [31], "{notes:?}");
    assert_eq!((&*items[10].prompt, marked(items[10])), ("Match.\n\nc", vec!["~b".into(), "=d".into()]));
}

#[test]
fn tolerates_missing_or_extra_empty_lines() {
    for (text, prompts) in [
        (
            "::One::Is snow white? {\nT#yes\n}\n::Two::How much? {#24}\n::Three::Which? {=tin ~wool}",
            &["Is snow white?", "How much?", "Which?"][..],
        ),
        ("One? {=a ~b}\nTwo? {=a ~b}\n\nThree? {T}", &["One?", "Two?", "Three?"]),
        ("One? {\n=a\n~b\n}\n$CATEGORY: tools\nTwo? {=a ~b}", &["One?", "Two?"]),
        ("What does this print?\n\nprint(1)\n\n{=1 ~2}", &["What does this print?\n\nprint(1)"]),
        ("One? {\n=a\n\n~b\n\n}\n\nTwo? {T}", &["One?", "Two?"]),
        ("::A title::\nOne\nquestion? {T}", &["One\nquestion?"]),
        ("One? {=1}\n\nTwo? {=2\n\nThree? {=3}", &["One?", "Three?"]),
    ] {
        let found: Vec<String> = items(text).into_iter().map(|item| item.prompt).collect();
        assert_eq!(found, prompts, "{text}");
    }
    let reported = notes("One? {=1}\n\nTwo? {=2\n\nThree? {=3}");
    assert!(matches!(&*reported, [(3, message, 1)] if message.contains("does not end")), "{reported:?}");
    let reported = notes("The {=cat ~dog} and the {=mouse ~rat}.");
    assert!(matches!(&*reported, [(1, message, 1)] if message.contains("empty line")), "{reported:?}");
    let reported = notes("Which city? {Paris}");
    assert!(matches!(&*reported, [(1, message, 1)] if message.contains("needs = or ~")), "{reported:?}");
}

#[test]
fn passage_is_prepended_to_following_questions() {
    let text = "Old? {T}\n\n::Harbour::<h4>Veldrup</h4><p>It froze.</p>\n\nWhat froze? {=it ~he}\n\nWhere? {=Veldrup}\n\n$CATEGORY: b\n\nNew? {F}\n\nAlone.";
    let prompts: Vec<String> = items(text).into_iter().map(|item| item.prompt).collect();
    assert_eq!(
        prompts,
        ["Old?", "**Veldrup**\n\nIt froze.\n\nWhat froze?", "**Veldrup**\n\nIt froze.\n\nWhere?", "New?"]
    );
    let reported = notes(text);
    assert!(
        matches!(&*reported, [(3, one, 0), (13, other, 1)] if one.contains("each of the 2 questions") && other.contains("left out")),
        "{reported:?}"
    );
    let set = "In all questions K = { 3, 4 }.\n\n4 is in K {T}";
    assert_eq!(single_item(set).prompt, "In all questions K = { 3, 4 }.\n\n4 is in K");
}

#[test]
fn accepts_unescaped_code_when_unambiguous() {
    for (text, expected) in [
        ("How? {\n=p->next\n~p.next\n~*p.next\n}", &["=p->next", "~p.next", "~*p.next"][..]),
        ("What?{\n=%d%s\n~%s%d\n~%f%f\n}", &["=%d%s", "~%s%d", "~%f%f"]),
        ("What?{\n~%50%%d%s\n~%50%%i%s\n~%s%d\n}", &["=%d%s", "=%i%s", "~%s%d"]),
        ("The ferry {~=leaves~leave} at nine.", &["=leaves", "~leave"]),
        ("How? {\n=sorted(a, reverse=True)\n~sorted(a)\n}", &["=sorted(a, reverse=True)", "~sorted(a)"]),
        ("Which is a set? {={1, 2} ~[1, 2]}", &["={1, 2}", "~[1, 2]"]),
        ("What does f() { return 0; } give? {=0 ~1}", &["=0", "~1"]),
        ("Which tag? {=<br> ~<lb>}", &["=<br>", "~<lb>"]),
    ] {
        assert_eq!(marked(&single_item(text)), expected, "{text}");
    }
    assert_eq!(single_item("Which field? {=p->next}").accepted, ["p->next"]);
    let reported = notes("How? {\n=sorted(a, reverse=True)\n~sorted(a)\n}");
    assert!(matches!(&*reported, [(1, message, 0)] if message.contains("write \\=")), "{reported:?}");
}

#[test]
fn imports_unsupported_weights_with_warning() {
    let text = "From? {=Nazareth =%75%Nazereth =%0%*#Read it again.}";
    let item = single_item(text);
    assert_eq!((&*item.accepted, &*item.wrong_feedback), (&["Nazareth".to_owned()][..], "Read it again."));
    assert_eq!(notes(text).len(), 1);
    assert!(items("Which? {~a ~b}").is_empty() && items("Which? {=%50%a}").is_empty());
}

#[test]
fn keeps_option_weights() {
    for (text, weights) in [
        ("From? {~Jerusalem ~%25%Bethlehem =Nazareth}", [0, 250_000, 0]),
        ("Which? {~%50%a ~%50%b ~%-100%c}", [500_000, 500_000, -1_000_000]),
        ("Which? {~%66.66667%a ~%33.33333%b ~c}", [666_667, 333_333, 0]),
        ("Which? {~%50%a ~%50%b ~%-50%c}", [0, 0, 0]),
    ] {
        let item = single_item(text);
        assert_eq!(item.options.iter().map(|option| option.weight).collect::<Vec<_>>(), weights, "{text}");
        assert!(notes(text).is_empty(), "{text}");
        assert_eq!(read_items(&write_items(std::slice::from_ref(&item))).unwrap(), [item]);
    }
}

#[test]
fn imports_feedback_for_typed_answers() {
    let item = single_item("::Machine::Named after whom?{\n\t=%100%Turing#Yes, after him.\n}");
    assert_eq!((&*item.right_feedback, &*item.wrong_feedback, &*item.feedback), ("Yes, after him.", "", ""));
    let item = single_item("Pi?{#\n\t=%100%3.14:0.005#Right.\n\t~#Round to two places.\n\t####It never ends.\n}");
    assert_eq!((&*item.numbers[0].value, &*item.numbers[0].tolerance), ("3.14", "0.005"));
    assert_eq!(
        (&*item.right_feedback, &*item.wrong_feedback, &*item.feedback),
        ("Right.", "Round to two places.", "It never ends.")
    );
    let several = "Who? {=Ada#The countess. =Lovelace}";
    assert_eq!(single_item(several).right_feedback, "");
    assert!(matches!(&*notes(several), [(1, message, 0)] if message.contains("The countess.")));
}

#[test]
fn asterisk_in_short_answer_is_wildcard() {
    let item = single_item("What? {=*ice*breaker =2\\*3}");
    assert_eq!((item.wildcards, &*item.accepted), (true, &["*ice*breaker".to_owned(), "2\\*3".to_owned()][..]));
    assert!(!single_item("What? {=ice}").wildcards);
    assert!(items("What? {=*}").is_empty());
}

#[test]
fn topics_come_from_category_and_tags() {
    let exported = "$CATEGORY: a\n\n// question: 7  name: Loops\n// [id:x1] [tag:For loops] [tag:a\\]b]\n::Loops::[html]<p>What repeats?</p>{\n\t=<p>A <em>loop</em></p>#<p>Yes.</p>\n\t~[plain]2 < 3\n\t####<p>Read on.</p>\n}";
    let item = single_item(exported);
    assert_eq!(item.topics, ["a", "for loops", "a]b"]);
    assert_eq!((marked(&item), &*item.options[0].feedback), (vec!["=A *loop*".into(), "~2 < 3".into()], "Yes."));
    assert_eq!((&*item.prompt, &*item.feedback), ("What repeats?", "Read on."));
}

#[test]
fn detects_html_and_reports_pictures() {
    let text =
        "What does <i>hello</i> mean? {=bonjour =salut}\n\nWho is it? <img src=\"@@PLUGINFILE@@/ada.png\"> {=Ada}";
    let prompts: Vec<String> = items(text).into_iter().map(|item| item.prompt).collect();
    assert_eq!(prompts, ["What does *hello* mean?", "Who is it? [picture: ada.png]"]);
    assert!(matches!(&*notes(text), [(3, message, 0)] if message.contains("picture ada.png")), "{:?}", notes(text));
}

#[test]
fn handles_various_encodings_and_line_endings() {
    let text = "Café? {=café}\r\n\r\nNo? {T}\r\n";
    let windows: Vec<u8> = text.chars().map(|c| u8::try_from(u32::from(c)).unwrap()).collect();
    let utf_16: Vec<u8> = format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    for bytes in [text.as_bytes().to_vec(), utf_16, windows, text.replace("\r\n", "\r").into_bytes()] {
        let read = read(&bytes);
        assert_eq!((read.questions.len(), &*read.questions[0].content.accepted[0]), (2, "café"));
    }
}

/// Generates text for a prompt or an answer, including GIFT's special characters.
fn any_text() -> impl Strategy<Value = String> {
    "[A-Za-z0-9 .,;!?()=~#{}:*<>/é-]{1,20}"
        .prop_filter("it says something", |text| text.contains(|c: char| c.is_ascii_alphabetic()))
}

/// Escapes special characters the way Moodle's exporter does.
fn moodle_escape(text: &str) -> String {
    text.chars().flat_map(|c| "\\#=~{}:".contains(c).then_some('\\').into_iter().chain([c])).collect()
}

proptest! {
    #[test]
    fn line_numbers_are_valid_for_arbitrary_input(text in "(\\PC|[ -~\\n{}=~#%:\\\\é]|::|\\n\\n|\\{=|\\$CATEGORY: ){0,200}") {
        let read = read(text.as_bytes());
        prop_assert!(read.questions.iter().all(|question| question.location.line <= text.lines().count().max(1)));
    }

    #[test]
    fn moodle_export_round_trips(prompt in any_text(), right in any_text(), wrong in proptest::collection::vec(any_text(), 1..4)) {
        let options = wrong.iter().map(|text| ["\t~", &*moodle_escape(text), "\n"].concat()).collect::<String>();
        let file = format!("// question: 1  name: x\n::x::[plain]{}{{\n\t={}\n{options}}}\n\n", moodle_escape(&prompt), moodle_escape(&right));
        let item = single_item(&file);
        prop_assert_eq!(&*item.prompt, prompt.trim());
        let texts: Vec<&str> = item.options.iter().map(|option| &*option.text).collect();
        let expected: Vec<&str> = [&right].into_iter().chain(&wrong).map(|text| text.trim()).collect();
        prop_assert_eq!(texts, expected);
        prop_assert!(item.options[0].right && item.options[1..].iter().all(|option| !option.right));
    }
}
