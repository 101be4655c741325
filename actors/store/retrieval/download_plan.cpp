#include "actors/store/retrieval/download_plan.hpp"

#include "actors/model/replicas/replicas.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/hash/verify_many.hpp"
#include "storage/ipld/links.hpp"
#include "storage/unixfs/directory_node.hpp"
#include "storage/unixfs/folder_node.hpp"

#include <algorithm>
#include <atomic>

namespace weir {

namespace {

constexpr std::uint64_t max_merged_gap = 128 << 10, max_merged_range = 8 << 20;
/// A range of large blocks ends earlier, so that one file comes from several providers.
constexpr std::uint64_t large_block_size = 128 << 10, large_block_range = 4 << 20;
/// A node precedes its children in a CAR, so a DAG up to this size is requested together with its root.
constexpr std::uint64_t max_guessed_dag = 6 << 20;
constexpr std::uint64_t min_block_weight = 2 << 10, shard_weight = 16 << 10;

std::atomic<std::uint64_t> bytes_of_all_plans{0};

std::vector<wanted_block> followed_links(const wanted_block& parent, bytes_view block) {
  std::vector<wanted_block> found;
  const bool wants_all = parent.follows == wanted_block::links::all;
  if (std::vector<cid> ids; parent.id.codec() != codec::dag_pb) {
    if (wants_all && links_of(parent.id, block, ids))
      for (auto& id : ids)
        found.push_back({std::move(id), parent.follows});
    return found;
  }
  auto node = decode_dag_pb(block).value_or({});
  std::size_t index_digits = 0; // a link to a shard has only the index as its name
  if (!wants_all) {
    const auto message = unixfs::decode(node.data.value_or(bytes{}));
    if (!message || message->type != unixfs::data_type::hamt_shard)
      return found;
    index_digits = unixfs::hamt_prefix_size(unixfs::fanout_of(parent.id, *message).value_or(256));
  }
  for (auto& link : node.links)
    if (wants_all || unixfs::name_in(link).size() == index_digits)
      found.push_back({std::move(link.hash), parent.follows, wants_all ? link.tsize.value_or(0) : shard_weight});
  return found;
}

/// The bytes to request from the block's offset on.
std::uint64_t requested_length(const wanted_block& block, std::uint64_t piece_size) {
  constexpr std::uint64_t framing = 2 << 10;
  if (block.follows != wanted_block::links::all || block.size <= block.place.length || block.size > max_guessed_dag)
    return block.place.length;
  return std::min(block.size + block.size / 64 + framing, piece_size - block.place.offset);
}

} // namespace

std::uint64_t download_plan::item::weight() const {
  return std::clamp(std::max(place.length, is_expanded ? 0 : size), min_block_weight, max_total_bytes);
}

download_plan::~download_plan() {
  bytes_of_all_plans -= reserved_;
}

download_plan::position download_plan::find(const cid& id) {
  return contains(id) ? std::ranges::find(items_, id, &item::id) : items_.end();
}

void download_plan::insert(position before, std::vector<wanted_block> blocks) {
  for (auto& block : blocks) {
    if (items_.size() == max_blocks)
      return;
    if (block.id.empty() || (block.id.hash_code() == hash_code::identity && block.place.piece.empty()))
      continue;
    if (block.id.codec() == codec::raw)
      block.follows = wanted_block::links::none;
    ++counts_[block.id];
    ++added_blocks_;
    items_.insert(before, item{std::move(block)});
  }
}

void download_plan::set_state(item& block, stage state, std::uint64_t reserved) {
  if (const auto range = std::exchange(block.range, nullptr)) {
    range->items[block.slot].reset();
    --range->wanted;
  }
  const auto change = reserved - std::exchange(block.reserved, reserved); // wraps around for a decrease
  reserved_ += change;
  bytes_of_all_plans += change;
  block.state = state;
  block.data = bytes{};
}

void download_plan::expand(position at, bytes_view block) {
  if (std::exchange(at->is_expanded, true) || at->follows == wanted_block::links::none)
    return;
  auto links = followed_links(*at, block);
  at->is_leaf = links.empty();
  insert(std::next(at), std::move(links));
}

/// The block itself stays, because a step that is repeated reads it again.
void download_plan::advance_to(position at) {
  for (; items_.begin() != at; items_.pop_front()) {
    auto& passed = items_.front();
    passed_bytes_ += passed.weight();
    set_state(passed, stage::skipped);
    if (const auto count = counts_.find(passed.id); --count->second == 0)
      counts_.erase(count);
  }
  wake_reader();
}

std::optional<address> download_plan::take(const cid& id, bytes& out) {
  const auto at = find(id);
  if (at == items_.end() || at->state != stage::arrived)
    return std::nullopt;
  out = at->data;
  if (at->is_leaf) // a reader may read the nodes of a folder long before its files
    advance_to(at);
  if (passed_bytes_ >= window_ / 2 || added_blocks_ > items_.size() / 4) { // in large steps, which keep ranges long
    fill_window();
    reader_->start_queued();
  }
  return at->provider;
}

void download_plan::supply(const cid& id, bytes_view block, bool advances) {
  const auto at = advances || id.codec() != codec::raw ? find(id) : items_.end();
  if (at == items_.end())
    return;
  expand(at, block);
  if (advances && at->is_leaf)
    advance_to(at);
}

bool download_plan::wait(const cid& id, std::function<void()> done) {
  const auto at = find(id);
  if (at == items_.end() || context_.waiting.contains(this) || (!reader_ && items_.size() == 1))
    return false;
  if (!reader_)
    reader_ = std::make_shared<piece_reader>(context_.traffic, only_providers_);
  if (at->state == stage::announced) {
    if (at->follows != wanted_block::links::all)
      advance_to(at);
    fill_window();
  }
  if (const auto range = at->range)
    reader_->prioritize(range);
  if (at->state != stage::requested)
    return false;
  awaited_ = id;
  context_.waiting.emplace(this, std::move(done));
  return true;
}

void download_plan::wake_reader() {
  if (awaited_.empty())
    return;
  if (const auto at = find(awaited_); at != items_.end() && at->state == stage::requested)
    return;
  awaited_ = {};
  context_.post(std::move(context_.waiting.extract(this).mapped()));
}

void download_plan::reject(const address& provider, const block_place& wrong, const error& why) {
  context_.traffic.record(provider, wrong.piece, why, range_facts(wrong.offset, wrong.length));
  context_.traffic.suspect(provider);
  for (auto& block : items_)
    if (block.state == stage::arrived && block.provider == provider)
      set_state(block, stage::announced);
}

void download_plan::retry_skipped() {
  for (auto& block : items_)
    if (block.state == stage::skipped && block.place.piece.empty())
      block.state = stage::announced;
}

std::uint64_t download_plan::usable_size(const cid& piece_id, piece_sizes& sizes) {
  const auto [known, is_new] = sizes.try_emplace(piece_id);
  if (!is_new)
    return known->second;
  const auto& d = *context_.d;
  const auto state = d.look();
  if (d.cluster && !only_providers_) {
    const auto holders = cluster::holders_of(*d.cluster, *state, cluster::piece_object(piece_id));
    if (!holders) // its blocks are then read one by one, outside the plan
      return 0;
    for (const auto& holder : *holders)
      if (holder.id != d.cluster->self && cluster::is_responsive(*d.cluster, holder.id))
        return 0;
  }
  const auto found = state->get<piece>(piece_id);
  if (found && !context_.traffic.sources(piece_id).empty())
    known->second = found->value.plain_size();
  return known->second;
}

/// Returns whether the block is to be requested.
bool download_plan::locate(item& block, piece_sizes& sizes) {
  const auto is_usable = [&](const block_place& place) {
    return place.length > 0 && place.length <= max_merged_range
           && place.offset + place.length <= usable_size(place.piece, sizes);
  };
  if (is_usable(block.place))
    return true;
  if (block.id.hash_code() == hash_code::identity || (!only_providers_ && context_.is_local(block.id)))
    return false;
  const auto places = block_index{context_.d->commits.records}.find(block.id).value_or({});
  const auto place = std::ranges::find_if(places, is_usable);
  if (place != places.end())
    block.place = *place;
  return place != places.end();
}

void download_plan::fill_window() {
  window_ = (max_total_bytes - std::min(max_total_bytes, bytes_of_all_plans - reserved_)) / 4;
  piece_sizes sizes;
  std::vector<position> chosen;
  std::uint64_t ahead = 0;
  for (auto at = items_.begin(); at != items_.end() && ahead < window_; ahead += at++->weight()) {
    if (at->state != stage::announced)
      continue;
    if (bytes node; !only_providers_ && at->id.codec() == codec::dag_pb && context_.find_node(at->id, node))
      expand(at, node);
    if ((at->is_expanded && at->id.codec() != codec::raw) || !locate(*at, sizes)) {
      at->state = stage::skipped;
      continue;
    }
    const auto length = requested_length(*at, sizes[at->place.piece]);
    if (reserved_ + length > window_)
      break;
    set_state(*at, stage::requested, length);
    chosen.push_back(at);
  }
  passed_bytes_ = added_blocks_ = 0;
  merge(chosen);
}

void download_plan::merge(const std::vector<position>& blocks) {
  auto sorted = blocks;
  std::ranges::sort(sorted, {}, [](position at) { return std::tie(at->place.piece, at->place.offset); });
  std::shared_ptr<merged_range> range;
  for (const auto at : sorted) {
    const auto& place = at->place;
    const auto end = place.offset + at->reserved;
    if (!range || range->piece != place.piece || place.offset > range->offset + range->length + max_merged_gap
        || end - range->offset > std::max(max_merged_range, range->length)
        || (place.length >= large_block_size && place.offset - range->offset >= large_block_range))
      range = make_range(place);
    range->length = std::max(range->length, end - range->offset);
    range->records_success = at->id.hash_code() != hash_code::identity;
    at->range = range;
    at->slot = range->items.size();
    range->items.emplace_back(at);
  }
  for (const auto at : blocks) // in the order in which the reader needs them
    if (at->range->wanted++ == 0)
      reader_->add(at->range);
}

std::shared_ptr<download_plan::merged_range> download_plan::make_range(const block_place& start) {
  auto range = std::make_shared<merged_range>();
  range->piece = start.piece;
  range->offset = start.offset;
  range->verify = [weak = weak_from_this(), &own = *range](bytes_view data, const address& from) {
    const auto me = weak.lock();
    return me ? me->accept(own, data, from) : status{};
  };
  range->describe = [weak = weak_from_this(), &own = *range] {
    return weak.expired() ? records::facts{} : own.describe_missing_block();
  };
  range->done = [weak = weak_from_this(), &own = *range](const result<retrieved_range>& outcome) {
    if (const auto me = weak.lock(); me && !outcome)
      me->abandon(own);
  };
  return range;
}

records::facts download_plan::merged_range::describe_missing_block() const {
  for (const auto& slot : items) {
    if (!slot)
      continue;
    const auto& block = **slot;
    const bool is_frames = block.id.hash_code() == hash_code::identity; // of a data set
    return range_facts(block.place.offset, block.place.length, is_frames ? cid{} : block.id);
  }
  return {};
}

void download_plan::accept_block(position at, bytes_view block, const address& from) {
  set_state(*at, stage::arrived, block.size());
  at->data = to_bytes(block);
  at->provider = from;
  if (at->id.codec() == codec::dag_pb)
    context_.cache_node(at->id, at->data);
  expand(at, block);
}

status download_plan::accept(merged_range& range, bytes_view data, const address& from) {
  const auto bytes_at = [&](const block_place& place) {
    return data.subspan(place.offset - range.offset, place.length);
  };
  const auto is_inside = [&](const block_place& place) {
    return place.piece == range.piece && place.offset >= range.offset
           && place.offset + place.length <= range.offset + range.length;
  };
  std::vector<named_block> hashed;
  for (const auto& slot : range.items)
    if (slot && (*slot)->id.hash_code() != hash_code::identity)
      hashed.push_back({&(*slot)->id, bytes_at((*slot)->place)});
  const auto verified = verify_blocks(hashed);
  auto next_verified = verified.begin();
  status outcome;
  piece_sizes sizes;
  bool has_new_blocks = false;
  for (const auto& slot : range.items) {
    if (!slot)
      continue;
    const auto at = *slot, after = std::next(at);
    if (at->id.hash_code() == hash_code::identity || (next_verified++)->ok())
      accept_block(at, bytes_at(at->place), from);
    else
      outcome =
          fail(errc::corrupt, "The data that the provider returned does not match the block's CID.", at->id.text());
    for (auto below = std::next(at); below != after; ++below)
      if (!locate(*below, sizes) || !is_inside(below->place) || reserved_ + below->place.length > window_
          || !verify_block(below->id, bytes_at(below->place)))
        has_new_blocks = true;
      else
        accept_block(below, bytes_at(below->place), from);
  }
  if (has_new_blocks)
    fill_window();
  wake_reader();
  return outcome;
}

/// The ranges of the piece that have not started would fail too.
void download_plan::abandon(const merged_range& range) {
  if (range.wanted == 0)
    return;
  for (auto& block : items_)
    if (block.range && (block.range.get() == &range || (block.range->piece == range.piece && !block.range->is_started)))
      set_state(block, stage::skipped);
  wake_reader();
}

} // namespace weir
