// The HTTP request that carries a libprocess
// message.
#pragma once

#include <cstdio>
#include <optional>
#include <string>

struct HttpRequest {
  std::string path, sender, body;

  std::string text() const;

  // Returns nullopt if the stream ends
  // mid-request.
  static std::optional<HttpRequest> read(FILE* stream);
};
