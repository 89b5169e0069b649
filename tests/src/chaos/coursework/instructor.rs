//! A simulated instructor who grades work and changes rules. Each change is retried until the server acknowledges it,
//! so the server must always have the same data as the reference model in `model.rs`.

use std::fmt::Write as _;
use std::time::{Duration, Instant};

use lectern_client::{Client, v1};

use super::computer::Computer;
use super::folder::{self, COURSE, FIRST_SUBMISSION_MS};
use super::model::{Assignment, Model, POINT, Policy, Student, Submission, slug, username};
use super::{Counts, call};
use crate::chaos::call::Nodes;
use crate::chaos::dice::Dice;
use crate::chaos::retry::{RETRY_INTERVAL, RETRY_TIMEOUT};
use crate::chaos::school::School;
use crate::chaos::service::Answer;
use crate::chaos::workload::World;

/// Enough students that recalculating their grades takes several Raft log entries, so that faults can interrupt it.
const STUDENTS: usize = 150;
const FIRST_ASSIGNMENTS: usize = 5;
const MAX_ASSIGNMENTS: usize = 10;
const MAX_DAYS_LATE: u32 = 4;
const GRADING_INTERVAL: Duration = Duration::from_millis(500);
/// How long to wait for a node's recalculated gradebook while faults are active. After that, the comparison is skipped.
const COMPARE_TIMEOUT: Duration = Duration::from_secs(3);
/// The timeout for reading the gradebook, which is slow on a busy machine.
const READ_TIMEOUT: Duration = Duration::from_secs(20);
/// The id of the random number stream. It differs from those of the clients and the runners.
const STREAM: u64 = 2 << 32;

#[derive(Clone, Copy)]
enum Step {
    Grade,
    Extend,
    ChangePolicy,
    ApplyFolder,
    /// Compares a node's gradebook with the expected grades. Doing so only at the end of the run would miss wrong
    /// grades that a later recalculation corrects.
    Compare,
}

/// The steps that the instructor repeats, each time in another order.
const STEPS: [Step; 8] = {
    use Step::{ApplyFolder, ChangePolicy, Compare, Extend, Grade};
    [Grade, Grade, Grade, Extend, ChangePolicy, ApplyFolder, Compare, Compare]
};

pub struct Instructor {
    pub counts: Counts,
    client: Client,
    nodes: Nodes,
    computer: Computer,
    dice: Dice,
    model: Model,
    /// The student who was graded last.
    student: usize,
    /// The time of the latest submission.
    submitted_ms: i64,
    /// How long the latest `course apply` took.
    apply_time: Duration,
}

impl Instructor {
    /// Creates the course with its students, assignments and policy.
    pub async fn begin(school: &School, nodes: Nodes, computer: Computer, seed: u64) -> Result<Self, String> {
        let (client, mut dice) = (school.admin().clone(), Dice::new(seed, STREAM));
        // Enrol the students first. Work that is overdue when they join doesn't count as missing.
        folder::apply(&computer, &[]).await?;
        let state = Some(v1::CourseState::Available.into());
        call(&client, v1::UpdateCourseRequest { course: COURSE.into(), state, ..Default::default() }).await?;
        call(&client, roster()).await?;
        let assignments: Vec<_> = (0..FIRST_ASSIGNMENTS).map(|_| random_assignment(&mut dice)).collect();
        let begun = Instant::now();
        folder::apply(&computer, &assignments).await?;
        let apply_time = begun.elapsed();
        let model = Model { assignments, students: vec![Student::default(); STUDENTS], ..Model::default() };
        let (counts, submitted_ms) = (Counts::new(), FIRST_SUBMISSION_MS);
        let nodes = nodes.with_timeout(READ_TIMEOUT);
        let mut instructor =
            Self { counts, client, nodes, computer, dice, model, student: 0, submitted_ms, apply_time };
        instructor.change_policy().await?;
        instructor.counts.clear();
        Ok(instructor)
    }

