//! Fills in the commands that aren't about coursework, from their descriptors. They must not disturb a grade either.

use std::sync::LazyLock;

use lectern_lms::{Order, Store as _, Table, keys::ID_BYTES, testing::token};

use lectern_proto::v1::AskedOf;
use prost_reflect::{FieldDescriptor, Kind, MessageDescriptor};
use serde_json::{Value as Json, json};

use super::{Author, Choice, choice};
use crate::class::{ADMIN, COURSE, DAY_MS, INSTRUCTOR, LATECOMER, TUTOR};
use crate::json;
use crate::term::Term;

const SSH_KEY: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPmS5+fRlSpabjp17G0poCFQobnOAsfFfZSW9hrCAR0+";
/// The name of everything that these commands create, so that they find each other's objects.
const NAME: &str = "spare";

/// Commands that need another one first.
const NEEDS: &[(&str, &[&str])] = &[
    ("create_user", &["set_codes", "link_account", "erase_user", "update_user"]),
    ("set_codes", &["activate_account"]),
    ("link_account", &["unlink_account"]),
    ("create_module", &["update_module", "delete_module"]),
    ("begin_upload", &["create_material"]),
    ("create_material", &["update_material", "delete_material", "mark_opened"]),
    (
        "create_thread",
        &["reply_thread", "set_thread_state", "ask_instructor", "answer_as_tutor", "make_thread_private"],
    ),
    ("reply_thread", &["hide_message"]),
    ("answer_as_tutor", &["endorse_answer"]),
    ("register_tutor", &["answer_as_tutor"]),
    ("create_announcement", &["update_announcement", "delete_announcement"]),
    ("set_join_code", &["revoke_join_code", "join_by_code"]),
    ("create_term", &["update_term", "delete_term"]),
    ("create_team_set", &["update_team_set", "delete_team_set"]),
    ("create_section", &["delete_section"]),
    ("save_comment", &["delete_comment"]),
    ("release_items", &["practise"]),
    ("practise", &["answer_practice"]),
    ("open_help_queue", &["close_help_queue", "join_help_queue"]),
    ("join_help_queue", &["update_ticket", "take_tickets"]),
    ("take_tickets", &["handle_tickets", "undo_ticket_change"]),
    ("add_ssh_key", &["remove_ssh_key", "sign_in_with_ssh_key"]),
    ("add_gate", &["remove_gate", "sign_in_with_ssh_key", "end_gate_connection"]),
];

static FILLED: LazyLock<Vec<&str>> = LazyLock::new(|| {
    let is_filled = |name: &&str| json::command(name, &json!({})).is_some_and(|it| choice(&it) != Choice::Written);
    json::COMMANDS.iter().copied().filter(is_filled).collect()
});

impl Author {
    /// Plans the next few commands of the contract. Each seed starts at another place, so few seeds cover them all.
    pub(super) fn fill(&mut self, _: &Term) -> Option<()> {
        for _ in 0..3 {
            self.next_filled = (self.next_filled + 1) % FILLED.len();
            self.queue(FILLED.get(self.next_filled)?);
        }
        Some(())
    }

    fn queue(&mut self, name: &'static str) {
        self.to_fill.push(name);
        for (needed, _) in NEEDS.iter().filter(|(_, commands)| commands.contains(&name)) {
            self.queue(needed);
        }
    }

    /// Tries random values and senders on a copy until the command succeeds. Plans a refused one if none does.
    pub(super) fn fill_command(&mut self, term: &Term, name: &str) -> Option<()> {
        if name == "begin_upload" {
            self.upload(INSTRUCTOR, &["notes.txt"], |files| command!(BeginUpload { files }));
            return Some(());
        }
        let field = json::descriptor("internal.v1.Command").get_field_by_name(name)?;
        let mut senders = ["ada", INSTRUCTOR, ADMIN, TUTOR, LATECOMER].repeat(6).into_iter();
        loop {
            let body = json::command(name, &self.fill_message(term, field.kind().as_message()?))?;
            let who = senders.next();
            if who.is_none_or(|who| term.after(who, body.clone()).is_some()) {
                self.plan(who.unwrap_or("ada"), body);
                return Some(());
            }
        }
    }

    fn fill_message(&mut self, term: &Term, message: &MessageDescriptor) -> Json {
        let filled = message.fields().filter_map(|field| {
            let is_optional = field.containing_oneof().is_some();
            let value = self.fill_field(term, &field).filter(|_| !is_optional || self.dice.chance(30))?;
            Some((field.name().to_owned(), if field.is_list() { json!([value]) } else { value }))
        });
        filled.collect()
    }

