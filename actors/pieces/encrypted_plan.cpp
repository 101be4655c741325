#include "actors/pieces/encrypted_plan.hpp"

#include "actors/pieces/piece_room.hpp"
#include "messages/types/varint.hpp"
#include "storage/car/car_header.hpp"
#include "storage/encrypted/attachments.hpp"
#include "storage/encrypted/name_list.hpp"
#include "storage/encrypted/outer_layout.hpp"
#include "storage/filecoin/cbor.hpp"
#include "storage/pieces/piece_tree.hpp"

#include <algorithm>
#include <map>
#include <unordered_set>
#include <utility>

namespace weir {

namespace {

/// A CAR header without its roots, with the longest lengths that it can have.
constexpr std::uint64_t car_header_overhead = 24;
/// The tag, the length and the multibase byte of a root.
constexpr std::uint64_t car_root_overhead = 6;
/// The version byte, and the CAR's header in the gap before the first block.
constexpr std::uint64_t block_offsets_overhead = 4;
/// The longest header of a name list, and its HMAC.
constexpr std::uint64_t name_list_overhead = 320 + encrypted::name_list_trailer_size;

using item_indexes = std::vector<std::size_t>;

bool fits_plain_car(const plain_measure& measure, std::uint64_t room) {
  return measure.plain_size() <= room && name_list_overhead + measure.names <= encrypted::max_name_list_size;
}

plain_measure measure_of_names(const name_sizes& names, const content_id& id) {
  const auto found = names.find(id);
  return {.names = found == names.end() ? 0 : found->second};
}

/// Appends the piece, or several if they save a provider at least `worth_a_piece`.
void divide_encrypted(item_indexes whole, std::span<const plain_measure> items, const piece_options& options,
                      std::vector<item_indexes>& out) {
  plain_measure total;
  for (const auto i : whole)
    total = total + items[i];
  const auto size = total.padded_size(options);
  if (!options.dense && whole.size() > 1 && size > worth_a_piece) {
    auto by_size = whole;
    std::ranges::stable_sort(by_size, [&](auto a, auto b) { return items[a].frames > items[b].frames; });
    const auto half = encrypted::max_plain_size(size / 2);
    item_indexes first, second;
    plain_measure in_first, in_second;
    for (const auto i : by_size) {
      const bool fits = fits_plain_car(in_first + items[i], half);
      (fits ? first : second).push_back(i);
      auto& sum = fits ? in_first : in_second;
      sum = sum + items[i];
    }
    if (in_first.padded_size(options) + in_second.padded_size(options) + worth_a_piece <= size) {
      for (auto* part : {&first, &second}) {
        std::ranges::sort(*part);
        divide_encrypted(std::move(*part), items, options, out);
      }
      return;
    }
  }
  out.push_back(std::move(whole));
}

/// A content, or a part of one that is too large for a piece.
struct encrypted_item {
  planned_segment segment;
  plain_measure measure;
};

/// Cuts the blocks, in their order, wherever a piece is full. `ids` are contents with this root, and each part has
/// their `names`.
void cut_encrypted(content_blocks c, const std::vector<content_id>& ids, const plain_measure& names, std::uint64_t room,
                   std::vector<encrypted_item>& out) {
  const auto first = out.size();
  for (auto& block : c.blocks) {
    const auto more = plain_measure::of_block(block);
    if (out.size() == first || !fits_plain_car(out.back().measure + more, room))
      out.push_back({{}, plain_measure::of_root(block.id) + names});
    out.back().measure = out.back().measure + more;
    out.back().segment.blocks.push_back(std::move(block));
  }
  const auto parts = static_cast<std::uint32_t>(out.size() - first);
  for (std::uint32_t part = 0; part < parts; ++part) {
    auto& segment = out[first + part].segment;
    for (const auto& id : ids)
      segment.contents.push_back({id, part, parts, segment.blocks[0].id});
  }
}

/// Plans the contents `ids`, which all have the blocks of `c`. If their names fit no piece together, as with thousands
/// of empty files, the blocks are repeated in each piece that has some of the names.
void cut_with_twins(content_blocks c, const std::vector<content_id>& ids, const name_sizes& names,
                    const piece_options& options, std::uint64_t room, std::vector<encrypted_item>& out) {
  const auto name_room = ids.size() == 1 ? 0 : room_for_names(c, options);
  std::vector<content_id> batch;
  plain_measure used;
  for (const auto& id : ids) {
    const auto more = measure_of_names(names, id);
    if (!batch.empty() && used.names + more.names > name_room)
      cut_encrypted(c, std::exchange(batch, {}), std::exchange(used, {}), room, out);
    batch.push_back(id);
    used = used + more;
  }
  cut_encrypted(std::move(c), batch, used, room, out);
}

planned_segment merge_encrypted(std::vector<encrypted_item>& items, const item_indexes& chosen) {
  planned_segment merged;
  std::unordered_set<std::string> seen;
  for (const auto i : chosen) {
    auto& segment = items[i].segment;
    std::ranges::move(segment.contents, std::back_inserter(merged.contents));
    // By the whole CID: other programs look a block up under the CID that links to it.
    for (auto& block : segment.blocks)
      if (seen.emplace(as_text(block.id.data())).second) {
        merged.car_size += car_frame_size(block.id, block.size);
        merged.blocks.push_back(std::move(block));
      }
    segment = {};
  }
  merged.car_size += car_header(header_roots(merged)).size();
  return merged;
}

} // namespace

plain_measure plain_measure::of_root(const cid& root) {
  return {root.data().size() + car_root_overhead};
}

plain_measure plain_measure::of_block(const planned_block& block) {
  const auto prefix = car_frame_prefix_size(block.id, block.size);
  return {0, prefix + block.size, block.id.data().size() + varint_size(prefix) + varint_size(block.size)};
}

std::uint64_t plain_measure::plain_size() const {
  return std::min<std::uint64_t>(roots, max_car_header) + car_header_overhead + frames
         + encrypted::attachment_frames_size(name_list_overhead + names)
         + encrypted::attachment_frames_size(block_offsets_overhead + offsets) + encrypted::directory_frame_size;
}

std::uint64_t plain_measure::padded_size(const piece_options& options) const {
  return std::max(piece_size_for(encrypted::outer_size(plain_size())), options.min_piece);
}

std::uint64_t room_for_names(const content_blocks& c, const piece_options& options) {
  constexpr std::uint64_t min_share = 16 << 10; // one name with the longest path and metadata
  const auto room = encrypted::max_plain_size(options.max_piece);
  std::uint64_t largest = 0;
  for (const auto& b : c.blocks)
    largest = std::max(largest, (plain_measure::of_root(b.id) + plain_measure::of_block(b)).plain_size());
  return std::min(encrypted::max_attachment_size(room - std::min(room, largest)),
                  std::clamp(room / 4, min_share, encrypted::max_name_list_size / 2));
}

std::vector<cid> header_roots(const planned_segment& car) {
  auto roots = car.roots();
  std::size_t count = 0;
  for (auto size = car_header_overhead; count < std::min<std::size_t>(roots.size(), filecoin::cbor_max_elements);
       ++count) {
    size += plain_measure::of_root(roots[count]).roots;
    if (size > max_car_header)
      break;
  }
  roots.resize(count);
  return roots;
}

std::vector<item_indexes> distribute_encrypted(std::span<const plain_measure> items, const piece_options& options) {
  const auto room = encrypted::max_plain_size(options.max_piece);
  std::vector<item_indexes> full, pieces;
  plain_measure used;
  for (std::size_t i = 0; i < items.size(); ++i) {
    if (full.empty() || !fits_plain_car(used + items[i], room)) {
      full.emplace_back();
      used = {};
    }
    used = used + items[i];
    full.back().push_back(i);
  }
  for (auto& each : full)
    divide_encrypted(std::move(each), items, options, pieces);
  return pieces;
}

std::vector<unpackable> too_large_to_encrypt(const std::vector<content_blocks>& contents, const piece_options& options,
                                             const name_sizes& names) {
  const auto room = encrypted::max_plain_size(options.max_piece);
  std::vector<unpackable> found;
  for (const auto& c : contents) {
    const auto listed = measure_of_names(names, c.content);
    const auto block = std::ranges::find_if(c.blocks, [&](const planned_block& b) {
      return !fits_plain_car(plain_measure::of_root(b.id) + plain_measure::of_block(b) + listed, room);
    });
    if (block != c.blocks.end())
      found.push_back(
          {c.content,
           fail(errc::too_large, "A block of the content does not fit into the largest piece once it is encrypted.",
                std::to_string(block->size), std::to_string(room))});
  }
  return found;
}

result<std::vector<planned_piece>> plan_encrypted_pieces(std::vector<content_blocks> contents,
                                                         const piece_options& options, const name_sizes& names) {
  if (auto refused = too_large_to_encrypt(contents, options, names); !refused.empty())
    return std::move(refused[0].why);
  std::map<cid, std::vector<content_id>> of_root;
  for (const auto& c : contents)
    of_root[c.root].push_back(c.content);
  const auto room = encrypted::max_plain_size(options.max_piece);
  std::vector<encrypted_item> items;
  items.reserve(of_root.size());
  for (auto& c : contents)
    if (const auto& ids = of_root[c.root]; ids[0] == c.content)
      cut_with_twins(std::move(c), ids, names, options, room, items);
  contents = std::vector<content_blocks>{};
  of_root.clear();
  std::vector<plain_measure> measures;
  measures.reserve(items.size());
  for (const auto& item : items)
    measures.push_back(item.measure);
  std::vector<planned_piece> pieces;
  for (const auto& chosen : distribute_encrypted(measures, options))
    pieces.emplace_back().push_back(merge_encrypted(items, chosen));
  return pieces;
}

} // namespace weir
