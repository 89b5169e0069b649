//! The `course import` subcommand, which creates a course from an archive. The whole archive is validated before
//! anything is created.

use std::fs::File;
use std::io::BufReader;

use lectern_archive::Archive;
use lectern_cli::{Error, Result, Session};
use serde_json::json;

use super::diff::describe_contents;
use super::files::Files;
use super::make::{self, CreateOptions};
use crate::cli::ImportCourseArgs;

pub async fn run(args: &ImportCourseArgs, session: &Session) -> Result<()> {
    let file = File::open(&args.file).map_err(|error| Error::io(&args.file, error))?;
    let archive = Archive::open(BufReader::new(file), |_, _| {})
        .map_err(|problem| Error::local_file(format!("{}, {problem}; nothing was created", args.file.display())))?;
    let mut course = archive.course().clone();
    if let Some(term) = &args.term {
        course.about.term.clone_from(term);
    }
    let records: Vec<String> = archive.records().iter().cloned().collect();
    // People and their work are never imported. People are added through the roster, and submit their own work.
    let left_out = match records.join(", ") {
        records if records.is_empty() => String::new(),
        records => format!("\nImports leave out {records}, which the file also contains."),
    };
    if args.check {
        let (file, about, contents) = (args.file.display(), &course.about, describe_contents(&course));
        return session.show(json!({"course": about.slug, "holds": contents, "keeps": records}), || {
            format!("{file} is valid: {}, {}.\nIt contains {}.{left_out}", about.slug, about.title, contents.join(", "))
        });
    }
    let slug = args.slug.as_deref().unwrap_or(&course.about.slug);
    let seed = archive.digest();
    let mut files = Files::Archive(Box::new(archive));
    let made = super::with_terminal_listener(session, async |listener| {
        let instructor = args.instructor.as_str();
        let how = CreateOptions { slug, instructor, add: args.add, seed: &seed, listener };
        let existing = make::create_course(&how, session, &course).await?;
        make::create_contents(&how, existing, &course, &mut files, session).await
    })
    .await?;
    session.show(json!({"course": slug, "made": made, "left_out": records}), || {
        let made = if made.is_empty() {
            "nothing to import, it has everything already".into()
        } else {
            format!("created {}", made.join(", "))
        };
        format!("{slug}: {made}. To show it to students: course publish {slug}{left_out}")
    })
}
