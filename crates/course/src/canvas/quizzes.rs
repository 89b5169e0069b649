//! Converts question banks and quizzes. `crate::questions` reads the questions.
//!
//! The cluster refuses an invalid question or quiz, which would stop the whole course from being applied. The checks
//! here follow `server/lms/src/requests/quizzes`, and leave out only the part that is invalid.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::io::{Read, Seek};

use crate::questions::{Assessment, AssessmentEntry, Element};
use lectern_grading::points;
use lectern_proto::POINT;
use lectern_proto::v1::{self, ItemContent, ItemKind, ItemPool, KeepScore, QuizEntry, QuizSettings, ResultsWhen};

use super::Converter;
use super::assignments::{Task, TaskKind};
use super::cartridge::Resource;
use super::links::Source;
use super::values::{self, flag};
use crate::folder::file_name;
use crate::{Assignment, Item, MAX_TITLE_BYTES, NEW_ACCESS_CODE, Problem, Quiz, Result};

/// The suffix of question files in Canvas's own QTI dialect, which supports more question types than Common Cartridge.
const CANVAS_SUFFIX: &str = ".xml.qti";
const MAX_QUESTIONS: usize = 200;
const MAX_MINUTES: u32 = 7 * 24 * 60;

/// The course's questions, and the quizzes that ask them.
pub(super) struct Bank {
    quizzes: HashMap<String, Assessment>,
    /// For each question in the export, its (number in the converted course, points), or `None` if it was left out.
    numbers: Vec<Option<(u32, i64)>>,
}

impl<R: Read + Seek> Converter<R> {
    pub(super) fn add_quiz(&mut self, resource: &Resource, by_id: &HashMap<&str, &Resource>) {
        let cartridge = &mut self.contents.cartridge;
        let mut file = format!("non_cc_assessments/{}{CANVAS_SUFFIX}", resource.id);
        if cartridge.has_content(&file) {
            cartridge.ignore(resource.main_file());
        } else {
            resource.main_file().clone_into(&mut file);
        }
        let beside = format!("{}/assessment_meta.xml", resource.id);
        let mut files = resource.dependent_files(by_id).into_iter().chain(&resource.files).chain([&beside]);
        let meta = match files.find(|path| file_name(path) == "assessment_meta.xml" && cartridge.has_content(path)) {
            Some(path) => self.xml(path),
            None => self.standard_meta(&file),
        };
        let mut settings = meta.child("assignment").unwrap_or(&meta).clone();
        // Append the quiz's settings after the assignment's. Lookups return the first match, so the assignment's
        // settings take precedence.
        settings.children.extend(meta.children.iter().filter(|child| child.children.is_empty()).cloned());
        let html = meta.value("description").to_owned();
        if resource.kind.ends_with("question-bank") {
            self.bank_files.push(file);
        } else {
            self.add_task(&resource.id, Task::new(settings, html, TaskKind::Quiz(Box::new(meta), file)));
        }
    }

    /// Builds the settings of a quiz that has only Common Cartridge fields, without Canvas's extensions.
    fn standard_meta(&mut self, file: &str) -> Element {
        let root = self.contents.cartridge.xml(file).unwrap_or_default();
        let quiz = root.child("assessment").unwrap_or(&root);
        let fields = quiz.child("qtimetadata").map_or_default(|it| it.descendants("qtimetadatafield"));
        let field = |label: &str| {
            fields.iter().find(|field| field.value("fieldlabel") == label).map_or("", |field| field.value("fieldentry"))
        };
        let values = [
            ("title", quiz.attribute("title")),
            ("time_limit", field("qmd_timelimit")),
            ("allowed_attempts", field("cc_maxattempts")),
        ];
        let children =
            values.map(|(name, text)| Element { name: name.into(), text: text.into(), ..Element::default() });
        Element { children: children.into(), ..Element::default() }
    }

