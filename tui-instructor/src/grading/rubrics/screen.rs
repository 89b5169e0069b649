//! The screen that shows an assignment's rubric.

use lectern_course::questions::read_rubric;
use lectern_frontend::features::grading::rubric;
use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::operation::{Live, LiveData, Ticket};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Confirm, Event, Screen, Tone, Unsaved, UserInput};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::markdown::MarkdownView;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;

use super::keys::RUBRIC_SCOPE;
use super::{Rubric, describe_change, to_toml};
use crate::app::{Cx, Instructor, Job, Model};
use crate::ui::keys::{DELETE, EDIT, EDIT_TOML};
use crate::ui::writing::ExternalEdit;

/// Shows a rubric. The user can remove the rubric, or edit it in an external editor.
pub struct RubricScreen {
    hw: AssignmentRef,
    rubric: Live<Rubric>,
    markdown: MarkdownView,
    editor: ExternalEdit<v1::Rubric>,
    removing: Ticket<()>,
}

impl RubricScreen {
    pub fn new(hw: AssignmentRef) -> Self {
        Self {
            rubric: Live::new(Rubric::of(&hw)),
            hw,
            markdown: MarkdownView::new(""),
            editor: ExternalEdit::default(),
            removing: Ticket::default(),
        }
    }

    fn criteria(&self) -> &[v1::Criterion] {
        self.rubric.value().map_or_default(|rubric| rubric.criteria.as_slice())
    }

    fn edit(&mut self, cx: &mut Cx<'_>) {
        let text_of = |rubric: &v1::Rubric| {
            let help = "# A key stays when the words change. scoring: one level is chosen, or what applies is added (add) or \
                        deducted (deduct).\n\n";
            format!("{help}{}", to_toml(&rubric.criteria))
        };
        let current = self.rubric.value().cloned().unwrap_or_default();
        self.editor.open(current, text_of, cx);
    }

    fn confirm_remove(&mut self, cx: &mut Cx<'_>) {
        let confirm = Confirm {
            question: format!("Remove the rubric of {}?", self.hw.assignment),
            consequence: "Grades are kept. Students no longer see the rubric scores.".into(),
            yes: "remove".into(),
        };
        let revision = self.rubric.value().map_or(0, |rubric| rubric.revision);
        self.removing = cx.start(save(super::set(&self.hw, Vec::new(), revision, String::new())).confirm(confirm));
    }
}

/// Returns the job that saves a rubric, and says what that changed.
pub fn save(request: v1::SetRubricRequest) -> Job {
    Job::change(request, |set, cx| cx.toast(Tone::Good, describe_change(&set)))
}

impl Screen<Instructor> for RubricScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&RUBRIC_SCOPE, "rubric")
    }

    fn selection(&self, _model: &Model, _opened_for: Selection) -> Selection {
        Selection::of_assignment(&self.hw)
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            EDIT_TOML | DELETE if self.rubric.value().is_none() => Some("The rubric is not loaded yet.".into()),
            EDIT_TOML | DELETE if self.editor.is_saving() || self.removing.is_running() => {
                Some("The last change is still being saved.".into())
            }
            DELETE if self.criteria().is_empty() => Some(format!("No rubric yet. Press {EDIT} to write one.")),
            _ => None,
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.rubric]
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        match event {
            Event::Resumed | Event::Saved => self.rubric.reload(),
            Event::Answered => {
                self.editor.answered();
                if let Some(found) = self.rubric.arrived() {
                    self.markdown.set(&rubric::to_markdown(found));
                    cx.model.grading.set_rubric(&self.hw, found.clone());
                }
            }
            Event::Kit(request, answer) => {
                let is_untouched = self.editor.finish(request, answer, cx, |before, text| {
                    let criteria = read_rubric(text).map_err(|problem| problem.to_string())?;
                    Ok((criteria != before.criteria)
                        .then(|| save(super::set(&self.hw, criteria, before.revision, String::new()))))
                });
                if is_untouched && self.criteria().is_empty() {
                    cx.toast(Tone::Plain, "The example was not changed, so no rubric was saved.");
                }
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            EDIT_TOML => self.edit(cx),
            DELETE => self.confirm_remove(cx),
            _ => return self.markdown.act(action),
        }
        true
    }

    fn input(&mut self, input: UserInput<'_>, _cx: &mut Cx<'_>) {
        if let UserInput::Mouse(event) = input {
            self.markdown.mouse(event);
        }
    }

    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        self.editor.unsaved()
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.text_pane(area, &format!("Rubric of {}", self.hw.assignment), true);
        let Some(content) = placeholders::draw_load_state(self.rubric.remote(), "the rubric", inner, canvas) else {
            return;
        };
        if self.criteria().is_empty() {
            let hint = canvas
                .ctx
                .key_hint(&format!("No rubric yet: each submission gets one score. Press {EDIT} to write a rubric."));
            return canvas.lines(content, text::wrapped(&hint, content.width, canvas.ctx.theme.dim));
        }
        self.markdown.view(content, canvas, true);
    }
}
