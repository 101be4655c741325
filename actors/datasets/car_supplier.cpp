#include "actors/datasets/car_supplier.hpp"

#include "actors/datasets/car_files.hpp"
#include "actors/datasets/car_regeneration.hpp"
#include "actors/datasets/list_exchange.hpp"
#include "actors/datasets/source_cars.hpp"
#include "actors/model/cluster/context.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/datasets/downloaded_cars.hpp"
#include "actors/model/datasets/replication_tables.hpp"
#include "actors/model/datasets/source_failures.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/replicas/replicas.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/holdings/pieces/car_states.hpp"
#include "actors/store/holdings/pieces/plain_packs.hpp"
#include "actors/store/member_copies/member_reads.hpp"
#include "actors/support/prepare.hpp"
#include "storage/car/car_parser.hpp"
#include "storage/datasets/car_generator.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/pieces/piece_file.hpp"

#include <caf/typed_event_based_actor.hpp>

#include <deque>

#include <fcntl.h>

namespace weir {

namespace datasets::supplying {

namespace fs = std::filesystem;

constexpr std::size_t cached_cars = 2, max_copied_outlines = 4096;

struct car_supplier {
  domain d;
  std::shared_ptr<piece_shelf> shelf;
  fs::path lists;
  std::shared_ptr<const dataset_backends> backends;
  std::deque<fs::path> cache{};
  std::set<cid> copied_outlines{};
  std::optional<status> source_read{}; ///< the outcome, if the last request has read a source

  fs::path cache_folder() const { return lists / "cache"; }
  status check() const { return *d.stopping ? status{fail(errc::cancelled, "The node is stopping.")} : status{}; }

  /// Follows no symbolic link, because the path was checked against --reference-root earlier. Of a CAR version 2 it
  /// reads the version 1 inside, as Boost does, unless the piece was recorded with `payload_size` bytes: the whole
  /// file.
  result<commitment> read_car_file(const std::string& path, std::uint64_t payload_size,
                                   const std::function<status(bytes_view)>& sink) const {
    std::error_code code;
    WEIR_TRY(const auto file, open_descriptor(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK));
    if (fs::canonical(path, code) != path || !fs::is_regular_file(path, code))
      return fail(errc::invalid_path, "The CAR must be a regular file.", path);
    WEIR_TRY(auto payload, locate_car_payload(path));
    if (payload_size == fs::file_size(path, code))
      payload = {0, payload_size, {}};
    commp_stream commp;
    for (bytes buffer;;) {
      WEIR_CHECK(check());
      buffer.resize(std::min<std::uint64_t>(4 << 20, payload.size - commp.size()));
      WEIR_TRY(const auto got, read_at(file.get(), buffer, payload.offset + commp.size(), path));
      if (got == 0)
        return commp.finish();
      commp.update(bytes_view{buffer}.first(got));
      WEIR_CHECK(sink(bytes_view{buffer}.first(got)));
    }
  }

  result<inspected_car> inspect(const inspect_car& wanted) const {
    car_parser parser{[](const cid&, bytes_view, const car_position&) { return status{}; }};
    WEIR_TRY(const auto commp, read_car_file(wanted.path, 0, [&parser](bytes_view data) { return parser.feed(data); }));
    WEIR_CHECK(parser.finish());
    const auto size = std::max(commp.padded_size, wanted.min_piece);
    if (!valid_piece_size(size))
      return fail(errc::too_large, "The CAR does not fit into a piece of 64 GiB.", wanted.path);
    return inspected_car{parser.roots().value_or(std::vector<cid>{}), piece_cid_v1(extended_to(commp, size).root), size,
                         commp.payload_size, parser.blocks()};
  }

  result<commitment> copy(const records::reader& state, const piece& p, const dataset_content& mark,
                          const fs::path& to) const {
    std::string path;
    const auto find = [&](const stored<replication_car>& car) {
      path = car.value.content == mark.content ? car.value.path : path;
      return path.empty();
    };
    WEIR_CHECK(state.each<replication_car>(find, {records::encode_prefix(mark.dataset), {}}));
    WEIR_TRY(const auto out, open_descriptor(to, O_WRONLY | O_CREAT | O_TRUNC));
    return read_car_file(path, p.payload_size, [&](bytes_view data) { return write_all(out.get(), data, to); });
  }

