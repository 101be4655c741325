// The routes of Singularity's deal making, replication and ranking services, with its JSON.
#include "actors/model/datasets/ranking.hpp"
#include "adapters/json/build.hpp"
#include "node/api/core/http_call.hpp"
#include "node/api/core/routes.hpp"
#include "node/api/singularity/calls.hpp"
#include "node/config/singularity.hpp"
#include "node/operations/replication/replications.hpp"

#include <algorithm>

namespace weir::api {

namespace singularity_replication {

using namespace singularity;
using datasets::replication_view;

struct create_request : datasets::new_replication_request {
  using response = created;
};

task<created> create(const context& c, const create_request& q) {
  return call_api<datasets::new_replication_request>(c, q).map(
      [](const replication& made) { return created{made.id}; });
}

struct change_request : datasets::change_replication_request {
  using response = empty_object;
};

task<empty_object> change(const context& c, const change_request& q) {
  return call_api<datasets::change_replication_request>(c, q).map(no_content);
}

/// Active deals for each CAR.
json::value replication_factor(const replication& r) {
  const auto hundredths = r.total == 0 ? 0 : std::uint64_t{r.active_deals} * 100 / r.total;
  return metric_value(std::to_string(hundredths / 100) + "." + std::to_string(100 + hundredths % 100).substr(1));
}

struct summary {
  replication_view r;
  std::string status;
  json::value factor;

  static summary of(const replication_view& r) {
    return {r, r.state == replication_state::failed ? "error" : to_string(r.state), replication_factor(r)};
  }

  void describe(schema::builder& f) {
    f("id", r.id);
    f("datasetId", r.dataset);
    f("path", r.path).omit_empty();
    f("minReplicas", r.min_replicas);
    f("client", r.client);
    f("criteria", r.criteria);
    f("status", status).one_of("active paused completed error");
    f("errorMessage", r.problem.message).omit_empty();
    f("verdict", r.verdict);
    schema::describe_dates(f, r.dates);
    f("skipped", r.skipped, "Entries of the source that are in no CAR.");
    f("replicationFactor", factor, "Active deals for each CAR.");
    f("replicationCompleted", r.completed);
    f("replicationInProgress", r.in_progress);
    f("replicationTotal", r.total);
  }
};

task<std::vector<summary>> list(const context& c, const no_request& /* q */) {
  return call_api(c, list_replications_request{}).map([](const page<replication_view>& all) {
    std::vector<summary> found;
    std::ranges::transform(all.items, std::back_inserter(found), &summary::of);
    return found;
  });
}

struct deal_item : deal {
  std::string shown_state;

  void describe(schema::builder& f) {
    f("client", client);
    f("provider", provider);
    f("proposalCid", proposal);
    f("dataCid", label);
    f("dealId", id);
    f("sectorId", sector);
    f("activation", sector_start);
    f("expiration", end);
    f("state", shown_state).one_of("proposed published active rejected failed slashed expired");
    f("errorMessage", problem.message).omit_empty();
  }
};

struct car_item : datasets::replica {
  std::string generation;
  std::vector<deal_item> deals;

  void describe(schema::builder& f) {
    f("generationRequestId", generation, "Empty for a CAR of the index, and for a CAR file.");
    f("index", index);
    f("dataCid", place.root);
    f("pieceCid", place.piece);
    f("pieceSize", piece_size);
    f("deals", deals);
  }
};

struct details : summary {
  std::vector<car_item> cars;

  void describe(schema::builder& f) {
    summary::describe(f);
    f("replicationDetails", cars);
  }
};

task<details> get(const context& c, const datasets::replication_request& q) {
  WEIR_AWAIT(const auto r, call_api(c, get_replication_request{q}));
  WEIR_AWAIT(const auto cars, all_pages(c, replicated_cars_request{{r.id}, {}}));
  details found{summary::of(r), {}};
  for (const auto& car : cars.items) {
    const bool generated = !r.dataset.empty() && !car.is_index;
    auto& item =
        found.cars.emplace_back(car_item{car, generated ? r.dataset + "." + std::to_string(car.index) : "", {}});
    for (const auto& d : car.deals) {
      const auto shown = d.state == deal_state::intended    ? deal_state::proposed
                         : d.state == deal_state::activated ? deal_state::published
                                                            : d.state;
      item.deals.push_back({d, std::string{to_string(shown)}});
    }
  }
  co_return found;
}

struct proposed {
  cid proposal;
  deal_uuid uuid;

  void describe(schema::builder& f) {
    f("proposalCid", proposal);
    f("dealUuid", uuid, "For `deals.get`.");
  }
};

struct deal_request : datasets::new_deal_request {
  using response = proposed;
};

task<proposed> make_deal(const context& c, const deal_request& q) {
  return call_api<datasets::new_deal_request>(c, q).map([](const deal& d) { return proposed{d.proposal, d.uuid}; });
}

struct lookup_request {
  std::uint32_t limit = 100;
  json::value criteria;

