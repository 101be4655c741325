#include "storage/pieces/piece_prover.hpp"

#include "storage/car/car_file.hpp"
#include "storage/car/car_parser.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/links.hpp"
#include "storage/pieces/car_spacer.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/pieces/piece_file.hpp"
#include "storage/support/file.hpp"

#include <algorithm>
#include <unordered_map>

#include <fcntl.h>

namespace weir {

namespace fs = std::filesystem;

namespace {

/// The blocks of a CAR in memory.
class car_bytes : public block_source {
public:
  static result<car_bytes> read(bytes_view car) {
    car_bytes out{car};
    auto note = [&](const cid& id, bytes_view block, const car_position& where) {
      out.places_.try_emplace(key(id), placed_block{id, where.offset, block.size()});
      return status{};
    };
    car_parser parser{note, {.verify = false}};
    WEIR_CHECK(parser.feed(car));
    WEIR_CHECK(parser.finish());
    out.roots = parser.roots().value_or(std::vector<cid>{});
    return out;
  }

  std::vector<cid> roots;

  /// Where the bytes are; under the CID by which they are linked.
  std::optional<placed_block> find(const cid& id) const {
    auto found = places_.find(key(id));
    if (found == places_.end())
      return std::nullopt;
    return placed_block{id, found->second.offset, found->second.length};
  }

private:
  explicit car_bytes(bytes_view car) : car_{car} {}
  static std::string key(const cid& id) { return std::string{as_text(id.multihash())}; }

  status read(const cid& id, bytes& out) override {
    auto at = find(id);
    if (!at)
      return block_not_found(id);
    auto data = car_.subspan(at->offset, at->length);
    WEIR_CHECK(verify_block(id, data));
    out.assign(data.begin(), data.end());
    return {};
  }