  /// The manifest serves as the plan. Times are not compared, because the piece CID decides.
  result<generated_car> generate(const dataset& set, const dataset_content& mark, const fs::path& to) const {
    WEIR_TRY(const auto generations, generations_of(*d.look(), set.id));
    generation_options options{set.path, lists / set.id, false, [this](std::uint64_t) { return check(); }};
    options.any_version = true;
    WEIR_TRY(options.remote, open_remote_source(backends.get(), set.path));
    for (const auto& [g, written] : generations)
      if (g.content == mark.content) {
        WEIR_CHECK(fetch_list(d, lists, set.id, g.manifest));
        WEIR_CHECK(fetch_list(d, lists, set.id, set.path_list));
        options.moved = find_moved_files(options.lists, set.path_list, g.manifest);
        return generate_car(g.manifest, to, options);
      }
    return fail(errc::not_found, "The data set no longer has this CAR.", set.name);
  }

  status produce(const piece& p, const dataset_content& mark, const fs::path& to) const {
    WEIR_TRY(const auto set, d.look()->find<dataset>(mark.dataset));
    if (!set) {
      WEIR_TRY(const auto commp, copy(*d.look(), p, mark, to));
      return verify(p, commp, to);
    }
    WEIR_TRY(const auto made, generate(set->value, mark, to));
    WEIR_CHECK(verify(p, made.car.commp, to));
    if (has_outline(p))
      return {};
    save_outline(shelf->ledger().disk(), lists / mark.dataset, made, to);
    if (p.encrypted)
      save_cid_list(shelf->ledger().disk(), lists / mark.dataset, p.root, cid_list_in(to.parent_path(), p.cid));
    return {};
  }

  bool has_outline(const piece& p) const {
    return open_source_car(*d.look(), {lists, backends, piece_keys_of(d), d.stopping}, p, car_form::exported).ok();
  }

  /// Returns whether this node has the outline afterwards. A copy that has proved damaged is not taken again.
  result<bool> copy_outline_from_members(const piece& p) {
    if (copied_outlines.erase(p.cid) != 0)
      return false;
    if (copied_outlines.size() == max_copied_outlines)
      copied_outlines.clear();
    const auto state = d.look();
    WEIR_TRY(const auto marks, sources_of_piece(*state, p.cid));
    for (const auto& mark : marks) {
      const auto fetch = [&](const cid& root) {
        return fetch_outline(d, shelf->ledger().disk(), lists, mark.dataset, root).ok();
      };
      const auto car = state->get<content>(mark.content);
      if (car && state->get<dataset>(mark.dataset) && fetch(car->value.cid) && (!p.encrypted || fetch(p.root))) {
        copied_outlines.insert(p.cid);
        return has_outline(p);
      }
    }
    return false;
  }

  /// Generates the CAR only if no member has its outline. It stays in the cache only if the outline cannot be saved.
  result<supplied_car> supply_in_ranges(const piece& p) {
    if (has_outline(p))
      return supplied_car{};
    WEIR_TRY(const bool is_copied, d.cluster ? copy_outline_from_members(p) : result<bool>{false});
    if (is_copied)
      return supplied_car{};
    WEIR_TRY(const auto file, cached(p, false));
    if (!has_outline(p))
      return supplied_car{file.string()};
    cache.pop_back();
    WEIR_CHECK(remove_cached(file));
    return supplied_car{};
  }

  static status remove_cached(const fs::path& file) {
    WEIR_CHECK(remove_file(file));
    return remove_file(file.string() + ".cids");
  }

  status copy_from_member(const piece& p, const cluster::member_id& from, const fs::path& to) const {
    WEIR_TRY(const auto out, open_descriptor(to, O_WRONLY | O_CREAT | O_TRUNC));
    commp_stream commp;
    const auto size = p.encrypted ? p.file_size() : p.payload_size;
    while (commp.size() < size) {
      const cluster::data_request range{
          p.cid, commp.size(), std::min(cluster::max_piece_range, size - commp.size()), {}};
      WEIR_TRY(const auto data, cluster::call_member(d, from, cluster::piece_method, records::encode(range)));
      if (data.size() != range.length)
        return fail(errc::corrupt, "A member's file of the CAR is incomplete.", from);
      commp.update(as_bytes(data));
      WEIR_CHECK(write_all(out.get(), as_bytes(data), to));
    }
    return verify(p, commp.finish(), to);
  }

