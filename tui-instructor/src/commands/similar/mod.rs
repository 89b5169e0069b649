//! The `similar` subcommands, which export submissions for the JPlag plagiarism detector and show the similar passages
//! that it finds.
//!
//! The server stores nothing about a comparison until a staff member opens a case. However, these commands fetch the
//! submissions, and the server records those reads as usual.

mod export;
mod layout;
mod report;
mod show;

use lectern_cli::{Result, Session};

use crate::cli::SimilarCommand;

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
