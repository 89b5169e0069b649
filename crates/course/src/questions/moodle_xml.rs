//! Imports Moodle XML (see Moodle's `question/format/xml/format.php`). It has the same question types as GIFT, plus
//! points, pictures and ordering questions.

use lectern_proto::v1::{ItemKind, ItemOption};

use crate::questions::encoding::decode;
use crate::questions::html::{Format, Missing, to_markdown};
use crate::questions::imported::{Imported, quote};
use crate::questions::moodle::{Draft, Importer, WeightedAnswer, percent};
use crate::questions::xml::{self, Element};
use crate::questions::{Problem, blanks, limits, numbers, parts};

pub(crate) fn read(bytes: &[u8]) -> Result<Imported, Problem> {
    let decoded = decode(bytes);
    let root = xml::parse(&decoded.text)?;
    let files = root.descendants("file").into_iter().map(|file| file.attribute("name").to_owned());
    let mut importer = Importer::with_pictures(files.collect());
    if let Some(doubt) = decoded.warning {
        importer.note(doubt.line, doubt.message, 0);
    }
    for element in root.children.iter().filter(|child| child.name == "question") {
        let mut missing = Vec::new();
        let prompt = child_markdown(element, "questiontext", &mut missing);
        match element.attribute("type") {
            "category" => importer.start_category(element.child("category").map_or("", text)),
            "description" => importer.start_passage(prompt, &missing, element.line),
            kind => {
                let tags = element.child("tags").map_or_default(|tags| tags.descendants("tag"));
                let tags: Vec<String> = tags.into_iter().map(|tag| text(tag).to_owned()).collect();
                let parsed = parse_question(element, kind, prompt.clone(), missing);
                importer.add_question(parsed, &prompt, &tags, element.line)?;
            }
        }
    }
    Ok(importer.finish())
}

/// Returns the raw content of an element's `<text>` child, including any markup.
fn text(element: &Element) -> &str {
    element.child("text").map_or("", |text| if text.markup.is_empty() { text.text.trim() } else { &text.markup })
}

/// Returns the text of the child element named `part` as Markdown, or an empty string if there is no such child.
fn child_markdown(question: &Element, part: &str, missing: &mut Vec<Missing>) -> String {
    question.child(part).map_or_default(|part| markdown(part, missing))
}

fn markdown(element: &Element, missing: &mut Vec<Missing>) -> String {
    to_markdown(text(element), format(element), missing)
}

fn format(element: &Element) -> Format {
    match element.attribute("format") {
        "plain_text" | "markdown" => Format::Plain,
        "moodle_auto_format" => Format::Auto,
        _ => Format::Html,
    }
}

