//! Tests the student program over ssh, using a real sshd.

use std::fs;
use std::io::Write as _;
use std::net::TcpListener;
use std::process::{Child, Command, Stdio};

use lectern_client::{Client, ClientOptions, Secret, new_key, now_ms, v1};
use lectern_rpc::gate::{MAX_CONNECTION_MS, PassKey};
use lectern_tests::cluster::{PASSWORD, TIMEOUT, make_file};
use lectern_tests::git::Repository;
use lectern_tests::machine::{Machine, OPERATOR};
use lectern_tests::program::run_to_completion;
use lectern_tests::{Class, Cluster, RunResult, Terminal, wait};
use serde_json::Value;

use crate::pty_student::submit_and_confirm;

/// The exit code of ssh itself when access is denied.
const DENIED: i32 = 255;
/// A shell command that prints the system configuration that `lectern-ssh install` may change.
const DUMP_SYSTEM_CONFIG: &str = "cd /etc; cat passwd shadow group; grep -r '' ssh | sort; ls -d lectern-ssh; true";

/// A class with the assignment hw1, together with the machine that acts as the class's ssh gate.
struct Gate {
    class: Class,
    machine: Machine,
    secret: String,
}

impl Gate {
    /// Registers the gate with the cluster, without installing it on the machine.
    fn registered(cluster: impl FnOnce() -> Cluster) -> Option<Self> {
        let machine = Machine::start()?;
        let class = Class::with_hw1_on(cluster());
        let secret = add_gate(&class);
        Some(Self { class, machine, secret })
    }

    fn installed(cluster: impl FnOnce() -> Cluster) -> Option<Self> {
        let gate = Self::registered(cluster)?;
        gate.install(&gate.secret, "").ok();
        gate.await_ready();
        Some(gate)
    }

    /// Adds the ssh key named `ada` to Ada's account.
    fn with_key(self) -> Self {
        self.class.student.run_with_input(&["key", "add", "-"], &self.machine.public_key("ada")).ok();
        self
    }

    fn install(&self, secret: &str, options: &str) -> RunResult {
        let line = format!("lectern-ssh install '{}' {options}", self.class.cluster.endpoint(1));
        self.machine.run_with_input(&line, &format!("{secret}\n"))
    }

    fn await_ready(&self) {
        wait::until_ok("sshd to read its configuration", TIMEOUT, || {
            let ran = self.ssh("learn", &[], &["help"], b"");
            if ran.code == 0 { Ok(()) } else { Err(ran.stderr) }
        });
    }

    fn ssh(&self, user: &str, keys: &[&str], arguments: &[&str], input: &[u8]) -> RunResult {
        let mut ssh = self.machine.ssh(user, keys);
        ssh.args(arguments);
        run_to_completion(ssh, input)
    }

    fn run_as_ada(&self, command: &str, input: &[u8]) -> RunResult {
        self.ssh("me", &["ada"], &[command], input)
    }

    /// Starts a command over ssh as Ada, leaving its stdin open.
    fn start(&self, command: &str) -> Child {
        let mut ssh = self.machine.ssh("me", &["ada"]);
        ssh.arg(command).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap()
    }

    /// Clones `cs101/hw1` over ssh as Ada.
    fn git_clone(&self, name: &str) -> Repository {
        let ssh = format!("ssh {}", self.machine.options(&["ada"]).join(" "));
        let folder = Repository::at(&self.class.student, self.class.cluster.path(name));
        folder.over_ssh(ssh).cloned(&["me@127.0.0.1:cs101/hw1"])
    }

    fn attempts(&self) -> usize {
        self.class.attempts(&self.class.student, "cs101/hw1")
    }

    /// Counts Ada's active sign-ins through the gate.
    fn sign_ins(&self) -> usize {
        self.class.student.run(&["token", "list"]).ok().stdout.matches("ssh to main").count()
    }

    fn await_no_connection(&self) {
        wait::until_true("the connections to end", || self.machine.processes("lectern-ssh").is_empty());
        assert!(self.machine.processes("lectern-student").is_empty());
    }

    fn await_operator_shell(&self) {
        wait::until_true("the operator's shell", || {
            self.ssh(OPERATOR, &[OPERATOR], &["echo $((6 * 7))"], b"").stdout == "42\n"
        });
    }
}

fn one_node() -> Cluster {
    Cluster::bootstrap(1)
}

fn add_gate(class: &Class) -> String {
    class.admin.run(&["gate", "add", "main"]).json()["secret"].as_str().unwrap().to_owned()
}

