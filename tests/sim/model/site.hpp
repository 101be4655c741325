#pragma once
// The state that the user, the faults and the rules of one run share.
#include "tests/sim/model/file_tree.hpp"
#include "tests/sim/model/true_copies.hpp"

namespace weir::sim {

inline const std::string backup_name = "home", operator_name = "local";

/// A collection with one file, which is uploaded once and has no source.
struct archive {
  static constexpr const char* file_name = "data";

  std::string name, owner, content;
  model_file file;
  bool was_called_safe = false;
};

/// A run of the backup that has stored its whole source.
struct backup_run {
  file_tree files;
  duration seen_at{0};
  std::int64_t ended_ms = 0; ///< by the node's clock
};

/// A run that has walked its whole source, and named some paths that it could not store.
struct partial_run {
  file_tree files;
  std::uint64_t failed = 0;
};

/// What the faults have done, as far as it changes what the rules may expect.
class trouble_history {
public:
  /// A fault has begun or ended.
  void note_fault() { last_fault_ = now(); }
  /// While a block lasts, the node cannot make copies: it is off, or lacks its chain, its funds or its disk.
  void begin_block();
  void end_block();

  bool is_untroubled() const { return last_fault_ == -never; }
  bool is_blocked() const { return open_blocks_ > 0; }
  duration last_fault() const { return open_blocks_ > 0 ? now() : last_fault_; }
  /// The time from `since` on in which nothing has blocked the node.
  duration unblocked_time(duration since) const;

  std::set<std::string> unpaid_owners; ///< whose funds or budget have ended at some time
  std::string lasting_provider;        ///< whose fault never heals; there is at most one
  int open_faults = 0;                 ///< including those that never heal
  bool has_had_wrong_clock = false;
  bool has_vault_fault = false; ///< now; there is one at a time

private:
  duration last_fault_ = -never;
  int open_blocks_ = 0;
  std::vector<std::pair<duration, duration>> blocks_;
};

struct site {
  site(const plan& chosen, const std::filesystem::path& folder, std::uint64_t seed, dice file_choices);

  plan setup;
  std::filesystem::path folder;
  filecoin_network network;
  computer node;
  vault_disks disks{folder / "usb", node.hardware};
  true_copies copies{node, network, setup.has_network ? nullptr : &disks};
  trouble_history troubles;

  std::string seed_words;
  source_folder source;
  std::vector<archive> archives;
  std::map<std::int64_t, backup_run> runs; ///< by their numbers
  std::map<std::int64_t, partial_run> partial_runs;
  std::int64_t named_run = 0; ///< the newest that the status has called recoverable

  /// Records those since the last call, which have read the present files.
  void note_partial_runs();
  /// Downloads a collection, and returns the folder. Empty if `weir get` fails.
  std::filesystem::path download(const std::string& name, const std::string& owner = operator_name);
};

} // namespace weir::sim
