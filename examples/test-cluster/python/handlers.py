"""An operator that keeps a ConfigMap for each Greeting. Simulate it with:

trireme simulate --setup definition.yaml -f greeting.yaml -- kopf run --standalone -A handlers.py
"""

import kopf
from kubernetes import client


@kopf.on.create("greetings.example.com", backoff=1)
def create_config_map(name, namespace, spec, **_):
    body = {"metadata": {"name": name}, "data": {"text": spec["text"]}}
    kopf.adopt(body)
    try:
        client.CoreV1Api().create_namespaced_config_map(namespace, body)
    except client.ApiException as error:
        # An earlier attempt may have created it without learning so.
        if error.status != 409:
            raise
    return {"configMap": name}
