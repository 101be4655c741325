#pragma once
// The one rule for whether the key to encrypted data exists outside the node. The gate, the list of conditions and
// `weir verify` ask it.
#include "actors/model/encryption/archive_records.hpp"

#include <set>

namespace weir {

/// Of the event `archive.changed` that announces a seed without addresses.
inline constexpr const char* new_seed_subject = "new-seed";

inline constexpr const char* show_words_remedy =
    "The operator must run `weir wallet seed show --yes`, and keep the words away from this machine.";

/// The ids of the seeds of all encrypted pieces that are not retired. It reads every piece.
result<std::set<std::string>> seeds_in_use(const records::reader& state);

/// Whether the words of the seed `opener` open the pieces of `seed`: it is that seed, or has replaced it.
result<bool> is_opened_by(const records::reader& state, std::string seed, const std::string& opener);

/// Whether words that open the pieces of this seed were shown or entered.
result<bool> are_words_shown(const records::reader& state, const std::string& seed);

/// Has a problem if the node's seed protects data, or will by its settings, and its words were never shown. A seed that
/// cannot be read is left to `check_seed`. `in_use` is the result of `seeds_in_use`, and `archive` may be null. It
/// blocks.
result<problem> find_unshown_words(const records::reader& state, const archive_context* archive,
                                   const std::set<std::string>& in_use);

} // namespace weir
