//! The defaults of the YAML form give a service that works.

use ha_lab_engine::scenario::{Run, read, to_yaml};
use ha_lab_sim::SimTime;
use ha_lab_systems::measure::{Level, MetricsRecorder};

#[test]
fn a_short_file_is_up_and_recovers() {
    for text in [
        "load_balancers: {product: nginx, keepalived: true}\napp: 3\ncache: on\ndatabase: 3\nevents: [5s: kill master]",
        "app: 2\ndependency:\ndatabase: patroni\nevents: [5s: stop primary]",
        "load_balancers: haproxy\napp: [web1, web2]\nevents: [5s: kill web1]",
        "global_balancer:\nload_balancers: 3\ndatabase: 3\nzones: [east, west, north]\nevents: [5s: fail east]",
    ] {
        let scenario = read(text).unwrap_or_else(|error| panic!("{error:?}"));
        let (mut run, mut recorder) = (Run::new(&scenario, 1), MetricsRecorder::new(&scenario.config(1)));
        run.start(&mut recorder);
        for at in [4_900_000, 25_000_000].map(SimTime::from_us) {
            run.run_until(at, &mut recorder);
            assert_eq!(recorder.status(at).unwrap().level, Level::Up, "{at:?}: {text}");
        }
        assert_eq!(
            (run.skipped().len(), recorder.failovers().len()),
            (0, usize::from(text.contains("database"))),
            "{text}"
        );
        assert_eq!(read(&to_yaml(&scenario)).unwrap(), scenario, "{text}");
    }
}
