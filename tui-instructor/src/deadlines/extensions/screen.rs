//! The list of an assignment's extensions.

use std::cell::RefCell;
use std::rc::Rc;

use lectern_course::questions::format_span;
use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::operation::Ticket;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::{About, Confirm, Screen, Tone};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::form::target_label;
use super::keys::EXTENSIONS_SCOPE;
use super::{Extensions, Target, after_outages, form};
use crate::app::{Cx, Instructor, Job, Rows};
use crate::deadlines::outages::Outages;
use crate::ui::keys::{ADD, DELETE, EDIT};
use crate::ui::names;
use crate::ui::section_filter::filtered_list;

pub fn list(hw: &AssignmentRef) -> impl Screen<Instructor> + use<> {
    let list = List { hw: hw.clone(), outages: KnownOutages::default(), loading_outages: Ticket::default() };
    filtered_list(&hw.course, list)
}

/// The outages that may have moved dates. The columns share them with the list.
type KnownOutages = Rc<RefCell<Vec<v1::Outage>>>;

struct List {
    hw: AssignmentRef,
    outages: KnownOutages,
    loading_outages: Ticket<Vec<v1::Outage>>,
}

impl Listing<Instructor> for List {
    type Row = v1::Override;
    type Query = Extensions;

    const ROW_ACTIONS: &[Action] = &[OPEN, EDIT, DELETE];
    const NO_SELECTION_MESSAGE: &str = "No extension is selected.";

    fn about(&self) -> About {
        About::new(&EXTENSIONS_SCOPE, "extensions")
    }

    fn list(&self) -> Rows<Self> {
        let key = |it: &v1::Override| it.student.as_ref().map_or(&it.section, |student| &student.user_id).clone();
        let table = Table::new(columns(&self.outages), key, format!("No extensions yet. Press {ADD} to give one."));
        LiveTable::new(self.hw.request::<Extensions>(), table, "the extensions")
    }

    fn selection(&self, row: &Self::Row, list: Selection) -> Selection {
        list.with_student(row.student.as_ref())
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Extensions in {}", self.hw.assignment)
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (ADD, _) => cx.push(form::edit(&self.hw, &v1::Override::default(), cx.model)),
            (OPEN | EDIT, Some(extension)) => cx.push(form::edit(&self.hw, extension, cx.model)),
            (DELETE, Some(extension)) => {
                let question = Confirm {
                    question: format!(
                        "Delete the extension for {} in {}?",
                        target_label(extension),
                        self.hw.assignment
                    ),
                    consequence: "The assignment's own dates, attempts and time apply again.".into(),
                    yes: "delete".into(),
                };
                let request = Target::of(extension).set(
                    &self.hw,
                    v1::OverrideSettings::default(),
                    extension.revision,
                    String::new(),
                );
                cx.start(Job::save(request).confirm(question).saying("Extension deleted."));
            }
            _ => return false,
        }
        true
    }

    fn opened(&mut self, cx: &mut Cx<'_>) {
        self.loading_outages = cx.fetch(Outages::default());
    }

    fn answered(&mut self, rows: &mut Rows<Self>, cx: &mut Cx<'_>) {
        match self.loading_outages.take() {
            Some(Ok(outages)) => *self.outages.borrow_mut() = outages,
            // Otherwise the list shows the same failure itself.
            Some(Err(failure)) if rows.value().is_some() => cx.toast(Tone::Bad, failure.sentence()),
            _ => {}
        }
    }
}

/// Describes the settings other than dates: excused, extra attempts and extra quiz time.
fn describe_extras(settings: &v1::OverrideSettings) -> String {
    let excused = settings.excused.then(|| "excused".to_owned());
    let attempts = (settings.extra_attempts > 0).then(|| text::count(settings.extra_attempts, "more attempt"));
    let time = (settings.extra_seconds > 0).then(|| format!("{} more", format_span(settings.extra_seconds)));
    let admitted = settings.admitted.then(|| "admitted".to_owned());
    [excused, admitted, attempts, time].into_iter().flatten().collect::<Vec<_>>().join(", ")
}

fn columns(outages: &KnownOutages) -> Vec<Column<v1::Override>> {
    type Row = v1::Override;
    let settings = |row: &Row| row.settings.unwrap_or_default();
    let date = |get_date: fn(&v1::OverrideSettings) -> Option<v1::OverriddenDate>| {
        let outages = Rc::clone(outages);
        move |row: &Row, ctx: &RenderContext| match get_date(&after_outages::apply(settings(row), &outages.borrow())) {
            None => Line::styled(ctx.glyphs.dash, ctx.theme.dim),
            Some(date) => Line::raw(date.at_ms.map_or_else(|| "never".into(), |at| ctx.time(at))),
        }
    };
    vec![
        // Always show the username. The name alone could be ambiguous, because a student outside this list may have the
        // same name.
        Column::new("for", Width::Fill(1), |row: &Row, _| {
            Line::raw(row.student.as_ref().map_or_else(|| target_label(row), names::with_username))
        })
        .min_width(20),
        Column::new("due", Width::Fixed(17), date(|it| it.due)),
        Column::new("closes", Width::Fixed(17), date(|it| it.lock)).drop_order(2),
        Column::new("opens", Width::Fixed(17), date(|it| it.unlock)).drop_order(3),
        Column::new("also", Width::Fill(1), move |row: &Row, _| Line::raw(describe_extras(&settings(row))))
            .min_width(16)
            .drop_order(1),
    ]
}
