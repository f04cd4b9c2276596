const QUIET = 1000;
const LEASE = 900;

fn on_start() {
    this.epoch = 0;
    this.lease = 0;
    this.heard = now();
    this.wait();
}

fn wait() { this.deadline = now() + random(1500, 3000); }

fn enter(epoch) {
    this.epoch = epoch;
    step_down();
}

fn campaign() {
    this.enter(this.epoch + 1);
    this.wait();
    broadcast(#{ kind: "ask", epoch: this.epoch });
}

fn on_tick() {
    if is_master() {
        this.heard = now();
        this.wait();
        broadcast(#{ kind: "beat", epoch: this.epoch, sent: now() });
    } else if now() > this.deadline {
        this.campaign();
    }
}

fn on_stop() {
    if is_master() {
        broadcast(#{ kind: "bye", epoch: this.epoch, next: peers[0] });
    }
}

fn on_message(sender, m) {
    if m.kind == "ask" && now() - this.heard < QUIET { return; }
    if m.epoch < this.epoch {
        send(sender, #{ kind: "too old", epoch: this.epoch });
        return;
    }
    let is_new = m.epoch > this.epoch;
    if is_new { this.enter(m.epoch); }

    if m.kind == "beat" {
        this.heard = now();
        this.wait();
        follow(sender);
        send(sender, #{ kind: "ok", epoch: this.epoch, sent: m.sent });
    } else if m.kind == "ok" {
        this.lease = max(this.lease, m.sent + LEASE);
    } else if m.kind == "ask" && is_new {
        this.wait();
        send(sender, #{ kind: "vote", epoch: this.epoch });
    } else if m.kind == "vote" {
        promote(this.epoch);
    } else if m.kind == "bye" {
        this.heard = now() - QUIET;
        if m.next == me { this.campaign(); }
    }
}

fn may_serve() { now() < this.lease }
