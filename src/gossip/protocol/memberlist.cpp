// A model of how Serf spreads user events over hashicorp/memberlist. A version stands for a user event. Names
// such as `pushPull` in the comments refer to the Go sources of these two projects.

#include <algorithm>
#include <utility>
#include <vector>

#include "gossip/protocol/contacts.hpp"
#include "gossip/protocol/membership_view.hpp"
#include "gossip/protocol/send_queue.hpp"

namespace hearsay::protocol {
namespace {

// The overhead in a UDP packet, in bytes: everything except the names and payloads of events.
constexpr std::uint64_t kPacketHeader = 2;
constexpr std::uint64_t kEventFrame = 35;  // Serf's encoding of one event, and its framing in the packet.
constexpr std::uint64_t kPingBytes = 65;   // Approximate, since it depends on the names of the nodes.
constexpr std::uint64_t kAckBytes = 150;   // Approximate. Serf adds the node's network coordinate.

constexpr Duration kReconnectInterval = 30 * kSecond;

// The initial TCP retransmission timeouts of Linux. Each doubles after every retransmission.
constexpr Duration kHandshakeRetry = kSecond;
constexpr Duration kDataRetry = 200 * kMillisecond;

class Memberlist final : public Protocol {
 public:
  explicit Memberlist(const scenario::GossipConfig& gossip)
      : rounds_(rounds_of(gossip)),
        pings_(gossip.is("carrier", "pings")),
        retransmit_(static_cast<std::uint32_t>(gossip.get<std::uint64_t>("retransmit"))),
        event_bytes_(gossip.get<std::uint64_t>("size") + kEventFrame),
        packet_(gossip.get<std::uint64_t>("packet")),
        buffer_(gossip.get<std::uint64_t>("buffer")),
        exchange_(gossip.get<Duration>("exchange")),
        timeout_(gossip.get<Duration>("timeout")),
        probe_(gossip.get<Duration>("probe")),
        view_(gossip) {
    one_way = true;
    repairs = exchange_ != 0;
  }

  /// A restarted node has an empty send queue. It rejoins by exchanging its state with a peer immediately.
  void started(Node& me) override {
    members_.resize(me.nodes());
    Member& member = members_[me.id()];
    const bool joins = member.timers != 0;
    member = {.timers = member.timers};
    me.held().for_each([&](VersionIndex version) { witness(me, times_[version]); });
    set(me, Timer::reconnect, 1 + static_cast<Duration>(me.random(kReconnectInterval)));
    if (exchange_ != 0) set(me, Timer::exchange, me.until_round(exchange_interval(me), rounds_.aligned));
    if (pings_) set(me, Timer::gossip, me.until_round(rounds_.interval, rounds_.aligned));
    if (joins) connect(me, view_.pick(me, 1, MembershipView::State::alive));
  }

  /// The first node that learns a version gives it a Lamport time.
  void learned(Node& me, VersionIndex version) override {
    Member& member = members_[me.id()];
    if (version >= times_.size()) times_.resize(version + 1);
    if (times_[version] == 0) times_[version] = member.clock;
    witness(me, times_[version]);
    if (member.merged_at == me.now() && member.merged.has(version)) return;
    if (space(0) == 0 || me.nodes() == 1) return;
    member.queue.add(version);
    if (pings_) return;
    if (!std::exchange(member.gossips, true))
      set(me, Timer::gossip, me.until_round(rounds_.interval, rounds_.aligned));
    if (!std::exchange(member.probes, true)) set(me, Timer::probe, me.until_round(probe_, rounds_.aligned));
  }

  void timer(Node& me, VersionIndex, Round round) override {
    switch (static_cast<Timer>(round % kKinds)) {
      case Timer::gossip:
        return gossip(me);
      case Timer::probe:
        return probe(me);
      case Timer::exchange:
        set(me, Timer::exchange, exchange_interval(me));
        return connect(me, view_.pick(me, 1, MembershipView::State::alive));
      case Timer::reconnect:
        set(me, Timer::reconnect, kReconnectInterval);
        return connect(me, view_.pick_dead(me));
      case Timer::segment:
        return send_again(me, round);
    }
  }

  Payload on_message(Node& me, NodeId from, const Payload& said) override {
    if (from == kInitiator) return rounds_.compare(me, said);
    if (said.transport == Transport::tcp) {
      on_segment(me, from, said);
      return {};
    }
    refuse_old(me, said.carries);
    if (said.tag == kPing) send_packet(me, from, kAckBytes);
    return {};
  }

 private:
  /// The types of timer. Each timer of a node has a unique `Round` as its id, and `round % kKinds` is its
  /// type.
  enum class Timer : Round { gossip, probe, exchange, reconnect, segment };
  static constexpr Round kKinds = 5;
  static constexpr std::uint32_t kPing = 1;  // The `Payload::tag` of a packet that asks for an ack.

