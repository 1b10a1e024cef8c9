// Command device-plugin advertises eight nvidia.com/gpu that do not exist, for tests/e2e/containers.
//
// A device is unhealthy while a file of its name, such as /run/failed-gpus/gpu-3, exists on the node.
// While /run/failed-gpus/allocations exists, every allocation fails.
// The plugin registers again when a restarted kubelet has removed its socket.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	api "k8s.io/kubelet/pkg/apis/deviceplugin/v1beta1"
)

type plugin struct {
	api.UnimplementedDevicePluginServer
}

func exists(path string) bool { _, err := os.Stat(path); return err == nil }

func (plugin) GetDevicePluginOptions(context.Context, *api.Empty) (*api.DevicePluginOptions, error) {
	return &api.DevicePluginOptions{}, nil
}

func (plugin) ListAndWatch(_ *api.Empty, stream api.DevicePlugin_ListAndWatchServer) error {
	for sent := ""; stream.Context().Err() == nil; time.Sleep(500 * time.Millisecond) {
		list, state := &api.ListAndWatchResponse{}, ""
		for i := range 8 {
			device := &api.Device{ID: fmt.Sprint("gpu-", i), Health: api.Healthy}
			if exists("/run/failed-gpus/" + device.ID) {
				device.Health = api.Unhealthy
			}
			list.Devices, state = append(list.Devices, device), state+device.Health+" "
		}
		if state != sent {
			log.Print(state)
			if err := stream.Send(list); err != nil {
				return err
			}
			sent = state
		}
	}
	return nil
}

func (plugin) Allocate(_ context.Context, request *api.AllocateRequest) (*api.AllocateResponse, error) {
	if exists("/run/failed-gpus/allocations") {
		return nil, errors.New("a GPU is lost")
	}
	answer := &api.AllocateResponse{}
	for _, container := range request.ContainerRequests {
		answer.ContainerResponses = append(answer.ContainerResponses, &api.ContainerAllocateResponse{
			Envs: map[string]string{"NVIDIA_VISIBLE_DEVICES": strings.Join(container.DevicesIds, ",")}})
	}
	return answer, nil
}

func serve() error {
	// A kubelet refuses a socket for which it still has a client, even one whose plugin has gone.
	socket := fmt.Sprintf("mock-gpu-%d.sock", time.Now().UnixNano())
	listener, err := net.Listen("unix", api.DevicePluginPath+socket)
	if err != nil {
		return err
	}
	server := grpc.NewServer()
	defer server.Stop()
	api.RegisterDevicePluginServer(server, plugin{})
	go server.Serve(listener)
	kubelet, err := grpc.NewClient("unix://"+api.KubeletSocket, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return err
	}
	defer kubelet.Close()
	_, err = api.NewRegistrationClient(kubelet).Register(context.Background(),
		&api.RegisterRequest{Version: api.Version, Endpoint: socket, ResourceName: "nvidia.com/gpu"})
	for err == nil && exists(api.DevicePluginPath+socket) {
		time.Sleep(time.Second)
	}
	return err
}

func main() {
	for ; ; time.Sleep(time.Second) {
		log.Print("stopped serving: ", serve())
	}
}
