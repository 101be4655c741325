// Recovers from pieces that the test writes itself, for the cases that a node cannot be made to produce on demand.
#include "actors/collections/version_reads.hpp"
#include "actors/health/summary/tally.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/recovery/rebuild/rebuild.hpp"
#include "actors/recovery/rebuild/steps.hpp"
#include "storage/car/car_header.hpp"
#include "storage/encrypted/piece_regenerator.hpp"
#include "storage/encrypted/piece_writer.hpp"
#include "storage/hash/digest.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "storage/records/sync_run_table.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir::recovery {
namespace {

struct listed_file {
  std::string id, path;
  std::uint64_t version = 0; ///< also the time at which it was written
  std::int64_t replaced = 0;
};

struct list_adoption : testing::Test {
  list_adoption() {
    const auto payer = filecoin::key_line::of(words)->at(0)->address();
    chain.head = chain.finalized = epoch{100};
    chain.lookup_id = [payer](const address& key) {
      return key == payer ? result<address>{address::from_id(100)} : fail(errc::not_found);
    };
    chain.get_market_balance = [](const address&) { return market_balance{}; };
    chain.get_miner = [](const address&) { return miner_info{}; };
    chain.list_deals = [this](const client_keys&) { return deals; };
    chain.providers.fetch = [this](const fetch_range& range, const provider_link::callback& done) {
      const auto out = std::make_shared<bytes>(range.length);
      const auto read = hosted.at(range.piece).read(range.offset, *out);
      done(read ? result<chunk>{chunk{out}} : read.error());
    };
    chain.progress = [](const std::string&) {};
  }

  static cid root_of(const std::string& id) { return cid::v1(codec::raw, hash_code::identity, as_bytes(id)); }

  static std::string lines_of(const listed_file& file) {
    const content record{.id = content_id{file.id}, .owner = owner_id{"local"}, .cid = root_of(file.id), .copies = 1};
    entry_version name{{files, file.path, record.id, record.cid}, file.replaced != 0 ? file.version : 0};
    name.entry.modified = unix_ms{static_cast<std::int64_t>(file.version)};
    name.replaced = unix_ms{file.replaced};
    collections::set_version_id(name.entry.headers, file.version);
    return *encrypted::name_list_line(encrypted::listed_content{record, 0, 1, record.cid})
           + *encrypted::name_list_line(name, record);
  }

