#include "actors/store/encryption/settings_recorder.hpp"

#include "actors/store/member_copies/cluster_waits.hpp"
#include "storage/records/store.hpp"

namespace weir {

namespace settings_recording {

using stored_settings_record = std::optional<stored<archive_settings>>;

constexpr const char* defaults_item = "defaults";

transaction_builder change_settings(const stored_settings_record& before, const archive_settings& after,
                                    const std::string& subject) {
  transaction_builder t;
  if (after == (before ? before->value : archive_settings{}))
    return t;
  before ? t.update(*before, after) : t.create(after);
  t.say(event_kind::archive_changed, subject);
  return t;
}

result<transaction_builder> store_group(const records::reader& state, const archive_options& given,
                                        std::string_view group) {
  WEIR_TRY(const auto found, state.find<archive_settings>(archive_settings::key));
  auto after = found ? found->value : archive_settings{};
  std::string subject;
  for (const auto& s : stored_settings())
    if (s.group == group && s.is_given(given)) {
      s.store(after, given);
      subject = s.subject;
    }
  return change_settings(found, after, subject);
}

/// Record version 5 has the same `false` for the old default and for the operator's choice. It was a choice if an
/// earlier state of the record has the setting on. What the journal no longer has counts as the default.
result<bool> was_turned_off(const records::record_store& store, stored_settings_record record,
                            bool archive_settings::*setting) {
  while (record && !(record->value.*setting)) {
    const auto earlier = store.view_at(revision{record->rev.value - 1});
    if (!earlier && earlier.error().code == errc::compacted)
      return false;
    WEIR_TRY(const auto state, earlier);
    WEIR_TRY(record, state->find<archive_settings>(archive_settings::key));
  }
  return record.has_value();
}

class settings_recorder final : public service {
  status start(const records::reader& /* state */) override {
    cluster::when_caught_up(self(), env(), [this] {
      for (const auto& s : stored_settings())
        if (s.is_given(env().archive->options))
          mark(std::string{s.group});
      mark(defaults_item);
    });
    return {};
  }

  task<nothing> reconcile(const std::string& key) override {
    return commit([this, key](const records::reader& state) {
      return key == defaults_item ? store_default_settings(env().records(), state, *env().archive)
                                  : store_group(state, env().archive->options, key);
    });
  }
};

} // namespace settings_recording

result<transaction_builder> store_default_settings(const records::record_store& store, const records::reader& state,
                                                   const archive_context& archive) {
  using namespace settings_recording;
  WEIR_TRY(const auto found, state.find<archive_settings>(archive_settings::key));
  auto after = found ? found->value : archive_settings{};
  if (archive.has_safe_defaults && !after.encrypt && !after.no_encrypt) {
    WEIR_TRY(after.no_encrypt, was_turned_off(store, found, &archive_settings::encrypt));
  }
  if (archive.has_safe_defaults && !after.catalog && !after.no_catalog) {
    WEIR_TRY(after.no_catalog, was_turned_off(store, found, &archive_settings::catalog));
  }
  add_default_settings(after, archive);
  return change_settings(found, after, "defaults");
}

std::shared_ptr<service> make_settings_recorder() {
  return std::make_shared<settings_recording::settings_recorder>();
}

} // namespace weir
