//! A generic screen for a form that makes one change, such as editing a module or asking for an extension. The user's
//! input is kept until the server has accepted the change.

pub mod keys;
mod pick;

use std::cell::OnceCell;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use jiff::tz::TimeZone;
use lectern_client::Reason;
use ratatui::layout::Rect;
use ratatui::text::Line;

use self::keys::{FILE_FORM_SCOPE, FORM_SCOPE, PICK_FILE, RUN_FORM, RUN_FORM_SCOPE, SAVE_FORM};
use self::pick::{PickScreen, Picked};
use crate::action::{Action, BACK, SEND, Scope};
use crate::operation::{Job, LiveData, Query, Ticket};
use crate::program::Program;
use crate::remote::Failure;
use crate::render_context::{Canvas, RenderContext};
use crate::screen::{About, Confirm, Cx, Event, KitWork, Screen, Tone, Unsaved, UserInput};
use crate::shared::SharedScreens;
use crate::text;
use crate::theme::ThemeName;
use crate::widgets::form::Form;
use crate::widgets::preview::{Preview, beside, content_width};
use crate::widgets::{Outcome, Part};

/// The title of a pane that shows something as students will see it.
pub const STUDENT_VIEW_TITLE: &str = "Student's view";

/// A validation error that prevents a form from being sent.
pub struct FieldError {
    /// The name of the invalid field.
    pub field: &'static str,
    /// The error message shown to the user.
    pub message: String,
}