    fn fill_field(&mut self, term: &Term, field: &FieldDescriptor) -> Option<Json> {
        let last_key = |table| Some(term.tables.range(table, &[], None, Order::Descending, 1).ok()?.pop()?.0);
        let last_id = |table| last_key(table).map(|key| json::bytes(&key[key.len() - ID_BYTES..]));
        let parent = field.parent_message().name();
        Some(match (field.name(), field.kind()) {
            ("course", _) if parent == "SetCodes" => return None,
            ("section", _) if parent == "RemindStudentsRequest" => return None,
            ("username", _) if parent == "IssueAdminCodeRequest" => json!(ADMIN),
            ("subject" | "announcement_id", _) if self.dice.chance(40) => return None,
            ("assignment", _) if parent == "CreateAnnouncementRequest" && self.dice.chance(50) => return None,
            ("number", _) if parent == "TakeTicketsRequest" => return None,
            ("assignment" | "test", _) if parent == "JoinHelpQueueRequest" && self.dice.chance(30) => return None,
            ("closes_at_ms", _) if parent == "OpenHelpQueueRequest" => json!(term.now_ms + DAY_MS),
            ("asked_of", _) => json!(AskedOf::Tutor as i32),
            ("students", _) if parent == "MessageStudentsRequest" => json!(self.focus.user),
            ("answers", _) => json!(1),
            ("message", Kind::Uint32) => json!(2),
            ("course", Kind::String) => json!(COURSE),
            ("assignment", Kind::String) => json!(self.focus.assignment),
            ("user", Kind::String) => json!(self.dice.pick(&[NAME, self.focus.user])),
            ("user_id", Kind::String) if parent == "IssueToken" => json!(term.ids.users["ada"]),
            ("user_id", Kind::String) => last_id(Table::Users)?,
            ("module_id", _) => last_id(Table::Modules)?,
            ("announcement_id", _) => last_id(Table::Announcements)?,
            ("comment_id", _) => last_id(Table::SavedComments)?,
            ("gate_id" | "connection_id", _) => last_id(Table::Gates)?,
            ("fingerprint", _) => json::bytes(&last_key(Table::SshKeys)?),
            ("public_key", Kind::String) => json!(SSH_KEY),
            ("token_id", Kind::String) => json!(lectern_lms::to_hex(token("ada"))),
            ("new_token_id", _) => json::bytes(&token(&self.dice.roll().to_string())),
            ("graders" | "instructor", _) => json!(INSTRUCTOR),
            ("email", _) => json!("spare@example.org"),
            ("address", _) => json!("tutor.example.org:7000"),
            ("provider", _) => json!("ldap"),
            ("time_zone", _) => json!("UTC"),
            ("csv", _) => json!("user_id,login_id,full_name,status\nsis-new,new,New Person,active\n"),
            ("level", Kind::Uint32) => json!(lectern_proto::FORMAT),
            ("items", Kind::Uint32) => json!(4),
            ("number", Kind::Uint64) => json!(last_key(Table::Threads)?.last()?),
            (
                "page_token" | "withdraw" | "citations" | "published_thread" | "style" | "sections" | "users"
                | "criterion" | "topic" | "rights" | "from_provider" | "with_work" | "run_id" | "numbers",
                _,
            )
            | ("answer", Kind::String)
            | (_, Kind::Float | Kind::Double) => return None,
            (_, Kind::String) if field.is_list() => return None,
            ("term" | "text", Kind::String) if self.dice.chance(50) => return None,
            (_, Kind::String) => json!(NAME),
            (_, Kind::Bytes) => json::bytes(&[b'x'; 32]),
            (_, Kind::Bool) => json!(self.dice.chance(30)),
            (_, Kind::Enum(it)) => json!(self.dice.pick(&it.values().map(|value| value.number()).collect::<Vec<_>>())),
            (_, Kind::Message(_))
                if field.is_map() || (field.is_list() && field.name() != "codes" && self.dice.chance(60)) =>
            {
                return None;
            }
            (_, Kind::Message(it)) => self.fill_message(term, &it),
            (name, Kind::Int64) if name.ends_with("_at_ms") => json!(self.date(&[1, 2])),
            (name, Kind::Int64) if name.ends_with("_ms") => json!(DAY_MS),
            _ => json!(self.dice.pick(&[0, 1, 1, 2])),
        })
    }
}
