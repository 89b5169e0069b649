//! A machine with a real sshd, on which a test can create users: namespaces with their own `/etc`, `/run` and processes.
//!
//! It shares the network, so it reaches a test's cluster. Everything in it ends when it is dropped.

use std::fs;
use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use tempfile::TempDir;

use crate::program::{Ran, bin_dir};
use crate::terminal::Launch;
use crate::wait::{self, PATIENCE};

/// The ordinary user, who administers the machine over ssh.
pub const OPERATOR: &str = "olga";

/// Builds the machine, and waits. Its sshd is set up as Debian does it, and lets only the operator in.
const BUILD: &str = r#"set -e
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

/// Kills the listening sshd and those of its connections, and nothing that they started.
const KILL_SSHD: &str = r#"family() {
  case $(cat /proc/$1/comm) in sshd*) echo $1; for child in $(cat /proc/$1/task/$1/children); do family $child; done;; esac
}
kill -KILL $(family "$(cat /run/sshd.pid)") || true"#;

/// The machine.
pub struct Machine {
    holder: Child,
    folder: TempDir,
    port: u16,
}

impl Machine {
    /// Builds it, and starts its sshd. Returns `None`, and says so, if the tests do not run as root.
    pub fn start() -> Option<Self> {
        if !rustix::process::geteuid().is_root() {
            crate::skip("only root can run an sshd for several users");
            return None;
        }
        let folder = tempfile::tempdir().expect("a temporary folder");
        for name in ["host", OPERATOR] {
            make_key(&folder.path().join(name));
        }
        let port = TcpListener::bind("127.0.0.1:0").and_then(|it| it.local_addr()).expect("a free port").port();
        let mut holder = Command::new("unshare");
        holder.args(["--mount", "--pid", "--fork", "--mount-proc", "--kill-child", "sh", "-c", BUILD]);
        holder.env("BIN", bin_dir()).env("FOLDER", folder.path()).env("PORT", port.to_string());
        holder.env("PATH", "/usr/sbin:/usr/bin:/sbin:/bin").stdin(Stdio::piped()).stdout(Stdio::piped());
        let (mut holder, mut said) = (holder.spawn().expect("unshare starts"), String::new());
        BufReader::new(holder.stdout.take().expect("piped")).read_line(&mut said).expect("it can be read");
        let machine = Self { holder, folder, port };
        assert_eq!(said, "built\n", "the machine was not built");
        machine.start_sshd();
        Some(machine)
    }

    /// Runs a line of shell as root on the machine.
    pub fn run(&self, line: &str) -> Ran {
        self.run_with_input(line, "")
    }

    /// Runs it with something on standard input.
    pub fn run_with_input(&self, line: &str, input: &str) -> Ran {
        let (namespaces, mut nsenter) = (format!("/proc/{}/ns", self.holder.id()), Command::new("nsenter"));
        nsenter.args([format!("--mount={namespaces}/mnt"), format!("--pid={namespaces}/pid_for_children")]);
        nsenter.args(["sh", "-c", line]).env_clear().env("PATH", "/opt:/usr/sbin:/usr/bin:/sbin:/bin");
        finish(nsenter, input.as_bytes())
    }

    /// Starts sshd, and waits until it listens.
    pub fn start_sshd(&self) {
        self.run("rm -f /run/sshd.pid; /usr/sbin/sshd -E /var/log/sshd").ok();
        wait::until("sshd to listen", PATIENCE, || (self.run("test -s /run/sshd.pid").code == 0).then_some(()));
    }

    /// Kills sshd and its connections with SIGKILL.
    pub fn kill_sshd(&self) {
        self.run(KILL_SSHD).ok();
    }

    /// Returns the numbers of the machine's running processes with this name.
    pub fn processes(&self, name: &str) -> Vec<String> {
        let all = self.run("cat /proc/[0-9]*/stat").stdout;
        let named = all.lines().filter_map(|line| line.split_once(&format!(" ({name}) ")));
        named.filter(|(_, state)| !state.starts_with('Z')).map(|(pid, _)| pid.to_owned()).collect()
    }

    /// Returns the path of a private key, which is made if it is new. Its public half ends in `.pub`.
    pub fn key(&self, name: &str) -> PathBuf {
        let path = self.folder.path().join(name);
        if !path.exists() {
            make_key(&path);
        }
        path
    }

    /// Returns the line of a public key.
    pub fn public_key(&self, name: &str) -> String {
        fs::read_to_string(self.key(name).with_extension("pub")).expect("it was made").trim().to_owned()
    }

    /// Returns the options with which ssh reaches this machine and offers these keys.
    pub fn options(&self, keys: &[&str]) -> Vec<String> {
        let known_hosts = self.folder.path().join("known_hosts");
        if !known_hosts.exists() {
            let line = format!("[127.0.0.1]:{} {}\n", self.port, self.public_key("host"));
            fs::write(&known_hosts, line).expect("the folder is writable");
        }
        let fixed = ["BatchMode=yes", "IdentityAgent=none", "IdentitiesOnly=yes", "LogLevel=ERROR"].map(str::to_owned);
        let place = [format!("Port={}", self.port), format!("UserKnownHostsFile={}", known_hosts.display())];
        let mut keys: Vec<String> =
            keys.iter().map(|key| format!("IdentityFile={}", self.key(key).display())).collect();
        if keys.is_empty() {
            keys.push("PubkeyAuthentication=no".into());
        }
        let options = fixed.into_iter().chain(place).chain(keys).map(|option| format!("-o{option}"));
        ["-F/dev/null".to_owned()].into_iter().chain(options).collect()
    }

    /// Returns `ssh USER@machine` with these keys, not started yet. Further options can follow.
    pub fn ssh(&self, user: &str, keys: &[&str]) -> Command {
        let mut ssh = Command::new("ssh");
        ssh.args(self.options(keys)).arg(format!("{user}@127.0.0.1"));
        ssh
    }

    /// Returns the same for a terminal.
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
        // Its first process ends with its input, and the kernel ends the others.
        drop(self.holder.stdin.take());
        let _ = self.holder.wait();
    }
}

fn make_key(path: &Path) {
    let mut keygen = Command::new("ssh-keygen");
    keygen.args(["-q", "-t", "ed25519", "-N", "", "-C"]).arg(path.file_name().unwrap_or_default()).arg("-f").arg(path);
    finish(keygen, b"").ok();
}

/// Runs a command to its end, with something on standard input.
pub fn finish(mut command: Command, input: &[u8]) -> Ran {
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().expect("the program starts");
    // A program that refuses its arguments reads nothing.
    let _ = child.stdin.take().expect("piped").write_all(input);
    Ran::new(format!("{command:?}"), child.wait_with_output().expect("the program ends"))
}
