//! A wrong program stops its run with a message, and harms nothing else.

use ha_lab_text::stage::script::error;
use ha_lab_text::{Lang, Names};

use super::{play, scenario};

fn assert_errors(cases: &[(&str, &str)]) {
    let wrong = cases.iter().filter_map(|(code, expected)| {
        let is_whole = ["fn ", "def ", "const ", "let top"].iter().any(|start| code.starts_with(start));
        let player =
            play(scenario(&if is_whole { (*code).to_owned() } else { format!("fn on_tick() {{\n{code}\n}}") }, ""), 9);
        let [en, zh] = [Lang::En, Lang::Zh]
            .map(|lang| error(lang, player.world(), &Names::of(player.world().config())).unwrap_or_default());
        let is_stopped = player.violation().is_some_and(|violation| violation.at == player.now());
        (!(en.contains(expected) && zh.contains("出错") && is_stopped)).then(|| format!("{code:.80}: {en}"))
    });
    assert_eq!(wrong.collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn common_mistakes_get_a_hint_at_their_line() {
    assert_errors(&[
        ("def on_tick():\n    pass", "line 1: This is Rhai: write `fn name() { … }`"),
        ("if is_master():\n    promote()", "line 2: This is Rhai: write `{ … }` instead of `:`"),
        ("if is_master() and true { }", "`&&`"),
        ("self.x = True;", "`this`"),
        ("# comment", "`// …`"),
        ("broadcast('beat');", "`\"…\"`"),
        ("broadcast({kind: 1});", "`#{ name: … }`"),
        ("this.x = 1.5;", "Numbers are whole"),
        ("peers.length;", "`len()`"),
        ("this.x = is_master() ? 1 : 2;", "line 2: This is Rhai: write `if a { b } else { c }`"),
        ("me.startsWith(\"A\");", "`starts_with`"),
        (
            "fn same(a, b) { throw \"later\"; }\nfn on_start() { [1, 1].dedup(same); }",
            "line 1: The program has thrown: later",
        ),
        ("[1, 1].dedup(\"same\");", "no function `same`"),
        ("const ALL = [1];\nfn on_tick() { ALL.push(2); }", "constant"),
        ("promote（）;", "line 2: `（` is full-width"),
        ("broadcast(“beat”);", "Type `\"`"),
        ("promote()；", "Type `;`"),
        ("promote()\n\nstep_down();", "line 2: `;` is missing"),
        ("if me == B { }", "the string `\"B\"`"),
        ("if is_master { }", "`is_master()`"),
        (
            "if me == \"B\" { brodcast(1); }",
            "on B in on_tick at line 2: There is no function `brodcast`. Did you mean `broadcast`?",
        ),
        ("send(1);", "`send(to, message)`"),
        ("follow(me);", "not one of this node's peers"),
        ("this.count += 1;", "Set the fields of `this`"),
        ("now() - this.count;", "line 2: There is no field `count`"),
        ("\"beat\".kind;", "Only a map has fields"),
        ("let top = 0;\nfn on_tick() {}", "line 1: Only `fn` and `const`"),
        ("const HALF = peers.len() / 2;", "can't depend on the node"),
        ("fn onTick() {}", "Nothing calls `onTick`"),
        ("fn on_message(message) {}", "`fn on_message(sender, message)`"),
        (
            "fn on_tick() { wait(); }\nfn wait() { this.x = 1; }",
            "line 1: `wait` uses `this`, so call it as `this.wait()`",
        ),
        ("fn may_serve() { 1 }", "true or false"),
        ("fn may_serve() { step_down(); true }", "only answers"),
    ]);
}

#[test]
fn everything_has_a_limit() {
    assert_errors(&[
        ("loop { }", "infinite loop"),
        ("fn on_tick() { spin(); }\nfn spin() {\n while true { }\n}", "line 3: More than 10000 operations"),
        (
            "let m = #{}; for i in 0..200 { m[`key ${i}`] = i; }\nfor i in 0..1000 { let copy = m; }",
            "line 3: More than 10000",
        ),
        ("this.a = []; this.a.pad(400, 1); for i in 0..300 { this.a.sort(); }", "More than 10000"),
        ("let a = []; a.pad(60, #{ k: 1 }); for i in 0..20 { a.contains(#{ k: 0 }); }", "More than 10000"),
        ("for i in 0..300 { [].pad(200, #{ a: 1 }); }", "More than 10000"),
        ("let s = \"\"; s.pad(8000, 'a'); s.replace(\"a\", s);", "keep growing"),
        ("this.a = [];\nthis.a.pad(300, \"some text here\");", "line 3: A value is larger than 8192"),
        (
            "fn spin(x) { for i in 0..900 {} }\nfn on_tick() { let a = []; a.pad(200, 0); a.map(\"spin\"); }",
            "infinite loop",
        ),
        ("on_tick();", "nested more than"),
        ("let s = \"a\"; loop { s += s; }", "keep growing"),
        ("let a = []; a.pad(2000000000, 0);", "keep growing"),
        ("let a = []; loop { a = [a, a]; }", "keep growing"),
        ("let a = 0; for i in 0..20 { a = [a]; } this.a = a;", "nested more than"),
        ("let a = []; a.pad(100, 0); broadcast(a);", "larger than 1024"),
        ("for i in 0..60 { save(`${now()}-${i}`, 0); }", "larger than 8192"),
        ("loop { broadcast(1); }", "in one call"),
        ("fn on_start() { broadcast(1); }\nfn on_message(a, b) { broadcast(1); }", "a second"),
        ("9223372036854775807 + 1;", "overflow"),
        ("promote(-1);", "An epoch"),
        ("eval(\"1\");", "eval"),
        ("sleep(9);", "sleep"),
        (&"(".repeat(5_000), "complexity"),
        (&format!("1{}", "+1".repeat(5_000)), "complexity"),
        (&format!("{}true", "!".repeat(5_000)), "complexity"),
        (&format!("{}on_tick();{}", "if true {".repeat(15), "}".repeat(15)), "nested more than"),
    ]);
}

#[test]
fn valid_programs_run_and_so_does_what_the_hints_advise() {
    let printed = |source: &str| {
        let player = play(scenario(source, ""), 3);
        let node = ha_lab_systems::ha::script::on(player.world(), player.run().layout().data[0]).unwrap();
        assert_eq!(node.error, None, "{source}");
        node.memory.output.last().unwrap().1.to_string()
    };
    for (source, expected) in [
        (
            "const W = 500;\nfn on_start() { let a = []; for p in peers { a.push(W); } a[0] += 100; print(a); }",
            "[600, 500]",
        ),
        ("const L = 900;\nconst T = twice();\nfn twice() { 2 * L }\nfn on_start() { print(T); }", "1800"),
        (
            "const N = 1;\nfn on_start() { let a = N; let N = 5; let p = peers; p.pop(); print([a, N, p.len()]); }",
            "[1, 5, 1]",
        ),
        ("fn same(a, b) { a == b }\nfn on_start() { let a = [1, 1, 2]; a.dedup(same); print(a); }", "[1, 2]"),
        ("fn on_start() { print(parse_int((\"beat \" + 3).split(\" \")[1]) + 1); }", "4"),
        ("fn on_start() { let s = \"a-b\"; s.replace('-', \"+\"); s.replace(\"b\", \"c\"); print(1 + s); }", "1a+c"),
        (
            "fn on_start() { print([me.len(), me.contains(\"A\"), me.starts_with(\"A\"), me.index_of(\"A\"), to_string(1)]); }",
            "[1, true, true, 0, \"1\"]",
        ),
        ("fn on_start() { print(if is_master() { 1 } else { 2 }); }", "1"),
        (
            "fn on_start() { this.a = []; this.b = []; this.a.pad(150, \"a line here\"); this.b.pad(150, 0); print(this.a.len()); }",
            "150",
        ),
    ] {
        assert_eq!(printed(source), expected);
    }
}
