//! End-to-end tests of backup and restore, and of inspecting a stopped node.

use std::collections::BTreeMap;
use std::fs;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::SystemTime;

use lectern_tests::cluster::{PASSWORD, TIMEOUT};
use lectern_tests::disk::{copy, files_below, flip_bit, largest_file};
use lectern_tests::program::{ChildGuard, bin, kill_after, server};
use lectern_tests::{Class, Person, RunResult, wait};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;

/// The size of an incompressible file that is much larger than all other data in these tests.
const ESSAY_BYTES: usize = 3_000_000;

fn path_str(path: &Path) -> &str {
    path.to_str().expect("UTF-8")
}

/// A backup repository in the cluster's temporary directory, and its passphrase file.
struct Repository {
    dir: PathBuf,
    passphrase: PathBuf,
}

impl Repository {
    fn init(class: &Class) -> Self {
        let repository = Self { dir: class.cluster.path("backups"), passphrase: class.cluster.path("passphrase") };
        let (dir, passphrase) = (path_str(&repository.dir), path_str(&repository.passphrase));
        let result = server(&["backup", "init", "--to", dir, "--passphrase-file", passphrase]).ok();
        assert!(result.stdout.contains("Keep a copy"), "{}", result.stdout);
        repository
    }

    fn back_up(&self, data: &Path) -> RunResult {
        let (dir, passphrase) = (path_str(&self.dir), path_str(&self.passphrase));
        server(&["backup", "--data", path_str(data), "--to", dir, "--passphrase-file", passphrase, "--json"])
    }

    /// Makes backups until a majority of the nodes confirms one of them. Returns the JSON report of the confirmed
    /// backup.
    ///
    /// On a busy machine, the node may have no leader for a few seconds, which leaves a backup unconfirmed. Unconfirmed
    /// backups are deleted. Their `added_bytes` are added to the total in the returned report.
    fn back_up_confirmed(&self, data: &Path) -> Value {
        let mut added = 0;
        wait::until_ok("a backup that a majority confirms", TIMEOUT, || {
            let result = self.back_up(data);
            // Exit code 3 means that the backup was written but not confirmed.
            if !matches!(result.code, 0 | 3) {
                return Err(result.stderr);
            }
            let mut report: Value = serde_json::from_str(&result.stdout).expect("JSON");
            added += report["added_bytes"].as_u64().expect("a number");
            if report["confirmed"] == false {
                let id = report["backup_id"].as_str().expect("an id");
                fs::remove_file(self.dir.join("backups").join(id)).expect("the new backup can be removed");
                return Err(report.to_string());
            }
            report["added_bytes"] = added.into();
            Ok(report)
        })
    }

    /// Makes a backup while there is no majority. The backup is written, but the command must not report success.
    fn back_up_unconfirmed(&self, data: &Path) -> Value {
        let result = self.back_up(data);
        result.assert_failed(3, "may lack acknowledged changes");
        serde_json::from_str(&result.stdout).expect("JSON")
    }

    fn run_subcommand(&self, action: &[&str]) -> RunResult {
        let rest = ["--from", path_str(&self.dir), "--passphrase-file", path_str(&self.passphrase), "--json"];
        server(&[&["backup"], action, &rest].concat())
    }

    fn restore(&self, data: &Path, extra_args: &[&str]) -> RunResult {
        let (dir, passphrase) = (path_str(&self.dir), path_str(&self.passphrase));
        let base = ["restore", "--from", dir, "--passphrase-file", passphrase, "--data", path_str(data), "--json"];
        server(&[&base[..], extra_args].concat())
    }

    /// Copies the repository and flips one bit in the copy's largest object.
    fn damaged_copy(&self, to: PathBuf) -> Self {
        copy(&self.dir, &to);
        flip_bit(&largest_file(&to.join("objects"), "")).expect("the object has content");
        Self { dir: to, passphrase: self.passphrase.clone() }
    }
}

