//! Shows a submitted file or text with line numbers and colours, and each comment below its line.

use std::cell::{Cell, RefCell};
use std::path::PathBuf;
use std::time::SystemTime;

use crossterm::event::MouseEvent;
use lectern_client::read_regular;
use lectern_frontend::features::coursework::source::{Source, comments_on};
use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::operation::{Live, LiveData};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Cx, Screen, UserInput};
use lectern_tui_kit::theme::Theme;
use lectern_tui_kit::widgets::markdown::without_backticks;
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::{code, placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::keys::{ATTEMPT_TEXT_SCOPE, NEXT_COMMENT, PREVIOUS_COMMENT};
use super::layout::wrap_code;
use crate::app::model::Model;
use crate::app::program::Student;
use crate::ui::in_background;

/// A document to display: a submitted file or text, a file attached to a grade, or a local file.
#[derive(Clone, Debug, PartialEq)]
pub enum Document {
    /// The text of an attempt.
    Text(Source),
    /// A file and the comments on it.
    File(v1::FileRef, Vec<v1::LineComment>),
    /// A file on this machine, the time when it was saved, and notes on its lines.
    Local(PathBuf, SystemTime, Vec<v1::LineComment>),
}

impl Document {
    /// Returns the text and the files of an attempt.
    pub fn all(submission: &v1::Submission) -> Vec<Self> {
        let text = Source::of_text(submission);
        let text = (!submission.text.is_empty() || !text.comments.is_empty()).then_some(Self::Text(text));
        let files =
            submission.files.iter().map(|file| Self::File(file.clone(), comments_on(submission, &file.file_id)));
        text.into_iter().chain(files).collect()
    }

    /// Returns the file's name, or the word "text" for a text submission.
    pub fn name(&self) -> String {
        match self {
            Self::Text(_) => "text".into(),
            Self::File(file, _) => file.name.clone(),
            Self::Local(path, ..) => path.file_name().unwrap_or_default().to_string_lossy().into_owned(),
        }
    }

    /// Returns the file, if it is stored on the server.
    pub fn file(&self) -> Option<&v1::FileRef> {
        if let Self::File(file, _) = self { Some(file) } else { None }
    }

    pub fn comment_count(&self) -> usize {
        match self {
            Self::Text(source) => source.comments.len(),
            Self::File(_, comments) | Self::Local(_, _, comments) => comments.len(),
        }
    }
}

/// The maximum size of a file that is read for display.
const MAX_SHOWN_BYTES: u64 = 4 << 20;

impl Query for Document {
    type Output = Source;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Source> {
        match self.clone() {
            Self::Text(source) => Ok(source),
            Self::File(file, comments) => Source::fetch(&file, comments, session).await,
            Self::Local(path, _, comments) => read(path, comments).await,
        }
    }
}

/// Reads a file for display.
async fn read(path: PathBuf, comments: Vec<v1::LineComment>) -> Result<Source> {
    in_background(move || {
        let bytes = read_regular(&path, MAX_SHOWN_BYTES)?;
        Ok(Source::decode(&path.to_string_lossy(), &bytes, comments))
    })
    .await
}

/// A document's screen rows, cached for one width and theme.
struct Rows {
    key: (u16, Theme),
    lines: Vec<Line<'static>>,
    /// The index in `lines` at which each comment starts.
    comments: Vec<usize>,
}

/// A scrollable view of one document.
#[derive(Default)]
pub struct SourceView {
    document: Option<Document>,
    /// The screen lists it among its queries.
    pub source: Live<Document>,
    rows: RefCell<Option<Rows>>,
    scroll: Scroll,
    /// The index of the comment that the user last went to.
    comment: usize,
    /// Whether the next draw must scroll to the current comment.
    reveals_comment: Cell<bool>,
}

impl SourceView {
    /// Shows a document, scrolled to its first comment. Does nothing if the document is already shown.
    pub fn show(&mut self, document: &Document) {
        if self.document.as_ref() == Some(document) {
            return;
        }
        *self = Self { document: Some(document.clone()), reveals_comment: Cell::new(true), ..Self::default() };
        match document {
            Document::Text(source) => self.source.put(source.clone()),
            _ => self.source.set(document.clone()),
        }
    }

    /// Scrolls, or goes to another comment. Returns false for other actions, and if there is no such comment.
    pub fn act(&mut self, action: &Action) -> bool {
        let count = self.document.as_ref().map_or(0, Document::comment_count);
        match *action {
            NEXT_COMMENT if self.comment + 1 < count => self.comment += 1,
            PREVIOUS_COMMENT if self.comment > 0 => self.comment -= 1,
            _ => return self.scroll.act(action),
        }
        self.reveals_comment.set(true);
        true
    }

    /// Jumps to the comment at `index`, or to the last comment if `index` is out of range.
    pub fn go_to_comment(&mut self, index: usize) {
        self.comment = index.min(self.document.as_ref().map_or(0, Document::comment_count).saturating_sub(1));
        self.reveals_comment.set(true);
    }

    pub fn mouse(&mut self, event: MouseEvent) {
        self.scroll.mouse(event);
    }

    pub fn view(&self, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(area) = placeholders::draw_load_state(self.source.remote(), "the file", area, canvas) else { return };
        let (Some(source), Some(document)) = (self.source.value(), &self.document) else { return };
        let mut cached = self.rows.borrow_mut();
        cached.take_if(|rows| rows.key != (area.width, canvas.ctx.theme));
        let rows = cached.get_or_insert_with(|| lay_out(source, &document.name(), area.width, canvas.ctx));
        if self.reveals_comment.take()
            && let Some(row) = rows.comments.get(self.comment)
        {
            self.scroll.scroll_to(row.saturating_sub(usize::from(area.height) / 2));
        }
        self.scroll.view(rows.lines.len(), |at| rows.lines[at].clone(), area, canvas);
    }
}

fn lay_out(source: &Source, name: &str, width: u16, ctx: &RenderContext) -> Rows {
    let theme = ctx.theme;
    let mut rows = Rows { key: (width, theme), lines: Vec::new(), comments: Vec::new() };
    let content = source.text.as_deref().unwrap_or_default();
    if source.text.is_none() {
        rows.lines.extend(text::wrapped("This file can't be shown here.", width, theme.dim));
    }
    let digits = if source.is_notebook { 0 } else { content.lines().count().to_string().len().max(2) };
    let body_width = usize::from(width).saturating_sub(digits + 1).max(1);
    let tokens = code::language(name).map(|language| code::tokenize(language, content));
    let mut comments = source.comments.iter().peekable();
    for (index, line) in content.lines().enumerate() {
        let wrapped = match tokens.as_ref().and_then(|tokens| tokens.get(index)) {
            Some(tokens) => wrap_code(&code::coloured(line, tokens, &theme), body_width),
            None => text::wrap(line, body_width).into_iter().map(|row| vec![Span::raw(row)]).collect(),
        };
        let is_commented = comments.peek().is_some_and(|(line, _)| *line <= index + 1);
        let mut number = if source.is_notebook { String::new() } else { (index + 1).to_string() };
        for mut spans in wrapped {
            let gutter = format!("{:>digits$} ", std::mem::take(&mut number));
            spans.insert(0, Span::styled(gutter, if is_commented { theme.info } else { theme.dim }));
            rows.lines.push(Line::from(spans));
        }
        while let Some((_, comment)) = comments.next_if(|(line, _)| *line <= index + 1) {
            add_comment(&mut rows, comment, "", digits + 1, ctx);
        }
    }
    // The remaining comments refer to lines that aren't shown, so list them at the end.
    for (_, comment) in comments {
        add_comment(&mut rows, comment, &format!("line {}: ", comment.line), 0, ctx);
    }
    rows
}

fn add_comment(rows: &mut Rows, comment: &v1::LineComment, prefix: &str, indent: usize, ctx: &RenderContext) {
    let author = comment.author.as_ref().map_or_default(|author| format!(" ({})", author.name));
    let body = format!("{prefix}{}{author}", without_backticks(comment.text.trim_end()));
    let mut mark = if ctx.plain { "^" } else { "╰" };
    rows.comments.push(rows.lines.len());
    for row in text::wrap(&body, usize::from(rows.key.0).saturating_sub(indent + 2).max(1)) {
        let line = format!("{:indent$}{} {row}", "", std::mem::replace(&mut mark, " "));
        rows.lines.push(Line::styled(line, ctx.theme.info));
    }
}

pub struct SourceScreen {
    document: Document,
    view: SourceView,
}

impl SourceScreen {
    /// Creates the screen. A file is loaded when the screen opens.
    pub fn new(document: Document) -> Self {
        let mut view = SourceView::default();
        view.show(&document);
        Self { document, view }
    }
}

impl Screen<Student> for SourceScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&ATTEMPT_TEXT_SCOPE, self.document.name())
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        let is_jump = matches!(*action, NEXT_COMMENT | PREVIOUS_COMMENT);
        (is_jump && self.document.comment_count() < 2).then(|| "There are no other comments.".into())
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Student>> {
        vec![&mut self.view.source]
    }

    fn act(&mut self, action: &Action, _cx: &mut Cx<'_, Student>) -> bool {
        self.view.act(action)
    }

    fn input(&mut self, input: UserInput<'_>, _cx: &mut Cx<'_, Student>) {
        if let UserInput::Mouse(event) = input {
            self.view.mouse(event);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, &self.document.name(), true);
        self.view.view(inner, canvas);
    }
}
