//! Leak tests for staff and administrators who sign in through an ssh gate.

use lectern_proto::internal::v1::{AddGate, GateConnection, IssueToken};

use super::{BOB_SECRETS, GRADER_SECRETS, INSTRUCTOR_SECRETS, QUIZ_SECRETS, STAFF_SECRETS, assert_visibility};
use crate::store::lookup;
use crate::testing::token;
use crate::tests::leaks::scene::Scene;

#[test]
fn gate_sessions_see_only_student_data() {
    let mut scene = Scene::new();
    let gate = AddGate { name: "main".into(), secret_hash: vec![7; 32] };
    let gate_id = scene.send("root", gate).gate.unwrap().gate_id;
    scene.class.world.gate = Some(GateConnection { gate_id, connection_id: scene.class.world.id() });
    for who in ["bob", "tom", "ines", "root"] {
        let user_id = lookup::user(&scene.class.world.store, who).unwrap().unwrap().user.unwrap().user_id;
        let guest = format!("{who} as a guest");
        let (new_token_id, lifetime_ms) = (token(&guest), 1_000);
        let sign_in = IssueToken { user_id, password_version: 1, new_token_id, lifetime_ms, ..IssueToken::default() };
        scene.send("", sign_in);
        assert_visibility(&scene, &guest, &BOB_SECRETS, who == "bob");
        for secrets in [&STAFF_SECRETS[..], &GRADER_SECRETS, &INSTRUCTOR_SECRETS, &QUIZ_SECRETS, &["ada@example.org"]] {
            assert_visibility(&scene, &guest, secrets, false);
        }
    }
}
