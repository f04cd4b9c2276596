//! How we know that the lab behaves like a product.

use ha_lab_engine::scenario::Scenario;
use ha_lab_engine::scenario::products::{Coverage, Evidence, Product, overviews_of};

use crate::Lang;

/// Returns a few words for a setting or a whole product.
pub fn label(lang: Lang, evidence: Evidence) -> &'static str {
    match evidence {
        Evidence::Compared => words!(lang, "compared with the real program", "已与真实程序对比"),
        Evidence::FromSource => words!(lang, "modelled from source", "按源码建模"),
        Evidence::TimingsOnly => words!(lang, "generic model, its timings only", "通用模型，仅采用其时间参数"),
    }
}

/// Returns one sentence on each of a scenario's products, and on its Kubernetes cluster.
pub fn summaries(lang: Lang, scenario: &Scenario) -> Vec<String> {
    let cluster = scenario.kubernetes().map(|_| kubernetes_summary(lang).to_owned());
    let products = overviews_of(scenario).into_iter().map(|product| sentence(lang, &product.title, product.coverage));
    cluster.into_iter().chain(products).collect()
}

/// Returns a few words on the model of Kubernetes.
pub fn kubernetes_label(lang: Lang) -> &'static str {
    words!(
        lang,
        "Control plane compared with the real one; kubelet and proxies from source",
        "控制平面已与真实程序对比；kubelet 和代理按源码建模"
    )
}

fn kubernetes_summary(lang: Lang) -> &'static str {
    words!(
        lang,
        "Kubernetes: control plane compared with the real one; kubelet and proxies modelled from source.",
        "Kubernetes：控制平面已与真实程序对比；kubelet 和代理按源码建模。"
    )
}

/// Returns one sentence on a product.
pub fn summary(lang: Lang, product: &Product) -> String {
    sentence(lang, &product.title, product.coverage())
}

fn sentence(lang: Lang, title: &str, Coverage { evidence, settings: all, compared }: Coverage) -> String {
    match evidence {
        Evidence::Compared => say!(
            lang,
            "{title}: compared with the real program for {compared} of {all} modelled settings.",
            "{title}：模拟的 {all} 项配置中，{compared} 项已与真实程序对比。"
        ),
        Evidence::FromSource => {
            say!(lang, "{title}: modelled from its source and manual.", "{title}：按源码和手册建模。")
        }
        Evidence::TimingsOnly => say!(
            lang,
            "{title}: timings only. A generic protocol runs with its timeouts.",
            "{title}：仅采用其时间参数，运行的是通用协议。"
        ),
    }
}
