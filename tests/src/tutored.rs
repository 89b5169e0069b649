//! A test class with a tutor. The nodes and the tutor are real processes, while Ollama is usually faked.

use std::fs::{self, File};
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::time::Duration;

use lectern_test_kit::fake_ollama::{FakeOllama, Reply, answer};
use serde_json::Value;
use tokio::runtime::Runtime;

use crate::class::Class;
use crate::cluster::{self, TIMEOUT};
use crate::program::{ChildGuard, Person, RunResult, bin};
use crate::wait;

/// The text that the tutor tests upload as the course material `notes`. All of it is on page 1.
pub const NOTES: &str = "# Loops\n\nA while loop repeats its body as long as its condition is true. When the condition becomes \
                         false, the loop ends. If it never becomes false, the loop is infinite.\n";

/// A class with a running tutor, usually backed by a fake Ollama.
pub struct TutoredClass {
    /// The tutor process.
    pub tutor: Tutor,
    /// The class, with [`NOTES`] as the material `notes`.
    pub class: Class,
    /// The fake Ollama, or `None` if the tutor uses another server.
    pub fake: Option<FakeOllama>,
    /// The runtime that drives the fake Ollama.
    pub runtime: Runtime,
}

impl TutoredClass {
    /// Starts a class on `nodes` nodes, with a tutor whose fake model answers with `reply`.
    pub fn new(nodes: u32, reply: Reply) -> Self {
        Self::with_class(Class::with_nodes(nodes), reply, |_| TutorConfig::default())
    }

    /// Starts a class on one node, with a tutor whose model can't be reached.
    pub fn without_model() -> Self {
        Self { fake: None, ..Self::new(1, answer("")) }
    }

    /// Adds a tutor with a fake model to an existing class. `config` supplies extra settings for `tutor.toml`.
    pub fn with_class(class: Class, reply: Reply, config: impl FnOnce(&Class) -> TutorConfig) -> Self {
        let runtime = Runtime::new().expect("a runtime");
        let fake = runtime.block_on(FakeOllama::start(reply)).expect("a port");
        let config = config(&class);
        let mut tutored = Self::with_ollama(class, &fake.url(), "fake", &config, runtime);
        tutored.fake = Some(fake);
        tutored
    }

    /// Adds a tutor to an existing class, using the Ollama server at `url`.
    pub fn with_ollama(class: Class, url: &str, model: &str, config: &TutorConfig, runtime: Runtime) -> Self {
        let material = class.file("notes.md", NOTES);
        class.instructor.run(&["material", "add", "cs101", &material, "--slug", "notes", "--title", "Notes"]).ok();
        let tutor = Tutor::start(&class, "tutor", url, model, config);
        Self { tutor, class, fake: None, runtime }
    }

    /// Returns the fake Ollama. Panics if the tutor uses another server.
    pub fn fake(&self) -> &FakeOllama {
        self.fake.as_ref().expect("it runs")
    }

    /// Asks the tutor a question as the student. Returns all events in order.
    pub fn ask(&self, question: &str) -> Vec<Value> {
        events(&self.class.student.run(&["ask", "cs101", question, "--tutor"]).ok())
    }

    /// Asks the tutor a question as the student, in a new thread. Returns the saved answer.
    pub fn answer(&self, question: &str) -> Value {
        self.ask(question).pop().expect("an answer")
    }

    /// Asks the tutor a question as the student, in thread 1. Returns the saved answer.
    pub fn follow_up(&self, question: &str) -> Value {
        let ran = self.class.student.run(&["ask", "cs101", question, "--tutor", "--thread", "1"]).ok();
        events(&ran).pop().expect("an answer")
    }
}

/// A running `lectern-tutor` process, killed on drop.
pub struct Tutor {
    process: ChildGuard,
    log: PathBuf,
}

impl Tutor {
    /// Creates an account called `name` and starts a tutor that uses this account and the Ollama server at `url`. Waits
    /// until the cluster advertises the tutor's address.
    pub fn start(class: &Class, name: &str, url: &str, model: &str, config: &TutorConfig) -> Self {
        let config = configure(class, name, url, model, config);
        let log = class.cluster.path(&format!("{name}.log"));
        let mut command = Command::new(bin("lectern-tutor"));
        command.args(["run", "--config"]).arg(config);
        command.stdin(Stdio::null()).stderr(File::create(&log).expect("writable"));
        let tutor = Self { process: ChildGuard::spawn(&mut command), log };
        wait::until("the tutor to register", TIMEOUT, || {
            tutor.find_in_log("the cluster tells programs to find the tutor at ")
        });
        tutor
    }

