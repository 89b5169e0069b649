//! The screen that explains a failed test, and lets the student ask the tutor or the staff about it.

use lectern_diagnosis::{Cause, diagnose_run};
use lectern_proto::v1::AskedOf;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::operation::{Job, Live, LiveData, Ticket};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Confirm, Cx, Event, Screen, Tone};
use lectern_tui_kit::shared::discussion::{Role, ThreadScreen};
use lectern_tui_kit::subject::{FailedTest, Subject};
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::widgets::{Part, markdown};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{ASK_STAFF_ABOUT_TEST, ASK_TUTOR_ABOUT_TEST, DIAGNOSIS_SCOPE, TRACE};
use super::trace::screen::TraceScreen;
use super::trace::{Traced, TracedTest, of_run};
use crate::app::model::Model;
use crate::app::open;
use crate::app::program::Student;
use crate::checks::TestedFiles;
use crate::checks::failed_test::{describe_sending, to_request, visible_output};
use crate::ui::keys::HELP_QUEUE;

/// Shows why a test failed. Nothing is sent to the tutor or the staff until the student confirms.
pub struct DiagnosisScreen {
    failed: FailedTest,
    files: Live<TestedFiles>,
    /// The explanation, in Markdown.
    diagnosis: String,
    /// The trace that a question waits for, and whom the question is for.
    asking: Option<(Ticket<Traced>, AskedOf)>,
    sending: Ticket<()>,
    scroll: Scroll,
}

impl DiagnosisScreen {
    /// Creates the screen. It loads the student's files when it opens.
    pub fn new(failed: FailedTest) -> Self {
        Self {
            files: Live::new(TestedFiles::of(&failed)),
            failed,
            diagnosis: String::new(),
            asking: None,
            sending: Ticket::default(),
            scroll: Scroll::default(),
        }
    }

    fn output(&self) -> String {
        visible_output(&self.failed.test, &self.failed.report)
    }

    fn ask(&mut self, asked_of: AskedOf, cx: &mut Cx<'_, Student>) {
        self.asking = Some((cx.fetch(TracedTest::for_question(&self.failed)), asked_of));
    }

    /// Asks before anything is sent, once the trace has arrived.
    fn confirm_question(&mut self, cx: &mut Cx<'_, Student>) {
        let Some(traced) = self.asking.as_mut().and_then(|(ticket, _)| ticket.take()) else { return };
        let Some((_, asked_of)) = self.asking.take() else { return };
        let question = match traced {
            Ok(traced) => traced.question("", &self.failed.test.name, &self.output()),
            Err(failure) => return cx.toast(Tone::Bad, failure.sentence()),
        };

        let receiver = if asked_of == AskedOf::Tutor { "the tutor" } else { "your instructor" };
        let confirmation = Confirm {
            question: format!("Ask {receiver} about this test?"),
            consequence: describe_sending(&question, asked_of),
            yes: "send".into(),
        };
        let job = Job::change(to_request(&self.failed.assignment_ref, &question, asked_of), |created, cx| {
            cx.replace(ThreadScreen::new(created.thread.unwrap_or_default(), Role::Student));
        });
        self.sending = cx.start(job.confirm(confirmation));
    }
}

impl Screen<Student> for DiagnosisScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&DIAGNOSIS_SCOPE, "why")
    }

    fn subject(&self) -> Option<Subject> {
        Some(Subject { failed_test: Some(self.failed.clone()), ..Subject::assignment(&self.failed.assignment_ref) })
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        match *action {
            HELP_QUEUE => model.no_help_queue(&self.failed.assignment_ref.course),
            ASK_TUTOR_ABOUT_TEST | ASK_STAFF_ABOUT_TEST if self.files.value().is_none() => {
                Some("Your files are not loaded yet.".into())
            }
            ASK_TUTOR_ABOUT_TEST | ASK_STAFF_ABOUT_TEST if self.sending.is_running() => Some("Still sending.".into()),
            _ => None,
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Student>> {
        vec![&mut self.files]
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            TRACE => {
                self.asking = None;
                cx.push(TraceScreen::new(self.failed.clone()));
            }
            HELP_QUEUE => open::help_queue(self.subject().unwrap_or_default(), cx),
            ASK_TUTOR_ABOUT_TEST => self.ask(AskedOf::Tutor, cx),
            ASK_STAFF_ABOUT_TEST => self.ask(AskedOf::Instructor, cx),
            _ => return self.scroll.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.scroll)
    }

    fn on(&mut self, event: Event<'_, Student>, cx: &mut Cx<'_, Student>) {
        if let Event::Answered = event {
            self.confirm_question(cx);
            let output = self.output();
            if let Some(files) = self.files.arrived() {
                let trace = of_run(&self.failed.test, &self.failed.report);
                let mut diagnosis = diagnose_run(&output, files, trace.as_ref().ok());
                // Without an explanation, the output is all that the student has, and its end often says most.
                if diagnosis.cause == Cause::Unknown && diagnosis.explanation.is_empty() {
                    diagnosis.evidence =
                        output.lines().filter(|line| !line.trim().is_empty()).map(Into::into).collect();
                }
                self.diagnosis = lectern_diagnosis::with_local_paths(&diagnosis.to_string());
            }
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let area = canvas.text_pane(area, &format!("Why \"{}\" failed", self.failed.test.name), true);
        let Some(area) = placeholders::draw_load_state(self.files.remote(), "your files", area, canvas) else { return };
        let mut lines = markdown::generated(&self.diagnosis, area.width, canvas.ctx);
        lines.push(Line::default());
        lines.extend(text::wrapped("Diagnosed without the tutor. Nothing was sent.", area.width, canvas.ctx.theme.dim));
        self.scroll.view(lines.len(), |at| lines[at].clone(), area, canvas);
    }
}
