#include "actors/datasets/dataset_reader.hpp"

#include "actors/datasets/car_supplier.hpp"
#include "actors/datasets/list_exchange.hpp"
#include "actors/datasets/source_cars.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/replicas/replicas.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "actors/store/holdings/pieces/car_states.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/store/member_copies/member_reads.hpp"
#include "actors/store/retrieval/download_plan.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/support/service/ask.hpp"
#include "actors/support/service/blocking_pool.hpp"
#include "actors/support/timer.hpp"
#include "messages/support/log.hpp"
#include "messages/types/varint.hpp"
#include "storage/blocks/unusable_copy.hpp"
#include "storage/datasets/file_list.hpp"
#include "storage/datasets/part_reader.hpp"

#include <algorithm>

#include <caf/typed_response_promise.hpp>

#include <fcntl.h>

namespace weir {

namespace datasets::reading {

constexpr std::chrono::seconds fetch_timeout{120};

using read_ptr = std::shared_ptr<part_read>;
using chunk_promise = caf::typed_response_promise<chunk>;

wanted_block wanted_range(const cid& piece_id, car_range range) {
  auto name = to_bytes(piece_id.digest());
  put_varint(name, range.offset);
  put_varint(name, range.length);
  return {.id = cid::v1(codec::raw, hash_code::identity, name), .place = {piece_id, range.offset, range.length}};
}

struct reader_state {
  explicit reader_state(dataset_reader_actor::pointer self) : self{self} {}

  void read(const read_ptr& r, chunk_promise answer) {
    if (!r->only_provider.empty() || r->from == read_from::provider)
      return fetch(r, answer);
    if (r->local_failed)
      return read_from_holders(r, answer);
    auto data = read_local(*r, local_piece_path(parts.pieces, r->piece));
    if (data)
      return deliver(r, *std::move(data), answer);
    r->local_failed = true;
    if (data.error().code != errc::not_found) {
      d.health().log_error("piece " + r->piece.text() + ": its local file is damaged", data.error());
      if (is_damage(data.error()))
        start_repair(r->piece);
      r->problems += " The local CAR: " + data.error().message + " Run `weir store check --repair`.";
    }
    read_from_holders(r, answer);
  }

  /// A repair reads the whole CAR, so further reads of a file that is known to be damaged start none.
  void start_repair(const cid& piece_id) const {
    const auto file = local_piece_path(parts.pieces, piece_id);
    if (known_car_state(file) == false)
      return;
    note_car_state(file, false);
    d.directory->notify(report_damaged_piece{piece_id});
  }

  /// Tries the other members that are up and have the piece, and then the providers.
  void read_from_holders(const read_ptr& r, chunk_promise answer) {
    if (!d.cluster)
      return fetch(r, answer);
    auto all = cluster::holders_of(*d.cluster, *d.look(), cluster::piece_object(r->piece));
    if (!all) {
      answer.deliver(to_caf(all.error()));
      return;
    }
    std::erase_if(*all, [this](const cluster::member& m) {
      return m.id == d.cluster->self || !cluster::is_responsive(*d.cluster, m.id);
    });
    std::ranges::reverse(*all); // the last is tried first
    read_from_members(r, answer, *std::move(all));
  }

  void read_from_members(const read_ptr& r, chunk_promise answer, std::vector<cluster::member> left) {
    if (left.empty())
      return fetch(r, answer);
    const auto from = std::move(left.back().id);
    left.pop_back();
    const auto next = [this, r, answer, left] { read_from_members(r, answer, left); };
    const auto range = r->reader->wanted();
    const cluster::data_request request{r->piece, range.offset, range.length, {}};
    self->request(d.cluster->peers, fetch_timeout,
                  cluster::peer_call{from, cluster::piece_method, records::encode(request)})
        .then(
            [this, r, answer, next](const cluster::peer_reply& reply) {
              auto data = r->reader->accept(as_bytes(reply.body));
              data ? deliver(r, *std::move(data), answer) : next();
            },
            [next](const caf::error&) { next(); });
  }

  /// The range with a part's nodes yields no bytes.
  void deliver(const read_ptr& r, bytes data, chunk_promise answer) {
    if (data.empty())
      return read(r, answer);
    answer.deliver(chunk{std::make_shared<bytes>(std::move(data))});
  }

