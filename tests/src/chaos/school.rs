//! Implements `Service` with a course on a real cluster.

use std::fmt::Write as _;

use lectern_client::{Client, ClientError, ClientOptions, Secret, Trust, v1};
use prost::Message as _;

use crate::chaos::call::Nodes;
use crate::chaos::check::models::{UNPARSABLE, Version};
use crate::chaos::network::Addresses;
use crate::chaos::service::{Answer, Change, Query, ReadResult, Refusal, Service, WriteResult};

const STUDENTS: u32 = 4;
/// The slug of the course.
pub const COURSE: &str = "chaos";
const RUNNER: &str = "runner";
/// How many times to try a setup call whose response keeps getting lost.
const MAX_SETUP_TRIES: u32 = 5;
/// The assignment for large writes that fill up disks. These writes aren't part of any checked history.
const BALLAST: &str = "ballast";
const BALLAST_BYTES: usize = 512 * 1024;
/// The page size for listing attempts. No student has this many attempts in a round, so the list is read atomically in
/// one page.
const PAGE_SIZE: u32 = 500;

/// The test course on a real cluster, with credentials for its administrator and students.
#[derive(Debug)]
pub struct School {
    nodes: Nodes,
    /// The administrator's client. It retries automatically, so it is only used for calls outside the checked
    /// histories.
    admin: Client,
    admin_token: String,
    student_tokens: Vec<String>,
}

