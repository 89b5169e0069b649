//! "What students get": the files of an assignment that students can read, and those that are withheld.

use lectern_frontend::features::courses::course;
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::files::zip_file::is_zip;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};
use lectern_frontend::session::{Query, Result, Session};
use lectern_frontend::text;
use lectern_proto::PUBLIC_TESTS;
use lectern_proto::v1::{self, EventKind};
use serde_json::{Value, json};

use super::attachments::covers;
use crate::autograding::{self, bundles, trial};
use crate::gate::section_dates;
use crate::ui::detail::DetailScreen;

const TITLE: &str = "What students get";

/// Reads what students get of an assignment.
#[derive(Clone, Debug, PartialEq)]
pub struct StudentFiles(pub AssignmentRef);

/// An assignment's files, by who can read them.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Listing {
    /// What must happen before students can read anything, if they can't yet.
    waits_for: Option<String>,
    /// The files that students get, each with what it is.
    given: Vec<(String, String)>,
    /// The other files, each with the reason.
    withheld: Vec<(String, String)>,
    /// How to release starter code that is held back.
    remedy: Option<String>,
}

impl Query for StudentFiles {
    type Output = Listing;
    const EVENTS: &[EventKind] = &[EventKind::Assignment, EventKind::Course];

    fn course(&self) -> Option<&str> {
        Some(&self.0.course)
    }

    async fn run(&self, session: &Session) -> Result<Listing> {
        let found = assignment::get(&self.0, session).await?;
        let checker = autograding::get(&self.0, session).await?.checker.unwrap_or_default();
        let notes = found.attachment_notes.clone().unwrap_or_default();

        let mut listing = Listing { waits_for: waits_for(&found, session).await?, ..Listing::default() };
        if found.settings.as_ref().is_some_and(|settings| !settings.description.trim().is_empty()) {
            listing.given.push(("the instructions".into(), "text".into()));
        }

        let origin =
            |name: &str| if notes.handouts.iter().any(|it| covers(it, name)) { "attached" } else { "starter code" };
        let mut given: Vec<(String, String)> =
            found.attachments.iter().map(|it| (it.name.clone(), origin(&it.name).into())).collect();
        let mut digests: Vec<String> = found.attachments.iter().map(|file| text::hex(&file.digest)).collect();
        let mut tests = Vec::new();
        for file in &checker.files {
            let inside = if is_zip(&file.name) {
                bundles::list(file, session).await?
            } else {
                vec![lectern_course::StoredFile::new(file)]
            };
            if file.name == PUBLIC_TESTS {
                digests.extend(inside.iter().map(|it| it.digest.clone()));
                given.extend(inside.into_iter().map(|it| (it.name, "public tests".to_owned())));
            } else {
                tests.extend(inside);
            }
        }

        if found.starter_held {
            listing.remedy = Some(trial::held_remedy(&self.0));
            listing
                .withheld
                .extend(given.into_iter().map(|(name, _)| (name, "the starter code passes every test".into())));
        } else {
            listing.given.extend(given);
        }

        tests.retain(|file| !digests.contains(&file.digest) && notes.withheld.iter().all(|it| it.name != file.name));
        listing.withheld.extend(notes.withheld.into_iter().map(|file| (file.name, file.reason)));
        listing.withheld.extend(tests.into_iter().map(|file| (file.name, "only the autograder gets it".into())));
        listing.withheld.extend(checker.samples.map(|_| ("the solution".into(), "only runners get it".into())));
        Ok(listing)
    }
}

async fn waits_for(found: &v1::Assignment, session: &Session) -> Result<Option<String>> {
    let settings = found.settings.clone().unwrap_or_default();
    if course::get(&CourseArg::new(&found.course_slug), session).await?.state() == v1::CourseState::Unpublished {
        return Ok(Some("once the course is published".into()));
    }
    if !settings.published {
        return Ok(Some("once the assignment is published".into()));
    }

    let sections = section_dates(found, session).await?;
    let first = sections.iter().filter_map(|it| Some(it.unlock?.at_ms)).fold(settings.unlock_at_ms, Ord::min);
    if let Some(at_ms) = first.filter(|at_ms| *at_ms > text::now_ms()) {
        return Ok(Some(format!("from {}", text::time(at_ms))));
    }
    Ok((settings.time_limit_seconds > 0).then(|| "once they start their time".into()))
}

impl Listing {
    fn describe(&self) -> String {
        let when = self.waits_for.as_deref().unwrap_or("now");
        let mut paragraphs =
            vec![section(&format!("Students can read {when}:"), &self.given), section("Withheld:", &self.withheld)];
        paragraphs.extend(self.remedy.clone());
        paragraphs.join("\n\n")
    }

    fn to_json(&self) -> Value {
        let withheld = self.withheld.iter().map(|(name, reason)| json!({"name": name, "reason": reason}));
        json!({
            "waits_for": self.waits_for, "given": self.given.iter().map(|(name, _)| name).collect::<Vec<_>>(),
            "withheld": withheld.collect::<Value>(), "starter_held": self.remedy.is_some(),
        })
    }

    /// Returns the screen that shows these lists.
    pub fn screen(&self, hw: &AssignmentRef) -> DetailScreen {
        DetailScreen::new(TITLE, vec![("Of", hw.to_string())], self.describe())
    }
}

fn section(heading: &str, files: &[(String, String)]) -> String {
    if files.is_empty() {
        return format!("{heading} nothing");
    }
    let lines = files.iter().map(|(name, detail)| text::clean(&format!("- {name} ({detail})")));
    std::iter::once(heading.to_owned()).chain(lines).collect::<Vec<_>>().join("\n")
}

/// Runs `assignment files`.
pub async fn show(hw: AssignmentRef, session: &Session) -> Result<()> {
    let listing = StudentFiles(hw).run(session).await?;
    session.show(listing.to_json(), || listing.describe())
}
