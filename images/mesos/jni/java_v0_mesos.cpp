// The native methods of org.apache.mesos.v1.scheduler.V0Mesos: the v1 API on top of the release's scheduler driver.
// v0 and v1 messages have the same encoding, so this code only has to unwrap calls and wrap events.
// Field numbers are from include/mesos/v1/scheduler/scheduler.proto in Apache Mesos.

#include <utility>

#include "listener.hpp"
#include "scheduler_driver.hpp"
#include "wire.hpp"
#include "worker.hpp"

namespace {

using wire::field;

const Seconds HEARTBEAT_INTERVAL(15);

class V0Mesos : SchedulerCallbacks {
 public:
  V0Mesos(jobject scheduler, jobject self, const SchedulerDriver::Settings& settings)
      : listener(scheduler, self, "v1/scheduler/Mesos"), driver(*this, settings) {}
  ~V0Mesos() override { worker.finish(); }

  void start() {
    driver.start();
    scheduleHeartbeat();
  }

  void send(const wire::Reader& call) {
    enum {
      SUBSCRIBE = 1,
      TEARDOWN,
      ACCEPT,
      DECLINE,
      REVIVE,
      KILL,
      ACKNOWLEDGE = 8,
      RECONCILE,
      MESSAGE,
      REQUEST,
      SUPPRESS
    };
    auto part = [&](int number) { return wire::Reader(call[number]); };
    // The driver takes a TaskStatus. Its state field must be set, although the value is ignored.
    auto status = [](const Bytes& taskId) { return field(1, taskId) + wire::integer(2, 1); };
    SchedulerDriver::List tasks;
    switch (call.integer(2)) {
      case SUBSCRIBE:
        worker.post([this] {
          subscribed = true;
          flush();
        });
        break;
      case TEARDOWN: driver.stop(false); break;
      case ACCEPT: driver.acceptOffers(part(4).all(1), part(4).all(2), part(4)[3]); break;
      case DECLINE:
        for (const Bytes& offerId : part(5).all(1)) driver.declineOffer(offerId, part(5)[2]);
        break;
      case REVIVE: driver.reviveOffers(); break;
      case SUPPRESS: driver.suppressOffers(); break;
      case KILL: driver.killTask(part(6)[1]); break;
      case ACKNOWLEDGE:
        driver.acknowledgeStatusUpdate(status(part(8)[2]) + field(5, part(8)[1]) + field(11, part(8)[3]));
        break;
      case RECONCILE:
        for (const Bytes& task : part(9).all(1)) tasks.push_back(status(wire::Reader(task)[1]));
        driver.reconcileTasks(tasks);
        break;
      case MESSAGE: driver.sendFrameworkMessage(part(10)[2], part(10)[1], part(10)[3]); break;
      case REQUEST: driver.requestResources(part(11).all(1)); break;
      // Ignore all other calls, as Mesos' own V0Mesos does. Frameworks do not expect an exception here.
      default:
        logMessage("V0Mesos ignores a call of type " + std::to_string(call.integer(2)) +
                   ", which the driver cannot send");
    }
  }

 private:
  enum Type { SUBSCRIBED = 1, OFFERS, RESCIND, UPDATE, MESSAGE, FAILURE, ERROR, HEARTBEAT };

  // For these events, the payload's field number is the event type plus 1.
  static Bytes event(Type type, const Bytes& details) { return wire::integer(1, type) + field(type + 1, details); }

