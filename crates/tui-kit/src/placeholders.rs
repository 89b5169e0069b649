//! Loading messages, load errors and stale-data warnings, shared by all screens.

use lectern_client::Reason;
use ratatui::layout::Rect;
use ratatui::text::Line;

use crate::action::REFRESH;
use crate::remote::{Failure, Remote, RemoteState};
use crate::render_context::Canvas;
use crate::text;

/// Draws the loading or error state of `remote`, using `what` to name the value.
///
/// If a value is available, returns the area in which to draw it. If the last reload failed, that area excludes the
/// bottom row, which shows a warning.
pub fn draw_load_state<T>(remote: &Remote<T>, what: &str, area: Rect, canvas: &mut Canvas<'_>) -> Option<Rect> {
    match remote.state() {
        RemoteState::Idle | RemoteState::Loading => {
            let dim = canvas.ctx.theme.dim;
            canvas.line(area, Line::styled(format!("Loading {what} {}", canvas.ctx.glyphs.ellipsis), dim));
            None
        }
        RemoteState::Failed(failure) => {
            draw_failure(failure, what, area, canvas);
            None
        }
        RemoteState::Ready { failure: None, .. } => Some(area),
        RemoteState::Ready { failure: Some(failure), .. } => {
            let row = Rect { y: area.bottom().saturating_sub(1), height: area.height.min(1), ..area };
            let warning = canvas
                .ctx
                .key_hint(&format!("This may be out of date: {} ({REFRESH} tries again)", failure_message(failure)));
            canvas.line(row, Line::styled(warning, canvas.ctx.theme.warn));
            Some(Rect { height: area.height.saturating_sub(1), ..area })
        }
    }
}

/// Draws a load error, with a hint that says which key to press to retry.
pub fn draw_failure(failure: &Failure, what: &str, area: Rect, canvas: &mut Canvas<'_>) {
    let theme = canvas.ctx.theme;
    let why = text::clean_body(&failure_message(failure));
    let message = format!("{} Could not load {what}: {why}", canvas.ctx.glyphs.failed);
    let lines = text::wrapped(&message, area.width, theme.bad);
    let hint = canvas.ctx.key_hint(&format!("Press {REFRESH} to try again."));
    canvas.lines(area, lines.chain([Line::styled(hint, theme.dim)]));
}

/// Formats a failure's message and advice as one sentence. Advice that only applies to the command line is omitted.
pub fn failure_message(failure: &Failure) -> String {
    match Reason::named(&failure.reason) {
        Some(Reason::Unreachable) => text::without_os_error_codes(&failure.message),
        Some(Reason::Usage | Reason::NotSignedIn | Reason::LocalFile) => failure.message.clone(),
        _ => failure.sentence(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::remote::RequestId;
    use crate::testkit::render;
    use crate::widgets::testing::mono;

    fn render_state(remote: &Remote<u8>) -> String {
        render(60, 4, &mono(), |area, canvas| {
            if let Some(left) = draw_load_state(remote, "the courses", area, canvas) {
                canvas.line(left, format!("value, {} rows", left.height));
            }
        })
    }

    #[test]
    fn failure_message_omits_os_error_code() {
        let message = "cannot reach the server: Connection refused (os error 111)".into();
        let failure = Failure { reason: "UNREACHABLE".into(), message, ..Failure::local("") };
        assert_eq!(failure_message(&failure), "cannot reach the server: Connection refused");
    }

    #[test]
    fn local_failure_omits_os_error_code() {
        let failure = Failure::local("a.pdf: No such file or directory (os error 2); check the path");
        assert_eq!(failure.sentence(), "a.pdf: No such file or directory; check the path");
    }

    #[test]
    fn draws_message_for_each_load_state() {
        let mut remote = Remote::default();
        remote.start(RequestId(1));
        assert!(render_state(&remote).starts_with("Loading the courses …\n"));
        remote.finish(RequestId(1), Err(Failure::local("nobody answers")));
        let picture = render_state(&remote);
        assert!(
            picture.contains("Could not load the courses: nobody answers\nPress ctrl-r to try again."),
            "{picture}"
        );
        remote.put(1);
        assert!(render_state(&remote).starts_with("value, 4 rows\n"));
        remote.start(RequestId(2));
        remote.finish(RequestId(2), Err(Failure::local("nobody answers")));
        let picture = render_state(&remote);
        assert!(
            picture.starts_with("value, 3 rows") && picture.contains("This may be out of date: nobody answers"),
            "{picture}"
        );
    }
}
