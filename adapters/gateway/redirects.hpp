#pragma once
// The `_redirects` file of a website (https://specs.ipfs.tech/http-gateways/web-redirects-file/).
#include "messages/types/result.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace weir::gateway {

inline constexpr std::size_t max_redirects_size = 64 << 10;

struct redirect {
  std::string target; ///< a percent-encoded path, or a URL if `is_external`
  int status = 301;

  /// Whether the client is sent to `target`. Otherwise the file at `target` is served with `status`.
  bool is_external() const { return status >= 300 && status < 400; }
};

/// Applies the first rule that matches the decoded `path`. errc::malformed names an invalid line, wherever it is.
result<std::optional<redirect>> find_redirect(std::string_view rules, std::string_view path);

} // namespace weir::gateway
