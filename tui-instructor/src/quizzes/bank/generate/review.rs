//! What the review of practice drafts shows and decides. A question and its variants are one entry.

use std::collections::BTreeMap;

use lectern_frontend::session::{Change, Query, Result, Session};
use lectern_frontend::text::count;
use lectern_proto::v1::{self, EventKind};

use crate::quizzes::bank::{self, Shelf, original_of};

/// A question, and the drafts of its variants.
#[derive(Clone, Debug, PartialEq)]
pub struct Family {
    pub question: v1::Item,
    /// True if only the variants are drafts.
    pub is_approved: bool,
    pub variants: Vec<v1::Item>,
}

impl Family {
    /// Creates the entry of a draft without variants.
    pub fn of(draft: v1::Item) -> Self {
        Self { question: draft, is_approved: false, variants: Vec::new() }
    }

    pub fn drafts(&self) -> impl Iterator<Item = &v1::Item> {
        let question = (!self.is_approved).then_some(&self.question);
        question.into_iter().chain(&self.variants)
    }

    /// Names the entry in a sentence, as in `draft 3 and 2 variants`.
    pub fn name(&self) -> String {
        let number = self.question.number;
        let variants = count(self.variants.len(), "variant", "variants");
        if self.is_approved {
            format!("{variants} of question {number}")
        } else if self.variants.is_empty() {
            format!("draft {number}")
        } else {
            format!("draft {number} and {variants}")
        }
    }

    /// Returns the name with a capital letter.
    pub fn title(&self) -> String {
        self.name().replacen("draft", "Draft", 1)
    }

    /// Returns the question with its answer, its variants and its feedback, as Markdown.
    pub fn markdown(&self) -> String {
        let Some(content) = &self.question.content else { return String::new() };
        let warning = if is_by_model(content) { "*A model wrote this. Check its answer.*\n\n" } else { "" };

        let mut parts = vec![format!("{warning}{}", content.prompt), answers(content)];
        parts.extend(self.variants.iter().filter_map(|variant| describe_variant(variant, content)));
        parts.push(content.feedback.clone());
        parts.join("\n\n")
    }
}

fn answers(content: &v1::ItemContent) -> String {
    let options =
        content.options.iter().map(|it| format!("- {}: {}", if it.right { "Right" } else { "Wrong" }, it.text));
    let typed = typed_answers(content).into_iter().map(|text| format!("Answer: `{text}`"));
    let answers: Vec<String> = options.chain(typed).collect();
    answers.join("\n")
}

fn typed_answers(content: &v1::ItemContent) -> Vec<&str> {
    content.accepted.iter().chain(content.numbers.iter().map(|it| &it.value)).map(String::as_str).collect()
}

/// Shows a variant by the lines that differ from its original's, or whole if their lines don't correspond.
fn describe_variant(variant: &v1::Item, original: &v1::ItemContent) -> Option<String> {
    let content = variant.content.as_ref()?;
    let pairs = content.prompt.lines().zip(original.prompt.lines());
    let changed: Vec<&str> = pairs.filter(|(own, other)| own != other).map(|(own, _)| own.trim()).collect();

    let corresponds = content.prompt.lines().count() == original.prompt.lines().count();
    let is_code = !changed.is_empty() && changed.iter().all(|line| !line.contains('`'));
    Some(if corresponds && is_code && content.options.is_empty() {
        let typed = typed_answers(content).join("` or `");
        format!("**Variant {}** with `{}` gives `{typed}`", variant.number, changed.join("` and `"))
    } else {
        format!("**Variant {}**\n\n{}\n\n{}", variant.number, content.prompt, answers(content))
    })
}

/// Of the generated questions, only a model's have options.
pub(super) fn is_by_model(content: &v1::ItemContent) -> bool {
    content.source.is_some() && !content.options.is_empty()
}

pub fn is_for_practice(draft: &v1::Item) -> bool {
    draft.content.as_ref().is_some_and(|it| it.pools() == v1::ItemPools::None)
}

/// Groups drafts by their originals, which are drafts or among the `approved` questions. A variant whose original is
/// neither gets an entry of its own.
pub fn families(drafts: Vec<v1::Item>, approved: Vec<v1::Item>) -> Vec<Family> {
    let mut families = BTreeMap::new();
    for question in approved {
        families.insert(question.number, Family { is_approved: true, ..Family::of(question) });
    }

    // An original's number is below those of its variants.
    for draft in drafts {
        if let Some(family) = original_of(&draft).and_then(|number| families.get_mut(&number)) {
            family.variants.push(draft);
        } else {
            families.insert(draft.number, Family::of(draft));
        }
    }
    families.into_values().filter(|family| family.drafts().next().is_some()).collect()
}

/// Counts questions and variants, as in `3 drafts and 5 variants`. Neither is named if there are none of it.
pub(super) fn count_both(questions: usize, noun: &str, variants: usize) -> String {
    let counted_questions = count(questions, noun, &format!("{noun}s"));
    let counted_variants = count(variants, "variant", "variants");
    match (questions, variants) {
        (_, 0) => counted_questions,
        (0, _) => counted_variants,
        _ => format!("{counted_questions} and {counted_variants}"),
    }
}

pub(super) fn count_drafts(drafts: &[&v1::Item]) -> String {
    let variants = drafts.iter().filter(|draft| original_of(draft).is_some()).count();
    count_both(drafts.len() - variants, "draft", variants)
}

pub(super) fn numbers(drafts: &[&v1::Item]) -> Vec<u32> {
    let mut numbers: Vec<u32> = drafts.iter().map(|draft| draft.number).collect();
    numbers.sort_unstable();
    numbers
}

/// The practice drafts of the course with this slug. Drafts for quizzes are left out, so that a review never releases
/// their answers.
#[derive(Clone, Debug, PartialEq)]
pub struct PracticeDrafts(pub(super) String);

impl Query for PracticeDrafts {
    type Output = Vec<Family>;
    const EVENTS: &[EventKind] = &[EventKind::Quiz];

    fn course(&self) -> Option<&str> {
        Some(&self.0)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let mut drafts = Shelf::Drafts.questions(&self.0).run(session).await?;
        drafts.retain(is_for_practice);

        let is_draft = |number: u32| drafts.binary_search_by_key(&number, |draft| draft.number).is_ok();
        let approved = if drafts.iter().filter_map(original_of).all(is_draft) {
            Vec::new()
        } else {
            Shelf::Active.questions(&self.0).run(session).await?
        };
        Ok(families(drafts, approved))
    }
}

/// Builds the request that approves practice drafts and releases them.
pub(super) fn approve(course: &str, drafts: &[&v1::Item]) -> v1::ReleaseItemsRequest {
    v1::ReleaseItemsRequest { course: course.into(), items: numbers(drafts), withdraw: false, approve: true }
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Decline {
    pub course: String,
    pub numbers: Vec<u32>,
}

impl Change for Decline {
    type Output = ();

    async fn apply(self, session: &Session) -> Result<()> {
        for number in self.numbers {
            bank::archive(&self.course, number, true).apply(session).await?;
        }
        Ok(())
    }
}
