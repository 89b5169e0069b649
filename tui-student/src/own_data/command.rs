//! `own-data DIR`: exports everything that the cluster stores about the signed-in user as files.

use std::collections::BTreeMap;

use lectern_client::Reason;
use lectern_frontend::features::account::ssh;
use lectern_frontend::features::checks::check;
use lectern_frontend::features::courses::mirror_dir;
use lectern_frontend::features::courses::mirror_dir::{Content, MirrorDir, MirrorFile};
use lectern_frontend::features::json;
use lectern_frontend::features::messages::threads::closed_forum_note;
use lectern_frontend::features::quizzes::{practice, quiz, quiz_json};
use lectern_frontend::files::safe_filename;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};
use lectern_frontend::session::{Result, Session};
use lectern_proto::v1;
use lectern_proto::v1::own_field;
use serde_json::{Value, json};

use super::args::OwnDataArgs;

pub async fn run(args: OwnDataArgs, session: &Session) -> Result<()> {
    let me = session.call(v1::WhoAmIRequest {}).await?.user.unwrap_or_default();
    let tokens = session.list(v1::ListTokensRequest::default()).await?;
    let names: Value = tokens
        .iter()
        .map(|token| json!({"name": token.name, "made_at": json::time(Some(token.created_at_ms))}))
        .collect();
    let keys: Value = ssh::keys(session).await?.iter().map(ssh::key_json).collect();
    let account = json!({"account": json::user(&me), "tokens": names, "ssh_keys": keys});
    let mut files = vec![json_file("account.json", &account)];
    for left in [false, true] {
        let request = v1::ListCoursesRequest { left, ..Default::default() };
        for course in &session.list(request).await? {
            files.extend(course_files(course, &me, session).await?);
        }
    }
    add_records(&mut files, session).await?;
    let mut folder = MirrorDir::open(&args.dir, &format!("what is known of {}", me.username))?;
    let done = folder.sync(files, args.force, session).await?;
    let value = json!({"username": me.username, "files": mirror_dir::to_json(&args.dir, &done)});
    session.show(value, || mirror_dir::describe(&args.dir, &done))
}

/// Adds a `records.json` to the export for the account and for each course. Also adds the files that the records refer
/// to, unless those files are already in the export.
async fn add_records(files: &mut Vec<MirrorFile>, session: &Session) -> Result<()> {
    let records = session.list(v1::ListOwnRecordsRequest::default()).await?;
    let mut paths: BTreeMap<String, String> = BTreeMap::new();
    for wanted in &*files {
        if let Content::Stored(file) = &wanted.content {
            paths.insert(file.file_id.clone(), wanted.path.clone());
        }
    }
    let mut documents: BTreeMap<String, Vec<Value>> = BTreeMap::new();
    for record in &records {
        // A deleted course has no folder, because another course may now use the same name.
        let in_course = !record.course_slug.is_empty() && !record.course_deleted;
        let folder =
            if in_course { format!("{}/", safe_filename::component(&record.course_slug)) } else { String::new() };
        let mut saved = Vec::new();
        for file in &record.files {
            let path = paths.entry(file.file_id.clone()).or_insert_with(|| {
                let wanted =
                    stored_file(&format!("{folder}other_files/{}", safe_filename::component(&file.file_id)), file);
                let path = wanted.path.clone();
                files.push(wanted);
                path
            });
            saved.push(path.clone());
        }
        documents.entry(format!("{folder}records.json")).or_default().push(record_json(record, &saved));
    }
    files.extend(documents.into_iter().map(|(path, records)| json_file(&path, &records.into())));
    Ok(())
}

/// Returns a record as JSON. `saved` holds the paths of the record's files within the export folder.
fn record_json(record: &v1::OwnRecord, saved: &[String]) -> Value {
    let mut value = json!({"kind": record.kind});
    for (name, slug) in [("course", &record.course_slug), ("assignment", &record.assignment_slug)] {
        if !slug.is_empty() {
            value[name] = json!(slug);
        }
    }
    if record.course_deleted {
        value["course_deleted"] = json!(true);
    }
    for field in &record.fields {
        value[&field.name] = match &field.value {
            Some(own_field::Value::Text(text)) => json!(text),
            Some(own_field::Value::Number(number)) => json!(number),
            Some(own_field::Value::Flag(flag)) => json!(flag),
            Some(own_field::Value::TimeMs(ms)) => json::time(Some(*ms)),
            Some(own_field::Value::Points(points)) => json::score(Some(*points)),
            None => Value::Null,
        };
    }
    if !saved.is_empty() {
        value["files"] = json!(saved);
    }
    value
}

fn json_file(path: &str, value: &Value) -> MirrorFile {
    let text = format!("{value:#}\n");
    MirrorFile { path: path.into(), content: Content::Bytes(text.into_bytes()) }
}

