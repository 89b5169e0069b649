//! Looks up processes that aren't this process's children: in `/proc` on Linux, and with `ps` elsewhere.

use std::collections::HashSet;
use std::fs;
use std::process::Command;

use rustix::process::Pid;

const HAS_PROC: bool = cfg!(target_os = "linux");

/// Returns a process's program and arguments, or an empty text if it has ended.
pub fn command_line(pid: Pid) -> String {
    let pid = pid.as_raw_nonzero().to_string();
    if !HAS_PROC {
        return ps(&["-ww", "-o", "command=", "-p", &pid]);
    }
    String::from_utf8_lossy(&fs::read(format!("/proc/{pid}/cmdline")).unwrap_or_default()).into_owned()
}

/// Returns true until all threads of a process have ended. Only then are its ports and files closed.
pub fn is_alive(pid: Pid) -> bool {
    let pid = pid.as_raw_nonzero().to_string();
    let states = if HAS_PROC { stats(&format!("/proc/{pid}/task")) } else { ps(&["-o", "pid=,state=", "-p", &pid]) };
    states.lines().filter_map(|line| line.split_whitespace().nth(1)).any(|state| !state.starts_with(['Z', 'X']))
}

/// Adds the children of the processes in `family`, their children, and so on.
pub fn add_descendants(family: &mut HashSet<Pid>) {
    let table = if HAS_PROC { stats("/proc") } else { ps(&["-A", "-o", "pid=,state=,ppid="]) };
    let column = |line: &str, index| Pid::from_raw(line.split_whitespace().nth(index)?.parse().ok()?);
    let parents: Vec<_> = table.lines().filter_map(|line| column(line, 0).zip(column(line, 2))).collect();
    while let Some((child, _)) =
        parents.iter().find(|(child, parent)| family.contains(parent) && !family.contains(child))
    {
        family.insert(*child);
    }
}

/// Returns a line for each process or thread in `dir`, which starts with its number, state and parent.
/// See `proc_pid_stat(5)`.
fn stats(dir: &str) -> String {
    let line = |entry: fs::DirEntry| {
        let stat = fs::read_to_string(entry.path().join("stat")).ok()?;
        // The name, in parentheses, can contain any character.
        Some([stat.split_once(' ')?.0, stat.rsplit_once(')')?.1].concat())
    };
    fs::read_dir(dir).into_iter().flatten().flatten().filter_map(line).collect()
}

fn ps(arguments: &[&str]) -> String {
    let output = Command::new("ps").args(arguments).output().map(|output| output.stdout);
    String::from_utf8_lossy(&output.unwrap_or_default()).into_owned()
}
