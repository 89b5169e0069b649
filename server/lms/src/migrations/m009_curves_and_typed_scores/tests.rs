//! Gives today's grades the shape of format 15, and converts them.

use lectern_proto::POINT;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::{self, grade_rule::How};
use prost::Message;

use super::records::{Curve, Curved, Grade, Marking, Replaced};
use crate::fixture::{Class, cs101};
use crate::migrations::rows;
use crate::records::grade;
use crate::requests::grading::rubrics::fixture::RubricFixture;
use crate::store::overlay::Overlay;
use crate::store::prelude::*;

fn key(class: &Class, user: &str) -> Vec<u8> {
    tables::Grades.key((class.assignment_record("hw1").id(), &*class.world.user_id(user)))
}

fn edit<M: Message + Default>(class: &mut Class, table: Table, key: &[u8], change: impl FnOnce(&mut M)) {
    let mut overlay = Overlay::new(&class.world.store);
    rows::update(&mut overlay, table, key, change).unwrap();
    overlay.keep();
    let changes = overlay.into_changes();
    class.world.store.commit(changes);
}

fn stored(class: &Class, user: &str) -> Option<(i64, u64)> {
    let grade = class.stored_grade("hw1", user)?;
    Some((grade::score(&grade) / POINT, grade.revision))
}

fn scores<const N: usize>(class: &Class, users: [&str; N]) -> [i64; N] {
    users.map(|user| stored(class, user).unwrap().0)
}

fn give(class: &mut Class, user: &str, attempt: u32, points: i64) {
    let request = v1::SetGradeRequest { keep_curve: true, ..class.grade_request("hw1", user, attempt, points) };
    class.send("ines", request).unwrap();
}

/// Returns a curve that adds `points`, up to `max`.
fn add(change_id: &str, is_for_class: bool, points: i64, max: i64) -> Curve {
    let add = Some(points * POINT);
    Curve {
        change_id: change_id.into(),
        add,
        max_score: max * POINT,
        out_of: 100 * POINT,
        is_for_class,
        ..Curve::default()
    }
}

fn curved(curves: Vec<Curve>, points: i64) -> Curved {
    Curved { curves, points: points * POINT, out_of: 100 * POINT }
}

/// Stores a score that includes `points` from these curves.
fn give_curved(class: &mut Class, user: &str, score: i64, curves: Vec<Curve>, points: i64) {
    give(class, user, 0, score);
    let key = key(class, user);
    edit(class, Table::Grades, &key, |grade: &mut Grade| grade.curved = Some(curved(curves, points)));
}

fn exam(more_students: &[&str]) -> Class {
    let mut class = Class::new();
    for student in more_students {
        class.add_student(student);
    }
    class.assignment("hw1", 100, |_| {});
    class
}

fn recalculate(class: &mut Class) {
    class.send("ines", v1::RecalculateGradesRequest { lower: true, ..cs101() }).unwrap();
}

#[test]
fn class_curve_reaches_later_scores_and_moves_no_stored_one() {
    let mut class = exam(&["cyd", "dee", "eve"]);
    let class_curve = || vec![add("A", true, 8, 200)];
    give_curved(&mut class, "ada", 78, class_curve(), 8);
    // Bob's correction dropped the curve, and it missed the make-ups of Cyd and Dee.
    for user in ["bob", "cyd", "dee"] {
        give(&mut class, user, 0, 70);
    }
    let replaced = Replaced { curved: Some(curved(class_curve(), 8)), ..Replaced::default() };
    let bob = key(&class, "bob");
    edit(&mut class, Table::Grades, &bob, |grade: &mut Grade| grade.replaced = Some(replaced));

    class.world.convert_from(15);
    recalculate(&mut class);
    assert_eq!(scores(&class, ["ada", "bob", "cyd", "dee"]), [78, 70, 70, 70]);

    give(&mut class, "cyd", 0, 72);
    give(&mut class, "eve", 0, 60);
    assert_eq!(scores(&class, ["cyd", "dee", "eve"]), [80, 70, 68]);

    let like_class = v1::GradeRule { how: Some(How::LikeClass(true)), ..Default::default() };
    class.change_grades("hw1", What::Rule(like_class));
    assert_eq!(scores(&class, ["ada", "bob", "cyd", "dee"]), [78, 78, 80, 78]);
}

/// Bob's own curve is older than the class's, but a copy of the class's was put before it.
#[test]
fn each_grade_keeps_its_own_order_of_curves() {
    let mut class = exam(&["cyd"]);
    let own = || add("A", false, 20, 200);
    let capped = || add("B", true, 10, 100);
    let copy = Curve { change_id: "C".into(), original_change_id: "B".into(), ..capped() };
    give_curved(&mut class, "ada", 100, vec![own(), capped()], 25);
    give_curved(&mut class, "bob", 105, vec![copy, own()], 30);
    give_curved(&mut class, "cyd", 85, vec![capped()], 10);

    class.world.convert_from(15);
    recalculate(&mut class);
    assert_eq!(scores(&class, ["ada", "bob", "cyd"]), [100, 105, 85]);
}

#[test]
fn typed_total_stands_and_its_rubric_gets_the_adjustment_back() {
    let mut fixture = RubricFixture::marked();
    let class = &mut fixture.class;
    give(class, "ada", 1, 4);

    let ada = key(class, "ada");
    edit(class, Table::Grades, &ada, |grade: &mut Grade| {
        grade.by_rubric = true;
        grade.typed_total = true;
        grade.replaced = Some(Replaced { adjustment: -POINT, ..Replaced::default() });
    });
    let attempt = [&ada[..], &1_u32.to_be_bytes()].concat();
    edit(class, Table::Markings, &attempt, |marking: &mut Marking| marking.adjustment = -6 * POINT);

    class.world.convert_from(15);
    recalculate(class);
    assert_eq!(scores(class, ["ada"]), [4]);

    class.change_grades("hw1", What::Clear(v1::ClearScores { users: vec!["ada".into()], base_revision: None }));
    assert_eq!(scores(class, ["ada"]), [9]);
}
