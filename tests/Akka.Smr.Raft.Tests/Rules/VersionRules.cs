using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>
/// Entries of a newer version are written only once every member can read them, and are never skipped by a member that cannot.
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

    [Fact]
    public void Entry_is_refused_while_one_member_cannot_read_its_version()
    {
        var group = TestGroup.WithLeader(3);
        Answer(group, 3, supports: 1);
        Assert.Equal(1, group[1].Replica.CommonVersion);

        Assert.Equal(RefusalReason.Invalid, Assert.Single(Propose(group).EffectsOf(EffectKind.Refused)).Reason);

        Answer(group, 3, supports: 2);
        Assert.Single(Propose(group).EffectsOf(EffectKind.Admitted));
    }

    [Theory]
    [InlineData(8)]
    [InlineData(9)]
    public void Timer_and_effect_entries_are_refused_until_all_members_can_read_them(byte kind)
    {
        var group = TestGroup.WithLeader(3);
        Answer(group, 3, supports: 3);
        Assert.Equal(RefusalReason.Invalid, Assert.Single(Propose(group, kind).EffectsOf(EffectKind.Refused)).Reason);

        Answer(group, 3, supports: 4);
        Assert.Single(Propose(group, kind).EffectsOf(EffectKind.Admitted));
        Assert.Equal(4, Written(group[1].Replica.Read(group[1].Replica.LastEntry.Index, group[1].Replica.LastEntry.Index, 1).Span[0])[0]);
    }

    [Theory]
    [InlineData(6, 22)]
    [InlineData(7, 23)]
    [InlineData(8, 24)]
    [InlineData(9, 25)]
    [Hazard(85)]
    public void Checked_entries_are_written_in_version_5_and_only_when_all_members_read_it(byte plain, byte kind)
    {
        Assert.Equal((kind, plain), (new EntryKind(plain).Checked.Value, new EntryKind(kind).Unchecked.Value));
        var group = TestGroup.WithLeader(3);
        Answer(group, 3, supports: 4);
        Assert.Equal(RefusalReason.Invalid, Assert.Single(Propose(group, kind).EffectsOf(EffectKind.Refused)).Reason);

        Answer(group, 3, supports: 5);
        Assert.Single(Propose(group, kind).EffectsOf(EffectKind.Admitted));
        var last = group[1].Replica.LastEntry.Index;
        Assert.Equal(5, Written(group[1].Replica.Read(last, last, 1).Span[0])[0]);
    }

    [Fact]
    public void Member_that_is_down_blocks_timer_entries_only_for_an_election_timeout()
    {
        var group = TestGroup.WithLeader(3);
        group.Isolate(group[1]);
        group.Elect(2);
        Assert.Equal(
            RefusalReason.Invalid, Assert.Single(Propose(group, group[2], EntryKind.TimeDue.Value).EffectsOf(EffectKind.Refused)).Reason);

        group.Run(group.Options.ElectionTimeoutMin);
        Assert.Single(Propose(group, group[2], EntryKind.TimeDue.Value).EffectsOf(EffectKind.Admitted));
        Assert.Single(Propose(group, group[2], EntryKind.VettedCommand.Value).EffectsOf(EffectKind.Admitted));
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

    private static TestMember Propose(TestGroup group) => Propose(group, EntryKind.VettedCommand.Value);

    private static TestMember Propose(TestGroup group, byte kind) => Propose(group, group[1], kind);

    private static TestMember Propose(TestGroup group, TestMember leader, byte kind)
    {
        group.ClearRecorded();
        leader.Step(Input.Proposed(new[] { new Proposal(1, new EntryKind(kind), new byte[] { 7 }) }));
        return leader;
    }

    /// <summary>Makes a member respond to the leader's next heartbeat round as if it supported another version.</summary>
    private static void Answer(TestGroup group, long id, int supports)
    {
        group.ClearRecorded();
        group.Advance(group.Options.HeartbeatInterval);
        group[1].FireTimer();
        var beat = (Heartbeat)group[1].Sent.Last(envelope => envelope.Body is Heartbeat && envelope.To == group[id].Identity).Body;
        group.Inject(
            group[id], group[1], group[1].Replica.Term.Value, new HeartbeatResponse(beat.Session, beat.Round, LogIndex.Zero, 0, supports));
        group.Lose(_ => true);
    }
}
