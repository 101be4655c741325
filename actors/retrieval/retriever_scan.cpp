// Retrieves a block that the block index cannot locate, by scanning the segments of the content that is being read.
#include "actors/retrieval/retriever_state.hpp"
#include "messages/support/download_meter.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir {

struct retriever_state::offset_search {
  read_ptr read;
  cid block;
  bool damaged = false;
  finish done;
  std::vector<placement> segments{};
  bool is_certain = false;     ///< the block must be in these segments
  std::size_t next = 0;        ///< the segment that is being scanned
  std::set<address> avoid{};   ///< providers that failed, or whose segments lack the block
  std::set<address> scanned{}; ///< providers whose scans ended in this round
  std::string problems{};

  void add_failure(const address& provider, const error& e) {
    avoid.insert(provider);
    problems += " " + filecoin::to_text(provider) + ": " + e.message;
  }
};

void retriever_state::fetch_by_scan(const read_ptr& r, const cid& block, bool damaged, const finish& done) {
  const auto search = std::make_shared<offset_search>(offset_search{r, block, damaged, done});
  search->avoid = r->avoid;
  const auto state = d.look();
  for (const auto& root : {block, r->source->current_root(), r->source->first_block()})
    if (search->segments.empty() && !root.empty())
      search->segments = unindexed_segments(*state, *index, root).value_or({});
  search->is_certain = !search->segments.empty();
  if (!search->is_certain) // a reader whose root came from the folder cache has not named it
    search->segments = scans.unfinished();
  load_offsets(search, 0);
}

void retriever_state::load_offsets(const search_ptr& search, std::size_t next) {
  const auto state = d.look();
  for (; next < search->segments.size() && !search->read->closed; ++next) {
    const auto id = search->segments[next].piece;
    if (!offsets->is_needed(*state, id))
      continue;
    auto providers = sources_of(*state, id).value_or({});
    std::erase_if(providers, [&](const provider_endpoint& from) { return search->avoid.contains(from.provider); });
    if (!providers.empty())
      return offsets->load(id, std::move(providers), [this, search, next] {
        if (search->read->plan)
          search->read->plan->retry_skipped();
        load_offsets(search, next + 1);
      });
  }
  auto ranges = ranges_of(*state, *index, search->block, search->avoid).value_or({});
  if (!ranges.empty())
    return next_source(search->read, search->block, search->damaged,
                       std::make_shared<std::vector<fetch_range>>(std::move(ranges)), {}, search->done);
  if (search->is_certain)
    std::erase_if(search->segments, [this](const placement& at) { return index->contains(at.piece); });
  continue_search(search);
}

void retriever_state::continue_search(const search_ptr& search) {
  if (search->read->closed)
    return search->done(fail(errc::cancelled, "The read was closed."));
  if (const auto scan = scans.find(search->block, search->avoid)) {
    const auto ranges = std::make_shared<std::vector<fetch_range>>(1, scan->range_of(search->block).value());
    return next_source(search->read, search->block, search->damaged, ranges, {}, [this, search, scan](const status& s) {
      if (s)
        return search->done(s);
      scans.erase(scan);
      search->add_failure(scan->source.provider, s.error());
      search->next = 0;
      continue_search(search);
    });
  }
  for (const auto state = d.look(); search->next < search->segments.size(); ++search->next) {
    const auto scan = scans.open(*state, search->segments[search->next], search->avoid);
    if (scan && !scan->cursor.done())
      return advance_scan(search, scan);
    if (scan)
      search->scanned.insert(scan->source.provider);
  }
  if (search->is_certain && !search->scanned.empty()) { // those providers may have returned wrong bytes
    search->avoid.merge(std::exchange(search->scanned, {}));
    search->next = 0;
    return continue_search(search);
  }
  next_source(search->read, search->block, search->damaged, std::make_shared<std::vector<fetch_range>>(),
              search->problems, search->done);
}

void retriever_state::advance_scan(const search_ptr& search, const scan_ptr& scan) {
  const auto timeout = download_meter::of_process().allow_for_limit(std::chrono::minutes{2});
  const auto range = scan->next_range();
  const auto failed = [this, search, scan](const error& e) {
    if (e.code == errc::too_large)
      return search->done(e);
    scans.erase(scan);
    search->read->avoid.insert(scan->source.provider);
    search->add_failure(scan->source.provider, e);
    plans.traffic.record(scan->source.provider, scan->segment.piece, e);
    continue_search(search);
  };
  self->request(parts.fetcher, timeout, range)
      .then(
          [this, search, scan, failed, offset = range.offset](const chunk& data) {
            const bool is_next = offset == scan->cursor.offset(); // another read may have advanced the scan
            const auto fed = is_next ? scan->feed(data ? bytes_view{*data} : bytes_view{}) : status{};
            fed ? continue_search(search) : failed(fed.error());
          },
          [failed](const caf::error& e) { failed(from_caf(e)); });
}

} // namespace weir
