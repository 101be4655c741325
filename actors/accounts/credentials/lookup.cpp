#include "actors/accounts/credentials/lookup.hpp"

#include "actors/model/credentials/shared_entries.hpp"
#include "messages/types/multibase.hpp"

namespace weir::credentials {

namespace {

template <class Record, class Filter>
result<std::vector<Record>> select_credentials(const records::reader& state, const std::string& prefix, Filter wanted) {
  std::vector<Record> found;
  auto visit = [&](records::stored<Record> each) {
    if (wanted(each.value))
      found.push_back(std::move(each.value));
  };
  WEIR_CHECK(state.each<Record>(visit, {prefix, {}}));
  return found;
}

} // namespace

result<std::vector<access_token>> node_tokens(const records::reader& state) {
  return select_credentials<access_token>(state, {}, [](auto& t) { return !t.revoked && t.instance.value.empty(); });
}

result<std::vector<s3_key>> s3_keys_of(const records::reader& state, const caller& who) {
  return select_credentials<s3_key>(state, {}, [&who](auto& key) { return who.sees(key.owner); });
}

result<std::vector<share_link>> share_links_of(const records::reader& state, const caller& who) {
  const auto prefix = who.admin ? "" : records::encode_prefix(who.owner);
  return select_credentials<share_link>(state, prefix, [](auto&) { return true; });
}

result<bool> has_ended(const records::reader& state, const s3_key& key, unix_ms /* now */) {
  return is_creator_revoked(state, key.owner, s3_key_credential(key.access_key));
}

result<bool> has_ended(const records::reader& state, const share_link& link, unix_ms now) {
  WEIR_TRY(const bool ended, link.expires < now ? true : is_file_deleted(state, link));
  return ended ? true : is_creator_revoked(state, link.owner, share_link_credential(link.hash));
}

result<share_link> find_share(const records::reader& state, const std::string& token, unix_ms now) {
  const auto owner = from_hex(token.substr(0, std::min<std::size_t>(token.find('.'), 400))).value_or(bytes{});
  WEIR_TRY(auto found, state.find<share_link>({owner_id{std::string{as_text(owner)}}, token_hash(token)}));
  WEIR_TRY(const bool ended, found ? has_ended(state, found->value, now) : true);
  if (ended || !check_credential(visitor_of(found->value), state, now))
    return fail(errc::not_found, "This link has expired or was revoked, or its file was deleted.");
  return std::move(found->value);
}

caller visitor_of(const share_link& link) {
  return {link.owner, false, {}, 0, share_link_credential(link.hash), link.expires};
}

} // namespace weir::credentials
