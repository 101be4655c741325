#include "adapters/http/system_certificates.hpp"

#include <array>

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <unistd.h>

namespace weir::http {

namespace {

constexpr std::array certificate_bundles{
    "etc/ssl/certs/ca-certificates.crt",                // Debian, Ubuntu, Arch
    "etc/pki/tls/certs/ca-bundle.crt",                  // RHEL, Amazon Linux
    "etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", // Fedora
    "etc/ssl/ca-bundle.pem",                            // SUSE
    "etc/ssl/cert.pem",
};
constexpr std::array certificate_folders{"etc/ssl/certs", "etc/pki/tls/certs"};

bool is_usable_bundle(const std::filesystem::path& path) {
  std::error_code failed;
  return std::filesystem::file_size(path, failed) > 0 && !failed && ::access(path.c_str(), R_OK) == 0;
}

bool has_hashed_certificates(const std::filesystem::path& folder) {
  std::error_code failed;
  for (std::filesystem::directory_iterator entry{folder, failed}, end; entry != end; entry.increment(failed))
    if (entry->path().extension() == ".0")
      return true;
  return false;
}

CURLcode load_further_bundle(CURL* /*easy*/, void* context, void* path) {
  if (SSL_CTX_load_verify_file(static_cast<SSL_CTX*>(context), static_cast<const char*>(path)) != 1)
    ERR_clear_error(); // the user's file still applies if the system's is damaged
  return CURLE_OK;
}

} // namespace

system_certificates find_system_certificates(const std::filesystem::path& root) {
  const auto first_of = [&root](const auto& paths, auto is_usable) {
    for (const char* path : paths)
      if (is_usable(root / path))
        return root / path;
    return std::filesystem::path{};
  };
  return {first_of(certificate_bundles, is_usable_bundle), first_of(certificate_folders, has_hashed_certificates)};
}

void trust_certificates(CURL* easy, const system_certificates& system, const std::filesystem::path& ca_file) {
  const auto& file = ca_file.empty() ? system.bundle : ca_file;
  if (file.empty() && system.folder.empty())
    return; // the system's own libcurl may know another path
  for (const auto option : {CURLOPT_CAINFO, CURLOPT_PROXY_CAINFO})
    curl_easy_setopt(easy, option, file.empty() ? nullptr : file.c_str());
  if (!system.folder.empty()) {
    for (const auto option : {CURLOPT_CAPATH, CURLOPT_PROXY_CAPATH})
      curl_easy_setopt(easy, option, system.folder.c_str());
  } else if (!system.bundle.empty() && file != system.bundle) { // libcurl takes only one file
    curl_easy_setopt(easy, CURLOPT_SSL_CTX_FUNCTION, &load_further_bundle);
    curl_easy_setopt(easy, CURLOPT_SSL_CTX_DATA, system.bundle.c_str());
  }
}

} // namespace weir::http
