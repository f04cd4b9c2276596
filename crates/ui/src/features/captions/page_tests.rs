//! An author's story in the full lab.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::read;
use ha_lab_engine::snapshot::Snapshot;
use ha_lab_sim::SimTime;

use crate::headless::Headless;

#[test]
fn a_link_shows_the_authors_caption_above_the_labs_until_the_reader_acts() {
    let story = read("events: [0s: say \"Watch B\", 0s: highlight B]").unwrap();
    let mut page = Headless::open_simple(&format!("?lang=en#m={}", Snapshot::of(&Player::new(story)).to_link()));
    page.wait_for("authored-caption", "Watch B");
    assert!(page.has("highlight") && page.has("caption"));
    page.click("kill-0");
    assert!(!page.has("highlight") && page.text("authored-caption").is_empty());
}

#[test]
fn a_story_survives_a_link_and_leaves_the_trace_alone() {
    let story = "view: {plain: true}\nevents: [1s: say \"Up\", 2s: highlight A for 3s, 2s-4s: kill A]";
    let [told, silent] = [story, "events: [2s-4s: kill A]"].map(|text| {
        let mut player = Player::new(read(text).unwrap());
        player.seek(SimTime::from_us(15_000_000));
        player
    });
    assert_eq!(told.hash(), silent.hash());
    assert_eq!(Snapshot::from_link(&Snapshot::of(&told).to_link()).unwrap().session.scenario, *told.scenario());
}
