#pragma once
// Content-Type and Content-Disposition for files whose names and bytes are untrusted.
#include "messages/types/bytes.hpp"

namespace weir::gateway {

inline constexpr std::string_view unknown_type = "application/octet-stream";
/// `sniff_type` needs no more bytes than this.
inline constexpr std::size_t sniff_size = 16 << 10;

/// The type that a name's extension stands for, or `unknown_type`.
std::string_view type_of_name(std::string_view name);

/// Guesses a media type from the first bytes of a file. `complete` says that they are the whole file.
std::string_view sniff_type(bytes_view start, bool complete);

/// Whether the type is a text that is labelled as UTF-8.
bool claims_utf8(std::string_view type);
/// Removes that label if the first bytes are not UTF-8, or are a page or a style sheet that declares another encoding.
/// A browser prefers the label to the file's own declaration.
std::string_view without_wrong_charset(std::string_view type, bytes_view start, bool complete);

/// The value of Content-Disposition. A name that is not plain ASCII is also given percent-encoded (RFC 8187).
std::string content_disposition(bool attachment, std::string_view filename);

} // namespace weir::gateway
