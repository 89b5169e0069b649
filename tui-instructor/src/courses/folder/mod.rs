//! The subcommands that read or write a whole course.
//!
//! ```text
//! folder, archive ──► wanted ─┐
//! or other course             ├─► engine.rs ─► steps/ ─► send.rs ─► the cluster   (apply, load, import, copy)
//! the cluster ──► live.rs ────┘       └──────► lectern_course::folder            (pull)
//! ```
//!
//! `engine.rs` compares the wanted course, the live course and their base. Each subcommand then chooses the differences
//! in which the wanted course wins: `apply` takes the folder's edits, and `create.rs` takes only new parts. The result
//! is made with ordinary calls, so an interrupted run can be repeated.

mod apply;
pub mod args;
pub mod convert;
mod copies;
mod copy;
mod create;
mod directory;
mod engine;
mod export;
mod files;
mod first_day;
mod git;
mod import;
mod init;
mod journal;
mod line_ends;
mod listing;
mod live;
mod load;
mod old_keys;
mod order;
mod pull;
mod report;
mod screening;
mod send;
mod sources;
mod steps;
mod test_notes;

pub use apply::{apply, check, plan};
pub use args::CopyOptions;
pub use copy::{PreviewCopy, run as copy_command};
pub use export::run as export;
pub use import::run as import;
pub use init::run as init;
use lectern_client::OnProgress;
use lectern_frontend::session::progress::Bar;
use lectern_frontend::session::{Error, Result, Session};
pub use line_ends::write_git_attributes;
pub use load::run as load;
pub use pull::run as pull;

/// Runs `work`, and reports the progress of its uploads to the terminal or the screen.
async fn with_progress<T>(session: &Session, work: impl AsyncFnOnce(OnProgress<'_>) -> Result<T>) -> Result<T> {
    let bar = Bar::of("Uploading", session);
    let result = work(&|progress| bar.update(progress)).await;
    bar.finish();
    result
}

fn invalid(problem: impl Into<lectern_course::Problem>) -> Error {
    let problem: lectern_course::Problem = problem.into();
    Error::local_file(problem.to_string())
}
