#include "adapters/ipfs/denylist.hpp"

#include "adapters/http/url.hpp"
#include "messages/types/text.hpp"
#include "storage/support/text_file.hpp"

#include <algorithm>

namespace weir::ipfs {

namespace {

sha256_digest multihash_rule(const cid& block, const std::string& path) {
  return sha2_256(as_bytes(base_encode(multibase::base58btc, block.multihash()) + (path.empty() ? "" : "/") + path));
}

std::string denied_path(std::string_view path) {
  return join_with(split_at(path, '/'), "/");
}

} // namespace

result<denylist> denylist::load(const std::string& file) {
  denylist list;
  WEIR_CHECK(each_text_line(file, max_line, std::bind_front(&denylist::add_line, &list)));
  WEIR_CHECK(list.finish());
  return list;
}

status denylist::add_line(std::string_view line, std::size_t number) {
  line = trim_spaces(line);
  may_be_in_header_ = may_be_in_header_ && number <= max_header_lines;
  if (line == "---" && std::exchange(may_be_in_header_, false)) {
    header_problem_.reset();
    return {};
  }
  if (line.empty() || line.starts_with('#'))
    return {};
  const auto added = add_rule(line.substr(0, line.find_first_of(" \t"))); // Hints may follow the rule.
  if (!added && (!may_be_in_header_ || line.starts_with('/') || line.starts_with('!')))
    return header_problem_.value_or(at_line(added.error(), number, "denylist"));
  if (!added && !header_problem_)
    header_problem_ = at_line(added.error(), number, "denylist");
  return {};
}

status denylist::finish() {
  if (header_problem_)
    return *header_problem_;
  std::ranges::sort(by_multihash_);
  std::ranges::sort(by_cid_);
  return {};
}

status denylist::add_rule(std::string_view rule) {
  if (size() >= max_rules)
    return fail(errc::too_large, "The list has too many rules.", {}, std::to_string(max_rules));
  if (rule.starts_with("//"))
    return add_double_hash(rule.substr(2));
  auto rest = rule.substr(rule.starts_with("/ipfs/") ? 6 : 0);
  const auto root = cid::parse(rest.substr(0, rest.find('/')));
  rest.remove_prefix(std::min(rest.find('/'), rest.size()));
  const auto path = http::percent_decode(rest == "/*" ? "" : rest);
  if (!root || !path || (rest != "/*" && rest.ends_with('*')))
    return fail(errc::invalid_argument,
                "A rule must be a CID, /ipfs/CID, /ipfs/CID/PATH or //HASH. Names, path prefixes and exceptions are "
                "not supported.",
                std::string{rule});
  by_multihash_.push_back(multihash_rule(*root, denied_path(*path)));
  return {};
}

status denylist::add_double_hash(std::string_view text) {
  sha256_digest digest{};
  if (const auto plain = from_hex(text); plain && plain->size() == digest.size()) {
    std::ranges::copy(*plain, digest.begin());
    by_cid_.push_back(digest);
    return {};
  }
  const auto multihash = cid::parse(text); // A SHA-256 multihash in base58 reads as a CID of version 0.
  if (!multihash || multihash->version() != 0)
    return fail(errc::invalid_argument, "A double hash must be SHA-256, as hexadecimal digits or as Qm….",
                std::string{text});
  std::ranges::copy(multihash->digest(), digest.begin());
  by_multihash_.push_back(digest);
  return {};
}

bool denylist::contains(const cid& block, std::string_view path) const {
  const auto names = denied_path(path);
  if (!by_multihash_.empty() && std::ranges::binary_search(by_multihash_, multihash_rule(block, names)))
    return true;
  // These hashes cover the codec, but a peer can ask for the same bytes under another one.
  const auto is_listed = [&](std::uint64_t format) {
    return std::ranges::binary_search(by_cid_,
                                      sha2_256(as_bytes(cid::v1(format, block.multihash()).text() + "/" + names)));
  };
  const bool is_common = block.codec() == codec::raw || block.codec() == codec::dag_pb;
  return !by_cid_.empty()
         && (is_listed(codec::dag_pb) || is_listed(codec::raw) || (!is_common && is_listed(block.codec())));
}

} // namespace weir::ipfs
