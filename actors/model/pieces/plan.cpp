#include "actors/model/pieces/plan.hpp"

#include "actors/model/pieces/dense_plan.hpp"
#include "actors/model/pieces/piece_room.hpp"
#include "storage/car/car_header.hpp"
#include "storage/filecoin/cbor.hpp"
#include "storage/pieces/piece_file.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <unordered_map>
#include <unordered_set>

namespace weir {

namespace {

std::uint64_t frames_size(const std::vector<planned_block>& blocks) {
  std::uint64_t sum = 0;
  for (auto& b : blocks)
    sum += car_frame_size(b.id, b.size);
  return sum;
}

void measure(planned_segment& s) {
  s.car_size = car_header(s.roots()).size() + frames_size(s.blocks);
}

/// Payload that surely fits into a piece of its own.
std::uint64_t room_in(std::uint64_t padded) {
  return padded / 128 * 127;
}

/// The blocks in their order, cut where a part is full.
std::vector<planned_segment> cut(content_blocks c, std::uint64_t room) {
  std::vector<planned_segment> parts;
  std::uint64_t size = 0;
  for (auto& b : c.blocks) {
    auto frame = car_frame_size(b.id, b.size);
    if (parts.empty() || size + frame > room) {
      parts.push_back({{{c.content, static_cast<std::uint32_t>(parts.size()), 1, b.id, c.number}}, {}, 0});
      size = car_header({b.id}).size();
    }
    size += frame;
    parts.back().blocks.push_back(std::move(b));
  }
  for (auto& p : parts) {
    p.contents[0].parts = static_cast<std::uint32_t>(parts.size());
    measure(p);
  }
  return parts;
}

/// Small contents one after the other into shared segments.
class sharing {
public:
  void add(planned_segment s, const piece_options& options, std::vector<planned_segment>& out) {
    if (closes_shared_segment(open_.car_size, s.car_size, options)
        || open_.contents.size() == filecoin::cbor_max_elements)
      flush(out);
    open_.car_size += s.car_size; // an upper bound, because one header is shorter than those that it replaces
    for (auto& b : s.blocks)
      if (seen_.insert(std::string{as_text(b.id.multihash())}).second)
        open_.blocks.push_back(std::move(b));
      else
        open_.car_size -= car_frame_size(b.id, b.size);
    open_.contents.push_back(std::move(s.contents[0]));
  }
  void flush(std::vector<planned_segment>& out) {
    if (!open_.contents.empty())
      measure(out.emplace_back(std::move(open_)));
    open_ = {};
    seen_.clear();
  }

private:
  planned_segment open_;
  std::unordered_set<std::string> seen_;
};

/// Contents with the same root: one of them is planned, the others travel with it.
class same_roots {
public:
  explicit same_roots(std::vector<content_blocks>& contents) {
    std::unordered_map<std::string_view, const content_id*> first;
    std::vector<bool> is_repeated;
    is_repeated.reserve(contents.size());
    for (const auto& c : contents) {
      const auto [known, is_new] = first.try_emplace(as_text(c.root.data()), &c.content);
      if (!is_new)
        others_[*known->second].emplace_back(c.content, c.number);
      is_repeated.push_back(!is_new);
    }
    std::erase_if(contents, [&](const content_blocks& c) -> bool {
      return is_repeated[static_cast<std::size_t>(&c - contents.data())];
    });
  }

  /// Each right behind the one that was planned.
  void join(planned_segment& s) const {
    std::vector<planned_part> all;
    for (auto& planned : s.contents) {
      all.push_back(planned);
      if (auto found = others_.find(planned.content); found != others_.end())
        for (auto& [id, number] : found->second)
          all.push_back({id, planned.part, planned.parts, planned.root, number});
    }
    s.contents = std::move(all);
  }

private:
  std::map<content_id, std::vector<std::pair<content_id, std::uint32_t>>> others_;
};

/// Curio indexes a piece as one CAR, up to the first zero where a frame would begin. If the next segment followed a
/// CAR directly, indexing would fail and the piece would never be served. A CAR that fills the largest piece is alone.
void terminate_if_full(planned_segment& s, const piece_options& options) {
  if (s.car_size == room_in(piece_size_for(s.car_size)) && s.car_size < room_in(options.max_piece)) {
    s.zero_terminated = true;
    ++s.car_size;
  }
}

std::optional<error> look_at_sizes(const content_blocks& c, std::uint64_t room) {
  for (auto& b : c.blocks)
    if (car_header({b.id}).size() + car_frame_size(b.id, b.size) > room)
      return fail(errc::too_large, "A block of the content does not fit into the largest piece.",
                  std::to_string(b.size), std::to_string(room));
  return std::nullopt;
}

} // namespace

std::vector<cid> planned_segment::roots(std::size_t limit) const {
  std::vector<cid> all;
  for (auto& c : contents)
    if (all.size() < limit && (all.empty() || all.back() != c.root))
      all.push_back(c.root);
  return all;
}

bool closes_shared_segment(std::uint64_t size, std::uint64_t more, const piece_options& options) {
  if (size == 0)
    return false;
  const auto room = room_in(std::max(piece_size_for(size), shared_below));
  // A segment that is exactly full would need a terminating zero.
  return size + more >= room_in(options.max_piece) || (size + more >= room && size + piece_size_for(room) / 8 >= room);
}

std::vector<unpackable> too_large_of(const std::vector<content_blocks>& contents, const piece_options& options) {
  std::vector<unpackable> found;
  for (auto& c : contents)
    if (auto why = look_at_sizes(c, room_in(options.max_piece)))
      found.push_back({c.content, *std::move(why)});
  return found;
}

result<std::vector<planned_piece>> plan_pieces(std::vector<content_blocks> contents, const piece_options& options) {
  same_roots same{contents};
  std::vector<planned_segment> segments;
  std::map<owner_id, sharing> by_owner; // a proof shows the bytes beside a block
  for (auto& c : contents) {
    auto& shared = by_owner[c.owner];
    if (auto why = look_at_sizes(c, room_in(options.max_piece)))
      return *std::move(why);
    auto parts = cut(std::move(c), room_in(options.max_piece));
    if (!options.dense && parts.size() == 1 && parts[0].car_size < shared_below)
      shared.add(std::move(parts[0]), options, segments);
    else
      std::move(parts.begin(), parts.end(), std::back_inserter(segments));
  }
  for (auto& [owner, shared] : by_owner)
    shared.flush(segments);
  for (auto& s : segments) {
    same.join(s);
    if (!options.dense && segments.size() > 1)
      terminate_if_full(s, options);
  }
  return fill_pieces(std::move(segments), options);
}

std::vector<planned_piece> fill_pieces(std::vector<planned_segment> segments, const piece_options& options) {
  if (options.dense)
    return fill_dense_pieces(std::move(segments), options);
  std::vector<planned_piece> full;
  piece_room room{options};
  for (auto& s : segments) {
    if (full.empty() || !room.would_fit(s, options.max_piece)) {
      full.emplace_back();
      room = piece_room{options};
    }
    room.add(s);
    full.back().push_back(std::move(s));
  }
  std::vector<planned_piece> pieces;
  for (auto& p : full)
    std::ranges::move(divide(std::move(p), options), std::back_inserter(pieces));
  return pieces;
}

} // namespace weir