/// Returns every file under `dir`, with its size and modification time.
fn list_files(dir: &Path) -> BTreeMap<PathBuf, (u64, SystemTime)> {
    let describe = |path: PathBuf| {
        let metadata = fs::symlink_metadata(&path).expect("the path exists");
        (path, (metadata.len(), metadata.modified().expect("the modification time is available")))
    };
    files_below(dir).into_iter().map(describe).collect()
}

/// Starts the only node of the restored cluster.
fn start_restored_node(class: &Class, data: &Path) -> ChildGuard {
    let mut node = class.cluster.start_outsider(4, data);
    wait::until_true("the restored node to run", || {
        let ended = node.0.try_wait().expect("the process can be polled");
        let log = class.cluster.log(4);
        assert!(ended.is_none(), "the restored node ended: {log}");
        log.contains("node is running")
    });
    node
}

/// Makes a backup while a student keeps saving drafts. Returns the backup's report and the last draft revision that was
/// acknowledged before the backup started.
fn back_up_under_writes(class: &Class, repository: &Repository) -> (Value, u64) {
    let save_draft = || class.student.run_with_input(&["draft", "save", "cs101/hw1", "-"], "a thought").json();
    let before = save_draft()["revision"].as_u64().expect("a revision");
    let data = class.cluster.data_dir(1);

    std::thread::scope(|scope| {
        let backup = scope.spawn(|| repository.back_up_confirmed(&data));
        while !backup.is_finished() {
            save_draft();
        }
        (backup.join().expect("a backup is confirmed"), before)
    })
}

#[test]
fn restores_lost_cluster_from_latest_backup() {
    let mut class = Class::with_hw1(3, &[]);
    let essay = class.submit_random_file("essay.bin", ESSAY_BYTES, 7);
    let repository = Repository::init(&class);

    let (full, _) = back_up_under_writes(&class, &repository);
    assert!(full["added_bytes"].as_u64() > Some(ESSAY_BYTES as u64), "{full}");
    class.student.submit_text("cs101/hw1", "the second attempt").ok();
    let (second, acknowledged) = back_up_under_writes(&class, &repository);
    assert!(second["index"].as_u64() > full["index"].as_u64(), "{second}");
    assert!(second["added_bytes"].as_u64() < Some(ESSAY_BYTES as u64 / 4), "the essay is deduplicated: {second}");
    let verified = repository.run_subcommand(&["verify", "--all"]).json();
    let good = |backup: &Value| backup["good"] == true && backup["rows"].as_u64() > Some(10);
    let backups = verified["backups"].as_array().expect("backups");
    assert!(backups.len() == 2 && backups.iter().all(good), "{verified}");
    assert_encrypted(&repository, &essay);
    class.student.submit_text("cs101/hw1", "after the last backup").ok();
    class.assignment("hw2", &[]);
    class.student.submit_text("cs101/hw2", "for an assignment after the backup").ok();
    let receipts = ["1", "3"].map(|attempt| {
        let path = class.cluster.path(&format!("{attempt}.receipt"));
        let shown = class.student.run(&["receipt", "show", "cs101/hw1", "--attempt", attempt]).json();
        fs::write(&path, shown["text"].as_str().expect("a receipt")).expect("the folder is writable");
        path
    });
    for node in 1..=3 {
        class.cluster.kill(node);
        fs::remove_dir_all(class.cluster.data_dir(node)).expect("the data directory can be removed");
    }
    let offline_submit = ["submit", "cs101/hw1", "--text", "-", "--timeout", "1s"];
    class.student.run_with_input(&offline_submit, "while there was no cluster").refused(5, "QUEUED");

    assert_bad_restores_refused(&class, &repository);
    let data = class.cluster.path("restored");
    let member = format!("1={},{}", class.cluster.peer_address(4), class.cluster.address(4));
    let restored = repository.restore(&data, &["--member", &member]).json();
    assert_eq!(restored["backup"]["backup_id"], second["backup_id"], "the newest: {restored}");
    assert_ne!(restored["cluster_id"], second["cluster_id"], "{restored}");
    let _node = start_restored_node(&class, &data);
    assert_data_restored(&class, &essay, acknowledged);
    assert_student_learns_of_loss(&class.student.via(&class.cluster.address(4)));

    let instructor = class.instructor.via(&class.cluster.address(4));
    let [kept, lost] = receipts.map(|path| instructor.run(&["receipt", "verify", path_str(&path)]));
    kept.ok();
    let said = format!("{}{}", lost.stdout, lost.stderr);
    assert!(lost.code == 1 && said.contains("the signature is valid") && said.contains("--at"), "{said}");

    let again = repository.back_up_confirmed(&data);
    assert_eq!(again["cluster_id"], restored["cluster_id"], "{again}");
}

