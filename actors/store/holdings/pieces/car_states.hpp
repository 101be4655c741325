#pragma once
// Remembers which CAR files of data sets this process has verified or found damaged. A result holds until the file is
// modified or replaced. There is one entry for each file, and all functions are thread-safe.
//
// The blocks of these CARs are not in the block store, so no read of a block would reveal their damage. The piece
// shelf therefore takes their state from here.
#include "actors/store/holdings/pieces/piece_keys.hpp"

#include <filesystem>
#include <functional>
#include <optional>

namespace weir::datasets {

/// Whether the file has an entry, even one that is out of date.
bool is_tracked_car(const std::filesystem::path& file);
/// Whether the file is intact. Nothing if that is not known of the file as it is now.
std::optional<bool> known_car_state(const std::filesystem::path& file);
/// Without a value, the entry is removed.
void note_car_state(const std::filesystem::path& file, std::optional<bool> intact);

/// Reads the whole file, compares it with the piece CID and remembers the result. A file that cannot be read is
/// damaged. Errors: errc::not_found, those of `check`, and errc::precondition without the key of an encrypted piece.
result<bool> verify_car(const std::filesystem::path& file, const piece& p, const std::function<status()>& check,
                        const piece_keys& keys);
/// The same, but a file that is known to be intact is not read again.
result<bool> verify_car_once(const std::filesystem::path& file, const piece& p, const std::function<status()>& check,
                             const piece_keys& keys);

} // namespace weir::datasets