  /// A state exchange (`pushPull`) is modelled as four TCP segments, which the two nodes send in turn. The
  /// sender retransmits each segment until it has arrived, or the exchange times out.
  enum class Step { syn, syn_ack, push, pull };
  struct Segment {
    Step step;
    NodeId to;
    Tick until;
    Payload payload = {};     // Its `tag` identifies the segment: it is the id of the segment's first timer.
    std::uint64_t clock = 0;  // The sender's Lamport clock.
    Duration retry = 0;
    Round timer = 0;
  };

  struct Member {
    Round timers = 0;         // How many timers the node has set.
    std::uint64_t clock = 1;  // The Lamport time of the node's next event.
    SendQueue queue = {};
    // Whether the gossip timer and the probe timer are set. They only run while the queue has versions.
    bool gossips = false;
    bool probes = false;
    // The segments that the node has sent, and that have not arrived yet.
    std::vector<Segment> segments = {};
    // The versions that came with a state exchange at `merged_at`. Serf does not gossip those.
    Versions merged = {};
    Tick merged_at = kNever;
  };

  Round set(Node& me, Timer kind, Duration delay) {
    const Round round = ++members_[me.id()].timers * kKinds + static_cast<Round>(kind);
    me.after(delay, kNoVersion, round);
    return round;
  }

  // ---- Serf's event buffer. A node refuses events that are more than `buffer_` Lamport times old.

  void witness(const Node& me, std::uint64_t time) {
    std::uint64_t& clock = members_[me.id()].clock;
    clock = std::max(clock, time + 1);
  }

  bool is_old(const Node& me, VersionIndex version) const {
    const bool has_time = version < times_.size() && times_[version] != 0;
    return has_time && times_[version] + buffer_ < members_[me.id()].clock;
  }

  void refuse_old(Node& me, const Versions& carried) const {
    carried.for_each([&](VersionIndex version) {
      if (is_old(me, version)) me.refuse(version);
    });
  }

  // ---- UDP packets.

  /// How many versions fit into a packet beside a message of `used` bytes. The others wait for the next
  /// packet.
  std::uint64_t space(std::uint64_t used) const {
    return (packet_ - std::min(packet_, kPacketHeader + used)) / event_bytes_;
  }

  /// Sends a packet with as many queued versions as fit. In all, a node sends each version `retransmit_` *
  /// ceil(log10(nodes + 1)) times. Dead nodes count in `nodes`, as they do in Serf.
  void send_packet(Node& me, NodeId to, std::uint64_t used, std::uint32_t tag = 0) {
    Versions news = members_[me.id()].queue.pack(space(used), retransmit_ * digits_of(me.nodes()));
    if (!news.empty() || tag == kPing)
      me.send(to, {.carries = std::move(news), .transport = Transport::udp, .tag = tag});
  }

  void gossip(Node& me) {
    for (const NodeId peer : view_.pick(me, rounds_.fanout, MembershipView::State::dead))
      send_packet(me, peer, pings_ ? kPingBytes : 0, pings_ ? kPing : 0);
    Member& member = members_[me.id()];
    member.gossips = pings_ || !member.queue.empty();
    if (member.gossips) set(me, Timer::gossip, rounds_.interval);
  }

  /// Models the failure detector's traffic. In each probe interval, a node sends one ping, and on average one
  /// ack. Versions piggyback on both.
  void probe(Node& me) {
    std::uint64_t used = kPingBytes;
    for (const NodeId peer : view_.pick(me, 2, MembershipView::State::suspect))
      send_packet(me, peer, std::exchange(used, kAckBytes));
    Member& member = members_[me.id()];
    member.probes = !member.queue.empty();
    if (member.probes) set(me, Timer::probe, probe_);
  }

  // ---- The state exchange over TCP: periodically, after a restart, and to reconnect to a dead peer.

  /// The interval between state exchanges, scaled with the cluster size as in `pushPullScale`.
  Duration exchange_interval(const Node& me) const { return scaled_exchange(exchange_, me.nodes()); }

  /// Starts a state exchange with the first of `peers`. `exchange = "0s"` turns off every exchange, including
  /// those for joining and reconnecting.
  void connect(Node& me, const std::vector<NodeId>& peers) {
    if (exchange_ != 0 && !peers.empty()) send_segment(me, {Step::syn, peers.front(), me.now() + timeout_});
  }

