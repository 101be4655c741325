// Retrieves a block that the block index cannot locate, by scanning the segments of the content that is being read.
#include "actors/store/retrieval/retriever_state.hpp"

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
    problems += " " + e.message;
  }
};

void retriever_state::fetch_by_scan(const read_ptr& r, const cid& block, bool damaged, const finish& done) {
  const auto search = std::make_shared<offset_search>(offset_search{r, block, damaged, done});
  const auto state = d.look();
  for (const auto& root : {block, r->source->current_root(), r->source->first_block()}) {
    if (!search->segments.empty() || root.empty())
      continue;
    auto segments = unindexed_segments(*state, *index, root);
    if (!segments)
      return done(segments.error());
    search->segments = *std::move(segments);
  }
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
    if (auto providers = plans.traffic.sources(id); !providers.empty())
      return offsets->load(id, std::move(providers), [this, search, next] {
        if (search->read->plan)
          search->read->plan->retry_skipped();
        load_offsets(search, next + 1);
      });
  }
  if (auto places = remote_places(search->block).value_or({}); !places.empty())
    return read_block(search->read, search->block, search->damaged, std::move(places), search->done);
  if (search->is_certain)
    std::erase_if(search->segments, [this](const placement& at) { return index->contains(at.piece); });
  continue_search(search);
}

void retriever_state::continue_search(const search_ptr& search) {
  if (search->read->closed)
    return search->done(fail(errc::cancelled, "The read was closed."));
  if (const auto scan = scans.find(search->block, search->avoid)) {
    const auto done = [this, search, scan](const status& s) {
      if (s)
        return search->done(s);
      scans.erase(scan);
      search->add_failure(scan->source.provider, s.error());
      search->next = 0;
      continue_search(search);
    };
    return read_block(search->read, search->block, search->damaged, {*scan->place_of(search->block)}, done,
                      {scan->source});
  }
  for (; search->next < search->segments.size(); ++search->next) {
    const auto scan = scans.open(plans.traffic, search->segments[search->next], search->avoid);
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
  if (search->problems.empty())
    return read_block(search->read, search->block, search->damaged, {}, search->done);
  search->done(fail(errc::unreachable, "The block could not be retrieved from any provider:" + search->problems,
                    search->block.text()));
}

void retriever_state::advance_scan(const search_ptr& search, const scan_ptr& scan) {
  if (scan->blocks.size() >= segment_scans::max_blocks)
    return search->done(
        fail(errc::too_large, "The content has too many blocks to be read without an index. Restore it."));
  piece_range range{scan->segment.piece, scan->cursor.offset(), scan->cursor.length()};
  range.providers = {scan->source};
  range.records_success = false;
  range.verify = [scan, offset = range.offset](bytes_view data, const address&) {
    return offset == scan->cursor.offset() ? scan->feed(data) : status{}; // another read may have advanced the scan
  };
  reader_of(*search->read).read(std::move(range)).then([this, search, scan](const result<retrieved_range>& got) {
    if (!got) {
      scans.erase(scan);
      search->add_failure(scan->source.provider, got.error());
    }
    continue_search(search);
  });
}

} // namespace weir
