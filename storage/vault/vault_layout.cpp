#include "storage/vault/vault_layout.hpp"

#include "messages/types/text.hpp"
#include "messages/types/units.hpp"
#include "storage/age/primitives.hpp"
#include "storage/hash/hmac.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/pieces/piece_tree.hpp"
#include "storage/support/checksum.hpp"

#include <algorithm>

namespace weir::vaults {

namespace {

constexpr std::string_view mark_format = R"({"format":)", mark_start = R"({"format":1,"id":")";
constexpr std::size_t mark_id_size = 36, max_mark_size = 4096;

constexpr std::string_view vault_readme =
    R"(This is a vault of Weir: a copy of a node's data, which its seed words open.
Do not change, rename or delete anything in it.

To get files back with Weir:

    weir ls --vault THIS_FOLDER < words.txt
    weir get NAME -o OUTPUT --vault THIS_FOLDER < words.txt

To rebuild the node, with its backups and their history:

    weir recover --vault THIS_FOLDER < words.txt
    weir node

If the node had a network and should go on using it, add --chain URL to `weir recover`.

To get files back without Weir, install Python 3, age and zstd, and run:

    python3 rescue.py pieces OUTPUT < words.txt

The files of a backup are then in OUTPUT/local/collections/NAME, with those that were deleted.

pieces/ has the data, as Filecoin pieces. catalog/ has the node's records, as age files.
)";

result<std::string> mark_text(const std::string& id, const age::identity& catalog) {
  WEIR_TRY(const auto key, age::primitives::hkdf_sha256(catalog.reveal(), {}, "weir/v1/vault-mark"));
  WEIR_TRY(const auto mac, age::primitives::hmac_sha256(key, as_bytes(id)));
  return std::string{mark_start} + id + R"(","hmac":")" + to_hex(mac.reveal()) + "\"}\n";
}

status write_vault_text(vault_store& store, const std::string& name, std::string_view text) {
  return store.write(name, [text](const auto& sink) { return sink(as_bytes(text)); });
}

result<vault_mark> read_mark_version(vault_store& store, std::uint64_t size, const age::identity& catalog) {
  bytes data(std::min<std::uint64_t>(size, max_mark_size));
  WEIR_CHECK(store.read(mark_file, 0, data));
  const auto text = as_text(data);
  if (text.starts_with(mark_format)
      && parse_number(split_views(text.substr(mark_format.size()), ',')[0]).value_or(0) > 1)
    return fail(errc::data_too_new, "A newer version of Weir has written this vault. Upgrade Weir.");
  vault_mark found{.exists = true};
  if (!text.starts_with(mark_start))
    return found;
  found.id = text.substr(mark_start.size(), mark_id_size);
  WEIR_TRY(const auto expected, mark_text(found.id, catalog));
  found.is_authentic = equal_in_constant_time(text, expected);
  return found;
}

} // namespace

result<vault_mark> read_mark(vault_store& store, const file_sizes& top, const age::identity& catalog) {
  const auto listed = top.find(mark_file);
  if (listed == top.end())
    return vault_mark{};
  auto found = read_mark_version(store, listed->second, catalog);
  while (found ? !found->is_authentic : found.error().code == errc::data_too_new) {
    const auto size = store.next_version(mark_file);
    if (!size)
      break;
    found = read_mark_version(store, *size, catalog);
  }
  return found;
}

status write_mark(vault_store& store, const std::string& id, const age::identity& catalog) {
  WEIR_TRY(const auto text, mark_text(id, catalog));
  return write_vault_text(store, mark_file, text);
}

status write_instructions(vault_store& store, const file_sizes& top) {
  for (const auto& [name, text] : {std::pair{"README.txt", vault_readme}, std::pair{"rescue.py", rescue_script}})
    if (const auto listed = top.find(name); listed == top.end() || listed->second != text.size())
      WEIR_CHECK(write_vault_text(store, name, text));
  return {};
}

std::string piece_file::path() const {
  return std::string{pieces_folder} + "/" + piece_cid_v2({piece_root(piece).value_or({}), padded_size, size}).text();
}

