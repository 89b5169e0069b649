//! Converts a single QTI 1.2 `item` element to one or more questions.

use lectern_proto::POINT;
use lectern_proto::v1::{ItemContent, ItemKind, ItemOption, NumericAnswer};

use super::parts::Parts;
use super::scoring::{comparisons, is_general_feedback, is_right_answer_feedback, linked_feedback, rules};
use crate::questions::BLANK;
use crate::questions::html::{Format, Missing, to_markdown};
use crate::questions::imported::quote;
use crate::questions::xml::Element;
use crate::questions::{limits, numbers};

/// A question converted from a QTI item.
#[derive(Default)]
pub(super) struct Draft {
    pub item: ItemContent,
    /// Describes how the imported question differs from the original.
    pub remarks: Vec<String>,
    pub missing: Vec<Missing>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Choice,
    Choices,
    Ordering,
    Numeric,
    ShortText,
    /// A free-text answer that is graded by hand.
    Essay,
    /// A single blank in the prompt, answered by choosing an option or by typing.
    Blank,
    /// A question with several response fields. It is split into one question per field.
    Parts(Parts),
}

const MULTIPLE_RESPONSES_ERROR: &str = "a question with several answers was left out: Lectern asks one thing at a time";

/// Returns true if the item is a reading passage rather than a question.
pub(super) fn is_passage(item: &Element) -> bool {
    match metadata(item, "question_type") {
        Some(kind) => kind == "text_only_question",
        None => responses(item).is_empty(),
    }
}

/// Returns the name of a response field. The prompt uses this name to mark the position of a blank.
pub(super) fn response_name(response: &Element) -> &str {
    let ident = response.attribute("ident");
    ident.strip_prefix("response_").unwrap_or(ident)
}

/// Returns the value of the item's metadata field with the given label.
pub(super) fn metadata<'a>(item: &'a Element, label: &str) -> Option<&'a str> {
    let sections = item.children.iter().filter(|child| child.name.ends_with("metadata"));
    let fields = sections.flat_map(|it| it.descendants("qtimetadatafield"));
    let mut found = fields.filter(|field| field.value("fieldlabel") == label);
    found.find_map(|field| field.child("fieldentry")).map(|entry| entry.text.trim())
}

/// Returns the item's response fields, the elements where students enter their answers.
pub(super) fn responses(item: &Element) -> Vec<&Element> {
    let Some(presentation) = item.child("presentation") else { return Vec::new() };
    let names = ["response_lid", "response_str", "response_num", "response_xy", "response_grp"];
    names.into_iter().flat_map(|name| presentation.descendants(name)).collect()
}

fn kind(item: &Element) -> Result<Kind, String> {
    let type_name = metadata(item, "question_type").or_else(|| metadata(item, "cc_profile")).unwrap_or_default();
    let type_name =
        type_name.strip_prefix("cc.").map_or(type_name, |profile| profile.split('.').next().unwrap_or_default());
    let responses = responses(item);
    if let Some(parts) = Parts::classify(type_name, &responses) {
        return Ok(Kind::Parts(parts));
    }
    let reason = match type_name {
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
            [response] => return infer_kind(item, response),
            _ => MULTIPLE_RESPONSES_ERROR,
        },
    };
    Err(reason.into())
}

