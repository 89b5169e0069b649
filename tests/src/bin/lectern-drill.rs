//! The failover drill, run by `scripts/cluster drill`. Students submit continuously while the leader is killed and
//! restarted. Afterwards, every acknowledged submission must be stored exactly once.

use std::collections::BTreeMap;
use std::error::Error;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use clap::Parser;
use lectern_client::{Client, ClientOptions, Secret, Trust, new_key, v1};
use serde_json::json;

type Outcome<T> = Result<T, Box<dyn Error + Send + Sync>>;

/// The number of students who submit concurrently.
const WRITERS: usize = 4;
/// The duration of each phase: before the leader is killed, while it is down, and after it restarts.
const PHASE_DURATION: Duration = Duration::from_secs(3);

/// Kill the leader during writes, then count acknowledged and lost submissions.
#[derive(Parser)]
struct Args {
    /// Addresses of the nodes.
    #[arg(long = "endpoint", value_delimiter = ',', required = true)]
    endpoints: Vec<String>,
    /// The cluster's CA certificate file. Needed if the addresses have no fingerprint.
    #[arg(long, env = "LECTERN_CA")]
    ca: Option<PathBuf>,
    /// The cluster's directory.
    #[arg(long)]
    dir: PathBuf,
    /// The script that kills and restarts nodes.
    #[arg(long)]
    script: PathBuf,
    /// Print one JSON object.
    #[arg(long)]
    json: bool,
}

/// The results collected by all writers.
#[derive(Default)]
struct Tally {
    /// The text of each acknowledged submission, by submission ID.
    acknowledged: BTreeMap<String, String>,
    /// The time of each acknowledgement.
    times: Vec<Instant>,
    /// The number of calls with an unknown outcome.
    unknown: u64,
}

#[tokio::main]
async fn main() -> ExitCode {
    match drill(Args::parse()).await {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("error: the drill could not be run: {error}");
            ExitCode::from(2)
        }
    }
}

async fn drill(args: Args) -> Outcome<bool> {
    let admin = sign_in_admin(&args).await?;
    let course = format!("drill-{}", &new_key().to_lowercase()[10..20]);
    let students = set_up(&admin, &args, &course).await?;
    let stop = Arc::new(AtomicBool::new(false));
    let tally = Arc::new(Mutex::new(Tally::default()));
    let writers: Vec<_> = students
        .iter()
        .enumerate()
        .map(|(number, client)| {
            tokio::spawn(write(client.clone(), course.clone(), number, Arc::clone(&stop), Arc::clone(&tally)))
        })
        .collect();
    let killed = kill_and_restart(&args, &admin).await;
    stop.store(true, Ordering::Relaxed);
    for writer in writers {
        writer.await?;
    }
    let killed = killed?;
    let stored = read_back(&students, &course).await?;
    let tally = tally.lock().map_err(|_| "a writer panicked")?;
    Ok(report(&tally, &stored, killed, args.json))
}

/// Kills and restarts the leader while the writers run. Returns the killed node's number.
async fn kill_and_restart(args: &Args, admin: &Client) -> Outcome<u64> {
    tokio::time::sleep(PHASE_DURATION).await;
    let leader = admin.status().await?.leader_id;
    run_script(args, "kill", leader).await?;
    tokio::time::sleep(PHASE_DURATION).await;
    run_script(args, "restart", leader).await?;
    tokio::time::sleep(PHASE_DURATION).await;
    Ok(leader)
}

async fn run_script(args: &Args, command: &str, node: u64) -> Outcome<()> {
    let mut script = Command::new(&args.script);
    script.args([command, &node.to_string(), "--dir"]).arg(&args.dir).env("QUIET", "1").stdout(Stdio::null());
    let status = tokio::task::spawn_blocking(move || script.status()).await??;
    if status.success() { Ok(()) } else { Err(format!("scripts/cluster {command} {node} failed").into()) }
}

fn connect(args: &Args) -> Outcome<Client> {
    let mut options = ClientOptions::new(args.endpoints.iter().cloned());
    if let Some(ca) = &args.ca {
        options.trust = Trust::from_file(ca)?;
    }
    Ok(Client::connect(options)?)
}

/// Returns a client that is signed in as the administrator, using the password saved in the cluster's directory. If no
/// password is saved, activates the account with the bootstrap code and saves a new password.
async fn sign_in_admin(args: &Args) -> Outcome<Client> {
    let client = connect(args)?;
    let password_path = args.dir.join("accounts/admin/password");
    let response = if password_path.exists() {
        let password = std::fs::read_to_string(&password_path)?.trim().to_owned();
        let request = v1::SignInRequest { username: "admin".into(), password, device_label: "drill".into() };
        client.call(request).await?
    } else {
        let code = std::fs::read_to_string(args.dir.join("admin-code"))?.trim().to_owned();
        let new_password = new_key();
        save_password(&password_path, &new_password)?;
        activate(&client, "admin", code, new_password).await?
    };
    client.set_token(Some(Secret::new(response.token)));
    Ok(client)
}

fn save_password(path: &Path, password: &str) -> std::io::Result<()> {
    use std::io::Write;
    use std::os::unix::fs::OpenOptionsExt;
    if let Some(folder) = path.parent() {
        std::fs::create_dir_all(folder)?;
        for (name, text) in [("username", "admin\n"), ("active", "")] {
            std::fs::write(folder.join(name), text)?;
        }
    }
    let mut file = std::fs::File::options().create(true).write(true).truncate(true).mode(0o600).open(path)?;
    writeln!(file, "{password}")
}

