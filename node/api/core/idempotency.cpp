#include "node/api/core/idempotency.hpp"

#include "actors/cluster/members/idempotency_keys.hpp"
#include "messages/support/log.hpp"
#include "storage/hash/digest.hpp"
#include "storage/records/codec.hpp"

namespace weir::api {

namespace {

constexpr std::size_t max_key = 255;
constexpr const char* kept_answers = "answers"; // a local table
constexpr std::size_t forgotten_at_once = 10'000;

std::string busy_key(const http_call& c, const std::string& key) {
  return c.who.owner.value + '\n' + key;
}

/// "201 application/json\n" and the body.
std::string packed(const http::response& answer) {
  auto type = answer.fields.get("content-type").value_or("application/json");
  return std::to_string(answer.status) + " " + std::string{type} + "\n" + std::string{as_text(answer.body.view)};
}

http::response unpacked(const std::string& kept) {
  auto line = kept.find('\n');
  auto space = kept.find(' ');
  http::response out;
  out.status = std::stoi(kept.substr(0, space));
  out.fields.set("Content-Type", kept.substr(space + 1, line - space - 1));
  out.fields.set("Idempotency-Replayed", "true");
  out.body = http::owned_bytes{kept.substr(line + 1)};
  return out;
}

std::string hash_of(const http::request& r, std::string_view body) {
  std::string text{http::to_string(r.verb)};
  text += '\n';
  text += r.raw_target;
  text += '\n';
  text += body;
  return to_hex(sha2_256(as_bytes(text)));
}

bool is_old(const idempotent_answer& kept, unix_ms now) {
  return kept.created.value < now.value - answers_kept_ms;
}

result<std::optional<idempotent_answer>> kept_answer(const http_call& c, const std::string& key) {
  WEIR_TRY(auto found, c.node->commits.records->local_find(kept_answers, busy_key(c, key)));
  if (!found)
    return std::optional<idempotent_answer>{};
  WEIR_TRY(auto kept, records::decode<idempotent_answer>(*found));
  return is_old(kept, c.node->clock()) ? std::nullopt : std::optional{std::move(kept)};
}

/// Once an hour, by whoever writes then; which hour it was stands beside the answers.
void forget_hourly(services& node) {
  constexpr const char* swept = "answers-swept";
  auto hour = std::to_string(node.clock().value / 3'600'000);
  auto last = node.commits.records->local_find(swept, "hour");
  if (!last || *last == hour)
    return;
  forget_old_answers(node);
  std::vector<records::local_mutation> puts{{swept, "hour", hour}};
  if (auto done = node.commits.records->local_write(puts, records::durability::lazy); !done)
    spdlog::warn("Cannot record the cleanup of idempotency keys: {}", to_string(done.error()));
}

/// A failure is only logged, because the write has happened.
task<nothing> settle_shared_key(context c, cluster::settle_key request) {
  c.who.token_hash.clear(); // the write may have revoked it
  WEIR_AWAIT_RESULT(const auto settled, c.ask(std::move(request)));
  if (!settled)
    spdlog::warn("Cannot store the response for an idempotency key: {}", to_string(settled.error()));
  co_return nothing{};
}

} // namespace

void answer_once(http_call c, std::string_view body, const std::function<void(http_call)>& run, bool is_local) {
  auto key = c.x->request().header("idempotency-key");
  if (!key)
    return run(c);
  if (key->empty() || key->size() > max_key)
    return c.fail(weir::fail(errc::invalid_argument, "The Idempotency-Key must have 1 to 255 characters.", {}, "255"));
  auto hash = hash_of(c.x->request(), body);
  auto kept = kept_answer(c, std::string{*key});
  if (!kept)
    return c.fail(kept.error());
  if (*kept && (*kept)->request_hash != hash)
    return c.fail(
        weir::fail(errc::invalid_argument, "This Idempotency-Key was used for another request.", std::string{*key}));
  if (*kept)
    return c.x->respond(unpacked((*kept)->answer));
  if (!c.node->busy_keys.insert(busy_key(c, std::string{*key})).second)
    return c.fail(
        weir::fail(errc::conflict, "The first request with this Idempotency-Key is still running.", std::string{*key}));
  c.once = std::make_shared<idempotent_write>(idempotent_write{std::string{*key}, hash, false});
  if (!c.node->cluster || is_local)
    return run(c);
  c.ask(cluster::claim_key{c.once->key, hash}).then([c, run](const result<std::string>& stored) {
    if (stored && stored->empty())
      return run(c);
    auto unclaimed = c;
    c.node->busy_keys.erase(busy_key(c, std::exchange(unclaimed.once, nullptr)->key));
    stored ? c.x->respond(unpacked(*stored)) : unclaimed.fail(stored.error());
  });
}

void forget_write(http_call& c) {
  const auto write = std::exchange(c.once, nullptr);
  if (!write)
    return;
  c.node->busy_keys.erase(busy_key(c, write->key));
  if (c.node->cluster)
    (void)settle_shared_key(c, {write->key, write->request_hash, {}});
}

std::string order_of(const http_call& c) {
  if (!c.once)
    return {};
  return to_hex(sha2_256(as_bytes(busy_key(c, c.once->key) + '\n' + c.once->request_hash))).substr(0, 32);
}

void remember_answer(http_call c, http::response answer) {
  if (answer.status >= 500 || c.once->secret) {
    forget_write(c);
    return c.x->respond(std::move(answer));
  }
  forget_hourly(*c.node);
  auto write = std::exchange(c.once, nullptr);
  auto key = busy_key(c, write->key);
  if (c.node->cluster && cluster::has_claim(*c.node->cluster, *c.newest(), c.who.owner, write->key))
    return settle_shared_key(c, {write->key, write->request_hash, packed(answer)})
        .then([c, key, response = std::make_shared<http::response>(answer)](const result<nothing>&) {
          c.node->busy_keys.erase(key);
          c.x->respond(std::move(*response));
        });
  idempotent_answer kept{write->key, c.who.owner, write->request_hash, packed(answer), c.node->clock()};
  // An answer that cannot be kept is given all the same: the write has happened.
  std::vector<records::local_mutation> puts{{kept_answers, key, records::encode(kept)}};
  if (auto done = c.node->commits.records->local_write(puts, records::durability::lazy); !done)
    spdlog::warn("Cannot store the response for an idempotency key: {}", to_string(done.error()));
  c.node->busy_keys.erase(key);
  c.x->respond(std::move(answer));
}

void forget_old_answers(services& node) {
  auto now = node.clock();
  auto& store = *node.commits.records;
  std::vector<records::local_mutation> old;
  auto read = store.local_scan(kept_answers, {}, [&](std::string_view key, std::string_view value) {
    auto kept = records::decode<idempotent_answer>(value);
    if (!kept || is_old(*kept, now))
      old.push_back({kept_answers, std::string{key}, std::nullopt});
    return old.size() < forgotten_at_once;
  });
  if (read && !old.empty())
    read = store.local_write(old, records::durability::lazy);
  if (!read)
    spdlog::warn("Cannot delete expired idempotency keys: {}", to_string(read.error()));
}

} // namespace weir::api
