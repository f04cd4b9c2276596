//! Building a service on the stage: its buttons and panels, and what each edit did or why it is refused.

use crate::Lang;
use crate::texts::texts;

texts! {
    /// The fixed texts for building a service.
    BuildTexts;

    build: "Build", "自己搭建";
    start_from: "Start from", "从模板开始";
    extend: "Add to this system", "扩展当前系统";
    one_machine: "One machine", "一台机器";
    one_machine_explain: "Add tiers, machines and zones with +.", "用 + 添加层、机器和可用区。";
    web_service: "A web service", "Web 服务";
    web_service_explain: "nginx with keepalived, app servers, a cache and a database pair.", "nginx 加 keepalived、应用服务器、缓存和主备数据库。";
    etcd_cluster: "An etcd cluster", "etcd 集群";
    etcd_cluster_explain: "Three members in one zone.", "三个成员，都在同一个可用区。";
    built_in_services: "Built-in services", "内置的服务场景";

    tier: "Tier", "添加层";
    add_tier: "Add a tier", "添加层";
    zone: "Zone", "可用区";
    add_zone: "Add a zone", "添加可用区";
    apps_explain: "They do the work, and call the database.", "处理业务，并访问数据库。";
    cache_explain: "Takes reads off the database.", "替数据库分担读请求。";
    dependency_explain: "A non-critical service that the app servers call.", "应用服务器调用的非核心服务。";
    database_explain: "A master and a standby. You can choose a product afterwards.", "一主一备，之后可以更换产品。";
    database_haproxy: "HAProxy in front of the database", "数据库前的 HAProxy";
    database_haproxy_explain: "Checks the nodes, and sends requests to the master.", "检查各节点，把请求转发给主节点。";
    read_replicas: "Read replicas", "只读副本";
    read_replicas_explain: "The standbys take reads off the master. Their data may be stale.", "备节点替主节点分担读请求，但可能读到旧数据。";
    reads: "Reads", "读请求";
    from_master: "Master only", "只读主节点";
    from_replicas: "Master and read replicas", "主节点和只读副本";
    master_serves: "All reads now go to the master.", "读请求现在全部发往主节点。";
    replicas_serve: "Reads are now spread over the master and its standbys.", "读请求现在由主节点和备节点分担。";
    alone: "One, alone", "单台";
    keepalived_pair: "A keepalived pair", "keepalived 双机";
    behind_dns: "Two behind DNS", "两台加 DNS";
    behind_global_balancer: "Two behind a global balancer", "两台加全局负载均衡";

    configure: "Configure", "设置";
    product: "Product", "产品";
    generic: "Generic", "通用";
    no_database: "No database", "没有数据库";
    single_server: "Single server", "单机";
    replicated: "Master and standbys", "主备复制";
    machines: "Machines", "机器数";
    client_groups: "Client groups", "客户端组数";
    manager_members: "Members of the manager", "管理器成员数";
    sentinels: "Sentinels", "哨兵数";
    fewer: "One fewer", "减少一个";
    more: "One more", "增加一个";
    all_settings: "All settings…", "全部设置…";
    remove_tier: "Remove this tier", "删除这一层";
    done: "Done", "完成";
    remove: "Remove", "删除";
    zone_name: "Name", "名称";
    region: "Region", "地域";
    region_explain: "Zones in different regions are far apart.", "不同地域的可用区相距较远，延迟更高。";
    save: "Save", "保存";
    remove_zone: "Remove this zone", "删除这个可用区";
    remove_zone_explain: "Its machines move to another zone.", "其中的机器会移到另一个可用区。";
    leave_zones: "Move out of all zones", "移出可用区";
    drag: "Drag machines into it, or press + there.", "可以把机器拖进去，或点击其中的 +。";
    lan: "The network now has the latencies of a LAN.", "网络延迟已改为局域网水平。";

    spread: "Spread the machines over all zones", "把机器均匀分布到各可用区";
    was_spread: "Each tier is now spread over the zones.", "各层的机器已均匀分布到各可用区。";
    needs_second_zone: "Add a second zone first.", "请先添加第二个可用区。";
    live: "Change the running system", "在运行中修改";
    live_explain: "Changes apply from now on, and the run continues.", "修改从此刻起生效，运行不中断。";
    replay_explain: "Changes apply from the start, and the run is replayed.", "修改从头生效，运行会重放。";
    last_zone: "You can't remove the only zone.", "不能删除唯一的可用区。";
    last_clients: "A service needs at least one client group.", "至少需要一组客户端。";
    last_tier: "A service needs app servers or a database.", "应用服务器和数据库至少要保留一个。";
    needs_balancer: "Without a database, the app servers need a load balancer.", "没有数据库时，应用服务器必须有负载均衡器。";
    needs_entry_points: "An ingress needs load balancers, app servers or proxies behind it.", "流量入口后面必须有负载均衡器、应用服务器或代理。";
    set_by_database: "The database needs this machine. To remove it, change the database's settings.", "数据库需要这台机器；如要去掉它，请修改数据库的设置。";
    only_one: "This tier has only one machine.", "这一层只能有一台机器。";
}

