//! `own-data DIR`: everything that the cluster holds of the person who asks, as files.

use std::collections::BTreeMap;

use lectern_cli::args::{AssignmentRef, CourseArg};
use lectern_cli::mirror_dir::{self, Content, MirrorDir, Wanted};
use lectern_cli::{Result, Session, check, json, pages, practice, quiz, quiz_json, safe_filename, ssh};
use lectern_proto::v1::{self, own_field};
use serde_json::{Value, json};

use crate::cli::OwnDataArgs;

/// The feature level at which ssh keys begin. Older servers cannot be asked for them.
const SSH_KEYS_LEVEL: u32 = 9;

pub async fn run(args: OwnDataArgs, session: &Session) -> Result<()> {
    let me = session.call(v1::WhoAmIRequest {}).await?.user.unwrap_or_default();
    let tokens = pages::all(session, |page_token| v1::ListTokensRequest { page_token, ..Default::default() }).await?;
    let names: Value = tokens
        .iter()
        .map(|token| json!({"name": token.name, "made_at": json::time(Some(token.created_at_ms))}))
        .collect();
    let has_keys = session.client().status().await?.feature_level >= SSH_KEYS_LEVEL;
    let keys = if has_keys { ssh::keys(session).await? } else { Vec::new() };
    let keys: Value = keys.iter().map(ssh::key_json).collect();
    let account = json!({"account": json::user(&me), "tokens": names, "ssh_keys": keys});
    let mut files = vec![document("account.json", &account)];
    for left in [false, true] {
        let request = |page_token| v1::ListCoursesRequest { left, page_token, ..Default::default() };
        for course in &pages::all(session, request).await? {
            files.extend(of_course(course, &me, session).await?);
        }
    }
    add_records(&mut files, session).await?;
    let mut folder = MirrorDir::open(&args.dir, &format!("what is known of {}", me.username))?;
    let done = folder.hold(files, args.force, session).await?;
    let value = json!({"username": me.username, "files": mirror_dir::to_json(&args.dir, &done)});
    session.show(value, || mirror_dir::in_words(&args.dir, &done))
}

/// Adds `records.json` for the account and each course, and the files that only those records name.
async fn add_records(files: &mut Vec<Wanted>, session: &Session) -> Result<()> {
    let records = match pages::all(session, |page_token| v1::ListOwnRecordsRequest { page_token }).await {
        Ok(records) => records,
        Err(error) if error.is_refused_for("UNIMPLEMENTED") => {
            lectern_cli::output::note(
                "The server is too old to list all records about you, so there is no records.json.",
            );
            return Ok(());
        }
        Err(error) => return Err(error),
    };
    let mut paths: BTreeMap<String, String> = BTreeMap::new();
    for wanted in &*files {
        if let Content::Stored(file) = &wanted.content {
            paths.insert(file.file_id.clone(), wanted.path.clone());
        }
    }
    let mut documents: BTreeMap<String, Vec<Value>> = BTreeMap::new();
    for record in &records {
        // A deleted course has no folder, because another course may have its name now.
        let in_course = !record.course_slug.is_empty() && !record.course_deleted;
        let folder = if in_course { format!("{}/", safe_filename::part(&record.course_slug)) } else { String::new() };
        let mut saved = Vec::new();
        for file in &record.files {
            let path = paths.entry(file.file_id.clone()).or_insert_with(|| {
                let wanted = stored(&format!("{folder}other_files/{}", safe_filename::part(&file.file_id)), file);
                let path = wanted.path.clone();
                files.push(wanted);
                path
            });
            saved.push(path.clone());
        }
        documents.entry(format!("{folder}records.json")).or_default().push(record_json(record, &saved));
    }
    files.extend(documents.into_iter().map(|(path, records)| document(&path, &records.into())));
    Ok(())
}

/// Returns a record as JSON. `saved` has the paths of its files in the folder.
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

fn document(path: &str, value: &Value) -> Wanted {
    let text = format!("{value:#}\n");
    Wanted { path: path.into(), content: Content::Bytes(text.into_bytes()) }
}

async fn of_course(course: &v1::Course, me: &v1::User, session: &Session) -> Result<Vec<Wanted>> {
    let below = safe_filename::part(&course.slug);
    let place = |path: &str| format!("{below}/{path}");
    let threads = threads(course, me, session).await?;
    let mut files =
        vec![document(&place("course.json"), &json::course(course)), document(&place("questions.json"), &threads)];
    if course.my_type() != v1::EnrollmentType::Student {
        return Ok(files);
    }
    let name = CourseArg::new(&course.slug);
    let (grades, _) = super::grade::all(&name, session).await?;
    files.push(document(&place("grades.json"), &grades.iter().map(json::my_grade).collect()));
    let topics = practice::mastery(&name, "", session).await?;
    files.push(document(&place("mastery.json"), &topics.iter().map(practice::topic_value).collect()));
    for row in &grades {
        let name = AssignmentRef { course: course.slug.clone(), assignment: row.assignment_slug.clone() };
        let below = place(&safe_filename::part(&row.assignment_slug));
        files.extend(of_assignment(&name, &below, session).await?);
        let given = row.grade.iter().flat_map(|grade| &grade.feedback_files);
        files.extend(given.map(|file| stored(&format!("{below}/feedback"), file)));
    }
    Ok(files)
}

