using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Simulation.Checkers;
using Akka.Smr.Simulation.Liveness;
using Akka.Smr.Simulation.Runs;
using Akka.Smr.Simulation.World;
using Xunit;

namespace Akka.Smr.Simulation;

/// <summary>Verifies that the checks in the safety monitor, and the checks of a whole run, detect violations.</summary>
[Trait("Category", "Quick")]
public sealed class RaftSafetyMonitorTests
{
    private static readonly Identity Me = new(new MemberId(1), new StorageId(1));
    private static readonly Identity You = new(new MemberId(2), new StorageId(2));
    private static readonly Identity Other = new(new MemberId(3), new StorageId(3));

    [Fact]
    public void Recovery_finds_another_vote_a_missing_entry_another_term_and_another_snapshot()
    {
        var disk = new SimulatedDisk(0, new MemberId(1), MemberKind.Full, null);
        disk.Begin(new StorageRecord(1, Hard(2, Me), null, null, new[] { Entry(1, 1), Entry(2, 2) }));
        disk.CompleteWrite();
        var recovered = disk.Recover();
        Recovery.CheckRecovered(0, recovered, disk.DurableHard, disk.Durable, disk.Snapshot);
        Recovery.CheckInitialState(0, Hard(2, Me), Id(2, 2), disk.DurableHard, disk.Durable);

        var other = new ShadowLog();
        other.Append(Entry(1, 1));
        var founding = SnapshotMeta.Founding(new GroupId(Guid.Empty, 1), Configuration.Create([new Member(Me, MemberRole.Voter)]));
        Broken("Recovery", () => Recovery.CheckRecovered(0, recovered, Hard(2, You), disk.Durable, disk.Snapshot));
        Broken("Recovery", () => Recovery.CheckRecovered(0, recovered, disk.DurableHard, other, disk.Snapshot));
        other.Append(Entry(2, 1));
        Broken("Recovery", () => Recovery.CheckRecovered(0, recovered, disk.DurableHard, other, disk.Snapshot));
        Broken("Recovery", () => Recovery.CheckRecovered(0, recovered, disk.DurableHard, disk.Durable, founding));
        Broken("Recovery", () => Recovery.CheckInitialState(0, Hard(3, default), Id(2, 2), disk.DurableHard, disk.Durable));
        Broken("Recovery", () => Recovery.CheckInitialState(0, Hard(2, Me), Id(1, 1), disk.DurableHard, disk.Durable));
    }

    [Fact]
    public void Campaign_with_a_stalled_disk_as_a_non_voter_or_without_pre_votes_is_found()
    {
        var three = Configuration.Create(
            [new Member(Me, MemberRole.Voter), new Member(You, MemberRole.Voter), new Member(Other, MemberRole.Voter)]);
        CampaignRule.OnCampaignStarted(0, isStalled: false, isKnownToVote: true);
        Broken("CampaignRule", () => CampaignRule.OnCampaignStarted(0, isStalled: true, isKnownToVote: true));
        Broken("CampaignRule", () => CampaignRule.OnCampaignStarted(0, isStalled: false, isKnownToVote: false));

        var rule = new CampaignRule();
        rule.OnPreVoteGranted(1, 4, Me);
        rule.OnCandidacy(0, 4, three);
        Broken("CampaignRule", () => rule.OnCandidacy(0, 5, three));
        Broken("CampaignRule", () => rule.OnCandidacy(2, 4, three));
    }

    [Fact]
    public void Stickiness_violation_is_found()
    {
        var request = new Envelope(new GroupId(Guid.Empty, 1), You, Me, new Term(3), new RequestVote(Id(4, 2), Force: false));
        Stickiness.OnVoteRequest(0, request, Hard(2, Me), Hard(2, Me));
        Stickiness.OnVoteRequest(0, request with { Body = new RequestVote(Id(4, 2), Force: true) }, Hard(2, Me), Hard(3, You));
        Broken("Stickiness", () => Stickiness.OnVoteRequest(0, request, Hard(2, Me), Hard(3, default)));
        Stickiness.OnPreVoteGranted(0, request, isBound: false, hasJustVoted: false);
        Broken("Stickiness", () => Stickiness.OnPreVoteGranted(0, request, isBound: true, hasJustVoted: false));
        Broken("Stickiness", () => Stickiness.OnPreVoteGranted(0, request, isBound: false, hasJustVoted: true));
    }

