//! The form for joining a help queue, and for correcting the seat afterwards.

use std::cell::Cell;
use std::rc::Rc;

use lectern_client::LocalFile;
use lectern_frontend::features::messages::help_queue;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, BACK, SEND};
use lectern_tui_kit::operation::{Job, Live, LiveData, Ticket};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Choice, Confirm, Cx, Event, KitWork, Screen, Unsaved, UserInput};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form, Kind};
use lectern_tui_kit::widgets::{Outcome, Part};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::TICKET_FORM_SCOPE;
use super::screen::QueueScreen;
use super::{Join, Sharing, Topic, wording};
use crate::app::model::Model;
use crate::app::program::Student;

/// What sending the form does.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Purpose {
    /// Joins, and then shows the queue.
    JoinAndShow,
    /// Joins, and returns to the queue below.
    Join,
    EditSeat,
}

/// Shows the staff's answers and what they will see, and asks for the seat and the question.
pub struct TicketForm {
    purpose: Purpose,
    topic: Topic,
    form: Form,
    /// What a ticket about `topic` would carry.
    sharing: Live<Topic>,
    /// Whether there is a submission to share. The form shows its field only then.
    has_submission: Rc<Cell<bool>>,
    /// Whether the assignment allows check-offs. The form shows that field only then.
    allows_check_off: Rc<Cell<bool>>,
    files_question: Option<Choice>,
    sending: Ticket<()>,
    failure: Option<Failure>,
}

fn seat_field() -> Field {
    Field::text("seat", "Seat").hint("where the staff find you, such as: seat 14")
}

impl TicketForm {
    /// Creates the form for joining. With `shows_queue`, the queue then takes its place.
    pub fn joining(topic: Topic, shows_queue: bool, model: &Model) -> Self {
        let places: Vec<_> =
            model.open_queues(&topic.course).map(|it| (it.place.clone(), text::clean(&it.place))).collect();
        let has_choice = places.len() > 1;
        let has_test = !topic.test.is_empty();
        let has_submission = Rc::new(Cell::new(false));
        let shows_code = Rc::clone(&has_submission);
        let allows_check_off = Rc::new(Cell::new(false));
        let shows_check_off = Rc::clone(&allows_check_off);

        let mut form = Form::new([
            Field::choice("place", "Queue", places).shown_if(move |_| has_choice),
            seat_field(),
            Field::text("question", "Question"),
            Field::picker("assignment", "Assignment", Kind::Assignments.of(&topic.course))
                .value(&topic.assignment)
                .shown_if(move |_| !has_test),
            Field::toggle("code", "Share my submission").value("true").shown_if(move |_| shows_code.get()),
            Field::toggle("check-off", "Check off my lab").shown_if(move |_| !has_test && shows_check_off.get()),
        ]);
        form.focus(if has_choice { "place" } else { "seat" });

        let purpose = if shows_queue { Purpose::JoinAndShow } else { Purpose::Join };
        Self { sharing: Live::new(topic.clone()), has_submission, allows_check_off, ..Self::new(purpose, topic, form) }
    }

    /// Creates the form that corrects the seat.
    pub fn moving(course: &str, seat: &str) -> Self {
        let topic = Topic { course: course.to_owned(), ..Topic::default() };
        Self::new(Purpose::EditSeat, topic, Form::new([seat_field().value(seat)]))
    }

    fn new(purpose: Purpose, topic: Topic, form: Form) -> Self {
        Self {
            purpose,
            topic,
            form,
            sharing: Live::default(),
            has_submission: Rc::default(),
            allows_check_off: Rc::default(),
            files_question: None,
            sending: Ticket::default(),
            failure: None,
        }
    }

    /// Reads what would be shared, if the form names another assignment now.
    fn follow_assignment(&mut self) {
        if self.purpose == Purpose::EditSeat || !self.topic.test.is_empty() {
            return;
        }

        let assignment = self.form.picked("assignment").pop().unwrap_or_default();
        if assignment != self.topic.assignment {
            self.topic.assignment = assignment;
            self.sharing = Live::new(self.topic.clone());
        }
    }

    fn send(&mut self, cx: &mut Cx<'_, Student>) {
        let course = self.topic.course.clone();
        match (self.purpose, self.sharing.value()) {
            (Purpose::EditSeat, _) => {
                let seat = Some(self.form.text("seat"));
                let request = v1::UpdateTicketRequest { course: course.clone(), seat, ..Default::default() };
                let job = Job::change(request, move |_, cx: &mut Cx<'_, Student>| cx.model.help_queues.reload(&course));
                self.sending = cx.start(job.quiet().closing());
            }
            (_, Some(Sharing { preview, files })) if !files.is_empty() => {
                let question = Confirm {
                    question: "Send your working files to the staff?".into(),
                    consequence: wording::sending(files, preview),
                    yes: "send them".into(),
                };
                self.files_question = Some(cx.choose(question, "join without them"));
            }
            _ => self.join(Vec::new(), cx),
        }
    }

    fn join(&mut self, files: Vec<LocalFile>, cx: &mut Cx<'_, Student>) {
        let request = v1::JoinHelpQueueRequest {
            place: self.form.choice("place").to_owned(),
            seat: self.form.text("seat"),
            question: self.form.text("question"),
            check_off: self.form.toggle("check-off") && self.allows_check_off.get(),
            // The student has not been told of a submission that arrived after the preview.
            without_submission: files.is_empty() && !(self.has_submission.get() && self.form.toggle("code")),
            ..self.topic.to_request()
        };

        let topic = self.topic.clone();
        let purpose = self.purpose;
        let job = Job::change(Join { request, files }, move |_, cx: &mut Cx<'_, Student>| {
            cx.model.help_queues.reload(&topic.course);
            if purpose == Purpose::JoinAndShow {
                cx.replace(QueueScreen::new(topic));
            } else {
                cx.pop();
            }
        });
        self.failure = None;
        self.sending = cx.start(job.quiet());
    }

