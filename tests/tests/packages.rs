//! Installs the release packages into a temporary folder and uses them without a source checkout.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;
use std::process::{Command, Stdio};

use lectern_tests::RunResult;
use lectern_tests::program::script;
use serde_json::Value;

/// The user and group ID of `nobody`. Used to drop privileges when the tests run as root.
const NOBODY: &str = "65534";

/// A shell command that installs all packages into `root/` with dpkg, and runs the packages' install scripts. The
/// command needs no privileges.
const INSTALL: &str =
    "mkdir -p root/etc root/var/lib/dpkg/info root/var/lib/dpkg/updates && touch root/var/lib/dpkg/status &&
    dpkg --root=$PWD/root --log=$PWD/dpkg.log --force-not-root,script-chrootless,depends --install packages/*.deb";

/// Packages that contain the built programs. They are stored in a temporary folder that every user can read.
struct Packages {
    folder: tempfile::TempDir,
}

impl Packages {
    fn build() -> Self {
        let folder = tempfile::tempdir().expect("a temporary folder");
        fs::set_permissions(folder.path(), fs::Permissions::from_mode(0o755)).expect("permissions can be set");
        let mut package = script("package");
        package.args(["--test", "--output"]).arg(folder.path().join("packages"));
        RunResult::of(&mut package).ok();
        Self { folder }
    }

    fn run(&self, line: &str) -> RunResult {
        let mut bash = Command::new("bash");
        bash.args(["-c", line]).current_dir(self.folder.path()).stdin(Stdio::null());
        RunResult::of(&mut bash)
    }
}

/// An unprivileged user with a temporary home directory and the `programs` folder on their `PATH`.
struct UnprivilegedUser {
    programs: PathBuf,
    home: tempfile::TempDir,
}

impl UnprivilegedUser {
    fn new(programs: PathBuf) -> Self {
        let home = tempfile::tempdir().expect("a temporary folder");
        fs::set_permissions(home.path(), fs::Permissions::from_mode(0o777)).expect("permissions can be set");
        Self { programs, home }
    }

    /// Runs a shell command as this user, in a clean environment.
    fn run(&self, line: &str) -> RunResult {
        let mut command = if rustix::process::geteuid().is_root() {
            let mut command = Command::new("setpriv");
            command.args(["--reuid", NOBODY, "--regid", NOBODY, "--clear-groups", "bash"]);
            command
        } else {
            Command::new("bash")
        };
        let path = format!("{}:/usr/local/bin:/usr/bin:/bin", self.programs.display());
        command.args(["-c", line]).env_clear().env("PATH", path).env("HOME", self.home.path()).env("LANG", "C.UTF-8");
        command.current_dir(self.home.path()).stdin(Stdio::null());
        RunResult::of(&mut command)
    }

    /// Starts the demo, submits work as the student, grades it as the instructor, and stops the demo.
    fn run_demo_workflow(&self) {
        let terminal_output = self.run("TERM=xterm script -qec 'lectern-demo --no-tui' /dev/null").ok().stdout;
        assert!(terminal_output.contains("Three nodes are running"), "{terminal_output}");
        assert!(
            !terminal_output.contains("Autograder"),
            "the demo must not wait for automatic tests: {terminal_output}"
        );
        let demo = self.run("lectern-demo --no-tui --json").last_json_line();
        let nodes: Vec<&str> = demo["nodes"].as_array().expect("nodes").iter().filter_map(Value::as_str).collect();
        assert_eq!(nodes.len(), 3, "{demo}");
        let dir = demo["dir"].as_str().expect("a folder");
        let home = self.home.path().to_str().expect("UTF-8");
        assert!(dir.starts_with(home), "the demo directory is under the user's home: {dir}");
        let run_as = |account: &str, line: &str| {
            let (nodes, account) = (nodes.join(","), format!("{dir}/accounts/{account}"));
            self.run(&format!(
                "export LECTERN_ENDPOINTS={nodes} LECTERN_CONFIG_DIR={account}/config LECTERN_STATE_DIR={account}/state; {line}"
            ))
        };
        let student = demo["accounts"]["student"]["username"].as_str().expect("a username");
        run_as("student", "echo 'print(1)' >minutes.py && lectern-student submit cs101/hw1 minutes.py --json").ok();
        run_as("instructor", &format!("lectern-instructor grade set cs101/hw1 {student} 9 --attempt 2 --json")).ok();
        run_as("instructor", "lectern-instructor grade post cs101/hw1").ok();
        let grades = run_as("student", "lectern-student grade list cs101 --json").json();
        assert!(grades.to_string().contains("\"score\":\"9\""), "{grades}");
        self.run("lectern-demo --stop").ok();
    }
}

impl Drop for UnprivilegedUser {
    fn drop(&mut self) {
        self.run("lectern-demo --stop");
    }
}

#[test]
fn units_stay_enabled_until_the_package_is_purged() {
    let scripts = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../scripts/packaging");
    for (package, link) in [
        ("lectern-server", "multi-user.target.wants/lectern.service"),
        ("lectern-server", "timers.target.wants/lectern-backup.timer"),
        ("lectern-runner", "multi-user.target.wants/lectern-runner.service"),
        ("lectern-tutor", "multi-user.target.wants/lectern-tutor.service"),
    ] {
        let root = tempfile::tempdir().expect("a temporary folder");
        let link = root.path().join("etc/systemd/system").join(link);
        fs::create_dir_all(link.parent().expect("a folder")).expect("the folder is writable");
        fs::write(&link, "").expect("the folder is writable");
        let is_enabled_after = |action: &str| {
            let mut postrm = Command::new("sh");
            postrm.arg(scripts.join(format!("{package}.postrm"))).arg(action).env("DPKG_ROOT", root.path());
            assert!(postrm.status().expect("sh starts").success());
            link.exists()
        };

        // `prerm` only acts on a running systemd, so it can't be tried here.
        assert!(!fs::read_to_string(scripts.join(format!("{package}.prerm"))).expect("a script").contains("disable"));
        assert_eq!(["remove", "purge"].map(is_enabled_after), [true, false], "{package}");
    }
}

#[test]
#[ignore = "needs python3"]
fn installed_demo_runs_without_root() {
    let packages = Packages::build();
    packages.run("cd packages && sha256sum --check --strict SHA256SUMS").ok();
    let tarball =
        packages.run("mkdir anywhere && tar -C anywhere -xf packages/lectern-0~test-*.tar && ls anywhere").ok();
    let unpacked = packages.folder.path().join("anywhere").join(tarball.stdout.trim());
    let mut programs = unpacked.join("bin");
    if packages.run("command -v dpkg").stdout.is_empty() {
        lectern_tests::skip("dpkg is missing, so only the tarball is tested");
    } else {
        packages.run("mkdir -p root/etc/systemd/system && touch root/etc/systemd/system/lectern.service").ok();
        let installed = packages.run(INSTALL).ok().stdout;
        assert!(installed.contains("lectern.service replaces the unit of this package"), "{installed}");
        assert!(installed.contains("not a gate yet"), "{installed}");
        let same = packages.run("diff -r anywhere/*/ root/usr && echo same");
        assert_eq!(same.ok().stdout, "same\n", "both hold the same files");
        let users =
            fs::read_to_string(packages.folder.path().join("root/etc/passwd")).expect("the passwd file was created");
        assert!(users.contains("\nlectern:") || users.starts_with("lectern:"), "{users}");
        programs = packages.folder.path().join("root/usr/bin");
    }
    let user = UnprivilegedUser::new(programs);
    user.run_demo_workflow();
    user.run("lectern-ssh remove").assert_failed(1, "run it as root");
    for page in ["student-submit", "instructor", "monitor", "server-backup", "tutor-run", "runner-try", "ssh"] {
        let text = packages.run(&format!("gzip -dc anywhere/*/share/man/man1/lectern-{page}.1.gz")).ok().stdout;
        assert!(text.contains(".SH SYNOPSIS"), "{page}: {text}");
    }
    for package in ["lectern", "lectern-server", "lectern-tutor", "lectern-runner", "lectern-ssh"] {
        let notices = fs::read_to_string(unpacked.join("share/doc").join(package).join("copyright"))
            .expect("the packaged file exists");
        assert!(notices.contains("tokio 1.") && notices.contains("Permission is hereby granted"), "{package}");
    }
    assert_links_out_of_manual_resolve(&packages);
}

fn assert_links_out_of_manual_resolve(packages: &Packages) {
    let links = packages.run(r"grep -roE '\]\(\.\./[^)#]+' anywhere/*/share/doc/lectern-server/docs").ok().stdout;
    assert!(links.contains("CHANGELOG.md"), "{links}");

    for line in links.lines() {
        let (page, link) = line.split_once(":](").expect("grep prints the page before the link");
        let target = packages.folder.path().join(page).with_file_name(link);
        assert!(target.exists(), "{page} links to {link}, which the package lacks");
    }
}
