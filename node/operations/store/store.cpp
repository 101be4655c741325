// The block store: statistics, the check, garbage collection.
#include "actors/disk/car_check.hpp"
#include "actors/model/collections/held_deletions.hpp"
#include "actors/model/encryption/archive_context.hpp"
#include "actors/model/gate/unshown_words.hpp"
#include "actors/recovery/deletions/held_deletion_service.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/store/holdings/room_requests.hpp"
#include "actors/support/held_releases.hpp"
#include "node/operations/core/operation.hpp"
#include "node/operations/schema/json.hpp"
#include "node/operations/store/file_system.hpp"
#include "node/operations/store/report.hpp"
#include "node/operations/store/requests.hpp"

namespace weir::schema {

void describe(builder& f, held_release& held) {
  f.named("HeldRelease");
  f("kind", held.kind, "piece, old-piece, content, warm-copy, version, deletion, index or catalog-part.");
  f("subject", held.subject, "The CID, id or path of what is kept.");
  f("reason", held.reason, "What the release waits for.");
}

void describe(builder& f, store_stat& s) {
  f.named("StoreStat");
  f.group("loose", [&](builder& g) {
    g("blocks", s.loose_blocks);
    g("bytes", s.loose_bytes);
  });
  f.group("packed", [&](builder& g) {
    g("blocks", s.packed_blocks);
    g("bytes", s.packed_bytes);
  });
  f.group("packs", [&](builder& g) {
    g("files", s.packs);
    g("bytes", s.pack_bytes);
    g("references", s.reference_packs, "Packs whose blocks are in the user's own files.");
    g("missing", s.missing_packs);
  });
  f("quarantined", s.quarantined, "Damaged blocks that were moved aside.");
}

void describe(builder& f, store_report::missing_block& m) {
  f("cid", m.id);
  f("content", m.content);
  f("name", m.name);
}

void describe(builder& f, records::damage& d) {
  f("where", d.where);
  f("what", d.what);
}

void describe(builder& f, damaged_file& d) {
  f.named("DamagedFile");
  f("file", d.file, "The path in the data folder.");
  f("message", d.message);
  f("remedy", d.remedy);
}

void describe(builder& f, garbage& g) {
  f("blocks", g.blocks);
  f("bytes", g.bytes);
  f("packs", g.packs, "Packs that were shrunk or deleted.");
  f("packBytes", g.pack_bytes);
}

} // namespace weir::schema

namespace weir::api::store_ops {

struct check_view : store_report {
  bool healthy = false;
  std::vector<std::string> unreadable;
  damaged_files files;

