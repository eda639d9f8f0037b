"""Run with: trireme test-cluster -f definition.yaml -- pytest"""

from kopf.testing import KopfRunner
from kubernetes import client, config, watch

config.load_kube_config()
objects = client.CustomObjectsApi()
GREETINGS = ("example.com", "v1", "default", "greetings")


def control(action, **fields):
    """Calls an action of the control endpoint."""
    return objects.create_cluster_custom_object("test.trireme.dev", "v1", action, fields)


def test_operator_survives_a_lost_answer():
    control("set-faults", faults=["lost-answers"], resources=["configmaps"], count=1)
    greeting = {"apiVersion": "example.com/v1", "kind": "Greeting", "metadata": {"name": "hi"}, "spec": {"text": "Hi"}}
    objects.create_namespaced_custom_object(*GREETINGS, greeting)

    with KopfRunner(["run", "--standalone", "-A", "handlers.py"], timeout=60):
        events = watch.Watch().stream(objects.list_namespaced_custom_object, *GREETINGS, timeout_seconds=60)
        assert any("create_config_map" in event["object"].get("status", {}) for event in events)

    [fault] = control("set-faults", faults=[])["caused"]
    assert fault["request"] == "create configmaps default/hi"
    assert client.CoreV1Api().read_namespaced_config_map("hi", "default").data == {"text": "Hi"}