  void registered(void*, const void* id, const void* masterInfo) override {
    frameworkId = serialized(id);
    reregistered(nullptr, masterInfo);
  }
  void reregistered(void*, const void* masterInfo) override {
    worker.post([this] { notify("connected"); });
    Bytes interval = wire::real(2, HEARTBEAT_INTERVAL.count());
    enqueue(event(SUBSCRIBED, field(1, frameworkId) + interval + field(3, serialized(masterInfo))));
    enqueue(wire::integer(1, HEARTBEAT));
  }
  void disconnected(void*) override {
    worker.post([this] {
      subscribed = false;
      pending.clear();
      notify("disconnected");
    });
  }
  void resourceOffers(void*, const MessageVector& offers) override {
    Bytes all;
    for (const Bytes& offer : serialized("Offer", offers)) all += field(1, offer);
    enqueue(event(OFFERS, all));
  }
  void offerRescinded(void*, const void* offerId) override { enqueue(event(RESCIND, field(1, serialized(offerId)))); }
  void statusUpdate(void*, const void* status) override { enqueue(event(UPDATE, field(1, serialized(status)))); }
  void frameworkMessage(void*, const void* executorId, const void* agentId, const Bytes& data) override {
    enqueue(event(MESSAGE, field(1, serialized(agentId)) + field(2, serialized(executorId)) + field(3, data)));
  }
  void slaveLost(void*, const void* agentId) override { enqueue(event(FAILURE, field(1, serialized(agentId)))); }
  void executorLost(void*, const void* executorId, const void* agentId, int status) override {
    Bytes ids = field(1, serialized(agentId)) + field(2, serialized(executorId));
    enqueue(event(FAILURE, ids + wire::integer(3, status)));
  }
  void error(void*, const std::string& message) override {
    // A rejected framework has not subscribed yet. Call connected() so that it subscribes and receives the error.
    worker.post([this] {
      if (!subscribed) notify("connected");
    });
    enqueue(event(ERROR, field(1, message)));
  }

  // Queues events until the framework sends SUBSCRIBE, because the driver may register before then.
  void enqueue(const Bytes& event) {
    worker.post([this, event] {
      pending.push_back(event);
      flush();
    });
  }

  void flush() {
    if (!subscribed) return;
    for (const Bytes& event : std::exchange(pending, {}))
      notify("received", {java::Argument::message("v1/scheduler/Protos$Event", event)});
  }

  // Generates heartbeats, because masters send none to a driver and v1 frameworks would assume the master is lost.
  void scheduleHeartbeat() {
    worker.post(
        [this] {
          if (subscribed) enqueue(wire::integer(1, HEARTBEAT));
          scheduleHeartbeat();
        },
        HEARTBEAT_INTERVAL);
  }

  void notify(const char* callback, const std::vector<java::Argument>& arguments = {}) {
    if (!listener.notify(callback, arguments)) driver.abort();
  }

  Bytes frameworkId;        // Used only by the driver's thread.
  bool subscribed = false;  // This and `pending` are used only by the worker.
  std::vector<Bytes> pending;
  java::Listener listener;
  Worker worker;
  SchedulerDriver driver;
};

java::Fields v0Fields(jobject self) { return java::Fields(self, "v1/scheduler/V0Mesos"); }

}  // namespace

NATIVE(void, v1_scheduler_V0Mesos_initialize)(JNIEnv*, jobject self) {
  java::guarded([&] {
    java::Fields fields = v0Fields(self);
    SchedulerDriver::Settings settings{};
    settings.framework = java::serialized(fields.object("framework", java::mesosSignature("v1/Protos$FrameworkInfo")));
    settings.master = java::text(fields.object("master", "Ljava/lang/String;"));
    if (jobject credential = fields.object("credential", java::mesosSignature("v1/Protos$Credential"))) {
      settings.credential = java::serialized(credential);
    }
    auto* mesos =
        new V0Mesos(fields.object("scheduler", java::mesosSignature("v1/scheduler/Scheduler")), self, settings);
    // Store the pointer before starting, because the framework sends a call as soon as it receives connected().
    fields.setNative("__mesos", mesos);
    mesos->start();
  });
}

NATIVE(void, v1_scheduler_V0Mesos_finalize)(JNIEnv*, jobject self) {
  java::guarded([&] { v0Fields(self).deleteNative<V0Mesos>("__mesos"); });
}

NATIVE(void, v1_scheduler_V0Mesos_send)(JNIEnv*, jobject self, jobject call) {
  java::guarded([&] { v0Fields(self).getNative<V0Mesos>("__mesos").send(wire::Reader(java::serialized(call))); });
}
