// Tests of frameworks on the protobuf API. The argument names one, and scenarios.js says why it fails.
package main

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"net/http"
	"os"
	"time"

	mesos "github.com/mesos/mesos-go/api/v1/lib"
	"github.com/mesos/mesos-go/api/v1/lib/httpcli"
	"github.com/mesos/mesos-go/api/v1/lib/httpcli/httpsched"
	"github.com/mesos/mesos-go/api/v1/lib/master"
	"github.com/mesos/mesos-go/api/v1/lib/scheduler"
	"github.com/mesos/mesos-go/api/v1/lib/scheduler/calls"
)

const patience = 90 * time.Second

var api = "http://" + os.Getenv("MESOS_MATRIX_MASTER") + "/api/v1"

func main() {
	log.SetFlags(log.Lshortfile)
	map[string]func(){"paused-queue": pausedQueue, "profile": profile}[os.Args[1]]()
}

func pausedQueue() {
	c := subscribe("batch")
	started := 0
	// The scheduler has no flag for the pause: it relies on getting no offers.
	if event := c.poll(scheduler.Event_OFFERS, 8*time.Second); event != nil {
		c.run(event, "invoice", "true")
		started++
	}
	if started != 0 {
		log.Fatalf("jobs started while paused: got %d, want 0", started)
	}
	c.call(calls.Revive())
	if state := c.run(c.next(scheduler.Event_OFFERS), "invoice", "true"); state != mesos.TASK_FINISHED {
		log.Fatalf("job after resuming: got %v, want TASK_FINISHED", state)
	}
	c.call(&scheduler.Call{Type: scheduler.Call_TEARDOWN})
}

func profile() {
	profiles := map[string]string{"1.4.3": "mkdri -p out", "1.11.0": "mkdir -p out"}
	c := subscribe()
	offers := c.next(scheduler.Event_OFFERS)

	// The answer is only logged, so it does not matter that old masters refuse the call.
	body, err := (&master.Call{Type: master.Call_GET_OPERATIONS}).Marshal()
	must(err)
	response, err := http.Post(api, "application/x-protobuf", bytes.NewReader(body))
	must(err)
	must(response.Body.Close())
	log.Println("pending operations:", response.Status)

	if state := c.run(offers, "prepare", profiles[os.Getenv("MESOS_MATRIX_MESOS_VERSION")]); state != mesos.TASK_FINISHED {
		log.Fatalf("step prepare: got %v, want TASK_FINISHED", state)
	}
	c.call(calls.Revive())
	if state := c.run(c.next(scheduler.Event_OFFERS), "render", "true"); state != mesos.TASK_FINISHED {
		log.Fatalf("step render: got %v, want TASK_FINISHED", state)
	}
	c.call(&scheduler.Call{Type: scheduler.Call_TEARDOWN})
}

type client struct {
	id     *mesos.FrameworkID
	caller calls.Caller
	// One queue for each type, so that waiting for an update loses no offer.
	events map[scheduler.Event_Type]chan *scheduler.Event
}

func subscribe(suppressed ...string) *client {
	c := &client{
		caller: httpsched.NewCaller(httpcli.New(httpcli.Endpoint(api + "/scheduler"))),
		events: map[scheduler.Event_Type]chan *scheduler.Event{},
	}
	for kind := range scheduler.Event_Type_name {
		c.events[scheduler.Event_Type(kind)] = make(chan *scheduler.Event, 100)
	}
	call := calls.Subscribe(&mesos.FrameworkInfo{
		User:         "root",
		Name:         "pipeline",
		Roles:        []string{"batch"},
		Capabilities: []mesos.FrameworkInfo_Capability{{Type: mesos.FrameworkInfo_Capability_MULTI_ROLE}},
	})
	call.Subscribe.SuppressedRoles = suppressed
	stream, err := c.caller.Call(context.Background(), call)
	must(err)
	go func() {
		for event := new(scheduler.Event); stream.Decode(event) == nil; event = new(scheduler.Event) {
			c.events[event.GetType()] <- event
		}
	}()
	c.id = c.next(scheduler.Event_SUBSCRIBED).GetSubscribed().GetFrameworkID()
	return c
}

// run launches a task on the first offer of the event, and returns the state in which it ends.
func (c *client) run(offers *scheduler.Event, name, command string) mesos.TaskState {
	offer := offers.GetOffers().GetOffers()[0]
	id := fmt.Sprint(name, ".", time.Now().UnixNano())
	c.call(calls.Accept(calls.OfferOperations{calls.OpLaunch(mesos.TaskInfo{
		Name:      name,
		TaskID:    mesos.TaskID{Value: id},
		AgentID:   offer.AgentID,
		Command:   &mesos.CommandInfo{Value: &command},
		Resources: offer.Resources,
	})}.WithOffers(offer.ID)))
	for {
		status := c.next(scheduler.Event_UPDATE).GetUpdate().GetStatus()
		if len(status.UUID) > 0 {
			c.call(calls.Acknowledge(offer.AgentID.Value, id, status.UUID))
		}
		if state := status.GetState(); state != mesos.TASK_STARTING && state != mesos.TASK_RUNNING {
			return state
		}
	}
}

func (c *client) poll(kind scheduler.Event_Type, wait time.Duration) *scheduler.Event {
	select {
	case event := <-c.events[kind]:
		return event
	case <-time.After(wait):
		return nil
	}
}

func (c *client) next(kind scheduler.Event_Type) *scheduler.Event {
	event := c.poll(kind, patience)
	if event == nil {
		log.Fatalf("no %v within %v", kind, patience)
	}
	return event
}

func (c *client) call(call *scheduler.Call) {
	call.FrameworkID = c.id
	must(calls.CallNoData(context.Background(), c.caller, call))
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
