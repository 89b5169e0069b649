//! Arguments of the `receipt` subcommands, which verify submission receipts and manage the signing keys.

use clap::Subcommand;
use lectern_frontend::features::coursework::receipt;

use crate::app::cli::ReasonArg;

/// The `receipt` subcommands.
#[derive(Subcommand, Debug)]
pub enum ReceiptCommand {
    /// The subcommands that show a receipt and the signing keys.
    #[command(flatten)]
    Shared(receipt::ReceiptCommand),
    /// Verify a receipt, and compare it with the server's record.
    ///
    /// The exit code is 0 if the receipt is valid. Otherwise it is 1, and the reason is `RECEIPT_CHANGED`,
    /// `RECEIPT_KEY_UNKNOWN`, `NOT_A_RECEIPT` or `RECEIPT_DIFFERS`. It is `NOT_FOUND` if the signature is valid but
    /// the server lacks the work, for example after a restore.
    Verify {
        /// The receipt to verify.
        #[command(flatten)]
        args: receipt::VerifyArgs,
        /// Only verify the signature, with the saved keys. This needs no connection.
        #[arg(long)]
        offline: bool,
    },
    /// Replace the key that signs receipts (administrators).
    ///
    /// Earlier receipts stay valid.
    RotateKey {
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
}
