using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>
/// The feature level rises only once every member announces it. An entry is never skipped by a member that cannot read it.
/// </summary>
[Hazard(60)]
public sealed class VersionRules
{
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
    public void Leader_knows_the_common_version_once_all_members_have_answered_a_heartbeat()
    {
        var group = TestGroup.Of(3);
        group.Isolate(group[3]);
        group.Elect(1);
        Assert.Null(group[1].Replica.CommonVersion);
        Assert.Equal(
            (EntryCodec.Version, 0),
            (group[1].Replica.VersionReadBy(group[2].Identity), group[1].Replica.VersionReadBy(group[3].Identity)));
        Assert.Null(group[2].Replica.CommonVersion);

        group.Heal();
        group.Run(group.Options.HeartbeatInterval * 2);

        Assert.Equal(EntryCodec.Version, group[1].Replica.CommonVersion);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Level_is_refused_while_the_leader_or_a_follower_announces_a_lower_one(long held)
    {
        var group = TestGroup.WithLeader(3);
        Announce(group, held, 7);
        Assert.False(TryRaise(group));

        Announce(group, held, 8);

        Assert.True(TryRaise(group));
        Assert.Equal(8, group[1].Replica.VersionSeen);
    }

    [Fact]
    public void Level_above_the_version_of_its_entry_counts_as_seen()
    {
        var group = TestGroup.WithLeader(3);
        Announce(group, 3, 9);

        Assert.True(TryRaise(group, level: 9));
        Assert.Equal(9, group[1].Replica.VersionSeen);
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
    [InlineData(7)]
    [InlineData(EntryCodec.Version + 1)]
    public void Level_that_has_no_such_entry_is_refused(byte level) => Assert.False(TryRaise(TestGroup.WithLeader(3), level));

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
    public void Version_of_a_silent_member_is_inferred_from_the_log()
    {
        var group = TestGroup.WithLeader(3);
        Propose(group);
        group.Settle();
        group.Isolate(group[1]);
        group.Elect(2);

        Assert.Equal(0, group[2].Replica.VersionReadBy(group[1].Identity));
        Assert.Equal(2, group[2].Replica.CommonVersion);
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

    private static TestMember Propose(TestGroup group) => Propose(group, group[1], EntryKind.VettedCommand.Value);

    private static TestMember Propose(TestGroup group, TestMember leader, byte kind)
    {
        group.ClearRecorded();
        leader.Step(Input.Proposed(new[] { new Proposal(1, new EntryKind(kind), new byte[] { 7 }) }));
        return leader;
    }

    private static bool TryRaise(TestGroup group, byte level = 8)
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
