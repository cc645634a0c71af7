// Waits until a ZooKeeper server is ready to serve requests.
//
// Waiting makes startup faster, because a cluster's containers all start at once. Mesos' ZooKeeper
// client tries each server once, then waits for a third of its session timeout (3.3 seconds),
// although the servers are up after one second.

#pragma once

#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <chrono>
#include <cstring>
#include <sstream>
#include <string>
#include <thread>

namespace zookeeper {

using std::string;

static const int RESPONSE_TIMEOUT_MS = 300;
static const auto RETRY_INTERVAL = std::chrono::milliseconds(100);
// After this long, start anyway and let Mesos report the problem.
static const auto MAX_WAIT = std::chrono::seconds(10);

static bool ready(int socket, short events) {
  pollfd entry = {socket, events, 0};
  return poll(&entry, 1, RESPONSE_TIMEOUT_MS) == 1;
}

// A server without a quorum accepts connections and then closes them, so query its status.
static bool isServing(int socket) {
  int error = 0;
  socklen_t size = sizeof error;
  if (!ready(socket, POLLOUT) || getsockopt(socket, SOL_SOCKET, SO_ERROR, &error, &size) != 0 || error != 0)
    return false;
  static const char* const COMMAND = "srvr";
  if (send(socket, COMMAND, strlen(COMMAND), MSG_NOSIGNAL) < 0 || !ready(socket, POLLIN)) return false;
  char response[64];
  ssize_t length = recv(socket, response, sizeof response, 0);
  return length > 0 && string(response, length).find("not currently serving") == string::npos;
}

// `server` has the form HOST:PORT.
static bool isServing(const string& server) {
  size_t colon = server.rfind(':');
  if (colon == string::npos) return false;
  string host = server.substr(0, colon);
  if (host.size() > 2 && host.front() == '[') host = host.substr(1, host.size() - 2);
  addrinfo hints = {}, *found = nullptr;
  hints.ai_socktype = SOCK_STREAM;
  if (getaddrinfo(host.c_str(), server.c_str() + colon + 1, &hints, &found) != 0) return false;
  int socket = ::socket(found->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  connect(socket, found->ai_addr, found->ai_addrlen);
  bool serving = isServing(socket);
  close(socket);
  freeaddrinfo(found);
  return serving;
}

// url: zk://[USER:PASSWORD@]HOST:PORT[,HOST:PORT...]/PATH; any other value is ignored.
static void await(const string& url) {
  const string scheme = "zk://";
  if (url.compare(0, scheme.size(), scheme) != 0) return;
  string servers = url.substr(scheme.size(), url.find('/', scheme.size()) - scheme.size());
  servers = servers.substr(servers.rfind('@') + 1);
  const auto deadline = std::chrono::steady_clock::now() + MAX_WAIT;
  while (std::chrono::steady_clock::now() < deadline) {
    std::istringstream list(servers);
    for (string server; std::getline(list, server, ',');)
      if (isServing(server)) return;
    std::this_thread::sleep_for(RETRY_INTERVAL);
  }
}

}  // namespace zookeeper
