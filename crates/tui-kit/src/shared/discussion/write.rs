//! The screen for writing a question, a regrade request, a published answer or an announcement. It also edits existing
//! announcements.

use std::marker::PhantomData;

use crossterm::event::KeyEvent;
use lectern_client::Reason;
use lectern_frontend::features::messages::published;
use lectern_proto::v1;
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::compose_drafts::ComposeDraft;
use super::theirs::TheirVersion;
use super::{AnnouncementDetails, Audiences, Change, ChangeResult, Message, Role, ThreadScreen, Unsent, WRITE_SCOPE};
use crate::action::{Action, BACK, Group, NEXT_FIELD, PREVIOUS_FIELD, SEND};
use crate::operation::Ticket;
use crate::program::{KitAnswer, Program};
use crate::remote::{Failure, RequestId};
use crate::render_context::Canvas;
use crate::screen::{About, Cx, Event, KitWork, Screen, Tone, Unsaved, UserInput};
use crate::shared::SharedScreens;
use crate::widgets::editor::Editor;
use crate::widgets::line::{LineInput, split_title};
use crate::widgets::{Outcome, Part as _};
use crate::{shared, text};

/// Returns the focus to the text fields.
pub const TYPE: Action = Action::new("type", &["enter", "i"], "type", "Continue typing.").in_bar();
/// Opens the body in the user's external editor.
pub const EDIT: Action =
    Action::new("edit", &["e", "alt-e", "f4"], "editor", "Write the text in your own editor ($VISUAL, $EDITOR).")
        .in_bar()
        .in_text();
/// Toggles whether only the staff see a question, or selects the next section for an announcement.
pub const AUDIENCE: Action = Action::new(
    "audience",
    &["alt-p", "f6", "p"],
    "audience",
    "Choose who sees it: the course, its staff or a section.",
)
.in_bar()
.in_text();
/// Toggles whether other students see the asker's name.
pub const ANONYMOUS: Action =
    Action::new("anonymous", &["alt-a", "f7", "n"], "anonymous", "Hide your name from other students, or show it.")
        .in_bar()
        .in_text();

/// Toggles between asking the tutor and asking the instructor.
pub const TUTOR: Action =
    Action::new("tutor", &["alt-t", "f8", "t"], "tutor", "Ask the tutor, or your instructor.").in_text();

/// The actions of the writing screen.
pub const WRITE: Group = Group {
    name: "write",
    title: "Writing",
    actions: &[SEND, NEXT_FIELD, PREVIOUS_FIELD, TYPE, EDIT, AUDIENCE, ANONYMOUS, TUTOR],
};

const MAX_BODY_BYTES: usize = 64 * 1024;

