// Runs three tasks through mesos-go's scheduler driver; ends with 0 when all have finished.
package main

import (
	"fmt"
	"log"
	"net"
	"os"

	mesos "github.com/mesos/mesos-go/api/v0/mesosproto"
	"github.com/mesos/mesos-go/api/v0/mesosutil"
	"github.com/mesos/mesos-go/api/v0/scheduler"
)

const wanted = 3

type framework struct {
	launched, finished int
	failure            string
}

func main() {
	master, own := os.Getenv("MESOS_MATRIX_MASTER"), os.Getenv("MESOS_MATRIX_HOST_IP")
	if master == "" {
		log.Fatal("MESOS_MATRIX_MASTER is not set: run this through mesos-matrix")
	}
	f := &framework{}
	driver, err := scheduler.NewMesosSchedulerDriver(scheduler.DriverConfig{
		Scheduler: f,
		Framework: &mesos.FrameworkInfo{User: new("root"), Name: new("mesos-go-v0")},
		Master:    master,
		// The master opens connections to the framework.
		BindingAddress:   net.ParseIP(own),
		HostnameOverride: own,
	})
	if err != nil {
		log.Fatal(err)
	}
	if _, err := driver.Run(); f.finished < wanted {
		log.Fatalf("%d of %d tasks finished: %s %v", f.finished, wanted, f.failure, err)
	}
	fmt.Println("all tasks finished")
}

func (f *framework) ResourceOffers(driver scheduler.SchedulerDriver, offers []*mesos.Offer) {
	for _, offer := range offers {
		var tasks []*mesos.TaskInfo
		for ; f.launched < wanted; f.launched++ {
			name := fmt.Sprintf("task-%d", f.launched+1)
			tasks = append(tasks, &mesos.TaskInfo{
				Name:    new(name),
				TaskId:  mesosutil.NewTaskID(name),
				SlaveId: offer.SlaveId,
				Command: &mesos.CommandInfo{Value: new("echo hello")},
				Resources: []*mesos.Resource{
					mesosutil.NewScalarResource("cpus", 0.1),
					mesosutil.NewScalarResource("mem", 32),
				},
			})
		}
		if _, err := driver.LaunchTasks([]*mesos.OfferID{offer.Id}, tasks, &mesos.Filters{}); err != nil {
			f.fail(driver, err.Error())
		}
	}
}

func (f *framework) StatusUpdate(driver scheduler.SchedulerDriver, status *mesos.TaskStatus) {
	switch status.GetState() {
	case mesos.TaskState_TASK_STAGING, mesos.TaskState_TASK_STARTING, mesos.TaskState_TASK_RUNNING:
	case mesos.TaskState_TASK_FINISHED:
		if f.finished++; f.finished == wanted {
			driver.Stop(false)
		}
	default:
		f.fail(driver, fmt.Sprintf("%s: %s %s", status.TaskId.GetValue(), status.GetState(), status.GetMessage()))
	}
}

func (f *framework) Error(driver scheduler.SchedulerDriver, text string) { f.fail(driver, text) }

func (f *framework) fail(driver scheduler.SchedulerDriver, text string) {
	f.failure = text
	driver.Abort()
}

func (f *framework) Registered(scheduler.SchedulerDriver, *mesos.FrameworkID, *mesos.MasterInfo) {}
func (f *framework) Reregistered(scheduler.SchedulerDriver, *mesos.MasterInfo)                   {}
func (f *framework) Disconnected(scheduler.SchedulerDriver)                                      {}
func (f *framework) OfferRescinded(scheduler.SchedulerDriver, *mesos.OfferID)                    {}
func (f *framework) SlaveLost(scheduler.SchedulerDriver, *mesos.SlaveID)                         {}
func (f *framework) FrameworkMessage(scheduler.SchedulerDriver, *mesos.ExecutorID, *mesos.SlaveID, string) {
}
func (f *framework) ExecutorLost(scheduler.SchedulerDriver, *mesos.ExecutorID, *mesos.SlaveID, int) {}
