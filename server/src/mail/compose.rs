//! Composes notification emails. An email only announces that something is available. It never includes a score or
//! another person's message.

use jiff::Timestamp;
use jiff::tz::TimeZone;
use lectern_lms::mail::{Email, Request, Topic};
use lettre::Message;
use lettre::message::header::{ContentType, HeaderName, HeaderValue, MIME_VERSION_1_0};
use lettre::message::{Mailbox, MessageBuilder};

use super::MailSettings;

/// The maximum length of a title or name in an email, in characters.
const MAX_LINE_CHARS: usize = 100;

/// Builds a notification email. Fails if the account's address is invalid.
pub(super) fn message(email: &Email, settings: &MailSettings) -> Result<Message, String> {
    let (subject, text) = subject_and_body(email);
    let kind = email.topic.kind().as_str_name().trim_start_matches("MAIL_KIND_").to_lowercase();
    let is_for_staff = matches!(email.topic, Topic::Question | Topic::Requested(_));
    let program = if is_for_staff { "lectern-instructor" } else { "lectern-student" };
    let text = format!("{text}\n\nTo stop these emails, run:\n\n  {program} mail off {kind}\n");
    let mut builder = message_builder(&email.user.email, &email.user.name, &fingerprint(email), settings)?;
    if let Some(address) = &settings.unsubscribe {
        let link = format!("<mailto:{address}?subject=unsubscribe>");
        builder = builder.raw_header(HeaderValue::new(HeaderName::new_from_ascii_str("List-Unsubscribe"), link));
    }
    builder.subject(subject).body(with_signature(text, settings)).map_err(|error| error.to_string())
}

/// Builds the test email for `lectern-server mail check`.
pub(super) fn test_message(address: &str, settings: &MailSettings) -> Result<Message, String> {
    let text = "This is a test. Lectern can send email through this server.\n".to_owned();
    message_builder(address, "", &ulid::Ulid::generate().to_string(), settings)?
        .subject("Test email from Lectern")
        .body(with_signature(text, settings))
        .map_err(|error| error.to_string())
}

/// Sets the headers of every email. `id` is the unique part of its `Message-ID` (RFC 5322, 3.6.4). lettre adds the
/// `MIME-Version` (RFC 2045, 4) only to a body with parts.
fn message_builder(address: &str, name: &str, id: &str, settings: &MailSettings) -> Result<MessageBuilder, String> {
    let address =
        address.parse().map_err(|error| format!("`{}` is not an email address: {error}", sanitize_line(address)))?;
    let name = Some(sanitize_line(name)).filter(|name| !name.is_empty());
    let sender = settings.sender().ok_or("the sender in server.toml is not an address")?;
    let automatic = HeaderValue::new(HeaderName::new_from_ascii_str("Auto-Submitted"), "auto-generated".into());
    let message_id = format!("<{id}@{}>", sender.email.domain());

    Ok(Message::builder()
        .from(sender)
        .to(Mailbox::new(name, address))
        .date_now()
        .message_id(Some(message_id))
        .raw_header(automatic)
        .header(MIME_VERSION_1_0)
        .header(ContentType::TEXT_PLAIN))
}

fn with_signature(text: String, settings: &MailSettings) -> String {
    if settings.signature.is_empty() { text } else { format!("{text}\n-- \n{}\n", settings.signature.trim_end()) }
}

