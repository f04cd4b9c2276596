//! Tests of a clip's stretch, pacing, frames and encoding.

use ha_lab_engine::scenario::{Action, Target, parse, preset, read};
use ha_lab_text::Names;

use super::*;
use crate::export::figure::headline;

const STYLES: &str = include_str!("../../../../../../assets/styles/main.css");

fn seconds(seconds: u64) -> SimTime {
    SimTime::from_us(seconds * 1_000_000)
}

fn builtin(name: &str) -> Player {
    Player::new(parse(preset(name).unwrap().json).unwrap())
}

fn options(from_s: Option<u64>, to_s: Option<u64>) -> ClipOptions {
    // The page reads only the colors that `Palette::read` asks for.
    let colours = Palette::of(STYLES, false);
    let palette = Palette::read(|name| colours.get(name).to_owned());
    ClipOptions { from: from_s.map(seconds), to: to_s.map(seconds), ..ClipOptions::new(Lang::En, palette) }
}

fn plan(player: Player, options: ClipOptions) -> Result<Clip, ClipError> {
    let mut planner = ClipPlanner::new(player, options)?;
    while planner.advance(|| false)? {}
    Ok(planner.finish())
}

/// Returns each caption of a clip, and how long it is shown.
fn captions(clip: &mut Clip) -> Vec<(String, Micros)> {
    let mut captions: Vec<(String, Micros)> = Vec::new();
    for frame in clip.frames.clone() {
        clip.player.seek(frame.at);
        let names = Names::in_scenario(clip.player.scenario(), clip.player.world().config());
        let caption = headline::text(&clip.player, clip.canvas.options.lang, &names);
        let us = u64::from(frame.delay_cs) * 10_000;
        match captions.last_mut() {
            Some((last, sum)) if *last == caption => *sum += us,
            _ => captions.push((caption, us)),
        }
    }
    captions
}

