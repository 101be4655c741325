#include "storage/ethereum/abi.hpp"

#include "storage/ethereum/keccak.hpp"

#include <algorithm>

namespace weir::ethereum {

namespace {

constexpr std::size_t abi_word_size = 32;

/// A word with the count, followed by the content and zeros up to a whole word.
bytes with_count(std::size_t count, bytes_view content) {
  bytes out(abi_word_size + (content.size() + abi_word_size - 1) / abi_word_size * abi_word_size);
  std::ranges::copy(uint256::of(count).data, out.begin());
  std::ranges::copy(content, out.begin() + abi_word_size);
  return out;
}

} // namespace

abi_value::abi_value(const uint256& word) : encoded_{weir::to_bytes(word.data)} {}
abi_value::abi_value(std::uint64_t number) : abi_value{uint256::of(number)} {}
abi_value::abi_value(const eth_address& address) : abi_value{*uint256::from_bytes(address.data)} {}

abi_value abi_value::boolean(bool value) {
  return uint256::of(value ? 1 : 0);
}

abi_value abi_value::blob(bytes_view data) {
  return {with_count(data.size(), data), true};
}

abi_value abi_value::text(std::string_view text) {
  return blob(as_bytes(text));
}

abi_value abi_value::array(const std::vector<abi_value>& items) {
  return {with_count(items.size(), abi_encode(items)), true};
}

abi_value abi_value::tuple(const std::vector<abi_value>& members) {
  return {abi_encode(members), std::ranges::any_of(members, [](const abi_value& v) { return v.is_dynamic_; })};
}

bytes abi_encode(const std::vector<abi_value>& values) {
  std::size_t head_size = 0;
  for (const auto& value : values)
    head_size += value.is_dynamic_ ? abi_word_size : value.encoded_.size();
  bytes head, tail;
  for (const auto& value : values) {
    if (value.is_dynamic_)
      std::ranges::copy(uint256::of(head_size + tail.size()).data, std::back_inserter(head));
    std::ranges::copy(value.encoded_, std::back_inserter(value.is_dynamic_ ? tail : head));
  }
  std::ranges::copy(tail, std::back_inserter(head));
  return head;
}

abi_selector selector_of(std::string_view signature) {
  const auto hash = keccak_256(as_bytes(signature));
  return {hash.data[0], hash.data[1], hash.data[2], hash.data[3]};
}

bytes abi_call(std::string_view signature, const std::vector<abi_value>& arguments) {
  auto call = weir::to_bytes(selector_of(signature));
  std::ranges::copy(abi_encode(arguments), std::back_inserter(call));
  return call;
}

struct abi_reader::progress {
  std::size_t budget = 0; ///< bytes of strings and arrays that may still be read
  const char* failure = nullptr;
};

abi_reader::abi_reader(bytes_view data) : abi_reader{data, 0, std::make_shared<progress>(progress{2 * data.size()})} {}

abi_reader::abi_reader(bytes_view data, std::size_t size, std::shared_ptr<progress> shared)
    : data_{data}, size_{size}, progress_{std::move(shared)} {}

void abi_reader::reject(const char* reason) const {
  if (progress_->failure == nullptr)
    progress_->failure = reason;
}

status abi_reader::check() const {
  if (progress_->failure != nullptr)
    return fail(errc::malformed, std::string{"Invalid ABI data: "} + progress_->failure);
  return {};
}

uint256 abi_reader::word(std::size_t index) const {
  uint256 out;
  if (index < words())
    std::ranges::copy(data_.subspan(index * abi_word_size, abi_word_size), out.data.begin());
  else
    reject("it is too short.");
  return out;
}

std::uint64_t abi_reader::u64(std::size_t index) const {
  const auto number = word(index).u64();
  if (!number)
    reject("a number has more than 64 bits.");
  return number.value_or(0);
}

bool abi_reader::boolean(std::size_t index) const {
  const auto number = u64(index);
  if (number > 1)
    reject("a boolean is neither 0 nor 1.");
  return number == 1;
}

eth_address abi_reader::address(std::size_t index) const {
  const auto whole = word(index);
  eth_address out;
  if (whole.significant_bytes().size() > out.data.size())
    reject("an address has more than 160 bits.");
  else
    std::ranges::copy(bytes_view{whole.data}.last(out.data.size()), out.data.begin());
  return out;
}

/// The input from where the offset in this word points.
bytes_view abi_reader::follow(std::size_t index) const {
  const auto offset = u64(index);
  if (offset > data_.size())
    reject("an offset points past the end.");
  return progress_->failure == nullptr ? data_.subspan(offset) : bytes_view{};
}

/// Like `follow`, but it checks and charges the count that stands there. Empty after a failure.
bytes_view abi_reader::counted(std::size_t index, std::size_t item_size) const {
  const auto target = follow(index);
  const auto count = abi_reader{target, 0, progress_}.u64(0);
  if (progress_->failure != nullptr)
    return {};
  if (count > (target.size() - abi_word_size) / item_size)
    reject("a length reaches past the end.");
  else if (count * item_size > progress_->budget)
    reject("its offsets repeat too much data.");
  else
    progress_->budget -= count * item_size;
  return progress_->failure == nullptr ? target : bytes_view{};
}

bytes abi_reader::blob(std::size_t index) const {
  const auto target = counted(index, 1);
  if (target.empty())
    return {};
  return weir::to_bytes(target.subspan(abi_word_size, abi_reader{target, 0, progress_}.u64(0)));
}

std::string abi_reader::text(std::size_t index) const {
  return std::string{as_text(blob(index))};
}

abi_reader abi_reader::tuple(std::size_t index) const {
  return {follow(index), 0, progress_};
}

abi_reader abi_reader::array(std::size_t index) const {
  const auto target = counted(index, abi_word_size);
  if (target.empty())
    return {{}, 0, progress_};
  return {target.subspan(abi_word_size), abi_reader{target, 0, progress_}.u64(0), progress_};
}

std::vector<std::string> abi_reader::texts(std::size_t index) const {
  const auto items = array(index);
  std::vector<std::string> out(items.size());
  for (std::size_t i = 0; i < out.size(); ++i)
    out[i] = items.text(i);
  return out;
}

std::vector<std::uint64_t> abi_reader::u64s(std::size_t index) const {
  const auto items = array(index);
  std::vector<std::uint64_t> out(items.size());
  for (std::size_t i = 0; i < out.size(); ++i)
    out[i] = items.u64(i);
  return out;
}

} // namespace weir::ethereum
