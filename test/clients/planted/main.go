// Frameworks on the protobuf API, for test/differences. Each depends on one difference between releases, which its
// argument names.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	mesos "github.com/mesos/mesos-go/api/v1/lib"
	"github.com/mesos/mesos-go/api/v1/lib/httpcli"
	"github.com/mesos/mesos-go/api/v1/lib/httpcli/apierrors"
	"github.com/mesos/mesos-go/api/v1/lib/httpcli/httpsched"
	"github.com/mesos/mesos-go/api/v1/lib/resources"
	"github.com/mesos/mesos-go/api/v1/lib/scheduler"
	"github.com/mesos/mesos-go/api/v1/lib/scheduler/calls"
)

type framework struct {
	info   mesos.FrameworkInfo
	caller calls.Caller
	events chan *scheduler.Event
}

var checks = map[string]func(*framework){
	"time-limit": func(f *framework) {
		f.runTask("sleep 600", &mesos.DurationInfo{Nanoseconds: int64(time.Second)}, mesos.TASK_FAILED)
	},
	"operation-status": func(f *framework) {
		f.runTask("true", nil, mesos.TASK_FINISHED)
		cpus := resources.NewCPUs(0.1).Resource
		cpus.Role, cpus.Reservation = f.info.Role, &mesos.Resource_ReservationInfo{}
		reserve := calls.OpReserve(cpus)
		reserve.ID = &mesos.OperationID{Value: fmt.Sprint("reserve-", os.Getpid())}
		f.call(calls.Revive())
		f.accept(f.offer(), reserve)
		f.next(scheduler.Event_UPDATE_OPERATION_STATUS)
	},
	"update-framework": func(f *framework) {
		f.runTask("true", nil, mesos.TASK_FINISHED)
		update := calls.UpdateFramework(f.info).With(calls.Framework(f.info.ID.Value))
		// mesos-go also takes the master's empty 200 for an error, and makes no further call after it.
		if err := calls.CallNoData(context.Background(), f.caller, update); apierrors.CodeMalformedRequest.Matches(err) {
			check(err)
		}
		os.Exit(0)
	},
}

func main() {
	role := "web"
	endpoint := httpcli.Endpoint("http://" + os.Getenv("MESOS_MATRIX_MASTER") + "/api/v1/scheduler")
	f := &framework{
		info:   mesos.FrameworkInfo{User: "root", Name: "planted", Role: &role},
		caller: httpsched.NewCaller(httpcli.New(endpoint)),
		events: make(chan *scheduler.Event, 100),
	}
	stream, err := f.caller.Call(context.Background(), calls.Subscribe(&f.info))
	check(err)
	go func() {
		for event := new(scheduler.Event); stream.Decode(event) == nil; event = new(scheduler.Event) {
			f.events <- event
		}
	}()
	f.info.ID = f.next(scheduler.Event_SUBSCRIBED).GetSubscribed().GetFrameworkID()
	checks[os.Args[1]](f)
	f.call(&scheduler.Call{Type: scheduler.Call_TEARDOWN})
}

func (f *framework) runTask(command string, limit *mesos.DurationInfo, wanted mesos.TaskState) {
	offer := f.offer()
	id := fmt.Sprint("job-", time.Now().UnixNano())
	f.accept(offer, calls.OpLaunch(mesos.TaskInfo{
		Name:              "job",
		TaskID:            mesos.TaskID{Value: id},
		AgentID:           offer.AgentID,
		Command:           &mesos.CommandInfo{Value: &command},
		Resources:         offer.Resources,
		MaxCompletionTime: limit,
	}))
	for state := mesos.TASK_STAGING; state != wanted; {
		status := f.next(scheduler.Event_UPDATE).GetUpdate().GetStatus()
		f.call(calls.Acknowledge(offer.AgentID.Value, id, status.UUID))
		state = status.GetState()
	}
}

func (f *framework) offer() mesos.Offer {
	return f.next(scheduler.Event_OFFERS).GetOffers().GetOffers()[0]
}

func (f *framework) accept(offer mesos.Offer, operation mesos.Offer_Operation) {
	f.call(calls.Accept(calls.OfferOperations{operation}.WithOffers(offer.ID)))
}

func (f *framework) next(wanted scheduler.Event_Type) *scheduler.Event {
	for timeout := time.After(30 * time.Second); ; {
		select {
		case event := <-f.events:
			if event.GetType() == wanted {
				return event
			}
		case <-timeout:
			check(errors.New("timed out"))
		}
	}
}

func (f *framework) call(call *scheduler.Call) {
	call.FrameworkID = f.info.ID
	check(calls.CallNoData(context.Background(), f.caller, call))
}

// check gives no hint, so that the summary has to find the difference in the record.
func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "the check failed")
		os.Exit(1)
	}
}
