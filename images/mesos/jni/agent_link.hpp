// The connection between an executor and its agent. Each message is an HTTP request that gets no response, so both
// sides must listen for connections.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string>

#include "tls.hpp"

class AgentLink : public std::enable_shared_from_this<AgentLink> {
 public:
  // Both callbacks run on the link's threads, which last until the process exits.
  struct Events {
    std::function<void(const std::string& name, const std::string& sender, const std::string& body)> message;
    std::function<void()> lost;
  };

  explicit AgentLink(Events events) : events(std::move(events)) {}

  // Replaces any earlier connection. `agent` looks like "slave(1)@10.0.0.2:5051".
  void connect(const std::string& agent);
  void send(const std::string& name, const std::string& body);

  // Returns the executor's libprocess address (name@ip:port). Available after the first connect().
  std::string self();

 private:
  void listen(std::string ip);
  void receive(int socket);
  void watch(int socket);

  Events events;
  std::mutex mutex;
  int connection = -1;
  std::shared_ptr<Tls> encryption;
  std::string agentName, address;
};
