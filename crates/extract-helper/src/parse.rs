//! Reads the text of a PDF page by page. This module runs only in the child process.

use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;

use hayro::hayro_syntax::{LoadPdfError, Pdf};
use lectern_documents::extract::{Failure, FailureKind, Page};

use crate::layout::{self, Caches};

/// PDF readers accept a header anywhere in the first kilobyte.
const HEADER_SEARCH_BYTES: usize = 1024;

/// The maximum number of pages, which is far more than any course material has. A limit is needed because the page
/// count comes from the file and cannot be trusted.
const MAX_PAGES: usize = 20_000;

/// Reads `file` and passes each page to `emit`, in order. Returns the number of pages.
///
/// A page that cannot be parsed is emitted with empty text. If no page can be parsed, the document is reported as
/// damaged.
pub fn parse(file: &Path, mut emit: impl FnMut(Page) -> std::io::Result<()>) -> Result<u32, Failure> {
    let bytes = std::fs::read(file).map_err(|error| failure(FailureKind::Unreadable, &error))?;
    let head = &bytes[..bytes.len().min(HEADER_SEARCH_BYTES)];
    if !head.windows(5).any(|window| window == b"%PDF-") {
        return Err(failure(FailureKind::NotAPdf, &"no PDF header"));
    }

    let pdf = guarded(|| open(bytes, "it is not a valid PDF file"))??;
    let count = pdf.pages().len();
    if count > MAX_PAGES {
        return Err(failure(FailureKind::TooLarge, &format!("it claims {count} pages")));
    }

    let caches = Caches::default();
    let mut first_failure = None;
    let mut pages_read = 0_usize;
    for (number, page) in (1..).zip(pdf.pages().iter()) {
        let text = match guarded(|| layout::page_text(layout::record(page, &caches))) {
            Ok(text) => {
                pages_read += 1;
                text
            }
            Err(failure) => {
                first_failure.get_or_insert(failure);
                String::new()
            }
        };
        emit(Page::from_pdf(number, &text)).map_err(|error| failure(FailureKind::Output, &error))?;
    }

    if pages_read == 0 {
        return Err(first_failure.unwrap_or_else(|| failure(FailureKind::Damaged, &"it has no pages")));
    }
    Ok(u32::try_from(count).expect("MAX_PAGES fits in u32"))
}

/// Opens a PDF with the empty password, which suffices for documents that only restrict printing or copying.
/// `if_invalid` describes the failure if `bytes` can't be parsed.
pub(crate) fn open(bytes: Vec<u8>, if_invalid: &str) -> Result<Pdf, Failure> {
    Pdf::new(bytes).map_err(|error| match error {
        LoadPdfError::Decryption(_) => failure(FailureKind::Encrypted, &"it needs a password"),
        LoadPdfError::Invalid => failure(FailureKind::Damaged, &if_invalid),
    })
}

/// Runs one step of the parser and turns a panic into a failure.
fn guarded<T>(step: impl FnOnce() -> T) -> Result<T, Failure> {
    // Unwinding is safe here. At worst, a half-updated cache causes some text to be lost.
    catch_unwind(AssertUnwindSafe(step))
        .map_err(|panic| failure(FailureKind::Damaged, &format!("the parser panicked: {}", panic_message(&*panic))))
}

fn panic_message(panic: &(dyn Any + Send)) -> &str {
    panic
        .downcast_ref::<String>()
        .map(String::as_str)
        .or_else(|| panic.downcast_ref::<&str>().copied())
        .unwrap_or("no message")
}

/// Creates a failure with `detail` as its description.
pub fn failure(kind: FailureKind, detail: &impl ToString) -> Failure {
    Failure { kind, detail: detail.to_string() }
}