#[test]
fn every_caption_of_a_failover_stays_long_enough_to_read() {
    for (lang, speed_permille) in [(Lang::En, None), (Lang::Zh, Some(10_000))] {
        let mut clip =
            plan(builtin("crash"), ClipOptions { lang, speed_permille, ..options(Some(7), Some(22)) }).unwrap();
        let frames = clip.frames();
        assert!(frames.len() <= MAX_FRAMES && frames.is_sorted_by_key(|frame| frame.at));
        assert_eq!((frames[0].at, frames[frames.len() - 1].at), (seconds(7), seconds(22)));
        // Browsers show a frame with a shorter delay for a tenth of a second.
        assert!(frames.iter().all(|frame| frame.delay_cs >= 2));
        let captions = captions(&mut clip);
        assert!(captions.len() >= 6, "{captions:?}");
        let mut previous = "";
        for (caption, us) in &captions {
            assert!(*us >= pacing::reading_us(caption, previous), "{caption}: {us}");
            previous = caption;
        }
    }
    assert_eq!(pacing::reading_us(&"x".repeat(60), ""), 3_000_000);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_default_stretch_covers_the_faults_and_their_aftermath() {
    let mut clip = plan(builtin("crash"), options(None, None)).unwrap();
    let (from, to) = clip.stretch();
    assert!(from == seconds(7) && (seconds(38)..seconds(50)).contains(&to), "{to:?}");
    let captions = captions(&mut clip);
    assert!(captions.iter().all(|(_, us)| *us <= 8_500_000), "long waits are fast-forwarded: {captions:?}");

    let mut player = Player::new(ha_lab_engine::scenario::Scenario::default());
    player.seek(seconds(20));
    player.act(Action::MachineCrash { on: Target::Master }).unwrap();
    player.seek(seconds(21));
    let mut clip = plan(player, options(None, None)).unwrap();
    assert_eq!(clip.stretch().0, seconds(17));
    assert!(clip.svg(clip.frames().len() - 1).contains("took over"));
}

#[test]
fn a_stretch_beyond_the_limits_is_refused_without_simulating() {
    let error = |options| ClipPlanner::new(builtin("crash"), options).err();
    assert_eq!(error(options(Some(20), Some(20))), Some(ClipError::Empty));
    assert_eq!(error(options(Some(20), Some(10))), Some(ClipError::Empty));
    assert_eq!(error(options(None, Some(36_001))), Some(ClipError::TooLate));
    assert_eq!(error(options(Some(36_000), None)), Some(ClipError::TooLate));
    let at_speed = |permille| ClipOptions { speed_permille: Some(permille), ..options(Some(0), Some(150)) };
    assert_eq!((error(at_speed(2_499)), error(at_speed(2_500))), (Some(ClipError::TooSlow(2_500)), None));
}

#[test]
fn planning_in_slices_gives_the_same_clip() {
    let mut planner = ClipPlanner::new(builtin("crash"), options(Some(9), Some(13))).unwrap();
    while planner.advance(|| true).unwrap() {}
    assert_eq!(planner.finish().frames(), plan(builtin("crash"), options(Some(9), Some(13))).unwrap().frames());
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn all_frames_have_one_size_and_look_like_the_page() {
    for (name, for_phones, expected) in [
        ("crash", false, &[">Elect<", ">vote?<", ">timed out<", ">A crashed<", "Down for", ">00:16.000<"][..]),
        ("leader-in-minority", true, &["no majority", ">Partition<"]),
        ("pool-crash", false, &["Degraded"]),
        ("worker-crash", true, &["Degraded"]),
    ] {
        let mut clip = plan(builtin(name), ClipOptions { for_phones, ..options(Some(9), Some(16)) }).unwrap();
        let (width, height) = clip.size();
        assert_eq!(width, if for_phones { 720 } else { 960 });
        let frames: Vec<String> = (0..clip.frames().len()).map(|index| clip.svg(index)).collect();
        for svg in &frames {
            assert!(svg.contains(&format!(" width=\"{width}.0\" height=\"{height}.0\" viewBox")), "{name}");
            assert!(!svg.contains("NaN") && !svg.contains("\"#000\"") && !svg.contains("\"-0."), "{name}: {svg}");
        }
        for text in expected {
            assert!(frames.iter().any(|svg| svg.contains(text)), "{name}: no {text}");
        }
    }
}

#[test]
fn a_service_has_its_legend_and_the_rates_of_its_chart() {
    let mut clip = plan(builtin("retry-storm"), options(Some(14), Some(16))).unwrap();
    let last = clip.svg(clip.frames().len() - 1);
    let retries = format!("fill=\"{}\"/>", options(None, None).palette.get("--p6"));
    for text in ["/s with retries<", ">50/s sent by users<", ">0/s served<", ">Retry<", &retries] {
        assert!(last.contains(text), "no {text}");
    }
}

#[test]
fn an_overdue_standby_and_a_won_election_are_highlighted() {
    let mut clip = plan(builtin("crash"), options(Some(9), Some(14))).unwrap();
    let frames: Vec<String> = (0..clip.frames().len()).map(|index| clip.svg(index)).collect();
    let palette = options(None, None).palette;
    let first = |fill, edge| {
        let paint = format!("fill=\"{}\" stroke=\"{}\"", palette.get(fill), palette.get(edge));
        frames.iter().position(|svg| svg.contains(&paint)).unwrap()
    };
    assert!((1..first("--up", "--up")).contains(&first("--warn-soft", "--warn-line")));
}

#[test]
fn the_encoder_keeps_the_colors_and_stores_only_changes() {
    let palette = options(None, None).palette;
    let [white, accent, ink] = [[0xff, 0xff, 0xff, 0xff], [0x34, 0x51, 0xd1, 0xff], [0x16, 0x20, 0x2c, 0xff]];
    let first = vec![white; 50 * 20];
    let mut second = first.clone();
    (second[3 * 50 + 40], second[5 * 50 + 44]) = (accent, ink);
    let mut encoder = GifEncoder::new((50, 20), &palette);
    for (pixels, delay_cs) in [(&first, 10), (&second, 20), (&second, 30)] {
        encoder.add(pixels.concat(), delay_cs);
    }
    let file = encoder.finish();

    let mut decoding = gif::DecodeOptions::new();
    decoding.set_color_output(gif::ColorOutput::RGBA);
    let frames: Vec<gif::Frame> = decoding.read_info(&file[..]).unwrap().into_iter().map(Result::unwrap).collect();
    let places: Vec<_> =
        frames.iter().map(|frame| (frame.left, frame.top, frame.width, frame.height, frame.delay)).collect();
    assert_eq!(places, [(0, 0, 50, 20, 10), (40, 3, 5, 3, 20), (0, 0, 1, 1, 30)]);
    assert!(frames.iter().all(|frame| frame.palette.is_none()));
    assert_eq!(frames[0].buffer, first.concat());
    let opaque: Vec<_> = frames[1].buffer.chunks(4).filter(|pixel| pixel[3] > 0).collect();
    assert_eq!(opaque, [accent, ink]);
}

#[test]
fn frames_use_the_words_of_a_product() {
    let mut scenario = parse(preset("crash").unwrap().json).unwrap();
    (scenario.product, scenario.title.en) = (Some("patroni".into()), "<Orders>".into());
    let mut clip = plan(Player::new(scenario), options(Some(9), Some(10))).unwrap();
    let svg = clip.svg(0);
    assert!(svg.contains("A is the primary") && svg.contains(">Replica<") && svg.contains(">&lt;Orders&gt;<"), "{svg}");
    assert!(!svg.to_lowercase().contains("master"), "{svg}");
}

#[test]
fn a_clip_of_a_service_shows_its_tiers_and_zones() {
    for for_phones in [false, true] {
        let mut clip = plan(builtin("two-zones"), ClipOptions { for_phones, ..options(Some(1), Some(2)) }).unwrap();
        let svg = clip.svg(0);
        let tiers = if for_phones { [">app-1–3<", ">Master<"] } else { [">App servers<", ">Database<"] };
        assert!(tiers.iter().chain(&[">Zone 2<", " req/s<"]).all(|text| svg.contains(text)), "{svg}");
        assert_eq!(clip.size().1 > clip.size().0, for_phones);
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_clip_has_all_of_the_authors_captions_as_they_were_written() {
    let story = "words: {master: primary}\nevents: [0s: say \"The master <b>\", 4s: say \"Calm\", 10s: kill A, \
                 10s: highlight A, 70s: say \"The end\"]";
    let [mut full, mut plain] = ["", "\nview: {plain: true}"]
        .map(|look| plan(Player::new(read(&format!("{story}{look}")).unwrap()), options(None, None)).unwrap());
    let texts: Vec<_> = captions(&mut plain).into_iter().map(|(text, _)| text).collect();
    assert_eq!(texts, ["The master <b>", "Calm", "The end"]);
    assert!(plain.svg(0).contains(">The master &lt;b&gt;<") && plain.size().1 < full.size().1);
    assert_eq!([full.svg(0), plain.svg(0)].map(|svg| svg.contains(">00:02")), [true, false]);
    let highlighted = plain.frames().iter().position(|frame| frame.at > seconds(10)).unwrap();
    let veil = r#"<g opacity="0.40"><path d="M0 0h"#;
    assert_eq!([0, highlighted].map(|index| plain.svg(index).contains(veil)), [false, true]);
}
