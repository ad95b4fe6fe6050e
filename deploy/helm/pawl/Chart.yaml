apiVersion: v2
name: pawl
description: The engine of Pawl in one of three shapes, and the workers of an application on it
home: https://github.com/pawl-go/pawl
kubeVersion: ">=1.29.0-0" # sidecar containers
version: 0.0.0 # make release sets both
appVersion: v0.0.0
