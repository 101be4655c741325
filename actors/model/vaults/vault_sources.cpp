#include "actors/model/vaults/vault_sources.hpp"

#include "actors/model/vaults/vault_records.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir::vaults {

namespace {

/// A delegated address in the namespace of the system actor, which manages no addresses.
constexpr std::string_view vault_address_prefix{"\x04\x00", 2};

} // namespace

address vault_address(const std::string& name) {
  return address::from_bytes(as_bytes(std::string{vault_address_prefix} + name)).value_or({});
}

bool is_vault_address(const address& source) {
  return as_text(source.data()).starts_with(vault_address_prefix);
}

std::string vault_name_of(const address& source) {
  return std::string{as_text(source.data()).substr(vault_address_prefix.size())};
}

std::string source_name(const address& source) {
  return is_vault_address(source) ? "vault " + vault_name_of(source) : filecoin::to_text(source);
}

result<std::vector<provider_endpoint>> add_vault_sources(const records::reader& state, const cid& piece,
                                                         std::vector<provider_endpoint> providers) {
  WEIR_TRY(const auto files, files_of_piece(state, piece));
  std::erase_if(providers, [](const provider_endpoint& each) { return is_vault_address(each.provider); });
  for (const auto& file : files) {
    WEIR_TRY(const auto holder, state.find<vault>(file.vault));
    const bool is_preferred = holder && holder->value.is_folder() && holder->value.is_attached && !file.is_damaged;
    providers.insert(is_preferred ? providers.begin() : providers.end(), {vault_address(file.vault), {}});
  }
  return providers;
}

} // namespace weir::vaults
