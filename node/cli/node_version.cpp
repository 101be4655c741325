#include "node/cli/node_version.hpp"

#include "messages/types/text.hpp"
#include "messages/types/units.hpp"
#include "node/support/version.hpp"

#include <optional>

namespace weir::cli {

namespace {

/// The major and the minor number. Releases that differ only in the third have the same API.
std::optional<std::pair<std::uint64_t, std::uint64_t>> release_of(std::string_view version) {
  const auto parts = split_views(version, '.');
  if (parts.size() < 2 || !is_decimal(parts[0]) || !is_decimal(parts[1]))
    return std::nullopt;
  return std::pair{parse_number(parts[0]).value_or(0), parse_number(parts[1]).value_or(0)};
}

} // namespace

bool may_be_unknown_request(const error& refusal) {
  return refusal.code == errc::invalid_argument
         || (refusal.code == errc::not_found && refusal.value.starts_with("/api/v1/"));
}

error explain_by_version(error refusal, std::string_view node_version) {
  const auto theirs = release_of(node_version);
  if (!theirs || theirs >= release_of(version()))
    return refusal;
  refusal.code = errc::unsupported;
  refusal.message = "The node runs Weir " + std::string{node_version} + ", which is older than this program ("
                    + std::string{version()}
                    + "). Upgrade the node, or use its own `weir`. It has refused the request: " + refusal.message;
  return refusal;
}

} // namespace weir::cli
