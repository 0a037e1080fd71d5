#pragma once

// Explains to the user why a node of an unknown program did not reply to a request.

#include <string>
#include <string_view>

#include "base/time.hpp"

namespace hearsay::harness {

/// What was observed about the node. An empty string means that the symptom did not occur.
struct Symptoms {
  std::string request = {};  ///< The type of the unanswered request.
  Duration waited = 0;
  std::string ended = {};            ///< How the program ended, such as "exited with status 1".
  std::string refusal = {};          ///< The text of its error reply.
  std::string misdirected = {};      ///< Describes a reply with a wrong "in_reply_to" or "dest".
  std::string malformed_lines = {};  ///< Its first output lines that were not messages, with their newlines.
  std::string unfinished = {};       ///< Its output after the last newline.
  std::string log = {};              ///< The log line that most likely says what went wrong.
  int port = 0;                      ///< A port on which it listens; 0 if none.
  bool responds_at_exit = false;     ///< Whether the reply came only after its standard input was closed.
};

struct Silence {
  std::string text;  ///< A sentence without a full stop.
  bool is_certain;   ///< Whether the node would fail in the same way in real time.
};

/// Returns the most likely explanation for the symptoms. `program` is used as the subject of the sentence.
Silence explain_silence(std::string_view program, const Symptoms& seen);

}  // namespace hearsay::harness
