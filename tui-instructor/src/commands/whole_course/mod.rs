//! Creates a whole course from a folder, an archive or another course, and exports a course to an archive.
//!
//! ```text
//! course load DIR       load.rs  ─┐
//! course import FILE    import.rs ─┼─► lectern_archive::Course and Files ─► make.rs ─► the cluster
//! course copy A B       copy.rs  ─┘               ▲
//! course export A       export.rs ◄── read.rs ────┘
//! ```
//!
//! All sources share the same code for creating a course. This code creates missing parts and leaves existing ones
//! alone, so running an interrupted command again continues where it stopped. A command only resumes automatically if
//! it created the course itself (see [`journal`]).

mod copy;
mod diff;
mod export;
mod files;
mod import;
mod journal;
mod load;
mod make;
mod read;

use lectern_cli::progress::Bar;
use lectern_cli::{Result, Session, output};
use make::Listener;

pub use copy::{CopyOptions, copy, preview as preview_copy, run as copy_command};
pub use export::run as export;
pub use import::run as import;
pub use load::run as load;

/// Runs `work` with a listener that prints notes and upload progress to the terminal.
async fn with_terminal_listener<T>(session: &Session, work: impl AsyncFnOnce(Listener<'_>) -> Result<T>) -> Result<T> {
    let bar = Bar::new("Uploading", session.is_json());
    let result = work(Listener { note: &output::note, progress: &|progress| bar.update(progress) }).await;
    bar.finish();
    result
}
