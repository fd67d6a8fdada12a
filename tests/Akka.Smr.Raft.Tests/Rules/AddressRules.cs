using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>A configuration records the members' addresses and is updated when a member moves (§4.1).</summary>
public sealed class AddressRules
{
    [Fact]
    [Hazard(64)]
    public void Address_change_takes_one_configuration_entry_and_keeps_replication_progress()
    {
        var group = TestGroup.WithLeader(3);
        var members = TestGroup.Voters(3).Members.ToArray();
        members[1] = members[1] with { Address = "elsewhere" };
        group.Isolate(group[3]);
        var before = group[1].State.Configurations.LatestIndex;

        group.Change(group[1], members);
        var sent = group.InFlight.Count(
            envelope => envelope.To == group[2].Identity && envelope.Body is AppendEntries { Entries.IsEmpty: false });
        group.Settle();

        // The entry is sent immediately to the up-to-date follower. In a new replication session, the follower would be probed first.
        Assert.Equal(1, sent);
        Assert.Equal(ChangeOutcome.Succeeded, Assert.Single(group[1].EffectsOf(EffectKind.ChangeDone)).Outcome);
        Assert.True(group[1].State.Configurations.LatestIndex > before);
        Assert.Single(group[1].EffectsOf(EffectKind.ConfigurationInForce));
        Assert.Equal(["", "elsewhere", ""], group[2].Replica.Configuration!.Members.ToArray().Select(member => member.Address));
    }
}
