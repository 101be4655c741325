#pragma once
// Rebuilds the records of a lost node from its seed words, the chain and the catalog that providers hold
// (docs/backup-and-recovery.md). It blocks, downloads no file data and sends nothing to the chain.
#include "actors/recovery/rebuild/report.hpp"
#include "actors/recovery/rebuild/sources.hpp"

#include <filesystem>

namespace weir::recovery {

struct rebuild_options {
  deal_id first_deal{};           ///< a deal of a piece that carries a part; 0 if there is none
  bool renew_unknown = false;     ///< unknown contents keep as many copies as they have
  bool accept_no_catalog = false; ///< go on although an unreadable piece may have the only catalog
  std::string node_tag{};         ///< of the node's warm sets; empty if the catalog or the chain is to tell
  std::string history{};          ///< the id of the one to take; empty for the one that a user changed last
  /// Returns the id of the history to take, if two have changes of their own. Without it the report warns.
  std::function<result<std::string>(const std::vector<history_summary>&)> ask_history{};
  std::vector<std::string> provider_urls{}; ///< of warm providers, in place of those in the registry
  unix_ms at{};                             ///< takes the vaults' catalogs of this time; 0 for the newest
  bool is_quick = false;                    ///< does not read the pieces in a vault's folder whole
};

struct rebuilt_node {
  report found;
  std::uint32_t keys = 0; ///< the number of keys to derive from the seed
};

/// The subfolders of a data folder that `rebuild` writes.
inline constexpr const char* rebuilt_folders[] = {"datasets", "ipns", "records"};

/// Writes `rebuilt_folders` below `folder`, and replaces those of an earlier call. If a piece cannot be read
/// and the warm sets have changed meanwhile, as beside a running node, it starts again, up to three times.
/// errc::malformed for words that are no seed phrase; errc::not_found if the chain has no deal of theirs;
/// errc::unreachable if no piece can be read; errc::wrong_network, errc::data_too_new and the errors of `from`.
result<rebuilt_node> rebuild(const std::string& words, const sources& from, const rebuild_options& options,
                             const std::filesystem::path& folder);

} // namespace weir::recovery
