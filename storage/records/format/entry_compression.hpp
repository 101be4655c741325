#pragma once
// Compresses large transactions in the journal (internal to storage/records). A compressed one is the version number 2
// and then one Zstandard frame that holds the result of layout::encode_committed.
#include <optional>
#include <string>
#include <string_view>

namespace weir::records {

/// Compresses the transaction that starts at `from` and ends `text`, if that saves at least an eighth of it.
void compress_transaction(std::string& text, std::size_t from);

bool is_compressed_transaction(std::string_view stored);
/// Nothing if the frame is invalid or would exceed `max_journal_entry`.
std::optional<std::string> decompress_transaction(std::string_view stored);

} // namespace weir::records
