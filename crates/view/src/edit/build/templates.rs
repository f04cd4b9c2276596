//! The systems from which you can start to build.

use std::mem::discriminant;

use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::products::product;
use ha_lab_engine::scenario::{Geography, Router, Scenario, Setup, Target, Text};
use ha_lab_systems::ha::service::Tier;
use ha_lab_text::{Label, Lang};

use super::tiers::use_real_timings;
use super::{Builder, Database, Entry, Step, tiers};
use crate::edit::{Change, Edit};

/// A system to start from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Template {
    /// One machine in one zone, with one client group.
    OneMachine,
    /// nginx with keepalived, three app servers, a cache and a database pair.
    WebService,
    /// Three members of etcd.
    EtcdCluster,
}

impl Template {
    /// All templates.
    pub const ALL: &[Self] = &[Self::OneMachine, Self::WebService, Self::EtcdCluster];

    /// Returns the template's name and contents.
    pub fn label(self, lang: Lang) -> Label {
        let t = lang.build();
        let (name, explain) = match self {
            Self::OneMachine => (t.one_machine, t.one_machine_explain),
            Self::WebService => (t.web_service, t.web_service_explain),
            Self::EtcdCluster => (t.etcd_cluster, t.etcd_cluster_explain),
        };
        Label { name, explain }
    }

    /// Returns the template's scenario, which has no faults.
    pub fn scenario(self) -> Scenario {
        let steps = match self {
            Self::OneMachine => return one_machine(),
            Self::WebService => vec![
                Step::AddBalancers(tiers::balancer_products()[0], Entry::Keepalived),
                Step::AddMachine(Target::App(0), None),
                Step::AddTier(Tier::Cache),
                Step::Database(Database::Replicated),
            ],
            Self::EtcdCluster => product("etcd").map(Database::Product).map(Step::Database).into_iter().collect(),
        };
        let mut session = Session::of(one_machine());
        for step in steps {
            let mut builder = Builder::new(session, Lang::En);
            builder.take(&step).expect("a template's steps are possible");
            session = builder.session;
        }
        Scenario { title: self.title(), story: Text::default(), ..session.scenario }
    }

    fn title(self) -> Text {
        Text { en: self.label(Lang::En).name.to_owned(), zh: self.label(Lang::Zh).name.to_owned() }
    }
}

/// Clears a template's title and description after an edit that has changed its machines.
pub(in crate::edit) fn forget_template_of(scenario: &mut Scenario, before: &Scenario) {
    if scenario.layout() == before.layout() && discriminant(&scenario.system) == discriminant(&before.system) {
        return;
    }
    let (blank_title, blank_story) = blank_texts();
    if scenario.title == blank_title || Template::ALL.iter().any(|template| template.title() == scenario.title) {
        scenario.title = Text::default();
    }
    if scenario.story == blank_story {
        scenario.story = Text::default();
    }
}

/// Returns the title and the description of a single machine.
fn blank_texts() -> (Text, Text) {
    let (en, zh) = (Lang::En.edit(), Lang::Zh.edit());
    let text = |en: &str, zh: &str| Text { en: en.to_owned(), zh: zh.to_owned() };
    (text(en.blank_title, zh.blank_title), text(en.blank_story, zh.blank_story))
}

impl Edit {
    /// Returns the edit that starts another scenario, such as a template.
    pub fn start_from(scenario: Scenario, lang: Lang) -> Self {
        let name = if lang == Lang::Zh { &scenario.title.zh } else { &scenario.title.en };
        let title = ha_lab_text::about(lang, lang.build().start_from, name);
        Self { change: Change::Run(Box::new(Session::of(scenario))), title, notice: String::new(), starts_over: true }
    }
}

pub(in crate::edit) fn one_machine() -> Scenario {
    let (title, story) = blank_texts();
    let mut scenario = Scenario {
        title,
        story,
        system: Setup::SingleNode(tiers::whole_service()),
        router: Router::Discovery,
        ..Scenario::default()
    };
    (scenario.clients.client_groups, scenario.clients.read_permille) = (1, 800);
    scenario.network.zones = vec![vec![Target::Node(0)]];
    scenario.network.geography = Some(Geography::default());
    use_real_timings(&mut scenario);
    scenario
}
