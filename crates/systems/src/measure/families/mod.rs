//! The list of the families of systems that are measured in a way of their own.

mod multi_writer;

pub(super) use self::later::{audit_members, copy_note, copy_wiped};
pub use self::multi_writer::CopyRecorder;

mod later {
    use ha_lab_sim::{MachineId, SimTime, World};

    use super::CopyRecorder;
    use crate::ha::Ha;
    use crate::ha::note::Note;
    use crate::measure::operations::Operations;
    use crate::measure::{Invariant, audit};

    crate::on_demand! {
        pub(in crate::measure) fn audit_members(world: &World<Ha>) -> Option<Invariant> = audit;
        pub(in crate::measure) fn copy_note(
            recorder: &mut CopyRecorder,
            at: SimTime,
            machine: MachineId,
            note: &Note,
            operations: &mut Operations,
        ) -> bool = CopyRecorder::note;
        pub(in crate::measure) fn copy_wiped(recorder: &mut CopyRecorder, at: SimTime, node: MachineId, operations: &mut Operations) =
            CopyRecorder::wiped;
    }
}

/// Lets a split page measure every system.
pub fn install() {
    later::install();
}
