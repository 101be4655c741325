#include "actors/filecoin/deals/maker/estimated_pieces.hpp"

#include "actors/model/deals/transfer_size.hpp"
#include "actors/model/pieces/encrypted_plan.hpp"
#include "actors/model/pieces/piece_room.hpp"
#include "actors/model/pieces/piece_sizes.hpp"
#include "storage/encrypted/outer_layout.hpp"

#include <deque>
#include <numeric>

namespace weir {

namespace piece_estimation {

constexpr std::uint64_t car_header_bytes = 59; ///< with one SHA-256 CID as root
constexpr std::uint64_t car_root_bytes = 42;
constexpr std::uint64_t car_frame_bytes = 39; ///< length and CID before each block
constexpr std::uint64_t block_offset_bytes = 40;
constexpr std::uint64_t link_bytes = 52; ///< in the node above a file's leaves
constexpr std::uint64_t chunk_bytes = 1 << 20;

/// Plans one bucket. A content's number is its position.
struct bucket_plan {
  std::span<const sized_content> contents;
  const piece_options& options;
  estimated_pieces& pieces;
  std::vector<bool> is_split = std::vector<bool>(contents.size());

  /// Counts the pieces that only this content's parts fill, and returns the size of its last part.
  std::uint64_t split(std::uint32_t number, std::uint64_t size, std::uint64_t room) {
    const auto full = (std::max<std::uint64_t>(size, 1) - 1) / room;
    is_split[number] = full != 0;
    if (full != 0)
      pieces.add(options.max_piece, options.max_piece / 128 * 127, false, full);
    return size - full * room;
  }
  bool has_full_pieces() const { return std::ranges::find(is_split, true) != is_split.end(); }
  waiting_rank ranks() const {
    return
        [this](std::uint32_t number) { return is_split[number] ? std::nullopt : std::optional<std::int64_t>{number}; };
  }

  std::vector<planned_segment> plain_segments() {
    const auto room = options.max_piece / 128 * 127;
    std::vector<planned_segment> segments;
    planned_segment shared;
    for (std::uint32_t number = 0; number < contents.size(); ++number) {
      const auto& c = contents[number];
      if (c.is_duplicate)
        continue;
      const auto size = split(number, car_header_bytes + c.dag_size + c.blocks * car_frame_bytes, room);
      const bool shares = !options.dense && !is_split[number] && size < shared_below;
      if (shares && closes_shared_segment(shared.car_size, size, options))
        segments.push_back(std::exchange(shared, {}));
      auto& into = shares ? shared : segments.emplace_back();
      into.car_size += size;
      if (options.may_overflow)
        into.contents.push_back({{}, 0, 1, {}, number});
    }
    if (shared.car_size != 0)
      segments.push_back(std::move(shared));
    return segments;
  }

  /// Returns the numbers of the contents that wait for the next bucket.
  std::vector<std::uint32_t> plan_plain() {
    auto planned = fill_pieces(plain_segments(), options);
    piece_overflow overflow{ranks()};
    if (options.may_overflow)
      planned = without_overflow(std::move(planned), options, overflow, has_full_pieces());
    for (const auto& segments : planned) {
      piece_room measure{options};
      std::uint64_t payload = 0;
      for (const auto& s : segments) {
        measure.add(s);
        payload += s.car_size;
      }
      pieces.add(measure.size(), payload, segments.size() > 1);
    }
    std::vector<std::uint32_t> waiting;
    waiting.reserve(overflow.left_out.size());
    for (const auto& part : overflow.left_out)
      waiting.push_back(part.number);
    return waiting;
  }

  std::vector<std::uint32_t> plan_encrypted() {
    constexpr std::uint64_t fixed_bytes = 1024 + typical_name_size;
    const auto room = std::max(encrypted::max_plain_size(options.max_piece), 2 * fixed_bytes) - fixed_bytes;
    std::vector<plain_measure> all, items;
    for (std::uint32_t number = 0; number < contents.size(); ++number) {
      const auto& c = contents[number];
      const auto size = c.dag_size + c.blocks * (car_frame_bytes + block_offset_bytes);
      all.push_back(c.is_duplicate ? plain_measure{.names = typical_name_size}
                                   : plain_measure{car_root_bytes, split(number, size, room), 0, typical_name_size});
    }
    const auto waits = options.may_overflow ? choose_encrypted_overflow(all, ranks(), options, has_full_pieces())
                                            : std::vector<bool>(all.size());
    std::vector<std::uint32_t> waiting;
    for (std::uint32_t number = 0; number < all.size(); ++number)
      waits[number] ? waiting.push_back(number) : items.push_back(all[number]);
    for (const auto& chosen : distribute_encrypted(items, options)) {
      plain_measure sum;
      for (const auto i : chosen)
        sum = sum + items[i];
      pieces.add(sum.padded_size(options), encrypted::outer_size(sum.plain_size()), false);
    }
    return waiting;
  }

