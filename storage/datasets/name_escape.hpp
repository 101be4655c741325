#pragma once
// Names that are not UTF-8. UnixFS, DAG-CBOR and JSON need UTF-8, so a data set uses an escaped name everywhere but
// in the file system: each invalid byte becomes U+FFFD, a percent sign and two hexadecimal digits.
#include <string>
#include <string_view>

namespace weir::datasets {

/// Returns valid UTF-8. Text that looks like an escape is escaped too, so different names never become equal. Works on
/// whole paths, because no ASCII byte is changed.
std::string escape_name(std::string_view raw);
/// The inverse of `escape_name`. Never yields an ASCII byte such as a slash or NUL that `escaped` does not have.
std::string unescape_name(std::string_view escaped);

} // namespace weir::datasets