  static check_view of(const store_report& r, const damaged_files& files) {
    return {r, r.whole() && files.empty(), {r.blocks.unreadable.begin(), r.blocks.unreadable.end()}, files};
  }
  void describe(schema::builder& f) {
    f.named("StoreCheck");
    f("whole", healthy, "No damage remains.");
    f("blocks", blocks.blocks);
    f("bytes", blocks.bytes);
    f("damaged", blocks.damaged);
    f("mended", blocks.mended, "Damaged blocks that were repaired from another copy.");
    f("doubled", blocks.doubled, "Loose blocks that a pack also holds.");
    f("unreadable", unreadable);
    f("unindexed", blocks.unindexed);
    f("missing", missing);
    f("records", records);
    f("seed", seed, "Why the seed cannot be read, or does not open the encrypted pieces.");
    f("files", files, "The other files of the data folder that are damaged or missing, such as keys.");
  }
};

task<store_stat> stat(const context& c, const store_stat_request&) {
  return c.ask(slow_ask_time, c.node->actors.keeper, atom::status_v).map([](const store_stat_ptr& s) { return *s; });
}

/// A check reads every CAR of every data set, which can take days.
constexpr std::chrono::hours check_timeout{20 * 24};

struct check_request {
  bool repair = false;
  void describe(schema::builder& f) { f("repair", repair, "Repair damaged blocks from other copies."); }
};

task<store_report> repair_cars(const context& c, const store_report& found) {
  const task_promise<store_report> done;
  datasets::repair_cars(c.self, {c.node->actors.directory, c.node->actors.car_supplier}, *c.newest(), found, done);
  return done.get_task();
}

damaged_files check_node_files(const services& node) {
  auto found = check_folder_files(node.options.data);
  const auto* keys = node.actors.archive ? node.actors.archive->keys.get() : nullptr;
  std::ranges::move(check_key_files(node.options.data, *node.newest(), keys), std::back_inserter(found));
  return found;
}

task<check_view> check(const context& c, const check_request& q) {
  WEIR_AWAIT(const auto found, c.ask(check_timeout, c.node->actors.keeper, check_store{q.repair}));
  WEIR_AWAIT(const auto files, c.run_blocking(pool_lane::file, [node = c.node] {
    return result<damaged_files>{check_node_files(*node)};
  }));
  if (!q.repair)
    co_return check_view::of(*found, files);
  WEIR_AWAIT(const auto left, repair_cars(c, *found));
  co_return check_view::of(left, files);
}

task<garbage> collect(const context& c, const collect_garbage_request&) {
  return c.ask(slow_ask_time, c.node->actors.keeper, collect_garbage{});
}

task<garbage> count_garbage(const context& c, const no_request&) {
  return c.ask(slow_ask_time, c.node->actors.keeper, collect_garbage{.dry_run = true});
}

struct room_request {
  std::uint64_t size = 0;
  std::string file_system;
  void describe(schema::builder& f) {
    f("size", size, "The bytes that the caller is going to write.");
    f("fileSystem", file_system,
      "Where it writes: the device number, a colon and the capacity in bytes. "
      "Nothing is offloaded if that is not the node's disk. The default is the node's disk.");
  }
};

struct room_view : made_room {
  void describe(schema::builder& f) {
    f.named("StoreRoom");
    f("offloads", offloads, "The node has `keep-free`, and the disk is its own.");
    f("pending", is_pending, "More room is still being made after 15 seconds. Repeat the request.");
    f("room", bytes, "With `offloads`, the free bytes that the node does not need.");
  }
};

task<room_view> make_room(const context& c, const room_request& q) {
  const auto shelf = c.node->actors.shelf.lock();
  if (!shelf || (!q.file_system.empty() && q.file_system != file_system_of(shelf->unfinished({}).parent_path())))
    return room_view{};
  return c.ask(make_room_for_download{q.size}).map([](const made_room& made) { return room_view{made}; });
}

struct held_list {
  std::vector<held_release> items;
  void describe(schema::builder& f) { f("items", items, "At most 10,000, ordered by kind and subject."); }
};

/// The subject of a deletion is the name of its collection, a slash and its path.
status add_held_deletions(const records::reader& state, std::vector<held_release>& items) {
  WEIR_TRY(const auto all, collections::oldest_held_deletions(state));
  for (const auto& oldest : all) {
    const auto& id = oldest.removed.entry.collection;
    WEIR_TRY(const auto parent, state.find<collection>(id));
    const auto add = [&, reason = collections::hold_reason(oldest)](const stored<held_deletion>& row) {
      if (items.size() >= held_releases::max_listed)
        return false;
      items.push_back(
          {"deletion", (parent ? parent->value.name : id.value) + "/" + row.value.removed.entry.path, reason});
      return true;
    };
    WEIR_CHECK(state.each<held_deletion>(add, {records::encode_prefix(id), {}}));
  }
  return {};
}

task<held_list> list_held(const context& c, const no_request&) {
  return c.run_blocking(pool_lane::read, [state = c.newest(), held = c.node->actors.held]() -> result<held_list> {
    auto items = held ? held->list() : std::vector<held_release>{};
    WEIR_CHECK(add_pieces_held_for_words(*state, items));
    WEIR_CHECK(add_held_deletions(*state, items));
    std::ranges::sort(items, {}, [](const held_release& item) { return std::tie(item.kind, item.subject); });
    return held_list{std::move(items)};
  });
}

operations table() {
  return {
      define<stat>("store.stat", "GET /store", allow::admin, "Show statistics of the block store."),
      define<check>("store.check", "POST /store/check", allow::admin,
                    "Verify every block, every record, the keys and the node's other files.")
          .local(),
      define<count_garbage>("store.garbage", "GET /store/garbage", allow::admin,
                            "Show what garbage collection would delete."),
      define<collect>("store.gc", "POST /store/gc", allow::admin, "Delete blocks that nothing refers to.").local(),
      define<make_room>("store.makeRoom", "POST /store/room", allow::admin,
                        "Offload safe data until a download onto the node's own disk fits.")
          .local(),
      define<list_held>("store.held", "GET /store/held", allow::admin,
                        "List the copies that this node would give up, and why it still keeps them."),
      define<recovery::release_deletions_request>(
          "store.release", "DELETE /store/held/{collection}", allow::admin, "Force the held deletions of a collection.",
          {.description = "Their copies at providers are given up. If the node is then lost before the earlier writes "
                          "are safe, a recovery has neither the old files nor the new ones."}),
  };
}

} // namespace weir::api::store_ops

namespace weir::json {

std::string to_json(const store_stat& s) {
  return schema::to_json(s);
}

std::string to_json(const store_report& r, const damaged_files& files) {
  return schema::to_json(api::store_ops::check_view::of(r, files));
}

} // namespace weir::json
