// TLS between an executor and its agent, set up by the LIBPROCESS_SSL_* variables as in Mesos (docs/ssl.md).
#pragma once

#include <sys/types.h>

#include <memory>
#include <string>

// One TLS connection. It does not own its socket, and only one thread may use it at a time.
class Tls {
 public:
  static bool isEnabled();
  // These return null if the handshake fails. They throw a JavaError if the settings are unusable.
  static std::shared_ptr<Tls> connect(int socket, const std::string& ip);
  static std::shared_ptr<Tls> accept(int socket);

  explicit Tls(int socket);
  Tls(const Tls&) = delete;
  Tls& operator=(const Tls&) = delete;
  ~Tls();

  // Both return a negative number if the connection has ended.
  ssize_t read(char* buffer, size_t size);
  ssize_t write(const char* buffer, size_t size);

 private:
  void* session;
};
