import java.lang.reflect.Proxy;
import java.util.List;
import org.apache.mesos.*;
import org.apache.mesos.Protos.*;

/** Frameworks on libmesos. Each depends on one difference between releases, which its argument names. */
public class Planted {
  static boolean launched;
  static volatile boolean passed;

  public static void main(String... arguments) {
    boolean limits = arguments[0].equals("limits");
    Scheduler scheduler = (Scheduler) Proxy.newProxyInstance(
        Scheduler.class.getClassLoader(), new Class<?>[] {Scheduler.class}, (self, method, given) -> {
          SchedulerDriver driver = (SchedulerDriver) given[0];
          if (method.getName().equals("resourceOffers")) launch(driver, (Offer) ((List<?>) given[1]).get(0), limits);
          if (method.getName().equals("statusUpdate")) update(driver, ((TaskStatus) given[1]).getState(), limits);
          return null;
        });
    FrameworkInfo framework = FrameworkInfo.newBuilder().setUser("root").setName("planted").build();
    new MesosSchedulerDriver(scheduler, framework, System.getenv("MESOS_MATRIX_MASTER")).run();
    if (!passed) System.err.println("the check failed");
    System.exit(passed ? 0 : 1);
  }

  static void launch(SchedulerDriver driver, Offer offer, boolean limits) {
    if (launched) return;
    launched = true;
    TaskInfo.Builder task = TaskInfo.newBuilder()
        .setName("web")
        .setTaskId(TaskID.newBuilder().setValue("web-" + System.nanoTime()))
        .setSlaveId(offer.getSlaveId())
        .addAllResources(offer.getResourcesList())
        .setCommand(CommandInfo.newBuilder().setValue("sleep 600"));
    // The limit is below the request, which only a master that knows limits can object to.
    if (limits) task.putLimits("cpus", Value.Scalar.newBuilder().setValue(0.5).build());
    driver.launchTasks(List.of(offer.getId()), List.of(task.build()));
  }

  static void update(SchedulerDriver driver, TaskState state, boolean knowsStarting) {
    if (knowsStarting && state == TaskState.TASK_STARTING) return;
    passed = state == TaskState.TASK_RUNNING;
    driver.stop();
  }
}
