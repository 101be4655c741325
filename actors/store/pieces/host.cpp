#include "actors/store/pieces/host.hpp"

#include "actors/model/datasets/downloaded_cars.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/replicas/transfer_claims.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "actors/store/holdings/pieces/plain_packs.hpp"
#include "actors/store/member_copies/piece_copies.hpp"
#include "actors/store/pieces/piece_packer.hpp"
#include "actors/store/pieces/transfer_meter.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/support/service/record_change.hpp"

#include <caf/send.hpp>
#include <caf/typed_response_promise.hpp>

namespace weir {

namespace {

/// Takes the same time wherever the texts differ.
bool same_secret(std::string_view a, std::string_view b) {
  if (a.size() != b.size())
    return false;
  unsigned char difference = 0;
  for (std::size_t i = 0; i < a.size(); ++i)
    difference |= static_cast<unsigned char>(a[i] ^ b[i]);
  return difference == 0;
}

/// How long a download waits for the provider's answer to the proposal.
constexpr std::chrono::milliseconds proposal_answer_timeout{1270};

struct host_state {
  explicit host_state(piece_host_actor::pointer self) : self{self} {}

  /// The live deal that the token belongs to.
  result<deal> deal_of(const piece_access& wanted) const {
    WEIR_TRY(auto deals, deals_of_piece(*d.look(), wanted.piece));
    std::optional<deal> shown;
    for (auto& x : deals)
      if (is_good(x.state) && !x.transfer_token.empty() && same_secret(x.transfer_token, wanted.token))
        shown = x;
    if (!shown)
      return fail(errc::unauthenticated, "Downloading a piece requires the transfer token of one of its live deals.");
    return *shown;
  }

  result<hosted_piece> host_plain(const cid& id) const {
    auto path = piece_path(folder, id);
    std::error_code failed;
    auto size = std::filesystem::file_size(path, failed);
    if (failed)
      return fail(errc::not_found, "The piece file is not stored on this node.", id.text());
    return hosted_piece{path.string(), size};
  }

  result<hosted_piece> host_encrypted(const piece& p) const {
    const auto check = [stopping = d.stopping] {
      return stopping->load() ? status{fail(errc::shutting_down, "The node is stopping.")} : status{};
    };
    const auto outer = open_outer_car(plain_pack_path(folder, p.cid), p, piece_keys_of(d), check);
    if (!outer && outer.error().code == errc::not_found)
      return fail(errc::not_found, "The piece file is not stored on this node.", p.cid.text());
    if (!outer)
      return outer.error();
    hosted_piece hosted{{}, p.unpadded_size()};
    hosted.generate = *outer;
    return hosted;
  }

  result<hosted_piece> file_of(const result<deal>& shown) const {
    if (!shown)
      return shown.error();
    WEIR_TRY(const auto p, d.look()->find<piece>(shown->piece));
    const auto file = p && p->value.encrypted ? host_encrypted(p->value) : host_plain(shown->piece);
    const bool is_missing = !file && file.error().code == errc::not_found;
    WEIR_TRY(const bool needs_source, is_missing ? datasets::is_generated_car(*d.look(), shown->piece) : false);
    if (!file && !needs_source)
      return file.error();
    auto hosted = needs_source ? hosted_piece{{}, shown->transfer_size()} : *file;
    hosted.size = std::min(hosted.size, shown->transfer_size()); // Boost refuses any other than the proposal's
    if (shown->state <= deal_state::proposed)
      meter->open(*shown); // the provider can be quicker than the transfer monitor
    hosted.report = [services = d.directory, files = shelf, meter = meter, id = shown->piece, needs_source,
                     uuid = shown->uuid](std::uint64_t offset, std::uint64_t length, bool sent) {
      if (sent && length == 0 && !needs_source && files->known_good(id).value_or(true))
        services->notify(report_damaged_piece{id});
      return meter->report(uuid, offset, length, sent);
    };
    return hosted;
  }

  using file_promise = caf::typed_response_promise<hosted_piece>;

  static void answer(file_promise to, const result<hosted_piece>& file) {
    file ? to.deliver(*file) : to.deliver(to_caf(file.error()));
  }

