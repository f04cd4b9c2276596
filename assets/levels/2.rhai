const TIMEOUT = 2000;

fn on_start() { this.heard = now(); }

fn on_tick() {
    if is_master() {
        broadcast("beat");
    } else if me == "B" && now() - this.heard > TIMEOUT {
        promote();
    }
}

fn on_stop() {
    if is_master() { send(peers[0], "take over"); }
}

fn on_message(sender, message) {
    if message == "beat" {
        this.heard = now();
        follow(sender);
    } else if message == "take over" {
        promote();
    }
}
