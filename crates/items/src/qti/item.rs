//! One question of QTI 1.2.

use lectern_proto::POINT;
use lectern_proto::v1::{ItemContent, ItemKind, ItemOption, NumericAnswer};

use super::parts::Parts;
use super::scoring::{feedback_of, is_for_right, is_general, rules, wanted};
use crate::BLANK;
use crate::html::{Format, Missing, to_markdown};
use crate::imported::quote;
use crate::xml::Element;
use crate::{limits, numbers};

/// A question that can be taken.
#[derive(Default)]
pub(super) struct Read {
    pub item: ItemContent,
    /// The differences from the file.
    pub remarks: Vec<String>,
    pub missing: Vec<Missing>,
}

/// The kind of a question in the file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Choice,
    Choices,
    Ordering,
    Numeric,
    ShortText,
    /// A person marks the answer.
    Essay,
    /// A blank in the text, which has options or is filled in.
    Blank,
    /// Several places for answers.
    Parts(Parts),
}

const SEVERAL: &str = "a question with several answers was left out: Lectern asks one thing at a time";

/// Returns whether an item is a text that asks nothing.
pub(super) fn is_text(item: &Element) -> bool {
    match metadata(item, "question_type") {
        Some(kind) => kind == "text_only_question",
        None => responses(item).is_empty(),
    }
}

/// The name of a place for an answer: a blank has it in the text.
pub(super) fn name_of(response: &Element) -> &str {
    let ident = response.attribute("ident");
    ident.strip_prefix("response_").unwrap_or(ident)
}

/// The value of a field that describes an item.
pub(super) fn metadata<'a>(item: &'a Element, label: &str) -> Option<&'a str> {
    let fields =
        item.children.iter().filter(|child| child.name.ends_with("metadata")).flat_map(|it| it.all("qtimetadatafield"));
    let mut found = fields.filter(|field| field.child("fieldlabel").is_some_and(|it| it.text.trim() == label));
    found.find_map(|field| field.child("fieldentry")).map(|entry| entry.text.trim())
}

/// The places for answers.
pub(super) fn responses(item: &Element) -> Vec<&Element> {
    let Some(presentation) = item.child("presentation") else { return Vec::new() };
    let names = ["response_lid", "response_str", "response_num", "response_xy", "response_grp"];
    names.into_iter().flat_map(|name| presentation.all(name)).collect()
}

fn kind(item: &Element) -> Result<Kind, String> {
    let named = metadata(item, "question_type").or_else(|| metadata(item, "cc_profile")).unwrap_or_default();
    let named = named.strip_prefix("cc.").map_or(named, |profile| profile.split('.').next().unwrap_or_default());
    let responses = responses(item);
    if let Some(parts) = Parts::of(named, &responses) {
        return Ok(Kind::Parts(parts));
    }
    let why = match named {
        "multiple_choice_question" | "true_false_question" | "multiple_choice" | "true_false" => {
            return Ok(Kind::Choice);
        }
        "multiple_answers_question" | "multiple_response" => return Ok(Kind::Choices),
        "ordering_question" => return Ok(Kind::Ordering),
        "numerical_question" => return Ok(Kind::Numeric),
        "short_answer_question" | "fib" | "pattern_match" if responses.len() < 2 => return Ok(Kind::ShortText),
        "fill_in_multiple_blanks_question" | "multiple_dropdowns_question" => return Ok(Kind::Blank),
        "essay_question" | "essay" => return Ok(Kind::Essay),
        "file_upload_question" => "a question that asks for a file was left out; create an assignment for it",
        "calculated_question" | "formula_question" => {
            "a question with a formula, which has other numbers for each student, was left out"
        }
        "hot_spot_question" => "a question that is answered on a picture was left out",
        _ => match &*responses {
            [response] => return by_response(item, response),
            _ => SEVERAL,
        },
    };
    Err(why.into())
}

/// Programs that name no kind say it by the place for the answer.
fn by_response(item: &Element, response: &Element) -> Result<Kind, String> {
    let types = response.all("render_fib").into_iter().map(|fib| fib.attribute("fibtype"));
    let is_number = response.name == "response_num" || types.into_iter().any(|kind| !matches!(kind, "" | "String"));
    match (&*response.name, response.attribute("rcardinality")) {
        ("response_lid", "Ordered") => Ok(Kind::Ordering),
        ("response_lid", "Multiple") => Ok(Kind::Choices),
        ("response_lid", _) => Ok(Kind::Choice),
        ("response_str" | "response_num", _) if rules(item).0.is_empty() => Ok(Kind::Essay),
        ("response_str" | "response_num", _) => Ok(if is_number { Kind::Numeric } else { Kind::ShortText }),
        _ => Err("a question was left out: it has neither options nor a text field".into()),
    }
}

