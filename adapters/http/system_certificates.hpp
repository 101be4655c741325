#pragma once
// Finds the certificate authorities that the system trusts. libcurl knows only the paths of the distribution that
// built it, and Weir's archive takes it to others.
#include <filesystem>

#include <curl/curl.h>

namespace weir::http {

/// A path is empty if the system has no such store.
struct system_certificates {
  std::filesystem::path bundle; ///< one PEM file with all certificates
  std::filesystem::path folder; ///< one file for each, named as by `openssl rehash`
};

/// Searches the usual paths of Linux distributions below `root`.
system_certificates find_system_certificates(const std::filesystem::path& root);

/// Makes `easy` trust the system's authorities, for servers and proxies, and those in `ca_file` unless that is empty.
/// `system` must outlive `easy`.
void trust_certificates(CURL* easy, const system_certificates& system, const std::filesystem::path& ca_file);

} // namespace weir::http
