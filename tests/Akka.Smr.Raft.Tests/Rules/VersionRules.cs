using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>
/// The newest feature level needs every member's announcement. An entry is never skipped by a member that cannot read it.
/// </summary>
[Hazard(60)]
public sealed class VersionRules
{
    private const byte Previous = EntryCodec.Version - 1;

    private static readonly Entry Vetted = new(new EntryId(new LogIndex(1), new Term(1)), EntryKind.VettedCommand, 0, 0, new byte[] { 7 });

    [Fact]
    public void Entry_that_a_version_1_reader_would_skip_is_written_in_version_2()
    {
        Assert.Equal(1, Written(new Entry(Vetted.Id, EntryKind.Command, 0, 0, Vetted.Payload))[0]);
        var bytes = Written(Vetted);
        Assert.Equal(2, bytes[0]);

        var read = EntryCodec.TryRead(bytes, out var consumed);

        Assert.Equal((EntryKind.VettedCommand, bytes.Length), (read!.Kind, consumed));
        bytes[0] = 1;
        Assert.Null(EntryCodec.TryRead(bytes, out _));
        bytes[0] = 3;
        Assert.Null(EntryCodec.TryRead(bytes, out _));
        bytes[0] = EntryCodec.Version;
        Assert.Null(EntryCodec.TryRead(bytes, out _));
    }

    [Fact]
    public void Leader_knows_the_version_of_a_member_once_it_has_answered_a_heartbeat()
    {
        var group = TestGroup.Of(3);
        group.Isolate(group[3]);
        group.Elect(1);
        Assert.Equal(
            (EntryCodec.Version, 0),
            (group[1].Replica.VersionReadBy(group[2].Identity), group[1].Replica.VersionReadBy(group[3].Identity)));

        group.Heal();
        group.Run(group.Options.HeartbeatInterval * 2);

        Assert.Equal(EntryCodec.Version, group[1].Replica.VersionReadBy(group[3].Identity));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Level_is_refused_while_the_leader_or_a_follower_announces_a_lower_one(long held)
    {
        var group = TestGroup.WithLeader(3);
        Announce(group, held, Previous);
        Assert.False(TryRaise(group));

        Announce(group, held, EntryCodec.Version);

        Assert.True(TryRaise(group));
        Assert.Equal(EntryCodec.Version, group[1].Replica.VersionSeen);
    }

    [Fact]
    public void Level_of_the_previous_release_needs_no_announcement()
    {
        var group = TestGroup.WithLeader(3);
        group.Isolate(group[3]);
        Announce(group, 2, 7);
        group.Run(group.Options.ElectionTimeoutMin);

        Assert.True(TryRaise(group, Previous));
        Assert.Equal(Previous, group[1].Replica.VersionSeen);
    }

    [Fact]
    public void Level_is_refused_while_a_member_that_has_announced_it_is_silent()
    {
        var group = TestGroup.WithLeader(3);
        group.Isolate(group[3]);
        group.Run(group.Options.ElectionTimeoutMin);

        Assert.False(TryRaise(group));
    }

    [Theory]
    [InlineData(Previous - 1)]
    [InlineData(EntryCodec.Version + 1)]
    public void Level_that_this_release_does_not_write_is_refused(byte level) => Assert.False(TryRaise(TestGroup.WithLeader(3), level));

    [Theory]
    [InlineData(6, 22)]
    [InlineData(7, 23)]
    [InlineData(8, 24)]
    [InlineData(9, 25)]
    [Hazard(85)]
    public void Checked_entries_are_written_in_version_5(byte plain, byte kind)
    {
        Assert.Equal((kind, plain), (new EntryKind(plain).Checked.Value, new EntryKind(kind).Unchecked.Value));
        Assert.Equal(5, Written(new Entry(Vetted.Id, new EntryKind(kind), 0, 0, Vetted.Payload))[0]);
    }

    [Fact]
    public void Member_that_is_down_blocks_no_entry_of_the_previous_release()
    {
        var group = TestGroup.WithLeader(3);
        group.Isolate(group[1]);
        group.Elect(2);

        Assert.Single(Propose(group, group[2], EntryKind.TimeDue.Value).EffectsOf(EffectKind.Admitted));
        Assert.Single(Propose(group, group[2], EntryKind.VettedCommand.Strict.Value).EffectsOf(EffectKind.Admitted));
    }

    [Fact]
    public void Reported_version_expires_after_an_election_timeout()
    {
        var group = TestGroup.WithLeader(3);
        group.Isolate(group[3]);
        group.Run(group.Options.ElectionTimeoutMin);

        Assert.Equal(
            (EntryCodec.Version, 0),
            (group[1].Replica.VersionReadBy(group[2].Identity), group[1].Replica.VersionReadBy(group[3].Identity)));
    }

    private static byte[] Written(Entry entry)
    {
        var bytes = new byte[EntryCodec.SizeOf(entry)];
        EntryCodec.Write(entry, bytes);
        return bytes;
    }

    private static TestMember Propose(TestGroup group, TestMember leader, byte kind)
    {
        group.ClearRecorded();
        leader.Step(Input.Proposed(new[] { new Proposal(1, new EntryKind(kind), new byte[] { 7 }) }));
        return leader;
    }

    private static bool TryRaise(TestGroup group, byte level = EntryCodec.Version)
    {
        var before = group[1].Replica.LastEntry;
        group[1].Step(Input.Proposed(new[] { new Proposal(1, EntryKind.FeatureLevel, new byte[] { level, 0, 0, 0 }) }));
        return group[1].Replica.LastEntry != before;
    }

    private static void Announce(TestGroup group, long id, int level)
    {
        group[id].Replica.State.AnnouncedVersion = level;
        group.Run(group.Options.HeartbeatInterval * 2);
    }
}
