#pragma once

// The cells of a comparison, which text and Markdown share.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "report/comparison.hpp"
#include "report/table.hpp"

namespace hearsay::report {

/// A shorter name for a key: "bad wifi" for "fault.bad wifi.probability".
std::string short_key(const std::string& key);

/// "a loss of 42%", "gossip.fanout = 4".
std::string named(const std::string& key, const std::string& value);

/// The number in "30%", "200ms" or "4". Nothing if the value is not a number.
std::optional<double> number_of(const std::string& value);

/// The name of the row's scenario; its file if another file has a scenario of the same name.
std::string scenario_of(const Comparison& comparison, const Row& row);

/// One column a cell.
std::vector<Table::Column> columns(const Comparison& comparison);
std::vector<std::string> cells(const Comparison& comparison, const Row& row);

/// Explains the columns that need it, one sentence per line.
std::string legend(bool intervals = true);

/// What the legend of a comparison or a check adds for servers.
inline constexpr std::string_view kLegendOfServers =
    "For servers, 10 % of detection, merge or false deaths count; messages do not.\n";

/// Whether any row has versions, or members.
bool has_versions(const Comparison& comparison);
bool has_members(const Comparison& comparison);

/// The membership of a row; null: it has none.
const measure::Membership* members_of(const Row& row);

/// How the commit rate of a row differs from that of the reference; null: that is not known.
const verdict::Change* commits_of(const Row& row);

}  // namespace hearsay::report
