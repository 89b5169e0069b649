//! The keys of forms. A program that shows such a form lists its scope.

use crate::action::{Action, EDITING, FORM, Group, NEXT_FIELD, PREVIOUS_FIELD, SEND, Scope};
use crate::widgets::file_picker::PICKER;

/// Opens the file picker, as an alternative to typing a path.
pub const PICK_FILE: Action =
    Action::new("pick", &["ctrl-o"], "choose file", "Choose a file on this computer.").in_bar().in_text();
const PICK_FILE_GROUP: Group = Group { name: "picks", title: "Files", actions: &[PICK_FILE] };
/// Saves a form.
pub const SAVE_FORM: Action = Action { label: "save", help: "Save the form.", ..SEND };
const SAVING: Group = Group { actions: &[SAVE_FORM, NEXT_FIELD, PREVIOUS_FIELD], ..FORM };
/// Key bindings for forms.
pub const FORM_SCOPE: Scope = Scope { name: "form", title: "Forms", groups: &[&SAVING, &EDITING] };

/// Sends a form that saves nothing.
pub const RUN_FORM: Action = Action { label: "run", help: "Run with these settings. Nothing is saved.", ..SEND };
const RUNNING: Group = Group { actions: &[RUN_FORM, NEXT_FIELD, PREVIOUS_FIELD], ..FORM };
/// Key bindings for forms that save nothing.
pub const RUN_FORM_SCOPE: Scope =
    Scope { name: "run-form", title: "Forms that save nothing", groups: &[&RUNNING, &EDITING] };

/// Key bindings for forms that have a file field.
pub const FILE_FORM_SCOPE: Scope =
    Scope { name: "file-form", title: "Forms with a file", groups: &[&SAVING, &PICK_FILE_GROUP, &EDITING] };

/// Key bindings for the file picker.
pub const PICKER_SCOPE: Scope = Scope { name: "picker", title: "Choosing a file", groups: &[&PICKER] };