/// Checks that the repository reveals nothing to someone without the passphrase.
fn assert_encrypted(repository: &Repository, essay: &Path) {
    let essay = fs::read(essay).expect("the path exists");
    let plaintexts: [&[u8]; 3] = [&essay[1_000_000..1_000_032], b"Ada Lovelace", b"the second attempt"];
    for path in list_files(&repository.dir).keys() {
        let stored = fs::read(path).expect("the path is readable");
        for part in plaintexts {
            assert!(!stored.windows(part.len()).any(|bytes| bytes == part), "{} is not encrypted", path.display());
        }
    }
}

/// Checks that a restore is refused if the passphrase is wrong, the repository is damaged, or the target directory
/// isn't empty.
fn assert_bad_restores_refused(class: &Class, repository: &Repository) {
    let wrong = class.cluster.path("wrong-passphrase");
    fs::write(&wrong, "not the passphrase\n").expect("the folder is writable");
    let private = <fs::Permissions as std::os::unix::fs::PermissionsExt>::from_mode(0o600);
    fs::set_permissions(&wrong, private).expect("permissions can be set");
    let with_wrong_passphrase = Repository { dir: repository.dir.clone(), passphrase: wrong };
    with_wrong_passphrase.restore(&class.cluster.path("nowhere"), &[]).assert_failed(1, "does not open");
    assert!(!class.cluster.path("nowhere").exists());
    let damaged = repository.damaged_copy(class.cluster.path("damaged"));
    let verified = damaged.run_subcommand(&["verify"]);
    assert!(verified.stdout.contains("is damaged"), "{}", verified.stdout);
    verified.assert_failed(1, "the backup is damaged");
    let partial_dir = class.cluster.path("half");
    damaged.restore(&partial_dir, &[]).assert_failed(1, "is damaged");
    assert_eq!(fs::read_dir(&partial_dir).expect("the path exists").count(), 0, "so it can be repeated");
    repository.restore(&damaged.dir, &[]).assert_failed(1, "is not empty");
    let run =
        ["run", "--data", path_str(&partial_dir), "--client-listen", "127.0.0.1:0", "--peer-listen", "127.0.0.1:0"];
    server(&run).assert_failed(1, "found the node first");
}

/// Checks that the student is told once about `hw2`. The lost attempt at `hw1` no longer matters, because she has
/// submitted newer work in time.
fn assert_student_learns_of_loss(student: &Person) {
    let [first, second] = [(); 2].map(|()| student.run_without_json(&["course", "list"]).ok().stderr);
    assert!(first.contains("lost 1 submission") && first.contains("hw2-1.receipt"), "{first}");
    assert!(!second.contains("lost"), "{second}");

    let checked = student.run(&["receipt", "check"]).json();
    let [lost] = &checked["lost"].as_array().expect("a list")[..] else { panic!("{checked}") };
    assert_eq!((&lost["assignment"], &lost["attempt"]), (&"hw2".into(), &1.into()));
}

