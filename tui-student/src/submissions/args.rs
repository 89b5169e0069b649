//! The arguments of this feature's subcommands.

use std::path::PathBuf;

use clap::Subcommand;
use lectern_frontend::features::coursework::receipt;
use lectern_frontend::session::args::{AssignmentRef, ForceArg, PagesArg, SaveDirArg};

/// Subcommands for submissions.
#[derive(Subcommand, Debug)]
pub enum SubmissionCommand {
    /// List your unfinished uploads, and your attempts with their checksums.
    List {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
    /// Show one attempt.
    Show {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The attempt; by default the one that counts.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
    },
    /// Save the files of an attempt.
    #[command(name = "download", alias = "fetch")]
    Fetch {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The attempt; by default the one that counts.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
        /// The folder to save into.
        #[command(flatten)]
        into: SaveDirArg,
    },
    /// Print the text of a submitted file, page by page.
    Read {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The attempt; by default the one that counts.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
        /// The file's name. Needed only if there are several files.
        #[arg(long)]
        file: Option<String>,
        /// The pages to print.
        #[command(flatten)]
        pages: PagesArg,
    },
    /// Choose which attempt counts.
    ///
    /// If you don't choose, your latest on-time attempt counts. If all were late, your latest attempt counts. After the
    /// assignment closes or your grade is posted, only the staff can choose.
    Choose {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The attempt; 0 removes your choice.
        attempt: u32,
    },
    /// Cancel an unfinished upload.
    Withdraw {
        /// The upload's id, as `submission list` shows it.
        pledge: String,
    },
}

/// Subcommands for receipts.
#[derive(Subcommand, Debug)]
pub enum ReceiptCommand {
    /// List the receipts on this machine.
    List,
    /// List the work that was lost when the server was restored from a backup.
    ///
    /// It compares the receipts on this machine with the server, and submits nothing.
    Check,
    /// Show a receipt or the signing keys.
    #[command(flatten)]
    Shared(receipt::ReceiptCommand),
    /// Get a receipt from the server, and save it.
    #[command(name = "download", alias = "save")]
    Save {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The attempt; by default the one that counts.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
        /// Also save the receipt in this file.
        #[arg(short, long, value_name = "FILE")]
        output: Option<PathBuf>,
        /// The option to replace an existing file.
        #[command(flatten)]
        force: ForceArg,
    },
    /// Verify a receipt with the saved keys. This needs no connection.
    ///
    /// The exit code is 0 if the receipt is valid. Otherwise it is 1, and the reason is `RECEIPT_CHANGED`,
    /// `RECEIPT_KEY_UNKNOWN` or `NOT_A_RECEIPT`.
    Verify(receipt::VerifyArgs),
}
