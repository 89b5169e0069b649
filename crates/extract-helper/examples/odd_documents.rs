//! Whether documents that nobody meant to write harm a server that reads them.
//!
//! ```text
//! cargo build --release -p lectern-extract-helper
//! cargo run --release -p lectern-extract-helper --example odd_documents -- [FOLDER…]
//! ```
//!
//! Read are damaged copies of the sample course's PDFs, and every PDF in the folders. The output is one line of JSON;
//! what went wrong is told on standard error.

#![allow(clippy::print_stdout)]

#[path = "../tests/odd/mod.rs"]
mod odd;

use std::path::Path;
use std::process::ExitCode;

use odd::{Tally, documents};

fn main() -> ExitCode {
    let Some(helper) = lectern_extract::default_helper() else {
        eprintln!("lectern-extract is not built; run `cargo build --release -p lectern-extract-helper` first");
        return ExitCode::FAILURE;
    };
    let mut tally = Tally::default();
    tally.take_changed_samples(&helper);
    for folder in std::env::args().skip(1) {
        for document in documents(Path::new(&folder)) {
            tally.take(&helper, &document, &document.display().to_string());
        }
    }
    let Tally { read, refused, harm } = tally;
    for harm in &harm {
        eprintln!("{harm}");
    }
    println!("{{\"read\":{read},\"refused\":{refused},\"harmed\":{}}}", harm.len());
    ExitCode::SUCCESS
}