#[derive(Clone, Debug, PartialEq)]
enum Kind {
    Question {
        assignment: String,
        private: bool,
        anonymous: bool,
        tutor: bool,
        role: Role,
    },
    /// A private question to the staff about the quiz or exam that the student is taking.
    ExamQuestion {
        assignment: String,
    },
    /// A thread's question, reworded and published together with its answer.
    Publication {
        from: u64,
        assignment: String,
        /// The student who asked. Set to `None` once the user has been warned that the text names this student.
        asker: Option<v1::PersonRef>,
    },
    Announcement,
    /// An edit of an existing announcement, based on the given revision.
    Edit {
        announcement_id: String,
        revision: u32,
    },
    /// A request to regrade the user's work on this assignment.
    Regrade {
        assignment: String,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Focus {
    Title,
    Body,
    Theirs,
    Nothing,
}

/// A screen for writing a title and a body, and for choosing who sees them.
pub struct WriteScreen<P> {
    course: String,
    kind: Kind,
    title: LineInput,
    body: Editor,
    /// The initial title and body, used to detect unsaved changes.
    initial: (String, String),
    theirs: Option<TheirVersion>,
    focus: Focus,
    draft: ComposeDraft,
    /// The section that an announcement is for, or `None` for the whole course.
    section: Option<String>,
    audiences: Ticket<Vec<String>>,
    their_version: Ticket<v1::Announcement>,
    program: PhantomData<fn() -> P>,
}

impl<P: SharedScreens> WriteScreen<P> {
    /// Creates a screen for asking a question. `assignment` is empty if the question isn't about an assignment.
    pub fn question(course: &str, assignment: &str, role: Role) -> Self {
        let assignment = assignment.to_owned();
        Self::new(course, Kind::Question { assignment, private: false, anonymous: false, tutor: false, role })
    }

    /// Creates a screen for a student's question that only the staff see, unless the student changes that.
    pub fn private_question(course: &str) -> Self {
        let (assignment, role) = (String::new(), Role::Student);
        Self::new(course, Kind::Question { assignment, private: true, anonymous: false, tutor: false, role })
    }

    /// Creates a screen for a private question during a quiz or an exam. It needs no title.
    pub fn exam_question(course: &str, assignment: &str) -> Self {
        let kind = Kind::ExamQuestion { assignment: assignment.to_owned() };
        Self { focus: Focus::Body, ..Self::new(course, kind) }
    }

    /// Creates a screen for a regrade request. The title field holds the criterion, which is optional. The body is
    /// required, so it gets the focus first.
    pub fn regrade(course: &str, assignment: &str) -> Self {
        let kind = Kind::Regrade { assignment: assignment.to_owned() };
        Self { focus: Focus::Body, ..Self::new(course, kind) }
    }

    /// Creates a screen for a regrade request about the rubric criterion with this key.
    pub fn regrade_criterion(course: &str, assignment: &str, criterion: &str) -> Self {
        let mut screen = Self::regrade(course, assignment);
        screen.title.set(criterion);
        screen.initial = screen.title_and_body();
        screen
    }

    /// Creates a screen for publishing `answer`. The title is copied from the thread only if the thread is public.
    pub fn publication(thread: &v1::Thread, answer: &str) -> Self {
        let (assignment, asker) = (thread.assignment_slug.clone(), thread.author.clone());
        let mut screen = Self::new(&thread.course_slug, Kind::Publication { from: thread.number, assignment, asker });
        // A private question's title could identify the asker, even without their name.
        if thread.visibility() == v1::ThreadVisibility::Course {
            screen.title.set(&thread.title);
        }
        screen.body.set_text(answer);
        screen.initial = screen.title_and_body();
        screen
    }

    /// Creates a screen for writing a new announcement.
    pub fn announcement(course: &str) -> Self {
        Self::new(course, Kind::Announcement)
    }

    /// Creates a screen for editing an existing announcement.
    pub fn edit(announcement: &v1::Announcement) -> Self {
        let (announcement_id, revision) = (announcement.announcement_id.clone(), announcement.revision);
        let mut screen = Self::new(&announcement.course_slug, Kind::Edit { announcement_id, revision });
        screen.title.set(&announcement.title);
        screen.body.set_text(&announcement.body);
        screen.initial = screen.title_and_body();
        screen
    }

    fn new(course: &str, kind: Kind) -> Self {
        Self {
            course: course.to_owned(),
            kind,
            title: LineInput::default(),
            body: Editor::new("").max_bytes(MAX_BODY_BYTES).placeholder("The text"),
            initial: (String::new(), String::new()),
            theirs: None,
            focus: Focus::Title,
            draft: ComposeDraft::default(),
            section: None,
            audiences: Ticket::default(),
            their_version: Ticket::default(),
            program: PhantomData,
        }
    }

    fn title_and_body(&self) -> (String, String) {
        (self.title.text().to_owned(), self.body.text())
    }

    /// Returns the change to send, or `None` if a required field is empty.
    fn validated_change(&self) -> Option<Change> {
        // For the tutor and in an exam, one line is a whole question.
        if let Change::Ask(mut request) = self.to_change()
            && (request.asked_of() == v1::AskedOf::Tutor || self.is_exam_question())
        {
            if request.body.trim().is_empty() {
                request.body.clone_from(&request.title);
            } else if request.title.is_empty() {
                request.title = lectern_frontend::features::messages::tutor::title(&request.body);
            }
            return (!request.title.is_empty()).then_some(Change::Ask(request));
        }
        let is_titled = self.is_regrade() || !self.title.text().trim().is_empty();
        (is_titled && !self.body.text().trim().is_empty()).then(|| self.to_change())
    }

    /// Builds the change from the current fields, even if required ones are empty.
    fn to_change(&self) -> Change {
        let (title, body) = (self.title.text().trim().to_owned(), self.body.text());
        let course = self.course.clone();
        match &self.kind {
            Kind::Regrade { assignment } => {
                let assignment = assignment.clone();
                Change::AskRegrade(v1::RequestRegradeRequest { course, assignment, criterion: title, body })
            }
            Kind::Publication { from, assignment, .. } => {
                Change::Publish { from: *from, request: published::request(course, assignment.clone(), title, body) }
            }
            Kind::Announcement => {
                let sections = self.section.iter().cloned().collect();
                Change::Announce(v1::CreateAnnouncementRequest { course, title, body, sections, ..Default::default() })
            }
            Kind::Edit { announcement_id, revision } => Change::Edit(v1::UpdateAnnouncementRequest {
                course,
                announcement_id: announcement_id.clone(),
                title: Some(title),
                body: Some(body),
                base_revision: Some(*revision),
            }),
            Kind::ExamQuestion { assignment } => Change::Ask(v1::CreateThreadRequest {
                course,
                assignment: assignment.clone(),
                title,
                body,
                visibility: v1::ThreadVisibility::Private.into(),
                asked_of: v1::AskedOf::Instructor.into(),
                ..Default::default()
            }),
            Kind::Question { assignment, private, anonymous, tutor, .. } => {
                let visibility =
                    if *private || *tutor { v1::ThreadVisibility::Private } else { v1::ThreadVisibility::Course };
                Change::Ask(v1::CreateThreadRequest {
                    course,
                    assignment: assignment.clone(),
                    title,
                    body,
                    visibility: visibility.into(),
                    anonymous: *anonymous && !private && !tutor,
                    asked_of: if *tutor { v1::AskedOf::Tutor } else { v1::AskedOf::Instructor }.into(),
                    answer: String::new(),
                })
            }
        }
    }

    /// Restores an unsent draft that was saved on this machine.
    fn restore_draft(&mut self, unsent: Unsent, cx: &mut Cx<'_, P>) {
        if let Kind::Question { private, anonymous, tutor, .. } = &mut self.kind {
            (*private, *anonymous, *tutor) = (unsent.private, unsent.anonymous, unsent.tutor);
        }
        self.title = LineInput::new(&unsent.title);
        self.body.set_text(&unsent.body);
        self.draft.resume(unsent.key, self.to_change());
        cx.toast(Tone::Plain, "Restored your unsent draft.");
    }

    fn required_fields_message(&self) -> &'static str {
        match self.kind {
            Kind::Regrade { .. } => "Write a reason first.",
            Kind::ExamQuestion { .. } => "Write your question first.",
            _ => "Write a title and a message first.",
        }
    }

    fn is_exam_question(&self) -> bool {
        matches!(self.kind, Kind::ExamQuestion { .. })
    }

    fn is_publication(&self) -> bool {
        matches!(self.kind, Kind::Publication { .. })
    }

    fn is_regrade(&self) -> bool {
        matches!(self.kind, Kind::Regrade { .. })
    }

    fn send(&mut self, cx: &mut Cx<'_, P>) {
        if self.draft.is_under_way() {
            return;
        }
        if let Some(why) = self.body.too_long() {
            return cx.toast(Tone::Bad, why);
        }
        let Some(change) = self.validated_change() else {
            return cx.toast(Tone::Bad, self.required_fields_message());
        };
        if let Kind::Publication { asker, .. } = &mut self.kind
            && let Some(name) =
                asker.as_ref().and_then(|it| published::find_name(it, &[self.title.text(), &self.body.text()]))
        {
            *asker = None;
            return cx
                .toast(Tone::Bad, format!("The text names {name}, who asked. Reword it, or send it again as it is."));
        }
        self.draft.send(change, cx);
        self.focus = Focus::Nothing;
    }

    fn cycle_focus(&mut self, back: bool) {
        self.focus = match (self.focus, back) {
            (Focus::Title, true) | (Focus::Body, false) if self.theirs.is_some() => Focus::Theirs,
            (Focus::Title, _) | (Focus::Theirs, true) => Focus::Body,
            _ => Focus::Title,
        };
    }

    /// Addresses the announcement to the next section. After the last section, cycles back to the whole course.
    fn select_next_section(&mut self, names: Result<Vec<String>, Failure>, cx: &mut Cx<'_, P>) {
        match names {
            Ok(_) if self.draft.is_under_way() => {}
            Ok(names) => {
                let current = names.iter().position(|name| Some(name) == self.section.as_ref());
                self.section = names.into_iter().nth(current.map_or(0, |at| at + 1));
            }
            Err(failure) => cx.toast(Tone::Bad, failure.sentence()),
        }
    }

    /// Fetches the current version of the announcement after an edit conflict.
    fn fetch_their_version(&mut self, cx: &mut Cx<'_, P>) {
        if let Kind::Edit { announcement_id, .. } = &self.kind {
            self.their_version =
                cx.fetch(AnnouncementDetails { course: self.course.clone(), id: announcement_id.clone() });
        }
    }

    /// Shows the colleague's conflicting version. The user's text is kept, and sending that text again overwrites the
    /// colleague's version.
    fn show_their_version(&mut self, theirs: Result<v1::Announcement, Failure>, cx: &mut Cx<'_, P>) {
        match (theirs, &mut self.kind) {
            (Ok(theirs), Kind::Edit { revision, .. }) => {
                *revision = theirs.revision;
                self.theirs = Some(TheirVersion::new(&theirs));
            }
            (Err(failure), _) => cx.toast(Tone::Bad, failure.sentence()),
            _ => {}
        }
    }

    fn heading(&self) -> &'static str {
        match self.kind {
            Kind::Question { .. } => "A question",
            Kind::ExamQuestion { .. } => "A question to the staff",
            Kind::Publication { .. } => "An answer to publish",
            Kind::Announcement | Kind::Edit { .. } => "An announcement",
            Kind::Regrade { .. } => "A regrade request",
        }
    }

