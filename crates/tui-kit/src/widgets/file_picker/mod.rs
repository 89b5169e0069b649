//! A picker for local files. The user browses one directory at a time, or types a path.
//!
//! A path needs no key first. Any character that isn't a shortcut starts one. `/` and `.` are shortcuts, so they become
//! part of a path only when the following keys show that they were meant as one.
//!
//! The picker does no I/O. The screen calls `wants` to learn which directory to list, and passes that directory's
//! contents to `listed`.
//!
//! ```
//! use lectern_tui_kit::files::list;
//! use lectern_tui_kit::widgets::file_picker::FilePicker;
//!
//! let mut picker = FilePicker::new(env!("CARGO_MANIFEST_DIR"), "/home/ada");
//! let wanted = picker.wants().expect("a new picker requests its starting directory");
//! picker.listed(list(&wanted));
//! assert_eq!(picker.wants(), None);
//! ```

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::{Component, MAIN_SEPARATOR_STR, Path, PathBuf, is_separator};
use std::rc::Rc;

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers, MouseEvent};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::form::split_paths;
use super::line::LineInput;
use super::table::{Column, Table, Width};
use super::{Outcome, Part};
use crate::action::{Action, BACK, BOTTOM, DOWN, FILTER, Group, OPEN, PAGE_DOWN, PAGE_UP, REFRESH, SORT, TOP, UP};
use crate::files::{Entry, Listing, common_prefix};
use crate::remote::Failure;
use crate::render_context::{Canvas, RenderContext};
use crate::text;

/// Goes to the parent directory.
pub const PARENT: Action = Action::new("parent", &["backspace", "left"], "up", "Go to the parent directory.").in_bar();
/// Marks or unmarks the selected file.
pub const MARK: Action =
    Action::new("mark", &["space"], "mark", "Mark the file to choose several, or unmark it.").in_bar();
/// Shows or hides dotfiles.
pub const HIDDEN: Action =
    Action::new("hidden", &["."], "hidden files", "Show or hide files whose names start with a dot.");
/// Starts typing a path.
pub const TYPE_PATH: Action = Action::new("path", &["p"], "path", "Type a path. Tab completes it.").in_bar();

/// The actions of the file picker.
pub const PICKER: Group = Group {
    name: "picker",
    title: "Choosing files",
    actions: &[OPEN, MARK, PARENT, TYPE_PATH, FILTER, HIDDEN, DOWN, UP, TOP, BOTTOM, PAGE_DOWN, PAGE_UP, SORT],
};

/// The marked files from all directories, with their sizes in bytes.
type Marks = Rc<RefCell<BTreeMap<PathBuf, u64>>>;

/// The step to take once a directory has been listed.
#[derive(Clone, Debug, PartialEq, Eq)]
enum AfterListing {
    /// Just show the directory.
    Show,
    /// Select this entry.
    Select(PathBuf),
    /// Go to this typed path: enter it if it is a directory, or select it if it is a file.
    Seek(PathBuf),
    /// Show the directory, whose path was typed.
    Enter,
    /// Tab-complete the typed path.
    Complete,
}

/// A widget for choosing one or more local files.
pub struct FilePicker {
    home: PathBuf,
    table: Table<Entry>,
    /// The current directory's listing, including hidden entries.
    listing: Listing,
    /// The next directory to list. Cleared once the screen gets it from `wants`.
    wanted: Option<PathBuf>,
    /// The directory whose listing is pending, and the step to take when it arrives.
    awaited: Option<(PathBuf, AfterListing)>,
    failure: Option<String>,
    show_hidden: bool,
    marks: Marks,
    path: LineInput,
    typing: bool,
    /// How many times in a row the user has just pressed `.`, which may be the start of `./` or `../`.
    dots: usize,
}

impl FilePicker {
    /// Creates a picker that opens in `start`. In typed paths, `~` expands to `home`.
    pub fn new(start: impl Into<PathBuf>, home: impl Into<PathBuf>) -> Self {
        let start: PathBuf = start.into();
        let marks = Marks::default();
        let mut picker = Self {
            home: home.into(),
            table: table(&marks),
            listing: Listing::default(),
            wanted: None,
            awaited: None,
            failure: None,
            show_hidden: false,
            marks,
            path: LineInput::default(),
            typing: false,
            dots: 0,
        };
        picker.request_listing(std::path::absolute(&start).unwrap_or(start), AfterListing::Show);
        picker
    }

    /// Returns the directory that the screen should list next, if any. Each request is returned only once.
    pub fn wants(&mut self) -> Option<PathBuf> {
        self.wanted.take()
    }

