#include "node/cli/store/wait.hpp"

#include "messages/types/states.hpp"
#include "node/cli/patience.hpp"
#include "node/cli/support/shared.hpp"

#include <set>
#include <utility>

namespace weir::cli {

namespace {

/// The stations between storing and safety, as the bar shows them.
std::string station_of(const std::string& state) {
  if (state == "stored" || state == "in_bucket")
    return "in bucket";
  if (state == "packed")
    return "proposing";
  if (state == "proposed")
    return "publishing";
  if (state == "published" || state == "degraded")
    return "activating";
  return state;
}

std::string detail_of(const json::value& content) {
  auto copies = content["copies"].string();
  std::string out = std::to_string(deals_at_least(content, "proposed")) + " proposed, "
                    + std::to_string(deals_at_least(content, "published")) + " published, "
                    + std::to_string(deals_at_least(content, "active")) + " of " + copies + " active";
  if (content["problem"]["code"].text != "none")
    out += "  (" + content["problem"]["message"].text + ")";
  return out;
}

class follower {
public:
  follower(context& c, progress& bar, patience& node, std::string id, const std::string& state)
      : c_{c}, bar_{bar}, node_{node}, stream_{c.node()}, path_{"/contents/" + coded(id)}, id_{std::move(id)},
        wanted_{state_from_name<content_state>(state).value_or(content_state::active)} {}

  /// True when the wait is over, false when the stream of events ended before.
  result<bool> follow() {
    if (from_.empty()) {
      WEIR_TRY(auto info, c_.node().get("/node"));
      from_ = info["revision"].string();
    }
    auto there = look();
    if (!there || *there)
      return there;
    auto ended = stream_.watch(
        "/watch" + query_text({{"from", from_}, {"kind", "content"}, {"kind", "deal"}, {"kind", "piece"}}),
        [&](const std::string& event, const std::string& data) {
          if (event == "transaction")
            there = hear(data);
          return there.ok() && !*there;
        });
    if (!ended && ended.error().code == errc::compacted)
      from_.clear(); // the next look shows what was missed
    return ended || !there || *there || from_.empty() ? there : result<bool>{ended.error()};
  }

  json::value now_;

private:
  result<bool> hear(const std::string& data) {
    auto t = json::parse(data);
    if (!t)
      return false;
    from_ = (*t)["revision"].string();
    return concerns(*t) ? look() : result<bool>{false};
  }

  /// One look at the content, drawn; true when the wait is over.
  result<bool> look() {
    WEIR_TRY(now_, c_.node().get(path_));
    if (node_.away()) { // what was shown since is no longer so
      station_.clear();
      bucket_.clear();
    }
    node_.reached();
    for (const auto& piece : now_["pieces"].items)
      subjects_.insert(piece.text);
    auto state = state_from_name<content_state>(now_["state"].text).value_or(content_state::stored);
    if (state == content_state::failed || state == content_state::removed)
      return fail(errc::precondition, "The content is " + now_["state"].text + ": " + now_["problem"]["message"].text,
                  now_["cid"].text);
    auto station = station_of(now_["state"].text);
    auto detail = detail_of(now_);
    if (station != station_)
      bar_.start(station_ = station, 0);
    if (state == content_state::in_bucket)
      say_what_it_waits_for();
    else if (detail != detail_)
      bar_.update(0, detail_ = detail);
    bool there = state == content_state::degraded ? wanted_ <= content_state::packed : state >= wanted_;
    if (there)
      bar_.finish(detail);
    return there;
  }

  /// Whether a transaction may concern the content.
  bool concerns(const json::value& t) const {
    for (const auto& e : t["events"].items) {
      if (e["subject"].text == id_ || subjects_.count(e["fields"]["piece"].text) || subjects_.count(e["subject"].text))
        return true;
      if (e["kind"].text.starts_with("deal."))
        return true;
    }
    return false;
  }

  /// Once for each bucket: it may take days. A content that is left over from a full bucket is packed at once.
  void say_what_it_waits_for() {
    if (std::exchange(bucket_, now_["bucket"].text) == now_["bucket"].text)
      return;
    if ((now_["storage"].text != "warm" && !now_["allowPadding"].boolean())
        || !flush_warm_buckets(c_, id_).value_or(false))
      bar_.show("waiting for the bucket to close; `weir bucket close " + now_["bucket"].text + "` packs it now");
  }

  context& c_;
  progress& bar_;
  patience& node_;
  client stream_;
  std::string from_; ///< the last revision that came
  std::string path_;
  std::string id_;
  content_state wanted_;
  std::set<std::string> subjects_;
  std::string station_, detail_;
  std::string bucket_; ///< the last one that it was seen in
};

} // namespace

result<bool> flush_warm_buckets(context& c, const std::string& content) {
  const auto answer = c.node().send("POST", "/buckets/flush", one_member("content", content));
  if (!answer && answer.error().code == errc::precondition)
    return answer.error();
  if (answer && answer->has("warning"))
    c.note("warning: " + (*answer)["warning"].text);
  return answer && (*answer)["closed"].u64().value_or(0) > 0;
}

void print_bucket_wait(context& c, const std::string& content, const std::string& label) {
  if (content.empty())
    return;
  const auto explained = c.node().get("/contents/" + coded(content) + "/explain").value_or({});
  if (const auto& reason = explained["waitReason"].text; !reason.empty())
    c.line(label + reason);
}

result<json::value> wait_for_state(context& c, progress& bar, const std::string& id, const std::string& state) {
  patience node{[&](const std::string& text) { bar.show(text); }};
  follower f{c, bar, node, id, state};
  for (;;) {
    auto there = f.follow();
    if (there && *there)
      return std::move(f.now_);
    // A stream that ends in order is that of a node which stops.
    auto why = there ? fail(errc::shutting_down) : there.error();
    if (!node.try_again(why))
      return why;
  }
}

} // namespace weir::cli