async fn activate(client: &Client, username: &str, code: String, new_password: String) -> Outcome<v1::SignInResponse> {
    let request = v1::ActivateRequest { username: username.into(), code, new_password, device_label: "drill".into() };
    Ok(client.call(request).await?)
}

/// Creates a course with one assignment. Returns a signed-in client for each student.
async fn set_up(admin: &Client, args: &Args, course: &str) -> Outcome<Vec<Client>> {
    let request = v1::CreateCourseRequest {
        slug: course.into(),
        code: course.into(),
        title: "Failover drill".into(),
        ..Default::default()
    };
    admin.call(request).await?;
    let available = Some(v1::CourseState::Available.into());
    admin.call(v1::UpdateCourseRequest { course: course.into(), state: available, ..Default::default() }).await?;
    let settings = v1::AssignmentSettings {
        title: "Drill".into(),
        submission_types: vec![v1::SubmissionType::Text.into()],
        published: true,
        ..Default::default()
    };
    let request = v1::CreateAssignmentRequest {
        course: course.into(),
        slug: "work".into(),
        settings: Some(settings),
        ..Default::default()
    };
    admin.call(request).await?;
    let mut students = Vec::new();
    for number in 0..WRITERS {
        students.push(create_student(admin, args, course, number).await?);
    }
    Ok(students)
}

async fn create_student(admin: &Client, args: &Args, course: &str, number: usize) -> Outcome<Client> {
    let username = format!("{course}-{number}");
    let request =
        v1::CreateUserRequest { username: username.clone(), name: format!("Drill {number}"), ..Default::default() };
    admin.call(request).await?;
    let issued = admin.call(v1::IssueCodesRequest { users: vec![username.clone()], ..Default::default() }).await?;
    let code = issued.codes.into_iter().next().ok_or("no code was issued")?.code;
    let client = connect(args)?;
    let response = activate(&client, &username, code, new_key()).await?;
    client.set_token(Some(Secret::new(response.token)));
    let kind = v1::EnrollmentType::Student.into();
    let request = v1::EnrollRequest { course: course.into(), user: username, r#type: kind, ..Default::default() };
    admin.call(request).await?;
    Ok(client)
}

/// Submits texts in a loop until `stop` is set.
async fn write(client: Client, course: String, number: usize, stop: Arc<AtomicBool>, tally: Arc<Mutex<Tally>>) {
    let mut round = 0_u64;
    while !stop.load(Ordering::Relaxed) {
        round += 1;
        let text = format!("student {number}, round {round}");
        let request = v1::SubmitRequest {
            course: course.clone(),
            assignment: "work".into(),
            text: text.clone(),
            ..Default::default()
        };
        let answer = client.call(request).await;
        let mut tally = tally.lock().expect("the lock is not poisoned");
        match answer.map(|response| response.submission) {
            Ok(Some(submission)) => {
                tally.acknowledged.insert(submission.submission_id, text);
                tally.times.push(Instant::now());
            }
            Ok(None) => eprintln!("student {number}: handed in, but no submission came back"),
            Err(error) => {
                eprintln!("student {number}: {error}");
                tally.unknown += 1;
            }
        }
    }
}

/// Returns the text of every stored submission, by submission ID.
async fn read_back(students: &[Client], course: &str) -> Outcome<BTreeMap<String, String>> {
    let mut stored = BTreeMap::new();
    for client in students {
        let mut page_token = String::new();
        loop {
            let request = v1::ListAttemptsRequest {
                course: course.into(),
                assignment: "work".into(),
                page_size: 500,
                page_token,
                ..Default::default()
            };
            let page = client.call(request).await?;
            stored.extend(page.attempts.into_iter().map(|attempt| (attempt.submission_id, attempt.text)));
            if page.next_page_token.is_empty() {
                break;
            }
            page_token = page.next_page_token;
        }
    }
    Ok(stored)
}

/// Prints the result. Returns true if some submissions were acknowledged, and none were lost or duplicated.
#[allow(clippy::print_stdout, reason = "the program prints its results")]
fn report(tally: &Tally, stored: &BTreeMap<String, String>, killed: u64, as_json: bool) -> bool {
    let lost = tally.acknowledged.iter().filter(|(id, text)| stored.get(*id) != Some(text)).count();
    let mut by_text: BTreeMap<&str, u64> = BTreeMap::new();
    for text in stored.values() {
        *by_text.entry(text).or_default() += 1;
    }
    let doubled = by_text.values().filter(|count| **count > 1).count();
    let longest_pause_ms = longest_pause(&tally.times).as_millis();
    let acknowledged = tally.acknowledged.len();
    if as_json {
        let line = json!({
            "acknowledged": acknowledged, "lost": lost, "doubled": doubled, "unknown": tally.unknown,
            "longest_pause_ms": u64::try_from(longest_pause_ms).unwrap_or(u64::MAX), "killed": killed,
        });
        println!("{line}");
    } else {
        println!(
            "Node {killed} led and was killed. {acknowledged} submissions were acknowledged, {lost} lost, {doubled} \
             doubled; the longest pause was {longest_pause_ms} ms."
        );
    }
    lost == 0 && doubled == 0 && acknowledged > 0
}

/// Returns the longest gap between two consecutive acknowledgements.
fn longest_pause(times: &[Instant]) -> Duration {
    let mut times = times.to_vec();
    times.sort();
    times.windows(2).map(|pair| pair[1].duration_since(pair[0])).max().unwrap_or_default()
}
