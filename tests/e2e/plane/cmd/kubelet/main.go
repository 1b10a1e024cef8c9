// Command kubelet is Kubernetes' own kubelet over a runtime that starts no process.
//
//	kubelet KUBECONFIG NODE DIRECTORY
//
// The Node must exist, with an address; its capacity is that of the simulated machine. The program
// needs no privileges, writes only in DIRECTORY, and connects only to an API server on loopback.
package main

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"

	cadvisorapi "github.com/google/cadvisor/lib/model"
	"go.opentelemetry.io/otel/trace/noop"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/record"
	"k8s.io/component-base/featuregate"
	critest "k8s.io/cri-api/pkg/apis/testing"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/cmd/kubelet/app"
	"k8s.io/kubernetes/cmd/kubelet/app/options"
	"k8s.io/kubernetes/pkg/features"
	"k8s.io/kubernetes/pkg/kubelet"
	kubeletconfig "k8s.io/kubernetes/pkg/kubelet/apis/config"
	cadvisortest "k8s.io/kubernetes/pkg/kubelet/cadvisor/testing"
	"k8s.io/kubernetes/pkg/kubelet/cm"
	containertest "k8s.io/kubernetes/pkg/kubelet/container/testing"
	kubeletutil "k8s.io/kubernetes/pkg/kubelet/util"
	"k8s.io/kubernetes/pkg/util/oom"
	"k8s.io/kubernetes/pkg/volume/configmap"
	"k8s.io/kubernetes/pkg/volume/downwardapi"
	"k8s.io/kubernetes/pkg/volume/emptydir"
	"k8s.io/kubernetes/pkg/volume/projected"
	"k8s.io/kubernetes/pkg/volume/secret"
	"k8s.io/kubernetes/pkg/volume/util/hostutil"
	"k8s.io/kubernetes/pkg/volume/util/subpath"
	"k8s.io/mount-utils"
)

type machine struct {
	cadvisortest.Fake
	capacity v1.ResourceList
}

func (m *machine) MachineInfo(klog.Logger) (*cadvisorapi.MachineInfo, error) {
	return &cadvisorapi.MachineInfo{
		NumCores:       int(m.capacity.Cpu().Value()),
		MemoryCapacity: uint64(m.capacity.Memory().Value()),
	}, nil
}

func connect(kubeconfig string) (*kubernetes.Clientset, error) {
	file, err := clientcmd.LoadFromFile(kubeconfig)
	if err != nil {
		return nil, err
	}
	config, err := clientcmd.NewDefaultClientConfig(*file, nil).ClientConfig()
	if err != nil {
		return nil, err
	}
	if server, err := url.Parse(config.Host); err != nil || !net.ParseIP(server.Hostname()).IsLoopback() {
		return nil, fmt.Errorf("%s: server %q is not a loopback address", kubeconfig, config.Host)
	}
	config.QPS, config.Burst = 50, 100
	return kubernetes.NewForConfig(config)
}

// hostlessGates turns off two servers and a lookup in the host's user database, whose gates are locked.
type hostlessGates struct{ featuregate.FeatureGate }

func (g hostlessGates) Enabled(gate featuregate.Feature) bool {
	return gate != features.PodsAPI && gate != features.KubeletPodResourcesGet &&
		gate != features.UserNamespacesSupport && g.FeatureGate.Enabled(gate)
}

