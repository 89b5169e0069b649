//! Applies a command from the Raft log to the state, by dispatching it to its handler.

use lectern_proto::COMMAND_VERSION;
use lectern_proto::internal::{
    v1 as internal,
    v1::{Command, Outcome, command::Body, outcome},
};
use prost::Message;
use prost::bytes::Buf;

use crate::access::actor::Actor;
use crate::access::context::{Context, Event, Tx};
use crate::access::gate;
use crate::handlers;
use crate::requests::checks;
use crate::requests::grading::recalculation::catch_up;
use crate::rules::reach::Permit;
use crate::rules::recorded_texts::Encoded;
use crate::rules::{idempotency, mail, settle};
use crate::store::ids::IdSource;
use crate::store::overlay::Overlay;
use crate::store::phrases::because;
use crate::store::refusal::{Failure, Refusal, Result};
use crate::store::{StoreError, consent};

/// The result of applying a command.
#[derive(Clone, Debug, PartialEq)]
pub struct Applied {
    /// The response or refusal. It is returned to the waiting caller, and to retries with the same idempotency key.
    pub outcome: Outcome,
    /// The events to send to watchers. Empty if the command was refused or was a retry.
    pub events: Vec<Event>,
    /// The BLAKE3 digest of the changes, which is added to the replica's hash chain.
    pub changes_digest: [u8; 32],
    /// The cluster time after this command, in Unix milliseconds.
    pub now_ms: i64,
}

/// A fatal error while applying an entry. The node must stop, since continuing could make the replicas diverge.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ApplyError {
    /// The state cannot be read.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The entry can't be decoded as a command.
    #[error("entry {index} is not a command this program can read ({problem}); run the newer lectern-server")]
    Undecodable {
        /// The entry's log index.
        index: u64,
        /// The decoder's error.
        problem: String,
    },
    /// The entry was written by a newer release.
    #[error(
        "entry {index} has command format {version}, newer than this program understands; run the newer lectern-server"
    )]
    UnknownCommand {
        /// The entry's log index.
        index: u64,
        /// The entry's command format version.
        version: u32,
    },
}

/// Applies the command in the log entry at `index` and `term`, leaving its changes in `store`.
///
/// This is deterministic: applying the same entries to the same tables gives the same changes on every node.
pub fn apply(index: u64, term: u64, command: &[u8], store: &mut Overlay<'_>) -> Result<Applied, ApplyError> {
    apply_buffer(index, term, command, store)
}

/// Like [`apply`], for any buffer. If the buffer is a `Bytes`, file chunks are decoded without being copied.
pub fn apply_buffer(index: u64, term: u64, command: impl Buf, store: &mut Overlay<'_>) -> Result<Applied, ApplyError> {
    let command =
        Command::decode(command).map_err(|problem| ApplyError::Undecodable { index, problem: problem.to_string() })?;
    apply_decoded(index, term, &command, store)
}

pub(crate) fn apply_decoded(
    index: u64,
    term: u64,
    command: &Command,
    store: &mut Overlay<'_>,
) -> Result<Applied, ApplyError> {
    let (Some(body), COMMAND_VERSION) = (&command.body, command.version) else {
        return Err(ApplyError::UnknownCommand { index, version: command.version });
    };
    let before_ms = store.now_ms()?;
    let stamp_ms = command.stamped_at_ms;
    let is_time_correction = matches!(body, Body::CorrectTime(_));
    let is_time_unconfirmed = command.unconfirmed_at_ms > 0;
    let context = Context {
        index,
        term,
        now_ms: if is_time_correction { stamp_ms } else { before_ms.max(stamp_ms) },
        unconfirmed_at_ms: is_time_unconfirmed.then_some(command.unconfirmed_at_ms),
    };
    let (outcome, events) = match run(&context, command, body, store) {
        Ok(done) => done,
        Err(Failure::Store(error)) => return Err(error.into()),
        Err(Failure::Refused(refusal)) => {
            store.discard();
            (refused(&refusal), Vec::new())
        }
    };
    if before_ms != context.now_ms {
        crate::clock::record_time(store, context.now_ms)?;
    }
    let changes_digest = store.keep();
    Ok(Applied { outcome, events, changes_digest, now_ms: context.now_ms })
}

