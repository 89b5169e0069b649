//! Shows a colleague's conflicting edit of an announcement. The edit appears below the user's own text, so that the
//! user can compare the two versions and copy text.

use lectern_proto::v1;
use ratatui::layout::Rect;

use crate::render_context::Canvas;
use crate::text;
use crate::widgets::editor::Editor;

/// The version of the announcement that a colleague saved while the user was editing.
pub(super) struct TheirVersion {
    editor_name: String,
    /// A read-only view of the colleague's title and body.
    pub(super) text: Editor,
}

impl TheirVersion {
    pub(super) fn new(announcement: &v1::Announcement) -> Self {
        let by = announcement.edited_by.as_ref().or(announcement.author.as_ref());
        Self {
            editor_name: by.map_or_default(|person| text::clean(&person.name)),
            text: Editor::read_only(&format!("{}\n\n{}", announcement.title, announcement.body)),
        }
    }

    /// Explains why the user's edit was refused, and what to do next.
    pub(super) fn conflict_message(&self) -> String {
        format!("{} also changed it, as you see below. Send yours again to replace it.", self.editor_name)
    }

    /// Draws the colleague's version in the lower half of `area`, and returns the remaining upper half.
    pub(super) fn view(&self, area: Rect, canvas: &mut Canvas<'_>, focused: bool) -> Rect {
        let height = area.height / 2;
        let lower = Rect { y: area.bottom() - height, height, ..area };
        let inner = canvas.text_pane(lower, &format!("Version by {}", self.editor_name), focused);
        self.text.view(inner, canvas, focused);
        Rect { height: area.height - height, ..area }
    }
}