fn sign_in(terminal: &mut Terminal, password: &str) {
    terminal.wait_for("Username");
    terminal.type_text("ada");
    terminal.keys("tab");
    terminal.type_text(password);
    terminal.keys("enter");
}

fn file_names(submitted: &Value) -> Vec<&str> {
    submitted["submission"]["files"].as_array().unwrap().iter().filter_map(|file| file["name"].as_str()).collect()
}

#[test]
#[ignore = "needs root"]
fn student_signs_in_adds_key_and_submits() {
    let Some(gate) = Gate::installed(one_node) else { return };
    gate.run_as_ada("whoami", b"").assert_failed(DENIED, "Permission denied");
    gate.ssh("learn", &[], &["submit cs101/hw1"], b"Text.").assert_failed(1, "press K");

    let mut terminal = gate.machine.ssh_in_terminal("learn", &[]).start();
    sign_in(&mut terminal, PASSWORD);
    terminal.wait_for("hw1");
    terminal.keys("C");
    terminal.wait_for_all(&["1 server up", "The only server is up."]);
    terminal.keys("C Q");
    terminal.wait_for("There is no outbox over ssh");
    terminal.keys("K");
    terminal.wait_for("No keys yet");
    terminal.keys("+");
    terminal.wait_for("ssh-keygen");
    terminal.paste(&fs::read_to_string(gate.machine.key("ada")).unwrap());
    terminal.keys("enter");
    terminal.wait_for("Not added: this is a private key");
    terminal.paste(&gate.machine.public_key("ada"));
    terminal.keys("enter");
    terminal.wait_for_all(&["Key added", "SHA256:"]);
    terminal.keys("esc");
    terminal.wait_for("hw1");
    terminal.keys("enter");
    terminal.wait_for("What to do");
    terminal.keys("f");
    terminal.wait_for("Files can't be chosen over ssh");
    terminal.keys("e");
    terminal.wait_for("no draft on the server yet");
    terminal.keys("ctrl-e");
    terminal.wait_for("Your own editor can't be used");
    terminal.type_text("Typed over ssh.");
    submit_and_confirm(&mut terminal);
    terminal.wait_for("To print the signed receipt");
    assert_eq!((gate.attempts(), gate.sign_ins()), (1, 1));
    terminal.hang_up();
    gate.await_no_connection();
    assert_eq!(gate.sign_ins(), 0, "the sign-in ends with the connection");

    // ssh tries each key in turn until it finds a key that the cluster knows.
    assert!(gate.ssh("me", &["unknown", "ada"], &["whoami"], b"").ok().stdout.starts_with("Ada Lovelace (ada)"));
    let mut terminal = gate.machine.ssh_in_terminal("me", &["ada"]).start();
    terminal.wait_for("Invariants");
    terminal.keys("q");
    assert_eq!((terminal.exit().code, gate.sign_ins()), (0, 0));

    let folder = gate.class.cluster.path("own");
    gate.class.student.run(&["own-data", folder.to_str().unwrap()]).ok();
    let key = gate.machine.public_key("ada").replace(" ada", "");
    assert!(fs::read_to_string(folder.join("account.json")).unwrap().contains(&key));
    gate.run_as_ada("key add -", gate.machine.public_key("second").as_bytes()).assert_failed(1, "can't add another");
    gate.run_as_ada("key remove ada", b"").ok();
    gate.run_as_ada("whoami", b"").assert_failed(DENIED, "Permission denied");
}

