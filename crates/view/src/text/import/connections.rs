//! The texts on the connections between the programs of an import.

use ha_lab_import::{Connection, Gap, Mismatch, Place, Purpose, Status};

use ha_lab_text::{Lang, say, words};

/// Names a kind of connection and its lines. For an open one, it also says why it is open.
pub fn describe(lang: Lang, connection: &Connection, places: &[&Place]) -> String {
    const MAX_PLACES: usize = 6;
    let named: Vec<String> = places.iter().take(MAX_PLACES).map(ToString::to_string).collect();
    let mut lines = named.join(words!(lang, ", ", "、"));
    if let more @ 1.. = places.len() - named.len() {
        lines = say!(lang, "{lines} and {more} more", "{lines} 及另外 {more} 处");
    }
    let name = name(lang, connection);
    match connection.status {
        Status::Open(gap) => {
            let why = self::gap(lang, connection, gap);
            say!(lang, "{name} ({lines}): {why}", "{name}（{lines}）：{why}")
        }
        Status::Confirmed | Status::Contradicted(_) => say!(lang, "{name} ({lines})", "{name}（{lines}）"),
    }
}

fn name(lang: Lang, connection: &Connection) -> String {
    let product = &connection.product.title;
    match connection.purpose {
        Purpose::Replication => say!(lang, "Replication between the nodes", "节点之间的复制"),
        Purpose::Monitoring => say!(lang, "From the Sentinels to the master", "哨兵到主节点"),
        Purpose::Promotion => say!(lang, "From the Sentinels to the replicas", "哨兵到从节点"),
        Purpose::Peer if connection.product.name == "redis-sentinel" => say!(lang, "Between the Sentinels", "哨兵之间"),
        Purpose::Peer => say!(lang, "Between the {product} members", "{product} 成员之间"),
        Purpose::Dcs => say!(lang, "From Patroni to its DCS", "Patroni 到 DCS"),
        Purpose::Route if connection.status == Status::Open(Gap::Missing) => {
            say!(lang, "From the clients to the servers", "客户端到服务器")
        }
        Purpose::Route => say!(lang, "From {product} to its servers", "{product} 到后端服务器"),
        Purpose::Check => say!(lang, "HAProxy's health checks", "HAProxy 的健康检查"),
        Purpose::Advertisement => say!(lang, "keepalived's advertisements", "keepalived 的通告"),
        Purpose::VirtualIp => say!(lang, "From the VIP to the load balancer", "VIP 到负载均衡器"),
    }
}

fn gap(lang: Lang, connection: &Connection, gap: Gap) -> String {
    match (gap, connection.purpose) {
        (Gap::Missing, Purpose::Route) => say!(
            lang,
            "the files don't show the whole route. If clients use a load balancer, import its whole configuration.",
            "文件中看不出完整的访问路径。如果使用了负载均衡器，请导入它的完整配置。"
        ),
        (Gap::Missing, Purpose::Dcs) => say!(
            lang,
            "the files have no address of etcd or ZooKeeper, and the lab checks no other DCS.",
            "文件中没有 etcd 或 ZooKeeper 的地址，其他 DCS 不在核对范围内。"
        ),
        (Gap::Missing, _) if connection.product.name == "zookeeper" => say!(
            lang,
            "the files don't have both ends. Import each server's zoo.cfg and myid, in a folder of their own.",
            "文件中没有连接的两端。请导入每台服务器的 zoo.cfg 和 myid，并分别放在各自的文件夹中。"
        ),
        (Gap::Missing, _) => say!(
            lang,
            "the files don't have both ends. Import the files of every node.",
            "文件中没有连接的两端。请导入每个节点的配置。"
        ),
        (Gap::Address, _) => say!(
            lang,
            "the address is a variable or isn't in the files, or a script or the image may change it.",
            "地址是变量或没有写在文件中，也可能被脚本或镜像修改。"
        ),
        (Gap::Host, _) => say!(
            lang,
            "the files don't show which server listens at this address.",
            "从文件中看不出哪台服务器在这个地址上监听。"
        ),
        (Gap::SameHost, _) => say!(
            lang,
            "this is a loopback address, which works only if both programs run on one host.",
            "这是回环地址，只有两个程序在同一台主机上时才能连通。"
        ),
        (Gap::Port, _) => say!(
            lang,
            "the files don't show that the server listens on this port.",
            "从文件中看不出服务器是否监听这个端口。"
        ),
        (Gap::Pooler, _) => say!(
            lang,
            "the database listens on another port, and this one is usually a connection pooler's.",
            "数据库监听的是另一个端口，而这个端口通常属于连接池。"
        ),
        (Gap::Setting("protected-mode"), _) => say!(
            lang,
            "the server may be in protected mode. Without a password, Redis 7 and later then refuse other hosts, even with bind.",
            "服务器可能处于保护模式。没有密码时，Redis 7 及以后的版本即使配置了 bind，也会拒绝其他主机的连接。"
        ),
        (Gap::Setting(setting @ ("bind" | "pg_hba" | "enable-v2")), _) => {
            say!(
                lang,
                "the files don't show that the server's {setting} allows it.",
                "从文件中看不出服务器的 {setting} 是否允许该连接。"
            )
        }
        (Gap::Setting(setting), _) => {
            let setting = term(setting);
            say!(
                lang,
                "the files don't show that both ends agree on {setting}.",
                "从文件中看不出两端的 {setting} 是否一致。"
            )
        }
    }
}

