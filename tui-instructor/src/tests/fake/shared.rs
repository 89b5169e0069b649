//! Answers for the screens that the programs share.

use discussion::{Change, ChangeResult};
use lectern_frontend::features::account::TokenList;
use lectern_frontend::features::courses::calendar::Dates;
use lectern_frontend::features::courses::material::{MaterialDetails, MaterialPages, Materials};
use lectern_frontend::features::courses::search::Search;
use lectern_frontend::features::messages::notification::Notifications;
use lectern_frontend::features::messages::threads::{AnnouncementList, ThreadList, ThreadMessages};
use lectern_proto::v1;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared;
use lectern_tui_kit::shared::{BestEffort, account, discussion, material};

use super::data::{announcement, library, person, thread, tokens};
use super::{Call, Fake, HOUR, NOW, dates};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &TokenList| fake.if_busy(tokens));
    call.query(|_: &Materials| fake.if_busy(library));
    call.query(|_: &MaterialDetails| v1::Material::default());
    call.query(|_: &MaterialPages| v1::ReadPagesResponse::default());
    call.accept::<BestEffort<v1::MarkOpenedRequest>>();
    call.query(|_: &Notifications| fake.if_busy(dates::notifications));
    call.accept::<v1::MarkReadRequest>();
    call.query(|_: &discussion::MarkSeen| ());
    call.query(|_: &Search| fake.if_busy(dates::search_results));
    call.query(|_: &Dates| fake.if_busy(dates::calendar));
    call.query(|_: &ThreadList| fake.if_busy(|| vec![thread()]));
    call.query(|_: &ThreadMessages| discussion::Conversation { thread: thread(), messages: vec![question()] });
    call.accept::<v1::HideMessageRequest>();
    call.accept::<v1::MakeThreadPrivateRequest>();
    call.query(|_: &AnnouncementList| fake.if_busy(|| vec![announcement()]));
    call.query(|_: &discussion::AnnouncementDetails| announcement());
    call.query(|_: &discussion::Audiences| vec!["Section A".into()]);
}

fn question() -> v1::ThreadMessage {
    v1::ThreadMessage {
        number: 1,
        author: Some(person(0)),
        body: "The sheet says Tuesday. Is 23:59:30 late?".into(),
        created_at_ms: NOW - 3 * HOUR,
        unread: true,
        ..Default::default()
    }
}

/// Returns the message that reports an effect's success or failure.
pub fn outcome(effect: &shared::Effect, result: Result<(), Failure>) -> shared::Message {
    match effect {
        shared::Effect::Material(_) => {
            shared::Message::Material(material::Message::Saved(result.map(|()| "/tmp/notes.pdf".into())))
        }
        shared::Effect::Account(account::Effect::AnswerInvitation { .. }) => {
            shared::Message::Account(account::Message::InvitationAnswered(result.map(|()| v1::EnrollmentState::Active)))
        }
        shared::Effect::Account(_) => {
            shared::Message::Account(account::Message::SignOutFinished(result.map(|()| account::SignedOut::Confirmed)))
        }
        shared::Effect::Discussion(effect) => shared::Message::Discussion(match effect {
            discussion::Effect::AskTutor(_) => unreachable!("the staff do not ask the tutor"),
            discussion::Effect::Change { change, .. } => discussion::Message::Changed(result.map(|()| changed(change))),
            _ => discussion::Message::DraftLoaded(None),
        }),
    }
}

fn changed(change: &discussion::Change) -> discussion::ChangeResult {
    match change {
        Change::AskRegrade(_) => unreachable!("only students request regrades"),
        Change::Ask(_) | Change::SetState(_) | Change::HandOver(_) | Change::Publish { .. } => {
            ChangeResult::Thread(thread())
        }
        Change::Endorse(_) => ChangeResult::Endorsed(question()),
        Change::Reply(request) => ChangeResult::Message {
            thread: Box::new(v1::Thread { state: v1::ThreadState::Answered.into(), ..thread() }),
            message: Box::new(v1::ThreadMessage {
                number: 2,
                body: request.body.clone(),
                from_staff: true,
                ..question()
            }),
        },
        Change::Announce(_) | Change::Edit(_) => ChangeResult::Announcement(announcement()),
    }
}
