#pragma once
// How code that verifies or generates an encrypted piece gets its identity.
#include "messages/types/records.hpp"
#include "storage/age/identity.hpp"

#include <functional>
#include <memory>

namespace weir {

struct archive_context;
struct domain;
namespace records {
class record_store;
}

/// Returns the identity of an encrypted piece. It blocks for a few milliseconds, and any thread may call it.
/// Its only error is errc::precondition, so a missing key is never taken for a damaged file or a bad provider.
using piece_keys = std::function<result<age::identity>(const piece&)>;

piece_keys piece_keys_of(std::shared_ptr<records::record_store> store, std::shared_ptr<archive_context> archive);
piece_keys piece_keys_of(const domain& d);

/// Calls `keys`, which may be null.
result<age::identity> find_piece_key(const piece_keys& keys, const piece& p);

} // namespace weir