/// Checks that users can sign in to the restored cluster and continue working, and that all data from before the backup
/// is intact.
fn assert_data_restored(class: &Class, essay: &Path, acknowledged: u64) {
    let endpoint = class.cluster.address(4);
    let (student, instructor) = (class.student.via(&endpoint), class.instructor.via(&endpoint));
    wait::until("the restored node to lead", TIMEOUT, || {
        let status = student.with_program("lectern-monitor").run(&["status"]);
        let status: Value = serde_json::from_str(&status.stdout).ok()?;
        status["leader"].as_u64()
    });
    student.run(&["course", "list"]).refused(3, "NOT_SIGNED_IN");
    student.run_with_input(&["sign-in", "ada", "--password-stdin"], PASSWORD).ok();
    instructor.run_with_input(&["sign-in", "noether", "--password-stdin"], PASSWORD).ok();
    assert_eq!(class.attempts(&student, "cs101/hw1"), 2, "the third attempt is not in the backup");
    assert_eq!(class.attempts(&student, "cs101/hw1"), 3, "the queued submission is sent to the restored cluster");
    let fetched = class.cluster.path("fetched");
    let fetch = ["submission", "fetch", "cs101/hw1", "--attempt", "1", "--dir", path_str(&fetched)];
    student.run(&fetch).ok();
    let name = essay.file_name().expect("the path has a file name");
    let fetched_essay =
        list_files(&fetched).into_keys().find(|path| path.file_name() == Some(name)).expect("the essay");
    assert!(
        fs::read(fetched_essay).expect("fetched") == fs::read(essay).expect("the path exists"),
        "the restored essay differs from the original"
    );
    let draft = student.run(&["draft", "show", "cs101/hw1"]).json();
    assert!(draft["revision"].as_u64() >= Some(acknowledged), "{draft}, but {acknowledged} was acknowledged");
    student.submit_text("cs101/hw1", "in the new cluster").ok();
    instructor.run(&["grade", "set", "cs101/hw1", "ada", "9", "--attempt", "4"]).ok();
    let admin = class.admin.via(&endpoint);
    admin.run_with_input(&["sign-in", "admin", "--password-stdin"], PASSWORD).ok();
    let audit = admin.run(&["audit", "list"]).json();
    let entries = audit["entries"].as_array().expect("entries");
    assert!(entries.iter().any(|entry| entry["action"] == "cluster.restore"), "{audit}");
}

#[test]
#[ignore = "slow"]
fn backs_up_isolated_and_stopped_nodes() {
    let mut class = Class::with_hw1(3, &[]);
    class.student.submit_text("cs101/hw1", "work").ok();
    let repository = Repository::init(&class);
    class.cluster.await_caught_up();
    class.cluster.kill(2);
    class.cluster.kill(3);
    let alone = repository.back_up_unconfirmed(&class.cluster.data_dir(1));
    assert_eq!(alone["confirmed"], false, "no majority: {alone}");
    assert_eq!(class.cluster.terminate(1), Some(0));
    let stopped = repository.back_up_unconfirmed(&class.cluster.data_dir(1));
    assert!(stopped["index"].as_u64() >= alone["index"].as_u64(), "{stopped}");
    let list = repository.run_subcommand(&["list"]).json();
    let ids: Vec<&Value> = list["backups"].as_array().expect("backups").iter().map(|it| &it["backup_id"]).collect();
    assert_eq!(ids, [&alone["backup_id"], &stopped["backup_id"]]);
    let pruned = repository.run_subcommand(&["prune", "--keep", "1"]).json();
    assert_eq!(pruned["deleted"][0], alone["backup_id"], "{pruned}");
    repository.run_subcommand(&["verify"]).ok();
    class.cluster.start_all();
}

#[test]
#[ignore = "slow"]
fn node_saves_its_data_when_its_files_are_deleted() {
    let mut class = Class::with_hw1(1, &[]);
    class.student.submit_text("cs101/hw1", "work").ok();
    let data = class.cluster.data_dir(1);

    for name in ["state", "log"] {
        wait::until("the deletion", TIMEOUT, || fs::remove_dir_all(data.join(name)).ok());
    }
    assert!(!class.cluster.await_exit(1).success());

    let copy = fs::read_dir(data.join("set-aside")).expect("a copy").flatten().next().expect("a copy").path();
    let repository = Repository::init(&class);
    repository.back_up_unconfirmed(&copy);
    let restored = class.cluster.path("restored");
    let member = format!("1={},{}", class.cluster.peer_address(4), class.cluster.address(4));
    repository.restore(&restored, &["--member", &member, "--accept-loss"]).ok();

    let _node = start_restored_node(&class, &restored);
    let student = class.student.via(&class.cluster.address(4));
    student.run_with_input(&["sign-in", "ada", "--password-stdin"], PASSWORD).ok();
    assert_eq!(class.attempts(&student, "cs101/hw1"), 1);
}

