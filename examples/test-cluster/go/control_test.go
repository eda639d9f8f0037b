// Run with: trireme test-cluster -- go test .
package example

import (
	"context"
	"encoding/json"
	"os"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/retry"
)

func connect(t *testing.T) *kubernetes.Clientset {
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	must(t, err)
	return kubernetes.NewForConfigOrDie(config)
}

// control calls an action of the control endpoint.
func control(t *testing.T, client *kubernetes.Clientset, action string, fields map[string]any) {
	body, err := json.Marshal(fields)
	must(t, err)
	request := client.RESTClient().Post().AbsPath("/apis/test.trireme.dev/v1", action)
	must(t, request.Body(body).Do(t.Context()).Error())
}

func TestCrashedPodIsRestarted(t *testing.T) {
	client := connect(t)
	pods := client.CoreV1().Pods("default")
	_, err := pods.Create(t.Context(), &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: "web"},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "web", Image: "example/web"}}},
	}, metav1.CreateOptions{})
	must(t, err)
	awaitRestarts := func(count int32) {
		must(t, wait.PollUntilContextTimeout(t.Context(), 100*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
			pod, err := pods.Get(ctx, "web", metav1.GetOptions{})
			all := pod.Status.ContainerStatuses
			return len(all) == 1 && all[0].Ready && all[0].RestartCount == count, err
		}))
	}

	awaitRestarts(0)
	control(t, client, "crash-pod", map[string]any{"name": "web"})
	awaitRestarts(1)
}

func TestUpdateSurvivesConflicts(t *testing.T) {
	client := connect(t)
	accounts := client.CoreV1().ServiceAccounts("default")
	control(t, client, "set-faults", map[string]any{"faults": []string{"conflicts"}, "count": 2})

	attempts := 0
	must(t, retry.RetryOnConflict(retry.DefaultRetry, func() error {
		attempts++
		account, err := accounts.Get(t.Context(), "default", metav1.GetOptions{})
		must(t, err)
		account.Labels = map[string]string{"team": "shop"}
		_, err = accounts.Update(t.Context(), account, metav1.UpdateOptions{})
		return err
	}))
	if attempts != 3 {
		t.Fatalf("got %d attempts, want 3", attempts)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