  cid store_piece(const cid& root, encrypted::attachment attached) {
    const auto list = folder / (std::to_string(deals.size()) + ".list");
    const auto pack = folder / (std::to_string(deals.size()) + ".car");
    const auto car = encrypted::attachment_of({}, car_header({root})).content;
    const auto built =
        *encrypted::write_piece(*encrypted::with_attachments(car, {std::move(attached)}), keys.pieces, list, pack);
    hosted.emplace(built.id, *encrypted::piece_regenerator::open(built.envelope, {&keys.pieces, 1}, list,
                                                                 *encrypted::open_range_reader(pack)));
    deals.push_back({deal_id{deals.size() + 1}, built.id, built.padded_size, false, address::from_id(100),
                     address::from_id(1000), built.envelope.root.text(), epoch{50}, epoch{500'000}});
    deals.back().sector_start = epoch{40};
    return built.id;
  }

  cid store_list(std::uint32_t at, const std::vector<listed_file>& listed, const age::identity* signer = nullptr) {
    auto lines = *encrypted::name_list_line(encrypted::name_list_header{{}, 1, "a", revision{at}, unix_ms{at}})
                 + *encrypted::name_list_line(encrypted::listed_collection{{files, owner_id{"local"}, "files"}});
    for (const auto& file : listed)
      lines += lines_of(file);
    auto list = encrypted::attachment_of(encrypted::attachment_kind::name_list, {lines.begin(), lines.end()});
    list.content = encrypted::authenticated_name_list(list.content, signer != nullptr ? *signer : keys.catalog);
    return store_piece(root_of(listed.front().id), std::move(list));
  }

  void store_part(std::uint32_t after, std::uint32_t through, const records::transaction_builder& rows) {
    bytes part;
    auto writer = *part_writer::create({{1, "a", revision{after}, revision{through}, unix_ms{through}}}, keys.catalog,
                                       [&part](bytes_view data) {
                                         part.insert(part.end(), data.begin(), data.end());
                                         return status{};
                                       });
    for (const auto& row : rows.look().mutations)
      ASSERT_TRUE(writer.add(row));
    ASSERT_TRUE(writer.finish());
    store_piece(root_of("marker"), encrypted::attachment_of(encrypted::attachment_kind::catalog, part));
  }

  /// Returns the ids of the contents that have a path.
  std::set<std::string> recover() {
    auto rebuilt = rebuild(words, chain, {}, folder.path());
    EXPECT_TRUE(rebuilt) << rebuilt.error().message;
    found = rebuilt.value_or({}).found;
    store = *records::record_store::open(folder / "records");
    std::set<std::string> named;
    EXPECT_TRUE(store->snapshot()->each<collection_entry>(
        [&named](const records::stored<collection_entry>& entry) { named.insert(entry.value.content.value); }));
    return named;
  }

  static inline const collection_id files{"files"};
  const std::string words = "abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon "
                            "abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon "
                            "abandon art";
  seed_keys keys = *keys_from_words(words);
  test::temp_dir folder;
  sources chain;
  std::vector<chain_deal> deals;
  std::map<cid, encrypted::piece_regenerator> hosted;
  report found;
  std::unique_ptr<records::record_store> store;
};

TEST_F(list_adoption, a_list_under_the_exported_identity_is_not_used_and_its_piece_is_kept) {
  store_list(5, {{"genuine", "a"}});
  const auto other = store_list(9, {{"imitation", "a"}}, &keys.pieces);
  EXPECT_EQ(recover(), std::set<std::string>{"genuine"});
  EXPECT_EQ(std::ranges::count(found.warnings, "bad-name-list", &warning::code), 1);
  ASSERT_EQ(found.unknown.size(), 1U);
  EXPECT_EQ(found.unknown[0].piece, other);
  EXPECT_NE(store->snapshot()->get<piece>(other)->value.state, piece_state::retired);
}

TEST_F(list_adoption, a_list_from_before_the_catalog_only_places_what_the_catalog_has) {
  const content waiting{.id = content_id{"waiting"}, .cid = root_of("waiting"), .state = content_state::in_bucket};
  const auto packed = store_list(5, {{"waiting", "a"}, {"erased", "b"}});
  store_part(0, 7, records::transaction_builder{}.add(waiting));
  EXPECT_TRUE(recover().empty());
  const auto placed = *store->snapshot()->keys<records::piece_contents>(packed);
  ASSERT_EQ(placed.size(), 1U);
  EXPECT_EQ(std::get<1>(placed[0]), waiting.id);
}

TEST_F(list_adoption, a_record_that_was_deleted_after_a_missing_base_stays_deleted) {
  store_list(5, {{"kept", "a"}, {"erased", "b"}});
  store_part(7, 9, records::transaction_builder{}.erase(content{content_id{"erased"}}));
  EXPECT_EQ(recover(), std::set<std::string>{"kept"});
  EXPECT_FALSE(store->snapshot()->get<content>(content_id{"erased"}));
}

TEST_F(list_adoption, a_repacked_file_moves_to_the_newer_piece_but_not_to_a_copy_of_its_list) {
  const auto dense = store_list(9, {{"file", "renamed"}});
  store_list(5, {{"file", "a"}});
  store_list(9, {{"file", "renamed"}});
  recover();
  EXPECT_EQ(places_of(*store->snapshot(), content_id{"file"})->parts.at(0).piece, dense);
  EXPECT_TRUE(store->snapshot()->get<collection_entry>({files, "renamed"}));
  EXPECT_EQ(store->snapshot()->get<collection>(files)->value.entries, 1U);
}

TEST_F(list_adoption, versions_are_merged_in_any_order) {
  std::vector<listed_file> first, second;
  std::array<std::uint32_t, 3> order{20, 30, 40};
  do {
    const auto path = std::to_string(first.size());
    first.push_back({path, path, first.size() % 2 * 10});
    for (const auto version : order)
      second.push_back({path + "." + std::to_string(version), path, version, version == 40 ? 0 : version + 10});
  } while (std::ranges::next_permutation(order).found);
  store_list(5, first);
  store_list(9, second);
  recover();
  for (const auto& file : first) {
    std::vector<std::int64_t> replaced;
    ASSERT_TRUE(collections::each_version(*store->snapshot(), files, file.path, [&replaced](const auto& version) {
      replaced.push_back(version.replaced.value);
      return true;
    }));
    EXPECT_EQ(replaced, (std::vector<std::int64_t>{0, 40, 30, 20})) << file.path;
  }
}

TEST_F(list_adoption, a_version_whose_successor_is_in_no_piece_becomes_current) {
  store_list(5, {{"first", "a", 10, 20}, {"second", "a", 20, 30}});
  EXPECT_EQ(recover(), std::set<std::string>{"second"});
  EXPECT_EQ(collections::totals_of(*store->snapshot(), files)->versions, 1U);
}

TEST_F(list_adoption, a_listed_file_is_dated_after_a_run_whose_clock_was_ahead) {
  const unix_ms ahead{1000};
  const sync_run run{.collection = files, .number = 1, .ended = ahead, .has_totals = true, .last_sequence = 10};
  store_part(0, 7, records::transaction_builder{}.add(collection{files, owner_id{"local"}, "files"}).add(run));
  store_list(9, {{"later", "a", 20}});
  EXPECT_EQ(recover(), std::set<std::string>{"later"});
  EXPECT_GT(store->snapshot()->get<collection_entry>({files, "a"})->value.modified, ahead);
}

TEST_F(list_adoption, a_long_list_takes_several_transactions) {
  std::vector<listed_file> many(9000);
  for (std::size_t i = 0; i < many.size(); ++i)
    many[i].id = many[i].path = std::to_string(i);
  store_list(5, many);
  EXPECT_EQ(recover().size(), many.size());
  EXPECT_EQ(found.entries, many.size());
}

/// A catalog whose groups of contents take several transactions to replay.
struct recovered_totals : list_adoption {
  static constexpr std::uint64_t count = 600;

  recovered_totals() {
    const auto old = *records::record_store::open(folder / "old");
    records::transaction_builder rows;
    for (std::uint64_t i = 0; i < count; ++i)
      rows.create(content{.id = content_id{std::to_string(i)},
                          .owner = owner_id{"local"},
                          .name = std::string(5000, 'n'),
                          .cid = root_of("file"),
                          .size = 1});
    EXPECT_TRUE(records::group_contents(*old->snapshot(), rows));
    auto in_order = rows.take();
    std::ranges::stable_sort(in_order.mutations, {}, &mutation::table);
    store_part(0, 7, records::transaction_builder{std::move(in_order)});
    recover();
  }

  std::uint64_t bytes_after_a_start() const {
    health::tally totals;
    EXPECT_TRUE(totals.load_with_flow(*store, {}));
    return totals.summary(local_operator).contents.bytes;
  }
};

TEST_F(recovered_totals, count_every_content) {
  EXPECT_EQ(bytes_after_a_start(), count);
}

TEST_F(recovered_totals, ignore_the_checkpoint_of_a_version_that_counted_from_the_middle_of_the_recovery) {
  health::tally earlier{1};
  ASSERT_TRUE(earlier.load_with_flow(*store, {}));
  ASSERT_TRUE(earlier.load(**store->view_at(revision{1})));
  earlier.apply(*store->read_log(revision{store->head().value - 1})->front());
  earlier.prepare_stop();
  ASSERT_NE(earlier.summary(local_operator).contents.bytes, count);
  std::vector<records::local_mutation> renamed;
  ASSERT_TRUE(store->local_scan("summary", {}, [&renamed](std::string_view key, std::string_view value) {
    renamed = {{"summary", std::string{key}, std::nullopt}, {"summary", "checkpoint-2", std::string{value}}};
    return true;
  }));
  ASSERT_FALSE(renamed.empty());
  ASSERT_TRUE(store->local_write(renamed, records::durability::lazy));
  EXPECT_EQ(bytes_after_a_start(), count);
}

/// A catalog with old versions whose warm copies are gone. The rule keeps a version for a day.
struct pruned_versions : list_adoption {
  static constexpr std::uint64_t running_set = 1, ended_set = 2;
  static constexpr std::int64_t day_ms = 86'400'000;

  pruned_versions() {
    chain.time = unix_ms{10 * day_ms};
    chain.lookup_id = [of_seed = chain.lookup_id](const address& key) {
      return eth_address::from_filecoin(key) ? result<address>{address::from_id(200)} : of_seed(key);
    };
    chain.list_warm_sets = [](const eth_address&) { return std::vector<warm::stored_set>{{{.id = running_set}}}; };
    collection_policy policy{files, versioning_state::on};
    collections::set_within(policy, day_ms / 1000);
    rows.add(collection{files, owner_id{"local"}, "files"}).add(policy);
  }

  /// Adds a deleted file with one part in each of the sets.
  void add_version(const std::string& name, unix_ms replaced, const std::vector<std::uint64_t>& sets,
                   deal_state state = deal_state::active, const clock_reading& when = {}) {
    const content record{.id = content_id{name},
                         .owner = owner_id{"local"},
                         .name = name,
                         .cid = root_of(name),
                         .state = content_state::active,
                         .copies = 1};
    entry_version old{{.collection = files, .path = name, .content = record.id, .owns_content = true}, 1};
    collections::record_replacement(old, replaced, when);
    rows.add(record).add(old).add(entry_version{{.collection = files, .path = name, .modified = replaced}, 2, true});
    for (std::uint32_t part = 0; part < sets.size(); ++part) {
      const auto id = name + std::to_string(part);
      deal copy{deal_uuid{id}, piece_cid_v1(sha2_256(as_bytes(id)))};
      copy.kind = deal_kind::warm;
      copy.state = state;
      copy.warm.data_set = sets[part];
      rows.add(copy).add(piece{copy.piece});
      rows.add(placement{record.id, part, static_cast<std::uint32_t>(sets.size()), copy.piece});
    }
  }

  /// Checks that the report, the contents and the versions agree on what is lost.
  void expect_lost(const std::set<std::string>& expected) {
    store_part(0, 7, rows);
    recover();
    std::set<std::string> reported, recorded, listed;
    for (const auto& each : found.lost)
      reported.insert(each.name);
    EXPECT_TRUE(store->snapshot()->each<content>([&recorded](const records::stored<content>& c) {
      if (c.value.state != content_state::removed && verdict_of(c.value) == data_verdict::lost)
        recorded.insert(c.value.name);
    }));
    EXPECT_TRUE(store->snapshot()->each<entry_version>([&listed](const records::stored<entry_version>& old) {
      if (!old.value.delete_marker)
        listed.insert(old.value.entry.path);
    }));
    EXPECT_EQ(reported, expected);
    EXPECT_EQ(recorded, expected);
    EXPECT_EQ(listed, expected);
  }

  records::transaction_builder rows;
};

TEST_F(pruned_versions, are_lost_unless_they_have_expired_and_the_payer_has_removed_every_missing_part) {
  const unix_ms long_ago{day_ms};
  add_version("pruned", long_ago, {running_set});
  add_version("pruned, but unproven in the catalog", long_ago, {running_set}, deal_state::activated);
  add_version("still kept", chain.time, {running_set});
  add_version("ended", long_ago, {ended_set});
  add_version("partly ended", long_ago, {running_set, ended_set});
  expect_lost({"still kept", "ended", "partly ended"});
}

TEST_F(pruned_versions, expire_by_the_chain_whatever_the_clock_of_the_new_machine_says) {
  chain.head = chain.finalized = epoch{10'000};
  const auto replaced_at = [](epoch height, unix_ms time) {
    clock_reading when{height, time};
    when.head = time;
    when.has_chain = true;
    return when;
  };
  const unix_ms earlier{day_ms}, later{20 * day_ms};
  add_version("pruned", later, {running_set}, deal_state::active, replaced_at(chain.head - 2 * epochs_per_day, later));
  add_version("still kept", earlier, {running_set}, deal_state::active, replaced_at(chain.head - 1, earlier));
  expect_lost({"still kept"});
}

} // namespace
} // namespace weir::recovery