#[test]
#[ignore = "needs root"]
fn submits_text_files_archives_and_git_pushes() {
    let Some(gate) = Gate::installed(|| Cluster::bootstrap_with_tls(1)).map(Gate::with_key) else { return };
    let printed = gate.run_as_ada("submit cs101/hw1", b"An essay.\n").ok();
    assert!(
        printed.stdout.starts_with("Submitted cs101/hw1, attempt 1") && printed.stderr.contains("(ada)"),
        "{printed:?}"
    );
    gate.class.student.run(&["receipt", "keys"]).ok();
    let receipt = gate.run_as_ada("receipt show cs101/hw1", b"").ok().stdout;
    assert!(printed.stdout.contains(receipt.trim()), "{printed:?}");
    gate.class.student.run(&["receipt", "verify", &gate.class.file("receipt", receipt)]).ok();
    assert!(gate.run_as_ada("submit cs101/hw1", b"An essay.\n").ok().stderr.contains("not submitted again"));

    let named = gate.run_as_ada("submit cs101/hw1 --name 'my plot.png' --json", b"\x89PNG\0").json();
    assert_eq!(file_names(&named), ["my plot.png"]);
    gate.class.file("work/src/main.py", "print(1)");
    let mut tar = Command::new("tar");
    let archive = tar.arg("-czC").arg(gate.class.cluster.path("")).arg("work").output().unwrap().stdout;
    assert_eq!(file_names(&gate.run_as_ada("submit cs101/hw1 --json", &archive).json()), ["src/main.py"]);
    for (input, message) in [(&archive[..archive.len() - 4], "incomplete"), (b"", "is empty"), (b"\x89PNG\0", "--name")]
    {
        gate.run_as_ada("submit cs101/hw1", input).assert_failed(1, message);
    }
    assert_eq!(gate.attempts(), 3);

    // The attempts above appear as commits.
    let clone = gate.git_clone("hw1");
    assert_eq!(clone.read("src/main.py").as_deref(), Some("print(1)"));
    clone.commit("walk.py", "print(2)\n");
    let pushed = clone.ok(&["push"]);
    assert!(pushed.contains("✓ submitted, on time") && pushed.contains("signature"), "{pushed}");
    clone.fails(&["push", "origin", "main:other"], "only main is submitted");
    assert_eq!((gate.attempts(), gate.sign_ins()), (4, 0));
}

#[test]
#[ignore = "needs root"]
fn git_keeps_history_over_ssh() {
    let Some(gate) = Gate::installed(one_node).map(Gate::with_key) else { return };
    let correct = |content: &str| {
        let starter = gate.class.file("walk.py", content);
        gate.class.instructor.run(&["assignment", "update", "cs101/hw1", "--attach", &starter]).ok();
    };
    correct("pass\n");
    let (laptop, desktop) = (gate.git_clone("laptop"), gate.git_clone("desktop"));
    laptop.fails(&["push"], "unchanged starter files");

    // A stored push may have only the files and the commit's id, without the history.
    laptop.commit("a.py", "one\n");
    let (folder, comment) = (laptop.folder.to_str().unwrap(), format!("git commit {}", laptop.id("HEAD")));
    gate.class.student.run(&["submit", "cs101/hw1", folder, "--comment", &comment]).ok();
    laptop.ok(&["update-ref", "refs/remotes/origin/main", "HEAD"]);
    laptop.commit("a.py", "one\ntwo\n");
    laptop.ok(&["pull", "--rebase"]);
    assert_eq!(laptop.read("a.py").as_deref(), Some("one\ntwo\n"));
    laptop.ok(&["push"]);
    let again = laptop.ok(&["push"]);
    assert!(again.contains("Attempt 2 was submitted already") && again.contains("signature"), "{again}");

    desktop.commit("b.py", "b\n");
    desktop.fails(&["push"], "rejected");
    correct("corrected\n");
    assert!(desktop.ok(&["pull", "--rebase"]).contains("git pull --no-rebase origin starter"));
    desktop.ok(&["pull", "--no-rebase", "origin", "starter"]);
    desktop.ok(&["push"]);
    laptop.ok(&["pull", "--ff-only"]);
    assert_eq!((laptop.id("HEAD"), laptop.read("walk.py").as_deref()), (desktop.id("HEAD"), Some("corrected\n")));
    assert_eq!((gate.attempts(), gate.sign_ins()), (3, 0));
}

