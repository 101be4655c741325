// The replies of the Warm Storage contracts and of a provider.
#include "adapters/warm/contract_replies.hpp"
#include "adapters/warm/provider_replies.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

namespace {

bool has_no_controls(std::string_view text) {
  return std::ranges::none_of(text, [](char c) { return (c >= 0 && c < ' ' && c != '\t') || c == '\x7f'; });
}

void read_as_contract_reply(bytes_view input) {
  if (const auto provider = warm::decode_provider(input)) {
    fuzz::require(has_no_controls(provider->name + provider->location + provider->url));
    fuzz::require(provider->url == warm::checked_service_url(provider->url));
    fuzz::require(provider->max_piece_size <= warm::max_piece_bytes);
  }
  if (const auto page = warm::decode_piece_page(input, 1))
    fuzz::require(!page->next || *page->next > 1);
  if (const auto sets = warm::decode_data_sets(input))
    fuzz::require(sets->size() <= input.size() / 32 / 13);
  if (const auto found = warm::decode_account(input))
    fuzz::require(found->funded_until.value >= 0 && found->funded_until <= warm::never);
  (void)warm::decode_price_list(input);
  (void)warm::decode_allowance(input);
  (void)warm::decode_data_set(input);
  (void)warm::decode_metadata(input);
  (void)warm::decode_nonce_use(input);
  (void)warm::decode_piece_cid(input);
  (void)warm::decode_rail(input);
  (void)warm::decode_rail_rate(input);
  (void)warm::decode_set_balance(input);
}

void read_as_provider_reply(const std::string& text) {
  http::client_response reply{500, {}, text};
  reply.fields.add("Location", text);
  if (const auto id = warm::location_id(reply, "https://sp.example", "/pdp/piece/upload/"))
    fuzz::require(!id->empty() && id->find_first_of("/.?#%@") == std::string::npos);
  fuzz::require(has_no_controls(warm::provider_error(reply, true).message));
  (void)warm::parse_pull_reply({200, {}, text}, cid::v1(codec::raw, hash_code::identity, {}));
  (void)warm::check_found_piece(text, cid::v1(codec::raw, hash_code::identity, {}));
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  read_as_contract_reply({data, size});
  read_as_provider_reply(std::string{fuzz::text_of(data, size)});
  return 0;
}
