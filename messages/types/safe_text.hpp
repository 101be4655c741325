#pragma once
// Filters for text on its way to a terminal, a log or an error reply.
#include <string>
#include <string_view>

namespace weir {

/// Writes as \xNN every byte of a control character (C0 except tab, DEL, C1), of a bidirectional override or line
/// separator, and every byte that is not UTF-8.
std::string escape_controls(std::string_view text);

/// Writes the same characters as \uNNNN, which keeps the value of a JSON text. C0 is left to the JSON writer.
std::string escape_controls_in_json(std::string_view json);

/// Replaces with "[redacted]" what has the form of a secret: a Weir token, a webhook secret, a JWT, a key in hex or
/// base64, seed words, and the user information and query of a URL. A passphrase has no form, so code that may hold
/// one must not put it into a message.
std::string redact_secrets(std::string_view text);

} // namespace weir
