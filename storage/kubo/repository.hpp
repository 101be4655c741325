#pragma once
// Reads the repository of a stopped Kubo with the default datastore: blocks in flatfs, and pins in LevelDB.
// It changes nothing there. https://github.com/ipfs/kubo/blob/master/docs/datastores.md
#include "messages/types/cid.hpp"

#include <filesystem>
#include <functional>

namespace weir::kubo {

struct stored_pin {
  cid root;
  bool recursive = true;
  std::string name{};
};

/// Reads a value below /pins/pin/ of the datastore. errc::malformed.
result<stored_pin> decode_pin(bytes_view record);

struct stored_key {
  std::string label;
  result<std::string> secret; ///< in the format of `ipfs key export`
};

class repository {
public:
  static constexpr std::size_t max_pin_size = 1 << 20, max_key_size = 16 << 10;

  /// errc::not_found if it is no repository, errc::data_in_use while Kubo runs, errc::unsupported for another
  /// datastore or a version before 12.
  static result<repository> open(const std::filesystem::path& folder);

  /// Visits each block under its raw CID, with its verified bytes or the reason why there are none.
  status each_block(const std::function<status(const cid&, const result<bytes>&)>& visit) const;
  /// Visits each pin, and then the root of the mutable file system as a pin named `files_name`, if it has entries.
  status each_pin(const std::string& files_name, const std::function<status(const result<stored_pin>&)>& visit) const;
  /// Without the key `self`, which is in the file `config`.
  result<std::vector<stored_key>> keys() const;

private:
  explicit repository(std::filesystem::path folder) : folder_{std::move(folder)} {}

  std::filesystem::path folder_;
};

} // namespace weir::kubo