    /// Receives a directory listing. Ignores it if the picker is no longer waiting for that directory.
    pub fn listed(&mut self, listing: Result<Listing, Failure>) {
        match listing {
            Ok(listing) => {
                let Some((_, then)) = self.awaited.take_if(|(dir, _)| *dir == listing.dir) else {
                    return;
                };
                self.failure = None;
                self.show(listing);
                self.proceed(then);
            }
            Err(failure) => {
                let Some((dir, then)) = self.awaited.take() else { return };
                self.failure = Some(text::clean(&failure.sentence()));
                match then {
                    AfterListing::Seek(path) => self.reopen_path(&path),
                    AfterListing::Enter => self.reopen_path(&dir),
                    _ => {}
                }
            }
        }
    }

    /// Returns the current directory. The path is empty until the first listing arrives.
    pub fn dir(&self) -> &Path {
        &self.listing.dir
    }

    /// Returns the selected entry if it is a directory, and the current directory otherwise.
    pub fn chosen_dir(&self) -> PathBuf {
        let selected = self.table.selected().filter(|entry| entry.is_dir);
        selected.map_or_else(|| self.listing.dir.clone(), |entry| entry.path.clone())
    }

    /// Returns true until the directory that the user asked for is shown.
    pub fn is_changing_dir(&self) -> bool {
        self.awaited.as_ref().is_some_and(|(dir, _)| *dir != self.listing.dir)
    }

    /// Requests a new listing of the current directory, or repeats a request that is still pending.
    pub fn refresh(&mut self) {
        // The app also refreshes by itself after an outage. That must not undo a path that the user has just typed.
        if let Some((dir, _)) = &self.awaited {
            self.wanted = Some(dir.clone());
            return;
        }

        let selected = self.table.selected().map(|entry| entry.path.clone());
        let dir = self.listing.dir.clone();
        if !dir.as_os_str().is_empty() {
            self.request_listing(dir, selected.map_or(AfterListing::Show, AfterListing::Select));
        }
    }

    /// Returns the marked files, sorted by path. If none are marked, returns the selected file, if any.
    pub fn chosen(&self) -> Vec<PathBuf> {
        let marks = self.marks.borrow();
        if !marks.is_empty() {
            return marks.keys().cloned().collect();
        }
        self.table.selected().filter(|entry| !entry.is_dir).map(|entry| entry.path.clone()).into_iter().collect()
    }

    fn request_listing(&mut self, dir: PathBuf, then: AfterListing) {
        self.wanted = Some(dir.clone());
        self.awaited = Some((dir, then));
    }

    fn show(&mut self, listing: Listing) {
        let same = self.listing.dir == listing.dir;
        self.listing = listing;
        if !same {
            // Clear the previous directory's filter.
            self.table.act(&BACK);
        }
        self.show_rows();
        if !same {
            self.table.act(&TOP);
        }
    }

    fn show_rows(&mut self) {
        let shown = self.listing.entries.iter().filter(|entry| self.show_hidden || !is_hidden(entry));
        self.table.set_rows(shown.cloned().collect());
    }

    fn proceed(&mut self, then: AfterListing) {
        match then {
            AfterListing::Show | AfterListing::Enter => {}
            AfterListing::Select(path) => self.select(&path),
            AfterListing::Seek(path) => match self.entry(&path) {
                Some(entry) if entry.is_dir => self.request_listing(path, AfterListing::Enter),
                Some(_) => self.select(&path),
                None => {
                    let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
                    self.failure = Some(text::clean(&format!("There is no `{name}` here.")));
                    self.reopen_path(&path);
                }
            },
            AfterListing::Complete => self.complete(),
        }
    }

    fn entry(&self, path: &Path) -> Option<&Entry> {
        self.listing.entries.iter().find(|entry| entry.path == path)
    }

    fn select(&mut self, path: &Path) {
        if self.entry(path).is_some_and(is_hidden) && !self.show_hidden {
            self.show_hidden = true;
            self.show_rows();
        }
        self.table.select_key(&key(path));
    }

    /// Enters the selected directory. Returns false if a file is selected, or if nothing is selected but files are
    /// marked. The screen must then handle the chosen files.
    fn enter(&mut self) -> bool {
        match self.table.selected() {
            Some(entry) if entry.is_dir => {
                let path = entry.path.clone();
                self.request_listing(path, AfterListing::Show);
                true
            }
            Some(_) => false,
            // Nothing is selected, so the screen only has to act if files are marked.
            None => self.marks.borrow().is_empty(),
        }
    }

