//! Replaces the lab's terms in a finished text with the words of a scenario's product and author.
//!
//! Texts are written once, in the lab's terms, and reworded where they leave the program: in the page's feature registry, the
//! SVG writer and the command line's reports. Sentences are also reworded when they are built, so that they can be searched and
//! measured. Rewording a text twice therefore has to give the same result as rewording it once.
//!
//! Identifiers such as `master-1`, and the scenario's names, title and description, are never changed.

pub(crate) mod english;

use std::borrow::Cow;

use ha_lab_engine::scenario::products::overview;
use ha_lab_engine::scenario::{Scenario, Setup, Term, Word};

use crate::Lang;

/// An invisible character (WORD JOINER) that follows a name or a word if it is spelled like a replaced term, such as a node called
/// `master`. Names and words can't contain it, and it is removed before a text is shown.
pub(super) const LITERAL: char = '\u{2060}';

/// The phrases that mean the workers of an app server, and not the nodes of a cluster or a pool.
const APP_WORKERS: [&str; 7] = [
    "Busy worker",
    "Workers per server",
    "app servers' workers",
    "its worker",
    "keeps a worker",
    "tie up every worker",
    "their workers",
];

/// The replacements of one scenario.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Vocabulary {
    en: Rules,
    zh: Rules,
}

/// The replacements in one language.
#[derive(Debug, PartialEq, Eq)]
struct Rules {
    lang: Lang,
    /// The terms that have a word.
    terms: Vec<Term>,
    replacements: Vec<Replacement>,
    /// Phrases that contain a replaced term, but must stay as they are.
    kept: Vec<String>,
}

/// One spelling of a term, and what replaces it.
#[derive(Debug, PartialEq, Eq)]
struct Replacement {
    from: String,
    to: String,
    /// "a" or "an", if an English article can precede `from`.
    article: Option<&'static str>,
}

/// Returns the ways in which the lab's texts refer to a term. English plurals and capitals are derived from them.
fn spellings(term: Term, lang: Lang, scenario: &Scenario) -> Vec<&'static str> {
    let (en, zh): (&[&str], &[&str]) = match term {
        Term::Master => (&["master", "master or leader"], &["主节点", "主节点或领导者"]),
        // In a cluster, a replica is a copy of a shard.
        Term::Standby if matches!(scenario.system, Setup::MasterStandby(_)) => {
            (&["standby", "replica"], &["备节点", "副本"])
        }
        Term::Standby => (&["standby"], &["备节点"]),
        Term::Leader => (&["leader"], &["领导者"]),
        Term::Follower => (&["follower"], &["跟随者"]),
        Term::Worker => (&["worker"], &["工作节点"]),
        Term::Witness => (&["witness"], &["见证节点"]),
        Term::Sentinel => (&["Sentinel"], &["哨兵"]),
        Term::Proxy => (&["proxy"], &["代理"]),
        Term::Manager => (&["manager", "cluster manager"], &["管理器", "集群管理器"]),
        Term::Lease => (&["lease", "leader lock"], &["租约", "主节点锁"]),
        Term::Epoch => (&["epoch"], &["任期"]),
        Term::Heartbeat => (&["heartbeat"], &["心跳"]),
        Term::Candidate => (&["Candidate"], &["候选人"]),
        Term::Down => (&["Down"], &["已宕机"]),
        Term::Frozen => (&["Frozen"], &["已冻结"]),
        Term::Starting => (&["Starting"], &["启动中"]),
        Term::Zone => (&["zone"], &["可用区"]),
        Term::Play => (&["Play"], &["播放"]),
        Term::Pause => (&["Pause"], &["暂停"]),
        Term::Replay => (&["Replay"], &["重播"]),
        Term::FullLab => (&["Open in the full lab"], &["在完整实验室中打开"]),
        _ => (&[], &[]),
    };
    if lang == Lang::En { en } else { zh }.to_vec()
}

impl Vocabulary {
    /// Returns a scenario's vocabulary, or `None` if it uses the lab's terms.
    pub(super) fn of(scenario: &Scenario) -> Option<Self> {
        let [en, zh] = Lang::ALL.map(|lang| Rules::of(scenario, lang));
        (!en.replacements.is_empty() || !zh.replacements.is_empty()).then_some(Self { en, zh })
    }

    /// Whether a term has a word in either language.
    pub(super) fn replaces(&self, term: Term) -> bool {
        self.en.terms.contains(&term) || self.zh.terms.contains(&term)
    }

    /// Whether a name needs [`LITERAL`] after it.
    pub(super) fn is_term(&self, name: &str) -> bool {
        self.en.is_term(name) || self.zh.is_term(name)
    }