    /// Runs the `STEPS` in random order until `world` is stopped, but each at least once. Then verifies every node's
    /// gradebook.
    pub async fn run(&mut self, world: &World<School>) -> Result<(), String> {
        let (token, mut steps) = (world.service.admin_token(), STEPS);
        for taken in (0..).take_while(|taken| *taken < STEPS.len() || !world.is_stopped()) {
            if taken % STEPS.len() == 0 {
                self.dice.shuffle(&mut steps);
            }
            match steps[taken % STEPS.len()] {
                Step::Grade => self.grade_student().await?,
                Step::Extend => self.extend().await?,
                Step::ChangePolicy => self.change_policy().await?,
                Step::ApplyFolder => self.apply_folder().await?,
                Step::Compare => {
                    let node = 1 + self.dice.below_u32(self.nodes.count());
                    self.compare(node, token, COMPARE_TIMEOUT).await?;
                }
            }
        }
        for node in 1..=self.nodes.count() {
            if !self.compare(node, token, RETRY_TIMEOUT).await? {
                return Err(format!("node {node} has no finished gradebook {RETRY_TIMEOUT:?} after the last fault"));
            }
        }
        folder::verify(&self.computer).await
    }

    fn count(&mut self, kind: &'static str, number: usize) {
        *self.counts.entry(kind).or_default() += number;
    }

    /// Grades several assignments of one student, so that they compete for late days.
    async fn grade_student(&mut self) -> Result<(), String> {
        tokio::time::sleep(GRADING_INTERVAL).await;
        self.student = self.dice.index(STUDENTS);
        for _ in 0..3 {
            let assignment = self.dice.index(self.model.assignments.len());
            let position = self.submit_once(assignment).await?;
            let given = self.dice.below_u32(11);
            self.set_grade(assignment, given).await?;
            self.model.students[self.student].submissions[position].given = Some(given);
            self.count("grades", 1);
        }
        Ok(())
    }

    /// Submits the assignment for the current student, unless already submitted. Returns the submission's index in the
    /// student's `submissions`.
    async fn submit_once(&mut self, assignment: usize) -> Result<usize, String> {
        let days_late = self.model.days_late(self.student, assignment);
        let submissions = &mut self.model.students[self.student].submissions;
        if let Some(position) = submissions.iter().position(|it| it.assignment == assignment) {
            return Ok(position);
        }
        self.submitted_ms += 1_000;
        let request = v1::SubmitForStudentRequest {
            course: COURSE.into(),
            assignment: slug(assignment),
            user: username(self.student),
            text: "work".into(),
            submitted_at_ms: Some(self.submitted_ms),
            reason: "sent by mail".into(),
            ..Default::default()
        };
        call(&self.client, request).await?;
        submissions.push(Submission { assignment, days_late, given: None });
        Ok(submissions.len() - 1)
    }

    async fn set_grade(&self, assignment: usize, given: u32) -> Result<(), String> {
        let read = v1::GetSubmissionRequest {
            course: COURSE.into(),
            assignment: slug(assignment),
            user: username(self.student),
            ..Default::default()
        };
        let grade = call(&self.client, read.clone()).await?.submission.and_then(|submission| submission.grade);
        let request = v1::SetGradeRequest {
            course: read.course,
            assignment: read.assignment,
            user: read.user,
            score: i64::from(given) * POINT,
            attempt: 1,
            base_revision: grade.map_or(0, |grade| grade.revision),
            reason: "graded again".into(),
            ..Default::default()
        };
        call(&self.client, request).await.map(drop)
    }

    /// Gives the current student an extension for a random assignment, unless its due date doesn't make their work late
    /// or they already have an extension.
    async fn extend(&mut self) -> Result<(), String> {
        let assignment = self.dice.index(self.model.assignments.len());
        let before = self.model.days_late(self.student, assignment);
        if before == 0 || self.model.students[self.student].extensions.contains_key(&assignment) {
            return Ok(());
        }
        let days_late = self.dice.below_u32(before);
        let due = Some(v1::OverriddenDate { at_ms: Some(folder::due_ms(days_late)) });
        let request = v1::SetOverrideRequest {
            course: COURSE.into(),
            assignment: slug(assignment),
            user: username(self.student),
            settings: Some(v1::OverrideSettings { due, ..Default::default() }),
            lower: true,
            ..Default::default()
        };
        call(&self.client, request).await?;
        self.model.students[self.student].extensions.insert(assignment, days_late);
        self.count("extensions", 1);
        Ok(())
    }

