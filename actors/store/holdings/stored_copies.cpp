#include "actors/store/holdings/stored_copies.hpp"

#include "actors/store/holdings/ledger_rows.hpp"
#include "storage/blocks/flatfs.hpp"
#include "storage/blocks/pack_reader.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/support/file.hpp"

#include <mutex>

#include <fcntl.h>

namespace weir {

status read_piece_copy(const std::filesystem::path& file, std::uint64_t offset, std::uint64_t length, const cid& block,
                       bytes& out) {
  auto read = [&]() -> status {
    WEIR_TRY(const auto opened, open_descriptor(file, O_RDONLY));
    out.resize(std::min<std::uint64_t>(length, max_stored_block));
    WEIR_TRY(const auto size, pack_reader(opened.get(), file).read(offset, out));
    out.resize(size);
    return verify_block(block, out);
  }();
  if (read || !is_damage(read.error()))
    return read;
  return fail(errc::corrupt, "The block is damaged in piece " + file.stem().string() + ".", block.text());
}

result<std::vector<cid>> missing_blocks_of(const records::record_store& records, const block_store& store,
                                           const content_id& holder, std::size_t limit) {
  std::vector<cid> found;
  const auto prefix = records::encode_prefix(holder.value);
  WEIR_CHECK(records.local_scan(ledger_rows::holdings_table, {prefix, {}}, [&](std::string_view key, std::string_view) {
    if (auto id = cid::v1(codec::raw, as_bytes(key.substr(prefix.size()))); !store.has(id))
      found.push_back(std::move(id));
    return found.size() < limit;
  }));
  return found;
}

void take_ownership(block_store& store, const records::record_store& records) {
  struct search {
    std::mutex mutex;
    std::string found; ///< the reference that ended the last search, which is tried first
  };
  store.set_owner([&store, &records, last = std::make_shared<search>()] {
    const std::lock_guard lock{last->mutex};
    bool is_missing = false;
    const auto visit = [&](std::string_view key, std::string_view) {
      const auto reference = records::decode_key<ledger_rows::pair_key>(key);
      is_missing = !reference || !store.has(cid::v1(codec::raw, as_bytes(std::get<0>(*reference))));
      if (is_missing)
        last->found = key;
      return !is_missing;
    };
    const auto finds = [&](const std::string& prefix) {
      return !records.local_scan(ledger_rows::holders_table, {prefix, {}}, visit) || is_missing;
    };
    const auto earlier = std::exchange(last->found, {});
    return (!earlier.empty() && finds(earlier)) || finds({});
  });
}

} // namespace weir
