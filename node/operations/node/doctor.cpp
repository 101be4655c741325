// Collects the facts for the set-up checks. All probes run concurrently on the API's loop.
#include "actors/jobs/node_backups.hpp"
#include "actors/model/budgets/first_budget.hpp"
#include "actors/model/cluster/context.hpp"
#include "actors/model/collections/tables.hpp"
#include "actors/model/deals/requests.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/wallet/requests.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "adapters/chain/rpc_client.hpp"
#include "adapters/http/client.hpp"
#include "adapters/json/writer.hpp"
#include "node/config/cluster_policy.hpp"
#include "node/config/tree_settings.hpp"
#include "node/operations/conditions/conditions.hpp"
#include "node/operations/node/catalog_status.hpp"
#include "node/operations/node/condition_checks.hpp"
#include "node/operations/node/info.hpp"
#include "node/operations/node/reachability_check.hpp"
#include "node/operations/node/setup_checks.hpp"
#include "node/operations/node/warm_checks.hpp"

#include <algorithm>

namespace weir::api {

namespace {

constexpr std::chrono::seconds probe_timeout{20};

struct check_view {
  std::string name, status, detail, fix;
  void describe(schema::builder& f) {
    f("name", name);
    f("status", status).one_of("ok warning failed skipped");
    f("detail", detail);
    f("fix", fix);
  }
};

struct doctor_report {
  bool ok = true;
  std::vector<check_view> checks;
  void describe(schema::builder& f) {
    f("ok", ok, "No check failed.");
    f("checks", checks);
  }
};

result<setup_check> check_encryption(const services& node) {
  constexpr std::string_view name = "encryption";
  const auto state = node.newest();
  WEIR_TRY(const auto settings, effective_archive_settings(*state, node.actors.archive.get()));
  if (settings.needs_vault)
    return settings.encrypt
               ? setup_check{name, check_status::ok, "New data is encrypted before it goes to a vault."}
               : setup_check{name, check_status::warning,
                             "Encryption is off, and only a vault that was added with --allow-plain takes such data.",
                             "Start the node once with --encrypt."};
  if (!settings.encrypt && !node.has_network())
    return setup_check{name, check_status::skipped, "Encryption is off, and no data goes to providers."};
  if (!settings.encrypt)
    return setup_check{name, check_status::warning,
                       "New data goes to providers unencrypted, where anyone can download it.",
                       "Unless the data is public, start the node once with --encrypt."};
  std::string plain;
  WEIR_CHECK(state->each<collection>([&plain](const stored<collection>& c) {
    if (c.value.encryption == encryption_choice::off)
      plain = c.value.name;
    return plain.empty();
  }));
  if (plain.empty())
    return setup_check{name, check_status::ok, "New data is encrypted before it goes to providers."};
  return setup_check{name, check_status::warning,
                     "The collection " + plain + " goes to providers unencrypted. `weir status` names any others.",
                     "Unless it is public, pass --encrypt to its next `weir sync`."};
}

/// Only while the node's first copy would wait for a budget.
std::optional<setup_check> check_first_budget(const services& node, const node_options& in_force, bool is_warm) {
  const auto settings = tree_settings(in_force);
  if (!node.has_network() || !settings.requires_budget || (!is_warm && settings.deals.budget.period != 0))
    return std::nullopt;
  const auto state = node.newest();
  const auto missing =
      is_warm ? budgets::find_missing_rent_budget(*state) : budgets::find_missing_market_budget(*state);
  if (missing && !missing->any())
    return std::nullopt;
  return setup_check{"budget", check_status::warning, "New data gets no paid copies.",
                     missing ? missing->message : missing.error().message};
}

/// Only for a node whose new data it applies to.
std::optional<setup_check> check_data_reduction(const services& node) {
  const auto settings = effective_archive_settings(*node.newest(), node.actors.archive.get());
  if (!settings)
    return setup_check{"data-reduction", check_status::failed,
                       "The setting cannot be read: " + settings.error().message};
  if (!settings->encrypt)
    return std::nullopt;
  if (settings->data_reduction)
    return setup_check{"data-reduction", check_status::ok,
                       "New data is compressed, and large files reuse their blocks."};
  return setup_check{
      "data-reduction", check_status::skipped,
      "Data reduction is off, as it is after an upgrade. `weir data-reduction on` lowers the rent of new data."};
}

class setup_probes : public std::enable_shared_from_this<setup_probes> {
public:
  setup_probes(context c, task_promise<doctor_report> done) : call_{std::move(c)}, done_{std::move(done)} {}

