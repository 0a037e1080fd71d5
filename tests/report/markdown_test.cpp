#include "report/markdown.hpp"

#include <gmock/gmock.h>

#include "tests/report/formats.hpp"
#include "tests/report/results.hpp"

namespace hearsay::report {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

TEST(Markdown, ShowsVerdictsExpectationsEvidenceAndHowToRepeat) {
  Result result = lossy();
  result.command = "hearsay run scenarios/loss-30.toml --world live --seed 7";
  EXPECT_EQ(as_markdown(Results{.results = {result}}),
            R"(**verdict: fail**. 1 of 3 expectations failed in 1 run; 1 inconclusive.

- ✗ commit\_latency.max \<= 8s does not hold: it is infinite, since a version was lost
- ? commit\_rate \>= 99% is undecided: 19 of 20 versions committed
- ? fault "late" never hit: its window never opened

| verdict | scenario | world | runs | committed | rate | p50 | p99 | messages |
| :--- | :--- | :--- | ---: | ---: | ---: | ---: | ---: | ---: |
| fail | thirty percent loss | live | 1 | 19/20 | 95% | 3.11s | lost | 15030 |

### thirty percent loss: fail

|  |  |  |
| :--- | :--- | :--- |
| ? | commit\_rate \>= 99% | 19 of 20 versions committed |
| ✗ | commit\_latency.max \<= 8s | it is infinite, since a version was lost |
| ✓ | lost \<= 1 | it is 1 |

| fault | kind | matched | hit | observed | interval | expected |  |
| :--- | :--- | ---: | ---: | ---: | :--- | ---: | :--- |
| bad wifi | drop | 15030 | 4500 | 29.94% | 29.21%..30.68% | 30% |  |
| slow | delay | 0 | 0 | - |  | - | off |
| late | kill | 0 | 0 | - |  | - | never started |

- lost version 7: reached 48 of 50 nodes; "bad wifi" dropped 31 messages to nodes that lack it; 1 message to nodes that lack it failed

To reproduce:

```
hearsay run scenarios/loss-30.toml --world live --seed 7
```
)");
}

TEST(Markdown, HostileNamesBreakNothing) {
  Result result = lossy();
  result.scenario.name = "a|b `c`\n# d <img src=x> [e](f) $g$ \\ \x1b[31m";
  result.evaluation.expectations[0].that = "x | y";
  result.evaluation.expectations[0].why = "one\r\ntwo | three";
  result.outcome.faults[0].name = "*|*";
  result.command = "hearsay run '```\n| a |'";
  const std::string text = as_markdown(Results{.results = {result}});
  EXPECT_THAT(
      text, HasSubstr("| a\\|b \\`c\\`\\\\n\\# d \\<img src=x\\> \\[e\\](f) \\$g\\$ \\\\ \\\\u001b\\[31m |"));
  EXPECT_THAT(text, HasSubstr("\n### a\\|b"));
  EXPECT_THAT(text, AllOf(HasSubstr("| x \\| y | one  two \\| three |"), HasSubstr("| \\*\\|\\* | drop |")));
  EXPECT_THAT(text, HasSubstr("\n````\nhearsay run '```\\n| a |'\n````\n"));
  EXPECT_THAT(text, Not(HasSubstr("\x1b")));
}

TEST(Markdown, TellsWhatHasNoResult) {
  MissingResult taken;
  taken.scenario.name = "taken";
  taken.why = "cannot run here: port 8000 is taken";
  MissingResult left_out;
  left_out.scenario.name = "left out";
  EXPECT_THAT(as_markdown(Results{.results = {}, .missing = {taken, left_out}}),
              AllOf(HasSubstr("### taken: no result\n"),
                    HasSubstr("no result: cannot run here: port 8000 is taken\n"),
                    HasSubstr("### left out: not run\n")));
}

TEST(Markdown, AFenceIsLongerThanAnyWithin) {
  EXPECT_EQ(markdown_code("a"), "\n```\na\n```\n");
  EXPECT_THAT(markdown_code("````"), StartsWith("\n`````\n"));
}

}  // namespace
}  // namespace hearsay::report
