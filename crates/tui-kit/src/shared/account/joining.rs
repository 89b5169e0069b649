//! Joining a course, either with a code from the instructor or by accepting an invitation.

use lectern_client::Secret;
use lectern_proto::v1;

use super::form::{AccountForm, AccountFormScreen};
use super::{Effect, JOIN_SCOPE, Message};
use crate::action::Scope;
use crate::mutation::Mutation;
use crate::placeholders;
use crate::remote::{Failure, RequestId};
use crate::screen::{Confirm, Cx, Tone};
use crate::shared::{self, SharedScreens};
use crate::widgets::line::LineInput;

/// The screen that asks for a course's join code.
pub struct Join {
    form: AccountForm,
}

impl Default for Join {
    fn default() -> Self {
        Self { form: AccountForm::new(vec![("Code", LineInput::default())]) }
    }
}

impl AccountFormScreen for Join {
    const SCOPE: &'static Scope = &JOIN_SCOPE;
    const TITLE: &'static str = "join a course";
    const INTRO: [&'static str; 2] = ["Join a course", "Type the code from your instructor, such as 7KQM-X2PA-94TV."];
    const IS_POPUP: bool = true;
    const PROGRESS_TEXT: &'static str = "Joining …";

    fn form(&self) -> &AccountForm {
        &self.form
    }

    fn form_mut(&mut self) -> &mut AccountForm {
        &mut self.form
    }

    fn effect(&self) -> Effect {
        Effect::Join { code: Secret::new(self.form.fields.text(0).trim()) }
    }

    fn finish<P: SharedScreens>(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, P>) {
        let Message::Joined(answer) = message else { return };
        let Some(joined) = self.form.sending.finish(request, answer) else { return };
        cx.pop();
        let unpublished_note = match joined.course_state() {
            v1::CourseState::Unpublished => " You see it here once it is published.",
            _ => "",
        };
        cx.toast(Tone::Good, format!("You are enrolled in {}.{unpublished_note}", joined.course_title));
    }
}

/// Accepts or declines a course invitation after asking the user to confirm.
#[derive(Debug, Default)]
pub struct InvitationPrompt {
    pending_confirmation: Option<(RequestId, (String, bool))>,
    sending: Mutation<(String, bool)>,
}

impl InvitationPrompt {
    /// Asks the user to confirm that they want to accept or decline the invitation to `course`.
    pub fn ask<P: SharedScreens>(&mut self, course: &v1::ClosedCourse, accept: bool, cx: &mut Cx<'_, P>) {
        let name = format!("{}, {}", course.code, course.title);
        let question = if accept {
            Confirm {
                question: format!("Join {name}?"),
                consequence: "Its staff see your name.".into(),
                yes: "accept".into(),
            }
        } else {
            Confirm {
                question: format!("Decline the invitation to {name}?"),
                consequence: "Only its instructor can invite you again.".into(),
                yes: "decline".into(),
            }
        };
        self.pending_confirmation = Some((cx.confirm(question), (course.slug.clone(), accept)));
    }

    /// Sends the user's answer to the invitation if `request` identifies the dialog that `ask` opened. Ignores other
    /// confirmations.
    pub fn confirmed<P: SharedScreens>(&mut self, request: RequestId, cx: &mut Cx<'_, P>) {
        if let Some((_, answer)) = self.pending_confirmation.take_if(|(asked, _)| *asked == request) {
            let key = self.sending.key(&answer);
            let (course, accept) = answer;
            let request = cx.request_shared(shared::Effect::Account(Effect::AnswerInvitation { key, course, accept }));
            self.sending.start(request);
        }
    }

    /// Handles the server's response and shows a toast. Returns true if the user's course list has changed.
    pub fn finish<P: SharedScreens>(
        &mut self,
        request: RequestId,
        result: Result<v1::EnrollmentState, Failure>,
        cx: &mut Cx<'_, P>,
    ) -> bool {
        if !self.sending.awaits(request) {
            return false;
        }
        let state = self.sending.finish(request, result);
        match state {
            Some(v1::EnrollmentState::Active) => cx.toast(Tone::Good, "You are enrolled."),
            Some(_) => cx.toast(Tone::Good, "Invitation declined."),
            None => {
                if let Some(failure) = self.sending.failure() {
                    cx.toast(Tone::Bad, format!("Not answered: {}", placeholders::failure_message(failure)));
                }
            }
        }
        state.is_some()
    }
}
