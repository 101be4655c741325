#pragma once
// `weir encryption`, `weir key export` and `weir reencrypt`, and the options that choose encryption for new data.
#include "node/cli/support/api_command.hpp"

namespace weir::cli {

inline const option encrypt_option{"encrypt", "", "store it with providers encrypted, whatever the node's setting",
                                   false,     {}, "encryption=on"};
inline const option no_encrypt_option{
    "no-encrypt", "", "store it with providers unencrypted, whatever the node's setting", false, {}, "encryption=off"};
inline const option storage_option{"storage", "KIND", "market or warm: the kind of the copies (default: the node's)"};

/// "on" or "off" for these options, and empty if neither is given. errc::usage for both.
result<std::string> chosen_encryption(const context& c);

/// Warns if a new content is encrypted while its owner has plain deals for the same data.
void warn_of_plain_copies(context& c, const json::value& content);

std::vector<command> encryption_commands();

} // namespace weir::cli
