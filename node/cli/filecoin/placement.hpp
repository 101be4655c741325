#pragma once
// `weir estimate`, and the options that say where contents are stored and with how much padding.
#include "node/cli/support/api_command.hpp"

namespace weir::cli {

inline const option providers_option{"providers", "ID,…", "store only with these providers"};
inline const option exclude_providers_option{"exclude-providers", "ID,…", "never store with these providers"};
inline const option expect_every_option{"expect-every", "DURATION|never",
                                        "a longer silence of the source is serious; auto returns to the default"};
inline const option allow_padding_option{
    "allow-padding", "", "make deals for a piece that is over 90 % padding without approval (operator only)"};

/// The id of the bucket with this id, or of the open one with this name (buckets.cpp).
result<std::string> find_open_bucket(context& c, const std::string& name);

void print_estimate(context& c, const json::value& e);
command estimate_command();

/// The duration of the deals of an estimate, in words.
std::string duration_of(const json::value& estimate);
/// A sentence on the `cheaper` member of an estimate.
std::string cheaper_storage_text(const json::value& estimate);

} // namespace weir::cli
