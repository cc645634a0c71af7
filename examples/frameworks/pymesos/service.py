"""Uses pymesos to keep two tasks running until the drill is over. pymesos is responsible for reconnecting."""
import itertools
import logging
import os
import time

from addict import Dict
from pymesos import MesosSchedulerDriver, Scheduler

WANTED = 2
ACTIVE = ("TASK_STAGING", "TASK_STARTING", "TASK_RUNNING")


class Service(Scheduler):
    def __init__(self):
        self.numbers = itertools.count(1)
        self.tasks = {}

    def resourceOffers(self, driver, offers):
        for offer in offers:
            if len(self.tasks) == WANTED:
                driver.declineOffer(offer.id, dict(refuse_seconds=1))
                continue
            name = "task-%d" % next(self.numbers)
            self.tasks[name] = "TASK_STAGING"
            driver.launchTasks(offer.id, [task(name, offer.agent_id)], dict(refuse_seconds=1))

    def statusUpdate(self, driver, update):
        name = update.task_id.value
        print(name, update.state, flush=True)
        if update.state not in ACTIVE:
            self.tasks.pop(name, None)
        elif name in self.tasks:
            self.tasks[name] = update.state
        else:
            driver.killTask(update.task_id)


def task(name, agent):
    return Dict(
        name=name,
        task_id=Dict(value=name),
        agent_id=agent,
        command=Dict(value="sleep 86400"),
        resources=[
            Dict(name="cpus", type="SCALAR", scalar=Dict(value=0.1)),
            Dict(name="mem", type="SCALAR", scalar=Dict(value=32)),
        ],
    )


logging.basicConfig(level=logging.INFO)
service = Service()
info = Dict(user="root", name="pymesos", checkpoint=True, failover_timeout=3600)
driver = MesosSchedulerDriver(service, info, os.environ["MESOS_MATRIX_ZK"], use_addict=True)
drilled = os.path.join(os.environ["MESOS_MATRIX_OUT"], "drilled")
while True:
    try:
        driver.start()
        while not os.path.exists(drilled) or list(service.tasks.values()) != ["TASK_RUNNING"] * WANTED:
            time.sleep(0.2)
        break
    except RuntimeError:
        # A master that is still starting answers 404. pymesos then gives up, and raises the error in this thread.
        logging.exception("starting the driver again")
        driver.stop(failover=True)
        time.sleep(1)
driver.stop()
driver.join()
print("all tasks are running after the drill")
