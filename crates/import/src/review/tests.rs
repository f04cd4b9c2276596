//! Each finding appears for a file with its flaw, and not for the corrected file.

use ha_lab_engine::scenario::Run;
use ha_lab_sim::SimTime;
use ha_lab_study::WorkerMessage;
use ha_lab_systems::measure::MetricsRecorder;

use super::*;
use crate::{File, Options, import};

const PATRONI: &str = "scope: db\nrestapi:\n  listen: 0.0.0.0:8008\netcd3:\n  hosts: e1:2379,e2:2379,e3:2379\n\
                       bootstrap:\n  dcs:\n    ttl: 30\n    \
                       failsafe_mode: false\n    synchronous_mode: false\npostgresql:\n  data_dir: /data\n";
const SENTINEL: &str = "sentinel monitor m r1 6379 2\nsentinel down-after-milliseconds m 8000\n\
                        sentinel known-sentinel m s2 26379 bb\nsentinel known-sentinel m s3 26379 cc\n";
const ZOOKEEPER: &str = "tickTime=2000\nsyncLimit=5\nclientPort=2181\nserver.1=a:2888:3888\nserver.2=b:2888:3888\n";
const KEEPALIVED: &str = "vrrp_script up {\nscript \"killall -0 nginx\"\nweight -5\n}\nvrrp_instance VI {\nstate MASTER\n\
                          virtual_router_id 7\npriority 100\nadvert_int 1\ntrack_script {\nup\n}\n}\n";
const HAPROXY: &str = "defaults\n timeout connect 500ms\n timeout server 1s\nbackend web\n balance roundrobin\n \
                       server a a:80 check inter 5s fall 3\n server b b:80 check inter 5s fall 3\n";
const NGINX: &str = "upstream web {\nserver a;\nserver b;\n}\nserver {\nlocation / {\n\
                     proxy_pass http://web;\nproxy_connect_timeout 60s;\n}\n}\n";

/// Runs only the experiments on one topic.
fn find(files: &[&str], topic: Topic) -> Option<Finding> {
    let files: Vec<File> = files.iter().map(|text| File::new("file", *text)).collect();
    let imported = import(&files, &Options::default()).expect("the files are valid");
    let mut plan = Plan::default();
    let experiments = rules::experiments(&imported, true).into_iter().filter(|experiment| experiment.topic == topic);
    plan.experiments = plan.add(experiments.collect(), &(1..1 + SEEDS));
    plan.run(1, &Progress::default()).findings.pop()
}

/// Checks that a file has a finding, and that a replacement removes it.
fn check(file: &str, topic: Topic, flaw: &str, remedy: &str) -> Finding {
    let finding = find(&[file], topic).unwrap_or_else(|| panic!("{topic:?} is not found"));
    assert!(file.contains(flaw));
    assert!(find(&[&file.replace(flaw, remedy)], topic).is_none(), "{topic:?} is found in the corrected file");
    assert!(finding.scenarios().iter().all(|scenario| scenario.validate().is_ok()));
    finding
}

