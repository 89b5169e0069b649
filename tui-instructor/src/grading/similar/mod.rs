//! The `similar` subcommands, which export submissions for the JPlag plagiarism detector and show the similar passages
//! that it finds.
//!
//! The server stores nothing about a comparison until a staff member opens a case. However, these commands fetch the
//! submissions, and the server records those reads as usual.

pub mod args;
mod compare;
mod export;
pub mod keys;
mod layout;
mod report;
pub mod screen;
mod show;

use lectern_session::{Result, Session};

use crate::grading::similar::args::SimilarCommand;

pub use compare::{CompareOptions, Comparison, ListedPair, compare};
#[cfg(test)]
pub use report::Pair;
pub use report::{LineRange, Passage};
pub use show::{PairDetails, case_request, describe_range, percent, read_pair};

/// Runs a `similar` subcommand.
pub async fn run(command: SimilarCommand, session: &Session) -> Result<()> {
    match command {
        SimilarCommand::Export(args) => export::run(&args, session).await,
        SimilarCommand::Show { result, assignment, pair: None, limit } => {
            show::list(&result, &assignment, limit, session).await
        }
        SimilarCommand::Show { result, assignment, pair: Some(pair), .. } => {
            show::pair(&result, &assignment, pair, session).await
        }
        SimilarCommand::Case { result, assignment, pair, note } => {
            show::case(&result, &assignment, pair, &note, session).await
        }
    }
}
