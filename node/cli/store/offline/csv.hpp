#pragma once
// CSV as RFC 4180 defines it and as spreadsheets save it.
#include "messages/types/result.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace weir::cli {

/// Splits a row. Spaces outside quotes are dropped. errc::malformed for a stray or unclosed quote.
result<std::vector<std::string>> csv_fields(std::string_view row, char separator);

/// True when `row` ends inside a quoted field, which then continues on the next line.
bool csv_row_continues(std::string_view row, char separator);

/// Returns the field for a file name. One that a spreadsheet would run as a formula gets "./" in front.
/// errc::invalid_path for a name that no field can hold safely.
result<std::string> csv_file_name(const std::string& name);

} // namespace weir::cli
