#pragma once
// What the faces (the HTTP API and the remote API) ask of the node itself, in one
// place: pins, the store, the node's wallets, and the devnet that it runs. Who may
// is the face's to say. What FFS is asked is at the desk of node/ffs.
#include "adapters/rpc/node_services.hpp"
#include "messages/actors/chain.hpp"
#include "node/operations/node/devnet_control.hpp"

#include <caf/event_based_actor.hpp>
#include <chrono>
#include <memory>

namespace weir {

struct node_desk_parts {
  std::shared_ptr<records::record_store> records;
  wallet_actor wallet; ///< null in a role without it: errc::unsupported; so is the next one
  keeper_actor keeper;
  chain_actor chain;           ///< null without one
  devnet_control_actor devnet; ///< null without one: errc::precondition
};

/// Any thread.
class node_desk final : public rpc::node_services {
public:
  explicit node_desk(node_desk_parts parts) : p_{std::move(parts)} {}

  void pins(asker who, const owner_id& caller, bool everybody, const ffs::page_wish& p,
            answer<ffs::page_of<pin>> done) override;
  void add_pin(asker who, weir::add_pin wish, answer<pin> done) override;
  void remove_pin(asker who, const owner_id& caller, const owner_id& owner, const cid& id,
                  answer<nothing> done) override;

  void store_figures(asker who, answer<store_stat> done) override;
  void check_store(asker who, bool repair, answer<rpc::store_findings> done) override;
  void collect_garbage(asker who, answer<garbage> done) override;

  // wallets.cpp
  void wallets(asker who, const std::optional<instance_id>& of, answer<std::vector<rpc::node_wallet>> done) override;
  void make_wallet(asker who, const std::string& name, answer<wallet_address> done) override;
  void import_wallet(asker who, import_key key, answer<wallet_address> done) override;
  void choose_payer(asker who, const std::string& addr, answer<wallet_address> done) override;
  void send(asker who, const std::string& order, const std::string& from, const std::string& to,
            const token_amount& amount, answer<cid> done) override;
  void add_escrow(asker who, const std::string& order, const std::string& addr, const token_amount& amount,
                  answer<cid> done) override;
  void withdraw_escrow(asker who, const std::string& order, const std::string& addr,
                       const std::optional<token_amount>& amount, answer<cid> done) override;

  // devnet.cpp
  void devnet_now(asker who, answer<rpc::devnet_status> done) override;
  void devnet_advance(asker who, epoch_delta by, answer<epoch> done) override;
  void devnet_clock(asker who, const std::string& mode, answer<nothing> done) override;
  void devnet_providers(asker who, answer<std::vector<rpc::devnet_provider>> done) override;
  void devnet_set(asker who, const std::string& provider, const rpc::named_values& changes,
                  answer<nothing> done) override;
  void devnet_join(asker who, const rpc::foreign_provider& one, answer<std::string> done) override;
  void devnet_fund(asker who, const std::string& addr, const token_amount& amount, answer<nothing> done) override;
  void devnet_datacap(asker who, const std::string& addr, std::uint64_t bytes, answer<nothing> done) override;

private:
  /// The answer of an actor. Without one: errc::unsupported.
  template <class Answer, class Handle, class... Message>
  static void ask(asker who, const Handle& whom, std::chrono::milliseconds time, answer<Answer> done,
                  Message... message);
  /// What the devnet's control answers, as JSON text.
  void control(asker who, const std::string& verb, const std::string& path, std::string body,
               answer<std::string> done) const;
  void order(asker who, const std::string& path, std::string body, answer<nothing> done) const;

  node_desk_parts p_;
};

template <class Answer, class Handle, class... Message>
void node_desk::ask(asker who, const Handle& whom, std::chrono::milliseconds time, answer<Answer> done,
                    Message... message) {
  if (!whom)
    return done(fail(errc::unsupported, "This node's role does not do that; ask a node with the role core or both."));
  who->request(whom, time, std::move(message)...)
      .then([done](const Answer& a) { done(Answer{a}); }, [done](const caf::error& e) { done(from_caf(e)); });
}

} // namespace weir
