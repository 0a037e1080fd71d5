#pragma once

// HTTP requests and responses, independent of the HTTP library.

#include <string>

namespace hearsay::control {

struct Request {
  std::string method = {};
  std::string path = {};  ///< percent-decoded, without query
  std::string host = {};  ///< this and the next two are headers; empty: not sent
  std::string origin = {};
  std::string authorization = {};
  std::string body = {};
};

struct Response {
  int status = 200;
  std::string body;        ///< one line of JSON, unless `type` differs; also set for HEAD, for its length
  std::string allow = {};  ///< for status 405: the methods that are allowed
  const char* type = "application/json";
};

}  // namespace hearsay::control
