#include "storage/records/format/transaction_codec.hpp"

#include "storage/records/format/layout.hpp"

namespace weir::records {

std::string encode_transaction(transaction t) {
  wire_writer out;
  const committed body{{}, {}, std::move(t.mutations), std::move(t.events)};
  out.string(layout::encode_committed(body));
  for (const auto& m : body.mutations)
    out.number(m.fresh ? 1 : 0);
  for (const auto& p : t.preconditions) {
    out.number(static_cast<std::uint64_t>(p.table));
    out.string(p.key);
    out.number(static_cast<std::uint64_t>(p.must));
    out.number(p.at.value);
  }
  return out.take();
}

result<transaction> decode_transaction(std::string_view data) {
  wire_reader in{data};
  auto body = layout::decode_committed(in.string());
  transaction t;
  if (body) {
    t.mutations = std::move(body->mutations);
    t.events = std::move(body->events);
  }
  for (auto& m : t.mutations) {
    m.fresh = in.number() != 0;
    if (table_name(m.table).empty())
      in.fail();
  }
  while (!in.at_end() && !in.failed()) {
    auto& p = t.preconditions.emplace_back();
    p.table = static_cast<table_id>(in.number());
    p.key = in.string();
    const auto rule = in.number();
    if (rule > static_cast<std::uint64_t>(precondition::rule::unchanged))
      in.fail();
    p.must = static_cast<precondition::rule>(rule);
    p.at.value = in.number();
  }
  if (!body || !in.complete())
    return fail(errc::data_too_new, "A transaction cannot be decoded. Run the same version of Weir on all members.");
  return t;
}

} // namespace weir::records