/// Returns the name that users know for a setting that both ends compare.
fn term(setting: &str) -> &str {
    if setting == "cluster" { "scope" } else { setting }
}

/// Says what fails if a connection is contradicted.
pub(super) fn title(lang: Lang, product: &str, purpose: Purpose) -> String {
    match purpose {
        Purpose::Replication => say!(lang, "A replica can't replicate", "从节点无法复制数据"),
        Purpose::Monitoring => say!(lang, "A Sentinel can't monitor the master", "哨兵无法监控主节点"),
        Purpose::Promotion => {
            say!(lang, "A Sentinel can't reach a replica to promote it", "哨兵连不上从节点，无法提升它")
        }
        Purpose::Peer => say!(lang, "{product} can't reach one of its peers", "{product} 连不上集群中的其他成员"),
        Purpose::Dcs => say!(lang, "Patroni can't reach its DCS", "Patroni 连不上 DCS"),
        Purpose::Route => say!(lang, "{product} can't pass requests to a server", "{product} 无法把请求转发给服务器"),
        Purpose::Check => say!(
            lang,
            "The health check always fails, so HAProxy marks the server as down",
            "健康检查总是失败，HAProxy 会把服务器标记为不可用"
        ),
        Purpose::Advertisement => {
            say!(lang, "Two nodes hold the VIP at once (split brain)", "两个节点同时持有 VIP（脑裂）")
        }
        Purpose::VirtualIp => say!(lang, "The load balancer doesn't listen on the VIP", "负载均衡器没有监听 VIP"),
    }
}

