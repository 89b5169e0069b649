//! The link between a course and Moodle: a file in the configuration folder, with the tool's key and address.
//!
//! The key is saved first, because the teacher needs its public half to create the tool. The tool is added to the file
//! only after Moodle has accepted the key.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fs, io};

use lectern_client::{Code, Reason, read_regular};
use lectern_frontend::features::courses::course;
use lectern_frontend::lti::{Address, Certificates, Moodle, Network, PrivateKey, Transport};
use lectern_frontend::session::args::CourseArg;
use lectern_frontend::session::{Change, Error, Query, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1::{self, EventKind};
use serde::{Deserialize, Serialize};

use super::failed;
use super::matching::Matching;
use crate::ui::records::Roster;

const FOLDER: &str = "moodle";
const MAX_FILE_BYTES: u64 = 1 << 20;
const FILE_HEADER: &str = "# The key to a course in Moodle. Keep this file as secret as a password.\n";

/// What to do in Moodle, in the words of its English pages.
pub const FIRST_STEP: &str = "In the Moodle course, open More, LTI External tools, Add tool, Expand all.";
/// A new tool couldn't see the columns of an earlier one.
pub const EARLIER_TOOL: &str = "If it has a tool for Lectern already, edit that one, to keep its columns.";
/// The fields of Moodle's form, with their values.
pub const TOOL_SETTINGS: [(&str, &str); 8] = [
    ("Tool name", "Lectern"),
    ("Tool URL", "https://lectern.invalid"),
    ("LTI version", "LTI 1.3"),
    ("Public key type", "RSA key"),
    ("Public key", "the key below, with its first and last line"),
    ("IMS LTI Assignment and Grade Services", "grade sync and column management"),
    ("IMS LTI Names and Role Provisioning", "retrieve members' information"),
    ("Privacy", "Always, in all three fields"),
];
/// How to find what Lectern asks for next.
pub const LAST_STEP: &str = "Save the tool, then choose Edit in its menu. That page shows the client ID.";
/// What removing a link does.
pub const UNLINK_EFFECT: &str =
    "Its key is deleted from this computer. The columns stay in Moodle, and colleagues' copies of the key still work.";

/// The external tool in Moodle.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tool {
    pub address: Address,
    pub client_id: String,
    /// The campus's own certificate authority.
    pub ca: Option<Certificates>,
}

#[derive(Serialize, Deserialize)]
struct Saved {
    key: PrivateKey,
    tool: Option<Tool>,
}

struct LinkFile {
    slug: String,
    path: PathBuf,
}

impl LinkFile {
    /// Fails unless the user teaches the course.
    async fn of(course: &str, session: &Session) -> Result<Self> {
        let course = course::get(&CourseArg::new(course), session).await?;
        if course.my_type() != v1::EnrollmentType::Instructor && !is_admin(session).await? {
            let message = "only the course's instructors can sync with Moodle";
            return Err(Error::refused(Code::PermissionDenied, Reason::WrongRole, message));
        }

        // A slug can mean another course on another server, or next term.
        let id: String = course.course_id.chars().filter(char::is_ascii_alphanumeric).collect();
        Ok(Self { slug: course.slug, path: folder(session).join(format!("{id}.toml")) })
    }

    fn read(&self) -> Result<Option<Saved>> {
        if !self.path.exists() {
            return Ok(None);
        }

        // The parser's message would quote the key.
        let saved = toml::from_str(&String::from_utf8_lossy(&read_regular(&self.path, MAX_FILE_BYTES)?));
        saved.map(Some).map_err(|_| {
            let Self { slug, path } = self;
            Error::local_file(format!("{} is damaged; copy it again, or run `sync unlink {slug}`", path.display()))
        })
    }

    fn write(&self, saved: &Saved) -> Result<()> {
        let text = toml::to_string(saved).map_err(|error| Error::internal(error.to_string()))?;
        let folder = self.path.parent().unwrap_or(Path::new("."));
        fs::create_dir_all(folder).map_err(|error| Error::io(folder, error))?;

        let written = lectern_base::atomic_file::write(&self.path, format!("{FILE_HEADER}{text}").as_bytes(), 0o600);
        written.map_err(|error| Error::io(&self.path, error))
    }

    fn state(self, saved: Option<Saved>) -> LinkState {
        let public_key = saved.as_ref().map(|saved| saved.key.public_pem());
        LinkState { path: self.path, public_key, tool: saved.and_then(|saved| saved.tool) }
    }
}

/// Returns the folder that holds the links.
pub fn folder(session: &Session) -> PathBuf {
    session.profiles().dirs().config.join(FOLDER)
}

async fn is_admin(session: &Session) -> Result<bool> {
    let user = session.call(v1::WhoAmIRequest {}).await?.user;
    Ok(user.and_then(|user| user.rights).is_some_and(|rights| rights.admin))
}

fn client(tool: Tool, key: PrivateKey, session: &Session) -> Result<Moodle> {
    let transport: Arc<dyn Transport> = match session.stand_in::<Arc<dyn Transport>>() {
        Some(stand_in) => Arc::clone(stand_in),
        None => Arc::new(Network::new(&tool.address, tool.ca.as_ref()).map_err(failed)?),
    };
    Ok(Moodle::new(tool.address, tool.client_id, key, transport))
}

