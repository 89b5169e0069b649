//! The server's rules for questions and quizzes.

use std::collections::{BTreeMap, BTreeSet};

use lectern_grading::quiz::FULL_WEIGHT;
use lectern_grading::scientific;
use lectern_proto::v1::{ItemContent, ItemKind, ItemPool, ItemPools, QuizSettings};

use super::{DAY_SECONDS, MAX_SHORT_TEXT_BYTES, Rules};
use crate::parts::{Kind, PartId, VARIANT_OF};

const MAX_PROMPT_BYTES: usize = 16 * 1024;
const MAX_OPTIONS: usize = 50;
const MAX_ANSWERS: usize = 100;
const MAX_VARIANTS: usize = 10;
const MAX_QUESTIONS: usize = 200;
const MAX_TIME_LIMIT_SECONDS: u32 = 7 * DAY_SECONDS;

fn is_in_pool(pool: &ItemPool, number: u32, question: &ItemContent) -> bool {
    (pool.items.is_empty() || pool.items.contains(&number))
        && lectern_grading::quiz::may_draw(pool, question.pools())
        && (pool.topic.is_empty() || question.topics.contains(&pool.topic))
        && (pool.difficulty == 0 || pool.difficulty == question.difficulty)
}

impl Rules<'_> {
    pub(super) fn questions_and_quizzes(&mut self) {
        let course = self.course;
        let bank: Vec<ItemContent> = course.items.iter().map(|it| it.content().unwrap_or_default()).collect();
        let mut variants: BTreeMap<u32, usize> = BTreeMap::new();
        for (item, question) in course.items.iter().zip(&bank) {
            self.part = PartId::new(Kind::Question, &item.key);
            self.question(question);
            self.settings_of_kind(question, item.practice);
            self.options(question);

            if question.variant_of != 0 {
                let count = variants.entry(question.variant_of).or_default();
                *count += 1;
                self.at_most(VARIANT_OF, *count, MAX_VARIANTS, "variants of one question");
                self.require(question.pools() == ItemPools::None, "pools", "a variant can't be in a quiz's pool");
            }
        }

        for quiz in &course.quizzes {
            self.part = PartId::new(Kind::Quiz, &quiz.assignment);
            self.quiz(&quiz.settings().unwrap_or_default(), &bank);
        }
    }

    fn question(&mut self, it: &ItemContent) {
        self.points("points", it.points);
        self.topics(&it.topics);
        self.at_most("prompt", it.prompt.len(), MAX_PROMPT_BYTES, "bytes");
        for feedback in [&it.feedback, &it.right_feedback, &it.wrong_feedback] {
            self.at_most("feedback", feedback.len(), MAX_SHORT_TEXT_BYTES, "bytes of feedback");
        }

        self.at_most("accepted", it.accepted.len().max(it.numbers.len()), MAX_ANSWERS, "answers");
        for answer in &it.accepted {
            self.line("accepted", answer, "an accepted answer");
        }
        for number in &it.numbers {
            let value = &number.value;
            self.require(scientific::normalize(value).is_some(), "number", format!("`{value}` is not a number"));
            let is_valid = scientific::normalize(&number.tolerance).is_some_and(|text| !text.starts_with('-'));
            self.require(is_valid || number.tolerance.is_empty(), "number", "a tolerance is a number, 0 or above");
        }
    }

    /// Reports the settings that belong to other kinds of question.
    fn settings_of_kind(&mut self, it: &ItemContent, is_practice: bool) {
        use ItemKind::{Choice, Choices, Essay, Numeric, Ordering, ShortText};

        let kind = it.kind();
        for (name, is_set, is_allowed) in [
            ("option", !it.options.is_empty(), matches!(kind, Choice | Choices | Ordering)),
            ("right", it.options.iter().any(|option| option.right), kind != Ordering),
            ("number", !it.numbers.is_empty(), kind == Numeric),
            ("accepted", !it.accepted.is_empty(), kind == ShortText),
            ("wildcards", it.wildcards, kind == ShortText),
            ("case_sensitive", it.case_sensitive, kind == ShortText),
            ("ignore_spaces", it.ignore_spaces, kind == ShortText),
            ("partial_credit", it.partial_credit, matches!(kind, Choices | Ordering)),
            ("right_feedback", !it.right_feedback.is_empty(), kind != Essay),
            ("wrong_feedback", !it.wrong_feedback.is_empty(), kind != Essay),
            ("practice", is_practice, kind != Essay),
        ] {
            self.require(is_allowed || !is_set, name, format!("this kind of question can't have `{name}`"));
        }
    }

    fn options(&mut self, it: &ItemContent) {
        self.at_most("option", it.options.len(), MAX_OPTIONS, "options");
        self.distinct("option", it.options.iter().map(|option| &option.text), "option");

        let has_weights = it.options.iter().any(|option| option.weight != 0);
        for (index, option) in it.options.iter().enumerate() {
            let field = format!("option/{index}");
            self.require(!option.text.is_empty(), &field, "the option is empty");
            self.at_most(&field, option.text.len().max(option.feedback.len()), MAX_SHORT_TEXT_BYTES, "bytes");

            let (fits, allowed) = match (it.kind(), option.right) {
                (ItemKind::Choice, true) => (matches!(option.weight, 0 | FULL_WEIGHT), "100"),
                (ItemKind::Choice, false) => ((0..FULL_WEIGHT).contains(&option.weight), "from 0 to below 100"),
                (ItemKind::Choices, true) => ((1..=FULL_WEIGHT).contains(&option.weight), "above 0, up to 100"),
                (ItemKind::Choices, false) => ((-FULL_WEIGHT..=0).contains(&option.weight), "from -100 to 0"),
                _ => (option.weight == 0, "left out"),
            };
            self.require(fits || !has_weights, &field, format!("this option's weight must be {allowed}"));
        }
    }

    fn quiz(&mut self, quiz: &QuizSettings, bank: &[ItemContent]) {
        self.at_most("time_limit", quiz.time_limit_seconds, MAX_TIME_LIMIT_SECONDS, "seconds");
        let count: usize = quiz.entries.iter().map(|it| it.pool.as_ref().map_or(1, |pool| pool.draw as usize)).sum();
        self.at_most("entry", count, MAX_QUESTIONS, "questions");

        let mut singles = BTreeSet::new();
        for (index, entry) in quiz.entries.iter().enumerate() {
            let field = format!("entry/{index}");
            self.points(&field, entry.points);
            let is_repeated = entry.pool.is_none() && !singles.insert(entry.item);
            self.require(!is_repeated, &field, "the quiz has this question twice");
        }

        // Pools can share questions. In the worst case, the earlier pools draw the shared ones.
        let mut earlier: Vec<(BTreeSet<u32>, usize)> = Vec::new();
        for (index, entry) in quiz.entries.iter().enumerate().take(MAX_QUESTIONS) {
            let Some(pool) = &entry.pool else { continue };
            let field = format!("entry/{index}");
            let named: BTreeSet<&u32> = pool.items.iter().collect();
            self.require(named.len() == pool.items.len(), &field, "the entry names a question twice");
            self.require(pool.draw > 0, &field, "the entry draws no question");

            let members = (1..).zip(bank).filter(|(number, question)| is_in_pool(pool, *number, question));
            let free: BTreeSet<u32> = members.map(|(number, _)| number).filter(|it| !singles.contains(it)).collect();
            let taken: usize = earlier.iter().map(|(other, draw)| other.intersection(&free).count().min(*draw)).sum();
            let left = free.len().saturating_sub(taken);
            let draw = pool.draw as usize;
            self.require(draw <= left, &field, format!("the entry draws {draw}, but has only {left} to draw from"));
            earlier.push((free, draw));
        }
    }
}
