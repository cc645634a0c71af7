import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.*;
import java.util.concurrent.*;
import org.apache.mesos.*;
import org.apache.mesos.Protos.*;

/** Tests of frameworks on libmesos. The argument names one, and scenarios.js says why it fails. */
public class Scenarios {
  static final BlockingQueue<FrameworkID> registrations = new LinkedBlockingQueue<>();
  static final BlockingQueue<Offer> offers = new LinkedBlockingQueue<>();
  static final BlockingQueue<TaskStatus> updates = new LinkedBlockingQueue<>();
  static SchedulerDriver driver;

  public static void main(String... arguments) {
    int code = 0;
    try {
      if (arguments[0].equals("handover")) handover();
      else snapshot();
    } catch (Exception | AssertionError failure) {
      failure.printStackTrace();
      code = 1;
    }
    driver.stop();
    driver.join();
    System.exit(code);
  }

  static void handover() throws Exception {
    FrameworkInfo.Builder framework = framework().setFailoverTimeout(60);
    start(framework.setPrincipal("deploy-blue"));
    framework.setId(take(registrations));
    launch("consumer", "sleep 600");
    assertEquals("consumer", TaskState.TASK_RUNNING, stateAfter(TaskState.TASK_STARTING));
    // The driver acknowledges the update only after the callback has returned.
    Thread.sleep(1000);
    driver.stop(true);
    driver.join();

    start(framework.setPrincipal("deploy-green"));
    assertEquals("new instance is ready", true, registrations.poll(15, TimeUnit.SECONDS) != null);
    driver.reconcileTasks(List.of());
    assertEquals("adopted consumer", TaskState.TASK_RUNNING, stateAfter());
  }

  static void snapshot() throws Exception {
    start(framework());
    List<String> results = new ArrayList<>();
    for (String job : List.of("extract", "publish")) {
      launch(job, "true");
      results.add(job + " " + stateAfter(TaskState.TASK_STARTING, TaskState.TASK_RUNNING));
    }
    Path snapshot = Path.of("snapshots", System.getenv("MESOS_MATRIX_MESOS_VERSION") + ".txt");
    assertEquals("results", Files.readAllLines(snapshot), results);
  }

  static FrameworkInfo.Builder framework() {
    return FrameworkInfo.newBuilder().setUser("root").setName("workers");
  }

  static void start(FrameworkInfo.Builder framework) {
    Scheduler scheduler = (Scheduler) Proxy.newProxyInstance(
        Scheduler.class.getClassLoader(), new Class<?>[] {Scheduler.class}, (self, method, given) -> {
          if (method.getName().equals("registered")) registrations.add((FrameworkID) given[1]);
          if (method.getName().equals("resourceOffers")) for (Object offer : (List<?>) given[1]) offers.add((Offer) offer);
          if (method.getName().equals("statusUpdate")) updates.add((TaskStatus) given[1]);
          return null;
        });
    driver = new MesosSchedulerDriver(scheduler, framework.build(), System.getenv("MESOS_MATRIX_MASTER"));
    driver.start();
  }

  static void launch(String name, String command) throws Exception {
    Offer offer = take(offers);
    TaskInfo task = TaskInfo.newBuilder()
        .setName(name)
        .setTaskId(TaskID.newBuilder().setValue(name + "." + java.util.UUID.randomUUID()))
        .setSlaveId(offer.getSlaveId())
        .addAllResources(offer.getResourcesList())
        .setCommand(CommandInfo.newBuilder().setValue(command))
        .build();
    driver.launchTasks(List.of(offer.getId()), List.of(task), Filters.newBuilder().setRefuseSeconds(0).build());
  }

  static TaskState stateAfter(TaskState... skipped) throws Exception {
    while (true) {
      TaskState state = take(updates).getState();
      if (!List.of(skipped).contains(state)) return state;
    }
  }

  static <T> T take(BlockingQueue<T> queue) throws Exception {
    T item = queue.poll(90, TimeUnit.SECONDS);
    if (item == null) throw new TimeoutException();
    return item;
  }

  static void assertEquals(String what, Object expected, Object actual) {
    if (!expected.equals(actual)) throw new AssertionError(what + " expected:<" + expected + "> but was:<" + actual + ">");
  }
}
