//! Handing in: a look at the files, then tries until the cluster takes or refuses them.

use std::path::PathBuf;
use std::time::Duration;

use lectern_cli::folder::{self, Junk};
use lectern_cli::{Error, Session, guest, receipt};
use lectern_client::outbox::{Outbox, is_away};
use lectern_client::{Client, HandIn, Link, LocalFile, Stage, Walk, hand_in, walk_directory};
use lectern_proto::v1;
use lectern_tui_kit::program::Reply;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared::told;

use super::{BETWEEN_TRIES, Message, queued};
use crate::model::AssignmentRef;
use crate::program::Student;

/// The next leader answers before that. Work that is queued for its sake would be pledged later than it need be.
const AN_ELECTION: Duration = Duration::from_secs(3);

/// The work to submit.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Offer {
    /// To which assignment.
    pub place: AssignmentRef,
    /// By whom.
    pub username: String,
    /// The text; empty without one.
    pub text: String,
    /// A note to the grader.
    pub comment: String,
    /// Files, or one directory.
    pub paths: Vec<PathBuf>,
    /// Whether what is hardly the person's work goes along from a directory.
    pub with_junk: bool,
}

/// A file that is to be handed in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Picked {
    /// As it will be called.
    pub name: String,
    /// Bytes.
    pub size: u64,
}

/// The work to submit, after reading the disk.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PickedFiles {
    /// The files.
    pub files: Vec<Picked>,
    /// They are one directory.
    pub directory: bool,
    /// The files left out, and why.
    pub skipped: Vec<String>,
    /// Files in a directory that are rarely part of the work, such as `node_modules`.
    pub junk: Vec<Junk>,
    /// Which folder has most of the files, and how to leave it out: said where there are too many.
    pub heaviest: Option<String>,
}

/// The progress of a submission.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Progress {
    /// The number of bytes digested.
    Reading(u64),
    /// The cluster holds the digests.
    Pledged {
        /// Since when.
        at_ms: i64,
        /// After the lock date.
        after_lock: bool,
    },
    /// Bytes that have arrived.
    Uploading {
        /// The bytes sent.
        done: u64,
        /// Of so many.
        total: u64,
    },
    /// All bytes have arrived.
    Submitting,
    /// The cluster could not take it; it is tried again.
    Waiting {
        /// Why.
        failure: Failure,
        /// The work is queued on this machine: the program may be left.
        queued: bool,
    },
    /// The state needed to continue after an interruption cannot be saved on this machine.
    Unkept(Failure),
}

/// The end of a submission.
#[derive(Clone, Debug, PartialEq)]
pub enum HandedIn {
    /// It is an attempt.
    Submission(Box<Stored>),
    /// It came after the lock date and is kept.
    Request,
}

/// An attempt that the cluster holds.
#[derive(Clone, Debug, PartialEq)]
pub struct Stored {
    /// It.
    pub submission: v1::Submission,
    /// Which attempt counts now.
    pub counted: v1::Counted,
    /// The path of its signed receipt, or why there is none yet.
    pub receipt: Result<PathBuf, Failure>,
}

/// The files a person named: several files, or one directory.
fn collect(paths: &[PathBuf]) -> Result<(Walk, bool), Error> {
    if let [path] = paths
        && path.is_dir()
    {
        return Ok((walk_directory(path)?, true));
    }
    let files: Result<Vec<LocalFile>, _> = paths.iter().map(LocalFile::new).collect();
    Ok((Walk { files: files?, ..Walk::default() }, false))
}

/// Returns what is to be handed in.
pub(super) async fn look_at(paths: Vec<PathBuf>) -> Result<PickedFiles, Failure> {
    let looked = tokio::task::spawn_blocking(move || {
        let (walk, directory) = collect(&paths)?;
        let skipped = walk.skipped.iter().map(|skipped| format!("{}: {}", skipped.path.display(), skipped.reason));
        let skipped = skipped.chain(walk.ignored.iter().map(|ignored| format!("{ignored}, by .gitignore"))).collect();
        let junk = if directory { folder::junk(walk.files.iter().map(|file| &*file.name)) } else { Vec::new() };
        let heaviest = folder::heaviest(&walk.files).filter(|_| directory);
        let mut files = Vec::new();
        for file in walk.files {
            let size = std::fs::metadata(&file.path).map_err(|error| Error::io(&file.path, error))?.len();
            files.push(Picked { name: file.name, size });
        }
        Ok::<_, Error>(PickedFiles { files, directory, skipped, junk, heaviest })
    });
    looked.await.map_err(|error| Failure::local(error.to_string()))?.map_err(Failure::from)
}

