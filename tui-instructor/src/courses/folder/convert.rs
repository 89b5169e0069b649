//! Runs `course convert`, which writes a course folder from a Canvas export. It needs no server.

use std::fmt::Write as _;
use std::fs::{self, File};
use std::io::BufReader;
use std::path::Path;

use lectern_course::canvas::{self, Conversion, Note};
use lectern_course::{Course, Problem, folder};
use lectern_frontend::session::{Error, Result, Session};
use lectern_frontend::text;
use serde_json::json;

use super::args::ConvertCourseArgs;
use crate::ui::course_fields::{check_slug, default_zone};
use crate::ui::dates;

/// The report file in the new course folder. It lists everything that the conversion left out or changed.
const REPORT: &str = "CONVERSION.md";
/// The maximum number of lines printed under each of the headings "Left out" and "Changed".
const MAX_LINES: usize = 12;

pub fn run(args: &ConvertCourseArgs, session: &Session) -> Result<()> {
    let ConvertCourseArgs { file, dir, slug, time_zone } = args;
    if let Some(slug) = slug {
        check_slug(slug).map_err(|rule| Error::usage(format!("{slug} is not a short name. {rule}")))?;
    }
    let chosen_zone = time_zone.as_deref().map(dates::zone).transpose()?;
    let existed = require_empty(dir)?;
    if file.is_dir() {
        return Err(Error::usage(format!("{} is a folder; name the .imscc file", file.display())));
    }
    let failed = |problem: Problem| match problem {
        Problem::Bad { place, message } if place == "the file" => {
            Error::local_file(format!("{}: {message}", file.display()))
        }
        problem => Error::local_file(format!("{}: {problem}", file.display())),
    };
    let reader = BufReader::new(File::open(file).map_err(|error| Error::io(file, error))?);
    let Conversion { mut course, notes, mut contents } = canvas::convert(reader).map_err(failed)?;
    let about = &mut course.about;
    if let Some(slug) = slug {
        about.slug.clone_from(slug);
    }
    let is_zone_guessed = chosen_zone.is_none() && about.time_zone.is_empty();
    if let Some(zone) = chosen_zone {
        zone.iana_name().unwrap_or("UTC").clone_into(&mut about.time_zone);
    } else if is_zone_guessed {
        about.time_zone = default_zone();
    }
    let files = folder::write(&course).map_err(failed)?;
    let report = dir.join(REPORT);
    let saved = folder::save(dir, &files, |stored| contents.read(stored))
        .map_err(|problem| Error::local_file(format!("{} was not written: {problem}", dir.display())))
        .and_then(|()| fs::write(&report, report_text(&notes)).map_err(|error| Error::io(&report, error)))
        .and_then(|()| super::write_git_attributes(dir));
    if saved.is_err() && !existed {
        // Remove the partly written folder, so that nobody applies half a course by mistake. Ignore a failed cleanup,
        // so that the original error is reported.
        let _ = fs::remove_dir_all(dir);
    }
    saved?;

    let list = |is_left_out: bool| {
        let of_kind = notes.iter().filter(move |note| note.is_left_out == is_left_out);
        of_kind.map(|note| json!({"subject": note.subject, "message": note.message})).collect::<Vec<_>>()
    };
    let mut value = json!({
        "dir": dir.display().to_string(), "course": course.about.slug, "time_zone": course.about.time_zone,
        "left_out": list(true), "changed": list(false),
    });
    for (count, _, plural) in counts(&course) {
        value[plural] = count.into();
    }
    session.show(value, || summary(&course, &notes, dir, is_zone_guessed))
}

/// Fails if `dir` contains anything other than `.git`. Otherwise, returns whether `dir` exists.
fn require_empty(dir: &Path) -> Result<bool> {
    match fs::read_dir(dir) {
        Ok(mut entries) => {
            if entries.all(|entry| entry.is_ok_and(|entry| entry.file_name() == ".git")) {
                return Ok(true);
            }
            Err(Error::local_file(format!("{} is not empty; name a new folder", dir.display())))
        }
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(false),
        Err(error) => Err(Error::io(dir, error)),
    }
}

fn counts(course: &Course) -> [(usize, &'static str, &'static str); 8] {
    let is_page = |name: &str| Path::new(name).extension().is_some_and(|extension| extension == "md");
    let pages = course.materials.iter().filter(|material| is_page(&material.file.name)).count();
    [
        (course.modules.len(), "module", "modules"),
        (pages, "page", "pages"),
        (course.materials.len() - pages, "file", "files"),
        (course.assignments.len() - course.quizzes.len(), "assignment", "assignments"),
        (course.quizzes.len(), "quiz", "quizzes"),
        (course.items.len(), "question", "questions"),
        (course.rubrics.len(), "rubric", "rubrics"),
        (course.groups.len(), "group", "groups"),
    ]
}