  status read_settings() {
    const auto& node = *call_.node;
    const auto state = node.newest();
    WEIR_TRY(facts_.options, options_in_force(*state, node.options));
    WEIR_TRY(facts_.is_warm, warm::resolves_to_warm(*state, node.actors.archive.get(), storage_choice::inherit));
    WEIR_TRY(const auto settings, effective_archive_settings(*state, node.actors.archive.get()));
    // The providers of an embedded devnet are in the data folder.
    facts_.has_catalog = !node.options.chain.empty() && settings.catalog;
    facts_.needs_vault = settings.needs_vault;
    const unix_ms since{node.clock().value - max_backup_age_days * 24 * 3600 * 1000};
    WEIR_TRY(const auto backup, queue::find_external_backup(*state, node.options.data, since));
    facts_.recent_backup = backup.string();
    return {};
  }

  void start() {
    const auto& node = *call_.node;
    facts_.options = node.options;
    settings_read_ = read_settings(); // damaged records must not keep the doctor from naming them
    facts_.figures = node.figures();
    facts_.services = node.actors.directory->statuses();
    if (node.has_network()) {
      if (!public_url_is_unusable(facts_))
        fetch({.url = node.options.public_url + "/health"}, facts_.public_url);
    }
    if (node.has_network() && (!node.cluster || node.cluster->leading)) {
      request(list_balances{.timeout = probe_timeout}, facts_.wallets);
      // A selection would start the survey of the market.
      if (!facts_.is_warm)
        request(select_providers{{.wanted = default_copies}, probe_timeout}, facts_.providers);
    }
    check_recovery();
    if (!facts_.needs_vault)
      check_warm();
    if (!node.options.swarm.empty())
      check_swarm();
    if (!node.options.chain.empty())
      call_chain("ChainHead", "[]", facts_.head, [this] { probe_endpoint(); });
    finish_one();
  }

  /// The file is read again, because the API does not hold the token.
  status read_token() {
    if (const auto& file = call_.node->options.chain_token_file; !file.empty()) {
      WEIR_TRY(token_, lotus::read_token_file(file));
    }
    return {};
  }

private:
  /// Runs after the head has arrived. Lotus has indexed a tipset's events only once its child is applied.
  void probe_endpoint() {
    facts_.now = call_.node->clock().value / 1000;
    auto reply = facts_.head->ok() ? json::parse((*facts_.head)->body) : json::value{};
    auto head = reply ? (*reply)["result"]["Height"].i64() : std::nullopt;
    if (!head)
      return;
    const auto height = std::to_string(std::max<std::int64_t>(*head - 5, 0));
    call_chain("AuthVerify", "[" + json::quoted(token_) + "]", facts_.token);
    if (*head > 0)
      call_chain("GetActorEventsRaw",
                 R"([{"addresses":["f05"],"fromHeight":)" + height + R"(,"toHeight":)" + height + "}]", facts_.events);
  }

  void call_chain(std::string method, std::string params, probe_response& into, std::function<void()> then = {}) {
    http::client_request post{.verb = "POST", .url = facts_.options.chain, .fields = lotus::bearer_fields(token_)};
    post.fields.set("Content-Type", "application/json");
    post.body = http::owned_bytes{lotus::request_text(1, {std::move(method), std::move(params)})};
    fetch(std::move(post), into, std::move(then));
  }

  void fetch(http::client_request what, probe_response& into, std::function<void()> then = {}) {
    ++pending_;
    what.timeout = probe_timeout;
    what.max_body = 4U << 20;
    call_.node->http_client->fetch(std::move(what), [self = shared_from_this(), &into,
                                                     then = std::move(then)](result<http::client_response> response) {
      into = std::move(response);
      if (then)
        then();
      self->finish_one();
    });
  }

