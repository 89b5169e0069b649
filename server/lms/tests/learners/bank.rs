//! The question banks that learners practise on.

use lectern_proto::v1::{ItemContent, ItemKind, ItemOption, ItemPools};

use super::Dice;

const SAMPLE_COURSE: &str = include_str!("../../../../data/sample-course/questions/practice.toml");

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Shape {
    /// The topics, difficulties, options and variants of the sample course.
    Sample,
    /// Four topics of one to four questions.
    Tiny,
    /// Twelve topics of up to twelve questions, some of which have a second topic.
    Many,
}

impl Shape {
    pub const ALL: [Self; 3] = [Self::Sample, Self::Tiny, Self::Many];
}

#[derive(Clone, Debug)]
pub struct Question {
    pub number: u32,
    /// The number of the original, which is its own unless it is a variant.
    pub family: u32,
    pub topics: Vec<String>,
    pub difficulty: u32,
    /// The number of options, or 0 if the answer is typed.
    pub options: u32,
}

impl Question {
    /// Returns a question whose prompt is its number, and whose answer is `right`.
    pub fn content(&self) -> ItemContent {
        let mut content = ItemContent {
            prompt: self.number.to_string(),
            topics: self.topics.clone(),
            difficulty: self.difficulty,
            ..ItemContent::default()
        };
        if self.family != self.number {
            content.variant_of = self.family;
            content.set_pools(ItemPools::None);
        }
        if self.options == 0 {
            content.set_kind(ItemKind::ShortText);
            content.accepted = vec!["right".into()];
        } else {
            content.set_kind(ItemKind::Choice);
            content.options = (0..self.options).map(option).collect();
        }
        content
    }
}

fn option(position: u32) -> ItemOption {
    let text = if position == 0 { "right".into() } else { format!("wrong {position}") };
    ItemOption { text, right: position == 0, ..ItemOption::default() }
}

/// The questions, by number. Variants come last.
pub struct Bank(pub Vec<Question>);

impl Bank {
    pub fn new(shape: Shape, dice: &mut Dice) -> Self {
        match shape {
            Shape::Sample => Self::sample(),
            Shape::Tiny => Self::random(4, 4, dice),
            Shape::Many => Self::random(12, 12, dice),
        }
    }

    fn sample() -> Self {
        let file: toml::Table = SAMPLE_COURSE.parse().unwrap();
        let items = file["item"].as_array().unwrap();
        let mut questions = Vec::new();
        for (number, item) in (1..).zip(items) {
            let original = (1..).zip(items).find(|(_, other)| item.get("variant_of") == Some(&other["key"]));
            let options = item.get("option").map_or(0, |options| options.as_array().unwrap().len());
            questions.push(Question {
                number,
                family: original.map_or(number, |(number, _)| number),
                topics: item["topics"].clone().try_into().unwrap(),
                difficulty: item.get("difficulty").map_or(1, |it| it.clone().try_into().unwrap()),
                options: u32::try_from(options).unwrap(),
            });
        }
        Self(questions)
    }

    fn random(topics: u32, most_questions: u32, dice: &mut Dice) -> Self {
        let mut bank = Self(Vec::new());
        for topic in 0..topics {
            for _ in 0..=dice.below(most_questions) {
                let mut topics = vec![format!("topic {topic}")];
                if topic > 4 && dice.chance(0.1) {
                    topics.push(format!("topic {}", dice.below(topic)));
                }
                let number = bank.next_number();
                let options = if dice.chance(0.3) { 4 } else { 0 };
                bank.0.push(Question { number, family: number, topics, difficulty: 1 + dice.below(5), options });
            }
        }

        for original in bank.0.clone() {
            for _ in 0..dice.below(6).saturating_sub(2) {
                bank.0.push(Question { number: bank.next_number(), ..original.clone() });
            }
        }
        bank
    }

    fn next_number(&self) -> u32 {
        u32::try_from(self.0.len()).unwrap() + 1
    }

    pub fn any_question(&self, dice: &mut Dice) -> &Question {
        &self.0[dice.below(self.next_number() - 1) as usize]
    }

    pub fn any_topic(&self, dice: &mut Dice) -> String {
        self.any_question(dice).topics[0].clone()
    }
}
