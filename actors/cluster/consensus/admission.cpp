#include "actors/cluster/consensus/admission.hpp"

#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/types/base64.hpp"
#include "storage/hash/digest.hpp"

#include <caf/typed_response_promise.hpp>

namespace weir::cluster {

namespace {

constexpr std::string_view join_token_prefix = "weir_join_";
constexpr std::size_t max_description_bytes = 8U << 10U;

std::string network_name(const std::string& network) {
  return network.empty() ? "none" : network;
}

struct admission_state {
  explicit admission_state(admission_actor::pointer self) : self{self} {}

  result<transaction_builder> admit(const records::reader& newest, const join_request& request) const {
    auto joiner = request.description;
    const auto stated_level = value_of(std::exchange(joiner.urls, {}), joiner_level_name);
    WEIR_TRY(const auto invitation, newest.find<member_invitation>(invitation_key(request.secret)));
    if (!invitation || invitation->value.expires < parts.wall())
      return fail(errc::unauthenticated, "The invitation is unknown or has expired. Run `weir cluster invite` again.");
    WEIR_TRY(const auto members, newest.list<member>());
    const bool is_member = std::ranges::any_of(members, [&](const auto& m) { return m.value.id == joiner.id; });
    transaction_builder t;
    if (invitation->value.used_by == joiner.id && is_member)
      return t;
    if (!invitation->value.used_by.empty())
      return fail(errc::unauthenticated, "The invitation was already used. Run `weir cluster invite` again.");
    if (const auto own = parts.network(); request.network != own)
      return fail(errc::wrong_network, "The cluster is on another chain. Pass the --chain that its members use.",
                  network_name(request.network), network_name(own));
    if (is_member)
      return fail(errc::already_exists,
                  "A member has this node's swarm.key. Delete that file here, so that the node gets an id of its own.");
    if (members.size() >= max_members)
      return fail(errc::too_large, "The cluster has the maximum number of members.", {}, std::to_string(max_members));
    WEIR_TRY(const auto level, newest.find<cluster_level>(cluster_level::key));
    const auto current = level ? level->value : cluster_level{};
    if (std::strtoull(stated_level.c_str(), nullptr, 10) < std::max(current.level, previous_feature_level))
      return fail(errc::wrong_network, "The cluster uses features that this version of Weir lacks. Upgrade this node.");
    // The write makes a concurrent rise of the level fail, because that has not counted the joiner.
    level ? t.update(*level, current) : t.create(current);
    auto used = invitation->value;
    used.used_by = joiner.id;
    t.update(*invitation, used).create(joiner);
    t.say(event_kind::member_joined, joiner.id, {}, {records::fact("name", joiner.name)});
    return t;
  }

  caf::result<peer_reply> join(const peer_request& call) {
    if (call.method == secret_method)
      return peer_reply{std::string{as_text(parts.cluster_secret)}};
    auto request = records::decode<join_request>(call.body);
    if (!request || call.body.size() > max_description_bytes)
      return to_caf(fail(errc::protocol, "The request to join is malformed. Run the cluster's version of Weir."));
    request->description.id = call.from;
    request->description.joined = parts.wall();
    auto answer = self->make_response_promise<peer_reply>();
    auto committed = [this, answer](const status& admitted) mutable {
      const auto members = admitted ? parts.commits.records->snapshot()->list<member>() : admitted.error();
      if (!members)
        return static_cast<void>(answer.deliver(to_caf(members.error())));
      join_reply reply{parts.cluster_secret, {}};
      for (const auto& m : *members)
        reply.members.push_back(m.value);
      answer.deliver(peer_reply{records::encode(reply)});
    };
    parts.commits.commit(self,
                         [this, request = *request](const records::reader& newest) { return admit(newest, request); },
                         committed, {.patient = false});
    return answer;
  }

  caf::result<nothing> describe(const member& own) {
    auto build = [own](const records::reader& newest) -> result<transaction_builder> {
      WEIR_TRY(const auto stored, newest.get<member>(own.id));
      auto next = own;
      next.draining = stored.value.draining;
      next.joined = stored.value.joined;
      transaction_builder t;
      if (next != stored.value)
        t.update(stored, next).say(event_kind::member_changed, own.id, {}, {records::fact("name", own.name)});
      return t;
    };
    auto answer = self->make_response_promise<nothing>();
    parts.commits.commit(self, build, [answer](const status& s) mutable {
      s ? answer.deliver(nothing{}) : answer.deliver(to_caf(s.error()));
    });
    return answer;
  }

  static constexpr const char* name = "admission";
  admission_actor::pointer self;
  admission_parts parts;
};

admission_actor::behavior_type admission(self_of<admission_actor, admission_state> self, admission_parts parts) {
  prepare(self);
  self->state.parts = std::move(parts);
  return {
      [self](const peer_request& call) { return self->state.join(call); },
      [self](const add_peer& own) { return self->state.describe(own.member); },
  };
}

} // namespace

/// The URL-safe alphabet without padding, so that a shell needs no quotes.
std::string join_token::text() const {
  auto encoded = base64_encode(as_bytes(records::encode(*this)));
  std::ranges::replace(encoded, '+', '-');
  std::ranges::replace(encoded, '/', '_');
  std::erase(encoded, '=');
  return std::string{join_token_prefix} + encoded;
}

result<join_token> join_token::parse(std::string_view text) {
  std::string encoded{text.starts_with(join_token_prefix) ? text.substr(join_token_prefix.size()) : ""};
  std::ranges::replace(encoded, '-', '+');
  std::ranges::replace(encoded, '_', '/');
  encoded.append((4 - encoded.size() % 4) % 4, '=');
  const auto data = base64_decode(encoded);
  auto token = data ? records::decode<join_token>(as_text(*data)) : data.error();
  if (!token || token->addresses.empty())
    return fail(errc::invalid_argument, "The invitation is malformed. Copy the whole token of `weir cluster invite`.");
  return token;
}

std::string invitation_key(bytes_view secret) {
  return to_hex(sha2_256(secret));
}

admission_actor spawn_admission(caf::actor_system& system, admission_parts parts) {
  return system.spawn(admission, std::move(parts));
}

} // namespace weir::cluster
