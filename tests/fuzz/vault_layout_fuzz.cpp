// The input as a vault's mark, and as the name of a file in each of its folders.
#include "storage/vault/vault_layout.hpp"
#include "tests/fuzz/fuzz.hpp"

#include <algorithm>

using namespace weir;
using namespace weir::vaults;

namespace {

class one_file_vault final : public vault_store {
public:
  explicit one_file_vault(bytes_view input) : input_{input} {}

  result<file_sizes> list(const std::string& folder) override {
    return file_sizes{{folder.empty() ? std::string{mark_file} : std::string{as_text(input_)}, input_.size()}};
  }
  status read(const std::string& /* name */, std::uint64_t offset, std::span<std::uint8_t> out) override {
    fuzz::require(offset <= input_.size() && out.size() <= input_.size() - offset);
    std::ranges::copy(input_.subspan(offset, out.size()), out.begin());
    return {};
  }
  status write(const std::string& /* name */, const file_producer& /* produce */) override { return refuse(); }
  status remove(const std::string& /* name */) override { return refuse(); }
  status prepare() override { return refuse(); }

private:
  /// Reading a vault must not change it.
  static status refuse() {
    fuzz::require(false);
    return {};
  }

  bytes_view input_;
};

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const bytes_view input{data, size};
  const std::string name{as_text(input)};
  one_file_vault store{input};
  static const auto key = age::identity::from_bytes(bytes(32, 7));
  const auto top = store.list({});
  const auto mark = read_mark(store, *top, *key);
  fuzz::require(mark ? mark->exists && !mark->is_authentic : mark.error().code == errc::data_too_new);

  const auto parts = list_parts(store);
  fuzz::require(parts.ok());
  for (const auto& part : *parts)
    fuzz::require(part.path() == std::string{catalog_folder} + "/" + name);

  const auto pieces = list_pieces(store);
  fuzz::require(pieces.ok());
  for (const auto& [id, file] : *pieces)
    fuzz::require(file.size <= file.padded_size && id == file.piece && file.path().starts_with(pieces_folder));
  return 0;
}
