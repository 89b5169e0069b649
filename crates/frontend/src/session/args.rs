//! Command-line arguments that several subcommands share.

use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

use clap::Args;
use jiff::{Span, SpanRelativeTo};
use lectern_proto::AssignmentRequest;

/// The help heading for global options. Any option declared after the global ones needs its own heading, because clap
/// keeps using the most recent heading.
pub const GLOBAL_OPTIONS: &str = "Global options";

/// Options of every subcommand.
#[derive(Args, Clone, Debug, Default)]
#[command(next_help_heading = GLOBAL_OPTIONS)]
pub struct GlobalArgs {
    /// Print JSON for scripts.
    #[arg(long, global = true)]
    pub json: bool,
    /// Address of the server, HOST:PORT. Repeat the option or separate several with commas.
    #[arg(long = "endpoint", global = true, value_name = "HOST:PORT", value_delimiter = ',')]
    pub endpoints: Vec<String>,
    /// The saved connection to use.
    #[arg(long, global = true, value_name = "NAME")]
    pub profile: Option<String>,
    /// A file with the token to use.
    #[arg(long, global = true, value_name = "FILE")]
    pub token_file: Option<PathBuf>,
    /// The cluster's CA certificate file (ca.pem), if the cluster's address has no fingerprint.
    #[arg(long, global = true, value_name = "FILE")]
    pub ca: Option<PathBuf>,
    /// Paths to an operator's certificate and key. Set by the operator programs.
    #[arg(skip)]
    pub certificate: Option<(PathBuf, PathBuf)>,
    /// The key file and the name of an operator who has no certificate. The programs for operators set this field.
    #[arg(skip)]
    pub operator_key: Option<(PathBuf, String)>,
    /// Whether the command saves the profile. If so, the profile doesn't have to exist yet. See
    /// `SharedCommand::saves_profile`.
    #[arg(skip)]
    pub saves_profile: bool,
    /// Whether the program also works with a server of an older format. The monitor must, because it runs upgrades.
    #[arg(skip)]
    pub accepts_older_server: bool,
    /// How long to keep trying when the server doesn't answer, such as 10s or 2m. Also applies to uploads and
    /// downloads.
    #[arg(long, global = true, value_name = "TIME", value_parser = duration)]
    pub timeout: Option<Duration>,
}

/// Options for where to save files.
#[derive(Args, Clone, Debug, Default)]
pub struct SaveDirArg {
    /// The folder to save into.
    #[arg(long, default_value = ".")]
    pub dir: PathBuf,
    /// The option to replace existing files.
    #[command(flatten)]
    pub force: ForceArg,
}

/// The option to replace an existing file.
#[derive(Args, Clone, Copy, Debug, Default)]
pub struct ForceArg {
    /// Replace an existing file that has different content.
    #[arg(long)]
    pub force: bool,
}

/// Options that select which pages of a document to print.
#[derive(Args, Clone, Copy, Debug)]
pub struct PagesArg {
    /// The first page to print.
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..))]
    pub page: u32,
    /// How many pages to print, at most 100.
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=100))]
    pub pages: u32,
}

/// Parses a duration such as `500ms`, `10s`, `2m`, `1h` or `7d`. A bare number means seconds.
pub fn duration(text: &str) -> Result<Duration, String> {
    if let Ok(seconds) = text.parse() {
        return Ok(Duration::from_secs(seconds));
    }

    let length = text.parse().and_then(|span: Span| span.to_duration(SpanRelativeTo::days_are_24_hours()));
    length.and_then(Duration::try_from).map_err(|_| format!("`{text}` is not a duration; write 500ms, 10s, 2m or 1h"))
}

/// A course argument, given as a slug such as `cs101`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CourseArg(String);

impl CourseArg {
    /// Creates a course argument from a slug or an id.
    pub fn new(slug: &str) -> Self {
        Self(slug.to_owned())
    }
}

