#pragma once

// The workloads that a scenario may name. Each has one file, and one row in the table of kinds.cpp.

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "base/ids.hpp"

namespace hearsay::workload {

class Workload;
struct Context;

/// The words of a workload in Maelstrom's protocol.
struct Words {
  std::string_view write;   ///< the type of a write; its answer has this type and "_ok"
  std::string_view value;   ///< the key of the value in a write
  std::string_view result;  ///< the key of the result in the answer to a read
  bool topology = false;    ///< nodes are told who their neighbours are
};

struct Kind {
  std::string_view name;
  Words words;
  Version most_versions = kMaxVersions;  ///< that a scenario may publish
  Version usual_versions = 50;           ///< that a scenario of `try` publishes

  /// What a client adds for a version, if nodes hold only a sum. Null: nodes hold the versions themselves.
  std::int64_t (*delta)(Version version) = nullptr;

  std::unique_ptr<Workload> (*make)(const Context& context) = nullptr;
};

const std::vector<Kind>& kinds();

/// The kind must exist.
const Kind& kind_named(std::string_view name);

}  // namespace hearsay::workload
