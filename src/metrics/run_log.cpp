#include "metrics/run_log.hpp"

#include <array>
#include <set>

namespace hearsay::metrics {

const char* RunLog::Message::end_in_words() const {
  constexpr std::array kEnds = {"under way", "delivered", "dropped", "failed"};
  return kEnds.at(static_cast<std::size_t>(end));
}

std::vector<const RunLog::Message*> RunLog::connection_events() const {
  std::set<std::uint32_t> exchanges;
  for (const Message& message : messages)
    if (message.connection.ends_exchange()) exchanges.insert(message.connection.number);
  std::vector<const Message*> events;
  for (const Message& message : messages)
    if (message.connection.is_event() && !exchanges.contains(message.connection.number))
      events.push_back(&message);
  return events;
}

}  // namespace hearsay::metrics
