// What the manual of the last release shows still works. tests/support/released/promises.json lists it. An
// entry leaves that list only if users gain by that, and the changelog then has the upgrade step.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <iterator>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "cli/exit_code.hpp"
#include "runner/load.hpp"
#include "scenario/reader.hpp"
#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::IsSupersetOf;
using ::testing::Not;
using Json = nlohmann::json;

constexpr const char* kReleased = HEARSAY_SOURCE_DIR "/tests/support/released/";

Json promised(const std::string& what) {
  return Json::parse(text_of(std::string(kReleased) + "promises.json")).at(what);
}

std::vector<std::string> words_in(const Json& text) {
  std::istringstream stream(text.get<std::string>());
  return {std::istream_iterator<std::string>(stream), {}};
}

/// The keys of a JSON text, at any depth: "faults.name" is `name` in an element of `faults`.
std::set<std::string> key_paths(const std::string& text) {
  std::set<std::string> paths;
  std::vector<std::pair<std::string, Json>> open;
  std::istringstream stream(text);
  for (Json value; (stream >> std::ws).good() && stream >> value;)
    open.emplace_back("", value);  // a trace has many
  while (!open.empty()) {
    const auto [path, value] = std::move(open.back());
    open.pop_back();
    if (!value.is_structured()) continue;
    for (const auto& item : value.items()) {
      const std::string inner = value.is_array() ? path : path + (path.empty() ? "" : ".") + item.key();
      paths.insert(inner);
      open.emplace_back(inner, item.value());
    }
  }
  return paths;
}

// The error names the first word that the command does not know.
TEST(Promises, CommandsAndOptions) {
  const Json commands = promised("options");
  for (const auto& command : commands.items()) {
    std::vector<std::string> words = words_in(command.key());
    for (const std::string& option : words_in(command.value())) words.push_back(option + "=1");
    words.emplace_back("--never-released");
    EXPECT_THAT(hearsay(words).err, HasSubstr(command.key() + ": there is no option \"--never-released\""));
  }
}

TEST(Promises, ExitCodes) {
  const std::vector<int> codes = {kPass, kFailed, kInconclusive, kBadUsage, kCannotRun, kBug, kInterrupted};
  EXPECT_THAT(codes, ::testing::ElementsAre(0, 1, 2, 64, 69, 70, 130));
}

// Each entry is the beginning of a scenario, with the keys that may follow. Their values do not matter here.
TEST(Promises, ScenarioKeys) {
  const Json tables = promised("keys");
  for (const auto& table : tables.items()) {
    const auto problems = [&](const std::string& key) -> std::string {
      try {
        scenario::read_text(table.key() + "\n" + key + " = 1\n", "it.toml", runner::known());
      } catch (const InputError& error) {
        return error.what();
      }
      return "";
    };
    EXPECT_THAT(problems("never_released"), HasSubstr("unknown key \"never_released\"")) << table.key();
    for (const std::string& key : words_in(table.value()))
      EXPECT_THAT(problems(key), Not(HasSubstr("unknown key"))) << table.key() << ": " << key;
  }
}

TEST(Promises, JsonKeys) {
  const Folder directory;
  for (const char* name : {"wiped.toml", "short.toml", "program.toml", "wiped-2.json", "store-4.db"})
    directory.write(name, text_of(std::string(kReleased) + name));
  const Json outputs = promised("json");
  for (const auto& output : outputs.items()) {
    std::vector<std::string> words = words_in(output.key());
    if (words[1] == "program.toml")
      words.insert(words.end(),
                   {"--set", "nodes.command=python3 " HEARSAY_SOURCE_DIR "/examples/flawed.py selfish"});
    const Ended ended = hearsay(words, {.directory = directory.path(".")});
    EXPECT_THAT(key_paths(ended.out), IsSupersetOf(words_in(output.value()))) << output.key() << ended.err;
  }
}

TEST(Promises, CsvColumns) {
  const Json outputs = promised("csv");
  for (const auto& output : outputs.items())
    EXPECT_THAT(hearsay(words_in(output.key()), {.directory = kReleased}).out,
                ::testing::StartsWith(output.value().get<std::string>()));
}

// Each entry has a port (the control port, or that of node 0), a request, and the keys of the answer.
TEST(Promises, Routes) {
  const std::uint16_t port = testing::free_ports(7);
  Process up({"up", "--start-port", std::to_string(port + 1), "--interval", "10h", "--control",
              fmt::format("127.0.0.1:{}", port), "--control-token", "secret"});
  up.wait_for("Starting server 5");
  for (const Json& route : promised("routes")) {
    const std::vector<std::string> words = words_in(route["request"]);
    testing::Connection connection(static_cast<std::uint16_t>(words[0] == "node" ? port + 1 : port));
    connection.send(
        testing::request(words[1], words[2], route.value("body", ""), "Authorization: Bearer secret\r\n"));
    const testing::Response response = connection.receive(!route.contains("keys"));
    EXPECT_EQ(response.status, route["status"]) << route["request"];
    if (!route.contains("keys")) continue;
    EXPECT_THAT(key_paths(response.body), IsSupersetOf(words_in(route["keys"]))) << route["request"];
  }
}

}  // namespace
}  // namespace hearsay::cli
