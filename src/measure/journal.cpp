#include "measure/journal.hpp"

#include <set>

namespace hearsay::measure {

std::vector<const Journal::Message*> Journal::connection_events() const {
  std::set<Tick> exchanges;  // when they began
  for (const Message& message : messages)
    if (message.connection.ends_exchange()) exchanges.insert(message.sent - message.connection.age);
  std::vector<const Message*> events;
  for (const Message& message : messages)
    if (message.connection.is_event() && !exchanges.contains(message.sent - message.connection.age))
      events.push_back(&message);
  return events;
}

}  // namespace hearsay::measure