/// Acts on the form's input, usually by starting the job that saves it.
type BuildFn<P> = Box<dyn Fn(&Form, &mut Cx<'_, P>) -> Result<Ticket<()>, FieldError>>;
/// Starts fetching the latest version of the edited item. The returned function builds a form from it, once it is there.
type ReloadFn<P> = Box<dyn Fn(&mut Cx<'_, P>) -> LatestFn<P>>;
/// Returns `None` while the latest version is loading, and `Some(None)` if it gives no form.
type LatestFn<P> = Box<dyn FnMut(&Form, &<P as Program>::Model) -> Option<Option<FormScreen<P>>>>;
/// Returns the question to ask before saving this input, if it looks like a mistake.
type DoubtFn = Box<dyn Fn(&Form) -> Option<Confirm>>;
/// Renders the input as students will see it, at the given width.
type PreviewFn = Box<dyn Fn(&Form, u16, &RenderContext) -> Vec<Line<'static>>>;
/// Words a note for the time and zone in which it is drawn.
type NoteFn = Box<dyn Fn(&RenderContext) -> String>;
/// Starts fetching what the form's explanations need.
type LoadFn<P> = Box<dyn FnOnce(&mut Cx<'_, P>)>;

/// The width that a form keeps beside its preview, so that labels fit beside their fields.
const WIDTH_BESIDE_PREVIEW: u16 = 76;

/// Shows a form, validates and sends its input, and handles errors and edit conflicts.
pub struct FormScreen<P: SharedScreens> {
    title: String,
    unsaved_label: &'static str,
    form: Form,
    zone: TimeZone,
    build: BuildFn<P>,
    on_conflict: Option<ReloadFn<P>>,
    latest: Option<LatestFn<P>>,
    /// After a conflict, tells the user that someone else changed the item and how to proceed.
    conflict_notice: Option<String>,
    sending: Ticket<()>,
    failure: Option<Failure>,
    notes: Vec<NoteFn>,
    warning: Option<String>,
    /// The names of the fields that hold file paths. The file picker can fill them in.
    file_fields: &'static [&'static str],
    picked: Picked,
    doubt: DoubtFn,
    preview: Option<PreviewFn>,
    load: Option<LoadFn<P>>,
    has_dates: bool,
    scope: &'static Scope,
    /// What the key bar calls sending the form.
    verb: &'static str,
    send_action: &'static Action,
    /// The name for the title line, if it isn't the title.
    name: Option<&'static str>,
    /// The words before the reason of a failure.
    failure_label: &'static str,
    clears_refused_input: bool,
}

impl<P: SharedScreens> FormScreen<P> {
    /// Creates the screen. `unsaved_label` is a phrase such as `the new module`. The warning about unsaved changes uses
    /// this phrase to refer to the form's input. The form closes when the job from `build` has succeeded.
    pub fn new(
        title: impl Into<String>,
        unsaved_label: &'static str,
        form: Form,
        build: impl Fn(&Form) -> Result<Job<P>, FieldError> + 'static,
    ) -> Self {
        Self::with(
            title.into(),
            unsaved_label,
            form,
            Box::new(move |form, cx| Ok(cx.start(build(form)?.quiet().closing()))),
        )
    }

    /// Creates a form that saves nothing, and is replaced by the screen from `build`.
    pub fn opening<S: Screen<P> + 'static>(
        title: String,
        unsaved_label: &'static str,
        form: Form,
        build: impl Fn(&Form) -> Result<S, FieldError> + 'static,
    ) -> Self {
        let open: BuildFn<P> = Box::new(move |form, cx| {
            cx.replace(build(form)?);
            Ok(Ticket::default())
        });
        Self {
            scope: &RUN_FORM_SCOPE,
            send_action: &RUN_FORM,
            verb: RUN_FORM.label,
            ..Self::with(title, unsaved_label, form, open)
        }
    }

    fn with(title: String, unsaved_label: &'static str, form: Form, build: BuildFn<P>) -> Self {
        Self {
            title,
            unsaved_label,
            form,
            zone: TimeZone::UTC,
            build,
            on_conflict: None,
            latest: None,
            conflict_notice: None,
            sending: Ticket::default(),
            failure: None,
            notes: Vec::new(),
            warning: None,
            file_fields: &[],
            picked: Picked::default(),
            doubt: Box::new(|_| None),
            preview: None,
            load: None,
            has_dates: false,
            scope: &FORM_SCOPE,
            verb: SAVE_FORM.label,
            send_action: &SAVE_FORM,
            name: None,
            failure_label: "NOT saved",
            clears_refused_input: false,
        }
    }

    /// Makes this a form that sends something, with keys of its own. `scope` must have [`SEND`]. The title line shows
    /// `name`, and a failure starts with `failure_label`, such as `NOT sent`.
    #[must_use]
    pub fn sending(self, scope: &'static Scope, name: &'static str, failure_label: &'static str) -> Self {
        Self { scope, send_action: &SEND, verb: SEND.label, name: Some(name), failure_label, ..self }
    }

    /// Empties a field whose input `build` refuses, because it may be a secret that was pasted by mistake.
    #[must_use]
    pub fn clearing_refused_input(self) -> Self {
        Self { clears_refused_input: true, ..self }
    }

    /// Shows `verb`, such as `delete`, in the key bar instead of `save`.
    #[must_use]
    pub fn verb(mut self, verb: &'static str) -> Self {
        self.verb = verb;
        self
    }

    /// Marks the named fields as file paths, which enables the file picker.
    #[must_use]
    pub fn file_fields(mut self, file_fields: &'static [&'static str]) -> Self {
        self.file_fields = file_fields;
        self.send_action = &SAVE_FORM;
        self
    }

    /// Opens the file picker for the focused field. If that field isn't a file field, the picker opens for the first
    /// file field instead.
    fn open_file_picker(&mut self, cx: &mut Cx<'_, P>) {
        let focused = self.form.focused();
        let Some(field) = self.file_fields.iter().find(|field| **field == focused).or_else(|| self.file_fields.first())
        else {
            return;
        };
        self.form.focus(field);
        let typed = self.form.paths(field).pop();
        let start = typed.and_then(|path| path.parent().map(ToOwned::to_owned)).unwrap_or_default();
        let start = if start.as_os_str().is_empty() { PathBuf::from(".") } else { start };
        cx.push(PickScreen::new(&start, Picked::clone(&self.picked)));
    }

    /// Sets the time zone of the form's dates. If this machine doesn't know the zone, the form uses UTC and says so in
    /// a note.
    #[must_use]
    pub fn zone(mut self, zone: TimeZone) -> Self {
        if zone.is_unknown() {
            return self.note("Dates are in UTC, because this computer does not know the course's time zone.");
        }
        self.zone = zone;
        self.has_dates = true;
        self
    }

    /// Asks before saving if `doubt` returns a question.
    #[must_use]
    pub fn confirm_if(mut self, doubt: impl Fn(&Form) -> Option<Confirm> + 'static) -> Self {
        self.doubt = Box::new(doubt);
        self
    }

    /// Shows the student's view beside the form, if the screen is wide enough.
    #[must_use]
    pub fn preview(mut self, preview: impl Fn(&Form, u16, &RenderContext) -> Vec<Line<'static>> + 'static) -> Self {
        self.preview = Some(Box::new(preview));
        self
    }

    /// Runs `query` when the form opens, and puts its output into `slot`, from which the fields explain their effect.
    #[must_use]
    pub fn loading<Q: Query>(mut self, query: Q, slot: Rc<OnceCell<Q::Output>>) -> Self {
        self.load = Some(Box::new(move |cx| {
            cx.fetch_then(query, move |result, cx| match result {
                Ok(output) => drop(slot.set(output)),
                Err(failure) => cx.toast(Tone::Bad, failure.sentence()),
            });
        }));
        self
    }

    /// Adds a note above the fields.
    #[must_use]
    pub fn note(self, note: impl Into<String>) -> Self {
        let note = note.into();
        self.timed_note(move |_| note.clone())
    }

    /// Adds a note that names a time.
    #[must_use]
    pub fn timed_note(mut self, note: impl Fn(&RenderContext) -> String + 'static) -> Self {
        self.notes.push(Box::new(note));
        self
    }

    /// Sets a highlighted warning above the fields.
    #[must_use]
    pub fn warning(mut self, warning: Option<String>) -> Self {
        self.warning = warning;
        self
    }

    /// Enables recovery from edit conflicts.
    ///
    /// If someone else changed the item first, `query` fetches the changed version and `rebuild` creates a new form from
    /// that version. The user's edits are copied into the new form, and can then be saved on top of the changed
    /// version.
    #[must_use]
    pub fn on_conflict<Q: Query>(
        mut self,
        query: Q,
        rebuild: impl Fn(Q::Output, &Form, &P::Model) -> Option<Self> + 'static,
    ) -> Self {
        let rebuild = Rc::new(rebuild);
        self.on_conflict = Some(Box::new(move |cx| {
            let mut ticket = cx.fetch(query.clone());
            let rebuild = Rc::clone(&rebuild);
            Box::new(move |form, model| Some(ticket.take()?.ok().and_then(|latest| rebuild(latest, form, model))))
        }));
        self
    }

    /// Takes over the form that was built from the latest version after a conflict, and carries over the user's edits.
    fn merge_latest(&mut self, latest: Option<Self>, cx: &mut Cx<'_, P>) {
        let Some(latest) = latest else {
            // The latest version couldn't be loaded, so report the original error.
            return self.failure.iter().for_each(|failure| cx.toast(Tone::Bad, failure.sentence()));
        };
        let before = std::mem::replace(&mut self.form, latest.form);
        (self.title, self.notes, self.zone, self.build, self.on_conflict) =
            (latest.title, latest.notes, latest.zone, latest.build, latest.on_conflict);
        self.warning = latest.warning;
        self.doubt = latest.doubt;
        self.preview = latest.preview;
        if let Some(load) = latest.load {
            load(cx);
        }

        let conflicts = self.form.merge_edits(&before).join(", ");
        self.form.move_linked_dates(&self.date_context(cx));
        let notice = if conflicts.is_empty() {
            format!("Someone else changed this. The form has both changes. Press {SEND} to save.")
        } else {
            format!("Someone also changed {conflicts}. Press {SEND} to replace their change with yours.")
        };
        cx.toast(Tone::Bad, &*notice);
        self.conflict_notice = Some(notice);
    }

    /// Returns the time and the zone in which the form's dates are read.
    fn date_context(&self, cx: &Cx<'_, P>) -> RenderContext {
        RenderContext { zone: self.zone.clone(), now_ms: cx.now_ms, ..RenderContext::new(ThemeName::Mono, true) }
    }

    fn send(&mut self, cx: &mut Cx<'_, P>) {
        if self.sending.is_running() {
            return;
        }
        if self.form.check(&self.date_context(cx)).is_err() {
            return;
        }
        match (self.doubt)(&self.form) {
            Some(question) => _ = cx.confirm(question),
            None => self.send_checked(cx),
        }
    }

    fn send_checked(&mut self, cx: &mut Cx<'_, P>) {
        self.sending = match (self.build)(&self.form, cx) {
            Ok(ticket) => ticket,
            Err(error) => {
                if self.clears_refused_input {
                    self.form.set(error.field, "");
                }
                self.form.set_error(error.field, &error.message);
                return;
            }
        };
        self.failure = None;
        self.conflict_notice = None;
        self.latest = None;
        self.form.set_busy(true);
    }

    /// Returns the notes and the state of sending, which are shown above the fields.
    fn header(&self, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let theme = ctx.theme;
        let mut lines: Vec<Line<'static>> = Vec::new();
        for note in &self.notes {
            lines.extend(text::wrapped(&ctx.key_hint(&note(ctx)), width, theme.dim));
        }
        let [ours, theirs] = [&self.zone, &ctx.zone].map(|zone| text::zone_name(ctx.now_ms, zone));
        if self.has_dates && ours != theirs {
            let note = format!("Dates here are in the course's time, {ours}. Lists show yours, {theirs}.");
            lines.extend(text::wrapped(&note, width, theme.dim));
        }
        if let Some(warning) = &self.warning {
            lines.extend(text::wrapped(&ctx.key_hint(warning), width, theme.warn));
        }
        if self.sending.is_running() {
            let status = match self.sending.progress() {
                Some(progress) if progress.bytes_total > 0 => format!(
                    "Uploading: {} of {} ({}%)",
                    text::size(progress.bytes_done),
                    text::size(progress.bytes_total),
                    progress.bytes_done * 100 / progress.bytes_total
                ),
                _ => "Saving".into(),
            };
            lines.push(Line::styled(status, theme.info));
        } else if let Some(failure) = &self.failure {
            let status = match &self.conflict_notice {
                Some(notice) => format!("Failed. {notice}"),
                None if failure.transient => {
                    format!("{}: {} (press {SEND} to try again)", self.failure_label, failure.sentence())
                }
                // The same input would be refused again.
                None => format!("{}: {}", self.failure_label, failure.sentence()),
            };
            lines.extend(text::wrapped(&ctx.key_hint(&status), width, theme.bad));
        }
        lines
    }

    /// Returns the context that shows the form's dates in the course's time zone rather than the user's.
    fn in_course_zone(&self, ctx: &RenderContext) -> RenderContext {
        RenderContext { zone: self.zone.clone(), ..ctx.clone() }
    }

    /// Splits `area` between the form and its preview, if it has one and both fit.
    fn beside_preview(&self, area: Rect, ctx: &RenderContext) -> Option<(Rect, Rect, &PreviewFn)> {
        let (left, right) = beside(area, WIDTH_BESIDE_PREVIEW, ctx);
        Some((left, right.filter(|_| left.width >= WIDTH_BESIDE_PREVIEW)?, self.preview.as_ref()?))
    }

    fn fail(&mut self, failure: Failure, cx: &mut Cx<'_, P>) {
        self.form.set_busy(false);
        match &self.on_conflict {
            // Fetch the latest version first. The conflict is reported once that version arrives.
            Some(reload) if failure.has_reason(Reason::StaleRevision) => self.latest = Some(reload(cx)),
            // A form that sends is short, so the reason above its fields is always in view.
            _ if *self.send_action == SEND => {}
            _ => cx.toast(Tone::Bad, failure.sentence()),
        }
        self.failure = Some(failure);
    }
}

