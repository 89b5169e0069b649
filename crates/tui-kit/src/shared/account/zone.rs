//! The screen for choosing the time zone in which the user sees and enters times.

use lectern_proto::v1;

use super::form::{AccountForm, AccountFormScreen};
use super::{Effect, Message, ZONE_SCOPE};
use crate::action::{Action, Scope};
use crate::remote::RequestId;
use crate::screen::{Cx, Tone};
use crate::shared::SharedScreens;
use crate::widgets::line::LineInput;

/// The screen that asks for a time zone. An empty field selects this machine's zone.
pub struct Zone {
    form: AccountForm,
}

impl Zone {
    /// Creates the screen, prefilled with the account's time zone from the last `GetHomeResponse`.
    pub fn new(home: Option<&v1::GetHomeResponse>) -> Self {
        let user = home.and_then(|home| home.user.as_ref());
        let zone = user.map_or_default(|user| user.time_zone.as_str());
        Self { form: AccountForm::new(vec![("Time zone", LineInput::new(zone))]) }
    }
}

impl AccountFormScreen for Zone {
    const SCOPE: &'static Scope = &ZONE_SCOPE;
    const TITLE: &'static str = "time zone";
    const INTRO: [&'static str; 2] =
        ["Your time zone", "Type a zone such as Europe/Berlin, or leave it empty to use your machine's."];
    const IS_POPUP: bool = true;
    const PROGRESS_TEXT: &'static str = "Changing your time zone …";

    fn form(&self) -> &AccountForm {
        &self.form
    }

    fn form_mut(&mut self) -> &mut AccountForm {
        &mut self.form
    }

    fn disabled_reason(&self, action: &Action) -> Option<String> {
        self.form.disabled_while_sending(action)
    }

    fn effect(&self) -> Effect {
        Effect::ChooseTimeZone { zone: self.form.fields.text(0).trim().to_owned() }
    }

    fn finish<P: SharedScreens>(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, P>) {
        let Message::TimeZoneChosen(answer) = message else { return };
        let Some(zone) = self.form.sending.finish(request, answer) else { return };
        cx.pop();
        let zone = if zone.is_empty() { "this machine's zone" } else { &zone };
        cx.toast(Tone::Good, format!("Times are now in {zone}."));
    }
}
