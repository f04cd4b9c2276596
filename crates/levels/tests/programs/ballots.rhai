// Paxos-style ballots. Each node owns every third number, so there are no ties, and a promise needs no record of a vote.
// Messages are text: a word, a ballot, and further numbers.
const SILENCE = 1000;
const LEASE = 800;

fn rank() { ["A", "B", "C"].index_of(me) }

fn on_start() {
    this.promised = load("promised", 0);
    this.heard = now();
    this.tried = now();
    this.lease = 0;
}

fn promise(ballot) {
    if ballot > this.promised {
        this.promised = ballot;
        save("promised", ballot);
        step_down();
    }
}

fn prepare() {
    this.promise((this.promised / 3 + 1) * 3 + rank());
    this.tried = now();
    let last = last_entry();
    broadcast(`prepare ${this.promised} ${last.epoch} ${last.index}`);
}

fn on_tick() {
    if is_master() {
        this.heard = now();
        broadcast(`lead ${this.promised} ${now()}`);
    } else if now() - max(this.heard, this.tried) > SILENCE + 300 + 500 * rank() + random(0, 600) {
        this.prepare();
    }
}

fn on_stop() {
    if is_master() { broadcast(`resign ${this.promised}`); }
}

fn on_message(sender, text) {
    let words = text.split(" ");
    let ballot = parse_int(words[1]);
    if ballot < this.promised {
        if words[0] == "lead" { send(sender, `nack ${this.promised}`); }
    } else if words[0] == "prepare" {
        if now() - this.heard < SILENCE { return; }
        this.promise(ballot);
        let theirs = #{ epoch: parse_int(words[2]), index: parse_int(words[3]) };
        if compare(theirs, last_entry()) < 0 { return this.prepare(); }
        this.tried = now();
        send(sender, `promise ${ballot}`);
    } else if words[0] == "promise" {
        promote(ballot);
    } else if words[0] == "lead" {
        this.promise(ballot);
        this.heard = now();
        follow(sender);
        send(sender, `accept ${ballot} ${words[2]}`);
    } else if words[0] == "accept" {
        this.lease = max(this.lease, parse_int(words[2]) + LEASE);
    } else if words[0] == "nack" {
        this.promise(ballot);
    } else if words[0] == "resign" {
        this.heard = now() - SILENCE;
        if me == (if sender == "A" { "B" } else { "A" }) { this.prepare(); }
    }
}

fn may_serve() { now() < this.lease }

fn may_acknowledge(copies) { copies > 1 }
