//! Checks that malformed PDFs cannot crash or hang the server that reads them.
//!
//! ```text
//! cargo build --release -p lectern-extract-helper
//! cargo run --release -p lectern-extract-helper --example odd_documents -- [FOLDER…]
//! ```
//!
//! Reads corrupted copies of the sample course's PDFs, and every PDF in the given folders. Prints a summary as one line
//! of JSON. Failures are printed to standard error.

#![allow(clippy::print_stdout)]

#[path = "../tests/odd/mod.rs"]
mod odd;

use std::path::Path;
use std::process::ExitCode;

use odd::{Tally, find_pdfs};

fn main() -> ExitCode {
    let Some(helper) = lectern_documents::extract::default_helper() else {
        eprintln!("lectern-extract is not built; run `cargo build --release -p lectern-extract-helper` first");
        return ExitCode::FAILURE;
    };
    let mut tally = Tally::default();
    tally.check_mutated_samples(&helper);
    for folder in std::env::args().skip(1) {
        for document in find_pdfs(Path::new(&folder)) {
            tally.check(&helper, &document, &document.display().to_string());
        }
    }
    let Tally { read, refused, failures } = tally;
    for failures in &failures {
        eprintln!("{failures}");
    }
    println!("{{\"read\":{read},\"refused\":{refused},\"harmed\":{}}}", failures.len());
    ExitCode::SUCCESS
}
