#include "http_request.hpp"

#include <algorithm>
#include <map>
#include <stdexcept>

namespace {

const size_t MAX_LINE_LENGTH = 64 * 1024;

std::string readLine(FILE* stream) {
  std::string line;
  for (int c; (c = getc(stream)) != EOF && c != '\n';) {
    if (c != '\r') line += static_cast<char>(c);
    if (line.size() > MAX_LINE_LENGTH) throw std::length_error("closing a connection that does not speak HTTP");
  }
  return line;
}

// Reads in chunks, so that an incorrect length cannot cause a huge allocation.
bool readBytes(FILE* stream, size_t count, std::string& out) {
  char buffer[8192];
  while (count > 0) {
    size_t bytesRead = fread(buffer, 1, std::min(count, sizeof buffer), stream);
    if (bytesRead == 0) return false;
    out.append(buffer, bytesRead);
    count -= bytesRead;
  }
  return true;
}

bool readChunks(FILE* stream, std::string& out) {
  while (size_t size = strtoul(readLine(stream).c_str(), nullptr, 16)) {
    if (!readBytes(stream, size, out)) return false;
    readLine(stream);
  }
  readLine(stream);
  return !feof(stream);
}

std::map<std::string, std::string> readHeaders(FILE* stream) {
  std::map<std::string, std::string> headers;
  for (std::string line; !(line = readLine(stream)).empty();) {
    size_t colon = line.find(": ");
    if (colon == std::string::npos) continue;
    // Avoid tolower(), because it follows the JVM's locale: in Turkish, I does not become i.
    std::transform(line.begin(), line.begin() + colon, line.begin(),
                   [](char c) { return c >= 'A' && c <= 'Z' ? c + ('a' - 'A') : c; });
    headers[line.substr(0, colon)] = line.substr(colon + 2);
  }
  return headers;
}

}  // namespace

// The libprocess User-Agent tells the receiver not to send a response.
std::string HttpRequest::text() const {
  return "POST " + path + " HTTP/1.1\r\nHost: \r\nUser-Agent: libprocess/" + sender + "\r\nLibprocess-From: " + sender +
         "\r\nConnection: Keep-Alive\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
}

std::optional<HttpRequest> HttpRequest::read(FILE* stream) {
  std::string first = readLine(stream);
  if (!first.starts_with("POST ")) return std::nullopt;
  auto headers = readHeaders(stream);
  HttpRequest request{first.substr(5, first.rfind(' ') - 5), headers["libprocess-from"], ""};
  bool complete = headers["transfer-encoding"] == "chunked"
                   ? readChunks(stream, request.body)
                   : readBytes(stream, strtoul(headers["content-length"].c_str(), nullptr, 10), request.body);
  return complete ? std::optional(request) : std::nullopt;
}
