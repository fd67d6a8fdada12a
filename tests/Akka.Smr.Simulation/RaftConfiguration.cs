// The namespace Akka.Configuration takes precedence over any using directive, so this project needs an alias for the Raft configuration.
global using RaftConfiguration = Akka.Smr.Raft.Membership.Configuration;
