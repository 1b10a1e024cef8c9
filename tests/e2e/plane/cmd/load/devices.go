package main

import (
	"context"
	"fmt"

	v1 "k8s.io/api/core/v1"
	dra "k8s.io/api/resource/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

const (
	driver         = "gpu.load.muster"
	devicesPerNode = 8
)

// publishDevices creates the DeviceClass and one ResourceSlice per node.
func (w *world) publishDevices() error {
	api := w.client.ResourceV1()
	class := &dra.DeviceClass{ObjectMeta: meta.ObjectMeta{Name: driver}}
	class.Spec.Selectors = []dra.DeviceSelector{
		{CEL: &dra.CELDeviceSelector{Expression: fmt.Sprintf("device.driver == %q", driver)}}}
	if _, err := api.DeviceClasses().Create(w.ctx, class, meta.CreateOptions{}); err != nil {
		return err
	}
	return w.each(w.options.nodes, func(i int) error {
		node := nodeName(i)
		slice := &dra.ResourceSlice{ObjectMeta: meta.ObjectMeta{Name: node}, Spec: dra.ResourceSliceSpec{
			Driver: driver, NodeName: &node, Pool: dra.ResourcePool{Name: node, ResourceSliceCount: 1}}}
		for k := range devicesPerNode {
			slice.Spec.Devices = append(slice.Spec.Devices, dra.Device{Name: fmt.Sprintf("gpu-%d", k)})
		}
		_, err := api.ResourceSlices().Create(w.ctx, slice, meta.CreateOptions{})
		return err
	})
}

// addClaim creates a claim for one device, named after the pod, and makes the pod use it.
func (w *world) addClaim(p *v1.Pod) error {
	p.Spec.ResourceClaims = []v1.PodResourceClaim{{Name: "gpu", ResourceClaimName: &p.Name}}
	claim := &dra.ResourceClaim{ObjectMeta: meta.ObjectMeta{Name: p.Name}}
	claim.Spec.Devices.Requests = []dra.DeviceRequest{
		{Name: "gpu", Exactly: &dra.ExactDeviceRequest{DeviceClassName: driver}}}
	_, err := w.client.ResourceV1().ResourceClaims(w.ns).Create(w.ctx, claim, meta.CreateOptions{})
	return err
}

func (w *world) cleanDevices(ctx context.Context) error {
	api := w.client.ResourceV1()
	err := w.each(w.options.pods, func(i int) error {
		claims, none := api.ResourceClaims(w.ns), []byte(`{"metadata":{"finalizers":null}}`)
		if _, err := claims.Patch(ctx, podName(i), types.MergePatchType, none, meta.PatchOptions{}); err != nil {
			return err
		}
		return claims.Delete(ctx, podName(i), meta.DeleteOptions{})
	})
	if err != nil {
		return err
	}
	if err := api.DeviceClasses().Delete(ctx, driver, meta.DeleteOptions{}); err != nil {
		return err
	}
	return w.each(w.options.nodes, func(i int) error {
		return api.ResourceSlices().Delete(ctx, nodeName(i), meta.DeleteOptions{})
	})
}
