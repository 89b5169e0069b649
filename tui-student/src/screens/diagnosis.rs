//! The screen that explains a failed test, and lets the student ask the tutor or the staff about it.

use crossterm::event::MouseEvent;
use lectern_diagnosis::{SourceFile, TestQuestion, diagnose};
use lectern_proto::v1::{self, AskedOf};
use lectern_tui_kit::action::{Action, REFRESH, Scope};
use lectern_tui_kit::mutation::Mutation;
use lectern_tui_kit::remote::{Remote, RequestId};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Confirm, Cx, Screen, Tone};
use lectern_tui_kit::shared::discussion::{Role, ThreadScreen};
use lectern_tui_kit::subject::{FailedTest, Subject};
use lectern_tui_kit::widgets::markdown;
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::Line;

use crate::actions::{ASK_STAFF_ABOUT_TEST, ASK_TUTOR_ABOUT_TEST, DIAGNOSIS_SCOPE};
use crate::effects::{Effect, Message, Read};
use crate::failed_test::{describe_sending, to_request, visible_output};
use crate::model::Model;
use crate::program::Student;

/// Shows why a test failed. Nothing is sent to the tutor or the staff until the student confirms.
pub struct DiagnosisScreen {
    failed: FailedTest,
    files: Remote<Vec<SourceFile>>,
    /// The explanation, in Markdown.
    diagnosis: String,
    /// The question that waits for the student's confirmation.
    unconfirmed: Option<(RequestId, v1::CreateThreadRequest)>,
    sending: Mutation<v1::CreateThreadRequest>,
    scroll: Scroll,
}

impl DiagnosisScreen {
    /// Creates the screen. It loads the student's files when it opens.
    pub fn new(failed: FailedTest) -> Self {
        Self {
            failed,
            files: Remote::default(),
            diagnosis: String::new(),
            unconfirmed: None,
            sending: Mutation::default(),
            scroll: Scroll::default(),
        }
    }

    fn load(&mut self, cx: &mut Cx<'_, Student>) {
        let FailedTest { assignment_ref, attempt, folder, .. } = &self.failed;
        self.files.start(cx.request(Effect::Read(Read::TestedFiles(assignment_ref.clone(), *attempt, folder.clone()))));
    }

    fn output(&self) -> String {
        visible_output(&self.failed.test, &self.failed.report)
    }

    fn confirm_question(&mut self, asked_of: AskedOf, cx: &mut Cx<'_, Student>) {
        let Some(files) = self.files.value() else { return };
        let question = TestQuestion::new("", &self.failed.test.name, &self.output(), files);
        let receiver = if asked_of == AskedOf::Tutor { "the tutor" } else { "your instructor" };
        let confirmation = cx.confirm(Confirm {
            question: format!("Ask {receiver} about this test?"),
            consequence: describe_sending(&question, asked_of),
            yes: "send".into(),
        });
        self.unconfirmed = Some((confirmation, to_request(&self.failed.assignment_ref, &question, asked_of)));
    }
}

impl Screen<Student> for DiagnosisScreen {
    fn scope(&self) -> &'static Scope {
        &DIAGNOSIS_SCOPE
    }

    fn subject(&self) -> Option<Subject> {
        Some(Subject { failed_test: Some(self.failed.clone()), ..Subject::assignment(&self.failed.assignment_ref) })
    }

    fn title(&self, _model: &Model) -> String {
        "why".into()
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            ASK_TUTOR_ABOUT_TEST | ASK_STAFF_ABOUT_TEST if self.files.value().is_none() => {
                Some("Your files are not loaded yet.".into())
            }
            ASK_TUTOR_ABOUT_TEST | ASK_STAFF_ABOUT_TEST if self.sending.is_under_way() => Some("Still sending.".into()),
            _ => None,
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_, Student>) {
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            ASK_TUTOR_ABOUT_TEST => self.confirm_question(AskedOf::Tutor, cx),
            ASK_STAFF_ABOUT_TEST => self.confirm_question(AskedOf::Instructor, cx),
            REFRESH => self.load(cx),
            _ => return self.scroll.act(action),
        }
        true
    }

    fn confirmed(&mut self, confirmation: RequestId, cx: &mut Cx<'_, Student>) {
        if let Some((_, request)) = self.unconfirmed.take_if(|(waiting, _)| *waiting == confirmation) {
            let key = self.sending.key(&request);
            self.sending.start(cx.request(Effect::AskAboutTest { key, request }));
        }
    }

    fn mouse(&mut self, event: MouseEvent, _cx: &mut Cx<'_, Student>) {
        self.scroll.mouse(event);
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, Student>) {
        match message {
            Message::TestedFiles(files) => {
                self.files.finish(request, files);
                if let Some(files) = self.files.value() {
                    self.diagnosis = text::clean_body(&diagnose(&self.output(), files).to_string());
                }
            }
            Message::AskedAboutTest(thread) => {
                if let Some(thread) = self.sending.finish(request, thread) {
                    cx.replace(ThreadScreen::new(*thread, None, Role::Student));
                } else if let Some(failure) = self.sending.failure() {
                    cx.toast(Tone::Bad, failure.sentence());
                }
            }
            _ => {}
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let area = canvas.pane(area, &format!("Why \"{}\" failed", text::clean(&self.failed.test.name)), true);
        let Some(area) = placeholders::draw_load_state(&self.files, "your files", area, canvas) else { return };
        let mut lines = markdown::message(&self.diagnosis, area.width, canvas.ctx);
        lines.push(Line::default());
        lines.extend(text::wrapped("Rules found this. Nothing was sent.", area.width, canvas.ctx.theme.dim));
        self.scroll.view(lines.len(), |at| lines[at].clone(), area, canvas);
    }
}