    [Fact]
    public void Leader_that_continues_without_a_quorum_is_found()
    {
        var three = Configuration.Create(
            [new Member(Me, MemberRole.Voter), new Member(You, MemberRole.Voter), new Member(Other, MemberRole.Voter)]);
        var contact = new CheckQuorum(patience: 10);
        contact.OnResponse(1, 95);
        contact.Reset(100);
        contact.OnTick(0, 110, three);
        Broken("CheckQuorum", () => contact.OnTick(0, 111, three));
        contact.OnResponse(2, 111);
        contact.OnTick(0, 121, three);
        Broken("CheckQuorum", () => contact.OnTick(0, 122, three));
    }

    [Fact]
    public void TimeoutNow_to_a_target_that_lacks_durable_entries_is_found()
    {
        var durable = new ShadowLog();
        durable.Append(Entry(1, 1));
        TransferRule.OnTimeoutNow(0, Id(1, 1), 1, durable);
        Broken("TransferRule", () => TransferRule.OnTimeoutNow(0, Id(2, 1), 1, durable));
        Broken("TransferRule", () => TransferRule.OnTimeoutNow(0, Id(1, 2), 1, durable));
    }

    [Fact]
    public void Decreasing_match_index_is_found()
    {
        var late = new Envelope(
            new GroupId(Guid.Empty, 1), You, Me, new Term(3), new AppendResponse(1, true, new LogIndex(4), EntryId.Zero));
        MatchMonotonic.OnResponse(0, late, new LogIndex(5), new LogIndex(5));
        MatchMonotonic.OnResponse(0, late, new LogIndex(3), new LogIndex(4));
        Broken("MatchMonotonic", () => MatchMonotonic.OnResponse(0, late, new LogIndex(5), new LogIndex(4)));
    }

    [Fact]
    public void Stray_message_that_changes_state_is_found()
    {
        var group = new GroupId(Guid.Empty, 1);
        var envelope = new Envelope(group, You, Me, new Term(3), new TimeoutNow());
        Assert.False(Strays.IsStray(envelope, group, Me));
        Assert.True(Strays.IsStray(envelope, group with { Epoch = 2 }, Me));
        Assert.True(Strays.IsStray(envelope, new GroupId(new Guid(1, 0, 0, new byte[8]), 1), Me));
        Assert.True(Strays.IsStray(envelope, group, new Identity(Me.Member, new StorageId(9))));

        var standing = new ObservableState(RoleKind.Follower, Hard(2, Me), You, Id(4, 2), new LogIndex(3));
        Strays.OnReceived(0, envelope, standing, standing);
        Broken("Strays", () => Strays.OnReceived(0, envelope, standing, standing with { Hard = Hard(3, default) }));
        Broken("Strays", () => Strays.OnReceived(0, envelope, standing, standing with { Last = Id(5, 2) }));
        Broken("Strays", () => Strays.OnReceived(0, envelope, standing, standing with { Role = RoleKind.Candidate }));
    }

    [Fact]
    public void Leader_ready_before_its_no_op_is_applied_is_found()
    {
        var group = Running();
        var leader = group.FindLeader()!;
        var noop = group.Monitor.Committed.Last;
        group.Monitor.LeaderBecomesReady(leader, isReady: true, noop);
        group.Monitor.LeaderBecomesReady(leader, isReady: false, noop with { Index = noop.Index.Next });
        Broken("LeaderReady", () => group.Monitor.LeaderBecomesReady(leader, isReady: true, noop with { Index = noop.Index.Next }));
        Broken("LeaderReady", () => group.Monitor.LeaderBecomesReady(leader, isReady: true, noop with { Term = noop.Term.Next }));
    }

