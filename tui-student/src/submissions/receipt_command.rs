//! The `receipt` subcommands: `list`, `check`, `show`, `save`, `verify` and `keys`.

use lectern_frontend::features::coursework::{receipt, transfer};
use lectern_frontend::session::{Result, Session};

use super::args::ReceiptCommand;

pub async fn run(command: ReceiptCommand, session: &Session) -> Result<()> {
    let (dirs, profile) = (session.profiles().dirs(), &session.identity().profile);
    match command {
        ReceiptCommand::List => receipt::list(&lectern_client::receipt::list_saved(dirs, profile)?, session),
        ReceiptCommand::Check => super::lost::command::check(session).await,
        ReceiptCommand::Shared(command) => receipt::run(command, session).await,
        ReceiptCommand::Save { assignment, attempt, output, force } => {
            let destination = transfer::output_destination(output.as_deref(), force)?;
            let kept = receipt::save_for_attempt(&assignment.course, &assignment.assignment, attempt, session);
            let (signed, path) = kept.await?;
            if let Some(destination) = destination {
                destination.write(signed.text.as_bytes(), force.force)?;
            }
            let mut value = receipt::to_json(&signed);
            value["path"] = path.display().to_string().into();
            session.show(value, || format!("Saved {}.", path.display()))
        }
        ReceiptCommand::Verify(args) => {
            let signed = receipt::verify(&args, session)?;
            session.show(receipt::to_json(&signed), || receipt::describe(&signed))
        }
    }
}
