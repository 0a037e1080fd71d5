// A draft keeps the patterns for members that show a bug of the server.

#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "discovery/drafted_requests.hpp"
#include "runner/load.hpp"
#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using DraftedMembers = WithServers;

TEST_F(DraftedMembers, StayIfTheyShowABug_ButNotIfTheirRunCannotStart) {
  const scenario::ProgramConfig programs = runner::load_text(server(""), "it.toml", {}).programs;
  for (const bool shows_a_bug : {false, true}) {
    const auto why_not = [shows_a_bug](const discovery::DraftedRequests&, std::string_view) {
      discovery::TrialResult trouble = {"it went wrong"};
      if (shows_a_bug) trouble.bug = metrics::FindingKind{"comes-back"};
      return trouble;
    };
    const std::string members =
        discovery::tried_requests(programs, {.udp = {8000}, .talks = true}, 8000, why_not, false).members;
    EXPECT_EQ(scenario::has_members(runner::load_text(server("", members), "draft.toml", {})), shows_a_bug)
        << members;
  }
}

}  // namespace
}  // namespace hearsay::cli
