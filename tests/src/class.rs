//! A test fixture with a cluster, an administrator, an instructor, a student and one published course.

use std::fs;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError, Weak};

use crate::cluster::{Cluster, make_file};
use crate::program::Person;

/// A running cluster with the published course `cs101` and three signed-in users.
pub struct Class {
    /// The cluster that hosts the course.
    pub cluster: Cluster,
    /// The administrator, `admin`.
    pub admin: Person,
    /// The instructor of `cs101`, `noether`.
    pub instructor: Person,
    /// A student in `cs101`, `ada`.
    pub student: Person,
}

impl Class {
    /// Returns a single-node class that is shared with the other running tests. The server is killed when the last of
    /// these tests drops the class.
    ///
    /// A test may only change and inspect its own assignments, materials, files and extra students. The names of these
    /// objects must be unique among all tests that share the class.
    pub fn shared() -> Arc<Self> {
        // Statics are never dropped, so a strong reference would leave the server running after the tests.
        static SHARED: Mutex<Weak<Class>> = Mutex::new(Weak::new());
        // A panic during setup poisons the lock but leaves the reference valid, so the next test can try again.
        let mut shared = SHARED.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(class) = shared.upgrade() {
            return class;
        }
        let class = Arc::new(Self::with_nodes(1));
        *shared = Arc::downgrade(&class);
        class
    }

    /// Sets up the class on a new cluster with the given number of nodes.
    pub fn with_nodes(nodes: u32) -> Self {
        Self::with_cluster(Cluster::bootstrap(nodes))
    }

    /// Sets up the class with the assignment `cs101/hw1`. `options` are extra arguments for `assignment create`.
    pub fn with_hw1(nodes: u32, options: &[&str]) -> Self {
        let class = Self::with_nodes(nodes);
        class.assignment("hw1", options);
        class
    }

    /// Starts a bootstrapped cluster, and sets up the class on it with the assignment `cs101/hw1`.
    pub fn with_hw1_on(cluster: Cluster) -> Self {
        let class = Self::with_cluster(cluster);
        class.assignment("hw1", &[]);
        class
    }

    /// Sets up the class on nodes whose `server.toml` has these extra lines.
    pub fn with_config(nodes: u32, lines: &str) -> Self {
        Self::with_cluster(Cluster::bootstrap(nodes).with_config(lines))
    }

    /// Starts a bootstrapped cluster and sets up the class on it.
    pub fn with_cluster(mut cluster: Cluster) -> Self {
        cluster.start_all();
        let admin = cluster.admin();
        let instructor = cluster.account(&admin, "noether", "Emmy Noether");
        admin.run(&["course", "create", "cs101", "--title", "Invariants", "--instructor", "noether"]).ok();
        instructor.run(&["course", "publish", "cs101"]).ok();
        let student = cluster.account(&admin, "ada", "Ada Lovelace").with_program("lectern-student");
        instructor.run(&["roster", "add", "cs101", "ada"]).ok();
        Self { cluster, admin, instructor, student }
    }

    /// Creates the assignment `cs101/SLUG`, which accepts text, files and directories. `options` are extra arguments
    /// for `assignment create`.
    pub fn assignment(&self, slug: &str, options: &[&str]) {
        let create = ["assignment", "create", &format!("cs101/{slug}"), "--title", slug];
        let types = ["--type", "text", "--type", "files", "--type", "directory"];
        self.instructor.run(&[&create[..], &types, options].concat()).ok();
    }

    /// Creates another student, enrols them in `cs101` and signs them in.
    pub fn another_student(&self, username: &str) -> Person {
        let person = self.cluster.account(&self.admin, username, username).with_program("lectern-student");
        self.instructor.run(&["roster", "add", "cs101", username]).ok();
        person
    }

    /// Writes a file in the cluster's temporary directory and returns its path.
    pub fn file(&self, name: &str, content: impl AsRef<[u8]>) -> String {
        let path: PathBuf = self.cluster.path(name);
        if let Some(folder) = path.parent() {
            fs::create_dir_all(folder).expect("the folder is writable");
        }
        fs::write(&path, content).expect("the folder is writable");
        path.to_str().expect("UTF-8").to_owned()
    }

    /// Has the student submit a new file of incompressible bytes to `cs101/hw1`. Returns the file's path.
    pub fn submit_random_file(&self, name: &str, bytes: usize, seed: u64) -> PathBuf {
        let path = self.cluster.path(name);
        make_file(&path, bytes, seed);
        self.student.run(&["submit", "cs101/hw1", path.to_str().expect("UTF-8")]).ok();
        path
    }

    /// Returns how many attempts a student has submitted.
    pub fn attempts(&self, student: &Person, assignment: &str) -> usize {
        let list = student.run(&["submission", "list", assignment]).json();
        list["attempts"].as_array().expect("attempts").len()
    }
}
