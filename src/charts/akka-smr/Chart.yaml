apiVersion: v2
name: akka-smr
description: The Akka.Smr server, or your own application with replicated actors, as a StatefulSet.
version: 2.0.0
appVersion: 2.0.0
kubeVersion: ">=1.30.0-0"
