#pragma once
// The language that selects providers, as in `provider in (f0100, f0101) && success_rate > 0.5`.
// docs/reference/replication.md has the grammar.

#include "messages/types/result.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace weir::datasets {

inline constexpr std::size_t max_criteria_size = 8192, max_criteria_depth = 32;

/// Returns the value of a metric as text, or nothing if the provider has none.
using metric_lookup = std::function<std::optional<std::string>(const std::string& name)>;

/// Reads a decimal number, which may have an exponent or a unit such as GiB.
std::optional<long double> parse_quantity(std::string_view text);

class criteria {
public:
  /// An empty text matches every provider. A name without a dot must be one of `known`.
  /// errc::malformed names the position, counted in bytes from 1.
  static result<criteria> parse(std::string_view text, std::span<const std::string_view> known);

  /// A comparison with a metric that the provider lacks is false.
  bool matches(const metric_lookup& lookup) const { return nodes_.empty() || holds(nodes_.back(), lookup); }
  /// Each metric once, in the order of the text.
  std::vector<std::string> names() const;
  /// The values that `provider` is compared with.
  std::vector<std::string> named_providers() const;
  /// Whether only those providers can match.
  bool requires_named_provider() const { return !nodes_.empty() && requires_named_provider(nodes_.back()); }

private:
  class parser;
  enum class kind : std::uint8_t { all, any, negation, in, not_in, less, less_equal, greater, greater_equal };
  struct node {
    kind is = kind::all;
    std::string name{};
    std::vector<std::string> values{};
    std::vector<std::size_t> operands{};
  };

  bool holds(const node& n, const metric_lookup& lookup) const;

  bool requires_named_provider(const node& n) const;

  std::vector<node> nodes_; ///< operands come before their operator
};

} // namespace weir::datasets
