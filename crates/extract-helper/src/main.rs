//! `lectern-extract FILE` prints the text of a PDF or Word document page by page, in a process that limits its own
//! resources.
//!
//! The server runs this program for each document, through the `lectern_documents::extract` library. The program can also be run
//! by hand.
//!
//! Start at `main`. The `confine` module sets the limits, and this crate's library reads the document.

mod confine;

use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Parser;
use lectern_documents::extract::{
    Answer, DEFAULT_ADDRESS_SPACE_BYTES, DEFAULT_CPU_SECONDS, Failure, FailureKind, Page, PageImage, is_docx,
};
use lectern_extract_helper::{parse, render, word};

/// The stack size of the parser thread. This is enough for valid documents, even deeply nested ones. Unbounded
/// recursion overflows the stack and kills the process.
const STACK_BYTES: usize = 64 << 20;

/// Print the text of a PDF or Word document (.docx), page by page.
///
/// Each page ends with a form feed. With --json, each page is one line {"page":N,"text":…}, and the last line is
/// {"end":{"pages":N}} or {"failed":{"kind":…,"detail":…}}.
///
/// Exit status: 0 on success, 1 if the file could not be read, 2 for a usage error.
#[derive(Parser)]
#[command(name = "lectern-extract", version)]
struct Arguments {
    /// The file to read.
    file: PathBuf,
    /// Print one JSON object per line.
    #[arg(long)]
    json: bool,
    /// Print this page as a PNG image instead. The file may also be a PNG or JPEG picture.
    #[arg(long, value_name = "PAGE")]
    draw: Option<u32>,
    /// The maximum width of the image, in pixels.
    #[arg(long, default_value_t = 1024, value_parser = clap::value_parser!(u16).range(1..))]
    width: u16,
    /// The maximum height of the image, in pixels.
    #[arg(long, default_value_t = 1024, value_parser = clap::value_parser!(u16).range(1..))]
    height: u16,
    /// The CPU time limit, in seconds.
    #[arg(long, default_value_t = DEFAULT_CPU_SECONDS)]
    cpu_seconds: u64,
    /// The memory limit, in bytes of address space.
    #[arg(long, default_value_t = DEFAULT_ADDRESS_SPACE_BYTES)]
    address_space_bytes: u64,
}

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    // `parse` already reports the parser's panics as failures, so don't print the default panic message to standard
    // error.
    std::panic::set_hook(Box::new(|_| {}));
    let result = confine::confine(arguments.cpu_seconds, arguments.address_space_bytes)
        .map_err(|error| Failure { kind: FailureKind::Limits, detail: format!("cannot set its limits: {error}") })
        .and_then(|()| run(&arguments));
    match result {
        Ok(()) => ExitCode::SUCCESS,
        // The process that reads the output has gone away, so the failure cannot be reported.
        Err(failure) if failure.kind == FailureKind::Output => ExitCode::FAILURE,
        Err(failure) => {
            report(failure, &arguments.file, arguments.json);
            ExitCode::FAILURE
        }
    }
}

fn run(arguments: &Arguments) -> Result<(), Failure> {
    let (file, json) = (arguments.file.clone(), arguments.json);
    let Some(page) = arguments.draw else {
        return print_end(&on_large_stack(move || print_pages(&file, json))?, json);
    };
    let wanted = PageImage { page, max_width: arguments.width, max_height: arguments.height };
    let png = on_large_stack(move || render::render(&file, wanted))?;
    let mut out = io::stdout().lock();
    out.write_all(&png).and_then(|()| out.flush()).map_err(|error| output_failure(&error))
}

/// Parses the file, and prints each page as soon as it is read.
fn print_pages(file: &Path, json: bool) -> Result<Answer, Failure> {
    let mut out = BufWriter::new(io::stdout().lock());
    let emit = |page| print_page(&mut out, page, json);
    let pages = if is_docx(file) { word::parse(file, emit) } else { parse::parse(file, emit) };
    let flushed = out.flush();
    pages.and_then(|pages| flushed.map_err(|error| output_failure(&error)).map(|()| Answer::end(pages)))
}

/// Runs `work` on a thread with a large stack, and turns a panic into a failure.
fn on_large_stack<T: Send + 'static>(work: impl FnOnce() -> Result<T, Failure> + Send + 'static) -> Result<T, Failure> {
    let thread = std::thread::Builder::new().name("parser".into()).stack_size(STACK_BYTES).spawn(work);
    let thread = thread
        .map_err(|error| Failure { kind: FailureKind::Limits, detail: format!("cannot start its thread: {error}") })?;
    thread.join().unwrap_or_else(|_| Err(Failure { kind: FailureKind::Damaged, detail: "the parser panicked".into() }))
}

fn print_page(out: &mut impl Write, page: Page, json: bool) -> io::Result<()> {
    if json {
        serde_json::to_writer(&mut *out, &Answer::Page { page: page.number, text: page.text })?;
        out.write_all(b"\n")
    } else {
        out.write_all(page.text.as_bytes())?;
        out.write_all(b"\n\x0c")
    }
}

fn print_end(end: &Answer, json: bool) -> Result<(), Failure> {
    if !json {
        return Ok(());
    }
    let mut line = serde_json::to_string(end).expect("the response serializes to JSON");
    line.push('\n');
    io::stdout().write_all(line.as_bytes()).map_err(|error| output_failure(&error))
}

fn output_failure(error: &io::Error) -> Failure {
    Failure { kind: FailureKind::Output, detail: error.to_string() }
}

fn report(failure: Failure, file: &Path, json: bool) {
    if json {
        // Ignore write errors. They mean that the process that reads the output has gone away.
        let _ = print_end(&Answer::Failed { failed: failure }, true);
    } else {
        eprintln!("lectern-extract: {}", failure.into_error(file));
    }
}