    fn go_up(&mut self) -> bool {
        let here = self.listing.dir.clone();
        let Some(parent) = here.parent().map(Path::to_owned) else {
            return false;
        };
        self.request_listing(parent, AfterListing::Select(here));
        true
    }

    /// Returns true if the selected entry is a directory.
    pub fn is_dir_selected(&self) -> bool {
        self.table.selected().is_some_and(|entry| entry.is_dir)
    }

    fn toggle_mark(&mut self) {
        let Some(entry) = self.table.selected().filter(|entry| !entry.is_dir) else {
            return;
        };
        let mut marks = self.marks.borrow_mut();
        if marks.remove(&entry.path).is_none() {
            marks.insert(entry.path.clone(), entry.size);
        }
        drop(marks);
        self.table.move_by(1);
    }

    /// Converts a typed path to an absolute one. Expands `~`, and resolves relative paths against the current
    /// directory.
    fn expanded(&self, typed: &str) -> PathBuf {
        let path = match typed.strip_prefix('~') {
            Some("") => self.home.clone(),
            Some(rest) if rest.starts_with(is_separator) => self.home.join(rest.trim_start_matches(is_separator)),
            _ => self.listing.dir.join(typed),
        };
        normalize(&path)
    }

    /// Opens the path input with `start` in it, and closes the filter.
    fn start_path(&mut self, start: &str) {
        if self.table.text_focus() {
            self.table.act(&BACK);
        }
        self.typing = true;
        self.path.set(start);
    }

    /// Opens the path input again after `path` failed, so that the user can correct it.
    fn reopen_path(&mut self, path: &Path) {
        if self.text_focus() {
            return;
        }

        self.typing = true;
        // A relative path means something else once the current directory has changed.
        if self.expanded(self.path.text()) != path {
            self.path.set(&path.to_string_lossy());
        }
    }

    /// Returns the current directory with a trailing separator.
    fn dir_prefix(&self) -> String {
        let dir = self.listing.dir.to_string_lossy();
        if dir.ends_with(is_separator) { dir.into_owned() } else { format!("{dir}{MAIN_SEPARATOR_STR}") }
    }

    /// Returns the new text of the path input if typing `letter` starts a path. `dots` were typed just before it.
    fn path_started_by(&self, letter: char, dots: usize) -> Option<String> {
        if self.typing {
            let replaces_prefill = (letter == '~' || is_separator(letter)) && self.path.text() == self.dir_prefix();
            return replaces_prefill.then(|| letter.to_string());
        }
        if !self.table.text_focus() {
            return Some(format!("{}{letter}", ".".repeat(dots)));
        }

        // No name contains a separator, so the `/` that opened the filter was the root directory.
        match self.table.typed_filter() {
            _ if !is_separator(letter) => None,
            start @ ("" | "~" | "." | "..") => Some(format!("{start}{letter}")),
            name => Some(format!("/{name}{letter}")),
        }
    }

    fn go_to_typed(&mut self) -> Outcome {
        self.typing = false;
        let typed = self.path.text().to_owned();
        let path = self.expanded(&typed);
        if typed.is_empty() || path == self.listing.dir {
            return Outcome::Changed;
        }
        match self.entry(&path) {
            Some(entry) if !entry.is_dir => {
                self.select(&path);
                return Outcome::Chosen;
            }
            Some(_) => self.request_listing(path, AfterListing::Enter),
            None => match path.parent() {
                Some(parent) if !typed.ends_with(is_separator) => {
                    self.request_listing(parent.to_owned(), AfterListing::Seek(path.clone()));
                }
                _ => self.request_listing(path, AfterListing::Enter),
            },
        }
        Outcome::Changed
    }