/// Says why the server on the line `other` doesn't accept a connection, and what to change.
pub(super) fn mismatch(lang: Lang, product: &str, purpose: Purpose, mismatch: Mismatch, other: &Place) -> String {
    match mismatch {
        Mismatch::Network => say!(
            lang,
            "the container shares no network with its server ({other}). Put both on one network.",
            "该容器与要连接的服务器（{other}）没有共同的网络。请把二者加入同一个网络。"
        ),
        Mismatch::Port => say!(
            lang,
            "the server listens on another port ({other}). Use that one, unless something outside these files forwards the port.",
            "服务器监听的是另一个端口（{other}）。除非这些文件之外另有端口转发，否则请改用该端口。"
        ),
        Mismatch::PublishedPort => say!(
            lang,
            "this is the port that the server ({other}) publishes. Containers reach each other on the container's own port, so use that.",
            "这是服务器（{other}）对外发布的端口。容器之间要通过容器内部的端口连接，请改用内部端口。"
        ),
        Mismatch::Replica => say!(
            lang,
            "the server at this address is a replica ({other}). Use the master's address.",
            "这个地址上的服务器是从节点（{other}）。请改用主节点的地址。"
        ),
        Mismatch::Differs(setting) if purpose == Purpose::Advertisement => say!(
            lang,
            "{setting} differs from that of another node ({other}), so they drop each other's advertisements. Use one value on all.",
            "{setting} 与另一个节点（{other}）不一致，双方会互相丢弃通告。请在所有节点上使用相同的值。"
        ),
        Mismatch::Differs("auth-pass") if purpose == Purpose::Check => say!(
            lang,
            "the check's AUTH is missing, or differs from the server's requirepass ({other}). Send that password first.",
            "健康检查缺少 AUTH，或其密码与服务器的 requirepass（{other}）不同。请先发送正确的密码。"
        ),
        Mismatch::Differs(setting @ ("auth-pass" | "masterauth" | "requirepass")) => say!(
            lang,
            "{setting} and the server's requirepass ({other}) differ, or one of them is missing. Use the same password in both.",
            "{setting} 与服务器的 requirepass（{other}）不一致，或缺少其中之一。请在两处使用同一个密码。"
        ),
        Mismatch::Differs("rename-command") => say!(
            lang,
            "the server renames a command that a promotion needs ({other}), and the Sentinel doesn't use that name. \
             Remove the line, or add a matching sentinel rename-command.",
            "服务器重命名了提升所需的命令（{other}），而哨兵没有使用新名字。请删除该行，或添加对应的 sentinel rename-command。"
        ),
        Mismatch::Differs("TLS") => say!(
            lang,
            "only one of this line and the server ({other}) uses TLS. Use it at both ends, or at neither.",
            "这一行与服务器（{other}）只有一方使用 TLS。请在两端同时开启或同时关闭。"
        ),
        Mismatch::Differs("cluster") => say!(
            lang,
            "this server has another scope ({other}), so it is the primary of a second cluster. Use one scope on all nodes.",
            "这台服务器的 scope（{other}）与其他节点不同，它会成为另一个集群的主库。请在所有节点上使用同一个 scope。"
        ),
        Mismatch::Differs("enable-v2") => say!(
            lang,
            "the section etcd uses the v2 API, which the server has turned off ({other}). Rename the section to etcd3.",
            "etcd 配置段使用 v2 API，而服务器已将其关闭（{other}）。请把配置段改名为 etcd3。"
        ),
        Mismatch::Differs("sentinel monitor") => say!(
            lang,
            "another Sentinel has another name for this master ({other}), so they don't vote together. Use one name on all.",
            "另一个哨兵给这个主节点起了不同的名字（{other}），二者不会一起投票。请在所有哨兵上使用同一个名字。"
        ),
        Mismatch::Differs(setting) => say!(
            lang,
            "{setting} differs from that of the server it connects to ({other}). Use the same value in both.",
            "{setting} 与要连接的服务器（{other}）不一致。请在两处使用相同的值。"
        ),
        Mismatch::Loopback if product == "patroni" && purpose == Purpose::Replication => say!(
            lang,
            "the node gives the others a loopback address. Put its own address in postgresql.connect_address.",
            "该节点告诉其他节点的是回环地址。请在 postgresql.connect_address 中写上它自己的地址。"
        ),
        Mismatch::Loopback => say!(
            lang,
            "a loopback address doesn't reach the server ({other}) from another host or container. Use the server's own address.",
            "从其他主机或容器无法通过回环地址连到服务器（{other}）。请改用该服务器自己的地址。"
        ),
        Mismatch::Bind => say!(
            lang,
            "the server doesn't listen on the address at which others reach it ({other}). Add that address there.",
            "服务器没有监听别人访问它所用的地址（{other}）。请在那里加上该地址。"
        ),
        Mismatch::Denied("protected-mode") => say!(
            lang,
            "the server is in protected mode ({other}), so it refuses other hosts. Set a password, or turn protected-mode off.",
            "服务器处于保护模式（{other}），会拒绝其他主机的连接。请设置密码，或关闭 protected-mode。"
        ),
        Mismatch::Denied(setting) => say!(
            lang,
            "{setting} ({other}) doesn't let another node replicate from this one. Add a line for its address and the replication user.",
            "{setting}（{other}）不允许其他节点从该节点复制。请为那个节点的地址和复制用户加上一行。"
        ),
    }
}