  void describe(schema::builder& f) {
    f("limit", limit, "List at most this many.").range(1, 10'000);
    f("criteria", criteria,
      "A text, or a list of [name, value] and [name, operator, value…] that must all hold. The "
      "operators are eq, ne, gt, gte, lt, lte, in and nin.");
  }
};

/// Writes one condition of the list form in the criteria language.
result<std::string> condition_text(const json::value& condition) {
  static const std::map<std::string, std::string> operators{{"eq", "=="},  {"ne", "!="},     {"gt", ">"},
                                                            {"gte", ">="}, {"lt", "<"},      {"lte", "<="},
                                                            {"in", "in"},  {"nin", "not in"}};
  const auto& items = condition.items;
  const auto op = operators.find(items.size() > 2 ? items[1].text : "eq");
  auto refusal = fail(errc::invalid_argument,
                      "A condition must be [name, value] or [name, operator, value…] with one of the operators "
                      "eq, ne, gt, gte, lt, lte, in and nin.",
                      condition.dump().substr(0, 200));
  if (items.size() < 2 || op == operators.end() || items[0].text.find_first_of(" ()!&|<>='\",") != std::string::npos)
    return refusal;
  std::string values;
  for (const auto& item :
       items.back().is_array() ? std::span{items.back().items} : std::span{items}.subspan(items.size() > 2 ? 2 : 1)) {
    if (item.string().empty() || item.text.find('"') != std::string::npos)
      return refusal;
    values += (values.empty() ? "\"" : ", \"") + item.string() + '"';
  }
  return items[0].text + " " + op->second + " " + (op->first.ends_with("in") ? "(" + values + ")" : values);
}

/// Each provider has the metrics that the criteria name, or all of them if there are no criteria.
std::vector<json::value> ranked_items(const provider_lookup_view& found) {
  std::vector<json::value> items;
  for (const auto& p : found.providers) {
    auto& item = items.emplace_back(json::object({{"id", p.metrics["provider"].text}}));
    for (const auto& [name, value] : p.metrics.members)
      if (name != "provider" && (found.names.empty() || std::ranges::find(found.names, name) != found.names.end()))
        item.members.emplace_back(name, value);
  }
  return items;
}

task<std::vector<json::value>> lookup(const context& c, const lookup_request& q) {
  if (!q.criteria.is_null() && !q.criteria.is_string() && !q.criteria.is_array())
    return fail(errc::invalid_argument, "`criteria` must be a text or a list of conditions.");
  auto text = q.criteria.text;
  for (const auto& condition : q.criteria.items) {
    WEIR_TRY(const auto part, condition_text(condition));
    text += (text.empty() ? "" : " && ") + part;
  }
  return call_api(c, provider_lookup_request{text, q.limit}).map(&ranked_items);
}

struct feed_request {
  std::string entry;

  void describe(schema::builder& f) { f("entry", entry, "`head`, or the CID of an entry."); }
};

status feed(const http_call& c, const feed_request& q) {
  const auto& options = c.node->options;
  if (singularity_setting(options, "ranking_service.publish") != "true"
      || !is_service_enabled(options, "ranking_service"))
    return fail(errc::not_found, "This node publishes no feed.");
  auto anonymous = static_cast<const context&>(c);
  anonymous.who.owner = owner_id{"(feed)"}; // readers need no token, so all of them get the share of one owner
  anonymous.run_blocking(pool_lane::read, [state = c.newest(), q] { return datasets::read_own_feed(*state, q.entry); })
      .then([c](const result<std::string>& block) {
        if (block)
          c.respond({200, {{"Content-Type", "application/vnd.ipld.dag-json"}}, *block});
        else
          c.fail(block.error());
      });
  return {};
}

} // namespace singularity_replication

operations singularity_replication_operations() {
  namespace ops = singularity_replication;
  constexpr operation_details own_path{.prefix = ""};
  return {
      define<ops::make_deal>("singularity.deal.create", "POST /deal", allow::writer,
                             "Propose one deal, as in Singularity.", own_path),
      define<ops::create>("singularity.replication.create", "POST /replication", allow::writer,
                          "Start a replication, as in Singularity.", own_path),
      define<ops::change>("singularity.replication.change", "POST /replication/{id}", allow::writer,
                          "Update, pause, resume or remove a replication, as in Singularity.", own_path),
      define<ops::list>("singularity.replication.list", "GET /replications", allow::reader,
                        "List replications, as in Singularity.", own_path),
      define<ops::get>("singularity.replication.get", "GET /replication/{id}", allow::reader,
                       "Show a replication with its deals, as in Singularity.", own_path),
      define<ops::lookup>("singularity.ranking.lookup", "POST /ranking/lookup", allow::reader,
                          "List the providers that meet criteria, as in Singularity.", own_path),
      define<ops::feed>("singularity.ranking.feed", "GET /ranking/feed/{entry}", allow::anyone,
                        "Read this node's signed feed of provider metrics, if it publishes one.",
                        {.produces = "application/vnd.ipld.dag-json", .prefix = ""}),
  };
}

} // namespace weir::api
