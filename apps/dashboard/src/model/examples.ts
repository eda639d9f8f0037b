import { apiVersionOf, type Kind } from './kinds.ts';

const deployment = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: hello
spec:
  replicas: 2
  selector:
    matchLabels:
      app: hello
  template:
    metadata:
      labels:
        app: hello
    spec:
      containers:
        - name: hello
          image: busybox
          imagePullPolicy: IfNotPresent
          command: [sh, -c, 'while true; do date; sleep 5; done']
`;

/** The text that the editor starts with: a Deployment that runs, or the head of an object of the open list. */
export const exampleOf = (kind: Kind | undefined): string =>
  !kind || ['pods', 'deployments.apps'].includes(kind.key)
    ? deployment
    : `apiVersion: ${apiVersionOf(kind)}\nkind: ${kind.kind}\nmetadata:\n  name: example\n`;