    /// Puts [`LITERAL`] after each term in a text.
    pub(super) fn protect(&self, text: &str) -> String {
        let terms = self.en.replacements.iter().chain(&self.zh.replacements).map(|replacement| &replacement.from);
        terms.fold(text.to_owned(), |text, term| text.replace(term.as_str(), &format!("{term}{LITERAL}")))
    }

    /// Replaces the terms in a text.
    pub(super) fn apply<'a>(&self, lang: Lang, text: &'a str) -> Cow<'a, str> {
        if lang == Lang::En { &self.en } else { &self.zh }.apply(text)
    }
}

impl Rules {
    fn of(scenario: &Scenario, lang: Lang) -> Self {
        let mut rules = Self { lang, terms: Vec::new(), replacements: Vec::new(), kept: Vec::new() };
        // The author's words come first, so they override the product's.
        let of_product = scenario.product.as_deref().and_then(overview).map(|product| product.words.iter());
        for (term, word) in scenario.words.iter().chain(of_product.into_iter().flatten()) {
            let has_language = !if lang == Lang::En { &word.en } else { &word.zh }.is_empty();
            if has_language && !rules.terms.contains(&term) {
                rules.terms.push(term);
                for spelling in spellings(term, lang, scenario) {
                    rules.add(term, spelling, word);
                }
            }
        }
        rules.replacements.retain(|replacement| replacement.from != replacement.to);
        for index in 0..rules.replacements.len() {
            if rules.is_term(&rules.replacements[index].to) {
                rules.replacements[index].to.push(LITERAL);
            }
        }
        let names = scenario.machines.names.iter().map(|named| &named.name);
        let prose = [&scenario.title, &scenario.story].into_iter().flat_map(|text| [&text.en, &text.zh]);
        let app_workers = APP_WORKERS.map(str::to_owned);
        let replaced = rules.replacements.iter().map(|replacement| &replacement.to);
        let phrases = replaced.chain(names).chain(prose).chain(&app_workers);
        rules.kept =
            phrases.filter(|phrase| !rules.is_term(phrase) && rules.apply(phrase) != **phrase).cloned().collect();
        rules
    }

    /// Adds the replacements of one spelling: in English, its singular and plural, with and without a capital.
    fn add(&mut self, term: Term, spelling: &str, word: &Word) {
        let mut add = |from, to, article| self.replacements.push(Replacement { from, to, article });
        if self.lang == Lang::Zh {
            return add(spelling.to_owned(), word.zh.clone(), None);
        }
        let (article, singular) = english::split_article(&word.en);
        let plural = if word.plural.is_empty() { english::plural(singular) } else { word.plural.clone() };
        for (from, to) in [(spelling.to_owned(), singular.to_owned()), (english::plural(spelling), plural)] {
            let capitalized = english::capitalized(&from);
            if capitalized != from {
                add(capitalized, english::capitalized(&to), None);
                add(from, to, Some(article));
            } else if term == Term::Sentinel {
                // As a name, it has its capital within a sentence too.
                add(from, to, Some(article));
            } else {
                add(from, english::capitalized(&to), Some(article));
            }
        }
    }

    fn is_term(&self, text: &str) -> bool {
        self.replacements.iter().any(|replacement| replacement.from == text)
    }

