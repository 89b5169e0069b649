//! The tour's chapters about a course: a graded submission, and practice that adapts.

use lectern_client::v1;
use serde::Deserialize;

use super::{Tour, chapter, event};
use crate::demo::Account;
use crate::demo::sample::{self, COURSE, STUDENT};
use crate::error::{At as _, Result, fail};
use crate::output::print;
use crate::program::Run as _;
use crate::wait::block_on;

const QUESTION_FILES: [&str; 2] = ["questions/basics.toml", "questions/practice.toml"];
const TOPIC: &str = "loops";
const ROUNDS: usize = 8;

impl Tour<'_> {
    pub(super) fn grading(&self) -> Result {
        chapter(
            "6. A submission is graded",
            "This is the same cluster, with one node dead. A student submits a program, and gets a signed receipt. \
             She sees her grade once the instructor posts it.",
        )?;
        let student = self.demo.student();
        let instructor = self.demo.instructor();
        self.show_command(&student, &["submit", "cs101/hello", "hello.py"])?;
        self.show_command(&instructor, &["grade", "set", "cs101/hello", STUDENT, "4", "--feedback", "Clear."])?;
        self.show_command(&instructor, &["grade", "post", "cs101/hello"])?;
        self.show_command(&student, &["grade", "show", "cs101/hello"])
    }

    pub(super) fn practice(&self) -> Result {
        chapter(
            "7. Practice adapts",
            "Two students practise loops. One gets every question wrong, and the other gets every question right. \
             Lectern estimates what each has mastered, and picks the next question's difficulty from 1 to 5. \
             The tutor then answers the same question differently. Without a model, it quotes the course.",
        )?;
        let bank: Bank = toml::from_str(&QUESTION_FILES.map(sample::text).join("\n")).at("questions")?;
        for (classmate, is_strong) in sample::classmates().iter().zip([false, true]) {
            let student = self.demo.classmate(&classmate.username);
            if is_strong {
                print("");
            }
            practise(&student, &bank, is_strong)?;
            self.show_command(&student, &["ask", COURSE, "What are the patterns of a loop?", "--tutor"])?;
        }
        Ok(())
    }

    /// Runs a command, and prints it with its output.
    fn show_command(&self, account: &Account<'_>, arguments: &[&str]) -> Result {
        print(format!("  $ {} {}", account.program, shell_words::join(arguments)));
        let output = account.command(arguments)?.current_dir(self.sample.path("term")).run()?;
        // A receipt would fill the screen.
        event(output.split("\n\nLectern receipt").next().unwrap_or_default());
        Ok(())
    }
}

fn practise(student: &Account<'_>, bank: &Bank, is_strong: bool) -> Result {
    let client = student.sign_in()?;
    let mut difficulties = Vec::new();
    let mut mastery = v1::TopicMastery::default();
    for _ in 0..ROUNDS {
        let next = block_on(client.call(v1::PractiseRequest { course: COURSE.into(), topic: TOPIC.into() }))?;
        let v1::PracticeQuestion { number, question, difficulty, .. } = next.question.unwrap_or_default();
        let Some(answer) = question.and_then(|question| bank.answer(&question, is_strong)) else {
            return fail("a practice question is not in the sample course");
        };
        let request = v1::AnswerPracticeRequest { course: COURSE.into(), number, answer: Some(answer) };
        mastery = block_on(client.call(request))?.topics.pop().unwrap_or(mastery);
        difficulties.push(difficulty.to_string());
    }
    event(format!(
        "{:<20} {} of {} right   difficulty {}   mastery {}%",
        student.username,
        mastery.right,
        mastery.answers,
        difficulties.join(" "),
        mastery.percent()
    ));
    Ok(())
}

/// The answers to the sample course's practice questions.
#[derive(Deserialize)]
struct Bank {
    item: Vec<Item>,
}

#[derive(Deserialize)]
struct Item {
    prompt: String,
    #[serde(default)]
    number: Vec<Number>,
    #[serde(default)]
    option: Vec<Choice>,
}

#[derive(Deserialize)]
struct Number {
    value: String,
}

#[derive(Deserialize)]
struct Choice {
    text: String,
    #[serde(default)]
    right: bool,
}

impl Bank {
    /// Returns a right or a wrong answer to `question`, whose options may be shuffled.
    fn answer(&self, question: &v1::Question, right: bool) -> Option<v1::Answer> {
        let item = self.item.iter().find(|item| item.prompt.trim() == question.prompt.trim())?;
        if let Some(Number { value }) = item.number.first() {
            let text = if right { value.clone() } else { format!("{value}1") };
            return Some(v1::Answer { text, ..Default::default() });
        }
        let choice = item.option.iter().find(|choice| choice.right == right)?;
        let (position, _) = (1..).zip(&question.options).find(|(_, text)| **text == choice.text)?;
        Some(v1::Answer { chosen: vec![position], ..Default::default() })
    }
}