#[test]
#[ignore = "long drill"]
fn killed_backup_or_restore_can_be_retried() {
    let class = Class::with_hw1(1, &[]);
    class.submit_random_file("essay.bin", ESSAY_BYTES, 5);
    let repository = Repository::init(&class);
    let (from, passphrase) = (path_str(&repository.dir), path_str(&repository.passphrase));
    let node = class.cluster.data_dir(1);
    let delays_ms = [1, 20, 50, 100, 200, 400, 800];
    for delay_ms in delays_ms {
        let back_up = ["backup", "--data", path_str(&node), "--to", from, "--passphrase-file", passphrase];
        kill_after(Command::new(bin("lectern-server")).args(back_up), delay_ms);
        let listed = repository.run_subcommand(&["list"]).json();
        if listed["backups"].as_array().is_some_and(|backups| !backups.is_empty()) {
            repository.run_subcommand(&["verify", "--all"]).ok();
        }
    }
    let report = repository.back_up_confirmed(&node);
    for delay_ms in delays_ms {
        let partial_dir = class.cluster.path(&format!("half{delay_ms}"));
        let restore = ["restore", "--from", from, "--passphrase-file", passphrase, "--data", path_str(&partial_dir)];
        kill_after(Command::new(bin("lectern-server")).args(restore), delay_ms);
        let again = server(&restore);
        if again.code != 0 {
            assert!(again.stderr.contains("is not empty"), "{}", again.stderr);
            fs::remove_dir_all(&partial_dir).expect("the path exists");
            server(&restore).ok();
        }
    }
    let restored_dir = class.cluster.path("whole");
    let restored = repository.restore(&restored_dir, &[]).json();
    assert_eq!(restored["backup"]["backup_id"], report["backup_id"], "{restored}");
}

#[test]
#[ignore = "slow"]
fn no_plaintext_is_left_when_verification_is_terminated() {
    let class = Class::with_hw1(1, &[]);
    class.submit_random_file("essay.bin", ESSAY_BYTES, 3);
    let repository = Repository::init(&class);
    repository.back_up_confirmed(&class.cluster.data_dir(1));
    let scratch = class.cluster.path("scratch");
    fs::create_dir(&scratch).expect("the folder is writable");
    let is_empty = || fs::read_dir(&scratch).expect("the path exists").next().is_none();
    let (from, passphrase) = (path_str(&repository.dir), path_str(&repository.passphrase));
    let verify = ["backup", "verify", "--from", from, "--passphrase-file", passphrase, "--scratch", path_str(&scratch)];
    let signal = |child: &ChildGuard, signal: Signal| kill_process(Pid::from_child(&child.0), signal).is_ok();
    let mut verifying = wait::until("verification to be paused midway", TIMEOUT, || {
        let mut command = Command::new(bin("lectern-server"));
        let mut child = ChildGuard::spawn(command.args(verify).stdin(Stdio::null()).stdout(Stdio::null()));
        while is_empty() && matches!(child.0.try_wait(), Ok(None)) {
            std::thread::yield_now();
        }
        let is_paused = !is_empty() && signal(&child, Signal::STOP) && !is_empty();
        is_paused.then_some(child)
    });
    assert!(signal(&verifying, Signal::TERM) && signal(&verifying, Signal::CONT));
    verifying.0.wait().expect("it ends");
    assert!(is_empty(), "decrypted data was left in the scratch directory");
}

