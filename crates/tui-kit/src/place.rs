//! Named destinations, such as courses and assignments, that the user can jump to from any screen.

/// A destination listed in the command palette.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    /// The name to search for, such as `cs101/hw2`. Typing only its last segment also works.
    pub name: String,
    /// The title to display, such as the assignment's title.
    pub title: String,
    /// The kind of place in one word, such as `assignment`.
    pub kind: &'static str,
}

impl Place {
    /// Creates a place from its name, title and kind.
    pub fn new(name: impl Into<String>, title: impl Into<String>, kind: &'static str) -> Self {
        Self { name: name.into(), title: title.into(), kind }
    }
}
