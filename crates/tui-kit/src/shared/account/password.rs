//! The screen for changing the signed-in user's password.

use lectern_client::{Reason, Secret};

use super::form::{AccountForm, AccountFormScreen};
use super::{Effect, Message, PASSWORD_SCOPE};
use crate::action::{Action, Scope};
use crate::remote::RequestId;
use crate::screen::{Cx, Tone};
use crate::shared::SharedScreens;
use crate::widgets::line::LineInput;

const OLD: usize = 0;
const NEW: usize = 1;
const REPEATED: usize = 2;

/// The screen that asks for the old password once and for the new password twice.
pub struct NewPassword {
    form: AccountForm,
}

impl Default for NewPassword {
    fn default() -> Self {
        let fields = vec![
            ("Password", LineInput::secret()),
            ("New password", LineInput::secret()),
            ("Repeat password", LineInput::secret()),
        ];
        Self { form: AccountForm::new(fields) }
    }
}

impl AccountFormScreen for NewPassword {
    const SCOPE: &'static Scope = &PASSWORD_SCOPE;
    const TITLE: &'static str = "new password";
    const INTRO: [&'static str; 2] =
        ["Change your password", "Ten characters or more. All your other sessions are signed out."];
    const IS_POPUP: bool = true;
    const PROGRESS_TEXT: &'static str = "Changing your password …";

    fn form(&self) -> &AccountForm {
        &self.form
    }

    fn form_mut(&mut self) -> &mut AccountForm {
        &mut self.form
    }

    fn disabled_reason(&self, action: &Action) -> Option<String> {
        self.form.disabled_unless_same(action, (NEW, REPEATED))
    }

    fn effect(&self) -> Effect {
        let text = |field| Secret::new(self.form.fields.text(field));
        Effect::ChangePassword { old: text(OLD), new: text(NEW) }
    }

    fn finish<P: SharedScreens>(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, P>) {
        let Message::PasswordChanged(answer) = message else { return };
        if self.form.sending.finish(request, answer).is_some() {
            cx.pop();
            cx.toast(Tone::Good, "Password changed. All other sessions are signed out.");
        } else if self.form.sending.failure().is_some_and(|failure| failure.has_reason(Reason::BadCredentials)) {
            self.form.fields.clear(OLD);
        }
    }
}