#[test]
#[ignore = "slow"]
fn restoring_old_or_unconfirmed_backup_needs_consent() {
    let mut class = Class::with_hw1(3, &[]);
    let repository = Repository::init(&class);
    let first = repository.back_up_confirmed(&class.cluster.data_dir(1));
    class.student.submit_text("cs101/hw1", "after the backup").ok();
    class.cluster.await_caught_up();
    class.cluster.kill(2);
    class.cluster.kill(3);
    let unconfirmed = repository.back_up_unconfirmed(&class.cluster.data_dir(1));
    assert_eq!(unconfirmed["confirmed"], false, "{unconfirmed}");
    let id = |backup: &Value| backup["backup_id"].as_str().expect("an id").to_owned();
    let data = class.cluster.path("restored");
    repository.restore(&data, &[]).assert_failed(1, "no majority confirmed");
    let refused = repository.restore(&data, &["--backup", &id(&first)]);
    refused.assert_failed(1, "has more data: it ends at entry");
    assert!(refused.stderr.contains("--accept-loss") && !data.exists(), "{}", refused.stderr);
    let restored = repository.restore(&data, &["--backup", &id(&first), "--accept-loss"]).json();
    assert_eq!(restored["backup"]["backup_id"], first["backup_id"], "{restored}");
    let (from, passphrase) = (path_str(&repository.dir), path_str(&repository.passphrase));
    let listed = server(&["backup", "list", "--from", from, "--passphrase-file", passphrase]);
    let column: Vec<&str> = listed.stdout.lines().filter_map(|line| line.split_whitespace().last()).collect();
    assert_eq!(column, ["confirmed", "yes", "no"], "{}", listed.stdout);
    repository.run_subcommand(&["verify", "--backup", "123"]).assert_failed(1, "there is no backup \"123\"");
    class.cluster.start_all();
}

/// A node serves one checkpoint at a time. When the backup process that requested the checkpoint disconnects, the node
/// deletes the checkpoint.
#[test]
#[ignore = "slow"]
fn checkpoint_is_deleted_when_backup_disconnects() {
    let class = Class::with_nodes(1);
    let directory = class.cluster.data_dir(1).join("backup");
    let request_checkpoint = || {
        let mut stream = UnixStream::connect(directory.join("socket")).expect("the node listens on the socket");
        stream.write_all(b"{\"format\":1,\"want\":\"checkpoint\"}\n").expect("the request is sent");
        let mut line = String::new();
        BufReader::new(stream.try_clone().expect("a second handle")).read_line(&mut line).expect("the node answers");
        (stream, serde_json::from_str::<Value>(&line).expect("JSON"))
    };
    let (stream, answer) = request_checkpoint();
    let checkpoint = directory.join(answer["checkpoint"]["name"].as_str().expect("a name"));
    assert!(checkpoint.join("CURRENT").is_file(), "{answer}");
    let (_second, busy) = request_checkpoint();
    assert!(busy["problem"].as_str().is_some_and(|problem| problem.contains("another backup")), "{busy}");
    let repository = Repository::init(&class);
    repository.back_up(&class.cluster.data_dir(1)).assert_failed(1, "another backup");
    // Closing the connection simulates a killed backup process.
    drop(stream);
    wait::until_true("the checkpoint to be deleted", || !checkpoint.exists());
    repository.back_up_confirmed(&class.cluster.data_dir(1));
    let mut bad_client = UnixStream::connect(directory.join("socket")).expect("the node listens on the socket");
    bad_client.set_read_timeout(Some(TIMEOUT)).expect("a timeout");
    bad_client.write_all(b"hello\n").expect("the request is sent");
    let mut answer = [0; 64];
    let read = bad_client.read(&mut answer).expect("the node answers");
    assert!(answer[..read].starts_with(b"{\"problem\":"));
}

