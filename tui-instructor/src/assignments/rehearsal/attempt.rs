//! Draws and scores a trial attempt at a quiz.

use lectern_frontend::text;
use lectern_grading::quiz::{covers_version, mark};
use lectern_proto::v1::{self, ItemContent, ItemKind};

use crate::assignments::blueprint::Blueprint;

/// An attempt that exists only in memory.
pub struct Attempt {
    pub questions: Vec<v1::Question>,
    keys: Vec<Key>,
}

/// What is needed to score a question.
struct Key {
    content: ItemContent,
    /// The options' positions in `content`, from 1, in the order shown.
    order: Vec<u32>,
    regrades: Vec<v1::ItemRegrade>,
}

impl Attempt {
    /// Draws and shuffles the questions. The same seed gives the same attempt.
    pub fn draw(blueprint: &Blueprint, seed: i64) -> Self {
        let settings = blueprint.quiz_settings();
        let mut random = blake3::Hasher::new().update(&seed.to_be_bytes()).finalize_xof();
        let mut used: Vec<u32> = settings.entries.iter().map(|entry| entry.item).collect();
        let mut drawn = Vec::new();
        for entry in &settings.entries {
            let Some(pool) = &entry.pool else {
                drawn.extend(blueprint.item(entry.item).map(|item| (item, entry.points)));
                continue;
            };
            let mut items: Vec<&v1::Item> =
                blueprint.bank.iter().filter(|item| !used.contains(&item.number) && is_in(pool, item)).collect();
            shuffle(&mut items, &mut random);
            for item in items.into_iter().take(pool.draw as usize) {
                used.push(item.number);
                drawn.push((item, entry.points));
            }
        }
        if settings.shuffle_questions {
            shuffle(&mut drawn, &mut random);
        }
        let ask = |(number, (item, points)): (u32, (&v1::Item, i64))| {
            let content = item.content.clone().unwrap_or_default();
            let mut options: Vec<(u32, String)> = (1..).zip(content.options.iter().map(|it| it.text.clone())).collect();
            if settings.shuffle_options || content.kind() == ItemKind::Ordering {
                shuffle(&mut options, &mut random);
            }
            let (order, options) = options.into_iter().unzip();
            let regrades = blueprint.quiz.iter().flat_map(|quiz| &quiz.regrades);
            let mut regrades: Vec<_> =
                regrades.filter(|it| it.item == item.number && covers_version(it, item.version)).cloned().collect();
            // The options of an older version may have had other positions.
            for regrade in regrades.iter_mut().filter(|it| ![0, item.version].contains(&it.version)) {
                regrade.options.clear();
            }
            let question = v1::Question {
                number,
                kind: content.kind,
                prompt: content.prompt.clone(),
                options,
                points,
                item: item.number,
                item_version: item.version,
                case_sensitive: content.case_sensitive,
                ..Default::default()
            };
            (question, Key { content, order, regrades })
        };
        let (questions, keys) = (1..).zip(drawn).map(ask).unzip();
        Self { questions, keys }
    }

    /// Scores all answers.
    pub fn finish(&mut self) {
        for (question, key) in self.questions.iter_mut().zip(&self.keys) {
            question.result = Some(key.result(question));
        }
    }

    pub fn is_finished(&self) -> bool {
        self.questions.iter().all(|question| question.result.is_some())
    }

    pub fn points_possible(&self) -> i64 {
        self.questions.iter().map(|question| question.points).sum()
    }

    /// Returns the score without essays. The other questions share the points of dropped ones.
    pub fn score(&self) -> i64 {
        let counted = self
            .questions
            .iter()
            .filter_map(|it| Some((it.result.as_ref().filter(|result| !result.dropped)?.score, it.points)));
        match counted.fold((0, 0), |sum, it| (sum.0 + it.0, sum.1 + it.1)) {
            (_, 0) => self.points_possible(),
            (score, possible) => lectern_grading::quiz::round_half_up(self.points_possible(), score, possible),
        }
    }

