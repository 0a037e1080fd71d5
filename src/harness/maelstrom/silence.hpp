#pragma once

// Says why a node of an unknown program did not answer a request.

#include <string>
#include <string_view>

#include "base/time.hpp"

namespace hearsay::harness {

/// What was seen of the node. An empty text means that there was no such thing.
struct Symptoms {
  std::string request = {};  ///< its type
  Duration waited = 0;
  std::string ended = {};         ///< how, as in "exited with status 1"
  std::string refusal = {};       ///< the text of the error that it answered
  std::string misdirected = {};   ///< a sentence about an answer to another request, or to a node
  std::string nonsense = {};      ///< the first lines that were no messages, each with its line end
  std::string unfinished = {};    ///< what it wrote after its last line end
  std::string log = {};           ///< the line of its log that may say what went wrong
  int port = 0;                   ///< on which it listens
  bool responds_at_exit = false;  ///< the answer came when its input was closed
};

struct Silence {
  std::string text;  ///< a sentence without a full stop
  bool is_certain;   ///< the node would fail in the same way in real time
};

/// `program` is the subject of the sentence.
Silence explain_silence(std::string_view program, const Symptoms& seen);

}  // namespace hearsay::harness
