//! The layout of the home screen. Each section is as tall as its content, and the preview gets the remaining space.

use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::widgets::preview::beside;
use ratatui::layout::Rect;

/// From this height, a preview below the sections has room for more than its first lines.
pub const TALL: u16 = 30;
pub const SECTIONS: usize = 4;
/// The minimum width for showing the unread items beside the courses.
const MIN_TWO_COLUMN_WIDTH: u16 = 76;
/// The minimum height for showing all sections expanded, each in a frame.
const MIN_FRAMED_HEIGHT: u16 = 16;
const TODO_TABLE_WIDTH: u16 = 79;
/// The minimum height of a preview below the sections.
const MIN_PREVIEW_HEIGHT: u16 = 4;

#[derive(Debug)]
pub struct Layout {
    /// The area of each section. A hidden section has an empty area.
    pub sections: [Rect; SECTIONS],
    /// The area for the preview, if there is enough space for one.
    pub preview: Option<Rect>,
    pub framed: bool,
}

/// Returns true if `area` is wide enough for a preview beside the sections.
pub fn is_wide(area: Rect, ctx: &RenderContext) -> bool {
    let (left, preview) = beside(area, TODO_TABLE_WIDTH, ctx);
    preview.is_some() && left.width >= TODO_TABLE_WIDTH
}

/// Divides `area` among the sections and the preview.
///
/// `needed` holds the height that each section needs, or 0 for a hidden section. On a short screen, only the section at
/// index `focused` is expanded.
pub fn divide(area: Rect, needed: [u16; SECTIONS], focused: usize, ctx: &RenderContext) -> Layout {
    if area.height < MIN_FRAMED_HEIGHT {
        return Layout { sections: collapsed(area, needed, focused), preview: None, framed: false };
    }
    let (left, preview) = beside(area, TODO_TABLE_WIDTH.max(area.width / 5 * 3), ctx);
    if is_wide(area, ctx) {
        return Layout { sections: filled(stacked(left, needed), left), preview, framed: true };
    }
    if area.width < MIN_TWO_COLUMN_WIDTH || ctx.plain {
        // Use a single column, which also suits screen readers.
        return Layout { sections: stacked(area, needed), preview: None, framed: true };
    }
    let (sections, rest) = two_columns(area, needed);
    Layout { sections, preview: Some(rest).filter(|rest| rest.height >= MIN_PREVIEW_HEIGHT), framed: true }
}

/// Places the to-do list on top. Courses and grades go below it, with the unread items beside them. A single
/// course gets a whole line. Also returns the unused area at the bottom.
fn two_columns(area: Rect, needed: [u16; SECTIONS]) -> ([Rect; SECTIONS], Rect) {
    let [to_do, courses, unread, grades] = needed;
    let top = to_do.clamp(5, area.height - area.height / 3);
    let line = Rect { y: area.y + top, height: u16::from(courses == 1), ..area };
    let courses = courses - line.height;
    let free_height = area.height - top - line.height;
    let wanted = unread.max(courses + grades);
    let height = if wanted + MIN_PREVIEW_HEIGHT <= free_height { wanted } else { free_height };
    let below = Rect { y: line.bottom(), height, ..area };
    let left = Rect { width: if unread > 0 { area.width / 2 } else { area.width }, ..below };
    let courses = courses.min(height.saturating_sub(grades).max(height / 2));
    let mut sections = [
        Rect { height: top, ..area },
        if line.is_empty() { Rect { height: courses, ..left } } else { line },
        Rect { x: left.right(), width: below.width - left.width, height: if unread > 0 { height } else { 0 }, ..below },
        Rect { y: left.y + courses, height: height - courses, ..left },
    ];
    if !line.is_empty() && unread > 0 {
        // Keep the sections in the order of their numbers.
        sections.swap(2, 3);
    }
    (sections, Rect { y: below.bottom(), height: free_height - height, ..area })
}

/// Stacks the sections vertically. Each gets up to an equal share of the height. Spare rows go to the first sections
/// that need more.
fn stacked(area: Rect, needed: [u16; SECTIONS]) -> [Rect; SECTIONS] {
    let shown = needed.iter().filter(|rows| **rows > 0).count();
    let share = area.height / u16::try_from(shown.max(1)).unwrap_or(4);
    let mut heights = needed.map(|rows| rows.min(share));
    let mut unused = area.height - heights.iter().sum::<u16>();
    for (height, needed) in heights.iter_mut().zip(needed) {
        let more = unused.min(needed - *height);
        *height += more;
        unused -= more;
    }
    split_vertically(area, heights)
}

/// Gives the rows that the stacked sections leave unused to the last one, so that both columns end on the same row.
fn filled(mut sections: [Rect; SECTIONS], area: Rect) -> [Rect; SECTIONS] {
    if let Some(last) = sections.iter_mut().rfind(|section| section.height > 0) {
        last.height = area.bottom() - last.y;
    }
    sections
}

/// Expands the focused section and collapses the other sections to their headings.
fn collapsed(area: Rect, needed: [u16; SECTIONS], focused: usize) -> [Rect; SECTIONS] {
    let shown = needed.iter().filter(|rows| **rows > 0).count();
    let rest = area.height.saturating_sub(u16::try_from(shown.saturating_sub(1)).unwrap_or(3));
    let mut heights = needed.map(|rows| rows.min(1));
    heights[focused] = rest;
    split_vertically(area, heights)
}

fn split_vertically(area: Rect, heights: [u16; SECTIONS]) -> [Rect; SECTIONS] {
    let mut y = area.y;
    heights.map(|height| {
        let rect = Rect { y, height: height.min(area.bottom().saturating_sub(y)), ..area };
        y = rect.bottom();
        rect
    })
}

#[cfg(test)]
mod tests {
    use lectern_tui_kit::theme::ThemeName;
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn preview_gets_remaining_space() {
        let ctx = RenderContext::new(ThemeName::Mono, false);
        let needed = [7, 5, 0, 4];
        let wide = divide(Rect::new(0, 1, 120, 37), needed, 0, &ctx);
        assert_eq!(wide.sections.map(|area| area.height), [7, 5, 0, 25]);
        assert_eq!(wide.preview.map(|area| area.height), Some(37));
        let usual = divide(Rect::new(0, 1, 80, 21), needed, 0, &ctx);
        assert_eq!(usual.preview, Some(Rect::new(0, 17, 80, 5)));
        assert!(divide(Rect::new(0, 1, 80, 21), [12, 9, 4, 4], 0, &ctx).preview.is_none());
    }

    proptest! {
        #[test]
        fn sections_never_leave_the_screen(
            width in 40_u16..200,
            height in 5_u16..80,
            rows in prop::array::uniform4(0_u16..40),
            plain: bool,
        ) {
            let ctx = RenderContext::new(ThemeName::Mono, plain);
            let area = Rect::new(0, 1, width, height);
            // The first section is always visible.
            let needed = [rows[0].max(3), rows[1], rows[2], rows[3]];
            let Layout { sections, preview, .. } = divide(area, needed, 0, &ctx);
            for part in sections.into_iter().chain(preview) {
                prop_assert_eq!(area.union(part), area);
            }
        }
    }
}