    fn header(&self, model: Option<&Model>, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let theme = ctx.theme;
        let mut paragraphs = Vec::new();
        if let Some(failure) = &self.failure {
            let outcome = if self.purpose == Purpose::EditSeat { "NOT saved" } else { "NOT in the queue" };
            paragraphs.push((format!("{outcome}: {}", failure.sentence()), theme.bad));
        }

        if let Some(Sharing { preview, files }) = self.sharing.value() {
            paragraphs.extend(preview.answers.iter().map(|answer| (wording::answer(answer), theme.info)));

            let code = wording::submission(preview).filter(|_| self.form.toggle("code"));
            let files = if files.is_empty() { "" } else { " You are asked before any working files are sent." };
            paragraphs.push((format!("{}{files}", wording::disclosure(preview, code.as_deref())), theme.text));
        } else if let Some(failure) = self.sharing.remote().failure() {
            paragraphs.push((failure.sentence(), theme.warn));
        }

        // The home's counts are old, because only those who wait get events.
        let queues =
            model.filter(|_| self.purpose != Purpose::EditSeat).and_then(|it| it.help_queues.of(&self.topic.course));
        for queue in queues.iter().flat_map(|found| &found.queues) {
            paragraphs.push((help_queue::describe(queue, ctx.now_ms), theme.dim));
        }
        paragraphs.iter().flat_map(|(paragraph, style)| text::wrapped(paragraph, width, *style)).collect()
    }
}

impl Screen<Student> for TicketForm {
    fn about(&self, _model: &Model) -> About {
        let title = if self.purpose == Purpose::EditSeat { "seat" } else { "join the help queue" };
        About::new(&TICKET_FORM_SCOPE, title)
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        if *action != SEND {
            return None;
        }
        if self.sending.is_running() {
            return Some("Still sending.".into());
        }
        if self.purpose == Purpose::EditSeat || self.sharing.value().is_some() {
            return None;
        }
        Some(self.sharing.remote().failure().map_or_else(|| "Try again in a moment.".into(), Failure::sentence))
    }

    fn bar_label(&self, action: &Action) -> &'static str {
        if *action == SEND && self.purpose != Purpose::EditSeat { "join" } else { action.label }
    }

    fn on(&mut self, event: Event<'_, Student>, cx: &mut Cx<'_, Student>) {
        match event {
            Event::Opened => {
                cx.model.help_queues.reload(&self.topic.course);
            }
            Event::Answered => {
                self.has_submission.set(self.sharing.value().is_some_and(|it| it.preview.attempt > 0));
                self.allows_check_off.set(self.sharing.value().is_some_and(|it| it.preview.allows_check_off));
                match self.sending.take() {
                    Some(Ok(())) => self.form.mark_saved(),
                    Some(Err(failure)) => self.failure = Some(failure),
                    None => {}
                }
            }
            Event::Confirmed(request) => {
                let Some(sends_files) = self.files_question.and_then(|question| question.answer(request)) else {
                    return;
                };
                let files = self.sharing.value().filter(|_| sends_files).map(|it| it.files.clone());
                self.join(files.unwrap_or_default(), cx);
            }
            _ => {}
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Student>> {
        self.follow_assignment();
        let mut queries = self.form.queries();
        queries.push(&mut self.sharing);
        queries
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            SEND => self.send(cx),
            BACK => return false,
            _ => return self.form.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.form)
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, Student>) {
        if input.give_to(self.part()) == Outcome::Chosen {
            cx.try_act(self, &SEND);
        }
        if let Some(copied) = self.form.take_copied() {
            cx.kit(KitWork::Copy(copied));
        }
    }

    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        self.form.is_dirty().then(|| self.sending.unsaved("your request for help"))
    }

    fn height(&self, _model: &Model, width: u16, _area: Rect, ctx: &RenderContext) -> Option<u16> {
        if self.purpose != Purpose::EditSeat {
            return None;
        }
        self.form.popup_height(width, self.header(None, width - 2, ctx).len(), ctx)
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let title = match self.purpose {
            Purpose::EditSeat => "Your seat".to_owned(),
            _ if self.topic.test.is_empty() => format!("Join the help queue of {}", self.topic.course),
            _ => format!("Get help with \"{}\"", text::clean(&self.topic.test)),
        };
        let inner = canvas.pane(area, &title, true);
        self.form.view_with_header(self.header(Some(model), inner.width, canvas.ctx), inner, canvas);
    }
}
