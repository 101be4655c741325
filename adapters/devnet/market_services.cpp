#include "adapters/devnet/market_services.hpp"

#include "adapters/deals/transfer_params.hpp"
#include "adapters/devnet/core.hpp"
#include "adapters/json/build.hpp"
#include "adapters/json/external.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/market.hpp"
#include "storage/pieces/piece_cid.hpp"

#include <algorithm>
#include <charconv>

namespace weir::devnet {

namespace market_services {

constexpr std::size_t max_jobs = 10'000;
constexpr epoch_delta start_delay = epochs_per_day;

struct auction {
  cid root, piece;
  std::uint64_t piece_size = 0, replicas = 0;
  std::string url;
  std::size_t unanswered = 1; ///< requests under way
  std::vector<filecoin::deal_proposal> accepted{};
};

using auction_ptr = std::shared_ptr<auction>;

void send_json(http::exchange& x, const json::value& body) {
  x.respond(http::response::json(200, body.dump()));
}

result<auction> read_auction(const json::value& body) {
  auction made;
  WEIR_TRY(made.root, cid::parse(body["payloadCid"].text));
  WEIR_TRY(made.piece, cid::parse(body["pieceCid"].text));
  made.piece_size = json::strict_u64(body["pieceSize"]).value_or(0);
  made.replicas = std::max<std::uint64_t>(json::strict_u64(body["repFactor"]).value_or(0), 1);
  made.url = body["carURL"]["url"].text;
  if (!is_piece_cid_v1(made.piece) || !valid_piece_size(made.piece_size) || made.piece_size > std::uint64_t{32} << 30)
    return fail(errc::invalid_argument, "`pieceCid` must be a piece CID, and `pieceSize` a power of two up to 32 GiB.");
  if (!made.url.starts_with("http://") && !made.url.starts_with("https://"))
    return fail(errc::invalid_argument, "`carURL.url` must be an http or https URL.");
  return made;
}

/// Lives on the loop, as long as the routes.
class auctioneer {
public:
  explicit auctioneer(core& net) : net_{net} {}

  void submit(const http::exchange_ptr& x, const json::value& body) {
    const auto wanted =
        jobs_.size() < max_jobs ? read_auction(body) : fail(errc::overloaded, "There are too many auctions.");
    if (!wanted)
      return x->respond(http::response::text(500, wanted.error().message + "\n"));
    const auto id = make_uuid();
    const auto job = jobs_[id] = std::make_shared<auction>(*wanted);
    send_json(*x, request_json(id, *job, "Auctioning"));
    net_.client->fetch({.verb = "HEAD", .url = job->url, .max_body = UINT64_MAX},
                       [this, job](const result<http::client_response>& head) {
                         std::uint64_t size = 0;
                         if (const auto length =
                                 head && head->status == 200 ? head->fields.get("Content-Length") : std::nullopt)
                           std::from_chars(length->data(), length->data() + length->size(), size);
                         size == 0 ? void(--job->unanswered) : award(job, size);
                       });
  }

  void show(const http::exchange_ptr& x) const {
    const auto found = jobs_.find(std::string{x->request().capture("id")});
    if (found == jobs_.end())
      return x->respond(http::response::text(404, "storage request not found\n"));
    const auto& job = *found->second;
    const auto& state = net_.node->chain().state();
    auto deals = json::array();
    bool waiting = job.unanswered > 0;
    for (const auto& p : job.accepted) {
      const auto made = std::ranges::find_if(state.deals.rows(), [&p](const auto& row) {
        const auto& d = row.second;
        return d.active() && d.proposal.piece == p.piece && d.proposal.provider == p.provider
               && d.proposal.start == p.start;
      });
      waiting = waiting || (made == state.deals.rows().end() && state.height <= p.start);
      if (made != state.deals.rows().end())
        deals.items.push_back(json::object({{"storage_provider_id", filecoin::to_text(p.provider)},
                                            {"deal_id", made->first},
                                            {"deal_expiration", p.end.value}}));
    }
    const char* code = waiting ? "DealMaking" : deals.items.size() >= job.replicas ? "Success" : "Error";
    send_json(*x, json::object({{"request", request_json(found->first, job, code)}, {"deals", deals}}));
  }

private:
  static json::value request_json(const std::string& id, const auction& job, const char* code) {
    return json::object({{"id", id}, {"cid", json::object({{"/", job.root.text()}})}, {"status_code", code}});
  }

  std::vector<provider*> winners(const auction& job) const {
    std::vector<provider*> bidders;
    for (const auto& p : net_.providers) {
      const auto bid = p->now();
      const auto active = p->active_deals();
      if (bid.refuse.empty() && !bid.offline && !bid.boost && job.piece_size >= bid.min_piece
          && job.piece_size <= bid.max_piece
          && std::ranges::find(active, job.piece, &active_deal::piece) == active.end())
        bidders.push_back(p.get());
    }
    std::ranges::stable_sort(bidders, {}, [](const provider* p) { return p->now().price; });
    bidders.resize(std::min<std::uint64_t>(bidders.size(), job.replicas));
    return bidders;
  }

