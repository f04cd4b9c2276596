//! The texts on what is broken without any fault.

use ha_lab_import::{Defect, DefectKind, Import, Purpose};

use super::connections;
use ha_lab_text::{Lang, say, words};

/// Says what is broken.
pub fn title(lang: Lang, defect: &Defect) -> String {
    let product = &defect.product.title;
    let program = product.split(' ').next().unwrap_or_default();
    match defect.kind {
        DefectKind::NoReplica => say!(
            lang,
            "No node replicates, so the Sentinels have nothing to promote",
            "没有节点在复制数据，哨兵没有可提升的从节点"
        ),
        DefectKind::Connection(purpose, _) => connections::title(lang, product, purpose),
        DefectKind::CheckPort | DefectKind::MasterFailsCheck => connections::title(lang, product, Purpose::Check),
        DefectKind::Unlisted("unicast_src_ip") | DefectKind::Duplicate("unicast_src_ip") => {
            connections::title(lang, product, Purpose::Advertisement)
        }
        DefectKind::Duplicate("replica-announce-ip") => connections::title(lang, product, Purpose::Promotion),
        DefectKind::Unlisted(_) | DefectKind::Duplicate(_) => {
            say!(lang, "A member can't join the {product} cluster", "有成员无法加入 {product} 集群")
        }
        DefectKind::NoRoute => {
            say!(
                lang,
                "Requests can't fail over to a node that {product} leaves out",
                "{product} 漏掉了节点，请求无法切换过去"
            )
        }
        DefectKind::NoSuchFile => say!(lang, "{program} refuses to start", "{program} 无法启动"),
        DefectKind::Unchecked => {
            say!(lang, "HAProxy can't tell which node is the master", "HAProxy 无法判断节点的角色")
        }
        DefectKind::HttpMode | DefectKind::NoFrontend => {
            say!(lang, "No request reaches the servers", "请求无法到达后端服务器")
        }
        DefectKind::Milliseconds(setting) => {
            say!(lang, "{setting} is in milliseconds, not seconds", "{setting} 的单位是毫秒，不是秒")
        }
        DefectKind::ShortTimeout(setting) => {
            say!(lang, "{setting} is too short for a response", "{setting} 太短，请求来不及响应")
        }
        DefectKind::TrailingComment
        | DefectKind::HostName
        | DefectKind::UnknownMaster
        | DefectKind::DuplicateMaster
        | DefectKind::NoLimits
        | DefectKind::NoScheme(_)
        | DefectKind::NoWritableFile
        | DefectKind::ShortElectionTimeout => say!(lang, "{product} refuses to start", "{product} 无法启动"),
        DefectKind::ScriptNeedsShell => say!(lang, "keepalived's check can't work", "keepalived 的检测命令无效"),
        DefectKind::OtherVip => say!(lang, "A backup has another VIP", "备节点配置了不同的 VIP"),
        DefectKind::NoMasterAuth => say!(lang, "An old master can't rejoin", "原主节点无法重新加入"),
        DefectKind::PortInUse => say!(lang, "{product} can't open one of its ports", "{product} 有端口无法监听"),
        DefectKind::NoClientPort => say!(lang, "{product} accepts no clients", "{product} 不接受客户端连接"),
        DefectKind::FlagAndVariable => {
            say!(lang, "etcd 3.4 and later refuse to start", "etcd 3.4 及以后的版本无法启动")
        }
        DefectKind::Strict => {
            say!(lang, "With vrrp_strict, connections to the VIP time out", "开启 vrrp_strict 后，访问 VIP 会超时")
        }
        DefectKind::ReplicasPass => say!(
            lang,
            "Writes can reach replicas, because every node passes the health check",
            "所有节点都能通过健康检查，写请求可能发到只读节点"
        ),
        DefectKind::TooFewReplicas => say!(
            lang,
            "Redis refuses every write, unless you have more replicas",
            "除非还有其他从节点，否则 Redis 会拒绝所有写入"
        ),
        DefectKind::Paused | DefectKind::NoCandidate(_) | DefectKind::UnreachableQuorum => {
            say!(lang, "There is no automatic failover", "不会自动故障转移")
        }
        DefectKind::ScriptAfterInstance | DefectKind::ScriptUndefined => say!(
            lang,
            "keepalived ignores the script, so the VIP stays when the program dies",
            "keepalived 忽略了检测脚本，进程崩溃后 VIP 不会漂移"
        ),
        DefectKind::OneComposeHost => say!(
            lang,
            "One host is a single point of failure, unless you deploy this with Swarm",
            "所在主机是单点故障（除非用 Swarm 部署）"
        ),
        DefectKind::Rejected(..) => say!(lang, "Kubernetes would reject this manifest", "Kubernetes 会拒绝这份清单"),
        DefectKind::LocalMaster | DefectKind::SharedHost(..) | DefectKind::LocalBackends => {
            say!(lang, "One host is a single point of failure", "所在主机是单点故障")
        }
        DefectKind::OneNode => {
            say!(lang, "The only {product} node is a single point of failure", "{product} 只有一个节点，是单点故障")
        }
        DefectKind::OneProxy => {
            say!(lang, "A lone {product} is a single point of failure", "{product} 如果只有一个实例，就是单点故障")
        }
        DefectKind::NotLoaded | DefectKind::NotConfigured => {
            say!(lang, "{program} doesn't load your configuration", "{program} 没有加载你的配置")
        }
        DefectKind::TimingUnit(_) => {
            say!(lang, "Patroni discards all your dynamic settings", "Patroni 会丢弃全部动态配置")
        }
        DefectKind::Unit(setting) | DefectKind::Misplaced(setting) | DefectKind::WrongCase(setting) => {
            say!(lang, "{product} ignores your {setting}", "{product} 会忽略你设置的 {setting}")
        }
    }
}

