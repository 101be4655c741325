#include "node/runtime/startup/first_start.hpp"

#include "actors/model/credentials/makers.hpp"
#include "actors/model/credentials/tokens.hpp"
#include "actors/model/wallet/requests.hpp"
#include "actors/support/service/directory.hpp"
#include "node/config/default_file.hpp"
#include "node/runtime/startup/ask.hpp"
#include "node/support/wall_clock.hpp"
#include "storage/records/transaction_builder.hpp"
#include "storage/support/file.hpp"

#include <cstdlib>
#include <sys/random.h>

namespace weir {

namespace {

constexpr std::chrono::seconds answer_time{20};

/// One that opens: whoever has only an expired one is locked out.
result<bool> has_admin(const records::record_store& records) {
  bool found = false;
  auto now = wall_clock();
  WEIR_CHECK(records.snapshot()->each<access_token>([&](const records::stored<access_token>& t) {
    bool expired = t.value.expires.value != 0 && t.value.expires < now;
    found = found || (t.value.admin && !t.value.revoked && !expired);
  }));
  return found;
}

std::string further_token_name(const std::string& hash) {
  return "admin-" + hash.substr(0, 8);
}

bool has_valid_token_file(const records::record_store& records, const std::filesystem::path& data) {
  const auto who = caller_of(read_admin_token(data), *records.snapshot(), wall_clock());
  return who && who->admin;
}

} // namespace

result<std::string> make_admin_token(caf::actor_system& system, const record_store_actor& store,
                                     const records::record_store& records, const std::filesystem::path& data,
                                     bool needs_file, const std::string& member) {
  const auto file = data / admin_token_name;
  WEIR_TRY(auto there, has_admin(records));
  if (needs_file ? has_valid_token_file(records, data) : there)
    return std::string{};
  auto token = weir::make_token();
  const auto name = there ? further_token_name(weir::token_hash(token)) : std::string{"admin"};
  // The file first: a token that nobody was told of would lock everybody out.
  WEIR_CHECK(write_file_durably(file, as_bytes(token + "\n"), 0600));
  records::transaction_builder t;
  access_token made{weir::token_hash(token), name, weir::operator_owner, true, wall_clock(), unix_ms{0}, false};
  made.maker = credentials::member_maker(member);
  t.create(made);
  t.say(event_kind::token_created, name, {}, {records::fact("admin", true)});
  WEIR_TRY(auto done, ask_and_wait<committed_ptr>(system, answer_time, store, atom::commit_v, std::move(t).take()));
  return file.string();
}

status claim_admin_token(caf::actor_system& system, const record_store_actor& store,
                         const records::record_store& records, const std::filesystem::path& data,
                         const std::string& member) {
  const auto state = records.snapshot();
  WEIR_TRY(const auto found, state->find<access_token>(weir::token_hash(read_admin_token(data))));
  if (!found)
    return {};
  auto token = found->value;
  const bool is_of_earlier_release =
      token.maker.empty() && (token.name == "admin" || token.name == further_token_name(token.hash));
  if (!is_of_earlier_release && token.maker != credentials::member_maker({}))
    return {};
  token.maker = credentials::member_maker(member);
  records::transaction_builder t;
  t.update(*found, token);
  WEIR_CHECK(ask_and_wait<committed_ptr>(system, answer_time, store, atom::commit_v, t.take()));
  return {};
}

result<address> default_wallet(caf::actor_system& system, const service_directory& services) {
  WEIR_TRY(const auto answer,
           ask_and_wait<service_response>(system, answer_time, services.handle_of(service_ids::wallet),
                                          service_request{{}, get_default_address{}}));
  return answer.body->take<get_default_address::response>();
}

result<filecoin::key_secret> wallet_secret(const std::string& key_file) {
  constexpr auto name = "WEIR_WALLET_PASSPHRASE";
  auto* text = std::getenv(name);
  filecoin::key_secret given{text ? text : ""};
  if (text)
    ::unsetenv(name);
  if (key_file.empty())
    return given;
  if (!given.words.empty())
    return fail(errc::usage, "Both --wallet-key-file and WEIR_WALLET_PASSPHRASE are set. Use only one of them.");
  return filecoin::read_key_file(key_file);
}

void fill_random(std::span<std::uint8_t> out) {
  std::size_t have = 0;
  while (have < out.size())
    if (auto n = ::getrandom(out.data() + have, out.size() - have, 0); n > 0)
      have += static_cast<std::size_t>(n);
}

} // namespace weir
