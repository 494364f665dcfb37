/// Admission control: limits how many sessions of a node compute at once, so that an overloaded
/// node keeps its throughput and Raft's threads keep their share of the processors.
///
/// Each session has an [Admission], which takes slots in the two [AdmissionQueue]s of the node's
/// [AdmissionControl]. [SessionThread] tells whether the holder of a slot is in fact waiting.
@NullMarked
package dev.mainstay.sql.session.admission;

import org.jspecify.annotations.NullMarked;