/// Says which problems the scenario lacks, if there are any. Their titles have no text from the files.
pub fn as_if_fixed(lang: Lang, import: &Import) -> Option<String> {
    let fixed = import.defects.iter().filter(|defect| defect.is_assumed_fixed());
    let mut titles: Vec<String> = fixed.map(|defect| title(lang, defect)).collect();
    titles.dedup();
    let titles = titles.join(words!(lang, ". ", "；"));
    (!titles.is_empty()).then(|| {
        say!(
            lang,
            "This scenario runs as if these problems of the configuration were fixed: {titles}.",
            "本场景按配置中的以下问题已修复来运行：{titles}。"
        )
    })
}

/// Gives the cause and the remedy.
pub fn explanation(lang: Lang, defect: &Defect) -> String {
    let (place, cause) = (&defect.place, cause(lang, defect));
    let repeats: Vec<String> = defect.repeats.iter().map(ToString::to_string).collect();
    let repeats = repeats.join(words!(lang, ", ", "、"));
    let cause = if repeats.is_empty() {
        cause
    } else {
        say!(lang, "{cause} The same goes for {repeats}.", "{cause}{repeats} 也有同样的问题。")
    };
    let caveat = match () {
        () if defect.is_simulated => "",
        () if defect.is_assumed_fixed() => {
            words!(lang, " The scenario assumes that you have fixed this.", "导入的场景假定此问题已修复。")
        }
        () => words!(
            lang,
            " Unless you say which machines share a host, the scenario gives each its own.",
            "除非指明哪些机器共用主机，否则导入的场景假定每台机器各用一台主机。"
        ),
    };
    say!(lang, "{place}: {cause}{caveat}", "{place}：{cause}{caveat}")
}

