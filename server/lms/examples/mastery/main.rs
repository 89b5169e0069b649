//! Measures how well the mastery model predicts recorded student answers.
//!
//! ```text
//! cargo run --release -p lectern-lms --example mastery -- FILE.csv [--first | --fold N] [--without N] [--elo]
//! ```
//!
//! FILE has the columns `fold,student,item,skill,correct`, with the answers in chronological order. The model always
//! predicts an answer before learning from it. Each fold is evaluated in two modes:
//!
//! - *frozen*: the model is first trained on the other folds. Its question and topic parameters then stay fixed.
//! - *cold*: the model starts untrained.
//!
//! `--first` and `--fold` evaluate a single fold. `--without` excludes a fold from both training and evaluation, so
//! that the fold can be saved for a final test. `--elo` evaluates the Elo baseline instead of the mastery model.
//!
//! An answer to a question with several topics takes up consecutive rows, one per topic. Predicting row by row leaks
//! the outcome from the first row to the others. Each metric is therefore reported twice:
//!
//! - *answers*: consecutive rows with the same student, question and outcome are merged into one answer.
//! - *rows*: each row counts separately, as in most published results.
//!
//! The output is one line of JSON per fold.

#![allow(clippy::print_stdout)]

mod elo;

use std::collections::HashMap;
use std::process::ExitCode;

use lectern_lms::mastery::{Answer, Item, Learner, Practised, Skill, Topic, UpdateScope, observe, predict};

/// One recorded answer. Student, question and topic names are replaced by numeric ids.
#[derive(Clone)]
struct Event {
    fold: u32,
    student: usize,
    item: usize,
    topics: Vec<usize>,
    right: bool,
}

/// Assigns numeric ids to names, in order of first appearance.
#[derive(Default)]
struct Names(HashMap<String, usize>);

impl Names {
    fn number(&mut self, name: &str) -> usize {
        let next = self.0.len();
        *self.0.entry(name.to_owned()).or_insert(next)
    }
}

fn read(path: &str, merge: bool) -> Result<Vec<Event>, String> {
    let text = std::fs::read_to_string(path).map_err(|error| format!("{path} cannot be read: {error}"))?;
    let (mut students, mut items, mut topics) = (Names::default(), Names::default(), Names::default());
    let mut events: Vec<Event> = Vec::new();
    for (number, line) in text.lines().enumerate().skip(1) {
        let columns: Vec<&str> = line.split(',').collect();
        let &[fold, student, item, topic, correct] = columns.as_slice() else {
            return Err(format!("{path}, line {}: fold,student,item,skill,correct is expected", number + 1));
        };
        let fold = fold.parse().map_err(|_| format!("{path}, line {}: the fold is no number", number + 1))?;
        let event = Event {
            fold,
            student: students.number(student),
            item: items.number(item),
            topics: vec![topics.number(topic)],
            right: correct == "1",
        };
        match events.last_mut() {
            Some(last) if merge && is_same_answer(last, &event) => last.topics.extend(event.topics),
            _ => events.push(event),
        }
    }
    Ok(events)
}

/// Returns true if `row` repeats the answer in `last` for an additional topic.
fn is_same_answer(last: &Event, row: &Event) -> bool {
    let same = (last.fold, last.student, last.item, last.right) == (row.fold, row.student, row.item, row.right);
    same && !last.topics.contains(&row.topics[0])
}

/// A model that predicts answers and learns from them.
trait Model: Default {
    /// Predicts the probability that the answer is correct, then learns from the answer. Returns the prediction.
    fn step(&mut self, event: &Event, learns: UpdateScope) -> f64;
}

/// The mastery model's state, keyed by numeric id.
#[derive(Default)]
struct MasteryModel {
    learners: HashMap<usize, Learner>,
    skills: HashMap<(usize, usize), Skill>,
    topics: HashMap<usize, Topic>,
    items: HashMap<usize, Item>,
}

impl Model for MasteryModel {
    fn step(&mut self, event: &Event, learns: UpdateScope) -> f64 {
        let learner = self.learners.entry(event.student).or_default();
        let item = self.items.entry(event.item).or_default();
        let take = |topic: &usize| {
            let skill = self.skills.remove(&(event.student, *topic)).unwrap_or_default();
            (skill, self.topics.remove(topic).unwrap_or_default())
        };
        let mut taken: Vec<(Skill, Topic)> = event.topics.iter().map(take).collect();
        let topics: Vec<(&Skill, &Topic)> = taken.iter().map(|(skill, topic)| (skill, topic)).collect();
        let p = predict(learner, &topics, item, None);
        let mut practised: Vec<_> = taken.iter_mut().map(|(skill, topic)| Practised { skill, topic }).collect();
        observe(learner, &mut practised, item, Answer { right: event.right, options: None }, learns);
        for (number, (skill, topic)) in event.topics.iter().zip(taken) {
            self.skills.insert((event.student, *number), skill);
            self.topics.insert(*number, topic);
        }
        #[allow(clippy::cast_precision_loss)]
        let p = p.millionths() as f64 / 1e6;
        p
    }
}

