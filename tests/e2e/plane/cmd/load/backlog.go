package main

import (
	"fmt"
	"slices"
	"time"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	jobInterval  = time.Second // capacity for one gang is freed in this time, pod by pod
	startedShare = 6           // one gang in so many starts; the others wait throughout
	drainLimit   = 2 * time.Minute
)

func fillerName(i int) string { return fmt.Sprintf("filler-%d", i) }

// createFiller makes a running pod that takes all of node i.
func (w *world) createFiller(i int) error {
	p := pod(fillerName(i), nodeCPU)
	p.Spec.NodeName = nodeName(i)
	_, err := w.client.CoreV1().Pods(w.ns).Create(w.ctx, p, meta.CreateOptions{})
	return err
}

// awaitConditions returns once the scheduler has reported on every pending pod.
func (w *world) awaitConditions() error {
	for {
		time.Sleep(w.options.settle)
		list, err := w.client.CoreV1().Pods(w.ns).List(w.ctx,
			meta.ListOptions{ResourceVersion: "0", FieldSelector: "spec.nodeName="})
		if err != nil {
			return err
		}
		reported := 0
		for i := range list.Items {
			reported += min(1, len(list.Items[i].Status.Conditions))
		}
		if reported == w.options.pods {
			return w.awaitEvents()
		}
	}
}

// awaitEvents returns once every pending pod has an event, or after drainLimit: events lag behind
// conditions, and a scheduler may drop some.
func (w *world) awaitEvents() error {
	for end := time.Now().Add(drainLimit); time.Now().Before(end); time.Sleep(w.options.settle) {
		list, err := w.client.CoreV1().Events(w.ns).List(w.ctx,
			meta.ListOptions{FieldSelector: "involvedObject.kind=Pod"})
		if err != nil {
			return err
		}
		pods := map[string]bool{}
		for i := range list.Items {
			pods[list.Items[i].InvolvedObject.Name] = true
		}
		if len(pods) >= w.options.pods {
			break
		}
	}
	return nil
}

// gangStarts returns when each fully bound gang got its last binding, earliest first.
func (s *seen) gangStarts() []time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	var starts []time.Time
	for gang := range slices.Chunk(s.bound, s.world.options.size) {
		if !slices.ContainsFunc(gang, time.Time.IsZero) {
			starts = append(starts, slices.MaxFunc(gang, time.Time.Compare))
		}
	}
	slices.SortFunc(starts, time.Time.Compare)
	return starts
}

// drainBacklog ends running pods at a steady rate. A latency counts from the request that frees the
// last node for the n-th gang to the last binding of the n-th gang that starts. api_writes_steady counts
// from the first deletion, and api_writes_waiting is that without what a started gang needs: a binding
// and an event per pod, and one condition.
func drainBacklog(w *world, s *seen, result map[string]any) error {
	if err := w.awaitConditions(); err != nil {
		return err
	}
	size, writesSettled := w.options.size, w.writes().total()
	freed := make([]time.Time, min(w.options.pods/startedShare, w.options.nodes)/size)
	tick := time.NewTicker(jobInterval / time.Duration(size))
	defer tick.Stop()
	for i := range len(freed) * size {
		<-tick.C
		freed[i/size] = time.Now()
		if err := w.client.CoreV1().Pods(w.ns).Delete(w.ctx, fillerName(i), *meta.NewDeleteOptions(0)); err != nil {
			return err
		}
	}
	for end := time.Now().Add(drainLimit); len(s.gangStarts()) < len(freed) && time.Now().Before(end); {
		<-tick.C
	}
	time.Sleep(jobInterval)
	starts, writes := s.gangStarts(), w.writes().total()
	if len(starts) == 0 || len(starts) > len(freed) {
		return fmt.Errorf("%d gangs started on capacity for %d", len(starts), len(freed))
	}
	latencies := make([]float64, len(starts))
	for i, at := range starts {
		latencies[i] = at.Sub(freed[i]).Seconds()
	}
	slices.Sort(latencies)
	result["latency_p50_s"], result["latency_p99_s"] = latencies[len(starts)/2], latencies[len(starts)*99/100]
	result["started_gangs"], result["timeout"] = len(starts), len(starts) < len(freed)
	result["api_writes_steady"] = writes - writesSettled
	result["api_writes_waiting"] = max(0, writes-writesSettled-float64(len(starts)*(2*size+1)))
	return nil
}
