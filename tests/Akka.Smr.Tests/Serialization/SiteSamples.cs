using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Tests.Serialization;

/// <summary>The part of <see cref="Samples.All"/> that concerns sites.</summary>
internal static class SiteSamples
{
    public static IEnumerable<object> Of(SnapshotMeta snapshot, ReadOnlyMemory<Entry> entries)
    {
        var (group, member) = (snapshot.Group, snapshot.Configuration.Members[0]);
        var position = new CutPosition("bank.1", "bank", group, 300, 5) { Addresses = ["here"], Parameters = "3" };
        var cut = new SiteCut(7, 8, 9, [position]);
        var record = new SiteRecord(7, "west", SiteChange.Promotion)
        {
            FirstTerm = 6,
            IsComplete = true,
            IsFinished = true,
            IsRejoined = true,
            DiscardEpoch = 4000,
        };
        var state = new SiteState(record) { Site = "west", Cut = cut, Decision = new SiteDecision(7, null, KeepsWholeLogs: true) };
        var nodes = new Dictionary<string, string[]> { ["east"] = ["here"] };
        var terms = new SiteTerms([new("t1", "third")], "lease", nodes, TimeSpan.FromTicks(2), TimeSpan.FromTicks(1)) { Version = 3 };
        return
        [
            new FetchEntries(0, default, false),
            new FetchEntries(1, member.Identity, true)
            {
                Group = group, After = snapshot.Id, MaxBytes = 2, MinSnapshot = 0, Staging = snapshot.Transfer,
            },
            new FetchEntries(2, default, false) { AfterTime = -1 },
            new FetchedEntries(0, FetchAnswer.Unavailable, default),
            new FetchedEntries(1, FetchAnswer.Snapshot, group)
            {
                PrimaryIndex = 2, ObservedAfter = TimeSpan.FromTicks(-3), IsConnected = true, Previous = snapshot.Id, Entries = entries,
                HasMore = true, Offer = (snapshot, member.Identity),
            },
            new CutRequest(-1, CutStep.Cut, 2),
            new CutReply(-1, CutStep.Cut, "bank.1", true) { Token = 2, Leader = "here", Position = position },
            new SiteHello("east", SiteRecord.Initial("east"), ["notes"], ["bank"]) { IsStarting = true, IsReply = true },
            new SiteRequest(1, SiteStep.TakeCut, record) { NextCut = cut, IsFromDriver = true, Groups = ["notes"], Regions = ["bank"] },
            new SiteReport(1, "w1", "there", new SiteState(record))
            {
                Replicas = [new ReplicaProgress("bank.1", "bank") { Group = group, Stored = 3, CurrentAt = TimeSpan.FromTicks(4) }],
                Problem = "none",
            },
            state,
            new SiteState(record with { MinCutTerm = 5 }),
            new SiteState(record) { Decision = new SiteDecision(7, null, KeepsWholeLogs: true) { ReplacedEpoch = 3999 } },
            new LeaseState
            {
                Record = record, Claim = group.Id, Duration = TimeSpan.FromTicks(1), PreviousDuration = TimeSpan.FromTicks(2),
                WasPreviousLeased = true, IsSettled = true,
            },
            new SiteReport(1, "w1", "there", new SiteState(record)) { LeaseDuration = TimeSpan.FromTicks(2), LeaseProblem = "none" },
            new SiteReport(1, "w1", "there", new SiteState(record)) { Problem = "busy", ProblemCode = ReasonCode.CutInProgress },
            new GetLeaseState(),
            new ClaimLease(record, TimeSpan.FromTicks(1)),
            new SettleLease(group.Id),
            new LeaseRequest(1, 2, "east", 3),
            new LeaseGrant(1, 2, TimeSpan.FromTicks(3)),
            new LeaseGrant(1, -1, TimeSpan.FromTicks(3)) { Version = 3 },
            new RetireLeaseTerms(3),
            new LeaseState { RetiredVersion = 3 },
            new SiteState(record) { Lease = new StoredAgreement(new(terms, null), "there") { Term = 7, ObeyedBy = ["here"] } },
            new SiteHello("east", record, [], [])
            {
                Vote = new LeaseVote("AB", terms.Duration, terms.MaxDrift, ["notes"], "here") { LatestVersion = 3, LeasedTerm = 7 },
                Agreement = new LeaseAgreement(null, terms),
            },
            new SiteState(record) { Lists = [new NodeList(["here", "there"], ["there"])] },
            new SiteState(record) { ThirdSite = new ThirdSiteMark(3, 9, 2) },
            new RecoveryRequest("bank", RecoveryStep.Move) { UpTo = snapshot.Id },
            new SurvivorReport(member, SurvivorStage.Running) { IsLeader = true },
        ];
    }
}
