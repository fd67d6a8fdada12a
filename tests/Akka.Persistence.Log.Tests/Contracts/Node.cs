using Akka.Configuration;

namespace Akka.Persistence.Log.Tests.Contracts;

/// <summary>An actor system with a journal and a snapshot store. A test can terminate it early.</summary>
internal sealed class Node(string config) : TestKit.Xunit2.TestKit(ConfigurationFactory.ParseString(config).WithFallback(Common))
{
    private static readonly Config Common = ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = ERROR
          test.single-expect-default = 20 s
          test.filter-leeway = 20 s
          persistence.publish-plugin-commands = on
          persistence.journal-plugin-fallback.replay-filter.mode = fail
          actor {
            serializers.letter = "{{typeof(ActorRefPayloadSerializer).AssemblyQualifiedName}}"
            serialization-bindings { "{{typeof(ActorRefPayload).AssemblyQualifiedName}}" = letter }
          }
        }
        """).WithFallback(LogPersistence.DefaultConfig);

    public Actor.IActorRef Journal => Persistence.Instance.Apply(Sys).JournalFor("");

    public Actor.IActorRef Snapshots => Persistence.Instance.Apply(Sys).SnapshotStoreFor("");
}
