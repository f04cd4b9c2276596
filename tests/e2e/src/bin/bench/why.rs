//! Times "Why?" after two minutes and five actions on `web-service`.

use ha_lab_e2e::{DESKTOP, Lab};

const ACTIONS: &str = "10s: kill app-3, 30s: kill B, 50s: kill cache-1, 70s: slow app-1 2x";
/// The fifth action, and what it leads to.
const LAST_ACTIONS: [(&str, &str); 2] =
    [("100s: kill A", "an open incident"), ("100s: kill lb-1", "an incident that has ended")];

const PARTS: [&str; 4] = ["the heading (goal 0.3)", "the causes (goal 3)", "the first change (goal 5)", "all of it"];

/// Clicks "Why?", and returns the seconds until each of the [`PARTS`] is there.
const TIME_ANSWER: &str = "
    const find = id => document.querySelector(`[data-testid='${id}']`), start = performance.now();
    const until = async holds => {
      do await new Promise(requestAnimationFrame); while (!holds());
      return (performance.now() - start) / 1000;
    };
    find('why-outage').click();
    const isDone = () => !find('why-simulating');
    return [await until(() => find('why-title')), await until(() => find('why-causes')),
      await until(() => find('why-what-if') || isDone()), await until(isDone)]";

pub fn run() {
    println!("\nWhy? after two minutes and five actions on web-service");
    for (last, label) in LAST_ACTIONS {
        let file = std::env::temp_dir().join("ha-lab-bench-why.yaml");
        std::fs::write(&file, format!("scenario: web-service\nuntil: 2m\nevents: [{ACTIONS}, {last}]"))
            .expect("a temporary file");
        let lab = Lab::open("", DESKTOP);
        lab.get("scenario-open").click();
        lab.get("file-input").type_text(&file.to_string_lossy());
        lab.get("dialog").wait_gone();
        for seconds in (5..=120).step_by(5) {
            lab.wait_until("the run goes on", || lab.clock() >= f64::from(seconds));
        }
        lab.pause();
        let times = lab.browser.eval_async(TIME_ANSWER);
        for (index, part) in PARTS.into_iter().enumerate() {
            println!("{:>10.2} s  {part}, for {label}", times[index].as_f64().expect("a time"));
        }
    }
}
