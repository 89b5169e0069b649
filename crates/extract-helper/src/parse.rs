//! Wraps the PDF parser. This is the only module that calls the text parser, and it runs only in the child process.

use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;

use hayro::hayro_interpret::InterpreterCache;
use hayro::hayro_syntax::{self, Pdf};
use lectern_documents::extract::{Failure, FailureKind, Page};
use pdf_oxide::PdfDocument;
use pdf_oxide::error::Error as PdfError;

use crate::accents::{self, Glyph};
use crate::displaced;
use crate::layout::{self, ParsedChar};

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
    let document = guarded(|| PdfDocument::from_bytes(bytes.clone()))?;
    // The parser has already tried the empty password. That password opens documents that only restrict printing or
    // copying.
    if !guarded(|| Ok(document.is_authenticated()))? {
        return Err(failure(FailureKind::Encrypted, &PdfError::EncryptedPdf));
    }
    let count = guarded(|| document.page_count())?;
    if count > MAX_PAGES {
        return Err(failure(FailureKind::TooLarge, &format!("it claims {count} pages")));
    }
    // The two parsers may repair a damaged file in different ways, and then disagree about its pages.
    let drawn = guarded(|| Ok(Pdf::new(bytes).ok())).ok().flatten().filter(|pdf| pdf.pages().len() == count);
    let cache = InterpreterCache::new();
    let mut first_failure = None;
    let mut pages_read = 0_usize;
    for index in 0..count {
        let text = match guarded(|| document.extract_text(index)) {
            Ok(text) => {
                pages_read += 1;
                let text = combine_accents(&document, index, text);
                match drawn.as_ref().and_then(|pdf| pdf.pages().get(index)) {
                    Some(page) => restore_layout(&document, index, page, &cache, &text),
                    None => mark_formulas(&document, index, &text),
                }
            }
            Err(failure) if failure.kind == FailureKind::Encrypted => return Err(failure),
            Err(failure) => {
                first_failure.get_or_insert(failure);
                String::new()
            }
        };
        let number = u32::try_from(index + 1).expect("MAX_PAGES fits in u32");
        emit(Page::from_pdf(number, &text)).map_err(|error| failure(FailureKind::Output, &error))?;
    }
    match first_failure {
        Some(failure) if pages_read == 0 => Err(failure),
        _ => Ok(u32::try_from(count).expect("MAX_PAGES fits in u32")),
    }
}

/// Restores the formulas of a page, and inserts placeholders for its pictures. If that fails, replaces the formulas
/// with placeholders.
fn restore_layout<'a>(
    document: &PdfDocument,
    index: usize,
    page: &hayro_syntax::page::Page<'a>,
    cache: &InterpreterCache<'a>,
    text: &str,
) -> String {
    let restored = guarded(|| {
        let mut ink = layout::record(page, cache);
        if layout::needs_parser(&ink) {
            let parsed = document.extract_chars(index)?.into_iter().map(|it| ParsedChar {
                letter: it.char,
                origin: (it.origin_x, it.origin_y),
                advance: it.advance_width,
                font: it.font_name,
            });
            layout::identify(&mut ink, &parsed.collect::<Vec<_>>());
        }
        Ok(layout::page_text(&ink, text, || mark_formulas(document, index, text)))
    });
    restored.unwrap_or_else(|_| mark_formulas(document, index, text))
}

/// Marks the formulas that the parser may have misread. If that fails, returns the text unchanged.
fn mark_formulas(document: &PdfDocument, page: usize, text: &str) -> String {
    guarded(|| Ok(displaced::mark(text, &upright_glyphs(document, page)?))).unwrap_or_else(|_| text.to_owned())
}

/// Combines separately drawn accents with their letters. If that fails, returns the text unchanged.
fn combine_accents(document: &PdfDocument, page: usize, text: String) -> String {
    if !accents::has_loose_accents(&text) {
        return text;
    }
    let composed = guarded(|| Ok(accents::compose(&text, &upright_glyphs(document, page)?)));
    composed.unwrap_or(text)
}

fn upright_glyphs(document: &PdfDocument, page: usize) -> Result<Vec<Glyph>, PdfError> {
    let upright = document.extract_chars(page)?.into_iter().filter(|glyph| glyph.rotation_degrees.abs() < 1.0);
    let glyphs = upright.map(|glyph| Glyph {
        letter: glyph.char,
        left: glyph.origin_x,
        width: glyph.advance_width,
        baseline: glyph.origin_y,
        size: glyph.font_size,
    });
    Ok(glyphs.collect())
}

/// Runs one step of the parser and turns its errors and panics into failures.
fn guarded<T>(step: impl FnOnce() -> Result<T, PdfError>) -> Result<T, Failure> {
    // Unwinding is safe here. The parser recovers if a lock around one of its caches is poisoned. At worst, a
    // half-updated cache causes some text to be lost.
    match catch_unwind(AssertUnwindSafe(step)) {
        Ok(Ok(value)) => Ok(value),
        Ok(Err(PdfError::EncryptedPdf)) => Err(failure(FailureKind::Encrypted, &PdfError::EncryptedPdf)),
        Ok(Err(PdfError::InvalidHeader(_))) => Err(failure(FailureKind::NotAPdf, &"no PDF header")),
        Ok(Err(error)) => Err(failure(FailureKind::Damaged, &error)),
        Err(panic) => Err(failure(FailureKind::Damaged, &format!("the parser panicked: {}", panic_message(&*panic)))),
    }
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