    fn audience(&self) -> String {
        match &self.kind {
            Kind::Announcement => match &self.section {
                Some(section) => format!("Only the section {} sees it.", text::clean(section)),
                None => "The whole course sees it.".into(),
            },
            Kind::Publication { .. } => {
                "The whole course sees it, with your name only. The tutor shows it to students who ask the same.".into()
            }
            Kind::Edit { .. } => {
                "The course sees that it was edited. People who have read it are not notified again.".into()
            }
            Kind::Regrade { assignment } => {
                format!("About {assignment}. Your grader answers it. The staff and your team see it.")
            }
            Kind::ExamQuestion { assignment } => {
                format!("About {assignment}. Only the staff see it. Your time keeps running.")
            }
            Kind::Question { assignment, tutor: true, .. } => {
                let about = if assignment.is_empty() { String::new() } else { format!("About {assignment}. ") };
                format!("{about}The tutor answers from the course's pages; only you and the staff see it.")
            }
            Kind::Question { assignment, private, anonymous, role, .. } => {
                let about = if assignment.is_empty() { String::new() } else { format!("About {assignment}. ") };
                let seen = if *private { "Only the course's staff see it" } else { "The whole course sees it" };
                let name = match (private, anonymous, role) {
                    (false, true, Role::Student) => "; other students do not see your name.",
                    (false, true, Role::Staff) => "; students do not see your name.",
                    (false, false, _) => ", with your name.",
                    (true, ..) => ".",
                };
                // Only students can ask the tutor, so the hint for that key appears here instead of in the key bar.
                let tutor = if *role == Role::Student { &format!(" {TUTOR} asks the tutor.") } else { "" };
                format!("{about}{seen}{name}{tutor}")
            }
        }
    }

