//! A simulated machine with a real sshd. Tests can create users on the machine. Linux namespaces give the machine its
//! own `/etc`, `/run` and processes.
//!
//! The machine shares the host's network, so it can reach the test's cluster. Dropping the machine kills all its
//! processes.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use tempfile::TempDir;

use crate::cluster::free_port;
use crate::program::{RunResult, bin_dir, run_to_completion};
use crate::terminal::Launch;
use crate::wait;

/// The unprivileged user who administers the machine over ssh.
pub const OPERATOR: &str = "olga";

/// Sets up the machine, then blocks until stdin is closed. The sshd configuration is based on Debian's default, and
/// lets only the operator log in.
const SETUP_SCRIPT: &str = r#"set -e
for folder in /opt /run /var/log; do mount -t tmpfs -o mode=755 none $folder; done
for program in lectern-ssh lectern-student git-remote-lectern; do
  touch /opt/$program && mount --bind "$BIN/$program" /opt/$program
done
cp -a /etc /run/etc && mount --bind /run/etc /etc && rm -rf /etc/ssh /etc/lectern-ssh
mkdir -p /etc/ssh/sshd_config.d /run/sshd
cp "$FOLDER/host" "$FOLDER/olga.pub" /etc/ssh/
mount -t tmpfs none /tmp
useradd --no-create-home --home-dir / --password '*' --shell /bin/sh olga
cat >/etc/ssh/sshd_config <<CONFIG
Include /etc/ssh/sshd_config.d/*.conf
ListenAddress 127.0.0.1:$PORT
HostKey /etc/ssh/host
AuthorizedKeysFile /etc/ssh/%u.pub
AllowUsers olga
PasswordAuthentication no
KbdInteractiveAuthentication no
UsePAM yes
AcceptEnv *
Subsystem sftp internal-sftp
CONFIG
echo built
read -r _"#;

/// Kills the listening sshd and its per-connection processes, but not the programs they started.
const KILL_SSHD: &str = r#"family() {
  case $(cat /proc/$1/comm) in sshd*) echo $1; for child in $(cat /proc/$1/task/$1/children); do family $child; done;; esac
}
kill -KILL $(family "$(cat /run/sshd.pid)") || true"#;

/// A simulated machine that runs sshd in its own mount and PID namespaces.
pub struct Machine {
    unshare: Child,
    folder: TempDir,
    port: u16,
}

impl Machine {
    /// Sets up the machine and starts its sshd. If the tests aren't running as root, prints a notice and returns
    /// `None`.
    pub fn start() -> Option<Self> {
        if !rustix::process::geteuid().is_root() {
            crate::skip("only root can run an sshd for several users");
            return None;
        }
        let folder = tempfile::tempdir().expect("a temporary folder");
        for name in ["host", OPERATOR] {
            make_key(&folder.path().join(name));
        }
        let port = free_port();
        let mut unshare = Command::new("unshare");
        unshare.args(["--mount", "--pid", "--fork", "--mount-proc", "--kill-child", "sh", "-c", SETUP_SCRIPT]);
        unshare.env("BIN", bin_dir()).env("FOLDER", folder.path()).env("PORT", port.to_string());
        unshare.env("PATH", "/usr/sbin:/usr/bin:/sbin:/bin").stdin(Stdio::piped()).stdout(Stdio::piped());
        let (mut unshare, mut output) = (unshare.spawn().expect("unshare starts"), String::new());
        BufReader::new(unshare.stdout.take().expect("piped"))
            .read_line(&mut output)
            .expect("the output of unshare is readable");
        let machine = Self { unshare, folder, port };
        assert_eq!(output, "built\n", "failed to set up the test machine");
        machine.start_sshd();
        Some(machine)
    }

    /// Runs a shell command as root on the machine.
    pub fn run(&self, line: &str) -> RunResult {
        self.run_with_input(line, "")
    }

    /// Runs a shell command as root on the machine, with `input` on stdin.
    pub fn run_with_input(&self, line: &str, input: &str) -> RunResult {
        let (namespaces, mut nsenter) = (format!("/proc/{}/ns", self.unshare.id()), Command::new("nsenter"));
        nsenter.args([format!("--mount={namespaces}/mnt"), format!("--pid={namespaces}/pid_for_children")]);
        nsenter.args(["sh", "-c", line]).env_clear().env("PATH", "/opt:/usr/sbin:/usr/bin:/sbin:/bin");
        run_to_completion(nsenter, input.as_bytes())
    }

    /// Starts sshd, and waits until it listens.
    pub fn start_sshd(&self) {
        self.run("rm -f /run/sshd.pid; /usr/sbin/sshd -E /var/log/sshd").ok();
        wait::until_true("sshd to listen", || self.run("test -s /run/sshd.pid").code == 0);
    }

    /// Kills sshd and its connections with SIGKILL.
    pub fn kill_sshd(&self) {
        self.run(KILL_SSHD).ok();
    }

    /// Returns the PIDs of the machine's running processes called `name`.
    pub fn processes(&self, name: &str) -> Vec<String> {
        let all = self.run("cat /proc/[0-9]*/stat").stdout;
        let named = all.lines().filter_map(|line| line.split_once(&format!(" ({name}) ")));
        named.filter(|(_, state)| !state.starts_with('Z')).map(|(pid, _)| pid.to_owned()).collect()
    }

    /// Returns the path of the named private key, generating the key on first use. The public key has the same path
    /// with `.pub` appended.
    pub fn key(&self, name: &str) -> PathBuf {
        let path = self.folder.path().join(name);
        if !path.exists() {
            make_key(&path);
        }
        path
    }

    /// Returns the named public key as one line, in OpenSSH format.
    pub fn public_key(&self, name: &str) -> String {
        fs::read_to_string(self.key(name).with_extension("pub")).expect("the public key is readable").trim().to_owned()
    }

    /// Returns the ssh options for connecting to this machine with the named keys.
    pub fn options(&self, keys: &[&str]) -> Vec<String> {
        let known_hosts = self.folder.path().join("known_hosts");
        if !known_hosts.exists() {
            let line = format!("[127.0.0.1]:{} {}\n", self.port, self.public_key("host"));
            fs::write(&known_hosts, line).expect("the folder is writable");
        }
        let fixed = ["BatchMode=yes", "IdentityAgent=none", "IdentitiesOnly=yes", "LogLevel=ERROR"].map(str::to_owned);
        let host_options = [format!("Port={}", self.port), format!("UserKnownHostsFile={}", known_hosts.display())];
        let mut keys: Vec<String> =
            keys.iter().map(|key| format!("IdentityFile={}", self.key(key).display())).collect();
        if keys.is_empty() {
            keys.push("PubkeyAuthentication=no".into());
        }
        let options = fixed.into_iter().chain(host_options).chain(keys).map(|option| format!("-o{option}"));
        ["-F/dev/null".to_owned()].into_iter().chain(options).collect()
    }

    /// Builds an `ssh USER@machine` command that uses the named keys. The caller can append more options.
    pub fn ssh(&self, user: &str, keys: &[&str]) -> Command {
        let mut ssh = Command::new("ssh");
        ssh.args(self.options(keys)).arg(format!("{user}@127.0.0.1"));
        ssh
    }

    /// Builds an `ssh USER@machine` command to run in a pseudo-terminal.
    pub fn ssh_in_terminal(&self, user: &str, keys: &[&str]) -> Launch {
        let ssh = Launch::new(Path::new("/usr/bin/ssh"), &self.folder.path().join("home"));
        self.options(keys).into_iter().fold(ssh, Launch::arg).arg(format!("{user}@127.0.0.1"))
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("sshd's log:\n{}", self.run("tail -n 30 /var/log/sshd").stdout);
        }
        // Closing stdin ends the namespace's init process, and the kernel then kills all other processes in the
        // namespace.
        drop(self.unshare.stdin.take());
        let _ = self.unshare.wait();
    }
}

fn make_key(path: &Path) {
    let mut keygen = Command::new("ssh-keygen");
    keygen.args(["-q", "-t", "ed25519", "-N", "", "-C"]).arg(path.file_name().unwrap_or_default()).arg("-f").arg(path);
    run_to_completion(keygen, b"").ok();
}
