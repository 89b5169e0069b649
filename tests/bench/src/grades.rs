//! Measures the performance cost of grading rules. Each measurement alternates with its baseline:
//!
//! * Opening a large gradebook with five calculated columns, compared with none.
//! * Submissions while a late rule changes for all students, compared with no change.

use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use clap::Args;
use lectern_client::{Client, v1};
use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_tests::Class;
use tokio::runtime::Runtime;

use crate::caller::{COURSE, Workload, text_of};
use crate::lectern::Lectern;
use crate::report::{self, Comparison, load_header, load_line};
use crate::seeder::{Seeder, actor};
use crate::stats::Stats;
use crate::system::{CONNECTIONS, System, callers};
use crate::{BenchResult, load, print_line};

/// The number of clients that submit while a rule changes, and the time between a client's submissions.
const PACED_CLIENTS: (usize, Duration) = (32, Duration::from_millis(100));
/// For each assignment, one in this many students has late work with a grade.
const GRADED_ONE_IN: usize = 10;
/// How long after the due date the graded work was submitted.
const LATENESS: Duration = Duration::from_hours(36);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// The group that holds all assignments.
const GROUP: &str = "homework";
const COLUMNS: [(&str, &str); 5] = [
    ("average", "mean(percent(homework))"),
    ("top", "mean(best(8, percent(homework)))"),
    ("punctual", "count(on_time(homework))"),
    ("capped", "min(100, total + 2)"),
    ("score", "max(capped, (average + top) / 2)"),
];

/// Measure calculated columns and rule changes, each against a baseline.
#[derive(Args)]
pub struct Grades {
    /// Number of students in the course.
    #[arg(long, default_value_t = 10_000, value_parser = clap::value_parser!(u32).range(10..=50_000))]
    students: u32,
    /// Number of assignments in the course.
    #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=500))]
    assignments: u32,
    /// How many times each figure and its baseline are measured.
    #[arg(long, default_value_t = 5, value_parser = clap::value_parser!(u32).range(1..=20))]
    turns: u32,
    /// How long a turn of submissions lasts.
    #[arg(long, default_value_t = 5, value_parser = clap::value_parser!(u64).range(1..=60))]
    seconds: u64,
    /// Print the results as JSON on the last line.
    #[arg(long)]
    json: bool,
}

impl Grades {
    pub fn run(&self, runtime: &Runtime) -> BenchResult<()> {
        print_line(&load_header());
        let mut lectern = Lectern::start(runtime)?;
        self.fill(&mut lectern)?;
        let instructor = lectern_tests::load::client(&lectern.class.instructor, &lectern.class.cluster.endpoints());
        let mut comparisons = Vec::from(self.compare_columns(runtime, &lectern, &instructor)?);
        comparisons.push(self.change_rule(runtime, &mut lectern, &instructor)?);
        print_line(&report::table(&comparisons));
        if self.json {
            print_line(&report::json_line(&comparisons));
        }
        Ok(())
    }

    async fn pause(&self) {
        tokio::time::sleep(Duration::from_secs(self.seconds)).await;
    }

    /// Adds the students and assignments. The graded work is late, so that the late rule decides its score.
    fn fill(&self, lectern: &mut Lectern) -> BenchResult<()> {
        let class = &mut lectern.class;
        let admin = lectern_tests::load::client(&class.admin, &class.cluster.endpoints());
        let admin = actor(admin.options().token.as_ref().ok_or("the administrator is signed in")?)?;
        let due_at_ms = i64::try_from((SystemTime::now() - LATENESS).duration_since(UNIX_EPOCH)?.as_millis())?;
        let mut seeder = Seeder::open(&mut class.cluster)?;
        let people = seeder.add_students(&admin, &[COURSE.into()], "pupil", self.students as usize)?;
        let settings = Some(v1::AssignmentGroupSettings { name: "Homework".into(), ..Default::default() });
        let group = v1::CreateAssignmentGroupRequest { course: COURSE.into(), slug: GROUP.into(), settings };
        seeder.apply([(admin.clone(), Body::CreateAssignmentGroup(group))])?;
        for number in 0..self.assignments as usize {
            let slug = format!("hw{number}");
            let mut commands = vec![(admin.clone(), assignment(&slug, due_at_ms))];
            for (score, person) in
                (50..100).cycle().zip(people.iter().skip(number % GRADED_ONE_IN).step_by(GRADED_ONE_IN))
            {
                let (course, assignment) = (COURSE.to_owned(), slug.clone());
                let text = text_of(&person.username);
                let work = v1::SubmitRequest {
                    course: course.clone(),
                    assignment: assignment.clone(),
                    text,
                    ..Default::default()
                };
                let (user, score) = (person.username.clone(), score * POINT);
                let grade = v1::SetGradeRequest { course, assignment, user, score, attempt: 1, ..Default::default() };
                commands.extend([(actor(&person.token)?, Body::Submit(work)), (admin.clone(), Body::SetGrade(grade))]);
            }
            seeder.apply(commands)?;
        }
        seeder.restart(&mut class.cluster)?;
        print_line(&format!("{} students have {} assignments", self.students, self.assignments));
        Ok(())
    }

