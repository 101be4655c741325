#include "node/cli/setup/vault_choice.hpp"

#include "actors/vaults/vault_creation.hpp"
#include "adapters/datasets/s3_store.hpp"
#include "adapters/json/build.hpp"
#include "node/cli/setup/questions.hpp"

namespace weir::cli {

std::string vault_place(const std::string& typed) {
  if (typed.empty() || typed.find("://") != std::string::npos)
    return typed;
  std::error_code ignored;
  auto place = std::filesystem::absolute(typed, ignored).lexically_normal().string();
  if (place.size() > 1 && place.ends_with('/'))
    place.pop_back();
  return place;
}

result<std::string> choose_vault(context& c, bool may_ask, bool has_network) {
  if (!c.given().has("vault") && !may_ask)
    return std::string{};
  const auto check = [](const std::string& answer) -> status {
    if (answer.find("://") != std::string::npos)
      WEIR_CHECK(datasets::s3_location::parse(answer));
    else if (answer != "none")
      WEIR_CHECK(vaults::check_vault_folder(vault_place(answer)));
    return {};
  };
  const question where{"vault",
                       std::string{has_network ? "A vault is a further copy that needs no provider."
                                               : "Without a network, only a vault protects the data."}
                           + " Which folder should be the vault? Give a new one on another disk, or none.",
                       "none", false, check};
  WEIR_TRY(const auto answer, answer_to(c, where));
  return answer == "none" ? std::string{} : vault_place(answer);
}

std::string add_first_vault(client& node, const std::string& place) {
  const auto added = node.send("POST", "/vaults", json::object({{"name", "main"}, {"place", place}}).dump());
  if (!added)
    return "warning: the vault was not added. " + added.error().message
           + " Run `weir vault add NAME PLACE` once the node runs.";
  auto text = "The node keeps its data in the vault " + place
              + " too. With the seed words, `weir recover --vault` brings it back from there.";
  if (const auto& protection = (*added)["protection"].text; !protection.empty())
    text += " " + protection;
  for (const auto& warning : (*added)["warnings"].items)
    text += " Warning: " + warning.text;
  return text;
}

} // namespace weir::cli
