#pragma once

// Reads the keys `image` and `container` in [nodes] or in a [[nodes.group]].

#include <optional>
#include <string>
#include <vector>

#include "scenario/fields.hpp"
#include "scenario/programs.hpp"

namespace hearsay::scenario {

/// The parsers for values in [nodes.container]. The `literal_` ones read strings in which placeholders are
/// not expanded.
ValueType<std::vector<std::string>> literal_words(std::string_view example);
ValueType<std::string> literal_text();
ValueType<std::string> path_in_image();
ValueType<std::uint32_t> fixed_address();

/// Whether the table [nodes], or one of its groups, has an `image`.
bool has_images(const Table& nodes);

/// Reads `image` and `container`. Returns nothing if there is no image.
std::optional<Container> read_container(Fields& nodes, std::vector<InputProblem>& problems);

/// Reports errors that involve several nodes, such as duplicate addresses or dependency cycles. `where` is
/// the location of [nodes].
void check_containers(const ProgramConfig& programs, NodeId nodes, const Location& where,
                      std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
