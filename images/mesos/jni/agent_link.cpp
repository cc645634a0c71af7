#include "agent_link.hpp"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <unistd.h>

#include <cstring>
#include <string_view>

#include "environment.hpp"
#include "http_request.hpp"
#include "java_error.hpp"

namespace {

// Avoid std::string here, because exit() would destroy it while our threads are still using it.
constexpr std::string_view PACKAGE = "mesos.internal.";

sockaddr_in socketAddress(const std::string& ip, const std::string& port) {
  sockaddr_in result{};
  result.sin_family = AF_INET;
  result.sin_port = htons(atoi(port.c_str()));
  if (inet_pton(AF_INET, ip.c_str(), &result.sin_addr) != 1) throw JavaError("'" + ip + "' is not an IPv4 address");
  return result;
}

std::string ipOf(const sockaddr_in& address) {
  char text[INET_ADDRSTRLEN] = "";
  inet_ntop(AF_INET, &address.sin_addr, text, sizeof text);
  return text;
}

sockaddr_in localAddress(int socket) {
  sockaddr_in result{};
  socklen_t size = sizeof result;
  getsockname(socket, reinterpret_cast<sockaddr*>(&result), &size);
  return result;
}

// Child processes must not inherit the socket, or the agent would not notice when the executor exits.
int newSocket() { return socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0); }

// Closing the stream leaves the socket open.
FILE* decryptedStream(Tls& tls) {
  cookie_io_functions_t functions{};
  functions.read = [](void* from, char* buffer, size_t size) { return static_cast<Tls*>(from)->read(buffer, size); };
  return fopencookie(&tls, "r", functions);
}

}  // namespace

void AgentLink::connect(const std::string& agent) {
  size_t at = agent.find('@'), colon = agent.rfind(':');
  if (at == std::string::npos || colon == std::string::npos)
    throw JavaError("'" + agent + "' is not an agent's address");
  sockaddr_in target = socketAddress(agent.substr(at + 1, colon - at - 1), agent.substr(colon + 1));

  std::lock_guard lock(mutex);
  if (connection >= 0) shutdown(connection, SHUT_RDWR);
  encryption = nullptr;
  agentName = agent.substr(0, at);
  connection = newSocket();
  int enable = 1;
  setsockopt(connection, IPPROTO_TCP, TCP_NODELAY, &enable, sizeof enable);
  // Set a timeout for connect() and send(), because they block the framework's threads.
  timeval timeout{.tv_sec = 60, .tv_usec = 0};
  setsockopt(connection, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
  // If this fails, watch() reports the agent as lost.
  bool connected = ::connect(connection, reinterpret_cast<sockaddr*>(&target), sizeof target) == 0;
  if (connected && Tls::isEnabled()) {
    encryption = Tls::connect(connection, ipOf(target));
    connected = encryption != nullptr;
  }
  if (!connected) shutdown(connection, SHUT_RDWR);
  inBackground([link = shared_from_this(), socket = connection] { link->watch(socket); });
  if (connected && address.empty()) listen(ipOf(localAddress(connection)));
}

// If LIBPROCESS_IP is not set, listens on the local address of our connection to the agent.
void AgentLink::listen(std::string ip) {
  if (environment("LIBPROCESS_IP", "0.0.0.0") != "0.0.0.0") ip = environment("LIBPROCESS_IP");
  sockaddr_in local = socketAddress(ip, environment("LIBPROCESS_PORT", "0"));
  int server = newSocket();
  if (bind(server, reinterpret_cast<sockaddr*>(&local), sizeof local) || ::listen(server, 16)) {
    std::string reason = strerror(errno);
    close(server);
    throw JavaError("The executor cannot listen at " + ip + ": " + reason);
  }
  address = "executor(1)@" + environment("LIBPROCESS_ADVERTISE_IP", ip) + ":" +
            environment("LIBPROCESS_ADVERTISE_PORT", std::to_string(ntohs(localAddress(server).sin_port)));
  inBackground([link = shared_from_this(), server] {
    for (;;) {
      int client = accept4(server, nullptr, nullptr, SOCK_CLOEXEC);
      // Keep listening after an error such as running out of file descriptors, so that the agent can
      // connect afterwards.
      if (client < 0)
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
      else
        logErrors([&] { inBackground([link, client] { link->receive(client); }); });
    }
  });
}

void AgentLink::receive(int socket) {
  using Stream = std::unique_ptr<FILE, int (*)(FILE*)>;
  Stream plain(fdopen(socket, "r"), fclose);
  if (!plain) {
    close(socket);
    return;
  }
  std::shared_ptr<Tls> tls = Tls::isEnabled() ? Tls::accept(socket) : nullptr;
  Stream decrypted(tls ? decryptedStream(*tls) : nullptr, fclose);
  FILE* stream = Tls::isEnabled() ? decrypted.get() : plain.get();
  if (!stream) return;
  while (std::optional<HttpRequest> request = HttpRequest::read(stream)) {
    size_t name = request->path.find(PACKAGE);
    if (name != std::string::npos)
      events.message(request->path.substr(name + PACKAGE.size()), request->sender, request->body);
  }
}

// A closed connection is the only sign that the agent is gone. This bypasses TLS, which only the sender may use.
void AgentLink::watch(int socket) {
  char ignored[256];
  while (TEMP_FAILURE_RETRY(read(socket, ignored, sizeof ignored)) > 0) continue;
  std::lock_guard lock(mutex);
  close(socket);
  if (connection != socket) return;
  connection = -1;
  encryption = nullptr;
  events.lost();
}

void AgentLink::send(const std::string& name, const std::string& body) {
  std::lock_guard lock(mutex);
  std::string path = "/" + agentName + "/" + std::string(PACKAGE) + name;
  std::string request = HttpRequest{path, address, body}.text();
  for (size_t done = 0; done < request.size();) {
    const char* rest = request.data() + done;
    size_t size = request.size() - done;
    ssize_t sent =
        encryption ? encryption->write(rest, size) : TEMP_FAILURE_RETRY(::send(connection, rest, size, MSG_NOSIGNAL));
    if (sent < 0) {
      // Disconnect, because a partly sent request would corrupt the next one. Status updates are resent
      // when the agent reconnects.
      shutdown(connection, SHUT_RDWR);
      return;
    }
    done += sent;
  }
}

std::string AgentLink::self() {
  std::lock_guard lock(mutex);
  return address;
}