  /// Also extends the file to the size of the piece, unless it is encrypted.
  status verify(const piece& p, const commitment& commp, const fs::path& to) const {
    bool matches = commp.padded_size <= p.padded_size && piece_cid_v1(extended_to(commp, p.padded_size).root) == p.cid;
    if (p.encrypted) {
      WEIR_TRY(matches, is_piece(
                            to, p, [this] { return check(); }, piece_keys_of(d)));
    }
    if (!matches)
      return fail(errc::changed, "The source has changed, and no longer gives this piece.", p.cid.text());
    WEIR_TRY(const auto file, open_descriptor(to, O_WRONLY));
    WEIR_CHECK(cut_file(file.get(), p.file_size(), to));
    return sync_file(file.get(), to);
  }

  result<fs::path> cached(const piece& p, bool regenerate) {
    auto path = cache_folder() / p.cid.text();
    if (regenerate)
      WEIR_CHECK(remove_file(path));
    if (std::error_code code; std::erase(cache, path) == 0 || !fs::exists(path, code)) {
      WEIR_CHECK(make_folder(lists, 0700));
      WEIR_CHECK(make_folder(cache_folder(), 0700));
      for (; cache.size() >= cached_cars; cache.pop_front())
        WEIR_CHECK(remove_cached(cache.front()));
      WEIR_CHECK(produce_from_any(p, path, regenerate));
    }
    cache.push_back(path);
    return path;
  }

  status produce_from_any(const piece& p, const fs::path& to, bool only_sources = false) {
    WEIR_TRY(const auto room, shelf->ledger().disk().reserve(disk_use::copy, p.payload_size, {to}));
    WEIR_TRY(const auto marks, sources_of_piece(*d.look(), p.cid));
    status made = fail(errc::not_found, "The CAR is not stored on this node.", p.cid.text());
    const auto read_sources = [&] {
      for (std::size_t i = 0; i < marks.size() && !made; ++i)
        source_read = made = produce(p, marks[i], to);
    };
    WEIR_TRY(const bool prefers_source, can_generate_here(d.cluster.get(), *d.look(), p.cid));
    if (prefers_source)
      read_sources();
    const auto read_members = [&]() -> status {
      WEIR_TRY(const auto holders, cluster::holders_of(*d.cluster, *d.look(), cluster::piece_object(p.cid)));
      for (const auto& holder : holders)
        if (holder.id != d.cluster->self && copy_from_member(p, holder.id, to))
          return {};
      return made;
    };
    if (!made && d.cluster && !only_sources)
      made = read_members();
    if (!prefers_source)
      read_sources();
    if (!made)
      (void)remove_file(to);
    return made;
  }

  /// Counts a damaged file that could not be replaced as a failure of its source. In a cluster, others have the file.
  void note_damage(const cid& piece_id, const result<supplied_car>& supplied) {
    const auto state = d.look();
    const auto p = state->get<piece>(piece_id);
    if (d.cluster || !p)
      return;
    if (!supplied && known_car_state(shelf->path_for(p->value)) == false)
      source_read = status{fail(errc::corrupt, "Its local file is damaged. " + supplied.error().message)};
    else if (supplied && is_damaged_for_good(*state, piece_id))
      source_read = status{};
  }

  /// Whether this member does not see a source of the CAR that another member may see.
  result<bool> is_source_elsewhere(const cid& piece_id) const {
    if (!d.cluster)
      return false;
    const auto state = d.look();
    WEIR_TRY(const auto marks, sources_of_piece(*state, piece_id));
    for (const auto& mark : marks) {
      if (cluster::source_access_of(*d.cluster, d.cluster->self, mark.dataset) != cluster::source_access::missing)
        continue;
      WEIR_TRY(const auto others, cluster::members_with_source(*d.cluster, *state, mark.dataset));
      if (!others.empty())
        return true;
    }
    return false;
  }

  /// Whether the leader lacks all sources of the CAR, and so cannot confirm a failure.
  result<bool> is_hidden_from_leader(const cid& piece_id) const {
    const auto state = d.look();
    WEIR_TRY(const auto leader, state->find<cluster::leader>(records::table_of<cluster::leader>::key()));
    WEIR_TRY(const auto marks, sources_of_piece(*state, piece_id));
    const auto is_hidden = [&](const dataset_content& mark) {
      return cluster::source_access_of(*d.cluster, leader->value.id, mark.dataset) == cluster::source_access::missing;
    };
    return leader && std::ranges::all_of(marks, is_hidden);
  }

