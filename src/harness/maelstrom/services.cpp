#include "harness/maelstrom/services.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checks/finding_kinds.hpp"
#include "harness/maelstrom/protocol.hpp"

namespace hearsay::harness {
namespace {

constexpr int kNotSupported = 10;
constexpr int kNoSuchKey = 20;
constexpr int kNotAsExpected = 22;
constexpr std::uint64_t kMaxBehind = 31;  // seq-kv keeps the last 32 states.

Json service_error(int code, const std::string& text) {
  return {{"type", "error"}, {"code", code}, {"text", text}};
}

struct Effect {
  Json answer;
  std::optional<Json> stores = {};
};

/// Returns the reply to a "read", "write" or "cas", and the value that it stores. `value` is the key's
/// current value, or null if the key does not exist.
Effect effect_of(const Json& body, const Json* value) {
  const std::string type = type_of(body);
  if (type == "write") return {{{"type", "write_ok"}}, std::make_optional<Json>(body.value("value", Json()))};
  const bool creates = type == "cas" && body.value("create_if_not_exists", Json()) == true;
  if (value == nullptr && !creates) return {service_error(kNoSuchKey, "key does not exist")};
  if (type == "read") return {{{"type", "read_ok"}, {"value", *value}}};
  if (const Json from = body.value("from", Json()); value != nullptr && *value != from)
    return {
        service_error(kNotAsExpected, fmt::format("current value {} is not {}", value->dump(), from.dump()))};
  return {{{"type", "cas_ok"}}, std::make_optional<Json>(body.value("to", Json()))};
}

}  // namespace

Services::Services(std::uint64_t seed, NodeId nodes) : key_(seed, "services"), uses_(nodes) {
  lin_kv_.seen.resize(nodes);
  seq_kv_.seen.resize(nodes);
}

bool Services::is_service(std::string_view name) {
  return name == "seq-kv" || name == "lin-kv" || name == "lww-kv" || name == "lin-tso";
}

Json Services::answer(std::string_view service, NodeId node, const Json& body) {
  const std::string type = type_of(body);
  const RandomBlock drawn = key_.block(static_cast<std::uint32_t>(++requests_), 0, 0, 0);
  Json answer;
  if (service == "lin-tso") {
    answer = type == "ts" ? Json{{"type", "ts_ok"}, {"ts", timestamps_++}}
                          : service_error(kNotSupported, "this service knows ts");
  } else if (type != "read" && type != "write" && type != "cas") {
    answer = service_error(kNotSupported, "this service knows read, write and cas");
  } else {
    const Call call = {service, node, body, body.value("key", Json()).dump(), drawn};
    if (service == "lww-kv")
      answer = last_write_wins(call);
    else
      answer = service == "seq-kv" ? sequential(call, seq_kv_, kMaxBehind) : sequential(call, lin_kv_, 0);
  }
  if (body.contains("msg_id")) answer["in_reply_to"] = body["msg_id"];
  return answer;
}

/// Handles a request to lin-kv or seq-kv. It is first tried on a random state that the node may still see, at
/// most `most_behind` changes old. If it would change that state, it runs on the newest state instead, which
/// the node has then seen.
Json Services::sequential(const Call& call, Sequential& store, std::uint64_t most_behind) {
  std::uint64_t& seen = store.seen[call.node];
  const std::uint64_t oldest = store.changes - std::min(store.changes, most_behind);
  seen = std::max(seen, oldest);
  seen += scaled(store.changes - seen + 1, call.drawn[0]);
  std::deque<Stored>& values = store.values[call.key];
  while (values.size() > 1 && values[1].change <= oldest) values.pop_front();
  const Stored* newest = values.empty() ? nullptr : &values.back();
  const Stored* old = nullptr;
  for (const Stored& each : values)
    if (each.change <= seen) old = &each;

  Effect effect = effect_of(call.body, old == nullptr ? nullptr : &old->value);
  if (!effect.stores || (old != nullptr && old->value == *effect.stores)) {
    note(call, old, newest, effect.answer);
    return std::move(effect.answer);
  }
  if (old != newest) effect = effect_of(call.body, &newest->value);
  note(call, newest, newest, effect.answer);
  seen = ++store.changes;
  if (effect.stores) values.push_back({*std::move(effect.stores), store.changes, call.node});
  return std::move(effect.answer);
}

Json Services::last_write_wins(const Call& call) {
  if (call.drawn[0] % 2 == 0) {
    Replica& from = replicas_[call.drawn[1] % 2];
    Replica& to = replicas_[1 - call.drawn[1] % 2];
    for (const std::string& key : std::exchange(from.unshared, {}))
      if (Stored& own = to.values[key]; own.change < from.values[key].change) own = from.values[key];
  }
  const auto stored_in = [&](const Replica& each) {
    const auto found = each.values.find(call.key);
    return found == each.values.end() ? nullptr : &found->second;
  };
  Replica& replica = replicas_[call.drawn[2] % 2];
  const Stored* own = stored_in(replica);
  const Stored* other = stored_in(replicas_[1 - call.drawn[2] % 2]);
  Effect effect = effect_of(call.body, own == nullptr ? nullptr : &own->value);
  note(call, own, other != nullptr && (own == nullptr || own->change < other->change) ? other : own,
       effect.answer);
  if (effect.stores) {
    replica.values[call.key] = {*std::move(effect.stores), ++replica_changes_, call.node};
    replica.unshared.insert(call.key);
  }
  return std::move(effect.answer);
}

/// Records a request for `suspicion`. The request saw the value `seen`, while `newest` was the newest value
/// of its key. Null stands for no value.
void Services::note(const Call& call, const Stored* seen, const Stored* newest, const Json& answer) {
  constexpr std::size_t kMaxShown = 100;
  Use& use = uses_[call.node][{std::string(call.service), call.key.substr(0, kMaxShown)}];
  const std::string type = type_of(call.body);
  use.was_old = type != "write" && newest != nullptr && (seen == nullptr || seen->value != newest->value);
  if (type == "read") use.read = seen == nullptr ? 0 : seen->change;
  if (type == "cas" && call.body.value("from", Json()) != call.body.value("to", Json()))
    use.was_refused = type_of(answer) == "error";
  if (type != "write") return;
  use.was_refused = false;
  if (overwrite_.empty() && use.read && newest != nullptr && newest->by != call.node &&
      newest->change != *use.read)
    overwrite_ = fmt::format("node {} read {} in {}, and then wrote over a newer value of node {}", call.node,
                             call.key.substr(0, kMaxShown), call.service, newest->by);
}

std::optional<metrics::Finding> Services::suspicion(NodeId node) const {
  if (!overwrite_.empty()) return metrics::Finding{.text = overwrite_, .kind = checks::kLostUpdate};
  for (const auto& [place, use] : uses_[node])
    if (use.was_old)
      return metrics::Finding{
          .text = fmt::format(
              "when it last asked for {}, {} gave it an old value. It may do that in Maelstrom, too",
              place.second, place.first),
          .kind = checks::kTrustsOldValue};
  for (NodeId each = 0; each < uses_.size(); ++each)
    for (const auto& [place, use] : uses_[each])
      if (use.was_refused)
        return metrics::Finding{
            .text = fmt::format("{} refused a \"cas\" of node {} on {}, and that node tried no other",
                                place.first, each, place.second),
            .kind = checks::kCasNotRepeated};
  return {};
}

}  // namespace hearsay::harness
