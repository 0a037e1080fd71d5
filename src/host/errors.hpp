#pragma once

#include <stdexcept>
#include <string>

namespace hearsay::host {

/// The program cannot run in virtual time, on this machine or at all; what() says why. It can still run in
/// real time.
class NotVirtual : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// The program computes for seconds without a pause. In a program that had virtual time before, that is a
/// bug.
class NeverPauses : public NotVirtual {
 public:
  NeverPauses() : NotVirtual("it computes for seconds without a pause") {}

  /// What the node did: "computed for seconds without a pause".
  virtual std::string deed() const { return "computed for seconds without a pause"; }
};

/// The same for a program that sends datagrams.
class Floods : public NeverPauses {
 public:
  std::string deed() const override {
    return "flooded the network: it sent more than 200,000 packets or 64 MiB without a pause";
  }
};

/// A node has more memory than the machine can spare. what() follows the words "node 3".
class OutOfMemory : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// The caller asked to stop while a node was still working. The node can only be killed.
class Abandoned : public std::runtime_error {
 public:
  Abandoned() : std::runtime_error("interrupted") {}
};

}  // namespace hearsay::host
