// The methods of Filecoin Pay that a payer calls. It holds only USDFC.
#include "adapters/devnet/warm/contracts/rails.hpp"

namespace weir::devnet::contracts {

namespace {

/// The first argument of most methods is the token.
bool names_usdfc(const abi_reader& in) {
  return in.address(0) == addresses().token;
}

void require_usdfc(const abi_reader& in) {
  if (!names_usdfc(in))
    revert_saying("The devnet's Filecoin Pay holds only USDFC.");
}

eth_address nonzero_address(const eth_address& given, std::string_view name) {
  if (given.zero())
    revert_with("ZeroAddressNotAllowed(string)", {abi_value::text(name)});
  return given;
}

void deposit_funds(frame& f, const eth_address& from, const abi_reader& in) {
  require_usdfc(in);
  const auto to = nonzero_address(in.address(1), "to");
  transfer_allowed_tokens(f, addresses().pay, from, addresses().pay, in.amount(2));
  auto& account = settle_account(f, to);
  account.funds = account.funds + in.amount(2);
  settle_account(f, to);
}

abi_values deposit_with_permit(frame& f, const abi_reader& in) {
  apply_permit(f, in.address(1), addresses().pay, in);
  deposit_funds(f, in.address(1), in);
  return {};
}

void require_own_account(const frame& f, const abi_reader& in) {
  if (in.address(1) != f.sender)
    revert_with("SignerMustBeMsgSender(address,address)", {f.sender, in.address(1)});
}

/// The three limits are the arguments from `first` on.
void set_approval(frame& f, const eth_address& approved_operator, bool approved, const abi_reader& in,
                  std::size_t first) {
  require_usdfc(in);
  auto& approval = f.state.edit().approvals[{f.sender, nonzero_address(approved_operator, "operator")}];
  approval.approved = approved;
  approval.rate_allowance = in.amount(first);
  approval.lockup_allowance = in.amount(first + 1);
  approval.max_lockup_period = in.word(first + 2);
}

/// The operator and the two increases are the arguments from `first` on.
void increase_approval(frame& f, const abi_reader& in, std::size_t first) {
  require_usdfc(in);
  auto& approval = f.state.edit().approvals[{f.sender, in.address(first)}];
  if (!approval.approved)
    revert_with("OperatorNotApproved(address,address)", {f.sender, in.address(first)});
  approval.rate_allowance = word_of(approval.rate_allowance + in.amount(first + 1)).amount();
  approval.lockup_allowance = word_of(approval.lockup_allowance + in.amount(first + 2)).amount();
}

abi_values withdraw_funds(frame& f, const eth_address& to, const token_amount& amount) {
  auto& account = settle_account(f, f.sender);
  if (account.settled_at != f.now())
    revert_saying("payers's full account lockup was not met as a precondition of the requested operation");
  const auto available = account.funds - account.lockup;
  if (amount > available)
    revert_with("InsufficientUnlockedFunds(uint256,uint256)", {word_of(available), word_of(amount)});
  account.funds = account.funds - amount;
  transfer_tokens(f, addresses().pay, to, amount);
  return {};
}

abi_values settlement_values(const settlement& done) {
  return {word_of(done.paid), word_of(done.paid - done.network_fee),
          uint256{},          word_of(done.network_fee),
          done.settled_until, abi_value::text("")};
}

abi_values settle_without_validation(frame& f, const abi_reader& in) {
  const auto id = rail_at(f, in, 0);
  const auto rail = active_rail(f, id);
  if (rail.end == 0)
    revert_with("RailNotTerminated(uint256)", {id});
  if (rail.from != f.sender)
    revert_with("OnlyRailClientAllowed(address,address)", {rail.from, f.sender});
  if (f.now() <= rail.end)
    revert_with("CannotSettleTerminatedRailBeforeMaxEpoch(uint256,uint256,uint256)", {id, rail.end + 1, f.now()});
  return settlement_values(settle_rail(f, id, rail.end, false));
}

/// The total is that of the open rails, because finalized ones are not kept.
abi_values rails_of_payer(frame& f, const abi_reader& in) {
  std::vector<std::uint64_t> ids;
  for (const auto& [id, rail] : f.state->rails)
    if (rail.from == in.address(0) && in.address(1) == addresses().token)
      ids.push_back(id);
  abi_values page;
  for (auto id : page_of(ids, number_at(in, 2), number_at(in, 3))) {
    const auto end = active_rail(f, id).end;
    page.push_back(abi_value::tuple({shown_rail_id(f, id), abi_value::boolean(end != 0), end}));
  }
  return {abi_value::array(page), page.empty() ? ids.size() : number_at(in, 2) + page.size(), ids.size()};
}

pay_account account_named(const frame& f, const abi_reader& in) {
  return names_usdfc(in) ? row_of(f.state->accounts, in.address(1)) : pay_account{};
}

void add_pay_getters(method_table& table) {
  table.add("accounts(address,address)", [](frame& f, const abi_reader& in) {
    const auto a = account_named(f, in);
    return abi_values{word_of(a.funds), word_of(a.lockup), word_of(a.lockup_rate), a.settled_at};
  });
  table.add("getAccountInfoIfSettled(address,address)", [](frame& f, const abi_reader& in) {
    const auto a = account_named(f, in);
    const auto ahead = forecast(a, f.now());
    return abi_values{ahead.funded_until, word_of(a.funds), word_of(ahead.available), word_of(a.lockup_rate)};
  });
  table.add("operatorApprovals(address,address,address)", [](frame& f, const abi_reader& in) {
    const auto a = names_usdfc(in) ? row_of(f.state->approvals, {in.address(1), in.address(2)}) : operator_approval{};
    return abi_values{abi_value::boolean(a.approved), word_of(a.rate_allowance), word_of(a.lockup_allowance),
                      word_of(a.rate_usage),          word_of(a.lockup_usage),   a.max_lockup_period};
  });
  table.add("getRail(uint256)", [](frame& f, const abi_reader& in) {
    const auto& r = active_rail(f, rail_at(f, in, 0));
    const auto& service = addresses().service;
    return abi_values{
        addresses().token,       r.from,          r.to,  service,   service, word_of(r.rate), r.lockup_period,
        word_of(r.fixed_lockup), r.settled_until, r.end, uint256{}, service};
  });
  table.add("getRailsForPayerAndToken(address,address,uint256,uint256)", rails_of_payer);
}

} // namespace

method_table pay_methods() {
  const std::string permit = "(address,address,uint256,uint256,uint8,bytes32,bytes32";
  method_table table;
  add_pay_getters(table);
  table.add("deposit(address,address,uint256)", [](frame& f, const abi_reader& in) {
    deposit_funds(f, f.sender, in);
    return abi_values{};
  });
  table.add("depositWithPermit" + permit + ")", deposit_with_permit);
  table.add("depositWithPermitAndApproveOperator" + permit + ",address,uint256,uint256,uint256)",
            [](frame& f, const abi_reader& in) {
              require_own_account(f, in);
              set_approval(f, in.address(7), true, in, 8);
              return deposit_with_permit(f, in);
            });
  table.add("depositWithPermitAndIncreaseOperatorApproval" + permit + ",address,uint256,uint256)",
            [](frame& f, const abi_reader& in) {
              require_own_account(f, in);
              increase_approval(f, in, 7);
              return deposit_with_permit(f, in);
            });
  table.add("setOperatorApproval(address,address,bool,uint256,uint256,uint256)", [](frame& f, const abi_reader& in) {
    set_approval(f, in.address(1), in.boolean(2), in, 3);
    return abi_values{};
  });
  table.add("increaseOperatorApproval(address,address,uint256,uint256)", [](frame& f, const abi_reader& in) {
    increase_approval(f, in, 1);
    return abi_values{};
  });
  table.add("withdraw(address,uint256)", [](frame& f, const abi_reader& in) {
    require_usdfc(in);
    return withdraw_funds(f, f.sender, in.amount(1));
  });
  table.add("withdrawTo(address,address,uint256)", [](frame& f, const abi_reader& in) {
    require_usdfc(in);
    return withdraw_funds(f, nonzero_address(in.address(1), "to"), in.amount(2));
  });
  table.add("settleRail(uint256,uint256)", [](frame& f, const abi_reader& in) {
    return settlement_values(settle_rail(f, rail_at(f, in, 0), number_at(in, 1)));
  });
  table.add("settleTerminatedRailWithoutValidation(uint256)", settle_without_validation);
  return table;
}

} // namespace weir::devnet::contracts
