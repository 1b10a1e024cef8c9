package main

import (
	"maps"
	"regexp"
	"strconv"
	"strings"
	"time"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A scheduler is done when it has written nothing for so long. That exceeds muster's longest pause
// before it repeats a request.
const quietTime = 7 * time.Second

// Leases are left out: they cost the same under any load, and the API server renews one too.
var writeSample = regexp.MustCompile(`(?m)^apiserver_request_total\{.*,resource="(pods|podgroups|events|resourceclaims)"` +
	`.*,subresource="(\w*)",verb="(POST|PUT|PATCH|APPLY|DELETE)".*\} (\S+)$`)

// writes counts requests by kind, such as "POST pods/binding", whether or not they succeeded.
type writes map[string]float64

func (now writes) since(before writes) writes {
	added := writes{}
	for kind, count := range now {
		if count > before[kind] {
			added[kind] = count - before[kind]
		}
	}
	return added
}

func (all writes) total() float64 {
	sum := 0.0
	for _, count := range all {
		sum += count
	}
	return sum
}

// isOwn tells the kinds that this program writes while a scheduler runs.
func (w *world) isOwn(kind string) bool {
	return kind == "POST pods" || kind == "POST podgroups" || kind == "POST resourceclaims" ||
		kind == "DELETE pods" && w.options.shape == "backlog"
}

// writes returns what the API server has counted since its start.
func (w *world) writes() writes {
	text, err := w.client.Discovery().RESTClient().Get().AbsPath("/metrics").
		SetHeader("Accept", "text/plain").DoRaw(w.afterwards())
	fail(err)
	all := writes{}
	for _, match := range writeSample.FindAllStringSubmatch(string(text), -1) {
		count, err := strconv.ParseFloat(match[4], 64)
		fail(err)
		if kind := match[3] + " " + strings.TrimSuffix(match[1]+"/"+match[2], "/"); !w.isOwn(kind) {
			all[kind] += count
		}
	}
	return all
}

// awaitQuiet returns false if the scheduler still writes when the run's time is over. Events lag behind
// bindings, by minutes under muster's limit of 50 a second, and are part of a scheduler's cost.
func (w *world) awaitQuiet() bool {
	for before := w.writes(); w.ctx.Err() == nil; {
		time.Sleep(quietTime)
		now := w.writes()
		if maps.Equal(now, before) {
			return true
		}
		before = now
	}
	return false
}

// scheduledEvents counts the pods that have an Event about their binding.
func (w *world) scheduledEvents() int {
	list, err := w.client.CoreV1().Events(w.ns).List(w.afterwards(),
		meta.ListOptions{FieldSelector: "involvedObject.kind=Pod,reason=Scheduled"})
	fail(err)
	pods := map[string]bool{}
	for i := range list.Items {
		pods[list.Items[i].InvolvedObject.Name] = true
	}
	return len(pods)
}
