import java.util.List;
import org.apache.mesos.*;
import org.apache.mesos.Protos.*;

/** Prints the driver's release and runs one command as a task. Usage: RunTask MASTER COMMAND [SECRET] */
public class RunTask {
  public static void main(String... arguments) throws Exception {
    Callbacks callbacks = new Callbacks();
    Scheduler scheduler = callbacks.as(Scheduler.class);
    FrameworkInfo framework = FrameworkInfo.newBuilder().setUser("").setName("run-task").build();
    SchedulerDriver driver = arguments.length == 2
        ? new MesosSchedulerDriver(scheduler, framework, arguments[0])
        : new MesosSchedulerDriver(scheduler, framework, arguments[0],
            Credential.newBuilder().setPrincipal("ann").setSecret(arguments[2]).build());
    MesosNativeLibrary.Version version = MesosNativeLibrary.version();
    System.out.println("driver " + version.major + "." + version.minor + "." + version.patch);
    driver.start();

    Offer offer = callbacks.take("resourceOffers").<List<Offer>>get(1).get(0);
    TaskInfo task = TaskInfo.newBuilder()
        .setName("task")
        .setTaskId(TaskID.newBuilder().setValue("task"))
        .setSlaveId(offer.getSlaveId())
        .addAllResources(offer.getResourcesList())
        .setCommand(CommandInfo.newBuilder().setValue(arguments[1]))
        .build();
    driver.launchTasks(List.of(offer.getId()), List.of(task));
    TaskState state;
    do state = callbacks.take("statusUpdate").<TaskStatus>get(1).getState();
    while (state == TaskState.TASK_STARTING || state == TaskState.TASK_RUNNING);
    driver.stop();
    Callbacks.expect(state == TaskState.TASK_FINISHED, "the task ended as " + state);
  }
}
