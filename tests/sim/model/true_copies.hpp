#pragma once
// The copies that really exist: on the node's disk, and on chain with the providers. The node's records only say in
// which pieces a content lies, and how many copies it wants. Whatever the node believes about its copies is ignored.
#include "tests/sim/model/plan.hpp"
#include "tests/sim/world/computer.hpp"
#include "tests/sim/world/filecoin_network.hpp"
#include "tests/sim/world/vault_disks.hpp"

#include <map>
#include <set>

namespace weir::sim {

/// The holder of a piece's file on the node's own disk.
inline const std::string local_disk = "local";

struct content_truth {
  int sound_remote = 0; ///< copies with providers that return them now, of the part that has the fewest
  bool is_readable = false;
  bool is_packed = false;
  duration last_harm = -never; ///< when a fault last hit a copy of one of its pieces
  int harms = 0;
};

class true_copies {
public:
  /// With `disks`, their vaults are the holders, and one copy is enough.
  true_copies(computer& node, filecoin_network& network, const vault_disks* disks)
      : node_{node}, network_{network}, disks_{disks} {}

  /// Traces the node's new events, and checks every copy that has gone since the last call. A fault calls it first.
  void audit();
  /// Whether the data of this owner may be lost when its copies end now, because upkeep was impossible.
  std::function<bool(const std::string& owner)> may_lapse = [](const std::string&) { return false; };
  /// The releases of the next audit were forced by the user, or are the loss of the node.
  void excuse_releases() { are_releases_excused_ = true; }

  /// Overwrites the holder's file. A provider goes on proving it.
  void destroy(const std::string& piece, const std::string& holder);
  /// The provider returns nothing from now on.
  void begin_outage(const std::string& provider);
  void end_outage(const std::string& provider) { outages_.erase(provider); }

  content_truth truth_of(const std::string& content) const;
  std::vector<std::string> pieces_of(const std::string& content) const;
  std::vector<std::string> holders_of(const std::string& piece) const;
  std::set<std::string> holders_without_sound_copy() const;
  std::vector<std::string> packed_contents() const;
  /// Whether a fault has left a piece that a content needs without a provider that returns it.
  bool has_piece_without_provider() const;
  /// Whether the owner could not pay for upkeep, and the chain has no copy of one of these pieces any more.
  bool has_lapsed(const std::string& owner, const std::vector<std::string>& pieces);
  /// The content's pieces and their holders, for a failure's report.
  std::string describe(const std::string& content) const { return describe(now_, content); }

private:
  using placements = std::map<std::uint32_t, std::string>; ///< pieces by part
  struct layout {
    std::map<std::string, std::map<std::string, bool>> holders; ///< by piece; true if the copy is ending
    std::map<std::string, placements> places;                   ///< by content
  };
  struct harm {
    duration last = -never;
    int count = 0;
  };
  using copy_filter = std::function<bool(const std::string& piece, const std::string& holder)>;

  bool follow_journal();
  void find_holders(layout& before);
  void check_content(const std::string& id, const layout& before, duration confirmed_since);
  std::filesystem::path file_of(const std::string& piece, const std::string& holder) const;
  /// Whether the holder would have returned the piece at some time from `since` on.
  bool was_sound(const std::string& piece, const std::string& holder, duration since) const;
  static int count_copies(const layout& where, const std::string& content, const copy_filter& counts);
  std::string describe(const layout& where, const std::string& content) const;

  computer& node_;
  filecoin_network& network_;
  const vault_disks* disks_;
  layout now_;
  std::map<std::string, placements> changed_places_;                     ///< as they were at the last audit
  std::map<std::string, duration> deal_ended_at_;                        ///< by piece
  std::map<std::pair<std::string, std::string>, duration> destroyed_at_; ///< by piece and holder
  std::map<std::string, duration> outages_;                              ///< when each began
  std::map<std::string, harm> harms_;                                    ///< by piece
  std::weak_ptr<const void> followed_records_;
  std::uint64_t followed_revision_ = 0, early_permits_ = 0;
  duration audited_head_{0};
  bool are_releases_excused_ = false;
};

} // namespace weir::sim
