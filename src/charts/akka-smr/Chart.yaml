apiVersion: v2
name: akka-smr
description: The Akka.Smr server, or your own application with replicated actors, as a StatefulSet.
version: 1.4.0
appVersion: 1.4.0
kubeVersion: ">=1.30.0-0"
