// A scheduler that knows one address of Mesos, like most in Go. Its client follows redirects, and drops its login there.
package main

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"sync/atomic"
	"time"
)

type object = map[string]any

var (
	client        *http.Client
	frameworkID   any
	subscriptions atomic.Int32
	redirects     atomic.Int32
)

func main() {
	authority, err := os.ReadFile(os.Getenv("MESOS_MATRIX_CA_FILE"))
	if err != nil {
		log.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	client = &http.Client{
		Transport:     &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}},
		CheckRedirect: func(*http.Request, []*http.Request) error { redirects.Add(1); return nil },
	}
	go func() {
		log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, "%d subscriptions, %d redirects\n", subscriptions.Load(), redirects.Load())
		})))
	}()
	for {
		log.Print(subscribe())
		time.Sleep(500 * time.Millisecond)
	}
}

func subscribe() error {
	principal := os.Getenv("MESOS_MATRIX_PRINCIPAL")
	info := object{"name": "one-address", "user": "root", "principal": principal, "failover_timeout": 300}
	call := object{"type": "SUBSCRIBE", "subscribe": object{"framework_info": info}}
	if frameworkID != nil {
		info["id"], call["framework_id"] = frameworkID, frameworkID
	}
	body, _ := json.Marshal(call)
	request, _ := http.NewRequest("POST", "https://"+os.Getenv("MASTER")+"/api/v1/scheduler", bytes.NewReader(body))
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Accept", "application/json")
	request.SetBasicAuth(principal, os.Getenv("MESOS_MATRIX_SECRET"))
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("SUBSCRIBE: %s", response.Status)
	}
	for events := bufio.NewReader(response.Body); ; {
		var size int64
		if _, err := fmt.Fscanln(events, &size); err != nil {
			return err
		}
		record := make([]byte, size)
		if _, err := io.ReadFull(events, record); err != nil {
			return err
		}
		var event struct {
			Subscribed *struct {
				ID any `json:"framework_id"`
			}
		}
		if json.Unmarshal(record, &event) == nil && event.Subscribed != nil {
			frameworkID = event.Subscribed.ID
			subscriptions.Add(1)
		}
	}
}