/// An ssh connection has no access to a shell, to port forwarding, or to the gate's files and secrets.
#[test]
#[ignore = "needs root"]
fn ssh_session_is_sandboxed() {
    let Some(gate) = Gate::installed(one_node).map(Gate::with_key) else { return };
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let target = listener.local_addr().unwrap().to_string();
    for (user, keys) in [("learn", &[][..]), ("me", &["ada"])] {
        let ssh = |arguments: &[&str]| gate.ssh(user, keys, arguments, b"");
        ssh(&["/bin/sh"]).assert_failed(1, "no shell");
        ssh(&[]).assert_failed(1, "needs a terminal");
        assert_eq!(ssh(&["-s", "sftp"]).code, 1);
        ssh(&["-W", &target]).assert_failed(DENIED, "forwarding failed");
        ssh(&["-oExitOnForwardFailure=yes", "-R", &format!("0:{target}"), "help"])
            .assert_failed(DENIED, "forwarding failed");
    }
    gate.machine.run("su learn -c id").assert_failed(1, "no shell");
    gate.run_as_ada("whoami; id", b"").assert_failed(2, "unrecognized subcommand");
    gate.run_as_ada("draft save cs101/hw1 /etc/hosts", b"").assert_failed(1, "can't read or write your files");
    gate.run_as_ada(&format!("whoami --endpoint {target}"), b"").assert_failed(2, "can't be used over ssh");

    let mut terminal = gate.machine.ssh_in_terminal("me", &["ada"]).arg("-oSetEnv=EDITOR=sent").start();
    terminal.wait_for("hw1");
    let program = format!("/proc/{}", gate.machine.processes("lectern-student")[0]);
    let inspect_process = |line: &str| gate.machine.run(&format!("cd {program} && {line}")).ok().stdout;
    assert_eq!(inspect_process("ls root/usr/bin"), "lectern-ssh\nlectern-student\n");
    assert!(!inspect_process("ls root/etc").contains("lectern"));
    assert_eq!(inspect_process("cat root/proc/[0-9]*/comm"), "bwrap\nlectern-student\n");
    let environment = inspect_process("cat environ cmdline root/proc/1/environ root/proc/1/cmdline; ls -l fd");
    let pass_key = gate.machine.run("cat /etc/lectern-ssh/pass.key").ok().stdout;
    assert!(environment.contains("LECTERN_GATE_PASS") && !environment.contains("EDITOR"), "{environment}");
    for hidden in [&gate.secret[32..], &pass_key[32..], "/etc/lectern-ssh"] {
        assert!(!environment.contains(hidden));
    }
    let outside = gate.machine.run(&format!("cat /proc/{}/environ", gate.machine.processes("lectern-ssh")[0])).ok();
    assert!(!outside.stdout.contains("EDITOR"), "the machine's own AcceptEnv does not apply");
    assert!(inspect_process("grep processes limits").contains(" 64 "));
    let can_read = |user: &str, file: &str| {
        gate.machine
            .run(&format!("setpriv --reuid {user} --regid {user} --clear-groups cat /etc/lectern-ssh/{file}"))
            .code
            == 0
    };
    assert!(can_read("me", "secret") && !can_read("learn", "secret") && !can_read(OPERATOR, "pass.key"));

    // One address may use at most half of the connection slots, so here only one of the two. The terminal that is still
    // open already holds the slot for the test's address.
    gate.install(&gate.secret, "--connections 2").ok();
    gate.await_ready();
    gate.run_as_ada("whoami", b"").assert_failed(4, "too many connections come from your address");
    gate.ssh("me", &["ada"], &["-b", "127.0.0.2", "whoami"], b"").ok();
}

#[test]
#[ignore = "needs root"]
fn password_throttling_is_per_client_address() {
    let Some(gate) = Gate::installed(one_node) else { return };
    let key = PassKey::from_secret(&gate.secret).unwrap();
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let client = |pass: String| {
        let options = ClientOptions::new([gate.class.cluster.endpoint(1)]);
        Client::connect(ClientOptions { gate_pass: Some(Secret::new(pass)), ..options }).unwrap()
    };
    let attempt = |client: &Client, password: &str| {
        let request = v1::SignInRequest { username: "ada".into(), password: password.into(), ..Default::default() };
        runtime.block_on(client.call(request)).map_or_else(|error| error.reason().to_owned(), |_| "signed in".into())
    };
    let pass_for = |address: &str, issued_ms| key.issue_pass(&new_key(), address.parse().unwrap(), issued_ms);
    let _in_runtime = runtime.enter();
    let genuine = pass_for("127.0.0.2", now_ms());
    for bad in
        [genuine.replace("127.0.0.2", "127.0.0.3"), pass_for("127.0.0.2", now_ms() - 2 * MAX_CONNECTION_MS), "?".into()]
    {
        assert_eq!(attempt(&client(bad), PASSWORD), "WRONG_ROLE");
    }

    // Each wrong guess increases the delay before the next allowed attempt. Eventually the delay is long enough to
    // block an ssh sign-in from the guesser's address.
    let guesser = client(genuine);
    let is_throttled = |address: &str| {
        let mut terminal = gate.machine.ssh_in_terminal("learn", &[]).arg(format!("-b{address}")).start();
        terminal.wait_for("Username");
        wait::until_true("the guesser's backoff to expire", || attempt(&guesser, "wrong") == "BAD_CREDENTIALS");
        wait::until_true("the guesser's backoff to expire", || attempt(&guesser, "wrong") == "TOO_MANY_ATTEMPTS");
        sign_in(&mut terminal, PASSWORD);
        terminal.wait_until("an answer", |screen| screen.contains("hw1") || screen.contains("oo many"));
        !terminal.screen().contains("hw1")
    };
    wait::until_true("the guesser to be throttled", || is_throttled("127.0.0.2"));
    assert!(!is_throttled("127.0.0.3"));
}

