// Runs three tasks through mesos-go's scheduler for the HTTP API; ends with 0 when all have finished.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log"
	"os"
	"time"

	mesos "github.com/mesos/mesos-go/api/v1/lib"
	"github.com/mesos/mesos-go/api/v1/lib/extras/scheduler/callrules"
	"github.com/mesos/mesos-go/api/v1/lib/extras/scheduler/controller"
	"github.com/mesos/mesos-go/api/v1/lib/extras/store"
	"github.com/mesos/mesos-go/api/v1/lib/httpcli"
	"github.com/mesos/mesos-go/api/v1/lib/httpcli/httpsched"
	"github.com/mesos/mesos-go/api/v1/lib/resources"
	"github.com/mesos/mesos-go/api/v1/lib/scheduler"
	"github.com/mesos/mesos-go/api/v1/lib/scheduler/calls"
	"github.com/mesos/mesos-go/api/v1/lib/scheduler/events"
)

const wanted = 3

var principal = os.Getenv("MESOS_MATRIX_PRINCIPAL")

// client uses TLS and credentials if the cluster needs them.
func client(master string) *httpcli.Client {
	var options []httpcli.ConfigOpt
	if file := os.Getenv("MESOS_MATRIX_CA_FILE"); file != "" {
		pem, err := os.ReadFile(file)
		if err != nil {
			log.Fatal(err)
		}
		authorities := x509.NewCertPool()
		authorities.AppendCertsFromPEM(pem)
		options = append(options, httpcli.TLSConfig(&tls.Config{RootCAs: authorities}))
	}
	if principal != "" {
		options = append(options, httpcli.BasicAuth(principal, os.Getenv("MESOS_MATRIX_SECRET")))
	}
	url := os.Getenv("MESOS_MATRIX_SCHEME") + "://" + master + "/api/v1/scheduler"
	return httpcli.New(httpcli.Endpoint(url), httpcli.Do(httpcli.With(options...)))
}

func main() {
	master := os.Getenv("MESOS_MATRIX_MASTER")
	if master == "" {
		log.Fatal("MESOS_MATRIX_MASTER is not set: run this through mesos-matrix")
	}
	ctx, end := context.WithTimeout(context.Background(), 2*time.Minute)
	defer end()
	id := store.NewInMemorySingleton()
	caller := callrules.New(callrules.WithFrameworkID(store.GetIgnoreErrors(id))).
		Caller(httpsched.NewCaller(client(master)))
	launched, finished := 0, 0

	offers := func(ctx context.Context, event *scheduler.Event) error {
		for _, offer := range event.GetOffers().GetOffers() {
			left := mesos.Resources(offer.Resources)
			want := mesos.Resources{resources.NewCPUs(0.1).Resource, resources.NewMemory(32).Resource}
			var tasks []mesos.TaskInfo
			for launched < wanted {
				found := resources.Find(want, left...)
				if len(found) == 0 {
					break
				}
				left.Subtract(found...)
				launched++
				name, command := fmt.Sprintf("task-%d", launched), "echo hello"
				tasks = append(tasks, mesos.TaskInfo{
					Name:      name,
					TaskID:    mesos.TaskID{Value: name},
					AgentID:   offer.AgentID,
					Command:   &mesos.CommandInfo{Value: &command},
					Resources: found,
				})
			}
			accept := calls.Accept(calls.OfferOperations{calls.OpLaunch(tasks...)}.WithOffers(offer.ID))
			if len(tasks) == 0 {
				accept = calls.Decline(offer.ID)
			}
			if err := calls.CallNoData(ctx, caller, accept); err != nil {
				return err
			}
		}
		return nil
	}
	update := func(_ context.Context, event *scheduler.Event) error {
		switch status := event.GetUpdate().GetStatus(); status.GetState() {
		case mesos.TASK_STAGING, mesos.TASK_STARTING, mesos.TASK_RUNNING:
		case mesos.TASK_FINISHED:
			if finished++; finished == wanted {
				end()
			}
		default:
			return fmt.Errorf("%s: %s %s", status.TaskID.Value, status.GetState(), status.GetMessage())
		}
		return nil
	}

	framework := &mesos.FrameworkInfo{User: "root", Name: "mesos-go"}
	if principal != "" {
		framework.Principal = &principal
	}
	err := controller.Run(ctx, framework, caller,
		controller.WithFrameworkID(store.GetIgnoreErrors(id)),
		controller.WithEventHandler(controller.LiftErrors().Handle(events.Handlers{
			scheduler.Event_SUBSCRIBED: controller.TrackSubscription(id, 0),
			scheduler.Event_OFFERS:     events.HandlerFunc(offers),
			scheduler.Event_UPDATE:     controller.AckStatusUpdates(caller).HandleF(update),
		})),
	)
	if finished < wanted {
		log.Fatalf("%d of %d tasks finished: %v", finished, wanted, err)
	}
	fmt.Println("all tasks finished")
}
