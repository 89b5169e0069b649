//! What a restore does to deadlines, and who is told.

use lectern_proto::v1::{NotificationKind, RestoreNotice, SubmissionType};

use super::*;
use crate::fixture::DAY_MS;
use crate::records::dates;
use crate::restore::{RestoreParams, start_new_cluster};
use crate::store::overlay::Overlay;

/// Returns a class and the time of its backup, which was restored ten hours later.
fn restored_class() -> (Class, i64) {
    let mut class = Class::new();
    let start_ms = class.world.now_ms;
    for (slug, minutes) in [("past", 30), ("gap", 300), ("soon", 11 * 60 + 5), ("later", 13 * 60)] {
        class.assignment(slug, 10, |it| it.due_at_ms = Some(start_ms + minutes * 60_000));
    }
    class.assignment("quiz", 10, |it| (it.due_at_ms, it.submission_types) = (None, vec![SubmissionType::Quiz.into()]));

    let backup_ms = start_ms + HOUR_MS;
    class.world.now_ms = backup_ms;
    class.send("", Advance::default()).unwrap();

    // The class stays signed in, which a real restore doesn't allow.
    let audit_id = class.world.id();
    let mut overlay = Overlay::new(&class.world.store);
    start_new_cluster(&mut overlay, RestoreParams { cluster_id: "new", backup_id: "b", audit_id: &audit_id, index: 9 })
        .unwrap();
    overlay.keep();
    let changes = overlay.into_changes().into_iter().filter(|change| change.value.is_some()).collect();
    class.world.store.commit(changes);

    class.world.now_ms = backup_ms + 10 * HOUR_MS;
    class.end_outage(10 * HOUR_MS);
    (class, backup_ms)
}

fn notices(class: &Class, who: &str) -> Vec<RestoreNotice> {
    class.view_of(who).unread_notifications().unwrap().into_iter().filter_map(|it| it.restore).collect()
}

#[test]
fn deadlines_get_a_day_but_leases_a_minute() {
    let (mut class, backup_ms) = restored_class();
    let restored_ms = backup_ms + 10 * HOUR_MS;

    // A later election is no restore.
    fail(&mut class, restored_ms + 2 * HOUR_MS, 3_600);

    let store = &class.world.store;
    for (date_ms, moved_ms) in [
        (backup_ms - 1, backup_ms - 1),
        (backup_ms, restored_ms + DAY_MS),
        (restored_ms + HOUR_MS, restored_ms + DAY_MS),
        (restored_ms + HOUR_MS + 1, restored_ms + HOUR_MS + 1),
        (restored_ms + 2 * HOUR_MS, restored_ms + 3 * HOUR_MS + 60_000),
    ] {
        assert_eq!(dates::deadline_after_outages(store, date_ms).unwrap(), moved_ms);
    }
    assert_eq!(dates::after_outages(store, backup_ms + 1).unwrap(), restored_ms + 60_000);
    assert_eq!(dates::after_outages(store, restored_ms + 1).unwrap(), restored_ms + 1);
}

#[test]
fn everybody_is_told_once() {
    let (mut class, backup_at_ms) = restored_class();
    let expected = RestoreNotice {
        backup_at_ms,
        quizzes: vec!["Title of quiz".into()],
        deadlines: vec!["Title of gap".into(), "Title of soon".into()],
        moved_to_ms: backup_at_ms + 10 * HOUR_MS + DAY_MS,
    };

    for who in ["ada", "tom", "ines"] {
        assert_eq!(notices(&class, who), std::slice::from_ref(&expected), "{who}");
        let unread = class.view_of(who).unread_notifications().unwrap();
        assert!(unread.iter().all(|it| it.kind() != NotificationKind::Dates), "{unread:?}");

        class.send(who, v1::MarkReadRequest { everything: true, ..Default::default() }).unwrap();
        assert_eq!(notices(&class, who), []);
    }
}