    /// Adds the questions of all quizzes and banks to the course.
    pub(super) fn read_questions(&mut self) -> Result<Bank> {
        let mut subjects: HashMap<String, String> = HashMap::new();
        let mut paths = std::mem::take(&mut self.bank_files);
        for task in &self.tasks {
            if let TaskKind::Quiz(_, file) = &task.kind {
                subjects.insert(file.clone(), format!("assignments/{}/task.md", task.slug));
                paths.push(file.clone());
            }
        }
        paths.extend(self.contents.cartridge.unread().into_iter().filter(|path| path.ends_with(CANVAS_SUFFIX)));
        let (mut files, mut seen) = (Vec::new(), HashSet::new());
        for path in paths.into_iter().filter(|path| seen.insert(path.clone())) {
            match self.contents.cartridge.text_bytes(&path) {
                Ok(bytes) => files.push((path, bytes)),
                Err(message) => self.notes.left_out(&path, message),
            }
        }
        let mut resolve = |file: &str, address: &str| self.resolve(address, &Source::Questions(file.to_owned()));
        let read = crate::questions::read_assessments(&files, &mut resolve)
            .map_err(|problem| Problem::new("the file", problem.message))?;
        let subject = |file: &str| subjects.get(file).map_or("questions", String::as_str);
        for note in &read.imported.notes {
            let message = note.message.replace("; export the whole course, which includes its question banks", "");
            self.notes.push(note.left_out > 0, subject(&note.location.file), &message);
        }
        let mut numbers = Vec::new();
        for mut question in read.imported.questions {
            clean(&mut question.content);
            if let Some(reason) = refusal(&question.content) {
                let prompt = values::line(&question.content.prompt, 60);
                let message = format!("a question was left out: {reason} (“{prompt}”)");
                self.notes.left_out(subject(&question.location.file), message);
                numbers.push(None);
                continue;
            }
            let points = question.content.points;
            let item = Item::new(&v1::Item { content: Some(question.content), ..v1::Item::default() });
            self.course.items.push(item.map_err(|message| Problem::new("a question", message))?);
            numbers.push(u32::try_from(self.course.items.len()).ok().map(|number| (number, points)));
        }
        Ok(Bank { quizzes: read.quizzes, numbers })
    }

    /// Adds a task's quiz to the course, and sets the assignment's type and points.
    pub(super) fn convert_quiz(&mut self, index: usize, bank: &Bank, assignment: &mut Assignment) -> Result<()> {
        let subject = self.subject(&Source::Task(index));
        let TaskKind::Quiz(meta, file) = &self.tasks[index].kind else { return Ok(()) };
        let (meta, mut files) = (meta.clone(), vec![file.clone()]);
        let mut entries = Vec::new();
        if let Some(assessment) = bank.quizzes.get(&files[0]) {
            files.extend(assessment.banks.iter().cloned());
            entries = self.entries(assessment, bank, &subject);
        }
        self.tasks[index].question_files = files;
        if meta.value("available") == "false" && meta.child("assignment").is_none() {
            assignment.published = false;
        }
        if entries.is_empty() {
            (assignment.submission_types, assignment.published) = (vec!["none".into()], false);
            self.notes
                .changed(&subject, "an unpublished assignment, because the quiz has no question that Lectern can ask");
            return Ok(());
        }
        // A quiz made with Canvas's "New Quizzes" tool has the submission type `external_tool`. Canvas scales the score
        // of such a quiz to the assignment's points, so scale the questions' points in the same way.
        let is_scaled = self.tasks[index].settings.value("submission_types") == "external_tool";
        let own = total_points(&entries);
        if is_scaled && own > 0 && assignment.points > 0 && own != assignment.points {
            for entry in entries.iter_mut().filter(|entry| entry.points > 0) {
                let scaled = i128::from(entry.points) * i128::from(assignment.points) / i128::from(own);
                entry.points = i64::try_from(scaled).unwrap_or(0).max(1);
            }
            let rest = assignment.points - total_points(&entries);
            if let Some(entry) = entries.iter_mut().find(|entry| entry.pool.is_none() && entry.points > 0) {
                entry.points += rest.max(0);
            }
            let (from, to) = (points::format(own), points::format(assignment.points));
            self.notes.changed(&subject, format!("its questions were scaled from {from} points to the quiz's {to}"));
        }
        let total = total_points(&entries);
        // Ignore differences below 0.01 points. These are rounding errors from splitting a question into several parts.
        if assignment.points > 0 && (total - assignment.points).abs() >= POINT / 100 {
            let (now, before) = (points::format(total), points::format(assignment.points));
            self.notes.changed(&subject, format!("its questions give {now} points; in Canvas it had {before}"));
        }
        (assignment.submission_types, assignment.points) = (vec!["quiz".into()], total);
        assignment.allowed_attempts = meta.value("allowed_attempts").parse().unwrap_or(0);
        assignment.anonymous_grading = false;
        let settings = self.quiz_settings(&meta, entries, &subject);
        self.course.quizzes.push(Quiz::new(&assignment.slug, &settings).map_err(|it| Problem::new(subject, it))?);
        Ok(())
    }

