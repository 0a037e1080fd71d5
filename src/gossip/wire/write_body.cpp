#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string_view>
#include <vector>

#include "gossip/wire/body.hpp"

namespace hearsay::wire {
namespace {

using ContentsOf = std::function<VersionContents(VersionIndex)>;

/// Returns the versions in ascending order, with consecutive ones joined into one item. `told` means that the
/// message delivers the versions, and does not only list them. Then a version that writes keys gets an item
/// of its own, since its keys and values must be sent.
std::vector<VersionContents> rows_of(const Versions& versions, bool told, const ContentsOf& contents_of) {
  std::vector<VersionContents> rows;
  rows.reserve(versions.ranges().size());
  for (const Versions::Range& range : versions.ranges()) {
    for (VersionIndex index = range.begin; index < range.end; index += rows.back().in_a_row) {
      const VersionContents first = contents_of(index);
      rows.push_back(
          told ? VersionContents{first.version, first.write, 1}
               : VersionContents{first.version, nullptr, std::min(first.in_a_row, range.end - index)});
    }
  }
  std::ranges::sort(rows, {}, &VersionContents::version);
  std::size_t last = 0;
  for (std::size_t i = 1; i < rows.size(); ++i) {
    const bool follows = rows[i].version - rows[last].in_a_row == rows[last].version;
    if (follows && rows[last].write == nullptr && rows[i].write == nullptr)
      rows[last].in_a_row += rows[i].in_a_row;
    else
      rows[++last] = rows[i];
  }
  if (!rows.empty()) rows.resize(last + 1);
  return rows;
}

std::string object_of(const VersionContents& told) {
  std::string entries;
  for (const auto& [key, value] : told.write->entries)
    entries += fmt::format("{}{}:{}", entries.empty() ? "" : ",", nlohmann::json(key).dump(),
                           value ? nlohmann::json(*value).dump() : "null");
  const Stamp& stamp = told.write->stamp;
  return fmt::format(R"({{"version":{},"time":{},"count":{},"entries":{{{}}}}})", told.version, stamp.time,
                     stamp.count, entries);
}

/// Appends `rows` to the JSON object in `body`, as a list under `key`. Three or more consecutive versions are
/// written as a range.
void write(std::string& body, std::string_view key, const std::vector<VersionContents>& rows) {
  if (rows.empty()) return;
  body += body.size() > 1 ? ",\"" : "\"";
  body += key;
  body += "\":[";
  for (const VersionContents& row : rows) {
    const Version last = row.version + (row.in_a_row - 1);
    if (row.write != nullptr)
      body += object_of(row);
    else if (row.in_a_row == 1)
      body += std::to_string(row.version);
    else if (row.in_a_row == 2)
      body += std::to_string(row.version) + ',' + std::to_string(last);
    else
      body += '[' + std::to_string(row.version) + ',' + std::to_string(last) + ']';
    body += ',';
  }
  body.back() = ']';
}

}  // namespace

std::string body_of(const protocol::Payload& payload, const ContentsOf& contents_of) {
  const std::vector<VersionContents> told = rows_of(payload.carries, true, contents_of);
  const bool carries_one = told.size() == 1 && told.front().in_a_row == 1 && told.front().write == nullptr;
  if (carries_one && payload.holds.empty() && payload.wants.empty())
    return std::to_string(told.front().version);
  std::string body = "{";
  write(body, "tells", told);
  write(body, "holds", rows_of(payload.holds, false, contents_of));
  write(body, "wants", rows_of(payload.wants, false, contents_of));
  return body + "}";
}

std::string already_saw(NodeId node, std::uint16_t port, Version version) {
  return fmt::format("Server {} (port {}) already saw {}", node, port, version);
}

void corrupt(std::string& body) {
  for (char& byte : body) byte = static_cast<char>(byte ^ 0x40);
}

}  // namespace hearsay::wire
