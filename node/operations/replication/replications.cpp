// Creating, following and changing replications.
#include "node/operations/replication/replications.hpp"

#include "actors/support/schema/records.hpp"
#include "messages/actors/replication.hpp"
#include "messages/types/units.hpp"
#include "node/config/singularity.hpp"
#include "node/operations/core/pages.hpp"
#include "node/operations/datasets/preparations.hpp"
#include "node/operations/datasets/sources.hpp"
#include "node/operations/replication/replication_view.hpp"
#include "storage/pieces/piece_cid.hpp"

#include <algorithm>
#include <filesystem>

namespace weir::api {

namespace replication_ops {

reply<replication> then_show(const context& c, const reply<replication_view>& done) {
  return done.after<replication>([c, done](const replication& r) {
    return c.in_background(done, false, [state = c.newest(), r] { return replication_view::of(*state, r); });
  });
}

status create(const context& c, const new_replication_request& q, const reply<replication_view>& done) {
  return create_replication(c, q, then_show(c, done));
}

status list(const context& c, const no_request&, const reply<page<replication_view>>& done) {
  return c.in_background(done, false, [who = c.who, state = c.newest()]() -> result<page<replication_view>> {
    page<replication_view> found{{}, {}, state->at()};
    WEIR_TRY(const auto all, visible_replications(who, *state));
    for (const auto& r : all) {
      WEIR_TRY(found.items.emplace_back(), replication_view::of(*state, r));
    }
    return found;
  });
}

struct get_request : replication_request {
  bool brief = false;

  void describe(schema::builder& f) {
    replication_request::describe(f);
    f("brief", brief, "Leave out the verdict and the skipped entries, for which every CAR is read.");
  }
};

status get(const context& c, const get_request& q, const reply<replication_view>& done) {
  const auto state = c.newest();
  WEIR_TRY(const auto found, visible_replication(c.who, *state, q.id));
  return c.in_background(done, false, [state, found, q] { return replication_view::of(*state, found, !q.brief); });
}

status change(const context& c, const change_replication_request& q, const reply<replication_view>& done) {
  return change_replication(c, q, then_show(c, done));
}

status remove(const context& c, const replication_request& q, const reply<nothing>& done) {
  return change_replication(c, {q, {}, "removed"}, done.with<replication>({}));
}

struct car_view : datasets::replica {
  std::vector<deal> deals;
  std::string job, file;

  void describe(schema::builder& f) {
    f.named("ReplicatedCar");
    f("index", index);
    f("isIndex", is_index, "Whether it holds a part of the data set's index.");
    f("dataCid", place.root);
    f("pieceCid", place.piece);
    f("pieceSize", piece_size);
    f("carSize", place.length);
    f("file", file, "The name of its file, if it is from a `path`.").omit_empty();
    f("job", job, "The id of its latest auction.").omit_empty();
    f("deals", deals);
  }
};

struct cars_request : replication_request {
  page_request page;