fn subject_and_body(email: &Email) -> (String, String) {
    let (slug, course, title) = (&email.course.slug, sanitize_line(&email.course.title), sanitize_line(&email.title));
    let place = format!("{slug}/{}", email.slug_or_number);
    let (subject, text, command) = match email.topic {
        Topic::Message => (
            "a message from the staff".into(),
            format!("The staff of {course} wrote to you about “{title}”."),
            Some(format!("lectern-student thread show {place}")),
        ),
        Topic::Answer => (
            "your question was answered".into(),
            format!("Your question “{title}” in {course} was answered."),
            Some(format!("lectern-student thread show {place}")),
        ),
        Topic::Grade => (
            "a grade is available".into(),
            format!("Your grade for “{title}” in {course} is available."),
            Some(format!("lectern-student grade show {place}")),
        ),
        Topic::ChangedGrade => (
            "a grade has changed".into(),
            format!("Your grade or feedback for “{title}” in {course} has changed."),
            Some(format!("lectern-student grade show {place}")),
        ),
        Topic::Due => {
            let due = format_time(email, email.at_ms);
            let text = format!("“{title}” in {course} is due {due}. You have not submitted anything yet.");
            (format!("“{title}” is due {due}"), text, None)
        }
        Topic::Reminder { due_at_ms } => {
            let due = due_at_ms.map_or_default(|at| format!(", due {}", format_time(email, at)));
            (
                format!("reminder to submit “{title}”"),
                format!("A reminder from the staff of {course}: you haven't submitted “{title}”{due}."),
                Some(format!("lectern-student assignment show {place}")),
            )
        }
        Topic::Announcement => (
            title.clone(),
            format!("{course} has a new announcement: “{title}”."),
            Some(format!("lectern-student announcement list {slug}")),
        ),
        Topic::Dates { due_at_ms } => {
            let due =
                due_at_ms.map_or("It has no due date".into(), |at| format!("It is due {}", format_time(email, at)));
            (
                format!("new dates for “{title}”"),
                format!("Your dates for “{title}” in {course} have changed. {due}."),
                Some(format!("lectern-student assignment show {place}")),
            )
        }
        Topic::Decided(request) => (
            format!("your {} was decided", request_name(request)),
            format!("Your {} for “{title}” in {course} was decided.", request_name(request)),
            Some(format!("lectern-student {}", request_command(request, slug, &place, false))),
        ),
        Topic::Question => (
            format!("question {} is waiting", email.slug_or_number),
            format!("A student's question in {course} is waiting for an answer."),
            Some(format!("lectern-instructor thread show {place}")),
        ),
        Topic::Requested(request) => (
            format!("new {}", request_name(request)),
            format!("A student's {} in {course} is waiting for a decision.", request_name(request)),
            Some(format!("lectern-instructor {}", request_command(request, slug, &place, true))),
        ),
    };
    let advice = command.map_or_default(|command| format!(" To see it, run:\n\n  {command}"));
    (format!("{slug}: {subject}"), text + &advice)
}

fn request_name(request: Request) -> &'static str {
    match request {
        Request::Regrade => "regrade request",
        Request::LateWork => "late-work request",
        Request::Extension => "extension request",
    }
}

/// Returns the subcommand that the recipient can run to view a regrade, late-work or extension request.
fn request_command(request: Request, course: &str, place: &str, is_staff: bool) -> String {
    match request {
        Request::Regrade => format!("thread show {place}"),
        Request::LateWork => format!("late-work list {course}"),
        Request::Extension if is_staff => format!("extend requests {course}"),
        Request::Extension => format!("extend list {course}"),
    }
}

/// Formats a time, such as `Fri 25 Dec 2026, 23:59 (Europe/Berlin)`. Uses the recipient's time zone, falling
/// back to the course's time zone and then to UTC.
fn format_time(email: &Email, at_ms: i64) -> String {
    let names = [&email.user.time_zone, &email.course.time_zone];
    let zone = names.into_iter().filter(|name| !name.is_empty()).find_map(|name| TimeZone::get(name).ok());
    let zone = zone.unwrap_or(TimeZone::UTC);
    let name = zone.iana_name().unwrap_or("UTC").to_owned();
    match Timestamp::from_millisecond(at_ms) {
        Ok(time) => format!("{} ({name})", time.to_zoned_datetime(zone).strftime("%a %-d %b %Y, %H:%M")),
        Err(_) => "soon".into(),
    }
}

