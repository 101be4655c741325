#pragma once
// A whole node with encryption and the catalog, and the means to read its parts back.
#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/encryption/archive_keys.hpp"
#include "actors/model/wallet/requests.hpp"
#include "actors/recovery/catalog/catalog_review.hpp"
#include "actors/recovery/catalog/catalog_tables.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "storage/encrypted/attachments.hpp"
#include "tests/actors/support/service_fixture.hpp"
#include "tests/actors/support/service_requests.hpp"

namespace weir::test {

struct catalog_fixture : service_fixture {
  using row_map = std::map<std::pair<table_id, std::string>, std::string>;
  static constexpr epoch_delta interval = 3 * epochs_per_day;

  struct replayed_catalog {
    row_map rows;
    std::map<std::string, std::string> files;
    recovery::part_header last;
  };

  catalog_fixture() {
    options.archive = {true, true, interval};
    options.pieces.min_piece = 128 << 10;
    add_providers(8);
  }

  void start_with_seed() {
    start();
    ASSERT_TRUE(ask_service(*this, create_node_address{"default"}));
    pass(1);
  }

  recovery::catalog_review review() const {
    return *recovery::review_catalog(*records, *domain_tree.archive, *domain_tree.stopping);
  }

  piece piece_of(const content& c) const { return get<piece>(get<placement>({c.id, 0}).piece); }

  content pack(const std::string& name, std::size_t size = 1000, std::uint32_t copies = 6) {
    auto made = upload(name, random_bytes(size), {}, copies);
    EXPECT_TRUE(close_global());
    run();
    return made;
  }

  void rename(const content& c, const std::string& name) {
    EXPECT_TRUE(ask<content>(domain_tree.content, change_content{{}, c.id, 0, name}));
    pass(1);
  }

  void commit(transaction_builder t) {
    EXPECT_TRUE(ask<committed_ptr>(gate, atom::commit_v, t.take()));
    run();
  }

  /// The fake providers cannot serve encrypted pieces, so this records the outcome of the retrieval checks.
  void record_checks(const piece& p, const problem& outcome = {}) {
    transaction_builder t;
    for (const auto& d : records->snapshot()->list<deal>().value_or({}))
      if (auto checked = d.value; checked.piece == p.cid) {
        checked.checked_at = chain->head;
        checked.check_problem = outcome;
        t.update(d, checked);
      }
    commit(std::move(t));
    pass(1);
  }

  void make_retrievable(const piece& p) {
    settle();
    record_checks(p);
  }

  /// Those that are not removed, oldest first.
  std::vector<content> markers() const {
    auto found = all<content>();
    std::erase_if(found, [](const content& c) {
      return c.owner != recovery::catalog_owner || c.state == content_state::removed;
    });
    return found;
  }

  row_map rows_at(revision at) const {
    row_map rows;
    const auto state = *records->view_at(at);
    for (unsigned number = 1; number <= UINT8_MAX; ++number)
      if (const auto table = static_cast<table_id>(number); recovery::is_in_catalog(table)) {
        EXPECT_TRUE(state->scan_raw(table, {}, [&](std::string_view key, std::string_view value, revision) {
          return rows.emplace(std::pair{table, std::string{key}}, value).second;
        }));
      }
    return rows;
  }

  status replay(const piece& p, replayed_catalog& into) const {
    WEIR_TRY(const auto keys, current_keys(*domain_tree.archive));
    WEIR_TRY(const auto pack, encrypted::open_range_reader(plain_pack_path(providers->piece_folder, p.cid)));
    WEIR_TRY(const auto directory, encrypted::read_directory(pack, p.cipher.pack_size));
    const recovery::part_visitor visitor{
        [&](const recovery::part_header& header) { return into.last = header, status{}; },
        [&](const mutation& m) {
          m.value ? void(into.rows[{m.table, m.key}] = *m.value) : void(into.rows.erase({m.table, m.key}));
          return status{};
        },
        [&](recovery::extra_kind, std::string_view name, bytes_view data) {
          return into.files[std::string{name}] += as_text(data), status{};
        }};
    return recovery::read_part(
        [&](const byte_sink& out) { return encrypted::read_attachment(pack, directory.entries.back(), out); },
        {&keys.catalog, 1}, visitor);
  }

  /// Replays the current chain, and compares it with the store at the chain's end.
  replayed_catalog expect_chain_equals_store() const {
    replayed_catalog replayed;
    for (const auto& part : review().current)
      EXPECT_EQ(replay(get<piece>(part.piece), replayed).error().code, errc::none);
    EXPECT_FALSE(replayed.rows.empty());
    EXPECT_TRUE(replayed.rows == rows_at(replayed.last.part.through));
    return replayed;
  }
};

} // namespace weir::test