  std::vector<std::uint32_t> plan(bool encrypted) { return encrypted ? plan_encrypted() : plan_plain(); }
};

/// The class of each file, mixed evenly and always in the same way.
std::deque<std::size_t> mixed_order(std::span<const file_class> files) {
  std::vector<std::size_t> sorted;
  for (std::size_t i = 0; i < files.size(); ++i)
    sorted.insert(sorted.end(), files[i].count, i);
  auto stride = sorted.size() * 618'034 / 1'000'000 + 1; // the golden ratio
  while (!sorted.empty() && std::gcd(stride, sorted.size()) != 1)
    ++stride;
  std::deque<std::size_t> mixed;
  for (std::size_t i = 0; i < sorted.size(); ++i)
    mixed.push_back(sorted[i * stride % sorted.size()]);
  return mixed;
}

struct bucket_run {
  bool encrypted;
  piece_options options;
  const bucket_policy& policy;
  estimated_pieces pieces{};
  std::vector<std::size_t> classes{}; ///< of the contents of the open bucket
  std::vector<sized_content> contents{};
  bool has_overflow = false; ///< the open bucket's padding needs no approval

  /// Packs every bucket that becomes ready, and leaves the last one open.
  void store(std::span<const file_class> files) {
    const auto empty = new_bucket({}, policy, {}, epoch{0}, {});
    auto open = empty;
    for (auto queue = mixed_order(files); !queue.empty();) {
      classes.push_back(queue.front());
      queue.pop_front();
      contents.push_back(sized_file(files[classes.back()].size));
      fill(open, 1, contents.back().dag_size, policy, epoch{0});
      const auto why = why_ready(open, epoch{0});
      if (why == bucket_ready::open)
        continue;
      const auto waiting = pack(why == bucket_ready::size && !options.dense);
      for (auto number = waiting.rbegin(); number != waiting.rend(); ++number)
        queue.push_front(classes[*number]);
      open = empty;
      classes.clear();
      contents.clear();
    }
  }

  std::vector<std::uint32_t> pack(bool may_overflow) {
    options.may_overflow = may_overflow;
    estimated_pieces made;
    auto waiting = bucket_plan{contents, options, made}.plan(encrypted);
    if (std::exchange(has_overflow, !waiting.empty()))
      for (auto& [size, sums] : made.by_padded_size)
        sums.has_mostly_padding = false;
    pieces.add(made, 1);
    return waiting;
  }
};

} // namespace piece_estimation

void estimated_pieces::add(std::uint64_t padded_size, std::uint64_t payload, bool is_aggregate, std::uint64_t count) {
  auto& sums = by_padded_size[padded_size];
  sums.count += count;
  sums.payload += count * payload;
  sums.transfer += count * transfer_size_for(padded_size, payload, is_aggregate);
  sums.has_mostly_padding |= is_mostly_padding(payload, padded_size);
}

void estimated_pieces::add(const estimated_pieces& more, std::uint64_t times) {
  for (const auto& [padded_size, theirs] : more.by_padded_size) {
    auto& sums = by_padded_size[padded_size];
    sums.count += times * theirs.count;
    sums.payload += times * theirs.payload;
    sums.transfer += times * theirs.transfer;
    sums.has_mostly_padding |= theirs.has_mostly_padding;
  }
}

sized_content sized_file(std::uint64_t size) {
  using namespace piece_estimation;
  const auto leaves = (size + chunk_bytes - 1) / chunk_bytes;
  return leaves <= 1 ? sized_content{size, 1} : sized_content{size + leaves * link_bytes, leaves + 1};
}

estimated_pieces pieces_of_contents(std::span<const sized_content> contents, bool encrypted,
                                    const piece_options& options) {
  estimated_pieces pieces;
  piece_estimation::bucket_plan{contents, options, pieces}.plan(encrypted);
  return pieces;
}

/// What a sample leaves in its open bucket is planned in the next round, which has at most half as many files.
estimated_pieces pieces_of_files(std::vector<file_class> files, bool encrypted, const piece_options& options,
                                 const bucket_policy& policy) {
  constexpr auto max_planned_files = 4 * max_bucket_count;
  estimated_pieces all;
  for (;;) {
    std::uint64_t count = 0;
    for (const auto& each : files)
      count += each.count;
    const auto times = std::max<std::uint64_t>(1, (count + max_planned_files - 1) / max_planned_files);
    auto sample = files;
    for (std::size_t i = 0; i < files.size(); ++i) {
      sample[i].count /= times;
      files[i].count %= times;
    }
    piece_estimation::bucket_run run{encrypted, options, policy};
    run.store(sample);
    if (times == 1)
      run.pack(false);
    all.add(run.pieces, times);
    if (times == 1)
      return all;
    for (const auto i : run.classes)
      files[i].count += times;
  }
}

} // namespace weir
