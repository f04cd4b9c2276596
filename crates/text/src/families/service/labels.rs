//! Labels for the options of a service: its tiers, its ingress, its zones and overload protection.

use crate::Lang;
use crate::forms::labels::{Label, labels};

labels! {
    /// The labels of a service's options and their values.
    ServiceOptions;

    // Tiers.
    tiers: "App servers", "Clients call app servers, which call the database. Load balancers and a cache need them."; "应用服务器", "客户端访问应用服务器，再由它访问数据库；负载均衡器和缓存都以它为前提。";
    load_balancers: "Load balancers", "They spread requests over the app servers. Without them, clients call the app servers in turn."; "负载均衡器", "把请求分给各台应用服务器；没有它时，客户端轮流访问应用服务器。";
    cache: "Cache", "A look-aside cache: a read that misses goes to the database, and a write deletes the entry."; "缓存", "旁路缓存：读未命中时查询数据库，写入时删除缓存项。";
    dependency: "Dependency", "A non-critical service that the app servers call, such as recommendations."; "非核心依赖", "应用服务器调用的非核心服务，比如推荐服务。";

    // Load balancers.
    load_balancers_timeout: "Upstream timeout", "The load balancer counts a request as failed if the app server doesn't respond within this time."; "上游超时", "应用服务器超过该时间没有响应，负载均衡器即视为请求失败。";
    backups: "Backup servers", "The last N servers get requests only while no other server is available."; "备用服务器数", "最后 N 台服务器只在其他服务器都不可用时才接收请求。";
    balancer_product: "Software", "The name that the stage shows. It doesn't change the other settings."; "软件", "舞台上显示的名称，不会改变其他设置。";
    no_balancer_product: "Generic", "No particular software."; "通用", "不指定具体的软件。";
    nginx: "nginx", "Finds failed servers through failed requests."; "nginx", "通过失败的请求发现故障服务器。";
    haproxy: "HAProxy", "Finds failed servers through active health checks."; "HAProxy", "通过主动健康检查发现故障服务器。";
    passive_check: "Passive health check (nginx)", "Failed requests eject a server. After a fixed time, a single request tries it again."; "被动健康检查（nginx）", "请求失败后摘除服务器，经过固定的时间再放行一个请求去试探。";
    max_fails: "Failures before ejection", "A server is ejected after this many failed requests (max_fails)."; "摘除前的失败次数", "请求失败达到该次数后摘除服务器（max_fails）。";
    fail_timeout: "Time until the next trial", "The time after a server's last failure until a request tries it again (fail_timeout)."; "再次试探的间隔", "服务器最后一次失败后，经过多久再放行一个请求（fail_timeout）。";
    connect_timeout of "balancer_connect_timeout" "load_balancers_connect_timeout": "Connect timeout", "A shorter timeout for a server whose machine is down or cut off. It doesn't affect slow responses."; "连接超时", "服务器整机宕机或断网时使用的较短超时，不影响响应慢的请求。";
    max_connections: "Connection limit per server", "Limits concurrent requests to each server (HAProxy: maxconn; nginx: max_conns)."; "每台服务器的连接上限", "限制发往每台服务器的并发请求数（HAProxy 的 maxconn，nginx 的 max_conns）。";
    max_connections_calls: "Concurrent requests", "The maximum number of requests in flight to one server."; "最大并发请求数", "同时发往一台服务器的请求数上限。";
    max_connections_wait: "Queue timeout", "How long a request waits while all servers are at the limit. 0: it fails at once."; "排队超时", "所有服务器都达到上限时，请求最多等待多久；0 表示立即失败。";
    except_error_responses: "Don't retry error responses", "A server's error response goes to the client. This is nginx's default."; "错误响应不重试", "服务器返回的错误直接交给客户端。这是 nginx 的默认行为。";
    except_refusals: "Don't retry refusals", "A request whose connection is refused isn't sent again."; "连接被拒不重试", "连接被拒绝的请求不再重发。";
    except_resets: "Don't retry resets", "A request whose connection is reset isn't sent again."; "连接重置不重试", "连接被重置的请求不再重发。";
    except_timeouts: "Don't retry timeouts", "A request that times out isn't sent to another server."; "超时不重试", "超时的请求不再发给其他服务器。";
    prefer_local: "Prefer the local zone", "Uses only the nearest available servers: those in the same zone, or else in the same region."; "就近访问", "只使用最近的可用服务器：优先同可用区，其次同地域。";

    // App servers.
    app_nodes: "Number of app servers", "App servers are stateless, so any of them can serve any request."; "应用服务器数", "应用服务器是无状态的，任何一台都能处理任何请求。";
    connections: "Connection pool size", "The database connections of each app server. Further requests wait for a free one."; "连接池大小", "每台应用服务器的数据库连接数；用完后，请求要等待空闲连接。";
    database_timeout: "Database timeout", "How long an app server waits for the database on each attempt. The request keeps its worker meanwhile."; "数据库超时", "应用服务器每次尝试等待数据库的最长时间；等待期间请求一直占用线程。";
    database_attempts: "Database attempts", "The maximum number of attempts per database call, including the first."; "数据库尝试次数", "每次数据库调用最多尝试几次，包括第一次。";
    database_circuit_breaker: "Database circuit breaker", "While too many database calls fail, further ones fail at once and free their workers."; "数据库熔断", "数据库调用失败过多时，后续调用立即失败，不再占用线程。";
    database_bulkhead: "Database bulkhead", "Limits concurrent database calls, so that a slow database can't tie up every worker."; "数据库舱壁隔离", "限制并发的数据库调用数，避免数据库变慢时占满所有线程。";
    database_rate_limit: "Database rate limit", "Limits the database calls per second of each app server."; "数据库调用限流", "限制每台应用服务器每秒的数据库调用数。";
    stale_cache: "Serve stale cache entries", "A fallback: if the database fails a read, the app server answers with an expired cache entry."; "降级：返回过期缓存", "数据库读取失败时，应用服务器用已过期的缓存项响应。";
    has_read_only: "Read-only mode", "A fallback: after a write has failed, the app server rejects writes for a while and keeps serving reads."; "降级：只读模式", "写入失败后，应用服务器暂时拒绝写请求，继续处理读请求。";
    read_only: "Time in read-only mode", "How long writes are rejected before the app server tries one again."; "只读时长", "拒绝写请求多久之后再尝试写入。";
    skip_dependency: "Skip a failed dependency", "A fallback: a request continues without the dependency if the call to it fails."; "降级：跳过非核心依赖", "调用非核心依赖失败时，跳过它继续处理请求。";

    // The cache.
    cache_nodes: "Cache nodes", "Each node holds a share of the items."; "缓存节点数", "每个节点保存一部分数据项。";
    cache_items: "Items", "The number of distinct items that clients read and write."; "数据项数", "客户端读写的不同数据项的数量。";
    cache_skew: "Popularity skew", "The exponent of the Zipf distribution. 0: all items are equally popular."; "热点程度", "Zipf 分布的指数；0 表示所有数据项同样热门。";
    cache_ttl: "Cache TTL", "An entry expires this long after it was loaded."; "缓存过期时间（TTL）", "缓存项加载后经过该时间即过期。";
    ttl_jitter: "TTL jitter", "Shortens each TTL by a random share of up to this, so that entries don't expire together."; "TTL 随机抖动", "把每个 TTL 随机缩短至多该比例，避免缓存项同时过期。";
    coalesce: "Request coalescing", "An app server sends one database read for all concurrent misses of an item."; "请求合并", "同一数据项的并发未命中，每台应用服务器只查询一次数据库。";
    warm_up_items: "Items to warm up", "An empty node loads this many of its most popular items before it serves. 0: no warm-up."; "预热数据项数", "空节点先加载这么多最热门的数据项，再提供服务；0 表示不预热。";
    cache_eject: "Ejection time", "How long an app server stops using a cache node that has failed."; "摘除时长", "缓存节点失败后，应用服务器多久不再使用它。";
    cache_service: "Lookup time", "The time that a cache node takes for one lookup."; "查询耗时", "缓存节点处理一次查询的时间。";
    hashing: "Hashing", "How items are assigned to cache nodes."; "哈希方式", "如何把数据项分配到缓存节点。";
    modulo: "Modulo", "Losing a node moves most items to another node."; "取模", "少一个节点，大部分数据项都要换节点。";
    hash_ring: "Consistent hashing", "Losing a node moves only that node's items."; "一致性哈希", "少一个节点，只有它的数据项需要换节点。";
    cache_start: "Initial contents", "What the cache holds when the run starts. A node that restarts is always empty."; "初始内容", "运行开始时缓存里有什么；重启后的节点总是空的。";
    steady: "Warm", "Every item is cached, and the entries have random ages."; "已预热", "所有数据项都已缓存，剩余有效期各不相同。";
    preloaded: "Just loaded", "All items were loaded at once, so they expire together unless the TTL has jitter."; "刚批量加载", "所有数据项同时加载；TTL 没有抖动时，它们会同时过期。";
    cold: "Cold", "The cache is empty."; "冷启动", "缓存是空的。";

    // The dependency, and calls to it or to the cache.
    dependency_share: "Requests that call it", "The percentage of requests that call the dependency."; "调用比例", "需要调用该依赖的请求占比。";
    call_timeout: "Call timeout", "How long an app server waits for a response to each attempt."; "调用超时", "应用服务器每次尝试等待响应的最长时间。";
    call_attempts: "Call attempts", "The maximum number of attempts per call, including the first."; "调用尝试次数", "每次调用最多尝试几次，包括第一次。";
    call_rate_limit: "Outgoing rate limit", "Limits the calls per second that each app server makes."; "调用方限流", "限制每台应用服务器每秒发出的调用数。";

    // Overload protection.
    has_deadline: "Deadline", "Limits the time for all attempts together. Servers drop a request whose deadline has passed."; "截止时间", "限制所有尝试的总时长；服务器会丢弃已过截止时间的请求。";
    deadline: "Time limit", "The time from the first attempt to the deadline."; "总时限", "从第一次尝试到截止的时间。";
    full_jitter: "Full jitter", "The delay before a retry is random, between 0 and the backoff, so that callers don't retry together."; "完全抖动", "重试前的等待时间在 0 到退避时间之间随机选取，避免同时重试。";
    circuit_breaker: "Circuit breaker", "While too many calls fail, further calls fail at once. Trial calls then test for recovery."; "熔断器", "调用失败过多时，后续调用立即失败，之后通过试探调用判断是否恢复。";
    circuit_breaker_failure: "Failure rate threshold", "The breaker opens when at least this share of the calls in the window has failed."; "失败率阈值", "窗口内失败的调用达到该比例，熔断器就打开。";
    circuit_breaker_window: "Sliding window", "The number of most recent calls that count."; "滑动窗口", "统计最近多少次调用。";
    minimum_calls: "Minimum calls", "The breaker can open only after this many calls."; "最少调用次数", "调用达到该次数后，熔断器才可能打开。";
    circuit_breaker_open: "Time open", "How long the breaker stays open before it becomes half-open."; "熔断时长", "熔断器打开多久之后进入半开状态。";
    trial_calls: "Trial calls", "The number of calls that a half-open breaker lets through."; "试探调用次数", "半开状态下放行的调用次数。";
    bulkhead: "Bulkhead", "Limits concurrent calls, so that one slow server can't tie up the caller."; "舱壁隔离", "限制并发调用数，避免一个变慢的服务拖垮调用方。";
    bulkhead_calls: "Concurrent calls", "The maximum number of calls in flight."; "最大并发数", "同时进行的调用数上限。";
    bulkhead_wait: "Maximum wait", "How long a further call waits for its turn. 0: it is rejected at once."; "最长等待", "超出上限的调用最多等待多久；0 表示立即拒绝。";
    rate_limit: "Rate limit", "A token bucket rejects the requests that exceed a rate."; "限流", "用令牌桶拒绝超出速率的请求。";
    per_second: "Requests per second", "The rate that each machine allows."; "每秒请求数", "每台机器允许的请求速率。";
    per_minute: "Requests per minute", "For a finer rate. Unless it is 0, it replaces the requests per second."; "每分钟请求数", "用于更精细的速率；不为 0 时取代每秒请求数。";
    rate_limit_burst: "Burst", "The number of requests that may briefly exceed the rate."; "突发量", "允许短时间超出速率的请求数。";
    has_crash_after: "Crashes from overload", "The process runs out of memory if its queue overflows for too long."; "过载崩溃", "队列持续溢出时，进程因内存耗尽而崩溃。";
    crash_after: "Time until the crash", "How long the queue can overflow before the process crashes."; "崩溃前的过载时长", "队列溢出多久之后进程崩溃。";
    has_shed_after: "Load shedding", "Rejects a request that has waited too long in the queue, instead of serving it late."; "过载丢弃", "直接拒绝排队过久的请求，不再处理。";
    shed_after: "Maximum queue time", "A request that has waited longer than this is rejected."; "最长排队时间", "排队超过该时间的请求会被拒绝。";

    // The ingress.
    ingress: "Ingress", "How clients reach the first tier."; "流量入口", "客户端如何访问第一层服务器。";
    no_ingress: "List of addresses", "Clients know every address, and try another if one fails."; "地址列表", "客户端知道所有地址，一个失败就换另一个。";
    keepalived: "keepalived (VIP)", "One machine holds a virtual IP, and VRRP moves it if that machine fails."; "keepalived（VIP）", "一台机器持有虚拟 IP，它故障后由 VRRP 把虚拟 IP 转给另一台。";
    by_dns: "DNS", "DNS answers with a healthy machine. Clients keep the answer until its TTL expires."; "DNS", "DNS 返回一台健康机器的地址；客户端会缓存结果，直到 TTL 过期。";
    global_balancer: "Global load balancer", "A global load balancer forwards every request to a healthy machine."; "全局负载均衡", "全局负载均衡器把每个请求转发给一台健康的机器。";
    advert: "Advertisement interval", "The time between the VRRP advertisements of the machine that holds the VIP (advert_int)."; "通告间隔", "持有虚拟 IP 的机器发送 VRRP 通告的间隔（advert_int）。";
    down_adverts: "Missed advertisements", "A backup takes the VIP after missing this many advertisements (down_timer_adverts)."; "丢失通告次数", "备机连续丢失这么多次通告后接管虚拟 IP（down_timer_adverts）。";
    preempt_delay: "Preemption delay", "How much longer a machine with a higher priority waits before it takes the VIP (preempt_delay)."; "抢占延迟", "优先级更高的机器抢占虚拟 IP 之前额外等待的时间（preempt_delay）。";
    garp_refresh: "Repeat gratuitous ARP", "The machine that holds the VIP announces it at this interval (garp_master_refresh)."; "定期发送免费 ARP", "持有虚拟 IP 的机器按这个间隔重复宣告（garp_master_refresh）。";
    priorities: "Priorities", "The machine with the highest priority gets the VIP. By default, they are 100, 95, 90 and so on."; "优先级", "优先级最高的机器获得虚拟 IP；默认依次为 100、95、90 等。";
    preempt: "Preemption", "A machine with a higher priority takes the VIP back when it returns. Off is nopreempt."; "抢占", "优先级更高的机器恢复后会抢回虚拟 IP；关闭即 nopreempt。";
    tracks_script: "Run the tracked script", "Whether this machine checks its service."; "运行检测脚本", "这台机器是否检测自己的服务。";
    password: "Password number", "Stands for auth_pass. Machines with different numbers drop each other's advertisements."; "密码编号", "代替 auth_pass。编号不同的机器会丢弃对方的通告。";
    on_servers: "On the servers", "A pool's servers hold the virtual IP, without load balancers."; "运行在服务器上", "由服务器直接持有虚拟 IP，不使用负载均衡器。";
    version_3: "VRRP version 3", "The skew time scales with the advertisement interval."; "VRRP 版本 3", "偏移时间随通告间隔缩放。";
    higher_prio_send_advert: "Advertise before yielding", "Makes the winner announce the VIP again, which updates stale ARP entries (vrrp_higher_prio_send_advert)."; "让出前再通告一次", "促使获胜方重新宣告虚拟 IP，刷新过期的 ARP 表项（vrrp_higher_prio_send_advert）。";
    arp_timeout: "ARP timeout", "How long, on average, the network trusts an ARP entry before it checks it (Linux: base_reachable_time)."; "ARP 超时", "ARP 表项平均经过多久才会重新确认（Linux 的 base_reachable_time）。";
    track_script: "Tracked script", "Checks the program beside keepalived. Without it, the VIP stays when only that program dies."; "检测脚本", "检查与 keepalived 同机的程序；没有它时，仅该程序崩溃不会触发虚拟 IP 漂移。";
    track_script_interval: "Script interval", "The time between two runs of the script."; "脚本间隔", "脚本两次运行的间隔。";
    track_script_fall: "Failures needed", "The script counts as failed after this many failed runs in a row (fall)."; "连续失败次数", "连续失败达到该次数，脚本才算失败（fall）。";
    track_script_rise: "Successes needed", "The script counts as successful again after this many successful runs in a row (rise)."; "连续成功次数", "连续成功达到该次数，脚本才算恢复（rise）。";
    track_script_weight: "Script weight", "A positive weight is added to the priority on success, and a negative one on failure. 0: a failure gives up the VIP."; "脚本权重", "正数在脚本成功时计入优先级，负数在失败时计入；0 表示失败即放弃虚拟 IP。";
    steering: "Traffic policy", "Which of the healthy machines gets a client's requests."; "流量调度", "客户端的请求交给哪些健康的机器。";
    nearest: "Nearest (active-active)", "Each client uses the machines nearest to it."; "就近（多活）", "每个客户端使用离自己最近的机器。";
    first_region: "Failover (active-standby)", "All clients use the first region, or the first zone, until it fails."; "故障转移（主备）", "所有客户端都使用第一个地域或可用区，直到它故障。";
    ingress_check: "Automatic failover", "Health checks move traffic away from failed machines. Without them, only an operator moves it."; "自动切流", "通过健康检查把流量从故障机器上切走；关闭后只能人工切流。";

    // Zones.
    geography: "Latency between zones", "Makes zones places with names, regions and latencies. Otherwise they only share a power supply."; "可用区之间的延迟", "让可用区带有名称、地域和网络延迟；关闭时，可用区只表示共用电源。";
    between_zones: "Within a region", "The one-way latency that is added between two zones of one region."; "同地域", "同一地域的两个可用区之间增加的单程延迟。";
    between_regions: "Between regions", "The one-way latency that is added between two regions."; "跨地域", "两个地域之间增加的单程延迟。";
    zone_names: "Zone names and regions", "Gives each zone a name and a region. Otherwise the zones are numbered, and all in one region."; "可用区名称与地域", "为每个可用区设置名称和地域；关闭时按编号称呼，且都在同一地域。";
    zone_name: "Name", "A zone without a name is called by its number."; "名称", "没有名称的可用区按编号称呼。";
    region: "Region", "Zones with the same region name are close to each other."; "地域", "地域名称相同的可用区彼此相距较近。";
    zone_links: "Other latencies", "Pairs of zones whose latency differs from the default."; "其他延迟", "延迟与默认值不同的可用区对。";
    links_latency: "Latency", "The one-way latency that is added between these zones."; "延迟", "这两个可用区之间增加的单程延迟。";
    all_zones: "All zones", "Traffic is no longer restricted to one zone."; "所有可用区", "流量不再限定在某个可用区。";
}

impl Lang {
    /// Returns the labels of a service's options.
    pub fn service_options(self) -> &'static ServiceOptions {
        match self {
            Self::En => &ServiceOptions::EN,
            Self::Zh => &ServiceOptions::ZH,
        }
    }
}
