//! Fitting the drawn system into the space that the page leaves for it.

use std::rc::Rc;

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Drawing;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Config;
use ha_lab_text::Names;
use ha_lab_view::families::service::stage::{Condition, GaugeChoice, conditions};
use ha_lab_view::playback::captions;
use ha_lab_view::stage::layout::scaling::{Zoom, fit_stage};
use ha_lab_view::stage::layout::{Density, RouterKind, StageLayout, StageOptions};
use ha_lab_view::stage::partition::Cuts;
use ha_lab_view::stage::{Subset, View};

use super::{Controls, Environment, Event, Lab, Menu, Mode};

impl Mode {
    /// Whether the stage fills the window, without the header, panel and timeline.
    pub fn is_stage_only(self) -> bool {
        self.is_projected() || matches!(self, Self::Embedded(Controls::Few | Controls::None))
    }

    /// Whether the scenario's `view` decides what is drawn.
    pub(super) fn is_authored(self) -> bool {
        self.is_stage_only() && !self.is_projected()
    }

    fn is_plain(self, player: &Player) -> bool {
        player.scenario().view.is_plain() && self.is_authored()
    }
}

/// What a plan depends on, as far as it can change at any time during a run.
#[derive(Default, PartialEq)]
pub(super) struct PlanInputs {
    cuts: Cuts,
    machines: usize,
    subset: Subset,
    service: Option<ServiceInputs>,
    is_manager_selected: bool,
}

/// What decides which cards a service has, and what they show.
#[derive(PartialEq)]
struct ServiceInputs {
    config: Rc<Config>,
    conditions: Vec<Condition>,
    open: Vec<MachineId>,
    is_building: bool,
}

fn options(player: &Player, names: &Names, drawing: &Drawing) -> StageOptions {
    StageOptions::of(player, names).with_drawing(player, names, drawing)
}

/// Returns the plan of a run and its scale on the screen. `is_half` is true for each stage of a comparison.
pub(super) fn plan_for(
    player: &Player,
    names: &Names,
    env: &Environment,
    is_half: bool,
    drawing: &Drawing,
) -> (StageLayout, f64) {
    let config = player.world().config();
    if config.has_tiers() {
        return service_plan(player, names, env, drawing, false, &[]);
    }
    let zoom = if env.mode.is_projected() {
        Zoom::FILL
    } else if env.mode.is_stage_only() {
        Zoom::WHOLE
    } else if env.is_lesson {
        Zoom::LESSON
    } else if is_half && !env.narrow {
        Zoom::FIT
    } else if env.narrow && drawing.is_whole() {
        Zoom::NONE
    } else {
        Zoom::SLIGHT
    };
    let options = options(player, names, drawing);
    let options = if env.has_lesson_layout() {
        options.for_lesson().with_buttons(env.is_lesson && !env.is_read_only)
    } else {
        options.with_buttons(!env.mode.is_plain(player))
    };
    fit_stage(&config.layout, RouterKind::from(&config.router), env.available, &options, zoom)
}

/// Returns the plan of a service in which the machines in `open` have their own cards. It scrolls rather than shrink its text.
fn service_plan(
    player: &Player,
    names: &Names,
    env: &Environment,
    drawing: &Drawing,
    is_building: bool,
    open: &[MachineId],
) -> (StageLayout, f64) {
    let zoom = match env.mode {
        // An audience can't scroll.
        Mode::Audience | Mode::Slide => Zoom::FILL,
        // Scrolling inside a frame would trap the reader of the page around it.
        mode if mode.is_stage_only() => Zoom::FIT,
        _ if env.narrow => Zoom::NONE,
        _ => Zoom::ENLARGE,
    };
    let (config, options) = (player.world().config(), options(player, names, drawing).with_open(open));
    let options = if is_building { options } else { options.read_only() };
    fit_stage(&config.layout, RouterKind::from(&config.router), env.available, &options, zoom)
}

impl Environment {
    /// Whether the stage is a lesson's, on its page or on a projector.
    pub fn has_lesson_layout(&self) -> bool {
        self.is_lesson || self.has_step && self.mode.is_projected()
    }

    /// Whether the system can be edited on a stage in this window.
    pub(super) fn is_editable(&self, is_half: bool) -> bool {
        !self.mode.is_stage_only() && !is_half && !self.is_lesson
    }
}

impl Lab {
    /// See [`Mode::is_stage_only`].
    pub fn is_stage_only(&self) -> bool {
        self.env.mode.is_stage_only()
    }

    /// Whether this is an embedded lab with few controls or none.
    pub fn is_small_frame(&self) -> bool {
        self.is_embedded() && self.is_stage_only()
    }

    /// Returns what the stage draws of the system.
    pub fn drawing(&self) -> Drawing {
        match self.env.mode {
            mode if mode.is_authored() => self.player.scenario().view.drawing(),
            _ if self.shows_whole || self.is_building() => Drawing::default(),
            _ => self.step_drawing.clone(),
        }
    }

    /// Draws what a lesson's step has chosen. With another choice, the whole system closes.
    pub fn draw_step(&mut self, drawing: &Drawing) {
        if self.step_drawing != *drawing {
            (self.step_drawing, self.shows_whole) = (drawing.clone(), false);
            self.follow_drawing();
        }
    }

    /// Whether the whole system is open, or `None` if the step leaves nothing out.
    pub fn shows_whole(&self) -> Option<bool> {
        (!self.step_drawing.is_whole()).then_some(self.shows_whole)
    }

