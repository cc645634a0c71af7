// Field numbers are from src/messages/messages.proto and include/mesos/mesos.proto in Apache Mesos.

#include "executor_driver.hpp"

#include <signal.h>

#include <utility>

#include "environment.hpp"

using java::Argument;
using wire::field;

Status ExecutorDriver::start() {
  std::lock_guard lock(mutex);
  if (status != Status::notStarted) return status;
  std::string agent = environment("MESOS_SLAVE_PID");
  agentId = wire::id(environment("MESOS_SLAVE_ID"));
  frameworkId = wire::id(environment("MESOS_FRAMEWORK_ID"));
  executorId = wire::id(environment("MESOS_EXECUTOR_ID"));
  checkpointing = environment("MESOS_CHECKPOINT", "0") == "1";
  recoveryTime = environmentDuration("MESOS_RECOVERY_TIMEOUT", "15mins");
  gracePeriod = environmentDuration("MESOS_EXECUTOR_SHUTDOWN_GRACE_PERIOD", "5secs");

  // The agent link holds a reference to the driver, which keeps it alive until the process exits.
  auto self = shared_from_this();
  auto onMessage = [self](const std::string& name, const std::string& sender, const std::string& body) {
    self->worker.post([=] { self->handle(name, sender, wire::Reader(body)); });
  };
  auto onLost = [self] { self->worker.post([=] { self->onAgentLost(); }); };
  link = std::make_shared<AgentLink>(AgentLink::Events{onMessage, onLost});
  link->connect(agent);
  link->send("RegisterExecutorMessage", field(1, frameworkId) + field(2, executorId));
  return status = Status::running;
}

Status ExecutorDriver::stop() {
  std::lock_guard lock(mutex);
  if (status == Status::notStarted) return status;
  bool wasAborted = std::exchange(status, Status::stopped) == Status::aborted;
  ended.notify_all();
  return wasAborted ? Status::aborted : Status::stopped;
}

Status ExecutorDriver::abort() {
  std::lock_guard lock(mutex);
  if (status == Status::running) status = Status::aborted;
  ended.notify_all();
  return status;
}

Status ExecutorDriver::join() {
  std::unique_lock lock(mutex);
  ended.wait(lock, [&] { return status != Status::running; });
  return status;
}

Status ExecutorDriver::sendStatusUpdate(const std::string& taskStatus) {
  std::lock_guard lock(mutex);
  if (status != Status::running) return status;
  const uint64_t TASK_STAGING = 6;
  if (wire::Reader(taskStatus).integer(2) == TASK_STAGING) {
    // Like Mesos' own driver, abort and then call error().
    worker.post([this] {
      abort();
      notify("error", {Argument::text("Attempted to send TASK_STAGING status update")});
    });
    return status;
  }
  std::string uuid = wire::uuid();
  double now = Seconds(std::chrono::system_clock::now().time_since_epoch()).count();
  std::string stamped = taskStatus + field(5, agentId) + wire::real(6, now) + field(11, uuid);
  std::string update = field(1, frameworkId) + field(2, executorId) + field(3, agentId) + field(4, stamped) +
                       wire::real(5, now) + field(6, uuid);
  updates.emplace_back(uuid, update);
  link->send("StatusUpdateMessage", field(1, update) + field(2, link->self()));
  return status;
}

Status ExecutorDriver::sendFrameworkMessage(const std::string& data) {
  std::lock_guard lock(mutex);
  if (status != Status::running) return status;
  link->send("ExecutorToFrameworkMessage",
             field(1, agentId) + field(2, frameworkId) + field(3, executorId) + field(4, data));
  return status;
}

void ExecutorDriver::handle(const std::string& name, const std::string& sender, const wire::Reader& message) {
  auto part = [&](const std::string& type, int number) { return Argument::message("Protos$" + type, message[number]); };
  if (!isActive()) return;
  if (name == "ExecutorRegisteredMessage" || name == "ExecutorReregisteredMessage") {
    connected = true;
    registrations++;
    if (name == "ExecutorReregisteredMessage")
      notify("reregistered", {part("SlaveInfo", 2)});
    else
      notify("registered", {part("ExecutorInfo", 2), part("FrameworkInfo", 4), part("SlaveInfo", 6)});
  } else if (name == "ReconnectExecutorMessage") {
    reregister(sender);
  } else if (name == "ShutdownExecutorMessage") {
    shutDown();
  } else if (name == "KillTaskMessage") {
    notify("killTask", {part("TaskID", 2)});
  } else if (!connected) {
    logMessage("ignoring " + name + ": the executor is not registered with its agent");
  } else if (name == "RunTaskMessage") {
    {
      std::lock_guard lock(mutex);
      tasks.emplace_back(wire::Reader(message[4])[2], message[4]);
    }
    notify("launchTask", {part("TaskInfo", 4)});
  } else if (name == "FrameworkToExecutorMessage") {
    notify("frameworkMessage", {Argument::bytes(message[4])});
  } else if (name == "StatusUpdateAcknowledgementMessage") {
    std::lock_guard lock(mutex);
    std::erase_if(tasks, [&](const auto& task) { return task.first == message[3]; });
    std::erase_if(updates, [&](const auto& update) { return update.first == message[4]; });
  }
}

// Sends a restarted agent everything that it has not acknowledged.
void ExecutorDriver::reregister(const std::string& agent) {
  std::lock_guard lock(mutex);
  std::string message = field(1, executorId) + field(2, frameworkId);
  for (const auto& task : tasks) message += field(3, task.second);
  for (const auto& update : updates) message += field(4, update.second);
  link->connect(agent);
  link->send("ReregisterExecutorMessage", message);
}

// Mesos' own driver never calls Executor.disconnected(), so neither do we.
void ExecutorDriver::onAgentLost() {
  if (!isActive()) return;
  bool shouldWait = checkpointing && std::exchange(connected, false);
  logMessage(shouldWait ? "the agent is gone; waiting for it to come back" : "the agent is gone");
  if (!shouldWait) return shutDown();
  worker.post(
      [this, before = registrations] {
        if (registrations == before && isActive()) shutDown();
      },
      recoveryTime);
}

// Kills the executor and its children after the grace period, as Mesos' own driver does. The agent starts each
// executor in a separate process group.
void ExecutorDriver::shutDown() {
  shuttingDown = true;
  inBackground([time = gracePeriod] {
    std::this_thread::sleep_for(time);
    killpg(0, SIGKILL);
  });
  notify("shutdown");
}

void ExecutorDriver::notify(const char* callback, const std::vector<Argument>& arguments) {
  if (!listener.notify(callback, arguments)) abort();
}

bool ExecutorDriver::isActive() {
  std::lock_guard lock(mutex);
  return status == Status::running && !shuttingDown;
}
