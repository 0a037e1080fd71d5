#pragma once

// Diagnoses why servers do not work, from what their simulated machines observed: unsupported features, wrong
// addresses, unknown host names, invalid certificates and so on. Error messages list these causes first,
// before they suspect a pattern or a log.

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "harness/cluster.hpp"

namespace hearsay::harness {

class FailureCauses {
 public:
  /// Both arguments must outlive this object.
  FailureCauses(const scenario::Server& server, const Cluster& cluster)
      : server_(server), cluster_(cluster) {}

  /// Scans a log line of any node for certificate errors.
  void on_output(std::string_view line);

  /// Returns `error`, the reason why a run cannot be evaluated, preceded by its likely causes. `have_talked`:
  /// every node has been sent a packet. The nodes then probably work without the features that the host does
  /// not support, so those are mentioned last.
  std::string explained(const std::string& error, bool have_talked, bool has_any_packet) const;

  /// If a node's certificate becomes valid only after the run ends, returns a date at which it is valid, in
  /// seconds since 1970.
  std::optional<std::int64_t> later_date() const;

  /// Each of the next four functions tests for one cause. It returns a sentence without a full stop, or an
  /// empty string if the cause does not apply.
  std::string unsupported() const;
  std::string unshared_file(bool have_talked) const;
  std::string only_localhost() const;
  std::string other_localhost(bool has_any_packet) const;

  /// Returns the host names that nodes looked up, but that did not resolve.
  std::set<std::string> unknown_names() const;

 private:
  std::string missing_name() const;
  std::string no_private_address(const std::string& error) const;
  std::string busy_mount(const std::string& error) const;
  std::string address_of_host() const;
  std::string foreign_address() const;
  std::string refused_connection() const;
  std::string wrong_date(const std::string& error) const;

  const scenario::Server& server_;
  const Cluster& cluster_;
  bool suspects_certificate_ = false;
};

}  // namespace hearsay::harness
