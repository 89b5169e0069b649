//! Named destinations, such as courses, pages and people, that the user can jump to from any screen, and
//! the tasks that the user can start there.

use crate::action::Action;
use crate::program::Program;
use crate::screen::Cx;

/// The kind of a thread. The finder lists threads last, so that a title that a student wrote never displaces a task.
pub const THREAD: &str = "thread";
/// The kind of a course's pages: its built-in screens in the instructor app, and its materials in the student app.
pub const PAGE: &str = "page";

/// A destination listed in the finder.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Place {
    /// The name to search for, such as `cs101/hw2`. Typing only its last segment also works.
    pub name: String,
    /// The title to display, such as the assignment's title.
    pub title: String,
    /// The kind of place in one word, such as `assignment`.
    pub kind: &'static str,
    /// An identifier for the program's own use. It is never shown.
    pub id: String,
    /// Short facts for the top of the preview, such as `10 points`.
    pub facts: Vec<String>,
    /// Extra search terms that match this place. They are never shown.
    pub keywords: String,
    /// More kinds that the place counts as when a task asks for one, such as `quiz`.
    pub tags: Vec<&'static str>,
}

impl Place {
    /// Creates a place from its name, title and kind.
    pub fn new(name: impl Into<String>, title: impl Into<String>, kind: &'static str) -> Self {
        Self { name: name.into(), title: title.into(), kind, ..Self::default() }
    }

    /// Sets the program's identifier.
    #[must_use]
    pub fn with_id(self, id: impl Into<String>) -> Self {
        Self { id: id.into(), ..self }
    }

    /// Sets the facts that the preview shows.
    #[must_use]
    pub fn with_facts(self, facts: Vec<String>) -> Self {
        Self { facts, ..self }
    }

    /// Adds a tag if `applies` is true.
    #[must_use]
    pub fn with_tag(mut self, tag: &'static str, applies: bool) -> Self {
        self.tags.extend(applies.then_some(tag));
        self
    }

    /// Returns true if `kind` is the place's kind or one of its tags.
    pub fn is(&self, kind: &str) -> bool {
        self.kind == kind || self.tags.contains(&kind)
    }

    /// Splits the name into its course and the rest.
    pub fn split(&self) -> (&str, &str) {
        self.name.split_once('/').unwrap_or((&self.name, ""))
    }

    /// Sets extra search terms that match this place.
    #[must_use]
    pub fn with_keywords(self, keywords: impl Into<String>) -> Self {
        Self { keywords: keywords.into(), ..self }
    }
}

/// The kind of place that is a course. If the user has only one, a task doesn't ask for it.
pub const COURSE: &str = "course";

/// Something that the user can do from any screen, such as posting grades.
pub struct Task<P: Program> {
    /// What the task does, such as `Post grades`.
    pub title: &'static str,
    /// Other everyday words for it.
    pub words: &'static str,
    /// The subcommand that does the same. `{}` stands for the place.
    pub command: &'static str,
    /// The kind of place that the finder asks for first, or an empty string.
    pub needs: &'static str,
    /// Opens the task's screen.
    pub open: fn(&Place, &mut Cx<'_, P>),
    /// The action to run on that screen once it has loaded.
    pub then: Option<&'static Action>,
}

impl<P: Program> Task<P> {
    /// Creates a task that opens the screen of a place of the kind `needs`.
    pub const fn new(title: &'static str, needs: &'static str, command: &'static str, words: &'static str) -> Self {
        Self { title, words, command, needs, open: P::visit, then: None }
    }

    /// Opens another screen than the place's own.
    #[must_use]
    pub const fn opens(mut self, open: fn(&Place, &mut Cx<'_, P>)) -> Self {
        self.open = open;
        self
    }

    /// Runs an action of the opened screen, as if its key was pressed.
    #[must_use]
    pub const fn then(mut self, action: &'static Action) -> Self {
        self.then = Some(action);
        self
    }

    /// Returns the command line for a place, or with a placeholder for it.
    pub fn command_line(&self, place: Option<&Place>) -> String {
        let name = match place {
            Some(place) => place.name.clone(),
            None if self.needs == COURSE => "COURSE".into(),
            None => format!("COURSE/{}", self.needs.to_uppercase()),
        };
        // Commands take a course and a student as two arguments.
        let name = if self.needs == "student" { name.replacen('/', " ", 1) } else { name };
        format!("{} {}", P::NAME, self.command.replace("{}", &name))
    }
}
