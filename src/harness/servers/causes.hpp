#pragma once

// What the machines saw that may explain why servers do not work. It comes before any blame on a pattern or a
// log.

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "harness/cluster.hpp"

namespace hearsay::harness {

class FailureCauses {
 public:
  /// Both must outlive this object.
  FailureCauses(const scenario::Server& server, const Cluster& cluster)
      : server_(server), cluster_(cluster) {}

  /// A line of any log.
  void on_output(std::string_view line);

  /// The error of a run that could not be judged, with the causes that may explain it. If nodes
  /// `have_talked`, they probably work without what the machines lack, so that comes last.
  std::string explained(const std::string& error, bool have_talked, bool has_any_packet) const;

  /// If a certificate of a node begins after the run: a date at which it is valid, in seconds since 1970.
  std::optional<std::int64_t> later_date() const;

  /// Each of these is a sentence without its full stop, or empty.
  std::string unsupported() const;
  std::string unshared_file(bool have_talked) const;
  std::string only_localhost() const;
  std::string other_localhost(bool has_any_packet) const;

  /// The names that nodes looked up, and that nobody has.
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