/// Returns the area under the ROC curve, and the expected calibration error over ten equal-width bins.
#[allow(clippy::cast_precision_loss)]
fn auc_and_ece(predictions: &mut [(f64, bool)]) -> (f64, f64) {
    let mut bins = [(0.0, 0.0); 10];
    for &(p, right) in predictions.iter() {
        #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)]
        let bin = &mut bins[((p * 10.0) as usize).min(9)];
        bin.0 += p;
        bin.1 += f64::from(u8::from(right));
    }
    let ece = bins.iter().map(|(p, y)| (p - y).abs()).sum::<f64>() / predictions.len() as f64;
    predictions.sort_by(|a, b| a.0.total_cmp(&b.0));
    let (mut right, mut wrong, mut ordered) = (0.0, 0.0, 0.0);
    for tied in predictions.chunk_by(|a, b| a.0.total_cmp(&b.0).is_eq()) {
        let right_here = tied.iter().filter(|(_, right)| *right).count() as f64;
        let wrong_here = tied.len() as f64 - right_here;
        ordered += right_here * (wrong + wrong_here / 2.0);
        right += right_here;
        wrong += wrong_here;
    }
    (ordered / (right * wrong), ece)
}

type Predictions = Vec<(f64, bool)>;

fn predictions<M: Model>(events: &[Event], fold: u32, frozen: bool, held_out: Option<u32>) -> Predictions {
    let mut model = M::default();
    if frozen {
        for event in events.iter().filter(|event| event.fold != fold && held_out != Some(event.fold)) {
            model.step(event, UpdateScope::All);
        }
    }
    let learns = if frozen { UpdateScope::StudentOnly } else { UpdateScope::All };
    let tested = events.iter().filter(|event| event.fold == fold);
    tested.map(|event| (model.step(event, learns), event.right)).collect()
}

fn main() -> ExitCode {
    match run(&std::env::args().skip(1).collect::<Vec<_>>()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(message) => {
            eprintln!("{message}");
            ExitCode::FAILURE
        }
    }
}

fn run(args: &[String]) -> Result<(), String> {
    const USAGE: &str = "mastery FILE.csv [--first | --fold N] [--without N] [--elo]";
    let path = args.first().ok_or(USAGE)?;
    let option = |name: &str| {
        let value = args.iter().position(|arg| arg == name).map(|at| args.get(at + 1).map(String::as_str));
        value.map(|value| value.unwrap_or_default().parse::<u32>().map_err(|_| USAGE.to_owned())).transpose()
    };
    let (only, held_out) = (option("--fold")?, option("--without")?);
    let is_given = |name: &str| args.iter().any(|arg| arg == name);
    let predict: fn(&[Event], u32, bool, Option<u32>) -> Predictions =
        if is_given("--elo") { predictions::<elo::Blend> } else { predictions::<MasteryModel> };
    let kinds = [("answers", read(path, true)?), ("rows", read(path, false)?)];
    let mut folds: Vec<u32> = kinds[1].1.iter().map(|event| event.fold).collect();
    folds.sort_unstable();
    folds.dedup();
    let has_training_folds = folds.iter().filter(|fold| held_out != Some(**fold)).count() > 1;
    if is_given("--first") {
        folds.truncate(1);
    }
    for fold in folds {
        if only.is_some_and(|only| only != fold) || held_out == Some(fold) {
            continue;
        }
        let mut fields = vec![format!("\"fold\":{fold}")];
        for (kind, events) in &kinds {
            for (name, frozen) in [("frozen", true), ("cold", false)] {
                if frozen && !has_training_folds {
                    continue;
                }
                let mut predicted = predict(events, fold, frozen, held_out);
                let (auc, ece) = auc_and_ece(&mut predicted);
                fields.push(format!("\"{kind}_{name}_auc\":{auc:.4},\"{kind}_{name}_ece\":{ece:.4}"));
            }
            fields.push(format!("\"{kind}\":{}", events.iter().filter(|event| event.fold == fold).count()));
        }
        println!("{{{}}}", fields.join(","));
    }
    Ok(())
}
