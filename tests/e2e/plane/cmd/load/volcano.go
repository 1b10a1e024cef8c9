package main

import (
	"context"
	"fmt"

	v1 "k8s.io/api/core/v1"
)

func (w *world) volcanoGroups() string {
	return "/apis/scheduling.volcano.sh/v1beta1/namespaces/" + w.ns + "/podgroups"
}

// createVolcanoGroup does the work of Volcano's controller, which gives single pods a group too.
func (w *world) createVolcanoGroup(i int) error {
	body := fmt.Appendf(nil, `{"apiVersion":"scheduling.volcano.sh/v1beta1","kind":"PodGroup",`+
		`"metadata":{"name":%q},"spec":{"minMember":%d,"queue":"default"}}`, gangName(i), w.options.size)
	return w.client.Discovery().RESTClient().Post().AbsPath(w.volcanoGroups()).
		SetHeader("Content-Type", "application/json").Body(body).Do(w.ctx).Error()
}

func joinVolcanoGroup(p *v1.Pod, name string) {
	p.Annotations = map[string]string{"scheduling.k8s.io/group-name": name}
}

func (w *world) cleanVolcanoGroups(ctx context.Context) error {
	return w.each(w.options.pods/w.options.size, func(i int) error {
		return w.client.Discovery().RESTClient().Delete().AbsPath(w.volcanoGroups(), gangName(i)).Do(ctx).Error()
	})
}