  /// The reader of the last CAR is kept, because the next file is usually in it too.
  result<outer_car_reader> source_car(const cid& piece_id) {
    auto key = piece_id.text();
    WEIR_TRY(const auto marks, sources_of_piece(*d.look(), piece_id));
    for (const auto& mark : marks)
      key += mark.dataset;
    if (key != source_key) {
      WEIR_TRY(const auto p, d.look()->get<piece>(piece_id));
      WEIR_TRY(source_reader, open_source_car(*d.look(), {parts.lists, parts.backends, {}, d.stopping, parts.supplier},
                                              p.value, car_form::plain));
      source_key = std::move(key);
    }
    return source_reader;
  }

  /// Reads the next range of a CAR that the node does not keep.
  task<bytes> read_from_source(read_ptr r) {
    auto car = source_car(r->piece);
    while (!car) {
      const supply_car request{.piece = r->piece, .in_ranges = true};
      WEIR_AWAIT(const auto supplied, ask_actor(self, supply_timeout, parts.supplier, request));
      if (supplied.path.empty()) {
        WEIR_CO_TRY(car, source_car(r->piece));
      } else if (auto data = read_local(*r, supplied.path); data || data.error().code != errc::not_found) {
        co_return data; // otherwise other CARs have displaced it from the supplier's cache
      }
    }
    const auto read_range = [reader = *car, range = r->reader->wanted()] { return reader(range.offset, range.length); };
    WEIR_AWAIT_RESULT(const auto data, d.pool->run(self, {pool_lane::transfer}, read_range));
    if (!data) {
      source_key.clear();
      co_return data.error();
    }
    co_return r->reader->accept(*data);
  }

  result<bytes> read_local(const part_read& r, const std::filesystem::path& path) {
    const auto range = r.reader->wanted();
    WEIR_TRY(const auto file, open_descriptor(path, O_RDONLY));
    buffer.resize(range.length);
    WEIR_TRY(const auto got, read_at(file.get(), buffer, range.offset, path));
    return r.reader->accept(bytes_view{buffer}.first(got));
  }

  result<std::vector<provider_endpoint>> providers_of(const part_read& r) const {
    if (r.from == read_from::local)
      return fail(errc::not_found, "The file's CAR is not readable on this node." + r.problems, r.piece.text());
    auto sources = plans.traffic.sources(r.piece);
    std::erase_if(sources, [&](const auto& at) { return !r.only_provider.empty() && at.provider != r.only_provider; });
    if (parts.fetcher && !sources.empty())
      return sources;
    return fail(errc::unreachable,
                r.from == read_from::provider ? "No provider has an active deal for the file's CAR."
                : r.only_provider.empty()
                    ? "The file's CAR is not readable on this node, and no provider has an active deal for it."
                          + r.problems
                    : "This provider has no active deal for the file's CAR.",
                r.piece.text());
  }

  /// One plan serves a read and those that follow it.
  download_plan& plan_of(const read_ptr& first) {
    if (!first->plan) {
      const auto plan = std::make_shared<download_plan>(plans, first->from == read_from::provider);
      auto offloaded = first->piece;
      std::size_t count = 0;
      for (auto r = first; r && count < download_plan::max_blocks / 2; r = r->next.lock()) {
        r->plan = plan;
        if (std::error_code missing;
            r->piece != offloaded && std::filesystem::exists(local_piece_path(parts.pieces, r->piece), missing))
          continue;
        offloaded = r->piece;
        for (const auto range : r->reader->remaining()) {
          plan->append({wanted_range(r->piece, range)});
          ++count;
        }
      }
    }
    return *static_cast<download_plan*>(first->plan.get());
  }

  void fetch(const read_ptr& r, const chunk_promise& answer) {
    if (parts.fetcher && r->only_provider.empty() && r->from != read_from::local && r->failed.empty()) {
      auto& plan = plan_of(r);
      const auto range = r->reader->wanted();
      const auto id = wanted_range(r->piece, range).id;
      if (const auto from = plan.take(id, buffer)) {
        auto data = accept(*r, *from, buffer);
        if (data)
          return deliver(r, *std::move(data), answer);
        plan.reject(*from, {r->piece, range.offset, range.length}, data.error());
      } else if (plan.wait(id, [this, r, answer] { fetch(r, answer); })) {
        return;
      }
    }
    fetch_alone(r).then([this, r, to = answer](result<bytes> data) mutable {
      if (data)
        deliver(r, *std::move(data), to);
      else
        to.deliver(to_caf(data.error()));
    });
  }

  /// Has an offloaded CAR that no provider returns generated from its source, which takes too long for this read.
  error start_restore(const part_read& r, error failure) const {
    if (r.from == read_from::local || plans.traffic.sources(r.piece).empty())
      return failure;
    d.directory->notify(restore_piece{r.piece});
    failure.message += " The node tries to restore the CAR from the data set's source, so repeat the read later.";
    return failure;
  }

