apiVersion: v2
name: akka-smr
description: The Akka.Smr server, or your own application with replicated actors, as a StatefulSet.
version: 2.1.0
appVersion: 2.1.0
kubeVersion: ">=1.30.0-0"
