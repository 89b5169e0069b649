//! Runs the steps that fill the sample course: each once, and side by side where they don't depend on each other.

use super::Account;
use crate::error::Result;
use crate::files;
use crate::program::Run as _;

impl Account<'_> {
    /// Runs a command, unless an earlier start has finished the step `name`.
    pub(super) fn step(&self, name: &str, arguments: &[&str]) -> Result {
        self.once(name, || self.command(arguments)?.run().map(drop))
    }

    /// Calls `work`, unless an earlier start has finished the step `name`.
    pub(super) fn once(&self, name: &str, work: impl FnOnce() -> Result) -> Result {
        let mark = self.demo.mark("term").join(name);
        if mark.exists() { Ok(()) } else { work().and_then(|()| files::write(&mark, "")) }
    }
}

/// Runs jobs side by side. Waits for all of them, and returns the first error.
pub fn together(jobs: &[&(dyn Fn() -> Result + Sync)]) -> Result {
    for_each_together(jobs, |job| job())
}

/// Calls `work` for all items side by side. Waits for all of them, and returns the first error.
pub fn for_each_together<T: Send>(items: impl IntoIterator<Item = T>, work: impl Fn(T) -> Result + Sync) -> Result {
    let work = &work;
    std::thread::scope(|scope| {
        let threads: Vec<_> = items.into_iter().map(|item| scope.spawn(move || work(item))).collect();
        threads
            .into_iter()
            .try_for_each(|thread| thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
    })
}
