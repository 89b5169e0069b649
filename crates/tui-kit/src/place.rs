//! Named destinations, such as courses, pages and people, that the user can jump to from any screen.

/// The kind of a course. If the user has only one, the menu doesn't ask for it.
pub const COURSE: &str = "course";
/// The kind of an assignment.
pub const ASSIGNMENT: &str = "assignment";
/// The kind or tag of every member of a course. Its id is the user's.
pub const PERSON: &str = "person";
/// The kind of an active student.
pub const STUDENT: &str = "student";
/// The kind of the program's own screens.
pub const SCREEN: &str = "screen";
/// The kind of a course's tab.
pub const TAB: &str = "tab";
/// The kind of a thread. The menu lists threads last, so that a title that a student wrote never displaces an action.
pub const THREAD: &str = "thread";
/// The kind of a course's materials in the student app.
pub const PAGE: &str = "page";

/// A destination listed in the menu.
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
    /// A word or two that the menu shows instead of the kind when it asks for a place, such as `published`.
    pub state: &'static str,
    /// Extra search terms that match this place. They are never shown.
    pub keywords: String,
    /// More kinds that the place counts as when the menu asks for one, such as `quiz`.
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

    /// Sets the state that the menu shows when it asks for a place.
    #[must_use]
    pub fn with_state(self, state: &'static str) -> Self {
        Self { state, ..self }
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