async fn course_files(course: &v1::Course, me: &v1::User, session: &Session) -> Result<Vec<MirrorFile>> {
    let dir = safe_filename::component(&course.slug);
    let in_course_dir = |path: &str| format!("{dir}/{path}");
    let threads = threads(course, me, session).await?;
    let mut files = vec![
        json_file(&in_course_dir("course.json"), &json::course(course)),
        json_file(&in_course_dir("questions.json"), &threads),
    ];
    if course.my_type() != v1::EnrollmentType::Student {
        return Ok(files);
    }
    let name = CourseArg::new(&course.slug);
    let (grades, _) = crate::grades::fetch_all(&name, session).await?;
    files.push(json_file(&in_course_dir("grades.json"), &grades.iter().map(json::my_grade).collect()));
    let topics = practice::mastery(&name, "", session).await?;
    files.push(json_file(&in_course_dir("mastery.json"), &topics.iter().map(practice::topic_json).collect()));
    for row in &grades {
        let name = AssignmentRef { course: course.slug.clone(), assignment: row.assignment_slug.clone() };
        let dir = in_course_dir(&safe_filename::component(&row.assignment_slug));
        files.extend(assignment_files(&name, &dir, session).await?);
        let feedback_files = row.grade.iter().flat_map(|grade| &grade.feedback_files);
        files.extend(feedback_files.map(|file| stored_file(&format!("{dir}/feedback"), file)));
    }
    Ok(files)
}

fn stored_file(dir: &str, file: &v1::FileRef) -> MirrorFile {
    MirrorFile { path: format!("{dir}/{}", safe_filename::path(&file.name)), content: Content::Stored(file.clone()) }
}

/// Returns the files to export for an assignment: attempts, check results, the draft, late-work requests and quiz
/// attempts.
async fn assignment_files(name: &AssignmentRef, dir: &str, session: &Session) -> Result<Vec<MirrorFile>> {
    let attempts = session.list(name.request::<v1::ListAttemptsRequest>()).await?;
    let mut files = Vec::new();
    for attempt in &attempts {
        let attempt_dir = format!("{dir}/attempt-{}", attempt.attempt);
        files.push(json_file(&format!("{attempt_dir}.json"), &json::submission(attempt)));
        files.extend(attempt.files.iter().map(|file| stored_file(&attempt_dir, file)));
        match check::get(name, "", attempt.attempt, session).await {
            Ok(found) => {
                files.extend(
                    found.iter().map(|it| json_file(&format!("{attempt_dir}-check.json"), &check::to_json(it))),
                );
            }
            // The assignment may be hidden from a student who has left the course.
            Err(error) if error.is_refused_for(Reason::NotFound) => {}
            Err(error) => return Err(error),
        }
    }
    let draft = crate::drafts::find(name, 0, false, session).await?;
    files.extend(draft.iter().map(|it| json_file(&format!("{dir}/draft.json"), &json::draft(it))));
    let requests = session.list(name.request::<v1::ListExtensionRequestsRequest>()).await?;
    for request in &requests {
        let attempt_dir = format!("{dir}/extension-{}", request.request_id);
        files.push(json_file(&format!("{attempt_dir}.json"), &json::extension_request(request)));
        files.extend(request.files.iter().map(|file| stored_file(&attempt_dir, file)));
    }
    let quiz_attempts = match quiz::get(name, session).await {
        Ok(found) => found.attempts.len(),
        Err(error) if matches!(Reason::named(error.reason()), Some(Reason::NotFound | Reason::WrongType)) => 0,
        Err(error) => return Err(error),
    };
    for number in (1..).take(quiz_attempts) {
        let (attempt, _) = quiz::attempt(name, number, "", session).await?;
        files.push(json_file(&format!("{dir}/quiz-attempt-{number}.json"), &quiz_json::attempt(&attempt)));
    }
    Ok(files)
}

/// Returns the threads that the user started, in full. From other threads, returns only the user's own messages.
async fn threads(course: &v1::Course, me: &v1::User, session: &Session) -> Result<Value> {
    let all = session.all_pages(v1::ListThreadsRequest::of(&course.slug)).await?;
    if let Some(note) = closed_forum_note(&all) {
        lectern_frontend::session::output::note(&format!("{note} {}/questions.json is incomplete.", course.slug));
    }

    let is_mine = |person: Option<&v1::PersonRef>| person.is_some_and(|person| person.user_id == me.user_id);
    let mut own = Vec::new();
    for thread in all.threads {
        let (course, number) = (course.slug.clone(), thread.number);
        let messages: Vec<v1::ThreadMessage> =
            session.list(v1::GetThreadRequest { course: course.clone(), number, ..Default::default() }).await?;
        let is_author = is_mine(thread.author.as_ref());
        let exported: Vec<Value> = messages
            .iter()
            .filter(|message| is_author || is_mine(message.author.as_ref()))
            .map(json::message)
            .collect();
        if !exported.is_empty() {
            own.push(json!({"thread": json::thread(&thread), "messages": exported}));
        }
    }
    Ok(own.into())
}
