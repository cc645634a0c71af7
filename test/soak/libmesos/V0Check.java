import java.util.List;
import org.apache.mesos.v1.Protos.*;
import org.apache.mesos.v1.scheduler.*;
import org.apache.mesos.v1.scheduler.Protos.Call;
import org.apache.mesos.v1.scheduler.Protos.Event;

/** Runs and kills a task using v1 API calls. Usage: V0Check MASTER */
public class V0Check {
  static final Callbacks callbacks = new Callbacks();
  static final TaskID TASK = TaskID.newBuilder().setValue("v0").build();
  static Mesos mesos;
  static FrameworkID id;

  public static void main(String[] arguments) throws Exception {
    FrameworkInfo framework = FrameworkInfo.newBuilder().setUser("").setName("v0").setPrincipal("ann").build();
    Credential credential = Credential.newBuilder().setPrincipal("ann").setSecret("secret").build();
    mesos = new V0Mesos(callbacks.as(Scheduler.class), framework, arguments[0], credential);
    callbacks.take("connected");
    mesos.send(Call.newBuilder()
            .setType(Call.Type.SUBSCRIBE)
            .setSubscribe(Call.Subscribe.newBuilder().setFrameworkInfo(framework))
            .build());
    id = next(Event.Type.SUBSCRIBED).getSubscribed().getFrameworkId();
    next(Event.Type.HEARTBEAT);

    Offer offer = next(Event.Type.OFFERS).getOffers().getOffers(0);
    TaskInfo.Builder task = TaskInfo.newBuilder()
                                .setName("v0")
                                .setTaskId(TASK)
                                .setAgentId(offer.getAgentId())
                                .addAllResources(offer.getResourcesList())
                                .setCommand(CommandInfo.newBuilder().setValue("sleep 100"));
    Offer.Operation.Builder launch = Offer.Operation.newBuilder()
                                         .setType(Offer.Operation.Type.LAUNCH)
                                         .setLaunch(Offer.Operation.Launch.newBuilder().addTaskInfos(task));
    mesos.send(call(Call.Type.ACCEPT)
            .setAccept(Call.Accept.newBuilder().addOfferIds(offer.getId()).addOperations(launch))
            .build());
    await(TaskState.TASK_RUNNING);
    mesos.send(call(Call.Type.RECONCILE)
            .setReconcile(Call.Reconcile.newBuilder().addAllTasks(
                List.of(Call.Reconcile.Task.newBuilder().setTaskId(TASK).build())))
            .build());
    await(TaskState.TASK_RUNNING);
    mesos.send(call(Call.Type.KILL).setKill(Call.Kill.newBuilder().setTaskId(TASK)).build());
    await(TaskState.TASK_KILLED);
    mesos.send(call(Call.Type.TEARDOWN).build());
    Callbacks.expect(true, "V0Mesos runs and kills a task");

    try {
      new V1Mesos(callbacks.as(Scheduler.class), arguments[0]);
      throw new AssertionError("V1Mesos did not throw");
    } catch (UnsupportedOperationException missing) {
      Callbacks.expect(true, missing.getMessage());
    }
  }

  static Call.Builder call(Call.Type type) {
    return Call.newBuilder().setType(type).setFrameworkId(id);
  }

  static Event next(Event.Type type) throws Exception {
    return callbacks.take("received", received -> received.<Event>get(1).getType() == type).get(1);
  }

  /**
   * Acknowledges updates until the task reaches this state. The agent sends the next update only after an
   * acknowledgement.
   */
  static void await(TaskState state) throws Exception {
    for (TaskStatus status = null; status == null || status.getState() != state;) {
      status = next(Event.Type.UPDATE).getUpdate().getStatus();
      if (!status.hasUuid()) continue;
      mesos.send(call(Call.Type.ACKNOWLEDGE)
              .setAcknowledge(Call.Acknowledge.newBuilder()
                      .setAgentId(status.getAgentId())
                      .setTaskId(TASK)
                      .setUuid(status.getUuid()))
              .build());
    }
  }
}
