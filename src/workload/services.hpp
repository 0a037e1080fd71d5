#pragma once

#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

namespace hearsay::workload {

/// The key/value services that programs may use: "seq-kv", "lin-kv" and "lww-kv" are one store that answers
/// each request at once.
class Services {
 public:
  static bool is_service(std::string_view name);

  /// Returns the body of the answer. The request must have a type.
  nlohmann::json answer(const nlohmann::json& body);

  /// Whether it refused a "cas" because the value was another one.
  bool refused() const { return refused_; }

  /// Whether a "write" replaced an existing value. "cas" does not count.
  bool overwrote() const { return overwrote_; }

 private:
  nlohmann::json result_of(const nlohmann::json& body);

  std::map<std::string, nlohmann::json> values_;
  bool overwrote_ = false;
  bool refused_ = false;
};

}  // namespace hearsay::workload