  /// Once the source has stood in for the providers, it serves the rest of the part.
  task<bytes> fetch_alone(read_ptr r) {
    if (r->failed.empty()) {
      WEIR_AWAIT_RESULT(auto data, read_from_providers(r));
      if (data || !parts.supplier || !r->only_provider.empty() || r->from == read_from::provider)
        co_return data;
      WEIR_CO_TRY(const bool has_source, has_car_source(*d.look(), r->piece));
      if (!has_source)
        co_return start_restore(*r, data.error());
      for (const auto& source : plans.traffic.sources(r->piece))
        r->failed.insert(source.provider);
    }
    WEIR_AWAIT_RESULT(auto supplied, read_from_source(r));
    if (!supplied)
      co_return fail(errc::unreachable, supplied.error().message, supplied.error().value);
    co_return supplied;
  }

  task<bytes> read_from_providers(read_ptr r) {
    bytes data;
    piece_range range{r->piece, r->reader->wanted().offset, r->reader->wanted().length};
    WEIR_CO_TRY(range.providers, providers_of(*r));
    range.records_success = false;
    range.describe = std::bind_front(range_facts, range.offset, range.length, cid{});
    range.verify = [this, &r, &data](bytes_view fetched, const address& from) -> status {
      WEIR_TRY(data, accept(*r, from, fetched));
      return {};
    };
    WEIR_AWAIT_RESULT(const auto got, std::make_shared<piece_reader>(plans.traffic)->read(std::move(range)));
    if (!got)
      co_return fail(errc::unreachable,
                     "The file could not be retrieved from any provider." + r->problems + " " + got.error().message,
                     r->piece.text());
    co_return data;
  }

  result<bytes> accept(const part_read& r, const address& from, bytes_view fetched) {
    WEIR_TRY(auto data, r.reader->accept(fetched));
    if (std::exchange(counted_piece, r.piece) != r.piece)
      counted.clear();
    if (counted.insert(from).second) // not for each of a million small files
      plans.traffic.record(from, r.piece, fail(errc::none), {});
    return data;
  }

  result<generation_files> list(const list_generation& wanted) const {
    WEIR_CHECK(fetch_list(d, parts.lists, wanted.dataset, wanted.list));
    WEIR_TRY(auto entries, list_reader::open(parts.lists / wanted.dataset, wanted.list));
    generation_files found;
    for (std::uint64_t seen = 0; !found.more;) {
      WEIR_TRY(auto entry, entries.next());
      if (!entry)
        break;
      if (entry->kind != entry_kind::file || seen++ < wanted.skip)
        continue;
      found.more = found.files.size() == wanted.limit;
      if (!found.more)
        found.files.push_back(
            {std::move(entry->path), entry->size, entry->offset, entry->offset + entry->length, entry->node});
    }
    return found;
  }

  static constexpr const char* name = "dataset_reader";
  dataset_reader_actor::pointer self;
  domain d;
  dataset_reader_parts parts;
  bytes buffer;
  plan_context plans;
  std::string source_key; ///< the piece and the data sets that `source_reader` reads
  outer_car_reader source_reader;
  cid counted_piece;
  std::set<address> counted; ///< the providers whose success with that piece is recorded
};

dataset_reader_actor::behavior_type run_reader(self_of<dataset_reader_actor, reader_state> self, domain d,
                                               dataset_reader_parts parts) {
  prepare(self);
  self->state.d = std::move(d);
  self->state.parts = std::move(parts);
  self->state.plans = {
      provider_traffic::of_actor(self, self->state.d, self->state.parts.fetcher), &self->state.d,
      [self](std::function<void()> work) { run_after(self, self->state.d.commits.timer, {}, std::move(work)); }};
  return {
      [self](const read_part& request) {
        auto answer = self->make_response_promise<chunk>();
        self->state.read(request.read, answer);
        return answer;
      },
      [self](const list_generation& wanted) { return reply(self->state.list(wanted)); },
  };
}

} // namespace datasets::reading

dataset_reader_actor spawn_dataset_reader(caf::actor_system& system, domain d, dataset_reader_parts parts) {
  if (d.detach)
    return system.spawn<caf::detached>(datasets::reading::run_reader, std::move(d), std::move(parts));
  return system.spawn(datasets::reading::run_reader, std::move(d), std::move(parts));
}

} // namespace weir
