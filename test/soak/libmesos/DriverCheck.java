import java.lang.reflect.Proxy;
import java.util.*;
import org.apache.mesos.*;
import org.apache.mesos.Protos.*;

/** Tests the scheduler and executor drivers on a cluster with two agents. Usage: DriverCheck ZK_URL RELEASE */
@SuppressWarnings("deprecation") // The old forms of a call must work too.
public class DriverCheck {
  static final Filters AT_ONCE = Filters.newBuilder().setRefuseSeconds(0).build();
  static final FrameworkInfo FRAMEWORK = FrameworkInfo.newBuilder()
                                             .setUser("root")
                                             .setName("check")
                                             .setPrincipal("ann")
                                             .setCheckpoint(true)
                                             .setFailoverTimeout(120)
                                             .build();
  static final ExecutorID EXECUTOR = ExecutorID.newBuilder().setValue("echo").build();

  static final Callbacks callbacks = new Callbacks();
  static MesosSchedulerDriver driver;
  static FrameworkID id;
  static SlaveID agent;

  public static void main(String[] arguments) throws Exception {
    String master = arguments[0];
    driver = new MesosSchedulerDriver(callbacks.as(Scheduler.class), FRAMEWORK, master, false, password("secret"));
    MesosNativeLibrary.Version version = MesosNativeLibrary.version();
    Callbacks.expect(arguments[1].equals(version.major + "." + version.minor + "." + version.patch), "version");
    driver.start();
    id = callbacks.take("registered").get(1);

    launch();
    exchangeMessages();
    badArguments();
    restart();
    newerCalls(version.minor);
    shutDown();
    checkAborts(master);
  }

  static void launch() throws Exception {
    List<Offer> offers;
    // Wait until two offers arrive in one callback. Reading a list of several offers checks that the JNI
    // binding uses the right object sizes for this release.
    while ((offers = callbacks.take("resourceOffers").get(1)).size() < 2)
      driver.declineOffer(offers.get(0).getId(), AT_ONCE);
    agent = offers.get(0).getSlaveId();
    driver.launchTasks(offers.get(0).getId(), List.of(echoTask("a"), echoTask("b")), AT_ONCE);
    driver.acceptOffers(
        List.of(offers.get(1).getId()), List.of(command("c", offers.get(1)), command("d", offers.get(1))), AT_ONCE);
    for (String task : List.of("a", "b")) await(task, TaskState.TASK_RUNNING);
    for (String task : List.of("c", "d")) await(task, TaskState.TASK_FINISHED);
    Callbacks.expect(true, "password, offers, tasks of an executor and commands");
  }

  static void exchangeMessages() throws Exception {
    Callbacks.expect(new String(callbacks.take("frameworkMessage").<byte[]>get(3)).equals("registered for check"),
        "executor registered");
    byte[] noise = new byte[300_000];
    new Random(1).nextBytes(noise);
    driver.sendFrameworkMessage(EXECUTOR, agent, noise);
    Callbacks.expect(
        Arrays.equals(noise, callbacks.take("frameworkMessage").get(3)), "300 KB to the executor and back");
    // 5000 rounds are enough to expose a race in the library's event loop.
    for (int round = 0; round < 5000; round++) {
      driver.sendFrameworkMessage(EXECUTOR, agent, new byte[1]);
      callbacks.take("frameworkMessage");
    }
    Callbacks.expect(true, "5000 messages to the executor and back");
    driver.requestResources(List.of(Request.newBuilder().setSlaveId(agent).build(), Request.getDefaultInstance()));
    driver.reconcileTasks(List.of(status("a"), status("b")));
    for (String task : List.of("a", "b")) await(task, TaskState.TASK_RUNNING);
    Callbacks.expect(driver.suppressOffers() == Status.DRIVER_RUNNING && driver.reviveOffers() == Status.DRIVER_RUNNING,
        "reconcile, suppress, revive");
  }

  static void badArguments() {
    rejects(NullPointerException.class, "null", () -> driver.killTask(null));
    rejects(NullPointerException.class, "null in a list", () -> driver.reconcileTasks(Arrays.asList(status("a"), null)));
    rejects(IllegalArgumentException.class, "an incomplete message", () -> driver.killTask(TaskID.newBuilder().buildPartial()));
  }

  static void restart() throws Exception {
    Cluster.restartAgents();
    driver.killTask(taskId("a"));
    await("a", TaskState.TASK_KILLED);
    Callbacks.expect(true, "the executor outlives its agent");
    Cluster.restartMaster();
    callbacks.take("disconnected");
    // A restarted master answers with "registered" (MESOS-786).
    Callbacks.expect(callbacks.take("registered").get(1).equals(id), "the scheduler finds the new master");
  }