/// Returns the number and the new text of the first line that a finding changes.
fn changed_line(finding: &Finding) -> (usize, &str) {
    let Edit::Set(place, line) = &finding.experiment.edits[0] else { panic!("{:?}", finding.experiment.edits) };
    (place.line, line)
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn patroni() {
    let ttl = check(PATRONI, Topic::Timeout("ttl"), "ttl: 30", "ttl: 20\n    retry_timeout: 5");
    assert_eq!(changed_line(&ttl), (8, "ttl: 20"));
    check(PATRONI, Topic::NoFailsafe, "failsafe_mode: false", "failsafe_mode: true");
    let single = PATRONI.replace(",e2:2379,e3:2379", "");
    let etcd = "name: e1\ndata-dir: /data\ninitial-cluster: e1=http://e1:2380\n";
    let finding = find(&[&single, etcd], Topic::EnsembleSize(1)).expect("one member is too few");
    assert!(matches!(&finding.experiment.edits[..], [Edit::Machines(3, Some(place))] if place.line == 3));
    assert!(find(&[PATRONI], Topic::EnsembleSize(3)).is_none());
}

#[test]
fn a_value_from_a_variable_is_changed_in_the_variable() {
    let finding = find(&[&PATRONI.replace("ttl: 30", "ttl: ${TTL:-40}")], Topic::Timeout("ttl")).expect("40 s is long");
    let edit = &finding.experiment.edits[0];
    assert!(matches!(edit, Edit::Variable(name, place, _) if name == "TTL" && place.line == 8), "{edit:?}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_replay_loses_the_writes_that_the_finding_reports() {
    let finding = check(PATRONI, Topic::AsyncReplication, "synchronous_mode: false", "synchronous_mode: true");
    let lost = finding.scenarios().map(|scenario| {
        let mut run = Run::new(&scenario, scenario.seed);
        let mut recorder = MetricsRecorder::new(run.world().config());
        run.start(&mut recorder);
        run.run_until(SimTime::from_us(scenario.until_us), &mut recorder);
        recorder.strict_metrics(run.now()).writes.lost
    });
    assert_eq!(lost, [finding.runs[0].lost_writes, 0]);
    assert!(lost[0].abs_diff(WRITES_PER_SECOND * u64::from(LAG_S)) < 10, "{lost:?}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn redis_sentinel() {
    let timeout = check(SENTINEL, Topic::Timeout("down-after-milliseconds"), "8000", "5000");
    assert_eq!(changed_line(&timeout), (2, "sentinel down-after-milliseconds m 5000"));
    check(&SENTINEL.replace("6379 2", "6379 3"), Topic::HighQuorum(3), "6379 3", "6379 2");
    let third = "sentinel known-sentinel m s3 26379 cc\n";
    check(&SENTINEL.replace(third, ""), Topic::FewSentinels(2), "bb\n", &format!("bb\n{third}"));
}

#[test]
fn a_redis_master_that_restarts_without_appendonly() {
    let finding = find(&[SENTINEL, "port 6379\nappendonly no\nrepl-timeout 60\n"], Topic::NoAppendOnly).unwrap();
    assert_eq!(changed_line(&finding), (2, "appendonly yes"));
    assert!(finding.runs[0].lost_writes > 100 && finding.runs[1].lost_writes == 0, "{:?}", finding.runs);
    assert!(find(&[SENTINEL, "port 6379\nappendonly yes\nrepl-timeout 60\n"], Topic::NoAppendOnly).is_none());
}

#[test]
fn a_redis_master_that_is_cut_off() {
    assert!(find(&[SENTINEL], Topic::IsolatedMaster).is_some());
    assert!(find(&[SENTINEL, "port 6379\nappendonly yes\nmin-replicas-to-write 1\n"], Topic::IsolatedMaster).is_none());
}

#[test]
fn ensembles() {
    let third = "b:2888:3888\nserver.3=c:2888:3888\n";
    check(ZOOKEEPER, Topic::EnsembleSize(2), "b:2888:3888\n", third);
    let three = ZOOKEEPER.replace("b:2888:3888\n", third);
    check(&three, Topic::Timeout("tickTime × syncLimit"), "syncLimit=5", "syncLimit=2");
    check(&format!("{three}server.4=d:2888:3888\n"), Topic::EnsembleSize(4), "server.4=d:2888:3888\n", "");
    let etcd = check("ETCD_NAME=a\nETCD_ELECTION_TIMEOUT=5000\n", Topic::Timeout("election-timeout"), "5000", "500");
    assert_eq!(changed_line(&etcd), (2, "ETCD_ELECTION_TIMEOUT=500"));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn keepalived() {
    let backup = KEEPALIVED.replace("MASTER", "BACKUP").replace("100", "90");
    let weight = find(&[KEEPALIVED, &backup], Topic::SmallWeight(10)).expect("5 is less than the gap");
    assert!(find(&[&KEEPALIVED.replace("-5", "-20"), &backup], Topic::SmallWeight(10)).is_none());
    assert_eq!(changed_line(&weight), (3, "weight -20"));
    check(KEEPALIVED, Topic::Timeout("advert_int"), "advert_int 1", "version 3\nadvert_int 0.5");
    let untracked = KEEPALIVED.replace("track_script {\nup\n}\n", "");
    check(&untracked, Topic::NoTrackedScript, "advert_int 1\n", "track_script {\nup\n}\n");
    let backup = KEEPALIVED.replace("state MASTER", "state BACKUP\nnopreempt");
    check(&backup, Topic::WeightWithoutPreemption, "weight -5", "weight 0");
}

#[test]
fn nopreempt_needs_state_backup() {
    for file in [KEEPALIVED.to_owned(), KEEPALIVED.replace("track_script {\nup\n}\n", "")] {
        let file = file.replace("priority", "nopreempt\npriority");
        let finding = check(&file, Topic::NopreemptIgnored, "state MASTER", "state BACKUP");
        assert_eq!(changed_line(&finding), (6, "state BACKUP"));
        assert_eq!(finding.runs.map(|run| run.takeovers), [2, 1]);
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn haproxy() {
    let checks = check(HAPROXY, Topic::Timeout("inter × fall"), "inter 5s fall 3", "inter 500ms fall 2");
    assert!(2 * checks.runs[1].downtime_us < checks.runs[0].downtime_us);
    check(HAPROXY, Topic::NoRedispatch, "defaults\n", "defaults\n option redispatch\n");
    check(&HAPROXY.replace(" check inter 5s fall 3", ""), Topic::NoHealthCheck, ":80", ":80 check");
}

#[test]
fn haproxy_as_the_proxy_of_patroni() {
    let proxy = |checks: &str| {
        format!(
            "listen db\n option httpchk GET /primary\n default-server {checks} on-marked-down shutdown-sessions\n \
             server a a:5432 check port 8008\n server b b:5432 check port 8008\n"
        )
    };
    assert!(find(&[PATRONI, &proxy("inter 10s rise 4")], Topic::Timeout("inter × rise")).is_some());
    assert!(find(&[PATRONI, &proxy("inter 500ms rise 2")], Topic::Timeout("inter × rise")).is_none());
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn nginx() {
    check(
        &NGINX.replace("server a;\nserver b;", "server a max_fails=0;\nserver b max_fails=0;"),
        Topic::NoHealthCheck,
        "=0",
        "=1",
    );
    check(NGINX, Topic::Timeout("proxy_read_timeout"), "60s;", "60s;\nproxy_read_timeout 5s;");
    check(NGINX, Topic::Timeout("proxy_connect_timeout"), "60s", "1s");
    check(&NGINX.replace("server b;\n", ""), Topic::LoneServer, "server a;", "server a;\nserver b;");
    let fastcgi =
        find(&[&NGINX.replace("proxy_", "fastcgi_")], Topic::Timeout("proxy_connect_timeout")).expect("60 s is long");
    assert_eq!(changed_line(&fastcgi), (8, "fastcgi_connect_timeout 1s;"));
    assert!(find(&[NGINX], Topic::LoneBalancer).is_some());
    assert!(find(&[NGINX, KEEPALIVED], Topic::LoneBalancer).is_none());
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn workers_give_the_same_review_worst_first_and_no_findings_before_the_end() {
    let plan = Plan::new(&import(&[File::new("haproxy.cfg", HAPROXY)], &Options::default()).expect("valid"));
    let mut scheduler = Scheduler::new(plan.task());
    while let Some((number, job)) = scheduler.hand_out() {
        assert!(plan.review(scheduler.sum()).findings.is_empty());
        let WorkerMessage::Answer(result) = WorkerMessage::to(&job.to_json()) else { panic!("the job has a result") };
        scheduler.take(number, result).expect("the result matches the job");
    }
    let review = plan.review(scheduler.sum());
    assert_eq!(review, plan.run(2, &Progress::default()));
    assert_eq!((review.findings[0].experiment.topic, review.rows.len()), (Topic::LoneBalancer, 6));
}

#[test]
fn a_backend_on_the_load_balancers_host_crashes_as_a_process() {
    use ha_lab_engine::scenario::Target::Node;

    let text = "upstream app { server 127.0.0.1:8001; server other:8002; }";
    let plan = Plan::new(&import(&[File::new("nginx.conf", text)], &Options::default()).expect("valid"));
    let Job::Faults { faults, .. } = &plan.jobs[0] else { panic!("the table comes first") };
    let tried = |on| [Action::ProcessCrash { on }, Action::MachineCrash { on }].map(|crash| faults.contains(&crash));
    assert_eq!([tried(Node(0)), tried(Node(1))], [[true, false], [false, true]]);
}

fn experiments(text: &str) -> Vec<Experiment> {
    rules::experiments(&import(&[File::new("file", text)], &Options::default()).expect("the file is valid"), true)
}

/// Applies a diff with Git.
fn git_apply(text: &str, diff: &str) -> String {
    let folder = std::env::temp_dir().join(format!("halab-diff-{}", std::process::id()));
    std::fs::create_dir_all(&folder).unwrap();
    std::fs::write(folder.join("file"), text).unwrap();
    std::fs::write(folder.join("diff"), diff).unwrap();
    let output = std::process::Command::new("git")
        .args(["apply", "-p0", "--unidiff-zero", "diff"])
        .current_dir(&folder)
        .output()
        .expect("Git is installed");
    assert!(output.status.success(), "{diff}{output:?}");
    let changed = std::fs::read_to_string(folder.join("file")).unwrap();
    std::fs::remove_dir_all(folder).unwrap();
    changed
}

#[test]
#[ignore = "needs Git; ./dev ci runs it"]
fn a_diff_applies_and_gives_the_system_that_was_simulated() {
    let members = "a=http://a:1,b=http://b:1,c=http://c:1";
    let texts = [
        PATRONI,
        SENTINEL,
        ZOOKEEPER,
        KEEPALIVED,
        HAPROXY,
        NGINX,
        &KEEPALIVED.replace("track_script {\nup\n}\n", ""),
        &HAPROXY.replace(" inter 5s fall 3", ""),
        &NGINX.replace('\n', "\r\n"),
        "ttl: 30\nloop_wait: 10",
        &format!("ExecStart=/bin/etcd \\\n  --initial-cluster {members}\n"),
        &format!("command: [\"etcd\", \"--initial-cluster={members}\"]\n"),
        &format!("export ETCD_INITIAL_CLUSTER={members}\n"),
        include_str!("../../tests/files/compose-patroni.yml"),
        include_str!("../../tests/files/compose-sentinel.yml"),
        include_str!("../../tests/files/kubernetes-zookeeper.yaml"),
    ];
    for text in texts {
        let mut all = experiments(text);
        all.retain(|each| !matches!(each.topic, Topic::LoneBalancer | Topic::EnsembleSize(_) | Topic::IsolatedMaster));
        // No text has a redis.conf, in which `appendonly` belongs.
        all.retain(|each| each.topic != Topic::NoAppendOnly);
        assert!(!all.is_empty(), "{text}");
        for Experiment { topic, diff, systems: [_, simulated], .. } in all {
            let diff = diff.unwrap_or_else(|| panic!("{topic:?} has no diff for:\n{text}"));
            assert!(!diff.contains("hunter2"), "{diff}");
            let changed = git_apply(text, &diff);
            let scenario = import(&[File::new("file", &changed)], &Options::default()).expect(&changed).scenario;
            assert_eq!(Scenario { clients: simulated.clients, ..scenario }, simulated, "{diff}");
            assert!(experiments(&changed).iter().all(|again| again.topic != topic), "{topic:?} remains after:\n{diff}");
        }
    }
}

#[test]
fn a_finding_lists_what_it_assumes() {
    let of =
        |text: &str, topic| experiments(text).into_iter().find(|each| each.topic == topic).map(|each| each.assumptions);
    let unseen = KEEPALIVED.replace("killall -0 nginx", "/etc/check.sh");
    assert_eq!(
        of(&unseen.replace("-5", "-1"), Topic::SmallWeight(1)),
        Some(vec![Assumption::BackupPriority(99), Assumption::ScriptKeepsRunning])
    );
    assert_eq!(
        of(SENTINEL, Topic::IsolatedMaster),
        Some(vec![Assumption::Setting("min-replicas-to-write".into(), "0".into())])
    );
    assert_eq!(of(PATRONI, Topic::NoFailsafe), Some(vec![]));
    for tracked in [
        KEEPALIVED.replace("vrrp_script", "vrrp_track_process").replace("track_script", "track_process"),
        "vrrp_instance a {\npriority 9\n}\nvirtual_server a 80 {\n}\n".into(),
    ] {
        assert_eq!(of(&tracked, Topic::NoTrackedScript), None);
    }
}

#[test]
fn min_replicas_to_write_leaves_room_for_one_failure() {
    assert!(find(&[SENTINEL, "min-replicas-to-write 2\n"], Topic::NeedsAllReplicas).is_some());
    assert!(find(&[SENTINEL, "appendonly yes\n", "replicaof r1 6379\n"], Topic::IsolatedMaster).is_none());
}

fn review(text: &str) -> Review {
    Plan::new(&import(&[File::new("file", text)], &Options::default()).expect("the file is valid"))
        .run(2, &Progress::default())
}

/// Returns the answers for which a question has a finding.
fn answers_with(review: &Review, is_wanted: impl Fn(Topic) -> bool) -> Vec<Assumption> {
    let cases = review.questions.iter().flat_map(|question| &question.cases);
    let found = cases.filter(|(_, findings)| findings.iter().any(|finding| is_wanted(finding.experiment.topic)));
    found.map(|(answer, _)| answer.clone()).collect()
}

#[test]
fn a_guessed_priority_makes_a_question_and_no_outage() {
    let review = review(KEEPALIVED);
    let is_weight = |topic| matches!(topic, Topic::SmallWeight(_));
    assert_eq!(answers_with(&review, is_weight), [90, 50].map(Assumption::BackupPriority));
    assert!(review.findings.iter().all(|finding| !is_weight(finding.experiment.topic) && !finding.is_conditional()));
    assert!(review.rows.iter().all(|row| !row.worst().outcome.is_lasting()));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_placeholder_is_asked_for_and_not_overwritten() {
    let review = review(&SENTINEL.replace("8000", "DETECT_MS"));
    let timeout = Topic::Timeout("down-after-milliseconds");
    let value = |text: &str| Assumption::Setting("down-after-milliseconds".into(), text.into());
    assert_eq!(answers_with(&review, |topic| topic == timeout), ["30000ms", "150000ms"].map(value));
    let finding = review.findings.iter().find(|finding| finding.experiment.topic == timeout).expect("30 s is long");
    assert_eq!((&finding.experiment.assumptions[..], &finding.experiment.diff), (&[value("30000ms")][..], &None));
}

#[test]
fn both_runs_have_the_same_machines() {
    let file = "sentinel monitor m r1 6379 3\nsentinel down-after-milliseconds m 5000\n";
    let finding = find(&[file, file], Topic::HighQuorum(3)).expect("the quorum needs all three");
    assert_eq!(finding.experiment.systems.each_ref().map(|system| system.layout().sentinels.len()), [3, 3]);
}

#[test]
fn the_fault_hits_the_holder_of_the_address_with_equal_priorities() {
    let master = KEEPALIVED.replace("advert_int 1", "advert_int 3");
    assert!(find(&[&master, &master.replace("MASTER", "BACKUP")], Topic::Timeout("advert_int")).is_some());
}

#[test]
fn a_lone_balancer_on_kubernetes_gets_a_second_replica() {
    let manifests = format!(
        "apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: edge}}\nspec:\n  replicas: 1\n  template:\n    spec:\n      \
         containers: [{{image: haproxy, volumeMounts: [{{name: c, mountPath: /etc/haproxy}}]}}]\n      \
         volumes: [{{name: c, secret: {{secretName: c}} }}]\n---\n\
         apiVersion: v1\nkind: Secret\nmetadata: {{name: c}}\nstringData:\n  haproxy.cfg: |\n    {}",
        HAPROXY.replace('\n', "\n    ")
    );
    let finding = find(&[&manifests], Topic::LoneBalancer).expect("one pod is a single point of failure");
    assert_eq!(changed_line(&finding), (5, "replicas: 2"));
    // No diff quotes the Secret.
    assert!(experiments(&manifests).iter().all(|each| each.diff.is_some() == (each.topic == Topic::LoneBalancer)));
}

#[test]
fn advice_names_the_file_that_the_setting_would_be_read_from() {
    for (image, mount, wanted) in [
        ("spilo", "./a.sh:/a.sh", "compose.yaml"),
        ("patroni", "./a.sh:/a.sh", "patroni.yml"),
        ("bitnami/zookeeper", "./a.sh:/a.sh", "zoo.cfg"),
        ("patroni", "./a.sh:/a.sh, ./pg.yml:/pg.yml", "pg.yml"),
    ] {
        let compose = format!("services:\n  pg: {{image: {image}, scale: 2, volumes: [{mount}]}}\n");
        let node = "scope: a\nrestapi:\n  listen: 0.0.0.0:8008\n";
        let texts = [("a.sh", "#!/bin/sh\npg_dumpall\n"), ("compose.yaml", &compose), ("pg.yml", node)];
        let files = crate::folder::select(texts.map(|(name, text)| crate::File::new(name, text)).into()).0;
        let import = crate::import(&files, &crate::Options::default()).unwrap();
        let edits = super::experiments(&import, false).into_iter().flat_map(|experiment| experiment.edits);
        let named = edits.filter_map(|edit| if let super::Edit::Add { file, .. } = edit { Some(file) } else { None });
        assert_eq!(ha_lab_systems::sort::distinct(named), [wanted], "{compose}");
    }
}
