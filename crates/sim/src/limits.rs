//! Every limit of the simulator in one place, so that an hours-long session stays bounded.

/// Maximum machines in one world: 7 members, 8 workers, load balancers, client groups and helpers.
pub const MACHINES: usize = 32;
/// Maximum inputs queued at one machine. Further datagrams are dropped, and segments wait at their senders.
pub const INBOX: usize = 4_096;
/// Maximum segments queued in one direction of a connection. One more resets the connection.
pub const LANE: usize = 4_096;
/// Maximum writes queued for a sync on one disk. Further writes fail.
pub const DISK_QUEUE: usize = 65_536;
/// Steps at one instant that count as a livelock. No correct protocol comes close.
pub(crate) const STEPS_PER_INSTANT: u32 = 1_000_000;
/// First retransmission after a loss on a connection (RFC 6298 lets Linux go down to 200 ms).
pub const RETRANSMIT_FIRST_US: u64 = 200_000;
/// Maximum backoff between two retransmissions.
pub const RETRANSMIT_MAX_US: u64 = 8_000_000;

/// A buffer of the simulator that can overflow. See [`System::overflow`](crate::System::overflow).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Buffer {
    /// A machine's inbox, of [`INBOX`] inputs.
    Inbox,
    /// One direction of a connection, of [`LANE`] segments.
    Connection,
    /// A disk's queue, of [`DISK_QUEUE`] writes.
    Disk,
}