  void describe(schema::builder& f) {
    replication_request::describe(f);
    page.describe(f, false);
  }
};

result<page<car_view>> read_cars(const context& c, const cars_request& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto r, visible_replication(c.who, *state, q.id));
  WEIR_TRY(const auto cars, datasets::replicas_of(*state, r));
  const auto skip = cli::parse_number(q.page.after.empty() ? "0" : q.page.after);
  if (!skip)
    return invalid_cursor(q.page.after);
  page<car_view> found{{}, {}, state->at()};
  auto at = *skip;
  for (; at < cars.size() && found.items.size() < q.page.limit; ++at) {
    WEIR_TRY(auto deals, datasets::deals_of(*state, cars[at]));
    WEIR_TRY(const auto job, state->find<auction_job>({r.id, cars[at].place.piece}));
    WEIR_TRY(const auto row, state->find<replication_car>({r.id, cars[at].index}));
    found.items.push_back({cars[at], std::move(deals), job ? job->value.id : "",
                           row ? std::filesystem::path{row->value.path}.filename().string() : ""});
  }
  found.next = at < cars.size() ? std::to_string(at) : "";
  return found;
}

status cars(const context& c, const cars_request& q, const reply<page<car_view>>& done) {
  return c.in_background(done, false, [c, q] { return read_cars(c, q); });
}

status check_settings(const context& c, const replication_settings& settings) {
  if (!c.who.admin && c.who.instance.value.empty() && settings.verified.value_or(false))
    return fail(errc::forbidden, "Only the operator may spend the node's DataCap. Leave out `verified`.");
  if (!c.who.admin && settings.allow_padding.value_or(false))
    return fail(errc::forbidden, "Only the operator may approve padding. Leave out `allowPadding`.");
  WEIR_TRY(const auto wanted, datasets::parse_criteria(settings.criteria.value_or("")));
  return datasets::check_metric_names(*c.newest(), wanted, feed_publishers(c.node->options));
}

status check_car_files(const context& c, replication& wanted) {
  if (!c.who.admin)
    return fail(errc::forbidden, "Only the operator may replicate CAR files of the node's machine.");
  WEIR_TRY(wanted.path, allowed_source(c.node->options, wanted.path, true));
  if (std::error_code code;
      std::filesystem::is_directory(wanted.path, code) && !(wanted.data_cid.empty() && wanted.piece_cid.empty()))
    return fail(errc::invalid_argument, "`dataCid` and `pieceCid` need the path of one CAR file, not of a folder.");
  if (wanted.piece_size != 0 && !valid_piece_size(wanted.piece_size))
    return fail(errc::invalid_argument, "`pieceSize` must be a power of two from 128 bytes to 64 GiB.",
                std::to_string(wanted.piece_size));
  if (!wanted.piece_cid.empty()) {
    WEIR_TRY(wanted.piece_cid, to_piece_cid_v1(wanted.piece_cid));
  }
  return {};
}

status choose_hosting(const context& c, replication& wanted) {
  if (wanted.auction && !c.who.admin)
    return fail(errc::forbidden, "Only the operator may use the auctioneer.");
  if (wanted.auction && !c.node->actors.auction_follower)
    return fail(errc::precondition,
                "The node has no auctioneer. Set `auctioneer` in [replication_service] of its configuration.");
  if (wanted.offline && datasets::is_hosted_elsewhere(wanted))
    return fail(errc::invalid_argument, "An offline deal has no download. Leave out `urlPrefix` and `urlTemplate`.");
  if (!wanted.url.empty()) {
    auto example = datasets::fill_url_template(wanted.url, "root", "piece");
    if (!wanted.url_prefix.empty() || example == wanted.url || example.find_first_of("{}") != std::string::npos)
      return fail(errc::invalid_argument,
                  "`urlTemplate` must have {PIECE_CID} or {DATA_CID} and no other braces, and excludes `urlPrefix`.");
    return into_http_url(example, std::string{example});
  }
  if (wanted.url_prefix.empty() && !wanted.offline)
    wanted.url_prefix = singularity_setting(c.node->options, "replication_service.http_url_prefix");
  const auto prefix = wanted.url_prefix.substr(0, wanted.url_prefix.find_last_not_of('/') + 1);
  return wanted.url_prefix.empty() ? status{} : into_http_url(wanted.url_prefix, prefix);
}

operations table() {
  return {
      define<create>("replications.create", "POST /replications", allow::writer,
                     "Keep the CARs of a data set, or CAR files, with several providers.", {.status = 201})
          .owned_by(placement_of::replicator),
      define<list>("replications.list", "GET /replications", allow::reader,
                   "List your replications. The operator sees all."),
      define<get>("replications.get", "GET /replications/{id}", allow::reader, "Show a replication and its progress."),
      define<change>("replications.change", "PATCH /replications/{id}", allow::writer,
                     "Change, pause or resume a replication.", {.description = "Changes apply to new deals only."}),
      define<remove>("replications.remove", "DELETE /replications/{id}", allow::writer, "Remove a replication.",
                     {.description = "Its deals run until they end and are not renewed."}),
      define<cars>("replications.cars", "GET /replications/{id}/cars", allow::reader,
                   "List the CARs of a replication with their deals."),
  };
}

} // namespace replication_ops

result<replication> visible_replication(const caller& who, const records::reader& state, const std::string& id) {
  WEIR_TRY(auto found, datasets::find_replication(state, id));
  if (!who.sees(found.value.owner))
    return no_such("replication", id);
  return std::move(found.value);
}

result<std::vector<replication>> visible_replications(const caller& who, const records::reader& state) {
  std::vector<replication> all;
  WEIR_CHECK(state.each<replication>([&](stored<replication> r) {
    if (who.sees(r.value.owner) && !r.value.single_deal && r.value.state != replication_state::removed)
      all.push_back(std::move(r.value));
  }));
  std::ranges::stable_sort(all, {}, &replication::created);
  return all;
}

