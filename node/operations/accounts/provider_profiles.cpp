// The operations on provider profiles and on deal making.
#include "actors/model/deals/requests.hpp"
#include "node/operations/accounts/requests.hpp"

namespace weir::api::provider_profile_ops {

using namespace accounts;

result<profile_view> get(const context& c, const get_provider_profile& q) {
  WEIR_TRY(const auto found, c.newest()->find<provider_profile>(q.id));
  profile_view view{found ? found->value : provider_profile{q.id}};
  if (!c.who.sees(view.owner))
    view.owner = {};
  return view;
}

operations table() {
  return {
      define<get>("providers.profile", "GET /providers/{addr}/profile", allow::account_reader,
                  "Show a provider's name, and whether it is suspended."),
      define<change_provider_profile>(
          "providers.profile.change", "PATCH /providers/{addr}/profile", allow::account_admin,
          "Name, suspend or resume a provider.",
          {.description = "For the operator, and for the user who has claimed the provider."}),
      define<get_claim_challenge>("providers.challenge", "GET /providers/{addr}/claim", allow::account_reader,
                                  "Get the message that a provider's key must sign for your claim."),
      define<claim_provider>(
          "providers.claim", "POST /providers/{addr}/claim", allow::account_admin, "Claim a provider that you operate.",
          {.description = "A warm provider signs with its account in the registry, as for `personal_sign`."}),
      define<set_deal_making>("deals.making", "PUT /deal-making", allow::admin, "Pause or resume making new deals.",
                              {.description = "While it is paused, deals are neither renewed nor replaced."}),
      define<add_provider_copy>(
          "contents.copy", "POST /contents/{id}/copies", allow::admin,
          "Add one copy of a content, with a named provider.",
          {.status = 202, .description = "Another provider gets the copy if this one rejects the deal."})
          .owned_by(service_ids::miner_selector),
  };
}

} // namespace weir::api::provider_profile_ops