/// Reads an item, which may become several questions, or says why it is left out.
pub(super) fn read(item: &Element, points: Option<&str>) -> Result<Vec<Read>, String> {
    limits::check_element(item)?;
    let kind = kind(item)?;
    let mut read = Read::default();
    read.item = ItemContent { prompt: read.prompt(item), difficulty: 1, ..ItemContent::default() };
    read.item.points = read.points(points.or_else(|| metadata(item, "points_possible")));
    read.item.feedback = read.feedback(item, "general_fb");
    if let Kind::Parts(parts) = kind {
        return parts.read(item, read);
    }
    read.answers(item, kind)?;
    Ok(vec![read])
}

/// The words of a text that asks nothing.
pub(super) fn passage(item: &Element, missing: &mut Vec<Missing>) -> String {
    let mut read = Read::default();
    let text = read.prompt(item);
    missing.append(&mut read.missing);
    text
}

impl Read {
    /// Takes the answers, and what is said about them.
    pub(super) fn answers(&mut self, item: &Element, kind: Kind) -> Result<(), String> {
        limits::check_answers(item.all("response_label").len())?;
        match kind {
            Kind::Choice => self.choices(item, ItemKind::Choice)?,
            Kind::Choices => self.choices(item, ItemKind::Choices)?,
            Kind::Ordering => self.ordering(item)?,
            Kind::Numeric => self.numeric(item)?,
            Kind::ShortText => self.short_text(item)?,
            Kind::Blank => self.blank(item)?,
            Kind::Essay => {
                self.essay(item);
                return Ok(());
            }
            Kind::Parts(_) => return Err(SEVERAL.into()),
        }
        self.feedback_by_result(item);
        Ok(())
    }

    /// Returns what is asked, without the answers.
    fn prompt(&mut self, item: &Element) -> String {
        let mut materials = Vec::new();
        if let Some(presentation) = item.child("presentation") {
            outside_answers(presentation, &mut materials);
        }
        let words = materials.into_iter().map(|material| self.words(material)).filter(|words| !words.is_empty());
        words.collect::<Vec<_>>().join("\n\n")
    }

    /// The texts and pictures of a material, as Markdown.
    pub(super) fn words(&mut self, material: &Element) -> String {
        let mut words = Vec::new();
        for part in &material.children {
            match &*part.name {
                "mattext" | "matemtext" | "mat_formattedtext" => words.push(self.text(part)),
                "matimage" | "mataudio" | "matvideo" | "matapplet" | "matapplication" => {
                    let kind = match &*part.name {
                        "matimage" => "picture",
                        "mataudio" => "recording",
                        "matvideo" => "video",
                        _ => "program",
                    };
                    let source = part.attribute("uri").to_owned();
                    words.push(if source.is_empty() { format!("[{kind}]") } else { format!("[{kind}: {source}]") });
                    self.missing.push(Missing { kind, source });
                }
                _ => words.push(self.words(part)),
            }
        }
        words.retain(|words| !words.is_empty());
        words.join("\n")
    }

    fn text(&mut self, text: &Element) -> String {
        let format = match text.attribute("texttype") {
            "text/html" | "text/xhtml" => Format::Html,
            "text/plain" => Format::Plain,
            _ => Format::Loose,
        };
        if text.markup.is_empty() {
            to_markdown(&text.text, format, &mut self.missing)
        } else {
            to_markdown(&text.markup, Format::Html, &mut self.missing)
        }
    }

    fn points(&mut self, written: Option<&str>) -> i64 {
        let Some(written) = written.filter(|written| !written.is_empty()) else { return POINT };
        numbers::points(written).filter(|points| *points >= 0).unwrap_or_else(|| {
            self.remarks.push(format!("its points are {}, which is not a number; it gives 1 point", quote(written)));
            POINT
        })
    }

    fn feedback(&mut self, item: &Element, ident: &str) -> String {
        let found = item.children.iter().find(|it| it.name == "itemfeedback" && it.attribute("ident") == ident);
        found.map(|feedback| self.words(feedback)).unwrap_or_default()
    }