/// Infers the question type from the response field, for exporters that don't specify a known type.
fn infer_kind(item: &Element, response: &Element) -> Result<Kind, String> {
    let types = response.descendants("render_fib").into_iter().map(|fib| fib.attribute("fibtype"));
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

/// Parses an item, which may be split into several drafts. The error explains why the item is skipped.
pub(super) fn read(item: &Element, points: Option<&str>) -> Result<Vec<Draft>, String> {
    limits::check_element(item)?;
    let kind = kind(item)?;
    let mut draft = Draft::default();
    draft.item = ItemContent { prompt: draft.prompt(item), difficulty: 1, ..ItemContent::default() };
    draft.item.points = draft.points(points.or_else(|| metadata(item, "points_possible")));
    draft.item.feedback = draft.feedback(item, "general_fb");
    if let Kind::Parts(parts) = kind {
        return parts.split(item, draft);
    }
    draft.read_answers(item, kind)?;
    Ok(vec![draft])
}

/// Returns the item's prompt as Markdown. If the item is a reading passage, its prompt is the whole passage.
pub(super) fn passage(item: &Element, missing: &mut Vec<Missing>) -> String {
    let mut draft = Draft::default();
    let text = draft.prompt(item);
    missing.append(&mut draft.missing);
    text
}

impl Draft {
    /// Reads the item's answers and their feedback into this draft.
    pub(super) fn read_answers(&mut self, item: &Element, kind: Kind) -> Result<(), String> {
        limits::check_answers(item.descendants("response_label").len())?;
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
            Kind::Parts(_) => return Err(MULTIPLE_RESPONSES_ERROR.into()),
        }
        self.read_outcome_feedback(item);
        Ok(())
    }

    /// Returns the prompt as Markdown, without the answer options.
    fn prompt(&mut self, item: &Element) -> String {
        let mut materials = Vec::new();
        if let Some(presentation) = item.child("presentation") {
            collect_prompt_materials(presentation, &mut materials);
        }
        let texts = materials.into_iter().map(|material| self.markdown(material)).filter(|texts| !texts.is_empty());
        texts.collect::<Vec<_>>().join("\n\n")
    }

    /// Converts the text and media in a `material` element to Markdown.
    pub(super) fn markdown(&mut self, material: &Element) -> String {
        let mut texts = Vec::new();
        for part in &material.children {
            match &*part.name {
                "mattext" | "matemtext" | "mat_formattedtext" => texts.push(self.text(part)),
                "matimage" | "mataudio" | "matvideo" | "matapplet" | "matapplication" => {
                    let kind = match &*part.name {
                        "matimage" => "picture",
                        "mataudio" => "recording",
                        "matvideo" => "video",
                        _ => "program",
                    };
                    let source = part.attribute("uri").to_owned();
                    texts.push(if source.is_empty() { format!("[{kind}]") } else { format!("[{kind}: {source}]") });
                    self.missing.push(Missing { kind, source });
                }
                _ => texts.push(self.markdown(part)),
            }
        }
        texts.retain(|text| !text.is_empty());
        texts.join("\n")
    }

    fn text(&mut self, text: &Element) -> String {
        let format = match text.attribute("texttype") {
            "text/html" | "text/xhtml" => Format::Html,
            "text/plain" => Format::Plain,
            _ => Format::Auto,
        };
        if text.markup.is_empty() {
            to_markdown(&text.text, format, &mut self.missing)
        } else {
            to_markdown(&text.markup, Format::Html, &mut self.missing)
        }
    }

    fn points(&mut self, text: Option<&str>) -> i64 {
        let Some(text) = text.filter(|text| !text.is_empty()) else { return POINT };
        numbers::points(text).filter(|points| *points >= 0).unwrap_or_else(|| {
            self.remarks.push(format!("its points are {}, which is not a number; it gives 1 point", quote(text)));
            POINT
        })
    }

    fn feedback(&mut self, item: &Element, ident: &str) -> String {
        let found = item.children.iter().find(|it| it.name == "itemfeedback" && it.attribute("ident") == ident);
        found.map_or_default(|feedback| self.markdown(feedback))
    }

    fn labels<'a>(&mut self, item: &'a Element) -> Vec<(&'a str, String)> {
        let labels = item.child("presentation").map_or_default(|it| it.descendants("response_label"));
        labels.into_iter().map(|label| (label.attribute("ident"), self.markdown(label))).collect()
    }

    fn choices(&mut self, item: &Element, kind: ItemKind) -> Result<(), String> {
        let (rules, max_points) = rules(item);
        let (mut right, mut partly) = (Vec::new(), Vec::new());
        for rule in &rules {
            let chosen = comparisons(rule.condition, "varequal").into_iter().map(|it| it.text.trim());
            // In a single-choice question, only the highest-scoring option is right. With multiple answers, every
            // option that earns points is right.
            let is_right = kind == ItemKind::Choices || Some(rule.points) == max_points;
            if is_right { right.extend(chosen) } else { partly.extend(chosen) }
        }
        self.item.set_kind(kind);
        // Canvas gives partial credit unless the quiz turns it off.
        let all_or_nothing = metadata(item, "scoring_algorithm") == Some("AllOrNothing");
        self.item.partial_credit = kind == ItemKind::Choices && !all_or_nothing;
        for (ident, text) in self.labels(item) {
            let is_right = right.contains(&ident);
            if !is_right && partly.contains(&ident) {
                self.remarks.push(format!("{} gave some of the points; here it gives none", quote(&text)));
            }
            let own = self.feedback(item, &format!("{ident}_fb"));
            let linked = linked_feedback(item, ident).filter(|_| own.is_empty()).map(|link| self.feedback(item, link));
            self.item.options.push(ItemOption { right: is_right, feedback: linked.unwrap_or(own), text, weight: 0 });
        }
        if self.item.options.iter().any(|option| option.right) {
            return Ok(());
        }
        Err("a choice without a right answer was left out".into())
    }

    fn ordering(&mut self, item: &Element) -> Result<(), String> {
        let labels = self.labels(item);
        let order = rules(item).0.into_iter().flat_map(|rule| comparisons(rule.condition, "varequal"));
        let found = order.map(|it| labels.iter().find(|(ident, _)| *ident == it.text.trim()));
        let options: Option<Vec<ItemOption>> =
            found.map(|label| Some(ItemOption { text: label?.1.clone(), ..ItemOption::default() })).collect();
        let Some(options) = options.filter(|options| options.len() == labels.len()) else {
            return Err("an ordering was left out: it does not give the order of all its options".into());
        };
        self.item.set_kind(ItemKind::Ordering);
        self.item.options = options;
        // Canvas's New Quizzes tool gives each end of the ordering a label, such as "earliest" or "latest". Add the
        // labels to the prompt.
        let ends = item.descendants("material").into_iter().filter(|it| !it.attribute("position").is_empty());
        let ends: Vec<String> = ends.map(|end| self.markdown(end)).filter(|text| !text.is_empty()).collect();
        if let [first, last] = &*ends {
            self.item.prompt.extend(["\n\n(first: ", first, "; last: ", last, ")"]);
        }
        Ok(())
    }

    /// Reads numeric answers from the scoring rules. Uses a rule's range if the rule has one, and the rule's exact
    /// values otherwise. Exclusive bounds such as `vargt` are treated as inclusive.
    fn numeric(&mut self, item: &Element) -> Result<(), String> {
        self.item.set_kind(ItemKind::Numeric);
        let (rules, max_points) = rules(item);
        for rule in &rules {
            let bound = |names: [&str; 2]| {
                names.iter().flat_map(|name| comparisons(rule.condition, name)).map(|it| it.text.trim()).next()
            };
            let range = bound(["vargte", "vargt"]).zip(bound(["varlte", "varlt"]));
            let exact = || comparisons(rule.condition, "varequal").into_iter().map(|it| it.text.trim());
            let numbers: Vec<NumericAnswer> = match range {
                Some((low, high)) => numbers::between(low, high).into_iter().collect(),
                None => exact()
                    .filter_map(numbers::parse_rounded)
                    .map(|value| NumericAnswer { value: value.to_string(), tolerance: String::new() })
                    .collect(),
            };
            if numbers.is_empty() {
                return Err("a question was left out: its answer is neither a number nor a range".into());
            }
            if Some(rule.points) == max_points {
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

    /// Makes this draft an essay question. An essay is not simply right or wrong, so any feedback for right or wrong
    /// answers is dropped, and a remark says so.
    fn essay(&mut self, item: &Element) {
        self.item.set_kind(ItemKind::Essay);
        for ident in ["correct_fb", "general_incorrect_fb"] {
            let text = self.feedback(item, ident);
            if !text.is_empty() {
                self.remarks.push(format!("{} was left out: this answer is graded by hand", quote(&text)));
            }
        }
    }

    fn short_text(&mut self, item: &Element) -> Result<(), String> {
        self.item.set_kind(ItemKind::ShortText);
        let (rules, max_points) = rules(item);
        let (mut accepted, mut substrings) = (Vec::new(), Vec::new());
        for rule in &rules {
            let texts = comparisons(rule.condition, "varequal").into_iter().map(|it| it.text.trim());
            if Some(rule.points) == max_points {
                accepted.extend(texts.filter(|text| !text.is_empty()));
                substrings.extend(comparisons(rule.condition, "varsubstring").into_iter().map(|it| it.text.trim()));
            } else {
                self.remarks
                    .extend(texts.map(|text| format!("{} gave some of the points; here it gives none", quote(text))));
            }
        }
        self.read_case(item);
        self.accept(accepted, &substrings)
    }

    /// Makes the question case-sensitive if all of its right answers are. In the DTD of IMS QTI 1.2, `varequal` and
    /// `varsubstring` have the attribute `case`, which is `No` by default.
    fn read_case(&mut self, item: &Element) {
        let (rules, max_points) = rules(item);
        let mut answers = Vec::new();
        for rule in rules.iter().filter(|rule| Some(rule.points) == max_points) {
            answers.extend(comparisons(rule.condition, "varequal"));
            answers.extend(comparisons(rule.condition, "varsubstring"));
        }

        let sensitive = answers.iter().filter(|it| it.attribute("case").eq_ignore_ascii_case("yes")).count();
        self.item.case_sensitive = sensitive > 0 && sensitive == answers.len();
        if sensitive > 0 && !self.item.case_sensitive {
            self.remarks.push("letter case counted in only some of its answers; here it is ignored in all".into());
        }
    }

    /// Sets the accepted answers. A response is right if it equals one of `exact` or contains one of `substrings`.
    fn accept(&mut self, exact: Vec<&str>, substrings: &[&str]) -> Result<(), String> {
        if exact.is_empty() && substrings.is_empty() {
            return Err("a question was left out: it has no right answer".into());
        }
        self.item.wildcards = !substrings.is_empty();
        let literal = |text: &str| if substrings.is_empty() { text.to_owned() } else { text.replace('*', "\\*") };
        let patterns = substrings.iter().map(|part| format!("*{}*", literal(part)));
        self.item.accepted = exact.into_iter().map(literal).chain(patterns).collect();
        Ok(())
    }

    /// Reads a question with a single blank. The prompt marks the blank as `[name]`. The result is a choice question if
    /// the blank has options, and a short text question otherwise.
    fn blank(&mut self, item: &Element) -> Result<(), String> {
        let responses = responses(item);
        let [response] = &*responses else { return Err(MULTIPLE_RESPONSES_ERROR.into()) };
        self.item.prompt = self.item.prompt.replace(&format!("[{}]", response_name(response)), BLANK);
        let labels = response.descendants("response_label");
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

    /// Reads the feedback for right and wrong answers. In a single-choice question, that feedback is appended to each
    /// option's own feedback.
    fn read_outcome_feedback(&mut self, item: &Element) {
        let (right, wrong) = (self.feedback(item, "correct_fb"), self.feedback(item, "general_incorrect_fb"));
        if self.item.kind() == ItemKind::Choice {
            for option in &mut self.item.options {
                append(&mut option.feedback, if option.right { &right } else { &wrong });
            }
        } else {
            (self.item.right_feedback, self.item.wrong_feedback) = (right, wrong);
        }
        if matches!(self.item.kind(), ItemKind::Numeric | ItemKind::ShortText) {
            self.read_answer_feedback(item);
        }
    }

    /// Reads the feedback for specific answers that students type. Keeps the feedback only if the question has a single
    /// right answer and the feedback belongs to that answer.
    fn read_answer_feedback(&mut self, item: &Element) {
        let has_one_answer = self.item.accepted.len() + self.item.numbers.len() == 1;
        for feedback in item.children.iter().filter(|it| it.name == "itemfeedback") {
            let ident = feedback.attribute("ident");
            let text = if is_general_feedback(ident) { String::new() } else { self.markdown(feedback) };
            if has_one_answer && is_right_answer_feedback(item, ident, &self.item.accepted) {
                append(&mut self.item.right_feedback, &text);
            } else if !text.is_empty() {
                self.remarks.push(format!("{} was left out: it is only for one answer", quote(&text)));
            }
        }
    }
}

/// Collects the `material` elements that make up the prompt, skipping those inside response fields.
fn collect_prompt_materials<'a>(element: &'a Element, materials: &mut Vec<&'a Element>) {
    for child in &element.children {
        if child.name == "material" {
            materials.push(child);
        } else if !child.name.starts_with("response_") && !child.name.starts_with("render_") {
            collect_prompt_materials(child, materials);
        }
    }
}

fn append(text: &mut String, line: &str) {
    if !text.is_empty() && !line.is_empty() {
        text.push('\n');
    }
    *text += line;
}
