//! Completes the last path of a path field with Tab.
//!
//! The folder is listed while the user types, so Tab never waits. If it has nothing to complete, it goes to the next field.

use std::path::{MAIN_SEPARATOR_STR, Path, is_separator};

use lectern_base::platform::{System, shell};

use super::Form;
use super::field::{Field, Input, LineKind};
use crate::files::{self, Entry, common_prefix};
use crate::program::KitAnswer;
use crate::remote::RequestId;
use crate::screen::KitWork;
use crate::text;

/// The most names that are shown for an ambiguous path.
const MAX_NAMED: usize = 8;

/// The listing of the folder that a path field points into.
pub(super) struct Completion {
    /// The folder, as it was typed.
    folder: String,
    request: RequestId,
    entries: Option<Vec<Entry>>,
    /// The field's text after the last Tab.
    tabbed: Option<String>,
}

/// The text of a path field.
struct TypedPaths {
    earlier: Vec<String>,
    /// The last path, up to and including its last separator.
    folder: String,
    /// The rest of the last path.
    prefix: String,
}

impl Field {
    /// Returns `None` unless the user is in the middle of typing a path.
    fn typed_paths(&self) -> Option<TypedPaths> {
        let Input::Line(LineKind::Paths, line) = &self.input else { return None };
        if !self.is_dirty() || line.text().ends_with(' ') {
            return None;
        }

        let mut earlier = shell::split(System::CURRENT, line.text());
        let mut folder = earlier.pop()?;
        let prefix = folder.split_off(folder.rfind(is_separator).map_or(0, |at| at + 1));
        Some(TypedPaths { earlier, folder, prefix })
    }

    /// Returns the entries that the last path can become. A path that already names something has none.
    fn completions(&self, typed: &TypedPaths) -> Vec<&Entry> {
        let listed = self.completion.as_ref().filter(|it| it.folder == typed.folder);
        let entries = listed.and_then(|it| it.entries.as_deref()).unwrap_or_default();
        if typed.prefix.is_empty() || entries.iter().any(|entry| entry.name == typed.prefix) {
            return Vec::new();
        }
        entries.iter().filter(|entry| entry.name.starts_with(&typed.prefix)).collect()
    }

    fn is_unchanged_since_tab(&self) -> bool {
        self.completion.as_ref().is_some_and(|it| it.tabbed == Some(self.raw()))
    }

    /// Handles Tab. Returns false if the focus should move on, as it always does after a second Tab.
    pub(super) fn complete_on_tab(&mut self) -> bool {
        let is_used = !self.is_unchanged_since_tab() && self.complete_path().is_some();

        let text = self.raw();
        if let Some(completion) = &mut self.completion {
            completion.tabbed = Some(text);
        }
        is_used
    }

    /// Extends the last path as far as its completions agree. Returns `None` if it has none.
    fn complete_path(&mut self) -> Option<()> {
        let mut typed = self.typed_paths()?;
        let found = self.completions(&typed);
        let name = found.iter().map(|entry| entry.name.as_str()).reduce(common_prefix)?;
        let end = if matches!(found[..], [only] if only.is_dir) { MAIN_SEPARATOR_STR } else { "" };
        typed.earlier.push(format!("{}{name}{end}", typed.folder));

        let quoted: Vec<String> = typed.earlier.iter().map(|path| shell::quote(System::CURRENT, path)).collect();
        if let Input::Line(_, line) = &mut self.input {
            line.replace(&quoted.join(" "));
        }
        self.error = None;
        Some(())
    }

    /// Names the entries between which Tab could not decide.
    pub(super) fn completion_note(&self) -> Option<String> {
        let found = self.completions(&self.typed_paths()?);
        if found.len() < 2 || !self.is_unchanged_since_tab() {
            return None;
        }

        let names: Vec<&str> = found.iter().take(MAX_NAMED).map(|entry| entry.name.as_str()).collect();
        let others = if found.len() > MAX_NAMED { " and others" } else { "" };
        Some(text::clean(&format!("Which one? {}{others}", names.join(", "))))
    }
}

impl Form {
    /// Calls `start` if the focused field needs the listing of another folder.
    pub(crate) fn request_listing(&mut self, start: impl FnOnce(KitWork) -> RequestId) {
        let Some(field) = self.fields.get_mut(self.focused) else { return };
        let Some(TypedPaths { folder, .. }) = field.typed_paths() else {
            field.completion = None;
            return;
        };

        if field.completion.as_ref().is_none_or(|it| it.folder != folder) {
            let path = files::expand_tilde(Path::new(if folder.is_empty() { "." } else { &folder }));
            field.completion =
                Some(Completion { folder, request: start(KitWork::List(path)), entries: None, tabbed: None });
        }
    }

    /// Stores `answer` if it is a listing that a field waits for. A folder that can't be read completes nothing.
    pub(crate) fn receive_listing(&mut self, request: RequestId, answer: &KitAnswer) {
        let KitAnswer::Listed(Ok(listing)) = answer else { return };
        for field in &mut self.fields {
            let Some(completion) = field.completion.as_mut().filter(|it| it.request == request) else { continue };
            completion.entries = Some(listing.entries.clone());

            // The user pressed Tab before the listing arrived.
            if field.is_unchanged_since_tab() && !self.busy {
                field.complete_path();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::action::NEXT_FIELD;
    use crate::files::Listing;
    use crate::widgets::Part as _;

    fn typing(typed: &str) -> Form {
        let mut form = Form::new([Field::paths("file", "File"), Field::text("title", "Title")]);
        form.paste(typed);
        form.request_listing(|_| RequestId(1));
        form
    }

    fn list_folder(form: &mut Form) {
        let entry = |name: &str| Entry { name: name.into(), path: name.into(), is_dir: !name.contains('.'), size: 0 };
        let entries = ["src", "lab1.md", "lab2.md", "my notes.md"].map(entry).into();
        form.receive_listing(RequestId(1), &KitAnswer::Listed(Ok(Listing { entries, ..Listing::default() })));
    }

    #[test]
    fn tab_completes_a_path_or_moves_on() {
        for (typed, completed, focused) in [
            ("a.md ~/s", "a.md ~/src/", "file"),
            ("m", "'my notes.md'", "file"),
            ("l", "lab", "file"),
            ("src", "src", "title"),
            ("src/", "src/", "title"),
            ("new.csv", "new.csv", "title"),
        ] {
            let mut form = typing(typed);
            list_folder(&mut form);
            form.act(&NEXT_FIELD);
            assert_eq!((&*form.text("file"), form.focused()), (completed, focused));
        }
    }

    #[test]
    fn ambiguous_path_does_not_trap_the_focus() {
        let mut form = typing("lab");
        list_folder(&mut form);
        form.act(&NEXT_FIELD);
        assert_eq!(form.field("file").completion_note().unwrap(), "Which one? lab1.md, lab2.md");

        form.act(&NEXT_FIELD);
        assert_eq!(form.focused(), "title");
    }

    #[test]
    fn tab_ahead_of_the_listing_still_completes() {
        let mut form = typing("lab1");
        form.act(&NEXT_FIELD);
        list_folder(&mut form);
        assert_eq!(form.text("file"), "lab1.md");
    }
}