impl<P: SharedScreens> Screen<P> for FormScreen<P> {
    fn about(&self, _model: &P::Model) -> About {
        let scope = if self.file_fields.is_empty() { self.scope } else { &FILE_FORM_SCOPE };

        // Lowercase only the first character, because the rest may contain a name.
        let mut chars = self.name.unwrap_or(&self.title).chars();
        let title: String = chars.next().into_iter().flat_map(char::to_lowercase).chain(chars).collect();
        About::new(scope, title)
    }

    fn disabled(&self, action: &Action, _model: &P::Model) -> Option<String> {
        (action == self.send_action && self.sending.is_running()).then(|| "Saving …".into())
    }

    fn bar_label(&self, action: &Action) -> &'static str {
        if action == self.send_action { self.verb } else { action.label }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<P>> {
        self.form.queries()
    }

    fn on(&mut self, event: Event<'_, P>, cx: &mut Cx<'_, P>) {
        match event {
            Event::Opened => {
                if let Some(load) = self.load.take() {
                    load(cx);
                }
            }
            Event::Resumed => {
                let paths: Vec<String> = self.picked.take().iter().map(|path| quote_path(path)).collect();
                if !paths.is_empty() {
                    let field = self.form.focused().to_owned();
                    self.form.set(&field, &paths.join(" "));
                }
            }
            Event::Answered => {
                match self.sending.take() {
                    Some(Ok(())) => self.form.mark_saved(),
                    Some(Err(failure)) => self.fail(failure, cx),
                    None => {}
                }
                if let Some(latest) = self.latest.as_mut().and_then(|latest| latest(&self.form, cx.model)) {
                    self.merge_latest(latest, cx);
                }
            }
            Event::Confirmed(_) => self.send_checked(cx),
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, P>) -> bool {
        match *action {
            PICK_FILE => self.open_file_picker(cx),
            _ if action == self.send_action => self.send(cx),
            BACK => return false,
            _ => return self.form.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.form)
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, P>) {
        let outcome = input.give_to(self.part());
        self.form.move_linked_dates(&self.date_context(cx));
        if outcome == Outcome::Chosen {
            let send = self.send_action;
            cx.try_act(self, send);
        }
        if let Some(copied) = self.form.take_copied() {
            cx.kit(KitWork::Copy(copied));
        }
    }

    fn unsaved(&self, _model: &P::Model) -> Option<Unsaved> {
        self.form.is_dirty().then(|| self.sending.unsaved(self.unsaved_label))
    }

    fn wakes_at(&self, _model: &P::Model, _now_ms: i64) -> Option<i64> {
        self.form.wakes_at()
    }

    fn height(&self, _model: &P::Model, width: u16, area: Rect, ctx: &RenderContext) -> Option<u16> {
        if self.beside_preview(area, ctx).is_some() {
            return None;
        }
        self.form.popup_height(width, self.header(width - 2, ctx).len(), &self.in_course_zone(ctx))
    }

    fn view(&self, _model: &P::Model, area: Rect, canvas: &mut Canvas<'_>) {
        let area = match self.beside_preview(area, canvas.ctx) {
            Some((left, right, preview)) => {
                let lines = preview(&self.form, content_width(right), &self.in_course_zone(canvas.ctx));
                Preview { title: STUDENT_VIEW_TITLE.into(), lines }.view(right, canvas);
                left
            }
            None => area,
        };
        let inner = canvas.pane(area, &self.title, true);
        let header = self.header(inner.width, canvas.ctx);

        let ctx = self.in_course_zone(canvas.ctx);
        let mut form_canvas = Canvas::new(canvas.buf, &ctx);
        self.form.view_with_header(header, inner, &mut form_canvas);
        canvas.cursor = form_canvas.cursor;
    }
}

/// Quotes or escapes a path so that a path field parses it as a single path.
fn quote_path(path: &Path) -> String {
    lectern_base::platform::shell::quote(lectern_base::platform::System::CURRENT, &path.to_string_lossy())
}