    fn apply<'a>(&self, text: &'a str) -> Cow<'a, str> {
        let mut result = String::new();
        // `text[..copied]` is in the result, and `text[..next]` needs no further search.
        let (mut copied, mut next) = (0, 0);
        for (at, _) in text.char_indices() {
            if at < next || self.lang == Lang::En && text[..at].ends_with(english::joins_identifier) {
                continue;
            }
            let rest = &text[at..];
            let matching =
                self.replacements.iter().filter(|replacement| self.starts_with_term(rest, &replacement.from));
            let longest = matching.max_by_key(|replacement| replacement.from.len());
            let kept = self.kept.iter().filter(|phrase| rest.starts_with(*phrase)).map(String::len).max().unwrap_or(0);
            next = at + kept;
            if let Some(replacement) = longest.filter(|replacement| replacement.from.len() > kept) {
                result.push_str(&text[copied..at]);
                next = at + replacement.from.len();
                copied = next;
                self.append(&mut result, replacement, &text[next..]);
            }
        }
        if copied == 0 { Cow::Borrowed(text) } else { Cow::Owned(result + &text[copied..]) }
    }

    fn starts_with_term(&self, text: &str, term: &str) -> bool {
        text.strip_prefix(term).is_some_and(|after| {
            !after.starts_with(LITERAL) && (self.lang == Lang::Zh || !english::continues_identifier(after))
        })
    }

    /// Appends a word, with the article that it takes in English, and with spaces between Latin letters and Han characters.
    fn append(&self, result: &mut String, replacement: &Replacement, after: &str) {
        let Replacement { to, article, .. } = replacement;
        if let Some(article) = article {
            english::correct_article(result, article);
        }
        let is_han = |letter: char| self.lang == Lang::Zh && ('\u{4e00}'..='\u{9fff}').contains(&letter);
        let is_latin = |letter: char| letter.is_ascii_alphanumeric();
        let needs_space = |left: &str, right: &str| {
            left.ends_with(is_han) && right.starts_with(is_latin)
                || left.ends_with(is_latin) && right.starts_with(is_han)
        };
        if needs_space(result, to) {
            result.push(' ');
        }
        result.push_str(to);
        if needs_space(to, after) {
            result.push(' ');
        }
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::parse;
    use ha_lab_sim::MachineId;
    use serde_json::{Value, json};

    use crate::{Lang, Names};

    fn names(mut document: Value) -> Names {
        document["version"] = 1.into();
        let scenario = parse(&document.to_string()).unwrap();
        Names::in_scenario(&scenario, &scenario.config(1))
    }

    /// Checks each text, and that a sentence that was reworded when it was built gives the same result.
    #[track_caller]
    fn check(names: &Names, lang: Lang, cases: &[(&str, &str)]) {
        for (text, expected) in cases {
            assert_eq!(names.reword(lang, text), *expected);
            assert_eq!(names.reword(lang, &names.reword_early(lang, text)), *expected, "twice");
        }
    }

    #[test]
    fn english_keeps_its_capitals_plurals_and_articles() {
        let words = json!({
            "master": "active node", "standby": "secondary", "manager": "etcd cluster", "lease": "HA lock",
            "proxy": "an nginx", "witness": {"en": "umpire", "plural": "umpiring nodes"}, "epoch": "unique ID",
        });
        let cases = [
            ("Master", "Active node"),
            (
                "A master has two standbys. A lease is the master's.",
                "An active node has two secondaries. An HA lock is the active node's.",
            ),
            ("B makes A master in an epoch.", "B makes A active node in a unique ID."),
            ("Manager: a cluster manager", "etcd cluster: an etcd cluster"),
            ("a proxy, two proxies, Witnesses", "an nginx, two nginxes, Umpiring nodes"),
            ("It releases masterpieces.", "It releases masterpieces."),
        ];
        check(&names(json!({"words": words})), Lang::En, &cases);
    }

    #[test]
    fn a_label_gets_its_capital_in_any_alphabet() {
        let words = json!({"down": "caído", "frozen": "завис", "epoch": "época", "sentinel": "centinela"});
        let cases = [("Down", "Caído"), ("Frozen", "Завис"), ("Epoch 2", "Época 2"), ("2 Sentinels", "2 centinelas")];
        check(&names(json!({"words": words})), Lang::En, &cases);
    }

    #[test]
    fn chinese_has_spaces_around_latin_words() {
        let names = names(json!({"words": {"manager": "DCS", "master": {"zh": "主库"}, "lease": "TTL"}}));
        let cases = [
            ("主节点与集群管理器失联。", "主库与 DCS 失联。"),
            ("管理器，A 的管理器 B", "DCS，A 的 DCS B"),
            ("管理器主节点", "DCS 主库"),
            ("管理器租约", "DCS TTL"),
        ];
        check(&names, Lang::Zh, &cases);
        check(&names, Lang::En, &[("the master's manager", "the master's DCS")]);
    }

    #[test]
    fn identifiers_names_and_titles_stay_as_they_are() {
        let named = |index, name| json!({"on": {"node": index}, "name": name});
        let names = names(json!({
            "title": {"en": "Our master fails", "zh": "主节点挂了"},
            "machines": {"names": [named(0, "master"), named(1, "standby 1"), named(2, "备节点甲")]},
            "words": {"master": {"en": "primary", "zh": "主库"}, "standby": {"en": "replica", "zh": "从库"}},
        }));
        let identifiers = r#"master-1, pg-master, master.db, system.master_standby, /standby, "master""#;
        let first = names.name(Lang::En, MachineId::from_index(0));
        let cases = [
            (identifiers, identifiers),
            ("Our master fails: no master.", "Our master fails: no primary."),
            (
                &format!("{first} is the master, and standby 1 is a standby."),
                "master is the primary, and standby 1 is a replica.",
            ),
        ];
        check(&names, Lang::En, &cases);
        check(&names, Lang::Zh, &[("主节点挂了：备节点甲是备节点", "主节点挂了：备节点甲是从库")]);
    }

    #[test]
    fn a_word_may_contain_or_be_another_term() {
        let names = names(json!({"words": {"master": "leader", "leader": "chair", "lease": "leader lease"}}));
        check(
            &names,
            Lang::En,
            &[("The master has a lease from the leader.", "The leader has a leader lease from the chair.")],
        );
    }
}
