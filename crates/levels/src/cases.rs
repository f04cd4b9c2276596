//! The faults and goals of each level. Random faults miss the subtle mistakes, so each case aims at one.
//!
//! A case starts after the warm-up. Unless it says otherwise, two masters must never serve, and a failover has its usual time.

use std::pin::Pin;

use ha_lab_engine::scenario::{Action, Target};

use crate::monitor::Node;
use crate::trial::{FAILOVER_US, MS, Outcome, SECOND, Trial, others};

const A: Node = 0;

type Faults = for<'a> fn(&'a mut Trial) -> Pin<Box<dyn Future<Output = Outcome> + 'a>>;

pub struct Case {
    pub level: u8,
    pub run: Faults,
    pub en: &'static str,
    pub zh: &'static str,
}

pub(crate) static CASES: [Case; 12] = [
    Case {
        level: 1,
        run: |trial| Box::pin(orderly_stop(trial)),
        en: "A is stopped in an orderly way.",
        zh: "A 正常停机。",
    },
    Case {
        level: 2,
        run: |trial| Box::pin(power_loss(trial)),
        en: "Some of A's packets are lost, and then A loses power.",
        zh: "A 的部分数据包丢失，随后 A 断电。",
    },
    Case {
        level: 3,
        run: |trial| Box::pin(broken_link(trial)),
        en: "The link between A and one standby breaks for 15 s.",
        zh: "A 与一个备节点之间的链路中断 15 秒。",
    },
    Case {
        level: 4,
        run: |trial| Box::pin(frozen_master(trial)),
        en: "The master freezes and returns, and at first hears nobody. Then its successor does the same.",
        zh: "主节点冻结后恢复，起初收不到任何消息。随后它的继任者也是如此。",
    },
    Case {
        level: 4,
        run: |trial| Box::pin(tie(trial)),
        en: "A loses power, and a pause makes B and C time out at the same moment.",
        zh: "A 断电，B 和 C 因卡顿而同时超时。",
    },
    Case {
        level: 5,
        run: |trial| Box::pin(cut_off(trial)),
        en: "A is cut off, together with some clients.",
        zh: "A 和部分客户端一起被隔离。",
    },
    Case {
        level: 5,
        run: |trial| Box::pin(late_replies(trial)),
        en: "A freezes and is cut off. When it returns, old replies are waiting for it.",
        zh: "A 冻结并被隔离，恢复时才读到早先的回复。",
    },
    Case {
        level: 6,
        run: |trial| Box::pin(unreplicated_writes(trial)),
        en: "A is cut off with some clients, and later loses power.",
        zh: "A 和部分客户端一起被隔离，随后断电。",
    },
    Case {
        level: 7,
        run: |trial| Box::pin(lagging_standby(trial)),
        en: "One standby falls behind, and then A loses power.",
        zh: "一个备节点的日志落后，随后 A 断电。",
    },
    Case {
        level: 7,
        run: |trial| Box::pin(longer_log(trial)),
        en: "A logs many writes while it is cut off, and crashes. When its successor loses power, A restarts.",
        zh: "A 被隔离时记下了很多写入，随后宕机。继任者断电时，A 重启。",
    },
    Case {
        level: 8,
        run: |trial| Box::pin(forgotten_epoch(trial)),
        en: "A was replaced while it was cut off. A voter restarts, and hears only A.",
        zh: "A 在隔离期间被取代。一个投票节点重启后，只能联系上 A。",
    },
    Case {
        level: 8,
        run: |trial| Box::pin(forgotten_vote(trial)),
        en: "The winner of an election loses power, and its voter restarts. The third node had missed that election.",
        zh: "刚当选的节点断电，给它投票的节点重启。第三个节点错过了那次选举。",
    },
];

async fn orderly_stop(trial: &mut Trial) -> Outcome {
    trial.allow_outage(Some(2 * SECOND));
    trial.act(Action::Stop { on: Target::Node(A) });
    trial.failover_to(others(A)).await?;
    trial.wait(2_500 * MS).await
}

async fn power_loss(trial: &mut Trial) -> Outcome {
    for (ppm, us) in [(100_000, SECOND), (0, SECOND), (1_000_000, 400 * MS), (0, 2 * SECOND)] {
        for standby in others(A) {
            trial.act(Action::Loss { between: (Target::Node(A), Target::Node(standby)), ppm });
        }
        trial.wait(us).await?;
    }
    trial.kill(A);
    trial.failover_to(others(A)).await?;
    trial.wait(SECOND).await
}

async fn broken_link(trial: &mut Trial) -> Outcome {
    trial.cut(A, trial.standbys()[0]);
    trial.wait(FAILOVER_US).await?;
    // The standby's requests now reach the master too.
    trial.act(Action::Heal);
    trial.wait(SECOND).await?;
    trial.master_among(&[0, 1, 2]).await.map(drop)
}