/// Reduces text to one short line without control characters, so that user-supplied titles and names cannot inject
/// headers.
fn sanitize_line(text: &str) -> String {
    let is_shown = |c: &char| !c.is_control() && !matches!(*c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let text: String = text.chars().map(|c| if c.is_whitespace() { ' ' } else { c }).filter(is_shown).collect();
    let mut short: String = text.trim().chars().take(MAX_LINE_CHARS).collect();
    if short.len() < text.trim().len() {
        short.push('…');
    }
    short
}

/// Returns the unique part of the `Message-ID`, which stays the same if the email is sent again.
fn fingerprint(email: &Email) -> String {
    let mut hasher = blake3::Hasher::new();
    for part in [email.user.user_id.as_bytes(), email.mail_id.as_bytes(), &email.at_ms.to_be_bytes()] {
        hasher.update(&(part.len() as u64).to_be_bytes()).update(part);
    }
    hasher.finalize().to_hex()[..32].to_owned()
}

#[cfg(test)]
mod tests {
    use lectern_proto::internal::v1::CourseRecord;
    use lectern_proto::v1::User;

    use super::super::settings::tests::local;
    use super::*;

    fn sample_email(topic: Topic) -> Email {
        let user = User {
            user_id: "U1".into(),
            name: "Zoë\r\nBcc: eve@example.org".into(),
            email: "zoe@example.org".into(),
            time_zone: "Europe/Berlin".into(),
            ..User::default()
        };
        let course = CourseRecord { slug: "cs101".into(), title: "Programming".into(), ..CourseRecord::default() };
        Email {
            user,
            topic,
            mail_id: "grade-A".into(),
            at_ms: 1_798_239_540_000,
            course,
            title: "Essay\nSubject: win".into(),
            slug_or_number: "hw1".into(),
        }
    }

    fn formatted(email: &Email) -> String {
        String::from_utf8(message(email, &local()).unwrap().formatted()).unwrap()
    }

    fn header(message: &Message, name: &str) -> String {
        message.headers().get_raw(name).unwrap().to_owned()
    }

    #[test]
    fn test_email_has_mime_version_and_its_own_id() {
        let first = test_message("zoe@example.org", &local()).unwrap();
        let second = test_message("zoe@example.org", &local()).unwrap();

        assert_eq!(header(&first, "MIME-Version"), "1.0");
        assert_ne!(header(&first, "Message-ID"), header(&second, "Message-ID"));
    }

    #[test]
    fn names_and_titles_cannot_inject_headers() {
        let mail = formatted(&sample_email(Topic::Grade));
        let (head, body) = mail.split_once("\r\n\r\n").unwrap();
        let headers: Vec<&str> = head
            .split("\r\n")
            .filter(|line| !line.starts_with(' '))
            .filter_map(|line| line.split(':').next())
            .collect();
        let wanted = [
            "From",
            "To",
            "Date",
            "Auto-Submitted",
            "Content-Type",
            "Subject",
            "Message-ID",
            "MIME-Version",
            "Content-Transfer-Encoding",
        ];
        assert_eq!(headers.len(), wanted.len(), "{head}");
        assert!(wanted.iter().all(|name| headers.contains(name)), "{head}");
        assert!(head.contains("Subject: cs101: a grade is available"), "{head}");
        assert!(head.contains("=?utf-8?"), "{head}");
        assert!(body.contains("lectern-student mail off grade"), "{body}");
    }

    #[test]
    fn staff_email_explains_how_to_unsubscribe() {
        let settings = MailSettings { unsubscribe: Some("help@example.org".into()), ..local() };
        let mail = String::from_utf8(message(&sample_email(Topic::Question), &settings).unwrap().formatted()).unwrap();
        assert!(mail.contains("List-Unsubscribe: <mailto:help@example.org?subject=unsubscribe>"), "{mail}");
        assert!(mail.contains("lectern-instructor mail off question"), "{mail}");
    }

    #[test]
    fn message_id_is_stable_and_unique() {
        let id = |email: &Email| header(&message(email, &local()).unwrap(), "Message-ID");
        let first = sample_email(Topic::Grade);
        assert_eq!(id(&first), id(&first.clone()));
        assert!(id(&first).ends_with("@example.org>"));
        assert_ne!(id(&first), id(&Email { at_ms: first.at_ms + 1, ..first.clone() }));
        assert_ne!(id(&first), id(&Email { mail_id: "due-A".into(), ..first.clone() }));
    }

    #[test]
    fn due_date_uses_recipient_time_zone() {
        let (subject, text) = subject_and_body(&sample_email(Topic::Due));
        assert_eq!(subject, "cs101: “Essay Subject: win” is due Fri 25 Dec 2026, 23:59 (Europe/Berlin)");
        assert!(text.contains("You have not submitted anything yet."), "{text}");
    }
}
