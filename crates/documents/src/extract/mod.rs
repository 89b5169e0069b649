//! Extracts text from course material page by page, so that citations use the page numbers that users see when reading.
//!
//! PDFs and Word documents are the least trustworthy input in the system. Anybody can submit one, and a malformed file
//! can make a parser panic, loop, overflow the stack or allocate without bound. They are therefore never parsed in the
//! calling process.
//! Instead, [`extract_pages`] runs the program `lectern-extract` on each file and reads its output:
//!
//! ```text
//! caller                          lectern-extract FILE --json
//!   spawn, stdin null   ───────►  lower its own limits: CPU, address space, no core file
//!   read ≤ max_output_bytes       parse on a thread with a large stack, each page under catch_unwind
//!                       ◄───────  {"page":1,"text":"…"}          one line for each page, in order
//!                       ◄───────  {"end":{"pages":1}}            or {"failed":{"kind":"encrypted","detail":"…"}}
//!   kill at the wall time
//! ```
//!
//! Invariants:
//! - Output that lacks its final line is an [`ExtractError`]. It is never mistaken for a shorter document.
//! - Pages are numbered from 1 without gaps, regardless of the document's own page labels.
//! - Text contains no control characters except newline and tab, so it is safe to show on a terminal.
//! - A page without text is flagged as [`Page::scanned`]. If no page can be read, the result is an error.
//! - When [`extract_pages`] returns, the child has exited and been reaped.
//!
//! [`render_page`] runs the same program under the same limits, to draw a page or a picture.
//!
//! Plain text and Markdown need no child process: [`paginate_text`] splits them
//! into pages. [`Notebook`] renders a Jupyter notebook as text.

mod answer;
mod error;
mod limits;
mod marks;
mod notebook;
mod page;
// Only servers start the helper.
#[cfg(unix)]
mod parent;
mod sanitise;
mod text;

pub use answer::{Answer, End, Failure, FailureKind};
pub use error::ExtractError;
pub use limits::{DEFAULT_ADDRESS_SPACE_BYTES, DEFAULT_CPU_SECONDS, Limits};
pub use marks::{FORMULA_MARK, PICTURE_MARK, TEXT_VERSION, quotable};
pub use notebook::{
    CellLine, MAX_NOTEBOOK_BYTES, Notebook, NotebookBlock, NotebookError, is_notebook, notebook_blocks,
    notebook_markdown,
};
pub use page::{MAX_IMAGE_BYTES, Page, PageImage, is_docx, is_picture};
#[cfg(unix)]
pub use parent::{default_helper, extract_pages, render_page};
pub use sanitise::sanitise;
pub use text::{LINES_PER_PAGE, paginate_text};
