// Wraps the release's MesosSchedulerDriver. Messages are passed in serialised form.
#pragma once

#include <optional>

#include "messages.hpp"
#include "status.hpp"

// Mirrors the vtable of mesos::Scheduler, so do not reorder the methods. Each method's first argument is the
// driver. The other void pointers are messages; read them with serialized().
struct SchedulerCallbacks {
  virtual ~SchedulerCallbacks() = default;
  virtual void registered(void*, const void* frameworkId, const void* masterInfo) = 0;
  virtual void reregistered(void*, const void* masterInfo) = 0;
  virtual void disconnected(void*) = 0;
  virtual void resourceOffers(void*, const MessageVector& offers) = 0;
  virtual void offerRescinded(void*, const void* offerId) = 0;
  virtual void statusUpdate(void*, const void* status) = 0;
  virtual void frameworkMessage(void*, const void* executorId, const void* agentId, const Bytes& data) = 0;
  virtual void slaveLost(void*, const void* agentId) = 0;
  virtual void executorLost(void*, const void* executorId, const void* agentId, int status) = 0;
  virtual void error(void*, const std::string& message) = 0;
};

class SchedulerDriver {
 public:
  using Roles = std::vector<std::string>;
  using List = std::vector<Bytes>;

  struct Settings {
    Bytes framework;
    std::string master;
    bool implicitAcknowledgements = false;
    std::optional<Bytes> credential;
    Roles suppressedRoles;
  };

  SchedulerDriver(SchedulerCallbacks& callbacks, const Settings& settings);
  SchedulerDriver(const SchedulerDriver&) = delete;
  ~SchedulerDriver();

  Status start();
  Status stop(bool failover);
  Status abort();
  Status join();
  Status requestResources(const List& requests);
  Status launchTasks(const List& offerIds, const List& tasks, const Bytes& filters);
  Status killTask(const Bytes& taskId);
  Status acceptOffers(const List& offerIds, const List& operations, const Bytes& filters);
  Status declineOffer(const Bytes& offerId, const Bytes& filters);
  Status reviveOffers();
  Status reviveOffers(const Roles& roles);
  Status suppressOffers();
  Status suppressOffers(const Roles& roles);
  Status acknowledgeStatusUpdate(const Bytes& status);
  Status sendFrameworkMessage(const Bytes& executorId, const Bytes& agentId, const Bytes& data);
  Status reconcileTasks(const List& statuses);
  Status updateFramework(const Bytes& framework, const Roles& suppressedRoles, const std::optional<Bytes>& constraints);

 private:
  template <class... Arguments>
  Status call(void* function, Arguments... arguments);

  // Storage for the driver object. It is far larger than any release needs.
  alignas(16) char object[8192] = {};
};
