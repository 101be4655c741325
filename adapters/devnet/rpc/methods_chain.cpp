// Chain*, Version, network and health.
#include "adapters/devnet/rpc/methods.hpp"

namespace weir::devnet::rpc {

namespace {

json::value by_height(context& c, const arguments& p) {
  auto height = read_epoch(p[0]);
  auto top = tipset_of(c, p[1]);
  if (height > top->height())
    throw rpc_failure{1, "looking for tipset with height greater than start point"};
  if (height < epoch{0})
    throw rpc_failure{1, "cannot look up a negative height"};
  check_look_back(c, height);
  return show(*c.node.chain().at_height(height));
}

json::value finalized(context& c, const arguments&) {
  auto height = std::max(epoch{0}, c.node.head()->height() - c.node.chain().params().finality);
  return show(*c.node.chain().at_height(height));
}

json::value get_message(context& c, const arguments& p) {
  auto id = read_cid(p[0]);
  if (auto found = c.node.chain().find(id))
    return show(found->message->message.msg, filecoin::message_cid(found->message->message.msg));
  if (auto* m = c.node.chain().pool().find(id))
    return show(m->msg, filecoin::message_cid(m->msg));
  throw rpc_failure{1, "ipld: could not find " + id.text()};
}

tipset_ptr need_block(context& c, const json::value& key) {
  auto id = read_cid(key);
  auto t = c.node.chain().by_key(id);
  if (!t)
    throw rpc_failure{1, "ipld: could not find " + id.text()};
  return t;
}

json::value block_messages(context& c, const arguments& p) {
  auto messages = json::array(), ids = json::array();
  for (auto& m : need_block(c, p[0])->messages) {
    messages.items.push_back(show(m.message));
    ids.items.push_back(show(m.id));
  }
  return json::object(
      {{"BlsMessages", json::array()}, {"SecpkMessages", std::move(messages)}, {"Cids", std::move(ids)}});
}

/// The devnet executes messages in their own tipset: "parent" receipts are the block's.
json::value parent_receipts(context& c, const arguments& p) {
  auto list = json::array();
  for (auto& m : need_block(c, p[0])->messages)
    list.items.push_back(show(m.outcome));
  return list;
}

json::value parent_messages(context& c, const arguments& p) {
  auto list = json::array();
  for (auto& m : need_block(c, p[0])->messages)
    list.items.push_back(
        json::object({{"Cid", show(m.id)}, {"Message", show(m.message.msg, filecoin::message_cid(m.message.msg))}}));
  return list;
}

json::value path(context& c, const arguments& p) {
  auto from = tipset_of(c, p[0]), to = tipset_of(c, p[1]);
  auto steps = json::array();
  for (auto& t : c.node.chain().between(from->height() + 1, to->height()))
    steps.items.push_back(json::object({{"Type", "apply"}, {"Val", show(*t)}}));
  return steps;
}

json::value network_params(context& c, const arguments&) {
  auto& p = c.node.chain().params();
  return json::object({{"NetworkName", p.reported_name()},
                       {"BlockDelaySecs", epoch_seconds},
                       {"ConsensusMinerMinPower", "2048"},
                       {"PreCommitChallengeDelay", 10},
                       {"ForkUpgradeParams", json::object()},
                       {"Eip155ChainID", 31415926},
                       {"GenesisTimestamp", p.genesis_time}});
}

json::value sync_state(context& c, const arguments&) {
  auto head = c.node.head(), target = c.node.chain().head();
  return json::object({{"ActiveSyncs", json::array({json::object({{"WorkerID", 0},
                                                                  {"Base", show(*head)},
                                                                  {"Target", show(*target)},
                                                                  {"Stage", c.node.in_sync() ? 4 : 3},
                                                                  {"Height", head->height().value},
                                                                  {"Message", ""}})})},
                       {"VMApplied", 0}});
}

} // namespace

void check_look_back(context& c, epoch height) {
  auto oldest = c.node.head()->height() - c.gateway.look_back;
  if (c.node.chain().params().is_public() && oldest > epoch{0}) // the null rounds of a skip stand for tipsets
    oldest = c.node.chain().at_height(oldest)->height();
  if (c.gateway.on && height < oldest)
    throw rpc_failure{1, "bad tipset height: lookbacks of more than "
                             + std::to_string(c.gateway.look_back * epoch_seconds) + "s are disallowed"};
}

tipset_ptr tipset_of(context& c, const json::value& key) {
  if (key.is_null() || (key.is_array() && key.items.empty()))
    return c.node.head();
  if (!key.is_array())
    throw rpc_failure{parse_error, "a tipset key was expected, got " + key.dump()};
  auto t = c.node.chain().by_key(read_cid(key.items[0]));
  if (!t || key.items.size() != 1)
    throw rpc_failure{1, "failed to load tipset: ipld: could not find " + key.dump()};
  return t;
}

void add_chain_methods(method_table& table) {
  table["ChainHead"] = {0, [](context& c, const arguments&) { return show(*c.node.head()); }};
  table["ChainGetGenesis"] = {0,
                              [](context& c, const arguments&) { return show(*c.node.chain().at_height(epoch{0})); }};
  table["ChainGetTipSet"] = {1, [](context& c, const arguments& p) { return show(*tipset_of(c, p[0])); }};
  table["ChainGetTipSetByHeight"] = {2, by_height};
  table["ChainGetFinalizedTipSet"] = {0, finalized};
  table["ChainGetMessage"] = {1, get_message};
  table["ChainGetBlock"] = {1, [](context& c, const arguments& p) { return show_block(*need_block(c, p[0])); }};
  table["ChainGetBlockMessages"] = {1, block_messages};
  table["ChainGetParentReceipts"] = {1, parent_receipts};
  table["ChainGetParentMessages"] = {1, parent_messages};
  table["ChainGetPath"] = {2, path};
  table["StateNetworkName"] = {
      0, [](context& c, const arguments&) { return json::scalar(c.node.chain().params().reported_name()); }};
  table["StateNetworkVersion"] = {
      1, [](context& c, const arguments&) { return json::scalar(c.node.chain().params().network_version); }};
  table["StateGetNetworkParams"] = {0, network_params};
  table["SyncState"] = {0, sync_state};
  table["Version"] = {0, [](context&, const arguments&) {
                        return json::object({{"Version", "1.36.2+weir-devnet"},
                                             {"APIVersion", 131840},
                                             {"BlockDelay", epoch_seconds},
                                             {"Agent", "weir-devnet"}});
                      }};
  table["ID"] = {0,
                 [](context&, const arguments&) { return json::scalar("12D3KooWDevnetHasNoLibp2pAddressOfItsOwn"); }};
  table["NetAddrsListen"] = {0, [](context&, const arguments&) {
                               return json::object({{"ID", ""}, {"Addrs", json::array()}});
                             }};
}

} // namespace weir::devnet::rpc