    /// Compares the time until the screen shows the gradebook, and the time to read all of its pages.
    fn compare_columns(
        &self,
        runtime: &Runtime,
        lectern: &Lectern,
        instructor: &Client,
    ) -> BenchResult<[Comparison; 2]> {
        let measure = |columns: &[(&str, &str)]| -> BenchResult<[Option<f64>; 2]> {
            let column =
                |&(name, formula): &(&str, &str)| v1::CalculatedColumn { name: name.into(), formula: formula.into() };
            runtime.block_on(set_policy(instructor, |policy| policy.columns = columns.iter().map(column).collect()))?;
            let opened = open_gradebook(&lectern.class);
            let read = runtime.block_on(read_gradebook(instructor, columns.len()))?;
            Ok([opened, read].map(|time| Some(time.as_secs_f64() * 1_000.0)))
        };
        let (mut opens, mut reads) = (Vec::new(), Vec::new());
        for _ in 0..self.turns {
            let ([open, read], [plain_open, plain_read]) = (measure(&COLUMNS)?, measure(&[])?);
            opens.push((open, plain_open));
            reads.push((read, plain_read));
        }
        Ok([
            Comparison::from_turns("gradebook_open", &opens).other_as_baseline(),
            Comparison::from_turns("gradebook_read", &reads).other_as_baseline(),
        ])
    }

    /// Changes the late deduction once per turn, and measures the latency of submissions while the grades are
    /// recalculated.
    fn change_rule(&self, runtime: &Runtime, lectern: &mut Lectern, instructor: &Client) -> BenchResult<Comparison> {
        let (mut turns, mut longest) = (Vec::new(), Duration::ZERO);
        for turn in 0..self.turns {
            let (quiet, ()) = submit(runtime, lectern, PACED_CLIENTS, &format!("quiet{turn}"), self.pause())?;
            let late = v1::LatePolicy { deduct: 100 * (turn + 1), interval: v1::LateInterval::Day.into(), floor: 0 };
            let change = set_policy(instructor, |policy| policy.late = Some(late));
            let (busy, time) = submit(runtime, lectern, PACED_CLIENTS, &format!("rule{turn}"), change)?;
            longest = longest.max(time?);
            print_line(&load_line("submit_quiet", "lectern", &quiet));
            print_line(&load_line("submit_rule_change", "lectern", &busy));
            turns.push((busy.percentile_ms(99.0), quiet.percentile_ms(99.0)));
        }
        let note = format!("all grades followed within {:.1} s", longest.as_secs_f64());
        Ok(Comparison::from_turns("rule_change_p99", &turns).other_as_baseline().with_note(&note))
    }
}

fn assignment(slug: &str, due_at_ms: i64) -> Body {
    let settings = v1::AssignmentSettings {
        title: format!("Homework {slug}"),
        points_possible: 100 * POINT,
        submission_types: vec![v1::SubmissionType::Text.into()],
        due_at_ms: Some(due_at_ms),
        group: GROUP.into(),
        published: true,
        ..Default::default()
    };
    let (course, slug) = (COURSE.into(), slug.into());
    Body::CreateAssignment(v1::CreateAssignmentRequest { course, slug, settings: Some(settings), ..Default::default() })
}

/// Submits to the leader until `meanwhile` completes. Fails if a submission is refused. A lost response is counted in
/// the statistics, but isn't an error.
fn submit<T>(
    runtime: &Runtime,
    lectern: &mut Lectern,
    (clients, pace): (usize, Duration),
    label: &str,
    meanwhile: impl Future<Output = T>,
) -> BenchResult<(Stats, T)> {
    let leader = lectern.leader(runtime)?;
    let callers = callers(lectern, runtime, (&[leader], clients, CONNECTIONS))?;
    let processes = lectern.processes();
    let (stats, result) =
        runtime.block_on(load::run(callers, Workload::Write, (label, pace), &processes, meanwhile))?;
    if stats.errors > 0 {
        return Err(format!("submissions were refused:\n{}", load_line(label, "lectern", &stats)).into());
    }
    Ok((stats, result))
}

/// Changes the grading policy. Returns how long it took until all grades were recalculated.
async fn set_policy(instructor: &Client, change: impl FnOnce(&mut v1::GradingPolicy)) -> BenchResult<Duration> {
    let current = instructor.call(v1::GetGradingPolicyRequest { course: COURSE.into() }).await?;
    let mut policy = current.policy.unwrap_or_default();
    change(&mut policy);
    let began = Instant::now();
    let request = v1::UpdateGradingPolicyRequest {
        course: COURSE.into(),
        policy: Some(policy),
        revision: current.revision,
        lower: true,
        ..Default::default()
    };
    instructor.call(request).await?;
    let poll = v1::GetGradebookRequest { course: COURSE.into(), page_size: 1, ..Default::default() };
    while instructor.call(poll.clone()).await?.recalculating {
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    Ok(began.elapsed())
}

/// Returns the time from the gradebook's key until its first student is on the screen.
fn open_gradebook(class: &Class) -> Duration {
    let mut terminal = class.instructor.full_screen().size(120, 40).start();
    terminal.wait_for(COURSE);
    terminal.keys("enter");
    terminal.wait_for("Homework");

    let pressed = Instant::now();
    terminal.keys("6");
    terminal.wait_for("Ada Lovelace");
    pressed.elapsed()
}

/// Returns the time to read the whole gradebook. Fails unless each row has a value in `columns` calculated columns.
async fn read_gradebook(instructor: &Client, columns: usize) -> BenchResult<Duration> {
    let began = Instant::now();
    let mut request = v1::GetGradebookRequest { course: COURSE.into(), page_size: 500, ..Default::default() };
    loop {
        let page = instructor.call(request.clone()).await?;
        if page.rows.iter().any(|row| row.calculated.iter().filter(|it| it.value.is_some()).count() != columns) {
            return Err("a calculated column has no value".into());
        }
        if page.next_page_token.is_empty() {
            return Ok(began.elapsed());
        }
        request.page_token = page.next_page_token;
    }
}
