#pragma once
// The service that owns the members of a cluster: invitations, draining, removal and the leadership. It also hands this
// member's metrics from the informers to the peer monitor. On a node that is alone every request but that
// to resume payments fails with errc::precondition.
#include "actors/support/schema/type.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {
inline constexpr service_id members{"members"};
} // namespace weir::service_ids

namespace weir::cluster {

struct invitation_view {
  std::string token;
  unix_ms expires;
  void describe(schema::builder& f) {
    f("token", token, "For `weir node --join`. It admits one node, which receives the wallet keys.");
    f("expires", expires);
  }
};

struct invite_request {
  static constexpr auto service = service_ids::members;
  using response = invitation_view;
  std::int64_t lifetime_s = 86'400;
  void describe(schema::builder& f) {
    f("expires", lifetime_s, "How long the token is valid. The default is 1d.")
        .in(schema::unit::seconds)
        .range(1, 366LL * 86'400);
  }
};

struct member_request {
  std::string member;
  void describe(schema::builder& f) { f("member", member, "The id or the name of the member."); }
};

struct remove_member_request : member_request {
  static constexpr auto service = service_ids::members;
  using response = nothing;
  bool force = false, dry_run = false;
  void describe(schema::builder& f) {
    member_request::describe(f);
    f("force", force, "Remove it although it has the only verified copy of some data.").in_query();
    f("dryRun", dry_run, "Check the member's copies, and remove nothing.").in_query();
  }
};

struct drain_view {
  std::string id, name;
  bool draining = false;
  std::uint64_t remaining = 0;
  void describe(schema::builder& f) {
    f("id", id);
    f("name", name);
    f("draining", draining);
    f("remaining", remaining, "The copies that the member still has. If it is down, those that no others replace yet.");
  }
};

struct drain_request : member_request {
  static constexpr auto service = service_ids::members;
  using response = drain_view;
  bool cancel = false;
  void describe(schema::builder& f) {
    member_request::describe(f);
    f("cancel", cancel, "Stop draining, so that the member gets data again.");
  }
};

struct leader_view {
  std::string id, name;
  void describe(schema::builder& f) {
    f("leader", id);
    f("name", name);
  }
};

struct transfer_request {
  static constexpr auto service = service_ids::members;
  using response = leader_view;
  std::string member;
  void describe(schema::builder& f) {
    f("member", member, "The id or the name of the new leader. The default is any voter that is up.");
  }
};

struct resume_payments_request {
  static constexpr auto service = service_ids::members;
  using response = nothing;
  bool abandons_providers = false;
  void describe(schema::builder& f) {
    f("abandonProviders", abandons_providers,
      "After a recovery without the chain, go on with the vaults alone. The copies at providers are no longer checked "
      "or renewed, their rent runs on until the deposit is used up, and what only they have stays lost to this node.")
        .since(10);
  }
};

struct rebalance_request {
  static constexpr auto service = service_ids::members;
  using response = nothing;
  static void describe(schema::builder& /*f*/) {}
};

/// By its id, or by its name if only one member has that.
result<stored<member>> find_member(const records::reader& r, const std::string& text);

/// errc::precondition if `cluster` is null, because the node is alone.
status require_membership(const cluster_context* cluster);

std::shared_ptr<service> make_member_service();

} // namespace weir::cluster
