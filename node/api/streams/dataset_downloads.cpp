#include "node/api/streams/dataset_downloads.hpp"

#include "actors/datasets/car_supplier.hpp"
#include "actors/datasets/source_cars.hpp"
#include "actors/model/credentials/tokens.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/dataset_options.hpp"
#include "actors/model/datasets/downloaded_cars.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/model/replicas/replicas.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "actors/store/holdings/pieces/car_states.hpp"
#include "actors/store/holdings/pieces/plain_packs.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/store/piece_reader/provider_sources.hpp"
#include "actors/support/service/blocking_pool.hpp"
#include "adapters/http/content.hpp"
#include "adapters/http/ranges.hpp"
#include "adapters/http/url.hpp"
#include "node/api/core/routes.hpp"
#include "node/api/streams/file_read.hpp"
#include "node/api/streams/generated_download.hpp"
#include "node/config/singularity.hpp"
#include "node/operations/datasets/index_reads.hpp"
#include "storage/datasets/part_reader.hpp"
#include "storage/hash/digest.hpp"

#include <algorithm>

#include <fcntl.h>

namespace weir::api {

namespace dataset_download_ops {

constexpr std::string_view car_type = "application/vnd.ipld.car";
constexpr std::string_view pad_help =
    "With 1, a CAR of at most half its piece is followed by zeros, as providers require.";

/// Reads a range of a file from the CARs that hold its parts.
class range_reader {
public:
  range_reader(context c, resolved_path file, address provider, read_from source, std::uint64_t from, std::uint64_t to)
      : context_{std::move(c)}, file_{std::move(file)}, provider_{std::move(provider)}, source_{source}, at_{from},
        end_{to} {}

  bool at_end() const { return at_ >= end_; }

  task<http::owned_bytes> next() {
    if (!read_ || read_->reader->done())
      WEIR_CHECK(open_next_part());
    return context_.ask(slow_ask_time, context_.node->actors.dataset_reader, read_part{read_})
        .map([this](const chunk& data) {
          at_ += data->size();
          return http::owned_bytes{data, *data};
        });
  }

private:
  status open_next_part() {
    while (file_.sources.at(part_).offset + file_.sources[part_].length <= at_)
      ++part_;
    const auto& source = file_.sources[part_];
    WEIR_TRY(const auto place, datasets::find_car(*context_.newest(), file_.set.id, source.car));
    WEIR_TRY(auto reader, datasets::part_reader::open(source));
    reader.select(at_, end_);
    read_ = std::make_shared<part_read>(
        part_read{std::make_shared<datasets::part_reader>(std::move(reader)), place.piece, provider_});
    read_->from = source_;
    return {};
  }

