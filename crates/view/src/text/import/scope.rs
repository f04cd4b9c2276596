//! The texts on which files, containers and sections were read, and on what to bring in place of the others.

use ha_lab_import::{Foreign, ScopeNote};

use ha_lab_text::{Lang, say, words};

pub(super) fn foreign(lang: Lang, file: &str, kind: Foreign) -> String {
    match kind {
        Foreign::Helm => say!(
            lang,
            "{file} is for a Helm chart, which decides what it means. Import the output of: helm template CHART -f VALUES",
            "{file} 属于 Helm chart，含义由 chart 决定。请导入这条命令的输出：helm template CHART -f VALUES"
        ),
        Foreign::Kustomize => say!(
            lang,
            "{file} is a kustomization, which the lab doesn't apply. Import the output of: kubectl kustomize",
            "{file} 是 kustomization，本实验室不会应用它。请导入这条命令的输出：kubectl kustomize"
        ),
        Foreign::Ansible => say!(
            lang,
            "{file} is an Ansible playbook. Import its templates, or the files that it has written to your servers.",
            "{file} 是 Ansible playbook。请导入它的模板，或它在服务器上生成的文件。"
        ),
        Foreign::Dockerfile => say!(
            lang,
            "{file} is a Dockerfile. Import its folder, with the Compose file and the files that it copies.",
            "{file} 是 Dockerfile。请导入整个文件夹，包括 Compose 文件和它复制的文件。"
        ),
        Foreign::Containers => say!(
            lang,
            "{file} describes containers, but has no configuration of Patroni, Redis Sentinel, ZooKeeper, etcd, \
             keepalived, HAProxy or nginx. Add the files that the containers mount, or import the whole folder. \
             Any other app needs a Kubernetes Deployment: StatefulSets, DaemonSets and bare pods aren't simulated.",
            "{file} 描述的是容器，但没有 Patroni、Redis Sentinel、ZooKeeper、etcd、keepalived、HAProxy 或 nginx 的配置。\
             请补上容器挂载的文件，或导入整个文件夹。其他应用需要提供 Kubernetes Deployment，本实验室不模拟 StatefulSet、DaemonSet 和独立的 Pod。"
        ),
        Foreign::Operator(operator) => say!(
            lang,
            "{file} is a resource of {operator}. Import what it generates: kubectl get sts,deploy,cm -o yaml",
            "{file} 是 {operator} 的资源。请导入它生成的内容：kubectl get sts,deploy,cm -o yaml"
        ),
        Foreign::Product(product, Some(name)) => say!(
            lang,
            "{file} configures {product}, whose files can't be imported. Write a scenario with “product: {name}” instead.",
            "{file} 是 {product} 的配置，无法导入。请改为编写带有“product: {name}”的场景。"
        ),
        Foreign::Product(product, None) => say!(
            lang,
            "{file} configures {product}, which the lab doesn't simulate. You can import a load balancer in front of it.",
            "{file} 是 {product} 的配置，本实验室不模拟它。可以导入它前面的负载均衡器。"
        ),
    }
}