  /// Whether this member must copy the piece from another one before it can serve it.
  result<bool> must_fetch(const piece_access& wanted) const {
    if (std::error_code ignored; exists(local_piece_path(folder, wanted.piece), ignored))
      return false;
    WEIR_TRY(const bool is_elsewhere, cluster::is_held_elsewhere(d, wanted.piece));
    WEIR_TRY(const bool can_generate, datasets::can_generate_here(d.cluster.get(), *d.look(), wanted.piece));
    const auto shown = deal_of(wanted);
    return is_elsewhere && !can_generate && shown && shown->state < deal_state::activated;
  }

  caf::result<hosted_piece> open(const piece_access& wanted) {
    auto promise = self->make_response_promise<hosted_piece>();
    auto serve = [this, wanted, promise](const status& claimed) {
      claimed ? hear_answer(wanted, promise, self->clock().now() + proposal_answer_timeout)
              : answer(promise, claimed.error());
    };
    auto claim = [this, wanted](const records::reader& newest) -> result<transaction_builder> {
      WEIR_TRY(const auto shown, deal_of(wanted));
      return claim_transfer(*d.cluster, newest, shown.uuid);
    };
    auto claim_and_serve = [this, claim, serve](const status& here) {
      here ? d.commits.commit(self, claim, serve, {.patient = false}) : serve(here);
    };
    if (!d.cluster)
      serve({});
    else if (const auto is_fetched = must_fetch(wanted); !is_fetched)
      serve(is_fetched.error());
    else if (*is_fetched)
      cluster::fetch_piece_to_serve(self, d, wanted.piece, claim_and_serve);
    else
      claim_and_serve({});
    return promise;
  }

  /// A provider may be here before its answer, which says more and is noted by who asked it.
  void hear_answer(const piece_access& wanted, file_promise promise, caf::actor_clock::time_point deadline) {
    const auto seen = d.look()->at();
    const auto shown = deal_of(wanted);
    if (!shown || shown->state != deal_state::intended)
      return answer(promise, file_of(shown));
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - self->clock().now());
    if (left.count() <= 0)
      return take_as_answer(wanted, promise);
    await_record_change(self, d, table_id::deals, records::encode_key(shown->uuid), seen, left)
        .then([this, wanted, promise, deadline](const result<nothing>&) { hear_answer(wanted, promise, deadline); });
  }

  /// Who comes for the bytes has taken the deal, though its answer may never be heard. That is written down before it
  /// gets them: with them it can publish the deal.
  void take_as_answer(const piece_access& wanted, file_promise promise) {
    auto build = [this, wanted](const records::reader& newest) -> result<transaction_builder> {
      WEIR_TRY(auto shown, deal_of(wanted));
      return accept_deal(newest, shown.uuid, {}, {d.clock->now(), d.world.wall()});
    };
    auto done = [this, promise, wanted](const status& s) {
      answer(promise, s ? file_of(deal_of(wanted)) : result<hosted_piece>{s.error()});
    };
    d.commits.commit(self, build, done, {.patient = false});
  }

  static constexpr const char* name = "piece_host";
  piece_host_actor::pointer self;
  domain d;
  std::filesystem::path folder;
  std::shared_ptr<transfer_meter> meter;
  std::shared_ptr<piece_shelf> shelf;
};

piece_host_actor::behavior_type piece_host(self_of<piece_host_actor, host_state> self, domain d,
                                           std::filesystem::path folder, std::shared_ptr<transfer_meter> meter,
                                           std::shared_ptr<piece_shelf> shelf) {
  prepare(self);
  self->state.d = std::move(d);
  self->state.folder = std::move(folder);
  self->state.meter = std::move(meter);
  self->state.shelf = std::move(shelf);
  return {[self](const piece_access& wanted) { return self->state.open(wanted); }};
}

} // namespace

piece_host_actor spawn_piece_host(caf::actor_system& system, domain d, std::filesystem::path folder,
                                  std::shared_ptr<transfer_meter> meter, std::shared_ptr<piece_shelf> shelf) {
  return system.spawn(piece_host, std::move(d), std::move(folder), std::move(meter), std::move(shelf));
}

} // namespace weir
