// Raft as in its paper, with a role, a recorded vote, and a leader lease.
const ELECTION_MIN = 1200;
const ELECTION_MAX = 2400;
const LEASE = 1000;

fn on_start() {
    this.term = load("term", 0);
    this.voted_for = load("voted_for", "");
    this.role = if is_master() { "leader" } else { "follower" };
    this.leader_seen = now();
    this.lease_end = 0;
    this.reset_timeout();
}

fn reset_timeout() { this.timeout = now() + random(ELECTION_MIN, ELECTION_MAX); }

fn persist() {
    save("term", this.term);
    save("voted_for", this.voted_for);
}

fn become_follower(term) {
    if this.role == "leader" { this.reset_timeout(); }
    this.term = term;
    this.voted_for = "";
    this.role = "follower";
    this.persist();
    step_down();
}

fn start_election(is_transfer) {
    step_down();
    this.role = "candidate";
    this.term += 1;
    this.voted_for = me;
    this.persist();
    this.reset_timeout();
    broadcast(#{ type: "RequestVote", term: this.term, last: last_entry(), is_transfer: is_transfer });
}

fn on_tick() {
    if this.role == "leader" {
        broadcast(#{ type: "Heartbeat", term: this.term, sent: now() });
    } else if now() >= this.timeout {
        this.start_election(false);
    }
}

fn on_stop() {
    if this.role == "leader" { send(peers[0], #{ type: "TimeoutNow", term: this.term }); }
}

fn has_leader() {
    if this.role == "leader" { now() < this.lease_end } else { now() - this.leader_seen < ELECTION_MIN }
}

fn on_message(from, m) {
    if m.type == "RequestVote" && !m.is_transfer && this.has_leader() { return; }
    if m.term > this.term { this.become_follower(m.term); }
    if m.term < this.term {
        if m.type == "Heartbeat" { send(from, #{ type: "Stale", term: this.term }); }
        return;
    }
    switch m.type {
        "Heartbeat" => {
            this.role = "follower";
            this.leader_seen = now();
            this.reset_timeout();
            follow(from);
            send(from, #{ type: "Ack", term: this.term, sent: m.sent });
        }
        "Ack" => {
            if this.role == "leader" { this.lease_end = max(this.lease_end, m.sent + LEASE); }
        }
        "RequestVote" => {
            let is_free = this.voted_for == "" || this.voted_for == from;
            let is_current = compare(m.last, last_entry()) >= 0;
            if is_free && is_current {
                this.voted_for = from;
                this.persist();
                this.reset_timeout();
            }
            send(from, #{ type: "Vote", term: this.term, granted: is_free && is_current });
        }
        "Vote" => {
            if m.granted && this.role == "candidate" {
                this.role = "leader";
                promote(this.term);
            }
        }
        "TimeoutNow" => { this.start_election(true); }
    }
}

fn may_serve() { now() < this.lease_end }

fn may_acknowledge(copies) { copies >= 2 }