/// Returns the class's secrets, along with their hex-encoded hashes. A careless program might print a secret in either
/// form.
fn secrets(class: &Class, token: &str) -> Vec<String> {
    let code = class.cluster.admin_code();
    let genesis = fs::read_to_string(class.cluster.data_dir(1).join("genesis.json")).expect("the node's genesis");
    let genesis: Value = serde_json::from_str(&genesis).expect("JSON");
    let bytes: Vec<u8> = token
        .trim_start_matches("lct_")
        .as_bytes()
        .chunks(2)
        .map(|pair| u8::from_str_radix(std::str::from_utf8(pair).expect("digits"), 16).expect("digits"))
        .collect();
    let normalized: String = code.chars().filter(|c| c.is_alphanumeric()).collect();
    vec![
        PASSWORD.into(),
        "$argon2".into(),
        token.into(),
        token.trim_start_matches("lct_").into(),
        blake3::hash(&bytes).to_hex().to_string(),
        code.trim().into(),
        blake3::hash(normalized.as_bytes()).to_hex().to_string(),
        genesis["cluster_secret"].as_str().expect("a secret").into(),
    ]
}

#[test]
#[ignore = "slow"]
fn inspect_shows_data_but_no_secrets() {
    let mut class = Class::with_hw1(1, &[]);
    let file = class.file("essay.txt", "To be shown as a length.".repeat(1000));
    class.student.run(&["submit", "cs101/hw1", &file]).ok();
    let token = class.student.token("script");
    let data = class.cluster.data_dir(1);
    let inspect = |extra_args: &[&str]| server(&[&["inspect", "--data", path_str(&data)], extra_args].concat());
    inspect(&[]).assert_failed(1, "stop that first");
    assert_eq!(class.cluster.terminate(1), Some(0));

    let before = list_files(&data);
    let all = inspect(&["--log", "--tables", "--limit", "0"]).ok();
    assert_eq!(list_files(&data), before, "nothing is written");
    for secret in secrets(&class, &token) {
        assert!(!all.stdout.contains(&secret) && !all.stderr.contains(&secret), "{secret} is shown");
        assert!(!class.cluster.log(1).contains(&secret), "{secret} is in the log");
    }
    let shown = all.json();
    assert_eq!(shown["identity"]["node"], 1);
    assert_eq!(shown["state"]["configuration"]["voters"][0], 1);
    assert_eq!(shown["log"]["hard_state"]["vote"], 1, "{}", shown["log"]);
    let entries = shown["entries"].as_array().expect("entries");
    assert_eq!(entries.last().expect("an entry")["index"], shown["log"]["last"]);
    // A small submission is a single pledge that carries its files.
    let submit = entries.iter().find(|entry| entry["command"] == "pledge").expect("a submission");
    assert!(submit.to_string().contains(r#"[{"bytes":24000}]"#), "{submit}");
    let users = shown["tables"]["users"]["rows"].as_array().expect("users");
    let ada = users.iter().find(|row| row["value"]["user"]["username"] == "ada").expect("ada");
    assert_eq!(submit["actor"], ada["key"]["user_id"], "{submit}");
    assert_eq!(ada["value"]["password_hash"], "(secret)");
    assert_eq!(shown["tables"]["submissions"]["rows"][0]["value"]["attempt"], 1);
    let problems = |row: &Value| !row["problem"].is_null() || !row["key"]["problem"].is_null();
    for (name, table) in shown["tables"].as_object().expect("tables") {
        let rows = table["rows"].as_array().expect("rows");
        assert!(!rows.iter().any(problems), "{name}: {table}");
    }

    let page = inspect(&["--log", "--from", "3", "--to", "9", "--limit", "4", "--table", "users", "--key", "0"]).json();
    let indexes: Vec<u64> =
        page["entries"].as_array().expect("entries").iter().filter_map(|it| it["index"].as_u64()).collect();
    assert_eq!((indexes, &page["more_entries"]), (vec![3, 4, 5, 6], &Value::Bool(true)));
    assert_eq!(page["tables"]["users"]["rows"].as_array().map(Vec::len), Some(3), "{page}");
    inspect(&["--table", "passwords"]).assert_failed(2, "users_by_name");
}
