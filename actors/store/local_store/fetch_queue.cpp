#include "actors/store/local_store/fetch_queue.hpp"

#include "actors/model/verdict/blocked_upkeep.hpp"
#include "storage/support/file.hpp"

#include <algorithm>

namespace weir::local_store {

namespace {

constexpr std::size_t max_upkeep_downloads = 4;
constexpr std::size_t max_idle_downloads = 4;
constexpr std::chrono::hours max_idle_download_age{72};
constexpr std::chrono::minutes max_restore_wait{10};

/// Visits the files of unfinished downloads. The verifier's own temporary file is not one.
void each_download(const piece_shelf& shelf,
                   const std::function<void(const cid&, const std::filesystem::directory_entry&)>& visit) {
  std::error_code code;
  for (std::filesystem::directory_iterator it{shelf.unfinished({}).parent_path(), code}, end; !code && it != end;
       it.increment(code)) {
    const auto name = it->path().filename().string();
    if (name.find(".fetch") == std::string::npos || name.find(".fetch-anew") != std::string::npos)
      continue;
    if (const auto id = cid::parse(name.substr(0, name.find('.'))))
      visit(*id, *it);
  }
}

/// Whether a piece may stay on the disk for good, beside the `taken` bytes of the other fetched pieces. Together they
/// leave `for_paid` free, and a quarter of the room unless there is only this one.
bool fits_if_unpaid(std::uint64_t size, std::uint64_t taken, std::uint64_t room, std::uint64_t for_paid) {
  return taken + size + std::max(for_paid, room / 4) <= room || (taken == 0 && for_paid == 0);
}

} // namespace

status fetch_queue::want(const restore_piece& request) {
  WEIR_TRY(const auto found, parts_.newest()->find<piece>(request.piece));
  auto& entry = wanted_[request.piece];
  if (request.for_deals) {
    entry.for_deals = request.for_deals;
  } else {
    const auto p = found ? found->value : piece{};
    const auto as_replica = p.state == piece_state::built ? disk_use::packing : disk_use::copy; // it frees the blocks
    const auto use = request.is_replica ? as_replica : p.local ? disk_use::repair : disk_use::restore;
    entry.otherwise = std::min(use, entry.otherwise.value_or(use));
  }
  if (entry.waiter)
    wake();
  return {};
}

task<nothing> fetch_queue::acquire(const piece& p) {
  if (!disk().is_connected())
    return nothing{};
  auto& entry = wanted_[p.cid];
  entry.what = p;
  entry.since = parts_.owner.now();
  auto granted = entry.waiter.emplace().get_task();
  if (entry.otherwise)
    run_after(parts_.owner.self(), parts_.env().commits.timer, max_restore_wait, [this] { wake(); });
  wake();
  return granted;
}

void fetch_queue::release(const cid& id, bool may_resume) {
  const auto entry = wanted_.find(id);
  if (entry == wanted_.end() || !std::exchange(entry->second.room, nullptr))
    return;
  if (may_resume)
    prune_downloads();
  else
    remove_downloads([&id](const cid& other) { return other != id; });
  wake();
}

void fetch_queue::wake() {
  is_due_ = std::ranges::any_of(wanted_, [](const auto& entry) { return entry.second.waiter.has_value(); });
  if (is_due_ && !std::exchange(is_granting_, true))
    parts_.owner.run_detached("cannot give room to fetches", grant_while_due());
}

task<nothing> fetch_queue::grant_while_due() {
  while (std::exchange(is_due_, false)) {
    // A download that ends during the survey counts twice, until the round that its end asks for.
    std::uint64_t fetching = 0;
    std::size_t downloads = 0;
    bool has_upkeep = false;
    for (const auto& [id, entry] : wanted_) {
      has_upkeep = has_upkeep || (entry.waiter && entry.for_deals);
      downloads += entry.room && entry.is_upkeep ? 1 : 0;
      fetching += entry.room && entry.is_upkeep ? room_to_fetch(entry.what) : 0;
    }
    outcomes ended;
    if (has_upkeep && downloads < max_upkeep_downloads) {
      auto survey = [shelf = parts_.shelf, d = parts_.env(), fetching]() -> result<upkeep_survey> {
        auto& account = shelf->ledger().disk();
        const auto outlook = account.read_outlook();
        const auto room = account.available() + fetching + outlook.returning() + outlook.blocked;
        // One room may be that of the piece which asks.
        WEIR_TRY(auto payable, read_payable_fetches(*d.look(), room + with_fetch_margin(room), d.clock->now()));
        return upkeep_survey{outlook, std::move(payable)};
      };
      WEIR_AWAIT_RESULT(const auto found, parts_.owner.run_blocking(pool_lane::read, std::move(survey)));
      parts_.owner.report_outcome("room for fetches", to_status(found));
      if (found)
        grant_upkeep(*found, fetching, ended);
    }
    grant_others(ended);
    for (const auto& [waiter, outcome] : ended)
      waiter(outcome);
  }
  is_granting_ = false;
  co_return nothing{};
}

void fetch_queue::grant_upkeep(const upkeep_survey& found, std::uint64_t fetching, outcomes& ended) {
  const auto& [outlook, payable] = found;
  std::vector<wanted_piece*> line;
  std::size_t downloads = 0;
  for (auto& [id, entry] : wanted_) {
    downloads += entry.room && entry.is_upkeep ? 1 : 0;
    if (entry.waiter && entry.for_deals)
      line.push_back(&entry);
  }
  std::ranges::stable_sort(line, {}, [](const wanted_piece* entry) { return *entry->for_deals; });
  auto advancing = outlook.fetched + fetching;
  auto room = disk().available() + fetching + outlook.returning() + outlook.blocked;
  const auto kept = std::min(room, disk().forecast().reserve);
  room -= std::min(room - kept, disk().packing_room());
  const auto share = upkeep_share(room, kept);
  std::uint64_t all_payable = 0;
  for (const auto& [id, size] : payable)
    all_payable += size;
  for (auto* next : line) {
    const auto size = room_to_fetch(next->what);
    if (downloads == max_upkeep_downloads || (advancing != 0 && advancing + size > share))
      break;
    const auto own = payable.find(next->what.cid);
    const auto for_others = std::min(share, all_payable - (own == payable.end() ? 0 : own->second));
    status reserved;
    if (next->for_deals->is_paid || fits_if_unpaid(size, advancing + outlook.blocked, room, for_others))
      reserved = reserve(*next, disk_use::repair);
    else if (!next->otherwise || !reserve(*next, *next->otherwise))
      reserved = no_room_unless_paid();
    if (!reserved && is_disk_wait(reserved.error())) {
      if (advancing != 0)
        break;
      continue; // a smaller piece may fit, and this one is first again when that has finished
    }
    next->is_upkeep = reserved.ok();
    downloads += reserved ? 1 : 0;
    advancing += reserved ? size : 0;
    ended.emplace_back(*std::exchange(next->waiter, std::nullopt), to_result(reserved));
  }
  for (auto* next : line) // the money can be gone when its turn comes
    next->for_deals->is_paid = false;
}

void fetch_queue::grant_others(outcomes& ended) {
  std::vector<wanted_piece*> line;
  for (auto& [id, entry] : wanted_)
    if (entry.waiter && entry.otherwise)
      line.push_back(&entry);
  std::ranges::stable_sort(line, {}, [](const wanted_piece* entry) {
    return std::pair{*entry->otherwise, entry->since.value};
  });
  for (auto* next : line) {
    const auto reserved = reserve(*next, *next->otherwise);
    const bool has_time = std::chrono::milliseconds{parts_.owner.now().value - next->since.value} < max_restore_wait;
    if (reserved || !(next->for_deals || (has_time && is_disk_wait(reserved.error()))))
      ended.emplace_back(*std::exchange(next->waiter, std::nullopt), to_result(reserved));
  }
}

/// The partial downloads of other pieces go if nothing else makes room.
status fetch_queue::reserve(wanted_piece& next, disk_use use) {
  const auto& p = next.what;
  const auto name = parts_.shelf->path_for(p).string() + ".fetch";
  for (const auto* leftover : {"", "-member", "-outer", "-outer.part", "-outer.done"}) // these are never resumed
    std::ignore = remove_file(name + leftover);
  const std::vector<std::filesystem::path> files{name, name + ".part", name + "-member"};
  auto room = disk().reserve(use, room_to_fetch(p), files);
  if (!room && !is_disk_wait(room.error()) && remove_downloads([&p](const cid& other) { return other == p.cid; }))
    room = disk().reserve(use, room_to_fetch(p), files);
  if (!room)
    return room.error();
  next.room = *room;
  return {};
}

bool fetch_queue::remove_downloads(const std::function<bool(const cid&)>& keeps) const {
  bool has_removed = false;
  each_download(*parts_.shelf, [&](const cid& id, const std::filesystem::directory_entry& file) {
    const auto entry = wanted_.find(id);
    if (!keeps(id) && (entry == wanted_.end() || !entry->second.room))
      has_removed = remove_file(file.path()).ok() || has_removed;
  });
  return has_removed;
}

void fetch_queue::prune_downloads() const {
  if (!disk().is_connected()) // running downloads hold no room then
    return;
  const auto oldest = std::filesystem::file_time_type::clock::now() - max_idle_download_age;
  std::multimap<std::uint64_t, cid, std::greater<>> by_size;
  each_download(*parts_.shelf, [&](const cid& id, const std::filesystem::directory_entry& file) {
    if (std::error_code code; file.path().extension() == ".part" && file.last_write_time(code) > oldest)
      by_size.emplace(allocated_bytes(file.path()), id);
  });
  std::set<cid> kept;
  for (const auto& [size, id] : by_size)
    if (size > 0 && kept.size() < max_idle_downloads)
      kept.insert(id);
  remove_downloads([&kept](const cid& id) { return kept.contains(id); });
}

} // namespace weir::local_store
