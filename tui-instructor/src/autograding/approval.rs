//! Runs the `checker` subcommands with which administrators read and approve tests.

use std::io::Cursor;
use std::path::Path;

use lectern_frontend::bundle::preparation;
use lectern_frontend::bundle::preparation::Entry;
use lectern_frontend::features::coursework::transfer;
use lectern_frontend::features::json;
use lectern_frontend::files::safe_filename::LocalNames;
use lectern_frontend::files::zip_file;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Error, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1;
use serde_json::{Value, json};

use super::{get, request};

/// The maximum number of files that `test review` lists by name, besides those whose content it prints.
const MAX_LISTED: usize = 30;

/// Lists the tests that await an administrator's approval, and the trusted courses, whose tests need no approval.
pub async fn list(session: &Session) -> Result<()> {
    let found = session.call(v1::ListApprovalsRequest {}).await?;
    let name = |it: &v1::Checker| format!("{}/{}", it.course_slug, it.assignment_slug);
    let image = |it: &v1::Checker| it.settings.clone().unwrap_or_default().image;
    let to_json = |it: &v1::Checker| {
        json!({
            "assignment": name(it), "version": it.version, "image": image(it),
            "set_at": json::time(Some(it.set_at_ms)), "set_by": json::person(it.set_by.as_ref()),
        })
    };
    let waiting: Vec<Value> = found.waiting.iter().map(to_json).collect();
    session.show(json!({"waiting": waiting, "trusted_courses": found.trusted_courses}), || {
        let rows = found.waiting.iter().map(|it| {
            let by = it.set_by.clone().unwrap_or_default().username;
            vec![name(it), it.version.to_string(), text::time(it.set_at_ms), by, image(it)]
        });
        let mut lines = vec![text::table(
            &["assignment", "version", "set", "by", "image"],
            rows,
            "No tests are waiting for approval.",
        )];
        lines.extend(found.waiting.first().map(|it| format!("To read them: test review {}", name(it))));
        if !found.trusted_courses.is_empty() {
            lines.push(format!("Trusted courses: {}", found.trusted_courses.join(", ")));
        }
        lines.join("\n")
    })
}

/// Reads an assignment's tests. Fails if it has none.
pub(super) async fn current(target: &AssignmentRef, session: &Session) -> Result<v1::Checker> {
    get(target, session).await?.checker.ok_or_else(|| Error::usage(format!("{target} has no tests")))
}

/// Runs `test review`. Shows the container image and the test files, which get network access once they are
/// approved. If `save` is given, also saves the files in that folder.
pub async fn review(target: &AssignmentRef, save: Option<&Path>, session: &Session) -> Result<()> {
    let checker = current(target, session).await?;
    let settings = checker.settings.clone().unwrap_or_default();
    let mut entries = Vec::new();
    let mut names = LocalNames::default();
    for file in checker.files.iter().chain(&checker.samples) {
        let bytes = transfer::download_bytes(file, session).await?;
        if let Some(folder) = save {
            let path = folder.join(names.choose(&file.name));
            let written = std::fs::create_dir_all(path.parent().unwrap_or(folder))
                .and_then(|()| std::fs::File::create_new(&path))
                .and_then(|mut saved| std::io::Write::write_all(&mut saved, &bytes));
            written.map_err(|error| Error::io(&path, error))?;
        }
        if zip_file::is_zip(&file.name) {
            let inside = preparation::entries(Cursor::new(bytes))?.into_iter();
            entries.extend(inside.map(|entry| Entry { name: format!("{}/{}", file.name, entry.name), ..entry }));
        } else {
            let text = String::from_utf8_lossy(&bytes).into_owned();
            entries.push(Entry { name: file.name.clone(), size: bytes.len() as u64, text });
        }
    }
    let to_json =
        |it: &Entry| json!({"name": it.name, "size": it.size, "text": it.is_for_review().then_some(&it.text)});
    let value = json!({
        "assignment": target.to_string(), "version": checker.version, "image": settings.image,
        "approved": settings.setup_approved, "files": entries.iter().map(to_json).collect::<Vec<_>>(),
    });
    session.show(value, || {
        let image = if settings.image.is_empty() { "the runner's default" } else { &settings.image };
        let mut lines = vec![format!("{target}, version {}\nImage: {}", checker.version, text::clean(image))];
        let (shown, others): (Vec<&Entry>, Vec<&Entry>) = entries.iter().partition(|entry| entry.is_for_review());
        for entry in shown {
            lines.push(format!("\n{}:", text::clean(&entry.name)));
            lines.extend(entry.text.lines().map(|line| format!("    {}", text::clean(line))));
        }
        lines.push(format!("\n{}; --save DIR gets them all:", text::count(others.len(), "other file", "other files")));
        lines.extend(others.iter().take(MAX_LISTED).map(|it| format!("    {}  {}", text::clean(&it.name), text::size(it.size))));
        lines.push(
            "\nWith approval, each runner fetches the image and runs setup.sh with network\naccess. So do tests that \
             use a package manager, on the instructor's code. They\ncan run any file above. Students' code stays offline."
                .into(),
        );
        lines.push(if settings.setup_approved {
            "These tests are approved.".into()
        } else {
            format!("To approve: test approve {target} {}", checker.version)
        });
        lines.join("\n")
    })
}

/// Approves a version of the tests. The server refuses if it is not the newest.
pub async fn approve(target: &AssignmentRef, version: u32, reason: String, session: &Session) -> Result<()> {
    let current = current(target, session).await?;
    let settings = current.settings.unwrap_or_default();
    // If there are public tests, always send the approval. They may have changed since the checker was approved, in
    // which case they need to be approved again.
    let has_public = current.files.iter().any(|file| file.name == lectern_proto::PUBLIC_TESTS);
    if settings.setup_approved && current.version == version && !has_public {
        return Ok(());
    }
    let settings = v1::CheckerSettings { setup_approved: true, ..settings };
    session.call(request(target, Some(settings), version, reason)).await.map(drop)
}

/// Sets whether a course is trusted. All tests of a trusted course are approved automatically.
pub async fn trust(course: String, trusted: bool, reason: String, session: &Session) -> Result<()> {
    session.call(v1::TrustCheckersRequest { course: course.clone(), trusted, reason }).await?;
    session.show(json!({"course": course, "trusted": trusted}), || {
        if trusted {
            format!(
                "All tests of {course} are approved, now and later. Its instructors can run any\nimage and program with \
                 the runners' network access. Students' code stays offline.\nTo end this: test trust {course} --revoke"
            )
        } else {
            format!("New tests of {course} need approval again. Approved tests stay approved.")
        }
    })
}