    async fn change_policy(&mut self) -> Result<(), String> {
        let dice = &mut self.dice;
        let new = Policy {
            late_percent: 1 + dice.below_u32(20),
            late_days: dice.below_u32(6),
            missing_percent: if dice.chance(30) { dice.below_u32(50) } else { self.model.policy.missing_percent },
            factor: 1 + dice.below_u32(9),
        };
        let late = v1::LatePolicy { deduct: new.late_percent * 100, interval: v1::LateInterval::Day.into(), floor: 0 };
        let column = v1::CalculatedColumn { name: "scaled".into(), formula: format!("{} * sum(homework)", new.factor) };
        let policy = Some(v1::GradingPolicy {
            late: Some(late),
            late_days: new.late_days,
            missing_percent: Some(new.missing_percent * 100),
            columns: vec![column],
            ..Default::default()
        });
        let revision = call(&self.client, v1::GetGradingPolicyRequest { course: COURSE.into() }).await?.revision;
        let (course, reason) = (COURSE.into(), String::new());
        call(&self.client, v1::UpdateGradingPolicyRequest { course, policy, revision, reason, lower: true }).await?;
        self.model.policy = new;
        self.count("policies", 1);
        Ok(())
    }

    /// Changes the rules of two assignments in the folder, sometimes adds an assignment, and applies the folder.
    async fn apply_folder(&mut self) -> Result<(), String> {
        let assignments = &mut self.model.assignments;
        for _ in 0..2 {
            let changed = self.dice.index(assignments.len());
            assignments[changed] = random_assignment(&mut self.dice);
        }
        if assignments.len() < MAX_ASSIGNMENTS && self.dice.chance(20) {
            assignments.push(random_assignment(&mut self.dice));
        }
        // `course apply` survives most node faults. To test a half-applied course folder, kill the command at a random
        // moment and run it again.
        let lifetime = self.apply_time * self.dice.below_u32(150) / 100;
        let begun = Instant::now();
        if let Ok(result) = tokio::time::timeout(lifetime, folder::apply(&self.computer, assignments)).await {
            result?;
            self.apply_time = begun.elapsed();
        } else {
            folder::apply(&self.computer, assignments).await?;
            self.apply_time = begun.elapsed().saturating_sub(lifetime);
            self.count("killed_applies", 1);
        }
        self.count("folders", 1);
        Ok(())
    }

    /// Compares a node's gradebook with the expected grades, and fails if they differ. Returns false if the node is
    /// still unavailable or recalculating after `timeout`.
    async fn compare(&mut self, node: u32, token: &str, timeout: Duration) -> Result<bool, String> {
        let begun = Instant::now();
        while begun.elapsed() < timeout {
            let request = v1::GetGradebookRequest { course: COURSE.into(), page_size: 500, ..Default::default() };
            match self.nodes.call(node, token, None, request).await {
                Answer::Done(book) if !book.recalculating => {
                    let grades = self.model.verify(&book).map_err(|difference| format!("node {node}: {difference}"))?;
                    self.count("compared_grades", grades);
                    return Ok(true);
                }
                Answer::Done(_) => self.count("reads_while_recalculating", 1),
                Answer::Refused(refusal) => return Err(format!("node {node}: {}", refusal.message)),
                Answer::NotDone(_) | Answer::Unknown(_) => {}
            }
            tokio::time::sleep(RETRY_INTERVAL).await;
        }
        Ok(false)
    }
}

fn random_assignment(dice: &mut Dice) -> Assignment {
    Assignment {
        points: 10 + dice.below_u32(5),
        days_late: dice.below_u32(MAX_DAYS_LATE + 1),
        late_percent: dice.chance(25).then(|| 1 + dice.below_u32(20)),
    }
}

fn roster() -> v1::ImportRosterRequest {
    let (mut users, mut enrollments) = ("user_id,login_id,full_name\n".to_owned(), "user_id,role\n".to_owned());
    for name in (0..STUDENTS).map(username) {
        let _ = writeln!(users, "{name},{name},{name}");
        let _ = writeln!(enrollments, "{name},student");
    }
    let (users_csv, enrollments_csv) = (users.into(), enrollments.into());
    v1::ImportRosterRequest { course: COURSE.into(), users_csv, enrollments_csv, ..Default::default() }
}
