#include "actors/store/encryption/settings_recorder.hpp"

#include "actors/store/member_copies/cluster_waits.hpp"

namespace weir {

namespace {

result<transaction_builder> store_setting_group(const records::reader& state, const archive_options& given,
                                                std::string_view group) {
  WEIR_TRY(const auto found, state.find<archive_settings>(archive_settings::key));
  const auto before = found ? found->value : archive_settings{};
  auto after = before;
  std::string subject;
  for (const auto& s : stored_settings())
    if (s.group == group && s.is_given(given)) {
      s.store(after, given);
      subject = s.subject;
    }
  transaction_builder t;
  if (after == before)
    return t;
  found ? t.update(*found, after) : t.create(after);
  t.say(event_kind::archive_changed, subject);
  return t;
}

class settings_recorder final : public service {
  status start(const records::reader& /* state */) override {
    cluster::when_caught_up(self(), env(), [this] {
      for (const auto& s : stored_settings())
        if (s.is_given(env().archive->options))
          mark(std::string{s.group});
    });
    return {};
  }

  task<nothing> reconcile(const std::string& key) override {
    return commit([key, given = env().archive->options](const records::reader& state) {
      return store_setting_group(state, given, key);
    });
  }
};

} // namespace

std::shared_ptr<service> make_settings_recorder() {
  return std::make_shared<settings_recorder>();
}

} // namespace weir
