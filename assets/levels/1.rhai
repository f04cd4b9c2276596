fn on_stop() {
    if is_master() { send(peers[0], "take over"); }
}

fn on_message(sender, message) {
    if message == "take over" {
        promote();
        broadcast("follow me");
    } else if message == "follow me" {
        follow(sender);
    }
}