// configure turns off or moves what the kubelet takes from the host.
func configure(node *v1.Node, directory string) (*options.KubeletFlags, *kubeletconfig.KubeletConfiguration, error) {
	feature.DefaultFeatureGate = hostlessGates{feature.DefaultFeatureGate}
	config, err := options.NewKubeletConfiguration()
	if err != nil {
		return nil, nil, err
	}
	flags := options.NewKubeletFlags()
	flags.HostnameOverride = node.Name
	flags.RootDirectory = directory
	flags.CloudProvider = "external" // keeps the Node's address instead of asking DNS
	flags.CertDirectory = filepath.Join(directory, "pki")
	kubelet.ContainerLogsDir = filepath.Join(directory, "containers")
	config.PodLogsDir = filepath.Join(directory, "pod-logs")
	config.MaxPods = int32(node.Status.Capacity.Pods().Value())
	config.MaxOpenFiles = 1024
	config.CgroupsPerQOS = false
	config.EnableServer = false
	config.ReadOnlyPort = 0
	config.MakeIPTablesUtilChains = false
	config.ResolverConfig = ""
	config.VolumePluginDir = filepath.Join(directory, "volume-plugins")
	config.EvictionHard = nil
	config.EnforceNodeAllocatable = nil
	config.LocalStorageCapacityIsolation = false
	config.ImageGCHighThresholdPercent = 100
	// The search for registry credentials stops at this file, before it gets to the user's.
	return flags, config, os.WriteFile(filepath.Join(directory, "config.json"), []byte("{}"), 0o600)
}

// logEvents stands in for the real recorder, with which the kubelet would open the kernel's log.
func logEvents() *record.FakeRecorder {
	recorder := record.NewFakeRecorder(100)
	go func() {
		for event := range recorder.Events {
			klog.InfoS("Event", "text", event)
		}
	}()
	return recorder
}

// hostlessDependencies has a fake for each way in which the kubelet would change the host.
func hostlessDependencies(client kubernetes.Interface, node *v1.Node, runtime *fakeRuntime) *kubelet.Dependencies {
	deps := &kubelet.Dependencies{KubeClient: client, HeartbeatClient: client, Recorder: logEvents()}
	deps.RemoteRuntimeService, deps.RemoteImageService = runtime, critest.NewFakeImageService()
	deps.CAdvisorInterface = &machine{capacity: node.Status.Capacity}
	deps.ContainerManager = cm.NewStubContainerManager()
	deps.OSInterface, deps.OOMAdjuster = &containertest.FakeOS{}, oom.NewFakeOOMAdjuster()
	deps.Mounter, deps.Subpather, deps.HostUtil = &mount.FakeMounter{}, &subpath.FakeSubpath{}, hostutil.NewFakeHostUtil(nil)
	deps.VolumePlugins = slices.Concat(emptydir.ProbeVolumePlugins(), secret.ProbeVolumePlugins(),
		configmap.ProbeVolumePlugins(), downwardapi.ProbeVolumePlugins(), projected.ProbeVolumePlugins())
	deps.TracerProvider = noop.NewTracerProvider()
	deps.PodStartupLatencyTracker = kubeletutil.NewPodStartupLatencyTracker()
	deps.NodeStartupLatencyTracker = kubeletutil.NewNodeStartupLatencyTracker(klog.Background())
	return deps
}

func run(kubeconfig, name, directory string) error {
	ctx := context.Background()
	client, err := connect(kubeconfig)
	if err != nil {
		return err
	}
	node, err := client.CoreV1().Nodes().Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	if directory, err = filepath.Abs(directory); err != nil {
		return err
	}
	flags, config, err := configure(node, directory)
	if err != nil {
		return err
	}
	runtime := newRuntime(directory)
	deps := hostlessDependencies(client, node, runtime)
	deps.PodConfig = watchPods(ctx, deps, name, runtime)
	if err := app.RunKubelet(ctx, &options.KubeletServer{KubeletFlags: *flags, KubeletConfiguration: *config}, deps); err != nil {
		return err
	}
	select {} // The kubelet runs until the process is killed.
}

func main() {
	if len(os.Args) != 4 {
		fmt.Fprintln(os.Stderr, "usage: kubelet KUBECONFIG NODE DIRECTORY")
		os.Exit(2)
	}
	if err := run(os.Args[1], os.Args[2], os.Args[3]); err != nil {
		fmt.Fprintln(os.Stderr, "kubelet:", err)
		os.Exit(1)
	}
}