#[expect(clippy::too_many_lines, reason = "one arm for each defect")]
fn cause(lang: Lang, defect: &Defect) -> String {
    let other = defect.other.as_ref().unwrap_or(&defect.place);
    match defect.kind {
        DefectKind::Connection(purpose, mismatch) => {
            connections::mismatch(lang, &defect.product.name, purpose, mismatch, other)
        }
        DefectKind::NoRoute => say!(
            lang,
            "no enabled server in this list leads to the node at {other}. Add it, or enable it.",
            "这个列表中没有指向 {other} 所述节点且已启用的服务器。请添加或启用它。"
        ),
        DefectKind::Duplicate("replica-announce-ip") => say!(
            lang,
            "this replica announces the address of another node ({other}). Give it its own.",
            "该从节点通告的是另一个节点的地址（{other}）。请改为它自己的地址。"
        ),
        DefectKind::Duplicate(setting) => say!(
            lang,
            "another member has the same {setting} ({other}). Give each its own.",
            "另一个成员的 {setting}（{other}）与它相同。请为每个成员设置不同的值。"
        ),
        DefectKind::NoWritableFile => say!(
            lang,
            "a Sentinel needs a file that it can write to, as its first argument. If the file is mounted read-only, copy it to \
             another folder before the start.",
            "哨兵的第一个参数必须是一个可写的配置文件。如果文件是只读挂载的，请在启动前把它复制到其他目录。"
        ),
        DefectKind::NoSuchFile => say!(
            lang,
            "the command names a file that the container doesn't have. Mount it at that path.",
            "启动命令指定的文件在容器中不存在。请把它挂载到该路径。"
        ),
        DefectKind::TrailingComment => say!(
            lang,
            "a comment follows the value. Move it to a line of its own.",
            "取值后面带有注释。请把注释单独写成一行。"
        ),
        DefectKind::UnknownMaster => say!(
            lang,
            "no sentinel monitor line has this master's name. Use the same name on every line.",
            "没有哪一行 sentinel monitor 使用这个主节点名。请在各行使用同一个名字。"
        ),
        DefectKind::DuplicateMaster => say!(
            lang,
            "an earlier sentinel monitor line has the same master name. Keep one line for each master.",
            "前面已有一行 sentinel monitor 使用同一个主节点名。每个主节点只能保留一行。"
        ),
        DefectKind::LocalBackends => say!(
            lang,
            "every backend is a local socket or a loopback address, so it is on the load balancer's host and fails with it.",
            "所有后端都是本机套接字或回环地址，与负载均衡器在同一台主机上，会一起故障。"
        ),
        DefectKind::ScriptNeedsShell => say!(
            lang,
            "keepalived 2 runs this command without a shell, so | or && is only an argument. Put the command in a script.",
            "keepalived 2 不通过 shell 执行这条命令，| 和 && 只会被当作参数。请把命令写进脚本。"
        ),
        DefectKind::OtherVip => say!(
            lang,
            "another node has the same virtual_router_id, but another address ({other}). Use one address on all.",
            "另一个节点的 virtual_router_id 相同，地址却不同（{other}）。请在所有节点上使用同一个地址。"
        ),
        DefectKind::NoMasterAuth => say!(
            lang,
            "it has no masterauth, and its replica requires a password ({other}). Set masterauth on every node.",
            "它没有设置 masterauth，而从节点要求密码（{other}）。请在每个节点上设置 masterauth。"
        ),
        DefectKind::PortInUse => say!(
            lang,
            "the server already uses this port for something else ({other}). Use another port.",
            "该服务器已把这个端口用于其他用途（{other}）。请换一个端口。"
        ),
        DefectKind::NoClientPort => say!(
            lang,
            "the server has no client port. Set clientPort, or end each server line with ;2181. \
             The official image no longer sets one since 3.5.",
            "该服务器没有客户端端口。请设置 clientPort，或在每个 server 行末尾加上 ;2181。官方镜像从 3.5 起不再自动设置。"
        ),
        DefectKind::NoScheme(setting) => say!(
            lang,
            "each URL in {setting} must start with http:// or https://.",
            "{setting} 中的每个 URL 都必须以 http:// 或 https:// 开头。"
        ),
        DefectKind::NoLimits => say!(
            lang,
            "an ensemble needs both initLimit and syncLimit.",
            "集群模式必须同时设置 initLimit 和 syncLimit。"
        ),
        DefectKind::FlagAndVariable => say!(
            lang,
            "a flag is also set by its ETCD_ variable. Remove every flag that has a variable.",
            "同一个参数既有命令行选项，又有 ETCD_ 环境变量。请删除所有与变量重复的选项。"
        ),
        DefectKind::Unlisted("myid") => say!(
            lang,
            "the list of servers ({other}) has no server.N line for this ID (myid). Every server needs such a line for every member.",
            "服务器列表（{other}）中没有这个编号（myid）对应的 server.N。每台服务器都要为每个成员写上这样一行。"
        ),
        DefectKind::Unlisted("unicast_src_ip") => say!(
            lang,
            "another node's unicast_peer ({other}) lacks this address, so this node gets no advertisements from it. Add the address.",
            "另一个节点的 unicast_peer（{other}）中没有这个地址，本节点收不到它的通告。请加上该地址。"
        ),
        DefectKind::Unlisted(setting) => say!(
            lang,
            "{setting} differs from this member's entry in initial-cluster ({other}), so etcd can't start with an empty data \
             directory. Use the same value in both.",
            "{setting} 与 initial-cluster（{other}）中该成员的条目不一致，数据目录为空时 etcd 无法启动。请在两处使用相同的值。"
        ),
        DefectKind::ShortElectionTimeout => say!(
            lang,
            "election-timeout must be at least five times heartbeat-interval.",
            "election-timeout 至少要是 heartbeat-interval 的 5 倍。"
        ),
        DefectKind::Strict => say!(
            lang,
            "strict mode turns accept off, so a firewall rule drops packets that are addressed to the VIP. \
             Remove the line on every node, unless the VIP is only a gateway.",
            "严格模式会关闭 accept，防火墙规则会丢弃发往 VIP 的数据包。除非 VIP 只用作网关，否则请在每个节点上删除这一行。"
        ),
        DefectKind::ReplicasPass => say!(
            lang,
            "the check doesn't ask for the node's role. For Patroni, use option httpchk GET /primary on its API port. \
             For Redis, expect role:master from INFO replication.",
            "健康检查没有判断节点角色。Patroni 应在 API 端口上使用 option httpchk GET /primary；Redis 应检查 INFO replication 是否返回 role:master。"
        ),
        DefectKind::TooFewReplicas => say!(
            lang,
            "min-replicas-to-write exceeds the number of replicas. Keep it below that number, so that one node can fail.",
            "min-replicas-to-write 大于从节点的数量。请让它小于从节点数量，这样才能容忍一个节点故障。"
        ),
        DefectKind::Paused => say!(
            lang,
            "pause is true, so the cluster is in maintenance mode. End it with patronictl resume.",
            "pause 为 true，集群处于维护模式。请用 patronictl resume 恢复。"
        ),
        DefectKind::NoCandidate(setting) => say!(
            lang,
            "{setting} keeps every replica from being promoted. Change it on at least one.",
            "{setting} 使其他节点都不能被提升。请至少在其中一个节点上修改它。"
        ),
        DefectKind::UnreachableQuorum => say!(
            lang,
            "the quorum is higher than the number of Sentinels. Add Sentinels. If you start more with --scale, give their number.",
            "quorum 大于哨兵的数量。请增加哨兵；如果用 --scale 启动了更多哨兵，请指定数量。"
        ),
        DefectKind::ScriptAfterInstance => say!(
            lang,
            "vrrp_script is defined after the instance that tracks it. Move it before vrrp_instance, on every node.",
            "vrrp_script 定义在引用它的实例之后。请在每个节点上把它移到 vrrp_instance 之前。"
        ),
        DefectKind::ScriptUndefined => say!(
            lang,
            "no vrrp_script has this name. Define it before vrrp_instance, on every node.",
            "没有这个名字的 vrrp_script。请在每个节点的 vrrp_instance 之前定义它。"
        ),
        DefectKind::Rejected(field, violation) => super::deployment::violation(lang, field, violation),
        DefectKind::LocalMaster => say!(
            lang,
            "Every Sentinel monitors a loopback address, so they all run on the master's host. Give each its own host.",
            "所有哨兵监控的都是回环地址，说明它们与主节点在同一台主机上。请分别部署到不同的主机上。"
        ),
        DefectKind::SharedHost(sharing, all) => say!(
            lang,
            "{sharing} of the {all} servers share one address, so they fail together. Give each its own host.",
            "{all} 台服务器中有 {sharing} 台使用同一个地址，会一起故障。请分别部署到不同的主机上。"
        ),
        DefectKind::OneComposeHost => say!(
            lang,
            "Docker Compose runs all these containers on one host. For production, spread them over several.",
            "Docker Compose 把这些容器都运行在同一台主机上。生产环境请分散到多台主机。"
        ),
        DefectKind::OneProxy => say!(
            lang,
            "its clients can't connect while it is down. Add a second one, or give them the servers' addresses.",
            "它宕机时，经过它的客户端都无法连接。请增加一个实例，或让客户端直接使用各服务器的地址。"
        ),
        DefectKind::NotLoaded => say!(
            lang,
            "neither the command nor the image names this file, so it was left out. Pass its path to the program.",
            "启动命令和镜像都没有指定这个文件，因此已略去。请把它的路径传给程序。"
        ),
        DefectKind::NotConfigured => say!(
            lang,
            "the program never gets this line. Name the file in the command, or mount it where the image reads it.",
            "程序读不到这一行。请在启动命令中指定配置文件，或把它挂载到镜像读取的位置。"
        ),
        DefectKind::NoReplica => say!(
            lang,
            "no node gets a replicaof setting, so each is a master of its own. Add replicaof to the file or the command of every replica.",
            "没有任何节点获得 replicaof 配置，每个节点都是独立的主节点。请在每个从节点的配置文件或启动命令中加上 replicaof。"
        ),
        DefectKind::HostName => say!(
            lang,
            "since Redis 6.2, Sentinel accepts a host name only with sentinel resolve-hostnames yes. Add that line.",
            "从 Redis 6.2 起，哨兵只有配置了 sentinel resolve-hostnames yes 才接受主机名。请加上这一行。"
        ),
        DefectKind::CheckPort => say!(
            lang,
            "the HTTP check goes to the database's own port, which doesn't speak HTTP. For Patroni, add the port of its REST API, \
             such as port 8008. For Redis, use option tcp-check.",
            "HTTP 检查发往了数据库自身的端口，而该端口不支持 HTTP。Patroni 应加上 REST API 的端口，例如 port 8008；Redis 应改用 option tcp-check。"
        ),
        DefectKind::MasterFailsCheck => say!(
            lang,
            "Patroni's primary doesn't pass this check. Ask for /primary, and expect the status 200.",
            "Patroni 的主库无法通过这个检查。请请求 /primary，并期望状态码 200。"
        ),
        DefectKind::Unchecked => say!(
            lang,
            "this server has no check option, so it gets writes even when it is a replica or down. Add check.",
            "这台服务器没有 check 选项，即使它只读或已宕机，也会收到写请求。请加上 check。"
        ),
        DefectKind::HttpMode => say!(
            lang,
            "in HTTP mode, HAProxy rejects the database's protocol. Use mode tcp for this backend and its frontend.",
            "HTTP 模式下，HAProxy 会拒绝数据库协议。请为这个后端及其前端设置 mode tcp。"
        ),
        DefectKind::NoFrontend if defect.product.name == "nginx" => {
            say!(lang, "no proxy_pass names this upstream. Add one.", "没有哪个 proxy_pass 指向这个 upstream，请加上。")
        }
        DefectKind::NoFrontend => say!(
            lang,
            "this section has no bind line, and no default_backend or use_backend names it. Add one.",
            "这个配置段没有 bind，也没有 default_backend 或 use_backend 指向它，请加上其中之一。"
        ),
        DefectKind::Milliseconds(_) => say!(
            lang,
            "HAProxy reads a time without a unit as milliseconds, so 5 is 5 ms. If you meant seconds, add an s.",
            "HAProxy 把不带单位的时间当作毫秒，例如 5 表示 5 毫秒。如果本意是秒，请加上 s。"
        ),
        DefectKind::ShortTimeout(_) => say!(
            lang,
            "every request that takes longer fails. Raise it above your slowest response time.",
            "耗时超过它的请求都会失败。请把它调到大于最慢的响应时间。"
        ),
        DefectKind::OneNode => say!(
            lang,
            "there is no replica to promote. Add one, or give the number of nodes if you run more.",
            "没有可以接替它的节点。请增加一个；如果实际不止一个节点，请指定数量。"
        ),
        DefectKind::TimingUnit(setting) => say!(
            lang,
            "{setting} has a unit, so the defaults apply. Write a plain number of seconds.",
            "{setting} 带有单位，因此生效的都是默认值。请只写秒数。"
        ),
        DefectKind::Unit(_) => say!(
            lang,
            "the value has a unit, so the default applies. Write a plain number of seconds or bytes.",
            "取值带有单位，因此生效的是默认值。请只写秒数或字节数。"
        ),
        DefectKind::Misplaced(_) => say!(
            lang,
            "it has no effect here. Put it directly under bootstrap.dcs, or use patronictl edit-config.",
            "写在这里不生效。请直接写在 bootstrap.dcs 下，或用 patronictl edit-config 设置。"
        ),
        DefectKind::WrongCase(setting) => {
            say!(lang, "names are case-sensitive. Write {setting}.", "参数名区分大小写，应写作 {setting}。")
        }
    }
}