impl FromStr for CourseArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text.is_empty() || text.contains('/') {
            return Err(format!("`{text}` is not a course; write its short name, such as cs101"));
        }
        Ok(Self(text.to_owned()))
    }
}

impl std::ops::Deref for CourseArg {
    type Target = str;

    fn deref(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for CourseArg {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// A reference to an assignment by course slug and assignment slug, such as `cs101/hw3`. Also used for materials, such
/// as `cs101/notes`.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct AssignmentRef {
    /// The course's slug.
    pub course: String,
    /// The assignment's slug.
    pub assignment: String,
}

impl AssignmentRef {
    /// Creates a reference from a course slug and an assignment slug.
    pub fn new(course: &str, assignment: &str) -> Self {
        Self { course: course.to_owned(), assignment: assignment.to_owned() }
    }

    /// Returns a request about this assignment. Its other fields have their defaults.
    pub fn request<R: AssignmentRequest>(&self) -> R {
        R::on(self.course.clone(), self.assignment.clone())
    }
}

impl FromStr for AssignmentRef {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text.split_once('/') {
            Some((course, slug)) if !course.is_empty() && !slug.is_empty() && !slug.contains('/') => {
                Ok(Self { course: course.to_owned(), assignment: slug.to_owned() })
            }
            _ => Err(format!("`{text}` is not of the form COURSE/NAME, such as cs101/hw3")),
        }
    }
}

impl fmt::Display for AssignmentRef {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.course, self.assignment)
    }
}

/// A reference to a thread by course slug and thread number, such as `cs101/12`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NumberedArg {
    /// The course's slug.
    pub course: String,
    /// The thread's number within the course.
    pub number: u64,
}

impl FromStr for NumberedArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let problem = || format!("`{text}` is not of the form COURSE/NUMBER, such as cs101/12");
        let (course, number) = text.split_once('/').ok_or_else(problem)?;
        let number = number.parse().map_err(|_| problem())?;
        if course.is_empty() { Err(problem()) } else { Ok(Self { course: course.to_owned(), number }) }
    }
}

impl fmt::Display for NumberedArg {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.course, self.number)
    }
}

/// An argument that names either a whole course (`cs101`) or one assignment (`cs101/hw3`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScopeArg {
    /// The course's slug.
    pub course: String,
    /// The assignment's slug; empty for the whole course.
    pub assignment: String,
}

impl FromStr for ScopeArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text.contains('/') {
            let reference: AssignmentRef = text.parse()?;
            return Ok(Self { course: reference.course, assignment: reference.assignment });
        }
        let course: CourseArg = text.parse()?;
        Ok(Self { course: course.0, assignment: String::new() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_slug_references() {
        let hw: AssignmentRef = "cs101/hw3".parse().unwrap();
        assert_eq!((hw.course.as_str(), hw.assignment.as_str()), ("cs101", "hw3"));
        let thread: NumberedArg = "cs101/12".parse().unwrap();
        assert_eq!(thread.number, 12);
        let scope: ScopeArg = "cs101".parse().unwrap();
        assert_eq!(scope.assignment, "");
        for wrong in ["", "cs101", "/hw3", "cs101/", "a/b/c"] {
            assert!(wrong.parse::<AssignmentRef>().is_err(), "{wrong}");
        }
        assert!("cs101/x".parse::<NumberedArg>().is_err());
    }

    #[test]
    fn parses_durations_with_units() {
        assert_eq!(duration("500ms"), Ok(Duration::from_millis(500)));
        assert_eq!(duration("2m"), Ok(Duration::from_mins(2)));
        assert_eq!(duration("7"), Ok(Duration::from_secs(7)));
        assert_eq!(duration("2h"), Ok(Duration::from_hours(2)));
        assert_eq!(duration("1d"), Ok(Duration::from_hours(24)));
        assert!(duration("999999999999999999d").is_err());
        assert!(duration("soon").is_err());
    }
}