    /// Describes the score of a finished attempt.
    pub fn summary(&self) -> String {
        let score = format!("{} of {}", text::points(self.score()), text::with_points(self.points_possible()));
        match self.questions.iter().filter(|it| it.result.as_ref().is_some_and(|result| result.waits)).count() {
            0 => score,
            essays => format!("{score}, and {} to grade", text::count(essays, "essay", "essays")),
        }
    }
}

impl Key {
    fn result(&self, question: &v1::Question) -> v1::QuestionResult {
        let item = &self.content;
        let answer = question.answer.clone().unwrap_or_default();
        let option = |position: u32| &item.options[position as usize - 1];
        let chosen: Vec<u32> = answer
            .chosen
            .iter()
            .filter_map(|number| self.order.get((*number as usize).checked_sub(1)?).copied())
            .collect();
        let typed = &answer.text;
        let mark = mark(item, &chosen, typed, question.points, &self.regrades.iter().collect::<Vec<_>>());
        let mut right: Vec<(u32, u32)> = self.order.iter().copied().zip(1..).collect();
        if item.kind() == ItemKind::Ordering {
            right.sort_unstable();
        } else {
            right.retain(|(position, _)| option(*position).right);
        }
        let numbers = item.numbers.iter().map(|it| match &*it.tolerance {
            "" | "0" => it.value.clone(),
            tolerance => format!("{} ± {tolerance}", it.value),
        });
        let outcome = if mark.right { &item.right_feedback } else { &item.wrong_feedback };
        let feedback = chosen.iter().map(|position| &option(*position).feedback).chain([outcome, &item.feedback]);
        v1::QuestionResult {
            score: mark.score,
            right: mark.right,
            dropped: mark.dropped,
            waits: item.kind() == ItemKind::Essay && !answer.text.trim().is_empty() && !mark.right && !mark.dropped,
            right_options: right.into_iter().map(|(_, number)| number).collect(),
            right_texts: numbers.chain(item.accepted.iter().cloned()).collect(),
            feedback: feedback.filter(|text| !text.trim().is_empty()).cloned().collect::<Vec<_>>().join("\n"),
            comment: String::new(),
            source: item.source.clone(),
        }
    }
}

fn is_in(pool: &v1::ItemPool, item: &v1::Item) -> bool {
    item.content.as_ref().is_some_and(|content| {
        (pool.items.is_empty() || pool.items.contains(&item.number))
            && lectern_grading::quiz::may_draw(pool, content.pools())
            && (pool.topic.is_empty() || content.topics.contains(&pool.topic))
            && [0, content.difficulty].contains(&pool.difficulty)
    })
}

fn shuffle<T>(values: &mut [T], random: &mut blake3::OutputReader) {
    values.sort_by_cached_key(|_| {
        let mut key = [0; 8];
        random.fill(&mut key);
        key
    });
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn shuffled_answers_score_and_pools_repeat_nothing() {
        let mut quiz = crate::tests::fake::quizzes::blueprint();
        let settings = quiz.quiz.as_mut().unwrap().settings.as_mut().unwrap();
        settings.shuffle_options = true;
        for entry in &mut settings.entries[1..] {
            entry.item = 0;
            entry.pool = Some(v1::ItemPool { draw: 1, ..Default::default() });
        }
        let mut seen = BTreeSet::new();
        for seed in 0..40 {
            let mut attempt = Attempt::draw(&quiz, seed);
            let right = if attempt.questions[0].options[0] == "three times" { 1 } else { 2 };
            attempt.questions[0].answer = Some(v1::Answer { chosen: vec![right], text: String::new() });
            attempt.finish();
            assert_eq!(attempt.summary(), "2 of 6 points");
            assert_eq!(attempt.questions[0].result.as_ref().unwrap().right_options, [right]);
            seen.insert((right, attempt.questions[1].item, attempt.questions[2].item));
        }
        assert_eq!(seen, [(1, 2, 3), (1, 3, 2), (2, 2, 3), (2, 3, 2)].into());
    }
}
