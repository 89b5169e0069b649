//! The handlers of all commands and queries, in one namespace.
//!
//! Generated code finds a handler here by its name. For example, `apply` calls `update_announcement` for the command
//! `UpdateAnnouncement`, and the server calls `list_announcements` for the method `ListAnnouncements`. A new file in
//! `requests/` needs an entry below. A new function in a listed file does not.

// The glob re-exports also pick up helper functions, some of which have the same name. Allowing that is safe: an
// ambiguous handler name still fails to compile where the handler is called.
#![allow(ambiguous_glob_reexports)]
// Some modules contain only `pub(crate)` command handlers, so the compiler reports their `pub use` as unused.
#![allow(unused_imports)]

pub(crate) use crate::clock::{advance, raise_feature_level};
// `mark_read` is imported by name below, because other modules have helper functions with the same name.
#[doc(no_inline)]
pub use crate::requests::activity::*;
#[doc(no_inline)]
pub use crate::requests::course_base::*;
#[doc(no_inline)]
pub use crate::requests::files::read_files;
pub(crate) use crate::requests::notifications::mark_read;
#[doc(no_inline)]
pub use crate::requests::{
    accesses::*, accounts::*, announcements::*, assignments::*, attempts::*, audit::*, auth::*, bulk::*, calendar::*,
    checks::*, codes::*, comments::*, course_grade::*, courses::*, drafts::*, enrollments::*, erasure::*,
    extensions::*, feedback::*, final_grades::*, gates::*, gradebook::*, graders::*, grades::*, grading_policy::*,
    groups::*, history::*, home::*, identities::*, invitations::*, join_codes::*, links::*, mail::*, materials::*,
    notifications::*, outages::*, overrides::*, own_records::*, quizzes::*, recalculation::*, receipts::*,
    registrar::*, regrades::*, retention::*, roster::*, rubrics::*, sections::*, ssh_keys::*, statistics::*,
    submissions::*, teams::*, terms::*, threads::*, time_correction::*, tutors::*, uploads::*, workers::*,
};
#[doc(no_inline)]
pub use crate::requests::{allowances::*, postponing::*, time_requests::*};
#[doc(no_inline)]
pub use crate::requests::{attendance::*, proctoring::*};
