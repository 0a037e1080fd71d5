#pragma once

namespace hearsay::metrics {

/// The rules by which a release measured. Stored results keep this, because a metric may have had another
/// meaning. Stores keep the numbers, so a number never changes.
enum class MeasurementMethod {
  first = 1,   ///< the initiator never sent a version again; expectations judged the merged runs
  second = 2,  ///< coverage counted nodes when a version settled; a seed gave programs other runs
  third = 3,   ///< for programs, a later kill took commits back, and writes fell in step with their timers
  fourth = 4,  ///< live latencies held the lag of the machine; a run ended before restarted nodes caught up
  fifth = 5,   ///< a restarted node owed fewer writes, and a write that it logged again was no repair; over
               ///< HTTP, a paused node resumed in another order
  sixth = 6,   ///< with durable = false, earlier writes were not checked; a node with an empty disk owed no
               ///< older write; a key with several values, and a storm beside a dead node, were not checked
  present = 7,
};

}  // namespace hearsay::metrics