  context context_;
  resolved_path file_;
  address provider_;
  read_from source_;
  std::uint64_t at_, end_;
  std::size_t part_ = 0;
  std::shared_ptr<part_read> read_;
};

struct data_request : dataset_path_request {
  address provider;
  std::string from;
  std::uint64_t offset = 0;
  std::optional<std::uint64_t> length;
  void describe(schema::builder& f) {
    dataset_path_request::describe(f);
    f("provider", provider, "Read only from this provider. The default is the local CAR, else any provider.");
    f("offset", offset, "Begin at this byte. A Range header counts from here.").in(schema::unit::bytes);
    f("length", length, "Send at most this many bytes.").in(schema::unit::bytes);
    f("from", from, "Read only from this source.").one_of("local provider");
  }
};

status send_file(const http_call& c, const data_request& q, const resolved_path& at) {
  if (at.entry.kind != datasets::entry_kind::file)
    return fail(errc::invalid_path, "The path is not a file. `weir retrieve` downloads folders.", q.path);
  if (q.offset > at.entry.size)
    return fail(errc::invalid_range, "`offset` is beyond the end of the file.", std::to_string(q.offset),
                std::to_string(at.entry.size));
  const auto size = std::min(at.entry.size - q.offset, q.length.value_or(at.entry.size));
  std::string version;
  for (const auto& source : at.sources)
    version += as_text(source.node.data());
  const auto name = datasets::name_of(at.entry.path);
  const http::headers fields{{"X-Content-Type-Options", "nosniff"},
                             {"Content-Security-Policy", "sandbox; default-src 'none'"},
                             {"Cross-Origin-Resource-Policy", "same-origin"},
                             {"Content-Disposition", "attachment; filename*=UTF-8''" + http::percent_encode(name)}};
  auto plan = http::plan_content(c.x->request(), size, http::mime_type(name),
                                 http::entity_tag(to_hex(sha2_256(as_bytes(version)))), fields);
  const auto from = q.offset + plan.offset;
  const auto source = q.from.empty()      ? read_from::local_or_provider
                      : q.from == "local" ? read_from::local
                                          : read_from::provider;
  auto reader =
      std::make_shared<range_reader>(context{c.who, c.node, c.self}, at, q.provider, source, from, from + plan.length);
  http::send_download(c.x, std::move(plan), {.read = parts_from(std::move(reader)), .on_error = errors_to(c)});
  return {};
}

status data(const http_call& c, const data_request& q) {
  resolve_dataset_path(c, q).then([c, q](const result<resolved_path>& at) {
    if (const auto sent = at ? send_file(c, q, *at) : at.error(); !sent)
      c.fail(sent.error());
  });
  return {};
}

/// A piece file is the CAR and zeros. With `pad`, the zeros are sent where a provider requires them.
status send_car_file(services& node, const http::exchange_ptr& x, const std::string& path, const placement& place,
                     bool pad, bool is_for_provider, loop::file_observer observer) {
  std::error_code code;
  const auto capacity = std::filesystem::file_size(path, code);
  auto file = open_descriptor(path, O_RDONLY);
  if (!file || code)
    return fail(errc::not_found, "The CAR is not stored on this node.", place.root.text());
  http::content what;
  what.type = car_type;
  what.size = pad ? datasets::download_size(place.length, capacity / 127 * 128) : place.length;
  what.etag = http::entity_tag(place.piece.text() + (what.size == place.length ? ".car" : ""));
  if (is_for_provider && has_upload_limit(node)) {
    WEIR_TRY(auto read, read_parts_of(path));
    send_generated(node, x, {what.type, what.etag, what.size, std::move(read), std::move(observer), true});
    return {};
  }
  what.fields.add("X-Content-Type-Options", "nosniff");
  what.file = loop::owned_fd{file->release()};
  what.observer = std::move(observer);
  http::respond_content(*x, std::move(what));
  return {};
}

/// Sends the CAR that `read` generates. It is the outer one if the piece is encrypted.
void send_generated_car(services& node, const http::exchange_ptr& x, const piece& p, outer_car_reader read, bool pad,
                        bool is_for_provider, const loop::file_observer& observer) {
  const auto size = pad ? datasets::download_size(p.payload_size, p.padded_size) : p.payload_size;
  const auto etag = http::entity_tag(p.cid.text() + (size == p.payload_size ? ".car" : ""));
  send_generated(node, x, {std::string{car_type}, etag, size, std::move(read), observer, is_for_provider});
}

/// Sends the outer CAR, which is generated from the plain one at `path`.
status send_encrypted_car(services& node, const http::exchange_ptr& x, const std::string& path, const piece& p,
                          bool pad, bool is_for_provider, const loop::file_observer& observer) {
  const auto check = [stopping = node.actors.stopping] {
    return stopping->load() ? status{fail(errc::shutting_down, "The node is stopping.")} : status{};
  };
  const auto outer = open_outer_car(path, p, piece_keys_of(node.commits.records, node.actors.archive), check);
  if (!outer)
    return fail(errc::not_found, "The CAR is not stored on this node.", p.root.text());
  const auto generate = [read = *outer, path](std::uint64_t offset, std::size_t length) {
    auto data = read(offset, length);
    if (!data && data.error().code == errc::corrupt)
      datasets::note_car_state(path, false); // the next request has the supplier generate it again
    return data;
  };
  send_generated_car(node, x, p, generate, pad, is_for_provider, observer);
  return {};
}

/// Either a file, or a reader of the CAR's source.
struct opened_car {
  std::string path;
  outer_car_reader read{};
};

/// Asks the supplier only if the CAR cannot be read from its source at once, because it serves one request at a time.
task<opened_car> open_unverified_car(services& node, piece p, bool has_file) {
  const datasets::source_car_parts parts{std::filesystem::path{node.options.data} / "datasets", node.dataset_sources,
                                         piece_keys_of(node.commits.records, node.actors.archive), node.actors.stopping,
                                         node.actors.car_supplier};
  const auto open = [store = node.commits.records, parts, p] {
    return datasets::open_source_car(*store->snapshot(), parts, p, datasets::car_form::exported);
  };
  if (!has_file) {
    WEIR_AWAIT_RESULT(const auto known, node.actors.pool->run(node.self, {pool_lane::file}, open));
    if (known)
      co_return opened_car{{}, *known};
  }
  const supply_car request{.piece = p.cid, .in_ranges = true};
  WEIR_AWAIT(const auto supplied, ask_actor(node.self, supply_timeout, node.actors.car_supplier, request));
  if (!supplied.path.empty())
    co_return opened_car{supplied.path};
  WEIR_AWAIT(const auto read, node.actors.pool->run(node.self, {pool_lane::file}, open));
  co_return opened_car{{}, read};
}

result<bool> needs_member_copy(services& node, const cid& piece_id, const std::filesystem::path& path) {
  if (!node.cluster)
    return false;
  const auto state = node.newest();
  const auto object = cluster::piece_object(piece_id);
  WEIR_TRY(const auto holders, cluster::holders_of(*node.cluster, *state, object));
  WEIR_TRY(const bool is_holder, cluster::is_holder(*node.cluster, *state, object));
  std::error_code code;
  return !holders.empty() && (!is_holder || !std::filesystem::exists(path, code));
}

/// Whether the CAR must first be copied from a member, or for a user be fetched back from a provider.
result<bool> needs_copy_to_send(services& node, const piece& p, const std::filesystem::path& path,
                                bool is_for_provider) {
  const auto state = node.newest();
  WEIR_TRY(const bool can_generate, datasets::can_generate_here(node.cluster.get(), *state, p.cid));
  if (is_for_provider && can_generate)
    return false;
  WEIR_TRY(const bool has_source, datasets::has_car_source(*state, p.cid));
  if (!is_for_provider && !p.local && !has_source) {
    WEIR_TRY(const auto providers, sources_of(*state, p.cid));
    if (!providers.empty())
      return true;
  }
  return needs_member_copy(node, p.cid, path);
}

/// Returns a reader of the piece as providers get it.
task<outer_car_reader> open_generated_piece(services& node, cid piece_id) {
  WEIR_CO_TRY(const auto p, node.newest()->get<piece>(piece_id));
  if (!node.actors.car_supplier)
    co_return fail(errc::not_found, "The piece file is not stored on this node.", piece_id.text());
  WEIR_AWAIT(const auto car, open_unverified_car(node, p.value, false));
  if (car.read)
    co_return car.read;
  if (!p.value.encrypted)
    co_return read_parts_of(car.path);
  const auto check = [stopping = node.actors.stopping] {
    return stopping->load() ? status{fail(errc::shutting_down, "The node is stopping.")} : status{};
  };
  co_return open_outer_car(car.path, p.value, piece_keys_of(node.commits.records, node.actors.archive), check);
}

using piece_claim = std::shared_ptr<const void>;

/// A member that is not allocated the piece deletes its copy as soon as the returned claim ends.
task<piece_claim> copy_from_members(services& node, cid piece_id) {
  const auto take_claim = [weak = node.actors.shelf, piece_id]() -> result<piece_claim> {
    if (const auto shelf = weak.lock())
      return shelf->claim(piece_id);
    return fail(errc::shutting_down, "The node is stopping.");
  };
  WEIR_AWAIT(auto claim, node.actors.pool->run(node.self, {pool_lane::transfer}, take_claim));
  WEIR_AWAIT_CHECK(node.actors.directory->ask(node.self, restore_piece::service, {}, restore_piece{piece_id}));
  co_return claim;
}

/// Keeps the claim until the download ends.
loop::file_observer with_claim(loop::file_observer observer, piece_claim claim) {
  if (!claim)
    return observer;
  return [observer = std::move(observer), claim = std::move(claim)](std::uint64_t offset, std::uint64_t length,
                                                                    bool sent) {
    return !observer || observer(offset, length, sent);
  };
}

/// The supplier first verifies a CAR that is not known to be intact. One that is not kept is read from its source.
/// A member of a cluster first copies a CAR that only others have. For a user, an offloaded CAR is fetched back.
void send_car(services& node, const http::exchange_ptr& x, const placement& place, bool pad, bool is_for_provider,
              const loop::file_observer& observer) {
  const auto record = node.newest()->get<piece>(place.piece);
  if (!record)
    return x->respond(http::response::problem(record.error()));
  const auto send = [&node, x, place, p = record->value, pad, is_for_provider,
                     observer](const std::string& path, const piece_claim& claim = {}) {
    const auto sent = p.encrypted
                          ? send_encrypted_car(node, x, path, p, pad, is_for_provider, with_claim(observer, claim))
                          : send_car_file(node, x, path, place, pad, is_for_provider, with_claim(observer, claim));
    if (!sent)
      x->respond(http::response::problem(sent.error()));
  };
  const auto path = local_piece_path(std::filesystem::path{node.options.data} / "pieces", record->value);
  const auto needs_copy = needs_copy_to_send(node, record->value, path, is_for_provider);
  if (!needs_copy)
    return x->respond(http::response::problem(needs_copy.error()));
  if (*needs_copy)
    return copy_from_members(node, place.piece).then([send, path, x](const result<piece_claim>& claim) {
      claim ? send(path.string(), *claim) : x->respond(http::response::problem(claim.error()));
    });
  std::error_code code;
  const bool has_file = std::filesystem::exists(path, code);
  const auto can_be_supplied = has_file ? true : datasets::has_car_source(*node.newest(), place.piece);
  if (!can_be_supplied)
    return x->respond(http::response::problem(can_be_supplied.error()));
  if (datasets::known_car_state(path) == true || !node.actors.car_supplier || !*can_be_supplied)
    return send(path.string());
  open_unverified_car(node, record->value, has_file)
      .then([&node, x, send, p = record->value, pad, is_for_provider, observer](const result<opened_car>& car) {
        if (!car)
          return x->respond(http::response::problem(car.error()));
        car->read ? send_generated_car(node, x, p, car->read, pad, is_for_provider, observer) : send(car->path);
      });
}

struct car_request : dataset_request {
  weir::cid cid;
  bool pad = false;
  void describe(schema::builder& f) {
    dataset_request::describe(f);
    f("cid", cid, "The CAR's data CID or piece CID.");
    f("pad", pad, pad_help);
  }
};

/// Also finds an encrypted CAR by its outer root, which has no index.
result<placement> find_exported_car(const records::reader& state, const dataset& set, const cid& name) {
  auto found = datasets::find_car(state, set.id, name);
  WEIR_TRY(const auto options, datasets::options_of(state, set.id));
  if (found || !options.is_encrypted())
    return found;
  WEIR_TRY(const auto cars, datasets::dataset_replicas(state, set));
  const auto outer = std::ranges::find(cars, name, [](const datasets::replica& each) { return each.place.root; });
  return outer == cars.end() ? found : datasets::find_car(state, set.id, outer->place.piece);
}

status car(const http_call& c, const car_request& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto set, visible_dataset(c.who, *state, q.id));
  WEIR_TRY(const auto place, find_exported_car(*state, set, q.cid));
  // The socket gets the whole file at once, so the request is no longer open while it is sent.
  auto while_valid = [reader = context{c.who, c.node}](std::uint64_t, std::uint64_t, bool sent) {
    return sent || reader.check_caller().ok();
  };
  send_car(*c.node, c.x, place, q.pad, false, c.who.token_hash.empty() ? loop::file_observer{} : while_valid);
  return {};
}

/// Whether it is the token of a running auction of the piece. Hashes are compared, so the time tells nothing.
bool is_auction_token(const records::reader& state, const placement& place, const std::string& token) {
  const auto holder = state.get<content>(place.content);
  const auto job =
      state.get<auction_job>({holder ? datasets::replication_of(holder->value.terms.round) : "", place.piece});
  return job && !job->value.finished && token_hash(job->value.token) == token_hash(token);
}

status serve_hosted_car(services& node, const piece_host_actor& host, const http::exchange_ptr& x) {
  WEIR_CHECK(require_enabled(is_service_enabled(node.options, "http_hosting_service"), "http_hosting_service"));
  const auto name = x->request().capture("car");
  if (!name.ends_with(".car"))
    return fail(errc::not_found, "There is no such route. This listener serves /piece/CID and /CID.car.");
  WEIR_TRY(const auto id, cid::parse(name.substr(0, name.size() - 4)));
  const auto state = node.newest();
  WEIR_TRY(const auto cars, datasets::cars_named(*state, id));
  auto token = bearer_of(x->request());
  if (token.empty())
    token = x->request().params.get("token").value_or("");
  const bool is_public = std::ranges::any_of(cars, [&state](const datasets::named_car& found) {
    const auto set = state->get<dataset>(found.dataset);
    return set && set->value.is_public;
  });
  auto refusal = fail(errc::unauthenticated, "Downloading a CAR requires the transfer token of a live deal.");
  if (cars.empty() || !host)
    return refusal; // the same as for a private CAR
  const auto respond = [&node, x, place = cars.front().place](const loop::file_observer& observer) {
    send_car(node, x, place, x->request().params.get("pad") == "1", true, observer);
  };
  if (std::ranges::any_of(cars, [&](const auto& car) { return is_auction_token(*state, car.place, token); })) {
    respond({});
    return {};
  }
  node.self->request(host, ask_time, piece_access{cars.front().place.piece, token})
      .then([respond](const hosted_piece& hosted) { respond(hosted.report); },
            [x, respond, is_public, refusal](const caf::error& e) {
              const auto why = from_caf(e);
              is_public ? respond({})
                        : x->respond(http::response::problem(why.code == errc::unauthenticated ? refusal : why));
            });
  return {};
}

struct hosted_car_request {
  std::string car, token;
  bool pad = false;
  void describe(schema::builder& f) {
    f("car", car, "The data CID or piece CID, followed by `.car`.");
    f("token", token, "A deal's transfer token, for clients that cannot send an Authorization header.");
    f("pad", pad, pad_help);
  }
};

} // namespace dataset_download_ops

