#include "actors/cluster/members/idempotency_keys.hpp"

#include "actors/model/cluster/context.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::cluster {

namespace key_sharing {

/// A claim's `answer` is this and the member's id. A response begins with its status.
constexpr std::string_view claim_prefix = "claimed by ";
/// After this time the claim of a member that has died is taken over. Payments are still made only once, because their
/// ids are derived from the key.
constexpr std::int64_t claim_lifetime_ms = 15'000;
constexpr std::int64_t response_lifetime_ms = 24 * 3'600'000, expiry_interval_ms = 3'600'000;
constexpr std::size_t keys_per_transaction = 1000;
constexpr const char* expiry_key = "expiry";

std::string own_claim(const cluster_context& cluster) {
  return std::string{claim_prefix} + cluster.self;
}

task<std::string> claim(const request_context& c, const claim_key& q) {
  std::string response;
  auto build = [&](const records::reader& newest) -> result<transaction_builder> {
    const auto now = c.now();
    const auto& owner = c.who.owner;
    const idempotent_answer claim{q.key, owner, q.request_hash, own_claim(*c.env().cluster), now};
    WEIR_TRY(const auto found, newest.find<idempotent_answer>({owner, q.key}));
    transaction_builder t;
    if (!found)
      return t.create(claim);
    const auto& kept = found->value;
    const bool is_claim = kept.answer.starts_with(claim_prefix);
    if (now.value - kept.created.value > (is_claim ? claim_lifetime_ms : response_lifetime_ms)
        || kept.answer == claim.answer)
      return t.update(*found, claim);
    if (kept.request_hash != q.request_hash)
      return fail(errc::invalid_argument, "This Idempotency-Key was used for another request.", q.key);
    if (is_claim)
      return fail(errc::conflict, "The first request with this Idempotency-Key is still running.", q.key);
    response = kept.answer;
    return t;
  };
  WEIR_AWAIT_CHECK(c.commit(build));
  crash_point("cluster.key_claimed");
  co_return response;
}

task<nothing> settle(const request_context& c, const settle_key& q) {
  const idempotent_answer answer{q.key, c.who.owner, q.request_hash, q.answer, c.now()};
  auto build = [answer,
                own = own_claim(*c.env().cluster)](const records::reader& newest) -> result<transaction_builder> {
    WEIR_TRY(const auto found, newest.find<idempotent_answer>({answer.owner, answer.key}));
    transaction_builder t;
    if (found && found->value.answer == own)
      answer.answer.empty() ? t.remove(*found) : t.update(*found, answer);
    return t;
  };
  return c.owner().commit(build, {.patient = false});
}

class idempotency_key_service : public service {
public:
  idempotency_key_service() {
    serve(claim);
    serve(settle);
  }

private:
  status start(const records::reader& /*state*/) override {
    mark_at(expiry_key, unix_ms{now().value + expiry_interval_ms});
    return {};
  }

  task<nothing> reconcile(const std::string& key) override {
    mark_at(key, unix_ms{now().value + expiry_interval_ms});
    return env().cluster->leading ? remove_keys({}, unix_ms{now().value - response_lifetime_ms}) : nothing{};
  }

  task<nothing> remove_owned(const owner_id& owner) override {
    return remove_keys(records::encode_prefix(owner), unix_ms{INT64_MAX});
  }

  /// The scan runs on the pool. A key that changes meanwhile makes the commit fail, and the caller repeats it.
  task<nothing> remove_keys(std::string prefix, unix_ms created_before) {
    auto scan = [store = env().commits.records, prefix, created_before]() -> result<transaction_builder> {
      transaction_builder t;
      auto visit = [&](const stored<idempotent_answer>& kept) {
        if (kept.value.created < created_before)
          t.remove(kept);
        return t.look().mutations.size() < keys_per_transaction;
      };
      WEIR_CHECK(store->snapshot()->each<idempotent_answer>(visit, {prefix, {}}));
      return t;
    };
    for (;;) {
      WEIR_AWAIT(auto removal, run_blocking(pool_lane::read, scan));
      if (removal.empty())
        co_return nothing{};
      auto build = [&](const records::reader&) -> result<transaction_builder> { return removal; };
      const commit_options once{.conflicts = 1, .patient = false};
      WEIR_AWAIT_CHECK(commit(build, once));
    }
  }
};

} // namespace key_sharing

bool has_claim(const cluster_context& cluster, const records::reader& state, const owner_id& owner,
               const std::string& key) {
  const auto found = state.get<idempotent_answer>({owner, key});
  return found && found->value.answer == key_sharing::own_claim(cluster);
}

std::shared_ptr<service> make_idempotency_key_service() {
  return std::make_shared<key_sharing::idempotency_key_service>();
}

} // namespace weir::cluster
