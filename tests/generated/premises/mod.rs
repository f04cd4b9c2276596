//! Checks what the caption, Why?, the phases and the labels assert against the trace.

mod facts;
mod labels;
mod sentences;

use ha_lab_engine::explain::chain::Chain;
use ha_lab_engine::explain::{ActualState, Assessment, Belief, Situation};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Scenario, read};
use ha_lab_sim::{MachineId, SimTime};
use ha_lab_text::playback::caption::{Caption, Impact};
use ha_lab_text::{Lang, Names};
use ha_lab_view::playback::narration::Narration;

use self::facts::{Facts, Trace};
use self::sentences::{Judge, Verdict};
use crate::description::Description;
use crate::generator::FIRST_KUBERNETES_SEED;
use crate::naive::SECOND;
use crate::search::{Findings, check_share};
use crate::waits::{MIN_PERCENT, service_with_faults, with_faults};

/// The time between two captions. It doesn't divide the usual intervals.
const STEP_US: usize = 930_000;

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_sentences_about_a_database_have_their_premises() {
    let seeds: Vec<_> = ha_lab_test_support::sampling::seeds(52).collect();
    let rules: &[&str] = if seeds.len() == 1 {
        &[]
    } else {
        &[
            "this many voters are up",
            "they have this fault",
            "a side has this many votes",
            "a mark names whom it happened to",
        ]
    };
    check_share(MIN_PERCENT, &seeds, with_faults, check, rules);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_sentences_about_a_service_have_their_premises() {
    let mut seeds: Vec<_> = ha_lab_test_support::sampling::seeds(27).collect();
    let rules: &[&str] = if seeds.len() == 1 { &[] } else { &["they still send requests to it"] };
    seeds.extend(seeds[..seeds.len() / 3].iter().map(|seed| FIRST_KUBERNETES_SEED + seed).collect::<Vec<_>>());
    check_share(MIN_PERCENT, &seeds, service_with_faults, check, rules);
}

#[test]
fn a_generated_check_notices_a_sentence_without_its_premise() {
    let (mut player, mut facts) = (Player::new(read("database: 3\nevents: [3s: kill A]").unwrap()), Facts::default());
    player.seek(SimTime::from_secs(4));
    let mut trace = Trace::default();
    player.simulate_into(SimTime::ZERO, player.now(), &mut trace);
    facts.read(&mut trace, player.now());
    let (judge, [a, b, c]) = (Judge { facts: &facts, world: player.world() }, [0, 1, 2].map(MachineId::from_index));
    assert!(judge.situation(&Narration::of(&player).caption.situation).1);
    let never_led = Belief::Follow { who: vec![c], about: b, reality: ActualState::NotMaster, timeout_us: None };
    for wrong in [
        Situation::Mistaken(never_led),
        Situation::Campaign(vec![b]),
        Situation::Promoting(b),
        Situation::Healthy(a, vec![b, c]),
        Situation::NoMajority { up: 1, voters: 3 },
        Situation::RetryStormAfterFailover,
    ] {
        assert!(!judge.situation(&wrong).1, "{wrong:?}");
    }
}

#[test]
fn faults_of_different_kinds_at_one_time_have_a_mark_each() {
    let scenario = read("database: 3\nevents: [3s: kill A, 3s: slow B 5x, 3s: gray C]").unwrap();
    let mut player = Player::new(scenario);
    player.seek(SimTime::from_us(3_500_000));
    let names = Names::of_player(&player);
    let writer = ha_lab_view::timeline::marks::MarkWriter::new(Lang::En, &names, player.run().layout());
    let marks = writer.marks(player.key_events().iter(), SimTime::ZERO, std::iter::empty());
    assert_eq!(marks.iter().map(|mark| mark.labels(Lang::En)[1].clone()).collect::<Vec<_>>(), ["A", "B", "C"]);
}

fn check(_: &Description, scenario: &Scenario, findings: &mut Findings) {
    let (mut player, mut facts) = (Player::new(scenario.clone()), Facts::default());
    let end_us = scenario.faults.scheduled.iter().filter_map(|it| it.at_us).max().unwrap_or(0) + 15 * SECOND;
    let mut trace = Trace::default();
    player.simulate_into(SimTime::ZERO, SimTime::from_us(end_us), &mut trace);
    for at in (0..end_us).step_by(STEP_US).skip(1).map(SimTime::from_us) {
        if player.play(at, || false) < at {
            return;
        }
        facts.read(&mut trace, at);
        labels::check_sides(&player, &facts, findings);
        let (judge, names) = (Judge { facts: &facts, world: player.world() }, Names::of_player(&player));
        let mut require = |(sentence, holds): Verdict, text: &dyn Fn() -> String| {
            findings.require(sentence, holds, || format!("at {} ms: {}", at.us() / 1_000, text()));
        };
        let (assessment, mut captions) = (Assessment::of(&player), vec![Narration::of(&player).caption]);
        if let Some(phase) = assessment.phase {
            require(judge.phase(phase), &|| format!("{phase:?}: {}", captions[0].text(Lang::En, &names)));
        }
        // Why? can choose any chain that waits.
        for chain in Chain::all(player.run()).into_iter().filter(|chain| chain.waits() && assessment.point.is_some()) {
            if let Some(Assessment { situation, also, strain, .. }) =
                assessment.clone().of_causes(&player, Some(chain), &|_| false)
            {
                let mut caption = Caption::new(situation, Impact::Unknown, 0);
                (caption.also, caption.strain) = (also, strain);
                captions.push(caption);
            }
        }
        for caption in &captions {
            let parts = [
                Some(judge.situation(&caption.situation)),
                caption.also.as_ref().map(|also| judge.condition(also)),
                caption.strain.as_ref().map(|strain| judge.strain(strain)),
                caption.partition.map(|news| judge.partition(news)),
                (!caption.other_faults.is_empty()).then(|| ("they have this fault", judge.ends(&caption.other_faults))),
            ];
            for verdict in parts.into_iter().flatten() {
                require(verdict, &|| caption.text(Lang::En, &names));
            }
        }
    }
    labels::check_marks(&player, &facts, findings);
}
