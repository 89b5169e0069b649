//! Shows a course's link to Moodle, or leads through setting it up.

use lectern_tui_kit::action::Action;
use lectern_tui_kit::operation::{Live, LiveData};
use lectern_tui_kit::placeholders::draw_load_state;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Confirm, Event, KitWork, Screen, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::scroll::Scroll;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::Line;

use super::{GradesScreen, preview_roster};
use crate::app::{Cx, Instructor, Job, Model};
use crate::moodle::form;
use crate::moodle::keys::{COPY_KEY, CREATE_KEY, EDIT_LINK, MOODLE_SCOPE, SYNC_GRADES, SYNC_ROSTER, UNLINK};
use crate::moodle::link::{self, CreateKey, LinkState, ReadLink, Tool, Unlink};

/// A paragraph with its style.
type Paragraph = (String, Style);

pub struct LinkScreen {
    course: String,
    state: Live<ReadLink>,
    scroll: Scroll,
}

impl LinkScreen {
    pub fn new(course: &str) -> Self {
        let state = Live::new(ReadLink { course: course.to_owned() });
        Self { course: course.to_owned(), state, scroll: Scroll::default() }
    }

    fn unlink(&self, cx: &mut Cx<'_>) {
        let question = Confirm {
            question: format!("Remove the link of {} to Moodle?", self.course),
            consequence: link::UNLINK_EFFECT.into(),
            yes: "remove".into(),
        };
        cx.start(Job::save(Unlink { course: self.course.clone() }).confirm(question).saying("Link removed."));
    }
}

impl Screen<Instructor> for LinkScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&MOODLE_SCOPE, "Moodle")
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.state]
    }

    fn on(&mut self, event: Event<'_, Instructor>, _cx: &mut Cx<'_>) {
        if let Event::Saved | Event::Resumed = event {
            self.state.reload();
            self.scroll.to_start();
        }
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        let state = self.state.value();
        let has_key = state.is_some_and(|state| state.public_key.is_some());
        let is_linked = state.is_some_and(|state| state.tool.is_some());
        // A damaged file can't be read, but it can be removed.
        let is_damaged = self.state.remote().failure().is_some();
        match *action {
            CREATE_KEY if has_key => Some("This course has a key already.".into()),
            UNLINK if is_damaged => None,
            COPY_KEY | EDIT_LINK | UNLINK if !has_key => {
                Some(format!("This course has no key yet. Press {CREATE_KEY} to create one."))
            }
            SYNC_ROSTER | SYNC_GRADES if !is_linked => Some("This course is not linked to Moodle yet.".into()),
            _ => None,
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        let state = self.state.value().cloned().unwrap_or_default();
        match *action {
            CREATE_KEY => _ = cx.start(Job::save(CreateKey { course: self.course.clone() })),
            COPY_KEY => {
                cx.kit(KitWork::Copy(state.public_key.unwrap_or_default()));
                cx.toast(Tone::Plain, "Public key copied.");
            }
            EDIT_LINK => cx.push(form::link(&self.course, state.tool)),
            SYNC_ROSTER => preview_roster(&self.course, cx),
            SYNC_GRADES => cx.push(GradesScreen::new(&self.course)),
            UNLINK => self.unlink(cx),
            _ => return self.scroll.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.scroll)
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.text_pane(area, &format!("{} and Moodle", self.course), true);
        let Some(inner) = draw_load_state(self.state.remote(), "the link", inner, canvas) else { return };
        let Some(state) = self.state.value() else { return };

        let mut lines: Vec<Line<'static>> = Vec::new();
        for (paragraph, style) in paragraphs(&self.course, state, canvas.ctx) {
            if paragraph.is_empty() {
                lines.push(Line::default());
            } else {
                lines.extend(text::wrapped(&paragraph, inner.width, style));
            }
        }
        self.scroll.view(lines.len(), |at| lines[at].clone(), inner, canvas);
    }
}

fn paragraphs(course: &str, state: &LinkState, ctx: &RenderContext) -> Vec<Paragraph> {
    let mut paragraphs = match (&state.tool, &state.public_key) {
        (Some(tool), _) => describe_tool(tool, state, ctx),
        (None, Some(_)) => instructions(course, ctx),
        (None, None) => vec![
            (ctx.key_hint(&format!("Not linked to Moodle yet. Press {CREATE_KEY} to create a key.")), ctx.theme.title),
            plain("A link takes the roster from a Moodle course, and sends it the posted grades when you ask."),
            plain(""),
            (
                format!("If a colleague has linked this course, copy their file to {}", state.path.display()),
                ctx.theme.dim,
            ),
        ],
    };

    if let Some(key) = &state.public_key {
        paragraphs.push(plain(""));
        paragraphs.extend(key.lines().map(|line| (line.to_owned(), ctx.theme.dim)));
    }
    paragraphs
}

fn describe_tool(tool: &Tool, state: &LinkState, ctx: &RenderContext) -> Vec<Paragraph> {
    vec![
        (format!("Linked to {}.", tool.address.host()), ctx.theme.good),
        plain(&ctx.key_hint(&format!(
            "Press {SYNC_GRADES} to send the posted grades. Press {SYNC_ROSTER} to get the roster. \
                 You see the changes first."
        ))),
        plain(""),
        plain(&format!("Tool: {}", tool.address)),
        plain(&format!("Client ID: {}", tool.client_id)),
        plain(&format!("File, with the private key: {}", state.path.display())),
    ]
}

fn instructions(course: &str, ctx: &RenderContext) -> Vec<Paragraph> {
    let step = |text: &str| (ctx.key_hint(text), ctx.theme.title);

    let mut paragraphs = vec![
        step(&format!("1. Press {COPY_KEY} to copy the key. `sync show {course}` prints it too.")),
        step(&format!("2. {} {}", link::FIRST_STEP, link::EARLIER_TOOL)),
    ];
    paragraphs.extend(link::TOOL_SETTINGS.map(|(field, value)| plain(&format!("{field}: {value}"))));
    paragraphs.push(step(&format!("3. {} Press {EDIT_LINK} to enter it.", link::LAST_STEP)));
    paragraphs
}

fn plain(text: &str) -> Paragraph {
    (text.to_owned(), Style::default())
}