void host_car(services& node, const piece_host_actor& host, const http::exchange_ptr& x) {
  if (const auto started = dataset_download_ops::serve_hosted_car(node, host, x); !started)
    x->respond(http::response::problem(started.error()));
}

void send_padded_car(services& node, const http::exchange_ptr& x, const placement& place) {
  dataset_download_ops::send_car(node, x, place, true, true, {});
}

void send_piece_from_source(services& node, const http::exchange_ptr& x, const cid& piece_id,
                            const hosted_piece& hosted) {
  dataset_download_ops::open_generated_piece(node, piece_id)
      .then([&node, x, piece_id, hosted](const result<outer_car_reader>& read) {
        if (!read)
          return x->respond(http::response::problem(read.error()));
        send_generated(
            node, x, {"application/piece", http::entity_tag(piece_id.text()), hosted.size, *read, hosted.report, true});
      });
}

operations dataset_download_operations() {
  namespace ops = dataset_download_ops;
  return {
      define<ops::data>("datasets.download", "GET /datasets/{id}/data/{path*}", allow::reader,
                        "Download a file of a data set, verified.",
                        {.description = "Supports Range and ETag.", .produces = "*/*"}),
      define<ops::car>("datasets.car", "GET /datasets/{id}/cars/{cid}", allow::reader, "Download a CAR of a data set.",
                       {.description = "Supports Range and ETag.", .produces = ops::car_type}),
      make_operation("pieces.car", "GET /{car}", allow::anyone, "Download a CAR of a data set, as a provider does.",
                     {.description = "Needs the transfer token of a deal, unless the data set is public.",
                      .produces = ops::car_type,
                      .prefix = "",
                      .listener = "pieces"},
                     schema::type_of<ops::hosted_car_request>(), nullptr, nullptr),
  };
}

} // namespace weir::api
