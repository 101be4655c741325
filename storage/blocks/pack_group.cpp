#include "storage/blocks/pack_group.hpp"

#include "messages/types/varint.hpp"
#include "storage/car/car_header.hpp"

#include <algorithm>
#include <cstring>

namespace weir {

namespace {

/// A growing pack is nobody's DAG: its root is the empty identity CID.
const bytes& pack_header() {
  static const bytes header = car_header({cid::v1(codec::raw, hash_code::identity, {})});
  return header;
}

/// What a group may be longer than its limit: one block, its front, a header
/// in the place of that, zeros up to a page.
constexpr std::size_t slack = most_small_block + 4 * append_file::page;

} // namespace

void pack_group::batch::add(const cid& id, bytes_view block, std::uint64_t absent_at) {
  std::string length; // short: it takes no memory
  put_varint(length, id.data().size() + block.size());
  auto append = [this](bytes_view part) {
    std::memcpy(memory.data() + used, part.data(), part.size());
    used += part.size();
  };
  append(as_bytes(length));
  append(id.data());
  const auto key_size = id.multihash().size();
  entries.push_back({static_cast<std::uint32_t>(used - key_size), static_cast<std::uint32_t>(key_size),
                     static_cast<std::uint32_t>(used), static_cast<std::uint32_t>(block.size()), absent_at});
  if (!block.empty())
    append(block);
  const auto& e = entries.back();
  by_key.emplace(as_text(view(e.key, e.key_size)), static_cast<std::uint32_t>(entries.size() - 1));
}

void pack_group::batch::join(const owner_pointer& owner) {
  owner->group = std::max(owner->group, number);
  if (std::find(owners.begin(), owners.end(), owner) == owners.end())
    owners.push_back(owner);
}

void pack_group::batch::clear() {
  entries.clear();
  by_key.clear();
  owners.clear();
  used = front = 0;
  failed = {};
}

pack_group::~pack_group() {
  if (pack_)
    (void)packs_.note_growth(pack_, false); // else the next `open` reads what came since
}

/// With the lock held: buffers, and the pack that grew when the store was last open.
status pack_group::prepare() {
  if (ready_)
    return {};
  for (auto* b : {&open_, &writing_, &indexing_})
    b->memory.resize(limits_.group_bytes + slack);
  begin_pack(open_);
  ready_ = true;
  auto last = packs_.growing();
  if (!last || last->leaving || last->bytes >= limits_.pack_bytes || packs_.find(last->file) != last)
    return {};
  auto file = append_file::open(last->file);
  const std::uint64_t end = last->bytes, start = end / append_file::page * append_file::page;
  if (!file || !file->cut(end) || !file->read({open_.memory.data(), static_cast<std::size_t>(end - start)}, start))
    return {}; // a new one, then
  open_.start = start;
  open_.used = open_.front = static_cast<std::size_t>(end - start);
  open_.fresh = false;
  file_ = std::move(*file);
  pack_ = std::move(last);
  noted_ = end;
  return {};
}

/// The blocks in it, if any, become the first of a new pack.
void pack_group::begin_pack(batch& b) const {
  const auto& header = pack_header();
  const auto by = static_cast<std::uint32_t>(header.size() - b.front); // modulo 2^32
  std::memmove(b.memory.data() + header.size(), b.memory.data() + b.front, b.used - b.front);
  std::memcpy(b.memory.data(), header.data(), header.size());
  b.used = b.used - b.front + header.size();
  b.front = header.size();
  b.start = 0;
  b.fresh = true;
  b.by_key.clear();
  for (std::uint32_t i = 0; i < b.entries.size(); ++i) {
    auto& e = b.entries[i];
    e.key += by;
    e.at += by;
    b.by_key.emplace(as_text(b.view(e.key, e.key_size)), i);
  }
}

/// Only whole pages are written: the last one of the group before comes first again.
void pack_group::go_on_after(batch& next, const batch& before) {
  const auto end = before.end();
  next.number = before.number + 1;
  next.fresh = false;
  next.start = end / append_file::page * append_file::page;
  next.used = next.front = static_cast<std::size_t>(end - next.start);
  std::memcpy(next.memory.data(), before.memory.data() + (before.used - next.front), next.front);
}

pack_group::batch pack_group::*pack_group::find(bytes_view multihash, entry& found) const {
  for (auto stage : {&pack_group::open_, &pack_group::writing_, &pack_group::indexing_}) {
    const auto& b = this->*stage;
    if (auto it = b.by_key.find(as_text(multihash)); it != b.by_key.end()) {
      found = b.entries[it->second];
      return stage;
    }
  }
  return nullptr;
}

result<std::optional<bool>> pack_group::put(const owner_pointer& owner, const cid& id, bytes_view block,
                                            const looked& when) {
  lock held{mutex_};
  WEIR_CHECK(owner->failed);
  WEIR_CHECK(prepare());
  if (ended_ != when.ended)
    return std::optional<bool>{};
  entry known;
  if (auto stage = find(id.multihash(), known)) {
    (this->*stage).join(owner);
    return std::optional{false};
  }
  const auto size = id.data().size() + block.size();
  if (!open_.entries.empty() && open_.used + size + varint_size(size) > limits_.group_bytes) {
    advance(held);
    return std::optional<bool>{};
  }
  open_.add(id, block, when.absent_at);
  open_.join(owner);
  ++waiting_;
  return std::optional{true};
}

status pack_group::flush(const owner_pointer& owner) {
  lock held{mutex_};
  while (owner->group > ended_)
    advance(held);
  return owner->failed;
}

bool pack_group::read(bytes_view multihash, bytes& out) const {
  if (waiting_ == 0)
    return false;
  std::lock_guard held{mutex_};
  entry found;
  auto stage = find(multihash, found);
  if (stage == nullptr)
    return false;
  out = to_bytes((this->*stage).view(found.at, found.size));
  return true;
}

std::optional<std::uint64_t> pack_group::size_of(bytes_view multihash) const {
  if (waiting_ == 0)
    return std::nullopt;
  std::lock_guard held{mutex_};
  entry found;
  return find(multihash, found) ? std::optional<std::uint64_t>{found.size} : std::nullopt;
}

} // namespace weir