fn stored(below: &str, file: &v1::FileRef) -> Wanted {
    Wanted { path: format!("{below}/{}", safe_filename::path(&file.name)), content: Content::Stored(file.clone()) }
}

/// Attempts with their files, kept drafts, requests for more time, and answers in quizzes.
async fn of_assignment(name: &AssignmentRef, below: &str, session: &Session) -> Result<Vec<Wanted>> {
    let (course, assignment) = (name.course.clone(), name.assignment.clone());
    let attempts: Vec<v1::Submission> = pages::all(session, |page_token| v1::ListAttemptsRequest {
        course: course.clone(),
        assignment: assignment.clone(),
        page_token,
        ..Default::default()
    })
    .await?;
    let mut files = Vec::new();
    for attempt in &attempts {
        let own = format!("{below}/attempt-{}", attempt.attempt);
        files.push(document(&format!("{own}.json"), &json::submission(attempt)));
        files.extend(attempt.files.iter().map(|file| stored(&own, file)));
        match check::get(name, "", attempt.attempt, session).await {
            Ok(found) => {
                files.extend(found.iter().map(|it| document(&format!("{own}-check.json"), &check::to_json(it))));
            }
            // Older servers have no results, or hide them from students who have left the course.
            Err(error) if error.is_refused_for("NOT_FOUND") || error.is_refused_for("UNIMPLEMENTED") => {}
            Err(error) => return Err(error),
        }
    }
    let draft = v1::GetDraftRequest { course: course.clone(), assignment: assignment.clone(), revision: 0, own: false };
    match session.call(draft).await {
        Ok(answer) => {
            files.extend(answer.draft.iter().map(|it| document(&format!("{below}/draft.json"), &json::draft(it))));
        }
        Err(error) if error.is_refused_for("NOT_FOUND") || error.is_refused_for("UNIMPLEMENTED") => {}
        Err(error) => return Err(error),
    }
    let requests: Vec<v1::ExtensionRequest> = pages::all(session, |page_token| v1::ListExtensionRequestsRequest {
        course: course.clone(),
        assignment: assignment.clone(),
        page_token,
        ..Default::default()
    })
    .await?;
    for request in &requests {
        let own = format!("{below}/extension-{}", request.request_id);
        files.push(document(&format!("{own}.json"), &json::extension_request(request)));
        files.extend(request.files.iter().map(|file| stored(&own, file)));
    }
    let taken = match session.call(v1::GetQuizRequest { course, assignment }).await {
        Ok(found) => found.attempts.len(),
        Err(error) if matches!(error.reason(), "NOT_FOUND" | "WRONG_TYPE") => 0,
        Err(error) => return Err(error),
    };
    for number in (1..).take(taken) {
        let (attempt, _) = quiz::attempt(name, number, "", session).await?;
        files.push(document(&format!("{below}/quiz-attempt-{number}.json"), &quiz_json::attempt(&attempt)));
    }
    Ok(files)
}

/// The person's own questions, and their own words in those of others.
async fn threads(course: &v1::Course, me: &v1::User, session: &Session) -> Result<Value> {
    let threads: Vec<v1::Thread> = pages::all(session, |page_token| v1::ListThreadsRequest {
        course: course.slug.clone(),
        page_token,
        ..Default::default()
    })
    .await?;
    let is_mine = |person: Option<&v1::PersonRef>| person.is_some_and(|person| person.user_id == me.user_id);
    let mut own = Vec::new();
    for thread in threads {
        let (course, number) = (course.slug.clone(), thread.number);
        let messages: Vec<v1::ThreadMessage> = pages::all(session, |page_token| v1::GetThreadRequest {
            course: course.clone(),
            number,
            page_token,
            ..Default::default()
        })
        .await?;
        let asked = is_mine(thread.author.as_ref());
        let words: Vec<Value> =
            messages.iter().filter(|message| asked || is_mine(message.author.as_ref())).map(json::message).collect();
        if !words.is_empty() {
            own.push(json!({"thread": json::thread(&thread), "messages": words}));
        }
    }
    Ok(own.into())
}