result<std::map<cid, listed_piece>> list_pieces(vault_store& store) {
  WEIR_TRY(const auto files, store.list(pieces_folder));
  std::map<cid, listed_piece> found;
  for (const auto& [name, size] : files) {
    const auto id = cid::parse(name);
    const auto named = id ? parse_piece_cid_v2(*id) : id.error();
    if (!named || !valid_piece_size(named->padded_size))
      continue;
    const piece_file file{piece_cid_v1(named->root), named->padded_size, named->payload_size};
    std::optional served = size;
    while (served && served != file.size)
      served = store.next_version(file.path());
    found.emplace(file.piece, listed_piece{file, served.has_value()});
  }
  return found;
}

status read_piece(vault_store& store, const piece_file& file, std::uint64_t offset, std::span<std::uint8_t> out) {
  const auto stored = std::min<std::uint64_t>(out.size(), file.size - std::min(file.size, offset));
  std::ranges::fill(out.subspan(stored), 0);
  auto done = stored == 0 ? status{} : store.read(file.path(), offset, out.first(stored));
  if (done)
    return done;
  return fail(done.error().code, "Piece " + file.piece.text() + " cannot be read: " + done.error().message,
              done.error().value);
}

status stream_file(vault_store& store, const std::string& name, std::uint64_t size,
                   const std::function<status(bytes_view)>& sink, const std::function<status()>& check) {
  constexpr std::uint64_t slice_size = 4 << 20;
  bytes slice;
  for (std::uint64_t offset = 0; offset < size; offset += slice.size()) {
    if (check)
      WEIR_CHECK(check());
    slice.resize(std::min(slice_size, size - offset));
    WEIR_CHECK(store.read(name, offset, slice));
    WEIR_CHECK(sink(slice));
  }
  return {};
}

void piece_digest::update(bytes_view data) {
  crc_ = crc32c(data, crc_);
  if (with_commitment_)
    commitment_.update(data);
}

bool piece_digest::matches(const piece_file& file) {
  if (!with_commitment_)
    return true;
  const auto found = commitment_.finish();
  return found.padded_size <= file.padded_size && piece_cid_v1(extended_to(found, file.padded_size).root) == file.piece;
}

result<std::uint64_t> verify_piece(vault_store& store, const piece_file& file, std::uint64_t expected,
                                   const std::function<status()>& check) {
  piece_digest digest{expected == 0};
  const auto add = [&digest](bytes_view data) {
    digest.update(data);
    return status{};
  };
  WEIR_CHECK(store.evict(file.path()));
  WEIR_CHECK(stream_file(store, file.path(), file.size, add, check));
  if (digest.matches(file) && (expected == 0 || digest.checksum() == expected))
    return digest.checksum();
  while (const auto size = store.next_version(file.path()))
    if (size == file.size)
      return verify_piece(store, file, expected, check);
  return fail(errc::corrupt, "The vault's file of piece " + file.piece.text() + " is damaged.", file.path());
}

std::string part_file::path() const {
  constexpr std::size_t width = 8;
  auto counted = std::to_string(number);
  counted.insert(0, width - std::min(width, counted.size()), '0');
  return std::string{catalog_folder} + "/" + counted + (is_base ? ".base." : ".increment.") + lineage + "."
         + std::to_string(through) + "." + std::to_string(time) + ".age";
}

result<std::vector<part_file>> list_parts(vault_store& store) {
  WEIR_TRY(const auto files, store.list(catalog_folder));
  std::vector<part_file> found;
  for (const auto& [name, size] : files) {
    auto fields = split_at(name, '.');
    fields.resize(5);
    const part_file part{parse_number(fields[0]).value_or(0),
                         fields[1] == "base",
                         fields[2],
                         parse_number(fields[3]).value_or(0),
                         static_cast<std::int64_t>(parse_number(fields[4]).value_or(0)),
                         size};
    if (part.path() == std::string{catalog_folder} + "/" + name)
      found.push_back(part);
  }
  std::ranges::stable_sort(found, {}, &part_file::number);
  // The numbers start again when an emptied bucket is filled again, and its versions then have both series.
  const auto is_earlier = [&store](const part_file& part) { return store.is_earlier_version(part.path()); };
  const auto is_reused = [&](const part_file& a, const part_file& b) {
    return a.number == b.number && (is_earlier(a) || is_earlier(b));
  };
  if (!found.empty() && (is_earlier(found.back()) || std::ranges::adjacent_find(found, is_reused) != found.end()))
    std::ranges::stable_sort(found, {}, &part_file::time);
  return found;
}

} // namespace weir::vaults
