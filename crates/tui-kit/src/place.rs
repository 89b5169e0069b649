//! Named destinations, such as courses, pages and people, that the user can jump to from any screen.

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

    /// Sets extra search terms that match this place.
    #[must_use]
    pub fn with_keywords(self, keywords: impl Into<String>) -> Self {
        Self { keywords: keywords.into(), ..self }
    }
}
