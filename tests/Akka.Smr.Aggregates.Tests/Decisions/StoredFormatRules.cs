using System.Collections.Immutable;
using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Tests.Handovers;
using Akka.Smr.Fidelity;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>The log determines what a shard stores, because a replica of version 1.1 may apply its entries until the upgrade.</summary>
public sealed class StoredFormatRules : IDisposable
{
    private static readonly ImmutableHashSet<string> AnyCase = ImmutableHashSet.Create<string>(StringComparer.OrdinalIgnoreCase);

    private readonly ActorSystem _system = ActorSystem.Create("formats", "akka.loglevel = OFF");

    public void Dispose() => _system.Dispose();

    [Fact]
    public void State_with_a_comparer_is_stored_only_after_the_upgrade()
    {
        var shard = Start<Club>();
        shard.Apply(shard.Decide("a", new Names(["ada"])));
        Assert.Throws<LossyStateException>(() => shard.Inner.Save().ToList());

        shard.Apply(EntryKind.AllUpgraded, []);
        shard.Restart();

        Assert.Equal(true, shard.Ask("a", "ADA"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Converted_state_has_every_member_only_if_its_version_was_activated_after_the_upgrade(bool isUpgraded)
    {
        var shard = Start<SecondCounter>();
        shard.Apply(shard.Decide("a", new Count(0)));
        if (isUpgraded)
            shard.Apply(EntryKind.AllUpgraded, []);

        shard.Apply(EntryKind.MachineVersion, VersionChange.Encode(2));
        shard.Apply(EntryKind.AllUpgraded, []);

        Assert.Equal(isUpgraded, shard.Inner.Save().Any(static part => HasUnsetMember(part)));
    }

    [Fact]
    public void Converted_row_has_the_format_of_the_entry_that_rewrites_it_although_it_was_read_earlier()
    {
        var shard = Start<SecondCounter>();
        shard.Apply(shard.Decide("a", new Count(0)));
        shard.Tell(new MoveToDisk());
        shard.Apply(EntryKind.MachineVersion, VersionChange.Encode(2));
        shard.Ask("a", "value");
        shard.Apply(EntryKind.AllUpgraded, []);

        shard.Tell(((DiskStatus)shard.Tell(new GetDiskStatus())!).Next!);
        shard.Restart();

        Assert.Contains(shard.Rows, static row => HasUnsetMember(row.Stored));
    }

    private static bool HasUnsetMember(ReadOnlyMemory<byte> stored) => stored.Span.IndexOf("\"Total\":0"u8) >= 0;

    private LoggedShard Start<T>()
        where T : AggregateBase
    {
        var shard = new LoggedShard(_system, Props.Create<T>(), 1);
        shard.Inner.Restore(1);
        shard.Apply(EntryKind.DecisionsOn, []);
        return shard;
    }

    internal sealed record Names(ImmutableHashSet<string> All);

    internal sealed record Count(int Value);

    internal sealed record Sum(int Total);

    internal sealed class Club : Aggregate<Names>
    {
        public Club()
            : base(new Names(AnyCase))
        {
            Command<Names>((_, joined) => Persist(joined));
            Event<Names>((state, joined) => new Names(state.All.Union(joined.All)));
            Query<string>((state, name) => state.All.Contains(name));
        }
    }

    internal sealed class FirstCounter : Aggregate<Count>
    {
        public FirstCounter()
        {
            Command<Count>((_, count) => Persist(count));
            Event<Count>((_, count) => count);
        }
    }

    [StateMachineVersion(2)]
    internal sealed class SecondCounter : Aggregate<Sum>
    {
        public SecondCounter()
        {
            Query<string>((state, _) => state.Total);
            Upgrade<Count>(Props.Create<FirstCounter>(), old => new Sum(old.Value));
        }
    }
}