async fn frozen_master(trial: &mut Trial) -> Outcome {
    (trial.monitor.goals.overlap_us, trial.monitor.goals.has_unique_epochs) = (2 * SECOND, true);
    let mut master = A;
    for _ in 0..2 {
        trial.freeze(master);
        // Otherwise it might read the new master's messages before it sends its own.
        for node in others(master) {
            trial.act(Action::Cut { from: Target::Node(node), to: Target::Node(master), both_ways: false });
        }
        trial.failover_to(others(master)).await?;
        trial.monitor.goals.replaced = Some(master);
        trial.thaw(master);
        trial.wait(300 * MS).await?;
        trial.act(Action::Heal);
        trial.wait(2 * SECOND).await?;
        master = trial.master_among(&[0, 1, 2]).await?;
    }
    Ok(())
}

async fn tie(trial: &mut Trial) -> Outcome {
    (trial.monitor.goals.overlap_us, trial.monitor.goals.has_unique_epochs) = (2 * SECOND, true);
    trial.allow_outage(None);
    trial.kill(A);
    trial.wait(200 * MS).await?;
    for node in others(A) {
        trial.freeze(node);
    }
    trial.wait(8 * SECOND).await?;
    for node in others(A) {
        trial.thaw(node);
    }
    trial.failover_to(others(A)).await.map(drop)
}

async fn cut_off(trial: &mut Trial) -> Outcome {
    trial.isolate(A);
    trial.failover_to(others(A)).await?;
    trial.wait(500 * MS).await
}

async fn late_replies(trial: &mut Trial) -> Outcome {
    let since = trial.now();
    trial.until(5 * SECOND, |trial| (trial.monitor.node(A).sent_at > since).then_some(())).await?;
    trial.freeze(A);
    trial.wait(200 * MS).await?;
    cut_off(trial).await?;
    trial.thaw(A);
    trial.wait(500 * MS).await
}

/// Lets the other two nodes replace one that loses power, and checks the writes.
async fn survive_loss_of(trial: &mut Trial, node: Node) -> Outcome {
    trial.kill(node);
    trial.allow_outage(Some(FAILOVER_US));
    let [master, _] = trial.failover_to(others(node)).await?;
    trial.check_writes(master)
}

async fn unreplicated_writes(trial: &mut Trial) -> Outcome {
    cut_off(trial).await?;
    survive_loss_of(trial, A).await
}

async fn lagging_standby(trial: &mut Trial) -> Outcome {
    trial.cut(A, trial.standbys()[0]);
    // It has timed out by then, so it is usually the first candidate.
    trial.wait(6 * SECOND).await?;
    survive_loss_of(trial, A).await
}

/// Replaces A, and waits until a user has written to the new master. Returns that node and its standby.
async fn write_to_successor(trial: &mut Trial) -> Outcome<[Node; 2]> {
    let pair = trial.failover_to(others(A)).await?;
    let since = trial.now();
    trial.until(FAILOVER_US, |trial| (trial.monitor.confirmed_at > since).then_some(())).await?;
    Ok(pair)
}

async fn longer_log(trial: &mut Trial) -> Outcome {
    trial.act(Action::Load { permille: 40_000 });
    trial.wait(100 * MS).await?;
    trial.isolate(A);
    trial.wait(400 * MS).await?;
    trial.act(Action::Load { permille: 1_000 });
    trial.kill(A);
    let [master, _] = write_to_successor(trial).await?;
    trial.act(Action::Heal);
    trial.restart(A);
    survive_loss_of(trial, master).await
}

async fn forgotten_epoch(trial: &mut Trial) -> Outcome {
    trial.isolate(A);
    let [master, voter] = write_to_successor(trial).await?;
    trial.kill(voter);
    trial.restart(voter);
    trial.act(Action::Heal);
    survive_loss_of(trial, master).await
}

async fn forgotten_vote(trial: &mut Trial) -> Outcome {
    let [present, absent] = trial.standbys();
    trial.monitor.goals.has_unique_epochs = true;
    trial.kill(A);
    // Both standbys get A's last entries, so that either can win a vote.
    trial.wait(100 * MS).await?;
    trial.kill(absent);
    trial.restart(A);
    let since = trial.now();
    let is_promoted = |trial: &Trial, node: Node| trial.monitor.node(node).promotion.is_some_and(|(at, _)| at > since);
    let winner = trial
        .until(FAILOVER_US, |trial| [A, present].into_iter().find(|node| is_promoted(trial, *node)))
        .await?
        .unwrap_or(A);
    trial.wait(20 * MS).await?;
    trial.kill(if winner == A { present } else { A });
    for node in others(winner) {
        trial.restart(node);
    }
    survive_loss_of(trial, winner).await
}
