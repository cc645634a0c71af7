// Implements the executor driver, which the published library lacks. It exchanges the same messages with the agent as
// Mesos' driver does, and follows the contracts of the jar's Executor and ExecutorDriver interfaces.
#pragma once

#include <list>

#include "agent_link.hpp"
#include "listener.hpp"
#include "status.hpp"
#include "wire.hpp"
#include "worker.hpp"

class ExecutorDriver : public std::enable_shared_from_this<ExecutorDriver> {
 public:
  ExecutorDriver(jobject executor, jobject self) : listener(executor, self, "ExecutorDriver") {}

  Status start();
  Status stop();
  Status abort();
  Status join();
  Status sendStatusUpdate(const std::string& taskStatus);
  Status sendFrameworkMessage(const std::string& data);

 private:
  // These methods run on the worker thread, one at a time.
  void handle(const std::string& name, const std::string& sender, const wire::Reader& message);
  void reregister(const std::string& agent);
  void onAgentLost();
  void shutDown();
  void notify(const char* callback, const std::vector<java::Argument>& arguments = {});
  bool isActive();

  java::Listener listener;
  std::shared_ptr<AgentLink> link;
  std::string agentId, frameworkId, executorId;  // serialized messages
  bool checkpointing = false;
  Seconds recoveryTime{}, gracePeriod{};

  // Only the worker thread uses these fields.
  bool connected = false, shuttingDown = false;
  int registrations = 0;

  std::mutex mutex;
  std::condition_variable ended;
  Status status = Status::notStarted;
  // The tasks (by id) and updates (by UUID) that the agent has not yet acknowledged, oldest first.
  std::list<std::pair<std::string, std::string>> tasks, updates;

  Worker worker;
};