/// Groups the conversion notes by message, in order of appearance. `is_left_out` selects either the notes about omitted
/// content or those about changed content.
fn by_message(notes: &[Note], is_left_out: bool) -> Vec<(&str, Vec<&str>)> {
    let (mut groups, mut positions) = (Vec::<(&str, Vec<&str>)>::new(), std::collections::HashMap::new());
    for note in notes.iter().filter(|note| note.is_left_out == is_left_out) {
        let position = *positions.entry(&note.message).or_insert(groups.len());
        if position == groups.len() {
            groups.push((note.message.as_str(), Vec::new()));
        }
        groups[position].1.push(note.subject.as_str());
    }
    groups
}

fn summary(course: &Course, notes: &[Note], dir: &Path, is_zone_guessed: bool) -> String {
    let counts = counts(course).into_iter().filter(|(count, ..)| *count > 0);
    let counts: Vec<String> = counts.map(|(count, one, many)| text::count(count, one, many)).collect();
    let counts = if counts.is_empty() { "no content".into() } else { counts.join(", ") };
    let (about, dir) = (&course.about, dir.display());
    let mut out = format!("Converted {} to {dir}: {counts}.\n", about.title);
    let _ = write!(out, "Its short name is {}, and its dates are in {}.", about.slug, about.time_zone);
    if is_zone_guessed {
        out += "\nThe export names no time zone. If the course had another one, convert it again with --time-zone.";
    }
    for (is_left_out, heading) in [(true, "Left out"), (false, "Changed")] {
        let groups = by_message(notes, is_left_out);
        if !groups.is_empty() {
            let _ = write!(out, "\n\n{heading}:");
        }
        for (message, subjects) in groups.iter().take(MAX_LINES) {
            let more = if subjects.len() > 1 { format!(" and {} more", subjects.len() - 1) } else { String::new() };
            let _ = write!(out, "\n  {}{more}: {message}", subjects[0]);
        }
        if groups.len() > MAX_LINES {
            let rest: usize = groups[MAX_LINES..].iter().map(|(_, subjects)| subjects.len()).sum();
            let _ = write!(out, "\n  and {rest} more");
        }
    }
    out += "\n\n";
    if !notes.is_empty() {
        let _ = writeln!(out, "The full list is in {}.", Path::new(&dir.to_string()).join(REPORT).display());
    }
    out + &format!("To create the course: course apply {dir}")
}

fn report_text(notes: &[Note]) -> String {
    let mut out = String::from(
        "# Differences from Canvas\n\nStudents don't see this file. Delete it when you have read it.\n\n\
         An export has no people, submissions, grades or discussion posts.\n\
         To show a hidden module or material, remove its release date, \"never\".\n",
    );
    for (is_left_out, heading) in [(true, "Left out"), (false, "Changed")] {
        let _ = write!(out, "\n## {heading}\n\n");
        let groups = by_message(notes, is_left_out);
        if groups.is_empty() {
            out += "Nothing.\n";
        }
        for (message, subjects) in groups {
            let _ = match *subjects {
                [subject] => writeln!(out, "- {subject}: {message}"),
                _ => writeln!(out, "- {message}:\n  - {}", subjects.join("\n  - ")),
            };
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn conversion_report_is_complete_while_summary_is_truncated() {
        let note = |index: usize| Note {
            is_left_out: true,
            subject: format!("page-{index}"),
            message: format!("reason {}", index / 2),
        };
        let notes: Vec<Note> = (0..40).map(note).collect();
        let report = report_text(&notes);
        assert!(notes.iter().all(|note| report.contains(&format!("- {}\n", note.subject))), "{report}");
        let summary = summary(&Course::default(), &notes, Path::new("cs"), false);
        assert!(summary.contains("page-0 and 1 more: reason 0\n") && summary.contains("\n  and 16 more"), "{summary}");
    }

    #[test]
    fn non_empty_output_folder_is_refused() {
        let dir = tempfile::tempdir().unwrap();
        assert!(!require_empty(&dir.path().join("new")).unwrap());
        fs::create_dir(dir.path().join(".git")).unwrap();
        assert!(require_empty(dir.path()).unwrap());
        fs::write(dir.path().join("course.toml"), "").unwrap();
        assert!(require_empty(dir.path()).is_err());
    }
}
