#pragma once
// A DAG, a node that gives it out, and a layer over whatever a test puts there.
#include "adapters/hot/layer.hpp"
#include "storage/car/car_writer.hpp"
#include "storage/ipld/memory_blocks.hpp"
#include "storage/unixfs/file_importer.hpp"
#include "tests/adapters/client_fixture.hpp"
#include "tests/support/temp_dir.hpp"

namespace weir::test {

/// The CAR of what `blocks` has below the root, in parts; counts its readings.
struct retriever_state_of_test {
  std::map<std::uint64_t, std::pair<bytes, std::size_t>> reads;
  std::uint64_t last = 0;
};
bytes car_of(memory_blocks& blocks, const cid& root);
retriever_actor::behavior_type fake_retriever(retriever_actor::stateful_pointer<retriever_state_of_test> self,
                                              memory_blocks* blocks);

struct hot_fixture : client_fixture {
  hot_fixture();
  ~hot_fixture() override { finish(); }

  /// After the routes: `make` runs on the loop.
  void layer_over(std::function<hot::backend_ptr()> make) {
    begin();
    layer_at(std::move(make));
  }
  void layer_at(std::function<hot::backend_ptr()> make, const std::string& name = "test",
                const std::vector<std::string>& beside = {});
  void finish();
  cid make_file(std::size_t size, std::uint8_t seed = 1);
  result<ffs::hot_info> add(const cid& id, const char* who = "a", std::uint64_t seconds = 0) {
    return ask<ffs::hot_info>(layer, ffs::hot_add{instance_id{who}, id, seconds});
  }
  result<ffs::hot_info> pin(const cid& id, const char* who = "a", std::uint64_t seconds = 0) {
    return ask<ffs::hot_info>(layer, ffs::hot_pin{instance_id{who}, id, seconds});
  }
  result<ffs::hot_info> check(const cid& id, const char* who = "a") {
    return ask<ffs::hot_info>(layer, ffs::hot_check{instance_id{who}, id});
  }
  /// For what may take longer than `ask` waits.
  template <class What>
  result<ffs::hot_info> ask_long(What what) {
    caf::scoped_actor self{*system};
    std::optional<result<ffs::hot_info>> out;
    self->request(layer, std::chrono::seconds{120}, std::move(what))
        .receive([&](ffs::hot_info& got) { out.emplace(std::move(got)); },
                 [&](caf::error& e) { out.emplace(from_caf(e)); });
    return *std::move(out);
  }
  result<nothing> remove(const cid& id, const char* who = "a") {
    return ask<nothing>(layer, ffs::hot_remove{instance_id{who}, id});
  }
  result<bytes> read(const cid& id, std::uint64_t seconds = 0);

  temp_dir dir;
  memory_blocks blocks;
  std::shared_ptr<records::record_store> records;
  std::shared_ptr<hot::delays> later;
  retriever_actor retriever;
  hot::layer_options options;
  ffs::hot_layer_actor layer;
};

/// For bytes that nobody wants to see.
testing::AssertionResult same(const result<bytes>& got, const bytes& wanted);

/// What stands between the boundaries of a form with one file.
inline bytes file_of(std::string_view body) {
  auto from = body.find("\r\n\r\n"), to = body.rfind("\r\n--");
  return from == body.npos || to == body.npos ? bytes{} : to_bytes(as_bytes(body.substr(from + 4, to - from - 4)));
}

} // namespace weir::test
