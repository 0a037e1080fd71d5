#pragma once

#include <stdexcept>
#include <string>

namespace hearsay::host {

/// The program cannot run in virtual time, on this machine or at all, and `what()` says why. It can still run
/// in real time.
class NotVirtual : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// The program computes for seconds without blocking. If it has already run in virtual time, this indicates a
/// hang in the program.
class NeverPauses : public NotVirtual {
 public:
  NeverPauses() : NotVirtual("it computes for seconds without a pause") {}

  /// Describes what the node did, as a phrase that follows its name: "computed for seconds without a pause".
  virtual std::string deed() const { return "computed for seconds without a pause"; }
};

/// The program sends a flood of packets without ever blocking.
class Floods : public NeverPauses {
 public:
  std::string deed() const override {
    return "flooded the network: it sent more than 200,000 packets or 64 MiB without a pause";
  }
};

/// A node uses more memory than the real machine can spare. `what()` is a phrase that follows the node's
/// name, such as "node 3".
class OutOfMemory : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// The caller cancelled the run while a node was still running. Afterwards, the node can only be killed.
class Abandoned : public std::runtime_error {
 public:
  Abandoned() : std::runtime_error("interrupted") {}
};

}  // namespace hearsay::host
