//! A fake of the LTI services of one Moodle course, in memory or on a loopback port.
//!
//! It imitates the replies that Moodle 4.5.5 gave to a teacher's tool, including those that break the specifications:
//!
//! | request | Moodle's behaviour |
//! |---|---|
//! | a token, with a wrong key or a clock that is ahead | 400, with a sentence instead of an error code |
//! | a token, with one service off | 200, with fewer scopes |
//! | the roster | TAs are learners, suspended people are missing, and names are escaped for HTML |
//! | the roster with a `limit` | each page begins at an offset |
//! | a second column with the same `resourceId` | it is created |
//! | a new maximum | scores are rescaled, and empty cells become 0 |
//! | results with a `limit` | 404, with a web page |
//! | a score above the maximum | the maximum is stored |
//! | a score without a comment | the feedback is erased |
//! | a score from the same second as the last change | 409 |
//! | a score for a TA; for a locked cell | 400; 500 |

mod http_server;
mod services;
mod token;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use jiff::Timestamp;
use lectern_frontend::lti::{Error, Reply, Request, Transport};

/// The client ID of the course's only tool.
pub const CLIENT_ID: &str = "Xq3TnLectern7Ab";
/// Moodle is installed below this path.
const ROOT: &str = "/moodle/mod/lti";
const COURSE: u32 = 2;
const TOOL: u32 = 1;

/// A handle to a fake site.
#[derive(Clone)]
pub struct FakeMoodle(Arc<Mutex<Site>>);

/// Everything that the site knows. Tests read and change it directly.
#[derive(Clone, Default)]
pub struct Site {
    /// The scheme, host and port that the site puts into its replies.
    pub origin: String,
    /// The public key that the teacher has pasted.
    pub public_key: String,
    /// The mistakes that the teacher has made in the tool's form.
    pub mistakes: Vec<Mistake>,
    /// The course's people.
    pub people: Vec<Person>,
    /// The tool's columns.
    pub columns: Vec<Column>,
    /// How far the site's clock is ahead of this computer's.
    pub clock_offset_seconds: i64,
    /// The faults that are still to happen.
    pub faults: Vec<Fault>,
    /// Each request so far, as its method, address and body.
    pub log: Vec<String>,
    /// The valid access tokens. Clear it to let them expire.
    pub tokens: Vec<String>,
}

/// A wrong setting of the tool.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Mistake {
    /// The grade service is off.
    NoGrades,
    /// The roster service is off.
    NoMembers,
    /// Names and email addresses aren't shared.
    Private,
}

/// A role in the course.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Role {
    /// An editing teacher.
    Teacher,
    /// A non-editing teacher.
    Assistant,
    /// A student.
    Student,
    /// A student whose enrolment is suspended.
    Suspended,
}

/// A person in the course. Their user id is their position, counted from 1.
#[derive(Clone)]
pub struct Person {
    /// The name to sign in with.
    pub username: String,
    /// The given and the family name.
    pub name: String,
    /// The "ID number".
    pub student_id: String,
    /// The email address.
    pub email: String,
    /// The role.
    pub role: Role,
}

impl Person {
    /// Returns a person without an ID number, whose address is `USERNAME@example.org`.
    pub fn new(username: &str, role: Role) -> Self {
        let email = format!("{username}@example.org");
        Self { username: username.into(), name: format!("{username} Sample"), student_id: String::new(), email, role }
    }
}

/// A column of the gradebook. Its id is its position.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Column {
    /// The name.
    pub label: String,
    /// The points possible.
    pub maximum: f64,
    /// The tool's id for it.
    pub resource_id: String,
    /// The cells by username.
    pub cells: BTreeMap<String, Cell>,
}

/// A cell of the gradebook.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Cell {
    /// The score.
    pub score: Option<f64>,
    /// The feedback.
    pub comment: String,
    /// Whether the teacher has locked it.
    pub is_locked: bool,
    /// The Unix time of the last change, or 0.
    pub changed_at: i64,
}

/// Something that goes wrong once, with the first request whose line in the log contains `when`.
#[derive(Clone)]
pub struct Fault {
    /// A part of the request.
    pub when: String,
    /// What happens.
    pub effect: Effect,
}

/// What a fault does.
#[derive(Clone)]
pub enum Effect {
    /// The request gets this status and a web page.
    Status(u16),
    /// The request gets this status, and is told to wait this many seconds.
    Busy(u16, u32),
    /// The request takes effect, but the connection breaks.
    LoseReply,
    /// The request is acknowledged, but has no effect.
    Ignore,
    /// All tokens expire just before the request.
    ExpireTokens,
    /// The person with this username is suspended just after the reply.
    Suspend(String),
    /// The reply gets this `Link` header.
    Link(String),
}

impl Site {
    /// Returns the address of the tool's edit page.
    pub fn address(&self) -> String {
        format!("{}{ROOT}/coursetooledit.php?course={COURSE}&typeid={TOOL}", self.origin)
    }

    /// Plans a fault.
    pub fn fail(&mut self, when: &str, effect: Effect) {
        self.faults.push(Fault { when: when.into(), effect });
    }

    /// Returns a person's cell in the column with this name.
    pub fn cell(&mut self, label: &str, username: &str) -> &mut Cell {
        let column = self.columns.iter_mut().find(|column| column.label == label).expect("the column exists");
        column.cells.entry(username.into()).or_default()
    }

    /// Returns each column as a line, such as `Essay of 10: ada 8, bob 7.5`.
    pub fn gradebook(&self) -> Vec<String> {
        let describe = |column: &Column| {
            let scores = column.cells.iter().filter_map(|(username, cell)| Some(format!("{username} {}", cell.score?)));
            format!("{} of {}: {}", column.label, column.maximum, scores.collect::<Vec<_>>().join(", "))
        };
        self.columns.iter().map(describe).collect()
    }

    /// Counts the requests that asked to change the gradebook.
    pub fn writes(&self) -> usize {
        self.log.iter().filter(|line| !line.starts_with("GET") && line.contains("services.php")).count()
    }

    /// Returns the site's Unix time.
    pub fn now(&self) -> i64 {
        Timestamp::now().as_second() + self.clock_offset_seconds
    }
}

impl FakeMoodle {
    /// Creates a site that is reached as a [`Transport`].
    pub fn in_memory(site: Site) -> Self {
        Self(Arc::new(Mutex::new(site)))
    }

    /// Locks the site.
    pub fn site(&self) -> MutexGuard<'_, Site> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Transport for FakeMoodle {
    fn send(&self, request: Request) -> Reply<'_> {
        let mut site = self.site();
        let host = request.uri().host().unwrap_or_default().to_owned();
        let is_for_site = request.uri().to_string().starts_with(&format!("{}/", site.origin));

        let cause = "no answer".into();
        let reply = if is_for_site {
            site.answer(&request).ok_or(Error::NoReply { host, cause })
        } else {
            Err(Error::Unreachable { host, cause })
        };
        Box::pin(std::future::ready(reply))
    }
}
