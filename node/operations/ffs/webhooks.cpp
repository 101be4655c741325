// Webhooks deliver the events of an FFS instance by HTTP POST.
#include "actors/ffs/ffs_settings/requests.hpp"
#include "actors/model/ffs/webhook_rules.hpp"
#include "adapters/http/url.hpp"
#include "adapters/webhooks/poster.hpp"
#include "node/operations/core/instance_actors.hpp"
#include "node/operations/core/pages.hpp"
#include "storage/hash/digest.hpp"

namespace weir::api::ffs_webhook_ops {

/// Longer than the minute that a delivery may take, so that the delivery's own error is reported.
constexpr std::chrono::seconds test_timeout{65};

struct webhook_view : ffs::webhook {
  std::string state;

  static webhook_view of(const ffs::webhook& hook) {
    return {hook, hook.failures > 0 ? "failing" : hook.last_success.value == 0 ? "new" : "delivering"};
  }
  void describe(schema::builder& f) {
    f.named("Webhook");
    f.record<ffs::webhook>(*this);
    f("state", state).one_of("new delivering failing");
  }
};

struct webhook_request {
  std::string id;
  void describe(schema::builder& f) { f("hook", id, "Webhook id."); }
};

struct webhook_settings : ffs::webhook_change {
  void describe(schema::builder& f) {
    f("events", events, "Event names (job.done), groups (job) or `alerts`. An empty list means all.");
    f("url", url, "An http or https URL.");
  }
  status check_url() const {
    const auto parsed = http::parse_url(url.value_or(""));
    if (url
        && (!parsed || (parsed->scheme != "http" && parsed->scheme != "https") || url->size() > ffs::max_webhook_url))
      return fail(errc::invalid_argument, "`url` must start with http:// or https:// and have at most 2000 bytes.",
                  url->substr(0, 100), std::to_string(ffs::max_webhook_url));
    return {};
  }
};

result<page<webhook_view>> list(const context& c, const no_request&) {
  const auto r = c.newest();
  page<webhook_view> found{{}, {}, r->at()};
  WEIR_CHECK(r->each<ffs::webhook>([&](const auto& hook) { found.items.push_back(webhook_view::of(hook.value)); },
                                   {records::encode_prefix(c.instance), {}}));
  return found;
}

result<webhook_view> get(const context& c, const webhook_request& q) {
  WEIR_TRY(const auto found, c.newest()->find<ffs::webhook>({c.instance, q.id}));
  if (!found)
    return no_such("webhook", q.id);
  return webhook_view::of(found->value);
}

struct create_request : webhook_settings {
  void describe(schema::builder& f) {
    webhook_settings::describe(f);
    f.fields().back().required();
  }
};

struct created_webhook : webhook_view {
  void describe(schema::builder& f) {
    webhook_view::describe(f);
    f.named("MadeWebhook");
    f("signingSecret", secret);
  }
};

task<created_webhook> create(const context& c, const create_request& q) {
  WEIR_CHECK(q.check_url());
  const auto secret = webhooks::secret_text(sha2_256(as_bytes(make_token())));
  return c.ask(ffs::add_instance_webhook{*q.url, secret, q.events.value_or(std::vector<std::string>{})})
      .map([](const ffs::webhook& made) { return created_webhook{webhook_view::of(made)}; });
}

struct change_request : webhook_request {
  webhook_settings settings;
  void describe(schema::builder& f) {
    webhook_request::describe(f);
    settings.describe(f);
  }
};

task<webhook_view> change(const context& c, const change_request& q) {
  WEIR_CHECK(q.settings.check_url());
  return c.ask(ffs::change_instance_webhook{q.id, q.settings}).map(webhook_view::of);
}

struct test_result {
  bool delivered = true;
  ffs::err_cause failure;
  void describe(schema::builder& f) {
    f("delivered", delivered);
    f("err", failure);
  }
};

/// A failed delivery is the response, not an error of the call.
task<test_result> test(const context& c, const webhook_request& q) {
  if (!c.node->actors.webhooks)
    co_return ffs_unavailable();
  WEIR_CO_CHECK(c.check_caller());
  WEIR_AWAIT_RESULT(const auto sent, c.ask(test_timeout, c.node->actors.webhooks, ffs::test_webhook{c.instance, q.id}));
  if (sent)
    co_return test_result{};
  if (sent.error().code == errc::not_found || sent.error().code == errc::unsupported)
    co_return sent.error();
  co_return test_result{false, ffs::cause_of(sent.error())};
}

operations table() {
  constexpr auto admin = allow::tenant_admin;
  return {
      define<list>("ffs.webhooks.list", "GET /ffs/instances/{instance}/webhooks", admin,
                   "List the webhooks of an instance and their delivery state."),
      define<create>("ffs.webhooks.create", "POST /ffs/instances/{instance}/webhooks", admin, "Create a webhook.",
                     {.status = 201,
                      .secret = true,
                      .description = "Deliveries are signed as Standard Webhooks specifies. `signingSecret` is shown "
                                     "only once."}),
      define<get>("ffs.webhooks.get", "GET /ffs/instances/{instance}/webhooks/{hook}", admin, "Show a webhook."),
      define<change>("ffs.webhooks.change", "PATCH /ffs/instances/{instance}/webhooks/{hook}", admin,
                     "Change the URL or the events of a webhook."),
      define<ffs::remove_instance_webhook>("ffs.webhooks.remove", "DELETE /ffs/instances/{instance}/webhooks/{hook}",
                                           admin, "Remove a webhook and drop its undelivered events."),
      define<test>("ffs.webhooks.test", "POST /ffs/instances/{instance}/webhooks/{hook}/test", admin,
                   "Deliver a `webhook.test` event now and report the result.")
          .owned_by(placement_of::webhooks),
  };
}

} // namespace weir::api::ffs_webhook_ops
