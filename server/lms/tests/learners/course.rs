//! A course in the real domain, with one instructor and one student.

use std::collections::BTreeSet;

use lectern_lms::testing::World;
use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{self, AccountRights, EnrollmentType};

use super::Dice;
use super::bank::{Bank, Question};

const COURSE: &str = "cs1";
const ANSWER_MS: i64 = 20_000;

pub struct Course {
    pub world: World,
    pub bank: Bank,
    /// The families of which the quiz may ask a member.
    pub reserved: BTreeSet<u32>,
}

impl Course {
    /// Creates the course, and releases all questions.
    pub fn new(bank: Bank) -> Self {
        let mut world = World::new();
        let course_id = world.course(COURSE);
        for (username, kind) in [("ines", EnrollmentType::Instructor), ("ada", EnrollmentType::Student)] {
            let user_id = world.person(username, AccountRights::default());
            world.enroll(&course_id, &user_id, kind);
        }

        let items = bank.0.iter().map(Question::content).collect();
        let create = v1::CreateItemsRequest { course: COURSE.into(), items, drafted: false };
        world.run::<()>("ines", Body::CreateItems(create)).unwrap();

        let items = bank.0.iter().map(|question| question.number).collect();
        let release = v1::ReleaseItemsRequest { course: COURSE.into(), items, ..Default::default() };
        world.run::<()>("ines", Body::ReleaseItems(release)).unwrap();
        Self { world, bank, reserved: BTreeSet::new() }
    }

    /// Adds a quiz that never closes. It names one question, which may be a variant, and may draw from another topic.
    pub fn add_quiz(&mut self, dice: &mut Dice) {
        let named = self.bank.any_question(dice);
        self.reserved.insert(named.family);
        let mut entries = vec![v1::QuizEntry { item: named.number, pool: None, points: POINT }];

        let topic = self.bank.any_topic(dice);
        if !named.topics.contains(&topic) {
            self.reserved.extend(self.bank.0.iter().filter(|it| it.topics.contains(&topic)).map(|it| it.family));
            let pool = Some(v1::ItemPool { draw: 1, topic, ..Default::default() });
            entries.push(v1::QuizEntry { item: 0, pool, points: POINT });
        }

        let settings = Some(v1::AssignmentSettings {
            title: "Quiz".into(),
            submission_types: vec![v1::SubmissionType::Quiz.into()],
            ..Default::default()
        });
        let create =
            v1::CreateAssignmentRequest { course: COURSE.into(), slug: "quiz".into(), settings, ..Default::default() };
        self.world.run::<()>("ines", Body::CreateAssignment(create)).unwrap();

        let settings = Some(v1::QuizSettings { entries, keep: v1::KeepScore::Highest.into(), ..Default::default() });
        let set =
            v1::SetQuizRequest { course: COURSE.into(), assignment: "quiz".into(), settings, ..Default::default() };
        self.world.run::<()>("ines", Body::SetQuiz(set)).unwrap();
    }

    /// Returns the questions of a topic that aren't reserved.
    pub fn open_questions<'a>(&'a self, topic: &'a str) -> impl Iterator<Item = &'a Question> {
        let in_topic = self.bank.0.iter().filter(move |question| question.topics.iter().any(|it| it == topic));
        in_topic.filter(|question| !self.reserved.contains(&question.family))
    }

    /// Asks for a question. Returns `None` if the quiz has reserved the whole topic.
    pub fn ask(&mut self, topic: &str) -> Option<(Question, v1::PracticeQuestion)> {
        let request = v1::PractiseRequest { course: COURSE.into(), topic: topic.into() };
        let asked = match self.world.run::<v1::PractiseResponse>("ada", Body::Practise(request)) {
            Ok(response) => response.question.unwrap(),
            Err(reason) => {
                assert_eq!((&*reason, self.open_questions(topic).count()), ("NOTHING_TO_PRACTISE", 0), "{topic}");
                return None;
            }
        };

        let number: usize = asked.question.as_ref().unwrap().prompt.parse().unwrap();
        Some((self.bank.0[number - 1].clone(), asked))
    }

    pub fn answer(&mut self, asked: &v1::PracticeQuestion, is_right: bool) -> v1::AnswerPracticeResponse {
        let text = if is_right { "right" } else { "wrong 1" };
        let options = &asked.question.as_ref().unwrap().options;
        let answer = match (1..).zip(options).find(|(_, option)| *option == text) {
            Some((position, _)) => v1::Answer { chosen: vec![position], ..Default::default() },
            None => v1::Answer { text: text.into(), ..Default::default() },
        };

        self.world.now_ms += ANSWER_MS;
        let request = v1::AnswerPracticeRequest { course: COURSE.into(), number: asked.number, answer: Some(answer) };
        self.world.run("ada", Body::AnswerPractice(request)).unwrap()
    }
}
