#pragma once
// Which kind of storage data gets.
#include "actors/model/encryption/archive_context.hpp"
#include "storage/records/reader.hpp"

namespace weir::warm {

/// A warm bucket without a schedule closes this long after its first content: five minutes.
inline constexpr epoch_delta bucket_delay = 10;

/// Whether the content's new copies go to Warm Storage. It holds once the content is assigned to a bucket.
inline bool is_warm(const content& c) {
  return c.terms.own ? c.terms.warm : c.providers.is_warm();
}

/// Applies the node's setting to `inherit`. `archive` may be null.
result<bool> resolves_to_warm(const records::reader& state, const archive_context* archive, storage_choice choice);

/// Makes it a warm content. The market's default number of copies becomes that of Warm Storage, unless the content
/// was warm already.
void make_warm(provider_filter& filter, std::uint32_t& copies);
/// Applies the choice of a collection to a content that has none.
void inherit_storage(storage_choice of_collection, provider_filter& filter, std::uint32_t& copies);

/// The choice of the owner's open bucket of this name; `inherit` if there is none.
result<storage_choice> choice_of_bucket(const records::reader& state, const owner_id& owner, const std::string& name);

} // namespace weir::warm
