//! The screen that lists and revokes the tokens of the user's devices and scripts.

use lectern_proto::v1;
use ratatui::text::Line;

use super::{Effect, Message, REVOKE, TOKENS_SCOPE};
use crate::action::{Action, Scope};
use crate::confirmed_change::{ConfirmedChange, SendChange};
use crate::listing::Listing;
use crate::remote::{Failure, RequestId};
use crate::screen::{Confirm, Cx, Tone};
use crate::shared::{self, SharedScreens};
use crate::widgets::list::List;
use crate::widgets::table::{Column, Table, Width};

/// A request to revoke the token with this id.
#[derive(Clone, PartialEq)]
struct Revocation(String);

impl<P: SharedScreens> SendChange<P> for Revocation {
    fn send(self, key: String, cx: &mut Cx<'_, P>) -> RequestId {
        cx.request_shared(shared::Effect::Account(Effect::RevokeToken { key, token_id: self.0 }))
    }
}

/// The list of the signed-in user's tokens.
#[derive(Default)]
pub struct Tokens {
    revocation: ConfirmedChange<Revocation>,
}

impl<P: SharedScreens> Listing<P> for Tokens {
    type Row = v1::Token;
    type Value = Vec<v1::Token>;

    const EVENTS: &'static [v1::EventKind] = &[];
    const ROW_ACTIONS: &'static [Action] = &[REVOKE];
    const NO_SELECTION_MESSAGE: &'static str = "There is no token.";

    fn scope(&self) -> &'static Scope {
        &TOKENS_SCOPE
    }

    fn list(&self) -> List<v1::Token> {
        let table = Table::new(columns(), |token: &v1::Token| token.token_id.clone(), "There are no tokens.");
        List::new(table, "your tokens")
    }

    fn title(&self) -> String {
        "tokens".into()
    }

    fn heading(&self, _rows: &List<v1::Token>) -> String {
        "Signed-in devices".into()
    }

    fn read(&self) -> P::Effect {
        P::effect(shared::Effect::Account(Effect::Tokens))
    }

    fn received(
        &mut self,
        request: RequestId,
        message: P::Message,
        rows: &mut List<v1::Token>,
        cx: &mut Cx<'_, P>,
    ) -> Option<Result<Vec<v1::Token>, Failure>> {
        match P::into_shared(message)? {
            shared::Message::Account(Message::Tokens(tokens)) => return Some(tokens),
            shared::Message::Account(Message::Revoked(result)) => {
                if self.revocation.finish(request, result, cx).is_some() {
                    cx.toast(Tone::Good, "The token no longer works.");
                    rows.ask(cx, <Self as Listing<P>>::read(self));
                }
            }
            _ => {}
        }
        None
    }

    fn disabled(&self, action: &Action, rows: &List<v1::Token>) -> Option<String> {
        match rows.selected().filter(|_| *action == REVOKE)? {
            token if token.current => Some("This program uses it. Sign out instead.".into()),
            _ if self.revocation.is_under_way() => Some("A token is being revoked.".into()),
            _ => None,
        }
    }

    fn act(&mut self, action: &Action, rows: &mut List<v1::Token>, cx: &mut Cx<'_, P>) -> bool {
        let Some(token) = rows.selected().filter(|_| *action == REVOKE) else { return false };
        let question = Confirm {
            question: format!("Revoke the token “{}”?", token.name),
            consequence: "The device or script that uses it is signed out at once.".into(),
            yes: "revoke".into(),
        };
        self.revocation.ask(question, Revocation(token.token_id.clone()), cx);
        true
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_, P>) {
        self.revocation.confirmed(request, cx);
    }
}

fn columns() -> Vec<Column<v1::Token>> {
    vec![
        Column::new("name", Width::Fill(1), |token: &v1::Token, _| Line::raw(token.name.clone()))
            .min_width(20)
            .sorted_by(|a, b| a.name.cmp(&b.name)),
        Column::new("", Width::Fixed(12), |token: &v1::Token, ctx| {
            Line::styled(if token.current { "this program" } else { "" }, ctx.theme.info)
        })
        .drop_order(1),
        Column::new("last used", Width::Fixed(18), |token: &v1::Token, ctx| {
            Line::raw(ctx.optional_time(token.last_used_at_ms))
        })
        .drop_order(2)
        .sorted_by(|a, b| a.last_used_at_ms.cmp(&b.last_used_at_ms)),
        Column::new("works until", Width::Fixed(18), |token: &v1::Token, ctx| {
            Line::styled(ctx.time(token.expires_at_ms), ctx.theme.dim)
        })
        .drop_order(3)
        .sorted_by(|a, b| a.expires_at_ms.cmp(&b.expires_at_ms)),
    ]
}
