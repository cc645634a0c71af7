// The native methods of org.apache.mesos.MesosSchedulerDriver.

#include "listener.hpp"
#include "scheduler_driver.hpp"

namespace {

using java::Argument;

const char CLASS[] = "MesosSchedulerDriver";

Argument proto(const std::string& type, const void* message) {
  return Argument::message("Protos$" + type, serialized(message));
}

class JavaScheduler : SchedulerCallbacks {
 public:
  JavaScheduler(jobject scheduler, jobject self, const SchedulerDriver::Settings& settings)
      : listener(scheduler, self, "SchedulerDriver"), driver(*this, settings) {}

  // Declare the listener first, because the driver's constructor may report an error through it.
  java::Listener listener;
  SchedulerDriver driver;

 private:
  // As in Mesos, an exception in a callback aborts the driver.
  void notify(const char* callback, const std::vector<Argument>& arguments = {}) {
    if (!listener.notify(callback, arguments)) driver.abort();
  }

  void registered(void*, const void* frameworkId, const void* masterInfo) override {
    notify("registered", {proto("FrameworkID", frameworkId), proto("MasterInfo", masterInfo)});
  }
  void reregistered(void*, const void* masterInfo) override {
    notify("reregistered", {proto("MasterInfo", masterInfo)});
  }
  void disconnected(void*) override { notify("disconnected"); }
  void resourceOffers(void*, const MessageVector& offers) override {
    notify("resourceOffers", {Argument::messages("Protos$Offer", serialized("Offer", offers))});
  }
  void offerRescinded(void*, const void* offerId) override { notify("offerRescinded", {proto("OfferID", offerId)}); }
  void statusUpdate(void*, const void* status) override { notify("statusUpdate", {proto("TaskStatus", status)}); }
  void frameworkMessage(void*, const void* executorId, const void* agentId, const Bytes& data) override {
    notify("frameworkMessage", {proto("ExecutorID", executorId), proto("SlaveID", agentId), Argument::bytes(data)});
  }
  void slaveLost(void*, const void* agentId) override { notify("slaveLost", {proto("SlaveID", agentId)}); }
  void executorLost(void*, const void* executorId, const void* agentId, int status) override {
    notify("executorLost", {proto("ExecutorID", executorId), proto("SlaveID", agentId), Argument::number(status)});
  }
  void error(void*, const std::string& message) override { notify("error", {Argument::text(message)}); }
};

Bytes toBytes(jobject message) { return java::serialized(message); }
SchedulerDriver::List toList(jobject messages) { return java::convertEach(messages, java::serialized); }
SchedulerDriver::Roles toStrings(jobject roles) { return java::convertEach(roles, java::text); }

SchedulerDriver::Settings settingsOf(const java::Fields& fields) {
  SchedulerDriver::Settings settings;
  settings.framework = toBytes(fields.object("framework", java::mesosSignature("Protos$FrameworkInfo")));
  settings.master = java::text(fields.object("master", "Ljava/lang/String;"));
  settings.implicitAcknowledgements = fields.flag("implicitAcknowledgements", true);
  if (jobject credential = fields.object("credential", java::mesosSignature("Protos$Credential"))) {
    settings.credential = toBytes(credential);
  }
  if (jobject roles = fields.object("suppressedRoles", "Ljava/util/Collection;"))
    settings.suppressedRoles = toStrings(roles);
  return settings;
}

template <class Action>
jobject withScheduler(jobject self, Action action) {
  return java::guarded(
      [&] { return java::newStatus(action(java::Fields(self, CLASS).getNative<JavaScheduler>("__driver").driver)); });
}

}  // namespace

NATIVE(void, MesosSchedulerDriver_initialize)(JNIEnv*, jobject self) {
  java::guarded([&] {
    java::Fields fields(self, CLASS);
    jobject scheduler = fields.object("scheduler", java::mesosSignature("Scheduler"));
    fields.setNative("__driver", new JavaScheduler(scheduler, self, settingsOf(fields)));
  });
}

NATIVE(void, MesosSchedulerDriver_finalize)(JNIEnv*, jobject self) {
  java::guarded([&] { java::Fields(self, CLASS).deleteNative<JavaScheduler>("__driver"); });
}

// Defines a native method `name` that forwards to `call` on the driver. For overloaded methods, JNI requires
// the name to end with the encoded argument types.
#define METHOD(name, call, ...)                                                        \
  NATIVE(jobject, MesosSchedulerDriver_##name)(JNIEnv*, jobject self, ##__VA_ARGS__) { \
    return withScheduler(self, [&](SchedulerDriver& driver) { return driver.call; });  \
  }

METHOD(start, start())
METHOD(stop, stop(failover), jboolean failover)
METHOD(abort, abort())
METHOD(join, join())
METHOD(requestResources, requestResources(toList(requests)), jobject requests)
METHOD(
    launchTasks__Lorg_apache_mesos_Protos_00024OfferID_2Ljava_util_Collection_2Lorg_apache_mesos_Protos_00024Filters_2,
    launchTasks({toBytes(offerId)}, toList(tasks), toBytes(filters)), jobject offerId, jobject tasks, jobject filters)
METHOD(launchTasks__Ljava_util_Collection_2Ljava_util_Collection_2Lorg_apache_mesos_Protos_00024Filters_2,
       launchTasks(toList(offerIds), toList(tasks), toBytes(filters)), jobject offerIds, jobject tasks, jobject filters)
METHOD(killTask, killTask(toBytes(taskId)), jobject taskId)
METHOD(acceptOffers, acceptOffers(toList(offerIds), toList(operations), toBytes(filters)), jobject offerIds,
       jobject operations, jobject filters)
METHOD(declineOffer, declineOffer(toBytes(offerId), toBytes(filters)), jobject offerId, jobject filters)
METHOD(reviveOffers__, reviveOffers())
METHOD(reviveOffers__Ljava_util_Collection_2, reviveOffers(toStrings(roles)), jobject roles)
METHOD(suppressOffers__, suppressOffers())
METHOD(suppressOffers__Ljava_util_Collection_2, suppressOffers(toStrings(roles)), jobject roles)
METHOD(acknowledgeStatusUpdate, acknowledgeStatusUpdate(toBytes(status)), jobject status)
METHOD(sendFrameworkMessage, sendFrameworkMessage(toBytes(executorId), toBytes(agentId), java::bytes(data)),
       jobject executorId, jobject agentId, jobject data)
METHOD(reconcileTasks, reconcileTasks(toList(statuses)), jobject statuses)
METHOD(updateFramework, updateFramework(toBytes(framework), toStrings(roles), std::nullopt), jobject framework,
       jobject roles)
METHOD(updateFrameworkWithConstraints, updateFramework(toBytes(framework), toStrings(roles), toBytes(constraints)),
       jobject framework, jobject roles, jobject constraints)
