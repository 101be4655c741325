#include "actors/backup/backup_chunking.hpp"

#include "actors/model/contents/entry_chunker.hpp"
#include "actors/model/encryption/data_reduction.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "storage/records/version_tables.hpp"
#include "storage/unixfs/cid_hasher.hpp"

namespace weir::queue {

namespace {

constexpr const char* chunker_document = "chunker";

result<bool> has_data_reduction(const records::reader& state, const archive_context* archive, const collection& c) {
  WEIR_TRY(const bool is_on, is_data_reduction_on(state, archive));
  WEIR_TRY(const bool is_encrypted, resolves_to_encryption(state, archive, c.encryption));
  return is_on && is_encrypted ? warm::resolves_to_warm(state, archive, c.storage) : result<bool>{false};
}

} // namespace

status choose_chunker(const records::reader& state, const archive_context* archive, const collection& made,
                      records::transaction_builder& t) {
  WEIR_TRY(const bool applies, has_data_reduction(state, archive, made));
  if (applies)
    t.put(collection_document{made.id, chunker_document, std::string{unixfs::buzhash_name}});
  return {};
}

result<std::string> chunker_for(const records::reader& state, const archive_context* archive, const collection& into,
                                const std::string& path, std::uint64_t size) {
  WEIR_TRY(const bool applies, size >= min_large_file ? has_data_reduction(state, archive, into) : result<bool>{false});
  if (!applies)
    return std::string{};
  WEIR_TRY(const auto chosen, state.find<collection_document>({into.id, chunker_document}));
  if (chosen)
    return chosen->value.text;
  WEIR_TRY(const auto entry, state.find<collection_entry>({into.id, path}));
  return std::string{entry ? collections::chunker_of(entry->value) : ""};
}

} // namespace weir::queue