  bytes_view car_;
  std::unordered_map<std::string, placed_block> places_;
};

/// All blocks below `root` when they are few bytes, else the root's alone.
result<std::vector<placed_block>> blocks_to_show(car_bytes& car, const cid& root) {
  std::vector<placed_block> all;
  std::uint64_t sum = 0;
  auto walked = for_each_block(root, car, [&](const cid& id, bytes_view block) -> status {
    auto at = car.find(id);
    if (at)
      all.push_back(*at);
    sum += block.size();
    return sum > shown_whole_below ? status{fail(errc::too_large)} : status{};
  });
  if (walked)
    return all;
  // A part of a split content links to blocks that are in other parts.
  bool only_more = walked.error().code == errc::too_large || walked.error().code == errc::not_found;
  if (!only_more || all.empty() || all[0].id != root)
    return walked.error();
  all.resize(1);
  return all;
}

status prove_in_car(bytes_view car, content_proof& out) {
  WEIR_TRY(auto blocks, car_bytes::read(car));
  WEIR_TRY(auto shown, blocks_to_show(blocks, out.root));
  WEIR_TRY(out.place, prove_places(car, out.segment.size, std::move(shown)));
  out.segment_roots = std::move(blocks.roots);
  return {};
}

/// The blocks to show of a content in a dense CAR, where they lie between two spacers. Empty for any other CAR.
result<std::vector<placed_block>> blocks_after_spacer(const fs::path& file, std::uint64_t length, const cid& root) {
  const auto spacer = car_spacer_cid();
  std::vector<placed_block> found;
  std::uint64_t size = 0;
  bool is_dense = false, follows_spacer = false;
  const auto is_too_long = [&] { // tiny blocks are mostly framing
    return size > shown_whole_below || (!found.empty() && found.back().offset - found[0].offset > max_shown_bytes / 2);
  };
  const auto scanned = scan_car(file, {0, length, std::nullopt}, [&](const car_entry& frame) -> status {
    const bool is_spacer = frame.id == spacer;
    is_dense = is_dense || is_spacer;
    if (!is_dense || (is_spacer && !found.empty()) || is_too_long())
      return fail(errc::cancelled);
    if (!found.empty() || (follows_spacer && frame.id == root)) {
      found.push_back({frame.id, frame.offset, frame.size});
      size += frame.size;
    }
    follows_spacer = is_spacer;
    return {};
  });
  if (is_dense && (found.empty() || (!scanned && scanned.error().code != errc::cancelled)))
    return fail(errc::corrupt, "The content cannot be found in the piece file.", root.text());
  if (is_too_long())
    found.resize(1);
  return found;
}

} // namespace

result<piece_prover> piece_prover::open(fs::path file, const cid& piece, std::uint64_t padded_size,
                                        std::uint32_t segments) {
  piece_prover out;
  WEIR_TRY(auto root, piece_root(piece));
  out.piece_ = piece_cid_v1(root);
  out.padded_size_ = padded_size;
  std::error_code wrong;
  if (!fs::exists(file, wrong))
    return fail(errc::not_found, "The piece file is not stored on this node.", piece.text());
  if (segments > 1) {
    WEIR_TRY(auto found, read_piece_index(file, padded_size));
    WEIR_TRY(auto whole, aggregate::create(padded_size, std::move(found)));
    if (whole.root() != root)
      return fail(errc::corrupt, "The index in the piece file does not match the piece CID.", piece.text());
    out.whole_ = std::make_shared<const aggregate>(std::move(whole));
  }
  out.file_ = std::move(file);
  return out;
}

status piece_prover::prove_segment(std::uint64_t offset, content_proof& out) const {
  if (!whole_) {
    WEIR_TRY(auto root, piece_root(piece_));
    out.segment = {root, 0, padded_size_};
    return offset == 0 ? status{}
                       : status{fail(errc::corrupt, "The piece has only one segment, which must start at offset 0.",
                                     piece_.text())};
  }
  auto& all = whole_->segments();
  auto at = std::find_if(all.begin(), all.end(), [&](auto& s) { return unpadded_size_of(s.offset) == offset; });
  if (at == all.end())
    return fail(errc::corrupt, "The segment is not in the piece's index.", piece_.text());
  auto proof = whole_->prove(static_cast<std::size_t>(at - all.begin()));
  out.segment = *at;
  out.subtree = std::move(proof.subtree);
  out.entry = std::move(proof.entry);
  return {};
}

result<content_proof> piece_prover::prove(std::uint64_t offset, std::uint64_t length, const cid& root) const {
  content_proof out;
  out.piece = piece_;
  out.piece_size = padded_size_;
  out.root = root;
  WEIR_CHECK(prove_segment(offset, out));
  std::vector<placed_block> spaced;
  if (!whole_) {
    WEIR_TRY(spaced, blocks_after_spacer(file_, length, root));
  }
  if (spaced.empty() && length > max_searched_segment)
    return out;
  WEIR_TRY(auto fd, open_descriptor(file_, O_RDONLY));
  const auto read = [&](std::uint64_t from, std::uint64_t size) -> result<bytes> {
    bytes data(size);
    WEIR_TRY(auto got, read_at(fd.get(), data, offset + from, file_));
    if (got != size)
      return fail(errc::corrupt, "The piece file is truncated.", piece_.text());
    return data;
  };
  if (!spaced.empty()) { // no other content is shown, so `segment_roots` stays empty
    WEIR_TRY(out.place, prove_places_in({length, read}, padded_size_, std::move(spaced)));
    if (!verify(out))
      return fail(errc::corrupt, "The piece file does not match the piece CID.", piece_.text());
    return out;
  }
  WEIR_TRY(const auto car, read(0, length));
  WEIR_CHECK(prove_in_car(car, out));
  return out;
}

result<proved_content> verify(const content_proof& proof) {
  WEIR_TRY(auto wanted, piece_root(proof.piece));
  auto& s = proof.segment;
  if (proof.entry) {
    WEIR_TRY(auto proved, verify_inclusion({proof.subtree, *proof.entry}, s.root, s.size));
    if (proved.root != wanted || proved.padded_size != proof.piece_size)
      return fail(errc::invalid_argument, "The proof is for a different piece.", piece_cid_v1(proved.root).text(),
                  proof.piece.text());
    if (s.offset != proof.subtree.index * s.size)
      return fail(errc::invalid_argument, "The segment's offset does not match the proof.", std::to_string(s.offset));
  } else if (s.root != wanted || s.offset != 0 || s.size != proof.piece_size || proof.subtree != tree_proof{}) {
    return fail(errc::invalid_argument, "The proof has no index entry, and its segment is not the whole piece.",
                proof.piece.text());
  }
  proved_content out{piece_cid_v1(wanted), false, false};
  if (!proof.place)
    return out;
  if (proof.place->blocks.empty() || proof.place->blocks[0].id != proof.root)
    return fail(errc::invalid_argument, "The placement proof does not start with the content's root block.",
                proof.root.text());
  WEIR_TRY(out.whole, verify_places(*proof.place, s.root, s.size));
  out.placed = true;
  return out;
}

} // namespace weir
