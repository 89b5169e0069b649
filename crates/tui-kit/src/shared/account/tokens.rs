//! The screen that lists and revokes the tokens of the user's devices and scripts.

use lectern_frontend::features::account::TokenList;
use lectern_proto::v1;
use ratatui::text::Line;

use super::{REVOKE, TOKENS_SCOPE};
use crate::action::Action;
use crate::list_screen::{Listing, Rows};
use crate::operation::{Job, Ticket};
use crate::screen::{About, Confirm, Cx};
use crate::shared::SharedScreens;
use crate::widgets::live_table::LiveTable;
use crate::widgets::table::{Column, Table, Width};

/// The list of the signed-in user's tokens.
#[derive(Default)]
pub struct Tokens {
    revocation: Ticket<()>,
}

impl<P: SharedScreens> Listing<P> for Tokens {
    type Row = v1::Token;
    type Query = TokenList;

    const HEADING: &'static str = "Signed-in devices";
    const ROW_ACTIONS: &'static [Action] = &[REVOKE];
    const NO_SELECTION_MESSAGE: &'static str = "There is no token.";

    fn about(&self) -> About {
        About::new(&TOKENS_SCOPE, "tokens")
    }

    fn list(&self) -> Rows<P, Self> {
        let table = Table::new(columns(), |token: &v1::Token| token.token_id.clone(), "There are no tokens.");
        LiveTable::new(TokenList::default(), table, "your tokens")
    }

    fn disabled(&self, action: &Action, rows: &Rows<P, Self>) -> Option<String> {
        match rows.selected().filter(|_| *action == REVOKE)? {
            token if token.current => Some("This app is using it. Sign out instead.".into()),
            _ if self.revocation.is_running() => Some("A token is being revoked.".into()),
            _ => None,
        }
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<P, Self>, cx: &mut Cx<'_, P>) -> bool {
        let Some(token) = rows.selected().filter(|_| *action == REVOKE) else { return false };
        let question = Confirm {
            question: format!("Revoke the token “{}”?", token.name),
            consequence: "The device or script that uses it is signed out at once.".into(),
            yes: "revoke".into(),
        };
        let job = Job::save(v1::RevokeTokenRequest { token_id: token.token_id.clone() }).confirm(question);
        self.revocation = cx.start(job.saying("The token no longer works.").failing("The token was not revoked"));
        true
    }
}

fn columns() -> Vec<Column<v1::Token>> {
    vec![
        Column::text("name", Width::Fill(1), |token: &v1::Token| token.name.clone()).min_width(20),
        Column::new("", Width::Fixed(12), |token: &v1::Token, ctx| {
            Line::styled(if token.current { "this app" } else { "" }, ctx.theme.info)
        })
        .drop_order(1),
        Column::time("last used", Width::Fixed(18), |token: &v1::Token| token.last_used_at_ms).drop_order(2),
        Column::new("expires", Width::Fixed(18), |token: &v1::Token, ctx| {
            Line::styled(ctx.time(token.expires_at_ms), ctx.theme.dim)
        })
        .drop_order(3)
        .sorted_by(|a, b| a.expires_at_ms.cmp(&b.expires_at_ms)),
    ]
}