#[expect(clippy::too_many_lines, reason = "one arm for each note")]
pub(super) fn note(lang: Lang, note: &ScopeNote) -> String {
    let with = |text: &str, names: &[String]| {
        let names = names.join(words!(lang, ", ", "、"));
        say!(lang, "{text}: {names}.", "{text}：{names}。")
    };
    match note {
        ScopeNote::Foreign(file, kind) => foreign(lang, file, *kind),
        ScopeNote::OtherServices(names) => {
            with(words!(lang, "The settings of these containers were not read", "没有读取以下容器的设置"), names)
        }
        ScopeNote::NoConfiguration(names) => with(
            words!(
                lang,
                "The configuration of these containers is not among the files. Add it for",
                "文件中没有以下容器的配置，请补上"
            ),
            names,
        ),
        ScopeNote::Unused(names) => with(
            words!(
                lang,
                "No container refers to these files, so they were skipped (if one is built into an image, add it on its own)",
                "没有容器引用以下文件，已跳过（如果某个文件已包含在镜像中，请单独添加）"
            ),
            names,
        ),
        ScopeNote::Superseded(names) => with(
            words!(
                lang,
                "The containers get their configuration elsewhere, so these files were skipped (to review one, import it without the containers)",
                "容器的配置另有来源，以下文件已跳过（如需评审，请只导入该文件，不要带上容器的定义）"
            ),
            names,
        ),
        ScopeNote::Adopted(file) => say!(
            lang,
            "No path leads exactly to {file}. It is assumed to be the configuration of the containers that lack one.",
            "没有哪个路径正好指向 {file}，这里假定它就是缺少配置的容器所用的配置。"
        ),
        ScopeNote::UnknownVariables(names) => with(
            words!(
                lang,
                "These variables were not read, because their effect depends on the image",
                "以下变量的作用取决于镜像，没有读取"
            ),
            names,
        ),
        ScopeNote::ProductLeftOut(product) => {
            let title = &product.title;
            say!(
                lang,
                "{title} was left out, because the lab can't join this configuration to the rest. Review it separately.",
                "本实验室无法把这份 {title} 配置与其余部分组成一个系统，已略去。请单独评审。"
            )
        }
        ScopeNote::NoFailover(product) => {
            let title = product.title.split(' ').next().unwrap_or_default();
            say!(
                lang,
                "{title} was left out, because its files configure no failover that the lab simulates.",
                "{title} 的文件没有配置本实验室能模拟的故障转移，已略去。"
            )
        }
        ScopeNote::BackendsLeftOut(names) => with(
            words!(
                lang,
                "These backends lead neither to the master nor to app servers, and were left out",
                "以下后端既不接受写入，也不通向应用服务器，已略去"
            ),
            names,
        ),
        ScopeNote::OneAddress(place, count) => say!(
            lang,
            "{place}: this name has {count} addresses, but a server line uses only one. To use all, write server-template with resolvers.",
            "{place}：这个名称对应 {count} 个地址，但一个 server 行只使用其中一个。要全部使用，请改用 server-template 并配置 resolvers。"
        ),
        ScopeNote::OwnBackends(hosts) => say!(
            lang,
            "The backends are local, so each of the {hosts} load balancers has its own, which fail with its host. \
             If only those backends fail, the lab lets it use another host's, which the real one can't.",
            "后端都在本机，因此 {hosts} 个负载均衡器各有自己的后端，后端随所在主机一起故障。\
             如果只有后端故障，模拟中的负载均衡器会改用其他主机的后端，真实系统做不到这一点。"
        ),
        ScopeNote::SomeLocalBackends => say!(
            lang,
            "Some backends are local, so each load balancer reaches its own. The lab simulates each of them as one shared machine. \
             Write the hosts' addresses instead for an exact result.",
            "部分后端在本机，每个负载均衡器访问的是各自主机上的后端，而模拟时把它当作一台共用的机器。\
             要得到准确的结果，请改写为各主机的地址。"
        ),
        ScopeNote::OtherLocation(other, kept) => say!(
            lang,
            "The location at {other} has other timeouts. The lab uses those of the main location, at {kept}.",
            "{other} 的 location 使用不同的超时。模拟时采用主要 location（{kept}）的设置。"
        ),
        ScopeNote::InScriptBlock(place) => say!(
            lang,
            "{place}: this setting is in a part of a script that may never run, so it was left out.",
            "{place}：这项设置位于脚本中不一定执行的部分，已略去。"
        ),
        ScopeNote::DataInMemory(place) => say!(
            lang,
            "{place}: Redis's data folder is a tmpfs, so a restarted container is empty. It is simulated without persistence.",
            "{place}：Redis 的数据目录是 tmpfs，容器重启后没有数据。模拟时按未开启持久化处理。"
        ),
        ScopeNote::Unresolved(name, place) => say!(
            lang,
            "{place}: {name} is not among the files. Add it if it has failover settings.",
            "{place}：文件中没有 {name}。如果其中有故障转移的设置，请一并导入。"
        ),
        ScopeNote::Unreadable(file, error) => {
            let cause = super::error(lang, error);
            say!(lang, "{file} can't be read, and was left out. {cause}", "无法读取 {file}，已略去。{cause}")
        }
        ScopeNote::InactiveProfiles(names) => with(
            words!(
                lang,
                "These services were left out, because their profile isn't active",
                "以下服务的 profile 未启用，已略去"
            ),
            names,
        ),
        ScopeNote::FilesCombined(names) => with(
            words!(
                lang,
                "These Compose files are read as parts of one system. If they are alternatives, import only those that you run",
                "以下 Compose 文件按同一个系统的组成部分读取。如果它们是互斥的方案，请只导入实际使用的文件"
            ),
            names,
        ),
        ScopeNote::ClusterFiles(names) => with(
            words!(
                lang,
                "These are nodes of a Redis Cluster, and were left out",
                "以下是 Redis Cluster 的节点，已略去"
            ),
            names,
        ),
        ScopeNote::NoRescheduling => say!(
            lang,
            "Kubernetes and Swarm restart or reschedule a failed container. That isn't simulated here, so it stays down.",
            "Kubernetes 和 Swarm 会重启或重新调度故障的容器。这里没有模拟这一点，故障的容器会一直处于宕机状态。"
        ),
        ScopeNote::ScriptStops(place) => say!(
            lang,
            "{place}: the script stops keepalived when the check fails. The lab simplifies this to weight 0 and fall 1.",
            "{place}：检查失败时脚本会停止 keepalived。本实验室把它简化为 weight 0、fall 1。"
        ),
    }
}
