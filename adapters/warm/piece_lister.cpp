#include "adapters/warm/piece_lister.hpp"

#include "adapters/warm/contract_replies.hpp"
#include "messages/types/warm_errors.hpp"

namespace weir::warm {

namespace {

constexpr std::uint64_t pieces_per_page = 100;

class piece_lister {
public:
  piece_lister(const verifier_call& call, std::uint64_t set) : call_{call}, set_{set} {}

  result<piece_page> page_from(std::uint64_t first_id) const {
    if (first_id == 0) { // these two calls only save the cursor from scanning removed ids
      WEIR_TRY(const auto leaves, unless_broken(leaf_count(), std::uint64_t{1}));
      if (leaves == 0)
        return piece_page{};
      WEIR_TRY(first_id, unless_broken(piece_of_leaf(0)));
    }
    const auto reply = call_("getActivePiecesByCursor(uint256,uint256,uint256)", {set_, first_id, pieces_per_page});
    if (reply)
      return decode_piece_page(*reply, first_id);
    // Lotus reports a lack of gas as a revert without data, and other nodes as an error of their own. The search
    // also stands in for a getter that an upgrade has dropped.
    const auto& why = reply.error();
    const bool is_deleted = why.value == to_hex(ethereum::selector_of("DataSetNotLive()"));
    return why.code == errc::chain_error || (why.code == errc::precondition && !is_deleted) ? search_page(first_id)
                                                                                            : why;
  }

private:
  result<std::uint64_t> number(std::string_view signature, const std::vector<ethereum::abi_value>& arguments) const {
    WEIR_TRY(const auto reply, call_(signature, arguments));
    const ethereum::abi_reader in{reply};
    const auto value = in.u64(0);
    WEIR_CHECK(in.check());
    return value;
  }

  result<std::uint64_t> leaf_count() const { return number("getDataSetLeafCount(uint256)", {set_}); }
  result<std::uint64_t> next_id() const { return number("getNextPieceId(uint256)", {set_}); }

  result<std::uint64_t> piece_of_leaf(std::uint64_t leaf) const {
    WEIR_TRY(const auto reply, call_("findPieceIds(uint256,uint256[])", {set_, ethereum::abi_value::array({leaf})}));
    const ethereum::abi_reader in{reply};
    const auto id = in.array(0).u64(0);
    WEIR_CHECK(in.check());
    return id;
  }

  /// The first leaf of the first piece from `first_id` on, or `end` if there is none.
  result<std::uint64_t> first_leaf_from(std::uint64_t first_id, std::uint64_t end) const {
    std::uint64_t begin = 0;
    while (begin < end) {
      const auto middle = begin + (end - begin) / 2;
      WEIR_TRY(const auto id, piece_of_leaf(middle));
      if (id < first_id)
        begin = middle + 1;
      else
        end = middle;
    }
    return begin;
  }

  /// A removal shifts the leaves, and the search would skip pieces. So the set must be the same before and after.
  result<piece_page> search_page(std::uint64_t first_id) const {
    auto changed = fail(errc::overloaded, "The data set changed while it was listed. Retry.");
    WEIR_TRY(const auto end_id, next_id());
    WEIR_TRY(const auto leaves, leaf_count());
    WEIR_TRY(auto leaf, first_leaf_from(first_id, leaves));
    piece_page page;
    while (leaf < leaves) {
      WEIR_TRY(const auto id, piece_of_leaf(leaf));
      WEIR_TRY(const auto size, number("getPieceLeafCount(uint256,uint256)", {set_, id}));
      if (id < first_id || id >= end_id || size == 0 || size > leaves - leaf)
        return changed;
      if (page.pieces.size() == pieces_per_page) {
        page.next = id;
        break;
      }
      WEIR_TRY(const auto reply, call_("getPieceCid(uint256,uint256)", {set_, id}));
      WEIR_TRY(auto piece, decode_piece_cid(reply));
      page.pieces.push_back({id, std::move(piece)});
      first_id = id + 1;
      leaf += size;
    }
    WEIR_TRY(const auto leaves_after, leaf_count());
    WEIR_TRY(const auto end_id_after, next_id());
    if (leaves_after != leaves || end_id_after != end_id)
      return changed;
    return page;
  }

  const verifier_call& call_;
  std::uint64_t set_;
};

} // namespace

result<piece_page> list_piece_page(const verifier_call& call, std::uint64_t set, std::uint64_t first_id) {
  return piece_lister{call, set}.page_from(first_id);
}

} // namespace weir::warm
