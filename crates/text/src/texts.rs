//! The page's fixed texts. Each is one field, with its English and Chinese side by side.

/// Defines a struct of fixed texts, with one field for each.
#[macro_export]
macro_rules! texts {
    ($(#[$meta:meta])* $name:ident; $($field:ident: $en:literal, $zh:literal;)*) => {
        $(#[$meta])*
        #[derive(Debug)]
        pub struct $name {
            $(#[doc = $en] pub $field: &'static str,)*
        }

        impl $name {
            /// The English texts.
            pub const EN: Self = Self { $($field: $en,)* };
            /// The Chinese texts.
            pub const ZH: Self = Self { $($field: $zh,)* };

            /// Returns the texts in a language.
            pub fn of(lang: $crate::Lang) -> &'static Self {
                match lang {
                    $crate::Lang::En => &Self::EN,
                    $crate::Lang::Zh => &Self::ZH,
                }
            }

            #[cfg(test)]
            pub(crate) const ALL: &'static [(&'static str, [&'static str; 2])] =
                &[$((stringify!($field), [$en, $zh]),)*];
        }
    };
}
pub(super) use texts;

texts! {
    /// The fixed texts of the page.
    Texts;

    // The first screen.
    tagline_service: "Kill a machine or fail a zone, and watch what the clients see.", "让一台机器宕机，或让一个可用区故障，看看客户端受到什么影响。";
    tagline_pool: "Kill a server, and watch what the clients see.", "让一台服务器宕机，看看客户端受到什么影响。";
    tagline: "High availability: this simulated database survives crashes.", "高可用：即使机器故障，这个模拟的数据库也能继续服务。";
    hint_add: "Kill A, and nothing can take over. Add a standby with +, and try again.", "A 一旦宕机就没有节点接管。点 + 添加备节点，再试一次。";
    details: "Details", "详情";
    details_explain: "Details: Why?, metrics, the log and settings", "详情：原因、指标、日志和设置";
    share: "Share", "分享";
    menu: "Menu", "菜单";
    more_faults: "More faults…", "更多故障…";
    inspect: "Show its state", "查看状态";
    failover_steps: "Phases of the failover", "故障转移的各个阶段";

    // Header.
    app: "HA Lab", "高可用实验室";
    page_title: "HA Lab: see how high availability works", "高可用实验室：看懂高可用的工作原理";
    lab: "Lab", "实验";
    scenario: "Scenario", "场景";
    own_system: "Custom system", "自定义系统";
    change: "Change…", "更换…";
    // The name of the *other* language, in that language.
    other_language: "中文", "English";
    switch_language: "Switch to Chinese", "切换到英文";
    to_light: "Switch to the light theme", "切换到浅色主题";
    to_dark: "Switch to the dark theme", "切换到深色主题";
    help: "Help", "帮助";
    close: "Close", "关闭";
    cancel: "Cancel", "取消";
    none: "None", "无";
    yes: "Yes", "是";
    no: "No", "否";
    switched_on: "On", "开启";
    switched_off: "Off", "关闭";
    more_about: "More actions", "更多操作";
    skip_to_stage: "Skip to the stage", "跳到系统图";

    // First visit.
    hint_kill: "Try killing the master.", "让主节点宕机，看看会发生什么。";
    eye_times: "Slowed down so you can watch: a message takes 150 ms, and heartbeats are sent every second.", "为便于观察，这里的时间已放慢：消息单程 150 毫秒，每秒一次心跳。";
    eye_times_short: "Slowed down so you can watch", "时间已放慢，便于观察";
    real_times: "Realistic timings, played in slow motion.", "时间参数与真实系统一致，以慢动作播放。";

    // Choosing, opening and saving.
    choose_scenario: "Choose a scenario", "选择场景";
    choose_explain: "Click a scenario to start it. This ends the current run.", "点击场景即可开始，当前运行将结束。";
    open_file: "Open file…", "打开文件…";
    save_file: "Save", "保存";
    save_explain: "Saves this scenario, with its settings and your actions, as a file.", "把当前场景连同设置和你的操作保存为文件。";
    file_bad: "This file is not a valid scenario:", "该文件不是有效的场景：";
    file_bad_kept: "The current run is not affected.", "当前运行不受影响。";
    problem_path: "Location", "位置";
    problem_found: "Found", "实际内容";
    problem_expected: "Expected", "应为";
    open_full: "Open in the full lab", "在完整实验室中打开";
    link_open: "Share", "分享";
    link_copy: "Copy", "复制";
    link_copied: "Link copied.", "链接已复制。";
    link_by_hand: "The browser blocked access to the clipboard. Select the link and copy it manually.", "此浏览器不允许页面写入剪贴板：请选中链接后手动复制。";
    link_long: "Some apps truncate links this long. If it doesn't open, save a snapshot file and send that instead.", "此链接较长，有些软件会把它截断。如果对方打不开，请保存为快照文件后发送。";
    link_differs: "This link is from another version. Its actions were replayed, but the events differ. The outcome may too: a link doesn't store it.", "此链接来自其他版本。操作已重放，但事件序列不同；链接不保存结果，结果也可能不同。";
    auto_speed: "Auto", "自动";
    fast_forward: "fast-forward", "快进";
    go_to_step: "Go to this step", "跳到这一步";
    edited: "edited", "已修改";
    edited_version: "This is your edited version.", "这是你修改过的版本。";
    reset_scenario: "Open the original", "打开原始场景";
    done_building: "Done", "完成";
    opened: "Scenario opened.", "场景已打开。";

    // Settings.
    settings: "Settings", "设置";
    tab_system: "System", "系统";
    tab_replication: "Replication", "复制";
    tab_failover: "Failover", "故障转移";
    tab_balancer: "Load balancer", "负载均衡";
    tab_apps: "App servers", "应用服务器";
    tab_cache: "Cache", "缓存";
    tab_dependency: "Dependency", "非核心依赖";
    tab_router: "Routing", "路由";
    tab_clients: "Clients", "客户端";
    tab_machines: "Machines and network", "机器与网络";
    tab_failures: "Random faults", "随机故障";
    tab_schedule: "Scheduled faults", "预设故障";
    tab_about: "Scenario", "场景";
    tab_timings: "Real systems", "真实系统";
    timings_explain: "Presets with the defaults of real systems. A preset overrides the settings it covers and lists what it replaced.", "真实系统的默认参数。套用后会覆盖相关设置，并列出被替换的值。";
    timing_use: "Use", "套用";
    timing_complete: "Full failover", "完整的故障转移";
    timing_partial: "Timings only", "仅时间参数";
    timing_leaves_out: "Not modelled:", "未模拟：";
    timing_replaced: "Replaced setting", "被替换的设置";
    timing_before: "Old value", "原值";
    timing_after: "New value", "新值";
    timing_source: "Source", "来源";
    timing_verified: "from the system's source code or docs", "取自该系统自身的源码或文档";
    timing_secondary: "secondary source", "二手资料";
    timing_unverified: "not verified", "未经核实";
    unit_ms: "ms", "毫秒";
    unit_s: "s", "秒";
    unit_percent: "%", "%";
    unit_times: "×", "倍";
    unit_drift: "ms/s", "毫秒/秒";
    invalid: "Invalid value.", "取值无效。";

    // Stage.
    story: "Scenario description", "场景说明";
    read_story: "Description", "场景说明";
    stage: "Stage", "系统图";
    clients: "Clients", "客户端";
    router: "Router", "路由";
    master: "Master", "主节点";
    standby: "Standby", "备节点";
    running_word: "Running", "运行中";
    down_word: "Down", "已宕机";
    frozen_word: "Frozen", "已冻结";
    degraded_word: "No standbys", "缺少备节点";
    log_forked: "diverged", "已分叉";
    no_target: "master unknown", "主节点未知";
    state_fencing: "Fencing", "隔离";
    state_promoting: "Promoting", "升主";
    state_stepping_down: "Handover", "移交";
    state_rejoining: "Rejoining", "重新加入";
    state_restoring: "Restoring", "恢复备份";
    candidate: "Candidate", "候选人";
    role_suspecting: "Suspecting", "怀疑中";
    role_fencing: "Fencing", "隔离中";
    role_promoting: "Promoting", "升主中";
    role_restoring: "Restoring", "恢复备份中";
    role_rejoining: "Catching up", "同步中";
    database_down: "DB down", "数据库停止";
    role_stepping_down: "Handing over", "移交中";
    witness: "Witness", "见证节点";
    proxy: "Proxy", "代理";
    balancer: "Load balancer", "负载均衡器";
    worker_in: "In use", "使用中";
    worker_out: "Not in use", "已摘除";
    worker_ejected: "Ejected", "被动摘除";
    worker_draining: "Draining", "排空中";
    worker_warming: "Slow start", "慢启动";
    worker_overloaded: "Overloaded", "过载";
    drain: "Drain", "排空";
    undrain: "Enable", "启用";
    cold: "cold", "未预热";
    utilisation: "Utilisation", "利用率";
    one_node_less: "With one node down", "少一个节点时";
    busy_servers: "Busy workers", "忙碌的工作线程";
    waiting_requests: "Queued requests", "排队的请求";
    requests_a_second: "Requests per second", "每秒请求数";
    retries_made: "Retries", "已重试次数";
    retry_tokens: "Retry budget left", "剩余重试预算";
    as_balancer_sees_it: "Status at the load balancer", "负载均衡器记录的状态";
    dns: "Name server", "域名服务器";
    fencer: "Fencing device", "隔离设备";
    operator: "Operator", "值班人员";
    storage: "Shared storage", "共享存储";
    gray: "Gray failure", "灰色故障";
    assumed: "assumed", "假定";
    poisoned: "Corrupt data", "数据已损坏";
    dual_master: "Two masters", "双主";
    two_leaders: "Two leaders", "两个领导者";
    split_brain_now: "Split brain", "脑裂";
    kill: "Kill", "模拟宕机";
    restart_node: "Restart", "重启";
    freeze: "Freeze", "冻结";
    thaw: "Unfreeze", "解冻";
    epoch: "epoch", "任期";
    log: "log", "日志";
    acknowledged: "acknowledged", "已确认";
    unacknowledged: "unacknowledged", "未确认";
    lag: "lag", "延迟";
    waiting: "waiting", "待确认";
    follows: "follows", "跟随";
    link: "Link", "链路";
    link_cut: "cut", "已断开";
    link_impaired: "impaired", "受损";
    cut_link: "Cut", "断开";
    mend_link: "Reconnect", "恢复";
    both_ways: "Both ways", "双向";
    from: "From", "从";
    to: "To", "到";
    legend: "Legend", "图例";
    legend_request: "Request", "请求";
    legend_answer: "Response", "响应";
    legend_replication: "Replication", "复制";
    legend_vote: "Vote", "投票";
    legend_heartbeat: "Heartbeat", "心跳";
    legend_lost: "Lost", "丢失";

    // Actions.
    actions: "Actions", "操作";
    actions_more: "Inject a fault…", "注入故障…";
    actions_explain: "Inject or repair a fault. Undo reverts your last action.", "手动注入或修复故障。点“撤销”可撤回上一次操作。";
    act_on: "Target", "目标";
    actions_network: "Network", "网络";
    actions_system: "Whole system", "整个系统";
    how_much: "Amount", "程度";
    do_it: "Apply", "执行";
    the_rest: "the rest", "其余";
    target_master: "the master", "主节点";
    target_standby: "the most up-to-date standby", "日志最新的备节点";
    target_old_master: "the old master", "旧主节点";

    // Metrics.
    figures: "Metrics", "指标";
    since_start: "since the start", "从开始到现在";
    writes: "Writes", "写";
    reads: "Reads", "读";
    served: "served", "正常";
    watching: "measuring", "测量中";
    watching_why: "A fault was just injected, and no probe has completed since. This number covers only the time before the fault.", "刚注入故障，之后的探测还没有结果，该数字只反映故障之前的情况。";
    failing: "failing", "出现失败";
    down: "down", "中断";
    percent_sign: " %", "%";
    per_node: "Nodes", "各节点";
    service: "Service", "服务";
    node: "Node", "节点";
    last_outage: "Breakdown of the last outage", "最近一次中断的耗时分解";
    latest_outage: "The last outage", "最近一次中断";
    this_outage: "Ongoing outage", "当前中断";
    one_outage: "Outage", "中断";
    not_measured: "Not measured here", "此处不统计";
    no_outage: "No outage so far.", "尚无中断。";
    earlier_outage: "Previous outage", "上一次中断";
    later_outage: "Next outage", "下一次中断";
    compare_outages: "Compare with earlier outages", "与之前的中断对比";
    mtbf_note: "MTTF is the mean uptime, MTTR is the mean downtime, and MTBF is their sum. Many sources use MTBF to mean MTTF.", "MTTF 是平均无故障时间，MTTR 是平均修复时间，MTBF（平均故障间隔）是两者之和。不少资料所说的 MTBF 其实是 MTTF。";
    cost_assumption: "Projection: one such outage every", "推算：若每";

    // Inspector.
    variables: "Variables", "变量";
    timers: "Timers", "定时器";
    no_timers: "No timers are running.", "没有运行中的定时器。";
    log_tail: "Log", "日志";
    disk: "Disk", "磁盘";
    clock: "Clock", "时钟";
    last_change: "Last change", "最近一次变化";
    state_machine: "State machine", "状态机";
    messages: "Messages", "消息";
    on_the_way: "In flight", "传输中";
    role: "Role", "角色";
    status: "Status", "状态";
    epoch_heading: "Epoch", "任期";
    entry_opens: "starts the epoch", "新任期的首条日志";
    entry_key: "key", "键";
    arrives_in: "in", "还需";
    arrived_last: "Last received", "最近收到";
    never_arrived: "Delivered or lost", "已送达或丢失";
    knows_master: "Known master", "已知的主节点";
    log_end: "Last log index", "最新日志索引";
    committed: "Acknowledged up to", "已确认到";
    synced_to: "Synced to disk up to", "已落盘到";
    in_sync: "In-sync set", "同步集";
    takes_writes: "Accepts writes", "接受写入";
    lease_left: "Lease left", "租约剩余";
    waiting_inputs: "Queued inputs", "排队的输入";
    slowness: "Slowdown", "变慢倍数";
    local_clock: "Local clock", "本地时钟";
    never_arrives: "Waiting for retransmission", "等待重传";

    // Log.
    log_heading: "Log", "日志";
    filter: "Filter", "筛选";
    filter_key_events: "Major", "关键事件";
    filter_all: "All", "全部";
    filter_faults: "Faults", "故障";
    filter_roles: "Roles", "角色";
    filter_messages: "Messages", "消息";
    filter_requests: "Requests", "请求";
    filter_node: "Only the selected node", "仅所选节点";
    log_empty: "No events yet.", "暂无事件。";
    go_to_snapshot: "Jump to this time", "跳到该时刻";

    // Timeline.
    timeline: "Timeline", "时间轴";
    play: "Play", "播放";
    pause: "Pause", "暂停";
    step_forward: "Step forward", "前进一步";
    step_back: "Step back", "后退一步";
    restart: "Restart", "重新开始";
    restart_same: "Restart with the same seed", "用相同种子重新开始";
    restart_new: "Restart with a new seed", "换一个种子重新开始";
    undo: "Undo", "撤销";
    redo: "Redo", "重做";
    speed: "Speed", "速度";
    reaches: "actual", "实际";
    faster: "Faster", "加快";
    slower: "Slower", "放慢";
    seed: "seed", "种子";
    playhead: "Playhead", "播放位置";
    in_the_past: "You are viewing an earlier time. An action here changes what happens next.", "正在回看。此时操作会改变之后的运行过程。";
    back_to_now: "Jump to the latest time", "回到最新时刻";
    slowed_to: "slowed to", "已放慢到";
    slow_at_faults: "Slow down at faults", "故障时自动放慢";
    timeline_up: "up", "正常";
    timeline_partly: "degraded", "部分可用";
    timeline_reads_only: "read-only", "只读";
    timeline_writes_only: "write-only", "只写";
    timeline_down: "down", "中断";

    // Help.
    help_title: "How to use the lab", "如何使用实验室";
    help_what: "Real failover protocols run on simulated machines. Break something, and watch how the system recovers and how long it is down.", "真实的故障转移协议运行在模拟的机器上。注入一个故障，看系统如何恢复、服务中断多久。";
    help_honest: "Nothing is scripted: the nodes decide from the messages that they receive.", "结果不是预设的：各节点根据实际收到的消息做出决定。";
    help_time: "Drag the timeline back and try something else. Redo restores the actions that you took later.", "可以把时间轴拖回去，换一种操作再试。之后做过的操作可用“重做”恢复。";
    keys: "Keys", "快捷键";
    key_play: "Play or pause", "播放或暂停";
    key_step: "Step back or forward by one event", "后退或前进一个事件";
    key_next_event: "Previous or next key event", "跳到上一个或下一个关键事件";
    key_speed: "Slower or faster", "放慢或加快";
    key_ends: "Jump to the start or the latest time", "跳到开头或最新时刻";
    key_undo: "Undo or redo", "撤销或重做";
    key_restart_run: "Restart with the same seed or a new one", "用相同种子或新种子重新开始";
    key_select: "Select a node", "选择节点";
    key_kill: "Kill or restart the selected node", "让所选节点宕机，或重启它";
    key_freeze: "Freeze or unfreeze the selected node", "冻结或解冻所选节点";
    key_menu: "All actions for the selected node", "所选节点的全部操作";
    key_links: "Focus the links; Enter cuts one", "选中链路，按回车断开";
    key_tabs: "Next tab of the side panel; enlarge the panel", "切换侧边栏的标签页；放大侧边栏";
    key_scenarios: "Scenarios", "场景";
    key_settings: "Settings", "设置";
    key_language: "English or Chinese", "中文或英文";
    key_theme: "Light or dark", "浅色或深色";
    key_diagram: "Stage or space-time diagram", "系统图或时空图";
    key_view: "Lab or calculator", "实验或计算器";
    key_lesson: "Previous or next lesson step", "课程的上一步、下一步";
    key_add: "Add a snapshot to a lesson", "把当前快照添加到课程";
    key_help: "This help", "打开本帮助";
    key_close: "Close the dialog, menu or card", "关闭对话框、菜单或卡片";
    key_space: "Space", "空格";

    // Notices.
    dismiss: "Dismiss", "知道了";
    undone: "Undone.", "已撤销。";
    restarted: "Restarted from the beginning.", "已从头重新开始。";
    nothing_to_undo: "There is nothing to undo.", "没有可撤销的操作。";
    nothing_ahead: "No events in the next minute.", "接下来一分钟没有事件。";
    nothing_to_redo: "There is nothing to redo.", "没有可重做的操作。";
    cannot_store: "Your latest changes aren't saved: browser storage is full or disabled. Save your work as a file before you reload or close this page.", "浏览器存储已满或被禁用，最近的修改未能保存。刷新或关闭页面之前，请先保存为文件。";

    // A newer version of the page.
    new_version: "A new version is available.", "有新版本可用。";
    renew: "Update", "立即更新";
    renew_explain: "The page reloads, and your run continues where it left off.", "页面会重新加载，实验从当前进度继续。";
    later: "Later", "以后再说";

    // Internal errors.

    // Screen reader announcements.
    live: "Live events", "实时播报";

}

texts! {
    /// The fixed texts that only a cluster needs.
    ClusterTexts;

    worker: "Worker", "工作节点";
    member: "Member", "成员";
    net_label: "Network", "网络";
    standing_owner: "Owner", "归属节点";
    standing_holder: "Replica", "副本";
    standing_idle: "Idle", "空闲";
    standing_claiming: "Registering", "注册中";
    standing_failsafe: "Failsafe", "故障保护";
    standing_spare: "Spare", "未加入";
    removed: "Removed", "已移除";
    hold_owner: "owner: accepts writes", "归属节点：接受写入";
    hold_opening: "taking over", "正在接管";
    hold_handing: "handing over", "正在移交";
    hold_follower: "replica, in sync", "副本，已同步";
    hold_behind: "replica, lagging", "副本，落后";
    hold_lost_owner: "still registered as the owner", "仍注册为归属节点";
    hold_lost_copy: "replica not running", "该副本未运行";
    join: "Join", "加入";
    failsafe: "still reaches all replicas", "仍能连通所有副本";
    asks_for_claim: "registering with the manager", "正在向管理器注册";
    outside_cluster: "not in the cluster", "未加入集群";
    no_route: "no owner", "无归属";
    accept_loss: "Accept loss", "接受丢失";
    sequence_node: "Ephemeral node", "临时顺序节点";
    coordinates: "Coordinator", "协调者";
    coordinator: "Election: waiting for", "选举：等待";
    znodes: "Znodes", "znode 树";
    znode: "Path", "路径";
    znode_version: "Version", "版本";
    znode_owner: "Session owner", "所属会话";
    znode_watches: "Watches", "监听";
    persistent: "persistent", "持久";
    registry_revision: "Registry revision", "注册表修订号";
    talks_to: "Connected to", "连接的成员";
    claim_left: "Expires in", "剩余有效期";
    lease_number: "Lease or session", "租约或会话";
    manager_waits: "Manager timeout in", "距管理器判定超时";
    open_requests: "Pending requests", "未完成的请求";
    shards: "Shards", "分片";
    shard: "Shard", "分片";
    workers: "Workers", "工作节点";
    owner: "Owner", "归属";
    token: "Token", "令牌";
    holders: "Replicas", "副本";
    lasts: "Expires in", "剩余";
    draining_word: "draining", "排空中";
    legend_keep_alive: "Keep-alive", "续约";
    legend_registry: "Registry", "注册信息";
    failed_requests: "Failed", "失败请求";
    outages_word: "Outages", "中断次数";
}
