//! The `course import` subcommand, which creates a course from an archive. The whole archive is validated before
//! anything is created.

use std::fs::File;
use std::io::BufReader;

use lectern_course::{Archive, Parts};
use lectern_frontend::session::{Error, Result, Session};
use serde_json::json;

use super::args::ImportCourseArgs;
use super::create::{self, CreateOptions, IfExisting};
use super::engine::Wanted;
use super::files::Files;
use super::first_day::{describe_withheld, hide_again, withheld_json};
use super::journal::Journal;
use super::live::Live;
use super::{invalid, report, screening};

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
        let contents = report::contents(&Parts::of(&course).map_err(invalid)?);
        let (file, about) = (args.file.display(), &course.about);
        return session.show(json!({"course": about.slug, "holds": contents, "keeps": records}), || {
            format!("{file} is valid: {}, {}.\nIt contains {}.{left_out}", about.slug, about.title, contents.join(", "))
        });
    }
    if let Some(slug) = &args.slug {
        course.about.slug.clone_from(slug);
    }

    let hidden = hide_again(&mut course, |part| archive.was_released_by_hand(part));
    let hidden: Vec<String> = hidden.into_iter().map(|part| part.key).collect();

    let journal = Journal::new(&course.about.slug, &archive.digest(), session);
    let mut files = Files::of_archive(archive)?;
    let withheld = Box::pin(screening::withhold(&mut course, &Live::default(), &mut files, session)).await?;
    let wanted = Wanted { course, ..Wanted::default() };
    let existing = if args.add { IfExisting::Add } else { IfExisting::Refuse };
    let options = CreateOptions { instructor: &args.instructor, existing, journal };
    let outcome = super::with_progress(session, async |progress| {
        let before = create::course(&options, &wanted.course, session).await?;
        create::contents(&options, before, &wanted, &mut files, progress, session).await
    })
    .await?;
    let slug = &wanted.course.about.slug;
    let value = json!({
        "course": slug, "made": outcome.made, "left_out": records, "differences": outcome.differences_json,
        "hidden": hidden, "withheld": withheld_json(&withheld),
    });
    session.show(value, || {
        let made = if outcome.made.is_empty() {
            "nothing to import".into()
        } else {
            format!("created {}", outcome.made.join(", "))
        };
        let end = format!("{slug}: {made}. To show it to students: course publish {slug}{left_out}");
        let hidden =
            (!hidden.is_empty()).then(|| format!("Released by hand last time, so hidden again: {}", hidden.join(", ")));
        let paragraphs: Vec<String> = hidden.into_iter().chain(describe_withheld(&withheld)).chain([end]).collect();
        paragraphs.join("\n\n") + &outcome.differences_text()
    })
}
