//! Resource limits that the child process sets on itself before it reads the file.

use std::io;

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// Irreversibly limits this process's CPU time and address space, and disables core dumps.
pub fn confine(cpu_seconds: u64, address_space_bytes: u64) -> io::Result<()> {
    raise_oom_score();
    // At the soft CPU limit, the kernel kills the process with SIGXCPU. That signal tells the parent why the process
    // died.
    lower(Resource::Cpu, cpu_seconds, cpu_seconds.saturating_add(1))?;
    lower(Resource::Core, 0, 0)?;
    match lower(Resource::As, address_space_bytes, address_space_bytes) {
        // Some systems, such as macOS, cannot limit the address space. The other limits still apply.
        Err(_) if !cfg!(target_os = "linux") => Ok(()),
        result => result,
    }
}

/// Sets a resource limit, capped at the current hard limit.
fn lower(resource: Resource, soft: u64, hard: u64) -> io::Result<()> {
    let ceiling = getrlimit(resource).maximum.unwrap_or(u64::MAX);
    setrlimit(resource, Rlimit { current: Some(soft.min(ceiling)), maximum: Some(hard.min(ceiling)) })?;
    Ok(())
}

/// Asks the kernel to kill this process, and not the parent process, if memory runs out.
fn raise_oom_score() {
    // This file exists only on Linux, so errors are ignored.
    let _no_such_file = std::fs::write("/proc/self/oom_score_adj", "1000");
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    #[test]
    fn sets_maximum_oom_score() {
        super::raise_oom_score();
        let score = std::fs::read_to_string("/proc/self/oom_score_adj").expect("Linux has this file");
        assert_eq!(score.trim(), "1000");
    }
}