    fn labels<'a>(&mut self, item: &'a Element) -> Vec<(&'a str, String)> {
        let labels = item.child("presentation").map(|it| it.all("response_label")).unwrap_or_default();
        labels.into_iter().map(|label| (label.attribute("ident"), self.words(label))).collect()
    }

    fn choices(&mut self, item: &Element, kind: ItemKind) -> Result<(), String> {
        let (rules, most) = rules(item);
        let (mut right, mut partly) = (Vec::new(), Vec::new());
        for rule in &rules {
            let chosen = wanted(rule.condition, "varequal").into_iter().map(|it| it.text.trim());
            // If one option can be chosen, the best one is right. If several can, each adds its part.
            let is_right = kind == ItemKind::Choices || Some(rule.points) == most;
            if is_right { right.extend(chosen) } else { partly.extend(chosen) }
        }
        self.item.set_kind(kind);
        // Canvas gives part of the points unless a quiz says otherwise.
        let all_or_nothing = metadata(item, "scoring_algorithm") == Some("AllOrNothing");
        self.item.partial_credit = kind == ItemKind::Choices && !all_or_nothing;
        for (ident, text) in self.labels(item) {
            let is_right = right.contains(&ident);
            if !is_right && partly.contains(&ident) {
                self.remarks.push(format!("{} gave some of the points; here it gives none", quote(&text)));
            }
            let own = self.feedback(item, &format!("{ident}_fb"));
            let linked = feedback_of(item, ident).filter(|_| own.is_empty()).map(|link| self.feedback(item, link));
            self.item.options.push(ItemOption { right: is_right, feedback: linked.unwrap_or(own), text });
        }
        if self.item.options.iter().any(|option| option.right) {
            return Ok(());
        }
        Err("a choice without a right answer was left out".into())
    }

    fn ordering(&mut self, item: &Element) -> Result<(), String> {
        let labels = self.labels(item);
        let order = rules(item).0.into_iter().flat_map(|rule| wanted(rule.condition, "varequal"));
        let found = order.map(|it| labels.iter().find(|(ident, _)| *ident == it.text.trim()));
        let options: Option<Vec<ItemOption>> =
            found.map(|label| Some(ItemOption { text: label?.1.clone(), ..ItemOption::default() })).collect();
        let Some(options) = options.filter(|options| options.len() == labels.len()) else {
            return Err("an ordering was left out: it does not give the order of all its options".into());
        };
        self.item.set_kind(ItemKind::Ordering);
        self.item.options = options;
        // New Quizzes names the ends: from the earliest to the latest.
        let ends = item.all("material").into_iter().filter(|it| !it.attribute("position").is_empty());
        let ends: Vec<String> = ends.map(|end| self.words(end)).filter(|words| !words.is_empty()).collect();
        if let [first, last] = &*ends {
            self.item.prompt.extend(["\n\n(first: ", first, "; last: ", last, ")"]);
        }
        Ok(())
    }

    /// Ranges where there are some, exact values where there are none. A bound that is left out of its range (`vargt`) is taken
    /// into it.
    fn numeric(&mut self, item: &Element) -> Result<(), String> {
        self.item.set_kind(ItemKind::Numeric);
        let (rules, most) = rules(item);
        for rule in &rules {
            let bound = |names: [&str; 2]| {
                names.iter().flat_map(|name| wanted(rule.condition, name)).map(|it| it.text.trim()).next()
            };
            let range = bound(["vargte", "vargt"]).zip(bound(["varlte", "varlt"]));
            let exact = || wanted(rule.condition, "varequal").into_iter().map(|it| it.text.trim());
            let numbers: Vec<NumericAnswer> = match range {
                Some((low, high)) => numbers::between(low, high).into_iter().collect(),
                None => exact()
                    .filter_map(numbers::kept)
                    .map(|value| NumericAnswer { value: value.to_string(), tolerance: String::new() })
                    .collect(),
            };
            if numbers.is_empty() {
                return Err("a question was left out: its answer is neither a number nor a range".into());
            }
            if Some(rule.points) == most {
                self.item.numbers.extend(numbers);
            } else {
                let values: Vec<String> = numbers.into_iter().map(|number| number.value).collect();
                self.remarks.push(format!("{} gave some of the points; here it gives none", values.join(", ")));
            }
        }
        if self.item.numbers.is_empty() {
            Err("a question was left out: it has no right number".into())
        } else {
            Ok(())
        }
    }

    /// Nothing is simply right or wrong: what is said to either does not come along.
    fn essay(&mut self, item: &Element) {
        self.item.set_kind(ItemKind::Essay);
        for ident in ["correct_fb", "general_incorrect_fb"] {
            let words = self.feedback(item, ident);
            if !words.is_empty() {
                self.remarks.push(format!("{} was left out: a person marks this answer", quote(&words)));
            }
        }
    }

    fn short_text(&mut self, item: &Element) -> Result<(), String> {
        self.item.set_kind(ItemKind::ShortText);
        let (rules, most) = rules(item);
        let (mut accepted, mut parts) = (Vec::new(), Vec::new());
        for rule in &rules {
            let texts = wanted(rule.condition, "varequal").into_iter().map(|it| it.text.trim());
            if Some(rule.points) == most {
                accepted.extend(texts.filter(|text| !text.is_empty()));
                parts.extend(wanted(rule.condition, "varsubstring").into_iter().map(|it| it.text.trim()));
            } else {
                self.remarks
                    .extend(texts.map(|text| format!("{} gave some of the points; here it gives none", quote(text))));
            }
        }
        self.accept(accepted, &parts)
    }

    /// Texts that are right, and texts that a right answer has in it.
    fn accept(&mut self, whole: Vec<&str>, parts: &[&str]) -> Result<(), String> {
        if whole.is_empty() && parts.is_empty() {
            return Err("a question was left out: it has no right answer".into());
        }
        self.item.wildcards = !parts.is_empty();
        let literal = |text: &str| if parts.is_empty() { text.to_owned() } else { text.replace('*', "\\*") };
        let parts = parts.iter().map(|part| format!("*{}*", literal(part)));
        self.item.accepted = whole.into_iter().map(literal).chain(parts).collect();
        Ok(())
    }

    /// One blank in the text: options to choose from, or an answer to type. The text has its name in brackets.
    fn blank(&mut self, item: &Element) -> Result<(), String> {
        let responses = responses(item);
        let [response] = &*responses else { return Err(SEVERAL.into()) };
        self.item.prompt = self.item.prompt.replace(&format!("[{}]", name_of(response)), BLANK);
        let labels = response.all("response_label");
        let has = |attribute: &str, value: &str| labels.iter().any(|label| label.attribute(attribute) == value);
        if metadata(item, "question_type") == Some("multiple_dropdowns_question")
            || has("answer_type", "dropdown")
            || has("answer_type", "wordbank")
        {
            return self.choices(item, ItemKind::Choice);
        }
        if has("scoring_algorithm", "TextRegex") {
            return Err("a question was left out: its answer is a regular expression".into());
        }
        if has("scoring_algorithm", "TextCloseEnough") {
            self.remarks.push("answers with a typing error were accepted; here they are not".into());
        }
        self.item.set_kind(ItemKind::ShortText);
        let texts = self.labels(item);
        let texts = || texts.iter().map(|(_, text)| &**text).filter(|text| !text.is_empty());
        if has("scoring_algorithm", "TextContainsAnswer") {
            return self.accept(Vec::new(), &texts().collect::<Vec<_>>());
        }
        self.accept(texts().collect(), &[])
    }

    /// Keeps the feedback for right and wrong answers. In a choice it belongs to the options.
    fn feedback_by_result(&mut self, item: &Element) {
        let (right, wrong) = (self.feedback(item, "correct_fb"), self.feedback(item, "general_incorrect_fb"));
        if self.item.kind() == ItemKind::Choice {
            for option in &mut self.item.options {
                append(&mut option.feedback, if option.right { &right } else { &wrong });
            }
        } else {
            (self.item.right_feedback, self.item.wrong_feedback) = (right, wrong);
        }
        if matches!(self.item.kind(), ItemKind::Numeric | ItemKind::ShortText) {
            self.feedback_of_answers(item);
        }
    }

    /// Keeps the feedback for the one right answer that can be typed.
    fn feedback_of_answers(&mut self, item: &Element) {
        let is_only = self.item.accepted.len() + self.item.numbers.len() == 1;
        for feedback in item.children.iter().filter(|it| it.name == "itemfeedback") {
            let ident = feedback.attribute("ident");
            let words = if is_general(ident) { String::new() } else { self.words(feedback) };
            if is_only && is_for_right(item, ident, &self.item.accepted) {
                append(&mut self.item.right_feedback, &words);
            } else if !words.is_empty() {
                self.remarks.push(format!("{} was left out: it is only for one answer", quote(&words)));
            }
        }
    }
}

/// The materials that do not belong to an answer.
fn outside_answers<'a>(element: &'a Element, materials: &mut Vec<&'a Element>) {
    for child in &element.children {
        if child.name == "material" {
            materials.push(child);
        } else if !child.name.starts_with("response_") && !child.name.starts_with("render_") {
            outside_answers(child, materials);
        }
    }
}

fn append(text: &mut String, words: &str) {
    if !text.is_empty() && !words.is_empty() {
        text.push('\n');
    }
    *text += words;
}
