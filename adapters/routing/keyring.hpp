#pragma once
// The private keys of IPNS names, and the signing and validation of their records. Any thread may use it.
// Each key is a file NAME.key in the format of `ipfs key export`, so that no secret enters the journal.
#include "messages/types/ipns.hpp"
#include "messages/types/result.hpp"

#include <filesystem>
#include <mutex>

namespace weir::routing {

class keyring {
public:
  /// `identity_file` holds the node's own libp2p key.
  keyring(std::filesystem::path folder, std::filesystem::path identity_file)
      : folder_{std::move(folder)}, identity_file_{std::move(identity_file)} {}

  /// Returns the name of the node's own key, which is created if there is none.
  result<std::string> own_name();
  /// Returns the name of a new key.
  result<std::string> create();
  status remove(const std::string& name);
  /// Stores a key in the format of `ipfs key export`. The errors are those of `name_of_private_key`.
  status import_key(const bytes& key);
  /// errc::precondition if this node lacks the key.
  result<bytes> export_key(const std::string& name);
  /// Returns `content` with its `data`. errc::precondition if this node lacks the key.
  result<ipns_record> sign(ipns_record content);

private:
  std::filesystem::path folder_, identity_file_;
  std::mutex mutex_;
};

/// Returns the name that a key signs. errc::invalid_argument, or errc::unsupported if it is not Ed25519.
result<std::string> name_of_private_key(const bytes& key);

/// Validates a record of `name`, which is in base36. Fails with errc::invalid_argument and the reason.
result<ipns_record> read_record(const std::string& name, const bytes& data, unix_ms now);

} // namespace weir::routing