  void award(const auction_ptr& job, std::uint64_t size) {
    const auto& chain = net_.node->chain();
    std::vector<std::pair<std::string, filecoin::deal_proposal>> proposals;
    filecoin::message deposit;
    deposit.to = address::from_id(actor::market);
    deposit.value = token_amount{1};
    deposit.method = filecoin::market::add_balance;
    deposit.params = filecoin::market::encode_add_balance(net_.people.master.address());
    for (const auto* winner : winners(*job)) {
      const auto start = chain.head()->height() + start_delay;
      const auto price =
          (token_amount{winner->now().price} * token_amount{job->piece_size}).divided_by(1 << 30) + token_amount{1};
      proposals.emplace_back(winner->base_url(),
                             filecoin::deal_proposal{job->piece,
                                                     job->piece_size,
                                                     false,
                                                     net_.people.master.address(),
                                                     winner->options().id,
                                                     {job->root.text(), true},
                                                     start,
                                                     start + chain.params().min_duration,
                                                     price,
                                                     least_collateral(chain.params(), job->piece_size),
                                                     {}});
      deposit.value = deposit.value + filecoin::client_funds(proposals.back().second);
    }
    net_.send(std::move(deposit), [this, job, size, proposals](const result<receipt>& paid) {
      --job->unanswered;
      for (std::size_t i = 0; paid && i < proposals.size(); ++i)
        propose(job, size, proposals[i].first, proposals[i].second);
    });
  }

  void propose(const auction_ptr& job, std::uint64_t size, const std::string& provider_url,
               const filecoin::deal_proposal& proposal) {
    filecoin::mk12::deal_params params;
    params.id = filecoin::mk12::parse_uuid(make_uuid()).value_or({});
    params.data = {size, "http", deals::encode_http_transfer({job->url, {}}), {}};
    params.payload_root = job->root;
    params.proposal = filecoin::sign(net_.people.master, proposal);
    ++job->unanswered;
    net_.client->fetch({.verb = "POST",
                        .url = provider_url + "/market/mk12/store",
                        .fields = {{"Content-Type", "application/cbor"}},
                        .body = filecoin::mk12::encode(params)},
                       [job, proposal](const result<http::client_response>& answer) {
                         --job->unanswered;
                         if (answer
                             && filecoin::mk12::decode_deal_response(as_bytes(answer->body)).value_or({}).accepted)
                           job->accepted.push_back(proposal);
                       });
  }

  core& net_;
  std::map<std::string, auction_ptr> jobs_;
};

/// Newest first. Unlike Filfox, it forgets the deals that have left the chain's state.
void list_deals(const core& net, http::exchange& x) {
  const auto number = [&x](const char* name, std::uint32_t value) {
    const auto text = x.request().params.get(name).value_or("");
    std::from_chars(text.data(), text.data() + text.size(), value);
    return std::uint64_t{value};
  };
  const auto& state = net.node->chain().state();
  const auto who = filecoin::parse_address(x.request().params.get("address").value_or(""));
  const auto size = number("pageSize", 20), first = number("page", 0) * size;
  if (!who || size > 100)
    return x.respond(http::response::text(400, "Bad Request\n"));
  const auto id = state.lookup(*who);
  auto deals = json::array();
  std::uint64_t total = 0;
  for (auto row = state.deals.rows().rbegin(); row != state.deals.rows().rend(); ++row)
    if (const auto& d = row->second;
        (d.client == id || d.provider == id) && total++ >= first && deals.items.size() < size)
      deals.items.push_back(json::object({{"id", row->first},
                                          {"pieceSize", d.proposal.padded_size},
                                          {"verifiedDeal", d.proposal.verified},
                                          {"client", filecoin::to_text(d.proposal.client)},
                                          {"provider", filecoin::to_text(d.proposal.provider)},
                                          {"startEpoch", d.proposal.start.value},
                                          {"endEpoch", d.proposal.end.value}}));
  send_json(x, json::object({{"totalCount", total}, {"deals", deals}}));
}

/// The provider checks the data against the deal's piece afterwards.
status import_piece(core& net, std::string_view provider_id, const json::value& body) {
  WEIR_TRY(const auto id, filecoin::parse_address(provider_id));
  WEIR_TRY(const auto piece, cid::parse(body["piece"].text));
  auto* to = net.find_provider(id);
  if (to == nullptr)
    return fail(errc::not_found, "The devnet has no simulated provider with this id.", std::string{provider_id});
  std::error_code code;
  const auto part = to->piece_path(piece).string() + ".part";
  std::filesystem::copy_file(body["path"].text, part, std::filesystem::copy_options::overwrite_existing, code);
  if (code)
    return fail(errc::io, "The file could not be copied: " + code.message() + ".", body["path"].text);
  WEIR_CHECK(rename_file(part, to->piece_path(piece)));
  to->wake();
  return {};
}

http::handler with_body(std::function<void(const http::exchange_ptr&, const json::value&)> handle) {
  return [handle = std::move(handle)](const http::exchange_ptr& x) {
    x->read_all(64 << 10, [x, handle](const result<std::string>& text) {
      handle(x, json::parse_external(text.value_or({})).value_or({}));
    });
  };
}

} // namespace market_services

void add_market_services(core& net, http::router& routes) {
  namespace services = market_services;
  const auto auctions = std::make_shared<services::auctioneer>(net);
  routes.add("POST", "/auction-data", services::with_body(std::bind_front(&services::auctioneer::submit, auctions)));
  routes.add("GET", "/storagerequest/{id}", [auctions](const http::exchange_ptr& x) { auctions->show(x); });
  routes.add("GET", "/api/v1/deal/list", [&net](const http::exchange_ptr& x) { services::list_deals(net, *x); });
  routes.add("POST", "/devnet/providers/{id}/import",
             services::with_body([&net](const http::exchange_ptr& x, const json::value& body) {
               const auto imported = services::import_piece(net, x->request().capture("id"), body);
               imported ? services::send_json(*x, json::object())
                        : x->respond(http::response::problem(imported.error()));
             }));
}

} // namespace weir::devnet