impl School {
    /// Activates the administrator of a new cluster, then creates the course and enrols the students.
    pub async fn bootstrap(
        addresses: &Addresses,
        trust: &Trust,
        nodes: Nodes,
        admin_code: &str,
    ) -> Result<Self, String> {
        let connect = || {
            let mut options = ClientOptions::new((1..=addresses.nodes).map(|node| addresses.client(node)));
            options.trust = trust.clone();
            Client::connect(options).map_err(|error| error.to_string())
        };
        let admin = connect()?;
        let admin_token = activate(&admin, "admin", admin_code.trim()).await?;
        admin.set_token(Some(Secret::new(admin_token.clone())));
        let request = v1::CreateCourseRequest {
            slug: COURSE.into(),
            code: COURSE.into(),
            title: "What may happen".into(),
            ..Default::default()
        };
        admin.call(request).await.map_err(|error| error.to_string())?;
        let state = Some(v1::CourseState::Available.into());
        let request = v1::UpdateCourseRequest { course: COURSE.into(), state, ..Default::default() };
        admin.call(request).await.map_err(|error| error.to_string())?;
        let (slug, settings) = (BALLAST.into(), Some(settings(0)));
        let request = v1::CreateAssignmentRequest { course: COURSE.into(), slug, settings, ..Default::default() };
        admin.call(request).await.map_err(|error| error.to_string())?;
        let mut student_tokens = Vec::new();
        for number in 0..STUDENTS {
            let username = Self::username(number);
            let name = format!("Student {number}");
            let request = v1::CreateUserRequest { username: username.clone(), name, ..Default::default() };
            admin.call(request).await.map_err(|error| error.to_string())?;
            let code = issue_code(&admin, &username).await?;
            student_tokens.push(activate(&connect()?, &username, &code).await?);
            let kind = v1::EnrollmentType::Student.into();
            let (course, section) = (COURSE.into(), String::new());
            let request = v1::EnrollRequest { course, user: username, r#type: kind, section, ..Default::default() };
            admin.call(request).await.map_err(|error| error.to_string())?;
        }
        Ok(Self { nodes, admin, admin_token, student_tokens })
    }

    /// Returns the username of a student.
    pub fn username(student: u32) -> String {
        format!("student{student}")
    }

    /// Returns the administrator's client, which retries automatically.
    pub fn admin(&self) -> &Client {
        &self.admin
    }

    /// Returns the administrator's token.
    pub fn admin_token(&self) -> &str {
        &self.admin_token
    }

    /// Returns a client that is signed in as the student and retries automatically.
    pub fn student_client(&self, student: u32) -> Client {
        self.admin.on_behalf_of(Secret::new(self.student(student)))
    }

    /// Creates the account that the runners share, and returns its token.
    pub async fn create_runner_account(&self) -> Result<String, String> {
        let rights = Some(v1::AccountRights { runner: true, ..Default::default() });
        let request =
            v1::CreateUserRequest { username: RUNNER.into(), name: "Runner".into(), rights, ..Default::default() };
        self.admin.call(request).await.map_err(|error| error.to_string())?;
        let code = issue_code(&self.admin, RUNNER).await?;
        let anonymous =
            Client::connect(self.admin.options().clone().with_token(None)).map_err(|error| error.to_string())?;
        activate(&anonymous, RUNNER, &code).await
    }

    /// Returns a student's token.
    pub fn student(&self, student: u32) -> &str {
        &self.student_tokens[student as usize]
    }

    /// Submits a text and a file in one call. The file is empty, so that full disks can't stop the fallback.
    async fn submit_in_pledge(
        &self,
        node: u32,
        student: u32,
        key: Option<&str>,
        assignment: String,
        text: String,
    ) -> Answer<v1::SubmitResponse> {
        let request = v1::PledgeRequest {
            course: COURSE.into(),
            assignment: assignment.clone(),
            files: vec![v1::FileDeclaration { name: "__init__.py".into(), digest: digest(""), ..Default::default() }],
            text_digest: digest(&text),
            content: Some(v1::PledgedContent { files: vec!["".into()], text: text.clone(), comment: String::new() }),
            ..Default::default()
        };
        let pledge_id = match self.nodes.call(node, self.student(student), key, request).await {
            Answer::Done(v1::PledgeResponse { pledge: Some(pledge), submitted: None }) => pledge.pledge_id,
            answer => return map(answer, |response| Ok(response.submitted.unwrap_or_default())),
        };

        // The leader ignored the content.
        let submit_key = format!("submit-{pledge_id}");
        let request = v1::SubmitRequest { course: COURSE.into(), assignment, text, pledge_id, ..Default::default() };
        match self.nodes.call(node, self.student(student), Some(&submit_key), request).await {
            // The pledge has used the key.
            Answer::NotDone(why) => Answer::Unknown(why),
            answer => answer,
        }
    }
}

/// Issues a one-time code for an account.
///
/// Calls that create or accept a secret have no idempotency key. If the response is lost, this function issues a new
/// code, which replaces the lost code.
async fn issue_code(admin: &Client, username: &str) -> Result<String, String> {
    let mut last_error = String::new();
    for _ in 0..MAX_SETUP_TRIES {
        let request = v1::IssueCodesRequest { users: vec![username.into()], ..Default::default() };
        match admin.call(request).await {
            Ok(issued) => return Ok(issued.codes.into_iter().next().ok_or("no code was issued")?.code),
            Err(error @ ClientError::OutcomeUnknown { .. }) => last_error = error.to_string(),
            Err(error) => return Err(error.to_string()),
        }
    }
    Err(last_error)
}

/// Activates an account with its one-time code, and returns a token.
///
/// If the response is lost, this function tries to sign in with the new password. Activation uses up the code and sets
/// the password atomically, so signing in works if and only if activation succeeded.
async fn activate(client: &Client, username: &str, code: &str) -> Result<String, String> {
    let password = ulid::Ulid::generate().to_string();
    let device_label = "chaos".to_owned();
    let mut last_error = String::new();
    for _ in 0..MAX_SETUP_TRIES {
        let request = v1::ActivateRequest {
            username: username.into(),
            code: code.into(),
            new_password: password.clone(),
            device_label: device_label.clone(),
        };
        match client.call(request).await {
            Ok(response) => return Ok(response.token),
            Err(error @ ClientError::OutcomeUnknown { .. }) => last_error = error.to_string(),
            Err(error) => return Err(error.to_string()),
        }
        let request = v1::SignInRequest {
            username: username.into(),
            password: password.clone(),
            device_label: device_label.clone(),
        };
        match client.call(request).await {
            Ok(response) => return Ok(response.token),
            // Either activation didn't happen, or this response was lost too. Try again.
            Err(ClientError::NotSignedIn(_) | ClientError::Refused { .. } | ClientError::OutcomeUnknown { .. }) => {}
            Err(error) => return Err(error.to_string()),
        }
    }
    Err(last_error)
}

fn digest(text: &str) -> Vec<u8> {
    blake3::hash(text.as_bytes()).as_bytes().to_vec()
}

fn register_username(round: u32, register: u32) -> String {
    format!("round{round}-person{register}")
}

fn assignment_slug(round: u32) -> String {
    format!("round{round}")
}

fn settings(value: u64) -> v1::AssignmentSettings {
    v1::AssignmentSettings {
        title: label(value),
        submission_types: vec![v1::SubmissionType::Text.into(), v1::SubmissionType::Files.into()],
        published: true,
        ..Default::default()
    }
}

/// Encodes a value as a name or title.
fn label(value: u64) -> String {
    format!("value {value}")
}

fn parse_label(label: &str) -> u64 {
    label.strip_prefix("value ").and_then(|number| number.parse().ok()).unwrap_or(UNPARSABLE)
}

/// Encodes a value as a multi-line text, whose length depends on the value.
fn text(value: u64) -> String {
    let mut text = label(value);
    let lines = if value.is_multiple_of(97) { 120 } else { value % 7 };
    for line in 0..lines {
        let _ = write!(text, "\nline {line} of what {} has to say", value.wrapping_mul(0x9e37_79b9_7f4a_7c15));
    }
    text
}

/// Decodes a value from a text. Returns `UNPARSABLE` unless encoding the value again gives exactly the same text.
fn parse_text(encoded: &str) -> u64 {
    let value = parse_label(encoded.lines().next().unwrap_or_default());
    if value != UNPARSABLE && text(value) == encoded { value } else { UNPARSABLE }
}

fn map<T, U>(answer: Answer<T>, then: impl FnOnce(T) -> Result<U, Refusal>) -> Answer<U> {
    match answer {
        Answer::Done(response) => match then(response) {
            Ok(answer) => Answer::Done(answer),
            Err(refusal) => Answer::Refused(refusal),
        },
        Answer::Refused(refusal) => Answer::Refused(refusal),
        Answer::NotDone(why) => Answer::NotDone(why),
        Answer::Unknown(why) => Answer::Unknown(why),
    }
}

/// Builds a `Refusal` for a response that violates the API contract.
fn invalid_response(message: &str) -> Refusal {
    Refusal { reason: "ODD_ANSWER".into(), message: message.into() }
}

fn title_version(assignment: Option<v1::Assignment>) -> Result<Version, Refusal> {
    let assignment = assignment.ok_or_else(|| invalid_response("no assignment came back"))?;
    let value = parse_label(&assignment.settings.unwrap_or_default().title);
    Ok(Version { revision: assignment.revision, value })
}

fn attempt_values(response: &v1::ListAttemptsResponse) -> Result<Vec<u64>, Refusal> {
    if !response.next_page_token.is_empty() {
        return Err(invalid_response("the list does not fit in one page"));
    }
    if (1..).zip(&response.attempts).any(|(number, attempt)| attempt.attempt != number) {
        return Err(invalid_response("attempts are not counted one after the other"));
    }
    Ok(response.attempts.iter().map(|attempt| parse_text(&attempt.text)).collect())
}

impl Service for School {
    fn nodes(&self) -> u32 {
        self.nodes.count()
    }

