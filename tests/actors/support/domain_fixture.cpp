#include "tests/actors/support/domain_fixture.hpp"
#include "actors/store/retrieval/readable_content.hpp"
#include "messages/actors/block_reads.hpp"
#include "storage/unixfs/file_reader.hpp"
#include "storage/unixfs/tree_reader.hpp"
#include "tests/actors/support/bucket_requests.hpp"

namespace weir::test {

namespace {

/// Stands before the record store: once the process is "dead" nothing is committed any more.
record_store_actor::behavior_type commit_gate(record_store_actor::pointer self, record_store_actor store,
                                              std::shared_ptr<bool> dead) {
  return {
      [self, store, dead](atom::commit verb, const transaction& t) -> caf::result<committed_ptr> {
        if (*dead)
          return to_caf(fail(errc::shutting_down));
        return self->delegate(store, verb, t);
      },
      [self, store](const fold_log& f) { self->send(store, f); },
      [self, store](atom::status verb) -> caf::result<record_store_status> { return self->delegate(store, verb); },
  };
}

} // namespace

domain_fixture::domain_fixture() {
  options.deals.start_delay = 200;
  options.deals.duration = 600'000;
  providers->piece_folder = dir / "pieces";
  std::filesystem::create_directories(providers->piece_folder);
}

void domain_fixture::add_providers(int count) {
  for (int i = 0; i < count; ++i) {
    auto& p = providers->add(1000 + static_cast<std::uint64_t>(i));
    miner_info info;
    info.miner = p.id;
    info.sector_size = 32ull << 30;
    auto port = 8080 + i; // /ip4/127.0.0.1/tcp/PORT; providers on one port are one operator
    info.multiaddrs = {
        bytes{0x04, 127, 0, 0, 1, 0x06, static_cast<std::uint8_t>(port >> 8), static_cast<std::uint8_t>(port)}};
    chain->miners.push_back(info);
  }
}

void domain_fixture::start() {
  records = *records::record_store::open(dir / "records");
  blocks = *block_store::open(dir / "blocks");
  hub = sys.spawn(watch_hub, records, watch_hub_options{});
  store = sys.spawn(
      record_store, records, sys.spawn(record_writer, records), watch_hub_actor{hub}, [this] { return unix_ms{wall}; },
      record_store_options{});
  gate = sys.spawn(commit_gate, record_store_actor{store}, dead);
  chain_handle = sys.spawn(fake_chain, chain);
  carrier = sys.spawn(fake_carrier, providers);
  fetcher = sys.spawn(fake_fetcher, providers);
  grow();
}

void domain_fixture::grow() {
  tree_parts parts;
  parts.records = records;
  parts.store = gate;
  parts.hub = hub;
  parts.blocks = blocks;
  parts.keys = std::make_shared<filecoin::keystore>(*filecoin::keystore::open(dir / "keys"));
  parts.pieces = providers->piece_folder;
  parts.piece_url = [](const cid& c) { return "http://pieces.example/piece/" + c.text(); };
  parts.chain = chain_handle;
  parts.carrier = carrier;
  parts.fetcher = fetcher;
  parts.poster = poster;
  parts.world = {[this] { return unix_ms{wall}; }, [this] { return next_uuid(); },
                 [this](std::span<std::uint8_t> out) {
                   for (auto& b : out)
                     b = static_cast<std::uint8_t>(dice());
                 }};
  parts.detach = false;
  dress(parts);
  domain_tree = spawn_tree(sys, parts, options);
  run();
  heads();
}

std::string domain_fixture::next_uuid() {
  char text[40];
  std::snprintf(text, sizeof text, "00000000-0000-4000-8000-%012llx", static_cast<unsigned long long>(++uuids));
  return text;
}

void domain_fixture::fell() {
  weir::stop(domain_tree);
  run();
  domain_tree = tree{};
  undress();
  stop(gate, store, hub, chain_handle, carrier, fetcher);
  chain->listeners.clear();
  gate = record_store_actor{};
  store = record_store_impl{};
  hub = watch_hub_impl{};
  chain_handle = chain_actor{};
  carrier = deal_carrier_actor{};
  fetcher = fetcher_actor{};
  run();
  records.reset();
  blocks.reset();
}

void domain_fixture::crash() {
  *dead = true;
  chain->dead = providers->dead = true;
  fell();
  *dead = chain->dead = providers->dead = false;
}

void domain_fixture::heads(std::vector<head_change> before) {
  before.push_back({head_change::kind::apply, {chain->head, {}, 0}});
  for (auto& who : chain->listeners)
    caf::anon_send(who, head_changes{before, chain->finalized()});
  run();
}

void domain_fixture::live(int count) {
  for (int i = 0; i < count; ++i) {
    pass(1);
    advance(std::chrono::seconds{30});
  }
}

content domain_fixture::upload(const std::string& name, const bytes& data, const std::string& bucket,
                               std::uint32_t copies, const owner_id& owner) {
  auto id = ask<upload_id>(domain_tree.content, open_upload{owner, name, bucket, copies, false});
  EXPECT_TRUE(id) << to_string(id.error());
  auto file = ask<file_ticket>(domain_tree.content, open_file{*id, {}});
  EXPECT_TRUE(file);
  for (std::size_t at = 0; at < data.size(); at += max_chunk) {
    auto end = std::min(data.size(), at + max_chunk);
    auto part = std::make_shared<bytes>(data.begin() + static_cast<std::ptrdiff_t>(at),
                                        data.begin() + static_cast<std::ptrdiff_t>(end));
    EXPECT_TRUE(tell(domain_tree.content, write_file{*id, file->file, part}));
  }
  EXPECT_TRUE(ask<imported_file>(domain_tree.content, close_file{*id, file->file, false}));
  auto made = ask<content>(domain_tree.content, atom::commit_v, *id);
  EXPECT_TRUE(made) << to_string(made.error());
  return made ? *made : content{};
}

bytes domain_fixture::random_bytes(std::size_t size) {
  bytes data(size);
  for (auto& b : data)
    b = static_cast<std::uint8_t>(dice());
  return data;
}

result<bucket> domain_fixture::close_global() {
  for (auto& b : all<bucket>())
    if (b.global() && b.ready == bucket_ready::open)
      return ask_creator(*this, close_bucket{{}, b.id, {}});
  return fail(errc::not_found);
}

result<bytes> domain_fixture::read_all(const content_id& id, read_from from, const std::string& path) {
  WEIR_TRY(const auto stored, find_readable_content(*records->snapshot(), {owner_id{"local"}, id, path, from}));
  struct progress {
    std::unique_ptr<unixfs::file_reader> file;
    bytes data;
  };
  const auto read = std::make_shared<progress>();
  auto step = [read, path, root = stored.cid](block_source& blocks) -> status {
    if (!read->file) {
      WEIR_TRY(const auto found, unixfs::tree_reader{blocks}.resolve(root, path));
      WEIR_TRY(read->file, unixfs::file_reader::open(blocks, found.id));
    }
    WEIR_TRY(const auto part, read->file->read(read->data.size(), max_chunk));
    if (part->empty() && read->file->size() > 0)
      return fail(errc::protocol, "shorter than it said");
    read->data.insert(read->data.end(), part->begin(), part->end());
    return {};
  };
  const run_read_step request{step, from, std::make_shared<read_session>()};
  while (!read->file || read->data.size() < read->file->size())
    WEIR_CHECK(tell(domain_tree.retriever, request));
  run();
  return std::move(read->data);
}

std::map<deal_state, int> domain_fixture::deal_states() const {
  std::map<deal_state, int> counts;
  for (auto& d : all<deal>())
    ++counts[d.state];
  return counts;
}

std::vector<event> domain_fixture::events(event_kind kind) const {
  std::vector<event> found;
  revision after;
  for (;;) {
    auto batch = records->read_log(after);
    if (!batch || batch->empty())
      return found;
    for (auto& entry : *batch) {
      after = entry->rev;
      for (auto& e : entry->events)
        if (e.kind == kind)
          found.push_back(e);
    }
  }
}

void domain_fixture::publish_all() {
  for (auto& d : all<deal>())
    if (d.state == deal_state::proposed && providers->all.at(d.provider).taken.contains(d.uuid))
      chain->publish(d);
  live(2);
}

void domain_fixture::activate_all() {
  for (auto& [id, d] : chain->deals)
    if (d.sector_start == no_epoch)
      chain->activate(id);
  live(2);
}

void domain_fixture::slash_one() {
  for (auto& d : all<deal>())
    if (d.state == deal_state::active) {
      chain->slash(d.id);
      break;
    }
  pass(1);
  pass(chain->finality + 1);
}

void domain_fixture::settle() {
  live(3);
  publish_all();
  activate_all();
  pass(chain->finality + 1);
  live(2);
}

std::set<address> domain_fixture::good_providers() const {
  std::set<address> found;
  for (auto& d : all<deal>())
    if (is_good(d.state))
      found.insert(d.provider);
  return found;
}

void domain_fixture::expect_no_duplicates() const {
  for (auto& [id, p] : providers->all)
    for (auto& [uuid, times] : p.proposals)
      EXPECT_EQ(times, 1) << "deal " << uuid.value << " was proposed " << times << " times";
}

} // namespace weir::test
