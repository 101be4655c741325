// watch: the event stream, for people or as one JSON object a line.
#include "messages/types/times.hpp"
#include "messages/types/units.hpp"
#include "node/cli/patience.hpp"
#include "node/cli/support/shared.hpp"

namespace weir::cli {

namespace {

/// A CID or an id is known by its ends; a sentence is there to be read.
std::string fact_text(const std::string& value) {
  return value.find(' ') == value.npos ? short_cid(value) : value;
}

std::string words_of(const json::value& e) {
  std::string out = e["kind"].text;
  out.resize(std::max<std::size_t>(out.size() + 2, 20), ' ');
  out += short_cid(e["subject"].text);
  for (const auto& [name, value] : e["fields"].members)
    out += "  " + name + "=" + fact_text(value.string());
  return out;
}

void show(context& c, const json::value& t) {
  auto time = time_text(t["time"].i64().value_or(0) / 1000);
  for (const auto& e : t["events"].items)
    c.line(t["revision"].string() + "  " + time + "  " + words_of(e));
  c.out() << std::flush;
}

/// The stream from one revision on, as long as it lives.
class watching {
public:
  watching(context& c, std::uint64_t count, patience& node)
      : c_{c}, node_{node}, left_{count}, from_{c.given().get("from")} {}

  status once() {
    query q{{"from", from_}};
    for (const auto& kind : c_.given().all("kind"))
      q.emplace_back("kind", kind);
    auto ended = c_.node().watch(
        "/watch" + query_text(q), [&](const std::string& event, const std::string& data) { return take(event, data); },
        [&] {
          opened_ = true;
          node_.reached();
        });
    return lost_ ? status{fail(errc::compacted, "The journal no longer has this revision. Start from a later one.",
                               from_)}
                 : ended;
  }

  /// Or nobody reads on.
  bool enough() const { return left_ == 0 || !c_.out(); }
  bool opened() const { return opened_; }

private:
  bool take(const std::string& event, const std::string& data) {
    auto t = json::parse(data);
    lost_ = lost_ || event == "compacted";
    if (event != "transaction" || !t)
      return !lost_;
    // Something was lost on the way: the stream is taken up again behind the last one that came.
    auto before = (*t)["previous"].u64();
    auto last = parse_number(from_);
    if (before && last && *before != *last)
      return false;
    from_ = (*t)["revision"].string();
    c_.json() ? c_.object(*t) : show(c_, *t);
    --left_;
    return !enough();
  }

  context& c_;
  patience& node_;
  std::uint64_t left_;
  std::string from_;
  bool opened_ = false;
  bool lost_ = false;
};

/// A stream that broke is taken up again where it was; ends by --count or a signal.
result<int> watch_events(context& c) {
  WEIR_TRY(auto count,
           c.given().has("count") ? parse_number(c.given().get("count")) : result<std::uint64_t>{UINT64_MAX});
  patience node{[&](const std::string& text) { c.note(text); }};
  watching w{c, count, node};
  for (;;) {
    auto ended = w.once();
    if (w.enough())
      return 0;
    auto why = ended ? fail(errc::shutting_down) : ended.error();
    // Nobody there at first is a wrong --api rather than a restart.
    bool never = !w.opened() && why.code != errc::overloaded;
    if (never || !node.try_again(why))
      return why;
  }
}

} // namespace

std::vector<command> watch_commands() {
  return {{"watch",
           "Print events as they are committed.",
           "--from 0 --kind deal --json",
           watch_events,
           {{"from", "REV", "start after this revision; 0 replays the whole journal"},
            {"kind", "KIND", "only this event (content.active), group of events (deal), or alerts", true},
            {"count", "N", "exit after this many transactions"}}}};
}

} // namespace weir::cli
