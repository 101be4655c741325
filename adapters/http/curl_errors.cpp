// What kept an answer from coming, in words for whoever waits for it: whom we
// called, what happened, what to do. libcurl's own words only where they say
// more, as of certificates.
#include "adapters/http/curl_call.hpp"
#include "adapters/http/outbound.hpp"
#include "adapters/http/url.hpp"

namespace weir::http {

namespace {

std::string peer_of(const std::string& text) {
  auto where = parse_url(text);
  if (!where)
    return "The peer";
  auto host = where->host.find(':') == std::string::npos ? where->host : "[" + where->host + "]";
  return host + ":" + std::to_string(where->port);
}

error untrusted(const std::string& peer, const char* message, CURLcode code) {
  std::string why = message[0] != '\0' ? message : curl_easy_strerror(code);
  return fail(errc::unreachable,
              "The TLS connection to " + peer + " failed. Check its certificate and that the port serves TLS."
                  + (code == CURLE_PEER_FAILED_VERIFICATION ? " Name a private authority with --ca-file." : ""),
              why);
}

/// Not the time that libcurl names: it counts from the start of a transfer that may have paused.
error too_late(const std::string& peer, bool answering) {
  return fail(errc::timeout, answering ? peer + " timed out in the middle of its response; try again."
                                       : peer + " did not respond in time. Check that it is running, and try again.");
}

error broken(const std::string& peer, bool answering) {
  return fail(errc::unreachable, "The connection to " + peer + " was lost "
                                     + (answering ? "in the middle of the response" : "before a response arrived")
                                     + ". Check that the server is still running, and try again.");
}

} // namespace

status curl_outcome(CURLcode code, const char* message, const std::string& url, bool answering) {
  auto peer = peer_of(url);
  switch (code) {
  case CURLE_OK:
    return {};
  case CURLE_URL_MALFORMAT:
    return fail(errc::invalid_argument, "The URL is not a valid HTTP URL.", url);
  case CURLE_ABORTED_BY_CALLBACK:
    return fail(errc::cancelled, "The request was cancelled.");
  case CURLE_UNSUPPORTED_PROTOCOL: // of the URL, or of an answer that does not begin as HTTP/1.1 does
    if (auto to = parse_url(url); !to || !to->scheme.starts_with("http"))
      return fail(errc::invalid_argument, "The URL is not a valid HTTP URL.", url);
    [[fallthrough]];
  case CURLE_WEIRD_SERVER_REPLY:
  case CURLE_BAD_CONTENT_ENCODING:
  case CURLE_HTTP2:
    return fail(errc::protocol, peer + " did not send a valid HTTP response. Check the port.");
  case CURLE_COULDNT_RESOLVE_HOST:
    return fail(errc::unreachable,
                "The host name of " + peer + " cannot be resolved. Check its spelling and the DNS settings.");
  case CURLE_COULDNT_CONNECT:
    return fail(errc::unreachable,
                peer + " does not accept connections. Check that it is running and that the port is correct.");
  case CURLE_OPERATION_TIMEDOUT:
    return too_late(peer, answering);
  case CURLE_SSL_CACERT_BADFILE:
    if (outbound_ca_file().empty())
      return fail(errc::unreachable,
                  "The certificate of " + peer
                      + " cannot be checked, because this system has no readable certificate authorities. Install the "
                        "package ca-certificates, or name a PEM file with --ca-file.");
    return fail(errc::unreachable,
                "The certificate of " + peer
                    + " cannot be checked, because the file of --ca-file or SSL_CERT_FILE has no readable certificates "
                      "in PEM form.",
                outbound_ca_file());
  case CURLE_SSL_CONNECT_ERROR:
  case CURLE_PEER_FAILED_VERIFICATION:
  case CURLE_SSL_ISSUER_ERROR:
  case CURLE_SSL_INVALIDCERTSTATUS:
    return untrusted(peer, message, code);
  default: // got nothing, sent or read in vain, "select/poll returned error"
    return broken(peer, answering);
  }
}

status transfer_outcome(CURL* easy, CURLcode code, const char* message, const std::string& url, bool answering) {
  if (code == CURLE_OK)
    return {};
  long tunnel_status = 0;
  curl_easy_getinfo(easy, CURLINFO_HTTP_CONNECTCODE, &tunnel_status);
  if (tunnel_status >= 300)
    return fail(errc::unreachable, "The proxy refused to connect to " + peer_of(url) + ", with status "
                                       + std::to_string(tunnel_status) + ". Check its rules and its password.");
  const bool is_unconnected = code == CURLE_COULDNT_RESOLVE_PROXY || code == CURLE_COULDNT_CONNECT;
  if (is_unconnected && !proxy_for(url).empty())
    return fail(errc::unreachable, "The proxy cannot be reached. Check the URL of --proxy.");
  auto failure = curl_outcome(code, message, url, answering).error();
  const bool may_need_proxy = is_unconnected || code == CURLE_COULDNT_RESOLVE_HOST || code == CURLE_OPERATION_TIMEDOUT;
  if (const auto note = unused_proxy_note(url); may_need_proxy && !answering && !note.empty())
    failure.message += " " + note;
  return failure;
}

} // namespace weir::http