json::value replication_factor(const replication& r) {
  const auto hundredths = r.total == 0 ? 0 : std::uint64_t{r.active_deals} * 100 / r.total;
  return metric_value(std::to_string(hundredths / 100) + "." + std::to_string(100 + hundredths % 100).substr(1));
}

result<address> paying_address(const context& c, const owner_id& owner, const address& given) {
  const auto state = c.newest();
  if (given.empty()) {
    WEIR_TRY(const auto tenant, state->find<ffs::instance>(ffs::instance_of(owner)));
    return tenant ? tenant->value.wallet : address{};
  }
  WEIR_TRY(const auto held, state->find<wallet_address>(given));
  if (!c.who.admin && (!held || c.who.instance.value.empty() || held->value.instance != c.who.instance))
    return fail(errc::forbidden, "The address is not one of yours.");
  if (!held)
    return fail(errc::not_found, "The node has no key for this address. `weir wallet ls` lists its addresses.");
  return given;
}

void replication_settings::describe(schema::builder& f) {
  f("minReplicas", min_replicas, "Providers that must hold each CAR.").range(1, 100);
  f("criteria", criteria, "Which providers may get deals, as in `success_rate > 0.5`. Empty allows all.");
  f("client", client, "The address that pays. The default is the node's, or that of the FFS instance.");
  f("verified", verified, "Make verified deals with the client's DataCap.");
  f("duration", duration, "Of a deal. The default is 519d.").in(schema::unit::epochs);
  f("startDelay", start_delay, "The time for transfer and sealing. The default is 3d.").in(schema::unit::epochs);
  f("maxPending", max_pending,
    "Deals that one provider may have unsealed at once. The default is 10, and 0 is no limit.");
  f("maxBytesPerDay", max_bytes_per_day, "Piece bytes for one provider in any 24 hours. The default is 0, no limit.")
      .in(schema::unit::bytes);
  f("maxDeals", max_deals, "Live deals of the whole replication. The default is 0, no limit.");
  f("allowedPieces", allowed_pieces, "Only CARs with these piece CIDs get deals. Empty allows all.");
  f("allowPadding", allow_padding, "Make deals without approval for pieces that are mostly padding. Operator only.");
}

status replication_settings::apply_limits(const records::reader& state, const replication& r,
                                          transaction_builder& t) const {
  WEIR_TRY(auto limits, datasets::limits_of(state, r.id));
  limits.max_deals = max_deals.value_or(limits.max_deals);
  limits.allow_padding = allow_padding.value_or(limits.allow_padding);
  limits.pieces = allowed_pieces.value_or(limits.pieces);
  for (auto& listed : limits.pieces) {
    WEIR_TRY(listed, to_piece_cid_v1(listed));
  }
  if (r.auction && limits.max_deals != 0)
    return fail(errc::invalid_argument, "The auctioneer makes the deals. Leave out `maxDeals`.");
  return max_deals || allow_padding || allowed_pieces ? datasets::set_limits(state, std::move(limits), t) : status{};
}

void replication_settings::apply_to(replication& r) const {
  r.min_replicas = min_replicas.value_or(r.min_replicas);
  r.criteria = criteria.value_or(r.criteria);
  r.client = client.value_or(r.client);
  r.verified = verified.value_or(r.verified);
  r.duration = duration.value_or(r.duration);
  r.start_delay = start_delay.value_or(r.start_delay);
  r.max_pending = max_pending.value_or(r.max_pending);
  r.max_bytes_per_day = max_bytes_per_day.value_or(r.max_bytes_per_day);
}

void new_replication_request::describe(schema::builder& f) {
  f("datasetId", wanted.dataset, "The name or id of a data set. It may still be in preparation.");
  f("path", wanted.path, "Instead of a data set: a CAR file or a folder of them, under a --reference-root.");
  f("dataCid", wanted.data_cid, "The root of that CAR file. It is checked, or read from the file.");
  f("pieceCid", wanted.piece_cid, "Its piece. It is checked, or computed.");
  f("pieceSize", wanted.piece_size, "Its padded piece size. The default is the smallest that holds it.")
      .in(schema::unit::bytes);
  settings.describe(f);
  f("offline", wanted.offline, "The providers get the CARs in another way, such as on disks.");
  f("urlPrefix", wanted.url_prefix, "Providers download PREFIX/DATA_CID.car from another server.");
  f("urlTemplate", wanted.url, "Providers download this URL, with {PIECE_CID} or {DATA_CID} filled in.");
  f("auction", wanted.auction, "Hand the CARs to the node's auctioneer, which makes the deals.");
}

