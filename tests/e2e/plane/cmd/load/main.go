// Command load measures a scheduler end to end against a real API server.
//
//	load -kubeconfig F -shape SHAPE [-while] [FLAGS] -- SCHEDULER ARGS...
//	load -kubeconfig F -shape SHAPE [-while] [FLAGS] -ceiling
//	load -kubeconfig F -drain
//
// It creates nodes (once), the pods of a shape, starts the scheduler that follows "--" and prints one
// JSON line when every pod was bound and the scheduler has ceased to write, or -limit passed. Then it
// deletes what it created. Rates and latencies end with a binding; cpu_s and writes also cover the Events
// and conditions that follow. scheduled_events counts the pods whose Event has arrived.
//
//	singles   pods without a group
//	gangs     PodGroups of -size pods each
//	racks     the same, each confined to one rack of 100 nodes
//	claims    gangs whose pods each have a ResourceClaim for one of a node's 8 devices
//	evict     a gang of -size pods, each of which needs a node whole on which ten others run
//	backlog   gangs of whole-node pods wait on a full cluster whose pods end steadily (backlog.go)
//
// With -ceiling there is no scheduler: the same pods (not those of evict) are bound round robin, as fast as
// the API server can; with -while each as soon as it is created.
//
// Without -while all pods are there before the scheduler starts, and time counts from its start; so it
// includes its start-up. With -while the scheduler runs and is idle, and time counts from the
// first creation.
//
// With -drain it only waits until another load's scheduler has ceased to write, and prints the writes since
// the API server's start.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"time"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
)

type options struct {
	kubeconfig, shape, scheduler, label string
	nodes, pods, size, workers          int
	while, ceiling, volcano, drain      bool
	limit, settle                       time.Duration
}

func parse() options {
	var o options
	flag.StringVar(&o.kubeconfig, "kubeconfig", "", "of an administrator")
	flag.StringVar(&o.shape, "shape", "singles", "singles, gangs, racks, claims, evict or backlog")
	flag.StringVar(&o.scheduler, "scheduler-name", "default-scheduler", "of the pods")
	flag.StringVar(&o.label, "label", "", "repeated in the result as \"scheduler\"")
	flag.IntVar(&o.nodes, "nodes", 5000, "made if the cluster has none")
	flag.IntVar(&o.pods, "pods", 9000, "in all; evict: ten for each of the gang's")
	flag.IntVar(&o.size, "size", 3, "pods of a gang")
	flag.IntVar(&o.workers, "workers", 64, "requests at a time")
	flag.BoolVar(&o.while, "while", false, "create while the scheduler runs")
	flag.BoolVar(&o.ceiling, "ceiling", false, "bind without a scheduler")
	flag.BoolVar(&o.drain, "drain", false, "only wait for the end of all writes, and count them")
	flag.BoolVar(&o.volcano, "volcano", false, "singles and gangs: use Volcano's PodGroups")
	flag.DurationVar(&o.limit, "limit", 20*time.Minute, "stop waiting")
	flag.DurationVar(&o.settle, "settle", 5*time.Second, "with -while: time for the scheduler's start")
	flag.Parse()
	switch o.shape {
	case "singles":
		o.size = 1
	case "gangs", "racks", "claims":
		o.pods -= o.pods % o.size
	case "backlog":
		o.pods, o.while = o.pods-o.pods%o.size, false
	case "evict":
		o.pods, o.while = o.size, true
	default:
		fail(fmt.Errorf("-shape %s: want singles, gangs, racks, claims, evict or backlog", o.shape))
	}
	if (o.ceiling || o.drain) == (flag.NArg() > 0) {
		fail(fmt.Errorf("want a scheduler after --, -ceiling or -drain"))
	}
	if o.ceiling && (o.shape == "evict" || o.shape == "backlog") {
		fail(fmt.Errorf("-ceiling: -shape %s needs a scheduler", o.shape))
	}
	if o.volcano && o.shape != "singles" && o.shape != "gangs" {
		fail(fmt.Errorf("-volcano: want -shape singles or gangs"))
	}
	if o.ceiling {
		o.scheduler = "nobody"
	}
	return o
}

func fail(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "load:", err)
		os.Exit(1)
	}
}

