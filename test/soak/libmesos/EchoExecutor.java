import org.apache.mesos.Executor;
import org.apache.mesos.ExecutorDriver;
import org.apache.mesos.MesosExecutorDriver;
import org.apache.mesos.Protos.*;

/**
 * An executor whose tasks run until they are killed. It echoes every message except "staging", which makes it
 * send an illegal TASK_STAGING update.
 */
public class EchoExecutor implements Executor {
  public static void main(String[] arguments) {
    System.exit(new MesosExecutorDriver(new EchoExecutor()).run() == Status.DRIVER_ABORTED ? 7 : 0);
  }

  private static void report(ExecutorDriver driver, TaskID task, TaskState state) {
    driver.sendStatusUpdate(TaskStatus.newBuilder().setTaskId(task).setState(state).build());
  }

  public void registered(ExecutorDriver driver, ExecutorInfo executor, FrameworkInfo framework, SlaveInfo agent) {
    driver.sendFrameworkMessage(("registered for " + framework.getName()).getBytes());
  }

  public void reregistered(ExecutorDriver driver, SlaveInfo agent) {}

  public void launchTask(ExecutorDriver driver, TaskInfo task) {
    report(driver, task.getTaskId(), TaskState.TASK_RUNNING);
  }

  public void killTask(ExecutorDriver driver, TaskID task) {
    report(driver, task, TaskState.TASK_KILLED);
  }

  public void frameworkMessage(ExecutorDriver driver, byte[] data) {
    if (new String(data).equals("staging")) report(driver, TaskID.newBuilder().setValue("b").build(), TaskState.TASK_STAGING);
    else driver.sendFrameworkMessage(data);
  }

  public void shutdown(ExecutorDriver driver) {
    driver.stop();
  }

  public void disconnected(ExecutorDriver driver) {}

  public void error(ExecutorDriver driver, String message) {}
}