/// Parses a question, which may be split into several drafts. The error explains why the question is skipped.
fn parse_question(element: &Element, kind: &str, prompt: String, missing: Vec<Missing>) -> Result<Vec<Draft>, String> {
    limits::check_element(element)?;
    let mut draft = Draft { missing, ..Draft::default() };
    draft.item.prompt = prompt;
    draft.item.feedback = child_markdown(element, "generalfeedback", &mut draft.missing);
    if let Some(points) = element.child("defaultgrade").and_then(|grade| numbers::points(&grade.text)) {
        draft.item.points = points;
    }
    let answers: Vec<&Element> = element.children.iter().filter(|child| child.name == "answer").collect();
    let is_typed = matches!(kind, "shortanswer" | "numerical");
    let weighted: Vec<WeightedAnswer> =
        answers.iter().map(|answer| parse_answer(answer, is_typed, &mut draft.missing)).collect();
    match kind {
        "multichoice" => {
            let multiple = matches!(element.value("single"), "false" | "0");
            draft.set_choices(weighted, multiple)?;
        }
        "truefalse" => {
            let [first, second] = &*weighted else {
                return Err("a question was left out: it needs two answers".into());
            };
            // In old files, the answers may not be labelled in English. Such files list the answer that means "true"
            // first.
            let (yes, no) = if first.text == "false" { (second, first) } else { (first, second) };
            let is_true = yes.percent == percent(100);
            let (right, wrong) = if is_true { (yes, no) } else { (no, yes) };
            draft.set_true_false(is_true, &right.feedback, &wrong.feedback);
        }
        "shortanswer" => {
            // Moodle's `import_shortanswer` reads `usecase`, which is 0 by default.
            draft.item.case_sensitive = matches!(element.value("usecase"), "1" | "true");
            draft.set_short_text(weighted)?;
        }
        "numerical" => {
            let tolerance = |value: &str| {
                weighted.iter().position(|it| it.text == value).map_or("", |at| answers[at].value("tolerance"))
            };
            let number = |value: &str| {
                let not_a_number = || format!("a question was left out: {} is not a number", quote(value));
                numbers::with_tolerance(value, tolerance(value)).ok_or_else(not_a_number)
            };
            draft.set_numeric(weighted.clone(), number)?;
        }
        "ordering" => {
            let mut given = weighted;
            given.sort_by_key(|answer| answer.percent);
            draft.item.set_kind(ItemKind::Ordering);
            draft.item.partial_credit = true;
            let option = |answer: WeightedAnswer| ItemOption { text: answer.text, ..ItemOption::default() };
            draft.item.options = given.into_iter().map(option).collect();
        }
        "essay" => {
            draft.item.set_kind(ItemKind::Essay);
            for (part, name) in [("graderinfo", "notes for graders"), ("responsetemplate", "template for the answer")] {
                let text = child_markdown(element, part, &mut draft.missing);
                if !text.is_empty() {
                    draft.remarks.push(format!("its {name} did not come along: {}", quote(&text)));
                }
            }
            return Ok(vec![draft]);
        }
        "matching" => {
            let missing = &mut draft.missing;
            let pair = |it: &Element| (markdown(it, missing), it.child("answer").map_or_default(text).to_owned());
            let pairs: Vec<(String, String)> =
                element.children.iter().filter(|it| it.name == "subquestion").map(pair).collect();
            let items = parts::split_pairs(&draft.item, &pairs)?;
            return Ok(draft.split_into(items, "pairs"));
        }
        "cloze" => {
            let question_text = element.child("questiontext").ok_or("a question was left out: it has no text")?;
            return blanks::cloze(draft, text(question_text), format(question_text));
        }
        "gapselect" | "ddwtos" => {
            let words = element.children.iter().filter(|it| matches!(&*it.name, "selectoption" | "dragbox"));
            // A word's group determines the blanks that it can fill.
            let words: Vec<(String, &str)> = words.map(|it| (text(it).to_owned(), it.value("group"))).collect();
            return blanks::numbered(draft, &words);
        }
        "calculated" | "calculatedsimple" | "calculatedmulti" => {
            return Err("a question with a formula, which has other numbers for each student, was left out".into());
        }
        other => return Err(format!("a question of the type {} was left out", quote(other))),
    }
    for (part, to) in
        [("correctfeedback", &mut draft.item.right_feedback), ("incorrectfeedback", &mut draft.item.wrong_feedback)]
    {
        let feedback = child_markdown(element, part, &mut draft.missing);
        if !feedback.is_empty() {
            *to = feedback;
        }
    }
    Ok(vec![draft])
}

