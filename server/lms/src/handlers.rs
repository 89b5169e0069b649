//! The handlers of all commands and queries, in one namespace.
//!
//! Generated code finds a handler here by its name. For example, `apply` calls `update_announcement` for the command
//! `UpdateAnnouncement`, and the server calls `list_announcements` for the method `ListAnnouncements`. A new file in
//! `requests/` needs an entry in its folder's list below. A new function in a listed file does not.

// The glob re-exports also pick up helper functions, some of which have the same name. Allowing that is safe: an
// ambiguous handler name still fails to compile where the handler is called.
#![allow(ambiguous_glob_reexports)]
// Some modules contain only `pub(crate)` command handlers, so the compiler reports their `pub use` as unused.
#![allow(unused_imports)]

pub(crate) use crate::clock::advance;
// Imported by name, because `announcements` and `threads` have helper functions with the same name.
pub(crate) use crate::requests::messages::notifications::mark_read;
#[doc(no_inline)]
pub use crate::requests::{
    admin::{
        accounts::*, auth::*, codes::*, erasure::*, gates::*, identities::*, links::*, own_records::*, retention::*,
        ssh_keys::*, terms::*, time_correction::*, tutors::*, workers::*,
    },
    checks::*,
    course::{calendar::*, course_base::*, courses::*, home::*, materials::*},
    coursework::{
        activity::*, assignments::*, attempts::*, attendance::*, drafts::*, files::*, history::*, receipts::*,
        submissions::*, uploads::*,
    },
    deadlines::{allowances::*, extension_requests::*, extensions::*, late_work::*, outages::*, postponing::*},
    grading::{
        accesses::*, audit::*, bulk::*, comments::*, feedback::*, graders::*, grades::*, recalculation::*, regrades::*,
        rubrics::*,
    },
    messages::{announcements::*, help_queue::*, mail::*, notifications::*, reminders::*, threads::*},
    people::{enrollments::*, invitations::*, join_codes::*, roster::*, sections::*, teams::*},
    quizzes::{proctoring::*, *},
    results::{
        course_grade::*, final_grades::*, gradebook::*, grading_policy::*, groups::*, registrar::*, statistics::*,
    },
};
