#include "workload/services.hpp"

#include "workload/maelstrom.hpp"

namespace hearsay::workload {
namespace {

constexpr int kNotSupported = 10;
constexpr int kNoSuchKey = 20;
constexpr int kNotAsExpected = 22;

Json error(int code, const char* text) { return {{"type", "error"}, {"code", code}, {"text", text}}; }

}  // namespace

bool Services::is_service(std::string_view name) {
  return name == "seq-kv" || name == "lin-kv" || name == "lww-kv";
}

Json Services::answer(const Json& body) {
  Json answer = result_of(body);
  if (body.contains("msg_id")) answer["in_reply_to"] = body["msg_id"];
  return answer;
}

Json Services::result_of(const Json& body) {
  const std::string type = body["type"];
  const std::string key = body.value("key", Json()).dump();
  const auto found = values_.find(key);
  if (type == "read") {
    if (found == values_.end()) return error(kNoSuchKey, "key does not exist");
    return {{"type", "read_ok"}, {"value", found->second}};
  }
  if (type == "write") {
    overwrote_ |= found != values_.end();
    values_[key] = body.value("value", Json());
    return {{"type", "write_ok"}};
  }
  if (type != "cas") return error(kNotSupported, "this service knows read, write and cas");
  const bool creates = body.value("create_if_not_exists", Json()) == true;
  if (found == values_.end() && !creates) return error(kNoSuchKey, "key does not exist");
  if (found != values_.end() && found->second != body.value("from", Json())) {
    refused_ = true;
    return error(kNotAsExpected, "the value is not what was expected");
  }
  values_[key] = body.value("to", Json());
  return {{"type", "cas_ok"}};
}

}  // namespace hearsay::workload
