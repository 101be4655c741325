#pragma once
// Compares this member's running hash with those in the other members' greetings. See docs/internals/consensus.md.
#include "actors/cluster/consensus/state_machine.hpp"

#include <deque>
#include <map>

namespace weir::cluster {

/// Members send it to each other several times a second.
struct greeting {
  revision head;
  std::uint64_t level = 0; ///< the highest feature level that the sender supports
  std::uint64_t session = 0;
  std::uint64_t index = 0; ///< the log index after which the sender has `head`; 0 within an entry
  revision_hash newest;
  revision confirmed;   ///< a majority has the sender's hash up to this revision
  bool suspect = false; ///< the sender refuses writes because its hash differs
  bool stalled = false; ///< the sender cannot apply the log

  std::string encode() const;
  /// Ignores what a later version appends.
  static greeting decode(std::string_view data);
};

/// What a member knows about differing records.
struct divergence {
  static constexpr std::uint32_t version = 1;
  std::vector<member_id> members; ///< whose records differ from the cluster's; may include this member

  friend bool operator==(const divergence&, const divergence&) = default;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("members", s.members);
  }
};

class hash_comparison {
public:
  struct verdict {
    member_id outranked_by; ///< a member whose records differ and count for more; empty if there is none
    bool is_final = false;  ///< a majority confirms that member, or no majority can form
  };

  void applied(const apply_report& report);
  void heard(const member_id& from, const greeting& g);
  /// Forgets the peers that are not members.
  void set_members(const std::vector<member>& members);

  /// Fills in `index`, `newest` and `confirmed`.
  void describe(greeting& own) const;
  verdict judge(const member_id& leader) const;
  /// Whether the peer's hash differs from this member's, or the peer says that it is suspect.
  bool is_in_dispute(const member_id& peer) const;

private:
  struct comparison {
    greeting last;
    revision_hash pending; ///< waits until this member has that revision
    revision agreed;
    std::optional<revision> differs_at;
  };

  void compare(comparison& peer, revision_hash claim) const;
  void compare_heads(comparison& peer) const;
  revision confirmed() const;

  std::deque<revision_hash> recent_;
  std::uint64_t index_ = 0;
  revision head_;
  std::size_t member_count_ = 1;
  std::map<member_id, comparison> peers_;
};

} // namespace weir::cluster