    /// Extends the typed path to the longest common prefix of the matching entries. If the path is outside the current
    /// directory, first requests a listing of the path's directory.
    fn complete(&mut self) {
        let typed = self.path.text().to_owned();
        let (dir, prefix) = match typed.rfind(is_separator) {
            Some(at) => typed.split_at(at + 1),
            None if typed == "~" => return self.path.set("~/"),
            None => ("", typed.as_str()),
        };
        let path = self.expanded(dir);
        if path != self.listing.dir {
            if !is_from_root(&typed) {
                // Make the typed path absolute, since the current directory is about to change.
                let from_root = path.join(prefix).to_string_lossy().into_owned();
                self.path.set(&from_root);
            }
            return self.request_listing(path, AfterListing::Complete);
        }
        let entries = self.listing.entries.iter();
        let matching: Vec<&Entry> = entries
            .filter(|entry| entry.name.starts_with(prefix) && (!is_hidden(entry) || prefix.starts_with('.')))
            .collect();
        match matching.as_slice() {
            [] => self.failure = Some(text::clean(&format!("Nothing here starts with `{prefix}`."))),
            [one] => {
                let end = if one.is_dir { MAIN_SEPARATOR_STR } else { "" };
                self.path.set(&format!("{dir}{}{end}", one.name));
            }
            [first, rest @ ..] => {
                let common = rest.iter().fold(first.name.as_str(), |common, entry| common_prefix(common, &entry.name));
                if common.len() > prefix.len() {
                    self.path.set(&format!("{dir}{common}"));
                } else {
                    let count = lectern_frontend::text::count(matching.len(), "entry", "entries");
                    self.failure = Some(text::clean(&format!("{count} begin with `{prefix}`.")));
                }
            }
        }
    }

    /// Draws the current directory or typed path, the entries, and any error.
    pub fn view(&self, area: Rect, canvas: &mut Canvas<'_>, focused: bool) {
        let area = area.intersection(canvas.buf.area);
        if area.is_empty() {
            return;
        }
        self.view_header(Rect { height: 1, ..area }, canvas, focused);
        let failure_rows = u16::from(self.failure.is_some()).min(area.height - 1);
        if let Some(failure) = self.failure.as_ref().filter(|_| failure_rows > 0) {
            let last = Rect { y: area.bottom() - 1, height: 1, ..area };
            canvas.line(last, Line::styled(failure.clone(), canvas.ctx.theme.bad));
        }
        let body = Rect { y: area.y + 1, height: area.height - 1 - failure_rows, ..area };
        if self.listing.dir.as_os_str().is_empty() {
            return;
        }
        self.table.view(body, canvas, focused && !self.typing);
    }

    fn view_header(&self, area: Rect, canvas: &mut Canvas<'_>, focused: bool) {
        let ctx = canvas.ctx;
        let note = self.status_text(ctx);
        let width = u16::try_from(text::width(&note)).unwrap_or(u16::MAX).min(area.width / 2);
        let left = Rect { width: area.width - width, ..area };
        if self.typing {
            self.path.view("path ", left, canvas, focused);
        } else {
            let dir = text::clean(&self.listing.dir.to_string_lossy());
            canvas.line(
                left,
                Line::styled(truncate_start(&dir, left.width.into(), ctx.glyphs.ellipsis), ctx.theme.title),
            );
        }
        canvas.line(Rect { x: left.right(), width, ..area }, Line::styled(note, ctx.theme.dim));
    }

    /// Returns the header's status text: the number and size of the marked files, and the directory being loaded.
    fn status_text(&self, ctx: &RenderContext) -> String {
        let marks = self.marks.borrow();
        let mut parts = Vec::new();
        if !marks.is_empty() {
            parts.push(format!("{} marked, {}", marks.len(), text::size(marks.values().sum())));
        }
        if let Some((dir, _)) = &self.awaited {
            let name = dir.file_name().unwrap_or(dir.as_os_str()).to_string_lossy();
            parts.push(format!("reading {}{}", name, ctx.glyphs.ellipsis));
        }
        if parts.is_empty() { String::new() } else { format!("  {}", parts.join("  ")) }
    }
}

impl Part for FilePicker {
    /// Handles an action of the [`PICKER`] group. `OPEN` enters the selected directory. If `OPEN` chooses files
    /// instead, this method returns false, and the screen gets the files from [`FilePicker::chosen`].
    fn act(&mut self, action: &Action) -> bool {
        let dots = std::mem::take(&mut self.dots);
        self.failure = None;

        match *action {
            BACK if self.typing => self.typing = false,
            OPEN => return self.enter(),
            PARENT => return self.go_up(),
            MARK => self.toggle_mark(),
            HIDDEN => {
                self.dots = dots + 1;
                self.show_hidden = !self.show_hidden;
                self.show_rows();
            }
            FILTER if matches!(dots, 1 | 2) => self.start_path(&format!("{}/", ".".repeat(dots))),
            TYPE_PATH => self.start_path(&self.dir_prefix()),
            REFRESH => self.refresh(),
            _ => return self.table.act(action),
        }
        true
    }

    /// Returns true if the user is typing a path or a filter.
    fn text_focus(&self) -> bool {
        self.typing || self.table.text_focus()
    }

