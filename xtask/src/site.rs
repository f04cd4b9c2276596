//! The files that `serve` serves: first a page that shows the build's progress, then each build of the lab.
//!
//! They are held in memory, so a new build replaces the old one atomically, and Ctrl-C leaves nothing to clean up.

use std::fmt::Write as _;
use std::mem;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::SystemTime;

use ha_lab_serve::Body;

use crate::files::Tree;

/// The log that `assets/waiting.html` and `assets/reload.html` poll. Each line has a phase and its start in Unix time.
const PROGRESS: &str = "steps.txt";

/// A handle to the files, shared by the server and the build.
#[derive(Clone)]
pub struct Site(Arc<Mutex<State>>);

struct State {
    current: Tree,
    /// The build before the current one, whose files an open tab may still request. Empty until the first build.
    previous: Tree,
    progress: String,
}

impl Site {
    pub fn new() -> Self {
        let current = Tree::from([("index.html".into(), include_str!("../assets/waiting.html").into())]);
        Self(Arc::new(Mutex::new(State { current, previous: Tree::new(), progress: String::new() })))
    }

    /// Returns the file at `path`.
    pub fn get(&self, path: &str) -> Option<Body> {
        let state = self.state();
        let bytes = match path {
            PROGRESS => state.progress.clone().into_bytes(),
            _ => state.current.get(path).or_else(|| state.previous.get(path))?.clone(),
        };
        Some(Body { bytes: bytes.into(), is_gzip: false })
    }

    /// Tells the waiting page that a phase of the first build has begun.
    pub fn begin(&self, phase: &str) {
        let mut state = self.state();
        // After the first build, any change to the log reloads the page.
        if state.previous.is_empty() {
            state.log(phase);
        }
    }

    /// Serves a new build.
    pub fn publish(&self, build: Tree) {
        let mut state = self.state();
        state.previous = mem::replace(&mut state.current, build);
        state.log("ready");
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().expect("the lock is not poisoned")
    }
}

impl State {
    fn log(&mut self, phase: &str) {
        let now_s = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs();
        let _ = writeln!(self.progress, "{phase} {now_s}");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(site: &Site, path: &str) -> Option<String> {
        site.get(path).map(|body| String::from_utf8_lossy(&body.bytes).into_owned())
    }

    fn build(number: u32) -> Tree {
        Tree::from([("index.html".into(), number.to_string().into()), (format!("app-{number}.js"), Vec::new())])
    }

    #[test]
    fn a_build_replaces_the_page_and_the_previous_files_stay_available() {
        let site = Site::new();
        assert!(text(&site, "index.html").is_some_and(|page| page.contains(PROGRESS)));
        (1..=3).for_each(|number| site.publish(build(number)));
        assert_eq!(text(&site, "index.html").as_deref(), Some("3"));
        assert_eq!(["app-1.js", "app-2.js", "app-3.js"].map(|path| site.get(path).is_some()), [false, true, true]);
    }

    #[test]
    fn after_the_first_build_only_finished_builds_are_logged() {
        let site = Site::new();
        for number in 1..=2 {
            site.begin("page");
            site.publish(build(number));
        }
        let progress = text(&site, PROGRESS).unwrap();
        let phases: Vec<_> = progress.lines().filter_map(|line| line.split(' ').next()).collect();
        assert_eq!(phases, ["page", "ready", "ready"]);
    }
}
