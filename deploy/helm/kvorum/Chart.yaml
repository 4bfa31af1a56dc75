apiVersion: v2
name: kvorum
description: Deno KV that survives the loss of a machine
type: application
version: 0.7.0
kubeVersion: '>=1.25.0-0'