    [Fact]
    public void Leader_message_from_an_unelected_member_is_found()
    {
        var group = Running();
        var leader = group.FindLeader()!;
        var other = group.Nodes.First(node => node != leader);
        group.Monitor.OnSend(leader, Append(leader, other, leader.Term));
        group.Monitor.OnSend(leader, Beat(leader, other, leader.Term));
        Broken("ElectionSafety", () => group.Monitor.OnSend(other, Append(other, leader, leader.Term)));
        Broken("ElectionSafety", () => group.Monitor.OnSend(other, Beat(other, leader, leader.Term)));
        Broken("ElectionSafety", () => group.Monitor.OnSend(leader, Append(leader, other, leader.Term.Next)));

        Envelope Append(SimulatedNode from, SimulatedNode to, Term term) =>
            Say(from, to, term, new AppendEntries(1, EntryId.Zero, from.Replica!.CommitIndex, default));

        Envelope Beat(SimulatedNode from, SimulatedNode to, Term term) => Say(from, to, term, new Heartbeat(99, 99, LogIndex.Zero, 0));

        Envelope Say(SimulatedNode from, SimulatedNode to, Term term, Message body) =>
            new(group.Id, from.Disk.Identity, to.Disk.Identity, term, body);
    }

    [Fact]
    public void Halt_for_any_reason_but_a_storage_failure_is_a_violation()
    {
        var group = Running();
        var node = group.Nodes[0];
        node.Step(Input.StorageFailed(1));
        Assert.False(node.IsUp);

        // Completing a record that was never issued breaks an invariant, which indicates a bug in the host or the core.
        var other = group.Nodes[1];
        Broken("Halt", () => other.Step(Input.Persisted(1_000_000)));
    }

    [Fact]
    public void Term_growth_without_a_possible_leader_is_found()
    {
        var found = new HashSet<string>();
        for (var seed = 1UL; seed <= 300 && !found.Contains("TermGrowth"); seed++)
        {
            var group = new SimulatedGroup(SimulationParameters.Of(seed), []);
            group.RunUntil(100 * SimulationParameters.Ms);

            // Injects ever higher terms, like a member that campaigns and cannot win.
            for (var i = 1; i <= 40; i++)
            {
                var claim = new Envelope(
                    group.Id,
                    group.Nodes[1].Disk.Identity,
                    group.Nodes[0].Disk.Identity,
                    new Term(100 * i),
                    new RequestVoteResponse(false));
                group.Events.Add(
                    new SimulationEvent(group.Now + (i * 250 * SimulationParameters.Ms), SimulationEventKind.Message, 0, 0, 0, claim));
            }

            if (Record.Exception(() => new LivenessPhase(group).Run()) is RuleViolationException broken)
                found.Add(broken.Rule);
        }

        Assert.Contains("TermGrowth", found);
        Assert.Contains("Liveness", found);
    }

    [Fact]
    public void A_run_that_does_too_little_is_found()
    {
        var enough = new RunReport(1, SimulationRun.MinSteps, Operations: 100, Done: 50, new Coverage(), null);
        Assert.Null(SimulationRun.CheckEffort(enough).Failure);
        Assert.Equal("Effort", SimulationRun.CheckEffort(enough with { Steps = SimulationRun.MinSteps - 1 }).Failure?.Rule);
        Assert.Equal("Effort", SimulationRun.CheckEffort(enough with { Done = 49 }).Failure?.Rule);

        // An earlier failure takes precedence.
        var earlier = new Failure("Liveness", "nothing was committed", 0, 0);
        Assert.Equal(earlier, SimulationRun.CheckEffort(enough with { Done = 0, Failure = earlier }).Failure);
    }

    /// <summary>A group of three that has elected its leader, and has nothing else to do.</summary>
    private static SimulatedGroup Running()
    {
        var scene = Enumerable.Range(1, 100).Select(static seed => SimulationParameters.Of((ulong)seed)).First(
            static scene => scene is { InitialMembers: 3, Witness: -1, Lease: null });
        var group = new SimulatedGroup(scene, []);
        group.RunUntil(3_000 * SimulationParameters.Ms);
        return group;
    }

    private static void Broken(string rule, Action act) => Assert.Equal(rule, Assert.Throws<RuleViolationException>(act).Rule);

    private static EntryId Id(long index, long term) => new(new LogIndex(index), new Term(term));

    private static Entry Entry(long index, long term) => new(Id(index, term), EntryKind.Command, 0, 0, default);

    private static HardState Hard(long term, Identity vote) => new(new Term(term), vote);
}
