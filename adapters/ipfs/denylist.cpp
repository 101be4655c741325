#include "adapters/ipfs/denylist.hpp"

#include "adapters/http/url.hpp"
#include "adapters/routing/paths.hpp"
#include "messages/types/text.hpp"
#include "messages/types/varint.hpp"
#include "storage/ipld/plain_codecs.hpp"
#include "storage/support/text_file.hpp"

#include <algorithm>

namespace weir::ipfs {

namespace {

std::string denied_root(const cid& block) {
  return base_encode(multibase::base58btc, block.multihash());
}

std::string denied_path(std::string_view path) {
  return join_with(split_at(path, '/'), "/");
}

/// Hints and a comment may follow a rule. Any other word is probably the rest of a path, or a second rule.
result<std::string_view> rule_in_line(std::string_view line) {
  const auto rule = line.substr(0, line.find_first_of(" \t"));
  const auto rest = trim_spaces(line.substr(rule.size()));
  const auto next = rest.substr(0, rest.find_first_of(" \t"));
  if (!next.empty() && !next.starts_with('#') && next.find_first_of(":=") == std::string_view::npos)
    return fail(errc::invalid_argument,
                "Only hints such as reason:abuse, or a comment after #, may follow a rule. Write one rule on each "
                "line, and a space in a path as %20.",
                std::string{next});
  return rule;
}

/// A name as the modern and the legacy double hashes spell it.
struct denied_name {
  std::string modern, legacy;
};

std::optional<denied_name> parse_denied_name(std::string_view name) {
  if (const auto key = cid::parse(routing::canonical_name(name).value_or(std::string{name})))
    return denied_name{denied_root(*key), cid::v1(codec::libp2p_key, key->multihash()).text()};
  const auto domain = ascii_lower(name.substr(0, name.size() - (name.ends_with('.') ? 1 : 0)));
  return routing::is_domain(domain) ? std::optional{denied_name{"/ipns/" + domain, domain}} : std::nullopt;
}

/// An empty file, folder or map. It is a part of countless unrelated DAGs, so no rule denies it.
bool is_empty_object(const cid& block) {
  using namespace std::string_view_literals;
  constexpr std::array empty{""sv, "\x0a\x02\x08\x01"sv, "\x0a\x04\x08\x02\x18\x00"sv, "\xa0"sv, "{}"sv};
  return std::ranges::any_of(empty, [&block](std::string_view data) {
    const auto digest = digest_of(block.hash_code(), as_bytes(data));
    return digest && std::ranges::equal(digest->view(), block.digest());
  });
}

/// Cuts or pads a digest of any function to the size of a key.
sha256_digest rule_key(bytes_view digest) {
  sha256_digest key{};
  std::ranges::copy(digest.first(std::min(digest.size(), key.size())), key.begin());
  return key;
}

} // namespace

result<denylist> denylist::load(const std::string& file, const std::stop_token& stop) {
  denylist list;
  WEIR_CHECK(each_text_line(file, max_line, [&](std::string_view line, std::size_t number) {
    return stop.stop_requested() ? status{fail(errc::cancelled)} : list.add_line(line, number);
  }));
  WEIR_CHECK(list.finish());
  return list;
}

status denylist::add_line(std::string_view line, std::size_t number) {
  const bool may_be_header = header_bytes_ < max_header_bytes;
  header_bytes_ += line.size() + 1;
  if (constexpr std::string_view field = "version:"; may_be_header && line.starts_with(field)) {
    version_ = trim_spaces(line.substr(0, line.find('#')).substr(field.size()));
    std::erase_if(version_, [](char c) { return c == '"' || c == '\''; });
  }
  line = trim_spaces(line);
  if (line == "---" && may_be_header) {
    header_bytes_ = max_header_bytes;
    bad_lines_ = 0;
    problems_.clear();
    return version_ == "1" ? status{} : fail(errc::unsupported, "A denylist must have version 1.", version_);
  }
  if (line.empty() || line.starts_with('#'))
    return {};
  if (rules_ >= max_rules || prefix_bytes_ > max_prefix_bytes)
    return fail(errc::too_large, "The denylist has too many rules.", {}, "4,000,000, and 16 MiB of rules with *");
  const auto text = rule_in_line(line);
  if (const auto added = text ? add_rule(*text) : text.error(); !added && ++bad_lines_ <= max_problems)
    problems_.push_back(at_line(fail(added.error().code, added.error().message, added.error().value.substr(0, 200)),
                                number, "denylist"));
  return {};
}

status denylist::finish() {
  if (rules_ == 0 && !problems_.empty()) // such as the error page of a failed download
    return problems_.front();
  std::ranges::sort(modern_);
  std::ranges::sort(legacy_);
  return {};
}

status denylist::add_rule(std::string_view text) {
  const rule added{rules_ + 1, !text.starts_with('!')};
  text.remove_prefix(added.denies ? 0 : 1);
  WEIR_CHECK(text.starts_with("//") ? add_double_hash(text.substr(2), added) : add_path(text, added));
  ++rules_;
  return {};
}

status denylist::add_path(std::string_view text, rule added) {
  const bool is_name = text.starts_with("/ipns/"), is_prefix = text.ends_with('*');
  auto rest = text.substr(is_name || text.starts_with("/ipfs/") ? 6 : 0);
  rest.remove_suffix(is_prefix ? 1 : 0);
  const auto first = rest.substr(0, rest.find('/'));
  std::string root;
  if (is_name)
    root = parse_denied_name(first).value_or(denied_name{}).modern;
  else if (const auto block = cid::parse(first))
    root = denied_root(*block);
  const auto path = http::percent_decode(rest.substr(first.size()));
  if (root.empty() || !path)
    return fail(errc::invalid_argument,
                "A rule must be a CID, //HASH, or /ipfs/CID or /ipns/NAME with an optional /PATH or /PREFIX*.",
                std::string{text});
  const auto names = denied_path(*path);
  if (is_prefix) {
    prefix_bytes_ += text.size();
    prefixes_.emplace(std::move(root), std::pair{names, added});
  } else {
    modern_.emplace_back(sha2_256(as_bytes(root + (names.empty() ? "" : "/") + names)), added);
    functions_.emplace(hash_code::sha2_256, sizeof(sha256_digest));
  }
  return {};
}

status denylist::add_double_hash(std::string_view text, rule added) {
  constexpr std::size_t min_digest_size = 16, max_text_size = 128;
  if (const auto plain = from_hex(text); plain && plain->size() == sizeof(sha256_digest)) {
    legacy_.emplace_back(rule_key(*plain), added);
    return {};
  }
  const auto multihash = text.size() > max_text_size ? bytes{} : base_decode(multibase::base58btc, text).value_or({});
  bytes_view digest{multihash};
  const auto code = take_varint(digest).value_or(hash_code::identity);
  const auto size = take_varint(digest).value_or(0);
  if (size != digest.size() || size < min_digest_size || size > digest_of(code, {}).value_or({}).view().size())
    return fail(errc::invalid_argument,
                "A double hash must be SHA-256 in hexadecimal digits, or a multihash in base58 of SHA-256, SHA-512, "
                "SHA3-256, BLAKE2b-256 or BLAKE3.",
                std::string{text});
  modern_.emplace_back(rule_key(digest), added);
  functions_.emplace(code, size);
  return {};
}

std::optional<bool> denylist::match(const std::string& root, const std::vector<std::string>& legacy_roots,
                                    std::string_view path) const {
  rule last;
  const auto look_up = [&last](const hashed_rules& rules, const sha256_digest& key) {
    if (const auto found = std::ranges::equal_range(rules, key, {}, &hashed_rules::value_type::first); !found.empty())
      last = std::max(last, found.back().second);
  };
  const auto names = denied_path(path), below = "/" + names, whole = names.empty() ? root : root + below;
  for (const auto& [code, size] : functions_)
    if (const auto digest = digest_of(code, as_bytes(whole)))
      look_up(modern_, rule_key(digest->view().first(size)));
  for (const auto& spelling : legacy_roots)
    look_up(legacy_, sha2_256(as_bytes(spelling + below)));
  for (auto [at, end] = prefixes_.equal_range(root); at != end; ++at)
    if (names.starts_with(at->second.first))
      last = std::max(last, at->second.second);
  return last.number == 0 ? std::nullopt : std::optional{last.denies};
}

std::optional<bool> denylist::denies(const cid& block, std::string_view path) const {
  // Legacy hashes cover the codec, but a peer can ask for the same bytes under another one.
  std::vector<std::string> spellings;
  if (!legacy_.empty())
    for (const auto format : std::set<std::uint64_t>{block.codec(), codec::dag_pb, codec::raw, codec::dag_cbor,
                                                     codec::dag_json, codec::cbor, codec::json})
      spellings.push_back(cid::v1(format, block.multihash()).text());
  const auto found = match(denied_root(block), spellings, path);
  return found && is_empty_object(block) ? std::nullopt : found;
}

std::optional<bool> denylist::denies_name(std::string_view name, std::string_view path) const {
  const auto parsed = parse_denied_name(name);
  return parsed ? match(parsed->modern, {parsed->legacy}, path) : std::nullopt;
}

} // namespace weir::ipfs
