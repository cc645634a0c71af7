#include "scheduler_driver.hpp"

#include "library.hpp"
#include "java_error.hpp"

namespace {

const char DRIVER[] = "_ZN5mesos20MesosSchedulerDriver";

// Finds a driver method. `arguments` is a prefix of the mangled argument list, and
// selects an overload.
void* method(const std::string& name, const std::string& arguments = "") {
  return library::find(DRIVER + std::to_string(name.size()) + name + "E" + arguments);
}

void* findSince(const char* release, const char* what, const std::string& start, const std::string& end = "") {
  if (void* function = library::lookup(DRIVER + start, end)) return function;
  throw Unsupported("The scheduler driver of Mesos " + library::version() + " has no " + what +
                    ", which was added in " + release);
}

}  // namespace

template <class... Arguments>
Status SchedulerDriver::call(void* function, Arguments... arguments) {
  return library::call<Status>(function, object, arguments...);
}

SchedulerDriver::SchedulerDriver(SchedulerCallbacks& callbacks, const Settings& settings) {
  Message framework("FrameworkInfo", settings.framework);
  // Constructor overloads that take no credential ignore the last argument.
  Messages credential("Credential", settings.credential ? List{*settings.credential} : List{});
  const std::string start = "C1EPNS_9SchedulerERKNS_13FrameworkInfoE";
  const std::string end = settings.credential ? "bRKNS_10CredentialE" : "b";
  if (settings.suppressedRoles.empty()) {
    library::call(library::find(DRIVER + start + "RKNSt7__cxx11", end), object, &callbacks, framework.first(),
                  &settings.master, settings.implicitAcknowledgements, credential.first());
  } else {
    library::call(findSince("1.9.0", "constructor with suppressed roles", start + "RKSt6vector", end), object,
                  &callbacks, framework.first(), &settings.suppressedRoles, &settings.master,
                  settings.implicitAcknowledgements, credential.first());
  }
}

SchedulerDriver::~SchedulerDriver() { library::call(library::find(DRIVER + std::string("D1Ev")), object); }

Status SchedulerDriver::start() { return call(method("start")); }
Status SchedulerDriver::stop(bool failover) { return call(method("stop"), failover); }
Status SchedulerDriver::abort() { return call(method("abort")); }
Status SchedulerDriver::join() { return call(method("join")); }
Status SchedulerDriver::reviveOffers() { return call(method("reviveOffers", "v")); }
Status SchedulerDriver::suppressOffers() { return call(method("suppressOffers", "v")); }

Status SchedulerDriver::reviveOffers(const Roles& roles) {
  return call(findSince("1.9.0", "reviveOffers(roles)", "12reviveOffersERKSt6vector"), &roles);
}

Status SchedulerDriver::suppressOffers(const Roles& roles) {
  return call(findSince("1.9.0", "suppressOffers(roles)", "14suppressOffersERKSt6vector"), &roles);
}

Status SchedulerDriver::requestResources(const List& requests) {
  return call(method("requestResources"), Messages("Request", requests).all());
}

Status SchedulerDriver::launchTasks(const List& offerIds, const List& tasks, const Bytes& filters) {
  return call(method("launchTasks", "RKSt6vector"), Messages("OfferID", offerIds).all(),
              Messages("TaskInfo", tasks).all(), Message("Filters", filters).first());
}

Status SchedulerDriver::killTask(const Bytes& taskId) {
  return call(method("killTask"), Message("TaskID", taskId).first());
}

Status SchedulerDriver::acceptOffers(const List& offerIds, const List& operations, const Bytes& filters) {
  return call(method("acceptOffers"), Messages("OfferID", offerIds).all(),
              Messages("Offer_Operation", operations).all(), Message("Filters", filters).first());
}

Status SchedulerDriver::declineOffer(const Bytes& offerId, const Bytes& filters) {
  return call(method("declineOffer"), Message("OfferID", offerId).first(), Message("Filters", filters).first());
}

Status SchedulerDriver::acknowledgeStatusUpdate(const Bytes& status) {
  return call(method("acknowledgeStatusUpdate"), Message("TaskStatus", status).first());
}

Status SchedulerDriver::sendFrameworkMessage(const Bytes& executorId, const Bytes& agentId, const Bytes& data) {
  return call(method("sendFrameworkMessage"), Message("ExecutorID", executorId).first(),
              Message("SlaveID", agentId).first(), &data);
}

Status SchedulerDriver::reconcileTasks(const List& statuses) {
  return call(method("reconcileTasks"), Messages("TaskStatus", statuses).all());
}

Status SchedulerDriver::updateFramework(const Bytes& framework, const Roles& suppressedRoles,
                                        const std::optional<Bytes>& constraints) {
  const std::string name = "15updateFrameworkE", last = "OfferConstraintsE";
  Message info("FrameworkInfo", framework);
  // 1.11.0 only has the overload that takes constraints. Passing empty constraints
  // has no effect.
  if (!constraints && !library::lookup(DRIVER + name, last)) {
    return call(findSince("1.9.0", "updateFramework", name), info.first(), &suppressedRoles);
  }
  void* update = findSince("1.11.0", "updateFramework with offer constraints", name, last);
  return call(update, info.first(), &suppressedRoles,
              Message("scheduler::OfferConstraints", constraints.value_or("")).first());
}
