//! The notes on the files of Patroni, Redis Sentinel, ZooKeeper and etcd.

use ha_lab_import::DatabaseNote;

use ha_lab_text::{Lang, say};

pub(super) fn note(lang: Lang, note: &DatabaseNote) -> String {
    match note {
        DatabaseNote::Conditional(setting, place) => say!(
            lang,
            "{place}: {setting} is inside a template's condition. It was read as if the condition were true.",
            "{place}：{setting} 位于模板的条件块中，这里按条件成立处理。"
        ),
        DatabaseNote::Generated(place) => say!(
            lang,
            "{place}: a template or variable generates this part, so it wasn't read. Import the rendered file instead.",
            "{place}：这部分由模板或变量生成，无法读取。请改为导入渲染后的文件。"
        ),
        DatabaseNote::BootstrapOnly(place) => say!(
            lang,
            "{place}: bootstrap.dcs applies only when the cluster is created. After that, patronictl show-config has the values.",
            "{place}：bootstrap.dcs 只在创建集群时生效，之后以 patronictl show-config 的输出为准。"
        ),
        DatabaseNote::OtherDcs(dcs, place) => {
            say!(
                lang,
                "{place}: the DCS is {dcs}. The lab simulates etcd instead.",
                "{place}：DCS 是 {dcs}，这里用 etcd 代替。"
            )
        }
        DatabaseNote::OneEndpoint(place) => say!(
            lang,
            "{place}: one etcd endpoint doesn't show how many members there are. Add etcd's configuration.",
            "{place}：只有一个 etcd 地址，无法得知成员数。请同时导入 etcd 的配置。"
        ),
        DatabaseNote::NoSentinel => say!(
            lang,
            "No file has a sentinel monitor line, so Sentinels were assumed. Without them, a replica is never promoted automatically.",
            "文件中没有 sentinel monitor，这里假定部署了哨兵。没有哨兵时，从节点不会被自动提升。"
        ),
        DatabaseNote::RedisCluster(place) => say!(
            lang,
            "{place}: this is a Redis Cluster node. The lab simulates Sentinel, whose failover works differently.",
            "{place}：这是 Redis Cluster 节点。这里模拟的是哨兵模式，两者的故障转移机制不同。"
        ),
        DatabaseNote::Standalone => say!(
            lang,
            "There are no server.N lines. Unless they are added at startup, ZooKeeper runs standalone, as one node without failover.",
            "文件中没有 server.N。除非启动时补上，否则 ZooKeeper 以单机模式运行，没有故障转移。"
        ),
        DatabaseNote::Observers(count) => {
            say!(lang, "Observers don't vote, and were left out ({count}).", "观察者不参与投票，已略去（{count} 个）。")
        }
        DatabaseNote::ConfigFile(place) => say!(
            lang,
            "{place}: with a configuration file, etcd ignores flags and environment variables. Make sure to import that file.",
            "{place}：指定配置文件后，etcd 会忽略命令行参数和环境变量。请确认已导入该文件。"
        ),
        DatabaseNote::PreVoteDefault => say!(
            lang,
            "pre-vote isn't set, and was assumed to be on, as in etcd 3.5 and later. In etcd 3.4 it is off by default.",
            "未设置 pre-vote，这里按 etcd 3.5 及以后的版本视为开启。etcd 3.4 默认关闭。"
        ),
    }
}