    /// Handles a key in the path or filter input. Returns [`Outcome::Chosen`] if the user entered a path that names a
    /// file in the current directory.
    fn key(&mut self, key: KeyEvent) -> Outcome {
        let dots = std::mem::take(&mut self.dots);
        self.failure = None;

        if let KeyCode::Char(letter) = key.code
            && !key.modifiers.intersects(KeyModifiers::CONTROL | KeyModifiers::ALT)
            && let Some(start) = self.path_started_by(letter, dots)
        {
            self.start_path(&start);
            return Outcome::Changed;
        }
        if !self.typing {
            return self.table.key(key);
        }
        if key.code == KeyCode::Tab {
            self.complete();
            return Outcome::Changed;
        }
        match self.path.key(key) {
            Outcome::Chosen => return self.go_to_typed(),
            Outcome::Left => self.typing = false,
            Outcome::Changed => {}
            Outcome::Ignored => return Outcome::Ignored,
        }
        Outcome::Changed
    }

    /// Treats the text as a path, since dropping a file on a terminal pastes the file's path. A bare name goes into the
    /// filter if the filter is active.
    fn paste(&mut self, pasted: &str) {
        self.dots = 0;
        self.failure = None;

        if self.table.text_focus() && !pasted.contains(is_separator) {
            return self.table.paste(pasted);
        }
        let trimmed = pasted.trim();
        let is_shell_quoted = trimmed.starts_with(['\'', '"']) || (trimmed.contains('\\') && !is_separator('\\'));
        let path = split_paths(trimmed).into_iter().next().filter(|_| is_shell_quoted);
        let path = path.map_or_else(|| trimmed.to_owned(), |path| path.to_string_lossy().into_owned());
        // A pasted absolute path replaces the prefilled directory instead of being appended to it.
        if !self.typing || (self.path.text().ends_with(is_separator) && is_from_root(&path)) {
            self.start_path("");
        }
        self.path.paste(&path);
    }

    /// Handles a mouse event. The wheel moves the selection, a click selects an entry, and a second click opens it.
    fn mouse(&mut self, event: MouseEvent) -> Outcome {
        let outcome = self.table.mouse(event);
        if outcome.was_used() {
            self.dots = 0;
            self.failure = None;
        }

        match outcome {
            Outcome::Chosen if self.enter() => Outcome::Changed,
            other => other,
        }
    }
}

fn table(marks: &Marks) -> Table<Entry> {
    let marked = Rc::clone(marks);
    let columns = vec![
        Column::new("", Width::Fixed(2), move |entry: &Entry, ctx| {
            let is_marked = marked.borrow().contains_key(&entry.path);
            Line::styled(if is_marked { ctx.glyphs.done } else { "" }, ctx.theme.good)
        }),
        Column::new("name", Width::Fill(1), |entry: &Entry, ctx| {
            if entry.is_dir {
                Line::styled(format!("{}/", entry.name), ctx.theme.info)
            } else {
                Line::raw(entry.name.clone())
            }
        })
        .sorted_by(|a, b| a.name.cmp(&b.name)),
        Column::new("size", Width::Fixed(10), |entry: &Entry, _| {
            Line::raw(if entry.is_dir { String::new() } else { text::size(entry.size) })
        })
        .right()
        .drop_order(1)
        .sorted_by(|a, b| a.size.cmp(&b.size)),
    ];
    Table::new(columns, |entry: &Entry| key(&entry.path), "No files here.")
}

fn key(path: &Path) -> String {
    path.to_string_lossy().into_owned()
}

fn is_hidden(entry: &Entry) -> bool {
    entry.name.starts_with('.')
}

/// Resolves `.` and `..` in a path, without accessing the file system.
fn normalize(path: &Path) -> PathBuf {
    let mut normal = PathBuf::new();
    for part in path.components() {
        match part {
            Component::CurDir => {}
            Component::ParentDir => drop(normal.pop()),
            other => normal.push(other),
        }
    }
    normal
}

/// Returns true if a typed path doesn't depend on the current directory.
fn is_from_root(typed: &str) -> bool {
    typed.starts_with('~') || Path::new(typed).has_root()
}

/// Truncates a path to `max_width` columns by removing its start, since the end is more informative.
fn truncate_start(path: &str, max_width: usize, ellipsis: &str) -> String {
    if text::width(path) <= max_width {
        return path.to_owned();
    }
    let remaining = max_width.saturating_sub(text::width(ellipsis));
    let fitting = path.char_indices().map(|(at, _)| &path[at..]).find(|end| text::width(end) <= remaining);
    text::fit(&format!("{ellipsis}{}", fitting.unwrap_or_default()), max_width, "")
}

#[cfg(test)]
mod tests;