    pub fn show_whole(&mut self, is_shown: bool) {
        if std::mem::replace(&mut self.shows_whole, is_shown) != is_shown {
            self.follow_drawing();
        }
    }

    fn follow_drawing(&mut self) {
        self.sync_twin();
        self.refresh_plans();
    }

    /// Whether this is a small frame with the plain look.
    pub fn is_plain(&self) -> bool {
        self.env.mode.is_plain(&self.player)
    }

    /// Whether a warning goes above the picture, which has no free corner on a phone, or when a lesson enlarges it.
    pub fn has_alarm_above(&self) -> bool {
        self.env.narrow || self.env.has_lesson_layout() && self.plan.service.is_none() && !self.is_half()
    }

    /// Whether the user of this window may inject faults.
    pub fn has_controls(&self) -> bool {
        !matches!(self.env.mode, Mode::Audience | Mode::Slide | Mode::Embedded(Controls::None)) && !self.is_plain()
    }

    /// Returns the `tabindex` of a button that selects a machine. Without the side panel, the Tab key skips it.
    pub fn tab_index(&self) -> Option<&'static str> {
        self.is_stage_only().then_some("-1")
    }

    /// Lays out each run for the space that `measure` returns for it. If that has no width, the last size still applies.
    pub fn resize(&mut self, narrow: bool, measure: impl Fn(&Self) -> (f64, f64)) {
        let Environment { is_lesson, has_step, is_read_only, .. } = self.env;
        // Two stages don't fit above a sheet, so they scroll.
        let has_sheet = narrow && self.tab().is_some() && !self.is_half();
        let resize_one = |lab: &mut Self| {
            (lab.env.narrow, lab.env.is_lesson, lab.env.has_sheet) = (narrow, is_lesson, has_sheet);
            (lab.env.has_step, lab.env.is_read_only) = (has_step, is_read_only);
            let available = measure(lab);
            if available.0 >= 1.0 {
                lab.env.available = available;
            }
            lab.update_plan();
        };
        if let Some(twin) = &mut self.twin {
            resize_one(&mut twin.lab);
        }
        resize_one(self);
    }

    /// Lays the system out again, for the current [`Environment`].
    pub(super) fn update_plan(&mut self) {
        self.planned_for = self.plan_inputs();
        let drawing = self.drawing();
        (self.plan, self.scale) = match &self.planned_for.service {
            Some(service) => {
                service_plan(&self.player, &self.names, &self.env, &drawing, service.is_building, &service.open)
            }
            None => plan_for(&self.player, &self.names, &self.env, self.is_half(), &drawing),
        };
        if let Some(frame) = &mut self.plan.manager {
            frame.is_selected = self.planned_for.is_manager_selected;
        }
        self.events.push(Event::LayoutChanged);
        self.dirty = true;
    }

    fn plan_inputs(&self) -> PlanInputs {
        let world = self.player.world();
        let service = world.config().has_tiers().then(|| self.service_inputs());
        let is_selected = |member: &MachineId| {
            self.menu == Some(Menu::Machine(*member))
                || self.is_inspected(*member)
                || self.selected == *member && self.is_stage_only()
        };
        PlanInputs {
            is_manager_selected: world.config().layout.members.iter().any(is_selected),
            cuts: Cuts::of(world),
            service,
            subset: Some(self.drawing()).filter(|it| !it.is_whole()).map_or_default(|it| Subset::of(&self.player, &it)),
            machines: world.config().layout.machines(),
        }
    }

    fn service_inputs(&self) -> ServiceInputs {
        let world = self.player.world();
        ServiceInputs {
            config: Rc::clone(world.config()),
            conditions: conditions(world),
            open: self.open_machines(),
            is_building: self.is_building(),
        }
    }

    /// Returns the machines of a service that need their own cards, even if their tier is collapsed.
    fn open_machines(&self) -> Vec<MachineId> {
        self.subject().into_iter().chain([self.selected]).chain(captions::ever_highlighted(&self.player)).collect()
    }

    /// Lays the runs out again if they need it at the playhead, such as after a partition.
    pub fn refresh_plans(&mut self) {
        let mut is_stale = self.planned_for != self.plan_inputs();
        if let Some(twin) = self.twin.as_mut().filter(|twin| twin.lab.planned_for != twin.lab.plan_inputs()) {
            twin.lab.update_plan();
            // Features see only the events of the first run.
            is_stale = true;
        }
        if is_stale {
            self.update_plan();
        }
    }

    /// Returns the machines that are selected or pointed at, each with the gauge that a lesson wants it to show.
    pub fn focus(&self) -> Vec<(MachineId, GaugeChoice)> {
        let inspected = Some(self.selected).filter(|machine| self.is_inspected(*machine));
        let selected = if let Some(Menu::Machine(machine)) = self.menu { Some(machine) } else { inspected };
        let others = captions::highlighted(&self.player).into_iter().chain(selected);
        self.subject.iter().cloned().chain(others.map(|machine| (machine, GaugeChoice::default()))).collect()
    }

    /// Returns how much the stage shows. The audience window has less text, in larger type.
    pub fn stage_view(&self) -> View<'_> {
        let density = match self.plan.density {
            Density::Full if self.env.mode.is_projected() => Density::Compact,
            density => density,
        };
        View {
            density,
            has_buttons: self.has_controls(),
            shows_settings: self.is_building(),
            speed_permille: self.pace.speed_permille,
            is_in_lesson: self.step_data.is_some(),
            ..View::new(&self.player, &self.plan, &self.names, self.lang)
        }
    }
}