/// Also checks that an ssh key stops working once its account is erased or the gate is removed.
#[test]
#[ignore = "needs root"]
fn staff_have_only_student_rights_over_ssh() {
    let Some(gate) = Gate::installed(one_node) else { return };
    let Class { admin, instructor, .. } = &gate.class;
    for (person, name) in [(admin, "admin"), (instructor, "noether")] {
        let person = person.with_program("lectern-student");
        person.run_with_input(&["key", "add", "-"], &gate.machine.public_key(name)).ok();
        person.run(&["course", "show", "cs101"]).ok();
        gate.ssh("me", &[name], &["whoami"], b"").ok();
        gate.ssh("me", &[name], &["course show cs101 --json"], b"").refused(1, "NOT_FOUND");
    }
    admin.run(&["account", "erase", "noether", "--reason", "left", "--yes"]).ok();
    gate.ssh("me", &["noether"], &["whoami"], b"").assert_failed(DENIED, "Permission denied");
    admin.run(&["gate", "remove", "main"]).ok();
    gate.ssh("me", &["admin"], &["whoami"], b"").assert_failed(1, "does not know this ssh gate");
}

#[test]
#[ignore = "needs root"]
fn submission_is_atomic_when_sshd_or_nodes_crash() {
    let Some(mut gate) = Gate::installed(|| Cluster::bootstrap(3).with_slow_uploads()).map(Gate::with_key) else {
        return;
    };
    for kills_sshd in [true, false] {
        let mut ssh = gate.start("submit cs101/hw1");
        ssh.stdin.as_mut().unwrap().write_all(b"Half an essay").unwrap();
        wait::until("the first half to reach the SSH gate", TIMEOUT, || {
            let program = gate.machine.processes("lectern-student").pop()?;
            let input = gate.machine.run(&format!("cat /proc/{program}/root/home/guest/lectern-*/input"));
            (input.stdout == "Half an essay").then_some(())
        });
        // Suspend `lectern-ssh`, which runs outside the sandbox, so that the student program must detect the disconnect
        // itself.
        let outside = &gate.machine.processes("lectern-ssh")[0];
        gate.machine.run(&format!("kill -STOP {outside}")).ok();
        if kills_sshd {
            gate.machine.kill_sshd();
            gate.machine.start_sshd();
        }
        ssh.kill().unwrap();
        ssh.wait().unwrap();
        wait::until_true("the program to exit", || gate.machine.processes("lectern-student").is_empty());
        gate.machine.run(&format!("kill -CONT {outside}"));
        gate.await_no_connection();
        assert_eq!((gate.attempts(), gate.sign_ins()), (0, 0));
    }

    let path = gate.class.cluster.path("large");
    let start_upload = |gate: &Gate, seed| {
        make_file(&path, 6 << 20, seed);
        let mut ssh = gate.start("submit cs101/hw1 --name large.bin --json");
        ssh.stdin.take().unwrap().write_all(&fs::read(&path).unwrap()).unwrap();
        wait::until_true("the upload to start", || {
            let listed = gate.class.student.run(&["submission", "list", "cs101/hw1"]).json();
            let count = |field: &str| listed[field].as_array().unwrap().len();
            count("pledges") + count("attempts") == usize::try_from(seed).unwrap()
        });
        ssh
    };
    let ssh = start_upload(&gate, 1);
    gate.machine.kill_sshd();
    ssh.wait_with_output().unwrap();
    gate.machine.start_sshd();
    gate.await_no_connection();
    gate.run_as_ada("submit cs101/hw1 --name large.bin", &fs::read(&path).unwrap()).ok();
    assert_eq!(gate.attempts(), 1);

    let ssh = start_upload(&gate, 2);
    let killed = gate.class.cluster.kill_leader();
    let submitted = RunResult::new("ssh".into(), ssh.wait_with_output().unwrap()).json();
    assert_eq!(submitted["submission"]["attempt"], 2);
    assert_eq!((gate.attempts(), gate.sign_ins()), (2, 0));

    // If the cluster has no majority, a submission is refused even if it has already reached the gate. The gate doesn't
    // queue the submission to send later.
    let mut ssh = gate.start("submit cs101/hw1 --timeout 2s");
    wait::until("the program", TIMEOUT, || gate.machine.processes("lectern-student").pop());
    gate.class.cluster.kill_leader();
    ssh.stdin.take().unwrap().write_all(b"Too late.").unwrap();
    RunResult::new("ssh".into(), ssh.wait_with_output().unwrap()).assert_failed(4, "Nothing is queued");
    gate.class.cluster.start_node(killed);
    gate.class.cluster.await_leader();
    gate.run_as_ada("next", b"").ok();
    assert_eq!(gate.attempts(), 2);
}

