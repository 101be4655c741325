#pragma once
// Raft's messages and stored rows, in the encoding of storage/records/codec.hpp.
#include "messages/actors/replicated_log.hpp"
#include "storage/records/codec.hpp"

namespace weir::cluster {

struct raft_record {
  static constexpr std::uint32_t version = 1;
  std::uint64_t term = 0;
  std::uint16_t type = 0; ///< RAFT_COMMAND or RAFT_CHANGE
  std::string data;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("term", s.term);
    v("type", s.type);
    v("data", s.data);
  }
};

struct raft_vote {
  static constexpr std::uint32_t version = 1;
  std::uint64_t term = 0, voted_for = 0;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("term", s.term);
    v("votedFor", s.voted_for);
  }
};

struct raft_checkpoint {
  static constexpr std::uint32_t version = 1;
  std::uint64_t index = 0, term = 0;
  revision head;
  std::vector<log_server> servers;
  std::uint64_t servers_index = 0;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("index", s.index);
    v("term", s.term);
    v("head", s.head);
    v("servers", s.servers);
    v("serversIndex", s.servers_index);
  }
};

/// One structure for all six types of message. Each uses some of the fields.
struct raft_packet {
  static constexpr std::uint32_t version = 1;
  std::uint16_t type = 0; ///< a raft_message_type
  std::uint64_t term = 0;
  std::uint64_t index = 0, log_term = 0; ///< of the entry before `entries`, or of the sender's last one
  std::uint64_t commit = 0, rejected = 0;
  bool pre_vote = false, granted = false, disrupt = false;
  std::vector<raft_record> entries;
  raft_checkpoint snapshot;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("type", s.type);
    v("term", s.term);
    v("index", s.index);
    v("logTerm", s.log_term);
    v("commit", s.commit);
    v("rejected", s.rejected);
    v("preVote", s.pre_vote);
    v("granted", s.granted);
    v("disrupt", s.disrupt);
    v("entries", s.entries);
    v("snapshot", s.snapshot);
  }
};

/// errc::protocol for a message that is malformed or inconsistent.
result<raft_packet> decode_raft_packet(std::string_view data);

} // namespace weir::cluster