    fn students(&self) -> u32 {
        STUDENTS
    }

    async fn open_round(&self, round: u32, registers: u32) -> Result<u64, String> {
        for register in 0..registers {
            let username = register_username(round, register);
            let request = v1::CreateUserRequest { username: username.clone(), name: label(0), ..Default::default() };
            // Opening a round may be retried after a failure, so use deterministic idempotency keys.
            self.admin.call_with_key(&username, request).await.map_err(|error| error.to_string())?;
        }
        let slug = assignment_slug(round);
        let request = v1::CreateAssignmentRequest {
            course: COURSE.into(),
            slug: slug.clone(),
            settings: Some(settings(0)),
            ..Default::default()
        };
        let response = self.admin.call_with_key(&slug, request).await.map_err(|error| error.to_string())?;
        response.assignment.map(|assignment| assignment.revision).ok_or_else(|| "no assignment came back".into())
    }

    async fn change(&self, node: u32, key: &str, change: Change) -> Answer<WriteResult> {
        let (key, course) = (Some(key), COURSE.to_owned());
        match change {
            Change::Name { round, register, value } => {
                let (user, name) = (register_username(round, register), Some(label(value)));
                let request = v1::UpdateUserRequest { user, name, ..Default::default() };
                map(self.nodes.call(node, &self.admin_token, key, request).await, |response| {
                    Ok(WriteResult::Name(response.user.map_or(UNPARSABLE, |user| parse_label(&user.name))))
                })
            }
            Change::Title { round, expected, value } => {
                let request = v1::UpdateAssignmentRequest {
                    course,
                    assignment: assignment_slug(round),
                    settings: Some(settings(value)),
                    revision: expected,
                    ..Default::default()
                };
                map(self.nodes.call(node, &self.admin_token, key, request).await, |response| {
                    title_version(response.assignment).map(WriteResult::Title)
                })
            }
            Change::Draft { round, student, base, value } => {
                let request = v1::SaveDraftRequest {
                    course,
                    assignment: assignment_slug(round),
                    text: text(value),
                    base_revision: base,
                    device_label: "chaos".into(),
                };
                map(self.nodes.call(node, self.student(student), key, request).await, |response| {
                    let saved = response.saved.ok_or_else(|| invalid_response("no revision came back"))?;
                    Ok(WriteResult::Draft { revision: saved.revision, conflict: response.conflicting_revision })
                })
            }
            Change::Submit { round, student, value } if value.is_multiple_of(3) => {
                let answer = self.submit_in_pledge(node, student, key, assignment_slug(round), text(value)).await;
                map(answer, |response| {
                    // A receipt is signed anew for each try, with the key of that moment.
                    let mut submission =
                        response.submission.ok_or_else(|| invalid_response("no submission came back"))?;
                    submission.receipt.clear();
                    let value = if submission.text_digest == digest(&text(value)) { value } else { UNPARSABLE };
                    Ok(WriteResult::Submit {
                        value,
                        position: submission.attempt.into(),
                        answer: submission.encode_to_vec(),
                    })
                })
            }
            Change::Submit { round, student, value } => {
                let (assignment, text) = (assignment_slug(round), text(value));
                let request = v1::SubmitRequest { course, assignment, text, ..Default::default() };
                map(self.nodes.call(node, self.student(student), key, request).await, |response| {
                    let answer = response.encode_to_vec();
                    let submission = response.submission.ok_or_else(|| invalid_response("no submission came back"))?;
                    Ok(WriteResult::Submit {
                        value: parse_text(&submission.text),
                        position: submission.attempt.into(),
                        answer,
                    })
                })
            }
        }
    }

