#include "actors/recovery/rebuild/piece_listing.hpp"

#include "messages/types/varint.hpp"
#include "storage/car/car_header.hpp"
#include "storage/pieces/aggregate.hpp"
#include "storage/pieces/commp.hpp"
#include "storage/pieces/piece_cid.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

using encrypted::range_reader;

/// Appends the roots of the CAR that `segment` describes.
status list_car_roots(const range_reader& read, placement segment, std::vector<placement>& found) {
  bytes head(std::min<std::uint64_t>(segment.length, 4096));
  WEIR_CHECK(read(segment.offset, head));
  bytes_view rest = head;
  const auto size = take_varint(rest).value_or(0);
  const auto prefix = head.size() - rest.size();
  if (size == 0 || size > max_car_header || prefix + size > segment.length)
    return fail(errc::malformed, "The piece does not begin with a CAR.");
  if (prefix + size > head.size()) {
    head.resize(prefix + size);
    WEIR_CHECK(read(segment.offset, head));
  }
  WEIR_TRY(const auto roots, decode_car_header(bytes_view{head}.subspan(prefix, size)));
  for (const auto& root : roots) {
    segment.root = root;
    found.push_back(segment);
  }
  return {};
}

/// Returns no segments for a piece without an index. The piece CID authenticates the others.
result<std::vector<data_segment>> read_remote_index(const range_reader& read, const remote_piece& p) {
  constexpr std::uint64_t index_slice = 127 * 512;
  std::vector<data_segment> segments;
  if (p.padded_size <= 4 * index_entry_size)
    return segments;
  for (auto at = unpadded_size_of(index_offset(p.padded_size)); at < p.unpadded_size(); at += index_slice) {
    bytes slice(std::min(index_slice, p.unpadded_size() - at));
    WEIR_CHECK(read(at, slice));
    const auto more = parse_index(slice, p.padded_size);
    segments.insert(segments.end(), more.begin(), more.end());
    if (more.size() < 2 * (index_slice / 127))
      break;
  }
  if (segments.empty())
    return segments;
  WEIR_TRY(const auto whole, aggregate::create(p.padded_size, std::move(segments)));
  if (piece_cid_v1(whole.root()) != p.id)
    return fail(errc::corrupt, "The index does not match the piece CID.");
  return whole.segments();
}

result<std::vector<placement>> list_plain_piece(const range_reader& read, const remote_piece& p) {
  WEIR_TRY(const auto segments, read_remote_index(read, p));
  std::vector<placement> found;
  if (segments.empty())
    WEIR_CHECK(list_car_roots(read, {{}, 0, 1, p.id, 0, 0, p.unpadded_size(), {}}, found));
  for (std::uint32_t i = 0; i < segments.size(); ++i)
    WEIR_CHECK(list_car_roots(
        read, {{}, 0, 1, p.id, i, unpadded_size_of(segments[i].offset), unpadded_size_of(segments[i].size), {}},
        found));
  return found;
}

bool is_same_listing(const std::vector<placement>& a, const std::vector<placement>& b) {
  return std::ranges::equal(
      a, b, [](const placement& x, const placement& y) { return x.root == y.root && x.offset == y.offset; });
}

} // namespace

bool is_aggregate(const range_reader& read, const remote_piece& p) {
  return !read_remote_index(read, p).value_or({}).empty();
}

result<std::vector<placement>> list_piece(remote_pieces& pieces, const remote_piece& p) {
  if (p.list) { // the header of its CAR has only the first roots
    std::vector<placement> found;
    encrypted::name_list_visitor visitor;
    visitor.content = [&](const encrypted::listed_content& listed) {
      found.push_back({{}, 0, 1, p.id, 0, 0, p.directory.data_size, listed.root});
      return status{};
    };
    if (pieces.read_list(p, visitor) && !found.empty())
      return found;
  }
  if (p.kind == piece_kind::encrypted) {
    WEIR_TRY(const auto plain, pieces.open_plain(p));
    std::vector<placement> found;
    WEIR_CHECK(list_car_roots(plain, {{}, 0, 1, p.id, 0, 0, p.directory.data_size, {}}, found));
    return found;
  }
  if (p.kind != piece_kind::plain)
    return fail(errc::unreachable, p.problem);
  auto& providers = pieces.providers();
  std::vector<std::vector<placement>> answers;
  auto why = fail(errc::corrupt, "Its providers disagree about what it contains.");
  for (const auto& id : providers.ranked(p.deals)) {
    if (answers.size() == 1 && providers.is_down(id))
      continue;
    auto listed = list_plain_piece(providers.reader(id, p.id), p);
    if (!listed) {
      auto blamed = providers.blame(id, listed.error());
      why = answers.empty() ? std::move(blamed) : why;
    } else if (std::ranges::any_of(answers, [&](const auto& other) { return is_same_listing(other, *listed); })) {
      return listed;
    } else {
      answers.push_back(*std::move(listed));
    }
  }
  if (answers.size() == 1)
    return std::move(answers.front());
  return why;
}

} // namespace weir::recovery
