//! `./dev shots`: saves screenshots before, during and after a failover, and of each tab of the side panel, in each theme,
//! language and size. They go to `target/shots/`, for manual review.

use ha_lab_e2e::{DESKTOP, Lab, PHONE};

fn main() {
    for (theme, language, size) in variants() {
        let lab = Lab::open_simple(&format!("?lang={language}&theme={theme}"), size);
        let name = |phase: &str| format!("{}-{theme}-{language}-{phase}", size.width);
        let master = lab.master();
        lab.wait_until("messages are in flight", || lab.clock() > 3.0);
        let before = lab.shot(&name("1-before"));
        lab.get(&format!("kill-{master}")).click();
        let killed = lab.clock();
        lab.wait_until("the heartbeats are missed", || lab.clock() > killed + 1.5);
        lab.shot(&name("2-during"));
        lab.wait_until("a standby is promoted", || lab.master_now().is_some_and(|now| now != master));
        let promoted = lab.clock();
        lab.wait_until("the clients are back", || lab.clock() > promoted + 4.0);
        lab.shot(&name("3-after"));
        lab.get("details").click();
        for tab in ["why", "metrics", "log", "node", "settings"] {
            lab.tab(tab);
            lab.shot(&name(&format!("4-{tab}")));
        }
        println!("{}", before.with_file_name(name("*.png")).display());
        lab.close();
    }
}

fn variants() -> impl Iterator<Item = (&'static str, &'static str, ha_lab_e2e::Size)> {
    ["light", "dark"]
        .into_iter()
        .flat_map(|theme| ["en", "zh"].map(|language| (theme, language)))
        .flat_map(|(theme, language)| [DESKTOP, PHONE].map(|size| (theme, language, size)))
}