    async fn write_ballast(&self, node: u32) {
        let request = v1::SaveDraftRequest {
            course: COURSE.into(),
            assignment: BALLAST.into(),
            text: "ballast ".repeat(BALLAST_BYTES / 8),
            ..Default::default()
        };
        let key = ulid::Ulid::generate().to_string();
        // The result doesn't matter: the caller only watches for the disk to fill up.
        let _ = self.nodes.call(node, self.student(0), Some(&key), request).await;
    }

    async fn begin_upload(&self, node: u32) -> Answer<()> {
        let key = ulid::Ulid::generate().to_string();
        let file = v1::FileDeclaration {
            name: "notes.txt".into(),
            size: key.len() as u64,
            digest: digest(&key),
            ..Default::default()
        };
        let request = v1::BeginUploadRequest { course: COURSE.into(), files: vec![file], directory: false };
        map(self.nodes.call(node, &self.admin_token, Some(&key), request).await, |_| Ok(()))
    }

    async fn read(&self, node: u32, query: Query) -> Answer<ReadResult> {
        let course = COURSE.to_owned();
        match query {
            Query::Name { round, register } => {
                let request = v1::GetUserRequest { user: register_username(round, register) };
                map(self.nodes.call(node, &self.admin_token, None, request).await, |response| {
                    Ok(ReadResult::Name(response.user.map_or(UNPARSABLE, |user| parse_label(&user.name))))
                })
            }
            Query::Title { round } => {
                let request = v1::GetAssignmentRequest { course, assignment: assignment_slug(round) };
                map(self.nodes.call(node, &self.admin_token, None, request).await, |response| {
                    title_version(response.assignment).map(ReadResult::Title)
                })
            }
            Query::Draft { round, student } => {
                let request =
                    v1::GetDraftRequest { course, assignment: assignment_slug(round), revision: 0, own: false };
                match self.nodes.call(node, self.student(student), None, request).await {
                    Answer::Refused(refusal) if refusal.reason == "NOT_FOUND" => Answer::Done(ReadResult::Draft(None)),
                    answer => map(answer, |response| {
                        let draft = response.draft.ok_or_else(|| invalid_response("no draft came back"))?;
                        let value = parse_text(&draft.text);
                        Ok(ReadResult::Draft(Some(Version { revision: draft.revision, value })))
                    }),
                }
            }
            Query::Attempts { round, student } => {
                let (assignment, page_size) = (assignment_slug(round), PAGE_SIZE);
                let request = v1::ListAttemptsRequest { course, assignment, page_size, ..Default::default() };
                map(self.nodes.call(node, self.student(student), None, request).await, |response| {
                    attempt_values(&response).map(ReadResult::Attempts)
                })
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parse_text_requires_exact_match() {
        for value in [0, 1, 6, 97, 1_000_000] {
            assert_eq!(parse_text(&text(value)), value);
            assert_eq!(parse_label(&label(value)), value);
        }
        assert_eq!(parse_text(&text(6)[..40]), UNPARSABLE);
        assert_eq!(parse_text(&format!("{}!", text(97))), UNPARSABLE);
        assert_eq!(parse_text("something else"), UNPARSABLE);
    }

    #[test]
    fn rejects_incomplete_attempt_list() {
        let attempt = |attempt| v1::Submission { attempt, text: text(attempt.into()), ..Default::default() };
        let list = |attempts| v1::ListAttemptsResponse { attempts, ..Default::default() };
        assert_eq!(attempt_values(&list(vec![attempt(1), attempt(2)])), Ok(vec![1, 2]));
        assert!(attempt_values(&list(vec![attempt(1), attempt(3)])).is_err());
        let more = v1::ListAttemptsResponse { next_page_token: "more".into(), ..list(vec![attempt(1)]) };
        assert!(attempt_values(&more).is_err());
    }
}