/// Authenticates the actor and runs the command's handler. Skips the handler if an outcome is already recorded under
/// the idempotency key. Returns the outcome and events.
///
/// A refusal by the handler is returned as an `Ok` outcome, and is recorded under the idempotency key like a success.
fn run(context: &Context, command: &Command, body: &Body, store: &mut Overlay<'_>) -> Result<(Outcome, Vec<Event>)> {
    let actor = find_actor(context, command, body, store)?;
    checks::restrict_runner(&actor, body)?;
    gate::require_allowed_command(&actor, body)?;
    if let Some(recorded) = idempotency::recorded(store, &actor, command)? {
        return Ok((recorded, Vec::new()));
    }
    let ids = IdSource::new(&command.id_seed).ok_or_else(because::bad_id_seed)?;
    let mut tx = Tx {
        context: context.clone(),
        actor,
        idempotency_key: command.idempotency_key.clone(),
        ids,
        events: Vec::new(),
        rows: Vec::new(),
        chunk_is_checked: command.chunk_is_checked,
        gate: command.gate.clone(),
        unknown_fields: command.unknown_fields.clone(),
        recalculations: Vec::new(),
        opened_course: None,
        store: &mut *store,
    };
    let caught_up = catch_up::before_command(&mut tx, body);
    let handled = caught_up.and_then(|()| Permit::enforce(&mut tx, body, |tx| handle(tx, body))).and_then(|response| {
        settle::batches::start(&mut tx, settle::batches::Consent::of(consent::allows_lowering(body)))?;
        mail::mark(&mut tx)?;
        Ok(response)
    });
    let Tx { actor, mut events, rows, .. } = tx;
    let (outcome, recorded) = match handled {
        Ok(Encoded { response, recorded }) => {
            (Outcome { result: Some(outcome::Result::Response(response)), rows }, recorded)
        }
        Err(Failure::Refused(refusal)) => {
            store.discard();
            events.clear();
            (refused(&refusal), None)
        }
        Err(error @ Failure::Store(_)) => return Err(error),
    };
    idempotency::record(store, context, &actor, command, &outcome, recorded, &events)?;
    Ok((outcome, events))
}

fn refused(refusal: &Refusal) -> Outcome {
    Outcome { result: Some(outcome::Result::Refusal(refusal.to_proto())), rows: Vec::new() }
}

fn find_actor(context: &Context, command: &Command, body: &Body, store: &Overlay<'_>) -> Result<Actor> {
    match body {
        Body::Advance(_) | Body::FoundCluster(_) | Body::NoteAccesses(_) | Body::NoteMail(_) => Ok(Actor::System),
        // When the leader sends this command, it has no token. If there is a token, an administrator sent the command.
        Body::SetReceiptKey(_) if command.token_id.is_empty() => Ok(Actor::System),
        Body::SetAdminCode(it) => Ok(Actor::Operator(it.operator.clone())),
        Body::AdmitWorker(it) => Ok(Actor::Operator(it.operator.clone())),
        Body::CorrectTime(it) => Ok(Actor::Operator(it.operator.clone())),
        Body::PurgeDisks(it) => Ok(Actor::Operator(it.operator.clone())),
        Body::ActivateAccount(_)
        | Body::SignInWithClaims(_)
        | Body::SignInWithSshKey(_)
        | Body::EndGateConnection(_)
        | Body::IssueToken(internal::IssueToken { password_version: 1.., .. }) => Ok(Actor::Nobody),
        _ => Actor::by_token(store, &command.token_id, context.now_ms),
    }
}

/// Runs a command's handler and encodes the response.
///
/// The responses to the commands listed here contain long texts, and the idempotency record omits those texts.
/// `recorded_texts::restore_outcome` must list the same commands.
fn handle(tx: &mut Tx<'_, '_>, body: &Body) -> Result<Encoded> {
    Ok(match body {
        Body::DecideExtensionRequest(it) => Encoded::decision(handlers::decide_extension_request(tx, it)?),
        Body::LeaseChecks(it) => Encoded::leases(handlers::lease_checks(tx, it)?),
        Body::CreateCourse(it) => Encoded::shared(handlers::create_course(tx, it)?, it),
        Body::UpdateCourse(it) => Encoded::shared(handlers::update_course(tx, it)?, it),
        Body::CreateAssignment(it) => Encoded::shared(handlers::create_assignment(tx, it)?, it),
        Body::UpdateAssignment(it) => Encoded::shared(handlers::update_assignment(tx, it)?, it),
        Body::Submit(it) => Encoded::shared(handlers::submit(tx, it)?, it),
        Body::SetGrade(it) => Encoded::shared(handlers::set_grade(tx, it)?, it),
        Body::ReplyThread(it) => Encoded::shared(handlers::reply_thread(tx, it)?, it),
        Body::CreateAnnouncement(it) => Encoded::shared(handlers::create_announcement(tx, it)?, it),
        Body::UpdateAnnouncement(it) => Encoded::shared(handlers::update_announcement(tx, it)?, it),
        _ => dispatch(tx, body)?,
    })
}

macro_rules! dispatch {
    ($($variant:ident, $handler:ident;)*) => {
        /// Runs the handler named after the command. The idempotency record stores the whole response.
        fn dispatch(tx: &mut Tx<'_, '_>, body: &Body) -> Result<Encoded> {
            match body {
                $(Body::$variant(request) => Ok(Encoded::whole(&handlers::$handler(tx, request)?)),)*
            }
        }
    };
}

lectern_proto::commands!(dispatch, {});

#[cfg(test)]
mod tests;
