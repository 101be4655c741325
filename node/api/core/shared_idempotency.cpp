#include "node/api/core/shared_idempotency.hpp"

#include "actors/cluster/context.hpp"
#include "messages/support/log.hpp"
#include "node/api/core/idempotency.hpp"

namespace weir::api {

namespace {

/// A claim's `answer` is this and the member's id. A response begins with its status.
constexpr std::string_view claim_prefix = "claimed by ";
/// After this time the claim of a member that has died is taken over. Payments are still made only once, because their
/// ids are derived from the key.
constexpr std::int64_t claim_lifetime_ms = 15'000;
constexpr std::size_t max_keys_forgotten = 10'000;

std::string own_claim(const services& node) {
  return std::string{claim_prefix} + node.cluster->self;
}

} // namespace

void claim_shared_key(const http_call& c, const idempotent_write& write, const reply<std::string>& done) {
  auto build = [node = c.node, owner = c.who.owner, write](const records::reader& newest,
                                                           std::string& response) -> result<transaction_builder> {
    const auto now = node->clock();
    const idempotent_answer claim{write.key, owner, write.request_hash, own_claim(*node), now};
    WEIR_TRY(const auto found, newest.find<idempotent_answer>({owner, write.key}));
    transaction_builder t;
    if (!found)
      return t.create(claim);
    const auto& kept = found->value;
    const bool is_claim = kept.answer.starts_with(claim_prefix);
    if (now.value - kept.created.value > (is_claim ? claim_lifetime_ms : answers_kept_ms)
        || kept.answer == claim.answer)
      return t.update(*found, claim);
    if (kept.request_hash != write.request_hash)
      return fail(errc::invalid_argument, "This Idempotency-Key was used for another request.", write.key);
    if (is_claim)
      return fail(errc::conflict, "The first request with this Idempotency-Key is still running.", write.key);
    response = kept.answer;
    return t;
  };
  if (const auto started = c.commit(done, build); !started)
    done(started.error());
}

bool has_shared_claim(const http_call& c, const idempotent_write& write) {
  const auto found = c.node->newest()->get<idempotent_answer>({c.who.owner, write.key});
  return found && found->value.answer == own_claim(*c.node);
}

void settle_shared_key(const http_call& c, const idempotent_write& write, std::string response,
                       std::function<void()> next) {
  const idempotent_answer answer{write.key, c.who.owner, write.request_hash, std::move(response), c.node->clock()};
  auto build = [answer, claim = own_claim(*c.node)](const records::reader& newest) -> result<transaction_builder> {
    WEIR_TRY(const auto found, newest.find<idempotent_answer>({answer.owner, answer.key}));
    transaction_builder t;
    if (found && found->value.answer == claim)
      answer.answer.empty() ? t.remove(*found) : t.update(*found, answer);
    return t;
  };
  auto finish = [next = std::move(next)](const status& done) {
    if (!done)
      spdlog::warn("Cannot store the response for an idempotency key: {}", to_string(done.error()));
    next();
  };
  c.node->commits.commit(c.self, build, finish, {.patient = false});
}

void forget_old_shared_keys(services& node) {
  auto build = [now = node.clock()](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_CHECK(newest.each<idempotent_answer>([&](const stored<idempotent_answer>& kept) {
      if (now.value - kept.value.created.value > answers_kept_ms)
        t.remove(kept);
      return t.look().mutations.size() < max_keys_forgotten;
    }));
    return t;
  };
  node.commits.commit(node.self, build, [](const status&) {}, {.patient = false}); // the next hour tries again
}

} // namespace weir::api
