//! Splits QTI matching, categorization and multiple-blank questions into one question per response field.

use super::item::{Draft, Kind, response_name, responses};
use super::scoring::is_general_feedback;
use crate::questions::parts::{OTHER_BLANK, check_limits, split_points, split_remark};
use crate::questions::xml::Element;

/// The type of a question with several response fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Parts {
    /// A matching question. Each response field has a label, which students must pair with one of the options.
    Pairs,
    /// A categorization question. Each field is a category that can hold any number of the options.
    Categories,
    /// A fill-in-the-blanks question. Each field appears in the prompt as `[name]`.
    Blanks,
}

impl Parts {
    /// Classifies a question by `type_name`, or by its response fields if `type_name` is empty. Returns `None` unless
    /// the question has multiple parts.
    pub(super) fn classify(type_name: &str, responses: &[&Element]) -> Option<Self> {
        let has_texts = || responses.iter().all(|it| it.name == "response_lid" && it.child("material").is_some());
        let allows_multiple = || responses.iter().all(|it| it.attribute("rcardinality") == "Multiple");
        match type_name {
            "matching_question" => Some(Self::Pairs),
            "categorization_question" => Some(Self::Categories),
            _ if responses.len() < 2 => None,
            "fill_in_multiple_blanks_question" | "multiple_dropdowns_question" => Some(Self::Blanks),
            "" if has_texts() => Some(if allows_multiple() { Self::Categories } else { Self::Pairs }),
            _ => None,
        }
    }

    fn name(self) -> &'static str {
        match self {
            Self::Pairs => "pairs",
            Self::Categories => "categories",
            Self::Blanks => "blanks",
        }
    }

    /// Builds one question per response field. `shared` holds the prompt, total points and general feedback.
    pub(super) fn split(self, item: &Element, mut shared: Draft) -> Result<Vec<Draft>, String> {
        let responses = responses(item);
        if responses.is_empty() {
            return Err("a question was left out: it has no place for an answer".into());
        }
        check_limits(&shared.item.prompt, responses.len(), self.name())?;
        let mut drafts = Vec::new();
        for (response, points) in responses.iter().zip(split_points(shared.item.points, responses.len())) {
            let part = isolate_response(item, response);
            let mut draft = Draft { item: shared.item.clone(), ..Draft::default() };
            draft.item.points = points;
            if self == Self::Blanks {
                let names =
                    responses.iter().map(|it| response_name(it)).filter(|name| *name != response_name(response));
                let mask_blank = |text: String, name| text.replace(&format!("[{name}]"), OTHER_BLANK);
                draft.item.prompt = names.fold(draft.item.prompt, mask_blank);
                draft.read_answers(&part, Kind::Blank)?;
            } else {
                let label = response.child("material").map_or_default(|material| draft.markdown(material));
                let prompt = format!("{}\n\n{label}", draft.item.prompt);
                prompt.trim().clone_into(&mut draft.item.prompt);
                draft.read_answers(&part, if self == Self::Pairs { Kind::Choice } else { Kind::Choices })?;
                // Sort the options. Otherwise the nth option would always be the answer to the nth question.
                draft.item.options.sort_by(|one, other| one.text.cmp(&other.text));
            }
            shared.remarks.append(&mut draft.remarks);
            shared.missing.append(&mut draft.missing);
            drafts.push(draft);
        }
        if drafts.len() > 1 {
            shared.remarks.push(split_remark(drafts.len(), self.name()));
        }
        if let Some(first) = drafts.first_mut() {
            (first.remarks, first.missing) = (shared.remarks, shared.missing);
        }
        Ok(drafts)
    }
}

/// Returns a copy of the item that keeps only one response field, along with that field's scoring and feedback.
fn isolate_response(item: &Element, response: &Element) -> Element {
    let response_id = response.attribute("ident");
    let labels = response.descendants("response_label");
    let feedback_id = format!("{}_fb", response_name(response));
    let is_kept = |element: &&Element| match &*element.name {
        "response_lid" | "response_str" | "response_num" => element.attribute("ident") == response_id,
        "itemfeedback" => {
            let ident = element.attribute("ident");
            let matches_label = |label: &&Element| ident.strip_suffix("_fb") == Some(label.attribute("ident"));
            is_general_feedback(ident) || ident == feedback_id || labels.iter().any(matches_label)
        }
        _ => ["", response_id].contains(&element.attribute("respident")),
    };
    let mut part = filtered(item, &is_kept);
    // Canvas shows a pair's feedback only after a wrong answer.
    for feedback in part.children.iter_mut().filter(|it| it.name == "itemfeedback") {
        for (_, ident) in
            feedback.attributes.iter_mut().filter(|(name, ident)| name == "ident" && *ident == feedback_id)
        {
            *ident = "general_incorrect_fb".into();
        }
    }
    part
}

fn filtered(element: &Element, is_kept: &impl Fn(&&Element) -> bool) -> Element {
    Element {
        name: element.name.clone(),
        attributes: element.attributes.clone(),
        text: element.text.clone(),
        children: element.children.iter().filter(is_kept).map(|child| filtered(child, is_kept)).collect(),
        line: element.line,
        markup: element.markup.clone(),
    }
}
