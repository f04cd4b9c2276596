//! The fixed texts of the calculator.

use crate::texts::texts;

texts! {
    /// The fixed texts of the calculator.
    CalculatorTexts;

    lab: "Lab", "实验";
    numbers: "Calculator", "计算器";
    views: "Views", "视图";
    page_title: "HA Lab: availability calculator", "高可用实验室：可用性计算器";
    title: "Availability calculator", "可用性计算器";
    skip: "Skip to the result", "跳到结果";

    inputs: "Inputs", "输入";
    architecture: "Architecture", "架构";
    basis: "Uptime is given as", "正常运行时间的口径";
    basis_mttf: "MTTF: mean uptime", "MTTF：平均无故障时间";
    basis_mtbf: "MTBF: from failure to failure", "MTBF：从故障到下一次故障";
    unit_of: "Unit", "单位";
    slider: "slider", "滑块";
    last_good: "Some inputs are invalid. Showing the last valid result.", "输入有误，保留最近一次有效结果。";

    availability: "Steady-state availability", "长期可用性";
    exact: "exact, from the model", "模型精确解";
    outages: "Outages per year", "每年中断次数";
    mean_outage: "Mean outage", "平均每次中断";
    mean_up: "MTTF of the service", "服务的 MTTF";
    in_full: "Full load served", "承载全部负载";

    causes: "Downtime by cause", "各原因造成的停机";
    causes_explain: "Yearly downtime by cause. The parts add up to the total.", "按原因划分的每年停机时间，各部分之和即为总量。";
    cause: "Cause", "原因";
    share: "Share", "占比";
    sweep: "Sensitivity to one input", "单个输入的敏感性";
    sweep_of: "Input to vary", "变化的输入";
    unavailability: "Unavailability", "不可用率";
    nodes: "Nines by number of nodes", "节点数与可用性（几个 9）";
    nodes_explain: "All other inputs stay the same. If every node has its own repair crew, so do the added nodes.", "其余输入不变；若每个节点各有维修人员，新增节点也自带。";
    number_of_nodes: "Nodes", "节点数";

    budget: "Error budget", "错误预算";
    budget_explain: "The downtime that the objective allows in a window, and how fast this architecture uses it up.", "目标在一个窗口内允许多少停机，以及该架构消耗得多快。";
    objective: "Objective", "目标";
    window: "Window", "窗口";
    allowed: "Allowed", "允许";
    expected: "Expected", "预计";
    burn: "Burn rate", "消耗速率";
    kept: "On average, the objective is met.", "平均而言可以达到目标。";
    missed: "On average, the objective is missed.", "平均而言达不到目标。";
    failovers_in_budget: "Average outages within the budget", "预算可容纳的中断次数";

    formula: "Formula", "公式";
    formula_explain: "In symbols, and then with your numbers. Times are in hours.", "先写符号，再代入当前数值；时间单位为小时。";
    formula_near: "The textbook formula adds up the downtime from each cause. The results above come from a Markov chain, which also accounts for overlapping failures.", "教科书公式把各原因的停机时间直接相加。上方的结果来自马尔可夫链，还考虑了故障的重叠。";
    formula_off: "Compared with the Markov chain, the formula is off by", "与马尔可夫链相比，公式的偏差为";
    symbol: "Symbol", "符号";
    meaning: "Meaning", "含义";
    unit: "Unit", "单位";
    now: "Value", "当前值";
    hours: "hours", "小时";
    no_unit: "none", "无量纲";
    of_each: "one for each j", "每个 j 各有一值";
    runs: "from 0 up", "从 0 起";

    article: "A common but wrong formula", "一个常见的错误公式";
    article_explain: "Many articles give MTBF₁ / (MTBF₁ + MTBF₂) as the availability of a pair, where 1 is the master and 2 is the standby. Make the standby more reliable and see what happens.", "不少文章把 MTBF₁ / (MTBF₁ + MTBF₂) 当作主备的可用性，其中 1 为主节点，2 为备节点。试着提高备节点的可靠性，看看结果如何变化。";
    article_master: "Master, “MTBF”", "主节点的“MTBF”";
    article_standby: "Standby, “MTBF”", "备节点的“MTBF”";
    article_repair: "MTTR of each node", "每个节点的 MTTR";
    article_reads: "These articles use MTBF to mean the mean uptime (MTTF), and so do these two fields. The formula ignores the repair time.", "这类文章写的是 MTBF，实际指平均无故障时间（MTTF），这两个字段也是如此。公式不涉及修复时间。";
    article_says: "By that formula", "按该公式";
    article_real: "Actual availability of the pair", "主备的真实可用性";
    article_alone: "The master alone", "只有主节点";
    article_real_note: "independent repairs, instant failover", "各自独立修复，切换不耗时";

    table: "Show as a table", "以表格查看";
    csv: "CSV", "CSV";
    csv_explain: "Download as CSV", "下载 CSV";

    b_composite: "Block diagram", "可靠性框图";
    b_composite_explain: "Combine blocks in series and in parallel, such as a load balancer, an application and a database. Model a zone as a block in series with its nodes, and maintenance as a block that is down once a month.", "用串联和并联的模块搭建系统，例如负载均衡、应用和数据库。可用区可表示为与其节点串联的模块，停机维护可表示为每月停机一次的模块。";
    b_balancers: "Load balancers", "负载均衡";
    b_balancer: "Load balancer", "负载均衡器";
    b_applications: "Application", "应用";
    b_application: "App node", "应用节点";
    b_database: "Database", "数据库";
    b_network: "Network", "网络";
    b_zones: "Zones", "可用区";
    b_zone: "Zone", "可用区";
    b_site: "Site", "机房";
    b_node: "Node", "节点";
    b_nodes: "Nodes", "节点";
    b_proxies: "Proxies", "代理";
    b_shard: "One shard", "一个分片";
    b_replica: "Replica", "副本";
    b_manager: "Manager", "集群管理器";
    b_failover: "Failover", "故障转移";
    b_from_lab: "Use the system in the lab", "使用实验中的系统";
    b_is_lab: "This is the system in the lab. Failure rates are assumed, and the failover time is predicted from its settings. Select a block to change them.", "这是实验中的系统。故障率为假设值，故障转移时间根据它的设置估算。选中模块即可修改。";
    b_window: "Maintenance", "停机维护";
    b_new: "Block", "模块";
    b_diagram: "Reliability block diagram", "可靠性框图";
    b_diagram_explain: "The service is up while there is a working path from left to right. Every block fails and is repaired independently, even if it is drawn twice, and can fail while the rest is down.", "从左到右存在通路时，服务可用。每个模块独立地故障和修复，同名模块也是如此；系统停机期间模块仍可能故障。";
    b_keys: "Use the arrow keys to move between blocks, Enter to edit and Delete to remove.", "方向键在模块之间移动，Enter 编辑，Delete 移除。";
    b_in: "in", "入";
    b_out: "out", "出";
    b_weakest: "weakest", "最弱";
    b_check: "invalid", "有误";
    b_selected: "Selected block", "选中的模块";
    b_none: "Select a block in the diagram, or add one.", "请在图中选择模块，或添加一个。";
    b_name: "Name", "名称";
    b_kind: "Type", "类型";
    b_part: "Component with MTTF and MTTR", "部件：给定 MTTF 与 MTTR";
    b_known: "Component with a known availability", "部件：给定可用性";
    b_all: "Series: all are needed", "串联：全部需要";
    b_all_short: "all needed", "全部需要";
    availability_short: "Availability", "可用性";
    b_some: "Parallel: at least k of n", "并联：n 个中至少 k 个";
    b_promised: "Component with only an SLA", "部件：只知道 SLA";
    b_promised_explain: "The duration of its outages is unknown, so only the downtime can be calculated, not the number of outages.", "不知道它每次中断多久，所以只能算出停机时间，算不出中断次数。";
    b_known_availability: "Availability of the component", "部件的可用性";
    b_known_explain: "From a contract or from measurements. The MTTR determines only how often it fails.", "来自合同或实测；MTTR 只决定故障频率。";
    b_edit: "Edit", "编辑";
    b_back: "Back to the diagram", "回到框图";
    b_after: "Add after", "在后面添加";
    b_beside: "Add in parallel", "并联一个";
    b_group: "Group with next", "与下一个编组";
    b_ungroup: "Ungroup", "解散编组";
    b_remove: "Remove", "移除";
    b_earlier: "Move earlier", "前移";
    b_later: "Move later", "后移";
    b_undo: "Undo", "撤销";
    b_redo: "Redo", "重做";
    b_again: "Example: a shop", "示例：网店";
    b_again_zones: "Example: zones, maintenance", "示例：可用区与停机维护";
    b_save: "Save", "保存";
    b_open: "Open", "打开";
    b_save_explain: "The command “halab theory” also reads this file.", "该文件也可交给 halab theory 计算。";
    b_table: "Blocks", "各模块";
    b_table_explain: "Share of downtime: the downtime that would be avoided if the block never failed. Redundant blocks are each counted, so the total can exceed 100 %. Share of outages: the outages that its failure triggers. Birnbaum importance: the probability that the system is up only if this block is.", "停机占比：该模块从不故障时可避免的停机时间；互为冗余的模块分别计入，合计可能超过 100%。中断占比：由它的故障引发的中断。Birnbaum 重要度：系统是否可用恰好取决于该模块的概率。";
    b_block: "Block", "模块";
    b_of_downtime: "Share of downtime", "停机占比";
    b_of_outages: "Share of outages", "中断占比";
    b_importance: "Birnbaum", "Birnbaum 重要度";
    b_without: "Availability if it never failed", "它从不故障时的可用性";
    b_help: "What would help most", "改进哪里最有效";
    b_help_explain: "Of all the blocks that the service needs, this one causes the most downtime.", "在服务必需的模块中，它造成的停机时间最多。";
    b_now: "Now", "现在";
    b_better: "One nine better", "提高一个 9";
    b_better_note: "a tenth of its downtime", "它的停机降为十分之一";
    b_alone: "Without repairs", "不做维修时";
    b_alone_explain: "Assumes that failed components stay down, and that every failover is instant. Without repairs, redundancy adds little lifetime.", "假设部件故障后不再修复，且每次切换都立即成功。没有维修，冗余延长不了多少寿命。";
    b_alone_mean: "Mean lifetime", "平均寿命";
    b_never: "If it never failed", "若它从不故障";
    b_formula_explain: "From the innermost blocks outwards, with your numbers. U is the unavailability, 1 − A. A block that is an architecture is calculated with its own Markov chain.", "由内而外，代入当前数值；U 为不可用率，即 1 − A。选用某种架构的模块，由各自的马尔可夫链算出。";
    b_empty: "The diagram is empty. Add a block. Showing the last valid result.", "框图为空：请添加模块。保留最近一次有效结果。";
    b_too_many: "A diagram can have at most 100 blocks, including groups. Nothing was changed.", "最多 100 个模块（含编组），未作更改。";
    b_too_deep: "Blocks can be nested at most 10 levels deep. Nothing was changed.", "模块最多嵌套 10 层，未作更改。";
    b_file_bad: "This file is not valid. The diagram is unchanged.", "该文件无效，框图保持不变。";

}