func main() {
	o := parse()
	config, err := clientcmd.BuildConfigFromFlags("", o.kubeconfig)
	fail(err)
	config.QPS, config.ContentType = -1, "application/vnd.kubernetes.protobuf"
	client, err := kubernetes.NewForConfig(config)
	fail(err)
	ctx, cancel := context.WithTimeout(context.Background(), o.limit)
	defer cancel()
	w := &world{options: o, client: client, ctx: ctx,
		ns: fmt.Sprintf("load-%d-%d", time.Now().Unix(), os.Getpid())}
	if o.drain {
		quiet := w.awaitQuiet()
		fail(json.NewEncoder(os.Stdout).Encode(map[string]any{"timeout": !quiet, "writes": w.writes()}))
		return
	}
	fail(w.prepare())
	result := map[string]any{"bench": "compare", "shape": o.shape, "scheduler": o.label,
		"nodes": o.nodes, "pods": o.pods, "size": o.size, "while": o.while, "ceiling": o.ceiling,
		"workers": o.workers, "cpus": runtime.NumCPU()}
	if o.ceiling {
		err = ceiling(w, result)
	} else {
		err = schedule(w, result)
	}
	fail(err)
	line, err := json.Marshal(result)
	fail(err)
	fmt.Println(string(line))
	fail(w.clean())
}

// ceiling binds without scheduling: what no scheduler can surpass on this machine. The run's pods are
// watched as in the other measurements, so that what the watch costs is in all of them; but time counts to
// the last answer, for the watch lags behind when nobody leaves it a processor.
func ceiling(w *world, result map[string]any) error {
	go newSeen(w).follow()
	if err := w.collect(); err != nil {
		return err
	}
	begin := time.Now()
	bind := func(i int) error { return w.bind(podName(i), nodeName(i%w.options.nodes)) }
	if w.options.while {
		if err := w.create(bind); err != nil {
			return err
		}
	} else {
		if err := w.create(nil); err != nil {
			return err
		}
		result["create_per_s"] = rate(w.options.pods, time.Since(begin))
		if err := w.collect(); err != nil {
			return err
		}
		begin = time.Now()
		if err := w.each(w.options.pods, bind); err != nil {
			return err
		}
	}
	took := time.Since(begin)
	result["makespan_s"], result["pods_per_s"] = took.Seconds(), rate(w.options.pods, took)
	return nil
}

func schedule(w *world, result map[string]any) error {
	seen := newSeen(w)
	go seen.follow()
	if !w.options.while {
		if err := w.create(nil); err != nil {
			return err
		}
	}
	backlog, writesBefore := w.options.shape == "backlog", w.writes()
	if err := w.collect(); err != nil {
		return err
	}
	begin := time.Now()
	command := exec.Command(flag.Arg(0), flag.Args()[1:]...)
	command.Stdout, command.Stderr = os.Stderr, os.Stderr
	// The scheduler must not outlive us, however we end.
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	runtime.LockOSThread()
	if err := command.Start(); err != nil {
		return err
	}
	peak := peakMemory(command.Process.Pid)
	ended := make(chan error, 1)
	go func() { ended <- command.Wait() }()
	var failed error
	if w.options.while {
		time.Sleep(w.options.settle)
		begin = time.Now()
		failed = w.create(nil)
	}
	if backlog {
		failed = drainBacklog(w, seen, result)
	} else if failed == nil {
		select {
		case <-seen.all:
		case <-w.ctx.Done():
			result["timeout"] = true
		case err := <-ended:
			failed = fmt.Errorf("the scheduler ended: %v", err)
			ended <- err
		}
	}
	if failed == nil && !w.awaitQuiet() {
		result["timeout"] = true
	}
	if failed == nil && len(ended) > 0 {
		failed = fmt.Errorf("the scheduler ended after its last binding")
	}
	_ = command.Process.Signal(syscall.SIGTERM)
	select {
	case err := <-ended:
		ended <- err
	case <-time.After(30 * time.Second):
		_ = command.Process.Kill()
	}
	<-ended
	if failed != nil {
		return failed
	}
	if !backlog {
		seen.report(begin, result)
	}
	if use, ok := command.ProcessState.SysUsage().(*syscall.Rusage); ok {
		result["cpu_s"] = time.Duration(use.Utime.Nano() + use.Stime.Nano()).Seconds()
	}
	written := w.writes().since(writesBefore)
	result["writes"], result["api_writes"] = written, written.total()
	result["scheduled_events"], result["rss_max_mib"] = w.scheduledEvents(), <-peak
	return nil
}