    fn on_message(&mut self, request: RequestId, message: P::Message, cx: &mut Cx<'_, P>) {
        let result = match P::into_shared(message) {
            Some(shared::Message::Discussion(Message::Changed(result))) => result,
            Some(shared::Message::Discussion(Message::DraftSaved(key))) => return self.draft.mark_saved(key),
            Some(shared::Message::Discussion(Message::DraftLoaded(Some(unsent))))
                if self.title_and_body() == self.initial =>
            {
                return self.restore_draft(unsent, cx);
            }
            _ => return,
        };
        if let Some(made) = self.draft.finish(request, result) {
            let is_held = matches!(&made, ChangeResult::Thread(thread) if thread.awaits_exam_end);
            if let (Kind::Question { tutor: true, role, .. }, ChangeResult::Thread(thread)) = (&self.kind, made) {
                // Open the new thread, where the tutor's answer will appear.
                cx.replace(ThreadScreen::new(thread, *role));
                return;
            }
            let done = match self.kind {
                _ if is_held => "Posted. It stays private until the exam has closed for everybody.",
                Kind::Question { .. } => "Your question is posted.",
                Kind::ExamQuestion { .. } => "Your question is sent. The app tells you when the staff answer.",
                Kind::Publication { .. } => "The answer is published.",
                Kind::Announcement => "The announcement is posted.",
                Kind::Edit { .. } => "Announcement saved.",
                Kind::Regrade { .. } => "Your request is sent. You get the answer in its thread.",
            };
            cx.toast(Tone::Good, done);
            cx.pop();
        } else if let Some(failure) = self.draft.failure() {
            if failure.has_reason(Reason::StaleRevision) {
                return self.fetch_their_version(cx);
            }
            cx.toast(Tone::Bad, failure.sentence());
        }
    }

