use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{Advance, outcome};
use lectern_proto::v1::UpdateUserRequest;

use super::*;
use crate::fixture::{ADMIN, sample};
use crate::testing::World;

fn world() -> World {
    let mut world = World::new();
    for username in ["root", "boss"] {
        world.person(username, ADMIN);
    }
    world
}

fn create(username: &str) -> Body {
    Body::CreateUser(sample::user(username, "Name"))
}

fn reason(outcome: &Outcome) -> &str {
    match outcome.result.as_ref().expect("an outcome is a response or a refusal") {
        outcome::Result::Response(_) => "",
        outcome::Result::Refusal(refusal) => &refusal.reason,
    }
}

#[test]
fn repeated_key_returns_recorded_outcome() {
    let mut world = world();
    let first = world.run_with_key("root", "k", create("ada"));
    let accounts = world.store.len(Table::Users);
    assert_eq!(world.run_with_key("root", "k", create("ada")), first);
    assert_eq!((reason(&first), world.store.len(Table::Users)), ("", accounts));
}

#[test]
fn key_is_bound_to_user_and_request() {
    let mut world = world();
    world.run_with_key("root", "k", create("ada"));
    assert_eq!(reason(&world.run_with_key("root", "k", create("bob"))), "KEY_REUSED");
    assert_eq!(reason(&world.run_with_key("boss", "k", create("bob"))), "");
    assert_eq!(reason(&world.run_with_key("root", &"k".repeat(IDEMPOTENCY_KEY_CHARS + 1), create("eve"))), "TOO_LONG");
}

/// A retry gets the recorded refusal, even if the cause of the refusal no longer exists.
#[test]
fn refusals_are_recorded_too() {
    let mut world = world();
    let first = world.run_with_key("root", "k", create("=bad"));
    assert_eq!(reason(&first), "INVALID_ARGUMENT");
    assert_eq!(world.run_with_key("root", "k", create("=bad")), first);

    let rename =
        || Body::UpdateUser(UpdateUserRequest { user: "ada".into(), name: Some("Ada".into()), ..Default::default() });
    let refused = world.run_with_key("root", "k2", rename());
    assert_ne!(reason(&refused), "");
    assert_eq!(reason(&world.run_with_key("root", "k3", create("ada"))), "");
    assert_eq!(world.run_with_key("root", "k2", rename()), refused);
    assert_eq!(reason(&world.run_with_key("root", "k4", rename())), "");
}

#[test]
fn refuses_retry_by_suspended_user() {
    let mut world = world();
    world.run_with_key("boss", "k", create("ada"));
    world.suspend("boss");
    assert_eq!(reason(&world.run_with_key("boss", "k", create("ada"))), "NOT_SIGNED_IN");
}

#[test]
fn periodic_sweep_deletes_expired_records() {
    let mut world = world();
    for n in 0..5 {
        world.run_with_key("root", &format!("k{n}"), create(&format!("p{n}")));
    }
    world.now_ms += IDEMPOTENCY_MS + 1;
    for n in 1..=SWEEP_EVERY {
        world.run_with_key("root", &format!("young{n}"), create(&format!("late{n}")));
    }
    let left = usize::try_from(SWEEP_EVERY).unwrap();
    assert_eq!(world.store.len(Table::Idempotency), left);
}

/// Rounds are separated by a pause of half of `IDEMPOTENCY_MS`.
#[test]
fn all_records_are_scanned_in_batches_during_a_round() {
    let mut world = world();
    let advance = |world: &mut World, by_ms: i64| {
        world.now_ms += by_ms;
        world.run_with_key("", "", Body::Advance(Advance::default()));
        world.store.len(Table::Idempotency)
    };
    advance(&mut world, 0);
    for n in 0..SWEEP_BATCH + 10 {
        world.run_with_key("root", &format!("k{n}"), create(&format!("p{n}")));
    }
    assert_eq!(advance(&mut world, IDEMPOTENCY_MS + 1), 10, "only one batch expires per command");
    world.run_with_key("root", "young", create("late"));
    assert_eq!(advance(&mut world, 0), 1, "the next command expires the remainder");
    assert_eq!(advance(&mut world, IDEMPOTENCY_MS / 2 - 1), 1);
    assert_eq!(advance(&mut world, IDEMPOTENCY_MS / 2 + 2), 0);
}
