// A pre-vote, and voters that never refuse because of a lease. Instead, a new master waits until the old one's lease has run out.
// It counts ticks where it can, and keeps its durable state in one map.
const LEASE_MS = 700;

fn on_start() {
    this.disk = load("state", #{ epoch: 0, vote: "" });
    this.idle = 0;
    this.limit = random(12, 24);
    this.phase = "idle";
    this.acks = #{};
    this.serve_from = 0;
}

fn store(epoch, vote) {
    this.disk = #{ epoch: epoch, vote: vote };
    save("state", this.disk);
}

fn message(kind) { #{ kind: kind, epoch: this.disk.epoch, log: last_entry(), at: now() } }

fn run_for_master() {
    step_down();
    this.store(this.disk.epoch + 1, me);
    this.phase = "elect";
    broadcast(this.message("elect"));
}

fn on_tick() {
    this.idle += 1;
    if is_master() {
        this.idle = 0;
        broadcast(this.message("ping"));
    } else if this.idle > this.limit {
        this.idle = 10;
        this.limit = random(16, 28);
        this.phase = "poll";
        broadcast(this.message("poll"));
    }
}

fn on_stop() {
    if is_master() { send(peers[1], this.message("take over")); }
}

fn on_message(peer, m) {
    if m.epoch > this.disk.epoch {
        this.store(m.epoch, "");
        this.phase = "idle";
        step_down();
    }
    if m.epoch < this.disk.epoch {
        if m.kind != "behind" { send(peer, this.message("behind")); }
        return;
    }
    let is_behind = compare(m.log, last_entry()) < 0;
    if m.kind == "ping" {
        this.idle = 0;
        this.phase = "idle";
        follow(peer);
        send(peer, #{ kind: "pong", epoch: m.epoch, log: m.log, at: m.at });
    } else if m.kind == "pong" {
        this.acks[peer] = m.at;
    } else if m.kind == "poll" && this.idle >= 10 && !is_behind {
        send(peer, this.message("go ahead"));
    } else if m.kind == "take over" || (m.kind == "go ahead" && this.phase == "poll") {
        this.run_for_master();
    } else if m.kind == "elect" && this.disk.vote == "" && !is_behind {
        this.store(m.epoch, peer);
        this.idle = 0;
        send(peer, this.message("vote"));
    } else if m.kind == "vote" && this.phase == "elect" {
        this.phase = "idle";
        this.acks = #{};
        this.serve_from = now() + LEASE_MS;
        promote(this.disk.epoch);
    }
}

fn is_fresh(at) { now() - at < LEASE_MS }

fn may_serve() { now() >= this.serve_from && this.acks.values().some(is_fresh) }

fn may_acknowledge(copies) { 2 * copies > peers.len() + 1 }