  static void newerCalls(long minor) throws Exception {
    FrameworkInfo renamed =
        FRAMEWORK.toBuilder().setId(id).setName("renamed").build();
    since(9, minor, "suppressOffers(roles)", () -> driver.suppressOffers(List.of("*")));
    since(9, minor, "reviveOffers(roles)", () -> driver.reviveOffers(List.of("*")));
    since(9, minor, "updateFramework", () -> driver.updateFramework(renamed, List.of()));
    since(11, minor, "offer constraints",
        () -> driver.updateFramework(
                renamed, List.of(), org.apache.mesos.scheduler.Protos.OfferConstraints.getDefaultInstance()));
    if (minor >= 9) Cluster.awaitText("/frameworks", "\"renamed\"", 1);
  }

  static void shutDown() throws Exception {
    // Make the executor send TASK_STAGING, which is illegal. Its driver aborts, and it exits with code 7.
    driver.sendFrameworkMessage(EXECUTOR, agent, "staging".getBytes());
    int ended = callbacks.take("executorLost", lost -> lost.get(1).equals(EXECUTOR)).get(3);
    Callbacks.expect(ended == 7 << 8 || ended == -1, "the executor's exit is reported");
    driver.stop();
    Callbacks.expect(driver.join() == Status.DRIVER_STOPPED, "stop");
  }

  static void checkAborts(String master) throws Exception {
    driver = new MesosSchedulerDriver(callbacks.as(Scheduler.class), FRAMEWORK, master, password("wrong"));
    Callbacks.expect(driver.run() == Status.DRIVER_ABORTED, "wrong password: " + callbacks.take("error").get(1));
    Scheduler throwing =
        (Scheduler) Proxy.newProxyInstance(Scheduler.class.getClassLoader(), new Class<?>[] {Scheduler.class},
            (self, method, arguments) -> { throw new IllegalStateException("thrown on purpose"); });
    driver = new MesosSchedulerDriver(
        throwing, FRAMEWORK.toBuilder().clearFailoverTimeout().build(), master, password("secret"));
    Callbacks.expect(driver.run() == Status.DRIVER_ABORTED, "an exception in a callback aborts the driver");
    driver.stop();
    driver = null;
    System.gc();
    System.runFinalization();
  }

  static void since(int first, long minor, String what, Runnable call) {
    try {
      call.run();
      Callbacks.expect(minor >= first, what);
    } catch (UnsupportedOperationException missing) {
      Callbacks.expect(minor < first && missing.getMessage().endsWith("added in 1." + first + ".0"), missing.getMessage());
    }
  }

  static void rejects(Class<?> type, String what, Runnable call) {
    try {
      call.run();
    } catch (RuntimeException error) {
      Callbacks.expect(type.isInstance(error), what + ": " + error);
      return;
    }
    throw new AssertionError(what + " was accepted");
  }

  /** Waits until the task reaches this state, and acknowledges each update on the way. */
  static void await(String task, TaskState state) throws Exception {
    for (TaskStatus status = null; status == null || status.getState() != state;
        driver.acknowledgeStatusUpdate(status)) {
      status =
          callbacks.take("statusUpdate", update -> update.<TaskStatus>get(1).getTaskId().equals(taskId(task))).get(1);
      System.err.println(task + ": " + status.getState() + " " + status.getMessage());
    }
  }

  static Credential password(String secret) {
    return Credential.newBuilder().setPrincipal("ann").setSecret(secret).build();
  }

  static TaskID taskId(String name) {
    return TaskID.newBuilder().setValue(name).build();
  }

  static TaskStatus status(String task) {
    return TaskStatus.newBuilder().setTaskId(taskId(task)).setState(TaskState.TASK_STAGING).build();
  }

  static TaskInfo.Builder task(String name, SlaveID where) {
    return TaskInfo.newBuilder()
        .setName(name)
        .setTaskId(taskId(name))
        .setSlaveId(where)
        .addResources(Resource.newBuilder()
                .setName("cpus")
                .setType(Value.Type.SCALAR)
                .setScalar(Value.Scalar.newBuilder().setValue(0.1)));
  }

  static TaskInfo echoTask(String name) {
    // Check that the agent sets MESOS_NATIVE_JAVA_LIBRARY by default.
    String command = "test -f \"$MESOS_NATIVE_JAVA_LIBRARY\" && exec java -Xcheck:jni -cp '/checks:/checks/*' EchoExecutor";
    return task(name, agent)
        .setExecutor(
            ExecutorInfo.newBuilder().setExecutorId(EXECUTOR).setCommand(CommandInfo.newBuilder().setValue(command)))
        .build();
  }

  static Offer.Operation command(String name, Offer offer) {
    TaskInfo.Builder task = task(name, offer.getSlaveId()).setCommand(CommandInfo.newBuilder().setValue("true"));
    return Offer.Operation.newBuilder()
        .setType(Offer.Operation.Type.LAUNCH)
        .setLaunch(Offer.Operation.Launch.newBuilder().addTaskInfos(task))
        .build();
  }
}
