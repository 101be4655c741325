#pragma once
// A manifest of CAR files: what a storage provider and its client agree on
// when the bytes travel on their own. Two forms with the same facts:
//
//   CSV    payload_cid,filename,piece_cid,payload_size,piece_size
//          (RFC 4180 with a header; the first columns of go-graphsplit's manifest.csv. Read by
//          the names in the header, in any order; columns of other names are passed over. A
//          piece_size may be the unpadded one there, which is never a power of two.)
//   lines  {"file":…,"payloadCid":…,"pieceCid":…,"carSize":…,"pieceSize":…}, one object each
//
// Sizes are bytes: of the CAR file, and of the padded piece.
#include "messages/types/cid.hpp"
#include "messages/types/result.hpp"

#include <filesystem>
#include <functional>

namespace weir::cli {

struct manifest_entry {
  std::string file; ///< below the manifest's folder, or absolute
  cid payload;      ///< root of the CAR
  cid piece;        ///< version 1
  std::uint64_t car_size = 0;
  std::uint64_t piece_size = 0;
};

std::string csv_head();
/// errc::invalid_path for a name that no line can hold safely (csv_file_name).
result<std::string> csv_line(const manifest_entry& e);
std::string json_line(const manifest_entry& e);

/// Where the CAR lies: under its name, or, as go-graphsplit names files, under its root or its piece CID.
std::filesystem::path find_car(const std::filesystem::path& folder, const manifest_entry& e);

/// Reads a file, or "-", also after a spreadsheet or an editor saved it: with ';' or tabs, title rows, another case in
/// the header, indented JSON or an array. `warn` is told of each title row and column that is not used.
/// errc::malformed names the line; errc::io. A manifest without entries is malformed, too.
status each_entry(const std::string& path, const std::function<status(const manifest_entry&)>& take,
                  const std::function<void(const std::string&)>& warn = {});

} // namespace weir::cli
