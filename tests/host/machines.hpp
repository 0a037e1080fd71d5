#pragma once

// Machines on a network whose links take 1 ms.

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "host/guard.hpp"
#include "host/net/stack.hpp"
#include "host/node.hpp"
#include "host/temp_directory.hpp"
#include "tests/host/written.hpp"

namespace hearsay::host {

class Machines {
 public:
  explicit Machines(std::size_t count, bool loops_out = false);

  net::Stack& operator[](std::size_t machine) { return *stacks_[machine]; }
  Tick now() const { return now_; }

  /// Starts a program on a machine.
  Node& start(std::size_t machine, const std::string& command, std::uint64_t seed = 1);

  /// Lets time pass until `end`. Without an end: until nothing is left to do.
  void run(Tick end = kNever);

  /// Sees each packet that leaves, and says whether it arrives.
  std::function<bool(net::Packet&)> passes = [](net::Packet&) { return true; };

  /// What all programs wrote, and how they ended.
  std::vector<Line> lines;
  std::string text() const;

 private:
  void work();

  TempDirectory directory_;
  net::Directory address_book_;
  net::NameServer name_server_{address_book_};
  std::vector<std::unique_ptr<net::Stack>> stacks_;
  std::vector<std::unique_ptr<Node>> nodes_;
  std::deque<std::pair<Tick, net::Packet>> under_way_;
  Tick now_ = 0;
};

}  // namespace hearsay::host
