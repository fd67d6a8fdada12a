using Akka.Smr.Aggregates.Testing;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>The internals of Akka.Smr in a shard, which tests inspect but the package itself must not use.</summary>
internal static class InMemoryShardInternals
{
    extension(InMemoryShard shard)
    {
        public StateMachineVersions Versions => shard.Runner.Versions;

        public StateMachineInstance Copy => shard.Versions.Current;

        public ScheduledWork Agenda => shard.Versions.ScheduledWork;
    }
}