  template <class Request>
  void request(Request message, std::optional<result<typename Request::response>>& into) {
    const auto& directory = *call_.node->actors.directory;
    if (!directory.handle_of(Request::service))
      return;
    ++pending_;
    directory.ask(call_.self, Request::service, {}, std::move(message))
        .then([self = shared_from_this(), &into](auto answer) {
          into = std::move(answer);
          self->finish_one();
        });
  }

  void check_recovery() {
    ++pending_;
    read_catalog_status(call_).then([self = shared_from_this()](const result<catalog_view>& view) {
      if (view)
        self->recovery_checks_ = view->checks;
      else
        self->recovery_checks_ = {{"catalog", "warning",
                                   "The catalog's condition cannot be read. " + view.error().message,
                                   "Check again. If the error stays, run `weir store check`."}};
      self->finish_one();
    });
  }

  void check_warm() {
    ++pending_;
    check_warm_storage(call_).then([self = shared_from_this()](const result<warm_findings>& found) {
      if (found)
        self->warm_ = *found;
      else
        self->warm_.checks = {{"warm-funds", check_status::failed,
                               "The account of warm storage cannot be read. " + found.error().message,
                               "Check again. `weir warm` reads it too."}};
      self->finish_one();
    });
  }

  void check_swarm() {
    ++pending_;
    call_.ask(ipfs::get_swarm_request{}).then([self = shared_from_this()](const result<ipfs::swarm_view>& swarm) {
      if (swarm)
        self->reachability_ = check_reachability(*swarm, self->facts_.options);
      self->finish_one();
    });
  }

  void finish_one() {
    if (--pending_ > 0)
      return;
    facts_.figures = call_.node->figures();
    doctor_report report;
    auto checks = check_setup(facts_);
    if (!settings_read_)
      checks.push_back(
          {"stored-settings", check_status::failed,
           "The stored settings cannot be read, so other checks may be wrong: " + settings_read_.error().message,
           "Run `weir store check`."});
    if (warm_.is_default)
      skip_market_problems(checks);
    checks.insert(checks.end(), warm_.checks.begin(), warm_.checks.end());
    if (auto encryption = check_encryption(*call_.node))
      checks.push_back(*std::move(encryption));
    if (auto reduction = warm_.is_default ? check_data_reduction(*call_.node) : std::nullopt)
      checks.push_back(*std::move(reduction));
    if (auto budget =
            facts_.needs_vault ? std::nullopt : check_first_budget(*call_.node, facts_.options, warm_.is_default))
      checks.push_back(*std::move(budget));
    if (reachability_)
      checks.push_back(*reachability_);
    const auto add = [](doctor_report& to, const std::vector<setup_check>& more) {
      for (const auto& one : more) {
        to.ok = to.ok && one.status != check_status::failed;
        to.checks.push_back({std::string{one.name}, std::string{to_string(one.status)}, one.detail, one.fix});
      }
    };
    add(report, checks);
    for (const auto& one : recovery_checks_)
      report.checks.push_back({one.name, one.status, one.detail, one.fix});
    read_conditions(call_).then([report, add, c = call_, done = done_](const result<condition_report>& found) {
      if (!found)
        return done(found.error());
      auto all = report;
      add(all, check_conditions(*c.node, *found));
      done(all);
    });
  }

  context call_;
  task_promise<doctor_report> done_;
  setup_facts facts_;
  status settings_read_;
  std::vector<recovery_check> recovery_checks_;
  warm_findings warm_;
  std::optional<setup_check> reachability_;
  std::string token_;
  unsigned pending_ = 1; ///< `start` counts as one
};

task<doctor_report> run_doctor(const context& c, const no_request&) {
  const task_promise<doctor_report> done;
  const auto probes = std::make_shared<setup_probes>(c, done);
  WEIR_CHECK(probes->read_token());
  probes->start();
  return done.get_task();
}

} // namespace

operation doctor_operation() {
  return define<run_doctor>("doctor", "GET /doctor", allow::admin,
                            "Check the set-up of the node, and list its conditions.");
}

} // namespace weir::api