    fn on_key(&mut self, key: KeyEvent, cx: &mut Cx<'_, P>) {
        match self.focus {
            Focus::Title => {
                if self.title.key(key) == Outcome::Chosen {
                    self.focus = Focus::Body;
                }
            }
            Focus::Body | Focus::Theirs => {
                let theirs = self.theirs.as_mut().filter(|_| self.focus == Focus::Theirs);
                let editor = theirs.map_or(&mut self.body, |theirs| &mut theirs.text);
                editor.key(key);
                if let Some(copied) = editor.take_copied() {
                    cx.kit(KitWork::Copy(copied));
                }
            }
            Focus::Nothing => {}
        }
    }

    fn on_paste(&mut self, text: &str) {
        match self.focus {
            Focus::Title => match split_title(text) {
                Some((title, rest)) => {
                    self.title.paste(title);
                    self.body.paste_below(rest);
                    self.focus = Focus::Body;
                }
                None => self.title.paste(text),
            },
            Focus::Body => self.body.paste(text),
            Focus::Theirs | Focus::Nothing => {}
        }
    }
}

impl<P: SharedScreens> Screen<P> for WriteScreen<P> {
    fn about(&self, _model: &P::Model) -> About {
        About::new(&WRITE_SCOPE, self.heading().to_lowercase())
    }

    fn disabled(&self, action: &Action, _model: &P::Model) -> Option<String> {
        let busy = self.draft.is_under_way();
        match *action {
            SEND | TYPE | EDIT | AUDIENCE | ANONYMOUS | TUTOR if busy => Some("Still sending.".into()),
            SEND if self.validated_change().is_none() => Some(self.required_fields_message().into()),
            AUDIENCE if matches!(self.kind, Kind::Edit { .. }) => Some("An edit keeps the audience.".into()),
            ANONYMOUS if matches!(self.kind, Kind::Announcement | Kind::Edit { .. }) => {
                Some("An announcement shows your name.".into())
            }
            AUDIENCE | ANONYMOUS | TUTOR if self.is_exam_question() => {
                Some("This question goes to the staff, with your name.".into())
            }
            AUDIENCE | ANONYMOUS if self.is_publication() => {
                Some("A published answer is for the whole course, with your name.".into())
            }
            AUDIENCE | ANONYMOUS if self.is_regrade() => {
                Some("A regrade request goes to the staff, with your name.".into())
            }
            TUTOR if !matches!(self.kind, Kind::Question { role: Role::Student, .. }) => {
                Some("Students ask the tutor; you see its answers in their threads.".into())
            }
            AUDIENCE | ANONYMOUS if matches!(self.kind, Kind::Question { tutor: true, .. }) => {
                Some("Only you and the staff see questions to the tutor.".into())
            }
            ANONYMOUS if matches!(self.kind, Kind::Question { private: true, .. }) => {
                Some("Only the staff see this question, with your name.".into())
            }
            _ => None,
        }
    }

