//! The `receipt` subcommands, which verify students' receipts and rotate the signing key.

use lectern_client::Reason;
use lectern_client::receipt::pin_keys;
use lectern_frontend::features::coursework::receipt;
use lectern_frontend::session::{Result, Session, output};
use lectern_frontend::text;
use lectern_proto::v1;
use serde_json::json;

use crate::admin::receipts::args::ReceiptCommand;
use crate::admin::receipts::record;

pub async fn run(command: ReceiptCommand, session: &Session) -> Result<()> {
    match command {
        ReceiptCommand::Shared(command) => receipt::run(command, session).await,
        ReceiptCommand::Verify { args, offline } => verify(&args, offline, session).await,
        ReceiptCommand::RotateKey { reason } => {
            let rotated = session.call(v1::RotateReceiptKeyRequest { reason: reason.reason }).await?;
            let key = rotated.key.unwrap_or_default();
            session.show(json!({ "key": receipt::key_json(&key) }), || {
                format!("Receipts are now signed with key {}: {}", key.key_id, text::hex(&key.public_key))
            })
        }
    }
}

/// Prints the signature's verdict first, because it holds even if the server is down or has lost the work.
async fn verify(args: &receipt::VerifyArgs, offline: bool, session: &Session) -> Result<()> {
    let mut fetched_keys = Ok(());
    if !offline && args.key.is_none() {
        fetched_keys = pin_keys(session.client(), session.profiles(), &session.identity().profile).await.map(drop);
    }

    let signed = match receipt::verify(args, session) {
        Err(error) if !offline && error.has_reason(Reason::ReceiptKeyUnknown) => {
            fetched_keys?;
            return Err(error.if_refused(
                "if the server was restored, the key may be newer than the backup; ask a colleague who verified \
                 receipts before the restore to try it",
            ));
        }
        verified => verified?,
    };

    let mut value = receipt::to_json(&signed);
    value["compared"] = (!offline).into();
    if offline {
        return session.show(value, || receipt::describe(&signed));
    }

    if !session.is_json() {
        output::show(false, json!({}), || receipt::describe(&signed));
    }
    fetched_keys?;
    record::check(&signed, session).await?;

    session.show(value, || "It matches the server's record.".into())
}
