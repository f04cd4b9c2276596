//! Checks a page against WCAG 2.2 AA with axe-core.

use std::fmt::Write;
use std::fs;

use ha_lab_browser::Browser;

/// Returns the violations in the current page, one per line.
///
/// # Panics
///
/// If axe-core is missing. `./dev e2e` installs it and sets `HALAB_AXE` to its path.
pub fn violations(browser: &Browser) -> String {
    let path = std::env::var("HALAB_AXE").expect("HALAB_AXE names axe.min.js: run ./dev e2e");
    let axe = fs::read_to_string(&path).unwrap_or_else(|error| panic!("{path}: {error}"));
    if browser.eval("return !window.axe") == true {
        browser.eval(&format!("{{ {axe} }}"));
    }
    // On a phone, the sticky timeline and explanation overlap whatever is scrolled beneath them, which axe would report
    // as targets that are too small. Unstick them during the check. Text that is still fading in has too little contrast.
    let result = browser.eval_async(
        "const bars = [...document.querySelectorAll('.time, .moment')].filter(bar => getComputedStyle(bar).position === 'sticky');
         for (const bar of bars) bar.style.bottom = 'auto';
         const fades = document.getAnimations().filter(it => it.playState == 'running' && it.effect.getComputedTiming().endTime <= 1000);
         await Promise.race([Promise.allSettled(fades.map(it => it.finished)), new Promise(end => setTimeout(end, 2000))]);
         const run = await axe.run(document, {
           runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'],
           resultTypes: ['violations'],
         });
         for (const bar of bars) bar.style.bottom = '';
         return run.violations.flatMap(rule => rule.nodes.map(node => [rule.id, node.target.join(' '), node.failureSummary]));",
    );
    let rows = result.as_array().unwrap_or_else(|| panic!("axe did not run: {result}"));
    let mut list = String::new();
    for row in rows {
        let column = |i: usize| row[i].as_str().unwrap_or_default().split_whitespace().collect::<Vec<_>>().join(" ");
        let _ = writeln!(list, "{} at {}: {}", column(0), column(1), column(2));
    }
    list
}
