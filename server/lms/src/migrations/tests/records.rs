//! One test for each migration that changes the shape of records.

use lectern_proto::POINT;
use lectern_proto::internal::v1::{AbsenceRecord, MailPersonRecord};
use lectern_proto::v1::{self, CheckReport, MailKind};

use super::number_field;
use crate::fixture::{Class, HOUR_MS};
use crate::records::absence;
use crate::requests::checks::fixture::{CheckFixture, graded, report};
use crate::store::encode;
use crate::store::prelude::*;

/// Submits new work for Ada, and reports its score.
fn test_work(checked: &mut CheckFixture, score: i64, max_score: i64) {
    checked.submit("ada", &checked.class.world.now_ms.to_string());
    let lease = checked.lease("robin", 1).remove(0);
    checked.report("robin", &lease, CheckReport { max_score: max_score * POINT, ..report(score) });
}

/// A run in which most tests fail to load reports a small maximum. It must not earn full points.
#[test]
fn old_tests_keep_their_largest_maximum() {
    let mut checked = CheckFixture::new(graded());
    test_work(&mut checked, 50, 100);
    checked.set(graded()).unwrap();
    test_work(&mut checked, 20, 40);
    checked.change("ines", graded()).unwrap();
    test_work(&mut checked, 4, 4);
    checked.class.world.edit_all(tables::CheckerVersions, |version| {
        version.total = 0;
        version.total_source = 0;
        version.largest_max_score = None;
    });

    checked.class.world.convert_from(9);
    assert_eq!(checked.checker("ines").checker.unwrap().total, 40 * POINT);
    test_work(&mut checked, 4, 4);
    assert_eq!(checked.score(&checked.class.ada), Some((1, 4)));
}

#[test]
fn old_opt_out_covers_new_kinds_of_mail() {
    const KNOWS_ALL_KINDS: u32 = 5;
    let first_kinds = [MailKind::Answer, MailKind::Grade, MailKind::Due];

    for (off, knows_all_kinds, expected) in [(3, false, 8), (2, false, 2), (3, true, 3)] {
        let mut class = Class::new();
        let key = tables::MailPeople.key(UserId::new(&class.ada));
        let off = first_kinds[..off].iter().map(|kind| *kind as i32).collect();
        class.put(Table::MailPeople, key.clone(), &MailPersonRecord { off, ..MailPersonRecord::default() });
        if knows_all_kinds {
            class.world.append(Table::MailPeople, key, &number_field(KNOWS_ALL_KINDS, 1));
        }

        class.world.convert_from(15);
        let settings = class.ask("ada", &v1::GetMailSettingsRequest {}).unwrap().settings.unwrap();
        assert_eq!(settings.off.len(), expected);
    }
}

/// The index holds idempotency keys, and nothing else would ever delete them.
#[test]
fn index_of_outcomes_by_time_is_dropped() {
    let mut class = Class::new();
    let key = tables::IdempotencyByTime.key((class.world.now_ms, UserId::new(&class.ada), b"key"));
    class.put_raw(Table::IdempotencyByTime, key, Vec::new());

    class.world.convert_from(8);
    assert_eq!(class.world.store.len(Table::IdempotencyByTime), 0);
}

#[test]
fn old_return_to_a_course_ends_an_absence() {
    const BACK_AT_MS: u32 = 503;
    let mut class = Class::new();
    let back_at_ms = class.world.now_ms + HOUR_MS;
    let ada = tables::Enrollments.key((class.course_id(), UserId::new(&class.ada)));
    let bob = tables::Enrollments.key((class.course_id(), UserId::new(&class.bob)));

    // Bob's absence was recorded together with his return.
    let mut bobs_record = class.world.store.get(tables::Enrollments, tables::Enrollments.parts(&bob)).unwrap().unwrap();
    bobs_record.absences = vec![AbsenceRecord { from_ms: back_at_ms - 1, until_ms: Some(back_at_ms) }];
    class.put(Table::Enrollments, bob.clone(), &bobs_record);
    for key in [&ada, &bob] {
        class.world.append(Table::Enrollments, key.clone(), &number_field(BACK_AT_MS, back_at_ms));
    }

    class.world.convert_from(11);
    let adas_record = class.world.store.get(tables::Enrollments, tables::Enrollments.parts(&ada)).unwrap().unwrap();
    assert!(absence::was_away(&adas_record, back_at_ms - 1));
    assert!(!absence::was_surely_away(&adas_record, back_at_ms - 1));
    assert!(!absence::was_away(&adas_record, back_at_ms));
    assert_eq!(class.world.store.value(Table::Enrollments, &bob), Ok(Some(encode(&bobs_record))));
}

#[test]
fn old_late_work_counts_for_the_team() {
    let mut class = Class::with_team_work("lab");
    let closes_at_ms = class.world.now_ms + HOUR_MS;
    class.change_settings("lab", |settings| settings.lock_at_ms = Some(closes_at_ms));
    class.advance(2 * HOUR_MS);
    let request = class.submit("ada", "lab", "late words", "").unwrap().extension_request.unwrap();
    class.world.edit_all(tables::ExtensionRequests, |request| {
        request.team_id = None;
        request.member_user_ids.clear();
    });

    class.world.convert_from(8);
    class.by("ines").accept_late_work(request.request_id).unwrap();
    let bobs_copy = (AssignmentId::new(&request.assignment_id), UserId::new(&class.bob), 2);
    assert_eq!(class.world.store.contains(tables::Submissions, bobs_copy), Ok(true));
}
