#pragma once
// The folder that holds everything a node has: one process at a time, one
// format version, one network for ever. Mode 0700.
//
//   lock      held with flock(2) while the node runs; says who holds it
//   version   format of the folder as a decimal number
//   network   name of the network that its deals belong to, once known; in a
//             second line the CID of that chain's first block
//   reserve   space that the next start gives back, see `keep_reserve`
//   records/ blocks/ pieces/ uploads/ devnet/ keys/   (keys: mode 0700)
//
// Errors: errc::data_in_use, errc::data_too_new, errc::wrong_network,
// errc::precondition (a folder that has things in it which are not Weir's),
// errc::corrupt, errc::disk_full, errc::io.
#include "messages/types/cid.hpp"
#include "messages/types/result.hpp"
#include "storage/support/file.hpp"

#include <filesystem>
#include <string>
#include <string_view>

namespace weir {

class data_folder {
public:
  /// What this program writes; it reads this and what is older.
  static constexpr std::uint32_t format_version = 1;

  /// Opens `root`, made with what is missing, and locks it until destruction.
  static result<data_folder> open(const std::filesystem::path& root);

  /// Empty until `belong_to` was called for the first time, in any run.
  const std::string& network() const { return network_; }
  /// The first name, and the first `genesis` that is known, are kept for ever; others are
  /// errc::wrong_network: a test network that began anew has its name still, but not our deals.
  status belong_to(std::string_view network, const cid& genesis = {});

  /// Puts space aside until the folder is opened again. Without it a node whose disk is full could
  /// start only read-only, and nothing be removed: opening its records takes some space. A quarter
  /// of the free space always stays with the node that runs.
  void keep_reserve() const;

  const std::filesystem::path& root() const { return root_; }
  std::filesystem::path records() const { return root_ / "records"; }
  std::filesystem::path blocks() const { return root_ / "blocks"; }
  std::filesystem::path pieces() const { return root_ / "pieces"; }
  std::filesystem::path uploads() const { return root_ / "uploads"; }
  std::filesystem::path devnet() const { return root_ / "devnet"; }
  std::filesystem::path keys() const { return root_ / "keys"; }

private:
  data_folder(std::filesystem::path root, file_descriptor lock) : root_{std::move(root)}, lock_{std::move(lock)} {}
  status check_version();
  status make_subfolders();
  status read_network();

  std::filesystem::path root_;
  file_descriptor lock_;
  std::string network_;
  std::string genesis_; ///< text of a CID
};

} // namespace weir
