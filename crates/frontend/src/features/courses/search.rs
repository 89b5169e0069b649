//! The `search` subcommand: full-text search of everything that the user may see.

use clap::{Args, ValueEnum};
use lectern_proto::v1;
use serde_json::{Value, json};

use crate::features::json;
use crate::session::args::CourseArg;
use crate::session::{Result, Session};
use crate::text;

/// The search terms and filters.
#[derive(Args, Clone, Debug)]
pub struct SearchArgs {
    /// The words to search for. All must match, and the last one may be incomplete.
    #[arg(required = true)]
    pub words: Vec<String>,
    /// Only search this course, such as `cs101`.
    #[arg(long)]
    pub course: Option<CourseArg>,
    /// Only search this kind of content. Can be repeated.
    #[arg(long, value_enum)]
    pub kind: Vec<KindArg>,
    /// The maximum number of results.
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u32).range(1..=60))]
    pub limit: u32,
}

/// A kind of content to search.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum KindArg {
    /// Lecture notes, readings and other files, page by page.
    Material,
    /// Assignments.
    Assignment,
    /// Questions and their answers.
    Thread,
    /// Announcements.
    Announcement,
}

impl From<KindArg> for v1::SearchKind {
    fn from(kind: KindArg) -> Self {
        match kind {
            KindArg::Material => Self::Material,
            KindArg::Assignment => Self::Assignment,
            KindArg::Thread => Self::Thread,
            KindArg::Announcement => Self::Announcement,
        }
    }
}

/// Runs a search and prints the results, best match first.
pub async fn run(args: SearchArgs, session: &Session) -> Result<()> {
    let request = v1::SearchRequest {
        query: args.words.join(" "),
        course: args.course.as_ref().map_or_default(ToString::to_string),
        kinds: args.kind.into_iter().map(|kind| v1::SearchKind::from(kind).into()).collect(),
        limit: args.limit,
    };
    let found = session.call(request).await?;
    let mut value = json::list("hits", found.hits.iter().map(hit_json).collect());
    value["incomplete"] = found.incomplete.into();
    session.show(value, || {
        let mut blocks: Vec<String> = found.hits.iter().map(describe).collect();
        if blocks.is_empty() {
            blocks.push("No results.".into());
        }
        if found.incomplete {
            blocks.push("The server is still indexing its courses. Search again in a moment for more.".into());
        }
        blocks.join("\n\n")
    })
}

/// Returns a result's location in the form that other subcommands use, such as `cs101/notes page 12` or `cs101/7`.
pub fn location(hit: &v1::SearchHit) -> String {
    let course = &hit.course_slug;
    match hit.kind() {
        v1::SearchKind::Material if hit.page > 0 => format!("{course}/{} page {}", hit.slug, hit.page),
        v1::SearchKind::Material | v1::SearchKind::Assignment => format!("{course}/{}", hit.slug),
        v1::SearchKind::Thread => format!("{course}/{}", hit.thread_number),
        v1::SearchKind::Announcement | v1::SearchKind::Unspecified => course.clone(),
    }
}

/// Returns the name of a result's kind, such as `material` or `thread`.
pub fn kind(hit: &v1::SearchHit) -> String {
    json::enum_name(hit.kind().as_str_name(), "SEARCH_KIND")
}

fn describe(hit: &v1::SearchHit) -> String {
    let head = format!("{} ({} {})", text::clean(&hit.title), kind(hit), location(hit));
    let excerpt: String = hit.excerpt.iter().map(|part| part.text.as_str()).collect();
    if excerpt.is_empty() { head } else { format!("{head}\n  … {} …", text::clean(&excerpt)) }
}

fn hit_json(hit: &v1::SearchHit) -> Value {
    json!({
        "kind": kind(hit), "course": hit.course_slug, "title": hit.title, "id": json::string_or_null(&hit.id),
        "slug": json::string_or_null(&hit.slug), "thread": (hit.thread_number > 0).then_some(hit.thread_number),
        "page": (hit.page > 0).then_some(hit.page),
        "excerpt": hit.excerpt.iter().map(|part| json!({"text": part.text, "found": part.found})).collect::<Vec<_>>(),
    })
}

/// The hits of a search, best first.
pub type Search = v1::SearchRequest;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn location_is_in_form_that_subcommands_accept() {
        let hit = |kind: v1::SearchKind| v1::SearchHit {
            kind: kind.into(),
            course_slug: "cs101".into(),
            slug: "notes".into(),
            thread_number: 7,
            page: 12,
            ..v1::SearchHit::default()
        };
        assert_eq!(location(&hit(v1::SearchKind::Material)), "cs101/notes page 12");
        assert_eq!(location(&hit(v1::SearchKind::Thread)), "cs101/7");
        assert_eq!(location(&hit(v1::SearchKind::Assignment)), "cs101/notes");
    }
}
