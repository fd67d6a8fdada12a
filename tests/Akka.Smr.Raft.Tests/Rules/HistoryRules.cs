using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>
/// Member 1 has committed entries with member 3 while member 2 was down. Member 3 then starts from an old copy of its disk, and continues
/// with member 2. Member 1 must halt when it returns, and keep its log.
/// </summary>
[Hazard(101)]
public sealed class HistoryRules
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly RaftOptions Options = new() { TrailingEntries = 0 };

    public static IEnumerable<object[]> Forks() =>
        from later in (int[])[1, 20]
        from elections in (int[])[0, 1, 3]
        from compacts in (Compacting[])[Compacting.None, Compacting.Returning, Compacting.Leader, Compacting.Both]
        select new object[] { later, elections, compacts };

    /// <summary>With one election in the lost part, its term is used twice. With three, the returning member has the later term.</summary>
    [Theory]
    [MemberData(nameof(Forks))]
    public void Member_with_lost_entries_halts_and_keeps_them_while_the_majority_continues(int later, int elections, Compacting compacts)
    {
        var group = Fork(elections, later, compacts);
        var stored = group[1].ReadDisk();

        group[1].Restart();
        group.Run(Second);

        AssertHalted(group[1]);
        Assert.Equal(stored.Snapshot, group[1].ReadDisk().Snapshot);
        Assert.Equal(stored.Entries, group[1].ReadDisk().Entries);
        Commit(group, "more", 1);
        Assert.Contains("more", group[2].Commands);
    }

    [Theory]
    [MemberData(nameof(Forks))]
    public void Member_without_a_leader_halts_on_the_report_of_another_history(int later, int elections, Compacting compacts)
    {
        var group = Fork(elections, later, compacts);
        var report = Input.HistoryReported(group[2].Replica.LastCommitted.Id, group[2].Replica.Lineage);
        group[3].Step(report);
        Assert.Empty(group[3].EffectsOf(EffectKind.Halt));
        group[2].Crash();
        group[3].Crash();
        group[1].Restart();

        group[1].Step(report);
        group.Run(Second);

        AssertHalted(group[1]);
    }

    /// <summary>The leader's term starts after the member's last entry, so only an append or a snapshot shows the conflict.</summary>
    [Theory]
    [InlineData(0, Compacting.None)]
    [InlineData(1, Compacting.None)]
    [InlineData(1, Compacting.Returning)]
    [InlineData(0, Compacting.Leader)]
    [InlineData(1, Compacting.Leader)]
    [InlineData(1, Compacting.Both)]
    public void Conflict_in_an_earlier_term_of_the_leader_is_found(int elections, Compacting compacts)
    {
        var group = Fork(elections, later: 20, compacts);
        ElectAgain(group, 2);
        var last = group[1].ReadDisk().Entries;

        group[1].Restart();
        group.Run(Second);

        AssertHalted(group[1]);
        Assert.Equal(last, group[1].ReadDisk().Entries);
        Assert.Empty(group[1].EffectsOf(EffectKind.StageSnapshot));
    }

    [Fact]
    public void Halt_is_reported_once_it_is_stored_and_recurs_after_a_restart_without_any_peer()
    {
        var group = Fork(elections: 0, later: 1, Compacting.None);
        group[1].WritesAtOnce = false;
        group[1].Restart();
        group.Run(Second);
        var read = group.Read(group[1]);
        Assert.Equal([read], Assert.Single(group[1].EffectsOf(EffectKind.ReadFailed)).Waiters.ToArray());
        Assert.Empty(group[1].EffectsOf(EffectKind.Halt));

        group[1].FinishAllWrites();
        var detail = AssertHalted(group[1]);
        group.Isolate(group[1]);
        group[1].ClearRecorded();
        group[1].Restart();

        Assert.Equal(detail, AssertHalted(group[1]));
        Assert.Empty(group[1].Sent);
    }

    [Fact]
    public void Halt_is_reported_if_its_record_cannot_be_written()
    {
        var group = Fork(elections: 0, later: 1, Compacting.None);
        group[1].Restart();
        group[1].WritesAtOnce = false;
        group.Run(Second);

        group[1].Step(Input.StorageFailed(group[1].Writing!.Number));

        AssertHalted(group[1]);
    }

    [Fact]
    public void Member_that_only_rejects_an_earlier_leader_of_another_history_keeps_running()
    {
        var group = Fork(elections: 0, later: 1, Compacting.None);
        var start = new EntryFingerprint(new EntryId(new LogIndex(1), new Term(1)), TermHash: 7);

        group.Receive(new Envelope(group.Id, group[1].Identity, group[3].Identity, new Term(1), new Heartbeat(1, 1, default, 0))
        {
            TermStart = start,
            IsTermStartCommitted = true,
        });

        Assert.Equal(RoleKind.Follower, group[3].Replica.Role);
    }

    [Fact]
    public void Read_index_of_a_leader_that_sends_no_term_start_is_compared_with_the_committed_entries()
    {
        var group = Fork(elections: 0, later: 1, Compacting.Returning);
        var (term, commit) = (group[2].Replica.Term.Value, group[2].Replica.CommitIndex);
        group[1].Restart();
        group.Inject(group[2], group[1], term, new Heartbeat(1, 1, default, 0));
        group.Read(group[1]);
        var request = Assert.Single(group[1].SentTo<ReadIndexRequest>(group[2]));

        group.Inject(group[2], group[1], term, new ReadIndexResponse(request.Incarnation, request.Context, true, commit));

        AssertHalted(group[1]);
        Assert.Empty(group[1].EffectsOf(EffectKind.ReadReady));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Leader_halts_if_a_follower_has_committed_more_than_the_leader_has(bool isHeartbeat)
    {
        var group = TestGroup.WithLeader(3);
        var index = new LogIndex(9);

        group.Inject(
            group[2], group[1], 1, isHeartbeat ? new HeartbeatResponse(1, 1, index, 0, 1) : new AppendResponse(1, true, index, default));

        AssertHalted(group[1]);
    }

    [Fact]
    public void Second_leader_of_a_term_halts_its_follower()
    {
        var group = TestGroup.WithLeader(3);

        group.Inject(group[3], group[2], 1, new Heartbeat(1, 1, default, 0));

        AssertHalted(group[2]);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Restarted_standby_refuses_the_snapshot_of_a_source_that_has_lost_its_entries(int elections)
    {
        var group = Fork(elections, later: 20, Compacting.Leader);
        var standby = group.AddBlank(TestGroup.Named(4));
        standby.Step(Input.CopyOffered(group[1].Identity, group.BootstrapSnapshot));
        standby.Step(Input.Copied(EntryId.Zero, group[1].ReadDisk().Entries.ToArray()));
        standby.Restart();
        var snapshot = group[2].State.Snapshot!;

        Assert.NotNull(standby.Replica.FindConflict(snapshot));
        Assert.Null(group[3].Replica.FindConflict(snapshot));
        standby.Step(Input.CopyOffered(group[2].Identity, snapshot));

        AssertHalted(standby);
        Assert.Empty(standby.EffectsOf(EffectKind.StageSnapshot));
    }

    /// <summary>The entries of term 1 were committed only in term 3, so the leader of term 2 may lack them (figure 3.7).</summary>
    [Fact]
    public void Copying_replica_only_rejects_a_leader_that_was_deposed_before_its_entries_were_committed()
    {
        var group = TestGroup.WithLeader(3);
        Commit(group, "a", 2);
        var standby = group.AddBlank(TestGroup.Named(4));
        standby.Step(Input.CopyOffered(group[1].Identity, group.BootstrapSnapshot));
        standby.Step(Input.SourceTerm(new Term(3)));
        standby.Step(Input.Copied(EntryId.Zero, group[1].ReadDisk().Entries.ToArray()));
        var start = new EntryFingerprint(new EntryId(standby.Replica.CopiedIndex, new Term(2)), TermHash: 7);

        group.Receive(new Envelope(group.Id, group[2].Identity, standby.Identity, new Term(2), new Heartbeat(1, 1, default, 0))
        {
            TermStart = start,
        });

        Assert.Equal((RoleKind.Follower, new Term(3)), (standby.Replica.Role, standby.Replica.Term));
    }

    [Fact]
    public void Commit_index_gets_a_record_of_its_own_only_if_no_record_covers_a_committed_command()
    {
        var group = TestGroup.WithLeader(3);
        group[1].Step(Input.CommitRecordWanted());
        Assert.Empty(group[1].EffectsOf(EffectKind.Persist));
        group.Propose(group[1], "a");
        group.Settle();
        group.ClearRecorded();

        group[1].Step(Input.CommitRecordWanted());
        group[1].Step(Input.CommitRecordWanted());

        Assert.Single(group[1].EffectsOf(EffectKind.Persist));
        Assert.Equal(group[1].Replica.CommitIndex, group[1].ReadDisk().Committed);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Snapshot_keeps_a_bounded_number_of_terms_and_a_member_that_is_older_still_follows()
    {
        var group = TestGroup.WithLeader(3, Options);
        Commit(group, "a", 1);
        group[3].Crash();
        for (var i = 0; i < LogLineage.MaxTerms + 2; i++)
            ElectAgain(group, 1);
        var snapshot = Compact(group[1]);

        group[3].Restart();
        group.Run(Second);
        group[3].Step(Input.SnapshotStaged(snapshot.Transfer));

        Assert.Equal(LogLineage.MaxTerms, snapshot.Lineage.Starts.Length);
        Assert.Equal((RoleKind.Follower, snapshot.Id), (group[3].Replica.Role, group[3].Replica.SnapshotId));
    }

    /// <summary>Returns the group with member 1 down, and member 2 as the leader of the second history.</summary>
    private static TestGroup Fork(int elections, int later, Compacting compacts)
    {
        var group = TestGroup.WithLeader(3, Options);
        Commit(group, "shared", 2);
        var copy = group[3].Disk.ToArray();
        group[2].Crash();
        for (var i = 0; i < elections; i++)
            ElectAgain(group, 1);
        Commit(group, "lost", 5);
        if (compacts is Compacting.Returning or Compacting.Both)
            Compact(group[1]);
        group[1].Step(Input.CommitRecordWanted());
        group[1].Crash();

        group[3].RestartFrom(copy);
        group[2].Restart();
        group.Elect(2);
        Commit(group, "later", later);
        if (compacts is Compacting.Leader or Compacting.Both)
            Compact(group[2]);
        group.ClearRecorded();
        return group;
    }

    private static void ElectAgain(TestGroup group, long id)
    {
        group[id].Restart();
        group.Elect(id);
    }

    private static void Commit(TestGroup group, string command, int times)
    {
        for (var i = 0; i < times; i++)
            group.Propose(group.Leader!, command);
        group.Run(Second / 4);
    }

    private static SnapshotMeta Compact(TestMember member)
    {
        member.Step(Input.SnapshotWanted());
        SnapshotRules.FinishSnapshot(member);
        Assert.Equal(member.Replica.CommitIndex, member.Replica.LogBase.Index);
        return member.State.Snapshot!;
    }

    private static string AssertHalted(TestMember member)
    {
        var halt = Assert.Single(member.EffectsOf(EffectKind.Halt));
        Assert.Equal(HaltReason.TwoHistories, halt.HaltReason);
        return halt.Detail;
    }

    /// <summary>The members that have replaced their log with a snapshot.</summary>
    public enum Compacting
    {
        None,
        Returning,
        Leader,
        Both,
    }
}