    fn quiz_settings(&mut self, meta: &Element, entries: Vec<QuizEntry>, subject: &str) -> QuizSettings {
        let hide = meta.value("hide_results");
        let scores = match hide {
            "" => ResultsWhen::AfterAttempt,
            "always" => ResultsWhen::Never,
            _ => ResultsWhen::AfterClose,
        };
        let is_delayed =
            !meta.value("show_correct_answers_at").is_empty() || flag(meta, "show_correct_answers_last_attempt");
        let answers = match scores {
            _ if !flag(meta, "show_correct_answers") => ResultsWhen::Never,
            ResultsWhen::AfterAttempt if is_delayed => ResultsWhen::AfterClose,
            scores => scores,
        };
        if scores == ResultsWhen::AfterClose || answers == ResultsWhen::AfterClose {
            self.notes.changed(subject, "the results that Canvas showed later are shown when the quiz closes");
        }
        // Access codes are never stored in a course folder, so a quiz that had one in Canvas gets a new code.
        let access_code = if meta.value("access_code").is_empty() { "" } else { NEW_ACCESS_CODE };
        if !access_code.is_empty() {
            self.notes.changed(subject, "it gets a new access code");
        }
        let hides_again = flag(meta, "one_time_results") || !meta.value("hide_correct_answers_at").is_empty();
        for (is_used, feature) in [
            (!meta.value("ip_filter").is_empty(), "the limit to certain IP addresses"),
            (flag(meta, "require_lockdown_browser"), "the lockdown browser"),
            (flag(meta, "cant_go_back"), "the rule that students can't go back to a question"),
            (flag(meta, "anonymous_submissions"), "anonymity: staff see who gave each answer"),
            (hides_again, "hiding results again"),
        ] {
            if is_used {
                self.notes.left_out(subject, feature);
            }
        }
        let keep = match meta.value("scoring_policy") {
            "keep_latest" => KeepScore::Latest,
            "keep_average" => KeepScore::Average,
            _ => KeepScore::Highest,
        };
        let minutes = u32::try_from((values::points(meta.value("time_limit")) + POINT - 1) / POINT).unwrap_or(0);
        QuizSettings {
            entries,
            shuffle_questions: flag(meta, "shuffle_questions"),
            shuffle_options: flag(meta, "shuffle_answers"),
            time_limit_seconds: minutes.min(MAX_MINUTES) * 60,
            keep: keep.into(),
            scores: scores.into(),
            answers: answers.into(),
            access_code: access_code.into(),
            ..QuizSettings::default()
        }
    }

    /// Converts a quiz's single questions and random pools to quiz entries. Drops repeated questions, and reduces the
    /// number drawn from a pool if too few of its questions remain.
    fn entries(&mut self, assessment: &Assessment, bank: &Bank, subject: &str) -> Vec<QuizEntry> {
        let single = |entry: &AssessmentEntry| match entry {
            AssessmentEntry::Question { index, .. } => bank.numbers[*index].map(|(number, _)| number),
            AssessmentEntry::Pool { .. } => None,
        };
        let singles: BTreeSet<u32> = assessment.entries.iter().filter_map(single).collect();
        let (mut entries, mut asked, mut count) = (Vec::new(), BTreeSet::new(), 0);
        let mut pools: Vec<(BTreeSet<u32>, usize)> = Vec::new();
        for entry in &assessment.entries {
            if count == MAX_QUESTIONS {
                self.notes.left_out(subject, format!("all but its first {MAX_QUESTIONS} questions"));
                break;
            }
            match entry {
                AssessmentEntry::Question { index, points } => {
                    let Some((item, own)) = bank.numbers[*index] else { continue };
                    if !asked.insert(item) {
                        self.notes.left_out(subject, "the repetition of a question that it asked twice");
                        continue;
                    }
                    // If an entry has 0 points, the cluster uses the question's own points.
                    let points = if *points > 0 { (*points).min(values::MAX_POINTS) } else { own };
                    entries.push(QuizEntry { item, pool: None, points });
                    count += 1;
                }
                AssessmentEntry::Pool { draw, points, questions, has_parts } => {
                    let numbers = questions.iter().filter_map(|index| bank.numbers[*index]).map(|(number, _)| number);
                    let items: BTreeSet<u32> = numbers.filter(|number| !singles.contains(number)).collect();
                    let taken: usize =
                        pools.iter().map(|(other, draw)| other.intersection(&items).take(*draw).count()).sum();
                    let possible = items.len().saturating_sub(taken).min(MAX_QUESTIONS - count).min(*draw);
                    if possible < *draw {
                        self.notes.changed(subject, format!("a group draws {possible} questions instead of {draw}"));
                    }
                    if *has_parts {
                        self.notes.changed(subject, "a group draws single parts of the questions that were split");
                    }
                    if possible == 0 {
                        continue;
                    }
                    let draw = u32::try_from(possible).unwrap_or(1);
                    let pool = ItemPool { draw, items: items.iter().copied().collect(), ..ItemPool::default() };
                    // The cluster refuses a pool without points.
                    let points = if *points > 0 { (*points).min(values::MAX_POINTS) } else { POINT };
                    entries.push(QuizEntry { item: 0, pool: Some(pool), points });
                    pools.push((items, possible));
                    count += possible;
                }
            }
        }
        entries
    }
}