/// Returns a client for the Moodle course that `course` is linked to.
pub async fn connect(course: &str, session: &Session) -> Result<Moodle> {
    let Some(Saved { key, tool: Some(tool) }) = LinkFile::of(course, session).await?.read()? else {
        let message = format!("{course} is not linked to Moodle on this computer; run `sync link {course}`");
        return Err(Error::rejected(Reason::NotLinked, message));
    };
    client(tool, key, session)
}

/// What is saved about a course, without its private key.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LinkState {
    /// The file, which may not exist.
    pub path: PathBuf,
    /// The key to paste into Moodle, once it is created.
    pub public_key: Option<String>,
    /// The tool, once the course is linked.
    pub tool: Option<Tool>,
}

/// A course's link. It doesn't contact Moodle.
#[derive(Clone, Debug, PartialEq)]
pub struct ReadLink {
    pub course: String,
}

impl Query for ReadLink {
    type Output = LinkState;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<LinkState> {
        let file = LinkFile::of(&self.course, session).await?;
        let saved = file.read()?;
        Ok(file.state(saved))
    }
}

/// Whether a course is linked. It costs no call on a computer that has never linked one.
#[derive(Clone, Debug, PartialEq)]
pub struct IsLinked {
    pub course: String,
}

impl Query for IsLinked {
    type Output = bool;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<bool> {
        let link = ReadLink { course: self.course.clone() };
        Ok(folder(session).exists() && link.run(session).await?.tool.is_some())
    }
}

/// Creates the course's key, unless it has one.
#[derive(Clone, Debug, PartialEq)]
pub struct CreateKey {
    pub course: String,
}

impl Change for CreateKey {
    type Output = LinkState;

    async fn apply(self, session: &Session) -> Result<LinkState> {
        let file = LinkFile::of(&self.course, session).await?;
        if let Some(saved) = file.read()? {
            return Ok(file.state(Some(saved)));
        }

        let key = tokio::task::spawn_blocking(PrivateKey::generate).await;
        let key = key.map_err(|error| Error::internal(error.to_string()))?.map_err(failed)?;
        let saved = Saved { key, tool: None };
        file.write(&saved)?;
        Ok(file.state(Some(saved)))
    }
}

/// Tries the tool, and saves it if both of its services work.
#[derive(Clone, Debug, PartialEq)]
pub struct Link {
    pub course: String,
    pub address: Address,
    pub client_id: String,
    /// A file with the campus's CA certificate. Without it, an earlier link to the same host keeps its certificate.
    pub ca_file: Option<PathBuf>,
}

/// What a new link has found in Moodle.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Linked {
    /// The course's name in Moodle.
    pub title: String,
    pub learners: usize,
    /// How many of the learners are students here.
    pub matched: usize,
    pub warning: Option<&'static str>,
}

impl Linked {
    pub fn describe(&self) -> String {
        let learners = text::count(self.learners, "learner", "learners");
        let matched = text::count(self.matched, "matches a student", "match students");
        format!("Linked to \"{}\". It has {learners}, and {matched} here.", self.title)
    }
}

impl Change for Link {
    type Output = Linked;

    async fn apply(self, session: &Session) -> Result<Linked> {
        let Self { course, address, client_id, ca_file } = self;
        let file = LinkFile::of(&course, session).await?;
        let Some(Saved { key, tool: earlier }) = file.read()? else {
            let message = format!("{course} has no key on this computer; `sync link {course}` creates and shows it");
            return Err(Error::rejected(Reason::NotLinked, message));
        };

        let ca = match ca_file {
            Some(path) => Some(read_certificates(&path)?),
            None => earlier.filter(|tool| tool.address.host() == address.host()).and_then(|tool| tool.ca),
        };
        let tool = Tool { address, client_id: client_id.trim().to_owned(), ca };
        let moodle = client(tool.clone(), key.clone(), session)?;
        let membership = moodle.membership().await.map_err(failed)?;
        moodle.columns().await.map_err(failed)?;

        let people = Roster::of(&course).run(session).await?;
        let matching = Matching::new(&membership.members, &people);
        file.write(&Saved { key, tool: Some(tool) })?;
        Ok(Linked {
            learners: membership.members.iter().filter(|member| member.is_learner()).count(),
            matched: matching.students().count(),
            warning: matching.privacy_warning,
            title: membership.title,
        })
    }
}

pub fn read_certificates(path: &Path) -> Result<Certificates> {
    Certificates::parse(&read_regular(path, MAX_FILE_BYTES)?)
        .map_err(|error| Error::local_file(format!("{}: {error}", path.display())))
}

/// Deletes the link and its key. The output is false if there was none.
#[derive(Clone, Debug, PartialEq)]
pub struct Unlink {
    pub course: String,
}

impl Change for Unlink {
    type Output = bool;

    async fn apply(self, session: &Session) -> Result<bool> {
        let LinkFile { path, .. } = LinkFile::of(&self.course, session).await?;
        match fs::remove_file(&path) {
            Ok(()) => Ok(true),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
            Err(error) => Err(Error::io(path, error)),
        }
    }
}