  /// A follower may lack a source that the leader has. So it only reports a failure, and the leader then tries itself.
  void record_source(caf::scheduled_actor* self, const cid& piece_id) {
    const auto outcome = std::exchange(source_read, std::nullopt);
    if (!outcome)
      return;
    constexpr const char* what = "cannot record the read of a source";
    const auto is_elsewhere = outcome->ok() ? result<bool>{false} : is_source_elsewhere(piece_id);
    if (!is_elsewhere)
      return d.commits.report(what, is_elsewhere.error());
    if (*is_elsewhere)
      return;
    const auto decides =
        outcome->ok() || !d.cluster || d.cluster->leading ? result<bool>{true} : is_hidden_from_leader(piece_id);
    if (!decides)
      return d.commits.report(what, decides.error());
    const auto follower = *decides ? std::string{} : d.cluster->self;
    const auto build = [piece_id, outcome, follower](const records::reader& newest) -> result<transaction_builder> {
      if (follower.empty())
        return record_source_read(newest, piece_id, *outcome);
      transaction_builder t;
      WEIR_TRY(const bool lacks_deals, is_with_nobody(newest, piece_id));
      WEIR_TRY(const bool has_source, has_working_source(newest, piece_id));
      if (lacks_deals && has_source)
        t.say(event_kind::piece_problem, piece_id.text(), {},
              {records::fact("message", outcome->error().message), records::fact("member", follower)});
      return t;
    };
    d.commits.commit_or_report(self, what, build);
  }

  result<supplied_car> supply(const supply_car& wanted) {
    WEIR_TRY(const auto p, d.look()->get<piece>(wanted.piece));
    const auto path = shelf->path_for(p.value);
    WEIR_TRY(const bool is_stored, ensure_stored_car({d, shelf, lists, backends}, p.value, wanted.keep));
    if (is_stored)
      return supplied_car{path.string()};
    WEIR_TRY(const bool lacks_source, is_source_elsewhere(wanted.piece));
    if (wanted.in_ranges && !lacks_source)
      return supply_in_ranges(p.value);
    if (!wanted.keep) {
      const auto made = cached(p.value, wanted.regenerate);
      if (!made && lacks_source && made.error().code == errc::not_found)
        return fail(errc::not_found,
                    "This member does not see the data set's source. Send the request to one that does, or mount it "
                    "here. `weir cluster peers` shows which members lack it.",
                    wanted.piece.text());
      WEIR_TRY(const auto file, made);
      if (wanted.regenerate) { // it only shows that the source works
        cache.pop_back();
        WEIR_CHECK(remove_cached(file));
      }
      return supplied_car{file.string()};
    }
    const auto claim = shelf->claim(wanted.piece);
    const auto unfinished = unfinished_car_path(*shelf);
    WEIR_CHECK(produce_from_any(p.value, unfinished));
    WEIR_CHECK(name_piece_file(unfinished, path));
    shelf->note_good(wanted.piece, true);
    return supplied_car{path.string()};
  }
};

car_supplier_actor::behavior_type run_supplier(car_supplier_actor::pointer self,
                                               std::shared_ptr<car_supplier> supplier) {
  prepare(self);
  std::error_code ignored;
  fs::remove_all(supplier->cache_folder(), ignored);
  return {
      [self, supplier](const supply_car& wanted) {
        auto supplied = supplier->supply(wanted);
        supplier->note_damage(wanted.piece, supplied);
        supplier->record_source(self, wanted.piece);
        return reply(std::move(supplied));
      },
      [supplier](const inspect_car& wanted) { return reply(supplier->inspect(wanted)); },
      [self, supplier](const report_source_error& report) {
        supplier->source_read = status{report.why};
        supplier->record_source(self, report.piece);
      },
  };
}

} // namespace datasets::supplying

car_supplier_actor spawn_car_supplier(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf,
                                      std::filesystem::path folder, std::shared_ptr<const dataset_backends> backends) {
  using datasets::supplying::car_supplier;
  const bool detach = d.detach;
  auto supplier = std::make_shared<car_supplier>(
      car_supplier{std::move(d), std::move(shelf), std::move(folder), std::move(backends)});
  if (detach)
    return system.spawn<caf::detached>(datasets::supplying::run_supplier, std::move(supplier));
  return system.spawn(datasets::supplying::run_supplier, std::move(supplier));
}

} // namespace weir
