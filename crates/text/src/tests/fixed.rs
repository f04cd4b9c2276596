//! Checks the fixed texts and labels.

use super::super::*;
use super::typography_error;
use crate::edit::{build, own_systems};
use crate::families::service::{stage as service, tier_facts};
use crate::forms::{import_dialog, products, scenario_text};
use crate::guide::site_search;
use crate::lesson::{challenge, forecast, homework, task, task_editor};
use crate::results::compare;
use crate::stage::{by_hand, partition};

#[test]
fn fixed_texts_are_well_formed() {
    // These texts are the same in both languages, or are in the other language on purpose.
    let foreign = ["other_language", "percent_sign", "unit_percent", "unit_ms", "key_shift"];
    let most = [
        Texts::ALL,
        ClusterTexts::ALL,
        crate::families::BoardTexts::ALL,
        ScheduleTexts::ALL,
        edit::EditTexts::ALL,
        build::BuildTexts::ALL,
        scenario_text::TextViewTexts::ALL,
        import_dialog::ImportDialogTexts::ALL,
        loading::LoadingTexts::ALL,
        own_systems::OwnSystemTexts::ALL,
        products::ProductTexts::ALL,
        by_hand::ByHandTexts::ALL,
        YearsTexts::ALL,
        crate::inspector::spacetime::SpacetimeTexts::ALL,
        challenge::ChallengeTexts::ALL,
        homework::HomeworkTexts::ALL,
    ];
    let all = [
        most.concat(),
        [
            crate::export::share::ShareTexts::ALL,
            crate::sequence::SequenceTexts::ALL,
            crate::export::public_address::AddressTexts::ALL,
            crate::export::clip::ClipTexts::ALL,
            crate::lesson::texts::LessonTexts::ALL,
            task::TaskTexts::ALL,
            crate::lesson::check::CheckTexts::ALL,
            crate::lesson::editor::AttachedTexts::ALL,
            crate::lesson::pictures::PictureTexts::ALL,
            crate::lesson::text_check::TextCheckTexts::ALL,
            task_editor::TaskEditorTexts::ALL,
            site_search::SearchTexts::ALL,
            compare::CompareTexts::ALL,
            tier_facts::TierTexts::ALL,
            crate::inspector::panel::PanelTexts::ALL,
            crate::analysis::why::WhyTexts::ALL,
            crate::analysis::why::causes::AnswerTexts::ALL,
            partition::PartitionTexts::ALL,
            service::ServiceStageTexts::ALL,
            crate::families::kubernetes::KubernetesTexts::ALL,
            crate::data::DataTexts::ALL,
            crate::stage::gist::BlockedWrites::ALL,
            forecast::ForecastTexts::ALL,
        ]
        .concat(),
    ]
    .concat();
    for (field, texts) in &all {
        for (lang, text) in Lang::ALL.into_iter().zip(texts) {
            assert!(!text.is_empty(), "{field} is empty");
            let typography_error = typography_error(lang, text);
            assert!(
                typography_error.is_none() || foreign.contains(field),
                "{field}: {}: {text}",
                typography_error.unwrap_or_default()
            );
        }
    }
}

#[test]
fn every_label_has_a_name_and_one_sentence_that_explains_it() {
    for (field, _, labels) in Options::ALL
        .iter()
        .chain(PoolOptions::ALL)
        .chain(ClusterOptions::ALL)
        .chain(ScheduleOptions::ALL)
        .chain(ServiceOptions::ALL)
        .chain(crate::families::kubernetes::KubernetesOptions::ALL)
        .chain(Actions::ALL)
        .chain(MetricLabels::ALL)
    {
        for (lang, label) in Lang::ALL.into_iter().zip(labels) {
            assert!(label.name.chars().count() <= 32, "{field} is too long for a control: {}", label.name);
            // An abbreviation such as DNS is a valid name in Chinese too.
            let name =
                typography_error(lang, label.name).filter(|typography_error| typography_error != "no Han in Chinese");
            assert_eq!(name, None, "{field}: {}", label.name);
            assert_eq!(typography_error(lang, label.explain), None, "{field}: {}", label.explain);
            assert!(label.explain.ends_with(words!(lang, '.', '。')), "{field}: {}", label.explain);
        }
    }
}