fn parse_answer(answer: &Element, is_typed: bool, missing: &mut Vec<Missing>) -> WeightedAnswer {
    let fraction = numbers::parse_rounded(answer.attribute("fraction"));
    WeightedAnswer {
        percent: fraction.unwrap_or_else(|| percent(0)),
        text: if is_typed { text(answer).to_owned() } else { markdown(answer, missing) },
        feedback: child_markdown(answer, "feedback", missing),
    }
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::ItemContent;

    use super::*;
    use crate::testing::marked;

    fn question_xml(kind: &str, rest: &str) -> String {
        format!(
            "<question type=\"{kind}\"><questiontext format=\"html\"><text><![CDATA[<p>A <b>{kind}</b></p>]]></text></questiontext>{rest}</question>\n"
        )
    }

    fn answer(fraction: &str, text: &str, feedback: &str) -> String {
        format!(
            "<answer fraction=\"{fraction}\" format=\"html\"><text>{text}</text><tolerance>0.01</tolerance><feedback format=\"html\"><text>{feedback}</text></feedback></answer>"
        )
    }

    #[test]
    fn imports_moodle_question_types() {
        let file = [
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<quiz>\n".to_owned(),
            "<question type=\"category\"><category><text>$course$/top/Loops</text></category></question>\n".into(),
            question_xml("multichoice", &(["<defaultgrade>2.0000000</defaultgrade><single>true</single><incorrectfeedback><text>No.</text></incorrectfeedback>", &answer("100", "a", "Yes."), &answer("50", "b", ""), &answer("0", "c", "")].concat())),
            question_xml("multichoice", &(["<single>false</single>", &answer("50", "a", ""), &answer("50", "b", ""), &answer("-50", "c", "")].concat())),
            question_xml("truefalse", &(answer("0", "true", "It is not.") + &answer("100", "false", ""))),
            question_xml("shortanswer", &(answer("100", "*Ada*", "Her.") + &answer("0", "*", "No."))),
            question_xml("numerical", &answer("100", "3.14", "")),
            question_xml("ordering", &(answer("2.0", "second", "") + &answer("1.0", "first", ""))),
            question_xml("description", ""),
            question_xml("shortanswer", &(answer("100", "x", "") + "<tags><tag><text>Names</text></tag></tags>")),
            question_xml("essay", "<graderinfo format=\"html\"><text>Look for an example.</text></graderinfo>"),
            "</quiz>".into(),
        ]
        .concat();
        let imported = read(file.as_bytes()).unwrap();
        let items: Vec<&ItemContent> = imported.questions.iter().map(|question| &question.content).collect();
        assert_eq!((&*items[0].prompt, items[0].points), ("A **multichoice**", 20_000));
        assert_eq!(items[0].wrong_feedback, "No.");
        assert_eq!(marked(items[0]), ["=a", "~b", "~c"]);
        assert_eq!(marked(items[1]), ["=a", "=b", "~c"]);
        assert_eq!(marked(items[2]), ["~True", "=False"]);
        assert_eq!(items[2].options[0].feedback, "It is not.");
        assert_eq!((&*items[3].accepted[0], items[3].wildcards, &*items[3].right_feedback), ("*Ada*", true, "Her."));
        assert_eq!((&*items[4].numbers[0].value, &*items[4].numbers[0].tolerance), ("3.14", "0.01"));
        assert_eq!(marked(items[5]), ["~first", "~second"]);
        assert_eq!(items[6].prompt, "A **description**\n\nA **shortanswer**");
        assert_eq!(items[6].topics, ["loops", "names"]);
        assert_eq!((items[7].kind(), items.len(), imported.left_out()), (ItemKind::Essay, 8, 0));
        assert!(items[0].options.iter().any(|option| option.weight > 0));
        let lines: Vec<usize> = imported.notes.iter().map(|note| note.location.line).collect();
        assert_eq!(lines, [10, 12], "expected notes on the description and grader info: {:?}", imported.notes);
    }

    #[test]
    fn splits_matching_and_cloze_questions() {
        let pair = |text: &str, partner: &str| {
            format!(
                "<subquestion format=\"html\"><text>{text}</text><answer><text>{partner}</text></answer></subquestion>"
            )
        };
        let pairs = [pair("two", "2"), pair("one", "1"), pair("", "3")].concat();
        let cloze = "<question type=\"cloze\"><questiontext format=\"html\"><text><![CDATA[<p>{1:SA:=Ada} wrote for {1:MC:=Babbage~Byron}.</p>]]></text></questiontext></question>";
        let option = |text: &str| format!("<selectoption><text>{text}</text><group>1</group></selectoption>");
        let gaps = question_xml("gapselect", &(option("cat") + &option("dog"))).replace("A <b>", "A [[2]] <b>");
        let file = format!("<quiz>{}{cloze}{gaps}</quiz>", question_xml("matching", &pairs));
        let imported = read(file.as_bytes()).unwrap();
        let prompts: Vec<&str> = imported.questions.iter().map(|it| &*it.content.prompt).collect();
        assert_eq!(
            prompts,
            [
                "A **matching**\n\ntwo",
                "A **matching**\n\none",
                "_____ wrote for […].",
                "[…] wrote for _____.",
                "A _____ **gapselect**",
            ]
        );
        assert_eq!(marked(&imported.questions[0].content), ["~1", "=2", "~3"]);
        assert_eq!(imported.left_out(), 0);
    }

    #[test]
    fn keeps_case_sensitivity() {
        let short = |usecase: &str| question_xml("shortanswer", &(answer("100", "TREE", "") + usecase));
        let blanks = "{1:SA:=a} {1:SHORTANSWER:=a} {1:SAC:=a} {1:MWC:=a} {1:SHORTANSWER_C:=a}";
        let cloze = format!("<question type=\"cloze\"><questiontext><text>{blanks}</text></questiontext></question>");
        let file = format!(
            "<quiz>{}{}{}{cloze}</quiz>",
            short(""),
            short("<usecase>0</usecase>"),
            short("<usecase>1</usecase>")
        );

        let imported = read(file.as_bytes()).unwrap();

        let flags: Vec<bool> = imported.questions.iter().map(|it| it.content.case_sensitive).collect();
        assert_eq!(flags, [false, false, true, false, false, true, true, true]);
    }

    #[test]
    fn reports_embedded_picture_by_name() {
        let text =
            "<text>&lt;img src=\"@@PLUGINFILE@@/a.png\"&gt;</text><file name=\"a.png\" encoding=\"base64\">AAAA</file>";
        let file = format!(
            "<quiz><question type=\"shortanswer\"><questiontext>{text}</questiontext>{}</question></quiz>",
            answer("100", "x", "")
        );
        let imported = read(file.as_bytes()).unwrap();
        assert_eq!(imported.questions[0].content.prompt, "[picture: a.png]");
        assert!(imported.notes[0].message.contains("a.png was not imported;"), "{:?}", imported.notes);
    }
}
