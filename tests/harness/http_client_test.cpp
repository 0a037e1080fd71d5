#include "harness/servers/http_client.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace hearsay::harness {
namespace {

TEST(HttpClient, AStatusWithoutABodyEndsTheAnswer_WhateverItsHeadersSay) {
  for (const int status : {200, 204, 304})
    for (const char* const header : {"Content-Length: 4", "Transfer-Encoding: chunked"}) {
      HttpResponse answer(false);
      answer.take(fmt::format("HTTP/1.1 {} Any\r\n{}\r\n\r\n", status, header));
      EXPECT_EQ(answer.is_complete(), status != 200) << status << ' ' << header;
    }
}

}  // namespace
}  // namespace hearsay::harness
