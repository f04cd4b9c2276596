//! Shows a change to the user's files as a unified diff that applies, and has no secret.
//!
//! Any text that the lab doesn't know may be a secret. So a diff shows only the statements that it changes, and lines that
//! consist of known words and their numbers.

use diffy::{DiffOptions, Hunk, Line, PatchFormatter};
use ha_lab_engine::scenario::products::products;
use ha_lab_typed::secrets::{is_secret_name, mask_secrets};

use crate::File;

/// The words that are harmless, besides the names of the products' settings.
const WORDS: &str = "spec selector template metadata labels containers ports containerPort port replicas minReplicas maxReplicas \
    strategy type Recreate rollingUpdate maxSurge maxUnavailable minAvailable minReadySeconds terminationGracePeriodSeconds \
    tolerations tolerationSeconds readinessProbe livenessProbe startupProbe httpGet tcpSocket initialDelaySeconds timeoutSeconds \
    lifecycle resources matchLabels scaleTargetRef bootstrap dcs postgresql tags command environment etcd redis-server appendonly \
    sentinel timeout connect check option listen defaults state MASTER BACKUP track_script nginx haproxy x 0 true false yes no on off";
/// The words after which a changed line may have a name, a path or an address.
const NAMING_WORDS: &str = "name app kind apiVersion image path key operator effect server upstream location proxy_pass vrrp_script \
    script replicaof slaveof data-dir initial-cluster initial-cluster-state listen-client-urls listen-peer-urls \
    advertise-client-urls initial-advertise-peer-urls";

/// Returns the diff, or `None` if it might show a secret.
pub(crate) fn unified(before: &[File], after: &[File]) -> Option<String> {
    let changed = before.iter().zip(after).filter(|(old, new)| old.text != new.text);
    let diff: String =
        changed.map(|(old, new)| of_file(old, new, 1).or_else(|| of_file(old, new, 0))).collect::<Option<_>>()?;
    (!diff.is_empty()).then_some(diff)
}

fn of_file(old: &File, new: &File, context: usize) -> Option<String> {
    let patch = DiffOptions::new()
        .set_context_len(context)
        .set_original_filename(old.name.clone())
        .set_modified_filename(new.name.clone())
        .create_patch(&old.text, &new.text);
    let lines = || patch.hunks().iter().flat_map(Hunk::lines);
    let is_kept = |old: &str| lines().any(|line| matches!(line, Line::Insert(new) if new.trim_end() == old.trim_end()));
    // A comment is shown only if the change is to move it.
    let is_moved =
        |comment: &str| lines().any(|line| matches!(line, Line::Insert(new) if new.trim() == comment.trim()));
    let has_other_comment = |old: &str| old.find(['#', '!']).is_some_and(|at| !is_moved(&old[at..]));
    let is_safe = |line: &Line<'_, str>| match *line {
        Line::Context(text) => is_known(text, ""),
        Line::Delete(text) => {
            mask_secrets(text).trim() == text.trim()
                && (is_known(text, NAMING_WORDS)
                    || is_one_statement(text) && !is_kept(text) && !has_other_comment(text))
        }
        Line::Insert(_) => true,
    };
    let text = PatchFormatter::new().suppress_blank_empty(false).fmt_patch(&patch).to_string();
    // `patch` ends a file name at its first space, unless a tab follows the name.
    lines().all(is_safe).then(|| if old.name.contains(' ') { text.replacen('\n', "\t\n", 2) } else { text })
}

/// Whether a line has only known words, each with at most a number. One of `naming_words` can have any single word instead.
fn is_known(line: &str, naming_words: &str) -> bool {
    let is_in = |list: &str, word: &str| list.split(' ').any(|known| known.eq_ignore_ascii_case(word));
    let is_number = |word: &str| word.trim_end_matches(['m', 's', '%']).parse::<u32>().is_ok();
    let words = line
        .split(|ch: char| ch.is_whitespace() || "{}[];\"'\\".contains(ch))
        .map(|word| word.trim_matches(['-', ':', ',']));
    let is_key = |word: &str| is_in(WORDS, word) || is_in(naming_words, word) || is_setting(word);
    let is_value = |key: &str, word: &str| is_number(word) || is_in(naming_words, key) && !word.contains(['@', '?']);
    let mut open_key = None;
    words.filter(|word| !word.is_empty()).all(|word| match (open_key.take(), word.split_once('=')) {
        (Some(key), _) if is_value(key, word) => true,
        (_, Some((key, value))) => is_key(key) && (is_value(key, value) || is_in(WORDS, value)),
        _ => is_key(open_key.insert(word)),
    })
}

fn is_setting(word: &str) -> bool {
    let mut tables = products().iter().flat_map(|product| [Some(product), product.in_service()]).flatten();
    !is_secret_name(word) && tables.any(|table| table.settings.iter().any(|setting| setting.name == word))
}

/// Whether a line sets one thing, and is no list of fields, flags, variables or commands.
fn is_one_statement(line: &str) -> bool {
    let code = line
        .split(" #")
        .next()
        .unwrap_or(line)
        .trim()
        .trim_start_matches("- ")
        .trim_end_matches([';', ',', '\\', '&', ' ']);
    let code = code.replace("${", "").replace("{{", "");
    let is_flag =
        |word: &str| word.trim_start_matches(['"', '\'']).starts_with('-') && word.contains(char::is_alphabetic);
    !code.contains(['{', '[', ',', ';', '&', '\\', '@'])
        && (code.matches('=').count() <= 1 || code.starts_with("server "))
        && !code.split_whitespace().skip(1).any(is_flag)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn diff(old: &str, new: &str) -> Option<String> {
        unified(&[File::new("a", old)], &[File::new("a", new)])
    }

    #[test]
    fn a_neighbouring_line_is_shown_only_if_it_is_known() {
        for (line, is_shown) in [
            ("  value: 7731", false),
            ("- --licence=7731", false),
            ("# 7731", false),
            ("  7731", false),
            ("auth_pass 7731", false),
            ("name: x7731", false),
            ("loop_wait: 7731", true),
        ] {
            let [old, new] = [30, 20].map(|ttl| format!("{line}\r\nttl: {ttl}\r\n{line}"));
            let diff = diff(&old, &new).unwrap();
            assert_eq!(diff.contains("7731"), is_shown, "{diff}");
            assert_eq!(diffy::apply(&old, &diffy::Patch::from_str(&diff).unwrap()).unwrap(), new);
        }
    }

    #[test]
    fn a_changed_line_with_other_values_gives_no_diff() {
        for line in [
            "spec: {replicas: 1, env: [{name: A, value: b}]}",
            "etcd --election-timeout 1 --x b",
            "ZOO_SYNC_LIMIT=1 A=b",
            "replicas: 1 # b",
            "proxy_read_timeout 1; proxy_set_header A b;",
        ] {
            assert_eq!(diff(line, &line.replace('1', "2")), None);
        }
        assert_eq!(diff("value: b", "value: b\n---\n"), None);
    }
}