impl Lang {
    /// Returns the texts for building a service.
    pub fn build(self) -> &'static BuildTexts {
        match self {
            Self::En => &BuildTexts::EN,
            Self::Zh => &BuildTexts::ZH,
        }
    }
}

/// Returns the title of adding a tier or a zone.
pub fn addition(lang: Lang, name: &str) -> String {
    say!(lang, "Add {name}", "添加{name}")
}

/// Returns the label of the button that adds a machine to a tier, in a zone or in none.
pub fn add_machine(lang: Lang, tier: &str, zone: Option<&str>) -> String {
    match zone {
        Some(zone) => say!(lang, "{tier}: add one in {zone}", "{tier}：在{zone} 添加一个"),
        None => say!(lang, "{tier}: add one", "{tier}：添加一个"),
    }
}

/// Returns the title of changing a zone's name or region.
pub fn configure(lang: Lang, name: &str) -> String {
    say!(lang, "Configure: {name}", "设置：{name}")
}

/// Returns the notice for machines or a zone that were added.
pub fn added(lang: Lang, names: &str) -> String {
    say!(lang, "Added {names}.", "已添加：{names}。")
}

/// Explains a witness that was added.
pub fn witness(lang: Lang, name: &str) -> String {
    say!(
        lang,
        "{name} is a witness: it holds no data, and its vote breaks a tie.",
        "{name} 是见证节点：不存数据，只参与投票，以凑成多数派。"
    )
}

/// Returns the menu item that moves a machine.
pub fn move_to(lang: Lang, zone: &str) -> String {
    say!(lang, "Move to {zone}", "移到 {zone}")
}

/// Returns the notice for a machine that was moved to a zone, or out of all zones.
pub fn moved(lang: Lang, name: &str, zone: Option<&str>) -> String {
    match zone {
        Some(zone) => say!(lang, "Moved {name} to {zone}.", "已移动：{name} → {zone}。"),
        None => say!(lang, "Moved {name} out of all zones.", "已移出可用区：{name}。"),
    }
}

/// Explains that a tier is full.
pub fn most_machines(lang: Lang, most: usize) -> String {
    say!(lang, "You can have up to {most} of these.", "这类机器最多 {most} 台。")
}

/// Explains that the system is full.
pub fn most_in_total(lang: Lang, most: usize) -> String {
    say!(
        lang,
        "A system can have up to {most} machines, including its client groups.",
        "一个系统最多 {most} 台机器，客户端组也计算在内。"
    )
}

/// Explains that there can't be more zones.
pub fn most_zones(lang: Lang, most: usize) -> String {
    say!(lang, "You can have up to {most} zones.", "最多 {most} 个可用区。")
}

/// Explains that a service has too many app servers to do without its database.
pub fn most_without_database(lang: Lang, most: usize) -> String {
    say!(lang, "Without a database, you can have up to {most} app servers.", "没有数据库时，应用服务器最多 {most} 台。")
}

/// Explains that a product needs its nodes.
pub fn fewest_nodes(lang: Lang, product: &str, fewest: usize) -> String {
    say!(lang, "{product} needs at least {fewest} nodes.", "{product} 至少需要 {fewest} 个节点。")
}

/// Explains that another zone has this name.
pub fn zone_name_taken(lang: Lang, name: &str) -> String {
    say!(lang, "Another zone is already called “{name}”.", "已有另一个可用区名为“{name}”。")
}

/// Explains that an edit conflicts with other settings. `problem` is the validation error.
pub fn conflict(lang: Lang, problem: &str) -> String {
    say!(lang, "You can't do that with these settings. {problem}", "当前设置下不能这样修改。{problem}")
}