status create_replication(const context& c, const new_replication_request& q, const reply<replication>& done) {
  WEIR_CHECK(require_service(c.node->options, "replication_service"));
  auto wanted = q.wanted;
  wanted.id = c.node->world.uuid();
  wanted.created = c.node->clock();
  wanted.owner = c.who.owner;
  wanted.min_replicas = default_copies;
  q.settings.apply_to(wanted);
  if (wanted.dataset.empty() == wanted.path.empty())
    return fail(errc::invalid_argument, "Give either `datasetId` or the `path` of CAR files.");
  if (wanted.path.empty()) {
    if (!wanted.data_cid.empty() || !wanted.piece_cid.empty() || wanted.piece_size != 0)
      return fail(errc::invalid_argument, "`dataCid`, `pieceCid` and `pieceSize` need the `path` of a CAR file.");
    WEIR_TRY(const auto set, visible_dataset(c.who, *c.newest(), wanted.dataset));
    wanted.dataset = set.id;
    wanted.owner = set.owner;
  } else {
    WEIR_CHECK(replication_ops::check_car_files(c, wanted));
  }
  WEIR_CHECK(datasets::check_replication(wanted));
  WEIR_CHECK(replication_ops::check_settings(c, q.settings));
  if (!c.node->actors.replicator)
    return fail(errc::no_network, "This node makes no deals. Start it with --chain or --devnet.");
  WEIR_CHECK(replication_ops::choose_hosting(c, wanted));
  if (!wanted.auction) {
    WEIR_TRY(wanted.client, paying_address(c, wanted.owner, wanted.client));
  }
  return c.commit(
      done,
      [wanted, settings = q.settings](const records::reader& newest, replication& made) -> result<transaction_builder> {
        made = wanted;
        transaction_builder t;
        WEIR_TRY(const auto committed, newest.find<replication>(wanted.id));
        if (committed)
          return t;
        WEIR_CHECK(datasets::create_replication(newest, wanted, t));
        WEIR_CHECK(settings.apply_limits(newest, wanted, t));
        return t;
      });
}

void change_replication_request::describe(schema::builder& f) {
  replication_request::describe(f);
  settings.describe(f);
  f("state", state, "Pause, resume or remove it. Resuming also retries after a failure.")
      .one_of("active paused removed");
}

status change_replication(const context& c, const change_replication_request& q, const reply<replication>& done) {
  WEIR_TRY(const auto found, visible_replication(c.who, *c.newest(), q.id));
  if (found.single_deal)
    return no_such("replication", q.id);
  WEIR_CHECK(replication_ops::check_settings(c, q.settings));
  auto settings = q.settings;
  if (settings.client) {
    WEIR_TRY(settings.client, paying_address(c, found.owner, *settings.client));
  }
  return c.commit(
      done,
      [id = found.id, settings, state = q.state](const records::reader& newest,
                                                 replication& after) -> result<transaction_builder> {
        transaction_builder t;
        WEIR_TRY(const auto before, newest.find<replication>(id));
        if (!before || before->value.state == replication_state::removed)
          return state == "removed" ? result<transaction_builder>{t} : no_such("replication", id);
        after = before->value;
        settings.apply_to(after);
        WEIR_CHECK(datasets::check_replication(after));
        WEIR_CHECK(settings.apply_limits(newest, after, t));
        if (!state.empty())
          after.state = state == "active"   ? replication_state::active
                        : state == "paused" ? replication_state::paused
                                            : replication_state::removed;
        else if (after.state == replication_state::completed && after.min_replicas > before->value.min_replicas)
          after.state = replication_state::active;
        if (after.state != replication_state::failed)
          after.problem = {};
        const bool removed = after.state == replication_state::removed;
        datasets::update_replication(*before, after,
                                     removed ? event_kind::replication_removed : event_kind::replication_changed, t);
        return t;
      });
}

} // namespace weir::api