    fn on(&mut self, event: Event<'_, P>, cx: &mut Cx<'_, P>) {
        match event {
            Event::Opened => {
                ComposeDraft::load(self.to_change(), cx);
            }
            Event::Terminating => {
                if self.title_and_body() != self.initial {
                    self.draft.on_terminate(self.to_change(), cx);
                }
            }
            Event::Closing => {
                self.draft.closing(&self.to_change(), cx);
            }
            Event::Answered => {
                if let Some(names) = self.audiences.take() {
                    self.select_next_section(names, cx);
                }
                if let Some(theirs) = self.their_version.take() {
                    self.show_their_version(theirs, cx);
                }
            }
            Event::Received(request, message) => self.on_message(request, message, cx),
            Event::Kit(_, answer) => match answer {
                KitAnswer::Edited(Ok(text)) => self.body.replace(text.trim_end()),
                KitAnswer::Interrupted(text) => {
                    self.body.replace(text.trim_end());
                    self.on(Event::Terminating, cx);
                }
                KitAnswer::Edited(Err(failure)) => cx.toast(Tone::Bad, failure.sentence()),
                _ => {}
            },
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, P>) -> bool {
        match *action {
            SEND => self.send(cx),
            NEXT_FIELD | PREVIOUS_FIELD if !self.draft.is_under_way() => self.cycle_focus(*action == PREVIOUS_FIELD),
            TYPE if self.title.text().is_empty() && !self.is_regrade() && !self.is_exam_question() => {
                self.focus = Focus::Title;
            }
            TYPE => self.focus = Focus::Body,
            EDIT => drop(cx.kit(KitWork::Edit {
                text: self.body.text(),
                about: self.course.clone(),
                extension: "md".into(),
            })),
            AUDIENCE if self.kind == Kind::Announcement => {
                self.audiences = cx.fetch(Audiences { course: self.course.clone() });
            }
            AUDIENCE | ANONYMOUS => {
                if let Kind::Question { private, anonymous, .. } = &mut self.kind {
                    let flag = if *action == AUDIENCE { private } else { anonymous };
                    *flag = !*flag;
                }
            }
            TUTOR => {
                if let Kind::Question { tutor, role: Role::Student, .. } = &mut self.kind {
                    *tutor = !*tutor;
                }
            }
            BACK if self.focus != Focus::Nothing => self.focus = Focus::Nothing,
            _ => return self.body.act(action),
        }
        true
    }

    fn text_focus(&mut self) -> bool {
        self.focus != Focus::Nothing
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, P>) {
        match input {
            UserInput::Key(key) => self.on_key(key, cx),
            UserInput::Paste(text) => self.on_paste(text),
            UserInput::Mouse(event) => {
                let is_theirs = self.theirs.as_mut().is_some_and(|theirs| theirs.text.mouse(event).was_used());
                if (is_theirs || self.body.mouse(event).was_used()) && !self.draft.is_under_way() {
                    self.focus = if is_theirs { Focus::Theirs } else { Focus::Body };
                }
            }
        }
    }

    fn unsaved(&self, _model: &P::Model) -> Option<Unsaved> {
        let what = match self.kind {
            Kind::Question { .. } | Kind::ExamQuestion { .. } => "this question",
            Kind::Publication { .. } => "this answer",
            Kind::Announcement => "this announcement",
            Kind::Edit { .. } => "the change to this announcement",
            Kind::Regrade { .. } => "this request",
        };
        if self.title_and_body() == self.initial { None } else { self.draft.unsaved(what, &self.to_change()) }
    }

    fn view(&self, _model: &<P as Program>::Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.text_pane(area, self.heading(), self.focus != Focus::Nothing);
        let theme = canvas.ctx.theme;
        let mut footer: Vec<Line<'_>> =
            text::wrapped(&canvas.ctx.key_hint(&self.audience()), inner.width, theme.dim).collect();
        if self.draft.is_under_way() {
            footer.push(Line::styled("Being sent", theme.info));
        } else if let Some(failure) = self.draft.failure() {
            let conflict = self.theirs.as_ref().filter(|_| failure.has_reason(Reason::StaleRevision));
            let why = conflict.map_or_else(|| failure.sentence(), TheirVersion::conflict_message);
            let message = format!("NOT sent: {}", text::clean(&why));
            footer.extend(text::wrapped(&message, inner.width, theme.bad));
        }
        let label = match self.kind {
            Kind::Regrade { .. } => "Criterion (empty: all): ",
            Kind::Publication { .. } => "Question: ",
            Kind::ExamQuestion { .. } => "Title (optional): ",
            _ => "Title: ",
        };
        self.title.view(label, Rect { height: inner.height.min(1), ..inner }, canvas, self.focus == Focus::Title);
        let below = Rect { y: inner.y + 1, height: inner.height.saturating_sub(1), ..inner };
        let mut body = canvas.header(below, footer);
        if let Some(theirs) = &self.theirs {
            body = theirs.view(body, canvas, self.focus == Focus::Theirs);
        }
        self.body.view(body, canvas, self.focus == Focus::Body);
    }
}