#[test]
#[ignore = "needs root"]
fn installing_and_removing_gate_preserves_sshd_config() {
    let Some(gate) = Gate::registered(one_node) else { return };
    let state = || gate.machine.run(DUMP_SYSTEM_CONFIG).stdout;
    let assert_install_fails = |change: &str, secret: &str, message: &str, undo: &str| {
        gate.machine.run(&format!("cp /etc/ssh/sshd_config /run/config && {change}")).ok();
        let before = state();
        gate.install(secret, "").assert_failed(1, message);
        assert_eq!(state(), before, "{message}");
        gate.machine.run(&format!("cp /run/config /etc/ssh/sshd_config && {undo}")).ok();
    };
    let (secret, before) = (&*gate.secret, state());
    assert_install_fails("true", "swordfish", "not a gate's secret", "true");
    assert_install_fails("true", &format!("{}{}", &secret[..31], "0".repeat(64)), "its secret is wrong", "true");
    assert_install_fails("echo Nonsense >>/etc/ssh/sshd_config", secret, "correct sshd's configuration first", "true");
    assert_install_fails("sed -i /^Include/d /etc/ssh/sshd_config", secret, "must begin with `Include", "true");
    assert_install_fails("useradd me", secret, "has a user `me` already", "lectern-ssh remove && userdel me");
    assert_install_fails("mount --bind /bin/false /usr/bin/bwrap", secret, "needs bubblewrap", "umount /usr/bin/bwrap");

    let host_key = gate.machine.run("ssh-keygen -lf /etc/ssh/host | cut -d ' ' -f 2").ok().stdout;
    assert!(gate.install(secret, "").ok().stdout.contains(&format!("ED25519 {host_key}")));
    gate.await_ready();
    gate.await_operator_shell();
    let mut terminal = gate.machine.ssh_in_terminal("learn", &[]).start();
    terminal.wait_for("Username");

    gate.machine.run("lectern-ssh remove").ok();
    assert_eq!(state(), before);
    terminal.exit();
    gate.await_operator_shell();
    gate.ssh("learn", &[], &["help"], b"").assert_failed(DENIED, "Permission denied");
    assert!(gate.machine.run("lectern-ssh remove").ok().stdout.contains("Nothing was changed"));
}

#[test]
#[ignore = "needs root"]
fn exam_continues_over_ssh_after_the_laptop_dies() {
    let Some(gate) = Gate::installed(one_node).map(Gate::with_key) else { return };
    gate.class.exam("midterm", "1h");
    assert!(!gate.run_as_ada("assignment show cs101/midterm", b"").ok().stdout.contains("zebras"));
    gate.run_as_ada("start cs101/hw1", b"").assert_failed(1, "git clone");

    let laptop = &gate.class.student;
    let started = laptop.run_line(&format!("start cs101/midterm --code {} --yes", lectern_tests::exam::CODE)).json();
    laptop.write("midterm/main.py", "print(1)");
    laptop.inside("midterm").run_line("submit").ok();
    fs::remove_dir_all(laptop.folder()).unwrap();

    assert_eq!(gate.run_as_ada("start cs101/midterm --json", b"").json()["clock"], started["clock"]);
    let ssh = format!("ssh {}", gate.machine.options(&["ada"]).join(" "));
    let clone =
        Repository::at(laptop, gate.class.cluster.path("lab")).over_ssh(ssh).cloned(&["me@127.0.0.1:cs101/midterm"]);
    assert_eq!(clone.read("main.py").as_deref(), Some("print(1)"));

    clone.commit("main.py", "print(2)");
    assert!(clone.ok(&["push"]).contains(" left, until "));
    gate.run_as_ada("quiz finish cs101/midterm --yes", b"").ok();
    assert_eq!(gate.class.attempts(laptop, "cs101/midterm"), 2);
}