  /// Sends one segment of a state exchange, and sets its retransmission timer. Serf sends its whole event
  /// buffer. This model sends only the versions that the peer does not hold, which has the same effect. The
  /// state is always one segment, whatever its size.
  void send_segment(Node& me, Segment segment, const Versions& held_by_peer = {}) {
    Member& member = members_[me.id()];
    const bool has_state = segment.step >= Step::push;
    if (segment.step == Step::syn_ack || segment.step == Step::push) segment.payload.holds = me.held();
    if (has_state)
      (me.held() - held_by_peer).for_each([&](VersionIndex version) {
        if (!is_old(me, version)) segment.payload.carries.add(version);
      });
    segment.clock = member.clock;
    segment.retry = has_state ? kDataRetry : kHandshakeRetry;
    segment.payload.transport = Transport::tcp;
    segment.payload.tag = segment.timer = set(me, Timer::segment, segment.retry);
    me.send(segment.to, segment.payload);
    member.segments.push_back(std::move(segment));
  }

  void send_again(Node& me, Round timer) {
    std::vector<Segment>& segments = members_[me.id()].segments;
    std::erase_if(segments, [&](const Segment& each) { return each.until < me.now(); });
    const auto segment = std::ranges::find(segments, timer, &Segment::timer);
    if (segment == segments.end()) return;
    segment->retry *= 2;
    segment->timer = set(me, Timer::segment, segment->retry);
    me.send(segment->to, segment->payload);
  }

  /// Handles a segment, and removes it from the sender's list of unacknowledged segments. That stands in for
  /// the TCP acknowledgement, whose loss need not be modelled: it would only cause a harmless duplicate.
  void on_segment(Node& me, NodeId from, const Payload& payload) {
    std::vector<Segment>& segments = members_[from].segments;
    const auto found =
        std::ranges::find(segments, payload.tag, [](const Segment& each) { return each.payload.tag; });
    if (found == segments.end() || found->until < me.now())
      return payload.carries.for_each([&](VersionIndex version) { me.refuse(version); });
    const Segment segment = std::move(*found);
    segments.erase(found);
    if (segment.step == Step::syn) return send_segment(me, {Step::syn_ack, from, segment.until});
    if (segment.step == Step::syn_ack)  // The connection is established, so the timeout restarts.
      return send_segment(me, {Step::push, from, me.now() + timeout_}, payload.holds);
    if (segment.step == Step::push) send_segment(me, {Step::pull, from, segment.until}, payload.holds);
    merge(me, payload.carries, segment.clock);
    view_.met(me, from);
  }

  /// Merges a peer's state, like `MergeRemoteState`. The peer's Lamport clock is applied first, so it can
  /// make some of the received versions too old to accept.
  void merge(Node& me, const Versions& carried, std::uint64_t clock) {
    witness(me, clock - 1);
    refuse_old(me, carried);
    Member& member = members_[me.id()];
    member.merged = std::exchange(member.merged_at, me.now()) == me.now() ? member.merged | carried : carried;
  }

  ContactPolicy rounds_;
  bool pings_;
  std::uint32_t retransmit_;
  std::uint64_t event_bytes_;
  std::uint64_t packet_;
  std::uint64_t buffer_;
  Duration exchange_;
  Duration timeout_;
  Duration probe_;
  MembershipView view_;
  std::vector<Member> members_;
  std::vector<std::uint64_t> times_;  // By version: its Lamport time, or 0 if no node has learned it.
};

}  // namespace

Kind memberlist() {
  return {
      .declaration =
          {.name = "memberlist",
           .summary = "swim as Serf does it: packets have a budget, nodes exchange their state over TCP, "
                      "give up on dead peers, and refuse old versions",
           .parameters =
               {Parameter::count("fanout", "3", {1, kAllNodes}, "distinct random peers a round"),
                Parameter::duration("interval", "200ms", {kMicrosecond}, "time between rounds"), kRetransmit,
                kExchangeInterval,
                Parameter::count("size", "8", {1, 1'000'000}, "bytes of the name and payload of a version"),
                Parameter::count("packet", "1400", {1, 65'507},
                                 "bytes of a packet; a version takes its size and 35 more"),
                Parameter::count("buffer", "512", {1, kMaxVersions},
                                 "a node refuses a version that is more than this many Lamport times old"),
                Parameter::duration("timeout", "10s", {kMicrosecond},
                                    "time to connect over TCP, and then to exchange the state"),
                Parameter::duration("probe", "1s", {kMicrosecond}, "time between the pings of a node"),
                Parameter::count("suspicion", "4", {1, 1'000},
                                 "a suspect is dead after so many probes, times log10 of the nodes"),
                Parameter::duration("to_dead", "30s", {0}, "how long nodes still gossip to a dead peer"),
                Parameter::choice("carrier", {"gossip", "pings"},
                                  "gossip: nodes send only updates; pings: all ping every round, and acks "
                                  "carry updates, too"),
                kTiming},
           .worlds = "sim, live"},
      .source = "the sources of hashicorp/memberlist 0.2.2 and hashicorp/serf 0.9.4",
      .make = make<Memberlist>};
}

}  // namespace hearsay::protocol
