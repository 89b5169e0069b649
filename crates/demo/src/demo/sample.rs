//! The sample course. It is embedded, so that an installed demo needs no checkout.

use include_dir::{Dir, include_dir};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use tempfile::TempDir;

use crate::error::{At as _, Result};

static FILES: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/../../data/sample-course");

pub const COURSE: &str = "cs101";
pub const INSTRUCTOR: &str = "marguerite.lindqvistosei";
pub const TA: &str = "kwabena.tauschwald";
pub const STUDENT: &str = "zoe.adelwart";
/// Marks an empty cell in the tables.
pub const NONE: &str = "-";

/// A temporary copy of the sample course, for the programs to read.
pub struct Sample(TempDir);

impl Sample {
    pub fn unpack() -> Result<Self> {
        let dir = tempfile::tempdir().at(std::env::temp_dir())?;
        FILES.extract(dir.path()).at(dir.path())?;
        Ok(Self(dir))
    }

    pub fn path(&self, name: &str) -> String {
        self.0.path().join(name).display().to_string()
    }
}

/// A row of `term/class.tsv`. The work is named by its folder in `term/work`.
#[derive(Deserialize)]
pub struct Classmate {
    pub username: String,
    pub hello: String,
    #[serde(rename = "hw1 (minutes+change, for each attempt)")]
    pub hw1: String,
    pub hw2: String,
    #[serde(rename = "answers to quiz1")]
    pub answers: String,
    #[serde(rename = "days since hello")]
    pub hello_days_ago: u64,
    #[serde(rename = "days since hw1")]
    pub hw1_days_ago: u64,
}

/// A row of `term/threads.tsv`.
#[derive(Deserialize)]
pub struct Thread {
    pub username: String,
    pub assignment: String,
    pub option: String,
    pub title: String,
    pub question: String,
    pub reply: String,
}

/// A row of `term/queue.tsv`.
#[derive(Deserialize)]
pub struct Visitor {
    pub username: String,
    pub seat: String,
    pub test: String,
    pub question: String,
}

pub fn visitors() -> Vec<Visitor> {
    table("term/queue.tsv")
}

pub fn classmates() -> Vec<Classmate> {
    table("term/class.tsv")
}

pub fn threads() -> Vec<Thread> {
    table("term/threads.tsv")
}

/// Returns the text of one of the course's files.
pub fn text(name: &str) -> &'static str {
    FILES.get_file(name).and_then(|file| file.contents_utf8()).expect("the sample course has this text file")
}

fn table<T: DeserializeOwned>(name: &str) -> Vec<T> {
    let reader = csv::ReaderBuilder::new().delimiter(b'\t').quoting(false).from_reader(text(name).as_bytes());
    reader.into_deserialize().map(|row| row.expect("the sample course's tables are valid")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_match_the_course() {
        let course: toml::Table = text("course.toml").parse().unwrap();
        let names = [&course["slug"], &course["people"]["instructor"], &course["people"]["demo_student"]];
        assert_eq!(names.map(|name| name.as_str().unwrap()), [COURSE, INSTRUCTOR, STUDENT]);
        assert_eq!((classmates().len(), threads().len()), (29, 29));
    }
}
