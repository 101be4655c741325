#pragma once
// The blocks, names and paths that a node refuses to serve, in the compact denylist format
// (https://specs.ipfs.tech/compact-denylist-format/). Any thread may read a finished list.
//
// A rule without `*` is kept as its double hash, in 40 bytes.
#include "storage/hash/digest.hpp"

#include <map>
#include <optional>
#include <set>
#include <stop_token>
#include <vector>

namespace weir::ipfs {

class denylist {
public:
  static constexpr std::size_t max_rules = 4'000'000, max_prefix_bytes = 16 << 20, max_line = 2 << 20,
                               max_header_bytes = 1 << 20, max_problems = 20;

  /// Fails for a file that is unreadable, too large or of another version, or that has bad lines and no rule.
  /// errc::cancelled after `stop`.
  static result<denylist> load(const std::string& file, const std::stop_token& stop = {});

  /// Pass each line, and then call `finish`. The errors are those of `load`.
  status add_line(std::string_view line, std::size_t number);
  status finish();

  /// Whether the last rule that matches the block, or the path below it, denies it. Nothing if none matches. `path` is
  /// decoded, and its empty names do not count.
  std::optional<bool> denies(const cid& block, std::string_view path = {}) const;
  /// The same for an IPNS key or a domain.
  std::optional<bool> denies_name(std::string_view name, std::string_view path = {}) const;

  std::size_t size() const { return rules_; }
  /// The number of lines that were skipped, and the errors of the first of them.
  std::size_t bad_lines() const { return bad_lines_; }
  const std::vector<error>& problems() const { return problems_; }

private:
  struct rule {
    std::uint32_t number = 0; ///< from 1, in the order of the file
    bool denies = true;
    auto operator<=>(const rule&) const = default;
  };
  using hashed_rules = std::vector<std::pair<sha256_digest, rule>>; ///< sorted by `finish`

  status add_rule(std::string_view text);
  status add_path(std::string_view text, rule added);
  status add_double_hash(std::string_view text, rule added);
  std::optional<bool> match(const std::string& root, const std::vector<std::string>& legacy_roots,
                            std::string_view path) const;

  hashed_rules modern_, legacy_;
  std::set<std::pair<std::uint64_t, std::size_t>> functions_; ///< the hash codes and digest sizes in `modern_`
  std::multimap<std::string, std::pair<std::string, rule>> prefixes_;
  std::uint32_t rules_ = 0;
  std::size_t prefix_bytes_ = 0, bad_lines_ = 0;
  std::size_t header_bytes_ = 0; ///< at least `max_header_bytes` once no header can end any more
  std::string version_ = "1";
  std::vector<error> problems_;
};

} // namespace weir::ipfs