fn total_points(entries: &[QuizEntry]) -> i64 {
    entries.iter().map(|entry| entry.points * entry.pool.as_ref().map_or(1, |pool| i64::from(pool.draw))).sum()
}

/// Normalises a question as the cluster does, and removes repeated options.
fn clean(item: &mut ItemContent) {
    let options = item.options.iter_mut().flat_map(|option| [&mut option.text, &mut option.feedback]);
    let texts = [&mut item.prompt, &mut item.feedback, &mut item.right_feedback, &mut item.wrong_feedback];
    for text in texts.into_iter().chain(options) {
        let cleaned = values::body(text, usize::MAX);
        cleaned.trim().clone_into(text);
    }
    if item.kind() != ItemKind::Ordering {
        let mut seen = HashSet::new();
        // Canvas's editor starts with four options, and authors leave the spare ones empty.
        item.options.retain(|it| (it.right || !it.text.is_empty()) && seen.insert((it.text.clone(), it.right)));
    }
    let lines = |texts: &[String], max_bytes: usize, case_sensitive: bool| {
        let mut seen = HashSet::new();
        let lines = texts.iter().map(|text| values::line(text, max_bytes));
        let key = |line: &String| if case_sensitive { line.clone() } else { line.to_lowercase() };
        lines.filter(|line| !line.is_empty() && seen.insert(key(line))).collect::<Vec<_>>()
    };
    item.accepted = lines(&item.accepted, usize::MAX, item.case_sensitive);
    item.topics = lines(&item.topics, MAX_TITLE_BYTES, false);
    item.topics.truncate(20);
    item.points = item.points.min(values::MAX_POINTS);
}

/// Returns why the cluster would refuse a question, if it would.
fn refusal(item: &ItemContent) -> Option<&'static str> {
    let options = item.options.iter().flat_map(|option| [&option.text, &option.feedback]);
    let mut texts = [&item.feedback, &item.right_feedback, &item.wrong_feedback].into_iter().chain(options);
    let distinct: HashSet<&String> = item.options.iter().map(|option| &option.text).collect();
    let is_choice = matches!(item.kind(), ItemKind::Choice | ItemKind::Choices);
    let checks = [
        (item.prompt.is_empty(), "it has no text"),
        (item.prompt.len() > 16 * 1024, "its text is longer than 16 KiB"),
        (texts.any(|text| text.len() > 4 * 1024), "an option or a feedback is longer than 4 KiB"),
        (item.accepted.iter().any(|text| text.len() > MAX_TITLE_BYTES), "an answer is longer than 200 bytes"),
        (item.options.len() > 50 || item.accepted.len().max(item.numbers.len()) > 100, "it has too many answers"),
        (item.options.iter().any(|option| option.text.is_empty()), "an option is empty"),
        (distinct.len() < item.options.len(), "two options are the same"),
        ((is_choice || item.kind() == ItemKind::Ordering) && item.options.len() < 2, "it has fewer than two options"),
        (is_choice && !item.options.iter().any(|option| option.right), "no option is right"),
        (item.kind() == ItemKind::ShortText && item.accepted.is_empty(), "no answer is right"),
    ];
    checks.into_iter().find_map(|(fails, reason)| fails.then_some(reason))
}