    /// Returns the tutor's advertised address.
    pub fn address(&self) -> String {
        self.find_in_log("the cluster tells programs to find the tutor at ")
            .expect("the tutor logs its address at startup")
    }

    /// Sends SIGTERM and asserts that the tutor exits successfully.
    pub fn terminate(&mut self) {
        self.begin_shutdown();
        self.process.assert_success();
    }

    /// Sends SIGTERM without waiting for the tutor to exit.
    pub fn begin_shutdown(&self) {
        self.process.send_sigterm();
    }

    /// Returns true if the tutor's metrics contain exactly this line.
    pub fn has_metric_line(&self, line: &str) -> bool {
        self.metrics().lines().any(|metric| metric == line)
    }

    /// Returns how many of the tutor's searches used the ranking method `by`, which is `words` or `meaning`.
    pub fn searches(&self, by: &str) -> u32 {
        let name = format!("lectern_tutor_searches_total{{by=\"{by}\"}} ");
        self.metrics().lines().find_map(|line| line.strip_prefix(&name)?.parse().ok()).expect("the metric exists")
    }

    /// Waits until the tutor has embedded all passages of a course.
    pub fn await_embeddings(&self, timeout: Duration) {
        wait::until("the embeddings of the passages", timeout, || self.find_in_log("all passages have embeddings in "));
    }

    fn metrics(&self) -> String {
        let url = self.find_in_log("metrics are at http://").expect("the tutor logs its address at startup");
        cluster::metrics(url.trim_end_matches("/metrics"))
    }

    /// Finds the first log line that contains `marker`, and returns the text after the marker.
    fn find_in_log(&self, marker: &str) -> Option<String> {
        let log = fs::read_to_string(&self.log).ok()?;
        // Skip a partly written last line. A later call will see the complete line.
        let line = log.split_inclusive('\n').find(|line| line.ends_with('\n') && line.contains(marker))?;
        Some(line.split_once(marker)?.1.trim_end().to_owned())
    }
}

/// Extra settings for a test's `tutor.toml`.
#[derive(Clone, Debug, Default)]
pub struct TutorConfig {
    /// The address to listen on. Defaults to a free port on 127.0.0.1.
    pub listen: Option<String>,
    /// Top-level lines, placed before the first table.
    pub lines: String,
    /// Extra lines for the `[ollama]` table.
    pub ollama: String,
    /// Extra lines for the `[limits]` table, optionally followed by more tables.
    pub tables: String,
}

/// Waits until the fake Ollama has exactly `requests` open requests.
pub fn await_open_requests(runtime: &Runtime, model: &FakeOllama, requests: usize) {
    let waiting = async { tokio::time::timeout(TIMEOUT, model.wait_until(|seen| seen.open == requests)).await };
    runtime
        .block_on(waiting)
        .unwrap_or_else(|_| panic!("the model is not asked {requests} questions: {:?}", model.counts()));
}

/// Returns thread `number` of `cs101` as `person` sees it.
pub fn thread(person: &Person, number: u64) -> Value {
    person.run(&["thread", "show", &format!("cs101/{number}")]).json()
}

/// Parses the output of the `ask` command, which prints one JSON event per line.
pub fn events(result: &RunResult) -> Vec<Value> {
    result.stdout.lines().map(|line| serde_json::from_str(line).expect("each line is JSON")).collect()
}

/// Creates a tutor's account and writes its `tutor.toml`. Returns the file's path.
fn configure(class: &Class, name: &str, ollama: &str, model: &str, config: &TutorConfig) -> PathBuf {
    // Retry, because creating the account fails until every node has told the leader that the node supports tutors.
    wait::until_true("the tutor account to be created", || {
        class.admin.run(&["account", "create", name, "--name", "Tutor", "--tutor"]).code == 0
    });
    let account = class.cluster.activate(name, &class.admin.issue_code(name));
    class.file(&format!("{name}/token"), account.token("tutor"));
    let nodes = class.cluster.remaining_nodes().map(|node| format!("\"{}\"", class.cluster.address(node)));
    let TutorConfig { listen, lines, ollama: keys, tables } = config;
    let listen = listen.as_deref().unwrap_or("127.0.0.1:0");
    let text = format!(
        "nodes = [{}]\ntoken_file = \"token\"\nlisten = \"{listen}\"\nmetrics_listen = \"127.0.0.1:0\"\n\
         data_dir = \"index\"\n{lines}\n[ollama]\nurl = \"{ollama}\"\nmodel = \"{model}\"\ntemperature = 0.0\n\
         require_test = false\n{keys}[limits]\nidle_seconds = 60\n{tables}",
        nodes.collect::<Vec<_>>().join(", ")
    );
    class.file(&format!("{name}/tutor.toml"), text).into()
}