/// Returns what a call would end with, where for longer than an election takes nobody was found.
async fn known_to_be_away(client: &Client) -> Option<Error> {
    let mut link = client.link();
    let since = if let Link::Retrying { since, .. } = &*link.borrow() { Some(*since) } else { None };
    if let Some(since) = since {
        let is_over = link.wait_for(|link| !matches!(link, Link::Retrying { .. }));
        // Either way the link says below what came of it.
        let _ = tokio::time::timeout_at((since + AN_ELECTION).into(), is_over).await;
    }
    match &*link.borrow() {
        Link::Retrying { reason, .. } | Link::Down { reason } => Some(Error::not_done("UNREACHABLE", reason)),
        Link::Connecting | Link::Up { .. } => None,
    }
}

/// Hands in, again and again while the cluster cannot take it: the journal makes each try go on where the last one stopped.
pub(super) async fn send(session: &Session, offer: Offer, reply: &Reply<Student>) -> Result<HandedIn, Failure> {
    let Offer { place, username, text, comment, paths, with_junk } = offer;
    let looked = tokio::task::spawn_blocking(move || collect(&paths)).await;
    let (walk, directory) = looked.map_err(|error| Failure::local(error.to_string()))?.map_err(Failure::from)?;
    let mut files = walk.files;
    if directory && !with_junk {
        let junk = folder::junk(files.iter().map(|file| &*file.name));
        files.retain(|file| !folder::is_junk(&junk, &file.name));
    }
    let what = HandIn { course: place.course, assignment: place.assignment, text, comment, files, directory };
    let on_stage = |stage: Stage<'_>| {
        let progress = match stage {
            // Told for certain, and so not by way of what the next news replaces.
            Stage::Unkept(problem) => {
                let (reply, news) = (reply.clone(), Progress::Unkept(problem.into()));
                tokio::spawn(async move { reply.send(Message::Progress(news)).await });
                return;
            }
            Stage::Digesting { bytes } => Progress::Reading(bytes),
            Stage::Pledged(pledge) => Progress::Pledged { at_ms: pledge.pledged_at_ms, after_lock: pledge.after_lock },
            Stage::Uploading(progress) => {
                Progress::Uploading { done: progress.bytes_done, total: progress.bytes_total }
            }
            Stage::Submitting => Progress::Submitting,
        };
        reply.send_newest(Message::Progress(progress));
    };
    let (dirs, owner) = (session.profiles().dirs(), session.owner_of(&username));
    let outbox = Outbox::of(dirs, &owner);
    // An outbox that cannot be looked through keeps nobody from handing in.
    let mut item = outbox.again(&what).await.unwrap_or_default();
    // It is queued without an attempt to send, which takes half a minute: a person who leaves earlier would lose the
    // work.
    let mut away = known_to_be_away(session.client()).await;
    loop {
        let ready = match away.take() {
            Some(error) => Err(error),
            None => queued::send_earlier(session, &outbox, &what, item.as_ref()).await,
        };
        let handed_in = match (ready, &item) {
            (Err(error), _) => Err(error),
            (Ok(()), None) => hand_in(session.client(), dirs, &owner, &what, &on_stage).await.map(Some),
            (Ok(()), Some(item)) => outbox.send(session.client(), item, &on_stage).await,
        };
        if let Err(error) = &handed_in
            && is_away(error)
            && item.is_none()
            && !guest::is_on()
        {
            match outbox.queue(&what, error).await {
                Ok(queued) => {
                    item = Some(queued);
                    queued::tell(session, reply).await;
                }
                Err(problem) => reply.send(Message::Progress(Progress::Unkept(problem.into()))).await,
            }
        }
        match told(handed_in, reply).await {
            Ok(Some(end)) => return stored(end, session).await,
            Ok(None) if item.as_ref().is_some_and(|item| !outbox.has(item)) => {
                return Err(Failure::local("another program of yours has sent it, or discarded it, meanwhile"));
            }
            Ok(None) => {}
            Err(failure) if failure.transient => {
                reply.send_newest(Message::Progress(Progress::Waiting { failure, queued: item.is_some() }));
            }
            // It is sent from the outbox once its owner is signed in again.
            Err(failure) if item.is_some() && failure.is_for("NOT_SIGNED_IN") => {
                return Err(Failure { reason: "QUEUED".into(), ..failure });
            }
            Err(failure) => return Err(failure),
        }
        tokio::time::sleep(BETWEEN_TRIES).await;
    }
}

/// Returns what the cluster holds now, with its receipt.
pub(super) async fn stored(end: lectern_client::HandedIn, session: &Session) -> Result<HandedIn, Failure> {
    match (end.submission, end.extension_request) {
        (Some(submission), _) => {
            let receipt = receipt::of_submission(&submission, session).await;
            let receipt = receipt.map(|(_, path)| path).map_err(Failure::from);
            let counted = end.counted.unwrap_or_default();
            Ok(HandedIn::Submission(Box::new(Stored { submission, counted, receipt })))
        }
        (None, Some(_)) => Ok(HandedIn::Request),
        (None, None) => Err(Failure::local("the server answered with neither a submission nor a request")),
    }
}
