#pragma once
// Grants. A user who has one for a collection calls as its owner would with a key that is bound to that bucket, and is
// read-only or append-only. So the rules of those keys are the rules of grants.
#include "actors/model/credentials/tables.hpp"
#include "actors/support/service/access.hpp"
#include "storage/records/reader.hpp"
#include "storage/records/transaction_builder.hpp"

#include <optional>

namespace weir::credentials {

inline constexpr std::size_t max_grants = 1000; ///< of one collection

/// What the credential of a caller through a grant consists of.
struct grant_use {
  collection_id collection;
  owner_id user;
  std::string own_credential;
};
/// Nothing for any other caller.
std::optional<grant_use> grant_use_of(const caller& who);

/// The caller for a request that names the collection `id`: `who`, unless that is the id of a collection that was
/// granted to her. errc::forbidden while its owner is disabled. Never use the result for anything but that collection.
result<caller> caller_for_collection(const caller& who, const records::reader& state, const std::string& id);
/// The same, but a grant whose collection is gone or whose owner is disabled counts as none.
result<caller> caller_with_usable_grant(const caller& who, const records::reader& state, const std::string& id);
/// The caller that an S3 key stands for, also one that was made for a granted collection.
result<caller> caller_with_grant(const s3_key& key, const records::reader& state);

/// Whether a file or a version of the collection has the content.
result<bool> has_content(const records::reader& state, const collection_id& id, const content_id& content);
/// The same for any collection that was granted to the caller.
result<bool> is_content_granted(const caller& who, const records::reader& state, const content_id& content);

/// Also revokes the S3 keys that were made for it. It reads their table.
status revoke_grant(const records::reader& state, const collection_grant& grant, records::transaction_builder& t);
result<std::vector<collection_grant>> grants_of(const records::reader& state, const collection_id& id);
/// In the order of the collections' ids. It reads all grants.
result<std::vector<collection_grant>> grants_to(const records::reader& state, const owner_id& user);

} // namespace weir::credentials
